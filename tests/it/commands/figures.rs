//! Calls, failed calls, tokens, cost and time mean the same in every command and format, and are null if unknown.

use std::fmt::Write;
use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::json::{assert_near, number};

const START: f64 = 1_790_000_000.0;

struct Folder(TempDir);

impl Folder {
    fn with(name: &str, text: &str) -> Folder {
        let folder = TempDir::new().unwrap();
        fs::write(folder.path().join(name), text).unwrap();
        Folder(folder)
    }

    fn json(&self, line: &str) -> Value {
        brooks(&format!("{line} --format json")).within(&self.0).run().json()
    }

    /// Returns the messages and the screen, with single spaces between their words.
    fn screen(&self, line: &str) -> String {
        let ran = brooks(line).within(&self.0).run().exits(0);
        ran.stderr.split_whitespace().chain(ran.stdout.split_whitespace()).collect::<Vec<_>>().join(" ")
    }

    /// Returns the calls, failed calls, input tokens and output tokens of a file, by each command that reads it.
    fn counts_of_readers(&self, file: &str) -> [[f64; 4]; 3] {
        let summary = &self.json(&format!("replay {file}"))["summary"];
        let imported = &self.json(&format!("import auto {file} -o imported.steps.jsonl"))["traces"][0];
        let group = &self.json(&format!("analyze {file}"))["groups"][0];
        [
            ["calls", "failed_calls", "input_tokens", "output_tokens"].map(|key| number(&summary[key])),
            COUNTS.map(|key| number(&imported[key])),
            COUNTS.map(|key| number(&group[key]["mean"])),
        ]
    }

    fn counts_of_sweep(&self, arguments: &str) -> [f64; 4] {
        let sweep = self.json(&format!("sweep {arguments} --set diagnosis.runs=0"));
        COUNTS.map(|key| number(&sweep["rows"][0][format!("{key}.mean")]))
    }
}

const COUNTS: [&str; 4] = ["llm_calls", "failed_calls", "input_tokens", "output_tokens"];

#[track_caller]
fn assert_counts(found: &[[f64; 4]], expected: [f64; 4]) {
    let is_right = |counts: &[f64; 4]| counts.iter().zip(expected).all(|(count, right)| (count - right).abs() < 1e-9);
    assert!(found.iter().all(is_right), "{found:?}, not {expected:?}");
}

/// Returns a log of calls that run one after another. Each item has a call's model, tokens and error.
fn log(calls: &[(&str, u32, u32, &str)]) -> String {
    let mut log = "run,agent,start,duration_s,model,input_tokens,output_tokens,error\n".to_owned();
    for (index, (model, input, output, error)) in (0..).zip(calls) {
        let start = START + 2.0 * f64::from(index);
        writeln!(log, "r,writer,{start},2,{model},{input},{output},{error}").unwrap();
    }
    log
}

#[test]
fn calls_that_run_out_of_retries_are_failed_calls_in_a_run_and_its_trace() {
    let folder = Folder(TempDir::new().unwrap());
    let job = "--tasks 40 --latency 3s --input-tokens 10 --output-tokens 5 --rate-limit 10 -n 8";
    let run = format!("run {job} --set diagnosis.runs=0 --trace-out t.steps.jsonl");

    let metrics = &folder.json(&run)["metrics"];
    let failed_calls = number(&metrics["failed_calls"]);
    let expected = [40.0, failed_calls, 400.0, 200.0];

    assert!(failed_calls > 100.0, "{metrics}");
    assert_counts(&[COUNTS.map(|key| number(&metrics[key])), folder.counts_of_sweep(&format!("{job} -r 1"))], expected);
    assert_counts(&folder.counts_of_readers("t.steps.jsonl"), expected);
    assert!(folder.screen(&run).contains("Calls 40,"));
    let replay = folder.screen("replay t.steps.jsonl");
    assert!(replay.contains(&format!("Read 40 calls and {failed_calls} failed calls")), "{replay}");
}

#[test]
fn a_try_that_times_out_is_a_failed_call_and_not_a_call() {
    let steps = "[{ role: slow, time: 9s, input: 10, timeout: 1s, fallback: [{ role: spare, time: 1s, input: 10 }] }]";
    let folder = Folder::with("w.yaml", &format!("workload: {{ workflow: {steps} }}\nretry: {{ attempts: 3 }}"));

    let metrics = &folder.json("run w.yaml")["metrics"];

    assert_eq!((&metrics["llm_calls"], &metrics["failed_calls"]), (&1.into(), &3.into()));
}

#[test]
fn recorded_failures_with_and_without_a_reply_are_failed_calls_everywhere() {
    let good = ("gpt-6-sol", 1000, 100, "");
    let calls = [good, ("gpt-6-sol", 1000, 0, "timeout"), good, ("gpt-6-sol", 1000, 30, "stream broke"), good];
    let folder = Folder::with("log.csv", &log(&calls));
    let expected = [3.0, 2.0, 5000.0, 330.0];

    assert_counts(&folder.counts_of_readers("log.csv"), expected);
    assert_counts(&[folder.counts_of_sweep("log.csv -n 1")], expected);
    assert!(folder.screen("replay log.csv").contains("3 calls and 2 failed calls"));
}

