//! Current log formats, token mappings, copied history, damage and drift, through the command line.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::notes::Notes;

/// A folder of logs.
struct Logs(TempDir);

impl Logs {
    fn new(files: &[(&str, &str)]) -> Logs {
        let folder = TempDir::new().expect("a folder");
        for (name, text) in files {
            let path = folder.path().join(name);
            std::fs::create_dir_all(path.parent().expect("a parent")).expect("created");
            std::fs::write(path, text).expect("written");
        }
        Logs(folder)
    }

    fn of(records: &[Value]) -> Logs {
        Logs::new(&[("log.jsonl", &jsonl(records))])
    }

    fn json(&self, command: &str) -> Value {
        brooks(&format!("{command} --format json")).within(&self.0).run().json()
    }

    /// Calls, input tokens and output tokens of each run.
    fn counts(&self) -> Vec<[u64; 3]> {
        let counts =
            |run: &Value| ["llm_calls", "input_tokens", "output_tokens"].map(|key| run[key].as_u64().unwrap_or(0));
        self.json("import auto .")["traces"].as_array().expect("runs").iter().map(counts).collect()
    }

    /// Seconds of model, tools, person and agents for each agent of the first run.
    fn activities(&self) -> Vec<[u64; 4]> {
        let seconds = |agent: &Value| {
            ["model_s", "tools_s", "person_s", "agents_s"].map(|key| agent["activities"][key].as_u64().expect(key))
        };
        self.json("replay .")["runs"][0]["agents"].as_array().expect("agents").iter().map(seconds).collect()
    }

    fn notes(&self) -> String {
        brooks("import auto .").within(&self.0).run().exits(0).stderr
    }
}

fn jsonl(records: &[Value]) -> String {
    records.iter().map(|record| record.to_string() + "\n").collect()
}

fn at(second: u64) -> String {
    format!("2026-10-01T10:{:02}:{:02}Z", second / 60, second % 60)
}

fn millis(second: u64) -> u64 {
    (1_790_000_000 + second) * 1000
}

fn with(mut record: Value, more: &Value) -> Value {
    record.as_object_mut().expect("an object").extend(more.as_object().expect("an object").clone());
    record
}

/// A session of Claude Code whose turns have one call of 100 and 10 tokens.
fn claude(session: &str, turns: u64) -> Vec<Value> {
    let line = |kind: &str, second: u64, message: Value| {
        json!({"parentUuid": null, "type": kind, "message": message, "uuid": format!("{session}{second}"),
            "timestamp": at(second), "sessionId": session})
    };
    let turn = |turn: u64| {
        let answer = json!({"id": format!("msg_{session}{turn}"), "model": "small", "content": "ok",
            "stop_reason": "end_turn", "usage": {"input_tokens": 100, "output_tokens": 10}});
        [line("user", turn * 20, json!({"content": "go"})), line("assistant", turn * 20 + 5, answer)]
    };
    (0..turns).flat_map(turn).collect()
}

fn codex() -> Vec<Value> {
    let line = |second, kind: &str, payload: Value| json!({"timestamp": at(second), "type": kind, "payload": payload});
    let item = |second, item: Value| line(second, "event_msg", json!({"type": "item_completed", "item": item}));
    let usage = |input: u64| json!({"input_tokens": input, "output_tokens": 10});
    let count = |second, input| {
        line(second, "event_msg", json!({"type": "token_count", "info": {"last_token_usage": usage(input)}}))
    };
    vec![
        line(0, "session_meta", json!({"id": "t"})),
        item(0, json!({"type": "UserMessage"})),
        line(5, "response_item", json!({"type": "custom_tool_call", "name": "exec", "call_id": "c"})),
        line(5, "token_usage_record", json!({"usage": usage(100)})),
        item(6, json!({"type": "FileChange", "id": "exec-1", "changes": {"/a": {}, "/b": {}}})),
        item(8, json!({"type": "CommandExecution", "id": "exec-2", "command": ["sh", "-c", "pytest"], "exit_code": 1})),
        line(8, "response_item", json!({"type": "custom_tool_call_output", "call_id": "c"})),
        count(8, 100),
        item(10, json!({"type": "AgentMessage"})),
        count(10, 200),
        item(70, json!({"type": "UserMessage"})),
        line(74, "token_usage_record", json!({"usage": usage(300)})),
    ]
}

