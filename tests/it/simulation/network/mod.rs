//! Network and knowledge: order, guarantees and counts of messages, each with a small protocol that breaks without it.

mod transport;

use std::sync::Arc;

use brooks::internal::architecture::{Architecture, ProtocolSpec};
use brooks::internal::engine::{Dist, Stream, Time};
use brooks::internal::record::{Ending, Entry, IncidentKind, Log, Metrics, Start};
use brooks::internal::simulation::{Limits, Scenario, Simulator};
use brooks::internal::team::{
    Action, AgentId, Delivery, Knowledge, LocalState, Mechanisms, MessageOrder, Network, Outbox, Partition, Profile,
    ProtocolEvent, ProtocolMessage, RunBy, Topic, Topology, View, WaitFor,
};
use brooks::internal::workload::{TaskId, TaskSpec};

use crate::support::worlds::{self, ASYNC, Variant};

const RUNS: u64 = 200;

/// Protocol of a test: a handler, and the task that an agent works on in a local state.
#[derive(Clone, Copy)]
struct TestProtocol {
    on: fn(&View<'_>, &mut LocalState, &ProtocolEvent, &mut Outbox),
    work: fn(AgentId, &LocalState) -> Option<u32>,
}

impl Architecture for TestProtocol {
    fn decide(&self, view: &View<'_>, _rng: &mut Stream) -> Action {
        (self.work)(view.me(), view.local())
            .map_or(Action::Wait(WaitFor::Message), |task| Action::Work(TaskId::new(task)))
    }
    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        (self.on)(view, local, event, out);
    }
    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { handlers: Some(RunBy::Harness), ..ProtocolSpec::default() }
    }
}

fn world(protocol: TestProtocol, agents: usize, network: Network) -> Scenario {
    let specs: Vec<TaskSpec> = (0..3).map(|number| TaskSpec::new(format!("task-{number}"), 1.0)).collect();
    let profile = Profile::with_latency("steady", Dist::Constant(10.0));
    let plain = worlds::scenario(&specs, agents, &profile, &Variant::called("self_claim"), ASYNC);
    let mechanisms = Mechanisms { network, ..Mechanisms::default() };
    // An agent that acts on a task that is done does so again and again.
    let limits = Limits { calls: 20, ..plain.limits };
    Scenario { architecture: Arc::new(protocol), mechanisms, limits, ..plain }
}

fn run(scenario: &Scenario, replication: u64) -> (Log, Ending) {
    let mut log = Log::default();
    let ending = Simulator::new(scenario).run(&*scenario.architecture, replication, &mut log);
    (log, ending)
}

fn jittery(order: MessageOrder) -> Network {
    Network { delay: Dist::Exponential { mean: 1.0 }, order, ..Network::default() }
}

/// First task that an agent begins.
fn first_task(log: &Log, agent: u32) -> Option<TaskId> {
    log.entries.iter().find_map(|entry| match entry {
        Entry::Start(Start { agent: by, task, .. }) if by.get() == agent => *task,
        _ => None,
    })
}

fn incidents(log: &Log, kind: IncidentKind) -> Vec<u32> {
    let all = log.entries.iter();
    all.filter_map(|entry| if let Entry::Incident(of) = entry { (of.kind == kind).then_some(of.number) } else { None })
        .collect()
}

/// Runs in which a protocol is misled, and the mean delay for the sake of order in milliseconds a run.
fn misled(protocol: TestProtocol, network: &Network, is_misled: fn(&Log) -> bool) -> (u64, f64) {
    let scenario = world(protocol, 4, network.clone());
    let mut held = 0;
    let mut count = 0;
    for replication in 0..RUNS {
        let (log, _) = run(&scenario, replication);
        held += incidents(&log, IncidentKind::MessageHeld).iter().sum::<u32>();
        count += u64::from(is_misled(&log));
    }
    (count, f64::from(held) / RUNS as f64)
}

/// Agent 0 hands a task to agent 1 and takes it back. Agent 1 acts on what it heard last.
const ASSIGN_AND_CANCEL: TestProtocol = TestProtocol {
    on: |view, local, event, out| match event {
        ProtocolEvent::Begin if view.me() == AgentId::new(0) => {
            out.send(AgentId::new(1), ProtocolMessage::new(Topic::Assignment));
            out.send(AgentId::new(1), ProtocolMessage::new(Topic::Cancellation));
        }
        ProtocolEvent::Received(message) => {
            local.round += 1;
            local.value = u64::from(message.topic == Topic::Assignment);
        }
        _ => {}
    },
    work: |_, local| (local.round == 2 && local.value == 1).then_some(0),
};

/// Agent 0 asks everybody, agent 1 answers to everybody. Agent 2 is misled by an answer without its question.
const ASK_AND_ANSWER: TestProtocol = TestProtocol {
    on: |view, local, event, out| match event {
        ProtocolEvent::Begin if view.me() == AgentId::new(0) => out.broadcast(ProtocolMessage::new(Topic::Question)),
        ProtocolEvent::Received(message) if message.topic == Topic::Question => {
            local.round = 1;
            if view.me() == AgentId::new(1) {
                out.broadcast(ProtocolMessage::new(Topic::Answer));
            }
        }
        ProtocolEvent::Received(_) if local.round == 0 => local.value = 1,
        _ => {}
    },
    work: |agent, local| (agent.get() == 2 && local.value == 1).then_some(0),
};

