//! `check` after edits to a sweep's axes, and what it says about the curve.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::run_outside_ci as run;

const SWEEP: &str = "agents: [1, 2, 4], architecture: [self_claim, lead_dynamic], error_rate: [0, 0.2]";

/// Returns a scenario whose calls take so many seconds.
pub(super) fn scenario(seconds: u32, sweep: &str) -> String {
    format!(
        "name: job\nworkload: {{ amdahl: {{ tasks: 10, parallel_fraction: 0.8, free: after }}, size: 400 tokens }}\n\
         team: {{ profile: {{ latency: {seconds}s, tokens: {{ system: 2000 }} }} }}\nprices: {{ input: 2, output: 8 }}\n\
         replications: 10\nsweep: {{ {sweep} }}\n"
    )
}

pub(super) fn write(folder: &TempDir, scenario: &str) {
    fs::write(folder.path().join("job.yaml"), scenario).unwrap();
}

pub(super) fn recorded(scenario: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    write(&folder, scenario);
    run(&folder, "baseline record job.yaml -t 1").done();
    folder
}

fn check(folder: &TempDir, scenario: &str) -> Value {
    write(folder, scenario);
    let ran = run(folder, "check --format json -t 1");
    serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{scenario}{}", ran.stderr))
}

fn count(list: &Value) -> usize {
    list.as_array().unwrap().len()
}

#[test]
fn editing_a_sweep_changes_which_points_the_check_compares_and_skips() {
    let folder = recorded(&scenario(30, SWEEP));
    // The edit, the verdict, and the numbers of compared and of skipped points.
    for (from, to, verdict, compared, skipped) in [
        ("[1, 2, 4]", "[1, 2]", "pass", 12, 0),
        ("[1, 2, 4]", "[3]", "pass", 12, 4),
        (", lead_dynamic", "", "pass", 6, 6),
        ("lead_dynamic", "lead_dynamic, preassigned", "pass", 12, 6),
        ("lead_dynamic", "{ lead_dynamic: { per_call: one } }, preassigned", "fail", 12, 6),
        ("0.2", "0.5", "fail", 12, 0),
        ("0.2", "0.3, 0.4", "inconclusive", 6, 18),
        (", error_rate: [0, 0.2]", "", "pass", 6, 6),
        ("agents", "profile.latency: [20s, 0.5m], agents", "pass", 12, 12),
        ("agents", "profile.latency: [33s], agents", "fail", 12, 0),
        ("agents", "profile.latency: [33s, 40s], agents", "inconclusive", 12, 24),
    ] {
        let found = check(&folder, &scenario(30, &SWEEP.replace(from, to)));
        let counts = [count(&found["points"]), count(&found["scenarios"][0]["not_checked"])];
        assert_eq!((&found["verdict"], counts), (&json!(verdict), [compared, skipped]), "{from} -> {to}");
    }
}

#[test]
fn check_compares_new_sweep_axis_at_its_default_value() {
    let folder = recorded(&scenario(30, "agents: [1, 4]"));
    let found = check(&folder, &scenario(33, "agents: [1, 4], error_rate: [0.3, 0]"));
    assert!((found["points"][1]["difference_percent"].as_f64().unwrap() - 10.0).abs() < 1e-6, "{found}");
    assert_eq!(run(&folder, "baseline review --format json").json()["points"][1]["verdict"], "worse");
    run(&folder, "baseline accept").done();
    assert_eq!(count(&run(&folder, "check --strict --format json").json()["points"]), 4);
}

/// Returns a number from 0 to 3.
fn draw(what: &str, seed: &str) -> usize {
    (brooks::internal::engine::key_of(&format!("{what} {seed}")).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 62) as usize
}

