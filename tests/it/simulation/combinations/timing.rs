//! When things happen and what they cost, where mechanisms meet.

use brooks::internal::record::{Ending, IncidentKind, Stats};
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::Simulator;

use super::seconds;
use crate::simulation::failures::{refused, run};

const ONE_TASK: &str = "workload: { tasks: [{ id: a, size: 1000 }] }\n";

fn mean_seconds(text: &str, runs: u32) -> f64 {
    let scenario =
        ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).and_then(|file| file.scenario()).expect("valid");
    let mut simulator = Simulator::new(&scenario);
    let mut stats = Stats::new(scenario.prices);
    let seconds = |replication: u32| {
        simulator.run(&*scenario.architecture, replication.into(), &mut stats);
        stats.metrics().makespan.as_secs()
    };
    (0..runs).map(seconds).sum::<f64>() / f64::from(runs)
}

/// At hazard h, a segment of length t takes (exp(h t) - 1) / h (Daly 2006), and the best interval for checkpoints of
/// cost c is about sqrt(2 c / h) (Young 1974): 177 s here.
#[test]
fn best_checkpoint_interval_matches_the_young_daly_formula() {
    let work = 3_600.0;
    let cost = 10.0;
    let hazard = brooks::internal::engine::math::ln(10.0) / 3_600.0;
    let segment = |length: f64| (brooks::internal::engine::math::exp(hazard * length) - 1.0) / hazard;
    let [short, best, long] = [60.0, 180.0, 600.0].map(|every: f64| {
        let team = "team: { agents: 1, profile: { latency: 1h, crash_rate: 0.9, recovery: 1ms } }";
        let mean = mean_seconds(
            &format!("{ONE_TASK}{team}\nfailure: {{ checkpoint: {every}s, checkpoint_cost: {cost}s }}"),
            2_000,
        );
        let expected = (work / every - 1.0) * segment(every + cost) + segment(every);
        assert!((mean / expected - 1.0).abs() < 0.01, "every {every} s: {mean} s, expected {expected} s");
        mean
    });
    assert!(best < short && best < long, "{short}, {best}, {long}");
}

#[test]
fn random_crash_time_is_uniform_within_the_call() {
    let team = "team: { agents: 1, profile: { latency: 100s, crash_rate: 1, recovery: never } }";
    let mean = mean_seconds(&format!("{ONE_TASK}{team}"), 2_000);
    assert!((mean - 50.0).abs() < 2.0, "{mean}");
}

#[test]
fn scripted_crash_loses_the_work_since_the_last_checkpoint() {
    let with = |failure: &str| {
        format!("{ONE_TASK}team: {{ agents: 2, profile: {{ latency: 100s }} }}\nfailure: {{ {failure} }}")
    };
    let crash = "crashes: [{ agent: 0, at: 30s, recovery: 5s }]";
    assert_eq!(seconds(&with(crash)), 135.0);
    assert_eq!(seconds(&with(&format!("{crash}, checkpoint: 25s"))), 110.0);
    assert_eq!(seconds(&with(&format!("{crash}, checkpoint: 25s, checkpoint_cost: 1s"))), 112.0);
    assert_eq!(seconds(&with("crashes: [{ agent: 1, at: 30s, recovery: never }]")), 100.0, "it is idle");
    assert!(refused(&with("crashes: [{ agent: 2, at: 30s }]")).contains("no agent 2 in a team of 2"));
    assert!(refused(&with("checkpoint_cost: 1s")).contains("no interval"));
}

#[test]
fn timers_fire_during_a_round() {
    let text = "workload: { tasks: [{ id: a }, { id: b }] }\nteam: { agents: 2, profile: { latency: 600s } }\npacing: rounds\n\
                failure: { detector: {}, crashes: [{ agent: 0, at: 5s, recovery: 100s }] }\nlimits: { time: 31s }";
    assert_eq!(run(text, 0).incidents.of(IncidentKind::Suspicion), 1);
}

#[test]
fn review_duration_follows_reviewer_latency() {
    let team =
        "team: { members: [{ profile: { latency: 30s, stall_rate: 1, stall: 1h } }, { profile: { latency: 50s } }] }";
    assert_eq!(
        seconds(&format!("{ONE_TASK}{team}\nverification: {{ by: peer, cost: 0.2, false_positives: 0 }}")),
        3_640.0
    );
}

