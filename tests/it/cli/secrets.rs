//! A baseline holds no secret, and still finds its curves and steps.

use std::fs;

use brooks::internal::experiment::baseline::file;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;

const BASELINE: &str = "baselines/timings.json";
const TOKEN: &str = "plainlowercaseletters";

/// Returns an export of hyperfine. Each command comes with the number of workers beyond which it gains nothing.
fn timings(commands: &[(&str, u32)]) -> String {
    let mut results = Vec::new();
    for (command, cap) in commands {
        for workers in [1, 2, 4, 8] {
            let seconds = 8.0 / f64::from(workers.min(*cap));
            results.push(json!({
                "command": format!("{command} --workers {workers}"), "mean": seconds, "exit_codes": [0, 0, 0],
                "times": [0.99 * seconds, seconds, 1.01 * seconds], "parameters": { "workers": workers.to_string() },
            }));
        }
    }
    json!({ "results": results }).to_string()
}

fn record(commands: &[(&str, u32)]) -> TempDir {
    let folder = project(&[("timings.json", &timings(commands))]);
    brooks("baseline record timings.json").within(&folder).env("MY_TOKEN", TOKEN).run().done();
    folder
}

fn check(folder: &TempDir, commands: &[(&str, u32)]) -> Ran {
    fs::write(folder.path().join("timings.json"), timings(commands)).unwrap();
    brooks("check --junit report.xml").within(folder).run()
}

fn read(folder: &TempDir, name: &str) -> String {
    fs::read_to_string(folder.path().join(name)).unwrap()
}

#[test]
fn masked_commands_are_checked_even_if_the_key_or_the_environment_has_changed() {
    let job = format!("API_KEY=sk-MADEUP0123456789 ./job {TOKEN} --db postgres://bob:hunter@db");
    let folder = record(&[(&job, 8), ("./old", 8)]);
    let rotated = job.replace("MADEUP", "MADEUPANEW");

    check(&folder, &[(&job, 8), ("./old", 8)]).exits(0);
    check(&folder, &[(&rotated, 8), ("./old", 8)]).exits(0);
    check(&folder, &[(&rotated, 2), ("./old", 8)]).exits(1);
    for text in [read(&folder, BASELINE), read(&folder, "report.xml")] {
        assert!(text.contains("API_KEY=[masked] ./job [masked] --db postgres://bob:[masked]@db"), "{text}");
        assert!(["MADEUP", "hunter", TOKEN].iter().all(|secret| !text.contains(secret)), "{text}");
    }
}

#[test]
fn commands_that_differ_only_in_a_secret_stay_two_curves() {
    let [first, second] = ["./job --password first", "./job --password second"];
    let folder = record(&[(first, 8), (second, 2)]);
    let baseline: Value = serde_json::from_str(&read(&folder, BASELINE)).unwrap();
    let curves = &baseline["timings"]["curves"];
    assert_ne!(curves[0]["name"], curves[1]["name"]);
    assert!(
        !curves.to_string().contains("password first") && !curves.to_string().contains("password second"),
        "{curves}"
    );

    check(&folder, &[(second, 2), (first, 8)]).exits(0);
    check(&folder, &[(second, 8), (first, 2)]).exits(1);
}

#[test]
fn baseline_that_was_stored_with_its_secret_still_matches() {
    let job = "./job --db postgres://bob:hunter@db";
    let folder = record(&[(job, 8), ("./old", 8)]);
    let mut stored = file::read(BASELINE, read(&folder, BASELINE).as_bytes(), "").unwrap();
    for curve in &mut stored.details.timings.as_mut().unwrap().curves {
        for text in curve.labels.as_mut().unwrap().values_mut().chain([&mut curve.name]) {
            *text = text.replace("[masked]", "hunter");
        }
    }
    fs::write(folder.path().join(BASELINE), file::write(&stored)).unwrap();
    assert!(read(&folder, BASELINE).contains(job));

    check(&folder, &[(job, 8), ("./old", 8)]).exits(0);
    check(&folder, &[(job, 2), ("./old", 8)]).exits(1);
}

#[test]
fn baseline_of_requests_masks_the_names_of_steps() {
    let log = |tokens: u32| {
        let mut lines = vec!["request_id,agent,start,duration_s,model,input_tokens,output_tokens".to_owned()];
        for call in 0..60 {
            let role = if call % 2 == 0 { "GET https://bob:hunter@db/rows" } else { "writer" };
            let start = 1_800_000_000 + 60 * (call / 2) + 2 * (call % 2);
            lines.push(format!("{},{role},{start},2,gpt-5-mini,{tokens},{tokens}", call / 2));
        }
        lines.join("\n")
    };
    let folder = project(&[("calls.csv", &log(100))]);
    let run = |line: &str| brooks(line).within(&folder).env("CI", "").run();
    run("baseline record calls.csv").done();
    run("check").exits(0);
    fs::write(folder.path().join("calls.csv"), log(400)).unwrap();
    run("check").exits(1);

    for name in ["baselines/calls.json", "baselines/calls.json.new"] {
        let text = read(&folder, name);
        assert!(text.contains("bob:[masked]@db") && !text.contains("hunter"), "{text}");
    }
}
