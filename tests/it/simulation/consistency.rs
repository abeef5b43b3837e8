//! Consistency policies: small worlds with figures that can be checked by hand, and closed forms.

use std::sync::Arc;

use brooks::internal::engine::{Dist, Time};
use brooks::internal::record::{Ending, Entry, Facts, Incident, IncidentKind, Log, TaskEventKind, WaitCause};
use brooks::internal::report::runs::witness::Witness;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::explorer::{ExplorationBounds, Property, explore};
use brooks::internal::simulation::{Limits, Scenario, Simulator};
use brooks::internal::team::{
    Agent, Blocks, Consistency, LockHeld, LockOrder, Locking, MergeConflict, Profile, Resource, WhenLocked,
};
use brooks::internal::workload::TaskSpec;

use crate::support::invariants::{check, count, run};
use crate::support::random_worlds::{self, Draws, further_policy};
use crate::support::worlds::{self, ASYNC, PACINGS, Variant, secs, steady, variants};

const ROUND_ROBIN: &str = "preassigned round_robin";

/// Tasks that write these files, separated by spaces.
fn tasks(files: &[&str]) -> Vec<TaskSpec> {
    let task = |(number, files): (usize, &&str)| TaskSpec {
        writes: files.split(' ').map(str::to_owned).collect(),
        ..TaskSpec::new(format!("task-{number}"), 100.0)
    };
    files.iter().enumerate().map(task).collect()
}

/// An agent a profile; the tasks are dealt in turn.
fn world(files: &[&str], profiles: &[Profile], consistency: Consistency) -> Scenario {
    let mut world = worlds::scenario(&tasks(files), profiles.len(), &profiles[0], &Variant::called(ROUND_ROBIN), ASYNC);
    let with = |(agent, profile): (Agent, &Profile)| Agent { profile: Arc::new(profile.clone()), ..agent };
    world.team = world.team.into_iter().zip(profiles).map(with).collect();
    Scenario { consistency, ..world }
}

fn incidents(log: &Log, kind: IncidentKind) -> Vec<Incident> {
    let of_kind = |entry: &Entry| match entry {
        Entry::Incident(incident) if incident.kind == kind => Some(*incident),
        _ => None,
    };
    log.entries.iter().filter_map(of_kind).collect()
}

/// Locks that are taken one after the other.
fn incremental(order: LockOrder, release_after: Option<Time>) -> Consistency {
    let held = LockHeld::Incremental { order, release_after };
    Consistency::Lock(Locking { held, when_locked: WhenLocked::default() })
}

/// Agent i writes artifact i, then i + 1 modulo n, all in the same time.
fn ring(agents: usize, consistency: Consistency) -> Scenario {
    let files: Vec<String> = (0..agents).map(|agent| format!("f{agent} f{}", (agent + 1) % agents)).collect();
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    world(&files, &vec![steady(10.0); agents], consistency)
}

/// Two agents write one file, one after 10 s and one after 15 s. Under `advisory` the second takes 22 % more; it is not
/// told of changes to other files.
#[test]
fn lock_goes_to_longest_waiting_agent() {
    let wait = Consistency::Lock(Locking { held: LockHeld::Call, when_locked: WhenLocked::Wait });
    for (pace, pacing) in PACINGS {
        let world = Scenario { pacing, ..world(&["shared"; 9], &[steady(1.0), steady(1.0), steady(1.0)], wait) };
        let (log, _) = run(&world);
        let agents: Vec<u32> = log.steps().filter(|step| step.task.is_some()).map(|step| step.agent.get()).collect();
        assert_eq!(agents, [0, 1, 2, 0, 1, 2, 0, 1, 2], "{pace}");
    }
}

#[test]
fn repairing_a_conflict_under_the_advisory_policy_costs_a_fraction_of_the_task() {
    let both = [steady(10.0), steady(15.0)];
    let advisory = Consistency::Advisory { repair: 0.22 };
    let (log, metrics) = run(&world(&["x", "x"], &both, advisory));
    assert_eq!((metrics.makespan, metrics.llm_calls, metrics.conflicts), (secs(18.3), 2, 0));
    assert_eq!(metrics.budget.rework, secs(3.3));
    assert_eq!(incidents(&log, IncidentKind::Repaired).len(), 1);
    assert!((metrics.quality - 1.0).abs() < 1e-12);
    let (_, apart) = run(&world(&["x", "y"], &both, advisory));
    assert_eq!(apart.makespan, secs(15.0));
    // A third change during the repair needs another one: 15 + 3.3 + 3.3 s.
    let three = [steady(10.0), steady(15.0), steady(17.0)];
    let (log, metrics) = run(&world(&["x", "y x", "x"], &three, advisory));
    let repairs = incidents(&log, IncidentKind::Repaired);
    let at: Vec<(u32, Time)> = repairs.iter().map(|repair| (repair.agent.get(), repair.at)).collect();
    assert_eq!(at, [(1, secs(15.0)), (2, secs(17.0)), (2, secs(20.74))]);
    assert_eq!(metrics.makespan, secs(17.0 + 2.0 * 3.74));
}

