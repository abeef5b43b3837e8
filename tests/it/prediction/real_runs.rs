//! Sweeps of real runs in rounds. The expected figures are the totals in the headers of the two shipped runs.

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};

const CENTRALIZED: &str = "traces/centralized.steps.jsonl";
const DECENTRALIZED: &str = "traces/decentralized.steps.jsonl";
const CANNOT_TELL: &str = "One run cannot show whether another size is faster";

/// Runs a command outside the repository, so that it reads the built-in copies of the runs.
fn run(folder: &TempDir, line: &str) -> Ran {
    brooks(line).within(folder).run()
}

fn folder() -> TempDir {
    TempDir::new().expect("a folder")
}

fn sweep(folder: &TempDir, arguments: &str) -> Value {
    run(folder, &format!("sweep {arguments} -r 10 --set diagnosis.runs=0 --format json")).json()
}

fn shipped(name: &str) -> String {
    std::fs::read_to_string(std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(name)).expect("a shipped run")
}

fn header(name: &str) -> Value {
    serde_json::from_str(shipped(name).lines().next().expect("a header")).expect("JSON")
}

/// Writes a copy of a shipped run with an edited header.
fn write_edited(folder: &TempDir, source: &str, name: &str, edit: impl FnOnce(&mut Value)) {
    let mut header = header(source);
    edit(&mut header);
    let text = shipped(source);
    let (_, steps) = text.split_once('\n').expect("steps");
    std::fs::write(folder.path().join(name), format!("{header}\n{steps}")).expect("a file");
}

fn column(document: &Value, name: &str) -> Vec<f64> {
    let rows = document["rows"].as_array().expect("rows");
    rows.iter().map(|row| row[name].as_f64().unwrap_or(f64::NAN)).collect()
}

fn doubts(document: &Value) -> Vec<&str> {
    document["doubts"].as_array().expect("doubts").iter().filter_map(|doubt| doubt["kind"].as_str()).collect()
}

#[track_caller]
fn assert_close(actual: f64, expected: f64) {
    assert!((actual / expected - 1.0).abs() < 1e-6, "{actual} is not {expected}");
}

/// Checks that a row has the time and the tokens of a shipped run.
#[track_caller]
fn assert_row_is_recording(document: &Value, row: usize, name: &str) {
    let header = header(name);
    let total = |key: &str| header["totals"][key].as_f64().expect("a total");
    assert_close(column(document, "makespan_s.mean")[row], total("duration_us") / 1e6);
    assert_close(column(document, "input_tokens.mean")[row], total("gen_ai.usage.input_tokens"));
    assert_close(column(document, "output_tokens.mean")[row], total("gen_ai.usage.output_tokens"));
}

#[test]
fn assigned_tasks_keep_their_curve_and_pass_through_the_recording() {
    let folder = folder();
    let document = sweep(&folder, &format!("{CENTRALIZED} -n 1,3,5 --seed 8"));
    assert_row_is_recording(&document, 1, CENTRALIZED);
    assert_eq!(doubts(&document), [] as [&str; 0]);

    // The paper's other runs of this job took 30.4 s with one agent and 14.9 s with five, at the median.
    let times = column(&document, "makespan_s.mean");
    assert!((times[0] / 30.4 - 1.0).abs() < 0.3 && (times[2] / 14.9 - 1.0).abs() < 0.3, "{times:?}");
    assert_close(column(&document, "speedup.mean")[2], times[0] / times[2]);

    let without_recorded_size = sweep(&folder, &format!("{CENTRALIZED} -n 5 --seed 8"));
    assert_close(column(&without_recorded_size, "makespan_s.mean")[0], times[2]);

    let screen = run(&folder, &format!("sweep {CENTRALIZED} -n 1,3 -r 10")).done();
    assert!(screen.contains("scaled by") && !screen.contains("never finishes"), "{screen}");
}

#[test]
fn amdahls_law_takes_its_parallel_fraction_from_the_task_list() {
    // Two of the twenty tasks form a chain, so five agents get 1 / (0.1 + 0.9 / 5).
    let document = sweep(&folder(), &format!("{CENTRALIZED} -n 1,3,5"));
    assert_close(column(&document, "amdahl_bound")[2], 1.0 / 0.28);
    assert_close(document["laws"][0]["serial_share"].as_f64().expect("a share"), 0.1);
    // The three recorded agents get 1 / (0.1 + 0.9 / 3).
    let screen = run(&folder(), &format!("run {CENTRALIZED}")).done();
    assert!(screen.lines().any(|line| line.starts_with("Amdahl") && line.contains(" 2.5")), "{screen}");
}

