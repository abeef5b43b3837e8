//! Calibration of tool-loop profiles, on synthetic logs with known parameters and on real ones.

use brooks::internal::engine::Time;
use brooks::internal::table::timestamp::rfc3339;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};

/// A Claude Code log whose calls take 5 s for 300 output tokens. The first 20,000 tokens of a context are always cached.
#[derive(Default)]
struct Log {
    id: usize,
    lines: Vec<String>,
    clock: f64,
    context: u32,
}

impl Log {
    fn line(&mut self, seconds: f64, message: &Value) {
        self.clock += seconds;
        let uuid = |index: usize| format!("{}-{index}", self.id);
        let line = json!({
            "type": message["role"], "sessionId": format!("s{}", self.id), "uuid": uuid(self.lines.len()),
            "parentUuid": self.lines.len().checked_sub(1).map(uuid), "message": message,
            "timestamp": rfc3339(Time::from_secs(1.8e9 + self.clock)),
        });
        self.lines.push(line.to_string());
    }

    fn prompt(&mut self, after_s: f64) {
        self.line(after_s, &json!({ "role": "user", "content": "x" }));
    }

    fn call(&mut self, context: u32, tool: Option<(&str, f64)>) {
        let id = format!("{}-{}", self.id, self.lines.len());
        let cached = if context < self.context { 20_000 } else { self.context.max(20_000) };
        self.context = context;
        let content = tool.map_or(
            json!({ "type": "text", "text": "x" }),
            |(name, _)| json!({ "type": "tool_use", "id": format!("t{id}"), "name": name, "input": {} }),
        );
        self.line(5.0, &json!({
            "role": "assistant", "id": format!("m{id}"), "model": "m", "content": [content],
            "stop_reason": if tool.is_some() { "tool_use" } else { "end_turn" },
            "usage": { "input_tokens": 0, "output_tokens": 300, "cache_read_input_tokens": cached, "cache_creation_input_tokens": context - cached },
        }));
        if let Some((_, seconds)) = tool {
            self.line(
                seconds,
                &json!({ "role": "user", "content": [{ "type": "tool_result", "tool_use_id": format!("t{id}") }] }),
            );
        }
    }

    /// Adds ten calls, with 10 s of tool time between them.
    fn turn(&mut self, context: u32, growth: u32) {
        (0..10).for_each(|call| self.call(context + call * growth, (call < 9).then_some(("Bash", 10.0))));
    }
}

/// Calibrates on `count` logs; also returns the profile, if one was written.
fn calibrate(count: usize, fill: fn(&mut Log)) -> (Ran, Option<String>) {
    let folder = TempDir::new().expect("a folder");
    for id in 0..count {
        let mut log = Log { id, ..Log::default() };
        log.prompt(id as f64);
        fill(&mut log);
        std::fs::write(folder.path().join(format!("s{id}.jsonl")), log.lines.join("\n")).expect("written");
    }
    let ran = brooks("calibrate . -o p.yaml --format json").within(folder.path()).run();
    (ran, std::fs::read_to_string(folder.path().join("p.yaml")).ok())
}

#[track_caller]
fn assert_learned(json: &Value, expected: &[(&str, f64)]) {
    for (key, value) in expected {
        assert_eq!(json["tool_loop"][key].as_f64(), Some(*value), "{key}: {json}");
    }
}

#[test]
fn calibration_recovers_parameters_from_identical_session_logs() {
    let (ran, profile) = calibrate(5, |log| log.turn(40_000, 1_000));
    let json = ran.json();
    assert_learned(&json, &[("mean_calls", 10.0), ("job_spread", 0.0), ("tool_time", 9.0), ("output", 300.0)]);
    assert_learned(&json, &[("context", 40_000.0), ("growth", 1_000.0), ("first_cached", 0.5), ("cache_miss", 0.0)]);
    assert!(json["pooled"] == false && profile.expect("written").contains("  calls: 10\n"));
}

#[test]
fn calibration_excludes_time_spent_waiting_for_the_user() {
    let (ran, _) = calibrate(5, |log| {
        log.turn(40_000, 1_000);
        log.prompt(3_600.0);
        log.call(50_000, Some(("Edit", 1.0)));
        log.call(51_000, Some(("Edit", 900.0)));
        log.call(52_000, None);
    });
    assert_eq!(ran.json()["self_check"]["figures"]["time_s"]["recorded"], 13.0 * 5.0 + 9.0 * 10.0 + 1.0 + 5.0);
}

#[test]
fn calibration_excludes_hung_calls() {
    let (ran, _) = calibrate(5, |log| {
        log.turn(40_000, 1_000);
        log.prompt(1.0);
        if log.id == 0 {
            log.clock += 8.0 * 3_600.0;
        }
        log.call(50_000, None);
    });
    assert!(ran.stdout.contains("8h 00m in calls or tools that hung"), "{}", ran.stdout);
    assert_eq!(ran.json()["self_check"]["figures"]["time_s"]["recorded"], 11.0 * 5.0 + 9.0 * 10.0);
}

#[test]
fn calibration_infers_compaction_from_a_shrinking_context() {
    let (ran, _) = calibrate(5, |log| {
        log.turn(40_000, 10_000);
        log.prompt(1.0);
        log.turn(30_000, 10_000);
    });
    assert_learned(&ran.json(), &[("compact_at", 130_000.0), ("compact_to", 30_000.0)]);
}

#[test]
fn calibration_fits_the_call_count_of_a_mix_of_short_and_long_logs() {
    let (ran, _) = calibrate(10, |log| {
        log.call(21_000, None);
        for turn in 0..if log.id == 0 { 4 } else { 0 } {
            log.prompt(1.0);
            log.turn(150_000 + turn * 1_000, 100);
        }
    });
    let error = ran.json()["self_check"]["figures"]["calls"]["error"].as_f64().expect("a number");
    assert!(error.abs() < 0.03, "{error}");
}

#[test]
fn calibration_blends_small_samples_with_the_built_in_profile() {
    let [one, four] = [1, 4].map(|count| calibrate(count, |log| log.turn(40_000, 1_000)).0.json());
    assert!(one["pooled"] == true && four["pooled"] == true);
    for (key, recorded) in [("mean_calls", 10.0), ("job_spread", 0.0)] {
        let [one, four] = [&one, &four].map(|json| json["tool_loop"][key].as_f64().expect("a number"));
        assert!(recorded < four && four < one, "{key}: {four} {one}");
    }
}

#[test]
#[ignore = "left to CI: calibrates profiles"]
fn calibration_writes_no_profile_when_its_self_check_fails() {
    // No steady growth explains a context that leaps to the size of the window.
    let (ran, profile) = calibrate(5, |log| {
        log.call(20_000, Some(("Read", 1.0)));
        log.call(160_000, None);
    });
    assert!(ran.exits(1).stderr.contains("input tokens -"));
    assert_eq!(profile, None);
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn slow_the_calibration_self_check_passes_on_real_logs() {
    let teams = crate::data("teams");
    let folder = TempDir::new().expect("a folder");
    for logs in ["cooperbench/solo", "claude_subagents/project-0", "claude_subagents/project-1"] {
        let logs = teams.join(logs).display().to_string();
        let json = brooks(&["calibrate", &logs, "-o", "p.yaml", "--format", "json"]).within(folder.path()).run().json();
        for figure in ["time_s", "calls", "input_tokens", "output_tokens", "cost"] {
            let error = json["self_check"]["figures"][figure]["error"].as_f64();
            assert!(error.is_some_and(|error| error.abs() < 0.1), "{logs} {figure}: {error:?}");
        }
    }
}
