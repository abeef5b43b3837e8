//! Groups, draws, histories and slots of handwritten workflows, against closed forms.

use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::simulate;

use crate::support::numbers::assert_near;

fn parse(text: &str) -> Result<ScenarioFile, String> {
    ScenarioFile::parse("design.yaml", text.as_bytes(), &no_files()).map_err(|problems| problems.to_string())
}

/// Returns a scenario with these entries, and with `more` after the list.
fn design(entries: &str, more: &str) -> ScenarioFile {
    parse(&format!("workload:\n  workflow: [{entries}]\n{more}")).unwrap()
}

fn with(file: &ScenarioFile, path: &str, value: &str) -> ScenarioFile {
    file.with(&[(path.to_owned(), value.to_owned())]).unwrap()
}

#[derive(Debug, Default, PartialEq)]
struct Means {
    seconds: f64,
    calls: f64,
    input: f64,
    quality: f64,
}

fn means(file: &ScenarioFile, runs: u32) -> Means {
    let scenario = file.scenario().unwrap();
    let mut means = Means::default();
    for replication in 0..runs {
        let run = simulate(&scenario, replication.into());
        means.seconds += run.makespan.as_secs() / f64::from(runs);
        means.calls += f64::from(run.llm_calls) / f64::from(runs);
        means.input += run.input_tokens as f64 / f64::from(runs);
        means.quality += run.quality / f64::from(runs);
    }
    means
}

#[track_caller]
fn assert_refused(entries: &str, more: &str, expected: &str) {
    let error = parse(&format!("workload:\n  workflow: [{entries}]\n{more}")).err().expect("an error");
    assert!(error.contains(expected), "{error}");
}

const LOOP: &str = "{ repeats: { probability: 0.4, most: 3 }, steps: [
    { role: writer, time: 40s, input: 2000, output: 1000 }, { role: critic, time: 15s, input: 1000, output: 200 }] }";

#[test]
fn routes_without_probability_share_the_remaining_probability() {
    let routes =
        "{ one_of: [{ role: a, time: 10s, probability: 0.5 }, { role: b, time: 20s }, { role: c, time: 40s }] }";
    assert_near(means(&design(routes, ""), 2000).seconds, 5.0 + 5.0 + 10.0, 0.04);
}

#[test]
fn probabilities_of_nested_workflow_steps_multiply() {
    let entries = "{ role: a, time: 1s }, { probability: 0.5, steps: [{ role: b, probability: 0.5, time: 100s }] }";
    assert_near(means(&design(entries, ""), 2000).seconds, 26.0, 0.1);
}

#[test]
fn each_copy_in_a_fan_out_decides_separately_whether_to_run_an_optional_step() {
    let entries = "{ items: 4, steps: [{ role: a, probability: 0.5, time: 16s, output: 1 }] }";
    let found = means(&design(entries, "team: { agents: 4 }"), 1000);
    assert_near(found.calls, 2.0, 0.05);
    assert_near(found.seconds, 15.0, 0.03);
}

#[test]
fn loop_reaching_round_cap_lowers_quality() {
    let file = design(LOOP, "");
    let found = means(&file, 2000);
    assert_near(found.calls, 2.0 * 1.56, 0.03);
    assert_near(found.quality, 1.0 - 0.064, 0.02);

    let fixed = means(&with(&file, "critic.repeats.probability", "1"), 1);
    assert_eq!((fixed.calls, fixed.quality), (6.0, 1.0));
}

#[test]
fn max_rounds_caps_the_innermost_loop_around_a_role() {
    let file = design(LOOP, "");
    assert_eq!(
        means(&with(&file, "roles.writer.max_rounds", "2"), 50),
        means(&with(&file, "critic.repeats.most", "2"), 50)
    );

    let nested = design("{ repeats: 3, steps: [{ role: a, time: 1s, output: 1, repeats: 5 }] }", "");
    assert_near(means(&with(&nested, "roles.a.max_rounds", "2"), 1).calls, 6.0, 0.0);
    assert_refused("{ role: a, time: 1s, output: 1 }", "roles: { a: { max_rounds: 2 } }", "is in no loop");
}

#[test]
fn history_counts_each_output_once_after_a_join() {
    let entries = "{ role: plan, time: 1s, output: 100 },
        { parallel: [{ role: search, time: 1s, returns: 4000 }, { role: fetch, time: 1s, returns: 500 },
                     { role: analyst, time: 1s, output: 30, repeats: 2 }] },
        { role: merge, time: 1s, output: 1 }";
    let input = |history: &str| means(&design(entries, &format!("  history: {history}")), 1).input;
    assert_near(input("all"), 100.0 + 130.0 + (100.0 + 4500.0 + 60.0), 0.0);
    assert_near(input("previous"), 100.0 + 30.0 + (100.0 + 4500.0 + 30.0), 0.0);
    assert_near(input("none"), 0.0, 0.0);
}

#[test]
fn compaction_replaces_the_history() {
    let entries = "{ role: search, time: 1s, returns: 9000 }, { role: summary, time: 1s, output: 200, compacts: true },
        { role: answer, time: 1s, output: 1 }";
    assert_near(means(&design(entries, "  history: all"), 1).input, 9000.0 + 200.0, 0.0);
}

