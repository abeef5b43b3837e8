//! `check` after edits to what it demands: assertions, tolerances, and values that the recorded options override.

use std::fs;

use tempfile::TempDir;

use super::check_edited_sweeps::{recorded, write};
use crate::support::binary::run_outside_ci as run;

pub(super) const JOB: &str = "\
name: job
workload: { tasks: 16 }
team: { profile: { latency: 30s } }
architecture: self_claim
replications: 10
sweep: { agents: [1, 2, 4, 8] }
";
const SPEEDUP: &str = "assert: [{ speedup: { agents: 8, at_least: 6 } }]\n";
/// Limits the speedup to 4.
const FOUR_SLOTS: &str = "resources: { slots: { capacity: 4 } }\n";

pub(super) fn recorded_with(scenario: &str, options: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    write(&folder, scenario);
    run(&folder, format!("baseline record job.yaml -t 1 {options}").trim_end()).done();
    folder
}

/// Checks an edited scenario, and returns the output.
fn check(folder: &TempDir, scenario: &str, code: i32) -> String {
    write(folder, scenario);
    run(folder, "check -t 1").exits(code).stdout
}

fn headline(output: &str) -> &str {
    output.lines().next().unwrap()
}

#[test]
fn assertions_are_tested_at_points_that_the_baseline_lacks() {
    for (options, assertion) in [
        ("-n 1,4", SPEEDUP),
        ("--set sweep.agents=[1,4]", SPEEDUP),
        ("--set agents=4", SPEEDUP),
        ("--set assert=[] -n 1,4", SPEEDUP),
        ("--set resources.slots.capacity=99", SPEEDUP),
        ("-n 1,4 -a preassigned", "assert: [{ speedup: { agents: 8, architecture: self_claim, at_least: 6 } }]\n"),
        ("-n 1,4", "assert: [{ speedup: { agents: 16, at_least: 6 } }]\n"),
        ("-n 1,4", "assert: [{ peak_agents: { between: [8, 8] } }, { makespan: { agents: 8, at_most: 70s } }]\n"),
    ] {
        let before = format!("{JOB}{assertion}");
        let folder = recorded_with(&before, options);
        assert!(headline(&check(&folder, &before, 0)).contains("hold"), "{options}");
        let output = check(&folder, &format!("{before}{FOUR_SLOTS}"), 1);
        assert!(headline(&output).contains("violated"), "{options}: {output}");
    }
}

#[test]
fn assertion_without_team_size_applies_to_recorded_and_current_sizes() {
    let folder = recorded_with(JOB, "-n 4,16");
    for (bound, place) in [("at_most: 5m", "at 1 agent"), ("at_least: 45s", "at 16 agents")] {
        let output = check(&folder, &format!("{JOB}assert: [{{ makespan: {{ {bound} }} }}]"), 1);
        assert!(output.contains(place), "{output}");
    }
}

#[test]
fn check_evaluates_assertions_with_the_recorded_overrides() {
    let scenario = format!("{JOB}assert: [{{ makespan: {{ agents: 8, at_most: 30s }} }}]");
    check(&recorded_with(&scenario, "-n 1,4 --set latency=10s"), &scenario, 0);
}

#[test]
fn assertion_that_no_point_can_test_is_an_error() {
    let folder = recorded_with(JOB, "-n 1,4");
    write(&folder, &format!("{JOB}assert: [{{ cost: {{ at_most: 1 }} }}]"));
    run(&folder, "check").fails(2, "has no prices");
}

