//! Logs and spans that programs write in their own ways.

use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::notes::Notes;

const STAMPED: &str = "timestamp,model,prompt_tokens,completion_tokens\n2026-03-02T09:00:00Z,gpt-4.1,1000,500\n\
    2026-03-02T09:01:00Z,gpt-4.1,1000,500\n2026-03-02T11:00:00Z,gpt-4.1,1000,500\n";

fn lines(rows: &[Value]) -> String {
    rows.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}

fn json_of(command: &str, name: &str, text: &str) -> Value {
    let folder = project(&[(name, text)]);
    brooks(format!("{command} {name} --format json").as_str()).within(&folder).run().json()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64) {
    assert!(value.as_f64().is_some_and(|it| (it - expected).abs() < 1e-6), "{value}, not {expected}");
}

#[test]
fn log_without_durations_is_priced_but_not_simulated() {
    let call = |event: &str| json!({ "ts": "2026-03-02T09:00:00Z", "event": event, "model": "gpt-4.1", "usage": { "input_tokens": 1000, "output_tokens": 500 } });
    let logs = [
        ("stamped.csv", STAMPED.to_owned()),
        ("bare.csv", format!("model,tokens_in,tokens_out\n{}", "gpt-4.1,1000,500\n".repeat(3))),
        (
            "empty.csv",
            format!("ts,model,input_tokens,output_tokens,latency\n{}", "1772442000,gpt-4.1,1000,500,\n".repeat(3)),
        ),
        ("events.jsonl", lines(&[call("llm_request"), call("llm_request"), call("llm_request")])),
        ("list.json", json!({ "total": 3, "history": [call("chat"), call("chat"), call("chat")] }).to_string()),
    ];
    for (name, text) in logs {
        assert_near(&json_of("replay", name, &text)["summary"]["cost"], 0.018);
        let folder = project(&[(name, text.as_str())]);
        let shown = brooks(&["replay", name]).within(&folder).run().exits(0).stdout;
        assert!(shown.contains("cost $0.018") && !shown.contains("Workflow"), "{shown}");
        brooks(&["sweep", name]).within(&folder).run().fails(2, "`brooks replay` gives the tokens and costs");
    }
}

#[test]
fn mapping_the_timestamp_column_changes_neither_cost_nor_request_count() {
    let call = |at: &str| {
        let usage = json!({ "promptTokenCount": 562, "candidatesTokenCount": 11, "thoughtsTokenCount": 285, "totalTokenCount": 858 });
        json!({ "ts": at, "model": "gemini-2.5-flash", "usageMetadata": usage })
    };
    let log = lines(&[call("2026-03-02T09:00:00Z"), call("2026-03-02T10:00:00Z")]);
    for command in ["replay", "replay --columns start=ts", "replay --columns start=ts,end=ts"] {
        let summary = &json_of(command, "log.jsonl", &log)["summary"];
        assert_near(&summary["cost"], 2.0 * (562.0 * 0.3 + 296.0 * 2.5) / 1e6);
        assert_eq!(summary["runs"], 2, "{command}");
    }
}

#[test]
fn usage_log_beside_a_recording_is_not_counted_twice() {
    let timed = "start,duration_s,model,input_tokens,output_tokens\n2026-03-02T09:00:00Z,2,gpt-4.1,1000,500\n";
    let folder = project(&[("logs/usage.csv", STAMPED), ("logs/calls.csv", timed)]);
    assert_near(&brooks("replay logs --format json").within(&folder).run().json()["summary"]["cost"], 0.006);
    let stderr = brooks("replay logs").within(&folder).run().exits(0).stderr;
    assert!(stderr.contains("skipped 1 file (no durations"), "{stderr}");
}

#[test]
fn import_ignores_readme_in_log_folder() {
    let timed = "start,duration_s,model,input_tokens,output_tokens\n2026-03-02T09:00:00Z,2,gpt-4.1,1000,500\n";
    let folder = project(&[("logs/README.txt", "From staging."), ("logs/march/calls.csv", timed)]);
    brooks("sweep logs -n 1").within(&folder).run().exits(0);
}

