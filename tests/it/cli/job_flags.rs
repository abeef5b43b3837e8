//! `sweep --tasks`, `--serial` and `--profile`: a sweep of one's own numbers, without a scenario file.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{brooks, fails};
use crate::support::files::project;
use crate::support::json::{assert_near, column};
use crate::support::notes::Notes;

const QUICK: &str = "-r 2 --set diagnosis.runs=0 --format json";
const PROFILE: &str = "latency: { task: 20s }\nerror_rate: 0.5\ntokens: { system: 1000, verbosity: 4 }\n";

fn sweep(options: &str) -> Value {
    brooks(&format!("sweep {options} {QUICK}")).run().json()
}

fn sweep_in(folder: &TempDir, options: &str) -> Value {
    brooks(&format!("sweep {options} {QUICK}")).within(folder).run().json()
}

#[test]
fn faultless_agents_reach_amdahls_law_exactly() {
    for serial in ["10%", "0.1"] {
        let result = sweep(&format!("--tasks 120 --serial {serial} --latency 10s -n 1,4,12"));
        assert_eq!(column(&result, "makespan_s.mean"), [1200.0, 390.0, 210.0]);
        assert_near(&result["rows"][2]["speedup.mean"], 1.0 / (0.1 + 0.9 / 12.0), 1e-9);
        assert_eq!(column(&result, "input_tokens.mean"), [0.0; 3]);
    }
}

#[test]
fn a_growing_job_reaches_gustafsons_law_exactly() {
    let result = sweep("--tasks 20 --serial 10% --latency 10s --set scaling=scaled -n 1,4");
    assert_near(&result["rows"][1]["speedup.mean"], 0.1 + 0.9 * 4.0, 1e-9);
}

#[test]
fn lists_and_ranges_make_axes() {
    let result = sweep("--tasks 10,20 --serial 0..0.2 --latency 1s -n 1,20");
    let times = column(&result, "makespan_s.mean");
    assert_eq!(times, [10.0, 1.0, 10.0, 2.0, 10.0, 3.0, 20.0, 1.0, 20.0, 3.0, 20.0, 5.0]);
}

#[test]
fn flags_that_state_a_default_get_no_note() {
    for options in ["--latency 10s --error-rate 0 --conflict-probability 0", "--error-rate 0.2", ""] {
        let ran = brooks(&format!("sweep --tasks 8 -r 5 {options}")).run().exits(0);
        assert_eq!(ran.stderr, "", "{options}");
    }
}

#[test]
fn a_serial_share_that_whole_tasks_miss_gets_a_note() {
    Notes::from_json(&sweep("--tasks 4 --serial 10%")).assert_has("meaning", &["rounded to 4 of 4 tasks"]);
}

#[test]
fn a_leads_idle_time_is_the_first_assumption() {
    for latency in ["30s", "2s"] {
        let line = format!("sweep --tasks 40 --latency {latency} -a lead_dynamic -n 1,16 -r 4 --format json");
        assert_eq!(brooks(&line).run().json()["assumed"][0]["key"], "team.profile.latency.idle", "{latency}");
    }
}

#[test]
fn invalid_values_are_refused_with_their_flag() {
    for (options, message) in [
        ("--tasks 0", "--tasks: \"0\" is not a whole number from 1"),
        ("--tasks 2.5", "--tasks: \"2.5\""),
        ("--tasks 9 --serial 10", "--serial: \"10\" is not a fraction from 0 to 1"),
        ("--tasks 9 --profile missing.yaml", "--profile missing.yaml: there is no such file"),
        ("--tasks 9 --columns start=a", "apply only to recordings"),
        ("--tasks 9 --runs 5", "--reps"),
    ] {
        fails(&format!("sweep {options}"), 2, message);
    }
}

#[test]
fn a_sweep_of_nothing_shows_both_ways_to_start() {
    for line in ["sweep", "sweep --serial 10%"] {
        brooks(line).run().fails(2, "brooks sweep --tasks").fails(2, "brooks sweep SCENARIO");
    }
}

#[test]
fn beside_a_scenario_the_flags_name_its_key() {
    fails("sweep hello --tasks 48", 2, "--set workload.amdahl.tasks=48");
    fails("sweep hello --serial 10%,50%", 2, "--axis workload.amdahl.serial=10%,50%");
    fails("sweep map-reduce --tasks 5", 2, "--set workload.items=5");
}

#[test]
fn other_settings_apply_on_top_of_the_profile_in_any_order() {
    let folder = project(&[("mine.yaml", PROFILE)]);
    let result = sweep_in(&folder, "--tasks 10 --error-rate 0 --set tokens.system=500 --profile mine.yaml -n 1");
    let row = &result["rows"][0];
    assert_near(&row["makespan_s.mean"], 200.0, 1e-9);
    assert_near(&row["input_tokens.mean"], 5000.0, 1e-9);
    assert_near(&row["output_tokens.mean"], 4000.0, 1e-9);
}

