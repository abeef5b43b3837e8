//! Anomalies: each in a small run made for the tests and in its neighbour without it, in simulated worlds against the simulator's
//! own events, and in the recorded runs of the paper against their metrics.

use std::collections::BTreeMap;

use brooks::internal::corpus::RecordedRun;
use brooks::internal::corpus::anomalies::{ANOMALIES, Judged, Judgement, jain_index, judge};
use brooks::internal::engine::{Dist, Time};
use brooks::internal::record::{Entry, Log, Metrics, Stats, Step, TaskEventKind};
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{Consistency, Fallibility, Knowledge, Prices, Profile, SpreadOf};
use brooks::internal::trace::{RunFacts, Trace, native};
use brooks::internal::workload::TaskSpec;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::json::finding;
use crate::support::random_worlds;
use crate::support::worlds::{self, ASYNC, Variant};

/// Number of occurrences of an anomaly; none if it cannot be judged.
fn found(judgement: &Judgement, name: &str) -> Option<usize> {
    let index = ANOMALIES.iter().position(|anomaly| anomaly.name == name).expect("an anomaly");
    match &judgement.anomalies[index] {
        Judged::Known(occurrences) => Some(occurrences.len()),
        Judged::Lacks(_) => None,
    }
}

/// A run of the agents a and b on the tasks s and t; steps are agent, start, end in seconds, and further keys.
fn text(header: Value, steps: &[(&str, u64, u64, Value)]) -> String {
    let mut head = json!({
        "record": "header", "schema": "brooks.trace", "version": "1.0", "trace": "by hand",
        "agents": [{"gen_ai.agent.name": "a"}, {"gen_ai.agent.name": "b"}], "tasks": [{"id": "s"}, {"id": "t"}],
    });
    if let (Some(head), Value::Object(header)) = (head.as_object_mut(), header) {
        head.extend(header);
    }
    let mut lines = vec![head.to_string()];
    for (number, (agent, start, end, more)) in steps.iter().enumerate() {
        let mut step = json!({
            "record": "step", "id": format!("{number}"), "gen_ai.operation.name": "chat", "gen_ai.agent.name": agent,
            "start_us": start * 1_000_000, "end_us": end * 1_000_000,
        });
        step.as_object_mut().expect("an object").extend(more.as_object().expect("an object").clone());
        lines.push(step.to_string());
    }
    lines.join("\n") + "\n"
}

fn judged(header: Value, steps: &[(&str, u64, u64, Value)]) -> Judgement {
    let text = text(header, steps);
    let trace = native::read("by hand", text.as_bytes()).next().expect("a trace");
    judge(&trace.unwrap_or_else(|problems| panic!("{problems}")))
}

fn reads(path: &str) -> Value {
    json!({"files.read": [{"path": path}]})
}

fn writes(path: &str, sha: &str) -> Value {
    json!({"files.write": [{"path": path, "sha": sha}]})
}

fn events(events: &[(&str, &str)]) -> Value {
    let events = events.iter().map(|(event, task)| json!({"event": event, "task": task}));
    json!({"task.events": events.collect::<Vec<_>>()})
}

#[test]
fn detects_lost_updates_stale_reads_and_write_skew() {
    let run = |steps: &[(&str, u64, u64, Value)]| {
        let judgement = judged(json!({}), steps);
        ["lost update", "stale read", "write skew"].map(|name| found(&judgement, name).expect("files are recorded"))
    };
    let a = ("a", 0, 1, reads("x"));
    let b = ("b", 0, 1, reads("x"));
    let change = ("a", 1, 2, writes("x", "1"));
    assert_eq!(run(&[a.clone(), b.clone(), change.clone(), ("b", 3, 4, writes("x", "2"))]), [1, 0, 0]);
    let again = ("b", 2, 3, reads("x"));
    assert_eq!(run(&[a.clone(), b.clone(), change.clone(), again.clone(), ("b", 3, 4, writes("x", "2"))]), [0; 3]);
    assert_eq!(run(&[a.clone(), b.clone(), change.clone(), ("b", 3, 4, writes("x", "1"))]), [0; 3], "equal contents");
    assert_eq!(run(&[a.clone(), b.clone(), change.clone(), ("b", 3, 4, writes("y", "2"))]), [0, 1, 0]);
    assert_eq!(run(&[a, b, change, again, ("b", 3, 4, writes("y", "2"))]), [0; 3]);
    let both = |read: &str, write: &str| json!({"files.read": [{"path": read}], "files.write": [{"path": write}]});
    assert_eq!(run(&[("a", 0, 2, both("x", "y")), ("b", 1, 3, both("y", "x"))]), [0, 0, 1]);
    assert_eq!(run(&[("a", 0, 2, both("x", "y")), ("b", 2, 3, both("y", "x"))]), [0; 3], "one after the other");
}