/// Tokens grow with the time of the repairs.
#[test]
fn advisory_repair_costs_tokens() {
    let mut profile = steady(10.0);
    profile.tokens.system = 1_000;
    let slow = Profile { latency: steady(15.0).latency, ..profile.clone() };
    let tokens = |consistency| {
        let (_, metrics) = run(&world(&["x", "x"], &[profile.clone(), slow.clone()], consistency));
        (metrics.input_tokens, metrics.output_tokens)
    };
    let crdt = tokens(Consistency::Crdt);
    let advisory = tokens(Consistency::Advisory { repair: 0.5 });
    assert_eq!(crdt.0, 2_000);
    assert_eq!((advisory.0, advisory.1), (2_500, crdt.1 / 2 * 5 / 2));
}

/// A repair of length 0 finds what others changed at once, and loses nothing either.
#[test]
fn crdt_and_instant_repair_lose_no_updates() {
    let files = ["x", "x y", "y", "x", "y x", "x"];
    for consistency in [Consistency::Crdt, Consistency::Advisory { repair: 0.0 }] {
        // Protocols that discuss have waits and endings of their own.
        for variant in variants().into_iter().filter(|variant| variant.make().spec().handlers.is_none()) {
            for (pace, pacing) in PACINGS {
                let profile = Profile::with_latency("varied", Dist::Exponential { mean: 10.0 });
                let world = Scenario {
                    consistency,
                    name: format!("{} {pace} {consistency:?}", variant.name()),
                    ..worlds::scenario(&tasks(&files), 3, &profile, &variant, pacing)
                };
                let (log, metrics) = run(&world);
                assert_eq!((metrics.ending, metrics.conflicts), (Ending::Completed, 0), "{}", world.name);
                let accepted = count(&log, |kind| matches!(kind, TaskEventKind::Completed { right: true }));
                assert_eq!(accepted, files.len(), "{}", world.name);
            }
        }
    }
}

/// Updates are united, but contradictions in meaning remain.
#[test]
fn crdt_keeps_semantic_conflicts() {
    let mut profile = steady(10.0);
    profile.fallibility.conflict_probability = 1.0;
    let (_, metrics) = run(&world(&["x", "x"], &[profile.clone(), profile.clone()], Consistency::Crdt));
    assert_eq!((metrics.conflicts, metrics.makespan), (1, secs(20.0)), "noticed and made again");
    profile.fallibility.detection = 0.0;
    let (_, metrics) = run(&world(&["x", "x"], &[profile.clone(), profile], Consistency::Crdt));
    assert_eq!((metrics.conflicts, metrics.makespan), (1, secs(10.0)), "not noticed");
    assert!((metrics.quality - 0.5).abs() < 1e-12);
}

/// A ring of steps that take their locks in the order of their lists is in a deadlock at the first step, always. A common
/// order excludes it, and a time-out ends it.
#[test]
fn agents_locking_in_a_cycle_deadlock_without_a_global_order_or_timeout() {
    for agents in 2..=7 {
        let listed = ring(agents, incremental(LockOrder::Listed, None));
        for (pace, pacing) in PACINGS {
            let listed = Scenario { pacing, name: format!("ring of {agents}, {pace}"), ..listed.clone() };
            let mut simulator = Simulator::new(&listed);
            for replication in 0..5 {
                let (log, metrics) = check(&listed, &mut simulator, replication);
                assert_eq!(metrics.ending, Ending::Stalled, "{}", listed.name);
                let circle = incidents(&log, IncidentKind::Deadlocked);
                assert_eq!(circle.len(), agents);
                assert!(circle.iter().all(|member| member.at == secs(5.0)), "at the first step");
            }
        }
        let (log, ordered) = run(&ring(agents, incremental(LockOrder::Global, None)));
        assert_eq!((ordered.ending, incidents(&log, IncidentKind::Deadlocked).len()), (Ending::Completed, 0));
        let (log, released) = run(&ring(agents, incremental(LockOrder::Listed, Some(secs(20.0)))));
        assert_eq!(released.ending, Ending::Completed);
        assert!(incidents(&log, IncidentKind::Deadlocked).len() >= agents && released.budget.lost.as_us() > 0);
    }
}

