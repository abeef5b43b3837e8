//! A single run with everything that narration and diagrams need.

use crate::engine::Time;
use crate::record::{Facts, Log};
use crate::simulation::explorer::{self, Choice, Disturbance, Violation};
use crate::simulation::{Scenario, Simulator};
use crate::team::AgentId;

/// The log of a run, with the protocol's descriptions of its messages.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct LoggedRun {
    /// Names of the agents and tasks.
    pub facts: Facts,
    /// What happened.
    pub log: Log,
}

impl LoggedRun {
    /// Simulates one replication.
    pub fn simulate(scenario: &Scenario, replication: u64) -> LoggedRun {
        let (scenario, mut log) = (scenario.of_replication(replication), Log::default());
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut log);
        LoggedRun::new(&scenario, log)
    }

    /// Replays a counterexample of the explorer.
    pub fn counterexample(scenario: &Scenario, violation: &Violation) -> LoggedRun {
        let mut log = Log::default();
        explorer::replay(scenario, &violation.choices, &mut log);
        let mut faults = Vec::new();
        for (&choice, at) in violation.choices.iter().zip((1..).map(Time::from_us)) {
            match (choice, choice.disturbance()) {
                (Choice::Crash { agent, .. }, _) if !log.steps().any(|step| (step.agent, step.end) == (agent, at)) => {
                    faults.push((at, agent, "crashes"));
                }
                (_, Some(Disturbance::NetworkChange)) => {
                    faults.push((at, AgentId::at(log.agents()), "starts or ends a partition"));
                }
                (_, Some(Disturbance::Lie { .. })) => log.backdate_lie(at),
                _ => {}
            }
        }
        log.mark_counterexample(faults);
        LoggedRun::new(scenario, log)
    }

    /// Completes the log of a run of `scenario`.
    pub fn new(scenario: &Scenario, mut log: Log) -> LoggedRun {
        log.describe_messages(&|message| scenario.architecture.describe(message));
        LoggedRun { facts: Facts::new(&scenario.team, &scenario.graph, &scenario.resources), log }
    }
}
