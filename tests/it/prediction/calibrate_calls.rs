//! `brooks calibrate` on a flat log of calls.

use std::fmt::Write as _;
use std::sync::Arc;

use brooks::internal::engine::Dist;
use brooks::internal::scaling::stats::quantile;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::Files;
use brooks::internal::team::Latency;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::{project, root};
use crate::support::json::{assert_near, number};
use crate::support::notes::Notes;

const HEADER: &str = "start,duration_s,model,input_tokens,cached_tokens,output_tokens,status\n";
/// The cells after the duration.
const ANSWERED: &str = "claude-sonnet-5,2000,0,400,ok";
const FAILED: &str = "claude-sonnet-5,2000,0,0,error";

/// Returns a folder with a log, given the seconds and the remaining cells of each call.
fn log(calls: &[(f64, &str)]) -> TempDir {
    let mut text = HEADER.to_owned();
    for (index, (seconds, cells)) in calls.iter().enumerate() {
        writeln!(text, "{},{seconds},{cells}", 1_772_442_000 + 7 * index).unwrap();
    }
    project(&[("calls.csv", &text)])
}

fn calibrate(folder: &TempDir, options: &str) -> Ran {
    brooks(&format!("calibrate calls.csv -o mine.yaml {options}")).within(folder).run()
}

fn learn(calls: &[(f64, &str)], options: &str) -> Value {
    calibrate(&log(calls), &format!("{options} --format json")).json()
}

/// Returns the first row of a sweep of one agent with the learned profile.
fn simulate(folder: &TempDir, options: &str) -> Value {
    let line = format!("sweep --profile mine.yaml -n 1 --set diagnosis.runs=0 --format json {options}");
    brooks(&line).within(folder).run().json()["rows"][0].take()
}

