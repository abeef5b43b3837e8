//! The private description of a run, which the kernel, experiments and reports read.
//!
//! The public `Scenario` cannot gain a field, so it is converted at the boundary (`simulation/compat/conversion.rs`).
//! The types here are free to grow. CONTRIBUTING.md explains how to add a setting.

mod agent;
mod failure;
mod hard_tasks;
mod network;
mod provider;
mod requests;
mod run;
mod servers;

use std::sync::Arc;

use crate::architecture::Architecture;
use crate::team::settings::settings;
use crate::team::{Agent, AgentId, Agreement, Consistency, Knowledge, Prices, QualityControl, Resource, TeamPrices};
use crate::workload::TaskGraph;

#[doc(hidden)]
pub use agent::{AgentModel, ProfileExtras};
#[doc(hidden)]
pub use failure::{Checkpointing, FailureSpec, ScriptedCrash};
#[doc(hidden)]
pub use hard_tasks::HardTaskSpec;
#[doc(hidden)]
pub use network::{BoardPlacement, Disruption, NetworkSpec, Severed};
#[doc(hidden)]
pub use provider::{ProviderSpec, QuotaSpec};
#[doc(hidden)]
pub use requests::RequestPool;
pub use run::{DependencyCheck, GraphSource, Limits, Pacing};
#[doc(hidden)]
pub use servers::ServerSpec;

/// Everything that determines a run. It borrows the work and the team, so it is cheap to make and to clone.
#[derive(Clone)]
#[doc(hidden)]
pub struct Spec<'s> {
    pub graph: &'s Arc<TaskGraph>,
    /// The source of each replication's work, if the workload is random.
    pub graphs: Option<&'s dyn GraphSource>,
    /// The parallel fraction that the workload was generated with.
    pub parallel_fraction: Option<f64>,
    /// At least one agent; a lead comes first.
    pub team: &'s [Agent],
    pub architecture: &'s dyn Architecture,
    pub architecture_name: &'s str,
    pub pacing: Pacing,
    pub consistency: Consistency,
    pub dependency_check: DependencyCheck,
    pub resources: &'s [Resource],
    pub rules: Arc<Rules>,
    pub limits: Limits,
    pub prices: Prices,
    pub seed: u64,
}

settings! {
    /// The settings of the optional mechanisms, by section. The default uses none of them.
    #[derive(Clone, Default, PartialEq)]
    #[doc(hidden)]
    pub struct Rules {
        pub agent_model: AgentModel,
        pub network: NetworkSpec,
        pub knowledge: Knowledge,
        pub failure: FailureSpec,
        pub provider: ProviderSpec,
        pub quality: QualityControl,
        pub agreement: Agreement,
        pub hard_tasks: HardTaskSpec,
        pub requests: Option<RequestPool>,
        pub servers: Vec<ServerSpec>,
        /// The correlation between the verdicts of two members of a panel on one output.
        pub panel_correlation: f64,
        /// The agents of a workflow that has races but no load. Its racers run beside the steps of its team.
        pub racers: Option<RequestPool>,
        /// By agent. The last item also applies to all further agents. Empty if all have the defaults.
        pub profile_extras: Vec<ProfileExtras>,
        /// True if the figures of requests leave out the first tenth, which arrives while the queues are still filling.
        pub has_warm_up: bool,
    }
}

impl Rules {
    /// Returns the agents that replace the team of a workflow with a load or with races.
    pub fn pool(&self) -> Option<&RequestPool> {
        self.requests.as_ref().or(self.racers.as_ref())
    }

    #[inline]
    pub fn extras_of(&self, agent: AgentId) -> ProfileExtras {
        self.profile_extras.get(agent.index()).or(self.profile_extras.last()).copied().unwrap_or_default()
    }

    /// Returns how many of the first of these `requests` are left out of the figures.
    pub(crate) fn warm_up_of(&self, requests: usize) -> usize {
        const WARM_UP_ONE_IN: usize = 10;
        if self.has_warm_up { requests / WARM_UP_ONE_IN } else { 0 }
    }

    /// Returns the prices of each agent, and then those of the stronger profile if there is one.
    pub fn team_prices(&self, common: Prices, team: &[Agent]) -> TeamPrices {
        let profiles = team.iter().map(|agent| &agent.profile).chain(&self.hard_tasks.stronger);
        TeamPrices::new(common, profiles.map(|profile| profile.prices))
    }
}

impl Spec<'_> {
    /// Returns true for coding agents, which make many calls per task.
    pub fn has_tool_loops(&self) -> bool {
        self.rules.agent_model.tool_loops().is_some()
    }

    /// Returns true if every agent follows a learned policy.
    pub fn is_all_learned(&self) -> bool {
        self.rules.agent_model == AgentModel::Learned
            && self.team.iter().all(|agent| agent.profile.learned_policy.is_some())
    }

    /// Returns true if more than one agent takes part.
    pub fn is_team(&self) -> bool {
        self.team.len() > 1 && !self.architecture.spec().alone
    }

    /// Returns true if an agent can crash, at random or at a fixed time.
    pub fn can_crash(&self) -> bool {
        !self.rules.failure.crashes.is_empty()
            || self.team.iter().any(|agent| agent.profile.fallibility.crash_rate > 0.0)
    }

    pub fn team_prices(&self) -> TeamPrices {
        self.rules.team_prices(self.prices, self.team)
    }
}
