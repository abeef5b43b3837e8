//! Small worlds under every order of commits.

use std::collections::BTreeSet;

use brooks::internal::architecture::ProtocolSpec;
use brooks::internal::engine::{Dist, Keys, Purpose, Stream, Time};
use brooks::internal::record::{Entry, Facts, Log, Metrics, TaskEventKind};
use brooks::internal::report::narrative::narrate::narrate;
use brooks::internal::simulation::explorer::{
    Bound, Choice, Exploration, ExplorationBounds, FaultBudget, Property, ReplyContent, Situation, Unexplorable,
    Violation, explore, replay,
};
use brooks::internal::simulation::{DependencyCheck, Scenario, Simulator};
use brooks::internal::team::{
    AgentId, AssignmentRule, BatchSize, Consistency, Fallibility, Latency, LockHeld, LockOrder, Locking, Profile,
    SpreadOf, WhenLocked,
};
use brooks::internal::workload::TaskSpec;

use crate::support::worlds::{self, ASYNC, ROUNDS, Variant, variants};

const LAST_WRITER_WINS: Consistency = Consistency::LastWriterWins;
const LOCK: Consistency = Consistency::Lock(Locking { held: LockHeld::Call, when_locked: WhenLocked::OtherWork });
const OPTIMISTIC: Consistency = Consistency::Optimistic;
const POLICIES: [Consistency; 3] = [LAST_WRITER_WINS, LOCK, OPTIMISTIC];

/// Right replies; overwritten work is noticed always or never.
fn profile(notices: bool) -> Profile {
    let mut profile = Profile::with_latency("steady", Dist::Constant(1.0));
    profile.fallibility.detection = f64::from(u8::from(notices));
    profile
}

/// Tasks that write these files, separated by spaces.
fn tasks(files: &[&str]) -> Vec<TaskSpec> {
    let task = |(number, files): (usize, &&str)| TaskSpec {
        writes: files.split(' ').map(str::to_owned).collect(),
        ..TaskSpec::new(format!("task-{number}"), 1.0)
    };
    files.iter().enumerate().map(task).collect()
}

fn world(files: &[&str], agents: usize, variant: &str, consistency: Consistency, notices: bool) -> Scenario {
    let scenario = worlds::scenario(&tasks(files), agents, &profile(notices), &Variant::called(variant), ASYNC);
    Scenario { consistency, ..scenario }
}

fn explored(scenario: &Scenario, wrong_replies: u32) -> Exploration {
    let faults = FaultBudget { wrong_replies, ..FaultBudget::default() };
    explore_with(scenario, faults)
}

fn explore_with(scenario: &Scenario, faults: FaultBudget) -> Exploration {
    let bounds = ExplorationBounds { faults, ..ExplorationBounds::of(scenario) };
    explore(scenario, &bounds, &mut |_| {}).unwrap_or_else(|problem| panic!("{}: {problem}", scenario.name))
}

/// An exploration without a violation.
fn sound(scenario: &Scenario, wrong_replies: u32) -> Exploration {
    let exploration = explored(scenario, wrong_replies);
    assert_eq!(exploration.violation, None, "{}", scenario.name);
    exploration
}

/// The violation with the fewest commits of one property.
fn violation(scenario: &Scenario, property: Property) -> Violation {
    let bounds = ExplorationBounds { excluded: vec![property], ..ExplorationBounds::of(scenario) };
    let exploration = explore(scenario, &bounds, &mut |_| {}).expect("a small world");
    let violation = exploration.violation.unwrap_or_else(|| panic!("{} has no {}", scenario.name, property.name()));
    assert_eq!(violation.property, property);
    violation
}

fn story(scenario: &Scenario, choices: &[Choice]) -> String {
    let mut log = Log::default();
    replay(scenario, choices, &mut log);
    narrate(&Facts::new(&scenario.team, &scenario.graph, &scenario.resources), &log)
}

/// Returns true if agents handle no messages, and tasks are not assigned when they arrive.
fn decides_only(spec: &ProtocolSpec) -> bool {
    spec.handlers.is_none() && !matches!(spec.assigned, Some(AssignmentRule::OnArrival(_)))
}

fn decided_variants() -> impl Iterator<Item = Variant> {
    let is_explored = |variant: &Variant| !variant.chosen.contains(&"random") && decides_only(&variant.make().spec());
    variants().into_iter().filter(is_explored)
}

