use serde_json::{Value, json};

use super::damage::{emptied, first_half, text, truncated};
use super::{Answer, CallId, CallLog, Fault, FaultKind, Refusal, Trial};
use crate::replies::tests::{Rehearsal, call, chat};
use crate::replies::{Decision, Piece, Provider, RunConditions};

const TEXT: &str = "one two six ten ";
const WORDS: [&str; 4] = ["one ", "two ", "six ", "ten "];

fn clean_log(prompts: &[&str]) -> CallLog {
    let mut rehearsal = trial(prompts, None);
    for prompt in prompts {
        rehearsal.decide(&chat(prompt), 0.0);
    }
    log(&rehearsal)
}

fn log(rehearsal: &Rehearsal) -> CallLog {
    rehearsal.provider.injector.as_ref().unwrap().log().clone()
}

fn trial(prompts: &[&str], fault: Option<(FaultKind, CallId)>) -> Rehearsal {
    let calls: Vec<Value> = prompts.iter().map(|prompt| call(&chat(prompt), "reply")).collect();
    let mut rehearsal = Rehearsal::new(&calls);
    let step = "step 1".to_owned();
    let fault = fault.map(|(kind, id)| Fault { kind, step, call: Some(id), max_refusals: 6, max_slow_seconds: 3.0 });
    let trial = Some(Trial { fault, clean_seconds: 1.0 });
    rehearsal.provider = Provider::new(&rehearsal.file, &RunConditions { trial, ..RunConditions::as_recorded(1) });
    rehearsal
}

/// Gives the fault to the second of the prompts.
fn faulty(prompts: &[&str], kind: FaultKind) -> Rehearsal {
    trial(prompts, Some((kind, clean_log(prompts).calls[1].id)))
}

/// Returns the status of a refusal, or the position of a reply.
fn answer(rehearsal: &mut Rehearsal, prompt: &str, now_s: f64) -> usize {
    match rehearsal.decide(&chat(prompt), now_s) {
        Decision::Refused { refusal, .. } => refusal.status.into(),
        Decision::Reply { position, .. } => position,
        other => panic!("{other:?}"),
    }
}

#[test]
fn fault_meets_its_request_in_any_order_and_uses_up_no_reply() {
    for (kind, attempts) in [
        (FaultKind::Error, [500, 1].as_slice()),
        (FaultKind::Burst, &[500, 500, 500, 1]),
        (FaultKind::Down, &[500; 5]),
        (FaultKind::Rejected, &[400; 5]),
    ] {
        let mut rehearsal = faulty(&["a", "b", "c"], kind);
        assert_eq!(answer(&mut rehearsal, "c", 0.0), 2);
        for (second, &expected) in (0..).zip(attempts) {
            assert_eq!(answer(&mut rehearsal, "b", f64::from(second)), expected, "{kind:?}");
        }
        assert_eq!(answer(&mut rehearsal, "a", 9.0), 0);
    }
}

#[test]
fn equal_request_of_the_same_instant_is_not_a_retry() {
    let mut rehearsal = faulty(&["vote"; 3], FaultKind::Down);

    let answers = [0.0, 0.0, 0.0, 1.0].map(|now_s| answer(&mut rehearsal, "vote", now_s));

    assert_eq!(answers, [0, 500, 1, 500]);
}

#[test]
fn call_keeps_its_id_if_the_date_in_its_prompt_changes() {
    let id = |prompt| clean_log(&[prompt]).calls[0].id;

    assert_eq!(id("2027-01-10T09:30:00 Ticket 3"), id("2027-01-10T09:31:00 Ticket 3"));
    assert_ne!(id("Ticket 3"), id("Ticket 4"));
}

#[test]
fn limit_refuses_all_calls_and_says_when_it_ends() {
    let mut rehearsal = faulty(&["a", "b"], FaultKind::Limit);
    assert_eq!(answer(&mut rehearsal, "b", 5.0), 429);

    let Decision::Refused { refusal, .. } = rehearsal.decide(&chat("a"), 10.5) else { panic!("not refused") };

    assert!(refusal.headers.contains(&("retry-after".to_owned(), "15".to_owned())));
    assert_eq!(answer(&mut rehearsal, "b", 25.0), 1);
}

