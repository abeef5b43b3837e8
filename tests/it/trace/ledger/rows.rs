//! Every row is billed, merged or left out, and all commands agree on the bill.

use serde_json::{Value, json};

use super::{CALLS, Call, REQUESTS, alarms, answer, calls, csv, run};
use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::json::{assert_near, lines, number};

/// Asserts the two laws of the ledger, and that exactly the calls in `billed` are billed. Returns the ledger.
#[track_caller]
fn checked_ledger(log: &str, options: &str, billed: &[Call]) -> Value {
    let replay = answer(&format!("replay{options}"), log);
    let sweep = answer(&format!("sweep -n 3{options}"), log);
    let ledger = &replay["ledger"];
    assert_eq!(ledger, &sweep["ledger"]);

    let groups = ["merged", "left_out"].into_iter().flat_map(|key| ledger[key].as_array().expect("a list"));
    let removed: f64 = groups.map(|group| number(&group["rows"])).sum();
    assert_eq!(ledger["rows"], log.lines().count() - 1);
    assert_near(&ledger["rows"], number(&ledger["billed"]["rows"]) + removed, 1e-9);

    let cost: f64 = billed.iter().map(Call::cost).sum();
    assert_eq!(ledger["billed"]["calls"], billed.len());
    assert_near(&ledger["billed"]["cost"], cost, 1e-9);
    assert_near(&replay["summary"]["cost"], cost, 1e-9);
    assert_near(&sweep["rows"][0]["request_cost.mean"], cost / number(&sweep["recorded"]["runs"]), 1e-6);
    ledger.clone()
}

#[test]
fn a_clean_log_has_a_ledger_but_no_line_and_no_warning() {
    let log = csv(&calls());
    let ledger = checked_ledger(&log, "", &calls());
    assert_eq!(ledger["stamps"]["moved_calls"], 0);
    assert_eq!(alarms(&answer("sweep", &log)), [] as [&str; 0]);
    assert!(!run("replay", &log).done().contains("billed"));
}

#[test]
fn failed_calls_keep_their_tokens() {
    let mut calls = calls();
    let attempt = |call: &Call| {
        let id = format!("{}-failed", call.id);
        Call { id, start: call.start - 3.0, seconds: Some(3.0), output: 0, error: "timeout", ..call.clone() }
    };
    let attempts: Vec<Call> = calls.iter().filter(|call| call.role == "planner").map(attempt).collect();
    calls.extend(attempts);

    let ledger = checked_ledger(&csv(&calls), "", &calls);
    assert_eq!(ledger["billed"]["failed_calls"], REQUESTS);
}

#[test]
fn untimed_calls_are_billed_with_a_warning() {
    let mut calls = calls();
    calls[3].seconds = None;
    let log = csv(&calls);
    assert_eq!(checked_ledger(&log, "", &calls)["billed"]["untimed_calls"], 1);
    assert_eq!(alarms(&answer("replay", &log)), ["untimed-calls"]);
}

#[test]
fn a_duration_of_minus_one_or_zero_is_unknown() {
    let mut calls = calls();
    calls[3].seconds = Some(-1.0);
    calls[12].seconds = Some(0.0);
    assert_eq!(checked_ledger(&csv(&calls), "", &calls)["billed"]["untimed_calls"], 2);
}

#[test]
fn a_start_without_an_end_and_a_torn_last_line_have_their_reasons() {
    let event = |name: &str, call: u32, at: u32| {
        let mut row = json!({ "ts": 1_772_000_000 + at, "event": name, "call_id": call, "model": "gpt-4.1" });
        if name == "llm_end" {
            row["prompt_tokens"] = 100.into();
        }
        row
    };
    let log = lines(&[event("llm_start", 1, 0), event("llm_end", 1, 3), event("llm_start", 2, 4)]);
    let folder = project(&[("app.jsonl", &format!("{}\n{{\"ts\": 17", log.trim_end()))]);
    let replay = brooks("replay app.jsonl --format json").within(&folder).run().json();

    let torn = json!({ "reason": "damaged", "rows": 1, "first": "app.jsonl:4" });
    let unfinished = json!({ "reason": "unfinished", "rows": 1, "first": "app.jsonl:3" });
    assert_eq!(replay["ledger"]["left_out"], json!([torn, unfinished]));
}

#[test]
fn frames_and_copies_are_one_call() {
    let calls = calls();
    let mut rows = Vec::new();
    for call in &calls {
        rows.extend([Call { seconds: Some(0.3), output: 4, ..call.clone() }, call.clone()]);
    }
    rows.push(calls[0].clone());

    let ledger = checked_ledger(&csv(&rows), "", &calls);
    let copy = json!({ "reason": "duplicate", "rows": 1, "first": format!("calls.csv:{}", rows.len() + 1) });
    let frames = json!({ "reason": "stream_frame", "rows": CALLS, "first": "calls.csv:2" });
    assert_eq!(ledger["merged"], json!([copy, frames]));
}

