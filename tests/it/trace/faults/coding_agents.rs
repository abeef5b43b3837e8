//! Logs of Codex and Claude Code.

use serde_json::{Value, json};

use super::{agents, counts, file, lines, only, read, spans_of, waits_for_a_person, work, work_and_loss};
use brooks::internal::table::SourceFile;
use brooks::internal::trace::Operation;
use brooks::internal::trace::import::{self, connected};

fn at(seconds: u32) -> String {
    format!("2026-05-01T{:02}:{:02}:{:02}Z", 10 + seconds / 3600, seconds / 60 % 60, seconds % 60)
}

fn codex(seconds: u32, kind: &str, payload: &Value) -> Value {
    json!({"timestamp": at(seconds), "type": kind, "payload": payload})
}

fn event(seconds: u32, kind: &str) -> Value {
    codex(seconds, "event_msg", &json!({"type": kind, "message": "m"}))
}

fn counted(seconds: u32, input: u32) -> Value {
    let usage = json!({"input_tokens": input, "output_tokens": 5});
    let info = json!({"last_token_usage": usage, "total_token_usage": {"input_tokens": seconds}});
    codex(seconds, "event_msg", &json!({"type": "token_count", "info": info}))
}

fn asks(seconds: u32, id: &str, name: &str) -> Value {
    codex(seconds, "response_item", &json!({"type": "function_call", "call_id": id, "name": name, "arguments": "{}"}))
}

fn answers(seconds: u32, id: &str, output: &str) -> Value {
    codex(seconds, "response_item", &json!({"type": "function_call_output", "call_id": id, "output": output}))
}

fn meta(seconds: u32, id: &str, more: &Value) -> Value {
    let mut payload = json!({"id": id, "cli_version": "0.144.0"});
    for (key, value) in more.as_object().into_iter().flatten() {
        payload[key] = value.clone();
    }
    codex(seconds, "session_meta", &payload)
}

fn child_of(parent: &str, nickname: &str) -> Value {
    let spawn = json!({"parent_thread_id": parent, "agent_nickname": nickname});
    json!({"forked_from_id": parent, "source": {"subagent": {"thread_spawn": spawn}}})
}

#[test]
fn codex_call_ends_before_its_tool_even_if_tokens_are_logged_later() {
    let log = [
        meta(0, "t", &json!({})),
        event(0, "user_message"),
        asks(8, "a", "shell"),
        answers(10, "a", "ok"),
        counted(10, 100),
        asks(25, "b", "shell"),
        answers(28, "b", "ok"),
        counted(28, 200),
        event(40, "agent_message"),
        counted(40, 300),
    ];
    let (trace, _) = only("codex", &[lines("d/rollout-2026-05-01-t.jsonl", &log)]);
    let is_call = brooks::internal::trace::TraceStep::is_call;
    assert_eq!(spans_of(&trace, is_call), [(0.0, 8.0), (10.0, 25.0), (28.0, 40.0)]);
    assert_eq!(work_and_loss(&trace), (40.0, 0.0), "nothing of it is a pause");
    let tool = trace.steps.iter().find(|step| &*step.id == "b").expect("the second tool");
    assert_eq!(*tool.after, ["call-2"], "it was asked for by the call before it");
}

#[test]
fn codex_turn_may_start_before_the_prompt() {
    let turn = |from: u32| [event(from, "task_started"), event(from, "user_message"), event(from + 5, "agent_message")];
    let mut log = vec![meta(0, "t", &json!({}))];
    log.extend(turn(0));
    log.extend([counted(5, 100), event(5, "task_complete")]);
    log.extend(turn(95));
    // A prompt while the agent works is no reason to wait.
    log.extend([counted(100, 200), event(101, "user_message"), event(104, "agent_message"), counted(105, 300)]);
    let (trace, _) = only("codex", &[lines("d/rollout-2026-05-01-t.jsonl", &log)]);
    assert_eq!(waits_for_a_person(&trace), [(5.0, 95.0)]);
}