#[test]
fn anomaly_check_marks_lost_updates_as_only_possible_when_reads_are_unrecorded() {
    let judgement = judged(json!({}), &[("a", 0, 2, writes("x", "1")), ("b", 1, 3, writes("x", "2"))]);
    assert_eq!(found(&judgement, "lost update"), Some(1));
    assert!(judgement.anomalies.iter().flat_map(Judged::occurrences).all(|occurrence| occurrence.is_possible));
    assert_eq!((found(&judgement, "stale read"), found(&judgement, "write skew")), (None, None));
    let judgement = judged(json!({}), &[("a", 0, 1, writes("x", "1")), ("b", 1, 3, writes("x", "2"))]);
    assert_eq!(found(&judgement, "lost update"), Some(0));
}

#[test]
fn detects_phantoms_duplicates_orphans_and_temporal_violations() {
    let run = |header: Value, steps: &[(&str, u64, u64, Value)]| {
        let judgement = judged(header, steps);
        let names = ["phantom", "duplicate work", "orphaned claim", "temporal violation"];
        names.map(|name| found(&judgement, name).expect("claims are recorded"))
    };
    let nothing = || json!({});
    let first = ("a", 0, 5, events(&[("claim", "t"), ("complete", "t")]));
    assert_eq!(run(nothing(), &[first.clone(), ("b", 6, 9, events(&[("complete", "t")]))]), [1, 0, 0, 0]);
    assert_eq!(run(nothing(), &[first.clone(), ("b", 3, 9, events(&[("complete", "t")]))]), [0, 1, 0, 0]);
    assert_eq!(run(nothing(), &[first.clone(), ("b", 3, 9, events(&[("lost", "t")]))]), [0, 1, 0, 0]);
    assert_eq!(run(nothing(), &[first.clone(), ("b", 3, 9, events(&[("complete", "s")]))]), [0; 4]);
    let reopened = ("a", 5, 6, events(&[("reopen", "t")]));
    assert_eq!(run(nothing(), &[first.clone(), reopened, ("b", 6, 9, events(&[("complete", "t")]))]), [0; 4]);
    assert_eq!(run(nothing(), &[first.clone(), ("b", 3, 9, events(&[("claim", "s")]))]), [0, 0, 1, 0]);
    let released = events(&[("claim", "s"), ("fail", "s")]);
    assert_eq!(run(nothing(), &[first.clone(), ("b", 3, 9, released)]), [0; 4]);
    assert_eq!(run(nothing(), &[first, ("b", 3, 9, events(&[("blocked", "s")]))]), [0, 0, 0, 1]);
}