#[test]
fn explorer_finds_lost_update_after_three_commits() {
    let scenario = world(&["x", "x", "x"], 2, "preassigned round_robin", LAST_WRITER_WINS, false);
    let exploration = explored(&scenario, 0);
    let violation = exploration.violation.expect("a lost update");
    assert_eq!((violation.property, violation.choices.len()), (Property::LostUpdate, 3));
    assert_eq!(exploration.states, 7);
    let expected = "     0 s  agent-0  starts \"task-0\"
     0 s  agent-1  starts \"task-1\"
    1 µs  agent-0  commits \"task-0\": done
    1 µs  agent-0  starts \"task-2\"
    2 µs  agent-0  commits \"task-2\": done
    3 µs  agent-1  also writes x, which agent-0 wrote at 2 µs
    3 µs  agent-1  commits \"task-1\": done
    3 µs  agent-1  overwrites the work on \"task-2\", and nobody notices
    3 µs  agent-1  overwrites the work on \"task-0\", and nobody notices
    3 µs  agent-0  has had nothing to do for 1 µs
    3 µs  all tasks are done
";
    assert_eq!(story(&scenario, &violation.choices), expected);
}

/// Progress: every order ends, after m (m + 1) / 2 accepted attempts at most. The bound is tight for three tasks.
#[test]
fn last_writer_wins_policy_terminates_in_every_event_order() {
    for (files, agents, states, accepted) in [
        (&["x", "x", "x"][..], 2, 11, 5),
        (&["x", "x", "x"], 3, 25, 6),
        (&["x", "x", "x", "x"], 3, 40, 9),
        (&["a c", "b c", "a c", "b c"], 2, 17, 6),
    ] {
        let scenario = world(files, agents, "preassigned round_robin", LAST_WRITER_WINS, true);
        let exploration = sound(&scenario, 0);
        let m = files.len() as u32;
        assert_eq!((exploration.states, exploration.most_accepted), (states, Some(accepted)), "{files:?}");
        assert!(accepted <= m * (m + 1) / 2);
        for situation in [Situation::Overwrite, Situation::Reopening] {
            assert!(exploration.reached.contains(&situation), "{files:?}: {situation:?}");
        }
    }
}

/// Every protocol under every policy, with a wrong reply: all properties hold in all states.
#[test]
#[ignore = "left to CI: an exhaustive search"]
fn explorer_finds_no_violation_in_any_protocol() {
    let held = |held, when_locked| Consistency::Lock(Locking { held, when_locked });
    let policies = [
        LAST_WRITER_WINS,
        LOCK,
        held(LockHeld::Call, WhenLocked::Wait),
        held(LockHeld::Write(0.5), WhenLocked::OtherWork),
        OPTIMISTIC,
        Consistency::Advisory { repair: 0.5 },
        Consistency::Crdt,
        held(LockHeld::Incremental { order: LockOrder::Global, release_after: None }, WhenLocked::OtherWork),
    ];
    for variant in decided_variants() {
        for consistency in policies {
            for (files, agents) in [(&["x", "x", "x"][..], 3), (&["x", "x y", "y"], 2), (&["x", "y", "x", "y"], 2)] {
                let mut scenario = world(files, agents, &variant.name(), consistency, true);
                scenario.name = format!("{} {consistency:?} {files:?}", variant.name());
                let exploration = sound(&scenario, 1);
                let reaches = |situation| exploration.reached.contains(&situation);
                assert!(reaches(Situation::Rejection), "{}", scenario.name);
                let is_exclusive = consistency != LAST_WRITER_WINS;
                assert!(!is_exclusive || !reaches(Situation::Overwrite), "{}", scenario.name);
                assert!(consistency == OPTIMISTIC || !reaches(Situation::Conflict), "{}", scenario.name);
            }
        }
    }
}

