//! The reading of the files that `brooks record` writes.

use serde_json::{Value, json};
use tempfile::TempDir;

use super::check_timings::rewritten;
use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;
use crate::support::json::{assert_near, column, lines};

const EPOCH: f64 = 1_800_000_000.0;

/// Returns an answered call of one second.
pub(super) fn call(start: f64, task: usize, thread: usize) -> Value {
    json!({
        "recorder": 1, "start": EPOCH + start, "duration_s": 1.0, "task": format!("item-{task}"), "status": 200,
        "model": "gpt-4o-mini", "input_tokens": 900, "output_tokens": 100, "attempt": 1, "thread": thread,
    })
}

/// Returns the calls of threads that each take the next task.
pub(super) fn pool(tasks: usize, threads: usize) -> Vec<Value> {
    let mut free_at = vec![0.0_f64; threads];
    let mut calls = Vec::new();
    for task in 1..=tasks {
        let thread = (0..threads).min_by(|&a, &b| free_at[a].total_cmp(&free_at[b])).unwrap();
        let seconds = 0.7 + 0.1 * (task * 5 % 7) as f64;
        let mut row = call(free_at[thread], task, thread + 1);
        row["duration_s"] = seconds.into();
        free_at[thread] += seconds;
        calls.push(row);
    }
    calls
}

/// Returns calls that follow each other, each with a task of its own.
fn in_turn(tasks: usize, thread_of: fn(usize) -> usize) -> Vec<Value> {
    (0..tasks).map(|index| call(index as f64, index + 1, thread_of(index))).collect()
}

pub(super) fn with(mut calls: Vec<Value>, key: &str, value: impl Into<Value>) -> Vec<Value> {
    let value = value.into();
    for call in &mut calls {
        call[key] = value.clone();
    }
    calls
}

pub(super) fn recorded(calls: &[Value]) -> TempDir {
    project(&[("run.jsonl", &lines(calls))])
}

pub(super) fn times(folder: &TempDir, options: &str) -> Vec<f64> {
    column(&run(folder, &format!("sweep run.jsonl --format json {options}")).json(), "makespan_s.mean")
}

pub(super) fn assert_times(found: &[f64], expected: &[f64]) {
    assert_eq!(found.len(), expected.len());
    for (found, expected) in found.iter().zip(expected) {
        assert!((found / expected - 1.0).abs() < 0.03, "{found} is not near {expected}");
    }
}

#[test]
fn recording_is_read_as_a_pool_without_a_mapping_or_a_warning() {
    let folder = recorded(&pool(28, 4));

    let replay = run(&folder, "replay run.jsonl").exits(0);

    assert!(replay.stderr.starts_with("Read 28 calls, in a pool of 4."), "{}", replay.stderr);
    assert!(!replay.stderr.contains("--columns") && !replay.stderr.contains("warning"), "{}", replay.stderr);
    assert_times(&times(&folder, "-n 1,28"), &[28.0, 1.3]);
}

#[test]
fn single_call_works_in_every_command() {
    let folder = recorded(&[call(0.0, 1, 1)]);

    for command in ["replay", "sweep", "optimal --deadline 1m", "calibrate -o agent.yaml", "baseline record"] {
        run(&folder, &format!("{command} run.jsonl")).exits(0);
    }
    run(&folder, "check").exits(0);
    assert_times(&times(&folder, "-n 1,4"), &[1.0, 1.0]);
}

#[test]
fn threads_that_never_overlap_get_no_speedup_unless_the_user_asks() {
    let folder = recorded(&in_turn(12, |index| 1 + index % 4));

    let sweep = run(&folder, "sweep run.jsonl -n 1,4 --format json").json();

    assert_times(&column(&sweep, "makespan_s.mean"), &[12.0, 12.0]);
    assert_eq!(sweep["recorded"]["pool"]["serial_threads"], 4);
    assert!(run(&folder, "sweep run.jsonl").done().contains("serialises"));
    assert_times(&times(&folder, "-n 1,4 --columns as=pool"), &[12.0, 3.0]);
    assert!(run(&folder, "calibrate run.jsonl -o agent.yaml").exits(0).stderr.contains("depend on each other"));
}

