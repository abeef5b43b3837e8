//! `optimal` gives a team the same figures in every format, and they are those of a sweep.

use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::json::number;

/// No task waits, so the response time is exponential, and its p95 is 20 s * ln 20 = 59.9 s. The longest of a run's
/// four tasks takes only 41.7 s on average. A task costs 300 tokens * $15 per million.
const STREAM: &str = "
workload: { stream: { tasks: 4, interarrival: 30s }, size: 300 tokens }
team: { profile: { latency: exponential(mean=20s) } }
prices: { input: 3, output: 15 }
sweep: { agents: [4], architecture: [self_claim] }
replications: 400
diagnosis: { runs: 0 }
";

const JOB: &str = "
workload: { tasks: 4, size: 100 tokens }
team: { profile: { latency: uniform(10s..30s) } }
sweep: { agents: [1, 4], architecture: [self_claim] }
replications: 100
diagnosis: { runs: 0 }
";

const WORKFLOW: &str = "
workload: { workflow: [{ role: search, items: 2, time: exponential(mean=5s), output: 100 }] }
sweep: { agents: [1, 2] }
replications: 100
diagnosis: { runs: 0 }
";

const POOL: &str = "
workload:
  workflow: [{ role: answer, time: exponential(mean=3s), output: 100 }]
  requests: { count: 5, interarrival: 2s, slots: 3 }
replications: 100
diagnosis: { runs: 0 }
";

fn ask(scenario: &str, line: &str) -> Ran {
    brooks(line).stdin(scenario.as_bytes()).run()
}

/// Asserts that the advised team has these metrics of the sweep's row in JSON and CSV, and returns the JSON.
#[track_caller]
fn assert_advised_team_matches_sweep(scenario: &str, options: &str, metrics: &[&str]) -> Value {
    let answer = ask(scenario, &format!("optimal - {options} --format json")).json();
    let team = &answer["advised"];
    let sweep = ask(scenario, &format!("sweep - {options} --format json")).json();
    let rows = sweep["rows"].as_array().expect("rows");
    let row = rows.iter().find(|row| row["agents"] == team["agents"]).expect("the advised size");
    assert_eq!(team["runs"], row["runs"]);

    let csv = ask(scenario, &format!("optimal - {options} --format csv")).exits(0).stdout;
    for metric in metrics {
        let mean = number(&team[metric]["mean"]);
        assert!((mean / number(&row[format!("{metric}.mean")]) - 1.0).abs() < 1e-9, "{metric}: {team}");
        let mut numbers = csv.split([',', '\n']).filter_map(|cell| cell.parse::<f64>().ok());
        assert!(numbers.any(|cell| (cell / mean - 1.0).abs() < 1e-9), "{metric}: {csv}");
    }
    answer
}

#[test]
fn stream_has_the_pooled_p95_and_the_cost_of_a_task() {
    let answer = assert_advised_team_matches_sweep(STREAM, "", &["response_s", "response_p95_s"]);

    let p95 = number(&answer["advised"]["response_p95_s"]["mean"]);
    assert!((p95 - 59.9).abs() < 7.0, "{p95}");
    assert!((number(&answer["advised"]["request_cost"]["mean"]) - 0.0045).abs() < 1e-9, "{answer}");
    assert!(answer["verdict"].to_string().contains("$0.0045 a task"), "{}", answer["verdict"]);
}

#[test]
fn headline_has_the_time_of_json_although_the_selection_takes_more_runs() {
    for (scenario, metric) in [(JOB, "makespan_s"), (WORKFLOW, "request_mean_s")] {
        let answer = assert_advised_team_matches_sweep(scenario, "", &["makespan_s", metric]);

        let team = &answer["advised"];
        assert!(number(&team["simulated_runs"]) > number(&team["runs"]), "{team}");
        let time = format!("{:.1} s", number(&team[metric]["mean"]));
        assert!(answer["verdict"].to_string().contains(&time), "{time}: {}", answer["verdict"]);
    }
}

#[test]
fn comparison_of_workflow_settings_uses_the_exact_mean() {
    let between = "roles.search.time_factor=1,roles.search.time_factor=2";
    let text = ask(WORKFLOW, &format!("optimal - -n 1 --between {between}")).done();

    // Two searches of 5 s, or of 10 s, run one after the other.
    assert!(text.contains(": 10.0 s and ") && text.contains(" 20.0 s "), "{text}");
}

#[test]
fn workflow_under_load_has_the_pooled_p95() {
    assert_advised_team_matches_sweep(POOL, "-n 1", &["request_p95_s"]);
}

#[test]
fn warns_that_swept_slots_are_not_searched() {
    let warnings = |scenario: &str| {
        let answer = ask(scenario, "optimal - -n 1 --format json").json();
        let notes = answer["notes"].as_array().expect("notes");
        notes.iter().filter(|note| note["code"] == "fixed_axes").cloned().collect::<Vec<_>>()
    };

    let swept = warnings(&format!("{POOL}sweep: {{ requests.slots: [3, 4] }}"));
    assert_eq!(swept[0]["level"], "warning");
    let text = swept[0]["text"].to_string();
    assert!(text.contains("slots = 3") && text.contains("brooks sweep"), "{text}");
    assert_eq!(warnings(POOL), [] as [serde_json::Value; 0]);
}

#[test]
fn scaled_work_is_referred_to_the_advice_of_a_sweep() {
    ask("", "optimal gustafson").fails(2, "most work per hour");
}

/// One answer is right in 80 % of the tasks. A vote of three is right in 0.8³ + 3 * 0.8² * 0.2 = 89.6 %, but is slower.
const VOTES: &str = "
workload: { tasks: 10, size: 1000 tokens }
team: { profile: { latency: 30s, error_rate: 0.2, detection: 0 } }
sweep: { agents: [5], architecture: [self_claim, independent] }
replications: 100
diagnosis: { runs: 0 }
";

#[test]
fn full_table_marks_the_advice_if_quality_rules_out_the_fastest_team() {
    let csv = ask(VOTES, "optimal - --format csv").exits(0).stdout;
    let text = ask(VOTES, "optimal - -v").exits(0).stdout;

    assert!(csv.lines().next().is_some_and(|header| header.ends_with(",advice,advised")), "{csv}");
    for (architecture, advice, flag) in [("self_claim", "lower quality", false), ("independent", "advised", true)] {
        for (output, end) in [(&csv, format!("{advice},{flag}")), (&text, advice.to_owned())] {
            assert!(output.lines().any(|line| line.contains(architecture) && line.ends_with(&end)), "{output}");
        }
    }
}