#[test]
fn check_headline_mentions_an_edit_that_a_recorded_override_hides() {
    for (options, from, to, expected) in [
        (
            "-n 1,8 -a self_claim",
            "self_claim",
            "lead_dynamic",
            "self_claim -> lead_dynamic (overridden by the recorded -a)",
        ),
        ("-n 1,8", "4, 8]", "4]", "sweep.agents [1, 2, 4, 8] -> [1, 2, 4] (overridden by the recorded -n)"),
        ("--set latency=30s", "30s", "60s", "team.profile.latency 30s -> 60s (overridden by the recorded --set)"),
        ("--set team.profile=quick", "30s", "60s", "team.profile.latency 30s -> 60s"),
    ] {
        let folder = recorded_with(JOB, options);
        assert!(!check(&folder, JOB, 0).contains("overridden"), "{options}");
        let output = check(&folder, &JOB.replace(from, to), 0);
        assert!(headline(&output).contains(expected), "{output}");
        run(&folder, "check --refuse-changes").fails(2, " -> ");
    }
}

#[test]
fn simulated_or_equivalent_edits_are_not_reported_as_overridden() {
    let folder = recorded_with(JOB, "-n 1,8 -a self_claim --set error_rate=0");
    assert!(!check(&folder, &JOB.replace("30s", "0.5m"), 0).contains("overridden"));
    assert!(!check(&folder, &JOB.replace("30s", "40s"), 1).contains("overridden"));
}

#[test]
fn overridden_edit_of_a_profile_file_is_reported() {
    let folder = TempDir::new().unwrap();
    let scenario = JOB.replace("{ latency: 30s }", "agent.yaml");
    let write_profile = |text: &str| fs::write(folder.path().join("agent.yaml"), text).unwrap();
    write(&folder, &scenario);
    write_profile("latency: 30s");
    run(&folder, "baseline record job.yaml --set team.profile.latency=30s").done();

    write_profile("latency: 60s");
    let output = check(&folder, &scenario, 0);
    assert!(headline(&output).contains("team.profile.latency 30s -> 60s (overridden"), "{output}");
}

#[test]
fn check_reports_overridden_profile_edit_alongside_other_edits() {
    let scenario = JOB.replace("{ latency: 30s }", "agent.yaml");
    for options in ["--set team.profile.error_rate=0", "--set team.profile=quick"] {
        let folder = TempDir::new().unwrap();
        let write_file = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
        write(&folder, &scenario);
        write_file("agent.yaml", "base: common.yaml\nlatency: 30s");
        write_file("common.yaml", "error_rate: 0.05");
        run(&folder, &format!("baseline record job.yaml -t 1 {options}")).done();

        write_file("agent.yaml", "base: common.yaml\nlatency: 30.1s");
        write_file("common.yaml", "error_rate: 0.4");
        let output = check(&folder, &format!("{scenario}resources: {{ slots: {{ capacity: 99 }} }}"), 0);
        assert!(headline(&output).contains("not compared: team.profile.error_rate 0.05 -> 0.4"), "{output}");
        assert!(output.contains("team.profile.latency 30s -> 30.1s"), "{output}");
    }
}

#[test]
fn a_team_size_derived_from_a_plan_is_not_reported_as_overridden() {
    let folder = TempDir::new().unwrap();
    let plan = "- [ ] a: One\n- [ ] b: Two (after: a)\n- [ ] c: Three (after: a)\n- [ ] d: Four (after: a)\n";
    fs::write(folder.path().join("plan.md"), plan).unwrap();
    run(&folder, "baseline record plan.md -n 1,2 -a worktrees -r 10 -t 1").done();

    fs::write(folder.path().join("plan.md"), plan.replace("Four (after: a)", "Four (after: b, c)")).unwrap();
    let output = run(&folder, "check -t 1 --max-reps 10").stdout;
    assert!(output.contains("depends_on") && !output.contains("overridden"), "{output}");
}

#[test]
fn check_hint_to_rerecord_includes_the_original_options() {
    let folder = recorded_with(JOB, "-n 1,4 -r 12 --seed 7");
    write(&folder, &JOB.replace("30s", "40s"));
    run(&folder, "check --refuse-changes").fails(2, "baseline record job.yaml -n 1,4 --reps 12 --seed 7");

    let path = folder.path().join("baselines/job.json");
    let conflict = fs::read_to_string(&path).unwrap().replace("\"hash\": {", "<<<<<<< HEAD\n\"hash\": {");
    fs::write(&path, conflict).unwrap();
    run(&folder, "check").fails(2, "baseline record job.yaml -n 1,4 --reps 12");
}