fn gemini() -> Logs {
    let header = |id: &str, kind: &str| json!({"sessionId": id, "projectHash": "p", "kind": kind});
    let user =
        |second, part: Value| json!({"id": at(second), "timestamp": at(second), "type": "user", "content": [part]});
    let answer = |second, tools: Value| {
        json!({"id": at(second), "timestamp": at(second), "type": "gemini", "toolCalls": tools,
            "tokens": {"input": 100, "output": 10, "thoughts": 5}})
    };
    let main = [
        header("m", "main"),
        user(0, json!({"text": "go"})),
        answer(4, json!([{"id": "t", "name": "invoke_agent", "timestamp": at(45), "agentId": "s"}])),
        user(46, json!({"functionResponse": {}})),
        answer(50, json!([])),
        user(1370, json!({"text": "more"})),
        answer(1372, json!([])),
    ];
    let child = [header("s", "subagent"), user(5, json!({"text": "look"})), answer(45, json!([]))];
    Logs::new(&[("main.jsonl", &jsonl(&main)), ("old.jsonl", &jsonl(&main[..3])), ("m/s.jsonl", &jsonl(&child))])
}

/// An export of opencode 2 with calls of five seconds.
fn opencode(id: &str, created: u64, starts: &[u64]) -> Value {
    let call = |&start: &u64| {
        let tool = json!({"type": "tool", "name": "write", "time": {"ran": millis(start + 5), "completed": millis(start + 7)}});
        json!({"id": format!("{id}{start}"), "type": "assistant", "content": [tool],
            "time": {"created": millis(start), "completed": millis(start + 7)},
            "tokens": {"input": 60, "output": 7, "reasoning": 3, "cache": {"read": 40}}})
    };
    let messages: Vec<Value> = starts.iter().map(call).collect();
    json!({"info": {"id": id, "projectID": "p", "time": {"created": millis(created)}}, "messages": messages})
}

/// Spans as name, number of the parent, start, end and attributes; they are numbered from 1.
fn otlp(spans: &[(&str, u32, u64, u64, &Value)]) -> Logs {
    let spans = (1..).zip(spans).map(|(id, &(name, parent, start, end, attributes))| {
        let attribute = |(key, value): (&String, &Value)| {
            json!({"key": key, "value": {if value.is_string() { "stringValue" } else { "intValue" }: value}})
        };
        json!({"traceId": "a".repeat(32), "spanId": format!("{id:016}"), "parentSpanId": format!("{parent:016}"),
            "name": name, "startTimeUnixNano": millis(start) * 1_000_000, "endTimeUnixNano": millis(end) * 1_000_000,
            "attributes": attributes.as_object().into_iter().flatten().map(attribute).collect::<Vec<_>>()})
    });
    Logs::of(&[json!({"resourceSpans": [{"scopeSpans": [{"spans": spans.collect::<Vec<_>>()}]}]})])
}

#[test]
fn reads_codex_completed_items() {
    let logs = Logs::of(&codex());
    assert_eq!((logs.counts(), logs.activities()), (vec![[3, 600, 30]], vec![[11, 3, 60, 0]]));
    assert_eq!(logs.json("import auto .")["traces"][0]["files_written"], 2);
    assert!(brooks("replay .").within(&logs.0).run().done().contains("1 failed test"));
}

#[test]
fn reads_gemini_subagents_tool_results_and_thoughts() {
    let logs = gemini();
    assert_eq!(logs.counts(), [[4, 400, 60]]);
    assert_eq!(logs.activities(), [[10, 1, 1320, 40], [40, 0, 0, 0]]);
    assert_eq!(logs.json("import auto main.jsonl")["traces"][0]["llm_calls"], 4);
}

#[test]
fn opencode_2_import_does_not_count_hung_call_as_work() {
    let mut session = opencode("a", 0, &[0, 10]);
    session["messages"][1] = json!({"type": "assistant", "time": {"created": millis(10), "completed": millis(910)}});
    let logs = Logs::of(&[session]);
    assert_eq!((logs.counts(), logs.activities()), (vec![[1, 100, 10]], vec![[5, 2, 0, 0]]));
    assert_eq!(logs.json("replay .")["runs"][0]["wall_clock"]["failed_calls_s"], 900);
}

