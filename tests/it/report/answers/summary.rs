//! The summary of a sweep: best teams by conditions, and the laws as predictions.

use serde_json::Value;
use tempfile::TempDir;

use super::number;
use crate::support::binary::{brooks, sweep_json};

/// Twelve serial and 108 free tasks of equal length, so that the laws are exact for every size that divides 108.
const EXACT: &str = "workload: {amdahl: {tasks: 120, parallel_fraction: 0.9, free: after}}
team: {profile: {latency: {task: 10s, idle: 0s}}}
architecture: self_claim
replications: 1
";

fn summary(scenario: &str, options: &str) -> Value {
    sweep_json(scenario, options)["summary"].take()
}

fn last(list: &Value) -> &Value {
    list.as_array().and_then(|list| list.last()).expect("a list with entries")
}

#[test]
fn sweep_summary_confirms_all_three_laws_on_exact_curves() {
    let summary = summary(EXACT, "-n 1,2,3,4,6,12 --axis scaling=fixed,scaled");
    for (work, law, speedup) in [("fixed", "amdahl", 1.0 / (0.1 + 0.9 / 12.0)), ("scaled", "gustafson", 10.9)] {
        let row = &summary[work]["laws"][0];
        assert_eq!((row["law"].as_str(), row["shapes"][law].as_u64()), (Some(law), Some(1)), "{row}");
        assert!((number(&last(&row["sizes"])["predicted"]["median"]) - speedup).abs() < 1e-9, "{row}");
        assert!(number(&row["prediction"]["error"]["max"]) < 1e-6 && row["largest_loss"].is_null(), "{row}");
        assert_eq!(row["gunther_fitted_up_to"], 6);
    }
    assert!(number(&summary["fixed"]["laws"][0]["gunther"]["error"]["max"]) < 1e-3);
    // All scaled teams take the same time, so a ranking by time would advise one agent.
    assert_eq!(summary["scaled"]["best"][0]["agents_most"], 12);
}

#[test]
fn scaling_law_prediction_does_not_count_the_lead_as_a_worker() {
    let summary = summary(EXACT, "-n 1,2,3,4,5,7,13 -a lead_dynamic --axis scaling=fixed,scaled");
    let row = &summary["fixed"]["laws"][0];
    assert_eq!(row["shapes"]["amdahl"], 1, "{row}");
    assert!(number(&row["prediction"]["error"]["max"]) < 0.01, "{row}");
    // 13 times 108 free tasks on 12 workers take 117 steps, after 12 serial ones.
    let predicted = number(&last(&summary["scaled"]["laws"][0]["sizes"])["predicted"]["median"]);
    assert!((predicted - (12.0 + 13.0 * 108.0) / (12.0 + 117.0)).abs() < 1e-9, "{predicted}");
}

#[test]
fn summary_losses_add_up_to_gap_between_law_and_measurement() {
    for (options, cause) in [
        ("--set team.profile.conflict_probability=0.1", "conflicts"),
        ("-a debate --set team.profile.latency.idle=20s", "coordination"),
        ("--set resources.tests.capacity=1 --set resources.tests.service=4s", "queues"),
    ] {
        let summary = summary(EXACT, &format!("-n 1,4,12 -r 3 {options}"));
        let row = &summary["fixed"]["laws"][0];
        assert_eq!(row["largest_loss"], cause, "{row}");
        let size = last(&row["sizes"]);
        let lost: f64 = size["lost"].as_object().expect("losses").values().map(number).sum();
        let gap = number(&size["predicted"]["median"]) - number(&size["measured"]["median"]);
        assert!((lost - gap).abs() < 1e-9, "{size}");
    }
}

#[test]
fn summary_blames_conflicts_even_if_the_baseline_team_also_has_some() {
    let scenario = "workload: { time: 5m, tasks: [{ id: a }, { id: b, depends_on: [a], writes: [x] }, \
                    { id: c, depends_on: [a], writes: [x, y] }, { id: d, depends_on: [a] }] }\n\
                    team: { profile: coding-agent }\narchitecture: worktrees";
    let summary = summary(scenario, "-n 1..3 -r 40 --axis team.profile.conflict_probability=0,0.9");
    assert_eq!(summary["fixed"]["laws"][1]["largest_loss"], "conflicts", "{summary}");
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn summary_of_a_large_sweep_is_saved_unchanged() {
    let folder = TempDir::new().expect("a folder");
    let axes = "-n 1,2,4 -a self_claim,preassigned --set workload.amdahl.tasks=20 --axis team.profile.error_rate=0,0.01 \
        --axis team.profile.conflict_probability=0,0.1,0.5 --axis team.profile.latency.task=10s,20s,30s";
    let text = brooks(&format!("sweep - {axes} -o out")).stdin(EXACT.as_bytes()).within(&folder).run().done();
    for part in ["conflict probability", "with 20s tasks", "108 combinations"] {
        assert!(text.replace('\n', " ").contains(part), "{part}: {text}");
    }
    assert!(text.starts_with("Use "), "{text}");
    let saved = brooks("report out --format json").within(&folder).run().json();
    assert_eq!(saved["summary"], summary(EXACT, axes));
    let chart = std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("a chart");
    assert!(chart.contains(">Amdahl's law 3.1x<") && chart.contains("preassigned"), "{chart}");
}

#[test]
fn sweep_summary_pools_sampled_conditions_into_ranges() {
    let axes = "-n 1..6 --set workload.amdahl.tasks=20 --axis team.profile.conflict_probability=0..0.9 --design lhs:90";
    let summary = summary(EXACT, axes);
    assert_eq!((&summary["sampled"], &summary["fixed"]["conditions"]), (&true.into(), &3.into()), "{summary}");
    let effect = &summary["fixed"]["effects"][0];
    assert!(number(&effect["from"]["mean"]) > number(&effect["to"]["mean"]), "{effect}");
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_sweep_of_over_10000_points_still_gets_a_summary_and_an_html_page() {
    let folder = TempDir::new().expect("a folder");
    let line =
        "sweep - -n 1..4 --set workload.amdahl.tasks=4 --axis team.profile.tokens.system=1..2501 --html page.html";
    let text = brooks(line).stdin(EXACT.as_bytes()).within(&folder).run().done();
    assert!(
        text.starts_with("Use ") && text.contains("10,004 combinations") && text.contains("8 of 2,501 values"),
        "{text}"
    );
    assert!(
        std::fs::read_to_string(folder.path().join("page.html"))
            .expect("a page")
            .contains("holds 10,000 of 10,004 points")
    );
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn slow_the_teams_scenario_of_version_0_4_shows_all_three_scaling_laws() {
    let line = "sweep teams-0.4 -r 3 --axis team.profile.error_rate=0 --axis team.profile.conflict_probability=0 --set diagnosis.runs=0 --format json";
    let summary = brooks(line).run().json()["summary"].take();
    for (work, architecture, shape) in
        [("fixed", 0, "amdahl"), ("fixed", 3, "gunther_peak"), ("scaled", 1, "gustafson")]
    {
        assert!(summary[work]["laws"][architecture]["shapes"][shape].is_u64(), "{shape}: {}", summary[work]["laws"]);
    }
}
