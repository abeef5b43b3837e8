//! A single run with everything that narration and diagrams need.

use crate::architecture::agreement::two_phase_commit::ABORTED;
use crate::engine::Time;
use crate::record::{Entry, Facts, Log};
use crate::simulation::explorer::{self, Disturbance, Violation};
use crate::simulation::{Scenario, Simulator};
use crate::spec::Spec;
use crate::team::topology::Links;
use crate::team::{AgentId, Topology};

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

        for (&choice, at) in violation.choices.iter().zip((1..).map(Time::from_us)) {
            match choice.disturbance() {
                Some(Disturbance::NetworkChange) => log.add_fault(at, "starts or ends a partition"),
                Some(Disturbance::Lie { .. }) => log.backdate_lie(at),
                _ => {}
            }
        }
        log.mark_counterexample();
        LoggedRun::new(scenario, log)
    }

    /// Completes the log of a run of `scenario`.
    pub fn new(scenario: &Scenario, mut log: Log) -> LoggedRun {
        log.describe_messages(&|message| scenario.architecture.describe(message));
        if let Some(&Entry::End(_, end)) = log.entries.last().filter(|_| !log.is_untimed()) {
            add_network_faults(&Spec::of(scenario), &mut log, end);
        }
        if scenario.architecture_name == "consensus" && log.decisions().any(|(_, value)| u64::from(value) == ABORTED) {
            log.add_circumstance("the agreement was aborted");
        }
        LoggedRun { facts: Facts::new(&scenario.team, &scenario.graph, &scenario.resources), log }
    }
}

/// Adds the faults of the network that last until the `end` of a run.
fn add_network_faults(spec: &Spec<'_>, log: &mut Log, end: Time) {
    let (agents, network) = (log.agents(), &spec.rules.network);
    if agents > 1 && network.loss >= 1.0 {
        log.add_circumstance("the network loses every message");
    }
    if agents > 1 && network.topology != Topology::Mesh && !is_connected(spec, agents) {
        log.add_circumstance("some agents have no route to the others");
    }
    if agents > 1 && network.partitions().any(|(it, _)| it.covers(end)) {
        log.add_circumstance("the network is still partitioned");
    }
    if agents > 1 && network.cuts().any(|(it, _)| it.covers(end)) {
        log.add_circumstance("a link is still cut");
    }
}

fn is_connected(spec: &Spec<'_>, agents: usize) -> bool {
    let links = Links::new(&spec.rules.network.topology, agents, spec.seed);
    AgentId::all(agents).skip(1).all(|agent| links.length(AgentId::new(0), agent) > 0)
}
