//! Every setting that a sweep suggests or names as an assumption works when it is added to the same command.

use brooks::internal::scenario::library::{BuiltIn, LESSON_SCENARIOS, PUBLISHED, SCENARIOS};
use serde_json::Value;

use crate::support::binary::{brooks, done};
use crate::support::json::column;

/// Returns the settings of each remedy and each assumption of a sweep.
fn offers(sweep: &Value) -> Vec<Vec<&str>> {
    let entries = [&sweep["assumed"], &sweep["answer"]["findings"]].into_iter().filter_map(Value::as_array).flatten();
    let lists = entries.filter_map(|entry| entry["set"].as_array()).filter(|settings| !settings.is_empty());
    lists.map(|settings| settings.iter().filter_map(Value::as_str).collect()).collect()
}

/// Returns the means of all teams of a sweep. A team that never finishes has none.
fn means(sweep: &Value) -> Vec<Value> {
    let rows = sweep["rows"].as_array().unwrap().iter().flat_map(|row| row.as_object().unwrap());
    rows.filter(|(name, _)| name.rsplit('.').next() == Some("mean")).map(|(_, mean)| mean.clone()).collect()
}

/// Pastes each offer of a sweep, and returns their number. `stdin` is the scenario if the command line names none.
fn paste_offers(line: &str, stdin: &str) -> usize {
    let sweep = |settings: &[&str]| {
        let mut words: Vec<&str> = line.split(' ').chain(["--format", "json"]).collect();
        words.extend(settings.iter().flat_map(|setting| ["--set", setting]));
        brooks(&words[..]).stdin(stdin.as_bytes()).run().json()
    };

    let original = sweep(&[]);
    let offers = offers(&original);
    for settings in &offers {
        let changed = sweep(&[&settings[..], &["diagnosis.runs=0"]].concat());
        assert!(means(&changed) != means(&original), "{line}: {settings:?} changes nothing in\n{stdin}");
    }
    offers.len()
}

#[test]
fn suggested_parameter_of_a_listed_architecture_works() {
    let job = "workload: { tasks: 12 }\nteam: { profile: { latency: 10s } }\n\
               sweep: { agents: [4], architecture: [{ self_claim: { claims: at_commit } }] }";
    let sweep =
        |options: &str| brooks(&format!("sweep - -r 5 --format json {options}")).stdin(job.as_bytes()).run().json();

    let setting = "architecture.self_claim.claims=at_decision";
    assert!(offers(&sweep("")).contains(&vec![setting]));
    assert_eq!(column(&sweep(&format!("--set {setting}")), "makespan_s.mean"), [30.0]);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn offers_work_beside_a_flag_for_the_same_key() {
    for line in ["sweep --tasks 30 --latency exponential(mean=20s) -a preassigned -n 1,16", "sweep specialists -n 4"] {
        assert!(paste_offers(&format!("{line} -r 5"), "") > 0, "{line}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn offers_work_on_every_built_in_scenario() {
    let scenarios = [SCENARIOS, PUBLISHED, LESSON_SCENARIOS].into_iter().flatten();
    let mut pasted = 0;
    for BuiltIn { name, text, .. } in scenarios {
        // A remedy for a rare fault shows only in many runs.
        let runs = if text.contains("orphan_rate") { 100 } else { 5 };
        pasted += paste_offers(&format!("sweep {name} -r {runs}"), "");
    }
    assert!(pasted >= 20, "{pasted}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn offers_work_on_every_starter() {
    let listed = brooks("new --format json").run().json();
    let names = listed["starters"].as_array().unwrap().iter().map(|starter| starter["name"].as_str().unwrap());
    let pasted: usize = names.map(|name| paste_offers("sweep - -r 5", &done(&format!("new - --from {name}")))).sum();
    assert!(pasted >= 5, "{pasted}");
}
