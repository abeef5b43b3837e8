//! Failures: nobody sees them directly. A detector suspects, others take over, and each reaction has its price in time.

use brooks::internal::architecture::names;
use brooks::internal::record::{Ending, Entry, IncidentKind, Log, Metrics};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::{Simulator, simulate};

const TWO_TASKS: &str = "workload: { tasks: [{ id: a }, { id: b }] }\n";

pub(crate) fn run(text: &str, replication: u64) -> Metrics {
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
    let scenario = file.and_then(|file| file.scenario()).unwrap_or_else(|problems| panic!("{text}\n{problems}"));
    simulate(&scenario, replication)
}

pub(crate) fn refused(text: &str) -> String {
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files());
    file.and_then(|file| file.scenario()).err().unwrap_or_else(|| panic!("{text} is valid")).to_string()
}

/// Team of two whose first agent crashes for good at the end of its first step, after 10 s.
fn with_a_crash(architecture: &str, failure: &str) -> Metrics {
    let failure = failure.replacen('{', "{ crashes: [{ agent: 0, at: 10s, recovery: never }], ", 1);
    run(
        &format!(
            "{TWO_TASKS}architecture: {architecture}\nfailure: {failure}\nteam: {{ agents: 2, profile: {{ latency: 10s }} }}"
        ),
        0,
    )
}

#[test]
fn heartbeat_timeout_detects_crash_and_reassigns_task() {
    for architecture in ["self_claim", "preassigned"] {
        let without = with_a_crash(architecture, "{}");
        assert_eq!((without.ending, without.makespan.as_secs()), (Ending::Stalled, 10.0), "{architecture}");
        // Last heartbeat at 0 s, suspicion at 30 s, and 10 s for the task.
        let with = with_a_crash(architecture, "{ detector: {}, reassign: true }");
        assert_eq!((with.ending, with.makespan.as_secs()), (Ending::Completed, 40.0), "{architecture}");
        assert_eq!(with.incidents.of(IncidentKind::Suspicion), 1);
        assert_eq!(with.incidents.of(IncidentKind::Reassignment), 1);
        // Without reassignment a suspicion changes nothing, and the run comes to rest.
        assert_eq!(with_a_crash(architecture, "{ detector: {} }").ending, Ending::Stalled, "{architecture}");
        let faster = with_a_crash(architecture, "{ detector: { heartbeat: 1s, timeout: 4s }, reassign: true }");
        // Last heartbeat at 9 s, the look at 13 s.
        assert_eq!(faster.makespan.as_secs(), 23.0, "{architecture}");
    }
}

#[test]
fn failover_replaces_suspected_lead() {
    let team = |failure: &str| {
        run(
            &format!(
                "workload: {{ tasks: [{{ id: a }}, {{ id: b }}, {{ id: c }}] }}\narchitecture: lead_dynamic\nfailure: \
                 {failure}\nteam: {{ members: [{{ role: lead, profile: {{ latency: 10s, crash_rate: 1, recovery: never }} \
                 }}, {{ count: 2, profile: {{ latency: 10s }} }}] }}"
            ),
            0,
        )
    };
    assert_eq!(team("{}").ending, Ending::Stalled);
    let with = team("{ detector: {}, failover: true }");
    assert_eq!((with.ending, with.incidents.of(IncidentKind::Failover)), (Ending::Completed, 1));
    // Detection at 30 s, reading the board 10 s; then each of three tasks is handed out and done in turn by the one worker.
    assert_eq!(with.makespan.as_secs(), 40.0 + 3.0 * 20.0);
}

/// Worlds in which some members crash for good, and the others can do all tasks.
fn without_members(architecture: &str, dead: &[usize], crash_rate: f64) -> String {
    let member = |agent: usize| {
        let crashes = format!("{{ profile: {{ latency: 10s, crash_rate: {crash_rate}, recovery: never }} }}");
        if dead.contains(&agent) { crashes } else { "{}".to_owned() }
    };
    let members = (0..6).map(member).collect::<Vec<_>>().join(", ");
    format!(
        "workload: {{ tasks: [{{ id: a, writes: [x] }}, {{ id: b, writes: [x] }}, {{ id: c, depends_on: [a, b] }}, {{ id: d, \
         depends_on: [a] }}, {{ id: e, depends_on: [c, d] }}, {{ id: f }}] }}\nteam: {{ members: [{members}], profile: {{ \
         latency: 10s }} }}\narchitecture: {architecture}\nfailure: {{ detector: {{ heartbeat: 5s, timeout: 20s }}, \
         reassign: true, failover: true }}"
    )
}

