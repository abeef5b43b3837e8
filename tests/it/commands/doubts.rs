//! What the model leaves out is said beside the advice, by every command and in every format.

use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::json::{assert_shows, doubt, note, text_of};

const JOB: &str = "workload: { amdahl: { tasks: 6, parallel_fraction: 1 } }\ndiagnosis: { runs: 0 }\nreplications: 4\n";
const TEAM: &str = "team: { agents: 4, profile: { latency: 10s, error_rate: 0.3, detection: 0 } }\n";

fn ask(line: &str, scenario: &str) -> Ran {
    brooks(line).stdin(format!("{JOB}{scenario}").as_bytes()).run()
}

fn kinds(line: &str, scenario: &str) -> Vec<Value> {
    let answer = ask(&format!("{line} --format json"), scenario).json();
    answer["doubts"].as_array().expect("a list").iter().map(|doubt| doubt["kind"].clone()).collect()
}

#[test]
fn slow_prints_the_assumption_of_independent_reviewers_in_every_format() {
    let panel = format!("{TEAM}verification: {{ by: panel }}");
    for command in ["run -", "sweep - -n 4,5", "compare - -a self_claim", "optimal - -n 4 -a self_claim"] {
        for format in ["table", "markdown", "json"] {
            let text = ask(&format!("{command} --format {format}"), &panel).done();
            assert!(text.contains("Assumed: independent reviewers"), "{command}, {format}: {text}");
        }
        let notes = ask(&format!("{command} --format csv"), &panel).exits(0).stderr;
        assert_eq!(notes.matches("independent reviewers").count(), 1, "{command}: {notes}");
    }
}

#[test]
fn no_independence_caveat_for_single_reviewer_or_stated_correlation() {
    for verification in
        ["by: peer", "by: panel, members: 1", "by: panel, correlation: 0", "by: panel, correlation: 0.5"]
    {
        assert!(
            kinds("sweep - -n 4", &format!("{TEAM}verification: {{ {verification} }}")).is_empty(),
            "{verification}"
        );
    }
    let idle = ask("run - --format json", &format!("{TEAM}verification: {{ by: peer, correlation: 0.5 }}")).json();
    assert_eq!(note(&idle, "verification.correlation")["code"], "no-effect");
}

#[test]
fn run_warns_of_unmodelled_errors_only_if_the_lead_is_weaker_than_its_workers() {
    let team = |lead: f64, workers: f64| {
        format!(
            "architecture: planner_worker_judge\nteam: {{ members: [{{ profile: {{ name: boss, error_rate: {lead} }} }}, \
             {{ count: 2, profile: {{ name: hand, error_rate: {workers} }} }}] }}"
        )
    };
    let document = ask("run - --format json", &team(0.4, 0.1)).json();
    let weak_lead = doubt(&document, "lead_errors");
    assert!(text_of(weak_lead).contains("boss"), "{weak_lead}");
    assert_shows(&ask("run -", &team(0.4, 0.1)).done(), weak_lead);

    assert_eq!(kinds("run -", &team(0.1, 0.4)), [] as [serde_json::Value; 0]);
}

#[test]
fn sweep_warns_about_plan_quality_only_when_comparing_architectures_of_fallible_agents() {
    let line = "sweep - -n 4 -a self_claim,lead_assigned";
    assert_eq!(kinds(line, TEAM), ["plan_quality"]);
    assert_eq!(kinds(line, "team: { profile: { latency: 10s } }"), [] as [serde_json::Value; 0]);
    assert_eq!(kinds("sweep - -n 2,4", TEAM), [] as [serde_json::Value; 0]);
}

#[test]
fn sweep_warns_that_votes_are_assumed_independent_unless_correlation_is_set() {
    let vote = format!("{TEAM}agreement: {{ of: 3 }}\n");
    assert_eq!(kinds("sweep - -n 4", &vote), ["independent_votes"]);
    assert_eq!(kinds("sweep - -n 4", &format!("{vote}error_correlation: 0")), [] as [serde_json::Value; 0]);
}
