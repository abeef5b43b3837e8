//! `check` in a repository: streams and loads, edited scenarios, formatters, and the limits of GitHub.

use std::fs;
use std::path::Path;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{brooks, run_outside_ci as run};

const STREAM: &str = "name: mine\nworkload: { stream: { tasks: 150, interarrival: \"exponential(mean=12s)\" } }\n\
    team: { agents: 8, profile: { latency: \"exponential(mean=20s)\" } }\n\
    architecture: { self_claim: { claims: at_decision } }\nreplications: 10\n";
const LOAD: &str = "name: mine\nworkload:\n  workflow: [{ role: writer, time: 4s, input: 500, output: 200 }]\n  \
    requests: { count: 100, interarrival: \"exponential(mean=10s)\" }\nteam: { agents: 2 }\nreplications: 10\n";
const JOB: &str = "name: mine\nworkload: { amdahl: { tasks: 8, parallel_fraction: 0.75 } }\n\
    team: { profile: { latency: \"uniform(8s..12s)\", tokens: { system: 2000 } } }\nprices: { input: 2, output: 8 }\n\
    sweep: { agents: [1, 2, 4] }\nreplications: 10\n";

fn write(folder: &TempDir, scenario: &str) {
    fs::write(folder.path().join("mine.yaml"), scenario).unwrap();
}

fn recorded(scenario: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    write(&folder, scenario);
    run(&folder, "baseline record mine.yaml").done();
    folder
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap()
}

/// Copies files of brooks 0.5.0.
fn released(files: &[&str]) -> TempDir {
    let folder = TempDir::new().unwrap();
    for file in files {
        let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases/0.5.0");
        let to = folder.path().join(file);
        fs::create_dir_all(to.parent().unwrap()).unwrap();
        fs::copy(from.join(file), to).unwrap();
    }
    folder
}

fn replace(folder: &TempDir, file: &str, from: &str, to: &str) {
    let path = folder.path().join(file);
    let text = fs::read_to_string(folder.path().join(file)).unwrap();
    assert!(text.contains(from), "{text}");
    fs::write(path, text.replacen(from, to, 1)).unwrap();
}

#[test]
fn check_judges_stream_workload_by_response_time() {
    let folder = recorded(STREAM);
    write(&folder, &STREAM.replace("mean=20s", "mean=24s"));
    let text = run(&folder, "check --markdown summary.md").exits(1).stdout;
    assert!(first_line(&text).contains("response time"), "{text}");
    assert!(fs::read_to_string(folder.path().join("summary.md")).unwrap().contains("| response time |"));
    for tolerance in ["response_s=30%", "30%"] {
        assert!(first_line(&run(&folder, &format!("check --tolerance {tolerance}")).done()).contains("response time"));
    }
}

#[test]
fn check_of_a_load_scenario_compares_p95_latency_and_failed_requests() {
    let folder = recorded(LOAD);
    write(&folder, &LOAD.replace("time: 4s", "time: 6s"));
    assert!(first_line(&run(&folder, "check").exits(1).stdout).contains("p95"));
    run(&folder, "check --tolerance request_p95_s=90%").done();
    write(&folder, &format!("{LOAD}api_errors: {{ rate: 0.2 }}\nretry: {{ attempts: 1 }}\n"));
    let json: Value = serde_json::from_str(&run(&folder, "check --format json").exits(1).stdout).unwrap();
    let metrics = json["points"][0]["metrics"].as_array().unwrap();
    let failed = metrics.iter().find(|metric| metric["metric"] == "failed_requests").unwrap();
    assert_eq!([&failed["metric"], &failed["verdict"]], ["failed_requests", "worse"]);
    assert!((failed["now"].as_f64().unwrap() - 0.2).abs() < 0.05, "{failed}");
}

#[test]
fn check_enforces_assertions_on_response_time_and_failed_requests() {
    let folder = TempDir::new().unwrap();
    for (scenario, claim, code, expected) in [
        (STREAM, "response: { at_most: 30s }", 0, "its assertion holds"),
        (STREAM, "response: { at_most: 10s }", 1, "violated: the mean response time is at most 10"),
        (LOAD, "request_p95: { at_most: 3s }", 1, "violated: the p95 time of a request is at most 3"),
        (LOAD, "request_p95: { at_most: 20s }", 0, "its assertion holds"),
        (LOAD, "failed_requests: { at_most: 0.01 }", 0, "at most 1 % of requests fail"),
        (STREAM, "request_p95: { at_most: 3s }", 1, "violated: the p95 time of a request is at most 3"),
        (STREAM, "failed_requests: { at_most: 0.01 }", 2, "the workload is no workflow"),
    ] {
        write(&folder, &format!("{scenario}assert: [{{ {claim} }}]\n"));
        let ran = run(&folder, "check mine.yaml").exits(code);
        assert!(format!("{}{}", ran.stdout, ran.stderr).contains(expected), "{claim}: {}{}", ran.stdout, ran.stderr);
    }
}

