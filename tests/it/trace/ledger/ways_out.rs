//! The strict native reader, and the documented ways to read a log that brooks does not recognize.

use serde_json::{Value, json};

use super::{calls, csv, run};
use crate::support::binary::{Ran, brooks};
use crate::support::files::project;
use crate::support::json::{column, lines};

const TASKS: u64 = 6;
const MINUTE_US: u64 = 60_000_000;

fn step(number: u64) -> Value {
    json!({
        "record": "step", "id": format!("s{number}"), "after": [], "gen_ai.operation.name": "chat",
        "gen_ai.agent.name": "a", "start_us": number * MINUTE_US, "end_us": (number + 1) * MINUTE_US,
        "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 200,
    })
}

/// Runs a command on a trace in which each task writes the same file, and `last_step` follows.
fn run_on_trace(command: &str, last_step: Value) -> Ran {
    let tasks: Vec<Value> = (0..TASKS).map(|task| json!({ "id": format!("t{task}"), "depends_on": [] })).collect();
    let mut records = vec![json!({
        "record": "header", "schema": "brooks.trace", "version": "1.0", "trace": "t", "source": { "format": "custom" },
        "clock": { "origin": "start", "unit": "us" }, "agents": [{ "gen_ai.agent.name": "a" }], "tasks": tasks,
    })];
    for task in 0..TASKS {
        let mut work = step(task);
        work["task"] = format!("t{task}").into();
        work["files.write"] = json!([{ "path": "common.py" }]);
        records.push(work);
    }
    records.push(last_step);

    let folder = project(&[("run.steps.jsonl", &lines(&records))]);
    brooks(&format!("{command} run.steps.jsonl")).within(&folder).run()
}

fn last_step_with(key: &str, value: Value) -> Value {
    let mut last = step(TASKS);
    last[key] = value;
    last
}

#[test]
fn null_is_refused_for_a_required_key_only() {
    run_on_trace("replay", last_step_with("start_us", Value::Null)).fails(2, "start_us");
    run_on_trace("replay", last_step_with("task", Value::Null)).done();
}

#[test]
fn a_task_event_without_its_kind_is_skipped_with_a_warning() {
    let replay = run_on_trace("replay --format json", last_step_with("task.events", json!([{ "task": "t0" }]))).json();
    let notes = replay["notes"].as_array().expect("notes");
    assert!(notes.iter().any(|note| note["level"] == "warning" && note["text"].to_string().contains("task.events")));
}

#[test]
fn a_step_that_completes_all_tasks_leaves_them_their_shared_file() {
    let events = (0..TASKS).map(|task| json!({ "event": "complete", "task": format!("t{task}") })).collect();
    let sweep = run_on_trace("sweep -n 1,3 --format json", last_step_with("task.events", events)).json();
    let times = column(&sweep, "makespan_s.mean");
    assert!(times[1] > 0.8 * times[0], "{times:?}");
}

#[test]
fn a_table_without_a_header_has_numbered_columns_although_it_has_dates() {
    let log = "2026-03-04T10:00:03,gpt-4.1,1000,100,2500\n2026-03-04T10:00:09,gpt-4.1,2000,200,5500\n";
    let columns = "end=column_1,model=column_2,input_tokens=column_3,output_tokens=column_4,duration:ms=column_5";
    let replay = run(&format!("replay --format json --columns {columns}"), log).json();
    assert_eq!(replay["summary"]["input_tokens"], 3000);
}

#[test]
fn calibrate_names_sweep_for_a_log_of_calls() {
    assert!(run("calibrate -o profile.yaml", &csv(&calls())).done().contains("brooks sweep --tasks"));
}

#[test]
fn a_mapping_for_a_table_leaves_the_log_of_an_agent_alone() {
    let reply = json!({
        "type": "assistant", "uuid": "u2", "parentUuid": "u1", "sessionId": "s", "timestamp": "2026-03-04T10:00:05Z",
        "message": {
            "id": "m1", "role": "assistant", "model": "claude-sonnet-4-5", "content": [{ "type": "text", "text": "ok" }],
            "usage": { "input_tokens": 500, "output_tokens": 50 },
        },
    });
    let prompt = json!({
        "type": "user", "uuid": "u1", "parentUuid": null, "sessionId": "s", "timestamp": "2026-03-04T10:00:00Z",
        "message": { "role": "user", "content": "hello" },
    });
    let table = "timestamp,took,sent,got\n2026-03-04T11:00:00Z,2.5,1000,100\n";
    let folder = project(&[("logs/session.jsonl", &lines(&[prompt, reply])), ("logs/calls.csv", table)]);

    let columns = "start=timestamp,duration:s=took,input_tokens=sent,output_tokens=got";
    let replay = brooks(&format!("replay logs --format json --columns {columns}")).within(&folder).run().json();
    assert_eq!(replay["summary"]["input_tokens"], 1500);
    assert!(replay["notes"].to_string().contains("mapping-unused"));
}
