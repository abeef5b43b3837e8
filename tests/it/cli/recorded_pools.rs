//! The workers and batches that brooks finds in one recording, and the assumptions that it states.

use serde_json::{Value, json};
use tempfile::TempDir;

use super::recorder_files::{assert_times, call, pool, recorded, times, with};
use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;
use crate::support::json::{assert_near, column, lines};

fn delayed(mut calls: Vec<Value>, seconds: f64) -> Vec<Value> {
    for call in &mut calls {
        call["start"] = (call["start"].as_f64().unwrap() + seconds).into();
    }
    calls
}

fn screen(folder: &TempDir, command: &str) -> String {
    run(folder, command).done().replace('\n', " ")
}

fn sweep(folder: &TempDir) -> Value {
    run(folder, "sweep run.jsonl --format json").json()
}

/// Returns a loop whose items have a first turn in a task of their own, and two more in the main task.
fn turns_in_main_task(items: usize) -> Vec<Value> {
    let mut calls = Vec::new();
    for item in 0..items {
        let start = 3.0 * item as f64;
        let mut second = call(start + 1.0, 1, 1);
        second["after"] = json!([format!("item-{}", item + 2)]);
        calls.extend([call(start, item + 2, 1), second, call(start + 2.0, 1, 1)]);
    }
    calls
}

#[test]
fn batches_followed_by_a_pause_limit_the_speedup() {
    // Ten tasks take 2.9 s on four threads, and their slowest takes 1.3 s.
    let mut calls: Vec<Value> = (0..4).flat_map(|batch| delayed(pool(10, 4), 3.5 * f64::from(batch))).collect();
    for (index, call) in calls.iter_mut().enumerate() {
        call["task"] = format!("item-{index}").into();
    }
    let folder = recorded(&calls);

    assert_times(&times(&folder, "-n 10,40"), &[7.0, 7.0]);
    assert!(screen(&folder, "sweep run.jsonl").contains("4 batches of up to 10"));
}

#[test]
fn workers_in_lockstep_are_not_cut_into_fixed_batches() {
    let calls: Vec<Value> = (0..24).map(|task| call(1.3 * (task / 4) as f64, task, 1 + task % 4)).collect();

    assert!(times(&recorded(&calls), "-n 24")[0] < 1.4);
}

#[test]
fn embeddings_that_raise_the_peak_are_counted_and_billed_but_hold_no_worker() {
    let embeddings = (0..8).map(|index| call(2.0, 100 + index, 50 + index)).collect();
    let embeddings = with(with(embeddings, "kind", "embedding"), "model", "text-embedding-3-small");
    let folder = recorded(&[pool(28, 4), with(embeddings, "output_tokens", Value::Null)].concat());

    let sweep = sweep(&folder);

    assert_eq!(sweep["recorded"]["pool"]["workers"], 4);
    assert_times(&times(&folder, "-n 1"), &[28.0]);
    let replayed = &run(&folder, "replay run.jsonl --format json").json()["summary"];
    for (column, key) in [("cost.mean", "cost"), ("input_tokens.mean", "input_tokens"), ("llm_calls.mean", "calls")] {
        assert_near(&sweep["rows"][0][column], replayed[key].as_f64().unwrap(), 1e-9);
    }
    assert!(screen(&folder, "replay run.jsonl").contains("8 embeddings ran beside the workers"));
}

#[test]
fn chat_is_not_moved_to_an_embedding_model_that_shares_the_workers() {
    let mut calls = pool(28, 4);
    for call in calls.iter_mut().step_by(4) {
        call["kind"] = "embedding".into();
        call["model"] = "text-embedding-3-small".into();
    }

    let text = screen(&recorded(&calls), "sweep run.jsonl");

    assert!(text.contains("What to try") && !text.contains("on text-embedding"), "{text}");
}