#[test]
fn explorer_reaches_different_states_under_each_consistency_policy() {
    let explored = |consistency| sound(&world(&["x", "x", "x"], 2, "preassigned round_robin", consistency, true), 0);
    let states = [LAST_WRITER_WINS, LOCK, OPTIMISTIC].map(|consistency| explored(consistency).states);
    assert_eq!(states, [11, 4, 14]);
    assert!(explored(LOCK).reached.contains(&Situation::LockWait));
    let optimistic = explored(OPTIMISTIC);
    assert!(optimistic.reached.contains(&Situation::Conflict));
    // Each rejection is paid by an acceptance.
    assert_eq!(optimistic.most_accepted, Some(3));
    // Without a policy against them, the same faults are found.
    let scenario = world(&["x", "x", "x"], 2, "preassigned round_robin", LAST_WRITER_WINS, true);
    for property in [Property::Overwrite, Property::StaleAcceptance] {
        assert_eq!(violation(&scenario, property).choices.len(), 2, "{}", property.name());
    }
}

/// Two agents want one task, and the wrong reply comes first: the right one is accepted.
#[test]
fn wrong_reply_does_not_discard_correct_reply() {
    let scenario = world(&["x"], 2, "self_claim at_commit", LAST_WRITER_WINS, true);
    let exploration = sound(&scenario, 1);
    assert_eq!((exploration.states, exploration.most_accepted), (9, Some(1)));
    for situation in [Situation::SharedTask, Situation::Rejection] {
        assert!(exploration.reached.contains(&situation), "{situation:?}");
    }
    let race = [(0, ReplyContent::Wrong), (1, ReplyContent::Right)];
    let race = race.map(|(agent, reply)| Choice::Commit { agent: AgentId::new(agent), reply });
    let mut log = Log::default();
    replay(&scenario, &race, &mut log);
    let outcomes = log.entries.iter().filter_map(|entry| match entry {
        Entry::Task(event) if event.kind != TaskEventKind::Claimed => Some((event.agent.get(), event.kind)),
        _ => None,
    });
    let expected = [(0, TaskEventKind::Rejected), (1, TaskEventKind::Completed { right: true })];
    assert_eq!(outcomes.collect::<Vec<_>>(), expected);
    assert_eq!(sound(&world(&["x", "x", "x"], 2, "self_claim at_commit", LAST_WRITER_WINS, true), 1).states, 81);
}

/// The second agent comes to its second task when the first agent has long finished its first one: they overlap in no
/// sampled run, but in an order that nothing excludes.
#[test]
fn explorer_finds_lost_update_that_sampling_misses() {
    let mut specs = tasks(&["x", "y", "z", "x"]);
    specs[1].size = 1_000.0;
    let profile = Profile { latency: lognormal(), ..profile(false) };
    let scenario = Scenario {
        consistency: LAST_WRITER_WINS,
        ..worlds::scenario(&specs, 2, &profile, &Variant::called("preassigned round_robin"), ASYNC)
    };
    let conflicts = |metrics: Metrics| metrics.conflicts;
    assert_eq!(worlds::replicate(&scenario, 1_000).map(conflicts).sum::<u32>(), 0);
    let violation = explored(&scenario, 0).violation.expect("a lost update");
    let turns = [1, 0, 0, 1].map(|agent| Choice::commit(AgentId::new(agent)));
    assert_eq!((violation.property, &violation.choices[..]), (Property::LostUpdate, &turns[..]));
}

fn lognormal() -> Latency {
    let dist = Dist::Lognormal { mu: 0.0, sigma: 0.5 };
    Latency::PerTask { task: dist.clone(), idle: dist }
}

/// A task that nobody can do: a deadlock in the end, and no way to completion from the start.
#[test]
fn explorer_reports_missing_skill_as_deadlock() {
    for variant in decided_variants() {
        let mut specs = tasks(&["x", "y"]);
        specs[1].skill = Some("poetry".to_owned());
        let mut scenario = worlds::scenario(&specs, 2, &profile(true), &variant, ASYNC);
        scenario.team.iter_mut().for_each(|agent| agent.skills = vec!["prose".to_owned()]);
        let deadlock = violation(&scenario, Property::Deadlock);
        assert!(story(&scenario, &deadlock.choices).ends_with("nobody can act any more: stalled\n"));
        assert_eq!(violation(&scenario, Property::Livelock).choices, [], "{}", variant.name());
    }
}

