//! Small worlds in which random ones once found something wrong. Each says what went wrong.

use brooks::internal::engine::{Dist, Time};
use brooks::internal::record::{Ending, Metrics, TaskEventKind};
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::failure::FailureDetector;
use brooks::internal::team::{
    BatchSize, Batching, Blocks, Consistency, FailureHandling, Knowledge, LockHeld, Locking, MessageOrder, Network,
    Profile, Resource, RunBy, Verification, VerifiedAt, Verifier, WhenLocked,
};
use brooks::internal::workload::{Generator, TaskSpec};

use crate::support::invariants::{check, task_events};
use crate::support::worlds::{ASYNC, PACINGS, ROUNDS, Variant, scenario, variants};

fn a_second() -> Profile {
    Profile::with_latency("steady", Dist::Constant(1.0))
}

fn checked(scenario: &Scenario) -> Metrics {
    check(scenario, &mut Simulator::new(scenario), 0).1
}

/// A release brings no mail, and a lead that waited for mail slept through it.
#[test]
fn waiting_lead_wakes_up_when_a_new_task_arrives() {
    let interarrival = Dist::Constant(10.0);
    let specs = Generator::Stream { tasks: 3, interarrival, size: Dist::Constant(1.0) }.generate(1);
    for (_, pacing) in PACINGS {
        let scenario = scenario(&specs, 3, &a_second(), &Variant::called("lead_assigned"), pacing);
        assert_eq!(checked(&scenario).ending, Ending::Completed);
    }
}

/// A task that was said to be done and reopened within one reply had its time taken off the work before it was on it.
#[test]
fn task_reopened_within_one_reply_counts_as_rework() {
    let specs = Generator::Chain { tasks: 2, size: Dist::Constant(1.0) }.generate(1);
    let mut profile = a_second();
    profile.batching = Batching { tasks: BatchSize::All, unowned: BatchSize::All, ahead: 0.0 };
    profile.fallibility.premature_completion = 1.0;
    let mut scenario = scenario(&specs, 1, &profile, &Variant::called("preassigned"), ASYNC);
    scenario.limits.calls = 1;
    let budget = checked(&scenario).budget;
    assert_eq!((budget.work, budget.rework), (Time::ZERO, Time::from_secs(2.0)));
}

/// What an agent owned was taken into a call before its release.
#[test]
fn batch_excludes_unreleased_tasks() {
    let late = TaskSpec { release: Time::from_secs(100.0), ..TaskSpec::new("late", 1.0) };
    let mut profile = a_second();
    profile.batching = Batching { tasks: BatchSize::All, unowned: BatchSize::All, ahead: 0.0 };
    let scenario = scenario(&[TaskSpec::new("now", 1.0), late], 1, &profile, &Variant::called("preassigned"), ASYNC);
    assert_eq!(checked(&scenario).makespan, Time::from_secs(101.0));
}

/// A release after the time limit moved the clock past it, and the end then moved it back.
#[test]
fn nothing_happens_after_the_time_limit() {
    let late = TaskSpec { release: Time::from_secs(100.0), ..TaskSpec::new("late", 1.0) };
    for (pace, pacing) in PACINGS {
        let mut scenario =
            scenario(std::slice::from_ref(&late), 2, &a_second(), &Variant::called("self_claim"), pacing);
        scenario.limits.time = Time::from_secs(40.0);
        let metrics = checked(&scenario);
        let expected = (Ending::OutOfTime, Time::from_secs(40.0), 0);
        assert_eq!((metrics.ending, metrics.makespan, metrics.llm_calls), expected, "{pace}");
    }
}

