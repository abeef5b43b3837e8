//! The stand-in answers as the provider did.

use std::collections::BTreeMap;

use brooks_formats::trace::import::response_usage;
use serde_json::{Value, json};

use super::{Decision, Exchange, Playback, Provider, ReplyCollector, ReplyFile, Request, RunConditions};
use crate::recorder::{LimitKind, RecordedTotals};
use crate::secrets::Secrets;

const CHAT: &str = "/v1/chat/completions";
const MESSAGES: &str = "/v1/messages";
const RESPONSES: &str = "/v1/responses";
const SALT: &str = "salt";

fn chat(model: &str, content: impl Into<Value>) -> Value {
    json!({ "model": model, "messages": [{ "role": "user", "content": content.into() }] })
}

/// Returns a text of this many tokens, at four bytes each.
fn text(tokens: usize) -> String {
    "abc ".repeat(tokens)
}

fn stream(events: &[Value]) -> String {
    events.iter().map(|event| format!("data: {event}\n\n")).collect::<Vec<_>>().concat()
}

/// Returns the message of a hook for a successful call of one second. The keys of `changes` replace the defaults.
fn call(request: &Value, reply: &dyn ToString, changes: &[(&str, Value)]) -> Value {
    let mut message = json!({
        "start": 0, "duration_s": 1, "first_byte_s": 1, "status": 200, "content_type": "text/plain",
        "request": request.to_string(), "reply": reply.to_string(), "environment": {},
    });
    for (key, value) in changes {
        message[key] = value.clone();
    }
    message
}

struct StandIn {
    path: &'static str,
    text: String,
    file: ReplyFile,
    provider: Provider,
    /// When the next call arrives.
    now_s: f64,
}

impl StandIn {
    fn new(path: &'static str, calls: &[Value]) -> StandIn {
        StandIn::with_limits(path, calls, &[])
    }

    fn with_limits(path: &'static str, calls: &[Value], limits: &[(&str, LimitKind, u64)]) -> StandIn {
        let mut totals = RecordedTotals::default();
        for &(model, kind, limit) in limits {
            totals.limits.entry(model.to_owned()).or_default().insert(kind, limit);
        }
        let exchanges = calls.iter().map(|call| {
            let mut message = call.clone();
            message["path"] = path.into();
            Exchange::parse(SALT, message.to_string().as_bytes(), response_usage).unwrap()
        });
        let mut collector = ReplyCollector::new(SALT.to_owned(), &[], Secrets::default());
        collector.add_run(Some(1), &totals, &[], exchanges.collect());

        let mut bytes = Vec::new();
        collector.write(&mut bytes).unwrap();
        let file = ReplyFile::read(&mut bytes.as_slice()).unwrap();
        let provider = Provider::new(&file, &RunConditions::as_recorded(1));
        StandIn { path, text: String::from_utf8(bytes).unwrap(), file, provider, now_s: 0.0 }
    }

    fn decide(&mut self, body: &Value) -> (Request, Decision) {
        let mut request = Request::new(SALT, self.path, body.to_string().as_bytes()).unwrap();
        let decision = self.provider.decide(&self.file, &mut request, self.now_s);
        (request, decision)
    }

    fn play(&mut self, body: &Value) -> Playback {
        let (request, Decision::Reply { position, fit, headers, .. }) = self.decide(body) else { panic!("no reply") };
        let reply = &self.file.replies()[position];
        let line = &self.text[reply.line.start as usize..reply.line.end as usize];
        let playback = Playback::new(reply, line.as_bytes(), &request, fit, headers, response_usage).unwrap();
        self.provider.remember(&request, fit, &playback);
        playback
    }

    fn body(&mut self, request: &Value) -> String {
        self.play(request).pieces.into_iter().map(|piece| piece.text).collect()
    }

    fn json(&mut self, request: &Value) -> Value {
        serde_json::from_str(&self.body(request)).unwrap()
    }

    fn headers(&mut self, request: &Value) -> BTreeMap<String, String> {
        self.play(request).headers.into_iter().collect()
    }

    /// Returns how many of ten calls at once pass the limits.
    fn admitted(&mut self, request: &Value) -> usize {
        (0..10).filter(|_| matches!(self.decide(request).1, Decision::Reply { .. })).count()
    }
}