/// A request of 10 s with two calls, each inside a span with one of these names.
fn two_steps(steps: [&str; 2], models: [&str; 2]) -> String {
    let span = |id: &str, parent: Option<&str>, name: &str, start: u32, end: u32| json!({ "span_id": id, "parent_id": parent, "name": name, "start_time": start, "end_time": end });
    let mut spans = vec![span("root", None, "interaction", 0, 10)];
    for ((step, model), start) in steps.into_iter().zip(models).zip([2, 5]) {
        let id = format!("step{start}");
        let mut call = span(&format!("call{start}"), Some(&id), &format!("LLM: {model}"), start, start + 3);
        call["metrics"] = json!({ "prompt_tokens_total": 1000, "completion_tokens_total": 500 });
        spans.extend([span(&id, Some("root"), step, start, start + 3), call]);
    }
    json!({ "trace_id": "t", "spans": spans }).to_string()
}

#[test]
fn import_derives_roles_and_models_from_span_names() {
    for (steps, roles) in [
        (["action: check_input", "action: write_reply"], ["check_input", "write_reply"]),
        (["Check input", "Write reply"], ["Check input", "Write reply"]),
    ] {
        let spans = two_steps(steps, ["gpt-4.1"; 2]);
        let run = &json_of("replay", "spans.json", &spans)["runs"][0];
        assert_eq!([0, 1].map(|at: usize| run["workflow"]["roles"][at]["role"].as_str()), roles.map(Some));
        assert_near(&run["cost"], 0.012);
        let mapped = json_of("replay --columns model=name", "spans.json", &spans);
        assert_eq!(mapped["runs"][0]["workflow"]["roles"].as_array().map(Vec::len), Some(2));
    }
}

#[test]
fn request_duration_equals_root_span_duration() {
    let run = &json_of("replay", "spans.json", &two_steps(["check", "write"], ["gpt-4.1"; 2]))["runs"][0];
    for time in [&run["recorded_s"], &run["replayed_s"], &run["workflow"]["graph"]["recorded_s"]] {
        assert_near(time, 10.0);
    }
    assert_near(&run["wall_clock"]["unrecorded_s"], 4.0);
}

#[test]
fn sweep_does_not_suggest_switching_to_a_dated_name_of_the_same_model() {
    let suggests_model = |models| {
        let answer = json_of("sweep -n 1", "spans.json", &two_steps(["check", "write"], models));
        answer.to_string().contains(".model=")
    };
    assert!(suggests_model(["gpt-5", "gpt-5-nano"]) && !suggests_model(["gpt-5", "gpt-5-2025-08-07"]));
}

/// Returns two requests of two calls, each of 3 s and $0.006 on gpt-4.1, with more keys.
fn calls_with(more: &Value) -> Vec<Value> {
    let call = |(request, at): (u32, &str)| {
        let mut row = json!({ "request_id": format!("r{request}"), "start": format!("2026-03-02T09:{at}Z"), "latency_ms": 3000,
            "input_tokens": 1000, "output_tokens": 500 });
        row.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        row
    };
    [(1, "00:00"), (1, "00:03"), (2, "02:00"), (2, "02:03")].map(call).into()
}

#[test]
fn call_is_priced_by_response_model_not_request_model() {
    for models in [
        json!({ "request_model": "gpt-4.1-mini", "response_model": "gpt-4.1" }),
        json!({ "requested_model": "gpt-4.1-mini", "served_model": "gpt-4.1" }),
        json!({ "model": "gpt-4.1-mini", "response": { "model": "gpt-4.1" } }),
        json!({ "model": "smart", "model_id": "gpt-4.1" }),
        json!({ "model": "gpt-4.1", "model_id": "cm7abc123", "response_model": "Invoice" }),
        json!({ "model": "gpt-4.1", "judge": { "model": "gpt-4.1-mini" } }),
    ] {
        assert_near(&json_of("replay", "calls.jsonl", &lines(&calls_with(&models)))["summary"]["cost"], 0.024);
    }
    let mut rows = calls_with(&json!({ "model": "gpt-4.1-mini", "response_model": "gpt-4.1" }));
    rows[3]["response_model"] = Value::Null;
    assert_near(&json_of("replay", "calls.jsonl", &lines(&rows))["summary"]["cost"], 0.0192);
}

