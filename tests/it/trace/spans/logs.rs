//! Home-made logs of calls, which are applications like spans.

use serde_json::{Value, json};
use tempfile::TempDir;

use super::{lines, read_text, totals};
use crate::support::binary::brooks;
use crate::support::notes::Notes;

/// A planner, three searchers side by side and a writer: role, start and end in seconds.
const REQUEST: [(&str, f64, f64); 5] = [
    ("planner", 0.0, 2.1),
    ("searcher", 2.1, 5.3),
    ("searcher", 2.1, 6.1),
    ("searcher", 2.1, 4.4),
    ("writer", 6.1, 9.0),
];

/// Returns the rows of two such requests, an hour apart. `row` gets the request, the role, the start and the duration.
fn log(row: impl Fn(String, &str, f64, f64) -> Value) -> Vec<Value> {
    let calls = (0..2).flat_map(|request| REQUEST.map(|call| (request, call)));
    let origin = |request: u32| 1.8e9 + 3600.0 * f64::from(request);
    calls.map(|(at, (role, start, end))| row(format!("5f3a90c{at}"), role, origin(at) + start, end - start)).collect()
}

/// Returns the mean times of a request at a concurrency of 1 and 8, in tenths of a second.
fn times(name: &str, text: &str) -> Vec<f64> {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join(name), text).expect("written");
    let answer = brooks(&format!("sweep {name} -n 1,8 -r 2 --format json")).within(&folder).run().json();
    assert!(answer["recorded"]["request_p95_s"].is_number(), "{answer}");
    answer["rows"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|row| row["makespan_s.mean"].as_f64())
        .map(|it| (it * 10.0).round())
        .collect()
}

#[test]
fn sweep_keeps_calls_of_a_request_sequential_regardless_of_roles() {
    let named = log(
        |id, role, at, took| json!({ "run_id": id, "agent": role, "start": at, "end": at + took, "input_tokens": 9 }),
    );
    let unnamed = log(|id, _, at, took| json!({ "trace_id": id, "start": at, "duration_s": took, "prompt_tokens": 9 }));
    for rows in [named, unnamed] {
        assert_eq!(times("t.jsonl", &lines(&rows)), [145.0, 90.0]);
    }
    let loop_of_one_role = "run,agent,start,end,input_tokens\nr,a,0,2,90\nr,a,2,4,90\nr,a,4,6,90\n";
    assert_eq!(times("t.csv", loop_of_one_role), [60.0, 60.0]);
}

#[test]
fn log_import_recognises_alternative_request_and_token_keys() {
    let usage = json!({ "inputTokens": { "total": 10 }, "outputTokens": { "total": 1 } });
    let logs = [
        log(
            |id, role, at, took| json!({ "request_id": id, "stage": role, "ts": at, "llm_ms": took * 1e3, "tokens": { "input": 10 } }),
        ),
        log(|id, _, at, took| json!({ "review_id": id, "ts": at + took, "response_time": took, "tokens_in": 10 })),
        log(|_, _, at, took| json!({ "ts": at + took, "data": { "latency_s": took, "in_tok": 10 } })),
        log(
            |id, _, at, took| json!({ "run_id": id, "started_at": at, "elapsed_s": took, "model": "m", "usage": usage.to_string() }),
        ),
    ];
    for rows in logs {
        for text in [lines(&rows), json!({ "version": 1, "calls": rows }).to_string()] {
            let (traces, notes) = read_text("t.json", &text);
            assert_eq!(totals(&traces), [(5, 50, 9000); 2], "{notes}\n{text}");
        }
    }
}

#[test]
fn non_llm_events_are_not_calls() {
    let table = "run_id,event,ts,agent,model,input_tokens,latency_ms,tool\n\
                 r,run_started,100,,m,,,\nr,llm_response,102,a,m,10,2000,\nr,tool_result,103,a,,,1000,search\n\
                 r,embedding,103.5,a,text-embedding-3-small,70,500,\nr,llm_response,107,b,m,10,3500,\n\
                 r,run_finished,107,,m,20,7000,\n";
    let (traces, notes) = read_text("t.csv", table);
    assert_eq!((totals(&traces), traces[0].steps.len()), (vec![(2, 90, 7000)], 4), "{notes}");
    assert_eq!(traces[0].steps[2].more().extra.get("x.embeddings"), Some(&json!([["text-embedding-3-small", 70]])));
    notes.assert_has("other-events", &["2 rows"]);
    assert!(!notes.has_warning(), "{notes}");
}

