//! What an agent's own work and failed calls cannot do: cause a conflict, or save time. Also the cost of a conflict.

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::json::{assert_near, number};

fn row(scenario: &str, options: &str) -> Value {
    let line = format!("sweep - -t 1 --set diagnosis.runs=0 --format json {options}");
    brooks(&line).stdin(scenario.as_bytes()).run().json()["rows"][0].clone()
}

#[test]
fn agent_does_not_conflict_with_its_own_waiting_work() {
    let alone = "workload: { tasks: [{ id: a, writes: [x] }, { id: b, writes: [x] }, { id: c, writes: [x] }] }
team: { agents: 1, profile: { latency: 60s, conflict_probability: 1 } }";
    let tests = "resources: { tests: { service: 5s, blocks: nobody } }";
    let settings = [
        "architecture: merge_queue".to_owned(),
        "consistency: { worktree: { conflict: 1, resolve: redo } }".to_owned(),
        tests.to_owned(),
        format!("{tests}\nconsistency: optimistic"),
    ];
    for setting in settings {
        let row = row(&format!("{alone}\n{setting}"), "-r 2");
        assert_eq!((number(&row["conflicts.mean"]), number(&row["llm_calls.mean"])), (0.0, 3.0), "{setting}");
    }
}

/// Two tasks overlap, and the longer one conflicts for certain.
const PAIR: &str = "workload: { tasks: [{ id: a, size: 100 tokens }, { id: b, size: 200 tokens }] }
team: { agents: 2, profile: { latency: { ttft: 0s, tokens_per_second: 1 }, conflict_probability: 1 } }";

#[test]
fn conflict_cost_replaces_repeating_the_task() {
    assert_near(&row(PAIR, "-r 1")["makespan_s.mean"], 400.0, 1e-9);

    for setting in ["", "consistency: { worktree: {} }", "rate_limits: [{ requests_per_minute: 100 }]"] {
        let row = row(&format!("{PAIR}\n{setting}"), "-r 1 --set conflict_cost=50s");
        assert_near(&row["makespan_s.mean"], 250.0, 1e-9);
        assert_near(&row["output_tokens.mean"], 350.0, 1e-9);
        assert_near(&row["conflicts.mean"], 1.0, 1e-9);
        assert_near(&row["quality.mean"], 1.0, 1e-9);
    }
}

#[test]
fn undetected_conflict_is_not_resolved() {
    let row = row(PAIR, "-r 1 --set conflict_cost=50s --set detection=0");
    assert_near(&row["makespan_s.mean"], 200.0, 1e-9);
    assert_near(&row["quality.mean"], 0.5, 1e-9);
}

#[test]
fn failed_calls_of_learned_agents_save_nothing() {
    let learned = "workload: { amdahl: { tasks: 20, parallel_fraction: 0.8 } }
team: { agents: 1, profile: gemini-3-flash }
prices: { input: 3, output: 15 }";
    let cost = |options: &str| number(&row(learned, &format!("-r 60 {options}"))["cost.mean"]);
    let untroubled = cost("");
    for trouble in ["rate_limits[0].requests_per_minute=4", "no_progress=0.5"] {
        let troubled = cost(&format!("--set {trouble}"));
        assert!(troubled > 0.9 * untroubled, "{trouble}: {troubled} against {untroubled}");
    }
}
