//! Loops, semaphores, batches and pipelines are pools, and a log that cannot decide gets two answers.

use std::fmt::Write as _;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::{project, root};
use crate::support::json::{assert_near, column, doubt, number};
use crate::support::notes::Notes;

fn program(name: &str) -> String {
    std::fs::read_to_string(root().join(format!("tests/acceptance/recordings/inputs/programs/{name}.csv"))).unwrap()
}

fn folder_with(log: &str) -> TempDir {
    project(&[("log.csv", log)])
}

/// Writes calls, each given by its item, its start and its duration.
fn log_of(calls: impl Iterator<Item = (u32, f64, f64)>) -> String {
    let mut log = "start,duration_s,sku,model,input_tokens,output_tokens\n".to_owned();
    for (item, start, seconds) in calls {
        writeln!(log, "{:.3},{seconds},s{item},gpt-4o-mini,{},50", 1_790_000_000.0 + start, 500 + item).unwrap();
    }
    log
}

fn sweep(folder: &TempDir, options: &str) -> Value {
    brooks(&format!("sweep log.csv {options} --set diagnosis.runs=0 --format json")).within(folder).run().json()
}

fn assert_times(sweep: &Value, expected: &[f64]) {
    for (row, &seconds) in expected.iter().enumerate() {
        assert_near(&sweep["rows"][row]["makespan_s.mean"], seconds, 0.001);
    }
}

#[test]
fn each_batch_waits_for_its_slowest_task() {
    let calls = (0..24).map(|item| (item, 4.123 * f64::from(item / 4), 1.123 + f64::from(item % 4)));
    let answer = sweep(&folder_with(&log_of(calls)), "-n 1,2,8");
    assert_eq!(answer["recorded"]["pool"]["form"], "batches");
    assert_times(&answer, &[24.0 * 2.623, 6.0 * (2.123 + 4.123), 3.0 * 4.123]);
}

#[test]
fn slowest_station_limits_a_pipeline() {
    let calls = (0..24)
        .flat_map(|item| [(item, 1.123 * f64::from(item), 1.123), (item, 1.123 + 3.217 * f64::from(item), 3.217)]);
    let answer = sweep(&folder_with(&log_of(calls)), "-n 1,2,8");
    assert_eq!(answer["recorded"]["pool"]["form"], "pipeline");
    assert_times(&answer, &[24.0 * (1.123 + 3.217), 1.123 + 24.0 * 3.217, 1.123 + 6.0 * 3.217]);
}

/// Returns the calls of workers that take 64 items from a queue, and work on each for 2 s after its call.
fn calls_of_pausing_workers(workers: usize) -> Vec<(u32, f64, f64)> {
    let mut free_at = vec![0.0; workers];
    let mut calls = Vec::new();
    for item in 0..64 {
        let seconds = f64::from(1_123 + 769 * item % 3_001) / 1000.0;
        free_at.sort_by(f64::total_cmp);
        calls.push((item, free_at[0], seconds));
        free_at[0] += seconds + 2.0;
    }
    calls
}

#[test]
fn time_of_pausing_workers_ends_with_the_last_call() {
    let folder = folder_with(&log_of(calls_of_pausing_workers(4).into_iter()));
    let last_end = |workers| {
        let calls = calls_of_pausing_workers(workers);
        calls.iter().map(|(_, start, seconds)| start + seconds).fold(0.0, f64::max)
    };
    assert_times(&sweep(&folder, "-n 16,32,64"), &[16, 32, 64].map(last_end));
}

#[test]
fn loop_with_stamps_in_whole_seconds_has_one_worker() {
    let log = log_of((0..40).map(|item| (item, (3.317 * f64::from(item)).floor(), 3.317)));
    for name in ["sku", "task_id"] {
        let answer = sweep(&folder_with(&log.replace("sku", name)), "-n 8");
        assert_eq!(answer["recorded"]["pool"]["workers"], 1, "{name}");
        assert_near(&answer["rows"][0]["makespan_s.mean"], 5.0 * 3.317, 0.02);
    }
}

#[test]
fn option_of_the_second_answer_gives_its_time() {
    for name in ["bare", "requests", "books", "loop"] {
        let folder = folder_with(&program(name));
        let other = &sweep(&folder, "-n 1")["recorded"]["other_reading"];
        let settled = sweep(&folder, &format!("-n {} {}", other["agents"], other["option"].as_str().unwrap()));
        assert_times(&settled, &[number(&other["makespan_s"])]);
        assert_eq!(settled["recorded"]["other_reading"], Value::Null, "{name}");
    }
}

#[test]
fn printed_mapping_keeps_a_pool_with_a_repeated_row() {
    let log = program("semaphore");
    let folder = folder_with(&format!("{log}{}\n", log.lines().last().unwrap()));
    let reading = brooks("replay log.csv").within(&folder).run().stderr;
    let mapping = reading.split('\'').nth(1).unwrap();

    let pasted = sweep(&folder, &format!("-n 2,16 --columns {mapping}"));
    assert_eq!(pasted["recorded"]["pool"]["workers"], 4);
    assert_times(&pasted, &column(&sweep(&folder, "-n 2,16"), "makespan_s.mean"));
}

#[test]
fn replay_names_backoff_and_offers_the_sweep() {
    let folder = folder_with(&program("cap"));
    let screen = brooks("replay log.csv --columns as=pool --timeline lanes.svg").within(&folder).run().done();
    assert!(screen.contains("after refused calls"), "{screen}");
    assert!(screen.contains("brooks sweep log.csv --columns as=pool"), "{screen}");

    let picture = std::fs::read_to_string(folder.path().join("lanes.svg")).unwrap();
    assert!(picture.contains("worker 10") && picture.contains("after refused calls"));
}

#[test]
fn stated_limits_lift_the_doubt_about_hidden_retries() {
    let folder = folder_with(&program("slowed"));
    assert!(doubt(&sweep(&folder, "-n 4,32"), "hidden_retries").is_object());
    let screen = brooks("sweep log.csv -n 4,32 --set rate_limits=[]").within(&folder).run().done();
    assert!(screen.starts_with("Use 32 workers"), "{screen}");
}

#[test]
fn stated_pool_is_never_ignored_silently() {
    let folder = folder_with("start,duration_s,task,depends_on\n0,1.5,a,\n1.5,2.5,b,a\n");
    let error = brooks("sweep log.csv --columns as=pool").within(&folder).run().stderr;
    assert!(error.contains("cannot be read as a pool"), "{error}");

    let votes = log_of((0..48).map(|call| (call / 2, 3.123 * f64::from(call / 2), 2.123 + f64::from(call % 2))));
    let answer = sweep(&folder_with(&votes), "-n 2 --columns as=pool,task=sku");
    Notes::from_json(&answer).assert_has("overlapping-items", &["sku"]);
}

#[test]
fn pausing_workers_and_surplus_threads_keep_their_slots() {
    for name in ["polite", "shared_semaphore"] {
        let line = format!("replay tests/accuracy/programs/unseen/{name}-6.csv.gz --format json");
        assert_eq!(brooks(&line).within(root()).run().json()["pool"]["workers"], 6, "{name}");
    }
}
