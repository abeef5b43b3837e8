//! `brooks sweep paper`: its axis of models, its findings and its figure.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::binary::brooks;

fn sweep(options: &str) -> Value {
    brooks(&format!("sweep {options} -r 3 --set diagnosis.runs=0 --format json")).run().json()
}

#[test]
fn findings_have_recorded_and_simulated_means() {
    let document = sweep("paper");
    assert_eq!(document["measured"]["points"], 90);
    // Models are conditions, so each has its own advice for each parallel fraction.
    assert_eq!(document["answer"]["advised"].as_array().unwrap().len(), 9);
    let findings = document["findings"].as_array().unwrap();
    assert_eq!(findings.len(), 3 * 14);
    let [four, five] = [23, 24].map(|row| document["rows"][row]["speedup.mean"].as_f64().unwrap());
    let sides = |finding: &Value| ["recorded", "simulated"].map(|side| finding["value"][side].as_f64().unwrap());
    let [recorded, simulated] = sides(&findings[0]);
    assert!((recorded - f64::midpoint(3.372, 3.915)).abs() < 1e-9);
    assert!((simulated - f64::midpoint(four, five)).abs() < 1e-9);
    for finding in findings {
        let [recorded, simulated] = sides(finding);
        assert!(finding["missed"] == true || (simulated / recorded).max(recorded / simulated) <= 1.5, "{finding}");
    }
}

#[test]
fn screen_is_short_and_figure_has_every_recorded_point() {
    let folder = TempDir::new().unwrap();
    let ran = brooks("sweep paper -r 5 -o out").within(&folder).run().exits(0);
    assert!(ran.stdout.lines().count() <= 32 && !ran.stdout.contains('$'), "{}", ran.stdout);
    assert!(ran.stdout.contains("fewer than 50 runs"), "{}", ran.stdout);
    assert!(!ran.stderr.contains("no effect"), "{}", ran.stderr);
    let figure = fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    assert_eq!(figure.matches("<circle").count(), 90);
    let report = brooks("report out").within(&folder).run().done();
    assert!(report.lines().take(20).eq(ran.stdout.lines().take(20)), "{report}");
    let fit = brooks("fit out/sweep.csv --law amdahl --resamples 0 --format json").within(&folder).run().json();
    assert_eq!(fit["curves"].as_array().unwrap().len(), 18);
}

#[test]
fn keys_of_the_profile_drop_the_axis_of_models() {
    for options in [
        "--set error_rate=0.1",
        "--axis team.profile.error_rate=0,0.1",
        "--axis team.profile=gpt-like,gemini-like",
        "--set team.profile=gpt-5.2 --set error_rate=0.1",
    ] {
        let [now, before] = ["paper", "paper-0.6"]
            .map(|it| brooks(&format!("sweep {it} -n 2 -r 2 --format csv {options}")).run().done());
        assert_eq!(now, before, "{options}");
    }
    let named = sweep("paper -n 2 --axis team.model=gpt-5.2,gemini-3-flash --axis error_rate=0,0.1");
    assert_eq!(named["rows"].as_array().unwrap().len(), 2 * 3 * 2 * 2);
}

#[test]
fn one_model_has_the_findings_of_its_column() {
    let [all, one] = ["paper", "paper --set team.profile=gpt-5.2"].map(|options| sweep(options)["findings"].take());
    assert_eq!(all.as_array().unwrap()[28..], one.as_array().unwrap()[..]);
}

#[test]
fn another_experiment_is_no_reproduction() {
    let changed = sweep("paper --set team.profile=gpt-5.2 --set limits.rounds=30");
    assert_eq!(changed["measured"]["changed_settings"][0], "limits.rounds");
    let larger = sweep("paper --set team.profile=gpt-5.2 -n 1,5,6");
    assert_eq!(larger["measured"]["points"], 12);
    let unmeasured = sweep("paper --set team.profile=sonnet-like");
    assert_eq!(unmeasured["measured"]["points"], 0);
    assert!([changed, larger, unmeasured].iter().all(|document| document["findings"].is_null()));
}

#[test]
fn baseline_of_model_7_is_checked_by_name_too() {
    brooks("check paper --baselines tests/releases/ad496efb/paper").run().done();
}

#[test]
fn slow_committed_figure_is_current() {
    let folder = TempDir::new().unwrap();
    brooks("sweep paper -o out").within(&folder).run().done();
    let drawn = fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    crate::golden::check("../../docs/pictures/paper.svg", &drawn);
}

#[test]
fn slow_table_of_the_tutorial_is_current() {
    const JOB: &str = "paper --set team.profile=claude-sonnet-4.6 --set parallel_fraction=0.5";
    let page = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/book/paper.md")).unwrap();
    assert!(page.contains(JOB));
    let (mut lines, mut times) = (Vec::new(), Vec::new());
    for line in page.lines() {
        let Some((question, rest)) = line.split_once(" | `") else {
            lines.push(line.to_owned());
            continue;
        };
        let options = rest.split('`').next().unwrap();
        let document = brooks(&format!("sweep {JOB} {options} --set diagnosis.runs=0 --format json")).run().json();
        let [time, input, output, completed, runs] =
            ["makespan_s.mean", "input_tokens.mean", "output_tokens.mean", "completed", "runs"]
                .map(|column| document["rows"][0][column].as_f64().unwrap());
        let (tokens, finished) = (brooks::report::render::number::tokens(input + output), 100.0 * completed / runs);
        let is_measured = document["measured"]["points"] == 1 && document["measured"]["changed_settings"][0].is_null();
        let measured = if is_measured { "yes" } else { "no" };
        lines.push(format!("{question} | `{options}` | {time:.0} | {tokens} | {finished:.0} % | {measured} |"));
        times.push(time);
    }
    crate::golden::check("../../docs/book/paper.md", &(lines.join("\n") + "\n"));
    // The conclusions below the table.
    let [assigned, claimed, sixteen, _, lead, locks, remembered] = times[..] else { panic!("{times:?}") };
    assert!(sixteen > 0.75 * assigned && locks > 0.85 * claimed, "{times:?}");
    assert!(lead < 2.0 * assigned && remembered > 2.0 * assigned, "{times:?}");
}
