//! Each provider's reply gives the same counts in a file of `brooks record` and in every importer that can hold it.

use brooks::trace::read::{Memory, runs_of_scenario};
use brooks::trace::recorder::RecordedProgram;
use brooks::trace::{ImportRules, TraceStep};
use serde_json::{Value, json};

use crate::support::files::file;
use crate::support::json::lines;

const START: f64 = 1.8e9;

/// The usage in a provider's reply, and its right counts.
struct Case {
    name: &'static str,
    model: &'static str,
    /// The key of the usage in the reply.
    key: &'static str,
    usage: Value,
    /// The whole input, the cache reads, the cache writes and the output.
    counts: [u64; 4],
}

fn claude_thinking() -> Case {
    Case {
        name: "Claude's thinking is part of its output",
        model: "claude-sonnet-5",
        key: "usage",
        usage: json!({
            "input_tokens": 1000, "cache_read_input_tokens": 300, "cache_creation_input_tokens": 0,
            "output_tokens": 2000, "output_tokens_details": { "thinking_tokens": 1800 },
        }),
        counts: [1300, 300, 0, 2000],
    }
}

fn cases() -> Vec<Case> {
    vec![
        claude_thinking(),
        Case {
            name: "OpenAI's reasoning is part of its output",
            model: "gpt-6-sol",
            key: "usage",
            usage: json!({
                "prompt_tokens": 1000, "completion_tokens": 100, "total_tokens": 1100,
                "prompt_tokens_details": { "cached_tokens": 600 }, "completion_tokens_details": { "reasoning_tokens": 80 },
            }),
            counts: [1000, 600, 0, 100],
        },
    ]
}

fn recorded(case: &Case) -> String {
    let hashes = json!({ "text": "", "ids": "" });
    let event = json!({ "call": {
        "process": 1, "thread": 1, "start": START, "duration_s": 3, "status": 200, "model": case.model,
        "is_embedding": false, "usage": case.usage, "server": "other", "limits": {}, "body": 1,
        "request": hashes, "reply": hashes,
    }});
    let program = RecordedProgram::from_events(&mut |sink| {
        sink(event.to_string().as_bytes());
        Ok(())
    });

    let mut rows = Vec::new();
    program.expect("an event").write(&mut rows).expect("written");
    String::from_utf8(rows).expect("text")
}

/// Returns a file in each format that holds the reply, with the name of the format.
fn recordings(case: &Case) -> Vec<(&'static str, String)> {
    let reply = json!({ "model": case.model, case.key: case.usage });
    let span = json!({
        "name": "chat", "context": { "trace_id": "t", "span_id": "a" }, "parent_id": null,
        "start_time": START, "end_time": START + 3.0,
        "attributes": { "openinference.span.kind": "LLM", "output.value": reply.to_string() },
    });
    let run = json!({ "id": "a", "run_type": "llm", "start_time": START, "end_time": START + 3.0, "outputs": reply });
    let span_with_usage = json!({
        "span_id": "a", "trace_id": "t", "span_kind": "llm", "start_time": START, "end_time": START + 3.0,
        "model": case.model, case.key: case.usage,
    });
    let row = json!({ "start": START, "duration_s": 3, "response": reply });
    let answer = json!({ "role": "assistant", "extra": { "response": { "model": case.model, "usage": case.usage } } });
    let trajectory = json!({ "trajectory_format": "mini-swe-agent-1", "messages": [answer] });

    vec![
        ("the recorder", recorded(case)),
        ("a span", lines(&[span])),
        ("an export", lines(&[run])),
        ("a row of spans", lines(&[span_with_usage])),
        ("a table", lines(&[row])),
        ("mini-swe-agent", trajectory.to_string()),
    ]
}

fn only_call(text: &str, rules: ImportRules) -> Option<TraceStep> {
    let files = [file("log.json", text)];
    let runs = runs_of_scenario(&Memory::new(&files), "log.json", None, rules).ok()?;
    runs.traces.iter().flat_map(|trace| &trace.steps).find(|step| step.tokens().is_some()).cloned()
}

fn counts(text: &str, rules: ImportRules) -> Option<[u64; 4]> {
    let tokens = only_call(text, rules)?.tokens()?;
    Some([tokens.input(), tokens.cache_read, tokens.cache_write + tokens.cache_write_1h, tokens.output])
}

#[test]
fn every_reader_counts_each_reply_right() {
    let mut wrong = Vec::new();
    for case in cases() {
        for (format, text) in recordings(&case) {
            let found = counts(&text, ImportRules::Current);
            if found != Some(case.counts) {
                wrong.push(format!("{}, in {format}: {found:?} instead of {:?}", case.name, case.counts));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn older_baselines_keep_their_counts() {
    let recordings = recordings(&claude_thinking());
    let (_, trajectory) = recordings.iter().find(|(format, _)| *format == "mini-swe-agent").expect("a trajectory");
    assert_eq!(counts(trajectory, ImportRules::Model15), Some([1300, 300, 0, 3800]));
}