/// Returns a log in which the calls of the first two requests come again. `change` gets each of those copies.
fn with_copies(change: fn(&mut Call)) -> String {
    let mut rows = calls();
    rows.extend(calls().into_iter().filter(|call| call.request <= 1).map(|mut copy| {
        change(&mut copy);
        copy
    }));
    csv(&rows)
}

#[test]
fn a_repeated_request_id_of_single_calls_does_not_replace_the_run_id() {
    let log = with_copies(|_| ()).replacen("request_id,id,", "run_id,request_id,", 1);
    assert_eq!(checked_ledger(&log, "", &calls())["merged"][0]["reason"], "duplicate");
    assert_eq!(answer("replay", &log)["summary"]["runs"], REQUESTS);
}

#[test]
fn copies_that_differ_only_in_their_delivery_are_merged() {
    let without_ids = with_copies(|copy| copy.id = "later".to_owned());
    checked_ledger(&without_ids.replacen(",id,", ",logged_at,", 1), "", &calls());
}

#[test]
fn copies_with_one_response_id_and_a_later_stamp_are_merged() {
    let log = with_copies(|copy| copy.start += 0.02).replacen(",id,", ",response_id,", 1);
    checked_ledger(&log, "", &calls());
}

#[test]
fn rows_that_only_look_like_copies_are_billed_with_a_warning() {
    let log = with_copies(|copy| copy.id = "proxy".to_owned()).replacen(",id,", ",source,", 1);
    let replay = answer("replay", &log);
    assert_eq!(alarms(&replay), ["repeated-rows"]);
    assert_eq!(replay["ledger"]["billed"]["calls"], log.lines().count() - 1);
    checked_ledger(&log, " --columns unique=request_id+input_tokens+output_tokens+duration_s", &calls());
}

#[test]
fn a_request_that_continues_in_another_file_gets_a_warning() {
    let calls = calls();
    let replay = |rows_in_first_file: usize| {
        let (earlier, later) = calls.split_at(rows_in_first_file);
        let folder = project(&[("a.csv", &csv(earlier)), ("b.csv", &csv(later))]);
        brooks("replay a.csv b.csv --format json").within(&folder).run().json()
    };
    assert_eq!(alarms(&replay(50)), ["split-requests"]);
    assert_eq!(alarms(&replay(54)), [] as [&str; 0]);
}

#[test]
fn frames_of_a_single_call_without_an_id_get_a_warning() {
    let mut rows = calls();
    let frames =
        [(0.2, 4), (0.9, 40)].map(|(seconds, output)| Call { seconds: Some(seconds), output, ..rows[0].clone() });
    rows.extend(frames);
    assert_eq!(alarms(&answer("replay", &csv(&rows).replacen(",id,", ",note,", 1))), ["possible-frames"]);
}

#[test]
fn a_slow_call_with_zero_tokens_makes_the_cost_a_lower_bound() {
    let mut calls = calls();
    calls[3].input = 0;
    calls[3].output = 0;
    assert!(run("replay", &csv(&calls)).done().contains("cost at least"));
}

#[test]
fn ledger_line_counts_failed_calls_with_and_without_a_reply() {
    let mut calls = calls();
    calls[3].error = "timeout";
    calls[3].output = 0;
    calls[4].error = "stream broke";
    let page = run("replay --format markdown", &csv(&calls)).done();
    assert!(page.contains("108 rows as 106 calls and 2 failed calls"), "{page}");
    assert_eq!(run("replay --format json", &csv(&calls)).json()["summary"]["calls"], 106);
}