#[test]
fn a_profile_is_read_from_the_working_folder_and_its_verbosity_is_explained() {
    let folder = project(&[("mine", PROFILE), ("jobs/job.yaml", "workload: { tasks: 2, size: 800 tokens }")]);
    let result = sweep_in(&folder, "jobs/job.yaml --profile mine --error-rate 0 -n 1");
    assert_eq!(column(&result, "makespan_s.mean"), [40.0]);
    Notes::from_json(&result).assert_has("meaning", &["tokens.verbosity", "workload.size"]);
}

#[test]
fn several_profiles_make_an_axis() {
    let folder = project(&[("a.yaml", "latency: 1s"), ("b.yaml", "latency: 3s")]);
    assert_eq!(column(&sweep_in(&folder, "--tasks 5 --profile a.yaml,b.yaml -n 1"), "makespan_s.mean"), [5.0, 15.0]);
}

#[test]
fn the_stored_scenario_repeats_the_sweep() {
    let folder = project(&[("mine.yaml", PROFILE)]);
    let job = "--tasks 12 --serial 25% --profile mine.yaml --conflict-probability 0,0.1 -a preassigned --seed 7";
    let first = sweep_in(&folder, &format!("{job} -o out"));

    let again = brooks("sweep out/scenario.yaml --format json").within(&folder).run().json();
    assert_eq!(again["rows"], first["rows"]);
    brooks(&format!("sweep {job} {QUICK} -o out --resume"))
        .within(&folder)
        .run()
        .fails(0, "10 of 10 points are already finished");
}

#[test]
fn a_report_has_the_assumptions_of_its_sweep_even_if_the_profile_file_is_gone() {
    let folder = project(&[("mine.yaml", PROFILE)]);
    let swept = brooks("sweep --tasks 8 --profile mine.yaml -r 5 -o out --format json").within(&folder).run().json();
    assert!(swept["assumed"].as_array().is_some_and(|assumed| !assumed.is_empty()), "{}", swept["assumed"]);

    fs::remove_file(folder.path().join("mine.yaml")).unwrap();
    assert_eq!(brooks("report out --format json").within(&folder).run().json()["assumed"], swept["assumed"]);
}

#[test]
fn merged_shards_have_the_rows_and_the_scenario_of_the_whole_sweep() {
    let folder = project(&[("mine.yaml", PROFILE)]);
    let job = "--tasks 8 --profile mine.yaml";
    for shard in ["1/2", "2/2"] {
        brooks(&format!("sweep {job} {QUICK} --shard {shard} -o parts")).within(&folder).run().exits(0);
    }
    let merged = brooks("merge parts -o results/all --format json").within(&folder).run().json();

    let times = column(&sweep_in(&folder, job), "makespan_s.mean");
    assert_eq!(column(&merged, "makespan_s.mean"), times);
    assert_eq!(column(&sweep_in(&folder, "results/all/scenario.yaml"), "makespan_s.mean"), times);
}

#[test]
fn a_later_sweep_replaces_the_stored_scenario_unless_it_was_edited() {
    let folder = project(&[]);
    let path = folder.path().join("out/scenario.yaml");
    sweep_in(&folder, "--tasks 2 -o out");
    sweep_in(&folder, "--tasks 3 -o out");
    let stored = fs::read_to_string(&path).unwrap();
    assert!(stored.contains("tasks: 3"), "{stored}");

    let edited = stored.replace("tasks: 3", "tasks: 30");
    fs::write(&path, &edited).unwrap();
    brooks("sweep --tasks 4 -r 2 -o out").within(&folder).run().fails(0, "wrote out/scenario-");
    assert_eq!(fs::read_to_string(&path).unwrap(), edited);
}

#[test]
fn optimal_takes_the_job_of_a_sweep_and_tries_every_size() {
    let advised = |options: &str| {
        let line = format!("optimal --tasks 14 -r 100 --set diagnosis.runs=0 --format json {options}");
        let answer = brooks(&line).run().json();
        assert_eq!(Notes::from_json(&answer).to_string(), "", "{options}");
        (answer["advised"]["agents"].clone(), answer["advised"]["architecture"].clone())
    };
    // Five agents need three rounds. After seven serial tasks, three agents need three rounds for the other seven.
    assert_eq!(advised("--latency 10s --error-rate 0 --deadline 31s"), (5.into(), "self_claim".into()));
    assert_eq!(advised("--serial 50% --latency 10s --deadline 101s").0, 3);
    assert_eq!(advised("--latency 10s --deadline 31s --set architecture=preassigned").1, "preassigned");

    fails("optimal", 2, "brooks optimal --tasks");
    fails("optimal --tasks 4,8", 2, "--tasks takes one value");
    fails("optimal --tasks 4 --profile quick,strong", 2, "--profile takes one value");
    fails("optimal hello --tasks 48", 2, "--set workload.amdahl.tasks=48");
}
