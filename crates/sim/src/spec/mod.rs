//! A borrowed view of a scenario, which the kernel, experiments and reports read.
//!
//! A caller can replace one part of the view, such as the work or the limits, without copying the scenario.

mod run;

use std::sync::Arc;

use crate::architecture::Architecture;
use crate::team::{Agent, Consistency, Mechanisms, Prices, Resource, TeamPrices};
use crate::workload::TaskGraph;

pub use run::{DependencyCheck, GraphSource, Limits, Pacing};

/// Everything that determines a run. It borrows from a scenario, so it is cheap to make and to clone.
#[derive(Clone)]
pub struct Spec<'s> {
    pub graph: &'s Arc<TaskGraph>,
    /// The source of each replication's work, if the workload is random.
    pub graphs: Option<&'s dyn GraphSource>,
    /// The parallel fraction that the workload was generated with.
    pub parallel_fraction: Option<f64>,
    /// At least one agent; a lead comes first. For a workflow with a load or with races, this is its pool of agents.
    pub team: &'s [Agent],
    pub architecture: &'s dyn Architecture,
    pub architecture_name: &'s str,
    pub pacing: Pacing,
    pub consistency: Consistency,
    pub dependency_check: DependencyCheck,
    pub resources: &'s [Resource],
    pub rules: &'s Mechanisms,
    pub limits: Limits,
    pub prices: Prices,
    pub seed: u64,
}

impl Spec<'_> {
    /// Returns true for coding agents, which make many calls per task.
    pub fn has_tool_loops(&self) -> bool {
        self.rules.agent_model.tool_loops().is_some()
    }

    /// Returns true if every agent follows a learned policy.
    pub fn is_all_learned(&self) -> bool {
        !self.has_tool_loops() && self.team.iter().all(|agent| agent.profile.learned_policy.is_some())
    }

    /// Returns true if more than one agent takes part.
    pub fn is_team(&self) -> bool {
        self.team.len() > 1 && !self.architecture.spec().alone
    }

    /// Returns true if an agent can crash, at random or at a fixed time.
    pub fn can_crash(&self) -> bool {
        !self.rules.crashes.is_empty() || self.team.iter().any(|agent| agent.profile.fallibility.crash_rate > 0.0)
    }

    pub fn team_prices(&self) -> TeamPrices {
        self.rules.team_prices(self.prices, self.team)
    }
}