#[test]
fn a_check_that_passes_only_with_the_tolerance_flag_prints_a_github_warning() {
    let folder = recorded(JOB);
    write(&folder, &JOB.replace("30s", "36s"));
    let output = run(&folder, "check -t 1 --github --tolerance 50%").done();
    assert!(output.lines().any(|line| line.starts_with("::warning") && line.contains("wider tolerance")), "{output}");
}

#[test]
fn refuse_changes_flag_rejects_a_removed_tolerance_but_allows_an_added_one() {
    let plain = format!("{JOB}prices: {{ input: 3, output: 15 }}\n");
    let watched = format!("{plain}check: {{ tolerance: {{ input_tokens: 0.1 }} }}");

    let folder = recorded(&watched);
    write(&folder, &plain);
    run(&folder, "check --refuse-changes").fails(2, "check.tolerance.input_tokens");

    let folder = recorded(&plain);
    write(&folder, &watched);
    assert!(!run(&folder, "check --refuse-changes").stderr.contains("changed since this baseline"));
}

#[test]
fn headline_mentions_a_widened_tolerance_only_if_the_check_passes_because_of_it() {
    let folder = recorded(JOB);
    let wide = format!("{JOB}check: {{ tolerance: {{ makespan_s: 0.5 }} }}");

    let output = check(&folder, &wide.replace("30s", "30.3s"), 0);
    assert!(output.contains("check.tolerance.makespan_s (default) -> 50 %"), "{output}");
    assert!(!headline(&output).contains("tolerance"), "{output}");
    run(&folder, "check --refuse-changes").exits(2);

    let output = check(&folder, &wide.replace("30s", "36s"), 0);
    assert!(headline(&output).ends_with("than the recorded one: makespan_s 2 % -> 50 %"), "{output}");
    assert!(run(&folder, "check --github").done().contains("::warning file=job.yaml"));

    let folder = recorded(&wide);
    assert!(!check(&folder, &wide.replace("30s", "36s"), 0).contains("wider"));
}

#[test]
fn headline_mentions_that_the_tolerance_for_llm_calls_was_removed() {
    let folder = recorded(&format!("{JOB}check: {{ tolerance: {{ llm_calls: 0.01 }} }}"));
    let output = check(&folder, &JOB.replace("30s", "30.3s"), 0);
    assert!(headline(&output).contains("not compared: calls"), "{output}");
}

#[test]
fn headline_mentions_a_removed_assertion_only_if_it_is_violated() {
    let folder = recorded_with(&format!("{JOB}{SPEEDUP}"), "-n 1,4");
    for (assertion, change) in [
        (String::new(), "removed the assertion"),
        (SPEEDUP.replace('6', "3"), "weakened the assertion"),
        ("assert: [{ speedup: { agents: 4, at_least: 3 } }]\n".to_owned(), "removed the assertion"),
    ] {
        let output = check(&folder, &format!("{JOB}{assertion}"), 0);
        assert!(output.contains(change) && !headline(&output).contains(change), "{output}");
        let output = check(&folder, &format!("{JOB}{assertion}{FOUR_SLOTS}"), 0);
        assert!(headline(&output).contains(change) && headline(&output).contains("violated: 4.00"), "{output}");
    }

    let output = check(&folder, &format!("{JOB}{}", SPEEDUP.replace('6', "7")), 0);
    assert!(output.contains("added the assertion") && !output.contains("weakened"), "{output}");
    run(&folder, "check --refuse-changes").done();
}