/// Returns a sweep with a random subset of these axes and of their values. Any swept latency is `percent` of the usual.
fn random_sweep(seed: &str, percent: u32) -> String {
    let is_drawn = |what: &str, of_four: usize| draw(what, seed) < of_four;
    let latencies = [30, 60, 120].map(|seconds| format!("{}s", seconds * percent / 100));
    let axes: [(&str, &[&str]); 5] = [
        ("agents", &["1", "2", "3", "6"]),
        ("architecture", &["self_claim", "preassigned", "lead_dynamic", "{ lead_dynamic: { per_call: one } }"]),
        ("error_rate", &["0", "0.05", "0.2"]),
        ("profile.tokens.system", &["2000", "3000"]),
        ("profile.latency", &latencies.each_ref().map(String::as_str)),
    ];
    let mut sweep = String::new();
    for (axis, values) in axes.into_iter().filter(|(axis, _)| is_drawn(axis, 3)) {
        let drawn: Vec<&str> = values.iter().copied().filter(|value| is_drawn(value, 2)).collect();
        if !drawn.is_empty() {
            write!(sweep, "{axis}: [{}], ", drawn.join(", ")).unwrap();
        }
    }
    sweep
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_no_random_edit_of_the_axes_hides_a_slowdown() {
    let mut failed = 0;
    for baseline in 0..10 {
        let before = scenario(30, &random_sweep(&baseline.to_string(), 100));
        let folder = recorded(&before);
        for edit in 0..12 {
            let after = scenario(33, &random_sweep(&format!("{baseline} {edit}"), 110));
            let found = check(&folder, &after);
            assert_ne!(found["verdict"], "pass", "{before}{after}");
            failed += usize::from(found["verdict"] == "fail");
        }
    }
    assert!(failed >= 40, "only {failed} of 120 checks were decided");
}

/// Returns random options of `baseline record`.
fn random_overrides(seed: &str) -> String {
    let sizes = ["", "-n 1,2", "-n 3", "-n 2,6"][draw("-n", seed)];
    let architectures = ["", "", "-a self_claim", "-a preassigned,self_claim"][draw("-a", seed)];
    let settings = ["", "--set team.profile.latency=30s", "--set error_rate=0", "--set team.profile=quick"];
    format!("{sizes} {architectures} {}", settings[draw("--set", seed)])
}

/// Returns random tolerances and assertions. The tolerances are `percent` for each figure, or the defaults.
fn random_terms(seed: &str, percent: u32) -> String {
    let assertions =
        ["", "{ makespan: { at_most: 1h } }", "{ makespan: { at_most: 2h } }", "{ quality: { at_least: 0.1 } }"];
    let mut terms = format!("assert: [{}]\n", assertions[draw("assert", seed)]);
    if draw("tolerance", seed) < 2 {
        let share = f64::from(percent) / 100.0;
        writeln!(terms, "check: {{ tolerance: {{ makespan_s: {share}, cost: {share}, quality: {share} }} }}").unwrap();
    }
    terms
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_slowdown_never_passes_unmentioned_despite_overrides_or_wider_tolerances() {
    let mut remarked = [0, 0];
    for baseline in 0..16 {
        let seed = baseline.to_string();
        let sweep = random_sweep(&seed, 100);
        let before = scenario(30, &sweep) + &random_terms(&seed, 3);
        let options = random_overrides(&seed);
        let folder = TempDir::new().unwrap();
        write(&folder, &before);
        run(
            &folder,
            &format!("baseline record job.yaml -t 1 {}", options.split_whitespace().collect::<Vec<_>>().join(" ")),
        )
        .done();
        // The options may leave out parts of the sweep, which says nothing about an edit.
        let is_about_edit = |clause: &&str| !clause.starts_with("not checked: ");
        let unedited = check(&folder, &before);
        let reservations = unedited["scenarios"][0]["reservations"].as_array().unwrap();
        assert_eq!(reservations.iter().filter_map(Value::as_str).find(is_about_edit), None, "{options}\n{before}");

        for edit in 0..5 {
            let edited = format!("{baseline} {edit}");
            let sweep = random_sweep(if edit < 3 { &seed } else { &edited }, 110);
            let after = scenario(33, &sweep) + &random_terms(&edited, 50);
            write(&folder, &after);
            let output = run(&folder, "check -t 1").stdout;
            let headline = output.lines().next().unwrap_or_else(|| panic!("{options}\n{before}{after}"));
            let headline = headline.split("; ").filter(is_about_edit).collect::<Vec<_>>().join("; ");
            if headline.starts_with("pass") {
                let remarks = ["latency", "needed a wider tolerance"].map(|remark| headline.contains(remark));
                let is_remarked = remarks.contains(&true) || headline.contains("overridden");
                assert!(is_remarked, "{options}\n{before}{after}{output}");
                remarked = [0, 1].map(|kind| remarked[kind] + usize::from(remarks[kind]));
            }
        }
    }
    assert!(remarked.iter().all(|count| *count >= 5), "too few passes were tried: {remarked:?}");
}

#[test]
fn tolerance_also_applies_when_comparing_the_shape_of_a_curve() {
    let sizes = "agents: [1, 2, 4, 8]";
    let folder = recorded(&scenario(30, sizes));
    let found = check(&folder, &scenario(40, sizes));
    assert!(count(&found["rules"]) > 1);
    assert!(found["rules"].as_array().unwrap().iter().all(|rule| rule["verdict"] == "equivalent"), "{found}");
    // One more serial task of ten makes 8 agents a third slower, and leaves one agent as it was.
    let found = check(&folder, &scenario(30, sizes).replace("0.8", "0.7"));
    assert!(found["rules"].as_array().unwrap().iter().any(|rule| rule["verdict"] == "changed"), "{found}");
    run(&folder, "check --tolerance 40% --tolerance cost=40%").done();
}

#[test]
fn check_headline_explains_why_the_best_team_changed() {
    let before = scenario(30, "agents: [1, 2, 4, 8]").replace("tasks: 10", "tasks: 40");
    let folder = recorded(&before);
    let found = check(&folder, &format!("{before}rate_limits: [{{ requests_per_minute: 4, when_limited: wait }}]"));
    let best = &found["scenarios"][0]["best_teams"][0];
    assert_eq!(best["before"]["agents"], 8);
    // Two agents use up the four requests of a minute.
    assert_eq!(best["now"]["agents"], 2);
    let text = run(&folder, "check").exits(1).stdout;
    let headline: Vec<&str> = text.lines().take_while(|line| !line.is_empty()).collect();
    let [verdict, cause, advice, shape, loss] = headline[..] else { panic!("{text}") };
    assert!([verdict, advice, shape, loss].iter().all(|line| line.len() <= 110), "{text}");
    assert!(cause.contains("requests_per_minute (not set) -> 4") && text.matches("-> 4;").count() == 1, "{text}");
    assert!(advice.contains("from 8 agents") && loss.contains("rate limit"), "{text}");
    assert_eq!(best["loss"], "rate_limit");
}

#[test]
fn check_reports_where_each_satisfied_assertion_comes_closest_to_failing() {
    let claims = "assert: [{ makespan: { at_most: 1h } }, { makespan: { at_least: 1s } }]";
    let text = scenario(30, "agents: [1, 2, 8]") + claims;
    let found = check(&recorded(&text), &text);
    assert_eq!([&found["asserts"][0]["at"], &found["asserts"][1]["at"]], ["1 agent", "8 agents"]);
}

#[test]
fn check_needs_a_baseline_when_its_only_assertion_is_disabled() {
    let folder = TempDir::new().unwrap();
    for (is_enabled, code) in [(false, 3), (true, 0)] {
        write(&folder, &format!("{}assert: [{{ within_amdahl: {is_enabled} }}]\n", scenario(30, "agents: [1, 3]")));
        run(&folder, "check job.yaml -t 1").exits(code);
    }
}