/// An entry without its times and costs.
fn gist(entry: &Entry) -> Option<String> {
    match entry {
        Entry::Start(start) => Some(format!("{:?} starts {:?} {:?}", start.agent, start.kind, start.task)),
        Entry::Task(event) => {
            let kind = match event.kind {
                TaskEventKind::Reopened { right, .. } => format!("reopened {right}"),
                kind => format!("{kind:?}"),
            };
            Some(format!("{:?} {:?} {kind}", event.agent, event.task))
        }
        Entry::Write(write) => Some(format!("{:?} writes {:?}", write.agent, write.artifact)),
        Entry::Message(message) => Some(format!("{:?} tells {:?}", message.from, message.to)),
        Entry::Step(step) => Some(format!("{:?} ends {:?} {:?}", step.agent, step.kind, step.task)),
        Entry::End(ending, _) => Some(format!("{ending:?}")),
        Entry::Test(_)
        | Entry::Incident(_)
        | Entry::Wait(_)
        | Entry::Service(_)
        | Entry::Input(..)
        | Entry::Round(_) => None,
    }
}

/// Order of commits of a run, with its wrong replies. Steps that are cut off at the end do not commit.
fn choices_of(log: &Log) -> Vec<Choice> {
    let mut choices = Vec::new();
    let mut rejected = None;
    for entry in &log.entries {
        match entry {
            Entry::Task(event) if event.kind == TaskEventKind::Rejected => rejected = Some(event.agent),
            Entry::Step(step) => {
                if step.end - step.start == step.latency {
                    let reply = if rejected == Some(step.agent) { ReplyContent::Wrong } else { ReplyContent::Right };
                    choices.push(Choice::Commit { agent: step.agent, reply });
                }
                rejected = None;
            }
            _ => {}
        }
    }
    choices
}

/// A sampled run is one of the orders: replayed without the clock it has the same entries.
#[test]
fn explorer_reproduces_the_event_order_of_a_random_run() {
    let mut profile = Profile { latency: lognormal(), spread: SpreadOf::Attempt, ..profile(true) };
    profile.fallibility.error_rate = 0.3;
    for variant in decided_variants() {
        for consistency in POLICIES {
            for (files, replication) in [["x", "y", "x", "x"], ["w", "x", "y", "z"]].iter().zip([0, 100]) {
                let explored = world(files, 3, &variant.name(), consistency, true);
                let mut sampled = explored.clone();
                sampled.team = worlds::team(3, &profile);
                for replication in replication..replication + 10 {
                    let mut run = Log::default();
                    let mut order = Log::default();
                    Simulator::new(&sampled).run(&*sampled.architecture, replication, &mut run);
                    replay(&explored, &choices_of(&run), &mut order);
                    let gists = [run, order].map(|log| log.entries.iter().filter_map(gist).collect::<Vec<_>>());
                    assert_eq!(gists[0], gists[1], "{} {consistency:?} {replication}", variant.name());
                }
            }
        }
    }
}

#[test]
fn explorer_lists_every_unsupported_setting() {
    let mut scenario = world(&["x", "x"], 2, "self_claim at_commit", LAST_WRITER_WINS, true);
    scenario.pacing = ROUNDS;
    let mut profile = Profile { name: "shaky".to_owned(), ..profile(true) };
    profile.fallibility.detection = 0.5;
    profile.fallibility.no_progress = 0.1;
    scenario.team = worlds::team(2, &profile);
    let bounds = ExplorationBounds::of(&scenario);
    let expected = "team.profile.no_progress: 0.1 can't be explored, expected 0, because explore cannot enumerate its random outcomes
team.profile.detection: 0.5 can't be explored, expected 0 or 1";
    assert_eq!(explore(&scenario, &bounds, &mut |_| {}).expect_err("a refusal").to_string(), expected);
    let scenario = world(&["x", "x"], 2, "self_claim at_commit random", LAST_WRITER_WINS, true);
    assert_eq!(explore(&scenario, &bounds, &mut |_| {}), Err(Unexplorable::RandomDecisions));
}