const TWO_STEPS: &str = "name: api
replications: 10
workload:
  workflow: [{role: a, time: 'lognormal(mean=3s, cv=0.5)'}, {role: b, time: 2s}]
  requests: {count: 40, interarrival: 'exponential(mean=4s)'}
team: {agents: 2}
";

#[test]
fn an_assertion_on_response_time_is_rejected_for_a_workflow() {
    let folder = TempDir::new().unwrap();
    let text = format!("{TWO_STEPS}assert: [{{response: {{at_most: 4.8s}}}}]");
    std::fs::write(folder.path().join("api.yaml"), text).unwrap();
    run(&folder, "check api.yaml").fails(2, "the workload is a workflow; expected request_p95");
}

#[test]
fn workflow_edit_is_reported_as_workload_change() {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("api.yaml"), TWO_STEPS).unwrap();
    run(&folder, "baseline record api.yaml").done();
    replace(&folder, "api.yaml", "mean=3s", "mean=6s");
    let text = run(&folder, "check").exits(1).stdout;
    assert!(text.contains("\n  the workload changed since"), "{text}");
}

#[test]
fn check_notes_that_old_stream_baseline_lacks_response_time() {
    let folder = released(&["stream.yaml", "streams/stream.json"]);
    let text = run(&folder, "check --baselines streams").done();
    assert!(text.contains("the baseline lacks response time") && text.contains("Record it again"), "{text}");
    replace(&folder, "stream.yaml", "mean=12s", "mean=12.1s");
    let text = run(&folder, "check --baselines streams").done();
    assert!(first_line(&text).contains("the baseline is too old: response time"), "{text}");
}

#[test]
fn passing_check_summarises_the_effect_of_an_edit() {
    let folder = recorded(JOB);
    write(&folder, &JOB.replace("system: 2000", "system: 2020"));
    let text = run(&folder, "check").done();
    assert!(first_line(&text).contains("largest change") && first_line(&text).contains("cost +"), "{text}");
    assert!(text.contains("team.profile.tokens.system 2000 -> 2020"), "{text}");
    run(&folder, "check --refuse-changes").fails(2, "team.profile.tokens.system 2000 -> 2020");
    run(&folder, "check --prices mine.yaml").fails(2, "--prices applies to a recording");
}

#[test]
fn accept_command_refuses_a_result_that_a_later_edit_made_outdated() {
    let folder = recorded(JOB);
    let before = fs::read(folder.path().join("baselines/mine.json")).unwrap();
    write(&folder, &JOB.replace("system: 2000", "system: 3000"));
    run(&folder, "check").exits(1);
    write(&folder, &JOB.replace("system: 2000", "system: 4000"));
    assert!(run(&folder, "baseline review").done().contains("is out of date"));
    run(&folder, "baseline accept").fails(2, "team.profile.tokens.system 3000 -> 4000");
    assert_eq!(fs::read(folder.path().join("baselines/mine.json")).unwrap(), before);
    run(&folder, "check").exits(1);
    run(&folder, "baseline accept").done();
    run(&folder, "check --strict").done();
    // A check of another file stays valid as long as that file does.
    fs::write(folder.path().join("other.yaml"), JOB).unwrap();
    run(&folder, "check other.yaml").exits(1);
    run(&folder, "baseline accept").done();
}