fn learned_times(folder: &TempDir) -> Dist {
    let profile = std::fs::read(folder.path().join("mine.yaml")).unwrap();
    let files: Files = Arc::new(move |_| Ok(profile.clone()));
    let file =
        ScenarioFile::parse("job.yaml", b"workload: { tasks: 1 }\nteam: { profile: mine.yaml }", &files).unwrap();
    match &file.scenario().unwrap().team[0].profile.latency {
        Latency::PerTask { task, .. } => task.clone(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn the_times_have_the_mean_and_the_p95_of_any_log() {
    let spaced =
        |dist: Dist, count: u32| (0..count).map(|i| dist.quantile((f64::from(i) + 0.5) / f64::from(count))).collect();
    let two_kinds = |quick: usize, slow: usize, seconds: f64| [vec![1.0; quick], vec![seconds; slow]].concat();
    let logs: [Vec<f64>; 11] = [
        vec![4.0],
        vec![1.0, 10.0, 10.0],
        spaced(Dist::lognormal_mean_cv(8.0, 0.6), 200),
        spaced(Dist::lognormal_mean_cv(8.0, 4.0), 200),
        spaced(Dist::Uniform { low: 2.0, high: 9.0 }, 50),
        spaced(Dist::Exponential { mean: 3.0 }, 100),
        two_kinds(9, 1, 100.0),
        two_kinds(90, 10, 100.0),
        two_kinds(189, 11, 300.0),
        two_kinds(247, 3, 500.0),
        two_kinds(3, 47, 60.0),
    ];

    for seconds in logs {
        let calls: Vec<(f64, &str)> = seconds.iter().map(|&seconds| (seconds, ANSWERED)).collect();
        let folder = log(&calls);
        calibrate(&folder, "").exits(0);

        let times = learned_times(&folder);
        let mean = seconds.iter().sum::<f64>() / seconds.len() as f64;
        assert!((times.mean() / mean - 1.0).abs() < 0.02, "{times:?} for a mean of {mean}");
        let p95 = quantile(&seconds, 0.95);
        assert!((times.quantile(0.95) / p95 - 1.0).abs() < 0.05, "{times:?} for a p95 of {p95}");
    }
}

#[test]
fn as_many_tasks_as_answered_calls_take_the_time_and_tokens_of_the_log() {
    let folder = log(&[vec![(5.0, ANSWERED); 40], vec![(5.0, FAILED); 10]].concat());
    let screen = calibrate(&folder, "").exits(0);
    assert!(!screen.stderr.contains("warning"), "{}", screen.stderr);
    for part in ["50 calls", "10 of 50", "wrong answers", "brooks sweep --tasks 40 --profile mine.yaml"] {
        assert!(screen.stdout.contains(part), "{part}: {}", screen.stdout);
    }

    let bill = brooks("replay calls.csv --format json").within(&folder).run().json()["summary"]["cost"].take();
    let row = simulate(&folder, "--tasks 40 -r 400");
    for (figure, total) in
        [("makespan_s", 250.0), ("input_tokens", 1e5), ("output_tokens", 16e3), ("cost", number(&bill))]
    {
        assert!((number(&row[format!("{figure}.mean")]) / total - 1.0).abs() < 0.02, "{figure}: {row}");
    }
}

#[test]
fn the_learned_output_is_not_reported_as_an_assumption() {
    let folder = log(&[(5.0, ANSWERED); 30]);
    calibrate(&folder, "").exits(0);
    let ran = brooks("sweep --tasks 8 --profile mine.yaml -r 2 --format json").within(&folder).run();
    assert_eq!(ran.stderr, "");
    let answer = ran.json();
    let keys: Vec<&Value> = answer["assumed"].as_array().unwrap().iter().map(|entry| &entry["key"]).collect();
    // All calls of the log take equally long, and none reads a cache.
    assert_eq!(keys, ["team.profile.latency.cv", "team.profile.tokens.cache_lifetime"]);
}

#[test]
fn cached_input_and_mixed_models_cost_what_they_did() {
    let folder =
        log(&[vec![(5.0, "claude-sonnet-5,4000,3000,400,ok"); 20], vec![(2.0, "gpt-4.1,1000,0,100,ok"); 20]].concat());
    let learned = calibrate(&folder, "--format json").json();
    Notes::from_json(&learned).assert_warns("mixed-models", &["20 calls of gpt-4.1", "--model"]);

    let bill = brooks("replay calls.csv --format json").within(&folder).run().json()["summary"]["cost"].take();
    let cost = number(&simulate(&folder, "--tasks 40 -r 2")["cost.mean"]);
    assert!((cost / number(&bill) - 1.0).abs() < 0.01, "{cost} for {bill}");
}

#[test]
fn the_model_flag_selects_calls() {
    let calls = [vec![(5.0, ANSWERED); 30], vec![(2.0, "gpt-4.1-2025-04-14,1000,0,100,ok"); 30]].concat();
    let learned = learn(&calls, "--model gpt-4.1");
    assert_near(&learned["latency"]["mean_s"], 2.0, 1e-9);
    assert!(!Notes::from_json(&learned).has_warning(), "{learned}");

    calibrate(&log(&calls), "--model other").fails(2, "30 calls of claude-sonnet-5");
}

#[test]
fn few_calls_and_short_failures_get_warnings() {
    Notes::from_json(&learn(&[(5.0, ANSWERED); 29], "")).assert_warns("few-calls", &["29 calls"]);

    let refused = [vec![(5.0, ANSWERED); 40], vec![(0.1, FAILED); 6]].concat();
    Notes::from_json(&learn(&refused, "")).assert_warns("short-failures", &["rate_limits"]);
}

#[test]
fn what_the_log_lacks_is_left_out_of_the_profile() {
    let unpriced = learn(&[(5.0, "my-model,2000,0,400,ok"); 30], "");
    assert!(unpriced["prices"].is_null());
    Notes::from_json(&unpriced).assert_has("prices", &["my-model"]);

    let without_tokens = learn(&[(5.0, "claude-sonnet-5,,,,ok"); 30], "");
    assert!(without_tokens["input_tokens"].is_null() && without_tokens["prices"].is_null(), "{without_tokens}");
}

#[test]
fn durations_need_no_time_stamps() {
    let rows = "model,elapsed_sec,tokens_in,tokens_out\ngpt-4.1,2.5,100,20\ngpt-4.1,4.5,120,30\n";
    let learned = calibrate(&project(&[("calls.csv", rows)]), "--format json").json();
    assert_near(&learned["latency"]["mean_s"], 3.5, 1e-9);
}

#[test]
fn logs_without_durations_or_answers_give_no_profile() {
    let failed = log(&[(5.0, FAILED); 3]);
    calibrate(&failed, "").fails(2, "every call failed");
    assert!(!failed.path().join("mine.yaml").exists());

    let untimed = "timestamp,model,input_tokens,output_tokens\n2026-03-02T09:00:00Z,gpt-4.1,10,5\n2026-03-02T09:00:09Z,gpt-4.1,12,6\n";
    calibrate(&project(&[("calls.csv", untimed)]), "").fails(2, "no call has a duration");
}

#[test]
fn inspect_log_with_several_samples_gives_a_call_profile() {
    let log =
        std::fs::read_to_string(root().join("tests/acceptance/recordings/inputs/pilots/inspect/marked.json")).unwrap();
    let folder = project(&[("eval.json", &log)]);
    let report = brooks("calibrate eval.json -o mine.yaml --format json").within(&folder).run().json();
    assert_eq!(report["way"], "calls");
    assert_eq!(report["calls"], 16);
}
