//! Tests of the span reader, on small files in the form of OpenTelemetry's console exporter.

mod containers;
mod copies;
mod counting;
mod dialects;
mod exports;
mod importers;
mod logs;
mod prices;

use brooks::internal::table::{Head, ImportContext, SourceFile};
use brooks::internal::trace::check::check;
use brooks::internal::trace::import::IMPORTERS;
use brooks::internal::trace::{Trace, TraceSummary};
use serde_json::{Value, json};

use crate::support::json::lines;
use crate::support::notes::Notes;

/// Returns a span. Its path is `trace/id` or `trace/parent/id`, and its times are in seconds.
fn span(path: &str, name: &str, (start, end): (f64, f64), attributes: Value) -> Value {
    let parts: Vec<&str> = path.split('/').collect();
    let micros = |seconds: f64| 1_800_000_000_000_000 + (seconds * 1e6).round() as u64;
    let mut span = json!({
        "name": name, "context": { "trace_id": parts[0], "span_id": parts.last() },
        "parent_id": (parts.len() == 3).then(|| parts[1]), "start_time": micros(start), "end_time": micros(end),
    });
    span["attributes"] = attributes;
    span
}

/// Returns a call of 1,000 and 100 tokens in the `GenAI` dialect.
fn call(path: &str, times: (f64, f64)) -> Value {
    let attributes = json!({
        "gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4.1",
        "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 100,
    });
    span(path, "chat gpt-4.1", times, attributes)
}

fn with(mut span: Value, key: &str, value: impl Into<Value>) -> Value {
    span["attributes"][key] = value.into();
    span
}

/// Detects the format of a valid file, and returns its traces and the notes.
fn read_text(path: &str, text: &str) -> (Vec<Trace>, Notes) {
    let head = Head { path, start: text.as_bytes(), end: text.as_bytes() };
    let importer = IMPORTERS.iter().find(|importer| (importer.sniff)(&head).is_some()).expect(text);
    let mut context = ImportContext::default();
    let traces = (importer.read)(&[SourceFile { path: path.to_owned(), bytes: text.into() }], &mut context);
    assert!(context.problems.is_empty(), "{}\n{text}", context.problems);
    for trace in &traces {
        check(trace, |fault| panic!("{}", fault.problem));
    }
    (traces, Notes::from_import(&context))
}

fn read(spans: &[Value]) -> Vec<Trace> {
    read_text("t.jsonl", &lines(spans)).0
}

/// Returns the calls, input tokens and milliseconds of each run.
fn totals(traces: &[Trace]) -> Vec<(usize, u64, u64)> {
    traces.iter().map(TraceSummary::of).map(|it| (it.llm_calls, it.input_tokens, it.duration.as_us() / 1000)).collect()
}

fn warnings(traces: &[Trace]) -> String {
    traces.iter().filter_map(|trace| trace.header.extra.get("x.warnings")).map(Value::to_string).collect()
}

fn agent(path: &str, name: &str, times: (f64, f64)) -> Value {
    span(path, name, times, json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name }))
}
