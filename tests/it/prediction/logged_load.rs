//! Profiles that know the server and the load of their log, and the sweeps that go beyond that load.

use std::fmt::Write as _;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;
use crate::support::json::{assert_near, column, doubt, number};
use crate::support::notes::Notes;

const EPOCH: f64 = 1_772_442_000.0;
const SWEEP: &str = "sweep --tasks 120 --profile mine.yaml -r 4 -t 1 --set diagnosis.runs=0";

/// Returns a log of 60 calls, which take 2 s on average when alone. They are sent in bursts of four, and run either one
/// at a time or side by side.
fn bursts(model: &str, has_one_slot: bool) -> String {
    let mut text = "start,end,model,input_tokens,output_tokens\n".to_owned();
    for burst in 0..15_u32 {
        let period = if has_one_slot { 9.0 } else { 2.5 };
        let sent = EPOCH + period * f64::from(burst);
        let mut free_at = sent;
        for place in 0..4 {
            let output = 90 + 5 * ((burst + place) % 5);
            let seconds = f64::from(output) / 50.0;
            let start = if has_one_slot { free_at } else { sent };
            free_at = start + seconds;
            writeln!(text, "{sent:.3},{free_at:.3},{model},500,{output}").unwrap();
        }
    }
    text
}

fn run(folder: &TempDir, line: &str) -> Ran {
    brooks(line).within(folder).run()
}

/// Returns a folder with a log and its profile, and what `calibrate` has reported.
fn learned(log: &str) -> (TempDir, Value) {
    let folder = project(&[("calls.csv", log)]);
    let report = run(&folder, "calibrate calls.csv -o mine.yaml --format json").json();
    (folder, report)
}

fn sweep(folder: &TempDir, options: &str) -> Value {
    run(folder, &format!("{SWEEP} {options} --format json")).json()
}

fn words(ran: Ran) -> String {
    ran.done().split_whitespace().collect::<Vec<_>>().join(" ")
}

fn marks(sweep: &Value) -> Value {
    sweep["rows"].as_array().unwrap().iter().map(|row| row["extrapolated"].clone()).collect()
}

#[test]
fn calibrate_takes_the_queue_out_of_the_times_and_stores_the_server() {
    let (folder, report) = learned(&bursts("my-llama", true));
    assert_eq!(report["server"]["slots"], 1);
    assert_near(&report["latency"]["mean_s"], 2.0, 0.01);
    assert_near(&report["latency"]["recorded_mean_s"], 5.0, 0.01);

    let shared = sweep(&folder, "-n 1,16");
    assert_near(&shared["rows"][1]["speedup.mean"], 1.0, 0.02);
    assert_eq!(marks(&shared), json!([false, false]));

    let replaced = sweep(&folder, "-n 1,4 --set slots=2");
    assert_near(&replaced["rows"][1]["speedup.mean"], 2.0, 0.05);
    assert_eq!(marks(&replaced), json!([null, null]));
    assert_near(&sweep(&folder, "-n 1,4 --set servers=[]")["rows"][1]["speedup.mean"], 4.0, 0.1);
}

#[test]
fn a_profiles_server_takes_only_the_calls_of_its_own_agents() {
    let scenario = "\
workload: { tasks: 120 }
team:
  profile: { name: hosted, latency: 2s }
  members: [{ count: 4, profile: local.yaml }]
";
    let folder = project(&[("job.yaml", scenario), ("local.yaml", "latency: 2s\nserver: { slots: 1 }\n")]);
    let answer = run(&folder, "sweep job.yaml -n 4,6 -r 1 --set diagnosis.runs=0 --format json").json();
    assert_near(&answer["rows"][0]["makespan_s.mean"], 240.0, 1e-6);
    assert_near(&answer["rows"][1]["makespan_s.mean"], 82.0, 0.08);
}

#[test]
fn a_hosted_model_keeps_its_times_and_a_stated_server_gets_a_note() {
    let (folder, report) = learned(&bursts("gpt-4o-mini", true));
    assert!(report["server"].is_null());
    assert_near(&report["latency"]["mean_s"], 5.0, 0.01);
    Notes::from_json(&sweep(&folder, "-n 4 --set slots=1")).assert_has("waits-counted-twice", &["sweep LOG"]);
}

