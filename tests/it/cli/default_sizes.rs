//! The team sizes of a sweep from flags, and the word `all` in a list of architectures.

use serde_json::Value;

use crate::support::binary::{brooks, fails};

/// Returns the values of an axis in the plan of a sweep.
fn planned(flags: &str, axis: &str) -> String {
    let plan = brooks(&format!("sweep {flags} --dry-run --format json")).run().json();
    let axes = plan["axes"].as_array().unwrap();
    axes.iter().find(|entry| entry["axis"] == axis).expect(axis)["values"].as_str().unwrap().to_owned()
}

fn sizes_of(answer: &Value) -> Vec<u64> {
    answer["rows"].as_array().unwrap().iter().map(|row| row["agents"].as_u64().unwrap()).collect()
}

#[test]
fn default_sizes_include_the_width_of_the_job() {
    for (flags, sizes) in [
        ("--tasks 1", "1"),
        ("--tasks 40", "1, 2, 4, 8, 16, 32, 40"),
        ("--tasks 40 --serial 25%", "1, 2, 4, 8, 16, 30"),
        ("--tasks 40 --serial 100%", "1"),
        ("--tasks 5000", "1, 2, 4, 8, 16, 32, 64"),
        ("--tasks 6,12", "1, 2, 4, 6, 8, 12"),
        ("--tasks 3,5,6,7,9", "1, 2, 4, 8, 9"),
        ("--tasks 40 --set workload.amdahl.tasks=6", "1, 2, 4, 6"),
        ("--tasks 6 --serial 50% --set workload.amdahl.free=beside", "1, 2, 4"),
        ("--tasks 6 -a self_claim,lead_dynamic", "1, 2, 4, 6, 7"),
        ("--tasks 6 -a hierarchical", "1, 2, 4, 6, 9"),
        ("--tasks 6 -a subagents", "1, 2, 4, 6, 7"),
        ("--tasks 3 --set scaling=scaled", "1, 2, 4, 8, 16, 32, 64"),
    ] {
        assert_eq!(planned(flags, "agents"), sizes, "{flags}");
    }
}

#[test]
fn team_beyond_the_width_is_not_promised_a_saving_from_splitting_the_serial_tasks() {
    let screen = |serial: &str| brooks(&format!("sweep --tasks 10 {serial} --latency 20s -n 1,4,20")).run().done();

    assert!(screen("").contains("split into more tasks"));
    assert!(!screen("--serial 20%").contains("split into more tasks"));
}

#[test]
fn sweep_over_rate_limits_does_not_suggest_setting_one() {
    let line = "sweep --tasks 60 --latency 10s --axis requests_per_minute=none,100 -n 1,8 --set diagnosis.runs=0 -r 5";

    let screen = brooks(line).run().done();

    assert!(screen.contains("need up to 48 requests a minute") && !screen.contains("=N"), "{screen}");
}

#[test]
fn stated_sizes_are_kept() {
    for (flags, sizes) in [("-n 1,2,4", "1, 2, 4"), ("--axis agents=1,2,4", "1, 2, 4"), ("--set team.agents=3", "3")] {
        assert_eq!(planned(&format!("--tasks 6 {flags}"), "agents"), sizes, "{flags}");
    }
}

#[test]
fn resumed_folder_keeps_its_sizes() {
    let folder = tempfile::tempdir().unwrap();
    let sweep = |flags: &str| brooks(&format!("sweep --tasks 6 -r 2 -o out {flags}")).within(folder.path()).run();
    sweep("-n 1,2,4 --shard 1/2").done();
    sweep("-n 1,2,4 --shard 2/2").done();

    sweep("--shard 2/2 --resume").done();

    let merged = brooks("merge out -o merged --format json").within(folder.path()).run().json();
    assert_eq!(sizes_of(&merged), [1, 2, 4]);
}

#[test]
fn last_doubling_uses_the_largest_pair() {
    let answer = brooks("sweep --tasks 6 --latency 10s -r 2 --format json").run().json();

    // Two agents need three waves, and four need two.
    assert_eq!(sizes_of(&answer), [1, 2, 4, 6]);
    assert!((answer["laws"][0]["last_doubling"].as_f64().unwrap() - 0.5).abs() < 1e-6);
}

#[test]
fn all_stands_for_the_general_architectures_in_any_list() {
    let general = "self_claim, preassigned, lead_dynamic, hierarchical";
    assert_eq!(planned("--tasks 6 -a all", "architecture"), general);
    assert_eq!(planned("--tasks 6 -a all,subagents", "architecture"), format!("{general}, subagents"));
    assert_eq!(
        planned("--tasks 6 -a hierarchical,all", "architecture"),
        "hierarchical, self_claim, preassigned, lead_dynamic"
    );

    let compared = brooks("compare hello -a all -n 4 -r 2 --set diagnosis.runs=0").run().done();
    assert!(compared.contains("hierarchical") && !compared.contains("work_stealing"), "{compared}");
    fails("run hello -a all", 2, "all");
}
