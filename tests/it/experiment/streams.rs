//! Teams that cannot keep up with a stream, and streams that are too short.

use serde_json::{Value, json};

use crate::support::binary::{Ran, brooks};
use crate::support::worlds::sample;

/// An M/M/c queue that keeps five agents busy.
const DESK: &str = "
workload: { stream: { tasks: 150, interarrival: 'exponential(mean=12s)' } }
team: { agents: 4, profile: { latency: 'exponential(mean=60s)' } }
architecture: { self_claim: { claims: at_decision } }
replications: 4
";

fn run(command: &str, options: &str) -> Ran {
    brooks(&format!("{command} - {options}")).stdin(DESK.as_bytes()).run()
}

fn text(command: &str, options: &str) -> String {
    run(command, options).done().replace('\n', " ")
}

fn loads(options: &str) -> Vec<(u64, f64)> {
    let json = run("sweep", &format!("{options} --set diagnosis.runs=0 --format json")).json();
    let entry = |it: &Value| {
        let row = &json["rows"][it["row"].as_u64().expect("a row") as usize];
        (row["agents"].as_u64().expect("a size"), it["load"].as_f64().expect("a load"))
    };
    json["answer"]["overloaded"].as_array().expect("a list").iter().map(entry).collect()
}

#[test]
fn slow_a_sweep_of_a_stream_marks_teams_at_or_above_full_load() {
    let found = loads("-n 2,4,5,6,12");
    assert_eq!(found.iter().map(|(agents, _)| *agents).collect::<Vec<_>>(), [2, 4, 5]);
    assert!(found.iter().all(|&(agents, load)| (load * agents as f64 / 5.0 - 1.0).abs() < 0.08), "{found:?}");
}