#[test]
#[ignore = "left to CI: a large sample"]
fn survivors_finish_tasks_of_crashed_members() {
    // Under solo only the first agent works; in a debate everybody is heard.
    let names = names().into_iter().filter(|name| !["solo", "debate"].contains(name));
    let by_harness = ["{ hierarchical: { run_by: harness } }", "{ contract_net: { run_by: harness } }"];
    for architecture in names.chain(by_harness) {
        for dead in [&[0][..], &[1], &[2], &[5], &[0, 1], &[1, 2]] {
            for (crash_rate, replications) in [(1.0, 1), (0.4, 6)] {
                let world = without_members(architecture, dead, crash_rate);
                for replication in 0..replications {
                    let ending = run(&world, replication).ending;
                    assert_eq!(ending, Ending::Completed, "replication {replication} of\n{world}");
                }
            }
        }
    }
}

#[test]
fn agent_sending_its_own_heartbeats_is_falsely_suspected_during_a_long_call() {
    let team = |run_by: &str| {
        run(
            &format!(
                "workload: {{ tasks: [{{ id: a }}, {{ id: b }}] }}\nfailure: {{ detector: {{ run_by: {run_by} }}, reassign: \
                 true }}\nteam: {{ agents: 2, profile: {{ latency: 50s }} }}\nlimits: {{ time: 10m }}"
            ),
            0,
        )
    };
    let by_harness = team("harness");
    assert_eq!((by_harness.makespan.as_secs(), by_harness.incidents.of(IncidentKind::FalseSuspicion)), (50.0, 0));
    let by_agents = team("agents");
    assert!(by_agents.incidents.of(IncidentKind::FalseSuspicion) > 0 && by_agents.lost_claims > 0, "{by_agents:?}");
}

#[test]
fn hedging_shortens_stalled_task() {
    let team = |failure: &str| {
        run(
            &format!(
                "{TWO_TASKS}failure: {failure}\nteam: {{ members: [{{ profile: {{ latency: 10s, stall_rate: 1, stall: 1000s \
                 }} }}, {{ profile: {{ latency: 10s }} }}] }}"
            ),
            0,
        )
    };
    assert_eq!(team("{}").makespan.as_secs(), 1010.0);
    let hedged = team("{ hedge: 2 }");
    assert_eq!((hedged.makespan.as_secs(), hedged.incidents.of(IncidentKind::Hedge)), (30.0, 1));
    assert_eq!(
        refused(&format!("{TWO_TASKS}failure: {{ hedge: 2 }}\nteam: {{ agents: 2, profile: {{ latency: 10s }} }}")),
        "f.yaml:2: failure.hedge: a second attempt on a task takes as long as the first: the calls of this team have no \
         noise; expected variation.call, per: attempt, stall_rate or crash_rate in the profile"
    );
}

#[test]
fn checkpoints_reduce_work_lost_to_crashes() {
    let mean = |failure: &str| {
        let text = format!(
            "workload: {{ chain: {{ tasks: 5 }} }}\nfailure: {failure}\nteam: {{ profile: {{ latency: 100s, crash_rate: 0.4, \
             recovery: 0s }} }}"
        );
        (0..300).map(|replication| run(&text, replication).makespan.as_secs()).sum::<f64>() / 300.0
    };
    // At hazard h = -ln(0.6) / 100 s, work of length t takes (exp(h t) - 1) / h: 130.5 s for 100 s, 57.0 s for 50 s.
    let without = mean("{}");
    let with = mean("{ checkpoint: 50s }");
    assert!((without / 652.5 - 1.0).abs() < 0.03, "{without}");
    assert!((with / 569.7 - 1.0).abs() < 0.03, "{with}");
}

/// The first agent crashes at the end of a task of 100 s; the other one does what the checkpoint at 90 s has not kept.
#[test]
fn checkpoint_preserves_time_and_tokens_already_spent() {
    let world = "workload: { tasks: [{ id: a, size: 1000 }] }\nteam: { agents: 2, profile: { latency: { ttft: 0s, \
                 tokens_per_second: 10 } } }\nfailure: { detector: {}, reassign: true, checkpoint: 30s, \
                 crashes: [{ agent: 0, at: 100s, recovery: never }] }";
    let metrics = run(world, 0);
    assert_eq!((metrics.ending, metrics.output_tokens), (Ending::Completed, 1000 + 100));
    assert_eq!((metrics.budget.work.as_secs(), metrics.budget.lost.as_secs()), (90.0 + 10.0, 10.0));
    assert_eq!(metrics.makespan.as_secs(), 120.0 + 10.0);
}

/// The review is of the whole task, whichever part of it the last attempt has done.
#[test]
fn review_covers_whole_task_after_checkpoint_resume() {
    let world = "workload: { tasks: [{ id: a }] }\nteam: { agents: 3, profile: { latency: 100s } }\n\
                 failure: { crashes: [{ agent: 0, at: 100s, recovery: never }], detector: {}, reassign: true, checkpoint: \
                 30s }\nverification: { by: peer, cost: 1, recall: 1, false_positives: 0, at: ";
    for at in ["each", "end"] {
        let metrics = run(&format!("{world}{at} }}"), 0);
        // The suspicion, the last tenth of the task, and the review.
        assert_eq!((metrics.ending, metrics.makespan.as_secs()), (Ending::Completed, 120.0 + 10.0 + 100.0), "{at}");
    }
}