#[test]
fn warns_of_tokens_recorded_only_in_total() {
    let mut rows = calls_with(&json!({ "model": "gpt-4.1", "total_tokens": 1500 }));
    let notes = |rows: &[Value]| Notes::from_json(&json_of("replay", "calls.jsonl", &lines(rows)));
    assert!(!notes(&rows).has_warning());
    (rows[0]["input_tokens"], rows[0]["output_tokens"]) = (json!(0), json!(0));
    notes(&rows).assert_warns("tokens-only-in-total", &["calls.jsonl: total_tokens ", "1 call "]);
}

#[test]
fn reads_calls_after_logger_prefix() {
    for (open, close) in [("", ",250 - llm - INFO -"), ("[", ".250] INFO")] {
        let mut text = vec![format!("{open}2026-03-02 08:59:00{close} listening")];
        for mut row in calls_with(&json!({ "model": "gpt-4.1" })) {
            let start = row.as_object_mut().unwrap().remove("start").unwrap();
            text.push(format!("{open}{}{close} {row}", start.as_str().unwrap().replace('T', " ").replace('Z', "")));
        }
        let text = text.join("\n");
        assert_near(&json_of("replay", "app.log", &text)["summary"]["cost"], 0.024);
        assert_near(&json_of("sweep -n 1", "app.log", &text)["rows"][0]["makespan_s.mean"], 6.0);
        let cut_off = format!("{text}\n{open}2026-03-02 09:03:00{close} {{\"input_tokens");
        Notes::from_json(&json_of("replay", "app.log", &cut_off))
            .assert_warns("broken-lines", &["app.log: ", "1 line "]);
    }
}

#[test]
fn import_groups_spans_nested_in_events_by_their_trace_id() {
    let mut rows = Vec::new();
    for (trace, start, end) in
        [(1, "00:00", "00:03"), (1, "00:03", "00:06"), (2, "02:00", "02:03"), (2, "02:03", "02:06")]
    {
        let [start, end] = [start, end].map(|at| format!("2026-03-02T09:{at}Z"));
        let mut span = json!({ "id": format!("span_{}", rows.len()), "trace_id": format!("trace_{trace}"), "parent_id": null,
            "started_at": start, "ended_at": null, "span_data": { "type": "generation", "model": "gpt-4.1" } });
        rows.push(json!({ "event": "span_start", "timestamp": start, "span": span }));
        span["ended_at"] = json!(end);
        span["span_data"]["usage"] = json!({ "input_tokens": 1000, "output_tokens": 500 });
        rows.push(json!({ "event": "span_end", "timestamp": end, "span": span }));
    }
    assert_near(&json_of("replay", "events.jsonl", &lines(&rows))["summary"]["cost"], 0.024);
    assert_near(&json_of("sweep -n 1", "events.jsonl", &lines(&rows))["rows"][0]["makespan_s.mean"], 6.0);
}

#[test]
fn error_names_missing_header_or_model_column() {
    let folder = project(&[
        ("bare.csv", "2026-03-02T09:00:00,gpt-4.1,1000,500,3000\n2026-03-02T09:00:03,gpt-4.1,1000,500,3000\n"),
        ("tokens.csv", "input tokens,output tokens,modell\n1000,500,gpt-4.1\n"),
    ]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("replay bare.csv").fails(2, "its first line has values instead of names");
    run("replay tokens.csv").fails(2, "--columns model=NAME");
    assert_near(&run("replay tokens.csv --columns model=modell --format json").json()["summary"]["cost"], 0.006);
}

#[test]
fn replay_notes_that_native_trace_ignores_columns_option() {
    let folder =
        project(&[("calls.csv", "start,model,input_tokens,output_tokens,duration_ms\n0,gpt-4.1,1000,500,3000\n")]);
    let run = |line: &str| brooks(line).within(&folder).run();
    run("import table calls.csv -o calls.steps.jsonl").done();
    let has_note = |line: &str| run(line).exits(0).stderr.contains("--columns applies to the format");
    assert!(has_note("replay calls.steps.jsonl --columns start=x"));
    assert!(!has_note("replay calls.steps.jsonl"));
}