/// Two leads give different orders to everybody. Agents 2 and 3 follow the one that they hear last.
const TWO_LEADS: TestProtocol = TestProtocol {
    on: |view, local, event, out| match event {
        ProtocolEvent::Begin if view.me().get() < 2 => {
            out.broadcast(ProtocolMessage::new(Topic::Proposal).with(view.me().get().into()));
        }
        ProtocolEvent::Received(message) => {
            local.round += 1;
            local.value = message.value;
        }
        _ => {}
    },
    work: |agent, local| (agent.get() >= 2 && local.round == 2).then_some(local.value as u32),
};

#[test]
fn stronger_message_ordering_prevents_an_anomaly_that_weaker_ordering_allows() {
    let begins_cancelled = |log: &Log| first_task(log, 1).is_some();
    let is_confused = |log: &Log| first_task(log, 2).is_some();
    let disagrees = |log: &Log| first_task(log, 2) != first_task(log, 3);
    // Of two exponential delays either is the longer one. The shares are in the lesson `message-order`.
    for (protocol, is_misled, weaker, enough, share) in [
        (ASSIGN_AND_CANCEL, begins_cancelled as fn(&Log) -> bool, MessageOrder::None, MessageOrder::Fifo, 0.5),
        (ASK_AND_ANSWER, is_confused, MessageOrder::Fifo, MessageOrder::Causal, 0.25),
        (TWO_LEADS, disagrees, MessageOrder::Causal, MessageOrder::Total, 0.5),
    ] {
        let (without, _) = misled(protocol, &jittery(weaker), is_misled);
        let (with, price) = misled(protocol, &jittery(enough), is_misled);
        // Four standard deviations.
        let is_near = (without as f64 - share * RUNS as f64).abs() < 28.0;
        assert!(is_near, "{weaker:?} misleads in {without} of {RUNS} runs");
        assert_eq!(with, 0, "{enough:?}");
        assert!(price > 50.0, "{enough:?} costs {price} ms a run");
    }
}

/// Every agent sends a vote to agent 0, which acts as soon as it counts four.
const COUNT_VOTES: TestProtocol = TestProtocol {
    on: |view, local, event, out| match event {
        ProtocolEvent::Begin if view.me().get() > 0 && view.me().get() < 4 => {
            out.send(AgentId::new(0), ProtocolMessage::new(Topic::Vote));
        }
        ProtocolEvent::Received(_) => local.round += 1,
        _ => {}
    },
    work: |agent, local| (agent.get() == 0 && local.round > 3).then_some(0),
};

/// The same with a set of voters: a vote that comes twice counts once.
const COLLECT_VOTES: TestProtocol = TestProtocol {
    on: |view, local, event, out| match event {
        ProtocolEvent::Received(message) => {
            local.set |= 1 << message.from.get();
            local.round = local.set.count_ones();
        }
        _ => (COUNT_VOTES.on)(view, local, event, out),
    },
    ..COUNT_VOTES
};

#[test]
fn duplicate_messages_corrupt_a_vote_count_but_not_a_set_of_voters() {
    let counts_a_fourth = |log: &Log| first_task(log, 0).is_some();
    let network = |delivery| Network { loss: 0.3, delivery, ..jittery(MessageOrder::Fifo) };
    let at_least = network(Delivery::AtLeastOnce);
    assert!(misled(COUNT_VOTES, &at_least, counts_a_fourth).0 > RUNS / 3);
    assert_eq!(misled(COLLECT_VOTES, &at_least, counts_a_fourth).0, 0);
    assert_eq!(misled(COUNT_VOTES, &network(Delivery::ExactlyOnce), counts_a_fourth).0, 0);
    assert_eq!(misled(COUNT_VOTES, &network(Delivery::AtMostOnce), counts_a_fourth).0, 0);
}

#[test]
fn at_most_once_delivery_loses_messages_at_loss_rate() {
    let scenario = world(COUNT_VOTES, 4, Network { loss: 0.3, delivery: Delivery::AtMostOnce, ..Network::default() });
    let runs = 2_000;
    let lost: usize = (0..runs).map(|run_| incidents(&run(&scenario, run_).0, IncidentKind::MessageLost).len()).sum();
    let mean = 0.3 * 3.0 * runs as f64;
    let deviation = (0.21 * 3.0 * runs as f64).sqrt();
    assert!((lost as f64 - mean).abs() < 3.0 * deviation, "{lost} of {mean}");
}

/// Everybody tells everybody something.
const ONE_ROUND: TestProtocol = TestProtocol {
    on: |view, _, event, out| {
        if *event == ProtocolEvent::Begin && view.me().get() < view.agents() {
            out.broadcast(ProtocolMessage::new(Topic::Proposal));
        }
    },
    work: |_, _| None,
};