#[test]
fn claiming_team_repeats_the_recording_with_a_doubt() {
    let folder = folder();
    let document = sweep(&folder, &format!("{DECENTRALIZED} -n 2,3,40"));
    for row in 0..3 {
        assert_row_is_recording(&document, row, DECENTRALIZED);
    }
    assert!(column(&document, "speedup.mean").iter().all(|speedup| speedup.is_nan()));
    assert_eq!(doubts(&document), ["unpredicted"]);
    assert_eq!(document["advice"][0]["agents"], 1);
    assert_eq!(document["answer"]["findings"], serde_json::json!([]));
    assert!(document["recorded"]["simulated_s"].as_f64().expect("the unscaled time") > 50.0);

    let csv = run(&folder, &format!("sweep {DECENTRALIZED} -n 1,2 -r 5 --format csv"));
    assert!(csv.stderr.contains(CANNOT_TELL), "{}", csv.stderr);
    assert_eq!(csv.done().lines().count(), 3);
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn claiming_team_gets_no_curve_in_any_report() {
    let folder = folder();
    let screen = run(&folder, &format!("sweep {DECENTRALIZED} -r 5 -o out")).done();
    let stored = run(&folder, "report out").done();
    let page = std::fs::read_to_string(folder.path().join("out/report.html")).expect("a page");
    for text in [screen, stored, page] {
        assert!(text.contains(CANNOT_TELL) && text.contains("brooks analyze"), "{text}");
        assert!(!text.contains("Amdahl") && !text.contains("<svg"), "{text}");
    }
    assert!(!folder.path().join("out/curve.svg").exists());

    let optimal = run(&folder, &format!("optimal {DECENTRALIZED} --max-agents 2")).done();
    assert!(optimal.starts_with("Use 1 agent") && optimal.contains(CANNOT_TELL), "{optimal}");
}

#[test]
fn changed_settings_are_simulated_but_prices_are_not_a_change() {
    let folder = folder();
    let changed = sweep(&folder, &format!("{DECENTRALIZED} -n 1,3 --axis team.profile.error_rate=0,0.4"));
    assert_eq!(doubts(&changed), ["unconfirmed"]);
    let rows = changed["rows"].as_array().expect("rows");
    let as_recorded = rows.iter().position(|row| row["agents"] == 3).expect("the recorded team without errors");
    assert_row_is_recording(&changed, as_recorded, DECENTRALIZED);
    let times = column(&changed, "makespan_s.mean");
    assert!(times[1] > 1.2 * times[0], "errors slow one agent down: {times:?}");
    assert_eq!(
        doubts(&sweep(&folder, &format!("{CENTRALIZED} -n 3 --set team.profile.error_rate=0.2"))),
        ["unconfirmed"]
    );

    let priced = sweep(&folder, &format!("{DECENTRALIZED} -n 1,3 --set prices.input=2 --set prices.output=10"));
    assert_eq!(doubts(&priced), ["unpredicted"]);
    assert_close(column(&priced, "cost.mean")[0], (2.0 * 39_655.0 + 10.0 * 4_970.0) / 1e6);
}

#[test]
fn run_without_task_list_or_end_predicts_nothing() {
    let folder = folder();
    write_edited(&folder, CENTRALIZED, "unlisted.steps.jsonl", |header| {
        for task in header["tasks"].as_array_mut().expect("tasks") {
            *task = serde_json::json!({ "id": task["id"], "depends_on": [] });
        }
    });
    let unlisted = sweep(&folder, "unlisted.steps.jsonl -n 1,3");
    assert_row_is_recording(&unlisted, 0, CENTRALIZED);
    assert_eq!(unlisted["advice"][0]["agents"], 3);
    assert!(unlisted["notes"].to_string().contains("the task list is missing"));

    write_edited(&folder, CENTRALIZED, "failed.steps.jsonl", |header| header["outcome"]["success"] = false.into());
    let failed = sweep(&folder, "failed.steps.jsonl -n 1,3");
    assert_eq!(failed["advice"][0]["agents"], Value::Null);
    assert_eq!(doubts(&failed), ["unpredicted"]);

    let changed = sweep(&folder, "failed.steps.jsonl -n 1,3 --set team.profile.error_rate=0");
    assert_eq!(changed["advice"][0]["agents"], Value::Null);
    assert!(changed["doubts"].to_string().contains("more or less time"), "{}", changed["doubts"]);
}

/// Writes a copy of the centralized run in which only the first `matched` tasks name the files that the agents wrote.
fn write_mismatched(folder: &TempDir, name: &str, matched: usize) {
    let mut records: Vec<Value> =
        shipped(CENTRALIZED).lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    for task in &mut records[0]["tasks"].as_array_mut().expect("tasks")[matched..] {
        task["x.writes"] = serde_json::json!(["other.py"]);
    }
    for step in &mut records[1..] {
        let fields = step.as_object_mut().expect("a step");
        fields.remove("task");
        // Without completions, no policy can be learned.
        fields.remove("task.events");
    }
    let lines: Vec<String> = records.iter().map(Value::to_string).collect();
    std::fs::write(folder.path().join(name), lines.join("\n") + "\n").expect("a file");
}

#[test]
fn task_list_that_matches_few_calls_predicts_nothing_and_is_not_called_missing() {
    let folder = folder();
    for matched in [0, 3] {
        write_mismatched(&folder, "run.steps.jsonl", matched);
        let document = sweep(&folder, "run.steps.jsonl -n 1,3");
        assert_row_is_recording(&document, 0, CENTRALIZED);
        assert!(document["answer"].to_string().contains("can be matched"), "{}", document["answer"]);
        assert!(!document.to_string().contains("list is missing"));
    }
}

#[test]
fn longest_chain_of_the_list_gets_no_share_of_the_recorded_time() {
    let folder = folder();
    write_mismatched(&folder, "run.steps.jsonl", 12);
    let screen = run(&folder, "sweep run.steps.jsonl -n 1,3 -r 5").done();
    let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(screen.contains("12 of its 20 tasks") && screen.contains("2 of the 20 tasks (p = 0.9)."), "{screen}");
}

#[test]
fn learned_policy_gives_no_advice_under_another_architecture() {
    let folder = folder();
    let other = sweep(&folder, &format!("{CENTRALIZED} -n 1,3 -a self_claim"));
    assert_eq!(other["advice"][0]["agents"], Value::Null);
    assert!(other["doubts"].to_string().contains("another architecture"), "{}", other["doubts"]);

    let recorded = sweep(&folder, &format!("{CENTRALIZED} -n 1,3 -a preassigned"));
    assert_eq!(recorded["advice"][0]["agents"], 3);
}

#[test]
fn folder_of_repeats_uses_the_median_completed_run() {
    let folder = folder();
    for (seconds, success) in [(90, true), (21, true), (30, true), (200, false), (300, false)] {
        write_edited(&folder, CENTRALIZED, &format!("{seconds}.steps.jsonl"), |header| {
            header["trace"] = format!("run-{seconds}").into();
            header["totals"]["duration_us"] = (seconds * 1_000_000).into();
            header["outcome"]["success"] = success.into();
        });
    }
    let document = sweep(&folder, ". -n 3");
    assert_eq!(document["recorded"]["trace"], "run-30");
    assert_close(column(&document, "makespan_s.mean")[0], 30.0);
}

#[test]
fn simulation_over_ten_percent_off_is_a_warning() {
    let folder = folder();
    for (name, level) in [(CENTRALIZED, "note"), (DECENTRALIZED, "warning")] {
        let document = sweep(&folder, &format!("{name} -n 3"));
        let notes = document["notes"].as_array().expect("notes");
        let note = notes.iter().find(|note| note["code"] == "reproduction").expect("the note");
        assert_eq!(note["level"], level, "{name}");
    }
}

#[test]
fn summary_table_beside_recordings_is_skipped_with_a_note() {
    let folder = folder();
    write_edited(&folder, CENTRALIZED, "run.steps.jsonl", |_| ());
    let summary = "model,agents,runs,completed,seconds\na,1,14,14,48.1\na,2,15,15,66.2\na,3,15,12,70.5\n";
    std::fs::write(folder.path().join("means.csv"), summary).expect("a file");

    let document = run(&folder, "import auto . --format json").json();
    assert_eq!(document["traces"].as_array().map(Vec::len), Some(1));
    assert!(document["notes"].to_string().contains("skipped-summary"), "{}", document["notes"]);
}