#[test]
fn codex_import_counts_waiting_for_a_subagent_separately_from_work() {
    let parent = [
        meta(0, "p", &json!({})),
        event(0, "user_message"),
        asks(10, "s", "spawn_agent"),
        counted(10, 100),
        answers(10, "s", "{\"agent_id\": \"c\"}"),
        asks(15, "w", "wait_agent"),
        counted(15, 200),
        answers(60, "w", "{}"),
        event(70, "agent_message"),
        counted(70, 300),
    ];
    let child = [
        meta(10, "c", &child_of("p", "Ada")),
        meta(10, "p", &json!({})),
        event(11, "task_started"),
        event(11, "user_message"),
        event(55, "agent_message"),
        counted(55, 400),
    ];
    let files = [lines("d/rollout-2026-05-01-p.jsonl", &parent), lines("d/rollout-2026-05-01-q.jsonl", &child)];
    let (trace, _) = only("codex", &files);
    assert_eq!(agents(&trace), ["main", "Ada"]);
    assert_eq!(spans_of(&trace, |step| step.operation == Operation::AgentWait), [(15.0, 60.0)]);
    assert_eq!(work(&trace), 25.0 + 44.0);
    let last = trace.steps.last().expect("the last call");
    assert!(
        last.after.len() == 2 && last.after.iter().any(|id| &**id == "w"),
        "{:?} uses the answer of Ada",
        last.after
    );
}

#[test]
fn codex_subagent_omits_replayed_parent_history() {
    let replayed = [event(30, "task_started"), event(30, "user_message"), event(30, "agent_message"), counted(30, 900)];
    let own = [event(32, "task_started"), event(32, "user_message"), event(40, "agent_message"), counted(40, 100)];
    let mut log = vec![meta(30, "c", &child_of("p", "Ada")), meta(30, "p", &json!({}))];
    log.extend(replayed);
    log.push(asks(30, "s", "spawn_agent"));
    log.extend(own.clone());
    let (trace, notes) = only("codex", &[lines("d/rollout-2026-05-01-c.jsonl", &log)]);
    assert_eq!(counts(&trace), (1, 0, 100, 5));
    notes.assert_has("copied-thread", &[]);
    // One that begins anew repeats nothing, even if a count is equal to one of its parent.
    let mut fresh = vec![meta(30, "c", &json!({"parent_thread_id": "p"}))];
    fresh.extend(own.clone());
    let mut parent = vec![meta(0, "p", &json!({}))];
    parent.extend(own);
    let files = [lines("d/rollout-2026-05-01-c.jsonl", &fresh), lines("d/rollout-2026-05-01-p.jsonl", &parent)];
    assert_eq!(counts(&only("codex", &files).0), (2, 0, 200, 10));
}

fn claude(session: &str, uuid: &str, seconds: u32, kind: &str, rest: &Value) -> Value {
    let mut line = json!({
        "type": kind, "uuid": uuid, "timestamp": at(seconds), "sessionId": session, "isSidechain": false,
    });
    for (key, value) in rest.as_object().into_iter().flatten() {
        line[key] = value.clone();
    }
    line
}

fn says(session: &str, uuid: &str, seconds: u32, words: &str) -> Value {
    claude(session, uuid, seconds, "user", &json!({"message": {"role": "user", "content": words}}))
}

fn replies(session: &str, uuid: &str, seconds: u32, block: &Value) -> Value {
    let message = json!({
        "id": format!("m-{uuid}"), "model": "claude-x", "content": [block], "stop_reason": "end_turn",
        "usage": {"input_tokens": 100, "output_tokens": 10},
    });
    claude(session, uuid, seconds, "assistant", &json!({"message": message}))
}

fn text() -> Value {
    json!({"type": "text", "text": "t"})
}

fn tool(id: &str, name: &str) -> Value {
    json!({"type": "tool_use", "id": id, "name": name, "input": {"prompt": "p"}})
}

fn result(session: &str, uuid: &str, seconds: u32, id: &str, about: &Value) -> Value {
    let block = json!({"type": "tool_result", "tool_use_id": id, "content": "r"});
    claude(session, uuid, seconds, "user", &json!({"message": {"content": [block]}, "toolUseResult": about}))
}

