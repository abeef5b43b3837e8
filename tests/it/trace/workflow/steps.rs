//! The answer for a chain: where its time and money go.

use serde_json::json;

use super::{Spans, flat};
use crate::support::json::assert_near;

/// Returns a call of 2 s, a tool of 20 s, and a call of 2 s with this input.
fn reader(input: u64) -> Spans {
    let mut spans = Spans::new(24_000);
    spans.call(1, "agent", (0, 2000), 317)["gen_ai.request.model"] = "gpt-4.1".into();
    spans.tool("read_file", (2000, 22_000));
    spans.call(1, "agent", (22_000, 24_000), input)["gen_ai.request.model"] = "gpt-4.1".into();
    spans
}

#[test]
fn sweep_report_names_longest_step_of_a_chain() {
    let text = flat(&reader(683).sweep("").done());
    assert!(
        text.contains("The longest step is the tool read_file, with 83 % of the time; halving it saves 42 %."),
        "{text}"
    );
    assert!(text.contains("read_file tool 1 20.0 s 83 % 10.0 s"), "{text}");
    assert!(text.contains("agent model 2 4.0 s 17 % 2.0 s 1.2 k $0.0036"), "{text}");
    assert!(text.matches("24.0 s").count() <= 3 && !text.contains("input grows"), "{text}");

    let asked = flat(&reader(683).sweep("-n 1..8").done());
    assert!((1..=8).all(|size| asked.contains(&format!(" {size} 24.0 s"))), "{asked}");
    assert!(asked.contains("read_file tool 1 20.0 s 83 % 10.0 s"), "{asked}");

    let cause = &reader(683).sweep("--format json").json()["causes"][0];
    assert_eq!(
        [&cause["cause"], &cause["tool"], &cause["time_saved"]],
        [&json!("tool"), &json!("read_file"), &json!(0.4167)]
    );
}

#[test]
fn sweep_reports_a_sudden_increase_in_prompt_size() {
    let jump = &reader(125_007).sweep("--format json").json()["prompt_jump"];
    assert_eq!(jump["after"], json!(["read_file"]));
    assert_eq!([&jump["from_tokens"], &jump["to_tokens"]], [317, 125_007]);
    // 124,690 added tokens at $2 a million, of $0.2522.
    assert_near(&jump["share"], 0.99, 0.005);

    let text = flat(&reader(125_007).sweep("").done());
    assert!(
        ["After read_file", "input grows", "317 to 125,007", "99 %"].iter().all(|part| text.contains(part)),
        "{text}"
    );
}

#[test]
fn sweep_attributes_untraced_time_to_the_enclosing_span() {
    let mut spans = Spans::new(10_000);
    let indexer = spans.agent(1, "indexer", (0, 9000));
    spans.call(indexer, "indexer", (7000, 8000), 300);
    spans.call(1, "writer", (9000, 10_000), 300);
    let cause = &spans.sweep("--format json").json()["causes"][0];
    assert_eq!([&cause["untraced"], &cause["time_saved"]], [&json!("indexer"), &json!(0.4)]);
}

#[test]
fn step_table_condenses_many_steps_without_losing_time() {
    let mut spans = Spans::new(80_000);
    for turn in 0..40 {
        spans.call(1, "agent", (2000 * turn, 2000 * turn + 1000), 300 * (turn + 1));
        spans.tool(&format!("<b>tool{turn}"), (2000 * turn + 1000, 2000 * (turn + 1)));
    }
    let text = spans.sweep("").done();
    assert!(text.contains("(the rest)") && !text.contains("<b>"), "{text}");
    let steps = spans.sweep("--format json").json()["steps"].take();
    let seconds: Option<f64> = steps.as_array().unwrap().iter().map(|step| step["time_s"].as_f64()).sum();
    assert_eq!(seconds, Some(80.0));
}