#[test]
fn starts_and_ends_of_calls_are_paired() {
    let events =
        [("chain_start", 0), ("llm_start", 1), ("llm_start", 3), ("llm_end", 5), ("tool_start", 5), ("tool_end", 6)];
    let rows = events.map(|(event, at)| json!({ "event": event, "ts": 1_800_000_000 + at }));
    let (traces, _) = read_text("t.jsonl", &lines(&rows));
    assert_eq!((totals(&traces), traces[0].steps.len()), (vec![(1, 0, 3000)], 2));
}

#[test]
fn whole_second_timestamps_cause_no_false_overlap() {
    let rows = ["04,2892", "07,2488", "09,2828", "12,3046"].map(|row| format!("m,2026-08-11T15:31:{row}\n"));
    let (traces, _) = read_text("t.csv", &format!("model,timestamp,latency_ms\n{}", rows.concat()));
    assert!(traces[0].steps.windows(2).all(|pair| pair[0].end <= pair[1].start));
}

#[test]
fn table_warnings_name_the_doubtful_column() {
    for (table, code, facts) in [
        ("start,end,model,tokens_used\n0,2,m,50\n", "missing-tokens", ["t.csv: tokens_used ", "no input tokens"]),
        ("start,end,latency_ms,model\n0.5,2.5,9000,m\n", "durations-disagree", ["t.csv: latency_ms ", "1 row"]),
        ("ts,latency,model\n1800000000,1500,m\n1800090000,1700,m\n", "unit-guessed", ["t.csv: latency ", "as ms"]),
        ("start,end,model\n0,2,m\n100,102,m\n", "one-request-assumed", ["t.csv: ", "id of a request"]),
    ] {
        let (_, notes) = read_text("t.csv", table);
        notes.assert_warns(code, &facts);
    }
}

#[test]
fn team_and_coding_agent_logs_are_not_classified_as_applications() {
    let is_application = |table: &str| read_text("t.csv", table).0[0].header.extra.get("x.application").is_some();
    assert!(is_application("agent,task_id,model,start,end\nplanner,q1,m,0,1\nwriter,q1,m,1,2\n"));
    assert!(!is_application("agent,task,model,start,end\na,T1,m,0,1\nb,T2,m,0,2\na,T3,m,1,2\n"));
    assert!(!is_application("agent,task,round,model,start,end\na,T1,1,m,0,1\nb,T1,1,m,0,2\n"));
    assert!(!is_application("agent,tool,model,start,end\na,,m,0,1\na,Edit,,1,2\n"));
}

/// Returns the rows of two requests with a call for each role. `change` gets the row and its role, and returns rows.
fn changed(change: impl Fn(Value, &str) -> Vec<Value>) -> String {
    let rows = log(|id, role, at, took| {
        let row = json!({ "run_id": id, "start": at, "latency_s": took, "model": "m", "input_tokens": 10, "output_tokens": 1 });
        change(row, role).into()
    });
    lines(&rows.iter().filter_map(Value::as_array).flatten().cloned().collect::<Vec<_>>())
}

/// Returns a row with some keys changed; null removes a key.
fn with(row: &Value, changes: &Value) -> Value {
    let mut row = row.as_object().cloned().expect("an object");
    row.extend(changes.as_object().cloned().expect("an object"));
    row.retain(|_, value| !value.is_null());
    row.into()
}

#[track_caller]
fn assert_two_requests(text: &str) -> Notes {
    let (traces, notes) = read_text("t.jsonl", text);
    assert_eq!(totals(&traces), [(5, 50, 9000); 2], "{notes}\n{text}");
    notes
}

#[test]
fn misleading_column_names_do_not_change_counts() {
    let changes: [fn(&Value, &str) -> Value; 9] = [
        |row, _| json!({ "start": null, "call_start": row["start"], "latency_s": null, "time_taken": row["latency_s"] }),
        |row, _| json!({ "latency_s": null, "db_latency_s": 0.01, "llm_latency_s": row["latency_s"] }),
        |_, _| json!({ "input_tokens": null, "prompt_length": 42, "usage": { "in": 10 } }),
        |_, role| json!({ "name": match role { "writer" => "answer_generation", "planner" => "planner_agent", _ => "summary" } }),
        |_, role| json!({ "model": null, "operation": if role == "planner" { "tool_selection" } else { "chat" } }),
        |_, role| json!({ "model": null, "function_name": role }),
        |_, _| json!({ "run_id": null, "task_id": "q1" }),
        |_, role| if role == "writer" { json!({ "input_tokens": null, "prompt_tokens": 10 }) } else { json!({}) },
        |_, role| if role == "writer" { json!({ "latency_s": null, "duration_ms": 2900 }) } else { json!({}) },
    ];
    for change in changes {
        let notes = assert_two_requests(&changed(|row, role| vec![with(&row, &change(&row, role))]));
        assert!(!notes.has_warning(), "{notes}");
    }
    assert_two_requests(&changed(|row, _| vec![json!({ "level": "INFO", "message": row.to_string() })]));
}