#[test]
fn failed_calls_of_claude_code_are_lost_time() {
    let failure = json!({"subtype": "api_error", "retryInMs": 1000, "error": {"cause": {"code": "ENOTFOUND"}}});
    let log = [
        says("s", "1", 0, "go"),
        replies("s", "2", 10, &text()),
        says("s", "3", 10, "on"),
        claude("s", "4", 3610, "system", &failure),
        claude("s", "5", 3620, "assistant", &json!({"isApiErrorMessage": true, "error": "rate_limit", "message": {}})),
        says("s", "6", 3620, "again"),
        replies("s", "7", 3640, &text()),
    ];
    let (trace, _) = only("claude-code", &[lines("p/s.jsonl", &log)]);
    assert_eq!(work_and_loss(&trace), (30.0, 3609.0));
    assert_eq!(work(&trace), 30.0, "another team would not lose it again");
    assert_eq!(brooks::internal::trace::TraceSummary::of(&trace).failed_calls, 2);
}

#[test]
fn unanswered_claude_code_tool_ends_when_agent_continues() {
    let log = [
        says("s", "1", 0, "go"),
        replies("s", "2", 10, &tool("t", "Bash")),
        says("s", "3", 20, "never mind"),
        replies("s", "4", 30, &text()),
        says("s", "5", 630, "and now?"),
        replies("s", "6", 640, &text()),
    ];
    let (trace, _) = only("claude-code", &[lines("p/s.jsonl", &log)]);
    assert_eq!(spans_of(&trace, |step| step.operation == Operation::ExecuteTool), [(10.0, 20.0)]);
    assert_eq!(waits_for_a_person(&trace), [(30.0, 630.0)]);
}

#[test]
fn import_reports_the_token_and_tool_totals_of_a_missing_subagent_transcript() {
    let about = json!({"agentId": "a9", "totalTokens": 4000, "totalToolUseCount": 3});
    let log = [
        says("s", "1", 0, "go"),
        replies("s", "2", 10, &tool("t", "Agent")),
        result("s", "3", 50, "t", &about),
        replies("s", "4", 60, &text()),
    ];
    let main = lines("p/s.jsonl", &log);
    let (_, notes) = only("claude-code", std::slice::from_ref(&main));
    notes.assert_has("missing-subagent", &["1 subagent ", "4000 tokens", "3 tool calls"]);
    let mut own = [says("s", "7", 11, "p"), replies("s", "8", 49, &text())];
    for line in &mut own {
        line["agentId"] = json!("a9");
    }
    let transcript = lines("p/s/subagents/agent-a9.jsonl", &own);
    let about = file("p/s/subagents/agent-a9.meta.json", "{\"agentType\": \"Explore\"}");
    let (trace, notes) = only("claude-code", &[main, transcript, about]);
    assert!(!notes.mention("missing"), "{notes}");
    let kind = trace.header.agents[1].extra.get("x.kind").and_then(Value::as_str);
    assert_eq!((agents(&trace), kind), (vec!["main", "a9"], Some("Explore")));
}

#[test]
fn task_output_tool_counts_as_waiting_only_when_it_awaits_a_subagent() {
    let output = |id: &str, task: &str| json!({"type": "tool_use", "id": id, "name": "TaskOutput", "input": {"task_id": task, "block": true}});
    let log = [
        says("s", "1", 0, "go"),
        replies("s", "2", 10, &tool("t", "Agent")),
        result("s", "3", 10, "t", &json!({"agentId": "a9"})),
        replies("s", "4", 15, &output("u", "a9")),
        result("s", "5", 70, "u", &json!({})),
        replies("s", "6", 80, &output("v", "shell-1")),
        result("s", "7", 95, "v", &json!({})),
        replies("s", "8", 100, &text()),
    ];
    let (trace, _) = only("claude-code", &[lines("p/s.jsonl", &log)]);
    assert_eq!(spans_of(&trace, |step| step.operation == Operation::AgentWait), [(15.0, 70.0)]);
    assert_eq!(spans_of(&trace, |step| step.operation == Operation::ExecuteTool), [(10.0, 10.0), (80.0, 95.0)]);
    assert_eq!(work(&trace), 45.0);
}

