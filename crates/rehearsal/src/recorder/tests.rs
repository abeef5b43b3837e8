use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use brooks_formats::trace::import::response_usage;
use serde_json::{Value, json};

use super::{LimitKind, OtherLimit, RecordedProgram, RehearsedSteps, StepLabel, StepNames, starts_recording};

/// Returns the event of a call of one second, with its own body. The keys of `changes` replace the defaults.
fn call(start: u32, changes: Value) -> Value {
    let mut event = json!({
        "process": 1, "thread": 1, "job": null, "start": start, "duration_s": 1.0, "status": 200, "model": "m",
        "is_embedding": false, "usage": {}, "tier": null, "server": "other", "limits": {}, "body": start,
        "request": text(&[]), "reply": text(&[]),
    });
    let Value::Object(changes) = changes else { panic!("changes are an object") };
    event.as_object_mut().unwrap().extend(changes);
    json!({ "call": event })
}

/// Returns the hashes of a text that has these ranges of fingerprints.
fn text(ranges: &[(u64, u64)]) -> Value {
    json!({ "text": packed(ranges.iter().flat_map(|&(start, end)| start..end)), "ids": "" })
}

fn packed(hashes: impl Iterator<Item = u64>) -> String {
    STANDARD.encode(hashes.flat_map(u64::to_le_bytes).collect::<Vec<u8>>())
}

fn record(events: &[Value]) -> RecordedProgram {
    RecordedProgram::from_events(response_usage, &mut |sink| {
        for event in events {
            sink(event.to_string().as_bytes());
        }
        Ok(())
    })
    .unwrap()
}

fn rows(events: &[Value]) -> Vec<Value> {
    let mut file = Vec::new();
    record(events).write(&mut file).unwrap();
    assert!(starts_recording(&file));
    serde_json::Deserializer::from_slice(&file).into_iter::<Value>().map(Result::unwrap).collect()
}

fn tasks(events: &[Value]) -> Vec<u32> {
    rows(events).iter().map(|row| row["task"].as_str().unwrap()["item-".len()..].parse().unwrap()).collect()
}

#[test]
fn sorts_calls_and_leaves_out_unknown_values() {
    let rows = rows(&[call(5, json!({ "thread": 9 })), call(2, json!({ "status": "error_cancelled" }))]);

    let first = json!({
        "recorder": 1, "start": 2.0, "duration_s": 1.0, "task": "item-1", "status": "error_cancelled", "model": "m",
        "attempt": 1, "thread": 1, "job": 1,
    });
    assert_eq!(rows[0], first);
    assert_eq!(rows[1]["thread"], 2);
}

#[test]
fn reads_the_usage_of_each_provider() {
    let cases = [
        json!({ "prompt_tokens": 100, "completion_tokens": 20, "prompt_tokens_details": { "cached_tokens": 60 } }),
        json!({
            "input_tokens": 100, "output_tokens": 20, "total_tokens": 120, "input_tokens_details": { "cached_tokens": 60 },
            "output_tokens_details": { "reasoning_tokens": 15 },
        }),
        json!({ "input_tokens": 30, "output_tokens": 20, "cache_read_input_tokens": 60, "cache_creation_input_tokens": 10 }),
        json!({
            "promptTokenCount": 100, "candidatesTokenCount": 15, "thoughtsTokenCount": 5, "totalTokenCount": 120,
            "cachedContentTokenCount": 60,
        }),
    ];
    for usage in cases {
        let row = &rows(&[call(0, json!({ "usage": usage }))])[0];
        assert_eq!([&row["input_tokens"], &row["output_tokens"], &row["cached_tokens"]], [100, 20, 60], "{usage}");
    }

    let ollama = &rows(&[call(0, json!({ "usage": { "prompt_eval_count": 100, "eval_count": 20 } }))])[0];
    assert_eq!([&ollama["input_tokens"], &ollama["output_tokens"]], [100, 20]);
    assert_eq!(ollama["provider"], "ollama");
}