#[test]
fn deadlock_description_names_the_cycle_of_waiting_agents() {
    let world = ring(3, incremental(LockOrder::Listed, None));
    let mut log = Log::default();
    let ending = Simulator::new(&world).run(&*world.architecture, 0, &mut log);
    let facts = Facts::new(&world.team, &world.graph, &world.resources);
    let text = Witness::from_log(&facts, &log).describe(&facts, ending);
    let parts = [
        "agent-0 waits for f1, locked by agent-1",
        "agent-1 waits for f2, locked by agent-2",
        "agent-2 waits for f0, locked by agent-0",
    ];
    assert!(text.starts_with("0 of 3 tasks done; deadlock: "), "{text}");
    assert!(parts.iter().all(|part| text.contains(part)), "{text}");
}

/// Every order of events: locks in the order of the lists can end in a deadlock, those in a common order can't.
#[test]
fn explorer_finds_lock_order_deadlock() {
    let bounds = |world: &Scenario| {
        let excluded = vec![Property::Deadlock, Property::Livelock, Property::Overwrite];
        ExplorationBounds { excluded, ..ExplorationBounds::of(world) }
    };
    let listed = ring(2, incremental(LockOrder::Listed, None));
    let violation =
        explore(&listed, &bounds(&listed), &mut |_| {}).expect("a small world").violation.expect("a deadlock");
    assert_eq!((violation.property, violation.choices.len()), (Property::Deadlock, 4));
    let ordered = ring(3, incremental(LockOrder::Global, None));
    assert_eq!(
        explore(&ordered, &ExplorationBounds::of(&ordered), &mut |_| {}).expect("a small world").violation,
        None
    );
    for consistency in [
        Consistency::Advisory { repair: 0.5 },
        Consistency::Crdt,
        Consistency::Lease { length: secs(1.0), renew: true },
    ] {
        let world = world(&["x", "x y", "y x"], &vec![steady(1.0); 3], consistency);
        assert_eq!(
            explore(&world, &ExplorationBounds::of(&world), &mut |_| {}).expect("a small world").violation,
            None
        );
    }
    let refused =
        |consistency| explore(&ring(2, consistency), &bounds(&listed), &mut |_| {}).expect_err("refused").to_string();
    assert!(refused(Consistency::Eventual { every: secs(1.0) }).starts_with("consistency: eventual can't"));
    let released = refused(incremental(LockOrder::Listed, Some(secs(1.0))));
    assert!(released.starts_with("consistency.lock.release_after: "), "{released}");
}

/// A stalled holder loses its lease, the others go on, and its late write is rejected.
#[test]
fn stalled_agent_loses_its_lease() {
    let mut stalled = steady(10.0);
    (stalled.fallibility.stall_rate, stalled.fallibility.stall) = (1.0, Dist::Constant(30.0));
    let lease = |length, renew| Consistency::Lease { length: secs(length), renew };
    let mut world = world(&["x", "x"], &[stalled, steady(10.0)], lease(5.0, true));
    world.limits.time = secs(45.0);
    let (log, metrics) = run(&world);
    // 10 s of work, and 5 s until the lease expires.
    let expired: Vec<Time> = incidents(&log, IncidentKind::LeaseExpired).iter().map(|incident| incident.at).collect();
    assert_eq!(expired, [secs(15.0)]);
    let is_lock = |entry: &&Entry| matches!(entry, Entry::Wait(wait) if wait.cause == WaitCause::Lock);
    let waited = log.entries.iter().find(is_lock);
    assert!(matches!(waited, Some(Entry::Wait(wait)) if wait.end == secs(15.0)), "{waited:?}");
    let events = log.entries.iter().filter_map(|entry| if let Entry::Task(event) = entry { Some(event) } else { None });
    let settled: Vec<(u32, Time, bool)> = events
        .filter(|event| matches!(event.kind, TaskEventKind::Completed { .. } | TaskEventKind::Conflicted))
        .map(|event| (event.agent.get(), event.at, event.kind == TaskEventKind::Conflicted))
        .collect();
    assert_eq!(settled, [(1, secs(25.0), false), (0, secs(40.0), true)]);
    assert_eq!(metrics.conflicts, 1);
    // A long lease is a lock.
    world.consistency = lease(31.0, true);
    let long = run(&world).1;
    world.consistency = Consistency::Lock(Locking::default());
    assert_eq!(long, run(&world).1);
}