#[test]
fn redundant_workflow_nesting_does_not_change_random_draws() {
    let step = r#"role: work, time: "exponential(mean=5s)", input: 10, output: 5"#;
    let first = r#"{ role: plan, time: "exponential(mean=2s)", output: 7 }"#;
    let flat = design(&format!("{first}, {{ {step}, per: item }}"), "  items: 3");
    let nested = design(&format!("{{ steps: [{first}], probability: 1 }}, {{ {step}, items: 3, repeats: 1 }}"), "");
    assert_eq!(means(&flat, 5), means(&nested, 5));
}

#[test]
fn consecutive_fan_outs_need_few_dependencies() {
    let file = design("{ role: a, time: 1s, items: 300 }, { role: b, time: 1s, items: 300 }", "team: { agents: 300 }");
    assert!(file.scenario().unwrap().graph.edges() <= 900);
    assert_near(means(&file, 1).seconds, 2.0, 0.0);
}

#[test]
fn role_of_a_rare_branch_can_be_changed() {
    let entries = "{ role: a, time: 1s }, { role: rare, probability: 0.0001, time: 1s, output: 5 }";
    let file = design(entries, "roles: { rare: { prices: { output: 9 } } }");
    assert!(file.scenario().unwrap().has_prices());
}

#[test]
fn tool_slots_are_shared_by_all_requests() {
    let entries = "{ role: draft, time: 60s, output: 5 }, { role: approve, time: 180s }";
    let file = design(entries, "  requests: { count: 12 }\ntools: { approve: { slots: 2 } }");
    assert_near(means(&file, 1).seconds, 60.0 + 6.0 * 180.0, 0.0);
    assert_near(means(&with(&file, "approve.slots", "none"), 1).seconds, 240.0, 0.0);
}

#[test]
fn request_holds_a_worker_from_first_step_to_last() {
    let entries = "{ role: plan, time: 10s, output: 5 }, { role: fetch, time: 10s, items: 2 }";
    let file = design(entries, "  requests: { count: 40, slots: 8 }\nteam: { agents: 2 }");
    assert_near(means(&file, 1).seconds, 5.0 * 20.0, 0.0);
}

#[test]
fn slots_are_freed_after_failures_crashes_and_second_attempts() {
    let entries =
        r#"{ parallel: [{ role: call, time: 2s, output: 5 }, { role: approve, time: "exponential(mean=3s)" }] }"#;
    let file =
        design(entries, "  requests: { count: 60, slots: 5 }\ntools: { approve: { slots: 1 } }\nteam: { agents: 2 }");
    let faults = [
        ("api_errors.rate", "0.7"),
        ("team.profile.crash_rate", "0.2"),
        ("team.profile.error_rate", "0.3"),
        ("failure.hedge", "1.2"),
        ("pacing", "rounds"),
        ("rate_limits", "[{ requests_per_minute: 10 }]"),
    ];
    for (path, value) in faults {
        let noisy = with(&file, "team.profile.variation.call", "0.5");
        let run = simulate(&with(&noisy, path, value).scenario().unwrap(), 0);
        assert_eq!(run.ending, brooks::internal::record::Ending::Completed, "{path}");
    }
}

#[test]
fn setting_can_address_a_workflow_step_by_its_role() {
    let file = design(LOOP, "");
    let expected = with(&file, "workload.workflow[0].steps[1].time", "1s");
    for path in ["critic.time", "workflow.critic.time", "workload.workflow.critic.time", "roles.critic.time"] {
        assert_eq!(means(&with(&file, path, "1s"), 3), means(&expected, 3), "{path}");
    }

    let error = file.with(&[("critc.time".to_owned(), "1s".to_owned())]).err().unwrap().to_string();
    assert!(error.contains("did you mean \"critic\""), "{error}");
}

#[test]
fn short_paths_resolve_to_full_paths() {
    let file = design("{ role: a, time: 1s, output: 1, per: item }, { role: b, time: 1s }", "  requests: { count: 2 }");
    assert_eq!(file.full_path("items"), "workload.items");
    assert_eq!(file.full_path("slots"), "servers[0].slots");
    assert_eq!(file.full_path("requests.slots"), "workload.requests.slots");
}

#[test]
fn workflow_parser_rejects_invalid_entries() {
    assert_refused("{ one_of: [{ role: a, time: 1s, probability: 0.3 }] }", "", "add up to 0.3");
    assert_refused("{ steps: [] }", "", "the group is empty");
    assert_refused("{ steps: [{ role: a }] }", "", "steps[0].time: missing");
    assert_refused("{ steps: [{ role: a, time: 1s }], time: 1s }", "", "a group cannot have this key");
    assert_refused("{ steps: [{ role: a, time: 1s, per: item }] }", "", "only in the outer list");
    assert_refused("{ role: a, time: 1s, output: 1, returns: 5 }", "", "is a call, not a tool");
    assert_refused("{ role: a, time: 1s, model: m }", "", "roles.a.model");
}

#[test]
fn oversized_workflows_are_rejected_before_expansion() {
    let nested = |depth: usize, keys: &str| {
        (0..depth).fold("{ role: a, time: 1s }".to_owned(), |inner, _| format!("{{ {keys} steps: [{inner}] }}"))
    };
    design(&nested(12, ""), "");
    assert_refused(&nested(13, ""), "", "more than 12 deep");
    assert_refused(&nested(12, "items: 100000,"), "", "at most 100000");

    let rare = "{ items: 90000, steps: [{ role: a, time: 1s, probability: 0 }] }";
    assert_refused(rare, "  requests: { count: 1000 }", "at most 500000");
}