/// A search that meets a bound says so, and judges no more than it has seen.
#[test]
fn explorer_stops_at_state_or_memory_bound() {
    let scenario = world(&["x", "x", "x"], 3, "self_claim at_commit", LAST_WRITER_WINS, true);
    let all = explored(&scenario, 0);
    for (states, bound) in [(20, Some(Bound::States)), (all.states, None)] {
        let bounds = ExplorationBounds { states, ..ExplorationBounds::of(&scenario) };
        let part = explore(&scenario, &bounds, &mut |_| {}).expect("a small world");
        assert_eq!((part.states, part.bound, part.violation), (states, bound, None));
        assert_eq!(part.most_events.is_some(), bound.is_none());
    }
    let bounds = ExplorationBounds { memory: all.memory / 2, ..ExplorationBounds::of(&scenario) };
    let part = explore(&scenario, &bounds, &mut |_| {}).expect("a small world");
    assert!(part.bound == Some(Bound::Memory) && part.states < all.states, "{part:?}");
}

/// A step of any agent may crash, and any number of its first effects may stay: every protocol gets all tasks done, once
/// each.
#[test]
fn every_protocol_survives_a_crash() {
    let mut half = profile(true);
    half.fallibility.half_crash = 0.5;
    for variant in decided_variants() {
        for consistency in POLICIES {
            let mut scenario = world(&["x y", "y", "x"], 2, &variant.name(), consistency, true);
            let crash = FaultBudget { crashes: 1, ..FaultBudget::default() };
            let whole = explore_with(&scenario, crash);
            scenario.team = worlds::team(2, &half);
            let halves = explore_with(&scenario, crash);
            for exploration in [&whole, &halves] {
                assert_eq!(exploration.violation, None, "{} {consistency:?}", variant.name());
                // One of two goes on while the other is offline.
                let has_peers = ["preassigned", "self_claim", "work_stealing"].contains(&variant.row.name);
                assert!(!has_peers || exploration.reached.contains(&Situation::Outage), "{}", variant.name());
            }
            assert!(
                halves.reached.contains(&Situation::HalfCrash) && halves.states > whole.states,
                "{}",
                variant.name()
            );
        }
    }
}

/// A forgotten claim comes back when its lease runs out; without a lease it is a deadlock.
#[test]
fn only_a_lease_frees_a_forgotten_claim() {
    let mut scenario = world(&["x", "y", "z"], 2, "self_claim at_commit", LAST_WRITER_WINS, true);
    let forgets = FaultBudget { forgotten_claims: 1, ..FaultBudget::default() };
    let deadlock = explore_with(&scenario, forgets).violation.expect("a deadlock");
    assert_eq!(deadlock.property, Property::Deadlock);
    assert!(story(&scenario, &deadlock.choices).contains("forgets its claim on"));
    let mut profile = profile(true);
    profile.fallibility.lease = Some(Time::from_secs(60.0));
    scenario.team = worlds::team(2, &profile);
    let exploration = explore_with(&scenario, forgets);
    assert_eq!(exploration.violation, None);
    for situation in [Situation::ForgottenClaim, Situation::ExpiredLease] {
        assert!(exploration.reached.contains(&situation), "{situation:?}");
    }
}

/// Releases come in their own order, between any two other events.
#[test]
fn explorer_interleaves_task_releases_with_other_events() {
    let mut specs = tasks(&["x", "x", "x"]);
    for (task, release) in specs.iter_mut().zip([0.0, 10.0, 20.0]) {
        task.release = Time::from_secs(release);
    }
    let scenario = worlds::scenario(&specs, 2, &profile(true), &Variant::called("self_claim at_decision"), ASYNC);
    let exploration = sound(&scenario, 0);
    // The second task may be released, and taken, while the first one is under way.
    assert!(exploration.reached.contains(&Situation::Overwrite));
    let one = sound(&worlds::scenario(&specs, 1, &profile(true), &Variant::called("solo"), ASYNC), 0);
    assert_eq!((one.most_events, one.most_accepted), (Some(5), Some(3)));
}