#[test]
fn summary_rows_and_cache_hits_are_not_calls() {
    for extra in [
        json!({ "model": null, "latency_s": 9, "input_tokens": 50, "output_tokens": 5 }),
        json!({ "cache_hit": true, "latency_s": 0.001 }),
    ] {
        assert_two_requests(&changed(
            |row, role| if role == "planner" { vec![with(&row, &extra), row] } else { vec![row] },
        ));
    }
    assert_two_requests(&changed(|row, _| vec![row; 2]));
}

#[test]
fn rows_are_grouped_into_calls_and_requests() {
    for table in [
        "session_id,turn_id,start,end,input_tokens\na,1,0,2,5\nb,1,0,2,5\na,1,2,3,5\nb,1,2,3,5\n",
        "request_id,x_session_id,start,end,input_tokens\n1,a,0,2,5\n2,a,2,3,5\n3,b,0,2,5\n4,b,2,3,5\n",
        "request_id,round,start,end,input_tokens\na,1,0,2,5\na,2,2,3,5\nb,1,0,2,5\nb,2,2,3,5\n",
        "run_id,id,parent_id,kind,start,end,input_tokens\na,1,,llm,0,2,5\na,2,,llm,2,3,5\nb,3,,llm,0,2,5\nb,4,,llm,2,3,5\n",
    ] {
        assert_eq!(totals(&read_text("t.csv", table).0), [(2, 10, 3000); 2], "{table}");
    }
    let pair = "ts,event,model,input_tokens,output_tokens\n100,request,m,,\n103,response,m,10,1\n";
    assert_eq!(totals(&read_text("t.csv", pair).0), [(1, 10, 3000)]);
}

#[test]
fn import_warns_when_it_assumes_that_steps_without_timestamps_are_sequential() {
    let step = json!({ "model": "m", "duration_ms": 1500, "input_tokens": 5, "output_tokens": 1 });
    for list in ["steps", "spans"] {
        let request =
            |id: &str| json!({ "trace_id": id, "timestamp": 1_800_000_000, "total_ms": 3000, list: [step, step] });
        let (traces, notes) = read_text("t.jsonl", &lines(&[request("a"), request("b")]));
        assert_eq!(totals(&traces), [(2, 10, 3000); 2], "{notes}");
        notes.assert_warns("order-assumed", &[]);
    }
}

#[test]
fn reads_calls_from_custom_span_formats() {
    let usage = json!({ "input_tokens": 10, "output_tokens": 1 });
    let span = json!({ "trace_id": "t", "span_id": "s", "parent_id": "r", "name": "ask", "start_time": 100, "end_time": 103, "model": "m" });
    let opening = json!({ "trace_id": "t", "event": "trace_start", "timestamp": 100 });
    for changes in [
        json!({ "kind": "agent", "usage": usage }),
        json!({ "model": null, "output": { "usage": usage } }),
        json!({ "events": [{ "name": "usage", "attributes": usage }] }),
        json!({ "end_time": null, "latency": 3, "usage": usage }),
    ] {
        let (traces, notes) = read_text("t.jsonl", &lines(&[with(&span, &changes), opening.clone()]));
        assert_eq!(totals(&traces), [(1, 10, 3000)], "{changes}: {notes}");
    }
    let call = |at: u32| json!({ "id": at, "trace_id": "t", "startTime": at, "endTime": at + 2, "model": "m", "usage": usage });
    assert_eq!(times("t.jsonl", &lines(&[100, 102, 104].map(call))), [60.0, 60.0]);
}

#[test]
fn completed_event_closes_the_started_span() {
    let rows = [
        json!({ "event": "step_started", "span_id": "s", "parent_id": "r", "start_time": 100, "type": "llm", "input_tokens": 10 }),
        json!({ "event": "step_completed", "span_id": "s", "timestamp": 103, "end_time": 103 }),
    ];
    assert_eq!(totals(&read_text("t.jsonl", &lines(&rows)).0), [(1, 10, 3000)]);
}

#[test]
fn ambiguous_dot_in_token_count_requires_decimal_option() {
    let folder = crate::support::files::project(&[(
        "t.csv",
        "start;end;model;input_tokens;output_tokens\n0;2;gpt-4.1;1.000;500\n",
    )]);
    brooks("replay t.csv").within(&folder).run().fails(2, "points may be decimal or thousands separators");
    let shown = brooks("replay t.csv --decimal comma").within(&folder).run().exits(0).stdout;
    assert!(shown.contains("cost $0.0060"), "{shown}");
}