#[test]
fn calls_that_share_a_job_get_both_answers_and_no_advice() {
    let with_jobs = |key: &str| {
        let mut calls = pool(28, 4);
        for (number, call) in (1..).zip(&mut calls) {
            call["job"] = if key == "thread" { call[key].clone() } else { json!(number) };
        }
        recorded(&calls)
    };
    let advised = |folder: &TempDir, options: &str| {
        let sweep = run(folder, &format!("sweep run.jsonl -n 4,28 --format json {options}")).json();
        sweep["chosen"][0]["agents"].as_u64()
    };
    let chains = with_jobs("thread");

    assert_eq!(advised(&chains, ""), None);
    let screen = run(&chains, "sweep run.jsonl -n 4,28").done().replace('\n', " ");
    for fact in ["28 workers take 1.3 s", "--columns as=pool", "stays at 7.", "brooks rehearse"] {
        assert!(screen.contains(fact), "{fact}: {screen}");
    }
    run(&chains, "sweep run.jsonl --deadline 3s").fails(2, "--columns as=pool");
    run(&chains, "optimal run.jsonl --deadline 3s").fails(2, "--columns as=pool");

    assert_eq!(advised(&chains, "--columns as=pool"), Some(28));
    assert_eq!(advised(&chains, "--columns as=requests"), Some(4));
    assert_eq!(advised(&with_jobs("number"), ""), Some(28));
    assert_eq!(advised(&recorded(&pool(28, 4)), ""), Some(28));
}

#[test]
fn loops_with_several_threads_are_not_taken_for_locks() {
    let process_per_item: fn(usize) -> usize = |index| index + 1;
    let one_worker_after_main: fn(usize) -> usize = |index| if index % 11 == 0 { 1 } else { 2 };

    for thread_of in [process_per_item, one_worker_after_main] {
        let sweep = run(&recorded(&in_turn(12, thread_of)), "sweep run.jsonl -n 1,4 --format json").json();

        assert_times(&column(&sweep, "makespan_s.mean"), &[12.0, 3.0]);
        assert_near(&sweep["recorded"]["other_reading"]["makespan_s"], 12.0, 0.01);
    }
}

#[test]
fn chain_of_quoted_replies_gets_no_speedup() {
    let mut calls = in_turn(24, |_| 1);
    for (index, call) in calls.iter_mut().enumerate().skip(1) {
        call["after"] = json!([format!("item-{index}")]);
    }
    let folder = recorded(&calls);

    assert_times(&times(&folder, "-n 1,8"), &[24.0, 24.0]);
    assert!(run(&folder, "sweep run.jsonl").done().starts_with("More workers do not help"));
}

#[test]
fn chain_through_the_second_calls_of_tasks_limits_the_speedup() {
    // Each of three threads makes a free call, and then waits for its turn to extend the shared notes.
    let mut calls = Vec::new();
    for index in 0..24_usize {
        let free_at = if index < 3 { 0.0 } else { index as f64 - 1.0 };
        let mut merge = call(index as f64 + 1.0, index + 1, 1 + index % 3);
        if index > 0 {
            merge["after"] = json!([format!("item-{index}")]);
        }
        calls.extend([call(free_at, index + 1, 1 + index % 3), merge]);
    }

    assert_times(&times(&recorded(&calls), "-n 1,3,24"), &[48.0, 25.0, 25.0]);
}

#[test]
fn evenly_paced_starts_get_both_answers_even_if_the_threads_are_busy() {
    let mut calls = pool(30, 1);
    for (index, call) in calls.iter_mut().enumerate() {
        call["start"] = (EPOCH + 0.34 * index as f64).into();
        call["thread"] = (1 + index % 4).into();
    }

    let screen = run(&recorded(&calls), "sweep run.jsonl -n 4,16").done();

    assert!(screen.starts_with("If all tasks are ready at the start"), "{screen}");
    assert!(screen.replace('\n', " ").contains("of their time between calls"), "{screen}");
}

#[test]
fn judges_wait_for_their_own_candidates_only() {
    // A loop over four items, each with two candidates and a judge.
    let mut calls = in_turn(12, |_| 1);
    for judge in [2, 5, 8, 11] {
        calls[judge]["after"] = json!([format!("item-{}", judge - 1), format!("item-{judge}")]);
    }

    assert_times(&times(&recorded(&calls), "-n 1,12"), &[12.0, 2.0]);
}