#[test]
fn threads_that_outnumber_the_concurrent_calls_are_not_workers() {
    let mut calls = pool(40, 4);
    for (index, call) in calls.iter_mut().enumerate() {
        call["thread"] = (1 + index % 10).into();
    }
    let folder = recorded(&calls);

    assert_eq!(sweep(&folder)["recorded"]["pool"]["workers"], 4);
    assert_times(&times(&folder, "-n 1"), &[40.0]);
}

#[test]
fn stated_size_above_the_peak_shows_another_limit() {
    let folder = recorded(&with(pool(56, 4), "size", 8));

    assert_eq!(sweep(&folder)["recorded"]["pool"]["workers"], 8);
    assert_times(&times(&folder, "-n 2,8,32"), &[28.0, 14.3, 14.3]);
    assert!(screen(&folder, "sweep run.jsonl").contains("something else limits them"));
}

#[test]
fn stated_size_below_the_peak_keeps_the_calls_per_worker() {
    let folder = recorded(&with(pool(224, 4), "size", 2));

    assert_eq!(sweep(&folder)["recorded"]["pool"]["workers"], 2);
    assert_times(&times(&folder, "-n 1,2,4"), &[112.0, 56.0, 28.0]);
}

#[test]
fn later_turns_follow_the_quoted_first_turn() {
    assert_times(&times(&recorded(&turns_in_main_task(8)), "-n 1,8"), &[24.0, 3.0]);
}

#[test]
fn time_outside_the_calls_is_stated_only_above_a_tenth_of_the_run() {
    let start = call(0.0, 1, 1)["start"].as_f64().unwrap();
    let launched = |before: f64| recorded(&with(with(pool(56, 4), "run", start - before), "run_s", before + 14.5));

    for command in ["sweep run.jsonl", "replay run.jsonl"] {
        assert!(screen(&launched(5.0), command).contains("5.0 s before the first call"));
        assert!(!screen(&launched(0.5), command).contains("before the first call"));
    }
    assert_near(&sweep(&launched(0.5))["recorded"]["pool"]["before_calls_s"], 0.5, 1e-6);
}

#[test]
fn recording_saved_again_gives_the_same_pool() {
    let calls = with(pool(56, 4), "limit_requests", 50);
    let floats = with(with(with(calls.clone(), "recorder", 1.0), "status", 200.0), "after", Value::Null);
    let array = serde_json::to_string_pretty(&floats).unwrap();
    let expected = sweep(&recorded(&calls))["recorded"]["pool"].take();

    for text in [lines(&floats), array] {
        assert_eq!(sweep(&project(&[("run.jsonl", &text)]))["recorded"]["pool"], expected);
    }
}

/// Returns three rounds of three agents, each of which quotes the whole round before.
fn debate() -> Vec<Value> {
    let mut calls: Vec<Value> = (0..9).map(|task| call((task / 3) as f64, task, 1 + task % 3)).collect();
    for (task, call) in calls.iter_mut().enumerate().skip(3) {
        call["after"] = (0..3).map(|agent| format!("item-{}", task / 3 * 3 - 3 + agent)).collect();
    }
    calls
}

#[test]
fn every_headline_of_a_debate_has_the_warning_before_the_advice() {
    let folder = recorded(&debate());
    run(&folder, "sweep run.jsonl -o out").done();

    for (command, key) in [
        ("sweep run.jsonl", "/answer/headline"),
        ("sweep run.jsonl", "/summary/headline"),
        ("compare run.jsonl", "/answer/headline"),
        ("optimal run.jsonl", "/verdict"),
        ("report out", "/verdict"),
        ("sweep run.jsonl", "/headline"),
        ("sweep run.jsonl --brief", "/headline"),
    ] {
        let document = run(&folder, &format!("{command} --format json")).json();
        let lines = document.pointer(key).unwrap();
        assert!(lines[0].as_str().unwrap().starts_with("In 2 rounds"), "{command}, {key}: {lines}");
        assert!(lines[1].as_str().unwrap().starts_with("Use 3 workers"), "{command}, {key}: {lines}");
    }
    for command in ["compare run.jsonl", "optimal run.jsonl", "report out"] {
        assert!(screen(&folder, command).starts_with("In 2 rounds"), "{command}");
    }
}

