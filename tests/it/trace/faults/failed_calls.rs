//! Failed attempts to call a model, and waiting for the next one.

use serde_json::{Value, json};

use super::{counts, file, lines, only, work_and_loss};
use brooks::internal::table::SourceFile;
use brooks::internal::trace::TraceSummary;

fn at(seconds: u64) -> String {
    format!("2026-05-01T10:{:02}:{:02}Z", seconds / 60, seconds % 60)
}

/// A span of a call with its status; a failed one has a code of 2.
fn otlp(id: &str, (from, to): (u64, u64), code: u32, attributes: &Value) -> Value {
    let nanos = |seconds: u64| (1_780_000_000 + seconds) * 1_000_000_000;
    let list = attributes.as_object().into_iter().flatten();
    let attributes: Vec<Value> = list.map(|(key, value)| json!({"key": key, "value": value})).collect();
    json!({
        "traceId": "cdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcd", "spanId": id, "name": "chat",
        "startTimeUnixNano": nanos(from), "endTimeUnixNano": nanos(to), "attributes": attributes,
        "status": {"code": code},
    })
}

/// Spans of a failed call of a minute, and of a retry of half a minute. The failed one has output tokens, or none.
fn spans(output: Option<u32>) -> SourceFile {
    let chat = json!({"stringValue": "chat"});
    let mut failed = json!({"gen_ai.operation.name": chat, "error.type": {"stringValue": "RateLimitError"}});
    if let Some(tokens) = output {
        failed["gen_ai.usage.output_tokens"] = json!({"intValue": tokens});
    }
    let usage = json!({"gen_ai.operation.name": chat, "gen_ai.usage.input_tokens": {"intValue": 9}, "gen_ai.usage.output_tokens": {"intValue": 1}});
    let spans = [otlp("0000000000000001", (0, 60), 2, &failed), otlp("0000000000000002", (70, 100), 1, &usage)];
    file("a.json", json!({"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}).to_string())
}

fn observation(id: &str, (from, to): (u64, u64), level: &str, usage: &Value) -> Value {
    json!({
        "id": id, "traceId": "t", "parentObservationId": null, "type": "GENERATION", "name": "llm", "model": "m",
        "startTime": at(from), "endTime": at(to), "level": level, "usageDetails": usage,
    })
}

#[test]
fn failed_calls_count_as_lost_time_in_every_format() {
    let rows = [
        observation("1", (0, 60), "ERROR", &json!({})),
        observation("2", (70, 100), "DEFAULT", &json!({"input": 9, "output": 1})),
    ];
    let table = |name: &str, values: [&str; 2]| {
        let [failed, fine] = values;
        let text =
            format!("start,end,agent,input_tokens,output_tokens,{name}\n0,60,a,,,{failed}\n70,100,a,9,1,{fine}\n");
        file("t.csv", text)
    };
    let event = |from: u64, to: u64, rest: &Value| {
        let mut event = json!({"event": "model", "timestamp": at(from), "completed": at(to), "model": "m"});
        for (key, value) in rest.as_object().into_iter().flatten() {
            event[key] = value.clone();
        }
        event
    };
    let answer = json!({"output": {"usage": {"input_tokens": 9, "output_tokens": 1}}});
    let events = [event(0, 60, &json!({"error": "refused", "output": {}})), event(70, 100, &answer)];
    for (format, source) in [
        ("otlp", spans(None)),
        ("observations", lines("l.jsonl", &rows)),
        ("table", table("error", ["RateLimitError", ""])),
        ("table", table("status", ["429", "200"])),
        ("table", table("Status", ["Failed", "completed"])),
        ("inspect", file("l.json", json!({"eval": {}, "samples": [{"id": "a", "events": events}]}).to_string())),
    ] {
        let (trace, _) = only(format, &[source]);
        assert_eq!(work_and_loss(&trace), (30.0, 60.0), "{format}");
        assert_eq!((counts(&trace), TraceSummary::of(&trace).failed_calls), ((1, 0, 9, 1), 1), "{format}");
        let quality = trace.header.quality.iter().find(|(name, _)| name == "gen_ai.usage.output_tokens");
        assert_eq!(quality.map(|(_, quality)| quality.name()), Some("recorded"), "{format}");
    }
}

#[test]
fn failed_call_with_reply_counts_as_work() {
    let (trace, _) = only("otlp", &[spans(Some(4))]);
    assert_eq!(work_and_loss(&trace), (90.0, 0.0));
    assert_eq!((counts(&trace), TraceSummary::of(&trace).failed_calls), ((1, 0, 9, 5), 1));
}

#[test]
fn time_spent_on_retries_in_an_inspect_log_counts_as_waiting() {
    let event = |from: u64, to: u64| {
        json!({
            "event": "model", "timestamp": at(from), "completed": at(to), "working_time": 10, "model": "m",
            "retries": 3, "output": {"usage": {"input_tokens": 9, "output_tokens": 1}},
        })
    };
    let log = json!({"eval": {}, "samples": [{"id": "a", "events": [event(0, 100), event(100, 110)]}]}).to_string();
    let (trace, _) = only("inspect", &[file("l.json", log)]);
    let metrics =
        brooks::internal::corpus::RecordedRun::from_trace(&trace, brooks::internal::team::Prices::default()).metrics;
    assert_eq!((metrics.budget.work.as_secs(), metrics.budget.waiting.as_secs()), (20.0, 90.0));
}