#[test]
fn calls_of_the_main_thread_before_and_after_a_small_pool_are_serial() {
    let mut calls = vec![call(0.0, 1, 1), call(1.0, 2, 1)];
    calls.extend(
        (0..6_u8).map(|index| call(2.0 + f64::from(index / 3), 3 + usize::from(index), 2 + usize::from(index % 3))),
    );
    calls.push(call(4.0, 9, 1));

    assert_times(&times(&recorded(&calls), "-n 1,3,6"), &[9.0, 5.0, 4.0]);
}

#[test]
fn stated_limits_apply_by_default_and_a_flag_replaces_them() {
    // The run takes 14 s. At 50 requests a minute, the last 6 of its 56 calls need 7.2 s.
    let folder = recorded(&with(pool(56, 4), "limit_requests", 50));

    let sweep = run(&folder, "sweep run.jsonl -n 56 --format json").json();

    assert_near(&sweep["rows"][0]["makespan_s.mean"], 8.2, 0.4);
    let limit = json!({ "model": "gpt-4o-mini", "unit": "requests", "per_minute": 50 });
    assert_eq!(sweep["recorded"]["pool"]["stated_limits"], json!([limit]));
    assert!(run(&folder, "sweep run.jsonl").done().contains("50 requests a minute for gpt-4o-mini"));
    assert_times(&times(&folder, "-n 56 --rate-limit 1000"), &[1.3]);
}

#[test]
fn limit_on_tokens_applies_only_to_its_model_and_reaches_a_profile() {
    // Half of the calls use 28,000 tokens of a model that allows 25,000 a minute.
    let mut calls = pool(56, 4);
    for call in calls.iter_mut().step_by(2) {
        call["model"] = "gpt-4o".into();
        call["limit_tokens"] = 25_000.into();
    }
    let folder = recorded(&calls);

    assert!((7.8..8.6).contains(&times(&folder, "-n 56")[0]));
    let profile = run(&folder, "calibrate run.jsonl -o agent.yaml --format json").json();
    assert_eq!(profile["rate_limit"]["requests_per_minute"], 50);
}

#[test]
fn default_sizes_reach_a_stated_limit() {
    // The limit stretches 400 calls over at least 4 s, which takes 100 workers.
    let folder = recorded(&with(pool(400, 4), "limit_requests", 375));

    let sizes = column(&run(&folder, "sweep run.jsonl --format json --set diagnosis.runs=0").json(), "agents");

    assert!(sizes.contains(&128.0) && sizes.iter().any(|size| (99.0..103.0).contains(size)), "{sizes:?}");
}

#[test]
fn tasks_that_arrive_over_time_get_both_answers() {
    let arrivals = (0..40_u8).map(|index| f64::from(index) * 0.7 + f64::from(index * 3 % 5) * 0.16);
    let calls: Vec<Value> = arrivals.enumerate().map(|(index, start)| call(start, index + 1, 1)).collect();

    let screen = run(&recorded(&calls), "sweep run.jsonl -n 2,8").done();

    assert!(screen.starts_with("If all tasks are ready at the start"), "{screen}");
}

#[test]
#[ignore = "left to CI: needs a very large input"]
fn slow_recording_of_100_000_calls_is_swept_whole() {
    assert_times(&times(&recorded(&pool(100_000, 32)), "-n 64 --set diagnosis.runs=0"), &[100_000.0 / 64.0]);
}

#[test]
fn limit_that_the_run_exceeded_is_reported_and_not_simulated() {
    let folder = recorded(&with(pool(56, 4), "limit_requests", 10));

    assert!(run(&folder, "sweep run.jsonl").exits(0).stderr.contains("used more than the stated limit"));
    assert_times(&times(&folder, "-n 56"), &[1.3]);
}

#[test]
fn newer_format_is_refused_and_unknown_keys_are_named() {
    let newer = recorded(&with(pool(4, 2), "recorder", 2));
    run(&newer, "sweep run.jsonl").fails(2, "upgrade brooks");

    let extended = recorded(&with(pool(4, 2), "region", "eu"));
    assert!(run(&extended, "replay run.jsonl").exits(0).stderr.contains("does not know: region"));
}

#[test]
fn invalid_row_is_reported_with_its_line_and_key() {
    let mut calls = pool(30, 2);
    calls[2]["duration_s"] = (-1).into();
    let folder = recorded(&calls);

    let refusal = run(&folder, "replay run.jsonl").fails(2, "duration_s");

    assert!(refusal.stderr.contains("run.jsonl:3"), "{}", refusal.stderr);
    assert!(run(&folder, "replay run.jsonl --skip-bad").exits(0).stderr.contains("29 calls"));
}

