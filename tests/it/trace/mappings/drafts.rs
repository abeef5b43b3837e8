//! The draft of a mapping that a refusal or an incomplete reading prints.

use std::path::PathBuf;

use serde_json::json;

use super::{Totals, at, lines, replay, run, totals};
use crate::support::binary::brooks;
use crate::support::files::{names, project, root};

/// Returns a log whose keys brooks does not know, with private text under several keys.
fn unknown_log() -> String {
    let row = |start| {
        json!({ "ts": at(start), "type": "reply", "dauer": 3, "ein": 1000, "aus": 500, "q": "PRIVATE",
            "messages": [{ "role": "user", "name": "PRIVATE", "content": "PRIVATE words, tokens: PRIVATE" }],
            "api_key": "PRIVATE", "answer": 424_242 })
    };
    lines(&[row(0), row(10), row(20), row(30)])
}

fn drafted_columns(stderr: &str) -> &str {
    // The draft follows the block that shows the reading.
    let line = stderr.lines().rev().find_map(|line| line.strip_prefix("  --columns '")).expect("a draft");
    line.trim_end_matches('\'')
}

#[test]
fn unknown_log_error_shows_draft_mapping_and_sample_rows() {
    for command in ["replay", "sweep"] {
        let stderr = run(command, "log.jsonl", &unknown_log(), &[]).exits(2).stderr;
        let has_line = |words: &[&str]| stderr.lines().any(|line| line.split_whitespace().eq(words.iter().copied()));

        assert_eq!(drafted_columns(&stderr), "start=ts", "{stderr}");
        assert!(has_line(&["ein", "1000"]) && has_line(&["type", "reply"]), "{stderr}");
        assert!(stderr.contains(&at(20)) && !stderr.contains(&at(30)), "{stderr}");
    }
}

#[test]
fn draft_mapping_contains_no_message_text() {
    let text_log = "2026-03-02 09:00:00 INFO prompt: PRIVATE\nPRIVATE label: 5\nused=7\n".repeat(3);
    for (name, log) in [("log.jsonl", unknown_log()), ("app.log", text_log)] {
        let stderr = run("replay", name, &log, &[]).exits(2).stderr;
        assert!(stderr.contains("draft of a mapping"), "{stderr}");
        assert!(!stderr.to_uppercase().contains("PRIVATE") && !stderr.contains("424242"), "{stderr}");
    }
}

#[test]
fn drafted_mapping_reads_the_file() {
    let log = "2026-03-02 09:00:00 INFO model=gpt-4.1 prompt_tokens=1000 completion_tokens=500 latency_ms=3000\n";
    let stderr = run("replay", "app.log", log, &[]).exits(2).stderr;
    assert_eq!(totals("app.log", log, drafted_columns(&stderr)), Totals::standard(1));
}

#[test]
fn text_log_error_asks_for_mapping_without_mentioning_tables() {
    let stderr = run("replay", "app.log", "2026-03-02 09:00:00,250 - tokens=63 | model=gpt-4.1\n", &[]).exits(2).stderr;
    assert!(stderr.contains("a log in text needs a mapping") && !stderr.contains("table"), "{stderr}");
}

#[test]
fn drafted_mapping_reads_json_mixed_with_logger_lines() {
    let row = |start| json!({ "ts": at(start), "model": "gpt-4.1", "latency_ms": 3000, "prompt_tokens": 1000, "completion_tokens": 500 });
    let logged =
        format!("2026-03-02 09:00:15,100 - INFO - Connected\n2026-03-02 09:00:23,100 - INFO - Usage: {}\n", row(20));
    let log = lines(&[row(0), row(10)]) + &logged;

    let stderr = run("replay", "app.log", &log, &[]).exits(2).stderr;
    assert_eq!(totals("app.log", &log, drafted_columns(&stderr)), Totals::standard(3));
}

#[test]
fn draft_mapping_is_shown_only_when_the_import_is_incomplete() {
    let log = "start,end,model,ein,aus\n0,3,gpt-4.1,1000,500\n";
    let stderr = |options: &[&str]| run("replay", "calls.csv", log, options).exits(0).stderr;

    assert!(stderr(&[]).contains("lack tokens or a model"));
    assert_eq!(drafted_columns(&stderr(&["-v"])), "start=start,end=end,model=model");
    assert!(!stderr(&["--columns", "input_tokens=ein,output_tokens=aus"]).contains("lack tokens"));
}

