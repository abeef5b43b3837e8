//! What a sweep says about its runs. `benches/accuracy/claims` checks the same findings on generated sweeps.

use serde_json::Value;

use crate::binary::brooks;

/// Returns the screen as one line, and its findings.
fn sweep(options: &str) -> (String, Vec<Value>) {
    let findings = brooks(&format!("sweep {options} --format json")).run().json()["answer"]["findings"].clone();
    (squeezed(&format!("sweep {options}")), findings.as_array().unwrap().clone())
}

fn squeezed(line: &str) -> String {
    brooks(line).run().stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn of_kind<'a>(findings: &'a [Value], kind: &str) -> &'a Value {
    findings.iter().find(|finding| finding["kind"] == kind).unwrap_or_else(|| panic!("no {kind} in {findings:?}"))
}

#[test]
fn every_point_has_a_figure() {
    let line = "sweep hello -r 3 -n 1,2,4,8 -a self_claim,preassigned --axis error_rate=0,0.1,0.2";
    let text = brooks(line).run().done();
    let table: String = text.lines().filter(|line| line.starts_with("  ")).collect();

    for row in brooks(&format!("{line} --format json")).run().json()["rows"].as_array().unwrap() {
        let seconds = row["makespan_s.mean"].as_f64().unwrap().round() as u64;
        let time = format!("{}m {:02}s", seconds / 60, seconds % 60);
        assert!(table.contains(&time), "{time}\n{text}");
    }
}

#[test]
fn a_loss_is_quoted_as_what_its_removal_gains() {
    let (text, findings) = sweep("lessons/stack");
    let ceiling = of_kind(&findings, "ceiling");
    assert!(ceiling["cause"] == "conflicts" && text.contains(ceiling["text"].as_str().unwrap()), "{text}");

    let without = brooks("sweep lessons/stack -n 1,16 --set conflict_probability=0 --format json").run().json();
    let ratio = ceiling["without_cause"].as_f64().unwrap() / without["rows"][1]["speedup.mean"].as_f64().unwrap();
    assert!((0.9..1.1).contains(&ratio), "{ratio}");
}

#[test]
fn one_random_run_supports_no_finding() {
    let (_, findings) = sweep("hello -r 1 -n 1,2,4,8 -a self_claim,preassigned");
    // The diagnosis has runs of its own.
    let is_diagnosed = |finding: &Value| ["loss", "remedy", "split"].iter().any(|kind| finding["kind"] == *kind);
    assert!(findings.iter().all(is_diagnosed), "{findings:?}");
}

#[test]
fn failed_runs_are_explained_by_the_limit_that_stops_them() {
    let (text, findings) = sweep("hello -r 10 -n 1,2,4,8 -a self_claim --set limits.time=8m");
    assert_eq!(of_kind(&findings, "failure")["limit"], "limits.time");
    assert!(text.contains("limits.time") && text.contains("finished"), "{text}");
}

#[test]
fn few_finished_runs_do_not_settle_a_job_that_can_fail() {
    let line = "sweep hello -r 10 -n 1,4 -a self_claim --set api_errors.rate=0.0005 --set retry.attempts=1";
    let advised = brooks(&format!("{line} --format json")).run().json()["answer"]["advised"].clone();
    assert!(advised.as_array().unwrap().iter().all(|team| team["settled"] == false), "{advised}");
}

#[test]
fn all_commands_name_the_same_bottleneck() {
    for command in ["run", "compare -a self_claim,preassigned", "optimal -a self_claim"] {
        let text = squeezed(&format!("{command} lessons/stack"));
        assert!(text.contains("Bottleneck") && text.contains("conflicts"), "{command}: {text}");
    }
}

#[test]
fn a_folder_has_the_page() {
    let folder = tempfile::TempDir::new().unwrap();
    brooks("sweep hello -r 3 -o out").within(&folder).run().done();
    assert!(std::fs::read_to_string(folder.path().join("out/report.html")).unwrap().contains("Amdahl"));
}
