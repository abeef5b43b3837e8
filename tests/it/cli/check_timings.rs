//! `baseline record` and `check` on tables of measured timings.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::run_outside_ci as run;
use crate::support::files::project;
use crate::support::json::assert_near;

pub(super) const SIZES: [u32; 3] = [1, 4, 16];
/// The three runs of each size differ by these factors, whose logarithms have a standard deviation of 0.0198.
pub(super) const LUCK: [f64; 3] = [1.0 / 1.02, 1.0, 1.02];

pub(super) fn perfect(size: u32) -> f64 {
    1600.0 / f64::from(size)
}

/// The loss grows evenly with the logarithm of the size, and halves the speedup of 16 agents.
pub(super) fn halved(size: u32) -> f64 {
    perfect(size) * f64::from(size).sqrt().sqrt()
}

pub(super) fn rows(prefix: &str, seconds: impl Fn(u32) -> f64) -> String {
    let mut text = String::new();
    for luck in LUCK {
        for size in SIZES {
            let _ = writeln!(text, "{prefix}{size},{}", luck * seconds(size));
        }
    }
    text
}

pub(super) fn table(seconds: impl Fn(u32) -> f64) -> String {
    format!("agents,seconds\n{}", rows("", seconds))
}

/// Records the table `before`, and replaces its file with `now`.
pub(super) fn rewritten(name: &str, before: &str, now: &str) -> TempDir {
    let folder = project(&[(name, before)]);
    run(&folder, &format!("baseline record {name}")).done();
    fs::write(folder.path().join(name), now).unwrap();
    folder
}

pub(super) fn hyperfine(seconds: impl Fn(u32) -> f64, exit_code: impl Fn(u32) -> u8) -> String {
    let results = SIZES.map(|size| {
        json!({
            "command": format!("./job -j {size}"), "mean": seconds(size), "times": LUCK.map(|luck| luck * seconds(size)),
            "exit_codes": vec![exit_code(size); 3], "parameters": { "threads": size.to_string() },
        })
    });
    json!({ "results": results }).to_string()
}

#[test]
fn clear_loss_within_the_tolerance_is_not_called_no_change() {
    let slightly_worse = |size: u32| perfect(size) * (1.0 + 0.01 * f64::from(size));
    let folder = rewritten("timings.csv", &table(perfect), &table(slightly_worse));

    let text = run(&folder, "check").done();

    assert!(text.starts_with("pass: timings: the change in scaling is within the tolerance"), "{text}");
}

#[test]
fn times_that_double_at_every_size_are_inconclusive() {
    for (factor, options, code) in [(1.9, "", 0), (2.1, "", 4), (5.0, "--allow-better", 4), (5.0, "--tolerance 10%", 1)]
    {
        let folder = rewritten("timings.csv", &table(perfect), &table(|size| factor * perfect(size)));

        let text = run(&folder, &format!("check {options}")).exits(code).stdout;

        assert_eq!(text.contains("every size is over twice as slow"), code == 4, "{text}");
    }
}

#[test]
fn halved_speedup_fails_with_the_interval_of_the_weighted_line() {
    let folder = rewritten("timings.csv", &table(perfect), &table(halved));

    let check = run(&folder, "check --format json").json_with_code(1);

    // The positions 0, 1/2 and 1 with weights of 1.5 give the trend an error of 0.0198 / sqrt(0.75), at 12 degrees of
    // freedom. So the interval is ln 2 ± 1.782 * 0.02287.
    let curve = &check["scenarios"][0]["timings"]["curves"][0];
    assert_near(&curve["noise"], 0.0198, 0.001);
    assert_near(&curve["speedup"]["difference_percent"], -50.0, 0.001);
    let ends: Vec<f64> = serde_json::from_value(curve["speedup"]["ci90"].clone()).unwrap();
    assert!((ends[0] + 52.0).abs() < 0.02 && (ends[1] + 47.92).abs() < 0.02, "{ends:?}");
    assert!(!folder.path().join("baselines/timings.json.new").exists());
}

#[test]
fn failed_check_of_timings_appears_in_every_report() {
    let folder = rewritten("timings.csv", &table(perfect), &table(halved));

    let screen = run(&folder, "check --github --junit j.xml --markdown m.md").exits(1).stdout;

    assert!(screen.starts_with("fail: timings") && screen.contains("16.0x to 8.0x"), "{screen}");
    assert!(screen.contains("::error file=timings.csv") && screen.contains("baseline record timings.csv"), "{screen}");
    assert_eq!(fs::read_to_string(folder.path().join("j.xml")).unwrap().matches("<failure").count(), 1);
    assert!(fs::read_to_string(folder.path().join("m.md")).unwrap().contains("line [1.00, 2.83, 8.00]"));
    assert!(run(&folder, "check --format csv").exits(1).stdout.contains("timings,,speedup,"));
    run(&folder, "baseline accept timings").fails(2, "baseline record timings.csv");
}