#[test]
fn opencode_database_error_suggests_export_command() {
    let logs = Logs::new(&[("opencode.db", "SQLite format 3\0")]);
    for command in ["replay .", "import opencode opencode.db"] {
        brooks(command).within(&logs.0).run().fails(2, "opencode export SESSION");
    }
}

#[test]
fn reads_claude_code_spans_with_permission_prompts_and_subagents() {
    let usage = json!({"input_tokens": 70, "cache_read_tokens": 20, "cache_creation_tokens": 10, "output_tokens": 10});
    let logs = otlp(&[
        ("claude_code.interaction", 0, 0, 60, &Value::Null),
        ("claude_code.llm_request", 1, 0, 5, &usage),
        ("claude_code.tool", 1, 5, 40, &json!({"tool_name": "Bash"})),
        ("claude_code.tool.blocked_on_user", 3, 5, 35, &Value::Null),
        ("claude_code.tool.execution", 3, 35, 40, &Value::Null),
        ("claude_code.tool", 1, 40, 60, &json!({"tool_name": "Agent"})),
        ("claude_code.llm_request", 6, 40, 60, &usage),
    ]);
    assert_eq!((logs.counts(), logs.activities()), (vec![[2, 200, 20]], vec![[5, 5, 30, 20], [20, 0, 0, 0]]));
}

#[test]
fn separates_parallel_copilot_subagents_of_one_type() {
    let event =
        |second, kind: &str, data: Value| json!({"type": kind, "id": "e", "timestamp": at(second), "data": data});
    let mut events = vec![event(0, "user.message", json!({})), event(2, "assistant.message", json!({}))];
    for (tool, end) in [("a", 12), ("b", 22)] {
        let call = json!({"toolCallId": tool, "agentName": "explore"});
        let agent = json!({"agentId": format!("id-{tool}")});
        events.push(event(2, "tool.execution_start", call.clone()));
        events.push(with(event(2, "subagent.started", call.clone()), &agent));
        events.push(with(event(end, "assistant.message", json!({})), &agent));
        events.push(event(end, "tool.execution_complete", call));
    }
    let logs = Logs::of(&events);
    assert!(brooks("replay .").within(&logs.0).run().done().contains("The input of 3 calls is not recorded"));
    assert_eq!(logs.activities(), [[2, 0, 0, 20], [10, 0, 0, 0], [20, 0, 0, 0]]);
}

#[test]
fn advisor_calls_and_one_hour_cache_writes_survive_saving_and_loading_a_trace() {
    let mut lines = claude("a", 1);
    lines[1]["message"]["usage"] = json!({"input_tokens": 5, "output_tokens": 10, "cache_creation_input_tokens": 90,
        "cache_creation": {"ephemeral_1h_input_tokens": 60},
        "iterations": [{"type": "advisor_message", "model": "large", "input_tokens": 800, "output_tokens": 40}]});
    let text =
        brooks::internal::trace::native::write(&super::only("claude-code", &[super::lines("a.jsonl", &lines)]).0);
    let trace = brooks::internal::trace::native::read("a", text.as_bytes()).next().expect("a trace").expect("valid");
    let calls = trace.steps.iter().map(|step| {
        let tokens = step.tokens().expect("tokens");
        (trace.model_of(step), [tokens.fresh_input, tokens.cache_write, tokens.cache_write_1h, tokens.output])
    });
    assert_eq!(calls.collect::<Vec<_>>(), [(Some("small"), [5, 30, 60, 10]), (Some("large"), [800, 0, 0, 40])]);
}

#[test]
fn langfuse_import_adds_detailed_token_counts_only_if_not_already_included() {
    for (total, expected) in [(None, [1, 130, 14]), (Some(144), [1, 130, 14]), (Some(110), [1, 100, 10])] {
        let usage = json!({"input": 100, "input_cached_tokens": 20, "input_audio": 10, "output": 10,
            "output_reasoning": 4, "total": total});
        let call = json!({"id": "o", "traceId": "t", "type": "GENERATION", "parentObservationId": null,
            "startTime": at(0), "endTime": at(5), "usageDetails": usage});
        assert_eq!(Logs::of(&[json!({"id": "t", "observations": [call]})]).counts(), [expected]);
    }
}

