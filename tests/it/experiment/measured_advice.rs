//! Measurements against the advice of a sweep.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::binary::{Ran, brooks};

/// One, two, four and eight agents take exactly 240, 120, 60 and 30 seconds.
const JOB: &str = "name: job
workload: { tasks: 24, size: 400 tokens }
team: { profile: { latency: 10s } }
architecture: preassigned
prices: { input: 3, output: 15 }
sweep: { agents: [1, 2, 4, 8] }
replications: 2
";
const SLOWER: &str = "agents,seconds\n1,238\n1,242\n2,470\n2,490\n4,950\n4,970\n";

fn sweep(table: &str, options: &str) -> (Ran, TempDir) {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("job.yaml"), JOB).unwrap();
    fs::write(folder.path().join("runs.csv"), table).unwrap();
    (brooks(&format!("sweep job.yaml --measured runs.csv {options}")).within(&folder).run(), folder)
}

fn advice(table: &str) -> Value {
    sweep(table, "--format json").0.json()["measured"]["advice"][0].take()
}

#[test]
fn time_and_cost_are_scaled_by_the_geometric_mean() {
    let document = sweep("agents,seconds,cost\n1,240,1\n2,240,1\n4,240,1\n", "--format json").0.json();
    let advised = &document["measured"]["advice"][0];
    let number = |value: &Value| (value.as_f64().unwrap() * 1e6).round() / 1e6;

    // The ratios are 1, 2 and 4.
    let time = &advised["scaled_time_s"];
    assert_eq!(
        [&time["factor"], &time["value"], &time["range"][0], &time["range"][1]].map(number).to_vec(),
        [2.0, 60.0, 30.0, 120.0]
    );
    let cost = number(&document["rows"][3]["cost.mean"]) * number(&advised["scaled_cost"]["factor"]);
    assert!((number(&advised["scaled_cost"]["value"]) / cost - 1.0).abs() < 1e-3);
}

#[test]
fn slower_teams_contradict_advice_beyond_the_measured_sizes() {
    let found = &advice(SLOWER)["contradiction"];
    assert_eq!((&found["kind"], &found["row"], &found["rival_row"]), (&"slower".into(), &2.into(), &0.into()));
}

#[test]
fn missing_gain_and_failures_contradict_the_advice() {
    assert_eq!(advice("agents,seconds\n4,59\n4,61\n8,58\n8,60\n")["contradiction"]["kind"], "no_faster");
    assert_eq!(advice("agents,seconds,failed\n8,30,0\n8,900,1\n8,900,1\n8,900,1\n")["contradiction"]["kind"], "fails");
}

#[test]
fn agreement_and_noise_contradict_nothing() {
    for table in [
        "agents,seconds\n1,720\n2,360\n4,180\n8,90\n",
        "agents,seconds\n4,20\n4,100\n8,10\n8,150\n",
        // The large team had the long task as well.
        "task,agents,seconds\na,4,60\na,4,62\na,8,30\na,8,31\nb,8,900\nb,8,910\nb,1,7000\nb,1,7100\n",
    ] {
        let advised = advice(table);
        assert!(advised["row"] == 3 && advised["contradiction"].is_null(), "{table}: {advised}");
    }
}

#[test]
fn contradiction_leads_every_format() {
    let first = sweep(SLOWER, "--format json").0.json()["answer"]["headline"][0].take();
    let first = first.as_str().unwrap();
    assert!(first.contains("contradict") && first.contains("16m 00s"), "{first}");

    let (ran, folder) = sweep(SLOWER, "-o out --html page.html");
    let stored = brooks("report out").within(&folder).run().done();
    for screen in [ran.done(), stored] {
        assert!(screen.replace('\n', " ").starts_with(first), "{screen}");
    }
    assert!(fs::read_to_string(folder.path().join("page.html")).unwrap().contains(first));
}

#[test]
fn table_has_the_measured_times_even_if_they_are_equal() {
    let screen = sweep("agents,seconds\n1,77\n2,77\n4,77\n8,77\n", "-t 1").0.done();
    let rows = screen.lines().filter(|line| line.trim_start().starts_with(['1', '2', '4', '8']));
    assert_eq!(rows.filter(|row| row.starts_with(' ') && row.contains("1m 17s")).count(), 4, "{screen}");
}

#[test]
fn law_is_found_only_if_the_measurements_follow_it_too() {
    let kinds = |table: &str| -> Vec<Value> {
        let findings = sweep(table, "--format json").0.json()["answer"]["findings"].take();
        findings.as_array().unwrap().iter().map(|finding| finding["kind"].clone()).collect()
    };
    let [agreeing, slower] = ["agents,seconds\n1,720\n2,360\n4,180\n", SLOWER].map(kinds);

    assert!(agreeing[0] == "measured" && agreeing.contains(&"law_holds".into()), "{agreeing:?}");
    assert!(slower[0] == "measured" && !slower.contains(&"law_holds".into()), "{slower:?}");
}

#[test]
fn own_measurement_comes_before_the_scaled_figure() {
    let screen = sweep("agents,seconds\n1,240\n8,120\n", "-t 1").0.done().replace('\n', " ");
    let expected = "As measured, the advised team takes 2m 00s. Scaled to 2 measured points by one factor";
    assert!(screen.contains(expected), "{screen}");
}

#[test]
fn points_at_which_a_suite_failed_do_not_scale_the_advice() {
    let table = "suite,agents,seconds,passed\neasy,1,120,1\nhard,1,360,1\neasy,8,15,1\nhard,8,5,0\n";
    let factor = advice(table)["scaled_time_s"]["factor"].as_f64().unwrap();
    assert!((factor - 1.0).abs() < 1e-6, "{factor}");

    let screen = sweep(table, "-t 1").0.done().replace('\n', " ");
    assert!(screen.contains("at 1 point, all runs of some suite failed"), "{screen}");
    assert!(screen.contains("in the 50 % of runs that finished"), "{screen}");
}
