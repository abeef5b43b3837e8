use brooks_formats::trace::import::response_usage;
use serde_json::{Value, json};

use super::{Decision, Exchange, Playback, Provider, ReplyCollector, ReplyFile, Request, RunConditions, TypedLimits};
use crate::recorder::ReplyMatch::{Borrowed, Exact, Similar};
use crate::recorder::{CallPlace, LimitKind, RecordedProgram, ReplyMatch};
use crate::secrets::Secrets;

const CHAT: &str = "/v1/chat/completions";
pub(super) const SALT: &str = "salt";

pub(super) fn chat(prompt: &str) -> Value {
    json!({ "model": "m", "messages": [{ "role": "user", "content": prompt }] })
}

pub(super) fn with(mut value: Value, key: &str, setting: Value) -> Value {
    value[key] = setting;
    value
}

/// Returns the message of a hook for a successful call of one second.
pub(super) fn call(request: &Value, reply: &str) -> Value {
    json!({
        "start": 0, "duration_s": 1, "first_byte_s": 1, "status": 200, "path": CHAT, "content_type": "text/plain",
        "request": request.to_string(), "reply": reply, "environment": { "OPENAI_API_KEY": "", "OTHER_KEY": "" },
    })
}

pub(super) struct Rehearsal {
    pub(super) text: String,
    pub(super) file: ReplyFile,
    pub(super) provider: Provider,
}

impl Rehearsal {
    pub(super) fn new(calls: &[Value]) -> Rehearsal {
        Rehearsal::from_runs(&[(1, calls)], &[], None)
    }

    /// Writes the runs to a file, reads it again, and rehearses the size of the last run. A call may state its
    /// `step` and its `task`.
    pub(super) fn from_runs(
        runs: &[(u32, &[Value])],
        limits: &[(LimitKind, u64)],
        typed: Option<TypedLimits>,
    ) -> Rehearsal {
        let mut totals = RecordedProgram::from_events(response_usage, &mut |_| Ok(())).unwrap().totals();
        totals.limits.insert("m".to_owned(), limits.iter().copied().collect());
        let mut collector = ReplyCollector::new(SALT.to_owned(), &["OPENAI_API_KEY"], Secrets::default());
        for (size, calls) in runs {
            let mut exchanges = Vec::new();
            let mut places = Vec::new();
            for (number, call) in calls.iter().enumerate() {
                let message = with(call.clone(), "start", json!(number));
                exchanges.extend(Exchange::parse(SALT, message.to_string().as_bytes(), response_usage));
                places.push(CallPlace {
                    start: number as f64,
                    duration_s: call["duration_s"].as_f64().unwrap(),
                    step: call["step"].as_str().unwrap_or("step 1").to_owned(),
                    task: call["task"].as_u64().map_or(number, |task| task as usize),
                });
            }
            collector.add_run(Some(*size), &totals, &places, exchanges);
        }

        let mut bytes = Vec::new();
        collector.write(&mut bytes).unwrap();
        let file = ReplyFile::read(&mut bytes.as_slice()).unwrap();
        let conditions = RunConditions { limits: typed, ..RunConditions::as_recorded(runs[runs.len() - 1].0) };
        let provider = Provider::new(&file, &conditions);
        Rehearsal { text: String::from_utf8(bytes).unwrap(), file, provider }
    }

    pub(super) fn decide(&mut self, request: &Value, now_s: f64) -> Decision {
        self.provider.decide(&self.file, &mut parsed(request), now_s)
    }

    pub(super) fn choose(&mut self, request: &Value) -> Option<(usize, ReplyMatch)> {
        match self.decide(request, 0.0) {
            Decision::Reply { position, matched, .. } => Some((position, matched)),
            _ => None,
        }
    }

    pub(super) fn body(&mut self, request: &Value) -> String {
        let Decision::Reply { position, fit, .. } = self.decide(request, 0.0) else { panic!("there is no reply") };
        let reply = &self.file.replies()[position];
        let line = &self.text[reply.line.start as usize..reply.line.end as usize];
        let playback =
            Playback::new(reply, line.as_bytes(), &parsed(request), fit, Vec::new(), response_usage).unwrap();
        playback.pieces.into_iter().map(|piece| piece.text).collect()
    }

    fn wait_s(&mut self, request: &Value, now_s: f64) -> Option<f64> {
        match self.decide(request, now_s) {
            Decision::RateLimited { wait_s, .. } => Some(wait_s),
            _ => None,
        }
    }
}

pub(super) fn parsed(request: &Value) -> Request {
    Request::new(SALT, CHAT, request.to_string().as_bytes()).unwrap()
}

