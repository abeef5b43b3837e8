//! Logs whose obvious reading is wrong.

use serde_json::{Value, json};

use super::{CALL_COST, Totals, assert_cost, at, call, lines, replay, run, totals};
use crate::support::notes::Notes;

fn without(mut row: Value, keys: &[&str]) -> Value {
    row.as_object_mut().expect("an object").retain(|key, _| !keys.contains(&key.as_str()));
    row
}

fn span(id: &str, name: &str, (start, end): (u32, u32), attributes: &Value) -> Value {
    let parent = id.rsplit_once('/').map(|(parent, _)| parent);
    json!({ "trace_id": "t", "span_id": id, "parent_id": parent, "name": name, "start_time": at(start),
        "end_time": at(end), "attributes": attributes })
}

fn chat(id: &str, times: (u32, u32)) -> Value {
    let attributes = json!({ "gen_ai.operation.name": "chat", "gen_ai.request.model": "gpt-4.1",
        "gen_ai.usage.input_tokens": 1000, "gen_ai.usage.output_tokens": 500 });
    span(id, "chat", times, &attributes)
}

fn agent(id: &str, name: &str, times: (u32, u32)) -> Value {
    span(id, name, times, &json!({ "gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name }))
}

fn replayed(text: &str) -> Value {
    run("replay", "log.jsonl", text, &["--format", "json"]).json()
}

fn printed(text: &str) -> (String, String) {
    let ran = run("replay", "log.jsonl", text, &[]).exits(0);
    (ran.stdout, ran.stderr)
}

#[test]
fn plain_lines_before_json_lines_are_skipped() {
    let table = lines(&[call(0), call(10)]);
    let spans = lines(&[agent("r", "writer", (0, 6)), chat("r/a", (0, 3)), chat("r/b", (3, 6))]);

    for banner in ["Session opened\n", "[INFO] start, version 2\n\n2026-03-02 08:00:00 ready\n"] {
        for log in [format!("{banner}{table}"), format!("{banner}{spans}")] {
            assert_eq!(Totals::from_json(&replayed(&log)), Totals::standard(2), "{log}");
            assert!(printed(&log).1.contains("log.jsonl:1: skipped"));
        }
    }
}

#[test]
fn a_damaged_first_line_is_treated_like_any_other_damaged_line() {
    let table = lines(&[call(0), call(10)]);
    let log = format!("{}\n{table}", &table[..40]);

    run("replay", "log.jsonl", &log, &[]).fails(2, "log.jsonl:1: not JSON");
    let skipped = run("replay", "log.jsonl", &log, &["--skip-bad", "--format", "json"]).json();

    assert_eq!(Totals::from_json(&skipped), Totals::standard(2));
    assert_eq!(skipped["ledger"]["rows"], 3);
}

#[test]
fn rows_that_only_name_a_model_are_not_calls() {
    let asked = |time| json!({ "timestamp": at(time), "model": "gpt-4.1" });
    let log = lines(&[asked(0), without(call(3), &["end"]), asked(10), without(call(13), &["end"])]);
    let log = log.replace("\"start\"", "\"timestamp\"");

    assert_eq!(Totals::from_json(&replayed(&log)).calls, 2);
    Notes::from_json(&replayed(&log)).assert_warns("rows-without-tokens", &["log.jsonl: ", "2 rows"]);
}

#[test]
fn import_keeps_tokens_of_log_that_only_resembles_claude_code() {
    let line = |kind: &str, time| {
        json!({ "uuid": format!("u{time}"), "parentUuid": null, "sessionId": "s", "timestamp": at(time), "type": kind,
            "message": { "role": kind, "parts": [{ "text": "some words" }] } })
    };
    let mut reply = line("assistant", 3);
    reply["model"] = json!("gpt-4.1");
    reply["usageMetadata"] = json!({ "promptTokenCount": 1000, "candidatesTokenCount": 500 });
    let log = lines(&[line("user", 0), reply]);

    assert_cost(&replayed(&log), CALL_COST);
    assert!(printed(&log).1.contains("resembles a log of claude-code"));
}

#[test]
fn replay_uses_logged_cost_for_calls_without_tokens() {
    let paid = |start| {
        let mut row = without(call(start), &["input_tokens", "output_tokens"]);
        row["cost_usd"] = json!(0.25);
        row
    };
    assert_cost(&replayed(&lines(&[paid(0), paid(10)])), 0.5);
    assert_cost(&replayed(&lines(&[paid(0), call(10)])), 0.25 + CALL_COST);

    let incomplete = lines(&[paid(0), without(paid(10), &["cost_usd"])]);
    assert!(replayed(&incomplete)["summary"]["cost"].is_null());
    assert!(printed(&incomplete).0.contains("cost $0.25 or more"));
}

#[test]
fn replay_says_that_the_cost_is_unknown_when_no_model_is_named() {
    let (stdout, _) = printed(&lines(&[without(call(0), &["model"])]));
    assert!(stdout.contains("Unknown, because no call names its model"), "{stdout}");
}

#[test]
fn missing_price_is_not_counted_as_free() {
    let mut unpriced = call(10);
    unpriced["model"] = json!("acme-7");
    let log = lines(&[call(0), unpriced]);

    let stdout = run("analyze", "log.jsonl", &log, &[]).exits(0).stdout;
    assert!(!stdout.contains('$'), "{stdout}");
    assert!(run("run", "log.jsonl", &log, &["--format", "json"]).json()["metrics"]["cost"].is_null());
}

#[test]
fn import_estimates_missing_call_duration_from_adjacent_idle_time() {
    for instant in [(3, 3), (0, 0)] {
        let log = lines(&[agent("r", "writer", (0, 3)), chat("r/a", instant)]);
        assert_eq!(Totals::from_json(&replayed(&log)), Totals::standard(1));
        assert!(printed(&log).1.contains("warning: a long reply is recorded without a duration"));
    }

    let mut instant = call(10);
    instant["end"] = json!(at(10));
    Notes::from_json(&replayed(&lines(&[call(0), instant]))).assert_warns("instant-replies", &["1 call "]);
}

#[test]
fn calibration_does_not_count_waiting_for_a_worker_as_active_time() {
    let ask = |id: &str, end| {
        span(id, "ask", (3, end), &json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "ask" }))
    };

    // The second worker waits for the first, either before its own span or inside it.
    for second_starts in [6, 3] {
        let log = lines(&[
            agent("r", "planner", (0, 9)),
            chat("r/c", (0, 3)),
            ask("r/a", 6),
            agent("r/a/w", "first", (3, 6)),
            chat("r/a/w/c", (3, 6)),
            ask("r/b", 9),
            agent("r/b/w", "second", (second_starts, 9)),
            chat("r/b/w/c", (6, 9)),
        ]);
        let stdout = run("calibrate", "log.jsonl", &log, &["-o", "profile.yaml", "--method", "tool-loop"]).stdout;
        let line = stdout.lines().find(|line| line.trim_start().starts_with("active time")).expect("a row");
        assert_eq!(line.split_whitespace().nth(2), Some("9.0"), "{stdout}");
    }
}

#[test]
fn import_reads_cached_tokens_from_reply_body() {
    let usage = json!({ "input_tokens": 1000, "output_tokens": 500, "input_tokens_details": { "cached_tokens": 400 } });
    let mut call = chat("r", (0, 3));
    call["attributes"]["output.value"] = json!({ "usage": usage }).to_string().into();
    assert_cost(&replayed(&lines(&[call])), CALL_COST - 400.0 * 1.5e-6);
}

#[test]
fn standalone_embedding_requests_are_billed() {
    let embedding = "2026-03-02 09:00:00 - embedding | tokens=50000 | model=text-embedding-ada-002\n";
    let log = format!("{embedding}2026-03-02 09:00:05 - reply | session=a | tokens=1000 | model=gpt-4.1\n");
    let columns = "start=logged_at,input_tokens=tokens";

    assert_cost(&replay("app.log", &log, columns), 0.005 + 0.002);
    assert_cost(&replay("app.log", embedding, columns), 0.005);

    let ran = run("replay", "app.log", &log, &["--columns", columns]).exits(0);
    assert!(ran.stdout.contains("1 call and 1 embedding"), "{}", ran.stdout);
    assert!(ran.stdout.contains("text-embedding-ada-002"), "{}", ran.stdout);
    assert!(ran.stderr.contains("embeddings (1 row)"), "{}", ran.stderr);

    let unpriced = run("replay", "app.log", &log.replace("text-", "acme-"), &["--columns", columns]).exits(0);
    assert!(unpriced.stderr.contains("no price for acme-embedding-ada-002"), "{}", unpriced.stderr);
    assert_eq!(totals("app.log", &log, &format!("{columns},kind:=llm")).calls, 2);
}

#[test]
fn chain_span_with_model_name_is_not_counted_as_call() {
    let mut chain = without(call(0), &["input_tokens", "output_tokens"]);
    chain["name"] = json!("LangGraph");
    chain["run_type"] = json!("chain");
    let mut reply = call(3);
    reply["name"] = json!("ChatOpenAI");
    reply["run_type"] = json!("llm");
    let log = lines(&[chain, reply]);

    assert_eq!(Totals::from_json(&replayed(&log)), Totals::standard(1));
    assert!(printed(&log).1.contains("1 row was left out (other events)"));
}

#[test]
fn text_log_import_finds_the_timestamp_on_any_line_of_a_record() {
    for position in 0..=3 {
        let block = |number: u32| {
            let mut block =
                vec![format!("Prompt: {number}000"), format!("Reply: {number}00"), format!("Took: {number}")];
            block.insert(position, format!("Timestamp: 2026-03-02 09:0{number}:00"));
            format!("--- Call ---\n{}\n------\n", block.join("\n"))
        };
        let log: String = (1..=3).map(block).collect();
        let columns =
            "keep:logged_at=*09:01*|*09:03*,end=logged_at,duration:s=took,input_tokens=prompt,output_tokens=reply";
        assert_eq!(
            totals("app.log", &log, columns),
            Totals { calls: 2, input: 4000, output: 400, seconds: 4.0 },
            "{log}"
        );
    }
}

#[test]
fn run_csv_omits_cost_for_unpriced_model() {
    let cost = |model: &str| {
        let log = lines(&[call(0)]).replace("gpt-4.1", model);
        let csv = run("run", "log.jsonl", &log, &["--format", "csv"]).exits(0).stdout;
        let rows: Vec<Vec<&str>> = csv.lines().map(|line| line.split(',').collect()).collect();
        let column = rows[0].iter().position(|key| *key == "cost").expect("a column");
        rows[1][column].parse::<f64>().ok()
    };
    assert_eq!(cost("acme-7"), None);
    assert!(cost("gpt-4.1").is_some_and(|cost| cost > 0.0));
}

#[test]
fn replay_shows_logged_cost_per_role() {
    let mut paid = without(call(0), &["input_tokens", "output_tokens"]);
    paid["cost_usd"] = json!(0.25);
    let log = lines(&[paid]);

    assert_eq!(replayed(&log)["runs"][0]["workflow"]["roles"][0]["cost"], 0.25);
    let stdout = run("replay", "log.jsonl", &log, &["-v"]).done();
    assert!(stdout.lines().any(|line| line.trim_start().starts_with("llm") && line.ends_with("$0.25")), "{stdout}");
}

#[test]
#[ignore = "left to CI: calibrates profiles"]
fn calibration_excludes_wait_for_worker_shared_between_requests() {
    // The planner asks at 3 s. The worker's span opens at `opens`, and its call starts at `starts`.
    let request = |name: &str, opens: u32, starts: u32| {
        let ask = json!({ "gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "ask" });
        let end = starts + 3;
        let spans = [
            agent("r", "planner", (0, end)),
            chat("r/c", (0, 3)),
            span("r/a", "ask", (3, end), &ask),
            agent("r/a/w", "worker", (opens, end)),
            chat("r/a/w/c", (starts, end)),
        ];
        lines(&spans).replace("\"t\"", &format!("\"{name}\""))
    };

    // In the last case, the pause does not end with the first request's worker, so it is work.
    for (opens, starts, mean) in [(6, 6, "6.0"), (3, 6, "6.0"), (7, 7, "8.0")] {
        let log = request("first", 3, 3) + &request("second", opens, starts);
        let stdout = run("calibrate", "log.jsonl", &log, &["-o", "profile.yaml", "--method", "tool-loop"]).stdout;
        let line = stdout.lines().find(|line| line.trim_start().starts_with("active time")).expect("a row");
        assert_eq!(line.split_whitespace().nth(2), Some(mean), "{stdout}");
    }
}

#[test]
fn text_log_import_accepts_lf_crlf_and_cr() {
    for end in ["\n", "\r\n", "\r"] {
        let log =
            format!("2026-03-02 09:00:03 in=1000 out=500 took=3{end}2026-03-02 09:00:09 in=1000 out=500 took=3{end}");
        let columns = "end=logged_at,duration:s=took,input_tokens=in,output_tokens=out";
        assert_eq!(totals("app.log", &log, columns), Totals::standard(2), "{log:?}");
    }
}

#[test]
fn headerless_table_keeps_first_row() {
    for separator in [",", ";", "\t"] {
        let table = "ann,0,3,1000,500,500\nbob,10,3,1000,500,500\n".replace(',', separator);
        let columns = "start:s=column_2,duration:s=column_3,input_tokens=column_4,output_tokens=column_6";
        assert_eq!(totals("calls.csv", &table, columns), Totals::standard(2), "{table}");

        let stderr = run("replay", "calls.csv", &table, &[]).exits(2).stderr;
        assert!(stderr.contains("column_4") && !stderr.contains("ann"), "{stderr}");

        for columns in ["start=0,duration=3,input_tokens=1000", "input_tokens=1000,model:=gpt-4.1"] {
            run("replay", "calls.csv", &table, &["--columns", columns]).fails(2, "no row has the key 1000");
        }
    }
}

#[test]
fn table_import_accepts_numeric_column_names() {
    for header in ["0,1,2,3", "begin,took,2,3"] {
        let table = format!("{header}\n0,3,1000,500\n10,3,1000,500\n");
        let names: Vec<&str> = header.split(',').collect();
        let columns = format!("start:s={},duration:s={},input_tokens=2,output_tokens=3", names[0], names[1]);
        assert_eq!(totals("calls.csv", &table, &columns), Totals::standard(2), "{header}");
    }
}

fn event_log(events: &[(u32, &str)]) -> String {
    let rows: Vec<Value> = events.iter().map(|(time, note)| json!({ "t": at(*time), "note": note })).collect();
    lines(&rows)
}

#[test]
fn import_keeps_the_end_times_of_overlapping_calls_without_token_counts() {
    let log = event_log(&[(0, "asking"), (1, "asking"), (5, "done"), (9, "done")]);
    let columns = "first:note=asking,start=t,model:=gpt-4.1";

    let read = replay("log.jsonl", &log, columns);
    assert_eq!(read["summary"]["calls"], 2);
    assert_eq!(read["runs"][0]["workflow"]["roles"][0]["call_s"], 13.0);

    let stderr = run("replay", "log.jsonl", &log, &["--columns", columns]).exits(0).stderr;
    assert!(stderr.contains("1 call ended after a later one") && !stderr.contains("no end"), "{stderr}");
}

#[test]
fn call_without_token_counts_ends_at_its_last_log_row() {
    let log = event_log(&[(0, "asking"), (1, "chunk"), (3, "done"), (10, "asking"), (11, "chunk"), (13, "done")]);
    let read = replay("log.jsonl", &log, "first:note=asking,start=t,model:=gpt-4.1");
    assert_eq!(read["summary"]["calls"], 2);
    assert_eq!(read["runs"][0]["workflow"]["roles"][0]["call_s"], 6.0);
}

#[test]
fn missing_time_error_names_the_mapped_field() {
    let no_stamp = format!("t,s,i,o\n{},3,1000,500\n,3,1000,500\n", at(3));
    let no_duration = format!("t,s\n{},3\n{},\n", at(3), at(13));

    for (table, times, expected) in [
        (&no_stamp, "end=t,duration:s=s", "the end is missing"),
        (&no_stamp, "start=t,duration:s=s", "the start is missing"),
        (&no_stamp, "end=t,duration=", "the time is missing"),
    ] {
        let columns = format!("{times},input_tokens=i,output_tokens=o");
        run("replay", "calls.csv", table, &["--columns", &columns]).fails(2, expected);
    }
    // A row with tokens would be billed as an untimed call.
    run("replay", "calls.csv", &no_duration, &["--columns", "end=t,duration:s=s"]).fails(2, "the duration is missing");
}

#[test]
fn warning_names_empty_request_id_column() {
    let mut first = call(0);
    first["run_id"] = json!("a");
    let log = lines(&[first, call(10), call(1200)]);

    let stderr = run("replay", "log.jsonl", &log, &["--columns", "run=run_id"]).exits(0).stderr;
    assert!(stderr.contains("run_id is empty in 2 rows") && !stderr.contains("no column has the id"), "{stderr}");
}
