//! `brooks diff`, and questions that compare settings instead of architectures.

use serde_json::Value;

use crate::support::binary::brooks;

#[test]
fn diff_splits_time_difference_into_causes() {
    let ran = brooks("diff conflicts --between consistency=lock,consistency=optimistic --reps 50").run();
    assert!(ran.stdout.starts_with("consistency=optimistic takes "), "{}", ran.stdout);
    assert!(
        ran.stdout.contains("extra time goes to errors or conflicts") && !ran.stdout.contains("rework"),
        "{}",
        ran.stdout
    );
    let json = brooks("diff conflicts --between agents=2,agents=8 --reps 50 --format json").run();
    let json: Value = serde_json::from_str(&json.stdout).expect("JSON");
    let estimate = |of: &Value| of["difference"]["mean"].as_f64().expect("a number");
    let sum: f64 = json["uses"].as_array().expect("a list").iter().map(estimate).sum();
    assert!((sum - estimate(&json["makespan_s"])).abs() < 1e-6, "{json:#}");
}

/// Three tasks of 10, 20 and 30 s write one file. Locks take 60 s and retries 90 s, but 30 s without conflicts.
const ONE_FILE: &str = "
workload:
  tasks:
    - { id: a, size: 100 tokens, writes: [x] }
    - { id: b, size: 200 tokens, writes: [x] }
    - { id: c, size: 300 tokens, writes: [x] }
team: { agents: 3, profile: { latency: { ttft: 0s, tokens_per_second: 10 } } }
architecture: self_claim
";

#[test]
fn diff_says_if_removing_a_cause_reverses_the_order() {
    let line = "diff - -r 2 --between consistency=lock,consistency=optimistic";
    let text = brooks(line).stdin(ONE_FILE.as_bytes()).run().done();
    assert!(text.contains("cause is conflicts. The difference would be reversed"), "{text}");
}

#[test]
fn remedies_keep_guarantees_and_listed_members() {
    let write_skew = "
workload: { tasks: [{ id: a, reads: [x, y], writes: [x] }, { id: b, reads: [x, y], writes: [y] }] }
team: { agents: 2, profile: { latency: 10s } }
consistency: optimistic";
    let commit = "
workload: { tasks: [{ id: a }, { id: b }] }
team: { agents: 3, profile: { latency: 10s } }
network: { delay: 1s }
architecture: { atomic_commit: { failing: 3 } }";
    let slow_member = "
workload: { amdahl: { tasks: 12, parallel_fraction: 1 } }
team: { members: [{ count: 3, profile: { latency: 10s } }, { profile: { latency: 30s } }] }
pacing: rounds";

    for (line, scenario, refused) in [
        ("run -", write_skew, "--set consistency="),
        ("run -", commit, "--set architecture="),
        ("diff - -r 20 --between pacing=async,pacing=rounds", slow_member, "--set team.agents=2"),
    ] {
        let text = brooks(line).stdin(scenario.as_bytes()).run().done();
        assert!(!text.contains(refused), "{text}");
    }
}

#[test]
fn between_flag_accepts_an_architecture_with_parameters() {
    let [bare, named] = ["", "architecture="].map(|prefix| {
        let between = format!("{prefix}{{preassigned: {{deal: round_robin}}}},self_claim");
        brooks(&["diff", "hello", "-r", "2", "--format", "csv", "--between", &between]).run().done()
    });
    assert_eq!(bare, named);

    brooks("diff lead-bottleneck --between self_claim,lead_dynamic").run().fails(2, "per_call: all");
}

#[test]
fn diff_compares_recorded_runs() {
    let ran = brooks("diff traces/self-claim.steps.jsonl traces/preassigned.steps.jsonl").run();
    assert!(ran.stdout.contains("= time"), "{}", ran.stdout);
}

#[test]
fn diff_reports_bad_arguments_and_identical_scenarios() {
    brooks("diff hello").run().fails(2, "expected two runs or scenarios, or one scenario with --between A,B");
    brooks("diff hello --between agents=2").run().fails(2, "expected two settings or architectures");
    brooks("diff hello --between nonsense=1,agents=2").run().fails(2, "nonsense");
    brooks("diff hello hello --set limits.time=1s").run().fails(4, "no completed runs to compare");
    let same = brooks("diff hello hello").run();
    assert!(same.stdout.starts_with("hello and hello take the same time in every run"), "{}", same.stdout);
}

#[test]
fn between_flag_accepts_settings_in_place_of_architectures() {
    let ran = brooks("compare conflicts --between consistency=lock,consistency=optimistic --reps 50").run();
    assert!(ran.stdout.starts_with("Use 4 agents with consistency=lock"), "{}", ran.stdout);
    let ran = brooks("optimal conflicts --max-agents 3 --between consistency=lock,consistency=optimistic").run();
    assert!(ran.stdout.contains("consistency=lock"), "{}", ran.stdout);
    let lease = "consistency={ lease: { length: 5m, renew: true } }";
    let between = format!("consistency=optimistic,{lease}");
    let along = "team.profile.conflict_probability=0..0.5";
    let ran = brooks(&["sweep", "conflicts", "--find", "crossover", "--between", &between, "--along", along]).run();
    assert!(ran.stdout.contains("consistency=optimistic"), "{}\n{}", ran.stdout, ran.stderr);
}

#[test]
fn lesson_command_prints_whole_lesson_when_not_interactive() {
    let list = brooks("lesson").run();
    assert!(list.stdout.contains("stragglers"), "{}", list.stdout);
    let lesson = brooks("lesson stragglers").run();
    assert!(lesson.stdout.starts_with("# Stragglers and barriers"), "{}", lesson.stdout);
    assert!(lesson.stdout.contains("\nAnswer: (c). Every round"), "{}", lesson.stdout);
    brooks("lesson nonsense").run().fails(2, "unknown lesson; expected one of first-run");
}