#[test]
fn number_of_messages_delivered_per_round_depends_on_the_topology() {
    for agents in [3_usize, 8, 16] {
        let n = agents as u32;
        for (topology, relays, expected) in [
            (Topology::Mesh, true, n * (n - 1)),
            (Topology::Star, false, 2 * (n - 1)),
            (Topology::Tree { branching: 2 }, false, 2 * (n - 1)),
            (Topology::Ring, false, 2 * n),
            (Topology::Ring, true, n * (n - 1)),
        ] {
            let network = Network { topology: topology.clone(), relays, ..Network::default() };
            let (log, _) = run(&world(ONE_ROUND, agents, network), 0);
            let messages = log.entries.iter();
            let sent = messages.map(|entry| if let Entry::Message(message) = entry { message.deliveries } else { 0 });
            assert_eq!(sent.sum::<u32>(), expected, "{topology:?} of {n}");
        }
    }
}

#[test]
fn partition_delays_messages_until_healed() {
    let partition = Partition { from: Time::ZERO, to: Time::from_secs(60.0), groups: vec![vec![0, 1], vec![2]] };
    let network = Network { partitions: vec![partition], resend: Time::from_secs(7.0), ..Network::default() };
    let arrival = |to: u32| {
        let protocol = TestProtocol {
            on: |view, local, event, out| match event {
                ProtocolEvent::Begin if view.me().get() == 0 => out.broadcast(ProtocolMessage::new(Topic::Report)),
                ProtocolEvent::Received(_) => local.round = 1,
                _ => {}
            },
            work: |agent, local| (local.round == 1).then_some(agent.get() % 3),
        };
        let (log, _) = run(&world(protocol, 4, network.clone()), 0);
        let starts =
            log.entries.iter().filter_map(|entry| if let Entry::Start(start) = entry { Some(start) } else { None });
        starts.filter(|start| start.agent.get() == to).map(|start| start.at.as_secs()).next()
    };
    // Agents 2 and 3 get it with the first repetition after the end; agent 3 is in a group of its own.
    assert_eq!([1, 2, 3].map(arrival), [Some(0.0), Some(63.0), Some(63.0)]);
}

#[test]
fn gossip_needs_at_least_as_many_exchanges_as_the_network_diameter() {
    let specs = [TaskSpec::new("short", 1.0), TaskSpec::new("long", 1000.0)];
    let profile = worlds::a_token_a_second();
    for agents in [4_usize, 8] {
        let plain = worlds::scenario(&specs, agents, &profile, &Variant::called("preassigned round_robin"), ASYNC);
        let network = Network { topology: Topology::Ring, relays: false, ..Network::default() };
        let knowledge = Knowledge::Gossip { every: Time::from_secs(1.0) };
        let mechanisms = Mechanisms { network, knowledge, ..Mechanisms::default() };
        let scenario = Scenario { mechanisms, ..plain };
        for replication in 0..20 {
            let (log, ending) = run(&scenario, replication);
            let messages = log.entries.iter().filter(|entry| matches!(entry, Entry::Message(_))).count();
            let exchanges = messages / agents;
            assert_eq!(ending, Ending::Completed);
            assert!((agents / 2..100).contains(&exchanges), "{exchanges} exchanges in a ring of {agents}");
        }
    }
}

/// Twenty free tasks of different length for five agents, who decide by this rule.
fn with_knowledge(knowledge: Knowledge, protocol: &str) -> Metrics {
    let specs: Vec<TaskSpec> =
        (0..20).map(|number| TaskSpec::new(format!("task-{number}"), f64::from(10 + number % 7))).collect();
    let plain = worlds::scenario(&specs, 5, &worlds::a_token_a_second(), &Variant::called(protocol), ASYNC);
    let mechanisms = Mechanisms { knowledge, ..Mechanisms::default() };
    let metrics = worlds::metrics(&Scenario { mechanisms, ..plain }, 0);
    assert_eq!(metrics.ending, Ending::Completed, "{protocol} {knowledge:?}");
    metrics
}

#[test]
fn stale_task_boards_cause_lost_claims_unless_agents_claim_before_working() {
    let stale = |seconds: f64| Knowledge::Stale { refresh: Time::from_secs(seconds) };
    let gossip = Knowledge::Gossip { every: Time::from_secs(15.0) };
    let lost = |knowledge, protocol| with_knowledge(knowledge, protocol).lost_claims;
    let silent = "self_claim at_commit random nobody";
    let told = "self_claim at_commit random everybody";
    let shared = lost(Knowledge::Shared, silent);
    assert_eq!(lost(stale(0.0), silent), shared, "a copy that is renewed at once is the board");
    assert_eq!(lost(Knowledge::MessagesOnly, told), shared, "reports over a perfect network say all");
    assert_eq!(lost(stale(40.0), told), shared, "reports renew a copy, too");
    assert!(lost(stale(40.0), silent) > shared);
    assert!(lost(gossip, silent) > shared);
    for knowledge in [stale(40.0), gossip, Knowledge::MessagesOnly] {
        assert_eq!(lost(knowledge, "self_claim at_decision random everybody"), 0, "{knowledge:?}");
        with_knowledge(knowledge, "lead_dynamic");
    }
}