#[test]
fn retries_are_stopped_after_many_attempts_or_after_a_day() {
    for times in [[0.0, 1.0, 2.0, 3.0, 4.0, 5.0].as_slice(), &[0.0, 90_000.0]] {
        let mut rehearsal = faulty(&["a", "b"], FaultKind::Down);
        let stops =
            times.iter().map(|&now_s| matches!(rehearsal.decide(&chat("b"), now_s), Decision::TooManyCalls { .. }));

        assert_eq!(stops.into_iter().position(|is_stopped| is_stopped), Some(times.len() - 1));
        assert!(log(&rehearsal).has_endless_retries);
    }
}

#[test]
fn only_the_first_attempt_hangs() {
    let mut rehearsal = faulty(&["a", "b"], FaultKind::Hang);

    assert!(matches!(rehearsal.decide(&chat("b"), 0.0), Decision::Ignored));
    assert_eq!(answer(&mut rehearsal, "b", 60.0), 1);
    assert_eq!(
        log(&rehearsal).calls.iter().map(|call| call.answer).collect::<Vec<_>>(),
        [Answer::Missing, Answer::Whole]
    );
}

#[test]
fn slow_reply_follows_the_others_up_to_its_limit() {
    let mut rehearsal = faulty(&["a", "b", "c"], FaultKind::Slow);
    let mut delay_after = |prompt, now_s| {
        answer(&mut rehearsal, prompt, now_s);
        let injector = rehearsal.provider.injector.as_mut().unwrap();
        [injector.delay(), injector.delay()]
    };

    assert_eq!(delay_after("b", 0.0), [None, None]);
    assert_eq!(delay_after("a", 0.5), [Some(1.55), None]);
    assert_eq!(delay_after("c", 2.5), [Some(3.0), None]);
}

#[test]
fn each_api_has_its_own_errors() {
    for (endpoint, status, pointer, expected) in [
        ("chat/completions", 500, "/error/type", "server_error"),
        ("responses", 400, "/error/type", "invalid_request_error"),
        ("messages", 500, "/error/type", "api_error"),
        ("generateContent", 500, "/error/status", "INTERNAL"),
        ("streamGenerateContent", 400, "/error/status", "INVALID_ARGUMENT"),
        ("chat", 400, "/error", "The request was rejected."),
    ] {
        let body: Value = serde_json::from_str(&Refusal::error(endpoint, status).body).unwrap();
        assert_eq!(body.pointer(pointer).unwrap(), expected, "{endpoint}");
    }
}

