//! Small worlds of protocols that handle messages, under every order in which these arrive.

use std::sync::Arc;

use brooks::internal::architecture::agreement::election::{self, Quorum};
use brooks::internal::architecture::agreement::participant::Participant;
use brooks::internal::architecture::{Architecture, ProtocolSpec};
use brooks::internal::engine::{Dist, Stream, Time};
use brooks::internal::record::{Facts, Log};
use brooks::internal::report::narrative::narrate::narrate;
use brooks::internal::simulation::Scenario;
use brooks::internal::simulation::explorer::{
    Choice, Exploration, ExplorationBounds, FaultBudget, Property, Situation, explore, replay,
};
use brooks::internal::team::{
    Action, Delivery, LocalState, MessageOrder, Outbox, Profile, ProtocolEvent, RunBy, View, WaitFor,
};
use brooks::internal::workload::TaskSpec;

use crate::support::worlds::{self, ASYNC, Variant};

const NONE: FaultBudget =
    FaultBudget { wrong_replies: 0, crashes: 0, forgotten_claims: 0, lost_messages: 0, early_time_outs: 0 };
const LOSS: FaultBudget = FaultBudget { lost_messages: 1, ..NONE };
const CRASH: FaultBudget = FaultBudget { crashes: 1, ..NONE };
const BOTH: FaultBudget = FaultBudget { crashes: 1, ..LOSS };

/// Three tasks with files of their own. A message that is lost does not come back.
fn world(variant: &str, agents: usize) -> Scenario {
    let tasks: Vec<TaskSpec> = (0..3).map(|number| TaskSpec::new(format!("task-{number}"), 1.0)).collect();
    let profile = Profile::with_latency("steady", Dist::Constant(1.0));
    let mut scenario = worlds::scenario(&tasks, agents, &profile, &Variant::called(variant), ASYNC);
    scenario.mechanisms.network.delivery = Delivery::AtMostOnce;
    scenario
}

fn explored(scenario: &Scenario, faults: FaultBudget) -> Exploration {
    let bounds = ExplorationBounds { faults, ..ExplorationBounds::of(scenario) };
    let result =
        explore(scenario, &bounds, &mut |_| {}).unwrap_or_else(|problem| panic!("{}: {problem}", scenario.name));
    let Exploration { states, depth, reached, violation, .. } = &result;
    let found = violation.as_ref().map(|violation| (violation.property.name(), violation.choices.len()));
    let architecture = &scenario.architecture_name;
    println!("{architecture}, {} agents: {states} states, depth {depth}, {found:?}, {reached:?}", scenario.team.len());
    result
}