#[test]
fn slower_machine_passes_with_a_warning_unless_the_time_has_a_tolerance() {
    let folder = rewritten("timings.csv", &table(perfect), &table(|size| 1.5 * perfect(size)));

    let screen = run(&folder, "check --github").done();

    assert!(screen.lines().next().unwrap().contains("50 % more time") && screen.contains("::warning"), "{screen}");
    run(&folder, "check --tolerance 10%").exits(1);
    run(&folder, "check --tolerance 60%").done();
    run(&folder, "check --strict").exits(1);
}

#[test]
fn allow_better_passes_a_gain_but_not_a_loss() {
    let gain = rewritten("timings.csv", &table(halved), &table(perfect));
    let loss = rewritten("timings.csv", &table(perfect), &table(halved));

    run(&gain, "check").exits(1);
    assert!(!run(&gain, "check --allow-better").done().contains("machine"));
    run(&loss, "check --allow-better").exits(1);
    assert!(run(&loss, "check --tolerance speedup=60%").done().contains("wider tolerance"));
}

#[test]
fn noisy_timings_are_inconclusive_and_ask_for_more_runs() {
    let noisy = |factor: f64| {
        let rows = SIZES.map(|size| format!("{size},{}\n{size},{}\n", perfect(size) * factor, 2.0 * perfect(size)));
        format!("agents,seconds\n{}", rows.concat())
    };
    let folder = rewritten("timings.csv", &noisy(0.5), &noisy(0.500_001));

    // The noise is ln 4 / sqrt 2, and the positions have a spread of 1/2: 2 (3.3 * 0.980 / ln 2)² / 0.5 = 87.1.
    let check = run(&folder, "check --format json").json_with_code(4);
    assert_eq!(check["scenarios"][0]["timings"]["runs_needed"], 88);
    assert_eq!(run(&folder, "baseline record timings.csv --format json").json()["runs_needed"], 88);
}

#[test]
fn hyperfine_runs_that_fail_are_counted_and_not_timed() {
    let crashing = hyperfine(|size| if size > 1 { 0.1 } else { perfect(size) }, |size| u8::from(size > 1));
    let folder = rewritten("bench.json", &hyperfine(perfect, |_| 0), &crashing);

    let check = run(&folder, "check bench.json --format json").json_with_code(1);

    let timings = &check["scenarios"][0]["timings"];
    assert_eq!(timings["failed_runs"], json!([0, 6]));
    assert_eq!(timings["curves"][0]["missing_sizes"], json!([4.0, 16.0]));
    let notes = check["notes"].as_array().unwrap();
    assert!(notes.iter().any(|note| note["code"] == "rows-left-out"), "{notes:?}");
}

#[test]
fn curves_are_matched_by_name_and_never_pooled() {
    let [board, lead] = ["board,", "lead,"].map(|name| rows(name, perfect));
    let header = "architecture,agents,seconds\n";
    let both = format!("{header}{board}{lead}");

    let worse = rewritten("t.csv", &both, &format!("{header}{}{board}", rows("lead,", halved)));
    assert!(run(&worse, "check").exits(1).stdout.starts_with("fail: t: lead"));

    let fewer = rewritten("t.csv", &both, &format!("{header}{board}"));
    assert!(run(&fewer, "check").exits(4).stdout.starts_with("inconclusive: t: lead"));

    let more = rewritten("t.csv", &format!("{header}{board}"), &format!("{header}{board}{}", rows("lead,", halved)));
    assert!(run(&more, "check").done().contains("not checked: lead"));

    let unlabelled = rewritten("t.csv", &table(perfect), &both);
    assert!(run(&unlabelled, "check").exits(4).stdout.contains("differ by architecture"));
}

#[test]
fn baseline_of_timings_keeps_its_columns_and_survives_a_formatter() {
    let laps = |seconds: fn(u32) -> f64| table(seconds).replace("agents,seconds", "crew,lap");
    let folder = project(&[("laps.csv", &laps(perfect))]);
    run(&folder, "baseline record laps.csv").fails(2, "brooks baseline record laps.csv --x crew");
    run(&folder, "baseline record laps.csv --x crew --y lap --kind time").done();

    let path = folder.path().join("baselines/laps.json");
    let stored: Value = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    fs::write(&path, serde_json::to_string_pretty(&stored).unwrap()).unwrap();
    assert!(run(&folder, "check --github").done().contains("::warning"), "an identical table gets a warning");

    fs::write(folder.path().join("laps.csv"), laps(halved)).unwrap();
    assert!(run(&folder, "check laps.csv").exits(1).stdout.contains("--kind time --x crew --y lap"));
}

#[test]
fn workers_of_a_pool_are_not_offered_as_sizes() {
    let folder = project(&[("pool.csv", include_str!("../../../traces/pool.csv"))]);
    let notes = run(&folder, "baseline record pool.csv -r 2 -n 8").exits(0).stderr;
    assert!(notes.contains("102 calls") && !notes.contains("warning"), "{notes}");
}