/// A reply of one API with [`TEXT`], and what it says when it is truncated or filtered.
struct Api {
    whole: Value,
    events: Vec<Value>,
    reasons: [&'static str; 2],
}

fn stream(start: &[Value], delta: fn(&str) -> Value, end: &[Value]) -> Vec<Value> {
    [start, &WORDS.map(delta), end].concat()
}

fn apis() -> Vec<Api> {
    let message = json!({ "type": "message", "content": [{ "type": "output_text", "text": TEXT }] });
    let response = json!({ "object": "response", "status": "completed", "output": [message] });
    let candidate =
        |text| json!({ "candidates": [{ "content": { "parts": [{ "text": text }] }, "finishReason": "STOP" }] });
    let step = json!({ "type": "model_output", "content": [{ "type": "text", "text": TEXT }] });
    vec![
        Api {
            whole: json!({ "choices": [{ "message": { "content": TEXT }, "finish_reason": "stop" }] }),
            events: stream(
                &[],
                |word| json!({ "choices": [{ "delta": { "content": word }, "finish_reason": null }] }),
                &[json!({ "choices": [{ "delta": {}, "finish_reason": "stop" }] })],
            ),
            reasons: [r#""finish_reason":"length""#, r#""finish_reason":"content_filter""#],
        },
        Api {
            whole: response.clone(),
            events: stream(
                &[json!({ "type": "response.created", "response": { "output": [] } })],
                |word| json!({ "type": "response.output_text.delta", "delta": word }),
                &[
                    json!({ "type": "response.output_text.done", "text": TEXT }),
                    json!({ "type": "response.completed", "response": response }),
                ],
            ),
            reasons: [r#"{"reason":"max_output_tokens"}"#, r#"{"reason":"content_filter"}"#],
        },
        Api {
            whole: json!({ "type": "message", "content": [{ "type": "text", "text": TEXT }], "stop_reason": "end_turn" }),
            events: stream(
                &[json!({ "type": "message_start", "message": { "content": [], "stop_reason": null } })],
                |word| json!({ "type": "content_block_delta", "delta": { "type": "text_delta", "text": word } }),
                &[json!({ "type": "message_delta", "delta": { "stop_reason": "end_turn" } })],
            ),
            reasons: [r#""stop_reason":"max_tokens""#, r#""stop_reason":"refusal""#],
        },
        Api {
            whole: candidate(TEXT),
            events: stream(
                &[],
                |word| json!({ "candidates": [{ "content": { "parts": [{ "text": word }] } }] }),
                &[candidate("")],
            ),
            reasons: [r#""finishReason":"MAX_TOKENS""#, r#""finishReason":"SAFETY""#],
        },
        Api {
            whole: json!({ "status": "completed", "steps": [step] }),
            events: stream(
                &[],
                |word| json!({ "event_type": "step.delta", "delta": { "type": "text", "text": word } }),
                &[json!({ "event_type": "interaction.completed", "interaction": { "status": "completed" } })],
            ),
            reasons: [r#""status":"incomplete""#; 2],
        },
        Api {
            whole: json!({ "message": { "content": TEXT }, "done": true }),
            events: stream(
                &[],
                |word| json!({ "message": { "content": word }, "done": false }),
                &[json!({ "message": { "content": "" }, "done": true, "done_reason": "stop" })],
            ),
            reasons: [r#""done_reason":"length""#, r#""done_reason":"stop""#],
        },
    ]
}

/// Sends an event each second.
fn server_sent(events: &[Value]) -> Vec<Piece> {
    let piece = |(second, event): (i32, &Value)| {
        let name = event["type"].as_str().map_or_default(|name| format!("event: {name}\n"));
        Piece { at_s: second.into(), text: format!("{name}data: {event}\n\n") }
    };
    (0..).zip(events).map(piece).collect()
}

fn body(pieces: &[Piece]) -> String {
    pieces.iter().map(|piece| piece.text.as_str()).collect()
}

#[test]
fn truncated_and_empty_replies_state_the_reason_of_their_api() {
    for Api { whole, events, reasons: [too_long, filtered] } in apis() {
        for (pieces, is_stream) in
            [(vec![Piece { at_s: 1.0, text: whole.to_string() }], false), (server_sent(&events), true)]
        {
            assert_eq!(text(&pieces), TEXT);
            let [half, none] = [truncated(&pieces, is_stream), emptied(&pieces, is_stream)];

            assert_eq!([text(&half), text(&none)], ["one two ", ""], "{whole}");
            assert!(body(&half).contains(too_long) && !body(&half).contains("six"), "{}", body(&half));
            assert!(body(&none).contains(filtered) && !body(&none).contains("two"), "{}", body(&none));
            assert!(!(body(&half) + &body(&none)).contains("response.completed"));
        }
    }
}

#[test]
fn cut_stream_has_half_of_its_text_and_no_last_event() {
    for Api { events, .. } in apis() {
        let pieces = server_sent(&events);
        let cut = first_half(&pieces);

        assert_eq!(text(&cut), "one two ");
        assert!(body(&pieces).starts_with(&body(&cut)) && cut.len() < pieces.len());
    }
}

#[test]
fn cut_stream_lacks_a_text_that_comes_in_one_piece() {
    let events =
        [json!({ "message": { "content": "" } }), json!({ "message": { "content": "Yes" } }), json!({ "done": true })];
    let lines: Vec<Piece> = events.iter().map(|event| Piece { at_s: 1.0, text: format!("{event}\n") }).collect();

    assert_eq!(body(&first_half(&lines)), lines[0].text);
}

#[test]
fn truncated_tool_call_has_incomplete_arguments_and_an_empty_reply_has_no_call() {
    let function = json!({ "name": "look", "arguments": r#"{"city": "Lyon"}"# });
    let message = json!({ "content": null, "tool_calls": [{ "function": function }] });
    let reply = json!({ "choices": [{ "message": message, "finish_reason": "tool_calls" }] });
    let pieces = [Piece { at_s: 1.0, text: reply.to_string() }];

    assert_eq!(text(&truncated(&pieces, false)), r#"{"city":"#);
    assert!(!body(&emptied(&pieces, false)).contains("tool_calls"));
}