pub(super) fn document(number: usize, own_words: usize) -> String {
    let words: Vec<String> = (0..own_words).map(|word| format!("w{number}x{word}")).collect();
    format!("Summarise the following document in plain words, and keep its figures: {}", words.join(" "))
}

#[test]
fn exact_request_gets_its_own_reply_in_any_order_of_keys() {
    let mut rehearsal = Rehearsal::new(&[call(&chat("one"), "{}"), call(&chat("two"), "{}")]);
    let reordered = json!({ "messages": [{ "content": "two", "role": "user" }], "model": "m" });

    assert_eq!(rehearsal.choose(&reordered), Some((1, Exact)));
    assert_eq!(rehearsal.choose(&reordered), Some((1, Borrowed)));
}

#[test]
fn new_requests_take_the_replies_in_turn() {
    let calls: Vec<Value> = (0..12).map(|number| call(&chat(&document(number, 40)), "{}")).collect();
    let mut rehearsal = Rehearsal::new(&calls);

    for number in 0..36 {
        assert_eq!(
            rehearsal.choose(&chat(&document(100 + number, 40))),
            Some((number % 12, if number < 12 { Similar } else { Borrowed }))
        );
    }
}

/// Returns the request of a researcher that has made `turn` tool calls.
pub(super) fn research(researcher: usize, turn: usize) -> Value {
    let mut messages = vec![json!({ "role": "user", "content": document(researcher, 40) })];
    for _ in 0..turn {
        messages.extend([json!({ "role": "assistant" }), json!({ "role": "tool", "content": "Nothing found" })]);
    }
    json!({ "model": "m", "messages": messages, "tools": [{ "name": "search" }] })
}

#[test]
fn tool_loops_repeat_the_recorded_lengths_in_any_order() {
    let mut calls = Vec::new();
    for (researcher, length) in [2, 3, 2, 3].into_iter().enumerate() {
        for turn in 0..length {
            calls.push(call(&research(researcher, turn), if turn + 1 < length { "search" } else { "done" }));
        }
    }

    for stride in [1, 3, 7, 11, 15] {
        let mut rehearsal = Rehearsal::new(&calls);
        let mut running: Vec<usize> = (0..16).map(|place| (5 + place * stride) % 16).collect();
        let running_after = [0, 1, 2].map(|turn| {
            running.retain(|&researcher| rehearsal.body(&research(researcher, turn)) == "search");
            running.len()
        });
        assert_eq!(running_after, [16, 8, 0], "stride {stride}");
    }
}

#[test]
fn turn_that_was_never_recorded_borrows_from_any_other() {
    let mut rehearsal = Rehearsal::new(&[call(&research(0, 0), "{}")]);

    assert_eq!(rehearsal.choose(&research(0, 5)), Some((0, Similar)));
}

#[test]
fn turns_are_counted_in_every_dialect() {
    let items = |key: &str, values: &[&str]| values.iter().map(|value| json!({ key: value })).collect::<Value>();
    let responses = ["message", "reasoning", "function_call", "function_call", "function_call_output", "function_call"];
    for (request, turn) in [
        (
            json!({ "messages": items("role", &["system", "user", "assistant", "tool", "tool", "assistant", "user"]) }),
            2,
        ),
        (json!({ "contents": items("role", &["user", "model", "user"]) }), 1),
        (json!({ "input": items("type", &responses) }), 2),
        (json!({ "previous_response_id": "r", "input": items("type", &["function_call_output"]) }), 1),
        (json!({ "input": ["a text", "to embed"] }), 0),
    ] {
        assert_eq!(parsed(&request).turn, turn, "{request}");
    }
}

#[test]
fn failures_of_the_server_keep_their_share_of_a_larger_run() {
    let item = |number: usize| chat(&format!("item {number}"));
    let mut calls = vec![with(call(&item(0), "{}"), "status", json!(500))];
    calls.extend((0..3).map(|number| call(&item(number), "{}")));
    let mut rehearsal = Rehearsal::new(&calls);

    let mut has_failed = |number| rehearsal.choose(&item(number)).unwrap().0 == 0;
    let mut failures = 0;
    for number in 0..30 {
        if has_failed(number) {
            failures += 1;
            assert!(!has_failed(number));
        }
    }
    assert_eq!(failures, 10);
}