#[test]
fn detects_deadlock_and_livelock_in_unfinished_runs() {
    let run = |reason: &str, idle: u64, last: &str| {
        let mut steps = vec![("a", 0, 1, events(&[("claim", "t"), ("complete", "t")]))];
        steps.extend((1..=idle).flat_map(|at| ["a", "b"].map(|agent| (agent, at, at + 1, json!({})))));
        steps.push(("b", idle + 1, idle + 2, events(&[(last, "s")])));
        let judgement = judged(json!({"outcome": {"reason": reason}}), &steps);
        (found(&judgement, "deadlock"), found(&judgement, "livelock"))
    };
    assert_eq!(run("stalled", 3, "fail"), (Some(1), Some(0)));
    assert_eq!(run("out_of_time", 3, "fail"), (Some(0), Some(1)));
    assert_eq!(run("out_of_time", 3, "complete"), (Some(0), Some(0)), "it went on to the end");
    assert_eq!(run("out_of_time", 1, "fail"), (Some(0), Some(0)), "too few calls to tell");
    assert_eq!(run("completed", 3, "complete"), (Some(0), Some(0)));
    assert_eq!(run("interrupted", 3, "fail"), (None, None), "an unknown ending shows nothing");
}

#[test]
fn detects_starvation_and_measures_fairness() {
    let run = |second: &str| {
        let steps: Vec<_> = (0..4)
            .flat_map(|at| {
                let own = |event: &str| events(&[(event, if at % 2 == 0 { "s" } else { "t" })]);
                [("a", 10 * at, 10 * at + 9, own("fail")), ("b", 10 * at, 10 * at + 10, own(second))]
            })
            .collect();
        let judgement = judged(json!({}), &steps);
        (found(&judgement, "starvation"), judgement.fairness)
    };
    assert_eq!(run("lost"), (Some(1), Some(0.5)), "one of two agents gets everything");
    assert_eq!(run("fail"), (Some(0), Some(1.0)));
    assert_eq!(jain_index(&[1.0, 1.0, 0.0, 0.0]), Some(0.5));
    assert_eq!(jain_index(&[0.0]), None);
}

#[test]
fn detects_two_leads_in_one_term() {
    let run = |leads: &[(&str, u64, u64, u64)]| {
        let period =
            |&(agent, term, start, end): &_| json!({"agent": agent, "term": term, "start_us": start, "end_us": end});
        let steps = [("a", 0, 5, json!({})), ("b", 1, 5, json!({}))];
        found(&judged(json!({"x.leads": leads.iter().map(period).collect::<Vec<_>>()}), &steps), "two leads")
    };
    assert_eq!(run(&[("a", 1, 0, 9), ("b", 1, 5, 12)]), Some(1));
    assert_eq!(run(&[("a", 1, 0, 9), ("b", 2, 5, 12)]), Some(0), "a deposed lead has not heard yet");
    assert_eq!(run(&[("a", 1, 0, 5), ("b", 1, 5, 12)]), Some(0), "one after the other");
    let steps = [("a", 0, 5, json!({})), ("b", 1, 5, json!({}))];
    assert_eq!(found(&judged(json!({}), &steps), "two leads"), None);
    let wrong = text(json!({"x.leads": [{"agent": "c", "term": 1, "start_us": 0, "end_us": 1}]}), &steps);
    let problems = native::read("by hand", wrong.as_bytes()).next().expect("a trace").expect_err("c is no agent");
    assert!(problems.to_string().contains("by hand:1: x.leads"), "{problems}");
}

#[test]
fn anomaly_check_gives_no_verdict_when_the_trace_lacks_the_needed_data() {
    let judgement = judged(json!({}), &[("a", 0, 5, json!({})), ("b", 1, 5, json!({}))]);
    assert!(judgement.anomalies.iter().all(|judged| matches!(judged, Judged::Lacks(_))), "{judgement:?}");
}

/// Simulates a replication; returns its figures, its entries and its trace.
fn simulated(scenario: &Scenario) -> (Metrics, Log, Trace) {
    let mut stats = Stats::new(scenario.team_prices());
    let mut log = Log::default();
    Simulator::new(scenario).run(&*scenario.architecture, 0, &mut (&mut stats, &mut log));
    let trace = Trace::of_run(&RunFacts::of(scenario, 0, &log), &log);
    (stats.metrics(), log, trace)
}

/// Judges the file of a simulated run.
fn judged_from_file(scenario: &Scenario) -> Judgement {
    let text = native::write(&simulated(scenario).2);
    let trace = native::read("simulated", text.as_bytes()).next().expect("a trace");
    judge(&trace.unwrap_or_else(|problems| panic!("{problems}")))
}