/// A small world: any files, dependencies, skills, batches, protocol, policy and check.
fn random_world(draws: &mut Stream) -> Scenario {
    let files = 1 + draws.below(3);
    let chosen = |mask: u32| (0..files).filter(move |file| mask >> file & 1 == 1).map(|file| format!("file-{file}"));
    let mut specs: Vec<TaskSpec> = Vec::new();
    for number in 0..2 + draws.below(3) {
        let depends_on = specs.iter().filter(|_| draws.below(4) == 0).map(|task| task.id.clone()).collect();
        let writes = chosen(draws.below(1 << files)).collect();
        let reads = chosen(draws.below(1 << files) & draws.below(1 << files)).collect();
        let skill = (draws.below(4) == 0).then(|| "prose".to_owned());
        specs.push(TaskSpec { depends_on, writes, reads, skill, ..TaskSpec::new(format!("task-{number}"), 1.0) });
    }
    let mut profile = profile(draws.below(2) == 0);
    let size = |draw| if draw < 3 { BatchSize::Fixed(1 + draw / 2) } else { BatchSize::All };
    profile.batching.tasks = size(draws.below(4));
    profile.batching.unowned = size(draws.below(4));
    profile.batching.ahead = f64::from(draws.below(2));
    profile.fallibility.lease = Some(Time::from_secs(60.0));
    profile.fallibility.half_crash = f64::from(draws.below(2));
    let variants: Vec<Variant> = decided_variants().collect();
    let variant = &variants[draws.below(variants.len() as u32) as usize];
    let agents = 1 + draws.below(3) as usize;
    let when_locked = if draws.below(2) == 0 { WhenLocked::Wait } else { WhenLocked::OtherWork };
    let scenario = worlds::scenario(&specs, agents, &profile, variant, ASYNC);
    // The last agent can do everything, and so can one that works alone.
    let mut team = scenario.team.clone();
    let able = match variant.row.name {
        "solo" => 1,
        // Tasks belong to one agent by their place, not by its skill.
        "pipeline" | "single_writer" => agents,
        _ => 0,
    };
    for agent in team.iter_mut().take(agents - 1).skip(able) {
        agent.skills = if draws.below(2) == 0 { Vec::new() } else { vec!["poetry".to_owned()] };
    }
    Scenario {
        team,
        dependency_check: match draws.below(4) {
            0 => DependencyCheck::Complete,
            1 => DependencyCheck::None,
            _ => DependencyCheck::Claim,
        },
        consistency: match draws.below(8) {
            6 => Consistency::Lease { length: Time::from_secs(60.0), renew: true },
            7 => Consistency::Lease { length: Time::from_secs(60.0), renew: false },
            0 => OPTIMISTIC,
            1 => Consistency::Lock(Locking { held: LockHeld::Call, when_locked }),
            2 => Consistency::Lock(Locking { held: LockHeld::Write(0.5), when_locked }),
            _ => LAST_WRITER_WINS,
        },
        ..scenario
    }
}

/// Random small worlds keep all properties in all states, except for losses that nobody notices. All situations come up.
#[test]
fn explorer_finds_no_violation_in_random_small_worlds() {
    let mut reached = BTreeSet::new();
    for number in 0..if worlds::is_slow() { 1_000 } else { 400 } {
        let mut draws = Keys::new(1, number).stream(Purpose::Workload, 0);
        let scenario = random_world(&mut draws);
        let mut bounds = ExplorationBounds::of(&scenario);
        bounds.faults.wrong_replies = draws.below(3);
        // One world in four has a crash, and one in four a forgotten claim.
        bounds.faults.crashes = u32::from(number % 4 == 1);
        bounds.faults.forgotten_claims = u32::from(number % 4 == 2);
        if scenario.team[0].profile.fallibility.detection < 1.0 && scenario.consistency == LAST_WRITER_WINS {
            bounds.excluded.retain(|property| *property != Property::LostUpdate);
        }
        let exploration =
            explore(&scenario, &bounds, &mut |_| {}).unwrap_or_else(|problem| panic!("world {number}: {problem}"));
        assert_eq!(exploration.violation, None, "world {number}: {}", scenario.name);
        let m = scenario.graph.len() as u32;
        // What a half-crash leaves may overwrite accepted work once more.
        let m = m + u32::from(exploration.reached.contains(&Situation::HalfCrash));
        assert!(exploration.most_accepted.is_some_and(|accepted| accepted <= m * (m + 1) / 2), "world {number}");
        reached.extend(exploration.reached);
    }
    let mut plain = world(&["x"], 2, "self_claim at_commit", LAST_WRITER_WINS, true);
    plain.team = worlds::team(
        2,
        &Profile { fallibility: Fallibility { half_crash: 1.0, ..Fallibility::default() }, ..profile(true) },
    );
    let is_missing = |situation: &Situation| situation.is_possible(&plain) && !reached.contains(situation);
    assert_eq!(Situation::ALL.into_iter().find(is_missing), None);
}
