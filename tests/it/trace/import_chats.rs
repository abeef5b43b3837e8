//! Logs of chats with coding agents, made for the tests: one small session in each format.

#![expect(clippy::float_cmp, reason = "times are small whole numbers")]

use std::path::Path;

use brooks::internal::table::{Head, ImportContext, SourceFile};
use brooks::internal::trace::import::{self, IMPORTERS};
use brooks::internal::trace::{Operation, Trace, TraceSummary, check, native};
use serde_json::{Value, json};

use crate::support::notes::Notes;
use crate::support::random_worlds::Draws;
use crate::support::worlds;
use crate::trace::import_tables;

/// Text that no trace may contain.
const MARKER: &str = "quagga";
/// Start of the sessions, in seconds since 1970.
const START: u64 = 1_780_000_000;

fn read(format: &str, path: &str, text: &str) -> (Trace, Notes) {
    let file = SourceFile { path: path.to_owned(), bytes: text.as_bytes().to_vec() };
    let head = Head { path, start: &file.bytes, end: &[] };
    let found = IMPORTERS.iter().find(|row| (row.sniff)(&head).is_some()).map(|row| row.name);
    assert_eq!(found, Some(format), "{path}");
    let mut reading = ImportContext::default();
    let mut traces = (import::find(format).expect("it is there").read)(&[file], &mut reading);
    assert!(reading.problems.is_empty() && traces.len() == 1, "{}", reading.problems);
    let trace = traces.remove(0);
    check::check(&trace, |fault| panic!("{format}: {}", fault.problem));
    assert!(!native::write(&trace).contains(MARKER), "{format} keeps text");
    (trace, Notes::from_import(&reading))
}

fn lines(values: &[Value]) -> String {
    values.iter().map(|value| format!("{value}\n")).collect::<Vec<_>>().concat()
}

fn iso(seconds: u64) -> String {
    format!("2026-05-28T20:{:02}:{:02}Z", 26 + (40 + seconds) / 60, (40 + seconds) % 60)
}

/// Operation, start and end of every step.
fn steps(trace: &Trace) -> Vec<(String, f64, f64)> {
    let name = |operation: Operation| operation.name(&trace.names).to_owned();
    trace.steps.iter().map(|step| (name(step.operation), step.start.as_secs(), step.end.as_secs())).collect()
}

fn step(operation: &str, start: u32, end: u32) -> (String, f64, f64) {
    (operation.to_owned(), f64::from(start), f64::from(end))
}

/// A call of 10 s, a tool of 2 s that writes a file, a call of 8 s, a person for 40 s, and a call of 5 s.
fn usual() -> Vec<(String, f64, f64)> {
    vec![
        step("chat", 0, 10),
        step("execute_tool", 10, 12),
        step("chat", 12, 20),
        step("x.human_wait", 20, 60),
        step("chat", 60, 65),
    ]
}

#[track_caller]
fn is_usual(trace: &Trace, input: u64, output: u64) {
    assert_eq!(steps(trace), usual());
    let summary = TraceSummary::of(trace);
    assert_eq!((summary.llm_calls, summary.input_tokens, summary.output_tokens), (3, input, output));
    assert_eq!(summary.files_written, 1);
    let tool = trace.steps.iter().find(|step| step.operation == Operation::ExecuteTool).expect("a tool");
    let next = trace.steps.iter().find(|step| step.start.as_secs() == 12.0).expect("the call after it");
    assert_eq!(*next.after, *std::slice::from_ref(&tool.id));
}