#[test]
fn cache_expires_while_a_call_waits() {
    let cached = |window: &str| {
        let team = "team: { agents: 1, profile: { latency: 10s, tokens: { system: 100000, cache_lifetime: 5m } } }";
        let limit = format!("rate_limits: [{{ tokens: 101000, every: {window} }}]");
        run(&format!("workload: {{ chain: {{ tasks: 2, size: 1000 }} }}\n{team}\n{limit}"), 0).cached_tokens
    };
    assert_eq!((cached("4m"), cached("5h")), (100_000, 0));
}

#[test]
fn cancelled_call_bills_input_and_partial_output() {
    let member = |latency| format!("{{ profile: {{ latency: {latency}, tokens: {{ system: 10000 }} }} }}");
    let team = format!("team: {{ members: [{}, {}] }}", member("10s"), member("40s"));
    let race = run(&format!("{ONE_TASK}{team}\narchitecture: {{ self_claim: {{ claims: at_commit }} }}"), 0);
    assert_eq!((race.input_tokens, race.output_tokens), (20_000, 1_250));
}

#[test]
fn livelocked_run_ends_early_as_stalled() {
    let team = "team: { agents: 2, profile: { latency: 60s } }";
    let run = run(
        &format!("{ONE_TASK}{team}\nfailure: {{ detector: {{ timeout: 30s, run_by: agents }}, reassign: true }}"),
        0,
    );
    assert_eq!((run.ending, run.llm_calls), (Ending::Stalled, 1_200));
}

#[test]
fn task_holding_locks_still_gets_reviewed() {
    for pacing in ["async", "rounds"] {
        let text = format!(
            "workload: {{ tasks: [{{ id: a, writes: [x] }}, {{ id: b, writes: [x] }}] }}\npacing: {pacing}\n\
             team: {{ agents: 3, profile: {{ latency: 10s }} }}\nconsistency: {{ lock: {{ acquire: ordered }} }}\n\
             architecture: planner_worker_judge"
        );
        assert_eq!(run(&text, 0).ending, Ending::Completed, "{pacing}");
    }
}

#[test]
fn checkpoint_time_counts_as_coordination() {
    let failure = "failure: { checkpoint: 4s, checkpoint_cost: 1s, crashes: [{ agent: 0, at: 6s, recovery: 1s }] }";
    let budget = run(&format!("{ONE_TASK}team: {{ agents: 1, profile: {{ latency: 10s }} }}\n{failure}"), 0).budget;
    assert_eq!([budget.work, budget.coordination, budget.lost].map(brooks::Time::as_secs), [10.0, 2.0, 1.0]);
}

#[test]
fn hedged_attempt_finishes_task_after_scripted_crash() {
    let failure = "failure: { hedge: 2, crashes: [{ agent: 0, at: 5s, recovery: never }] }";
    assert_eq!(seconds(&format!("{ONE_TASK}team: {{ agents: 2, profile: {{ latency: 10s }} }}\n{failure}")), 30.0);
}

#[test]
fn agent_spawned_twice_writes_the_prompt_cache_twice() {
    let team = "team: { agents: 1, profile: { duplicate_spawn: 1, tokens: { system: 1000, cache_lifetime: 5m } } }";
    assert_eq!(run(&format!("{ONE_TASK}{team}"), 0).cache_write_tokens, 2_000);
}

#[test]
fn crash_during_a_tool_or_stall_still_counts_all_output_tokens() {
    let output = |profile: &str, crash_at: u32| {
        let failure = format!("failure: {{ crashes: [{{ agent: 0, at: {crash_at}s, recovery: never }}] }}");
        run(&format!("{ONE_TASK}team: {{ agents: 1, profile: {{ {profile} }} }}\n{failure}"), 0).output_tokens
    };
    for profile in ["latency: 10s, tool: 90s", "latency: 10s, stall_rate: 1, stall: 90s"] {
        assert_eq!([5, 50].map(|at| output(profile, at)), [500, 1_000], "{profile}");
    }
}

#[test]
fn harness_relays_a_review_when_the_reviewer_has_no_network_route() {
    let reviewed = |network: &str| {
        let review = "verification: { by: peer, cost: 0.5, false_positives: 0 }";
        format!("{ONE_TASK}team: {{ agents: 3, profile: {{ latency: 10s }} }}\n{review}\nnetwork: {{ {network} }}")
    };
    assert_eq!(seconds(&reviewed("delay: 1s")), 17.0);
    assert_eq!(seconds(&reviewed("delay: 1s, topology: { links: [[1, 2]] }")), 19.0);
    assert_eq!(run(&reviewed("loss: 1, topology: { links: [[1, 2]] }"), 0).ending, Ending::Stalled);
}
