//! Mechanisms of a distributed team: network, knowledge, failures, provider, quality, agreement. The default uses none:
//! a perfect network and a board that everybody reads at once.

use crate::team::{
    Agent, AgentModel, Agreement, FailureHandling, HardTaskSpec, Knowledge, Network, Prices, Provider, QualityControl,
    RequestPool, ScriptedCrash, ServerSpec, TeamPrices,
};

/// The settings of a scenario's optional mechanisms.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Mechanisms {
    /// Network between the agents.
    pub network: Network,
    /// Knowledge of the board on which agents decide.
    pub knowledge: Knowledge,
    /// Detection of failures, and the reactions to them.
    pub failure: FailureHandling,
    /// Provider of the models: errors, rate limits, retries.
    pub provider: Provider,
    /// Verification of outputs, and the spread of errors.
    pub quality: QualityControl,
    /// Agreement of several answers to one task.
    pub agreement: Agreement,
    /// The correlation between the verdicts of two members of a panel on one output.
    pub panel_correlation: f64,
    /// True if the figures of requests leave out the first tenth, which arrives while the queues are still filling.
    pub has_warm_up: bool,
    /// Whether agents do a task in one call or in a tool loop.
    #[doc(hidden)]
    pub agent_model: AgentModel,
    /// Crashes at fixed times. The rate of random crashes is part of each agent's profile.
    #[doc(hidden)]
    pub crashes: Vec<ScriptedCrash>,
    /// Tasks that fail again and again, and who takes them over.
    #[doc(hidden)]
    pub hard_tasks: HardTaskSpec,
    /// Model servers that calls share.
    #[doc(hidden)]
    pub servers: Vec<ServerSpec>,
    /// The agents of a workflow under load.
    #[doc(hidden)]
    pub requests: Option<RequestPool>,
    /// The agents of a workflow that has races but no load. Its racers run beside the steps of its team.
    #[doc(hidden)]
    pub racers: Option<RequestPool>,
}

impl Mechanisms {
    /// Returns the agents that replace the team of a workflow with a load or with races.
    #[doc(hidden)]
    pub fn pool(&self) -> Option<&RequestPool> {
        self.requests.as_ref().or(self.racers.as_ref())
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
