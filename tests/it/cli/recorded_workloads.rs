//! Recorded runs in the place of a scenario: `sweep LOG` and `replay --save`.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::numbers::assert_near;

const SESSION: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/annex/session");
const TEAM: &[u8] =
    b"workload: { amdahl: { tasks: 120, parallel_fraction: 1 } }\nteam: { agents: 3, profile: { latency: 8s } }";

fn figure(sweep: &Value, row: usize, metric: &str) -> f64 {
    sweep["rows"][row][format!("{metric}.mean")].as_f64().expect("a mean")
}

/// Returns a folder with the recording `team.steps.jsonl` of three agents that take 320 s.
fn recorded_team() -> TempDir {
    let folder = TempDir::new().expect("a folder");
    brooks("run - --trace-out team.steps.jsonl").within(&folder).stdin(TEAM).run().done();
    folder
}

#[test]
fn sweep_with_one_agent_reproduces_session_time_and_cost() {
    let recorded = brooks(&["replay", SESSION, "--format", "json"]).run().json();
    let sweep = brooks(&["sweep", SESSION, "-n", "1", "--format", "json"]).run().json();
    assert_near(figure(&sweep, 0, "cost"), recorded["runs"][0]["cost"].as_f64().expect("a cost"), 0.03);
    // The session lasts 347 s, of which it waits 64 s for a person.
    assert_near(figure(&sweep, 0, "makespan_s"), 283.0, 0.03);
}

#[test]
fn sweep_of_recording_slows_down_with_higher_error_rate() {
    let line = ["sweep", SESSION, "-n", "1", "--axis", "team.profile.error_rate=0,0.5", "--format", "json"];
    let sweep = brooks(&line).run().json();
    assert!(figure(&sweep, 1, "makespan_s") > 1.3 * figure(&sweep, 0, "makespan_s"), "{sweep}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn saved_scenario_gives_the_same_sweep_as_its_recording() {
    let folder = recorded_team();
    let board = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/annex/board.steps.jsonl");
    std::fs::create_dir(folder.path().join("saved")).expect("a folder");
    for log in [SESSION, board, "team.steps.jsonl"] {
        let run = |line: &[&str]| brooks(line).within(&folder).run();
        run(&["replay", log, "-n", "1,2", "--set", "replications=5", "--save", "saved/my job.yaml"]).done();
        let saved = run(&["sweep", "saved/my job.yaml", "--format", "json"]).json();
        let direct = run(&["sweep", log, "-n", "1,2", "-r", "5", "--format", "json"]).json();
        let digests =
            |sweep: &Value| [0, 1].map(|row| sweep["rows"][row]["digest"].as_str().expect("a digest").to_owned());
        assert_eq!(digests(&saved), digests(&direct), "{log}");
    }
}

#[test]
fn slow_passing_the_recorded_architecture_explicitly_gives_same_makespan() {
    let folder = TempDir::new().expect("a folder");
    let scenario = b"workload: { amdahl: { tasks: 6, parallel_fraction: 1 } }\n\
        team: { agents: 2, profile: { latency: 8s } }\narchitecture: { self_claim: { claims: at_commit } }";
    brooks("run - --trace-out run.steps.jsonl").within(&folder).stdin(scenario).run().done();
    for command in ["sweep", "replay"] {
        let [plain, named] = ["", "-a self_claim"].map(|more| {
            let line = format!("{command} run.steps.jsonl -n 2 {more} --format json");
            figure(&brooks(&line).within(&folder).run().json(), 0, "makespan_s")
        });
        assert_near(named, plain, 0.0);
    }
}

#[test]
fn tool_loop_profile_preserves_task_times_of_recorded_workload() {
    let folder = recorded_team();
    let scenario = b"workload: { trace: team.steps.jsonl }\nteam: { profile: coding-agent }\nreplications: 20";
    let sweep = brooks("sweep - -n 1 --format json").within(&folder).stdin(scenario).run().json();
    assert_near(figure(&sweep, 0, "makespan_s"), 960.0, 0.1);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_select_one_run_from_multi_run_recording() {
    let folder = recorded_team();
    let short = b"workload: { chain: { tasks: 2 } }\nteam: { profile: { latency: 8s } }";
    brooks("run - --trace-out short.steps.jsonl").within(&folder).stdin(short).run().done();
    let read = |name: &str| std::fs::read(folder.path().join(name)).expect("it was written");
    let both = [read("short.steps.jsonl"), read("team.steps.jsonl")].concat();
    std::fs::write(folder.path().join("both.steps.jsonl"), both).expect("it can be written");
    let run = |name: &str| brooks(&format!("sweep {name} -n 1 -r 2 --format json")).within(&folder).run();
    let longest = run("both.steps.jsonl");
    assert!(longest.stderr.contains("using run 2 of 2"), "{}", longest.stderr);
    assert_near(figure(&longest.json(), 0, "makespan_s"), 960.0, 0.1);
    assert!(figure(&run("both.steps.jsonl#1").json(), 0, "makespan_s") < 60.0);
    run("both.steps.jsonl#3").fails(2, "has no run 3");
    let replay = |arguments: &str| brooks(&format!("replay {arguments}")).within(folder.path()).run();
    assert_eq!(replay("both.steps.jsonl#2 --format json").json()["runs"].as_array().map(Vec::len), Some(1));
    let both = replay("both.steps.jsonl --agents 1,2").done();
    assert!(both.starts_with("Run 1 of 2: ") && both.contains("\n\nRun 2 of 2: "), "{both}");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn slow_a_sweep_reproduces_the_time_and_cost_of_real_sessions() {
    let samples = crate::data("samples");
    for log in [
        "claude-code/entireio-cli/fc-64fce284b3-0/full.jsonl",
        "claude-code/marot-spotter/short.jsonl",
        "cline/ui_messages-a.json",
        "codex-rollout/2026/codex-0.144.5.jsonl",
        "opencode/session-a.json",
    ] {
        let run = |command: &str| brooks(&format!("{command} {log} -n 1 --format json")).within(&samples).run().json();
        let recorded = brooks(&["replay", log, "--format", "json"]).within(&samples).run().json();
        let sweep = run("sweep");
        let work = run("replay")["recorded"]["work_s"].as_f64().expect("a time");
        assert_near(figure(&sweep, 0, "cost"), recorded["runs"][0]["cost"].as_f64().expect("a cost"), 0.05);
        assert_near(figure(&sweep, 0, "makespan_s"), work, 0.05);
    }
}