fn task(id: &str, reads: &[&str], writes: &[&str]) -> TaskSpec {
    let owned = |files: &[&str]| files.iter().map(|file| (*file).to_owned()).collect();
    TaskSpec { reads: owned(reads), writes: owned(writes), ..TaskSpec::new(id.to_owned(), 10.0) }
}

#[test]
fn each_consistency_policy_prevents_the_anomalies_it_promises_to_prevent() {
    let run = |specs: &[TaskSpec], consistency: Consistency| {
        let claims = Variant::called("self_claim at_decision");
        let mut world = worlds::scenario(specs, 2, &worlds::a_token_a_second(), &claims, ASYNC);
        world.consistency = consistency;
        let judgement = judged_from_file(&world);
        ["lost update", "stale read", "write skew"].map(|name| found(&judgement, name).expect("all is recorded"))
    };
    let lock = Consistency::Lock(brooks::internal::team::Locking::default());
    let shared = [task("s", &[], &["x"]), task("t", &[], &["x"])];
    let read = [task("s", &[], &["x"]), task("t", &["x"], &["y"])];
    let crossed = [task("s", &["x"], &["y"]), task("t", &["y"], &["x"])];
    let policies = [Consistency::LastWriterWins, lock, Consistency::Optimistic];
    assert_eq!(policies.map(|policy| run(&shared, policy)), [[1, 0, 0], [0; 3], [0; 3]]);
    assert_eq!(policies.map(|policy| run(&read, policy)), [[0, 1, 0], [0, 1, 0], [0; 3]], "locks are for writers");
    assert_eq!(policies.map(|policy| run(&crossed, policy)), [[0, 0, 1], [0, 0, 1], [0; 3]]);
}

#[test]
fn stale_board_causes_phantom_tasks() {
    let run = |knowledge: Knowledge| {
        let latency = Profile::with_latency("any", Dist::Exponential { mean: 10.0 });
        let profile = Profile { spread: SpreadOf::Attempt, ..latency };
        let specs: Vec<TaskSpec> = (0..12).map(|number| task(&format!("t{number}"), &[], &[])).collect();
        let mut world = worlds::scenario(&specs, 3, &profile, &Variant::called("self_claim at_commit"), ASYNC);
        world.mechanisms.knowledge = knowledge;
        let judgement = judged_from_file(&world);
        ["phantom", "duplicate work"].map(|name| found(&judgement, name).expect("all is recorded") > 0)
    };
    assert_eq!(run(Knowledge::Shared), [false, true]);
    assert_eq!(run(Knowledge::Stale { refresh: Time::from_secs(1_000.0) }), [true, true]);
}

#[test]
fn forgotten_claim_is_reported_as_deadlock_and_ever_failing_task_as_livelock() {
    let run = |fallibility: Fallibility| {
        let profile = Profile { fallibility, ..Profile::with_latency("faulty", Dist::Constant(1.0)) };
        let claims = Variant::called("self_claim at_decision");
        let mut world = worlds::scenario(&[task("s", &[], &["x"])], 2, &profile, &claims, ASYNC);
        world.limits.calls = 20;
        let judgement = judged_from_file(&world);
        ["orphaned claim", "deadlock", "livelock"].map(|name| found(&judgement, name).expect("all is recorded"))
    };
    let right = Fallibility::default();
    assert_eq!(run(Fallibility { orphan_rate: 1.0, ..right.clone() }), [1, 1, 0]);
    assert_eq!(run(Fallibility { error_rate: 1.0, detection: 1.0, ..right.clone() }), [0, 0, 1]);
    assert_eq!(run(right), [0; 3]);
}

