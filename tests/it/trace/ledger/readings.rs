//! Every command says how it read a recording, and claims no more than the recording shows.

use std::fmt::Write as _;

use serde_json::{Value, json};

use super::{CALLS, answer, calls, csv, run};
use crate::support::binary::{Ran, brooks, done};
use crate::support::files::project;
use crate::support::json::lines;

/// Runs a command on JSON lines.
fn run_on_rows(command: &str, rows: &[Value]) -> Ran {
    let folder = project(&[("log.jsonl", &lines(rows))]);
    brooks(&format!("{command} log.jsonl")).within(&folder).run()
}

/// Returns three requests of three calls, each of which is logged at its end.
fn rows_stamped_at_end() -> Vec<Value> {
    let mut rows = Vec::new();
    for request in 0..3 {
        for (agent, second, latency) in [("plan", 4, 4000), ("write", 13, 9000), ("check", 15, 2000)] {
            rows.push(json!({
                "request_id": format!("r{request}"), "agent": agent, "model": "gpt-4.1", "is_batch": false,
                "timestamp": format!("2026-01-01T10:0{request}:{second:02}.125Z"), "latency_ms": latency,
                "input_tokens": 1000 + second + request, "output_tokens": 100 + second,
            }));
        }
    }
    rows
}

/// Returns calls that have no request and are a minute apart.
fn independent_calls() -> String {
    let mut log = "timestamp,model,latency_ms,prompt_tokens,completion_tokens\n".to_owned();
    for minute in 10..22 {
        writeln!(log, "2026-03-02T09:{minute}:11.702Z,gpt-4.1,30{minute},9{minute},2{minute}").expect("text");
    }
    log
}

#[test]
fn commands_show_the_final_reading_in_place_of_separate_notes() {
    let block = "Read 9 rows as 9 calls, in 3 requests. A typical call takes 4.0 s.\n  \
        --columns 'run=request_id,agent=agent,end=timestamp,duration:ms=latency_ms,input_tokens=input_tokens,\
        output_tokens=output_tokens,model=model'\n  \
        Not used: is_batch.\n";
    for command in ["replay", "sweep -n 1", "analyze", "calibrate -o p.yaml", "baseline record", "diff log.jsonl"] {
        let stderr = run_on_rows(command, &rows_stamped_at_end()).exits(0).stderr;
        let without_names = stderr.replace(" (log.jsonl).", ".").replace(" (log).", ".");
        assert!(without_names.contains(block), "{command}: {stderr}");
        assert!(!stderr.contains("matched by name") && !stderr.contains("read as the end"), "{command}: {stderr}");
    }

    let notes = run_on_rows("replay --format json", &rows_stamped_at_end()).json()["notes"].to_string();
    assert!(notes.contains("columns-matched") && notes.contains("times-read-as-ends"), "{notes}");
}

#[test]
fn printed_mapping_gives_the_same_reading() {
    let rows = rows_stamped_at_end();
    let first = run_on_rows("replay -q --format csv", &rows).done();
    let stderr = run_on_rows("replay", &rows).stderr;
    let mapping = stderr.split('\'').nth(1).expect("a mapping");
    assert_eq!(run_on_rows(&format!("replay -q --format csv --columns {mapping}"), &rows).done(), first);
}

#[test]
fn folder_gets_one_block() {
    let calls = calls();
    let (early, late) = calls.split_at(calls.len() / 2);
    let folder = project(&[("logs/a.csv", &csv(early)), ("logs/b.csv", &csv(late))]);
    let stderr = brooks("replay logs").within(&folder).run().exits(0).stderr;
    assert!(stderr.starts_with(&format!("Read {CALLS} rows as {CALLS} calls, in 12 requests.")), "{stderr}");
    assert_eq!(stderr.matches("--columns").count(), 1, "{stderr}");
}

#[test]
fn block_names_estimated_output_tokens() {
    let user = json!({
        "type": "user", "sessionId": "s", "uuid": "1", "parentUuid": null, "isSidechain": false,
        "timestamp": "2026-01-01T10:00:00.000Z", "message": { "role": "user", "content": "Go." },
    });
    let reply = json!({
        "type": "assistant", "sessionId": "s", "uuid": "2", "parentUuid": "1", "isSidechain": false,
        "timestamp": "2026-01-01T10:00:06.000Z",
        "message": {
            "id": "m", "role": "assistant", "model": "claude-sonnet-4-5", "stop_reason": null,
            "content": [{ "type": "text", "text": "word ".repeat(200) }],
            "usage": { "input_tokens": 100, "output_tokens": 7 },
        },
    });
    let stderr = run_on_rows("replay", &[user, reply]).exits(0).stderr;
    assert!(stderr.starts_with("Read 1 call, in 1 run. A typical call takes 6.0 s.\n"), "{stderr}");
    assert!(stderr.contains("Estimated: the output tokens of 1 call (") && stderr.contains("the log's 7)"), "{stderr}");
}

#[test]
fn replay_reports_an_error_only_against_stated_totals() {
    for screen in [run("replay", &csv(&calls())).done(), done("replay traces/self-claim.steps.jsonl")] {
        assert!(!screen.contains("\nReplay"), "{screen}");
    }
    assert_eq!(answer("replay", &csv(&calls()))["summary"]["max_ape_percent"], 0.0);

    let paper = done("replay traces/centralized.steps.jsonl -v");
    assert!(paper.contains("the source recorded 20.2 s: an error of 0.0140 %"), "{paper}");
}