#[test]
fn circuit_breaker_pauses_repeatedly_failing_agent() {
    let text = "workload: { chain: { tasks: 2 } }\nfailure: { breaker: { failures: 3, pause: 1m } }\nlimits: { time: 10m }\n\
                team: { profile: { latency: 10s, error_rate: 1 } }";
    let metrics = run(text, 0);
    // Three failures take 30 s, then the agent pauses for 60 s.
    assert_eq!(metrics.incidents.of(IncidentKind::OpenBreaker), 7);
    assert_eq!(metrics.budget.waiting_by_cause.backoff.as_secs(), 390.0);
}

#[test]
fn crash_partway_through_a_commit_leaves_writes_without_completing_the_task() {
    let text = "workload: { tasks: [{ id: a, writes: [x, y, z] }] }\nlimits: { calls: 50 }\n\
                team: { profile: { latency: 10s, crash_rate: 1, half_crash: 1, recovery: 1s } }";
    let metrics = run(text, 0);
    // One to four effects each time, none of them a completion: 0 to 3 of the writes stay.
    let orphaned = metrics.incidents.of(IncidentKind::OrphanedWrite);
    assert!((50..120).contains(&orphaned), "{orphaned} of 150 writes");
    assert_eq!((metrics.ending, metrics.attempts), (Ending::OutOfTime, 0));
}

/// The policy decides what a half-crash does to the others: an attempt on old contents, a lost update, or nothing.
#[test]
fn consistency_policy_decides_the_effect_of_writes_left_by_a_crashed_agent() {
    let team = |other: &str, policy: &str, replication| {
        let text = format!(
            "workload: {{ tasks: [{{ id: a, writes: [f] }}, {{ id: b, writes: [f] }}] }}\nteam: {{ members: [{{ profile: {{ \
             latency: 10s, half_crash: 1, recovery: never }} }}, {{ profile: {{ latency: {other} }} }}] \
             }}\nfailure: {{ detector: {{}}, reassign: true, crashes: [{{ agent: 0, at: 10s }}] }}\nconsistency: {policy}"
        );
        let metrics = run(&text, replication);
        assert_eq!(metrics.ending, Ending::Completed, "{text}");
        (metrics.incidents.of(IncidentKind::OrphanedWrite), metrics.conflicts)
    };
    let mut written = 0;
    for replication in 0..60 {
        // The other agent reads the file at 0 s. Its work is late at 20 s, or done at 6 s and lost at 10 s.
        let (writes, conflicts) = team("20s", "optimistic", replication);
        assert_eq!(writes, conflicts, "optimistic, replication {replication}");
        let (writes, conflicts) = team("6s", "last_writer_wins", replication);
        assert_eq!(writes, conflicts, "last_writer_wins, replication {replication}");
        written += writes;
        // What is stale is not written, and a branch is not merged.
        assert_eq!(team("6s", "optimistic", replication), (0, 0));
        assert_eq!(team("6s", "{ worktree: { conflict: 1 } }", replication), (0, 0));
        for policy in ["crdt", "{ eventual: { every: 5s } }"] {
            assert_eq!(team("20s", policy, replication).1, 0, "{policy}");
        }
    }
    // None, the write, or the write and the claim stay.
    assert!((30..50).contains(&written), "{written} of 60");
}

#[test]
fn recovered_agent_rereads_all_inputs() {
    let text = "workload: { tasks: [{ id: a }, { id: b, depends_on: [a], reads: [f, g] }] }\nteam: { profile: { latency: \
                10s, crash_rate: 0.5, recovery: 1s, tokens: { per_artifact: 100 } } }";
    let file = ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).expect("valid");
    let scenario = file.scenario().expect("valid");
    let mut again = 0;
    for replication in 0..60 {
        let mut log = Log::default();
        Simulator::new(&scenario).run(&*scenario.architecture, replication, &mut log);
        let read = log.entries.iter().filter_map(|entry| match entry {
            Entry::Input(_, parts) => Some(parts.reading),
            _ => None,
        });
        let read: Vec<u32> = read.filter(|&tokens| tokens > 0).collect();
        // The agent knows its own output until it crashes.
        assert_eq!(read[0], 200, "replication {replication}: {read:?}");
        assert!(read[1..].iter().all(|&tokens| tokens == 300), "replication {replication}: {read:?}");
        again += read.len() - 1;
    }
    assert!(again > 30, "{again}");
}