#[test]
fn teams_beyond_the_logged_load_are_marked_in_every_format() {
    let (folder, report) = learned(&bursts("my-llama", false));
    assert_eq!((&report["server"], &report["log"]["concurrency"]), (&Value::Null, &json!(4)));
    assert_eq!(marks(&sweep(&folder, "-n 1,4,16")), json!([false, false, true]));

    let screen = words(run(&folder, &format!("{SWEEP} -n 1,4,16")));
    for part in ["over 4 calls at once", "that 16 do not slow", "With 4 agents", "beyond the log", "fewer than 4"] {
        assert!(screen.contains(part), "{part}: {screen}");
    }
    let grouped = words(run(&folder, &format!("{SWEEP} -n 1,4,16 --error-rate 0,0.1")));
    assert!(grouped.contains("beyond the log"), "{grouped}");
    let covered = words(run(&folder, &format!("{SWEEP} -n 4")));
    assert!(!covered.contains("the log"), "{covered}");

    run(&folder, &format!("{SWEEP} -n 1,4,16 -o out --html page.html")).exits(0);
    let table = std::fs::read_to_string(folder.path().join("out/sweep.csv")).unwrap();
    let from_end = table.lines().next().unwrap().rsplit(',').position(|title| title == "extrapolated").unwrap();
    let cells: Vec<&str> = table.lines().map(|line| line.rsplit(',').nth(from_end).unwrap()).collect();
    assert_eq!(cells, ["extrapolated", "false", "false", "true"]);
    assert!(words(run(&folder, "report out")).contains("beyond the log"));
    let page = std::fs::read_to_string(folder.path().join("page.html")).unwrap();
    assert!(page.contains("\"beyond\":[2]") && page.contains("mark pale"));
}

#[test]
fn a_team_that_beats_the_best_minute_of_a_refused_log_gets_a_note() {
    let mut log = "start,duration_s,model,input_tokens,output_tokens,status\n".to_owned();
    for call in 0..60_u32 {
        let cells = if call % 2 == 0 { "2,gpt-4o-mini,500,100,ok" } else { "0.05,gpt-4o-mini,,,rate_limited" };
        writeln!(log, "{},{cells}", EPOCH + 3.0 * f64::from(call)).unwrap();
    }
    let (folder, report) = learned(&log);
    assert_eq!((&report["failed_calls"], &report["log"]["best_minute"]), (&json!(30), &json!(10)));
    Notes::from_json(&sweep(&folder, "-n 1,8")).assert_has("best-minute", &["10 answers", "12m 00s"]);
}

/// Returns the log of 40 requests. Each has two calls of 1 s, with a tool of 3 s between them.
fn application() -> String {
    let mut text = "request_id,start,end,model,tool,input_tokens,output_tokens\n".to_owned();
    for request in 0..40_u32 {
        let begin = EPOCH + 8.0 * f64::from(request);
        let steps = [(0.0, 1.0, "gpt-4o-mini,,200,20"), (1.0, 4.0, ",weather,,"), (4.0, 5.0, "gpt-4o-mini,,300,50")];
        for (start, end, cells) in steps {
            writeln!(text, "q{request},{},{},{cells}", begin + start, begin + end).unwrap();
        }
    }
    text
}

#[test]
fn a_task_of_an_application_with_tools_is_a_request() {
    let (folder, report) = learned(&application());
    assert_eq!((&report["requests"], &report["calls"]), (&json!(40), &json!(80)));
    assert_near(&report["log"]["calls_per_task"], 2.0, 1e-9);

    let answer = sweep(&folder, "-n 1,8 --set requests_per_minute=500");
    assert_eq!(column(&answer, "makespan_s.mean"), [600.0, 75.0]);
    assert_eq!(column(&answer, "input_tokens.mean"), [60_000.0; 2]);
    assert_eq!(column(&answer, "output_tokens.mean"), [8_400.0; 2]);
    Notes::from_json(&answer).assert_has("calls-per-task", &["sweep RECORDING"]);
}

#[test]
fn the_report_on_an_application_has_every_key_of_the_report_on_a_tool_loop() {
    let (folder, report) = learned(&application());
    let former = run(&folder, "calibrate calls.csv -o loop.yaml --method tool-loop --format json").json();
    for key in former.as_object().unwrap().keys() {
        assert!(report.get(key).is_some(), "{key}");
    }
    assert_eq!(report["scenario"], "mine");
}