#[test]
fn reused_reply_gets_new_ids_that_agree_across_its_events() {
    let item = json!({ "type": "function_call", "id": "fc_1", "call_id": "call_1", "input": { "id": "ticket" } });
    let events = stream(&[
        json!({ "type": "response.output_item.added", "item": item }),
        json!({ "type": "response.function_call_arguments.delta", "item_id": "fc_1" }),
        json!({ "type": "response.completed", "response": { "id": "resp_1", "output": [item] } }),
    ]);
    let request = chat("m", "one");
    let mut stand_in = StandIn::new(RESPONSES, &[call(&request, &events, &[])]);

    assert_eq!(stand_in.body(&request), events);
    for suffix in ["Reuse1", "Reuse2"] {
        assert_eq!(stand_in.body(&request), events.replace("_1\"", &format!("_1{suffix}\"")));
    }
}

#[test]
fn request_with_a_new_id_is_still_the_recorded_request() {
    let result = |id| json!({ "model": "m", "messages": [{ "role": "tool", "tool_call_id": id }] }).to_string();
    let exact = |id| Request::new(SALT, CHAT, result(id).as_bytes()).unwrap().exact;

    assert_eq!(exact("call_1Reuse23"), exact("call_1"));
    assert_ne!(exact("call_2Reuse23"), exact("call_1"));
}

#[test]
fn chain_keeps_its_turn_and_the_growth_of_its_history() {
    let request =
        |previous: &Value, tokens| json!({ "model": "m", "previous_response_id": previous, "input": text(tokens) });
    let mut calls = Vec::new();
    let mut previous = Value::Null;
    for (turn, input_tokens) in [10_000, 10_150, 10_300].into_iter().enumerate() {
        let usage = json!({ "input_tokens": input_tokens, "output_tokens": 50 });
        let reply =
            json!({ "id": format!("resp_{turn}"), "previous_response_id": previous, "turn": turn, "usage": usage });
        calls.push(call(&request(&previous, if turn == 0 { 10_000 } else { 100 }), &reply, &[("start", turn.into())]));
        previous = reply["id"].clone();
    }
    let mut stand_in = StandIn::new(RESPONSES, &calls);

    // Three chains each add 300 tokens more than the recorded one in both later turns.
    let firsts = [0, 1, 2].map(|_| stand_in.json(&request(&Value::Null, 10_000)));
    let seconds = firsts.map(|first| stand_in.json(&request(&first["id"], 400)));
    for second in seconds {
        let third = stand_in.json(&request(&second["id"], 400));

        assert_eq!([&second["turn"], &third["turn"]], [1, 2]);
        assert_eq!(third["previous_response_id"], second["id"]);
        assert_eq!([&second["usage"]["input_tokens"], &third["usage"]["input_tokens"]], [10_450, 10_900]);
    }
}

#[test]
fn thread_that_the_provider_keeps_has_its_turns() {
    let request = |previous: &Value| {
        let mut request = chat("m", text(100));
        request["thread"] = json!({ "previous_message_id": previous });
        request
    };
    let mut calls = Vec::new();
    let mut previous = Value::Null;
    for (turn, input_tokens) in [100, 250].into_iter().enumerate() {
        let usage = json!({ "input_tokens": input_tokens, "output_tokens": 50 });
        let reply = json!({ "id": format!("msg_{turn}"), "usage": usage });
        calls.push(call(&request(&previous), &reply, &[("start", turn.into())]));
        previous = reply["id"].clone();
    }
    let mut stand_in = StandIn::new(MESSAGES, &calls);

    let mut reply = Value::Null;
    let inputs = [(); 4].map(|()| {
        reply = stand_in.json(&request(&reply["id"]));
        reply["usage"]["input_tokens"].as_u64().unwrap()
    });
    assert!(inputs.iter().zip([100, 250, 400, 550]).all(|(input, real)| input.abs_diff(real) <= 1), "{inputs:?}");
}

fn ticket(preamble: &str, number: usize) -> Value {
    let mut request = chat("m", format!("ticket {number}"));
    request["system"] = format!("{preamble}{}", text(2_000)).into();
    request
}

/// Records four tickets at these seconds. Those that start after the first reply read the system prompt from the cache.
fn recorded_tickets(path: &'static str, starts: [u32; 4]) -> StandIn {
    let calls = starts.iter().enumerate().map(|(number, &start)| {
        let read = if start > 0 { 2_000 } else { 0 };
        let usage = if path == MESSAGES {
            json!({ "input_tokens": 9, "cache_read_input_tokens": read, "cache_creation_input_tokens": 2_000 - read })
        } else {
            json!({ "prompt_tokens": 2_009, "prompt_tokens_details": { "cached_tokens": read } })
        };
        call(&ticket("", number), &json!({ "usage": usage }), &[("start", start.into())])
    });
    StandIn::new(path, &calls.collect::<Vec<_>>())
}