/// On an atomic board the claim on a task that was run ahead to is granted when the reply lands, and was told nobody.
#[test]
fn claim_is_logged_even_when_granted_only_as_the_reply_arrives() {
    let specs =
        [TaskSpec::new("first", 1.0), TaskSpec::new("second", 1.0).after(["first"]), TaskSpec::new("other", 1.0)];
    let mut profile = a_second();
    profile.batching = Batching { tasks: BatchSize::Fixed(2), unowned: BatchSize::Fixed(2), ahead: 1.0 };
    let mut scenario = scenario(&specs, 2, &profile, &Variant::called("self_claim at_decision"), ASYNC);
    scenario.dependency_check = brooks::internal::simulation::DependencyCheck::Complete;
    let (log, metrics) = check(&scenario, &mut Simulator::new(&scenario), 0);
    assert_eq!(metrics.ending, Ending::Completed);
    let claimed = task_events(&log).filter(|event| event.kind == TaskEventKind::Claimed).count();
    let done = task_events(&log).filter(|event| matches!(event.kind, TaskEventKind::Completed { .. })).count();
    assert_eq!((claimed, done), (3, 3));
}

/// A review of so many seconds, while which agents go on with other work.
fn review(seconds: f64) -> Resource {
    let service = Some(Dist::Constant(seconds));
    Resource { name: "review".to_owned(), capacity: 9, service, blocks: Blocks::Nobody, share: 1.0 }
}

fn tasks_of(file: Option<&str>, tasks: usize) -> Vec<TaskSpec> {
    let writes = || file.map(str::to_owned).into_iter().collect();
    (0..tasks).map(|task| TaskSpec { writes: writes(), ..TaskSpec::new(format!("task-{task}"), 1.0) }).collect()
}

/// While its task was in review, an agent that claims at its commit, or to which the task was dealt, began it anew.
#[test]
fn task_in_review_is_not_restarted() {
    for variant in variants() {
        for (pace, pacing) in PACINGS {
            let mut world = scenario(&tasks_of(None, 4), 1, &a_second(), &variant, pacing);
            world.resources = vec![review(30.0)];
            let metrics = checked(&world);
            assert_eq!((metrics.ending, metrics.llm_calls), (Ending::Completed, 4), "{}, {pace}", variant.name());
        }
    }
}

/// A reply that crashed in review took its agent offline in the middle of another step, and its recovery started a second.
/// In rounds, the time for which an agent was offline was counted twice.
#[test]
fn runs_with_crashes_during_review_complete() {
    for variant in variants() {
        for (pace, pacing) in PACINGS {
            let mut profile = a_second();
            profile.fallibility.crash_rate = 0.5;
            profile.fallibility.recovery = Dist::Constant(1.5);
            let mut world = scenario(&tasks_of(None, 6), 3, &profile, &variant, pacing);
            world.name = format!("{}, {pace}", variant.name());
            assert_eq!(checked(&world).ending, Ending::Completed, "{}", world.name);
            world.resources = vec![review(30.0)];
            assert_eq!(checked(&world).ending, Ending::Completed, "{}", world.name);
        }
    }
}

fn lock_for_the_write(part: f64) -> Consistency {
    Consistency::Lock(Locking { held: LockHeld::Write(part), when_locked: WhenLocked::OtherWork })
}

/// A write that took no time took no lock, and overwrote what had changed since the call began.
#[test]
fn zero_duration_write_still_takes_lock() {
    let mut world = scenario(&tasks_of(Some("file"), 2), 2, &a_second(), &Variant::called("preassigned"), ASYNC);
    world.team[1].profile = Profile::with_latency("slower", Dist::Constant(1.5)).into();
    for part in [0.0, 1e-9, 0.5] {
        world.consistency = lock_for_the_write(part);
        let metrics = checked(&world);
        assert_eq!((metrics.conflicts, metrics.quality), (0, 1.0), "part {part}");
    }
}