/// World with its faults, its number of states, and the depth of the last.
type ExploredWorld = (&'static str, usize, FaultBudget, usize, u32);

/// Worlds that take some seconds in a debug build.
const SLOW: [ExploredWorld; 4] = [
    ("consensus paxos harness", 3, BOTH, 7_266, 15),
    ("consensus paxos harness", 3, LOSS, 1_504, 13),
    ("consensus two_phase_commit harness", 3, LOSS, 6_122, 46),
    ("consensus majority_vote harness", 3, LOSS, 4_765, 9),
];

/// All tasks get done, all members decide alike, in every order of replies and messages.
#[test]
#[ignore = "left to CI: an exhaustive search"]
fn explorer_finds_no_violation_in_any_message_order() {
    let quick: [ExploredWorld; 12] = [
        ("contract_net harness", 2, BOTH, 872, 17),
        ("contract_net agents", 2, BOTH, 836, 26),
        ("hierarchical harness", 3, CRASH, 68, 8),
        ("hierarchical harness", 4, CRASH, 141, 9),
        ("debate 1 harness", 2, CRASH, 88, 7),
        ("debate 2 harness", 3, NONE, 432, 15),
        ("debate 2 agents", 3, NONE, 2_123, 24),
        ("consensus paxos harness", 3, CRASH, 1_924, 15),
        ("consensus two_phase_commit harness", 3, CRASH, 272, 11),
        ("consensus byzantine harness", 3, LOSS, 861, 9),
        ("consensus majority_vote harness", 3, NONE, 1_387, 9),
        ("consensus election harness", 3, FaultBudget { early_time_outs: 1, ..NONE }, 3_199, 14),
    ];
    let slow = SLOW.into_iter().filter(|_| worlds::is_slow());
    for (variant, agents, faults, states, depth) in quick.into_iter().chain(slow) {
        let exploration = explored(&world(variant, agents), faults);
        assert_eq!(exploration.violation, None, "{variant}");
        assert_eq!((exploration.states, exploration.depth), (states, depth), "{variant}");
        assert!(exploration.reached.contains(&Situation::MessageUnderWay), "{variant}");
        assert_eq!(exploration.reached.contains(&Situation::LostMessage), faults.lost_messages > 0, "{variant}");
    }
}

/// Protocols without time-outs wait for ever for a message that is lost, or for a member that does not come back.
#[test]
fn protocols_without_timeouts_deadlock_on_loss_or_crash() {
    for (variant, agents, events) in [
        ("debate 2 harness", 3, 10),
        ("debate 2 harness", 2, 3),
        ("hierarchical harness", 3, 4),
        ("hierarchical harness", 4, 5),
    ] {
        let scenario = world(variant, agents);
        let violation = explored(&scenario, LOSS).violation.expect("a deadlock");
        assert_eq!((violation.property, violation.choices.len()), (Property::Deadlock, events), "{variant}");
        let mut log = Log::default();
        replay(&scenario, &violation.choices, &mut log);
        let story = narrate(&Facts::new(&scenario.team, &scenario.graph, &scenario.resources), &log);
        assert!(story.contains("it is lost") && story.ends_with("stalled\n"), "{story}");
        // A message that is sent again is only late.
        let mut again = scenario;
        again.mechanisms.network.delivery = Delivery::ExactlyOnce;
        let exploration = explored(&again, LOSS);
        assert_eq!((exploration.violation, exploration.reached.contains(&Situation::LostMessage)), (None, false));
    }
    let mut scenario = world("debate 1 agents", 3);
    let mut profile = Profile::with_latency("mortal", Dist::Constant(1.0));
    profile.fallibility.recovery = Dist::Constant(f64::INFINITY);
    scenario.team = worlds::team(3, &profile);
    let violation = explored(&scenario, CRASH).violation.expect("a deadlock");
    // The crash, two proposals, and their delivery to the other survivor. Nothing reaches a crashed member.
    assert_eq!((violation.property, violation.choices.len()), (Property::Deadlock, 5));
    assert_eq!(violation.choices.iter().filter(|choice| matches!(choice, Choice::Crash { .. })).count(), 1);
}

/// Without an order of the messages there are more states, and the same properties.
#[test]
fn unordered_messages_add_states_but_no_violations() {
    let mut scenario = world("contract_net harness", 3);
    let ordered = explored(&scenario, NONE);
    scenario.mechanisms.network.order = MessageOrder::None;
    let free = explored(&scenario, NONE);
    assert_eq!((ordered.violation, free.violation), (None, None));
    assert!(free.states > ordered.states, "{} {}", free.states, ordered.states);
}

/// Members that elect a lead and do nothing else.
struct Electorate(Quorum);

impl Architecture for Electorate {
    fn decide(&self, _view: &View<'_>, _rng: &mut Stream) -> Action {
        Action::Wait(WaitFor::Message)
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        if view.me().get() < view.agents() {
            let member = Participant { me: view.me(), members: view.agents(), time_out: Time::from_secs(1.0) };
            election::on(member, self.0, local, event, out);
        }
    }

    fn spec(&self) -> ProtocolSpec {
        ProtocolSpec { handlers: Some(RunBy::Harness), ..ProtocolSpec::default() }
    }
}

/// Two members that hear no lead in time both lead in the same term, unless they need the votes of a majority.
#[test]
fn majority_quorum_prevents_two_leads_per_term() {
    let elect = |quorum| {
        let scenario = Scenario {
            architecture: Arc::new(Electorate(quorum)),
            architecture_name: format!("election with quorum {quorum:?}"),
            ..world("self_claim", 3)
        };
        explored(&scenario, FaultBudget { early_time_outs: 2, ..NONE })
    };
    let two = elect(Quorum::None).violation.expect("two leads");
    assert_eq!((two.property, two.choices.len()), (Property::TwoLeads, 2));
    let one = elect(Quorum::Majority);
    assert_eq!(one.violation, None);
    assert!(one.cut > 0 && one.completed == 0 && one.reached.contains(&Situation::EarlyTimeOut));
}
