//! The screens of `replay` and `run` for a table of calls, with other teams, limits or prices.

use std::fmt::Write as _;

use crate::support::binary::{Ran, brooks, done};
use crate::support::files::project;
use crate::support::text::flat;

/// Replays a log in which 4 workers make 40 calls of 6 s. Every row has the same `values` in the further `columns`.
fn replay(columns: &str, values: &str, options: &str) -> Ran {
    let mut log = format!("worker,task,started_at,duration_s,{columns}\n");
    for call in 0..40 {
        writeln!(log, "w{},t{call},2026-03-02T10:00:{:02}Z,6,{values}", call % 4, call / 4 * 6).unwrap();
    }
    brooks(&format!("replay calls.csv {options}")).within(project(&[("calls.csv", log.as_str())]).path()).run().exits(0)
}

fn replay_with_tokens(options: &str) -> Ran {
    replay("model,input_tokens,output_tokens", "gpt-4o,1000,200", options)
}

#[test]
fn cost_column_is_read_without_a_mapping() {
    let screen = replay("cost_usd", "0.05", "").stdout;
    assert!(screen.contains("cost $2.00"), "{screen}");
}

#[test]
fn prediction_without_tokens_has_the_stated_cost_and_no_draft() {
    let ran = replay("cost_usd", "0.05", "-n 8");
    assert!(ran.stdout.contains("$2.00") && !ran.stdout.contains("0 tokens"), "{ran:?}");
    assert!(!ran.stderr.contains("draft"), "{ran:?}");
}

#[test]
fn range_starts_no_lower_than_the_rate_limit_allows() {
    // 20 calls pass at once, and the other 20 need a minute.
    for (limit, words) in [("20", "20 calls a minute"), ("tokens=24000", "24,000 tokens a minute")] {
        let screen = flat(&replay_with_tokens(&format!("--columns as=team --rate-limit {limit}")).stdout);
        assert!(screen.contains(words) && screen.contains("may take 1m 00s to"), "{screen}");
    }
}

#[test]
fn other_model_is_said_to_change_only_the_prices() {
    assert!(replay_with_tokens("--model gpt-4o-mini").stderr.contains("only the prices"));
}

#[test]
fn pool_has_a_lane_for_each_worker() {
    for options in ["", "--narrate"] {
        let text = done(&format!("run traces/pool.csv -n 3 {options}"));
        assert!(text.contains("  worker 3  ") && !text.contains("  worker 4  "), "{text}");
    }
}

#[test]
fn offered_setting_saves_what_the_table_of_steps_says() {
    let screen = flat(&done("replay traces/pool.csv -n 8"));
    let setting = "--set roles.worker.time_factor=0.5";
    assert!(screen.contains("37.2 s") && screen.contains("90 % 10.2 s") && screen.contains(setting), "{screen}");
    assert!(done(&format!("replay traces/pool.csv -n 8 {setting}")).contains("27.0 s"));
}

#[test]
fn job_that_fails_under_a_rate_limit_is_offered_the_setting_that_waits() {
    let line = "replay traces/research.steps.jsonl --rate-limit 3";
    let setting = "rate_limits[0].when_limited=wait";
    let screen = done(line);

    assert!(screen.split("\n\n").next().unwrap().contains(setting), "{screen}");
    assert!(done(&format!("{line} --set {setting}")).contains("as recorded"));
}