#[test]
fn the_load_of_a_log_is_not_tested_as_an_assumption() {
    let (folder, _) = learned(&application());
    let sweep = run(&folder, "sweep --tasks 8 --profile mine.yaml -n 1,4 -r 4 --format json").json();
    let tested = sweep["answer"]["tested_assumptions"].to_string();
    assert!(tested.contains("team.profile.latency.task") && !tested.contains(".log."), "{tested}");
}

#[test]
fn the_method_chooses_single_calls_or_a_tool_loop_for_an_application() {
    let folder = project(&[("calls.csv", &application()), ("flat.csv", &bursts("my-llama", false))]);
    let single = run(&folder, "calibrate calls.csv -o mine.yaml --method parametric --format json").json();
    assert_near(&single["latency"]["mean_s"], 1.0, 1e-9);

    run(&folder, "calibrate calls.csv -o mine.yaml --method tool-loop").exits(0);
    assert!(std::fs::read_to_string(folder.path().join("mine.yaml")).unwrap().contains("tool_loop:"));
    run(&folder, "calibrate flat.csv -o mine.yaml --method tool-loop").fails(2, "no recording uses tools");
}

#[test]
fn the_output_of_a_profile_does_not_grow_with_the_task_size() {
    let folder = project(&[
        ("job.yaml", "workload: { tasks: 10, size: 800 tokens }\nteam: { profile: mine.yaml }\n"),
        ("mine.yaml", "tokens: { output: 250 }\n"),
        ("old.yaml", "tokens: { verbosity: 2.5 }\n"),
    ]);
    let line = "sweep job.yaml -n 1 -r 1 --set diagnosis.runs=0 --format json";
    let output = |answer: &Value| number(&answer["rows"][0]["output_tokens.mean"]).round() as u32;

    assert_eq!(output(&run(&folder, line).json()), 2_500);
    assert_eq!(output(&run(&folder, &format!("{line} --set verbosity=0.5")).json()), 4_000);
    let old = run(&folder, &format!("{line} --set team.profile=old.yaml")).json();
    assert_eq!(output(&old), 20_000);
    Notes::from_json(&old).assert_has("meaning", &["tokens.verbosity", "tokens.output"]);

    run(&folder, "sweep --tasks 4 --set tokens.output=5 --set verbosity=2").fails(2, "both set the output");
}

#[test]
fn a_sweep_shows_no_tokens_for_a_profile_without_any_and_notes_a_lost_spread() {
    let folder = project(&[("mine.yaml", "latency: \"lognormal(mean=20s, cv=0.8)\"\n")]);
    let screen = words(run(&folder, &format!("{SWEEP} -n 1,4")));
    assert!(!screen.contains("tokens"), "{screen}");
    Notes::from_json(&sweep(&folder, "-n 4 --latency 45s")).assert_has("lost-spread", &["latency.mean"]);
}

#[test]
fn calls_without_a_list_price_cost_what_the_log_states() {
    let rows = "house-model,2,400,100,0.002\n".repeat(30);
    let (folder, _) = learned(&format!("model,latency_s,input_tokens,output_tokens,cost_usd\n{rows}"));
    assert_near(&sweep(&folder, "-n 1")["rows"][0]["cost.mean"], 0.24, 1e-6);
}

#[test]
fn a_lone_duration_keeps_the_unit_in_its_name_and_needs_no_model() {
    for log in [
        "model,latency_ms,input_tokens,output_tokens\nm,41,10,2\nm,43,12,3\n",
        "latency_ms,input_tokens,output_tokens\n41,10,2\n43,12,3\n",
    ] {
        let (_, report) = learned(log);
        assert_near(&report["latency"]["mean_s"], 0.042, 1e-9);
        assert!(report["log"]["concurrency"].is_null(), "{report}");
    }

    let log = "inter_token_latency_s,input_tokens,output_tokens\n0.03,10,200\n0.04,12,300\n";
    let refused = run(&project(&[("calls.csv", log)]), "calibrate calls.csv -o mine.yaml").exits(2);
    assert!(!refused.stderr.contains("=inter_token"), "{}", refused.stderr);
}

