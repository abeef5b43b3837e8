//! The flags `--latency`, `--spread`, `--error-rate` and `--conflict-probability`.

use serde_json::Value;

use crate::support::binary::{brooks, fails};
use crate::support::files::project;

/// Four independent tasks of 10 s. A lead needs 3 s for each assignment.
const JOB: &str = "\
name: job
workload: { amdahl: { tasks: 4, parallel_fraction: 1 } }
team: { agents: 2, profile: { latency: { task: 10s, idle: 3s } } }
architecture: lead_dynamic
replications: 3
";

fn json(line: &str) -> Value {
    let folder = project(&[("job.yaml", JOB)]);
    brooks(&format!("{line} --format json")).within(&folder).run().json()
}

fn time(options: &str) -> f64 {
    json(&format!("run job.yaml {options}"))["metrics"]["makespan_s"].as_f64().unwrap()
}

#[test]
fn latency_changes_the_time_of_the_tasks_and_not_the_time_of_the_lead() {
    // The only worker does the four tasks in sequence, so each adds its extra 20 s.
    assert!((time("--latency 30s") - time("") - 80.0).abs() < 1e-6);
}

#[test]
fn one_value_is_the_same_as_setting_the_key() {
    let with_flags = json("sweep job.yaml -n 3 --error-rate 0.3 --conflict-probability 0.4");
    let with_keys = json("sweep job.yaml -n 3 --set error_rate=0.3 --set conflict_probability=0.4");

    assert_eq!(with_flags["rows"], with_keys["rows"]);
    assert_ne!(with_flags["rows"], json("sweep job.yaml -n 3")["rows"]);
}

#[test]
fn lists_and_ranges_make_axes_but_the_comma_of_a_distribution_does_not() {
    let points = |options: &str| json(&format!("sweep job.yaml -n 3 {options}"))["rows"].as_array().unwrap().len();

    assert_eq!(points("--error-rate 0,0.1 --conflict-probability 0,0.2"), 4);
    assert_eq!(points("--error-rate 0.01,1e-3"), 2);
    assert_eq!(points("--latency 1s..3s"), 3);
    assert_eq!(points("--latency lognormal(mean=30s,cv=0.5)"), 1);
}

#[test]
fn a_flag_that_cannot_apply_is_refused_by_its_name() {
    fails("run hello --error-rate 0,0.1", 2, "--error-rate takes one value");
    fails("run hello --error-rate 2", 2, "--error-rate: ");
    fails("run traces/research.steps.jsonl --latency 3s", 2, "--latency: ");
    fails("forecast scenarios/plans/web-shop.md --latency 3s", 2, "--task-time");
}

#[test]
fn range_without_a_step_reaches_its_end() {
    assert_eq!(json("sweep job.yaml -n 3 --error-rate 0..0.3")["rows"].as_array().unwrap().len(), 4);
}

#[test]
fn latency_is_refused_where_the_scenario_would_override_it() {
    let folder = project(&[("job.yaml", &format!("{JOB}sweep: {{ latency.mean: [10s, 20s] }}\n"))]);
    let sweep = |options: &str| brooks(&format!("sweep job.yaml {options}")).within(&folder).run();

    sweep("--latency 60s").fails(2, "use --set latency.mean=60s");
    sweep("--latency 60s,90s").fails(2, "use --axis latency.mean=60s,90s");
    sweep("--latency exponential(mean=1s)").exits(0);
}

#[test]
fn messages_name_the_flag_and_not_the_option_that_it_stands_for() {
    fails("sweep hello --latency 10,20s", 2, "--latency: ");
    fails("replay traces/centralized.steps.jsonl --latency 30s", 2, "takes its times from");
    fails("sweep traces/research.steps.jsonl --latency 3s,4s", 2, "roles.ROLE.time_factor");

    let notes = json("run job.yaml --conflict-probability 0.5")["notes"].to_string();
    assert!(notes.contains("--conflict-probability 0.5 changes none of the runs"), "{notes}");
}