/// A crashed agent keeps its lock until it is back; a lease expires before.
#[test]
fn lease_expires_after_a_crash() {
    let mut crashing = steady(10.0);
    (crashing.fallibility.crash_rate, crashing.fallibility.recovery) = (1.0, Dist::Constant(100.0));
    let ended = |consistency| {
        let mut world = world(&["x", "x"], &[crashing.clone(), steady(10.0)], consistency);
        world.limits.time = secs(150.0);
        let (log, _) = run(&world);
        let crash = log.steps().next().expect("the step that crashes").end;
        log.entries.iter().find_map(|entry| match entry {
            Entry::Task(event) if matches!(event.kind, TaskEventKind::Completed { .. }) => Some(event.at - crash),
            _ => None,
        })
    };
    assert_eq!(ended(Consistency::Lock(Locking::default())), None);
    assert_eq!(ended(Consistency::Lease { length: secs(20.0), renew: true }), Some(secs(20.0 + 10.0)));
}

/// A lease that is shorter than its call and not renewed never lets the task end.
#[test]
fn task_longer_than_its_lease_completes_only_if_the_lease_is_renewed() {
    let lease = |renew| Consistency::Lease { length: secs(9.0), renew };
    let mut world = world(&["x", "x"], &[steady(10.0), steady(10.0)], lease(true));
    assert_eq!(run(&world).1.makespan, secs(20.0));
    world.consistency = lease(false);
    world.limits = Limits { calls: 50, ..world.limits };
    let mut log = Log::default();
    let ending = Simulator::new(&world).run(&*world.architecture, 0, &mut log);
    assert_eq!(ending, Ending::OutOfTime);
    assert_eq!(count(&log, |kind| matches!(kind, TaskEventKind::Completed { .. })), 0);
}

fn merge_queue(seconds: f64) -> Vec<Resource> {
    let service = Some(Dist::Constant(seconds));
    vec![Resource { name: "merge queue".to_owned(), capacity: 1, service, blocks: Blocks::Nobody, share: 1.0 }]
}

/// Merges wait in one queue while their agents go on. A conflict costs a rebase or all of the work.
#[test]
fn worktree_policy_charges_time_for_merge_queue_and_conflicts() {
    let worktree = |conflict, resolve| Consistency::Worktree { conflict, resolve };
    let rebase = worktree(1.0, MergeConflict::Rebase(0.2));
    let mut apart = world(&["a", "b", "c", "d"], &[steady(10.0), steady(10.0)], rebase);
    apart.resources = merge_queue(3.0);
    let (_, metrics) = run(&apart);
    // Merges at 10-13, 13-16, 20-23 and 23-26 s; the agents work for 20 s each.
    assert_eq!((metrics.makespan, metrics.budget.work), (secs(26.0), secs(40.0)));
    let together = |resolve| {
        let mut world = world(&["x", "x"], &[steady(10.0), steady(15.0)], worktree(1.0, resolve));
        world.resources = merge_queue(1.0);
        run(&world)
    };
    let (log, rebased) = together(MergeConflict::Rebase(0.2));
    // Merged at 16 s, rebased until 19 s, merged again.
    assert_eq!((rebased.makespan, rebased.conflicts), (secs(20.0), 0));
    assert_eq!(incidents(&log, IncidentKind::Repaired).len(), 1);
    let (_, redone) = together(MergeConflict::Redo);
    assert_eq!((redone.makespan, redone.conflicts, redone.budget.rework), (secs(32.0), 1, secs(15.0)));
}

/// P(conflict) = 1 - (1 - q)^m for m shared artifacts in merges since the branch began.
#[test]
fn merge_conflict_probability_grows_with_branch_age() {
    let q = 0.1;
    for (files, m) in
        [(["x", "x", "x", "x", "x"], 2), (["x y", "x y", "z", "x y", "z"], 4), (["x", "y", "z", "y", "z"], 0)]
    {
        // Agent 0 works on one task while agent 1 merges two, and on the others afterwards.
        let consistency = Consistency::Worktree { conflict: q, resolve: MergeConflict::Rebase(0.1) };
        let mut world = world(&files[..4], &[steady(25.0), steady(10.0)], consistency);
        world.limits.time = secs(25.0);
        let replications = if worlds::is_slow() { 100_000 } else { 5_000 };
        let repairs = worlds::replicate(&world, replications);
        let conflicts = repairs.map(|metrics| u64::from(metrics.incidents.of(IncidentKind::Repaired))).sum::<u64>();
        let p = 1.0 - (1.0 - q).powi(m);
        let mean = conflicts as f64 / replications as f64;
        let error = (p * (1.0 - p) / replications as f64).sqrt();
        assert!((mean - p).abs() <= 3.0 * error, "{files:?}: {mean} +- {error}, expected {p}");
    }
}