/// Sends 12 requests, `at_once` at a time, and returns how many read the cache and how many write it.
fn reads_and_writes(mut stand_in: StandIn, at_once: usize, request: fn(usize) -> Value) -> (usize, usize) {
    let mut counts = (0, 0);
    for number in 0..12 {
        stand_in.now_s = 2.0 * (number / at_once) as f64;
        let usage = super::body::usage(&stand_in.json(&request(number)).to_string(), response_usage);
        assert!(usage.input.unwrap().abs_diff(2_009) < 9, "{usage:?}");
        counts.0 += usize::from(usage.cache_read == Some(2_000));
        counts.1 += usize::from(usage.cache_write == Some(2_000));
    }
    counts
}

#[test]
fn cache_is_read_only_after_an_earlier_call_has_sent_the_prefix() {
    let same = |number| ticket("", number);
    let with_own_start = |number| ticket(&format!("{number} "), number);
    let in_turn = [0, 2, 4, 6];

    assert_eq!(reads_and_writes(recorded_tickets(MESSAGES, in_turn), 1, same), (11, 1));
    assert_eq!(reads_and_writes(recorded_tickets(MESSAGES, in_turn), 12, same), (0, 12));
    assert_eq!(reads_and_writes(recorded_tickets(MESSAGES, in_turn), 1, with_own_start), (0, 12));
    assert_eq!(reads_and_writes(recorded_tickets(MESSAGES, [0; 4]), 2, same), (10, 2));
    assert_eq!(reads_and_writes(recorded_tickets(CHAT, in_turn), 4, same), (8, 0));
    assert_eq!(reads_and_writes(recorded_tickets(CHAT, in_turn), 1, with_own_start), (0, 0));
}

#[test]
fn found_tools_credentials_and_echoed_prompts_are_not_stored() {
    let tool = json!({ "type": "mcp", "server_url": "https://SECRET.example", "authorization": "SECRET-token-1234" });
    let item = json!({ "type": "tool_search_output", "tools": [tool] });
    let request = json!({ "model": "m", "input": "find", "tools": [tool] });
    let events =
        [json!({ "type": "response.output_item.done", "item": item }), json!({ "response": { "output": [item] } })];
    let replies = [json!({ "output": [item], "error": "SECRET-token-1234" }).to_string(), stream(&events)];
    let stand_in = StandIn::new(RESPONSES, &replies.map(|reply| call(&request, &reply, &[])));
    assert!(stand_in.text.contains("tool_search_output") && !stand_in.text.contains("SECRET"), "{}", stand_in.text);

    let request = json!({ "model": "m", "prompt": "SECRET question", "echo": true });
    let reply = json!({ "choices": [{ "text": "SECRET question, answered", "logprobs": { "tokens": ["SECRET"] } }] });
    let stand_in = StandIn::new("/v1/completions", &[call(&request, &reply, &[])]);
    assert!(stand_in.text.contains("answered") && !stand_in.text.contains("SECRET"), "{}", stand_in.text);
}

#[test]
fn added_text_is_fresh_input_in_every_dialect() {
    let usages: [fn(u32, u32) -> Value; 5] = [
        |fresh, read| {
            let details = json!({ "cached_tokens": read });
            json!({ "usage": { "prompt_tokens": fresh + read, "completion_tokens": 5, "total_tokens": fresh + read + 5, "prompt_tokens_details": details } })
        },
        |fresh, read| json!({ "usage": { "input_tokens": fresh + read, "input_tokens_details": { "cached_tokens": read } } }),
        |fresh, read| json!({ "message": { "usage": { "input_tokens": fresh, "cache_read_input_tokens": read } } }),
        |fresh, read| json!({ "usageMetadata": { "promptTokenCount": fresh + read, "cachedContentTokenCount": read } }),
        |fresh, read| json!({ "usage": { "prompt_tokens": fresh + read, "prompt_cache_hit_tokens": read, "prompt_cache_miss_tokens": fresh } }),
    ];
    let request = |tokens| chat("m", text(tokens));
    let own_tokens = request(0).to_string().matches(char::is_alphabetic).count() as u32 / 4;

    for usage in usages {
        let recorded = stream(&[usage(100 + own_tokens, 2_000)]);
        let mut stand_in = StandIn::new(CHAT, &[call(&request(2_100), &recorded, &[])]);

        assert_eq!(stand_in.body(&request(2_600)), stream(&[usage(600 + own_tokens, 2_000)]));
        assert_eq!(stand_in.body(&request(1_000)), stream(&[usage(0, 1_000 + own_tokens)]));
    }
}