/// Number of steps that the end of a run has cut off, on tasks that other agents have completed.
fn cut_duplicates(log: &Log) -> usize {
    let mut done = BTreeMap::new();
    for entry in &log.entries {
        let Entry::Task(event) = entry else { continue };
        match event.kind {
            TaskEventKind::Completed { .. } => drop(done.entry(event.task).or_insert(event.agent)),
            TaskEventKind::Reopened { .. } | TaskEventKind::Reclaimed => drop(done.remove(&event.task)),
            _ => {}
        }
    }
    let is_done = |step: &&Step| step.task.and_then(|task| done.get(&task)).is_some_and(|by| *by != step.agent);
    log.steps().filter(|step| step.is_cut).filter(is_done).count()
}

/// Judges the run of a scenario file: number of an anomaly, and the advice against it.
fn judged_scenario(scenario: &str, name: &str) -> (u64, String) {
    let ran = brooks("anomalies - --format json").stdin(scenario.as_bytes()).run();
    let json: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|error| panic!("{error}: {}", ran.stderr));
    let all = json["anomalies"].as_array().expect("anomalies");
    let row = all.iter().find(|row| row["anomaly"] == name).expect("an anomaly");
    (row["found"].as_u64().expect("a number"), row["advice"].as_str().expect("an advice").to_owned())
}

/// A file that a step reads again before its commit is not stale: after a repair, after a rebase, under the lock of a write.
#[test]
fn file_reread_before_commit_is_not_a_stale_read() {
    let team = "team: { members: [{ name: ann, profile: { latency: 10s } }, { name: bo, profile: { latency: 14s } }, \
                { name: cy, profile: { latency: 20s } }] }";
    let chain = "{ id: a, writes: [f] }, { id: b, reads: [f], writes: [g] }, { id: c, reads: [g], writes: [h] }";
    let merged = "{ id: a, writes: [f, h] }, { id: b, reads: [h], writes: [f, g] }";
    for (tasks, consistency, stale) in [
        (chain, "advisory", 0),
        (chain, "crdt", 2),
        (chain, "{ lock: { held: write } }", 0),
        (chain, "lock", 2),
        (merged, "{ worktree: { conflict: 1 } }", 0),
        (merged, "{ worktree: { conflict: 0 } }", 1),
    ] {
        let scenario = format!("workload: {{ tasks: [{tasks}] }}\n{team}\nconsistency: {consistency}\n");
        assert_eq!(judged_scenario(&scenario, "stale read").0, stale, "{consistency}");
    }
}

/// The end of the run cuts off the slower of two agents on one task: its work is lost all the same.
#[test]
fn attempt_cut_off_by_run_end_counts_as_duplicate_work() {
    let scenario = |claims: &str| {
        format!(
            "workload: {{ tasks: [{{ id: a }}] }}\narchitecture: {{ self_claim: {{ claims: {claims} }} }}\n\
             team: {{ members: [{{ name: ann, profile: {{ latency: 10s }} }}, {{ name: bo, profile: {{ latency: 14s }} }}] }}\n"
        )
    };
    assert_eq!(judged_scenario(&scenario("at_commit"), "duplicate work").0, 1);
    assert_eq!(judged_scenario(&scenario("at_decision"), "duplicate work").0, 0);
    let run = brooks("run -").stdin(scenario("at_commit").as_bytes()).run().done();
    assert!(run.contains("50 %   on duplicated work\n"), "{run}");

    let document = brooks("run - --format json").stdin(scenario("at_commit").as_bytes()).run().json();
    let loss = finding(&document, "loss");
    assert_eq!(loss["causes"][0], "late_claims");
    assert!(run.contains("30 % less time if claims were granted at once"), "{run}");
}

#[test]
fn deadlock_advice_matches_the_cause() {
    let tasks = "workload: { tasks: [{ id: a, writes: [f, g] }, { id: b, writes: [g, f] }] }";
    let crash = "crash_rate: 1, recovery: never";
    for (profile, more, cure, advice) in [
        ("orphan_rate: 1", "", "team.profile.lease=60s", "set a lease"),
        ("", "consistency: { lock: { acquire: as_listed } }", "consistency.lock.acquire=ordered", "acquire: ordered"),
        (crash, "architecture: preassigned", "", "reassign: true"),
        (crash, "", "", "reassign: true"),
    ] {
        let scenario = format!("{tasks}\nteam: {{ agents: 2, profile: {{ latency: 10s, {profile} }} }}\n{more}\n");
        let (found, given) = judged_scenario(&scenario, "deadlock");
        assert!(found == 1 && given.contains(advice), "{scenario}{found} {given}");
        if !cure.is_empty() {
            let ran =
                brooks(&["anomalies", "-", "--set", cure, "--set", "limits.time=1h"]).stdin(scenario.as_bytes()).run();
            assert!(!ran.stdout.contains("1 deadlock") && !ran.stdout.contains("1 stall"), "{cure}: {}", ran.stdout);
        }
    }
}

