//! What a recording says beyond its calls: the time before and after them, how its program ended, and whether the file
//! is complete.

use serde_json::Value;
use tempfile::TempDir;

use super::check_timings::rewritten;
use super::recorder_files::{assert_times, call, recorded, times, with};
use crate::support::binary::run_outside_ci as run;
use crate::support::files::{project, root};
use crate::support::json::{assert_near, column, doubt, lines};

/// A pool whose calls take one second each.
#[derive(Clone, Copy)]
struct Program {
    tasks: usize,
    workers: usize,
    before_s: f64,
    after_s: f64,
    exit_code: i32,
    /// The replies differ from day to day.
    day: usize,
}

const PLAIN: Program = Program { tasks: 24, workers: 4, before_s: 0.1, after_s: 0.1, exit_code: 0, day: 1 };
const NEXT_DAY: Program = Program { day: 2, ..PLAIN };

impl Program {
    fn rows(self) -> Vec<Value> {
        let first_call = 1000.0 * self.workers as f64;
        let mut rows = Vec::new();
        for task in 0..self.tasks {
            let mut row = call(first_call + (task / self.workers) as f64, task + 1, task % self.workers + 1);
            row["output_tokens"] = (100 + task * self.day % 5).into();
            rows.push(row);
        }

        let run_start = rows[0]["start"].as_f64().unwrap() - self.before_s;
        let run_seconds = self.before_s + self.tasks.div_ceil(self.workers) as f64 + self.after_s;
        let rows = with(with(rows, "run", run_start), "run_s", run_seconds);
        with(with(rows, "run_rows", self.tasks), "exit_code", self.exit_code)
    }

    fn log(self) -> String {
        lines(&self.rows())
    }

    fn interrupted_log(self) -> String {
        lines(&with(self.rows(), "interrupted", true))
    }

    fn at_stated_size(self) -> Vec<Value> {
        with(self.rows(), "size", self.workers)
    }

    fn rehearsal(self) -> String {
        lines(&with(self.at_stated_size(), "rehearsed", "exact"))
    }
}

/// Returns a series whose sizes have these seconds before their first call.
fn series(start_up: &[(usize, f64)]) -> TempDir {
    let runs = start_up.iter().map(|&(workers, before_s)| Program { workers, before_s, after_s: 0.0, ..PLAIN });
    recorded(&runs.flat_map(Program::at_stated_size).collect::<Vec<_>>())
}

fn sweep(folder: &TempDir, options: &str) -> Value {
    run(folder, &format!("sweep run.jsonl --format json {options}")).json()
}