#[test]
fn tokens_per_byte_are_measured_without_the_fixed_tokens() {
    // This model has 500 fixed tokens, and two bytes for each token.
    let usage = |tokens: usize| json!({ "usage": { "prompt_tokens": 500 + 2 * tokens } });
    let calls = [100, 400].map(|tokens| call(&chat("m", text(tokens)), &usage(tokens), &[]));

    assert_eq!(StandIn::new(CHAT, &calls).json(&chat("m", text(5_000))), usage(5_000));
}

#[test]
fn images_and_files_count_by_their_number() {
    let parts: [fn(&str) -> Value; 5] = [
        |data| json!({ "type": "image_url", "image_url": { "url": format!("data:image/png;base64,{data}") } }),
        |data| json!({ "type": "document", "source": { "type": "base64", "data": data } }),
        |data| json!({ "type": "input_audio", "input_audio": { "data": data } }),
        |data| json!({ "inlineData": { "mimeType": "image/png", "data": data } }),
        |data| json!({ "images": [data] }),
    ];
    for part in parts {
        let request = |tokens, images, bytes| {
            let images = vec![part(&"Q".repeat(bytes)); images];
            chat("m", [&[json!(text(tokens))], &images[..]].concat())
        };
        // The text has 429 bytes with its keys, which leaves 800.75 tokens for the image.
        let usage = json!({ "usage": { "prompt_tokens": 908 } });
        let mut stand_in = StandIn::new(CHAT, &[call(&request(100, 1, 4_000), &usage, &[])]);

        let requests = [request(100, 1, 40_000), request(1_600, 1, 4_000), request(100, 3, 4_000)];
        let tokens = requests.map(|request| stand_in.json(&request)["usage"]["prompt_tokens"].clone());
        assert_eq!(tokens, [908, 2_408, 2_510], "{}", part(""));
    }
}

#[test]
fn each_maker_counts_tokens_by_its_own_rules() {
    let admitted = |model: &str, max_tokens: u32| {
        let mut request = chat(model, "one");
        request["max_tokens"] = max_tokens.into();
        let details = json!({ "cached_tokens": 1_900 });
        let usage =
            json!({ "usage": { "prompt_tokens": 1_980, "completion_tokens": 20, "prompt_tokens_details": details } });
        let calls = [call(&request, &usage, &[])];
        StandIn::with_limits(CHAT, &calls, &[(model, LimitKind::Tokens, 10_000)]).admitted(&request)
    };

    assert_eq!(admitted("claude-sonnet-5", 4_000), 10);
    assert_eq!(admitted("gemini-2.5-pro", 4_000), 5);
    assert_eq!(admitted("gpt-4o", 100), 5);
    assert_eq!(admitted("gpt-4o", 4_000), 2);
}

#[test]
fn limits_are_stated_and_enforced_in_the_words_of_the_provider() {
    let request = chat("m", "one");
    let recorded = json!({ "x-ratelimit-remaining-req-minute": "1", "x-ratelimit-limit-requests-day": "900" });
    let calls = [call(&request, &"{}", &[("reply_headers", recorded)])];
    let start = |path| StandIn::with_limits(path, &calls, &[("m", LimitKind::Requests, 4)]);

    assert_eq!(start(MESSAGES).headers(&request)["anthropic-ratelimit-requests-reset"], "1970-01-01T00:00:15Z");
    let headers = start(CHAT).headers(&request);
    assert_eq!(headers["x-ratelimit-reset-requests"], "15.000s");
    assert_eq!(headers["x-ratelimit-remaining-req-minute"], "3");
    assert_eq!(headers["x-ratelimit-limit-requests-day"], "900");

    for (path, code) in [
        (CHAT, "rate_limit_exceeded"),
        (MESSAGES, "rate_limit_error"),
        ("/models/m:generateContent", "RESOURCE_EXHAUSTED"),
    ] {
        let mut stand_in = start(path);
        assert_eq!(stand_in.admitted(&request), 4);
        let (_, Decision::RateLimited { body, .. }) = stand_in.decide(&request) else { panic!("not limited") };
        assert!(body.contains(code), "{body}");
    }
}