#[test]
fn options_that_do_not_apply_to_an_input_are_refused() {
    let with_ids = format!("id,agents,seconds\n{}", "a,1,9\nb,2,5\nc,4,3\nd,8,2\n");
    let job = "name: job\nworkload: { tasks: 2 }\n";
    let folder = project(&[("timings.csv", &table(perfect)), ("job.yaml", job), ("ids.csv", &with_ids)]);

    run(&folder, "baseline record timings.csv -n 4").fails(2, "-n does not apply");
    run(&folder, "baseline record job.yaml --x agents").fails(2, "only to tables");
    run(&folder, "check timings.csv").fails(3, "baseline record timings.csv");
    run(&folder, "baseline record job.yaml -r 2").done();
    run(&folder, "check --tolerance speedup=5%").fails(2, "measured timings");
    assert!(run(&folder, "baseline record ids.csv").done().contains("size (--x): agents"));
}

#[test]
fn allow_better_follows_the_times_if_all_sizes_agree() {
    let faster = rewritten("t.csv", &table(perfect), &table(|size| halved(size) / 3.0));
    run(&faster, "check").exits(1);
    let screen = run(&faster, "check --allow-better --github").done();
    assert!(screen.lines().any(|line| line.starts_with("::warning") && line.contains("16.0x to 8.0x")), "{screen}");

    let barely_faster = rewritten("t.csv", &table(perfect), &table(|size| halved(size) / 2.4));
    run(&barely_faster, "check --allow-better").exits(1);

    let slower = rewritten("t.csv", &table(halved), &table(|size| 3.0 * perfect(size)));
    assert!(run(&slower, "check --allow-better").exits(1).stdout.contains("every size is slower"));

    let slower_machine = rewritten("t.csv", &table(perfect), &table(|size| 1.8 * perfect(size)));
    run(&slower_machine, "check --allow-better").done();
}

#[test]
fn failures_at_one_size_fail_the_check_and_name_it() {
    let folder = rewritten("t.json", &hyperfine(perfect, |_| 0), &hyperfine(perfect, |size| u8::from(size == 16)));

    let screen = run(&folder, "check").exits(1).stdout;

    assert!(screen.contains("3 of 3 runs failed at 16 threads"), "{screen}");
}

#[test]
fn table_without_any_finished_run_fails() {
    let before = "agents,seconds\n1,10\n2,5\n4,3\n";
    for now in ["agents,seconds\n1,timeout\n2,timeout\n4,timeout\n", "agents,seconds,exit_code\n1,,1\n2,0,1\n4,0.1,1\n"]
    {
        let check = run(&rewritten("t.csv", before, now), "check --format json").json_with_code(1);
        assert_eq!(check["scenarios"][0]["timings"]["failed_runs"], json!([0, 3]));
    }
}

fn load_test(failed: u32) -> String {
    format!("clients,requests,failed,rps\n1,1000,0,10\n2,1000,0,20\n4,1000,0,40.{failed}\n8,1000,{failed},80\n")
}

#[test]
fn row_of_mostly_failed_requests_fails_unless_it_was_recorded_so() {
    run(&rewritten("t.csv", &load_test(0), &load_test(900)), "check").exits(1);
    run(&rewritten("t.csv", &load_test(800), &load_test(900)), "check").done();
}

#[test]
fn warning_of_the_reader_reaches_every_report() {
    let folder = rewritten("t.csv", &load_test(0), &load_test(300));

    let annotations = run(&folder, "check --github --junit j.xml --markdown m.md").done();

    let [junit, summary] = ["j.xml", "m.md"].map(|name| fs::read_to_string(folder.path().join(name)).unwrap());
    for report in [annotations, junit, summary] {
        assert!(report.contains("requests failed at clients = 8"), "{report}");
    }
}

#[test]
fn collapse_in_a_single_row_is_named_and_needs_three_runs() {
    let start = "agents,seconds\n1,80\n2,40\n4,20\n8,10\n";
    let folder = rewritten("t.csv", &format!("{start}16,5\n"), &format!("{start}16,50\n"));

    let screen = run(&folder, "check").exits(4).stdout;

    assert!(screen.contains("16 agents changed by +900 %") && screen.contains("3 times"), "{screen}");
}

#[test]
fn labels_cannot_mention_people_link_issues_or_start_formulas() {
    let start = format!("architecture,agents,seconds\n{}", rows("board,", perfect));
    let label = "@name #12 $x$ for $5 at pass@1,";
    let folder = rewritten("t.csv", &(start.clone() + &rows(label, perfect)), &(start + &rows(label, halved)));

    let summary = run(&folder, "check --format markdown").exits(1).stdout;

    assert!(summary.contains("`@name` `#12` `$x$` for $5 at pass@1") && !summary.contains(" @name"), "{summary}");
}

#[test]
fn time_stamps_do_not_turn_a_table_of_timings_into_a_log() {
    let stamped = |seconds: fn(u32) -> f64| {
        let mut text = "timestamp,threads,duration_s\n".to_owned();
        for (hour, row) in rows("", seconds).lines().enumerate() {
            let _ = writeln!(text, "2026-03-02T{hour:02}:00:00Z,{row}");
        }
        text
    };

    let screen = run(&rewritten("t.csv", &stamped(perfect), &stamped(halved)), "check").exits(1).stdout;

    assert!(screen.contains("16.0x to 8.0x"), "{screen}");
}
