//! The recordings in `tests/accuracy/faults`, and public samples with the counts of independent readers.

use std::path::{Path, PathBuf};

use crate::support::binary::{Ran, brooks};
use crate::support::files::faults;
use crate::support::notes::Notes;

fn data(path: &str) -> PathBuf {
    let path = crate::data(path);
    assert!(path.exists(), "{} is there", path.display());
    path
}

fn run(command: &str, path: &Path, flags: &str) -> Ran {
    let path = path.display().to_string();
    let words: Vec<&str> = command.split(' ').chain([path.as_str()]).chain(flags.split_whitespace()).collect();
    brooks(words.as_slice()).run()
}

/// Runs, calls, tools, agents of the largest team, input and output tokens.
type Expected = (usize, u64, u64, u64, Option<u64>, Option<u64>);

fn imported(path: &Path) -> Expected {
    let report = run("import auto", path, "--format json").json();
    let traces = report["traces"].as_array().expect("a list");
    let sum = |key: &str| {
        let known: Vec<u64> = traces.iter().filter_map(|trace| trace[key].as_u64()).collect();
        (!known.is_empty()).then(|| known.iter().sum::<u64>())
    };
    let agents = traces.iter().filter_map(|trace| trace["agents"].as_u64()).max().unwrap_or(0);
    let count = |key: &str| sum(key).unwrap_or(0);
    (traces.len(), count("llm_calls"), count("tool_calls"), agents, sum("input_tokens"), sum("output_tokens"))
}

#[test]
fn import_counts_the_calls_and_tokens_in_recordings_from_bug_reports() {
    let expected: &[(&str, Expected)] = &[
        ("agent_beside_its_calls", (1, 3, 1, 2, Some(370), Some(60))),
        ("atif_one_step_out_of_order", (1, 5, 0, 1, Some(500), Some(50))),
        ("claude_agent_team", (1, 6, 3, 3, Some(9060), Some(360))),
        ("claude_resumed_counts_twice", (1, 3, 1, 1, Some(4530), Some(200))),
        ("codex_child_alone", (1, 1, 0, 1, Some(6000), Some(100))),
        ("embedding_is_a_call", (1, 1, 1, 1, Some(100), Some(10))),
        ("inspect_nan_score", (1, 3, 0, 2, Some(350), Some(40))),
        ("langgraph_nodes_are_one_agent", (1, 4, 0, 3, Some(406), Some(40))),
        ("otel_console_pretty_json", (1, 3, 1, 2, Some(370), Some(60))),
        ("otel_tokens_on_agent_span_only", (1, 0, 0, 2, Some(500), Some(50))),
        ("otlp_bare_resource_spans/lines.jsonl", (1, 1, 1, 1, Some(100), Some(10))),
        ("otlp_bare_resource_spans/pretty.jsonl", (1, 1, 1, 1, Some(100), Some(10))),
        ("otlp_bare_resource_spans/wrapped_pretty_twice.json", (1, 1, 1, 1, Some(100), Some(10))),
    ];
    for (path, expected) in expected {
        let folder = faults().join(path);
        assert_eq!(imported(&folder), *expected, "{path}");
    }
}

#[test]
fn import_separates_work_from_waiting_in_recordings_from_bug_reports() {
    // Seconds of work, and the share of waiting for a person.
    for (path, work, person) in [
        ("codex_count_after_output", 60.0, 0.0),
        ("codex_no_human_wait", 20.0, 0.83),
        ("codex_wait_agent_is_work", 79.0, 0.0),
        ("claude_tool_without_result", 60.0, 0.95),
        ("claude_api_errors_are_work", 27.0, 0.0),
        ("claude_failed_calls_are_work", 28.8, 0.0),
        ("claude_failed_calls_control", 28.8, 0.0),
    ] {
        let folder = faults().join(path);
        let run = &run("replay", &folder, "--format json").json()["runs"][0];
        let time = |agent: &serde_json::Value, key: &str| agent[key].as_f64().unwrap_or(0.0);
        let sum = |key: &str| run["agents"].as_array().into_iter().flatten().map(|agent| time(agent, key)).sum::<f64>();
        let found = run["time_budget"]["work_s"].as_f64().unwrap_or(0.0);
        assert!((found - work).abs() < 0.05, "{path}: {found} s of work");
        let share = sum("for_person_s") / sum("there_s");
        assert!((share - person).abs() < 0.005, "{path}: {share} for a person");
    }
}

