//! A curve has a kappa only with evidence of one, and Gunther's law counts only workers.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{run_outside_ci as run, sweep_json};

const QUICK: &str = "diagnosis: { runs: 0 }";

/// Everybody first reads a message of 0.94 s from everybody else, so kappa is 0.00094 and the peak lies at 32.
const DEBATE: &str = "
workload: { amdahl: { tasks: 100, parallel_fraction: 0.96, free: after, size: 1 tokens } }
team:
  profile: { latency: { task: 10s, idle: 0s }, input_tokens_per_second: 100, tokens: { system: 0, per_message: 94 } }
architecture: { debate: { rounds: 1 } }
replications: 2
sweep: { agents: [1, 2, 4, 8, 12, 16, 24] }";

/// No stage has more than 6 tasks, so the curve bends sharply and then stays level.
const STAGES: &str = "
workload: { fork_join: { stages: 3, width: 6 } }
team: { profile: { latency: 'lognormal(mean=40s, cv=0.3)' } }
replications: 10
sweep: { agents: [1, 2, 3, 6, 8, 12, 24] }";

fn sweep(scenario: &str) -> Value {
    sweep_json(&format!("{scenario}\n{QUICK}"), "")
}

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap_or_else(|| panic!("{value} is not a number"))
}

/// Returns the verdict of `brooks check` on one assertion.
fn verdict_on(scenario: &str, assertion: &str) -> Value {
    let folder = TempDir::new().unwrap();
    let text = format!("{scenario}\n{QUICK}\ncheck: {{ max_replications: 10 }}\nassert: [{{ {assertion} }}]");
    std::fs::write(folder.path().join("job.yaml"), text).unwrap();
    let ran = run(&folder, "check job.yaml -t 1 --format json");
    let report: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{}", ran.stderr));
    report["asserts"][0]["verdict"].clone()
}

#[test]
fn curve_that_levels_off_has_no_kappa_and_is_not_predicted_to_fall() {
    let sweep = sweep(STAGES);
    let curve = &sweep["laws"][0];
    for field in ["kappa", "kappa_low", "kappa_high"] {
        assert!(number(&curve[field]).abs() < 1e-12, "{field}: {curve}");
    }

    let last_fitted = number(&sweep["rows"][5]["speedup.mean"]);
    assert!(number(&sweep["rows"][6]["gunther_predicted"]) >= last_fitted, "{curve}");
}

#[test]
fn work_that_outgrows_the_team_shows_kappa_before_the_peak() {
    let curve = &sweep(DEBATE)["laws"][0];

    assert!((number(&curve["kappa"]) / 0.000_94 - 1.0).abs() < 0.01, "{curve}");
    assert!(curve["peak"].is_null(), "{curve}");
    assert_eq!(verdict_on(DEBATE, "kappa: { at_most: 0.0002 }"), "violated");
}

#[test]
fn assertion_on_kappa_holds_without_overhead_and_is_inconclusive_where_one_may_be_hidden() {
    let pool = "
workload: { tasks: 128 }
team: { profile: { latency: { task: 'lognormal(mean=12s, cv=0.4)', idle: 0s } } }
sweep: { agents: [1, 2, 4, 8, 16] }";
    assert_eq!(verdict_on(pool, "kappa: { at_most: 0.000001 }"), "holds");

    let retries = pool.replace("idle: 0s }", "idle: 0s }, conflict_probability: 0.03");
    let on_contended_server = format!("{retries}\nservers: [{{ contention: 0.05 }}]");
    assert_eq!(verdict_on(&on_contended_server, "kappa: { at_most: 0.000001 }"), "inconclusive");
}

#[test]
fn hierarchy_without_overheads_is_predicted_from_its_workers() {
    // These teams have 1, 2, 2, 4 and 12 workers, in equal groups.
    let hierarchy = "
workload: { tasks: 144 }
team: { profile: { latency: { task: 10s, idle: 0s } } }
architecture: hierarchical
replications: 2
sweep: { agents: [2, 3, 4, 7, 16] }";
    let curve = &sweep(hierarchy)["laws"][0];

    assert!(number(&curve["gunther_error"]).abs() < 0.001, "{curve}");
}

#[test]
fn groups_of_curves_hold_the_medians_of_their_curves() {
    let sweep = sweep(&DEBATE.replace("sweep: {", "sweep: { team.profile.tokens.per_message: [0, 94, 375],"));
    let group = &sweep["summary"]["law_groups"][0];

    assert_eq!([&group["scaling"], &group["bound"]], ["fixed", "serial_share"]);
    assert_eq!([&group["curves"], &group["falling"]], [3, 1]);
    // 24 agents take 40 + 40 + 23 x 0.94 seconds, of which Amdahl's law needs 80.
    assert!((number(&group["share_of_law"]) - 80.0 / 101.62).abs() < 0.001, "{group}");
    assert_eq!(group["share_of_law"], sweep["laws"][1]["share_of_law"]);
    assert_eq!(group["gunther_predicts"], true);
}

#[test]
fn follows_takes_a_name_or_a_list() {
    for (laws, verdict) in [("gunther", "holds"), ("[amdahl, limit]", "violated"), ("{ one_of: gunther }", "holds")] {
        assert_eq!(verdict_on(DEBATE, &format!("follows: {laws}")), verdict, "{laws}");
    }
}

#[test]
fn note_names_a_rounding_of_the_parallel_fraction_that_moves_the_law() {
    let job = "workload: { amdahl: { tasks: 120, parallel_fraction: 0.99, free: after } }\nreplications: 1";
    let note_on = |options: &str| {
        let sweep = sweep_json(&format!("{job}\n{QUICK}"), options);
        let notes = sweep["notes"].as_array().cloned().unwrap_or_default();
        notes.into_iter().find(|note| note["key"] == "workload.amdahl.parallel_fraction")
    };

    let note = note_on("-n 1,100").expect("a note").to_string();
    assert!(note.contains("119 of 120") && note.contains("50.3x") && note.contains("54.8x"), "{note}");
    assert_eq!(note_on("-n 1,4"), None);
    assert_eq!(note_on("-n 1,100 --set workload.amdahl.tasks=100"), None);
}