#[test]
fn keeps_what_prices_depend_on() {
    let usage = json!({
        "input_tokens": 5, "output_tokens": 7, "cache_read_input_tokens": null, "cache_creation_input_tokens": 100,
        "cache_creation": { "ephemeral_5m_input_tokens": 60, "ephemeral_1h_input_tokens": 40 },
    });
    let row = &rows(&[call(0, json!({ "usage": usage }))])[0];
    assert_eq!([&row["input_tokens"], &row["cache_write_tokens"], &row["cache_write_1h_tokens"]], [105, 100, 40]);

    for (stated, written) in [("default", Value::Null), ("ON_DEMAND_FLEX", json!("flex")), ("secret", json!("other"))] {
        assert_eq!(rows(&[call(0, json!({ "tier": stated }))])[0]["service_tier"], written);
    }
}

#[test]
fn a_retry_joins_the_failed_attempt() {
    let events = [
        call(0, json!({ "status": 429, "body": 77, "limits": { "retry-after-ms": "1500" } })),
        call(1, json!({})),
        call(2, json!({ "status": "error", "body": 77, "thread": 2 })),
        call(3, json!({ "body": 77, "thread": 3 })),
        call(4, json!({ "body": 77, "thread": 4 })),
    ];
    assert_eq!(tasks(&events), [1, 2, 1, 1, 3]);
    assert_eq!(rows(&events)[0]["retry_after_s"], 1.5);
}

#[test]
fn a_retry_in_the_same_thread_is_preferred_among_equal_bodies() {
    let events = [
        call(0, json!({ "status": 500, "body": 77 })),
        call(1, json!({ "body": 77, "thread": 2 })),
        call(2, json!({ "body": 77 })),
    ];
    assert_eq!(tasks(&events), [1, 2, 1]);
    assert_eq!(rows(&events)[2]["attempt"], 2);
}

#[test]
fn many_jobs_are_tasks_but_few_are_workers() {
    let in_jobs = |jobs: &[u32]| -> Vec<Value> {
        (0..).zip(jobs).map(|(start, job)| call(start, json!({ "job": job }))).collect()
    };
    assert_eq!(tasks(&in_jobs(&[1, 1, 2, 2, 3, 3])), [1, 1, 2, 2, 3, 3]);
    assert_eq!(tasks(&in_jobs(&[1, 1, 2, 2])), [1, 2, 3, 4]);
    // The main job makes the first and the last call.
    assert_eq!(tasks(&in_jobs(&[9, 1, 1, 2, 3, 9])), [1, 2, 2, 3, 4, 5]);
}

#[test]
fn a_conversation_is_one_task() {
    let events = [
        call(0, json!({ "reply": text(&[(0, 10)]) })),
        call(1, json!({ "request": text(&[(0, 10)]), "reply": { "text": "", "ids": packed(50..51) } })),
        call(2, json!({ "request": { "text": packed(0..10), "ids": packed(50..51) } })),
    ];
    assert_eq!(tasks(&events), [1, 1, 1]);
}

#[test]
fn planners_and_reducers_appear_in_after() {
    let events = [
        call(0, json!({ "reply": text(&[(0, 10)]) })),
        call(1, json!({ "request": text(&[(0, 10)]), "reply": text(&[(10, 20)]) })),
        call(2, json!({ "request": text(&[(0, 10)]), "reply": text(&[(20, 30)]) })),
        call(3, json!({ "request": text(&[(0, 30)]) })),
    ];
    let after: Vec<Value> = rows(&events).iter().map(|row| row["after"].clone()).collect();
    assert_eq!(after, [Value::Null, json!(["item-1"]), json!(["item-1"]), json!(["item-2", "item-3"])]);
}