#[test]
fn draft_mapping_agrees_with_the_importer_on_whether_timestamps_mark_the_end() {
    // Each call starts when the one before it ends.
    let calls = [(2, 2.0), (11, 9.0), (12, 1.0), (19, 7.4), (22, 3.0)];
    let log =
        lines(&calls.map(
            |(end, took)| json!({ "ts": at(end), "duration_s": took, "input_tokens": 1000, "output_tokens": 500 }),
        ));
    let stderr = run("replay", "log.jsonl", &log, &[]).exits(0).stderr;
    let columns = drafted_columns(&stderr);
    assert!(columns.starts_with("end=ts,"), "{stderr}");

    let guessed = run("replay", "log.jsonl", &log, &["--format", "json"]).json();
    assert_eq!(replay("log.jsonl", &log, columns)["runs"], guessed["runs"]);
}

#[test]
fn draft_mapping_treats_timestamp_as_end_given_a_duration() {
    let log = "2026-03-02 09:00:00 INFO model=gpt-4.1 prompt_tokens=1000 latency_ms=3000\n";
    let stderr = run("replay", "app.log", log, &[]).exits(2).stderr;
    assert!(drafted_columns(&stderr).starts_with("end=logged_at,"), "{stderr}");
}

#[test]
fn draft_mapping_adds_number_suffix_to_repeated_label() {
    let record =
        |calls: u32| format!("{} took=3s Input=1000, Output=500, Cumulative Input={}\n", at(10 * calls), 1000 * calls);
    let log = [1, 2, 3].map(record).concat();

    let stderr = run("replay", "app.log", &log, &[]).exits(2).stderr;
    assert!(stderr.contains("input_2"), "{stderr}");
}

/// Returns the files in some folders of the repository.
fn files_in(folders: &[&str]) -> Vec<PathBuf> {
    let folders = folders.iter().map(|folder| root().join(folder));
    folders.flat_map(|folder| names(&folder).into_iter().map(move |name| folder.join(name))).collect()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_pasting_the_draft_changes_no_result() {
    let vote = |request: u32, seconds: u32| {
        json!({ "request_id": format!("r{request}"), "model": "gpt-4.1", "start": at(60 * request),
            "end": at(60 * request + seconds), "input_tokens": 1000, "output_tokens": 100 * seconds })
    };
    let votes = lines(&[vote(0, 2), vote(0, 3), vote(0, 4), vote(1, 2), vote(1, 3), vote(1, 5)]);
    let event = |request: u32| {
        let id = format!("r{request}");
        let call = |end: u32, seconds: u32| {
            json!({ "request_id": id, "event": "llm_call", "timestamp": at(60 * request + end), "model": "gpt-4.1",
                "latency_ms": 1000 * seconds, "input_tokens": 1000 + end, "output_tokens": 100 })
        };
        let other =
            json!({ "request_id": id, "event": "config_loaded", "timestamp": at(60 * request + 9), "error": "x" });
        [call(9, 9), other, call(11, 2), call(16, 5), call(17, 1)]
    };
    let events = lines(&[event(0), event(1), event(2)].concat());
    let folder = project(&[("votes.jsonl", &votes), ("events.jsonl", &events)]);
    let mut logs = files_in(&["tests/fixtures/model-9-logs", "tests/fixtures/spans", "tests/workflows", "traces"]);
    logs.extend(["votes.jsonl", "events.jsonl"].map(|name| folder.path().join(name)));

    let mut drafts = 0;
    for log in &logs {
        let replay = ["replay", log.to_str().expect("a path"), "--format", "json"];
        let guessed = brooks(&[&replay[..], &["-v"]].concat()[..]).run();
        // Some of the files are no logs, and logs of a known format need no mapping.
        if guessed.stdout.is_empty() || !guessed.stderr.contains("--columns '") {
            continue;
        }
        drafts += 1;

        let columns = drafted_columns(&guessed.stderr).to_owned();
        let pasted = brooks(&[&replay[..], &["--columns", &columns]].concat()[..]).run();
        assert_eq!(pasted.json()["summary"], guessed.json()["summary"], "{}: {columns}", log.display());
    }
    assert!(drafts >= 4, "{drafts}");
}