#[test]
fn reads_gemini_cli_session() {
    let answer = |id: &str, seconds: u64, tools: &Value| {
        json!({"id": id, "type": "gemini", "timestamp": iso(seconds), "content": MARKER, "model": "gemini-3", "toolCalls": tools,
            "tokens": {"input": 100, "output": 10, "cached": 50, "thoughts": 5}})
    };
    let asked = (START + 10) * 1000;
    let tool = json!([{"id": format!("write_file-{asked}-a"), "name": "write_file", "args": {"file_path": "a.rs", "content": MARKER},
        "status": "success", "timestamp": iso(12)}]);
    let user =
        |seconds: u64| json!({"id": seconds.to_string(), "type": "user", "timestamp": iso(seconds), "content": MARKER});
    let messages =
        [user(0), answer("a", 12, &tool), answer("b", 20, &json!([])), user(60), answer("c", 65, &json!([]))];
    let head = json!({"sessionId": "s", "projectHash": "h", "startTime": iso(0)});
    let mut document = head.clone();
    document["messages"] = json!(messages);
    is_usual(&read("gemini-cli", "s.json", &document.to_string()).0, 300, 45);
    // In lines a message stands again when its tools have ended.
    let mut log = vec![head, user(0), answer("a", 10, &json!([]))];
    log.extend(messages);
    is_usual(&read("gemini-cli", "s.jsonl", &lines(&log)).0, 300, 45);
}

#[test]
fn reads_mini_swe_agent_usage_of_any_provider() {
    for usage in [
        json!({"prompt_tokens": 1000, "completion_tokens": 100, "prompt_tokens_details": {"cached_tokens": 800}}),
        json!({"prompt_tokens": 1000, "completion_tokens": 100, "cached_tokens": 800}),
        json!({"prompt_tokens": 1000, "completion_tokens": 100, "cache_read_input_tokens": 800}),
        json!({"prompt_tokens": 1000, "completion_tokens": 100, "prompt_cache_hit_tokens": 800}),
        json!({"input_tokens": 1000, "output_tokens": 100, "input_tokens_details": {"cached_tokens": 800}}),
        json!({"input_tokens": 200, "output_tokens": 100, "cache_read_input_tokens": 800}),
        json!({"promptTokenCount": 1000, "candidatesTokenCount": 100, "cachedContentTokenCount": 800}),
    ] {
        let answer = json!({"role": "assistant", "content": MARKER, "extra": {"response": {"usage": usage}}});
        let output = json!({"role": "user", "content": "<returncode>0</returncode>"});
        let log = json!({"trajectory_format": "mini-swe-agent-1", "messages": [answer, output]});
        let read = read("swe-agent", "a.traj.json", &log.to_string()).0.steps[0].usage;
        assert_eq!([read.input, read.cache_read, read.output], [1000, 800, 100].map(Some), "{usage}");
    }
}

#[test]
fn reads_opencode_session() {
    let millis = |seconds: u64| (START + seconds) * 1000;
    let message = |role: &str, from: u64, to: u64, parts: &Value| {
        let tokens = json!({"input": 10, "output": 10, "reasoning": 0, "cache": {"read": 80, "write": 10}});
        json!({"info": {"id": format!("m{from}"), "role": role, "time": {"created": millis(from), "completed": millis(to)},
            "modelID": "m", "tokens": tokens}, "parts": parts})
    };
    let text = json!([{"type": "text", "text": MARKER}]);
    let tool = json!([{"type": "tool", "callID": "t", "tool": "write", "state": {"status": "completed",
        "input": {"filePath": "a.rs", "content": MARKER}, "time": {"start": millis(10), "end": millis(12)}}}]);
    let mut failed = message("assistant", 65, 70, &text);
    (failed["info"]["tokens"], failed["info"]["error"]) = (json!({}), json!({"name": "APIError"}));
    let messages = [
        message("user", 0, 0, &text),
        message("assistant", 0, 12, &tool),
        message("assistant", 12, 20, &text),
        message("user", 60, 60, &text),
        message("assistant", 60, 65, &text),
        failed,
    ];
    let session = json!({"info": {"id": "ses", "projectID": "p", "version": "1.17"}, "messages": messages});
    let (mut trace, _) = read("opencode", "s.json", &session.to_string());
    assert_eq!(TraceSummary::of(&trace).failed_calls, 1);
    trace.steps.pop();
    is_usual(&trace, 300, 30);
}