/// Sorts keys and writes 1.0 as 1, as `jq -S` does.
fn reformatted(value: &Value) -> Value {
    match value {
        Value::Object(map) => {
            let mut entries: Vec<_> = map.iter().map(|(key, value)| (key.clone(), reformatted(value))).collect();
            entries.sort_by(|a, b| a.0.cmp(&b.0));
            Value::Object(entries.into_iter().collect())
        }
        Value::Array(items) => items.iter().map(reformatted).collect(),
        _ => value
            .as_f64()
            .filter(|it| it.fract() == 0.0 && it.abs() < 1e15)
            .map_or(value.clone(), |it| (it as i64).into()),
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn baseline_checksum_allows_reformatting_but_not_edits() {
    use brooks::internal::experiment::baseline::file::{read, write};
    let folder = recorded(JOB);
    let mut paths = vec![folder.path().join("baselines/mine.json")];
    let inside = |path: &Path| fs::read_dir(path).into_iter().flatten().map(|entry| entry.unwrap().path());
    let releases = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases");
    paths.extend(inside(&releases).flat_map(|release| inside(&release)).flat_map(|folder| inside(&folder)));
    let texts = paths.iter().filter_map(|path| fs::read_to_string(path).ok());
    let baselines: Vec<String> = texts.filter(|text| text.starts_with("{\n\"schema_version\"")).collect();
    assert!(baselines.len() > 20);
    for text in baselines {
        let mut document = reformatted(&serde_json::from_str(&text).unwrap());
        let opened = |document: &Value| read("b.json", format!("{document:#}").as_bytes(), "");
        let original = read("b.json", text.as_bytes(), "").unwrap();
        assert_eq!(write(&opened(&document).unwrap()), write(&original));
        let figures = ["/points/0/mean", "/timings/curves/0/sizes/0/runs/0", "/series/sizes/0/runs/0/refusals"];
        let figure = figures.into_iter().find(|path| document.pointer(path).is_some()).unwrap();
        *document.pointer_mut(figure).unwrap() = 12_345.into();
        assert!(opened(&document).unwrap_err().to_string().contains("checksum does not match"));
    }
}

#[test]
fn job_summary_stays_under_the_limit_of_github() {
    let folder = recorded(JOB);
    write(&folder, &JOB.replace("system: 2000", "system: 3000"));
    let path = folder.path().join("summary.md");
    for earlier in [998_000, 999_500, 999_990] {
        fs::write(&path, "\n".repeat(earlier)).unwrap();
        brooks("check --github").within(&folder).env("GITHUB_STEP_SUMMARY", &path).run().exits(1);
        let summary = fs::read_to_string(&path).unwrap();
        assert!(summary.len() <= 1_000_000 && summary.matches("```").count().is_multiple_of(2));
        assert_eq!(summary.contains("fail: mine"), earlier < 999_990);
    }
}

#[test]
fn github_annotations_use_paths_relative_to_repository_root() {
    let root = TempDir::new().unwrap();
    let inner = root.path().join("checkout/services/desk");
    fs::create_dir_all(&inner).unwrap();
    fs::write(inner.join("mine.yaml"), JOB).unwrap();
    brooks("baseline record ./mine.yaml").within(&inner).run().done();
    let check = || brooks("check --github").within(&inner).env("GITHUB_WORKSPACE", root.path()).run().stdout;
    fs::write(inner.join("mine.yaml"), JOB.replace("system: 2000", "system: 3000")).unwrap();
    assert!(check().contains("::error file=checkout/services/desk/mine.yaml,"), "{}", check());
    fs::create_dir(root.path().join("checkout/.git")).unwrap();
    assert!(check().contains("::error file=services/desk/mine.yaml,"), "{}", check());
    fs::write(inner.join("mine.yaml"), JOB.replace("system: 2000", "system: many")).unwrap();
    assert!(check().contains("::error file=services/desk/mine.yaml,line=3"), "{}", check());
}

#[test]
fn verdict_explains_why_points_were_not_compared() {
    let cut_off = format!("{STREAM}limits: {{ time: 600s }}\n");
    for (old, from, to, code, expected) in [
        (cut_off.as_str(), "mean=20s", "mean=60s", 4, "where too few runs complete"),
        (JOB, "prices: { input: 2, output: 8 }", "", 4, "the prices are gone"),
        (JOB, "[1, 2, 4]", "[1, 2, 3]", 0, "not compared: 1 new point"),
    ] {
        let folder = recorded(old);
        write(&folder, &old.replace(from, to));
        let text = run(&folder, "check --junit junit.xml").exits(code).stdout;
        assert!(first_line(&text).contains(expected), "{text}");
        assert_eq!(fs::read_to_string(folder.path().join("junit.xml")).unwrap().contains("<error"), code == 4);
    }
    let folder = recorded(LOAD);
    write(&folder, &LOAD.replace("requests:", "# requests:"));
    run(&folder, "check").fails(2, "workload.requests has been removed");
}
