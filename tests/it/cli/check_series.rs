//! `baseline record` and `check` on a program that was recorded or rehearsed at several sizes.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::check_timings::rewritten;
use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;

/// A pool whose calls all take about the same time.
#[derive(Clone, Copy)]
pub(super) struct Program {
    pub(super) tasks: u32,
    /// No more calls than this run at once.
    pub(super) cap: u32,
    pub(super) call_s: f64,
    pub(super) prompt: u32,
    pub(super) is_rehearsed: bool,
    /// Real replies and their times differ from day to day.
    pub(super) day: u32,
}

pub(super) const REAL: Program = Program { tasks: 96, cap: 99, call_s: 2.0, prompt: 500, is_rehearsed: false, day: 1 };
pub(super) const REHEARSED: Program = Program { tasks: 8, is_rehearsed: true, ..REAL };

impl Program {
    pub(super) fn log(self, sizes: &[u32]) -> String {
        let mut text = String::new();
        for (index, &size) in (0..).zip(sizes) {
            let started = 1.8e9 + f64::from(100_000 * self.day + 1000 * index);
            let workers = size.min(self.cap);
            for task in 0..self.tasks {
                let luck = if self.is_rehearsed { 0 } else { (task * 7 + self.day * (3 + task)) % 10 };
                let mut row = json!({
                    "recorder": 1, "run": started, "size": size, "task": format!("item-{task}"), "status": 200,
                    "start": started + 1.0 + self.call_s * f64::from(task / workers), "thread": task % workers + 1,
                    "duration_s": self.call_s * (0.999 - 0.01 * f64::from(luck)), "model": "gpt-5-mini",
                    "input_tokens": self.prompt, "output_tokens": 200 + luck,
                });
                if self.is_rehearsed {
                    row["rehearsed"] = "exact".into();
                }
                let _ = writeln!(text, "{row}");
            }
        }
        text
    }
}

fn rerun(before: Program, now: Program, sizes: &[u32]) -> TempDir {
    rewritten("job.jsonl", &before.log(sizes), &Program { day: 2, ..now }.log(sizes))
}

fn series(folder: &TempDir, options: &str, code: i32) -> Value {
    run(folder, &format!("check --format json {options}")).json_with_code(code)["scenarios"][0]["series"].clone()
}

fn verdicts(series: &Value) -> Vec<&str> {
    series["sizes"].as_array().unwrap().iter().map(|size| size["verdict"].as_str().unwrap()).collect()
}

#[test]
fn every_output_names_a_regression_at_the_largest_size() {
    let folder = rerun(REAL, Program { cap: 4, ..REAL }, &[2, 4, 8]);
    assert_eq!(verdicts(&series(&folder, "job.jsonl", 1)), ["equivalent", "equivalent", "worse"]);

    let screen = run(&folder, "check --junit out.xml --markdown out.md --github").exits(1).stdout;
    assert!(screen.starts_with("fail: job: at 8 agents, the run takes "), "{screen}");
    assert!(screen.lines().any(|line| line.starts_with("::error") && line.contains("at 8 agents")), "{screen}");
    assert!(!screen.contains("\n2 agents:") && run(&folder, "check -v").exits(1).stdout.contains("\n2 agents:"));

    let [junit, markdown] = ["out.xml", "out.md"].map(|name| fs::read_to_string(folder.path().join(name)).unwrap());
    let failed: Vec<&str> = junit.split("<testcase").filter(|case| case.contains("<failure")).collect();
    assert!(!failed.is_empty() && failed.iter().all(|case| case.contains("job.agents=8")), "{junit}");
    assert!(markdown.contains("xychart") && markdown.contains("#### job: 8 agents"), "{markdown}");

    let csv = run(&folder, "check --format csv").exits(1).stdout;
    let worse: Vec<&str> = csv.lines().filter(|row| row.ends_with(",worse")).collect();
    assert!(!worse.is_empty() && worse.iter().all(|row| row.starts_with("job,agents=8,")), "{csv}");
}

#[test]
fn worst_size_is_the_one_that_lost_most() {
    let folder = rerun(REHEARSED, Program { cap: 1, ..REHEARSED }, &[1, 2, 8]);
    let series = series(&folder, "", 1);
    assert_eq!(verdicts(&series), ["identical", "worse", "worse"]);
    assert_eq!(series["worst_agents"], 8);
}

