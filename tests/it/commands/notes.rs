//! Notes are values, and reach every format.

use brooks::{Job, Note, ScenarioFile, no_files};
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;

const IDLE: &str = "
name: idle
workload: { tasks: 12 }
team: { agents: 3, profile: { latency: 10s } }
failure: { checkpoint: 5s }
rate_limits: [{ requests_per_minute: 6000, when_limited: wait }]
replications: 2
sweep: { agents: [1, 2, 4] }
";
type Settings<'a> = &'a [(&'a str, &'a str)];

const TASKS: &str = "workload: { tasks: 4 }\nteam: { agents: 2, profile: { latency: 10s } }";
const LOOPS: &str = "workload: { tasks: 2 }\nteam: { agents: 2, profile: coding-agent }";
const WORKFLOW: &str = "
workload:
  workflow:
    - { role: read, per: item, time: 2s, input: 1000, output: 10 }
    - { role: fetch, time: 1s }
    - { role: write, time: 2s, input: 1000, output: 10 }
  items: 3
team: { agents: 2 }
";

fn notes_on(scenario: &str, settings: &[(&str, &str)]) -> Vec<Note> {
    let file = ScenarioFile::parse("job.yaml", scenario.as_bytes(), &no_files()).unwrap();
    let settings = settings.iter().chain(&[("replications", "2"), ("diagnosis.runs", "0")]);
    let settings: Vec<_> = settings.map(|&(path, value)| (path.to_owned(), value.to_owned())).collect();
    Job::from(file.with(&settings).unwrap()).sweep().unwrap().notes()
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn every_format_includes_library_notes() {
    let notes = notes_on(IDLE, &[]);
    let keys: Vec<_> = notes.iter().map(Note::key).collect();
    assert_eq!(keys, [Some("failure.checkpoint"), Some("rate_limits")]);

    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("idle.yaml"), IDLE).unwrap();
    let run = |line: &str| brooks(line).within(&folder).run().exits(0);
    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).unwrap();
    run("baseline record idle.yaml");

    let texts = [
        run("sweep idle.yaml -o out --html page.html").stderr,
        read("page.html"),
        run("report out -o -").stdout,
        run("sweep idle.yaml -q --format markdown").stdout.replace('\\', ""),
        run("check idle.yaml").stdout,
    ];
    for (text, note) in texts.iter().flat_map(|text| notes.iter().map(move |note| (text, note))) {
        assert!(text.contains(note.text()), "{note} is missing from {text}");
    }

    let values: Value = notes.iter().map(Note::to_json).collect();
    for line in ["sweep idle.yaml", "check idle.yaml", "report out"] {
        assert_eq!(run(&format!("{line} -q --format json")).json()["notes"], values, "{line}");
    }
    assert_eq!(serde_json::from_str::<Value>(&read("out/notes.json")).unwrap()["notes"], values);
    for line in ["run idle.yaml", "compare idle.yaml -a self_claim,preassigned", "optimal idle.yaml -a self_claim"] {
        assert_eq!(run(&format!("{line} -q --format json")).json()["notes"][0], values[0], "{line}");
    }
}