/// Staleness and convergence of two replicas, by hand.
#[test]
fn replicas_converge_after_the_last_write() {
    let eventual = Consistency::Eventual { every: secs(7.0) };
    let (log, metrics) = run(&world(&["x", "y", "z", "x"], &[steady(10.0), steady(12.0)], eventual));
    let unseen: Vec<(Time, u32)> =
        incidents(&log, IncidentKind::UpdateUnseen).iter().map(|unseen| (unseen.at, unseen.number)).collect();
    assert_eq!(unseen, [(secs(12.0), 2_000)], "task-3 begins 2 s after task-0 has written x");
    let agreed: Vec<Time> = incidents(&log, IncidentKind::ReplicasAgree).iter().map(|agreed| agreed.at).collect();
    assert_eq!(agreed, [secs(14.0), secs(21.0), secs(28.0)]);
    assert_eq!(metrics.makespan, secs(28.0));
    assert!((metrics.staleness_s - 2.0).abs() < 1e-9 && (metrics.convergence_s - 4.0).abs() < 1e-9);
    let alone = run(&world(&["x", "x"], &[steady(10.0)], eventual)).1;
    assert_eq!((alone.makespan, alone.convergence_s.to_bits()), (secs(20.0), 0));
}

/// Anti-entropy spreads an update to n replicas in about log n exchanges.
#[test]
fn many_replicas_converge_in_few_exchanges() {
    let files: Vec<String> = (0..64).map(|file| format!("f{file}")).collect();
    let files: Vec<&str> = files.iter().map(String::as_str).collect();
    let mut slowest = 0.0_f64;
    for metrics in
        worlds::replicate(&world(&files, &vec![steady(10.0); 64], Consistency::Eventual { every: secs(1.0) }), 20)
    {
        assert_eq!(metrics.ending, Ending::Completed);
        slowest = slowest.max(metrics.convergence_s);
    }
    assert!((2.0..=8.0).contains(&slowest), "{slowest} exchanges");
}

/// Writers at rate lambda in all change what a task of length w has read with probability 1 - exp(-lambda w).
#[test]
fn conflict_probability_follows_concurrent_write_rate() {
    let writer = |mean| Profile::with_latency("writer", Dist::Exponential { mean });
    let w = 10.0;
    let conflicted = |means: [f64; 2], replications: u64| {
        let mut specs = tasks(&["own"]);
        specs[0].reads = vec!["a".to_owned(), "b".to_owned()];
        for number in 1..45 {
            let file = ["own", "a", "b"][number % 3];
            specs.push(TaskSpec { writes: vec![file.to_owned()], ..TaskSpec::new(format!("task-{number}"), 100.0) });
        }
        let profiles = [steady(w), writer(means[0]), writer(means[1])];
        let mut world = worlds::scenario(&specs, 3, &profiles[0], &Variant::called(ROUND_ROBIN), ASYNC);
        for (agent, profile) in world.team.iter_mut().zip(&profiles) {
            agent.profile = Arc::new(profile.clone());
        }
        (world.consistency, world.limits.time) = (Consistency::Optimistic, secs(w));
        worlds::replicate(&world, replications).filter(|metrics| metrics.conflicts > 0).count() as f64
            / replications as f64
    };
    let replications = if worlds::is_slow() { 60_000 } else { 4_000 };
    for means in [[20.0, 10.0], [50.0, 100.0]] {
        let p = 1.0 - (-w * (1.0 / means[0] + 1.0 / means[1])).exp();
        let error = (p * (1.0 - p) / replications as f64).sqrt();
        let mean = conflicted(means, replications);
        assert!((mean - p).abs() <= 3.0 * error, "{means:?}: {mean} +- {error}, expected {p}");
        let perturbed = 1.0 - (-1.05 * w * (1.0 / means[0] + 1.0 / means[1])).exp();
        assert!(!worlds::is_slow() || (mean - perturbed).abs() > 3.0 * error, "a rate 5 % higher is seen");
    }
}

