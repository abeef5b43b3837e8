//! A recording of attempts gives the latency, the error rate and the conflict probability.

use std::fmt::Write as _;

use brooks::internal::commands::Changes;
use brooks::{Job, no_files};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::json::{assert_near, number};

const HEADER: &str = "start,duration,worker,task,status";
const QUICK: &str = "-r 10 --set diagnosis.runs=0";

/// Returns 40 attempts of 30 s by two workers, who start half a cycle apart. Every tenth attempt has the status
/// `conflict`, and is repeated. Each attempt but the first overlaps the one before it, so there are 35 overlaps.
fn log(header: &str, conflict: &str, pause: u32) -> String {
    let mut text = format!("{header}\n");
    for row in 0..40 {
        let start = 1_790_000_000 + row * (15 + pause / 2);
        let cells = header.split(',').map(|name| match name {
            "start" => start.to_string(),
            "end" => (start + 30).to_string(),
            "duration" => "30".to_owned(),
            "worker" => format!("w{}", row % 2),
            "status" => if row % 10 == 3 { conflict } else { "ok" }.to_owned(),
            "model" => "claude-sonnet-5".to_owned(),
            "input_tokens" => "2000".to_owned(),
            "output_tokens" => "500".to_owned(),
            _ => format!("t{}", if row % 10 == 5 { row - 2 } else { row }),
        });
        writeln!(text, "{}", cells.collect::<Vec<_>>().join(",")).unwrap();
    }
    text
}

/// Returns the calls of a native trace as a table.
fn table_of_trace(trace: &str) -> String {
    let mut text = format!("{HEADER},model,input_tokens,output_tokens\n");
    let records = trace.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    for step in records.filter(|record| record["record"] == "step") {
        let [start, end] = ["start_us", "end_us"].map(|key| number(&step[key]) / 1e6);
        let [worker, task] = ["gen_ai.agent.name", "task"].map(|key| step[key].as_str().unwrap().to_owned());
        let status = if step["class"] == "work" { "ok" } else { "conflict" };
        let cells = format!("{},{},{worker},{task},{status}", 1_790_000_000.0 + start, end - start);
        writeln!(text, "{cells},claude-sonnet-5,2000,500").unwrap();
    }
    text
}

fn folder_with(log: &str) -> TempDir {
    project(&[("log.csv", log)])
}

fn json(folder: &TempDir, line: &str) -> Value {
    brooks(&format!("{line} --format json")).within(folder).run().json()
}

fn sweep(folder: &TempDir, options: &str) -> Value {
    json(folder, &format!("sweep log.csv {options} {QUICK}"))
}

fn has_note(answer: &Value, code: &str) -> bool {
    answer["notes"].as_array().unwrap().iter().any(|note| note["code"] == code)
}

#[test]
fn conflicts_are_counted_under_any_header_and_spelling() {
    let tables = [
        (HEADER, "Merge conflict"),
        ("start,end,task,status", "CONFLICT"),
        ("start,end,task_id,model,input_tokens,output_tokens,status", "MergeConflictError"),
    ];
    for (header, status) in tables {
        let answer = sweep(&folder_with(&log(header, status, 0)), "-n 1");
        assert_eq!(answer["recorded"]["agents"], 2, "{header}");
        assert_near(&answer["rates"]["conflict_probability"]["estimate"], 4.0 / 35.0, 1e-6);
        assert_near(&answer["rows"][0]["makespan_s.mean"], 36.0 * 30.0, 1e-6);
    }
}

#[test]
fn stated_latency_replaces_the_learned_one() {
    let answer = sweep(&folder_with(&log(HEADER, "conflict", 0)), "-n 1 --latency 10s --error-rate 0");
    for column in ["makespan_s.mean", "makespan_s.ci95_low", "makespan_s.ci95_high"] {
        assert_near(&answer["rows"][0][column], 360.0, 1e-6);
    }
}

#[test]
fn pauses_of_workers_count_as_part_of_their_attempts() {
    let answer = sweep(&folder_with(&log(HEADER, "conflict", 10)), "-n 1");
    assert_near(&answer["rows"][0]["makespan_s.mean"], 36.0 * 40.0, 1e-6);
    assert!(!has_note(&answer, "reproduction"));
}