#[test]
fn notes_name_settings_that_do_not_apply_to_the_job() {
    let errors = ("api_errors.rate", "0.1");
    let load = ("workload.requests.count", "3");
    let cases: &[(&str, Settings<'_>, &str)] = &[
        (TASKS, &[errors, ("retry.attempts", "1")], "retry.attempts"),
        (LOOPS, &[errors], "api_errors"),
        (TASKS, &[("limits.rounds", "9")], "limits.rounds"),
        (TASKS, &[("prices.cached_input", "1")], "prices.cached_input"),
        (LOOPS, &[("crash_rate", "0.1")], "team.profile.crash_rate"),
        (LOOPS, &[("workload.time", "5m")], "workload.time"),
        (LOOPS, &[("prices.cache_lifetime", "5m"), ("tool_loop.cache_lifetime", "1h")], "prices.cache_lifetime"),
        (WORKFLOW, &[load], "workload.requests"),
        (WORKFLOW, &[load, ("limits.time", "1h")], "limits.time"),
        (WORKFLOW, &[("architecture", "lead_dynamic")], "architecture"),
        (WORKFLOW, &[("pacing", "rounds")], "pacing"),
        (WORKFLOW, &[("consistency", "lock")], "consistency"),
        (WORKFLOW, &[("resources.review.service", "1s")], "resources"),
        (WORKFLOW, &[("failure.checkpoint", "1s")], "failure.checkpoint"),
        (WORKFLOW, &[("team.profile.recovery", "1s")], "team.profile.recovery"),
        (WORKFLOW, &[("team.profile.tokens.verbosity", "2")], "team.profile.tokens.verbosity"),
        (WORKFLOW, &[("team.profile.input_tokens_per_second", "9")], "team.profile.input_tokens_per_second"),
        (WORKFLOW, &[("prices.input", "9"), ("roles.read.model", "claude-haiku-4-5")], "roles.read.model"),
        (WORKFLOW, &[("roles.read.model", "claude-haiku-4-5")], "roles"),
    ];
    for (job, settings, key) in cases {
        let notes = notes_on(job, settings);
        assert!(notes.iter().any(|note| note.key() == Some(*key)), "{settings:?}: {notes:?}");
    }
}

#[test]
fn notes_are_empty_for_plain_jobs_and_explicit_defaults() {
    for job in [TASKS, LOOPS, WORKFLOW] {
        assert_eq!(notes_on(job, &[]), [], "{job}");
        assert_eq!(notes_on(job, &[("pacing", "async"), ("team.profile.error_rate", "0")]), [], "{job}");
    }
}

#[test]
fn note_on_an_unused_setting_is_the_same_in_either_architecture_order() {
    for architectures in ["self_claim,lead_dynamic", "lead_dynamic,self_claim"] {
        let line = format!("compare - -n 1..32 -r 2 -a {architectures} --set network.delay=20s --set diagnosis.runs=0");
        let notes = brooks(&line).stdin(TASKS.as_bytes()).run().exits(0).stderr;
        assert_eq!(notes.lines().count(), 1, "{notes}");
        assert!(notes.contains("no messages under self_claim"), "{notes}");
    }
}

#[test]
fn sweep_axis_error_reports_line_number() {
    let scenario = format!("{TASKS}\nsweep: {{ retry.attempts: [1, 3] }}");
    brooks("sweep -").stdin(scenario.as_bytes()).run().fails(2, "stdin:3");
}

#[test]
fn run_does_not_call_settings_unused_when_they_come_from_a_recorded_session() {
    let notes = brooks("run docs/annex/session --set replications=2").run().exits(0).stderr;
    assert!(!notes.contains("the same without it"), "{notes}");
}

#[test]
fn sweep_states_the_tokens_per_second_that_task_times_imply() {
    let scenario = "
workload: { size: 500 tokens, tasks: [{ id: a, time: 1m }, { id: b, time: 2m }] }
team: { agents: 2, profile: { latency: { task: 10s, idle: 1s } } }
prices: { output: 10 }
";
    let answer = brooks("sweep - -r 3 --format json").stdin(scenario.as_bytes()).run().exits(0).json();
    let about = |list: &str, key: &str| {
        let found = answer[list].as_array().unwrap().iter().find(|entry| entry["key"] == key);
        found.unwrap_or_else(|| panic!("{key} is not in {}", answer[list])).clone()
    };
    assert_eq!(about("notes", "workload.size")["code"], "no-effect");

    let assumed = about("assumed", "team.profile.tokens.verbosity");
    let tokens_per_second = assumed["effects"][0]["before"].as_f64().unwrap() / 10e-6 / 180.0;
    assert!(assumed["text"].as_str().unwrap().contains(&format!(" {tokens_per_second:.0} tokens")), "{assumed}");

    let mixed = scenario.replace(", time: 2m", "").replace("size:", "time: 2m, size:");
    let notes = notes_on(&mixed, &[]);
    assert!(notes.iter().any(|note| note.key() == Some("workload.size") && note.code() == "meaning"), "{notes:?}");
}

/// Calls without time zones, whose times have no unit in their names.
const CALLS: &str = "start,duration,model,input_tokens,output_tokens
2025-01-01 10:00:00,2,gpt-4o,100,10
2025-01-01 10:00:05,3,gpt-4o,200,20
";

#[test]
fn importer_notes_have_a_level_a_code_and_a_key() {
    let log = r#"{"start":1,"end":3,"model":"gpt-4o","input_tokens":100,"output_tokens":10}
{"start":4,"end":7,"model":"gpt-4o","input_tokens":200,"output_tokens":20}
"#;
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("calls.csv"), CALLS).unwrap();
    std::fs::write(folder.path().join("calls.jsonl"), format!("used {{tokens: 5}}\n{log}")).unwrap();

    let expected = [
        ("calls.csv", "note", "time-zone-assumed", None),
        ("calls.csv", "note", "unit-assumed", Some("--columns")),
        ("calls.jsonl", "warning", "banner-with-tokens", None),
    ];
    for (file, level, code, key) in expected {
        let document = brooks(&format!("replay {file} -q --format json")).within(&folder).run().exits(0).json();
        let notes = document["notes"].as_array().unwrap();
        let note = notes.iter().find(|note| note["code"] == code).unwrap_or_else(|| panic!("{code}: {notes:?}"));

        assert_eq!(note["level"], level);
        assert_eq!(note["key"].as_str(), key);
    }
}

#[test]
fn only_notes_about_column_mapping_suggest_the_columns_flag() {
    // The name of the file is in every note, and must not count as advice.
    let job = Job::from_recording("my--columns.csv", CALLS.into(), no_files()).unwrap();
    let notes = job.note_values();
    assert!(notes.iter().any(|note| note.code() == "time-zone-assumed"), "{notes:?}");
    assert!(notes.iter().any(|note| note.key() == Some("--columns")), "{notes:?}");

    for note in &notes {
        assert_eq!(note.text().contains("(give --columns in"), note.key() == Some("--columns"), "{note}");
    }
}