#[test]
fn missing_size_is_inconclusive_unless_another_size_fails() {
    let before = REHEARSED.log(&[2, 8]);
    let folder = rewritten("job.jsonl", &before, &REHEARSED.log(&[2, 16]));
    let report = run(&folder, "check --format json").json_with_code(4);
    assert_eq!(report["scenarios"][0]["series"]["missing_sizes"], json!([8]));
    assert_eq!(report["scenarios"][0]["not_checked"][0]["name"], "16 agents");

    series(&rewritten("job.jsonl", &before, &Program { cap: 1, ..REHEARSED }.log(&[2])), "", 1);
    let real = rewritten("job.jsonl", &REAL.log(&[2, 8]), &REAL.log(&[2]));
    assert_eq!(series(&real, "", 4)["missing_sizes"], json!([8]));
}

/// Returns a rehearsal whose run has waited for a core.
fn queued(program: Program, key: &str, seconds: f64) -> String {
    program.log(&[2]).replace("{\"recorder\":1,", &format!("{{\"recorder\":1,\"{key}\":{seconds},"))
}

#[test]
fn busy_machine_makes_the_time_inconclusive() {
    // The runs take 8 and 12 s.
    let slow = Program { call_s: 3.0, ..REHEARSED };
    let quiet = REHEARSED.log(&[2]);

    let folder = rewritten("job.jsonl", &quiet, &queued(slow, "queued_s", 3.5));
    let screen = run(&folder, "check").exits(4).stdout;
    assert!(screen.split_whitespace().collect::<Vec<_>>().join(" ").contains("machine was busy"), "{screen}");

    series(&rewritten("job.jsonl", &quiet, &queued(slow, "queued_s", 1.0)), "", 1);
    series(&rewritten("job.jsonl", &quiet, &queued(slow, "queued_outside_s", 3.5)), "", 1);
    series(&rewritten("job.jsonl", &quiet, &queued(Program { prompt: 900, ..slow }, "queued_s", 3.5)), "", 1);
    series(&rewritten("job.jsonl", &quiet, &queued(REHEARSED, "queued_s", 3.5)), "", 0);

    // A baseline from a busy machine neither shows a gain nor hides a loss.
    series(&rewritten("job.jsonl", &queued(slow, "queued_s", 4.0), &quiet), "", 4);
    series(&rewritten("job.jsonl", &queued(slow, "queued_s", 4.0), &Program { call_s: 3.1, ..slow }.log(&[2])), "", 4);
}

#[test]
fn repeats_of_a_size_are_averaged() {
    for program in [REAL, REHEARSED] {
        let folder = rewritten("job.jsonl", &program.log(&[2, 8]), &Program { day: 2, ..program }.log(&[2, 8, 2, 2]));
        let size = &series(&folder, "", 0)["sizes"][0];
        assert_eq!(size["runs"], json!([1, 3]));
        assert_eq!(size["llm_calls"][0], size["llm_calls"][1]);
    }
}

#[test]
fn time_of_a_rehearsal_may_change_by_15_percent_or_a_quarter_second() {
    // Two workers need four rounds.
    for (before, now, code) in [(2.0, 2.28, 0), (2.0, 2.32, 1), (2.0, 1.7, 1), (0.1, 0.16, 0), (0.1, 0.17, 1)] {
        let folder = rerun(Program { call_s: before, ..REHEARSED }, Program { call_s: now, ..REHEARSED }, &[2]);
        series(&folder, "", code);
        series(&folder, "--allow-better", i32::from(code == 1 && now > before));
    }

    let folder = rerun(REHEARSED, Program { call_s: 2.2, ..REHEARSED }, &[2]);
    series(&folder, "--tolerance 5%", 1);
    series(&folder, "--strict", 1);
}

#[test]
fn rehearsal_of_a_single_call_is_decided() {
    let single = Program { tasks: 1, ..REHEARSED };
    series(&rerun(single, Program { call_s: 2.02, ..single }, &[1]), "", 0);
    let longer = series(&rerun(single, Program { prompt: 600, ..single }, &[1]), "", 1);
    assert_eq!(longer["sizes"][0]["run"]["metrics"]["cost"]["verdict"], "worse");
}

#[test]
fn borrowed_replies_widen_the_tolerance_of_the_cost() {
    let before = REHEARSED.log(&[8]);
    // A prompt of 600 tokens makes a call 5 % more expensive, and one of 800 tokens 14 %.
    for (prompt, reply, options, code) in [
        (600, "exact", "", 1),
        (600, "borrowed", "", 0),
        (600, "borrowed", "--tolerance cost=2%", 1),
        (800, "borrowed", "", 1),
    ] {
        let now = Program { prompt, ..REHEARSED }.log(&[8]).replace("exact", reply);
        series(&rewritten("job.jsonl", &before, &now), options, code);
    }
}

