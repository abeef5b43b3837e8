//! Logs whose obvious reading is wrong.

use serde_json::{Value, json};

use super::{CALL_COST, Totals, assert_cost, at, lines, run};

fn call(start: u32) -> Value {
    json!({ "start": at(start), "end": at(start + 3), "model": "gpt-4.1", "input_tokens": 1000, "output_tokens": 500 })
}

fn without(mut row: Value, keys: &[&str]) -> Value {
    row.as_object_mut().expect("an object").retain(|key, _| !keys.contains(&key.as_str()));
    row
}

fn span(id: &str, name: &str, (start, end): (u32, u32), attributes: &Value) -> Value {
    let parent = id.rsplit_once('/').map(|(parent, _)| parent);
    json!({ "trace_id": "t", "span_id": id, "parent_id": parent, "name": name, "start_time": at(start),
        "end_time": at(end), "attributes": attributes })
}

fn chat(id: &str, times: (u32, u32)) -> Value {
    let attributes = json!({ "gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4.1",
        "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 500 });
    span(id, "chat", times, &attributes)
}

fn agent(id: &str, name: &str, times: (u32, u32)) -> Value {
    span(id, name, times, &json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name }))
}

fn replayed(text: &str) -> Value {
    run("replay", "log.jsonl", text, &["--format", "json"]).json()
}

fn printed(text: &str) -> (String, String) {
    let ran = run("replay", "log.jsonl", text, &[]).exits(0);
    (ran.stdout, ran.stderr)
}

#[test]
fn plain_lines_before_json_lines_are_skipped() {
    let table = lines(&[call(0), call(10)]);
    let spans = lines(&[agent("r", "writer", (0, 6)), chat("r/a", (0, 3)), chat("r/b", (3, 6))]);

    for banner in ["Session opened\n", "[INFO] start, version 2\n\n2026-03-02 08:00:00 ready\n"] {
        for log in [format!("{banner}{table}"), format!("{banner}{spans}")] {
            assert_eq!(Totals::from_json(&replayed(&log)), Totals::standard(2), "{log}");
            assert!(printed(&log).1.contains("log.jsonl:1: skipped"));
        }
    }
}

#[test]
fn rows_that_only_name_a_model_are_not_calls() {
    let asked = |time| json!({ "timestamp": at(time), "model": "gpt-4.1" });
    let log = lines(&[asked(0), without(call(3), &["end"]), asked(10), without(call(13), &["end"])]);
    let log = log.replace("\"start\"", "\"timestamp\"");

    assert_eq!(Totals::from_json(&replayed(&log)).calls, 2);
    assert!(printed(&log).1.contains("warning: log.jsonl: left out 2 rows with a model but no tokens"));
}

#[test]
fn lookalike_of_an_agent_log_keeps_its_tokens() {
    let line = |kind: &str, time| {
        json!({ "uuid": format!("u{time}"), "parentUuid": null, "sessionId": "s", "timestamp": at(time), "type": kind,
            "message": { "role": kind, "parts": [{ "text": "some words" }] } })
    };
    let mut reply = line("assistant", 3);
    reply["model"] = json!("gpt-4.1");
    reply["usageMetadata"] = json!({ "promptTokenCount": 1000, "candidatesTokenCount": 500 });
    let log = lines(&[line("user", 0), reply]);

    assert_cost(&replayed(&log), CALL_COST);
    assert!(printed(&log).1.contains("resembles a log of claude-code"));
}

#[test]
fn stated_costs_count_for_calls_without_tokens() {
    let paid = |start| {
        let mut row = without(call(start), &["input_tokens", "output_tokens"]);
        row["cost_usd"] = json!(0.25);
        row
    };
    assert_cost(&replayed(&lines(&[paid(0), paid(10)])), 0.5);
    assert_cost(&replayed(&lines(&[paid(0), call(10)])), 0.25 + CALL_COST);

    let incomplete = lines(&[paid(0), without(paid(10), &["cost_usd"])]);
    assert!(replayed(&incomplete)["summary"]["cost"].is_null());
    assert!(printed(&incomplete).0.contains("cost $0.25 or more"));
}

#[test]
fn missing_model_is_not_blamed_on_tokens() {
    let (stdout, _) = printed(&lines(&[without(call(0), &["model"])]));
    assert!(stdout.contains("cost unknown; no call names its model"), "{stdout}");
}

#[test]
fn missing_price_is_not_counted_as_free() {
    let mut unpriced = call(10);
    unpriced["model"] = json!("acme-7");
    let log = lines(&[call(0), unpriced]);

    let stdout = run("analyze", "log.jsonl", &log, &[]).exits(0).stdout;
    assert!(!stdout.contains('$'), "{stdout}");
    assert!(run("run", "log.jsonl", &log, &["--format", "json"]).json()["metrics"]["cost"].is_null());
}

#[test]
fn long_reply_without_duration_takes_the_idle_time_beside_it() {
    for instant in [(3, 3), (0, 0)] {
        let log = lines(&[agent("r", "writer", (0, 3)), chat("r/a", instant)]);
        assert_eq!(Totals::from_json(&replayed(&log)), Totals::standard(1));
        assert!(printed(&log).1.contains("warning: a long reply is recorded without a duration"));
    }

    let mut instant = call(10);
    instant["end"] = json!(at(10));
    assert!(printed(&lines(&[call(0), instant])).1.contains("with a long reply is missing or zero"));
}

#[test]
fn wait_for_a_free_worker_is_not_calibrated_as_work() {
    let ask = |id: &str, end| {
        span(id, "ask", (3, end), &json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "ask" }))
    };

    // The second worker waits for the first, either before its own span or inside it.
    for second_starts in [6, 3] {
        let log = lines(&[
            agent("r", "planner", (0, 9)),
            chat("r/c", (0, 3)),
            ask("r/a", 6),
            agent("r/a/w", "first", (3, 6)),
            chat("r/a/w/c", (3, 6)),
            ask("r/b", 9),
            agent("r/b/w", "second", (second_starts, 9)),
            chat("r/b/w/c", (6, 9)),
        ]);
        let stdout = run("calibrate", "log.jsonl", &log, &["-o", "profile.yaml"]).stdout;
        let line = stdout.lines().find(|line| line.trim_start().starts_with("active time")).expect("a row");
        assert_eq!(line.split_whitespace().nth(2), Some("9.0"), "{stdout}");
    }
}

#[test]
fn cached_tokens_are_taken_from_the_reply() {
    let usage = json!({ "input_tokens": 1000, "output_tokens": 500, "input_tokens_details": { "cached_tokens": 400 } });
    let mut call = chat("r", (0, 3));
    call["attributes"]["output.value"] = json!({ "usage": usage }).to_string().into();
    assert_cost(&replayed(&lines(&[call])), CALL_COST - 400.0 * 1.5e-6);
}