#[test]
fn chance_matches_link_nothing() {
    let reply = call(1, json!({ "reply": text(&[(0, 10)]) }));
    let quoting = |start, end| call(5, json!({ "request": text(&[(start, end)]) }));
    assert_eq!(tasks(&[reply.clone(), quoting(0, 5)]), [1, 1]);
    assert_eq!(tasks(&[reply.clone(), quoting(0, 4)]), [1, 2], "less than half");

    let same_reply = call(2, json!({ "reply": text(&[(0, 10)]) }));
    assert_eq!(tasks(&[reply.clone(), same_reply, quoting(0, 10)]), [1, 2, 3], "a stock phrase");

    let earlier_request = call(0, json!({ "request": text(&[(0, 10)]) }));
    assert_eq!(tasks(&[earlier_request, reply, quoting(0, 10)]), [1, 2, 3], "a part of the input");

    let echo = call(1, json!({ "request": text(&[(0, 7)]), "reply": text(&[(0, 10)]) }));
    assert_eq!(tasks(&[echo, quoting(0, 8)]), [1, 2], "a shared document");
}

#[test]
fn keeps_only_limits_that_are_per_minute() {
    let cases = [
        ("openai", "500", "499", "120ms", true),
        ("other", "500", "499", "120ms", true),
        ("local", "500", "499", "1s", true),
        ("other", "500", "499", "1s", false),
        ("openai", "10000", "9999", "8.64s", false),
        ("local", "14400", "14399", "2m59.56s", false),
        ("groq", "14400", "14400", "0s", false),
    ];
    for (server, limit, remaining, reset, is_kept) in cases {
        let limits = json!({
            "x-ratelimit-limit-requests": limit, "x-ratelimit-remaining-requests": remaining,
            "x-ratelimit-reset-requests": reset, "anthropic-ratelimit-input-tokens-limit": "30000",
        });
        let events = [call(0, json!({ "server": server, "limits": limits }))];

        let row = &rows(&events)[0];
        assert_eq!(row.get("limit_requests").is_some(), is_kept, "{server} {limit} {reset}");
        assert_eq!(row.get("remaining_requests").is_some(), is_kept);
        assert_eq!(row["limit_input_tokens"], 30_000);
        assert_eq!(record(&events).totals().ignored_limits.contains(&LimitKind::Requests), !is_kept);
    }
}

#[test]
fn counts_the_events_that_are_not_calls() {
    let failed = json!({ "failed": "KeyError in write" });
    let recorded = record(&[
        json!({ "loaded": "node" }),
        failed.clone(),
        failed,
        json!({ "skipped": "node" }),
        json!({ "call": 1 }),
    ]);

    assert!(recorded.is_empty() && recorded.hooks.is_loaded);
    assert_eq!(
        (recorded.hooks.failures["KeyError in write"], recorded.hooks.skipped, recorded.hooks.damaged),
        (2, 1, 1)
    );
}

#[test]
fn reads_limits_whose_names_state_their_period() {
    let limits = json!({
        "x-ratelimit-limit-req-minute": "240", "x-ratelimit-remaining-req-minute": "200",
        "x-ratelimit-limit-requests-day": "1000", "x-ratelimit-limit-tokens-minute": "60000",
    });
    let events = [call(0, json!({ "limits": limits }))];

    let row = &rows(&events)[0];
    assert_eq!([&row["limit_requests"], &row["remaining_requests"], &row["limit_tokens"]], [240, 200, 60_000]);
    let daily = OtherLimit { kind: LimitKind::Requests, period: "day", limit: 1000 };
    assert_eq!(record(&events).totals().other_limits, BTreeSet::from([daily]));
}

/// Returns a call from this path, innermost frame first, with a system prompt that opens with these words.
fn call_from(start: u32, code: &[(&str, &str, u32)], opening: &[i64]) -> Value {
    call(start, json!({ "site": { "code": code, "shape": 1, "opening": opening } }))
}

fn step_names(program: &RecordedProgram) -> Vec<String> {
    program.places().into_iter().map(|place| place.step).collect()
}