#[test]
fn debate_is_warned_of_first_and_a_plain_pool_states_its_assumption() {
    let calls = debate();

    assert!(screen(&recorded(&calls), "sweep run.jsonl").starts_with("In 2 rounds, calls quote"));
    assert!(sweep(&recorded(&calls))["doubts"].to_string().contains("growing_work"));
    assert!(!screen(&recorded(&calls[..6]), "sweep run.jsonl").contains("debate"));

    let plain = screen(&recorded(&pool(28, 4)), "sweep run.jsonl");
    assert!(plain.contains("if the work stays the same") && plain.contains("brooks rehearse"), "{plain}");
}

#[test]
fn missed_recorded_time_withholds_advice_under_every_key() {
    // A third worker joins only for the last third of the run, but is simulated from the start.
    let late = (0..6).map(|index| call(14.0 + index as f64, 100 + index, 3));
    let folder = recorded(&pool(40, 2).into_iter().chain(late).collect::<Vec<_>>());

    let text = screen(&folder, "sweep run.jsonl");
    let sweep = sweep(&folder);

    assert!(text.starts_with("No advice") && !text.contains("advised"), "{text}");
    assert!(sweep["advice"][0]["agents"].is_null());
    assert_eq!(sweep["answer"]["advised"], json!([]));
    assert_eq!(sweep["chosen"], json!([]));
    assert!(sweep["doubts"].to_string().contains("unreproduced"));
}

#[test]
fn default_table_has_the_doublings_and_json_has_all_rows() {
    let folder = recorded(&pool(32, 3));

    let text = run(&folder, "sweep run.jsonl").done();

    let sizes: Vec<u32> = text
        .lines()
        .filter(|line| line.starts_with("    "))
        .filter_map(|line| line.split_whitespace().next()?.parse().ok())
        .collect();
    assert_eq!(sizes, [1, 2, 3, 4, 8, 16, 32]);
    assert!(column(&sweep(&folder), "agents").contains(&7.0));
}

#[test]
fn verbose_replay_has_the_shares_of_the_plain_one() {
    let folder = recorded(&(0..24).map(|task| call(0.4 * task as f64, task, 1 + task % 4)).collect::<Vec<_>>());

    let [plain, verbose] = ["replay run.jsonl", "replay -v run.jsonl"].map(|command| {
        let text = run(&folder, command).done();
        text.lines().filter(|line| line.contains('%')).map(str::to_owned).collect::<Vec<_>>()
    });

    assert_ne!(plain, [] as [String; 0]);
    assert_eq!(plain, verbose);
}

#[test]
fn a_pool_that_embeds_and_then_chats_with_hosted_models_gets_advice() {
    let mut calls = Vec::new();
    for task in 0..24 {
        let thread = 1 + task % 4;
        let start = 1.4 * (task / 4) as f64 + 0.13 * thread as f64;
        let mut embedding = call(start, task, thread);
        embedding["kind"] = "embedding".into();
        embedding["model"] = "text-embedding-3-small".into();
        embedding["output_tokens"] = Value::Null;
        embedding["duration_s"] = (0.35 + 0.01 * (task % 5) as f64).into();
        calls.extend([embedding, call(start + 0.4, task, thread)]);
    }

    let text = screen(&recorded(&calls), "sweep run.jsonl");

    assert!(text.contains("24 tasks on 4 workers") && !text.contains("slow each other down"), "{text}");
}

#[test]
fn a_recorder_file_can_be_swept_as_requests() {
    let folder = recorded(&with(with(pool(12, 1), "run", 1), "run_s", 20));

    let sweep = run(&folder, "sweep run.jsonl --columns as=requests --format json").json();

    assert!(sweep["rows"].as_array().is_some_and(|rows| !rows.is_empty()));
}