#[test]
fn a_status_is_a_failure_if_it_contains_a_word_for_one() {
    let failures = ["RateLimitError", "rate-limited", "HTTP 429", "APIError", "throttled", "read_timed_out"];
    let successes = ["ok", "no_error", "done", "cached", "ok"];
    let mut log = "start,duration_s,model,status\n".to_owned();
    for (index, status) in failures.iter().chain(&successes).enumerate() {
        writeln!(log, "{},2,m,{status}", EPOCH + 5.0 * index as f64).unwrap();
    }

    let (_, report) = learned(&log);
    assert_eq!(report["failed_calls"], failures.len());

    let folder = project(&[("calls.csv", &log.replace("done", "runtime_done"))]);
    brooks("replay calls.csv").within(&folder).run().fails(2, "unknown values: runtime_done (1 row);");
}

#[test]
fn a_sweep_of_calls_without_requests_or_agents_says_that_their_order_is_a_guess() {
    let folder = project(&[("flat.csv", &bursts("gpt-4o-mini", false)), ("app.csv", &application())]);
    let line = "-n 1,2 -r 2 --set diagnosis.runs=0";
    let flat = run(&folder, &format!("sweep flat.csv {line} --format json")).json();
    assert!(doubt(&flat, "guessed_order")["text"].as_str().unwrap().contains("brooks calibrate"));
    assert!(words(run(&folder, &format!("sweep flat.csv {line}"))).contains("order is a guess"));
    assert!(!words(run(&folder, &format!("sweep app.csv {line}"))).contains("order is a guess"));
}

#[test]
fn an_unused_column_that_may_mark_failures_is_named() {
    let log =
        "start,end,model,a,b,c,d,e,f,g,h,i,upstream_error_kind\n0,2,m,1,1,1,1,1,1,1,1,1,\n3,5,m,1,1,1,1,1,1,1,1,1,x\n";
    run(&project(&[("calls.csv", log)]), "replay calls.csv").fails(2, "error=upstream_error_kind");
}

#[test]
fn replay_says_once_that_a_log_has_no_requests_and_json_keeps_the_codes() {
    let folder = project(&[("calls.csv", include_str!("../../../docs/guide/examples/calls.csv"))]);
    let screen = run(&folder, "replay calls.csv").exits(0);
    assert!(!screen.stderr.contains("no column"), "{}", screen.stderr);
    assert_eq!(screen.stdout.matches("--columns run=").count(), 1);

    let notes = Notes::from_json(&run(&folder, "replay calls.csv --format json").json());
    notes.assert_warns("one-request-assumed", &[]);
    notes.assert_has("unknown-agents", &[]);
}

#[test]
fn sweep_says_once_that_a_log_has_no_requests_and_other_outputs_keep_the_warning() {
    let folder = project(&[("calls.csv", include_str!("../../../docs/guide/examples/calls.csv"))]);
    let line = "sweep calls.csv -n 1,2 -r 2 --set diagnosis.runs=0";
    let screen = run(&folder, line).exits(0);
    assert!(!screen.stderr.contains("no column"), "{}", screen.stderr);
    assert_eq!(screen.stdout.matches("run=NAME").count(), 1);

    for option in ["--format csv", "--dry-run"] {
        assert!(run(&folder, &format!("{line} {option}")).exits(0).stderr.contains("run=NAME"), "{option}");
    }
    let notes = Notes::from_json(&run(&folder, &format!("{line} --format json")).json());
    notes.assert_warns("one-request-assumed", &[]);
    notes.assert_has("unknown-agents", &[]);
}

#[test]
fn a_slowdown_without_tokens_gives_no_fitted_server() {
    let mut log = "request_id,start,end,model\n".to_owned();
    // Calls take 2 s alone, and 8 s in a burst of four, but the latter may just have had more to do.
    for call in 0..12_u32 {
        let (start, seconds) = if call < 4 { (3 * call, 2) } else { (20 + call / 4 * 10, 8) };
        writeln!(log, "r{call},{},{},my-llama", EPOCH + f64::from(start), EPOCH + f64::from(start + seconds)).unwrap();
    }
    let (folder, report) = learned(&log);
    assert!(report["server"].is_null(), "{report}");

    let answer = run(&folder, "sweep calls.csv -n 1 -r 2 --set diagnosis.runs=0 --format json").json();
    assert!(answer["servers"].as_array().unwrap().iter().all(|server| server["basis"] != "fitted"), "{answer}");
}