#[test]
fn call_that_was_given_up_gets_another_reply_after_that_time() {
    let given_up =
        |seconds: f64| with(with(call(&chat("slow"), ""), "status", json!("error")), "duration_s", json!(seconds));
    let mut rehearsal = Rehearsal::new(&[given_up(0.01), given_up(7.0), call(&chat("quick"), r#"{"text":"done"}"#)]);

    assert_eq!(rehearsal.file.replies().len(), 2);
    assert_eq!(rehearsal.body(&chat("slow")), r#"{"text":"done"}"#);
    assert!((7.2..8.0).contains(&rehearsal.file.replies()[0].duration_s));
    assert_eq!(Rehearsal::new(&[given_up(7.0)]).file.replies()[0].status, 504);
}

#[test]
fn refusal_is_played_once_unless_its_form_never_succeeded() {
    let failed = with(call(&chat("one"), "{}"), "status", json!(400));
    let limited = with(call(&chat("one"), "{}"), "status", json!(429));
    let mut retried = Rehearsal::new(&[limited, failed.clone(), call(&chat("one"), "{}")]);
    let mut hopeless = Rehearsal::new(&[failed]);

    let chosen: Vec<_> = (0..3).filter_map(|_| retried.choose(&chat("one"))).collect();
    assert_eq!(chosen, [(0, Exact), (1, Exact), (1, Borrowed)]);
    assert_eq!([hopeless.choose(&chat("one")), hopeless.choose(&chat("one"))], [Some((0, Exact)), Some((0, Borrowed))]);
}

#[test]
fn run_of_the_same_size_comes_first() {
    let calls = [call(&chat("one"), "{}")];
    let mut rehearsal = Rehearsal::from_runs(&[(2, &calls), (6, &calls)], &[], None);

    assert_eq!(rehearsal.choose(&chat("one")), Some((1, Exact)));
}

#[test]
fn file_has_no_text_of_a_request() {
    let response = json!({
        "instructions": "PLANTED", "tools": [{ "description": "PLANTED" }], "metadata": { "a": "PLANTED" },
        "prompt": { "id": "PLANTED" }, "user": "PLANTED", "text": { "format": { "schema": { "title": "PLANTED" } } },
        "output": "Good morning",
    });
    let event = json!({ "type": "response.created", "response": response }).to_string();
    let cut_stream = format!("event: response.created\ndata: {event}\n\ndata: {}", &event[..event.len() - 5]);
    let error = json!({ "error": { "message": "Incorrect key PLANTED", "code": "invalid_api_key" } }).to_string();
    let request = chat("PLANTED");
    let calls = [
        call(&request, &format!("{response:#}")),
        call(&request, &cut_stream),
        with(call(&request, &error), "status", json!(401)),
    ];
    let Rehearsal { text, file, .. } = Rehearsal::new(&calls);

    assert!(!text.contains("PLANTED"), "{text}");
    assert_eq!(text.matches("Good morning").count(), 2);
    assert!(text.contains("invalid_api_key"));
    assert!(file.had_variable("OPENAI_API_KEY") && !file.had_variable("OTHER_KEY"));
}

#[test]
fn reply_without_an_echo_is_kept_as_it_is() {
    let reply = r#"{"error": "",  "text": "Hi"}"#;

    assert_eq!(Rehearsal::new(&[call(&chat("one"), reply)]).body(&chat("one")), reply);
}

#[test]
fn embeddings_are_repeated_to_fit_the_batch() {
    let reply = json!({ "data": [{ "index": 0, "embedding": [1] }, { "index": 1, "embedding": [2] }] });
    let mut rehearsal = Rehearsal::new(&[call(&json!({ "model": "m", "input": ["a", "b"] }), &reply.to_string())]);

    let body: Value =
        serde_json::from_str(&rehearsal.body(&json!({ "model": "m", "input": ["c", "d", "e"] }))).unwrap();
    assert_eq!(body["data"][2], json!({ "index": 2, "embedding": [1] }));
}

#[test]
fn stated_limit_on_tokens_refills_over_a_minute() {
    let calls = [call(&chat("one"), r#"{"usage": {"prompt_tokens": 100, "completion_tokens": 20}}"#)];
    let mut rehearsal = Rehearsal::from_runs(&[(1, &calls)], &[(LimitKind::Tokens, 240)], None);

    let waits = [0.0, 0.0, 0.0, 20.0, 30.0].map(|now_s| rehearsal.wait_s(&chat("one"), now_s));
    assert_eq!(waits, [None, None, Some(30.0), Some(10.0), None]);
}

#[test]
fn typed_limits_replace_the_stated_ones() {
    let mut typed = TypedLimits::default();
    typed.set("concurrent", "2").unwrap();
    let calls = [call(&chat("one"), "{}")];
    let mut rehearsal = Rehearsal::from_runs(&[(1, &calls)], &[(LimitKind::Requests, 1)], Some(typed));

    let waits = [0.0, 0.5, 0.75, 1.0].map(|now_s| rehearsal.wait_s(&chat("one"), now_s));
    assert_eq!(waits, [None, None, Some(0.25), None]);
}
