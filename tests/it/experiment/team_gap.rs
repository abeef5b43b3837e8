//! The gap between two teams, divided into the part with one agent and the part that the team adds.

use serde_json::Value;

use crate::support::binary::brooks;

/// A call takes 6 s, and 4 s for each task. An agent does all its own tasks in one call, but claims only one.
const JOB: &str = "
workload: { amdahl: { tasks: 12, parallel_fraction: 1, size: 400 tokens } }
team:
  agents: 4
  profile:
    latency: { ttft: 6s, tokens_per_second: 100 }
    batching: { tasks: all, unowned: 1 }
architecture: { self_claim: { claims: at_commit } }
";

const ASSIGNED_ALONE: f64 = 6.0 + 12.0 * 4.0;
const ASSIGNED_TEAM: f64 = 6.0 + 3.0 * 4.0;
/// A team with late claims takes as long, because all its agents pick the same task.
const CLAIMING_ALONE: f64 = 12.0 * (6.0 + 4.0);
const EARLY_CLAIMING_TEAM: f64 = CLAIMING_ALONE / 4.0;

fn gap(options: &str) -> Value {
    brooks(&format!("diff - -r 3 --format json {options}")).stdin(JOB.as_bytes()).run().json()["gap"].take()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, tolerance: f64) {
    let number = value.as_f64().expect("a number");
    assert!((number - expected).abs() <= tolerance, "{number} is not {expected}");
}

#[test]
fn parts_and_causes_match_the_closed_form() {
    let alone = CLAIMING_ALONE / ASSIGNED_ALONE;
    for (between, slower) in [("preassigned,self_claim", 1), ("self_claim,preassigned", 0)] {
        let gap = gap(&format!("--between {between}"));
        assert_eq!(gap["slower"], slower, "{gap:#}");
        assert_near(&gap["factor"], CLAIMING_ALONE / ASSIGNED_TEAM, 1e-6);

        assert_near(&gap["alone"]["factor"], alone, 1e-6);
        assert_near(&gap["alone"]["calls"][0], 12.0, 1e-6);
        assert_near(&gap["alone"]["calls"][1], 1.0, 1e-6);
        let batching = &gap["alone"]["causes"][0];
        assert!(batching["cause"] == "batching" && batching["helps_faster"] == true, "{gap:#}");
        assert_near(&batching["factor_without"], 1.0, 1e-6);

        assert_near(&gap["added"]["factor"], ASSIGNED_ALONE / ASSIGNED_TEAM, 1e-6);
        let claims = &gap["added"]["causes"][0];
        assert!(claims["cause"] == "late_claims" && claims["helps_faster"] == false, "{gap:#}");
        assert_near(&claims["factor_without"], EARLY_CLAIMING_TEAM / ASSIGNED_TEAM / alone, 1e-6);
    }
}

#[test]
fn only_the_part_with_one_agent_is_left_after_the_remedy() {
    let gap = gap("--between architecture=preassigned,architecture.self_claim.claims=at_decision");

    assert_near(&gap["factor"], EARLY_CLAIMING_TEAM / ASSIGNED_TEAM, 1e-6);
    assert_eq!(gap["alone"]["causes"][0]["cause"], "batching");
    assert_eq!(gap["added"]["causes"], serde_json::json!([]));
}

#[test]
fn lone_agents_have_no_added_part() {
    let gap = gap("--between preassigned,self_claim -n 1");

    assert_near(&gap["alone"]["factor"], CLAIMING_ALONE / ASSIGNED_ALONE, 1e-6);
    assert_eq!(gap["alone"]["causes"][0]["cause"], "batching");
    assert!(gap["added"].is_null(), "{gap:#}");
}

#[test]
fn diff_divides_nothing_if_lone_agents_take_equally_long() {
    assert!(gap("--between preassigned,self_claim --set team.profile.batching.tasks=1").is_null());
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn slow_reruns_put_the_papers_gap_with_one_agent_down_to_tasks_per_call() {
    let document = brooks("sweep paper --set team.profile=claude-sonnet-4.6 -r 50 --format json").run().json();
    let gap = &document["team_gaps"][0];

    assert_eq!(gap["alone_causes"][0]["cause"], "batching", "{gap:#}");
    assert_near(&gap["alone"]["simulated"], 3.3, 0.8);
}

/// The expected ratios are geometric means of the paper's recordings over the parallel fractions.
#[test]
fn paper_sweep_reports_the_recorded_ratios_with_one_and_four_agents() {
    let document = brooks("sweep paper -r 2 --set diagnosis.runs=0 --format json").run().json();

    for (model, (alone, team)) in [(3.3, 8.1), (2.6, 3.7), (1.7, 2.1)].into_iter().enumerate() {
        let gap = &document["team_gaps"][model];
        assert_near(&gap["alone"]["recorded"], alone, 0.05);
        assert_near(&gap["team"]["recorded"], team, 0.05);
        assert_near(&gap["added"]["recorded"], team / alone, 0.06);
    }
}