#[test]
fn error_keeps_its_structure_and_its_codes() {
    let errors: [fn(&str) -> Value; 6] = [
        |message| json!({ "error": { "message": message, "param": "messages[1]", "code": "context_length_exceeded" } }),
        |message| json!({ "type": "error", "error": { "message": message, "details": { "error_code": "a_b" } } }),
        |message| json!([{ "error": { "code": 400, "message": message, "details": [{ "retryDelay": "3s" }] } }]),
        |message| json!({ "error": { "message": message, "innererror": { "code": "ResponsibleAIPolicyViolation" } } }),
        |message| json!({ "object": "error", "message": message, "code": "3505" }),
        |message| json!({ "error": message }),
    ];
    let request = chat("m", "one");
    for error in errors {
        let calls = [call(&request, &error("Prompt is too long: PLANTED"), &[("status", 400.into())])];

        let expected = error("This call failed when it was recorded. (prompt is too long)");
        assert_eq!(StandIn::new(CHAT, &calls).json(&request), expected);
    }
}

#[test]
fn error_keeps_its_advice_on_retries() {
    let request = chat("m", "one");
    for retry_after in ["3", "Thu, 01 Jan 1970 00:00:04 GMT"] {
        let recorded = json!({ "retry-after": retry_after, "retry-after-ms": "PLANTED", "x-should-retry": "true" });
        let calls = [call(&request, &"", &[("status", 503.into()), ("reply_headers", recorded)])];
        let headers = StandIn::new(CHAT, &calls).headers(&request);

        assert_eq!([&headers["retry-after"], &headers["x-should-retry"]], ["3", "true"]);
        assert!(!headers.contains_key("retry-after-ms"));
    }
}

#[test]
fn removing_the_echo_keeps_all_output() {
    let request = chat("m", "one");
    for event in [
        r#"{"type":"response.custom_tool_call_input.done","input":"select 1"}"#,
        r#"{"user":ECHO,"delta":"half \ud83d"}"#,
        r#"{"user":ECHO,"delta":"\ude00 and \\ud83d, NaN"}"#,
        r#"{"user":ECHO,"logprob":-Infinity}"#,
    ] {
        let body = |echo| format!("data: {}\n\ndata: [DONE]\n\n", event.replace("ECHO", echo));

        assert_eq!(StandIn::new(CHAT, &[call(&request, &body("\"PLANTED\""), &[])]).body(&request), body("null"));
    }

    let on_two_lines = "data: {\"delta\":\"Hi\",\ndata: \"user\":\"PLANTED\"}\n\n";
    let body = StandIn::new(CHAT, &[call(&request, &on_two_lines, &[])]).body(&request);
    assert_eq!(body, stream(&[json!({ "delta": "Hi", "user": null })]));
}

#[test]
fn request_with_half_an_emoji_is_readable() {
    assert!(Request::new(SALT, CHAT, br#"{"model":"m","input":"cut \ud83d"}"#).is_some());
}

/// Records a stream of equal events that arrive at these times. Returns the time at which each is sent again.
fn times_of_events(times: &[f64]) -> (Vec<f64>, usize) {
    let event = "data: {}\n\n";
    let arrivals: Vec<(f64, usize)> = times.iter().map(|&seconds| (seconds, event.len())).collect();
    let changes =
        [("arrivals", json!(arrivals)), ("first_byte_s", json!(times[0])), ("duration_s", json!(times.last()))];
    let request = chat("m", "one");
    let pieces = StandIn::new(CHAT, &[call(&request, &event.repeat(times.len()), &changes)]).play(&request).pieces;

    let sent = pieces.iter().flat_map(|piece| vec![piece.at_s; piece.text.len() / event.len()]);
    (sent.collect(), pieces.len())
}

#[test]
fn stream_keeps_its_pauses() {
    let times = [0.5, 0.75, 6.0, 6.25, 6.5];

    assert_eq!(times_of_events(&times).0, times);
}

#[test]
fn dense_stream_is_sent_in_few_pieces_and_never_early() {
    let times: Vec<f64> = (0..2_000).map(|event| 1.0 + f64::from(event) / 64.0).collect();
    let (sent, pieces) = times_of_events(&times);

    assert!(pieces <= 45, "{pieces}");
    assert_eq!((sent.len(), sent.first()), (times.len(), times.first()));
    assert!(sent.iter().zip(&times).all(|(sent, recorded)| (0.0..0.8).contains(&(sent - recorded))));
}