#[test]
fn slower_provider_passes_a_real_series_with_a_warning() {
    let screen = run(&rerun(REAL, Program { call_s: 3.0, ..REAL }, &[2, 8]), "check").done();
    assert!(screen.contains("warning: job: at 8 agents"), "{screen}");
}

#[test]
fn small_real_series_is_inconclusive_and_names_rehearse() {
    let small = Program { tasks: 8, ..REAL };
    let screen = run(&rerun(small, small, &[2, 4]), "check").exits(4).stdout;
    assert!(screen.contains("--replies") && !screen.contains("log 20"), "{screen}");

    let advice = run(&project(&[("job.jsonl", &small.log(&[2, 4]))]), "baseline record job.jsonl").done();
    assert!(advice.contains("brooks rehearse") && !advice.contains("Commit the file"), "{advice}");
}

#[test]
fn failed_rehearsal_blames_the_machine_only_for_slower_calls_and_lists_no_improvement() {
    let screen = |now| run(&rerun(REHEARSED, now, &[2]), "check").exits(1).stdout;

    assert!(screen(Program { call_s: 2.6, ..REHEARSED }).contains("busy"));
    assert!(!screen(Program { cap: 1, ..REHEARSED }).contains("busy"));
    assert!(!screen(Program { call_s: 1.0, prompt: 2000, ..REHEARSED }).contains("takes"));
}

#[test]
fn borrowed_replies_widen_the_tolerance_of_the_calls() {
    let before = Program { tasks: 38, ..REHEARSED }.log(&[8]);
    for (reply, verdict, code) in [("exact", "worse", 1), ("borrowed", "equivalent", 0)] {
        let now = Program { tasks: 40, ..REHEARSED }.log(&[8]).replace("exact", reply);
        let series = series(&rewritten("job.jsonl", &before, &now), "", code);
        assert_eq!(series["sizes"][0]["run"]["metrics"]["llm_calls"]["verdict"], verdict);
    }
}

#[test]
fn rehearsal_is_never_compared_with_real_runs() {
    let rehearsal = REHEARSED.log(&[2, 8]);
    for real in [REAL.log(&[2, 8]), REAL.log(&[2])] {
        for (before, now) in [(&real, &rehearsal), (&rehearsal, &real)] {
            let folder = rewritten("job.jsonl", before, now);
            for target in ["", "job.jsonl"] {
                run(&folder, &format!("check --allow-inconclusive {target}")).fails(2, "a rehearsal");
            }
        }
    }
}

#[test]
fn baseline_of_a_series_keeps_its_prices_and_survives_a_formatter() {
    let prices = "models: { gpt-5-mini: { input: 1000, output: 0 } }";
    let folder = project(&[("job.jsonl", &REHEARSED.log(&[2, 8])), ("prices.yaml", prices)]);
    run(&folder, "baseline record job.jsonl -n 4").fails(2, "-n does not apply");
    run(&folder, "baseline record job.jsonl --prices prices.yaml").done();

    let path = folder.path().join("baselines/job.json");
    let baseline: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    fs::write(&path, serde_json::to_string_pretty(&baseline).unwrap()).unwrap();
    assert_eq!(series(&folder, "--strict", 0)["sizes"][0]["cost"], json!([4.0, 4.0]));
}

#[test]
fn fewer_calls_in_a_rehearsal_pass_only_with_a_new_baseline() {
    let folder = rerun(REHEARSED, Program { tasks: 4, ..REHEARSED }, &[2]);

    for options in ["", "--allow-better --allow-inconclusive"] {
        let screen = run(&folder, &format!("check {options}")).exits(1).stdout;
        assert!(screen.starts_with("fail: job: at 2 agents, the run makes 4 calls instead of 8\n"), "{screen}");
        assert!(screen.contains("work was lost") && !screen.contains("--allow-better lets"), "{screen}");
    }
    run(&folder, "baseline record job.jsonl").done();
    run(&folder, "check").done();
}

#[test]
fn headline_names_the_largest_loss_and_prefers_its_cause() {
    for (now, expected) in [
        // The cost rises by 5 %, and the time by a factor of 8.
        (Program { prompt: 600, cap: 1, ..REHEARSED }, "the run takes"),
        (Program { prompt: 9000, call_s: 2.5, ..REHEARSED }, "the run costs"),
        // The calls, the cost and the time all double.
        (Program { tasks: 16, ..REHEARSED }, "the run makes 16 calls"),
    ] {
        let screen = run(&rerun(REHEARSED, now, &[8]), "check").exits(1).stdout;
        assert!(screen.starts_with(&format!("fail: job: at 8 agents, {expected}")), "{screen}");
    }
}