fn steps(events: &[Value], names: &mut StepNames) -> Vec<String> {
    let mut program = record(events);
    program.name_steps(names);
    step_names(&program)
}

#[test]
fn step_is_named_by_its_own_function_or_line_or_else_numbered() {
    let ask = ("llm.py", "ask", 9);
    let events = [
        call_from(0, &[ask, ("team.py", "plan", 3), ("team.py", "main", 20)], &[]),
        call_from(1, &[ask, ("team.py", "write", 6), ("team.py", "main", 21)], &[]),
        call_from(2, &[ask, ("team.py", "write", 7), ("team.py", "main", 21)], &[]),
        call_from(3, &[ask, ("team.py", "main", 22)], &[1, 2, 3]),
        call_from(4, &[ask, ("team.py", "main", 22)], &[1, 2, 9]),
        call_from(5, &[ask, ("team.py", "main", 22)], &[1, 8, 9]),
    ];

    assert_eq!(
        steps(&events, &mut StepNames::default()),
        ["plan", "team.py:6", "team.py:7", "team.py:22 (prompt 1)", "team.py:22 (prompt 1)", "team.py:22 (prompt 2)"]
    );
    assert_eq!(steps(&events[3..4], &mut StepNames::default()), ["team.py:22"]);
}

#[test]
fn steps_of_one_line_are_named_by_agent_model_or_tool() {
    let event = |start: u32, mut more: Value| {
        more["site"] = json!({ "code": [("team.py", "main", 5)], "shape": start / 2, "opening": [] });
        call(start, more)
    };
    let events = [
        event(0, json!({ "agent": "critic_1" })),
        event(1, json!({ "agent": "critic_2" })),
        event(2, json!({ "model": "small" })),
        event(4, json!({ "tool": "Verdict" })),
        event(6, json!({ "tool": "search" })),
    ];

    assert_eq!(steps(&events, &mut StepNames::default()), ["critic", "critic", "small", "Verdict", "search"]);
}

#[test]
fn steps_that_share_each_function_are_named_by_two() {
    let paths = [["ask", "expand"], ["ask", "simulate"], ["rate", "expand"], ["rate", "simulate"]];
    let events: Vec<Value> = (0..)
        .zip(paths)
        .map(|(start, [inner, outer])| call_from(start, &[("tree.py", inner, 1), ("tree.py", outer, 1)], &[]))
        .collect();

    let names = steps(&events, &mut StepNames::default());
    assert_eq!(names, ["expand > ask", "simulate > ask", "expand > rate", "simulate > rate"]);
}

#[test]
fn step_keeps_its_name_in_later_runs() {
    let mut names = StepNames::default();
    steps(&[call_from(0, &[], &[1]), call_from(1, &[], &[2])], &mut names);

    let later = [call_from(0, &[], &[3]), call_from(1, &[], &[2]), call_from(2, &[], &[1])];
    assert_eq!(steps(&later, &mut names), [3, 2, 1].map(|number| format!("m (prompt {number})")));
}

#[test]
fn system_prompts_that_all_differ_are_one_step() {
    let events: Vec<Value> = (0..20).map(|item| call_from(item, &[("job.py", "label", 4)], &[item.into()])).collect();

    assert_eq!(steps(&events, &mut StepNames::default()), ["label"; 20]);
}

