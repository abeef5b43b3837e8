//! `brooks import`, `replay` and `analyze` as a user and as a script meet them: output, exit codes, files.

use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks, path};
use crate::support::files::names;

const SELF_CLAIM: &str = "traces/self-claim.steps.jsonl";
const PREASSIGNED: &str = "traces/preassigned.steps.jsonl";

fn run(args: &[&str]) -> Ran {
    brooks(args).within(env!("CARGO_MANIFEST_DIR")).run()
}

/// Stdout of a command line that succeeds.
#[track_caller]
fn said(args: &[&str]) -> String {
    run(args).done()
}

#[track_caller]
fn json(args: &[&str]) -> Value {
    run(&[args, &["--format", "json"]].concat()).json()
}

#[track_caller]
fn fails(args: &[&str], code: i32, expected: &str) {
    let ran = run(args).fails(code, expected);
    assert!(ran.stdout.is_empty(), "{args:?}\n{}", ran.stdout);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_that_read_recordings_report_errors_with_exit_codes() {
    let folder = TempDir::new().expect("a folder");
    let out = path(&folder, "x.svg");
    fails(&["import", "auto", "/nonexistent"], 2, "/nonexistent");
    fails(&["import", "nosuch", "traces"], 2, "unknown importer; expected auto or one of recorder, claude-code");
    fails(&["import", "auto", "Cargo.toml"], 2, "unknown format");
    fails(&["import", "auto", "src/cli"], 2, "no recorded runs in this folder");
    fails(&["import", "auto", "-"], 2, "not read from stdin");
    fails(&["import", "auto", SELF_CLAIM, "-o", "x.txt"], 2, "ending in .steps.jsonl");
    fails(&["replay", SELF_CLAIM, "--architecture", "nosuch"], 2, "architecture: \"nosuch\" is not an allowed value");
    fails(&["replay", SELF_CLAIM, "--agents", "0"], 2, "agents: 0 is below 1");
    fails(&["replay", SELF_CLAIM, "--agents", "2", "--timeline", &out], 2, "show the recorded team");
    fails(&["replay", "traces", "--timeline", &out], 2, "take one run");
    fails(&["replay", SELF_CLAIM, "--trace-out", "x.txt"], 2, "the format is inferred from the file extension");
    fails(&["analyze", "traces", "--by", "nosuch"], 2, "no run has this label; expected one of agents, architecture");
    fails(&["analyze", "traces", "--by", "agents", "--baseline", "foo"], 2, "expected self, solo");
    fails(
        &["analyze", "traces", "--by", "agents", "--baseline", "agents=99"],
        2,
        "no run has this value; expected one of ",
    );
    fails(&["analyze", SELF_CLAIM, "--as", "paper"], 2, "no run has the label");
    assert!(names(folder.path()).is_empty(), "a command that fails leaves nothing behind");
}

#[test]
fn slow_the_commands_that_read_recordings_print_json_with_stable_keys() {
    let import = json(&["import", "auto", PREASSIGNED, SELF_CLAIM]);
    let keys = [
        "trace",
        "format",
        "llm_calls",
        "agents",
        "tool_calls",
        "duration_s",
        "input_tokens",
        "output_tokens",
        "max_concurrent_llm_calls",
        "files_written",
        "quality",
    ];
    assert_eq!(import["traces"].as_array().map(Vec::len), Some(2));
    for run in import["traces"].as_array().expect("a list") {
        assert!(keys.iter().all(|key| !run[key].is_null()), "{run}");
    }
    assert_eq!(import["skipped"], 0);
    let replay = json(&["replay", SELF_CLAIM]);
    for key in ["trace", "recorded_s", "replayed_s", "ape_percent", "counts_equal"] {
        assert!(!replay["runs"][0][key].is_null(), "{key}");
    }
    for key in ["runs", "median_ape_percent", "p95_ape_percent", "max_ape_percent", "counts_equal"] {
        assert!(!replay["summary"][key].is_null(), "{key}");
    }
    let analyze = json(&["analyze", PREASSIGNED, SELF_CLAIM, "--by", "architecture"]);
    for group in analyze["groups"].as_array().expect("a list") {
        assert!(["architecture", "runs", "completed", "wall_clock_s", "llm_calls"].iter().all(|k| !group[k].is_null()));
    }
    let what_if = json(&["replay", SELF_CLAIM, "--agents", "1,2"]);
    assert_eq!(what_if["rows"].as_array().map(Vec::len), Some(2));
    let assumptions = what_if["assumptions"].as_array().expect("a list");
    let text = said(&["replay", SELF_CLAIM, "--agents", "1,2", "-v"]);
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(assumptions.iter().all(|line| words.contains(line.as_str().expect("a text"))), "{text}");
    for document in [&import, &replay, &analyze, &what_if] {
        assert!(["schema_version", "brooks", "command"].iter().all(|key| !document[key].is_null()), "{document}");
    }
    let refused = run(&["import", "auto", "/dev/null", "--format", "json"]).exits(2);
    let told: Value = serde_json::from_str(&refused.stderr).expect("JSON");
    assert!(told["errors"].is_array(), "{told}");
}

#[test]
fn import_replay_and_analyze_agree_on_figures() {
    let import = json(&["import", "auto", SELF_CLAIM]);
    let replay = json(&["replay", SELF_CLAIM]);
    let analyze = json(&["analyze", SELF_CLAIM]);
    let run = &import["traces"][0];
    let group = &analyze["groups"][0];
    assert_eq!(run["duration_s"], replay["runs"][0]["recorded_s"]);
    assert_eq!(run["duration_s"], group["wall_clock_s"]["mean"]);
    assert_eq!(run["llm_calls"].as_f64(), group["llm_calls"]["mean"].as_f64());
    assert_eq!(run["llm_calls"], replay["runs"][0]["counts"]["llm_calls"]["replayed"]);
    let tokens = run["input_tokens"].as_f64().zip(run["output_tokens"].as_f64()).map(|(input, output)| input + output);
    assert_eq!(tokens, group["tokens"]["mean"].as_f64());
}

#[test]
fn commands_that_read_recordings_print_one_csv_row_per_run() {
    let csv = said(&["import", "auto", PREASSIGNED, SELF_CLAIM, "--format", "csv"]);
    assert!(csv.starts_with("trace,format,llm_calls,agents,"), "{csv}");
    assert_eq!(csv.lines().count(), 3);
    let csv = said(&["replay", PREASSIGNED, SELF_CLAIM, "--format", "csv"]);
    assert_eq!(csv.lines().next(), Some("trace,recorded_s,replayed_s,ape_percent,counts_equal,cost"));
    assert_eq!(csv.lines().count(), 3);
    let csv = said(&["analyze", PREASSIGNED, SELF_CLAIM, "--by", "architecture", "--format", "csv"]);
    assert!(csv.starts_with("architecture,runs,completed,wall_clock_s.mean,"), "{csv}");
    assert_eq!(csv.lines().count(), 3);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_commands_that_read_recordings_are_deterministic() {
    let folder = TempDir::new().expect("a folder");
    for args in [
        &["import", "auto", "traces"][..],
        &["replay", "traces"],
        &["replay", SELF_CLAIM, "--agents", "1..3", "--architecture", "self_claim,preassigned"],
        &["analyze", "traces"],
    ] {
        for format in ["json", "table", "csv", "markdown"].into_iter().take(crate::support::worlds::sample(1, 4)) {
            let args = [args, &["--format", format]].concat();
            assert_eq!(said(&args), said(&args), "{args:?}");
        }
    }
    for name in ["x.steps.jsonl", "x.trace.json", "x.otlp.jsonl"] {
        let out = path(&folder, name);
        let write = || {
            said(&["replay", SELF_CLAIM, "--trace-out", &out]);
            std::fs::read(&out).expect("it was written")
        };
        assert!(write() == write(), "{name}");
    }
}

#[test]
fn import_keeps_all_runs_in_combined_or_separate_files() {
    let folder = TempDir::new().expect("a folder");
    let packed = path(&folder, "all.steps.jsonl.zst");
    let plain = path(&folder, "all.steps.jsonl");
    let each = path(&folder, "each");
    // Both runs go by one name.
    let runs = path(&folder, "runs");
    std::fs::create_dir(&runs).expect("a folder");
    let parts = [PREASSIGNED, SELF_CLAIM].map(|source| {
        let mut header: Value = first_line(source);
        header["trace"] = "same".into();
        let text = std::fs::read_to_string(source).expect("it is there");
        let steps = text.split_once('\n').expect("steps").1;
        let name = Path::new(source).file_name().and_then(|name| name.to_str()).expect("a name");
        let text = format!("{header}\n{steps}");
        std::fs::write(Path::new(&runs).join(name), &text).expect("written");
        text
    });
    said(&["import", "auto", &runs, "-o", &packed]);
    said(&["import", "auto", &runs, "-o", &plain]);
    said(&["import", "auto", &runs, "-o", &each]);
    assert_eq!(names(Path::new(&each)), ["same-2.steps.jsonl", "same.steps.jsonl"]);
    let expected = json(&["import", "auto", &runs])["traces"].clone();
    assert_eq!(json(&["import", "auto", &packed])["traces"], expected);
    assert_eq!(json(&["import", "auto", &plain])["traces"], expected);
    let first = path(&folder, "each/same.steps.jsonl");
    assert_eq!(std::fs::read_to_string(first).expect("written"), parts[0]);
    assert_eq!(std::fs::read_to_string(&plain).expect("written"), parts.concat());
}

/// The header of a file of one run.
fn first_line(file: &str) -> Value {
    let text = std::fs::read_to_string(file).expect("it is there");
    serde_json::from_str(text.lines().next().expect("a header")).expect("JSON")
}

#[test]
fn analyze_command_warns_when_the_same_run_is_given_twice() {
    let output = run(&["analyze", SELF_CLAIM, "traces/preassigned.steps.jsonl"]);
    assert!(!output.stderr.contains("twice"));
    let folder = TempDir::new().expect("a folder");
    for name in ["a.steps.jsonl", "b.steps.jsonl"] {
        std::fs::copy(SELF_CLAIM, folder.path().join(name)).expect("copied");
    }
    let output = run(&["analyze", &folder.path().display().to_string()]);
    let twice = format!("note: {} occurs twice", first_line(SELF_CLAIM)["trace"].as_str().expect("a name"));
    assert!(output.stderr.contains(&twice), "{}", output.stderr);
}

#[test]
fn opentelemetry_export_round_trips() {
    let folder = TempDir::new().expect("a folder");
    let out = path(&folder, "r.otlp.jsonl");
    said(&["run", "hello", "--agents", "3", "--trace-out", &out]);
    let native = path(&folder, "r.steps.jsonl");
    said(&["run", "hello", "--agents", "3", "--trace-out", &native]);
    let spans = json(&["import", "auto", &out]);
    let steps = json(&["import", "auto", &native]);
    for key in
        ["format", "llm_calls", "agents", "duration_s", "input_tokens", "output_tokens", "max_concurrent_llm_calls"]
    {
        assert_eq!(spans["traces"][0][key], steps["traces"][0][key], "{key}");
    }
    let text = std::fs::read_to_string(&out).expect("written");
    for kind in ["LLM", "AGENT", "CHAIN"] {
        let attribute = format!(r#""key":"openinference.span.kind","value":{{"stringValue":"{kind}"}}"#);
        assert!(text.contains(&attribute), "{kind}");
    }
    assert_eq!(json(&["replay", &out])["runs"][0]["ape_percent"], 0.0);
}

#[test]
fn replay_does_not_count_wasted_steps_as_work() {
    let budget = json(&["replay", SELF_CLAIM])["runs"][0]["time_budget"]["work_s"].as_f64().expect("a number");
    let what_if = json(&["replay", SELF_CLAIM, "--agents", "1"]);
    let work = what_if["recorded"]["work_s"].as_f64().expect("a number");
    assert!((work - budget).abs() < 1e-3, "{work} s of work, {budget} s in the time budget");
    let text = said(&["replay", SELF_CLAIM, "--agents", "1"]);
    assert!(text.replace('\n', " ").contains("Simulated: self_claim in rounds, as recorded."), "{text}");
}

#[test]
fn import_skips_broken_files_only_with_skip_bad() {
    let folder = TempDir::new().expect("a folder");
    let bad = path(&folder, "bad.steps.jsonl");
    let good = std::fs::read_to_string(SELF_CLAIM).expect("it is there");
    let broken = good.lines().take(4).chain(["not JSON"]).collect::<Vec<_>>().join("\n");
    std::fs::write(&bad, broken).expect("written");
    fails(&["import", "auto", &bad, SELF_CLAIM], 2, "bad.steps.jsonl:5");
    let told = json(&["import", "auto", &bad, SELF_CLAIM, "--skip-bad"]);
    assert_eq!(told["traces"].as_array().map(Vec::len), Some(1));
    assert_eq!(told["skipped"], 1);
    assert!(told["problems"][0]["line"] == 5, "{}", told["problems"]);
}

#[test]
fn columns_flag_maps_table_columns_to_fields() {
    let folder = TempDir::new().expect("a folder");
    let file = path(&folder, "calls.csv");
    std::fs::write(&file, "who,from_ms,to_ms,prompt\nann,0,1500,10\nbo,500,2500,20\n").expect("written");
    let columns = "agent=who,start:ms=from_ms,end:ms=to_ms,input_tokens=prompt";
    let told = json(&["import", "table", &file, "--columns", columns]);
    let run = &told["traces"][0];
    assert_eq!((&run["agents"], &run["llm_calls"]), (&Value::from(2), &Value::from(2)));
    assert_eq!(run["duration_s"].as_f64(), Some(2.5));
    assert_eq!(run["input_tokens"], 30);
    fails(&["import", "table", &file, "--columns", "agent=nobody"], 2, "nobody");
    fails(&["import", "table", &file, "--columns", "nosuch=who"], 2, "unknown field");
}

#[test]
fn analyze_skips_significance_tests_for_few_runs() {
    let text = said(&["analyze", PREASSIGNED, SELF_CLAIM]);
    assert!(text.contains("no tests: there are too few runs") && !text.contains("Mann-Whitney"), "{text}");
    assert!(text.starts_with("no speedups: ") && text.contains("\n2 recorded runs, 2 completed\n"), "{text}");
    assert!(said(&["analyze", SELF_CLAIM]).contains("\none recorded run, completed\n"));
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn commands_that_read_recordings_process_every_run_of_the_paper_corpus() {
    let folder = crate::data("paper");
    let folder = folder.display().to_string();
    let import = json(&["import", "auto", &folder]);
    let replay = json(&["replay", &folder]);
    assert_eq!(import["traces"].as_array().map(Vec::len), Some(982));
    assert_eq!(replay["summary"]["counts_equal"], 982);
    let groups = json(&["analyze", &folder, "--by", "mode,n"]);
    let tests = groups["tests"].as_array().expect("a list");
    assert!(tests.iter().any(|test| test["over"] == "mode" && test["test"] == "Mann-Whitney"));
    assert_eq!(groups["groups"].as_array().map(Vec::len), Some(10));
}

#[test]
fn sweep_finds_a_recording_in_nested_folders() {
    let folder = TempDir::new().unwrap();
    let day = folder.path().join("2026/12/01");
    std::fs::create_dir_all(&day).unwrap();
    std::fs::write(folder.path().join(".DS_Store"), "").unwrap();
    std::fs::copy(Path::new(env!("CARGO_MANIFEST_DIR")).join("traces/research.steps.jsonl"), day.join("a.steps.jsonl"))
        .unwrap();
    let text = run(&["sweep", &folder.path().display().to_string()]).stdout;
    assert!(text.starts_with("Use a concurrency of 8: 11.5 s"), "{text}");
}