/// A reply in review was committed without its lock, and the time of its write was left out.
#[test]
fn reviewed_reply_holds_its_lock_while_it_is_committed() {
    let ten = Profile::with_latency("ten", Dist::Constant(10.0));
    let mut world = scenario(&tasks_of(Some("file"), 2), 2, &ten, &Variant::called("preassigned"), ASYNC);
    world.team[1].profile = Profile::with_latency("fifteen", Dist::Constant(15.0)).into();
    world.consistency = lock_for_the_write(0.4);
    world.resources = vec![review(5.0)];
    let metrics = checked(&world);
    // Calls until 6 s and 9 s, reviews until 11 s and 14 s, writes from 11 s to 15 s and from 15 s to 21 s.
    assert_eq!((metrics.makespan, metrics.conflicts), (Time::from_secs(21.0), 0));
    // In rounds a member waits for a lock that a reply in review holds: the round does not end without it.
    for variant in variants() {
        let mut world = scenario(&tasks_of(Some("file"), 6), 3, &ten, &variant, PACINGS[1].1);
        world.name = variant.name();
        world.consistency = lock_for_the_write(0.4);
        world.resources = vec![Resource { share: 0.5, ..review(50.0) }];
        let metrics = checked(&world);
        assert_eq!((metrics.ending, metrics.conflicts), (Ending::Completed, 0), "{}", world.name);
    }
}

/// Replications of a small world with random faults, each of which has to come to an end.
fn all_complete(scenario: &Scenario) {
    let mut simulator = Simulator::new(scenario);
    for replication in 0..20 {
        let (_, metrics) = check(scenario, &mut simulator, replication);
        assert_eq!(metrics.ending, Ending::Completed, "{}, replication {replication}", scenario.name);
    }
}

/// Detector with the reactions of a harness: tasks go to others, and so does the lead.
fn with_reactions(scenario: &mut Scenario) {
    let detector =
        FailureDetector { heartbeat: Time::from_secs(2.0), timeout: Time::from_secs(7.0), run_by: RunBy::Harness };
    scenario.mechanisms.failure =
        FailureHandling { detector: Some(detector), reassign: true, failover: true, ..FailureHandling::default() };
}

fn mortal() -> Profile {
    let mut profile = a_second();
    (profile.fallibility.crash_rate, profile.fallibility.recovery) = (0.3, Dist::Constant(30.0));
    profile
}

/// A half-crash claimed tasks that the board refused: their dependencies were open.
#[test]
fn agent_crashing_partway_through_a_commit_does_not_claim_blocked_tasks() {
    let specs = Generator::Chain { tasks: 2, size: Dist::Constant(1.0) }.generate(1);
    let mut profile = mortal();
    profile.fallibility.half_crash = 1.0;
    profile.batching = Batching { tasks: BatchSize::All, unowned: BatchSize::All, ahead: 1.0 };
    let scenario = scenario(&specs, 2, &profile, &Variant::called("self_claim at_commit"), ASYNC);
    let mut simulator = Simulator::new(&scenario);
    for replication in 0..50 {
        let (log, _) = check(&scenario, &mut simulator, replication);
        let first = |task: u32, is: fn(TaskEventKind) -> bool| {
            task_events(&log).position(|event| event.task.get() == task && is(event.kind)).expect("it happens")
        };
        let done = first(0, |kind| matches!(kind, TaskEventKind::Completed { .. }));
        assert!(first(1, |kind| kind == TaskEventKind::Claimed) > done, "replication {replication}");
    }
}

/// An agent alone lost its tasks to nobody.
#[test]
fn lone_agent_completes_tasks_despite_crashes() {
    let specs = Generator::Chain { tasks: 4, size: Dist::Constant(1.0) }.generate(1);
    for variant in variants() {
        for (_, pacing) in PACINGS {
            let mut scenario = scenario(&specs, 1, &mortal(), &variant, pacing);
            with_reactions(&mut scenario);
            all_complete(&scenario);
        }
    }
}

