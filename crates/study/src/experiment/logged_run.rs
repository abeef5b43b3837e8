//! A single run with everything that narration and diagrams need.
//!
//! A run is either simulated with times, or explored. The explorer is the model checker: it chooses the order of events
//! one by one, so an explored run has no real times.

use std::collections::BTreeSet;

use crate::architecture::agreement::two_phase_commit::ABORTED;
use crate::engine::Time;
use crate::record::{Entry, Facts, Log, NetworkOutage, by_request};
use crate::simulation::explorer::{self, Choice, Disturbance, GuidedRun, Violation};
use crate::simulation::{Scenario, Simulator, inspect};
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
        let scenario = scenario.of_replication(replication);
        let mut log = Log::default();
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut log);
        LoggedRun::new(&scenario, log)
    }

    /// Simulates one replication, and also records [each agent's own state](Log::statuses).
    pub fn inspect(scenario: &Scenario, replication: u64) -> LoggedRun {
        let scenario = scenario.of_replication(replication);
        LoggedRun::new(&scenario, inspect(&scenario, replication))
    }

    /// Returns the record of a run whose events the user has chosen.
    pub fn guided(scenario: &Scenario, run: &GuidedRun) -> LoggedRun {
        LoggedRun::from_explored(scenario, &run.choices, run.log.clone())
    }

    /// Replays a counterexample of the explorer, and records [each agent's own state](Log::statuses).
    pub fn counterexample(scenario: &Scenario, violation: &Violation) -> LoggedRun {
        let log = explorer::replay_with_states(scenario, &violation.choices);
        LoggedRun::from_explored(scenario, &violation.choices, log)
    }

    /// Completes the log of an explored run, in which the n-th choice takes place at n microseconds.
    fn from_explored(scenario: &Scenario, choices: &[Choice], mut log: Log) -> LoggedRun {
        let mut changes = Vec::new();
        for (&choice, at) in choices.iter().zip((1..).map(Time::from_us)) {
            match choice.disturbance() {
                Some(Disturbance::NetworkChange) => {
                    log.add_fault(at, "starts or ends a partition");
                    changes.push(at);
                }
                Some(Disturbance::Lie { .. }) => log.backdate_lie(at),
                _ => {}
            }
        }

        log.set_outages(move_to_events(outages(scenario), &changes));
        log.mark_counterexample();
        LoggedRun::new(scenario, log)
    }

    /// Returns this replication of `scenario` as it is narrated and drawn. A workflow gets a lane for each role, or
    /// under load for each request. Take figures from the original log, because the lanes are not the team's agents.
    #[doc(hidden)]
    #[must_use]
    pub fn for_drawing(mut self, scenario: &Scenario, replication: u64) -> LoggedRun {
        if scenario.graph.script().is_none() {
            return self;
        }

        // Under any other architecture, the agents themselves are the subject.
        if scenario.architecture_name == "self_claim"
            && let Some((facts, log)) = by_request(&scenario.of_replication(replication).graph, &self.facts, &self.log)
        {
            return LoggedRun { facts, log };
        }
        self.name_agents_as_slots();
        self
    }

    /// Renames the agents to `slot 1`, `slot 2` and so on. In a workflow they stand for its slots of concurrency.
    #[doc(hidden)]
    pub fn name_agents_as_slots(&mut self) {
        for (slot, number) in self.facts.agents.iter_mut().zip(1..) {
            slot.name = format!("slot {number}");
        }
    }

    /// Completes the log of a run of `scenario`.
    pub fn new(scenario: &Scenario, mut log: Log) -> LoggedRun {
        log.describe_messages(&|message| scenario.architecture.describe(message));
        if !log.is_untimed() {
            log.set_outages(outages(scenario));
            if let Some(&Entry::End(_, end)) = log.entries.last() {
                add_network_faults(&Spec::of(scenario), &mut log, end);
            }
        }
        if scenario.architecture_name == "consensus" && log.decisions().any(|(_, value)| u64::from(value) == ABORTED) {
            log.add_circumstance("the agreement was aborted");
        }
        LoggedRun { facts: scenario.facts(&scenario.graph), log }
    }
}

fn outages(scenario: &Scenario) -> Vec<NetworkOutage> {
    let network = &scenario.mechanisms.network;
    let mut outages = Vec::new();
    for partition in &network.partitions {
        let is_cut = false;
        outages.push(outage(partition.from, partition.to, partition.groups.clone(), is_cut));
    }
    for cut in &network.cuts {
        let is_cut = true;
        let sides = cut.between.iter().map(|&agent| vec![agent]).collect();
        outages.push(outage(cut.from, cut.to, sides, is_cut));
    }
    outages
}

fn outage(from: Time, to: Time, groups: Vec<Vec<u32>>, is_cut: bool) -> NetworkOutage {
    let end = if to < Time::LONGEST { Some(to) } else { None };
    NetworkOutage::new(from, end, groups, is_cut)
}

/// Moves outages from their times in the scenario to the `changes`, the events of an explored run at which the network
/// changed. Outages that never began are dropped.
fn move_to_events(outages: Vec<NetworkOutage>, changes: &[Time]) -> Vec<NetworkOutage> {
    let times: BTreeSet<Time> = outages.iter().flat_map(|outage| [Some(outage.from), outage.to]).flatten().collect();
    let event = |time: Time| event_time(time, &times, changes);

    let mut moved = Vec::new();
    for outage in outages {
        if let Some(from) = event(outage.from) {
            moved.push(NetworkOutage::new(from, outage.to.and_then(event), outage.groups, outage.is_cut));
        }
    }
    moved
}

/// Returns the time in an explored run that corresponds to a `time` in the scenario, or `None` if the run ended first.
/// The n-th positive time among the `boundaries` of outages corresponds to the n-th of the `changes`.
fn event_time(time: Time, boundaries: &BTreeSet<Time>, changes: &[Time]) -> Option<Time> {
    let changes_so_far = boundaries.range(..=time).filter(|&&boundary| boundary > Time::ZERO).count();
    if changes_so_far == 0 {
        return Some(Time::ZERO);
    }
    changes.get(changes_so_far - 1).copied()
}

/// Adds the faults of the network that last until the `end` of a run.
fn add_network_faults(spec: &Spec<'_>, log: &mut Log, end: Time) {
    let agents = log.agents();
    if agents <= 1 {
        return;
    }

    let network = &spec.rules.network;
    if network.loss >= 1.0 {
        log.add_circumstance("the network loses every message");
    }
    if network.topology != Topology::Mesh && !is_connected(spec, agents) {
        log.add_circumstance("some agents have no route to the others");
    }
    if network.partitions.iter().any(|partition| (partition.from..partition.to).contains(&end)) {
        log.add_circumstance("the network is still partitioned");
    }
    if network.cuts.iter().any(|cut| (cut.from..cut.to).contains(&end)) {
        log.add_circumstance("a link is still cut");
    }
}

fn is_connected(spec: &Spec<'_>, agents: usize) -> bool {
    let links = Links::new(&spec.rules.network.topology, agents, spec.seed);
    // The length of a route is 0 if there is no route.
    AgentId::all(agents).skip(1).all(|agent| links.length(AgentId::new(0), agent) > 0)
}