/// The files that are read together with the first one, by their marks.
fn together(files: &[SourceFile]) -> usize {
    let importer = import::find("claude-code").expect("it is there");
    let head = |file: &SourceFile| {
        (importer.marks)(&brooks::internal::table::Head { path: &file.path, start: &file.bytes, end: &file.bytes })
    };
    connected(&files.iter().map(head).collect::<Vec<_>>()).iter().filter(|first| **first == 0).count()
}

#[test]
fn resumed_claude_code_sessions_count_once() {
    let first = [says("s", "1", 0, "go"), replies("s", "2", 10, &text())];
    let copy = |session: &str| {
        first.clone().map(|mut line| {
            line["sessionId"] = json!(session);
            line
        })
    };
    let mut resumed = copy("r").to_vec();
    resumed.extend([says("r", "3", 100, "on"), replies("r", "4", 110, &text())]);
    let mut forked = copy("f").to_vec();
    forked.extend([says("f", "5", 50, "or so"), replies("f", "6", 105, &text())]);
    let other = [says("o", "7", 0, "go"), replies("o", "8", 10, &text())];
    let files = [
        lines("p/s.jsonl", &first),
        lines("p/t.jsonl", &resumed),
        lines("p/u.jsonl", &forked),
        lines("p/v.jsonl", &other),
    ];
    assert_eq!(together(&files), 3);
    let (trace, notes) = only("claude-code", &files[..2]);
    assert_eq!((counts(&trace), agents(&trace)), ((2, 0, 200, 20), vec!["main"]));
    notes.assert_has("copied-lines", &["2 lines"]);
    // A branch that runs beside the session is an agent of its own.
    let (trace, _) = only("claude-code", &files[..3]);
    assert_eq!((counts(&trace), agents(&trace)), ((3, 0, 300, 30), vec!["main", "branch-1"]));
    assert_eq!(read("claude-code", &files).0.len(), 2, "another session is another run");
}

#[test]
fn sessions_of_an_agent_team_are_one_run() {
    let member = |session: &str, name: &str, from: u32| {
        let block = json!({"type": "tool_use", "id": session, "name": "SendMessage", "input": {"to": "team-lead"}});
        let mut log = [
            says(session, &format!("{session}1"), from, "go"),
            replies(session, &format!("{session}2"), from + 10, &block),
        ];
        for line in &mut log {
            (line["teamName"], line["agentName"]) = (json!("alpha"), json!(name));
        }
        lines(&format!("p/{session}.jsonl"), &log)
    };
    let files = [member("b", "tester", 3), member("c", "team-lead", 0), member("d", "writer", 5)];
    assert_eq!(together(&files), 3);
    let (trace, _) = only("claude-code", &files);
    let roles: Vec<(&str, Option<&str>)> =
        trace.header.agents.iter().map(|agent| (agent.name.as_str(), agent.role.as_deref())).collect();
    assert_eq!(roles, [("team-lead", Some("lead")), ("tester", Some("member")), ("writer", Some("member"))]);
    let task = |status: &str| json!({"type": "tool_use", "id": status, "name": "TaskUpdate", "input": {"taskId": "7", "status": status}});
    let log = [
        says("s", "1", 0, "go"),
        replies("s", "2", 10, &task("in_progress")),
        replies("s", "3", 20, &task("completed")),
    ];
    let listed = only("claude-code", &[lines("p/s.jsonl", &log)]).0.header.extra.get("x.task_list").cloned();
    assert_eq!(listed, Some(json!([{"id": "7", "status": "completed", "agent": "main"}])));
    let mail = trace.steps.iter().filter_map(|step| step.more().extra.get("x.sent_to")).count();
    assert_eq!((mail, waits_for_a_person(&trace).len()), (3, 0));
}
