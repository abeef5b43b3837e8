//! The check of a logged run judges its input tokens apart from the noise of the replies.

use std::fmt::Write as _;

use serde_json::Value;

use super::check_timings::rewritten;
use super::recorder_files::call;
use crate::support::binary::run_outside_ci as run;
use crate::support::json::lines;

const TASKS: usize = 40;
const WORKERS: usize = 4;

/// Returns the length of a reply, which varies widely from day to day.
fn reply(task: usize, day: usize) -> usize {
    100 + 25 * ((task * (7 + 4 * day) + 13 * day) % TASKS)
}

/// Returns the length of a document. The longest is about 50 times as long as the shortest.
fn document(task: usize) -> usize {
    100 + 3 * (task * 17 % TASKS).pow(2)
}

fn table(day: usize, tasks: usize, input_of: impl Fn(usize) -> usize) -> String {
    let mut text = "start,duration_s,task,model,input_tokens,output_tokens,status\n".to_owned();
    for task in 0..tasks {
        let start = 1_790_000_000 + 2 * (task / WORKERS);
        let _ = writeln!(text, "{start},1.99,t{task},gpt-6-sol,{},{},200", input_of(task), reply(task, day));
    }
    text
}

/// Returns the rows of a recording, whose tasks have no ids.
fn recording(day: usize, input_of: impl Fn(usize) -> usize) -> Vec<Value> {
    let mut rows = Vec::new();
    for task in 0..TASKS {
        let mut row = call((1 + task / WORKERS) as f64, task + 1, task % WORKERS + 1);
        row["input_tokens"] = input_of(task).into();
        row["output_tokens"] = (reply(task, day) + day).into();
        rows.push(row);
    }
    rows
}

fn check_recordings(before: &[Value], now: &[Value], code: i32) -> Value {
    let report = run(&rewritten("run.jsonl", &lines(before), &lines(now)), "check --format json").json_with_code(code);
    report["scenarios"][0]["run"]["metrics"]["input_tokens"].clone()
}

#[test]
fn longer_prompts_fail_although_the_replies_hide_their_cost() {
    let folder = rewritten("log.csv", &table(1, TASKS, |_| 500), &table(3, TASKS, |_| 550));

    let text = run(&folder, "check").exits(1).stdout;

    assert!(text.starts_with("fail: log: a task needs 550 input tokens instead of 500"), "{text}");
    run(&folder, "check --tolerance cost=60%").exits(0);
}

#[test]
fn pass_states_the_rise_that_it_rules_out() {
    let folder = rewritten("log.csv", &table(1, TASKS, |_| 500), &table(3, TASKS, |_| 505));

    let text = run(&folder, "check").done().split_whitespace().collect::<Vec<_>>().join(" ");

    assert!(text.contains("% higher cost and 1 % more input tokens"), "{text}");
}

#[test]
fn tasks_without_ids_are_paired_by_size_after_an_edit_to_the_prompt() {
    let reversed = |task: usize| document(TASKS - 1 - task);
    let before = recording(1, document);

    assert_eq!(check_recordings(&before, &recording(3, |task| reversed(task) + 150), 1)["verdict"], "worse");
    assert_eq!(check_recordings(&before, &recording(3, reversed), 0)["verdict"], "equivalent");
}

#[test]
fn tasks_without_ids_are_paired_by_their_order_if_their_inputs_agree() {
    let longer = |task: usize| document(task) * (110 + task % 21) / 100;

    assert_eq!(check_recordings(&recording(1, document), &recording(3, longer), 1)["verdict"], "worse");
}

#[test]
fn another_sample_of_inputs_passes() {
    let other_documents = |task: usize| 300 + 75 * (task * 11 % TASKS);

    check_recordings(&recording(1, document), &recording(3, other_documents), 0);
}

#[test]
fn longer_plan_that_all_tasks_quote_is_chance() {
    let planned = |day: usize, plan_tokens: usize, prompt: usize| {
        let mut plan = call(0.0, 99, 9);
        plan["output_tokens"] = plan_tokens.into();
        let mut rows = recording(day, |_| prompt + plan_tokens);
        for row in &mut rows {
            row["after"] = serde_json::json!(["item-99"]);
        }
        [vec![plan], rows].concat()
    };

    check_recordings(&planned(1, 300, 500), &planned(3, 420, 500), 0);
    assert_eq!(check_recordings(&planned(1, 300, 500), &planned(3, 310, 620), 1)["verdict"], "worse");
}

#[test]
fn log_that_lacks_its_last_tasks_is_inconclusive() {
    let folder = rewritten("log.csv", &table(1, TASKS, document), &table(3, TASKS - WORKERS, document));

    let text = run(&folder, "check --allow-better").exits(4).stdout;

    assert!(text.contains("only 36 of 40 tasks"), "{text}");
}
