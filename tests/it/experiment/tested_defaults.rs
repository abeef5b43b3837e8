//! The defaults that matter for some jobs only, and the teams on which they are tried.

use serde_json::{Value, json};

use crate::support::binary::{brooks, sweep_json};
use crate::support::files::project;

fn assumed(flags: &str) -> Value {
    brooks(&format!("sweep {flags} --format json")).run().json()["assumed"].take()
}

fn entry<'a>(assumed: &'a Value, key: &str) -> Option<&'a Value> {
    assumed.as_array().unwrap().iter().find(|entry| entry["key"] == key)
}

#[test]
fn equal_task_times_are_named_where_a_spread_would_slow_the_team() {
    let spread = |flags: &str| entry(&assumed(flags), "team.profile.latency.cv").cloned();

    let named = spread("--tasks 16 --latency 20s -n 1,16 -r 10").expect("the slowest of 16 tasks decides");
    assert_eq!(named["set"], json!(["team.profile.latency.cv=0.5"]));
    assert!(spread("--tasks 16 --latency 20s -n 1 -r 10").is_none());
    assert!(spread("--tasks 16 --latency exponential(mean=20s) -n 1,16 -r 10").is_none());
    assert!(spread("--tasks 16 --latency 20s --set latency.cv=0 -n 1,16 -r 10").is_none());
}

#[test]
fn uncached_prompts_are_named_only_if_a_cache_would_save_money() {
    let job = "--tasks 20 --latency 20s -n 1,2 -r 2 --set tokens.system=20000";
    let key = "team.profile.tokens.cache_lifetime";

    assert!(entry(&assumed(&format!("{job} --set prices.model=gpt-5.2")), key).is_some());
    assert!(entry(&assumed(job), key).is_none());
}

#[test]
fn free_memory_of_outputs_is_named_with_the_cost_of_stateless_calls() {
    let chain = "
workload: { chain: { tasks: 5, size: 4000 tokens } }
team: { profile: { latency: 10s, tokens: { system: 500 } } }
prices: { input: 10, output: 10 }
";
    let answer = sweep_json(chain, "-r 2");

    // Five prompts and outputs, and the four outputs that later tasks read.
    let memory = entry(&answer["assumed"], "team.profile.tokens.history_limit").expect("it moves the cost");
    assert!((memory["effects"][0]["after"].as_f64().unwrap() - 0.385).abs() < 1e-9, "{memory}");
}

#[test]
fn default_that_only_holds_back_a_smaller_team_is_named() {
    // The reviewers keep up with two agents that go on working, but need four that wait for them.
    let review = "
workload: { tasks: 24 }
team: { profile: { latency: 3m } }
resources: { review: { capacity: 2, service: 4m } }
sweep: { agents: [1, 2, 4, 8] }
";
    assert!(entry(&sweep_json(review, "-r 2")["assumed"], "resources.review.blocks").is_some());
}

#[test]
fn setting_of_a_resource_is_offered_only_if_every_architecture_has_it() {
    let plan = "\
- [ ] t0: Build part 0 in `src/f2.rs` (time: 4m)
- [ ] t1: Build part 1 in `src/f5.rs` (time: 11m)
- [ ] t2: Build part 2 in `src/f5.rs` (time: 20m)
- [ ] t3: Build part 3 in `src/f2.rs` (after: t2) (time: 11m)
- [ ] t4: Build part 4 in `src/f5.rs` (after: t3) (time: 18m)
- [ ] t5: Build part 5 in `src/f1.rs` (after: t1) (time: 16m)
- [ ] t6: Build part 6 in `src/f2.rs` (after: t1) (time: 20m)
";
    let folder = project(&[("plan.md", plan)]);
    let screen = |flags: &str| brooks(&format!("sweep plan.md -n 1,2 -r 10 {flags}")).within(&folder).run().done();
    let setting = "--set resources.merging.blocks=nobody";
    assert!(screen("-a worktrees").contains(setting));

    let with_rivals = screen("");
    assert!(with_rivals.contains("wait idle for the resource") && !with_rivals.contains(setting), "{with_rivals}");
}

#[test]
fn text_on_detection_names_the_faults_of_the_job() {
    for (faults, text) in [
        ("--error-rate 0.3", "agents notice every error"),
        ("--conflict-probability 0.2", "agents notice every conflict"),
        ("--error-rate 0.3 --conflict-probability 0.2", "agents notice every error and conflict"),
    ] {
        let assumed = assumed(&format!("--tasks 16 -n 1,8 -r 10 {faults}"));
        assert_eq!(entry(&assumed, "team.profile.detection").expect(faults)["text"], text);
    }
}

#[test]
fn key_is_that_of_the_team_and_the_settings_cover_all_profiles() {
    let job = "
workload: { tasks: 12 }
architecture: lead_dynamic
team: { agents: 4, profile: { latency: 20s }, members: [{ role: lead, profile: { latency: 20s } }] }
";
    let answer = sweep_json(job, "-r 2");

    let idle = entry(&answer["assumed"], "team.profile.latency.idle").expect("the lead is slow");
    assert_eq!(idle["set"], json!(["team.members[0].profile.latency.idle=2s", "team.profile.latency.idle=2s"]));
}