#[test]
fn import_counts_tokens_of_nested_agent_spans_once() {
    let usage = |input: u64| json!({"gen_ai.usage.input_tokens": input, "gen_ai.usage.output_tokens": input / 10});
    let named = |name: &str, input: u64| with(json!({"gen_ai.agent.name": name}), &usage(input));
    let logs = otlp(&[
        ("invoke_agent outer", 0, 0, 9, &named("outer", 900)),
        ("invoke_agent middle", 1, 0, 8, &named("middle", 500)),
        ("invoke_agent inner", 2, 1, 8, &usage(300)),
        ("call_llm", 3, 1, 5, &usage(200)),
    ]);
    // The inner agent has a call of its own, so its count adds none.
    assert_eq!(logs.counts(), [[3, 900, 90]]);
}

#[test]
fn input_count_includes_cached_tokens_for_roo_but_not_cline() {
    for (more, input) in [(json!({"apiProtocol": "anthropic"}), 100), (json!({}), 180)] {
        let request = with(json!({"tokensIn": 100, "tokensOut": 10, "cacheReads": 80}), &more).to_string();
        let task = json!([{"ts": millis(0), "type": "say", "say": "api_req_started", "text": request}]);
        assert_eq!(Logs::of(&[task]).counts(), [[1, input, 10]]);
    }
}

#[test]
fn forked_sessions_exclude_inherited_calls() {
    let [fork, original] = [opencode("f", 50, &[0, 10, 60]), opencode("o", 0, &[0, 10, 20])].map(|run| run.to_string());
    let logs = Logs::new(&[("a.json", &fork), ("b.json", &original)]);
    assert_eq!(logs.counts(), [[3, 300, 30], [1, 100, 10]]);
    assert_eq!(logs.json("replay .")["runs"][1]["recorded_s"], 7);
    assert_eq!(Logs::new(&[("a.json", &fork)]).counts(), [[3, 300, 30]]);

    // New line ids; only the provider's message ids show the copy.
    let fork = jsonl(&claude("b", 3)).replace("msg_b", "msg_a");
    assert_eq!(
        Logs::new(&[("a.jsonl", &jsonl(&claude("a", 2))), ("b.jsonl", &fork)]).counts(),
        [[2, 200, 20], [1, 100, 10]]
    );
}

#[test]
fn import_counts_archived_log_copy_once_in_either_order() {
    let pairs = [
        (claude("a", 2), claude("a", 3)),
        (codex()[..10].to_vec(), codex()),
        (vec![opencode("a", 0, &[0])], vec![opencode("a", 0, &[0, 10])]),
    ];
    for (old, new) in pairs {
        let expected = Logs::of(&new).counts();
        for name in ["archive/log.jsonl", "z/log.jsonl"] {
            let logs = Logs::new(&[(name, &jsonl(&old)), ("log.jsonl", &jsonl(&new))]);
            assert_eq!(logs.counts(), expected);
            assert!(logs.notes().contains("once"));
        }
    }
}

#[test]
fn import_keeps_separate_sessions_that_have_equal_times_and_tokens() {
    for [a, b] in [["a", "b"].map(|id| claude(id, 1)), ["a", "b"].map(|id| vec![opencode(id, 0, &[0])])] {
        assert_eq!(Logs::new(&[("a.jsonl", &jsonl(&a)), ("b.jsonl", &jsonl(&b))]).counts(), [[1, 100, 10]; 2]);
    }
}

#[test]
fn reads_log_truncated_anywhere_in_last_line() {
    let last = r#"{"type":"user","on":true,"n":-1.5e3,"text":"😀 \ud83d\ude00 \\"}"#.as_bytes();
    for (format, records) in [("claude-code", claude("a", 3)), ("codex", codex())] {
        for cut in 1..last.len() {
            let bytes = [jsonl(&records).as_bytes(), &last[..cut]].concat();
            let (trace, notes) = super::only(format, &[super::file("a.jsonl", bytes)]);
            assert_eq!(super::counts(&trace).0, 3, "{cut}: {notes}");
            notes.assert_has("incomplete-line", &[]);
        }
    }
}

