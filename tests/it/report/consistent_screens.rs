//! Different commands say the same about one job.

use serde_json::Value;

use crate::support::binary::{brooks, done, run_outside_ci};
use crate::support::files::project;
use crate::support::text::flat;

const CONFLICTS: &str = "\
workload: { amdahl: { tasks: 12, parallel_fraction: 0.9, free: after } }
team:
  profile:
    latency: { task: 'lognormal(mean=15m, cv=0.5)' }
    error_rate: 0.1
    conflict_probability: 0.15
sweep: { agents: 1..8 }
";

/// With one task for each agent, both architectures take the same time.
const TIE: &str = "\
workload: { amdahl: { tasks: 4, parallel_fraction: 1 } }
team: { profile: { latency: 'exponential(mean=30s)' } }
replications: 10
sweep: { agents: [1, 4, 8], architecture: [self_claim, preassigned] }
";

/// Records a scenario, replaces some of its text, and returns the screen and the JSON of the failing check.
fn check_after_edit(scenario: &str, old: &str, new: &str) -> (String, Value) {
    let folder = project(&[("job.yaml", scenario)]);
    run_outside_ci(&folder, "baseline record job.yaml").done();
    std::fs::write(folder.path().join("job.yaml"), scenario.replace(old, new)).unwrap();

    let screen = run_outside_ci(&folder, "check").exits(1).stdout;
    (flat(&screen), run_outside_ci(&folder, "check --format json").json_with_code(1))
}

#[test]
fn check_blames_doubled_conflicts_and_reports_the_lost_speedup() {
    let (screen, json) = check_after_edit(CONFLICTS, "0.15", "0.3");

    assert!(screen.contains("from 2.2x to 1.7x") && !screen.contains("rising"), "{screen}");
    assert!(screen.contains("less time without conflicts"), "{screen}");
    assert!(json["rules"][0]["reason"].as_str().unwrap().ends_with("keeps rising"), "{json}");
}

#[test]
fn check_breaks_a_tie_in_the_order_of_the_sweep() {
    let (screen, json) = check_after_edit(TIE, "tasks: 4", "tasks: 40");

    assert!(screen.contains("went from 4 agents to 8,"), "{screen}");
    assert_eq!(json["scenarios"][0]["best_teams"][0]["before"]["architecture"], "preassigned");
}

#[test]
fn compare_answers_like_a_sweep_if_the_variants_are_conditions() {
    for sizes in ["4", "2,4"] {
        let job = format!("--tasks 20 --latency 20s -n {sizes} -r 20 --set diagnosis.runs=0");
        let compared = done(&format!("compare {job} --between error_rate=0.05,error_rate=0.2"));
        let swept = done(&format!("sweep {job} --error-rate 0.05,0.2"));

        assert_eq!(compared.matches(" * ").count(), swept.matches(" * ").count(), "{compared}");
        if sizes == "4" {
            assert_eq!(compared.lines().next(), swept.lines().next());
        } else {
            assert!(compared.contains("for every error rate"), "{compared}");
        }
    }
}

#[test]
fn compare_still_advises_one_of_two_choices() {
    let text =
        done("compare --tasks 8 -n 4 -r 5 --set diagnosis.runs=0 --between consistency=lock,consistency=optimistic");
    assert!(text.starts_with("Use 4 agents"), "{text}");
}

#[test]
fn diff_counts_calls_as_run_does() {
    let job = "--tasks 60 --latency 5s -n 8 --rate-limit 10 --set retry.retry_after=false --set diagnosis.runs=0";
    let diff = format!("diff {job} -r 3 --between self_claim,preassigned");

    assert!(flat(&done(&format!("run {job}"))).contains("Calls 60."));
    let screen = flat(&done(&diff));
    assert!(screen.contains("llm calls 60.0 60.0"), "{screen}");

    let json = brooks(&format!("{diff} --format json")).run().json();
    assert_eq!(json["further"][0]["means"][0].as_f64(), Some(60.0), "{json}");
}