#[test]
fn reads_cline_task() {
    let say = |seconds: u64, kind: &str, text: &Value| {
        json!({"ts": (START + seconds) * 1000, "type": "say", "say": kind,
        "text": text.as_str().map_or_else(|| text.to_string(), str::to_owned)})
    };
    let asks = json!({"request": MARKER, "tokensIn": 10, "tokensOut": 10, "cacheReads": 80, "cacheWrites": 10});
    let words = json!(MARKER);
    let messages = [
        say(0, "task", &words),
        say(1, "api_req_started", &asks),
        say(5, "text", &words),
        say(10, "tool", &json!({"tool": "newFileCreated", "path": "a.rs", "content": MARKER})),
        say(12, "api_req_started", &asks),
        say(20, "completion_result", &words),
        say(60, "user_feedback", &words),
        say(61, "api_req_started", &asks),
        say(65, "text", &words),
    ];
    is_usual(&read("cline", "1780000000000/ui_messages.json", &json!(messages).to_string()).0, 300, 30);
    // An answer that broke off has used its tokens for nothing.
    let broken = [messages.to_vec(), vec![say(66, "api_req_started", &asks), say(90, "error_retry", &words)]].concat();
    let trace = read("cline", "ui_messages.json", &json!(broken).to_string()).0;
    let last = trace.steps.last().expect("a step");
    assert_eq!((TraceSummary::of(&trace).llm_calls, last.class), (3, Some(brooks::internal::trace::Class::Wait)));
}

#[test]
fn reads_copilot_cli_events() {
    let event = |seconds: u64, kind: &str, data: &Value| {
        json!({"type": kind, "data": data, "id": "i", "timestamp": iso(seconds),
        "parentId": null})
    };
    let answer = json!({"content": MARKER, "outputTokens": 10});
    let tool = json!({"toolCallId": "t", "toolName": "create", "arguments": {"path": "a.rs", "file_text": MARKER}});
    let log = [
        event(0, "session.start", &json!({"sessionId": "s", "copilotVersion": "1.0"})),
        event(0, "user.message", &json!({"content": MARKER})),
        event(0, "assistant.turn_start", &json!({})),
        event(10, "assistant.message", &answer),
        event(10, "tool.execution_start", &tool),
        event(
            12,
            "tool.execution_complete",
            &json!({"toolCallId": "t", "success": true, "result": {"content": MARKER}}),
        ),
        event(12, "assistant.turn_start", &json!({})),
        event(20, "assistant.message", &answer),
        event(60, "user.message", &json!({"content": MARKER})),
        event(65, "assistant.message", &answer),
        event(65, "session.shutdown", &json!({"modelMetrics": {"m": {"usage": {"inputTokens": 900}}}})),
    ];
    let (trace, notes) = read("copilot-cli", "events.jsonl", &lines(&log));
    is_usual(&trace, 0, 30);
    assert_eq!(TraceSummary::of(&trace).known_input(), None);
    notes.assert_has("tokens-by-session", &["900 input tokens"]);
}

#[test]
fn reads_pi_session() {
    let entry = |seconds: u64, message: &Value| {
        json!({"type": "message", "id": seconds.to_string(), "parentId": null,
        "timestamp": iso(seconds), "message": message})
    };
    let user = json!({"role": "user", "content": MARKER});
    let answer = |from: u64, content: &Value| {
        json!({"role": "assistant", "content": content, "model": "m", "stopReason": "stop",
        "timestamp": (START + from) * 1000, "usage": {"input": 10, "output": 10, "cacheRead": 80, "cacheWrite": 10}})
    };
    let asks =
        json!([{"type": "toolCall", "id": "t", "name": "write", "arguments": {"path": "a.rs", "content": MARKER}}]);
    let result =
        json!({"role": "toolResult", "toolCallId": "t", "toolName": "write", "content": MARKER, "isError": false});
    let log = [
        json!({"type": "session", "version": 3, "id": "s", "timestamp": iso(0), "cwd": "/quagga"}),
        entry(0, &user),
        entry(10, &answer(0, &asks)),
        entry(12, &result),
        entry(20, &answer(12, &json!(MARKER))),
        entry(60, &user),
        entry(65, &answer(60, &json!(MARKER))),
    ];
    let (trace, _) = read("pi", "s.jsonl", &lines(&log));
    is_usual(&trace, 300, 30);
    assert_eq!(trace.header.trace, "s");
}