#[test]
fn import_notes_unpaired_utf16_surrogate() {
    for (text, is_broken) in [(r"\ud83d", true), (r"\ude00", true), (r"\ud83d\ude00", false), (r"\\ud83d", false)] {
        let logs = Logs::new(&[("a.jsonl", &jsonl(&claude("a", 1)).replace("go", text))]);
        assert_eq!(logs.notes().contains("broken characters"), is_broken, "{text}");
    }
}

#[test]
fn warns_only_about_unknown_records_that_may_matter() {
    for (record, level) in
        [(json!({"type": "new", "colour": 1}), "note"), (json!({"type": "new", "usage": {}}), "warning")]
    {
        for mut records in [claude("a", 1), codex()] {
            records.extend([record.clone(), record.clone()]);
            let notes = Notes::from_json(&Logs::of(&records).json("import auto ."));
            assert_eq!(notes.assert_has("unknown-records", &["2 records", "new (2)"]).level().name(), level);
        }
    }
}

#[test]
fn import_detects_log_format_despite_long_first_line() {
    for content in [json!("é\"".repeat(30_000)), json!(vec![1_000_000; 10_000])] {
        let log = jsonl(&[json!({"type": "queue-operation", "content": content})]) + &jsonl(&claude("a", 1));
        let logs = Logs::new(&[("a.jsonl", &log), ("notes.txt", "hello")]);
        assert_eq!(logs.counts(), [[1, 100, 10]]);
        assert!(logs.notes().contains("skipped 1 file (unknown format)"));
    }
}

#[test]
fn output_does_not_depend_on_the_number_of_threads() {
    let files: Vec<_> =
        (0..20).map(|n| (format!("{n}.jsonl"), jsonl(&claude(&format!("s{n}-"), 20 - n)) + "{")).collect();
    let logs = Logs::new(&files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect::<Vec<_>>());
    let [one, four] = ["1", "4"]
        .map(|threads| brooks("import auto . --format csv").within(&logs.0).env("RAYON_NUM_THREADS", threads).run());
    assert!(one.stderr.contains("and 19 similar"), "{}", one.stderr);
    assert_eq!(one.done(), four.done());
}

#[test]
fn written_traces_have_checksums_of_their_sources() {
    let logs = Logs::of(&claude("a", 1));
    for command in ["import auto log.jsonl -o", "replay log.jsonl --trace-out"] {
        brooks(&format!("{command} out.steps.jsonl")).within(&logs.0).run().done();
        assert!(std::fs::read_to_string(logs.0.path().join("out.steps.jsonl")).expect("written").contains("sha256"));
    }
}

#[test]
fn replay_page_shows_time_summary_and_subagent_lifetimes() {
    let logs = gemini();
    let waiting = &logs.json("replay .")["runs"][0]["waiting_by_cause"];
    assert_eq!((&waiting["person_s"], &waiting["unknown_s"]), (&json!(1320), &json!(42)));
    brooks("replay . --html page.html").within(&logs.0).run().done();
    let page = std::fs::read_to_string(logs.0.path().join("page.html")).expect("written");
    for part in
        ["took 22m 52s", "96 % waiting for a person and 4 % in model calls", "<title>s: model 40.0 s", "guide spawn"]
    {
        assert!(page.contains(part), "{part}");
    }
    assert_eq!(page.matches("<title>s: ").count(), 1);
    assert!(!page.contains("cause not recorded"));
}

#[test]
fn replay_handles_empty_input_and_zero_length_runs() {
    let a = jsonl(&claude("a", 1)[1..]);
    let b = jsonl(&claude("b", 1)[1..]);
    let logs = Logs::new(&[("empty.steps.jsonl", "{}"), ("a.jsonl", &a), ("b.jsonl", &b)]);
    for (files, expected) in
        [("empty.steps.jsonl", "no runs"), ("a.jsonl", "time is unknown"), ("a.jsonl b.jsonl", "time is unknown")]
    {
        let text = brooks(&format!("replay {files} --skip-bad --html page.html")).within(&logs.0).run().done();
        let page = std::fs::read_to_string(logs.0.path().join("page.html")).expect("written");
        assert!(text.contains(expected) && !page.contains("NaN"), "{text}");
    }
}