#[test]
fn duplicates_on_a_split_board_are_not_blamed_on_late_claims() {
    let report = brooks("anomalies lessons/cap --set network.board=available").run().stdout;

    assert!(report.contains("split by a partition"), "{report}");
    assert!(!report.contains("at_decision") && !report.contains("loses the claim"), "{report}");
}

#[test]
fn blocked_agreement_is_a_stall_that_reassignment_does_not_cure() {
    const BLOCKED: &str = "
workload: { tasks: [{ id: a }] }
team: { agents: 4, profile: { latency: 10s } }
network: { delay: 1s }
architecture: { consensus: { algorithm: two_phase_commit, run_by: harness } }
failure: { crashes: [{ agent: 0, at: 1.5s, recovery: never }] }
";
    let run = brooks(&["run", "-"]).stdin(BLOCKED.as_bytes()).run().stdout;
    assert!(run.contains("Anomalies: 1 stall") && !run.contains("everybody waits"), "{run}");

    let end = run.split_once("stalled after ").and_then(|(_, rest)| rest.split(".\n").next()).expect("a stall");
    let report = brooks(&["anomalies", "-"]).stdin(BLOCKED.as_bytes()).run().stdout;
    assert!(report.contains(&format!("{end}  nobody can act")) && !report.contains("reassign"), "{report}");
}