#[test]
fn table_with_a_model_is_billed_per_attempt() {
    let header = format!("{HEADER},model,input_tokens,output_tokens");
    let answer = sweep(&folder_with(&log(&header, "conflict", 0)), "-n 1");
    assert_near(&answer["rows"][0]["cost.mean"], 36.0 * 0.009, 1e-6);
}

#[test]
fn unlearned_conflicts_get_a_warning() {
    let continued = log(HEADER, "conflict", 0) + "1790000600,30,w0,t0,ok\n";
    let folder = folder_with(&continued);
    for answer in [sweep(&folder, "-n 1"), json(&folder, "calibrate log.csv -o p.yaml")] {
        assert!(answer["rates"].is_null() && has_note(&answer, "conflicts-not-learned"), "{}", answer["notes"]);
    }
}

#[test]
fn idle_hour_in_a_log_withholds_the_advice_and_warns_of_the_profile() {
    let folder = folder_with(&(log(HEADER, "conflict", 0) + "1790004200,30,w0,late,ok\n"));
    let answer = sweep(&folder, "-n 1,2");
    assert_eq!(answer["unreliable"], true);
    assert!(answer["advice"][0]["agents"].is_null());
    assert!(has_note(&json(&folder, "calibrate log.csv -o p.yaml"), "reproduction"));
}

#[test]
fn csv_has_the_columns_of_a_pool() {
    let [with_conflicts, pool] = ["conflict", "failed"].map(|status| {
        let job = Job::from_recording("log.csv", log(HEADER, status, 0).into_bytes(), no_files()).unwrap();
        let job = job.with(&Changes::default().axis("agents", "1,2")).unwrap();
        job.sweep().unwrap().to_csv().lines().next().unwrap().to_owned()
    });
    assert_eq!(with_conflicts, pool);
}

#[test]
fn pool_log_with_conflicts_and_native_trace_of_one_run_agree_on_shared_keys() {
    let folder = project(&[]);
    let job = "--tasks 24 --latency 30s --conflict-probability 0.1 -n 2 --model claude-sonnet-5 --input-tokens 2000";
    brooks(&format!("run {job} --output-tokens 500 --trace-out run.steps.jsonl")).within(&folder).run().done();
    let native = json(&folder, "sweep run.steps.jsonl -n 1,2 -r 100 --set diagnosis.runs=0");

    let trace = std::fs::read_to_string(folder.path().join("run.steps.jsonl")).unwrap();
    std::fs::write(folder.path().join("log.csv"), table_of_trace(&trace)).unwrap();
    let with_conflicts = json(&folder, "sweep log.csv -n 1,2 -r 100 --set diagnosis.runs=0");
    let pool = json(&folder, "sweep log.csv -n 1,2 --columns as=pool");
    assert!(with_conflicts["rates"]["conflicts"].as_u64() > Some(0) && pool["rates"].is_null());

    // The pool repeats the recorded conflicts, and the other two draw new ones.
    let figures = ["mean_s", "p50_s", "p95_s", "p99_s", "cost", "calls", "tokens", "success"];
    let mut keys = figures.map(|figure| format!("request_{figure}.mean")).to_vec();
    keys.extend(["makespan_s.mean", "cost.mean", "request_p95_s.p50", "faster_than_baseline"].map(str::to_owned));
    for key in keys {
        let expected = number(&pool["rows"][1][&key]);
        assert!(expected > 0.0, "{key}");
        for answer in [&with_conflicts, &native] {
            let found = number(&answer["rows"][1][&key]);
            assert!((found / expected - 1.0).abs() < 0.3, "{key}: {found} instead of {expected}");
        }
    }
    for answer in [&with_conflicts, &native] {
        assert_eq!(answer["rows"][0]["faster_than_baseline"], 0.0);
        assert!(answer["learned"]["sigma_between_runs"].is_null());
    }
}

#[test]
fn pool_and_log_with_conflicts_give_the_flags_of_a_similar_job() {
    let header = "start,duration,worker,task,status,model,input_tokens,output_tokens";
    let [with_conflicts, pool] = ["conflict", "ok"].map(|status| {
        let job = Job::from_recording("log.csv", log(header, status, 0).into_bytes(), no_files()).unwrap();
        let flags = job.flags_of_similar_job().unwrap();
        flags.iter().map(|(name, value)| format!("--{name} {value}")).collect::<Vec<_>>().join(" ")
    });
    assert!(with_conflicts.starts_with("--tasks 36 --latency 30s --conflict-probability 0.114"), "{with_conflicts}");
    assert!(pool.starts_with("--tasks 36 --latency 33.3s --spread ") && pool.contains("claude-sonnet-5"), "{pool}");
}

