//! Everything that one run needs to know. All values are valid: the code that builds a scenario checks them.

use std::borrow::Cow;
use std::sync::Arc;

use crate::architecture::Architecture;
use crate::record::{AgentFacts, Facts};
use crate::spec::Spec;
use crate::team::{Agent, Consistency, Mechanisms, Prices, Resource, TeamPrices};
use crate::workload::TaskGraph;

pub use crate::spec::{DependencyCheck, GraphSource, Limits, Pacing};

/// A valid scenario at one point of a sweep.
#[derive(Clone)]
pub struct Scenario {
    /// The name of the scenario.
    pub name: String,
    /// The work.
    pub graph: Arc<TaskGraph>,
    /// Source of the work of each replication, if the workload is random: its sizes and edges are drawn for every
    /// replication. With `None`, the work of every replication is `graph`.
    pub graphs: Option<Arc<dyn GraphSource>>,
    /// The parallel fraction that the workload was generated with, if any.
    pub parallel_fraction: Option<f64>,
    /// The team; at least one agent, a lead first.
    pub team: Vec<Agent>,
    /// The coordination protocol.
    pub architecture: Arc<dyn Architecture>,
    /// Name of the architecture in the registry.
    pub architecture_name: String,
    /// With or without rounds.
    pub pacing: Pacing,
    /// Policy for concurrent writes of one artifact.
    pub consistency: Consistency,
    /// Point at which dependencies are enforced.
    pub dependency_check: DependencyCheck,
    /// Shared resources, used in this order.
    pub resources: Vec<Resource>,
    /// The settings of the optional mechanisms, such as the network, failures and the provider.
    pub mechanisms: Mechanisms,
    /// Limits at which a run is cut off.
    pub limits: Limits,
    /// Prices of tokens.
    pub prices: Prices,
    /// The seed of all randomness.
    pub seed: u64,
}

impl Scenario {
    /// Returns the scenario under another protocol, which reports call `name`.
    pub fn with_architecture(self, name: impl Into<String>, architecture: Arc<dyn Architecture>) -> Scenario {
        Scenario { architecture, architecture_name: name.into(), ..self }
    }

    /// Returns the prices of each agent, followed by the prices of `escalation.profile`.
    pub fn team_prices(&self) -> TeamPrices {
        self.mechanisms.team_prices(self.prices, &self.team)
    }

    /// Returns the names that the log of a run on `graph` refers to.
    #[doc(hidden)]
    pub fn facts(&self, graph: &TaskGraph) -> Facts {
        let mut facts = Facts::new(&self.team, graph, &self.resources);
        // Under load and in a race, a pool of equal agents takes the place of the team.
        if let Some(pool) = self.mechanisms.pool() {
            let names = (1..=pool.agents.len()).map(|number| format!("agent {number}"));
            facts.agents = names.map(|name| AgentFacts::new(&name, false)).collect();
        }
        if self.mechanisms.hard_tasks.person.is_some() {
            let is_taken = facts.resources.iter().any(|name| name == "person");
            facts.resources.push(if is_taken { "person (escalation)" } else { "person" }.to_owned());
        }
        facts
    }

    /// Returns true if tokens have a price.
    pub fn has_prices(&self) -> bool {
        self.team_prices() != TeamPrices::default()
    }

    /// Returns the scenario with the work of a replication.
    pub fn of_replication(&self, replication: u64) -> Cow<'_, Scenario> {
        match &self.graphs {
            None => Cow::Borrowed(self),
            Some(source) => Cow::Owned(Scenario { graph: source.graph(self.seed, replication), ..self.clone() }),
        }
    }
}

impl<'s> Spec<'s> {
    /// Borrows the parts of a scenario.
    pub fn of(scenario: &'s Scenario) -> Spec<'s> {
        let team = match scenario.mechanisms.pool() {
            Some(pool) => &pool.agents[..],
            None => &scenario.team[..],
        };

        Spec {
            graph: &scenario.graph,
            graphs: scenario.graphs.as_deref(),
            parallel_fraction: scenario.parallel_fraction,
            team,
            architecture: &*scenario.architecture,
            architecture_name: &scenario.architecture_name,
            pacing: scenario.pacing,
            consistency: scenario.consistency,
            dependency_check: scenario.dependency_check,
            resources: &scenario.resources,
            rules: &scenario.mechanisms,
            limits: scenario.limits,
            prices: scenario.prices,
            seed: scenario.seed,
        }
    }
}