#[test]
fn tokens_and_cost_both_include_embeddings() {
    let chat = ("gpt-6-sol", 1000, 100, "");
    let folder = Folder::with("log.csv", &log(&[chat, ("text-embedding-3-small", 50_000, 0, ""), chat]));
    let expected = [2.0, 0.0, 52_000.0, 200.0];

    assert_counts(&folder.counts_of_readers("log.csv"), expected);
    assert_counts(&[folder.counts_of_sweep("log.csv -n 1")], expected);
    let cost = number(&folder.json("replay log.csv")["summary"]["cost"]);
    assert_near(&folder.json("sweep log.csv -n 1")["rows"][0]["cost.mean"], cost, 1e-9);
}

#[test]
fn an_embedding_without_a_price_makes_the_cost_unknown() {
    let chat = ("gpt-6-sol", 1000, 100, "");
    let folder = Folder::with("log.csv", &log(&[chat, ("acme-embedding-v1", 900_000, 0, ""), chat]));

    let run = &folder.json("replay log.csv")["runs"][0];

    assert_eq!((&run["cost"], &run["unpriced_models"][0]), (&Value::Null, &"acme-embedding-v1".into()));
    assert!(number(&run["priced_cost"]) > 0.0);
    assert_eq!(folder.json("sweep log.csv -n 1")["rows"][0]["cost.mean"], Value::Null);
}

#[test]
fn a_log_without_durations_has_no_times() {
    let log = "task,model,input_tokens,output_tokens\na,gpt-6-sol,1000,100\nb,gpt-6-sol,1000,100\n";
    let folder = Folder::with("log.csv", log);

    let run = &folder.json("replay log.csv")["runs"][0];

    for time in [&run["recorded_s"], &run["replayed_s"], &run["time_budget"]["work_s"], &run["agents"][0]["busy_s"]] {
        assert_eq!(*time, Value::Null, "{run}");
    }
    assert!(number(&run["cost"]) > 0.0);
}

#[test]
fn a_job_without_prices_or_requests_has_no_cost_and_no_figures_of_requests() {
    let folder = Folder(TempDir::new().unwrap());
    let job = "--tasks 4 --latency 3s -n 2 --set diagnosis.runs=0";

    let run = folder.json(&format!("run {job} --trace-out t.steps.jsonl"));
    let sweep = folder.json(&format!("sweep {job} -r 2"));
    let analysis = folder.json("analyze t.steps.jsonl");

    for key in ["cost", "request_mean_s", "request_success", "request_cost"] {
        assert_eq!(run["metrics"].get(key), Some(&Value::Null), "{key}");
        assert_eq!(sweep["rows"][0].get(format!("{key}.mean")), Some(&Value::Null), "{key}");
        assert_eq!(analysis["groups"][0][key].get("mean"), Some(&Value::Null), "{key}");
    }
}

#[test]
fn json_offers_only_settings_that_the_command_takes() {
    // Only some of the architectures that are tried for a plan have the resource whose default matters here.
    let plan = "\
- [ ] t0: Build part 0 in `src/f2.rs` (time: 4m)
- [ ] t1: Build part 1 in `src/f5.rs` (time: 11m)
- [ ] t2: Build part 2 in `src/f5.rs` (time: 20m)
- [ ] t3: Build part 3 in `src/f2.rs` (after: t2) (time: 11m)
- [ ] t4: Build part 4 in `src/f5.rs` (after: t3) (time: 18m)
- [ ] t5: Build part 5 in `src/f1.rs` (after: t1) (time: 16m)
- [ ] t6: Build part 6 in `src/f2.rs` (after: t1) (time: 20m)
";
    let folder = Folder::with("plan.md", plan);
    let sweep = "sweep plan.md -n 1,2 -r 10";

    let assumed = folder.json(sweep)["assumed"].as_array().unwrap().clone();

    let offers: Vec<&Vec<Value>> = assumed.iter().map(|default| default["set"].as_array().unwrap()).collect();
    assert!(offers.iter().any(|settings| settings.is_empty()), "{assumed:?}");
    for settings in offers.into_iter().filter(|settings| !settings.is_empty()) {
        let words: Vec<String> =
            settings.iter().map(|setting| format!("--set {}", setting.as_str().unwrap())).collect();
        folder.screen(&format!("{sweep} --set diagnosis.runs=0 {}", words.join(" ")));
    }
}

#[test]
fn batches_pause_between_each_other_and_end_with_their_last_call() {
    // The calls of a batch take 1.25 to 2 s, and the program pauses for 3 s before the next batch.
    let mut log = "start,duration_s,task,model,input_tokens,output_tokens\n".to_owned();
    for task in 0..32 {
        let start = START + 5.0 * f64::from(task / 4);
        writeln!(log, "{start},{},t{task},gpt-6-sol,1000,100", 1.25 + 0.25 * f64::from(task % 4)).unwrap();
    }

    let sweep = Folder::with("log.csv", &log).json("sweep log.csv -n 4,16,32 --set diagnosis.runs=0");

    let rows = sweep["rows"].as_array().unwrap();
    for (agents, seconds) in [(4, 8.0 * 2.0 + 7.0 * 3.0), (16, 2.0 + 3.0 + 2.0), (32, 2.0)] {
        assert_near(&rows.iter().find(|row| row["agents"] == agents).unwrap()["makespan_s.mean"], seconds, 1e-6);
    }
}

#[test]
fn optimal_compares_a_recording_with_one_worker_even_if_that_size_is_not_tried() {
    let folder = Folder::with("run.jsonl", include_str!("../../../traces/run.jsonl"));

    let screen = folder.screen("optimal run.jsonl -n 2,4,8");

    assert!(screen.contains("Use 8 workers") && !screen.contains("never finishes"), "{screen}");
}