fn screen(folder: &TempDir, command: &str, code: i32) -> String {
    run(folder, command).exits(code).stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn check(before: &str, now: &str, code: i32) -> String {
    screen(&rewritten("run.jsonl", before, now), "check", code)
}

#[test]
fn rows_and_deadlines_of_a_pool_use_the_whole_run() {
    let folder = recorded(&Program { before_s: 20.0, after_s: 10.0, ..PLAIN }.rows());

    assert_times(&times(&folder, "-n 1,4,24"), &[54.0, 36.0, 31.0]);
    assert_near(&sweep(&folder, "")["recorded"]["pool"]["span_s"], 6.0, 1e-6);
    assert_eq!(sweep(&folder, "-n 2,4,8,24 --deadline 34s")["chosen"][0]["agents"], 8);
    run(&folder, "sweep run.jsonl --deadline 20s").exits(1);
    run(&folder, "optimal run.jsonl --deadline 20s").exits(1);
}

#[test]
fn long_start_up_does_not_change_the_advice_on_a_pool() {
    for before_s in [0.1, 300.0] {
        let folder = recorded(&Program { before_s, ..PLAIN }.rows());

        assert_eq!(sweep(&folder, "-n 2,4,8,24,32")["chosen"][0]["agents"], 24);
        assert!(screen(&folder, "optimal run.jsonl -n 2,4,8,24,32", 0).contains("use 24 workers"));
    }
}

#[test]
fn rows_of_a_series_use_the_whole_run_and_keep_the_span() {
    let folder = series(&[(2, 10.0), (4, 10.0)]);

    let answer = sweep(&folder, "-n 8");

    assert_times(&column(&answer, "makespan_s.mean"), &[22.0, 16.0, 13.0]);
    assert_times(&column(&answer, "span_s.mean"), &[12.0, 6.0, 3.0]);
    assert!(screen(&folder, "sweep run.jsonl", 0).contains("include 10.0 s before the first call and after the last"));
    assert!(!screen(&series(&[(2, 0.5), (4, 0.5)]), "sweep run.jsonl", 0).contains("first call"));
}

#[test]
fn fit_of_a_series_uses_the_whole_run() {
    let fit = run(&series(&[(1, 24.0), (2, 24.0), (4, 24.0), (8, 24.0)]), "fit run.jsonl").done();

    assert!(fit.contains("50 %"), "{fit}");
}

#[test]
fn advice_on_a_series_ignores_shared_start_up_and_its_noise() {
    let answer = sweep(&series(&[(4, 60.0), (8, 61.0), (24, 65.0)]), "");

    assert_eq!(answer["chosen"][0]["agents"], 24);
}

#[test]
fn start_up_that_grows_with_the_size_counts_in_advice_and_estimates() {
    let answer = sweep(&series(&[(2, 2.0), (4, 4.0), (12, 12.0)]), "-n 8,24");

    assert_eq!(answer["chosen"][0]["agents"], 4);
    assert_times(&column(&answer, "makespan_s.mean"), &[14.0, 10.0, 11.0, 14.0, 25.0]);
}

#[test]
fn one_slow_start_is_not_extended_to_larger_sizes() {
    let answer = sweep(&series(&[(2, 0.25), (4, 0.75)]), "-n 12");

    assert_times(&column(&answer, "makespan_s.mean"), &[12.25, 6.75, 2.75]);
}

#[test]
fn check_fails_time_outside_the_calls_only_above_its_noise() {
    // A start-up of 3 s may rise by 0.5 s plus half of its length.
    for (before_s, now_s, code) in [(0.1, 0.5, 0), (0.1, 1.1, 1), (3.0, 4.9, 0), (3.0, 5.2, 1), (9.0, 0.1, 0)] {
        let before = Program { before_s, after_s: 0.0, ..PLAIN };
        let now = Program { before_s: now_s, ..before };
        check(&before.log(), &Program { day: 2, ..now }.log(), code);
        check(&before.rehearsal(), &now.rehearsal(), code);
    }
}

#[test]
fn check_allows_a_slower_processor_but_not_an_equally_long_wait() {
    let rows = |before_s: f64, cpu_s: f64, day: usize| {
        with(Program { before_s, after_s: 0.0, day, ..PLAIN }.rows(), "run_cpu_s", cpu_s)
    };
    let rehearsal = |rows: Vec<Value>| lines(&with(with(rows, "size", PLAIN.workers), "rehearsed", "exact"));

    // A start-up of 2 s may grow to 3.5 s by waiting, and to 5.5 s by computing.
    for (now_s, cpu_s, code) in [(4.0, 4.0, 0), (4.0, 2.0, 1), (5.4, 5.4, 0), (5.6, 5.6, 1), (5.6, 60.0, 1)] {
        check(&lines(&rows(2.0, 2.0, 1)), &lines(&rows(now_s, cpu_s, 2)), code);
        check(&rehearsal(rows(2.0, 2.0, 1)), &rehearsal(rows(now_s, cpu_s, 1)), code);
    }
}

#[test]
fn check_names_the_time_after_the_same_calls() {
    let folder = rewritten("run.jsonl", &PLAIN.log(), &Program { after_s: 3.9, ..PLAIN }.log());

    let text = screen(&folder, "check", 1);

    assert!(text.starts_with("fail: run: the program takes 4.0"), "{text}");
    assert!(text.contains("before the first call and after the last"), "{text}");
    run(&folder, "check --tolerance 80%").exits(0);
}

#[test]
fn noisy_start_up_does_not_reach_the_simulated_points() {
    let now = Program { before_s: 0.6, ..PLAIN }.log();
    check(&PLAIN.log(), &now, 0);

    let folder = project(&[("run.jsonl", &PLAIN.log()), ("job.yaml", "workload: { workflow: run.jsonl }")]);
    run(&folder, "baseline record job.yaml").done();
    std::fs::write(folder.path().join("run.jsonl"), now).unwrap();
    run(&folder, "check").exits(0);
}

#[test]
fn pass_of_a_rehearsal_states_what_it_allows() {
    let mut rows = with(Program { before_s: 0.2, ..PLAIN }.at_stated_size(), "rehearsed", "exact");
    rows[0]["output_tokens"] = 101.into();
    let text = check(&PLAIN.rehearsal(), &lines(&rows), 0);

    assert!(text.contains("2 % more calls, 2 % higher cost, 15 % more time and 600 ms more"), "{text}");
}

#[test]
fn rehearsal_with_the_same_totals_is_identical_unless_its_start_up_fails() {
    let text = check(&PLAIN.rehearsal(), &Program { before_s: 0.2, ..PLAIN }.rehearsal(), 0);
    assert!(text.contains("the calls, tokens, cost and span are identical"), "{text}");
    assert!(!text.contains("may not have run again"), "{text}");

    check(&PLAIN.rehearsal(), &Program { before_s: 60.0, ..PLAIN }.rehearsal(), 1);
}

#[test]
fn exact_rehearsal_may_lack_the_computing_of_an_older_baseline() {
    // Two rounds of a second, and a pause between them.
    let rehearsal = |pause_s: f64, is_exact: bool| {
        let mut rows =
            with(Program { tasks: 8, after_s: 0.1 + pause_s, ..PLAIN }.at_stated_size(), "rehearsed", "exact");
        for row in &mut rows[4..] {
            row["start"] = (row["start"].as_f64().unwrap() + pause_s).into();
        }
        lines(&with(rows, "exact", is_exact))
    };

    check(&rehearsal(0.5, false), &rehearsal(0.0, true), 0);
    check(&rehearsal(0.5, true), &rehearsal(0.0, true), 1);
    check(&rehearsal(2.0, false), &rehearsal(0.0, true), 1);
    check(&rehearsal(0.0, false), &rehearsal(0.5, true), 1);
}

#[test]
fn check_fails_in_every_format_if_the_program_ends_differently() {
    for crashed in [Program { exit_code: 1, ..PLAIN }, Program { exit_code: 1, tasks: 21, ..NEXT_DAY }] {
        let folder = rewritten("run.jsonl", &PLAIN.log(), &crashed.log());

        let text = screen(&folder, "check --allow-better --allow-inconclusive --junit out.xml", 1);
        let report = run(&folder, "check --format json").json_with_code(1);

        assert!(text.starts_with("fail: run: the program failed with exit code 1, but"), "{text}");
        assert_eq!(report["scenarios"][0]["run"]["metrics"]["exit_code"]["now"], 1.0);
        assert!(std::fs::read_to_string(folder.path().join("out.xml")).unwrap().contains("<failure"));
    }
    check(&PLAIN.log(), &NEXT_DAY.interrupted_log(), 1);
    check(&Program { exit_code: 1, ..PLAIN }.log(), &Program { exit_code: 2, ..NEXT_DAY }.log(), 1);
}

#[test]
fn failing_tests_can_be_gated_unless_they_end_early() {
    let before = Program { exit_code: 1, ..PLAIN }.log();

    check(&before, &Program { exit_code: 1, ..NEXT_DAY }.log(), 0);
    check(&before, &Program { exit_code: 1, workers: 1, ..NEXT_DAY }.log(), 1);
    assert!(check(&before, &Program { exit_code: 1, tasks: 20, ..NEXT_DAY }.log(), 4).contains("only 20 of 24 tasks"));
}

#[test]
fn server_can_be_gated_however_late_it_is_stopped() {
    let stopped_late = Program { exit_code: 130, after_s: 600.0, ..NEXT_DAY }.interrupted_log();

    check(&PLAIN.interrupted_log(), &stopped_late, 0);
    assert_times(&times(&project(&[("run.jsonl", &stopped_late)]), "-n 4"), &[6.0]);
}

#[test]
fn failed_run_is_inconclusive_if_the_baseline_has_no_ending() {
    let before = lines(&with(PLAIN.rows(), "exit_code", Value::Null));

    check(&before, &NEXT_DAY.log(), 0);
    assert!(check(&before, &Program { exit_code: 1, ..NEXT_DAY }.log(), 4).contains("failed with exit code 1"));
}

#[test]
fn sweep_says_first_that_the_program_failed() {
    let crashed = Program { exit_code: 3, ..PLAIN };
    let folder = recorded(&crashed.rows());

    assert!(screen(&folder, "sweep run.jsonl", 0).starts_with("The recorded program failed with exit code 3"));
    doubt(&sweep(&folder, ""), "unfinished_program");
    assert!(!screen(&recorded(&PLAIN.rows()), "sweep run.jsonl", 0).contains("The recorded program"));

    let repeats = recorded(&[PLAIN.rows(), Program { before_s: 0.2, ..crashed }.rows()].concat());
    run(&repeats, "sweep run.jsonl").fails(2, "did not end in the same way");
}

#[test]
fn recording_that_lost_rows_is_refused() {
    for whole in [PLAIN.log(), PLAIN.rehearsal()] {
        let cut_at_line = whole.split_inclusive('\n').take(22).collect::<String>();
        let cut_in_line = &whole[..cut_at_line.len() + 30];
        for cut in [&cut_at_line[..], cut_in_line] {
            let folder = rewritten("run.jsonl", &whole, cut);
            for command in ["check --allow-better", "sweep run.jsonl", "baseline record run.jsonl"] {
                run(&folder, command).fails(2, "22 of the 24 rows");
            }
        }
    }
}

#[test]
fn programs_of_0_15_open_and_pass_their_baselines() {
    let folder = project(&[]);
    let release = root().join("tests/releases/0.15.0");
    std::fs::create_dir(folder.path().join("programs")).unwrap();
    for name in ["run.jsonl", "series.jsonl", "rehearsal.jsonl", "programs/series.json", "programs/rehearsal.json"] {
        std::fs::copy(release.join(name), folder.path().join(name)).unwrap();
    }

    assert_eq!(sweep(&folder, "")["recorded"]["pool"]["workers"], 3);
    let series = run(&folder, "sweep series.jsonl --format json").json();
    assert_near(&series["rows"][0]["makespan_s.mean"], 1.3482, 1e-4);
    let rehearsal = run(&folder, "sweep rehearsal.jsonl --format json").json();
    assert_near(&rehearsal["rows"][0]["makespan_s.mean"], 1.5788, 1e-4);

    let text = screen(&folder, "check --strict --baselines programs", 0);
    assert_eq!(text.matches("the recording is identical").count(), 2, "{text}");
}

#[test]
fn calibrate_replaces_a_profile_but_not_another_recording() {
    let folder = project(&[("run.jsonl", &PLAIN.log()), ("paid.jsonl", &NEXT_DAY.log())]);

    for _ in 0..2 {
        run(&folder, "calibrate run.jsonl -o profile.yaml").done();
    }
    run(&folder, "calibrate run.jsonl -o paid.jsonl").fails(2, "not a learned profile");

    assert_eq!(std::fs::read_to_string(folder.path().join("paid.jsonl")).unwrap(), NEXT_DAY.log());
}

#[test]
fn crashed_run_does_not_replace_the_baseline_of_a_successful_one() {
    let folder = rewritten("run.jsonl", &PLAIN.log(), &Program { exit_code: 1, ..PLAIN }.log());

    run(&folder, "baseline record run.jsonl").fails(2, "--replace");
    run(&folder, "check").exits(1);

    run(&folder, "baseline record run.jsonl --replace").done();
    run(&folder, "check").done();
}

#[test]
fn headline_weighs_the_time_outside_the_calls_against_the_whole_run() {
    // With 32 tasks, the calls take 8 s instead of 6 s.
    for (before_s, expected) in [(600.0, "the program takes 10m"), (1.0, "the run makes 32 calls")] {
        let now = Program { tasks: 32, before_s, ..PLAIN };
        let text = check(&PLAIN.rehearsal(), &now.rehearsal(), 1);
        assert!(text.starts_with(&format!("fail: run: at 4 agents, {expected}")), "{text}");
    }
}