/// A new lead had the local state of a worker, and waited for a plan.
#[test]
fn replacement_lead_resumes_planning() {
    let specs = Generator::bench(Dist::Constant(1.0)).generate(1);
    for name in ["hierarchical agents", "hierarchical harness", "contract_net agents", "contract_net harness"] {
        let mut scenario = scenario(&specs, 5, &mortal(), &Variant::called(name), ASYNC);
        with_reactions(&mut scenario);
        all_complete(&scenario);
    }
}

/// A proposal that came twice counted twice, and the debate waited for ever for the rest of a round that was over.
#[test]
fn debate_completes_when_the_network_duplicates_proposals() {
    let specs = Generator::bench(Dist::Constant(1.0)).generate(1);
    for name in ["debate 3 agents", "debate 3 harness"] {
        for (order, (_, pacing)) in [(MessageOrder::None, PACINGS[0]), (MessageOrder::Total, PACINGS[1])] {
            let mut scenario = scenario(&specs, 5, &a_second(), &Variant::called(name), pacing);
            let delay = Dist::Exponential { mean: 2.0 };
            scenario.mechanisms.network = Network { delay, loss: 0.3, duplicate: 0.2, order, ..Network::default() };
            all_complete(&scenario);
        }
    }
}

/// A claim that the board had granted was lost if the agent's copy had an older version of the task, and the task was nobody's.
#[test]
fn agent_keeps_a_granted_claim_when_its_copy_of_the_board_is_stale() {
    let specs = Generator::bench(Dist::Constant(1.0)).generate(1);
    let mut profile = a_second();
    (profile.fallibility.orphan_rate, profile.fallibility.lease) = (0.4, Some(Time::ZERO));
    for (_, pacing) in PACINGS {
        let mut scenario = scenario(&specs, 3, &profile, &Variant::called("self_claim at_decision"), pacing);
        scenario.mechanisms.knowledge = Knowledge::Stale { refresh: Time::from_secs(20.0) };
        all_complete(&scenario);
    }
}

/// Tasks that the audit reopened between two rounds were news that nobody got.
#[test]
fn agents_with_board_copies_learn_of_tasks_reopened_between_rounds() {
    let mut profile = a_second();
    profile.fallibility.premature_completion = 0.5;
    let tests = Resource {
        name: "tests".to_owned(),
        capacity: 1,
        service: Some(Dist::Constant(3.0)),
        blocks: Blocks::Nobody,
        share: 1.0,
    };
    for knowledge in
        [Knowledge::Gossip { every: Time::from_secs(5.0) }, Knowledge::Stale { refresh: Time::from_secs(5.0) }]
    {
        let variant = Variant::called("self_claim at_commit");
        let mut scenario = scenario(&[TaskSpec::new("only", 1.0)], 3, &profile, &variant, ROUNDS);
        (scenario.mechanisms.knowledge, scenario.resources) = (knowledge, vec![tests.clone()]);
        all_complete(&scenario);
    }
}

/// A review took `cost` times the work, times the pace of the run once more.
#[test]
fn review_takes_a_fixed_share_of_the_work_time_when_agent_speed_varies() {
    let mut profile = Profile::with_latency("varied", Dist::Constant(100.0));
    (profile.variation.run, profile.variation.agent) = (0.7, 0.7);
    let mut scenario = scenario(&[TaskSpec::new("only", 1.0)], 1, &profile, &Variant::called("self_claim"), ASYNC);
    scenario.mechanisms.quality.verification = Some(Verification {
        by: Verifier::Author,
        at: VerifiedAt::End,
        recall: 1.0,
        false_positives: 0.0,
        recall_decay: 0.0,
        cost: 0.5,
    });
    for replication in 0..5 {
        let (log, _) = check(&scenario, &mut Simulator::new(&scenario), replication);
        let seconds: Vec<f64> = log.steps().map(|step| step.latency.as_secs()).collect();
        assert!(seconds.len() == 2 && (seconds[1] / seconds[0] - 0.5).abs() < 1e-6, "{seconds:?}");
    }
}