#[test]
fn reads_swe_agent_trajectories_without_timestamps() {
    let action = |seconds: f64| json!({"action": format!("find_file {MARKER}"), "observation": MARKER, "execution_time": seconds});
    let document =
        json!({"trajectory": [action(2.0), action(3.0)], "info": {"model_stats": {"tokens_sent": 70, "api_calls": 2}}});
    let (trace, notes) = read("swe-agent", "a.traj", &document.to_string());
    let expected = [step("chat", 0, 0), step("execute_tool", 0, 2), step("chat", 2, 2), step("execute_tool", 2, 5)];
    assert_eq!((steps(&trace), TraceSummary::of(&trace).known_input()), (expected.to_vec(), Some(70)));
    notes.assert_has("no-call-times", &[]);
    let message = |role: &str| json!({"role": role, "content": MARKER});
    let list = ["system", "user", "assistant", "user", "assistant"].map(message);
    let (trace, notes) = read("swe-agent", "a.traj.json", &json!(list).to_string());
    notes.assert_has("no-times", &[]);
    assert_eq!(*trace.steps[1].after, [trace.steps[0].id.clone()], "they are in order");
}

#[test]
fn reads_adk_session() {
    let event = |seconds: u64, author: &str, part: &Value| {
        json!({"id": seconds.to_string(), "invocationId": "i", "author": author,
        "timestamp": START + seconds, "content": {"parts": [part]},
        "usageMetadata": {"promptTokenCount": 100, "candidatesTokenCount": 10}})
    };
    let text = json!({"text": MARKER});
    let events = [
        event(0, "user", &text),
        event(10, "lead", &json!({"functionCall": {"id": "f", "name": "transfer", "args": {"to": MARKER}}})),
        event(12, "lead", &json!({"functionResponse": {"id": "f", "name": "transfer", "response": {"a": MARKER}}})),
        event(20, "writer", &text),
        event(60, "user", &text),
        event(65, "writer", &text),
    ];
    let (trace, _) = read("adk", "s.json", &json!({"id": "s", "appName": "a", "events": events}).to_string());
    assert_eq!(steps(&trace), usual());
    let agents: Vec<&str> = trace.header.agents.iter().map(|agent| agent.name.as_str()).collect();
    assert_eq!((agents, TraceSummary::of(&trace).input_tokens), (vec!["lead", "writer"], 300));
}

/// Broken samples of all these formats are whole traces or problems. Nothing of it is kept.
#[test]
#[ignore = "needs BROOKS_DATA"]
fn importing_a_corrupted_chat_log_gives_a_valid_trace_or_an_error() {
    let samples = crate::data("samples");
    let formats = ["adk", "cline", "copilot-cli", "gemini-cli", "opencode", "pi", "swe-agent"];
    for format in formats {
        let found = files_below(&samples.join(format));
        for (path, bytes) in found.iter().filter(|(_, bytes)| bytes.len() < 400_000) {
            for seed in 0..if worlds::is_slow() { 200 } else { 10 } {
                let draws = Draws::new(seed).part(format);
                let wound = |name: &str| {
                    let draws = draws.part(name);
                    let place = draws.number("place", 0, bytes.len() as u64) as usize;
                    (place, draws.number("kind", 0, 4) as u8, draws.number("byte", b'0'.into(), b'9'.into()) as u8)
                };
                let mut broken = bytes.clone();
                import_tables::damage(&mut broken, &["a", "b", "c"].map(wound));
                import_tables::read(format, path, &broken);
            }
        }
    }
}

/// Returns the files below a folder, with their paths.
fn files_below(folder: &Path) -> Vec<(String, Vec<u8>)> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() {
            found.extend(files_below(&path));
        } else if path.extension().is_some_and(|extension| extension != "md") {
            found.push((path.display().to_string(), std::fs::read(&path).expect("a sample")));
        }
    }
    found.sort();
    found
}