#[test]
fn an_unknown_flag_points_to_set_only_if_it_is_a_key_of_the_profile() {
    fails("sweep hello --crash-rate 0.1", 2, "--set team.profile.crash_rate=VALUE");
    fails("sweep hello --conflict-prob 0.1", 2, "--conflict-probability");
    fails("sweep hello --value-of-time 60usd/h", 2, "brooks optimal takes --value-of-time");

    for line in
        ["sweep hello --conflicts 2%", "plan hello --model gpt-5.2", "run hello --tokens 9", "run hello --tasks 9"]
    {
        let error = brooks(line).run().exits(2).stderr;
        assert!(!error.contains("scenario key"), "{error}");
    }
}

#[test]
fn lognormal_takes_a_median_with_a_p95_or_a_mean() {
    let time_with = |parameters: &str| time(&format!("--latency lognormal(median=30s,{parameters})"));
    // ln(3) / 1.644854 and the root of 2 ln(1.5).
    assert!((time_with("p95=90s") - time_with("sigma=0.6679088")).abs() < 1e-3);
    assert!((time_with("mean=45s") - time_with("sigma=0.9005166")).abs() < 1e-3);
    assert!((time_with("p95=30s") - time("--latency 30s")).abs() < 1e-3);

    fails("run hello --latency lognormal(median=30s,p95=20s)", 2, "p95: 20s is below the median, 30s");
    fails("run hello --latency lognormal(median=1ms,p95=1h)", 2, "too far above the median");
}

#[test]
fn a_single_latency_gets_a_note_only_if_it_discards_another_part() {
    let is_noted = |options: &str| {
        let run = json(&format!("run {options}"));
        run["notes"].as_array().unwrap().iter().any(|note| note["code"] == "discarded")
    };

    assert!(is_noted("job.yaml --set latency=10s"));
    assert!(is_noted("hello --set latency=lognormal(mean=30s,cv=0.5)"));
    assert!(!is_noted("job.yaml --latency 10s"));
    assert!(!is_noted("job.yaml --set latency=10s --set latency.idle=3s"));
    assert!(!is_noted("job.yaml --set architecture=self_claim"));
}

#[test]
fn spread_is_the_cv_of_the_latency_as_a_percentage_or_a_number() {
    let by_key = time("--set latency.cv=0.5");

    assert!((by_key - time("")).abs() > 0.1);
    for flags in [
        "--spread 50%",
        "--spread 0.5",
        "--spread 50% --latency 10s",
        "--spread 50% --set replications=3 --latency 10s",
    ] {
        assert!((time(flags) - by_key).abs() < 1e-6, "{flags}");
    }
}

#[test]
fn list_or_range_of_spreads_is_an_axis_in_percent() {
    for spreads in ["0,50%", "0..50% by 50%"] {
        let job = ["sweep", "--tasks", "4", "--latency", "10s", "-n", "1,4", "-r", "3", "--spread", spreads];
        let text = brooks(&job[..]).run().done();
        assert!(text.contains("spread 0 %") && text.contains("spread 50 %"), "{text}");
        assert!(text.contains("10s a task on average"), "{text}");
    }
}

#[test]
fn new_writes_the_spread() {
    let folder = project(&[]);
    let flags = "--tasks 4 --latency 10s --spread 50% -n 4 -r 3";
    brooks(&format!("new mine.yaml {flags}")).within(&folder).run().done();

    let from_file = brooks("sweep mine.yaml --format json").within(&folder).run().json();
    assert_eq!(from_file["rows"][0]["makespan_s.mean"], json(&format!("sweep {flags}"))["rows"][0]["makespan_s.mean"]);
}

#[test]
fn spread_without_its_percent_sign_is_refused_or_questioned() {
    fails("run --tasks 4 --spread 50", 2, "write 50%");
    fails("run --tasks 4 --spread 5s", 2, "not a share of the mean time");
    assert!(brooks("run --tasks 4 --spread 10").run().exits(0).stderr.contains("write 10%"));
}

#[test]
fn spread_is_refused_if_the_profile_has_no_time_of_a_task() {
    fails("run --tasks 4 --profile gpt-like --spread 50%", 2, "--spread: this job takes its times");
}