#[test]
fn a_sweep_of_a_session_has_the_ledger_of_its_replay() {
    let ledger_of = |command: &str| {
        let line = format!("{command} traces/centralized.steps.jsonl --format json");
        brooks(&line).run().json()["ledger"].clone()
    };
    let ledger = ledger_of("sweep -n 1");
    assert!(number(&ledger["billed"]["calls"]) > 0.0);
    assert_eq!(ledger, ledger_of("replay"));
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn skipped_rows_are_named_by_every_command() {
    let calls = calls();
    let log = csv(&calls) + "r0,late,writer,gpt-4.1,yesterday,1.5,10,10,\n";
    let ledger = checked_ledger(&log, " --skip-bad", &calls);
    assert_eq!(ledger["left_out"], json!([{ "reason": "damaged", "rows": 1, "first": "calls.csv:110" }]));

    let folder = project(&[("calls.csv", &log)]);
    let command = |line: &str| brooks(&format!("{line} calls.csv --skip-bad")).within(&folder).run();
    command("baseline record").done();
    for name in ["replay", "sweep", "check"] {
        let block = command(name).exits(0).stderr;
        assert!(block.contains("109 rows as 108 calls") && block.contains("1 row was left out (damaged)"), "{block}");
    }
    assert_eq!(command("check --format json").json()["scenarios"][0]["ledger"], ledger);
    assert_eq!(alarms(&command("sweep --format json").json()), ["damaged-rows"]);
}

#[test]
fn a_run_id_that_returns_after_two_days_is_a_new_request() {
    let mut calls = calls();
    for call in calls.iter_mut().filter(|call| call.request == 1) {
        call.request = 0;
        call.start += 2.0 * 86_400.0;
    }
    let replay = answer("replay", &csv(&calls));
    assert_eq!(replay["summary"]["runs"], REQUESTS);
    assert_eq!(alarms(&replay), ["reused-run-id"]);
}

/// Returns a model span that starts after `number` milliseconds, and is the child of the span before it.
fn nested_span(number: u64, response: &str, output: u64) -> Value {
    let text = |key: &str, value: &str| json!({ "key": key, "value": { "stringValue": value } });
    let count = |key: &str, value: u64| json!({ "key": key, "value": { "intValue": value } });
    let start = 1_772_000_000_000_000_000 + number * 1_000_000;
    let span = json!({
        "traceId": "ab".repeat(16), "spanId": format!("{number:016x}"), "name": "chat gpt-4.1",
        "parentSpanId": if number == 1 { String::new() } else { format!("{:016x}", number - 1) },
        "startTimeUnixNano": start.to_string(), "endTimeUnixNano": (start + 3_000_000_000 - number * 2_000_000).to_string(),
        "attributes": [
            text("gen_ai.operation.name", "chat"), text("gen_ai.request.model", "gpt-4.1"),
            text("gen_ai.response.id", response), count("gen_ai.usage.input_tokens", 1000),
            count("gen_ai.usage.output_tokens", output),
        ],
    });
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": [span] }] }] })
}

#[test]
fn nested_model_spans_are_one_call_only_if_they_have_one_response() {
    let ledger_of = |spans: &[Value]| {
        let folder = project(&[("spans.jsonl", &lines(spans))]);
        brooks("replay spans.jsonl --format json").within(&folder).run().json()["ledger"].clone()
    };
    let separate = ledger_of(&[nested_span(1, "resp-a", 100), nested_span(2, "resp-b", 200)]);
    assert_eq!(separate["billed"]["output_tokens"], 300);

    let wrapped = ledger_of(&[nested_span(1, "resp-a", 100), nested_span(2, "resp-a", 100)]);
    assert_eq!(wrapped["billed"]["output_tokens"], 100);
    assert_eq!(wrapped["merged"][0]["reason"], "wrapper");
}

#[test]
fn a_repeated_header_is_left_out() {
    let calls = calls();
    let log = csv(&calls[..60]) + &csv(&calls[50..]);
    let ledger = checked_ledger(&log, "", &calls);
    assert_eq!(ledger["left_out"], json!([{ "reason": "not_a_call", "rows": 1, "first": "calls.csv:62" }]));
}

#[test]
fn a_log_may_lose_both_starts_and_ends() {
    let mut rows = Vec::new();
    for call in 0..6 {
        for (event, offset, lost_call) in [("llm_start", 0.0, 2), ("llm_end", 3.217, 4)] {
            let at = 1_772_000_000.0 + 3.217 * f64::from(call) + offset;
            let mut row = json!({ "ts": at, "event": event, "call_id": call, "model": "gpt-4.1" });
            if event == "llm_end" {
                row["prompt_tokens"] = (1000 + call).into();
                row["completion_tokens"] = 200.into();
            }
            if call != lost_call {
                rows.push(row);
            }
        }
    }
    let folder = project(&[("app.jsonl", &lines(&rows))]);
    let replay = brooks("replay app.jsonl --format json").within(&folder).run().json();

    assert_eq!(replay["ledger"]["left_out"], json!([{ "reason": "unfinished", "rows": 1, "first": "app.jsonl:8" }]));
    assert_eq!(replay["ledger"]["billed"]["untimed_calls"], 1);
    assert_eq!(alarms(&replay), ["untimed-calls", "calls-without-duration"]);
    assert!(brooks("replay app.jsonl").within(&folder).run().done().contains("cost at least $"));
}