#[test]
fn rehearsed_step_keeps_its_recorded_name_and_a_new_one_gets_another() {
    let mut events = [0, 1, 2].map(|start| call_from(start, &[("team.py", "plan", 3 + start / 2)], &[]));
    // The first call has met a rate limit, so the stand-in has named no group.
    events[1]["call"]["stand_in_group"] = json!(0);
    events[2]["call"]["stand_in_group"] = json!(1);
    let recorded = StepLabel { name: "team.py:4".to_owned(), change: None };
    let mut program = record(&events);
    program.name_rehearsed_steps(&RehearsedSteps {
        recorded_names: vec![recorded.name.clone()],
        groups: vec![Some(recorded), None],
    });

    let mut file = Vec::new();
    program.write(&mut file).unwrap();
    assert_eq!(step_names(&program), ["team.py:4", "team.py:4", "team.py:4 (path 1)"]);
    assert_eq!(String::from_utf8(file).unwrap().matches(r#""step_change":"new""#).count(), 1);
}

#[test]
fn tasks_are_placed_in_the_order_of_their_launch() {
    let events: Vec<Value> =
        (0..).zip([3, 1, 2, 1]).map(|(start, launch)| call(start, json!({ "launch": launch }))).collect();

    let tasks: Vec<usize> = record(&events).places().iter().map(|place| place.task).collect();
    assert_eq!(tasks, [2, 0, 1, 3]);
}

/// Returns the events of a call of three seconds to a gateway in process 2, and of the requests that it sends on.
fn through_gateway(hops: &[Value]) -> Vec<Value> {
    let usage = json!({ "prompt_tokens": 100, "completion_tokens": 20 });
    let incoming = call(0, json!({ "duration_s": 3.0, "model": "alias", "local_port": 4000, "usage": usage }));
    [&[json!({ "serving": { "process": 2, "port": 4000 } }), incoming], hops].concat()
}

#[test]
fn call_through_a_gateway_counts_once_with_the_real_model() {
    let usage = json!({ "input_tokens": 100, "output_tokens": 20 });
    let refused = call(1, json!({ "process": 2, "body": 7, "status": 429, "duration_s": 0.5 }));
    let answered = call(2, json!({ "process": 2, "body": 7, "duration_s": 0.9, "usage": usage }));
    let events = through_gateway(&[refused, answered]);

    let [row] = &rows(&events)[..] else { panic!("the program made one call") };
    assert_eq!((&row["model"], &row["response_model"]), (&json!("alias"), &json!("m")));
    assert_eq!(row["duration_s"], 3.0);
    assert_eq!(record(&events).totals().hop_starts, [1.0, 2.0]);
}

#[test]
fn other_calls_beside_a_gateway_stay() {
    let usage = json!({ "prompt_tokens": 100, "completion_tokens": 20 });
    for other in [
        call(1, json!({ "process": 1, "body": 0, "usage": usage })),
        call(1, json!({ "process": 2, "body": 0, "local_port": 4000 })),
        call(1, json!({ "process": 2, "usage": { "prompt_tokens": 7, "completion_tokens": 1 } })),
        call(4, json!({ "process": 2, "body": 0 })),
    ] {
        assert_eq!(rows(&through_gateway(std::slice::from_ref(&other))).len(), 2, "{other}");
    }

    let to_servers_of_others = [call(0, json!({ "local_port": 1 })), call(0, json!({ "process": 2, "local_port": 2 }))];
    assert_eq!(rows(&to_servers_of_others).len(), 2);
}

#[test]
fn redirect_is_a_failure_only_if_nobody_follows_it() {
    let redirect = |start| call(start, json!({ "status": 307, "body": 7 }));
    let rows = rows(&[redirect(0), redirect(1), call(2, json!({ "body": 7 })), redirect(3)]);

    let found: Vec<Value> = rows.iter().map(|row| json!([row["status"], row["attempt"]])).collect();
    assert_eq!(found, [json!([200, 1]), json!([307, 1])]);
}

#[test]
fn run_has_mostly_failed_only_if_retries_did_not_help() {
    let failure = |start, body| call(start, json!({ "status": 500, "body": body }));
    let success = call(9, json!({ "body": 1 }));

    assert!(!record(&[failure(0, 1), failure(2, 1), success.clone()]).totals().has_mostly_failed);
    assert!(record(&[failure(0, 2), failure(2, 3), success]).totals().has_mostly_failed);
}