#[test]
fn cost_is_unknown_without_tokens() {
    let calls = with(with(pool(8, 2), "input_tokens", Value::Null), "output_tokens", Value::Null);
    let folder = recorded(&calls);

    let sweep = run(&folder, "sweep run.jsonl").exits(0);

    assert!(sweep.stderr.contains("the cost is unknown") && sweep.stderr.contains("include_usage"), "{}", sweep.stderr);
    assert!(!sweep.stdout.contains('$'), "{}", sweep.stdout);
}

#[test]
fn failed_and_cancelled_attempts_keep_their_time() {
    let mut calls = in_turn(4, |_| 1);
    for (index, status) in [(0, json!(500)), (3, json!("error_cancelled"))] {
        calls[index]["status"] = status;
        calls[index]["input_tokens"] = Value::Null;
        calls[index]["output_tokens"] = Value::Null;
    }
    calls[1]["task"] = "item-1".into();
    let folder = recorded(&calls);

    let sweep = run(&folder, "sweep run.jsonl -n 1,3 --format json").json();

    assert_times(&column(&sweep, "makespan_s.mean"), &[4.0, 2.0]);
    assert_eq!(sweep["recorded"]["pool"]["failed_tasks"], 1);
    assert!(run(&folder, "replay run.jsonl").exits(0).stderr.contains("1 cancelled or interrupted call"));
}

#[test]
fn sweep_of_several_recordings_uses_the_largest_and_says_so() {
    let folder = project(&[("runs/a.jsonl", &lines(&pool(7, 2))), ("runs/b.jsonl", &lines(&pool(14, 2)))]);

    assert!(run(&folder, "sweep runs").exits(0).stderr.contains("using run 2 of 2"));
    assert_times(&column(&run(&folder, "sweep runs -n 1 --format json").json(), "makespan_s.mean"), &[14.0]);
}

#[test]
fn imported_trace_keeps_the_limits_and_the_order() {
    let folder = recorded(&with(in_turn(12, |index| 1 + index % 4), "limit_requests", 500));

    run(&folder, "import auto run.jsonl -o run.steps.jsonl").exits(0);

    let [direct, imported] = ["run.jsonl", "run.steps.jsonl"]
        .map(|file| run(&folder, &format!("sweep {file} -n 4 --format json")).json()["recorded"]["pool"].take());
    assert_eq!(imported["serial_threads"], 4);
    assert_eq!(direct, imported);
}

#[test]
fn check_fails_if_calls_and_tasks_both_double() {
    let folder = rewritten("run.jsonl", &lines(&pool(28, 4)), &lines(&pool(56, 4)));

    let verdict = run(&folder, "check").exits(1).stdout;

    assert!(verdict.contains("56 calls instead of 28"), "{verdict}");
}

#[test]
fn check_does_not_pair_tasks_by_their_numbers() {
    let mut before = pool(28, 4);
    for (index, call) in before.iter_mut().enumerate() {
        call["output_tokens"] = (100 + 10 * index).into();
    }
    let mut renumbered = before.clone();
    for (index, call) in renumbered.iter_mut().enumerate() {
        call["task"] = format!("item-{}", 28 - index).into();
    }
    let folder = rewritten("run.jsonl", &lines(&before), &lines(&renumbered));

    assert_eq!(run(&folder, "check --format json").json()["scenarios"][0]["run"], Value::Null);
}

#[test]
fn refused_and_doubtful_logs_name_the_recorder() {
    let text = "2027-01-03 09:00:00,100 - app - INFO - Finished a.md in 0.90s\n\
                2027-01-03 09:00:00,101 - app - INFO - Retrying: attempt: 1\n";
    let times = "file,start,http_code,time_total\na.txt,1800000000.000,200,0.956\nb.txt,1800000000.002,200,0.848\n";
    let unmarked = "start,duration_s,model,input_tokens\n0,1,m,9\n1,1,m,9\n2,1,m,0\n";
    let folder = project(&[("app.log", text), ("app.txt", text), ("curl.csv", times), ("unmarked.csv", unmarked)]);

    for file in ["app.log", "app.txt", "curl.csv"] {
        run(&folder, &format!("sweep {file}")).fails(2, "brooks record");
    }
    assert!(run(&folder, "replay unmarked.csv").exits(0).stderr.contains("brooks record"));
}