/// Mechanisms together: what each of them keeps back from the others, or takes from them, must not stop a team.
#[test]
fn combined_failure_mechanisms_do_not_stall_the_team() {
    let tasks = |count: usize| (0..count).map(|n| format!("{{ id: t{n} }}")).collect::<Vec<_>>().join(", ");
    let worlds = [
        // What the harness deals again reaches all copies of the board.
        "workload: { tasks: [{ id: a }, { id: b }, { id: c, release: 20s }] }\nteam: { members: [{ profile: { latency: \
         10s, crash_rate: 1, recovery: never } }, { count: 2 }], profile: { latency: 60s } }\narchitecture: \
         preassigned\npacing: rounds\nknowledge: { gossip: { every: 10s } }\nfailure: { detector: {}, reassign: true }"
            .to_owned(),
        // A task whose owner is suspected before it arrives is dealt when it does.
        "workload: { tasks: [{ id: a }, { id: b }, { id: x, release: 5m }, { id: c, release: 5m }] }\nteam: { members: \
         [{}, { profile: { latency: 10s, crash_rate: 1, recovery: 100s } }], profile: { latency: 10s } \
         }\narchitecture: preassigned\nfailure: { detector: {}, reassign: true }"
            .to_owned(),
        // A second attempt does not wait for the review of the first.
        format!(
            "workload: {{ tasks: [{}] }}\nteam: {{ agents: 2, profile: {{ latency: 10s, variation: {{ call: 0.6 }} }} \
             }}\nfailure: {{ hedge: 1.5 }}\nverification: {{ by: peer }}",
            tasks(2)
        ),
        // A breaker that opens during a review leaves the review alone.
        "workload: { tasks: [{ id: a }, { id: b }, { id: c, release: 22500ms }] }\nteam: { members: [{ profile: { \
         latency: 10s, error_rate: 1, detection: 0 } }, { profile: { latency: 12s } }] }\nverification: { by: peer, \
         recall: 1, false_positives: 0, cost: 1 }\nfailure: { breaker: { failures: 1, pause: 1s } }"
            .to_owned(),
        // The lead hears of an error that the task is free again.
        format!(
            "workload: {{ tasks: [{}] }}\nteam: {{ agents: 3, profile: {{ latency: 10s, error_rate: 0.3 }} \
             }}\narchitecture: lead_dynamic\nknowledge: messages_only",
            tasks(3)
        ),
    ];
    for world in worlds {
        for replication in 0..30 {
            assert_eq!(run(&world, replication).ending, Ending::Completed, "replication {replication} of\n{world}");
        }
    }
}

#[test]
fn detector_clears_suspicion_at_first_heartbeat_after_recovery() {
    let world = "workload: { tasks: [{ id: a }, { id: b }] }\nteam: { members: [{}, { profile: { latency: 10s, \
                 recovery: 60s } }], profile: { latency: 300s } }\nfailure: { detector: { heartbeat: 1s, \
                 timeout: 40s }, reassign: true, crashes: [{ agent: 1, at: 10s }] }";
    let file = ScenarioFile::parse("f.yaml", world.as_bytes(), &no_files()).expect("valid");
    let scenario = file.scenario().expect("valid");
    let mut log = Log::default();
    Simulator::new(&scenario).run(&*scenario.architecture, 0, &mut log);
    let heard = log.entries.iter().find_map(|entry| match entry {
        Entry::Incident(incident) if incident.kind == IncidentKind::Rehabilitation => Some(incident.at.as_secs()),
        _ => None,
    });
    // Offline from 10 s to 70 s.
    assert_eq!(heard, Some(71.0));
}

#[test]
fn rejects_contradictory_failure_settings() {
    let with = |failure: &str| refused(&format!("{TWO_TASKS}failure: {failure}"));
    assert_eq!(
        with("{ reassign: true }"),
        "f.yaml:2: failure.reassign: \"reassign\" follows a suspicion, but there is no \"detector\"; expected a detector such \
         as { heartbeat: 10s, timeout: 30s }"
    );
    assert_eq!(
        with("{ detector: { heartbeat: 30s } }"),
        "f.yaml:2: failure.detector.timeout: a silence of 30.0 s is normal with a heartbeat every 30.0 s; expected a \
         timeout above the heartbeat"
    );
    let hedged = "team: { agents: 2, profile: { latency: 10s, variation: { call: 0.5 } } }\npacing: rounds";
    assert!(refused(&format!("{TWO_TASKS}{hedged}\nfailure: {{ hedge: 2 }}")).contains("expected pacing: async"));
    let reviewed = "team: { agents: 2 }\nconsistency: { lock: { acquire: ordered } }\nverification: { by: peer }";
    assert!(refused(&format!("{TWO_TASKS}{reviewed}")).contains("a reply keeps its locks during its review"));
}