#[test]
fn slow_a_sweep_of_a_stream_detects_overload_from_any_bottleneck() {
    assert_eq!(loads("-n 40 --set servers=[{\"slots\":4}]").len(), 1);
    assert_eq!(loads("-n 6 --set team.profile.error_rate=0.3").len(), 1);
    // Long waits that do not grow are no overload.
    assert_eq!(loads(r#"-n 6 --set architecture={"dispatcher":{"to":"random"}}"#), []);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_an_overloaded_team_is_never_advised() {
    let answer = &run("sweep", "-n 2,3,4 --format json").json()["answer"];
    assert_eq!(answer["advised"], json!([]));
    assert_eq!(answer["overloaded"].as_array().map(Vec::len), Some(3), "{answer}");

    let screen = text("sweep", "-n 2,3,4");
    assert!(screen.starts_with("Overload: 4 agents") && screen.contains("No team keeps up"), "{screen}");
    assert!(screen.contains("! overloaded") && screen.contains("6 agents would keep up."), "{screen}");
    assert!(text("optimal", "-n 2,4,8 --objective cost").starts_with("Use 8 agents"));
    run("optimal", "-n 2,4").fails(2, "such as -n 6");
    assert!(text("run", "").contains("the queue grows without end"));
}

#[test]
fn slow_compare_gives_an_overloaded_team_no_time_and_no_size_that_is_still_too_small() {
    let screen = text("compare", "-n 2 -a self_claim,preassigned");
    assert!(screen.starts_with("Overload") && screen.contains(" overloaded "), "{screen}");
    assert!(!screen.contains("fastest") && !screen.contains("team.agents=3"), "{screen}");
}

#[test]
fn slow_the_search_for_enough_agents_ends_at_a_thousand() {
    // These arrivals keep 60,000 agents busy.
    let screen = text("run", "--set workload.stream.interarrival=1ms");
    assert!(screen.contains("Even 1000 agents would not keep up."), "{screen}");
}

#[test]
fn slow_a_sweep_says_when_more_agents_would_not_keep_up() {
    let screen = text("sweep", "-n 8 --set servers=[{\"slots\":4}]");
    assert!(screen.contains("agents would not keep up."), "{screen}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_sweep_warns_about_a_stream_only_if_it_is_short_and_busy() {
    let warning = "find an empty queue";
    assert!(text("sweep", "-n 6").contains(warning));
    for options in ["-n 12", "-n 6 --set workload.stream.tasks=2400"] {
        let screen = text("sweep", options);
        assert!(!screen.contains(warning) && !screen.contains("keep up"), "{screen}");
    }
}

#[test]
fn slow_the_forecast_never_advises_an_overloaded_team() {
    let advice = text("forecast", "--set sweep.agents=[4,8] --set diagnosis.runs=0 --set workload.stream.tasks=8");
    assert!(advice.starts_with("Use 8 agents") && advice.contains("overloaded"), "{advice}");
    run("forecast", "--set sweep.agents=[2,4]").fails(2, "agents would keep up");
}

#[test]
fn slow_a_sweep_does_not_favour_teams_that_a_changed_assumption_would_overload() {
    // Twice the load keeps ten agents busy.
    let screen = text("sweep", "-n 7,8");
    assert!(screen.contains("would overload all these teams"), "{screen}");
    assert!(text("sweep", "-n 8,14").contains("would call for a larger team"));
}

#[test]
fn slow_a_sweep_suggests_a_team_size_when_every_team_is_overloaded() {
    // A task every 8 s keeps 7.5 agents busy.
    let screen = text("sweep", "-n 4,6 --axis interarrival.mean=8s,30s --set diagnosis.runs=0");
    assert!(screen.contains("With interarrival mean 8s, 8 agents would keep up."), "{screen}");
}

#[test]
fn slow_a_sweep_suggests_a_smaller_team_when_a_large_team_thrashes() {
    let screen = text("sweep", "-n 60 --set slots=8 --set conflict_probability=0.03 --set diagnosis.runs=1");
    assert!(screen.contains(" 7 agents would keep up.") || screen.contains(" 8 agents would keep up."), "{screen}");
}

#[test]
fn rows_mark_the_same_overloads_as_the_answer_when_agents_may_crash() {
    let scenario = "workload: { stream: { tasks: 20, interarrival: 15s } }
team: { profile: { latency: 60s, recovery: never } }
sweep: { crash_rate: [0, 0.000001], agents: [2, 8] }
replications: 3";
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("s.yaml"), scenario).unwrap();
    let answer = brooks("sweep s.yaml --set diagnosis.runs=0 --format json").within(&folder).run().json();

    let marks: Vec<&Value> = answer["rows"].as_array().unwrap().iter().map(|row| &row["overloaded"]).collect();
    assert_eq!(marks, [true, false, true, false]);
    assert_eq!(answer["answer"]["overloaded"].as_array().unwrap().len(), 2);
}

#[test]
fn scaling_laws_are_not_tested_for_a_stream_of_tasks() {
    let json = run("sweep", "-n 10,12,16 --set diagnosis.runs=0 --format json").json();
    assert_eq!(json["laws"][0]["amdahl"], "not tested");
    assert_eq!(json["summary"]["fixed"]["laws"][0].get("prediction"), Some(&serde_json::Value::Null));
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_a_sweep_of_over_10000_points_still_detects_overloaded_teams() {
    // Of 10,002 points only the last two finish in time, so only they take further runs. They need 2.5 agents.
    let latencies: Vec<String> = (1_000..6_000).chain([25]).map(|seconds| format!("{seconds}s")).collect();
    let scenario = format!(
        "workload: {{ stream: {{ tasks: 4, interarrival: 10s }} }}\nlimits: {{ time: 5m }}\ndiagnosis: {{ runs: 0 }}\n\
         replications: 1\nsweep: {{ agents: [1, 2], team.profile.latency: [{}] }}\n",
        latencies.join(", ")
    );
    let folder = tempfile::tempdir().expect("a folder");
    for command in sample(&["sweep - -o out"][..], &["sweep -", "sweep - -o out"]) {
        let screen = brooks(*command).stdin(scenario.as_bytes()).within(&folder).run().done().replace('\n', " ");
        assert!(screen.starts_with("No team keeps up with the arrivals"), "{screen}");
    }
    let table = std::fs::read_to_string(folder.path().join("out/points.csv")).expect("the table");
    let column = table.split(',').position(|name| name == "overload").expect("the column");
    let loads = table.lines().skip(1).filter_map(|line| line.split(',').nth(column)).filter(|cell| !cell.is_empty());
    let loads: Vec<f64> = loads.map(|cell| cell.parse().expect("a load")).collect();
    assert!(matches!(loads[..], [one, two] if (one - 2.5).abs() < 0.03 && (two - 1.25).abs() < 0.03), "{loads:?}");
}