#[test]
#[ignore = "left to CI: a large sample"]
fn detected_anomalies_match_simulator_events_in_random_worlds() {
    let mut lost = 0;
    let mut orphans = 0;
    let mut optimistic = 0;
    for seed in 0..if worlds::is_slow() { 1_000 } else { 60 } {
        let scenario = random_worlds::random(seed);
        let (metrics, log, trace) = simulated(&scenario);
        let judgement = judge(&trace);
        let count = |is: fn(TaskEventKind) -> bool| {
            log.entries.iter().filter(|entry| matches!(entry, Entry::Task(event) if is(event.kind))).count()
        };
        let has = |name| found(&judgement, name).expect("all is recorded");
        let world = &scenario.name;
        assert_eq!(has("lost update"), count(|kind| matches!(kind, TaskEventKind::Overwritten { .. })), "{world}");
        assert_eq!(has("orphaned claim"), count(|kind| kind == TaskEventKind::Orphaned), "{world}");
        assert_eq!(has("temporal violation"), metrics.temporal_violations as usize, "{world}");
        let redundant = has("phantom") + has("duplicate work");
        assert_eq!(redundant, metrics.lost_claims as usize + cut_duplicates(&log), "{world}");
        // A premature completion leaves its update; the task that comes back writes it anew.
        let is_premature = scenario.team.iter().any(|agent| agent.profile.fallibility.premature_completion > 0.0);
        let is_learned = scenario.team.iter().any(|agent| agent.profile.learned_policy.is_some());
        if scenario.consistency == Consistency::Optimistic && !is_premature && !is_learned {
            assert_eq!((has("stale read"), has("write skew")), (0, 0), "{world}");
            optimistic += 1;
        }
        (lost, orphans) = (lost + has("lost update"), orphans + has("orphaned claim"));
    }
    assert!(lost > 0 && orphans > 0 && optimistic > 0, "{lost} {orphans} {optimistic}");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn anomaly_counts_match_the_metrics_of_the_published_team_runs() {
    let traces = crate::corpus::paper_runs::traces();
    let mut sums = [0; 3];
    for trace in &traces {
        let metrics = RecordedRun::from_trace(trace, Prices::default()).metrics;
        let judgement = judge(trace);
        // Of one agent alone the first two are unknown.
        let names = ["lost update", "duplicate work", "temporal violation"];
        let found = names.map(|name| found(&judgement, name).unwrap_or(0) as u32);
        let expected = [metrics.concurrent_writes, metrics.rewrites_cross_agent, metrics.temporal_violations];
        assert_eq!(found, expected, "{}", trace.header.trace);
        for (sum, count) in sums.iter_mut().zip(found) {
            *sum += count;
        }
    }
    assert!(sums.iter().all(|sum| *sum > 0), "{sums:?}");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn anomalies_command_handles_every_sample() {
    let folder = crate::data("samples");
    for sample in ["azure-llm", "claude-code", "codex-rollout", "inspect-eval", "kv-cache-tester", "langfuse"] {
        let path = folder.join(sample).display().to_string();
        let ran = brooks(&["anomalies", &path, "--skip-bad"]).run();
        assert!([0, 1, 4].contains(&ran.code) && ran.stdout.contains("lost update"), "{sample}: {}", ran.stderr);
    }
}

#[test]
fn anomalies_command_prints_verdict_table_and_examples() {
    let ran = brooks("anomalies conflicts").run().fails(1, "anomalies found: 14 lost updates");
    let mut lines = ran.stdout.lines();
    let verdict = "1 of 11 anomaly types found: 14 lost updates; use consistency: optimistic or lock";
    assert_eq!(lines.next(), Some(verdict));
    let story = "  54.7 s  agent 4  overwrites the work on \"t01\", and a check finds it";
    assert!(lines.any(|line| line == story), "{}", ran.stdout);
    assert!(ran.stdout.ends_with("repeat: brooks anomalies conflicts --seed 42\n"), "{}", ran.stdout);
    assert_eq!(brooks("anomalies conflicts --all").run().stdout.matches("lost update: ").count(), 14);
    brooks("anomalies conflicts --set consistency=optimistic").run().exits(0);
    brooks("anomalies hello --reps 3 --set limits.time=60s").run().fails(4, "3 runs hit a limit");
    let json: Value = serde_json::from_str(&brooks("anomalies conflicts --format json").run().stdout).expect("JSON");
    assert_eq!((&json["anomalies"][3]["anomaly"], &json["anomalies"][3]["found"]), (&json!("lost update"), &json!(14)));
    assert_eq!(brooks("anomalies traces --format csv").run().stdout.lines().count(), ANOMALIES.len() + 1);
    let run = brooks("run conflicts").run().done();
    assert!(run.contains("\nAnomalies: 14 lost updates; see brooks anomalies conflicts --seed 42\n"), "{run}");
}

#[test]
fn anomalies_command_rejects_bad_input_and_options() {
    let folder = TempDir::new().expect("a folder");
    let path = folder.path().join("broken.steps.jsonl").display().to_string();
    std::fs::write(&path, "{\"record\":\"header\"\n").expect("written");
    brooks(&["anomalies", &path]).run().fails(2, "broken.steps.jsonl:1");
    brooks("anomalies hallo").run().fails(2, "hello");
    brooks("anomalies nothing/here.jsonl").run().fails(2, "nothing/here.jsonl");
    brooks("anomalies hello traces").run().fails(2, "expected one scenario, or recorded runs");
    brooks("anomalies traces --agents 2").run().fails(2, "apply to a scenario");
    brooks("anomalies hello --skip-bad").run().fails(2, "apply to recorded runs");
}

#[test]
fn recording_without_the_fields_for_any_check_is_inconclusive() {
    let folder = crate::support::files::project(&[("calls.csv", "start,duration_s\n0,1\n2,1\n")]);

    let ran = brooks("anomalies calls.csv").within(&folder).run().fails(4, "nothing could be checked");

    assert!(ran.stdout.starts_with("cannot check for anomalies"), "{}", ran.stdout);
}