/// Random worlds keep all rules under every policy.
#[test]
fn random_scenarios_keep_invariants_under_every_policy() {
    for seed in 0..if worlds::is_slow() { 2_000 } else { 40 } {
        let consistency = further_policy(&Draws::new(seed).part("policies"));
        let mechanisms = brooks::internal::team::Mechanisms::default();
        let world = Scenario { consistency, mechanisms, ..random_worlds::random(seed) };
        let world = Scenario { name: format!("{} under {consistency:?}", world.name), ..world };
        if world.architecture.spec().handlers.is_none() {
            check(&world, &mut Simulator::new(&world), 0);
        }
    }
}

fn file(consistency: &str) -> Result<Scenario, String> {
    let text = format!(
        "workload: {{ tasks: [{{ id: a, writes: [y, x] }}, {{ id: b, writes: [x], size: 300 tokens }}] }}\n\
         consistency: {consistency}\n"
    );
    let scenario = ScenarioFile::parse("a.yaml", text.as_bytes(), &no_files()).and_then(|file| file.scenario());
    scenario.map_err(|problems| problems.to_string())
}

#[test]
fn parses_keys_of_every_consistency_policy() {
    let lease = |renew| Consistency::Lease { length: secs(60.0), renew };
    let worktree = |conflict, resolve| Consistency::Worktree { conflict, resolve };
    for (text, expected) in [
        ("advisory", Consistency::Advisory { repair: 0.22 }),
        ("{ advisory: { repair: 0.5 } }", Consistency::Advisory { repair: 0.5 }),
        ("crdt", Consistency::Crdt),
        ("{ lease: { length: 60s } }", lease(true)),
        ("{ lease: { length: 60s, renew: false } }", lease(false)),
        ("{ worktree: {} }", worktree(0.3, MergeConflict::Rebase(0.2))),
        ("{ worktree: { conflict: 0.1, rebase: 0.5 } }", worktree(0.1, MergeConflict::Rebase(0.5))),
        ("{ worktree: { resolve: redo } }", worktree(0.3, MergeConflict::Redo)),
        ("{ eventual: { every: 10s } }", Consistency::Eventual { every: secs(10.0) }),
        ("{ lock: { acquire: all } }", Consistency::Lock(Locking::default())),
        ("{ lock: { acquire: ordered } }", incremental(LockOrder::Global, None)),
        ("{ lock: { acquire: as_listed, release_after: 9s } }", incremental(LockOrder::Listed, Some(secs(9.0)))),
    ] {
        assert_eq!(file(text).map(|scenario| scenario.consistency), Ok(expected), "{text}");
    }
    let queue = &file("{ worktree: { merge: 5s } }").expect("valid").resources;
    assert_eq!(*queue, merge_queue(5.0));
    let listed = file("{ lock: { acquire: as_listed } }").expect("valid").graph;
    let names: Vec<&str> =
        listed.tasks()[0].writes_as_listed().iter().map(|id| listed.artifacts()[id.index()].as_str()).collect();
    assert_eq!(names, ["y", "x"]);
}

#[test]
fn rejects_invalid_consistency_settings() {
    for (text, expected) in [
        (
            "{ lease: { length: 8s, renew: false } }",
            "a.yaml:2: consistency.lease.renew: \"b\" takes 45.0 s on average, but its lease expires after 8.0 s: it is never \
             done; expected renew: true, or a length above 45.0 s",
        ),
        (
            "{ lease: { length: 0s } }",
            "a.yaml:2: consistency.lease.length: 0s is no time; expected a duration above 0s",
        ),
        (
            "{ eventual: { every: 0s } }",
            "a.yaml:2: consistency.eventual.every: 0s is no time; expected a duration above 0s",
        ),
        (
            "{ worktree: { resolve: redo, rebase: 0.5 } }",
            "a.yaml:2: consistency.worktree.rebase: \"rebase\" is the cost of a rebase, but \"resolve\" is redo; expected \
             resolve: rebase, or no rebase",
        ),
        (
            "{ lock: { acquire: ordered, held: write } }",
            "a.yaml:2: consistency.lock.held: \"acquire\" is ordered: a step waits for each lock when it comes to its \
             artifact; expected acquire: all, or no held",
        ),
        (
            "{ lock: { release_after: 5s } }",
            "a.yaml:2: consistency.lock.release_after: \"release_after\" gives back locks while a step waits for others, but \
             \"acquire\" is all; expected acquire: ordered or as_listed, or no release_after",
        ),
    ] {
        assert_eq!(file(text).err().as_deref(), Some(expected), "{text}");
    }
}