#[test]
fn log_without_requests_gets_no_workflow_and_no_advice() {
    let log = independent_calls();
    for command in ["replay", "sweep"] {
        let screen = run(command, &log).done();
        assert!(screen.contains("--columns run=NAME") && screen.contains("brooks calibrate"), "{screen}");
        assert!(!screen.contains("concurrency") && !screen.contains("Halving"), "{screen}");
    }
    assert!(answer("sweep", &log)["rows"].as_array().is_some_and(|rows| !rows.is_empty()));
    assert!(!run("sweep --columns run=timestamp", &log).done().contains("No advice"));
}

#[test]
fn call_that_fails_without_tokens_or_duration_is_a_failed_call() {
    let at = "2026-01-01T10:00:16.125Z";
    let failures = [
        json!({ "model": "gpt-4.1", "input_tokens": 0, "output_tokens": 0, "latency_ms": 0 }),
        json!({ "model": "gpt-4.1", "input_tokens": null, "latency_ms": null }),
        json!({ "agent": "check" }),
    ];
    for mut failure in failures {
        failure["request_id"] = "r0".into();
        failure["timestamp"] = at.into();
        failure["error"] = "quota".into();
        let rows = [rows_stamped_at_end(), vec![failure]].concat();
        let stderr = run_on_rows("replay", &rows).exits(0).stderr;
        assert!(stderr.starts_with("Read 10 rows as 9 calls and 1 failed call,"), "{stderr}");
    }

    for (event, failed_calls) in [("llm_call", 1), ("llm_error", 1), ("config_loaded", 0), ("llm_retry", 0)] {
        let mut rows = rows_stamped_at_end();
        for row in &mut rows {
            row["event"] = "llm_call".into();
        }
        rows.push(json!({ "request_id": "r0", "event": event, "model": "gpt-4.1", "timestamp": at, "error": "quota" }));
        let replay = run_on_rows("replay --format json", &rows).json();
        assert_eq!(replay["ledger"]["billed"]["failed_calls"], failed_calls, "{event}");
    }
}

#[test]
fn time_of_sending_is_not_an_end() {
    let header = "request_id,model,input_tokens,output_tokens,t_start_ms,NAME,latency_ms\n";
    let rows = "r,gpt-4.1,900,10,1767261600134,1767261600137,3000\n";
    for (name, seconds) in [("t_send_ms", 3.0), ("tSend", 3.0), ("ts_end_ms", 0.003)] {
        let log = header.replace("NAME", name) + rows;
        assert_eq!(answer("replay", &log)["runs"][0]["recorded_s"], seconds, "{name}");
    }
}

#[test]
fn refusal_names_a_header_that_is_too_short() {
    for header in ["when,model,prompt_tokens", "logged_at,model,took_ms"] {
        let log = format!("{header}\n{}", "2026-03-02T09:00:11.702Z,gpt-4.1,3469,3931\n".repeat(5));
        let stderr = run("replay", &log).fails(2, "4 values for 3 columns").stderr;
        assert!(!stderr.contains("start and"), "{stderr}");
    }
}

#[test]
fn a_few_summary_rows_do_not_make_a_table_of_team_runs() {
    let mut rows = Vec::new();
    for minute in 10..22 {
        let timestamp = format!("2026-03-02T09:{minute}:11.702Z");
        rows.push(json!({
            "timestamp": timestamp, "model": "gpt-4.1", "latency_ms": 3000, "input_tokens": minute, "output_tokens": 50,
        }));
    }
    rows.push(json!({ "timestamp": "2026-03-02T09:30:00.000Z", "num_agents": 3, "wall_time_s": 700, "success": true }));
    assert_eq!(run_on_rows("replay --format json", &rows).json()["summary"]["calls"], 12);
}

#[test]
fn screen_of_a_real_run_has_a_guess_without_laws_and_ranges() {
    let sweep = |run: &str, options: &str| {
        brooks(&format!("sweep traces/{run}.steps.jsonl -n 1..3 -r 10 --set diagnosis.runs=0{options}")).run().exits(0)
    };
    let screen = sweep("centralized", "").stdout;
    assert!(screen.starts_with("The best guess from one run is ") && screen.contains("factor of 1.3"), "{screen}");
    assert!(!screen.contains("'s law") && !screen.contains("range"), "{screen}");
    assert!(sweep("centralized", " -v").stdout.contains("95 % range"));

    let repeated = sweep("decentralized", "");
    assert!(!repeated.stdout.contains("range") && !repeated.stderr.contains("simulated with"), "{repeated:?}");
    assert!(sweep("decentralized", " --format json").stdout.contains("\"code\": \"reproduction\""));
}

#[test]
fn block_points_to_failures_and_requests_that_no_column_marks() {
    let log = "start,end,model,input_tokens,output_tokens,outcome\n0,2,gpt-4.1,900,90,fine\n2,5,gpt-4.1,,,busy\n";
    let stderr = run("replay", log).exits(0).stderr;
    assert!(stderr.contains("A typical call takes 2.5 s."), "{stderr}");
    assert!(stderr.contains("Taken as successful: 1 call without tokens."), "{stderr}");
    assert!(stderr.contains("read as one job"), "{stderr}");
}

#[test]
fn event_that_is_named_as_a_failed_call_has_failed() {
    for (event, failed_calls) in [("llm_call_failed", 1), ("llm call failed", 1), ("explain_error", 0)] {
        let mut rows = rows_stamped_at_end();
        for row in &mut rows {
            row["event"] = "llm_call".into();
        }
        rows[2]["event"] = event.into();
        let replay = run_on_rows("replay --format json", &rows).json();
        assert_eq!(replay["ledger"]["billed"]["failed_calls"], failed_calls, "{event}");
    }
}
