//! Inputs of one kind with the settings and commands that were built for another.

use std::fs;

use crate::support::binary::{brooks, sweep_json};
use crate::support::files::{project, root};

#[test]
fn a_tool_step_between_two_calls_is_not_billed_for_the_cache() {
    let workflow = "
workload:
  workflow:
    - { role: plan, time: 1s, input: 100, output: 0 }
    - { role: search, time: 1s }
    - { role: write, time: 1s, input: 100, output: 0 }
prices: { input: 1, cached_input: 0, cache_write: 1, output: 1 }
";
    let sweep = sweep_json(workflow, "-n 1 -r 1 --set tokens.system=5000 --set tokens.cache_lifetime=5m");

    // The first call writes 5,100 tokens. The second finds the system prompt, and writes only its own 100.
    let cost = sweep["rows"][0]["cost.mean"].as_f64().unwrap();
    assert!((cost - 5200e-6).abs() < 1e-9, "{cost}");
}

#[test]
fn a_key_of_the_profile_applies_on_top_of_a_pilot() {
    let answers = fs::read_to_string(root().join("docs/book/examples/answers.csv")).unwrap();
    let folder = project(&[("answers.csv", &answers)]);
    let time = |latency: &str| {
        let line = format!("sweep answers.csv -n 1 -r 2 --set profile=large --set latency={latency} --format json");
        brooks(&line).within(&folder).run().json()["rows"][0]["makespan_s.mean"].as_f64().unwrap()
    };

    assert!((time("10s") / time("5s") - 2.0).abs() < 0.01);
}

#[test]
fn slow_a_dry_run_counts_a_long_range_of_sizes() {
    let plan = brooks("sweep hello -a self_claim -n 1..20000 --dry-run --format json").run().json();

    assert_eq!(plan["points"], 20_000);
}