#[test]
fn stored_sweep_keeps_its_rates_and_ranges() {
    let folder = folder_with(&log(HEADER, "conflict", 0));
    sweep(&folder, "-n 1,4 -o out");
    let screen = brooks("report out").within(&folder).run().done();
    assert!(screen.contains("4 conflicts in 35 overlaps") && screen.contains("18m 00s to "), "{screen}");
}

#[test]
fn calibrate_pools_a_log_without_conflicts_with_the_others() {
    let folder = project(&[("a.csv", &log(HEADER, "conflict", 0)), ("b.csv", &log(HEADER, "failed", 0))]);
    let rates = &json(&folder, "calibrate a.csv b.csv -o p.yaml")["rates"];
    assert_near(&rates["error_rate"]["estimate"], 4.0 / 80.0, 1e-6);
    assert_near(&rates["conflict_probability"]["estimate"], 4.0 / (35.0 + 31.0), 1e-6);
}

#[test]
fn conflicts_are_found_in_columns_of_outcomes_and_in_flags() {
    let columns = [
        ("outcome", "merge_conflict", "merged"),
        ("result", "CONFLICT", "SUCCESS"),
        ("conflict", "True", "False"),
        ("had_conflict", "1", "0"),
    ];
    for (name, conflict, success) in columns {
        let folder = folder_with(&log(HEADER, conflict, 0).replace("status", name).replace("ok", success));
        let rates = &sweep(&folder, "-n 1")["rates"];
        assert_near(&rates["conflict_probability"]["estimate"], 4.0 / 35.0, 1e-6);
    }

    let flags = log(HEADER, "False,True", 0).replace("status", "success,conflict").replace("ok", "True,False");
    let with_failure = folder_with(&flags.replacen("False,True", "False,False", 1));
    let rates = &sweep(&with_failure, "-n 1")["rates"];
    assert_eq!([&rates["errors"], &rates["conflicts"]], [1, 3]);

    let topics = folder_with(&log(HEADER, "conflict", 0).replace("status", "result").replace("ok", "sport"));
    assert_eq!(sweep(&topics, "-n 1")["rates"], Value::Null);
}

#[test]
fn a_native_trace_is_swept_up_to_the_width_of_its_job() {
    let folder = project(&[]);
    json(&folder, "run --tasks 20 --latency 30s -n 4 --trace-out t.steps.jsonl");
    for command in ["sweep", "optimal"] {
        let screen = brooks(&format!("{command} t.steps.jsonl")).within(&folder).run().stdout;
        assert!(screen.starts_with("Use 20 agents"), "{screen}");
    }
}

#[test]
fn replay_counts_only_the_served_calls() {
    let folder = project(&[]);
    json(&folder, "run --tasks 60 --latency 5s --rate-limit 30 -n 12 --trace-out t.steps.jsonl");
    let replay = brooks("replay t.steps.jsonl").within(&folder).run();
    assert!(replay.stdout.contains("Calls    60,"), "{}", replay.stdout);
    assert!(replay.stderr.contains("A typical call takes 5.0 s"), "{}", replay.stderr);
}

#[test]
fn conflicts_in_an_unread_column_get_a_question() {
    let folder = folder_with(&log(HEADER, "conflict", 0).replace("status", "git"));
    brooks("sweep log.csv -n 1").within(&folder).run().fails(2, "--columns 'status=git'");
    assert_eq!(sweep(&folder, "-n 1 --columns status=")["rates"], Value::Null);
    assert_eq!(sweep(&folder, "-n 1 --columns status=git")["rates"]["conflicts"], 4);
}

#[test]
fn rerun_is_read_as_its_baseline_was_with_or_without_conflicts() {
    // As rates, failures cost one agent more time than conflicts do. A pool repeats both alike.
    for (before, now, verdict) in [("conflict", "failed", "1 agent"), ("failed", "conflict", "pass:")] {
        let folder = folder_with(&log(HEADER, before, 0));
        json(&folder, "baseline record log.csv -n 1 -r 40 -o base.json");
        std::fs::write(folder.path().join("log.csv"), log(HEADER, now, 0)).unwrap();
        let screen = brooks("check base.json").within(&folder).run().stdout;
        assert!(screen.lines().next().unwrap().contains(verdict), "{screen}");
    }
}