#[test]
fn commands_read_valid_files_and_explain_faulty_ones_from_bug_reports() {
    let folder = faults();
    let p = |file: &str, flags: &str| {
        let fitted = run("fit", &folder.join(file), &format!("--format json {flags}")).json();
        fitted["laws"]["amdahl"]["parameters"]["p"]["estimate"].as_f64().expect("an estimate")
    };
    let clean = p("fit_outlier/clean.csv", "");
    assert!((p("fit_outlier/o.csv", "--robust") / clean - 1.0).abs() < 0.01);
    for file in ["csv_encodings/utf16.csv", "csv_encodings/sepline.csv", "csv_encodings/comment.csv"] {
        assert!((p(file, "") - 0.79).abs() < 0.01, "{file}");
    }
    assert!(p("hyperfine_json_for_fit/h.json", "") > 0.8);
    let refused = run("fit", &folder.join("table_numbers/dot-thousands-time.csv"), "");
    assert!(refused.code == 2 && refused.stderr.contains("--decimal"), "{}", refused.stderr);
    let refused = run("import table", &folder.join("table_numbers/frac.csv"), "");
    assert!(refused.code == 2 && refused.stderr.contains(":3: input_tokens"), "{}", refused.stderr);
    assert_eq!(imported(&folder.join("table_numbers/semi.csv")).4, Some(2150));
    let text = run("import auto", &folder.join("langfuse_one_call_without_tokens"), "").stdout;
    assert!(text.contains("(1 of 2 calls)"), "{text}");
    let report = run("import auto", &folder.join("claude_subagent_file_missing"), "--format json").json();
    Notes::from_json(&report).assert_has("missing-subagent", &["1 subagent ", "60000 tokens", "14 tool calls"]);
    let text = run("analyze", &folder.join("analyze_unrelated_sessions"), "").stdout;
    assert!(text.contains("no speedups: the runs did different work"), "{text}");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn public_recordings_match_counts_of_independent_readers() {
    // Calls, agents, input tokens with the cache, output tokens.
    type Counts = (u64, u64, Option<u64>, Option<u64>);
    let expected: &[(&str, Counts)] = &[
        ("gemini-cli/session-a.json", (31, 1, Some(1_053_589), Some(21_861 + 7_489))),
        ("opencode/session-a.json", (21, 1, Some(2_059_786), Some(71_366))),
        ("copilot-cli/events-a.jsonl", (6, 1, None, Some(2848))),
        // One of its 53 requests failed while streaming.
        ("cline/ui_messages-a.json", (52, 1, Some(6_696_517), Some(51_905))),
        ("pi/session-a.jsonl", (156, 1, Some(41_317_765), Some(104_373))),
        ("swe-agent/a.traj", (13, 1, None, None)),
        ("swe-agent/mini-a.traj.json", (10, 1, None, None)),
        ("adk/session-a.json", (6, 5, None, None)),
        ("codex-rollout/2026/codex-0.144.5.jsonl", (9, 1, Some(418_442), Some(3434))),
        ("otel-genai/copilot-resource-spans.jsonl", (62, 2, Some(6_225_557), Some(24_709))),
        ("otel-genai/agent-framework-console.jsonl", (34, 2, Some(7309), Some(2410))),
    ];
    for (path, expected) in expected {
        let file = data(&format!("samples/{path}"));
        let (_, calls, _, agents, input, output) = imported(&file);
        assert_eq!((calls, agents, input, output), *expected, "{path}");
    }
    // The recorded output of Claude Code is a lower bound where an answer has no reason for its end.
    let file = data("samples/claude-code/2026/subagent.jsonl");
    let (_, calls, _, agents, input, output) = imported(&file);
    assert_eq!((calls, agents, input), (70, 2, Some(3_264_925)));
    assert!(output.is_some_and(|output| (13_026..13_700).contains(&output)), "{output:?}");
}
