//! `brooks sweep paper`: its axis of models, its findings and its figure.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;

fn sweep(options: &str) -> Value {
    brooks(&format!("sweep {options} -r 3 --set diagnosis.runs=0 --format json")).run().json()
}

#[test]
fn paper_findings_report_recorded_and_simulated_means() {
    let document = sweep("paper");
    assert_eq!(document["measured"]["points"], 90);
    // Models are conditions, so each has its own advice for each parallel fraction.
    assert_eq!(document["answer"]["advised"].as_array().unwrap().len(), 9);
    let findings = document["findings"].as_array().unwrap();
    assert_eq!(findings.len(), 3 * 14);
    let [four, five] = [23, 24].map(|row| document["rows"][row]["speedup.mean"].as_f64().unwrap());
    let sides = |finding: &Value| ["recorded", "simulated"].map(|side| finding["value"][side].as_f64().unwrap());
    let [recorded, simulated] = sides(&findings[0]);
    assert!((recorded - f64::midpoint(2.781, 3.351)).abs() < 1e-9);
    assert!((simulated - f64::midpoint(four, five)).abs() < 1e-9);
    for finding in findings {
        let [recorded, simulated] = sides(finding);
        assert!(finding["missed"] == true || (simulated / recorded).max(recorded / simulated) <= 1.5, "{finding}");
    }
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn headline_figures_match_the_paper() {
    let document = sweep("paper");
    assert_eq!(document["measured"]["runs"], 1413);

    let figure = |key: &str| {
        let figures = document["headline_figures"].as_array().unwrap();
        figures.iter().find(|it| it["figure"] == key).unwrap().clone()
    };
    let largest = |values: Vec<&Value>| values.into_iter().filter_map(Value::as_f64).fold(0.0, f64::max);
    let speedups = document["measured"]["values"].as_array().unwrap().iter().filter(|it| it["figure"] == "speedup");
    let best = figure("best_speedup");
    assert!(
        (best["paper"].as_f64().unwrap() - largest(speedups.clone().map(|it| &it["measured"]).collect())).abs() < 0.005
    );
    assert_eq!(best["simulated"].as_f64(), Some(largest(speedups.map(|it| &it["simulated"]).collect())));
    assert_eq!(figure("serial_tokens")["paper"], 5.83);

    // The paper's figures are of all its models.
    assert_eq!(sweep("paper --set team.profile=gpt-5.2")["headline_figures"], serde_json::json!([]));
}

#[test]
fn diagnosis_marks_a_cause_that_depends_on_a_tuned_parameter() {
    let run = |options: &str| {
        let job = "run paper --set team.profile=claude-sonnet-4.6 --set parallel_fraction=0.2 -a centralized -n 4";
        let document = brooks(&format!("{job} --format json {options}")).run().json();
        let causes = document["causes"].as_array().unwrap();
        causes.iter().find(|it| it["cause"] == "helper_files").unwrap()["tuned"] == true
    };
    assert!(run("--seed 1"));
    assert!(!run("--set helpers=0.9"));
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn published_paper_runs_match_the_built_in_means() {
    let means = |table: &str| {
        let measured = sweep(&format!("paper --measured {table}"))["measured"].take();
        assert_eq!((&measured["points"], &measured["runs"]), (&90.into(), &1413.into()), "{}", measured["notes"]);
        let values = measured["values"].as_array().unwrap().iter();
        let values =
            values.filter(|it| ["makespan_s", "speedup", "completion"].iter().any(|name| it["figure"] == *name));
        values.map(|it| it["measured"].as_f64().unwrap()).collect::<Vec<f64>>()
    };
    let built_in = means("paper");
    let published = means(&crate::data("paper-all").join("runs.parquet").display().to_string());

    assert_eq!((built_in.len(), published.len()), (270, 270));
    assert!(built_in.iter().zip(published).all(|(a, b)| (a - b).abs() < 1e-3));
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn paper_sweep_summarises_all_recorded_runs() {
    let folder = TempDir::new().unwrap();
    let ran = brooks("sweep paper -r 5 -o out").within(&folder).run().exits(0);
    assert!(!ran.stdout.contains('$'), "{}", ran.stdout);
    assert!(ran.stdout.contains("fewer than 50 runs"), "{}", ran.stdout);
    assert!(!ran.stderr.contains("no effect"), "{}", ran.stderr);
    let figure = fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    assert_eq!(figure.matches("class=\"mark\"").count(), 90);
    let marks = figure.split("class=\"mark\"").skip(1);
    let symbols: std::collections::BTreeSet<_> = marks.filter_map(|mark| mark.split('"').nth(3)).collect();
    assert_eq!(symbols.len(), 3);
    assert_eq!(figure.matches("class=\"band\"").count(), 18);
    assert!(figure.contains("Whiskers and shading are"), "{figure}");
    assert!(ran.stdout.contains("1,413") && figure.contains("1,413"), "{}", ran.stdout);
    let report = brooks("report out").within(&folder).run().done();
    assert!(report.lines().take(20).eq(ran.stdout.lines().take(20)), "{report}");
    let fit = brooks("fit out/sweep.csv --law amdahl --resamples 0 --format json").within(&folder).run().json();
    assert_eq!(fit["curves"].as_array().unwrap().len(), 18);
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn paper_sweep_drops_model_axis_when_profile_is_overridden() {
    for options in [
        "--set error_rate=0.1",
        "--axis team.profile.error_rate=0,0.1",
        "--axis team.profile=gpt-like,gemini-like",
        "--set team.profile=gpt-5.2 --set error_rate=0.1",
    ] {
        let [now, before] = ["paper", "paper-0.6"].map(|it| {
            brooks(&format!("sweep {it} -n 2 -r 2 --set diagnosis.runs=0 --format csv {options}")).run().done()
        });
        assert_eq!(now, before, "{options}");
    }
    let named = sweep("paper -n 2 --axis team.model=gpt-5.2,gemini-3-flash --axis error_rate=0,0.1");
    assert_eq!(named["rows"].as_array().unwrap().len(), 2 * 3 * 2 * 2);
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn paper_sweep_of_one_model_gives_the_same_findings_as_the_full_sweep() {
    let [all, one] = ["paper", "paper --set team.profile=gpt-5.2"].map(|options| sweep(options)["findings"].take());
    assert_eq!(all.as_array().unwrap()[28..], one.as_array().unwrap()[..]);
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn modified_paper_sweep_reports_no_findings() {
    let changed = sweep("paper --set team.profile=gpt-5.2 --set limits.rounds=30");
    assert_eq!(changed["measured"]["changed_settings"][0], "limits.rounds");
    let larger = sweep("paper --set team.profile=gpt-5.2 -n 1,5,6");
    assert_eq!(larger["measured"]["points"], 12);
    let unmeasured = sweep("paper --set team.profile=sonnet-like");
    assert_eq!(unmeasured["measured"]["points"], 0);
    assert!([changed, larger, unmeasured].iter().all(|document| document["findings"].is_null()));
}

#[test]
fn check_command_accepts_the_paper_baseline_stored_by_release_0_6_0() {
    brooks("check paper --baselines tests/releases/0.6.0/paper").run().done();
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn slow_the_committed_paper_figure_is_up_to_date() {
    let folder = TempDir::new().unwrap();
    brooks("sweep paper -o out").within(&folder).run().done();
    let drawn = fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    crate::support::golden::check("../../docs/how-to/pictures/paper.svg", &drawn);
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn slow_the_table_in_the_paper_tutorial_is_up_to_date() {
    const JOB: &str = "paper --set team.profile=claude-sonnet-4.6 --set parallel_fraction=0.5";
    let page = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/docs/how-to/paper.md")).unwrap();
    assert!(page.contains(JOB));
    let mut lines = Vec::new();
    let mut times = Vec::new();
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
        let is_measured = document["measured"]["points"] == 1 && document["measured"]["changed_settings"][0].is_null();
        let measured = if is_measured { "yes" } else { "no" };
        let cell = |figure: &str, simulated: f64, show: fn(f64) -> String| {
            let values = document["measured"]["values"].as_array().unwrap();
            match values.iter().find(|it| is_measured && it["figure"] == figure) {
                Some(value) => format!("{} ({})", show(simulated), show(value["measured"].as_f64().unwrap())),
                None => show(simulated),
            }
        };
        let seconds = cell("makespan_s", time, |time| format!("{time:.0}"));
        let tokens = cell("tokens", input + output, brooks::internal::report::render::number::tokens);
        let finished = cell("completion", completed / runs, |share| format!("{:.0} %", 100.0 * share));
        lines.push(format!("{question} | `{options}` | {seconds} | {tokens} | {finished} | {measured} |"));
        times.push(time);
    }
    crate::support::golden::check("../../docs/how-to/paper.md", &(lines.join("\n") + "\n"));
    // The conclusions below the table.
    let [assigned, claimed, sixteen, _, lead, locks, remembered] = times[..] else { panic!("{times:?}") };
    assert!(sixteen > 0.75 * assigned && locks > 0.85 * claimed, "{times:?}");
    assert!(lead < 2.0 * assigned && remembered > 2.0 * assigned, "{times:?}");
}