#[test]
fn headline_mentions_a_changed_speedup_baseline_if_the_check_passes_because_of_it() {
    const CHANGE: &str = "changed the speedup's baseline from { agents: 2 } to solo";
    let solo = format!("{JOB}{}", SPEEDUP.replace('6', "3"));
    let pair = format!("{solo}baseline: {{ agents: 2 }}\n");
    let folder = recorded_with(&pair, "-n 1,4");

    let output = check(&folder, &solo, 0);
    assert!(output.contains(CHANGE) && !headline(&output).contains(CHANGE), "{output}");
    run(&folder, "check --refuse-changes").fails(2, CHANGE);

    check(&folder, &format!("{pair}{FOUR_SLOTS}"), 1);
    let output = check(&folder, &format!("{solo}{FOUR_SLOTS}"), 0);
    assert!(headline(&output).contains(CHANGE) && headline(&output).contains("violated: 2.00"), "{output}");

    // The default, spelled out, is no change.
    let folder = recorded(&solo);
    write(&folder, &format!("{solo}baseline: solo\n"));
    run(&folder, "check --refuse-changes").done();
}

#[test]
fn headline_mentions_a_dropped_point_that_violates_an_assertion() {
    let terms = "check: { tolerance: { makespan_s: 0.5, input_tokens: 0.5, output_tokens: 0.5 } }\n\
                 assert: [{ makespan: { at_most: 500s } }]\n";
    for (whole, part) in [
        ("agents: [1, 2, 4]", "agents: [2, 4]"),
        ("agents: [1], team.profile.latency: [10s, 20s, 30s]", "agents: [1], team.profile.latency: [10s, 20s]"),
    ] {
        let scenario = |sweep: &str| format!("{}{terms}", JOB.replace("agents: [1, 2, 4, 8]", sweep));
        let folder = recorded(&scenario(whole));
        let output = check(&folder, &scenario(part), 0);
        assert!(!output.contains("looser contract"), "{output}");

        let slower = |sweep: &str| scenario(sweep).replace("tasks: 16", "tasks: 18");
        check(&folder, &slower(whole), 1);
        let output = check(&folder, &slower(part), 0);
        assert!(headline(&output).contains("looser contract: dropped"), "{output}");
        assert!(headline(&output).contains("as recorded, violated"), "{output}");
    }
}

#[test]
fn accept_command_refuses_if_assertions_or_tolerances_changed_after_the_check() {
    let before = format!("{JOB}{SPEEDUP}");
    let slower = before.replace("30s", "40s");
    let folder = recorded_with(&before, "-n 1,4");
    check(&folder, &slower, 1);

    for (edited, change) in [
        (slower.replace(SPEEDUP, ""), "removed the assertion"),
        (format!("{slower}check: {{ tolerance: {{ makespan_s: 0.5 }} }}"), "check.tolerance.makespan_s"),
        (format!("{slower}baseline: self"), "baseline from solo to self"),
        (slower.replace("4, 8]", "8]"), "sweep.agents"),
    ] {
        write(&folder, &edited);
        run(&folder, "baseline accept").fails(2, change);
    }

    write(&folder, &slower);
    run(&folder, "baseline accept").done();
    run(&folder, "check --refuse-changes").done();
}

#[test]
fn check_compares_the_old_and_new_team_size_when_nothing_else_changes() {
    let stream = "\
name: job
workload: { stream: { tasks: 40, interarrival: 5s } }
team: { profile: { latency: 18s } }
replications: 10
sweep: { agents: [4] }
";
    let folder = recorded(stream);
    let output = check(&folder, &stream.replace("[4]", "[3]"), 1);
    assert!(headline(&output).contains("now overloaded") && output.contains("team.agents 4 -> 3"), "{output}");
    assert_eq!(run(&folder, "baseline review --format json").json()["points"][0]["verdict"], "worse");

    check(&folder, &stream.replace("sweep: { agents: [4] }", "").replace("team: {", "team: { agents: 3,"), 1);
    check(&folder, &stream.replace("[4]", "[2, 3]"), 4);
    check(&folder, &stream.replace("[4]", "[3, 4]"), 0);
}
