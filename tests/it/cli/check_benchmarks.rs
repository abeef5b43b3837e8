//! `check` on the results of benchmark tools, also after a change of their version, unit or mode.
//!
//! hyperfine and pytest-benchmark wrote the fixtures for a job that sleeps for 0.05 + 0.8 / workers seconds.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::check_timings::{LUCK, SIZES, halved, hyperfine, perfect, rewritten, rows, table};
use crate::support::binary::run_outside_ci as run;
use crate::support::files::{project, root};

const PYTEST: &str = "pytest-benchmark-5.3.1.json";

fn fixture(name: &str) -> String {
    fs::read_to_string(root().join("tests/fixtures/benchmarks").join(name)).unwrap()
}

/// Asserts that the check passes, with an unchanged speedup and this change of the time, to within 5 points.
#[track_caller]
fn assert_time_change(folder: &TempDir, percent: f64) {
    let check = run(folder, "check --format json").json();
    let curve = &check["scenarios"][0]["timings"]["curves"][0];
    let [speedup, time] = ["speedup", "time"].map(|figure| curve[figure]["difference_percent"].as_f64().unwrap());
    assert!(speedup.abs() < 5.0 && (time - percent).abs() < 5.0, "{curve}");
}

#[test]
fn real_exports_are_recorded_without_options_or_warnings() {
    for (name, runs) in
        [("hyperfine-2.0.0.json", 2), ("hyperfine-2.0.0.csv", 1), ("hyperfine-2.0.0.md", 1), (PYTEST, 5)]
    {
        let folder = project(&[(name, &fixture(name))]);

        let notes = run(&folder, &format!("baseline record {name} -o b.json")).exits(0).stderr;

        assert!(!notes.contains("warning"), "{notes}");
        let stored: Value = serde_json::from_slice(&fs::read(folder.path().join("b.json")).unwrap()).unwrap();
        let [curve] = &stored["timings"]["curves"].as_array().unwrap()[..] else { panic!("{stored}") };
        let times = curve["sizes"][0]["runs"].as_array().unwrap();
        let seconds = times[0].as_f64().unwrap() * curve["seconds_per_unit"].as_f64().unwrap();
        assert!(times.len() == runs && (seconds - 0.85).abs() < 0.02, "{curve}");
    }
}

#[test]
fn statistics_of_the_original_json_can_still_be_chosen() {
    let folder = project(&[("t.json", &fixture(PYTEST))]);

    let fit =
        run(&folder, "fit t.json --x params.workers --y stats.median --kind time --resamples 20 --format json").json();

    assert_eq!(json!([fit["y"], fit["measurements"]]), json!(["stats.median", 4]));
}

#[test]
fn pytest_parameters_separate_curves_unless_they_follow_the_size() {
    let results = |second: fn(u32) -> f64| {
        let mut tests = vec![json!({ "fullname": "t.py::test_import", "params": null, "stats": { "mean": 1 } })];
        for size in SIZES {
            for (pool, seconds) in [("thread", perfect(size)), ("process", second(size))] {
                tests.push(json!({
                    "fullname": format!("t.py::test_job[{size}-{pool}]"),
                    "params": { "chunk": 64 / size, "workers": size, "pool": pool },
                    "stats": { "data": LUCK.map(|luck| luck * seconds) },
                }));
            }
        }
        json!({ "benchmarks": tests }).to_string()
    };

    let screen = run(&rewritten("t.json", &results(perfect), &results(halved)), "check").exits(1).stdout;

    assert!(screen.starts_with("fail: t: pool process: it scales worse"), "{screen}");
}

#[test]
fn stated_units_are_converted_and_others_are_refused() {
    let titled = |title: &str, factor: f64| format!("agents,{title}\n{}", rows("", |size| factor * perfect(size)));
    assert_time_change(&rewritten("t.csv", &table(perfect), &titled("Time (ms)", 2000.0)), 100.0);
    assert_time_change(&rewritten("t.csv", &titled("jobs_per_second", 1.0), &titled("jobs_per_minute", 60.0)), 0.0);

    for (before, now) in [("time", "time"), ("time", "time_ms"), ("p50_s", "p99_ms"), ("seconds", "throughput")] {
        run(&rewritten("t.csv", &titled(before, 1.0), &titled(now, 1000.0)), "check").fails(2, "baseline record t.csv");
    }
}

#[test]
fn modes_of_jmh_are_converted() {
    let results = |mode: &str, unit: &str, score: fn(f64) -> f64| {
        let mut csv = "Benchmark,Mode,Threads,Samples,Score,Score Error (99.9%),Unit\n".to_owned();
        for threads in [1.0, 2.0, 4.0, 8.0] {
            writeln!(csv, "a.B.read,{mode},{threads},5,{},NaN,{unit}", score(threads)).unwrap();
        }
        csv
    };
    let times = results("avgt", "ms/op", |threads| 18.0 + 2.0 * threads);
    let half_the_rate = results("thrpt", "ops/s", |threads| 500.0 * threads / (18.0 + 2.0 * threads));

    assert_time_change(&rewritten("t.csv", &times, &half_the_rate), 100.0);
    assert_time_change(&rewritten("t.csv", &half_the_rate, &times), -50.0);
}

#[test]
fn versions_of_google_benchmark_are_comparable() {
    let [older, newer] = ["google-1.9.4.json", "google-1.9.5.json"].map(fixture);

    assert_time_change(&rewritten("t.json", &older, &newer), 0.0);
    assert_time_change(&rewritten("t.json", &newer, &older), 0.0);
}

#[test]
fn inferred_kind_does_not_hide_a_lost_speedup() {
    // A time that rises with the clients is read as a response time, which would scale almost perfectly.
    let by_clients = |seconds: fn(u32) -> f64| format!("clients,seconds\n{}", rows("", seconds));

    run(&rewritten("t.csv", &by_clients(perfect), &by_clients(|size| 1600.0 + 5.0 * f64::from(size))), "check")
        .exits(1);
}

#[test]
fn crashes_of_a_new_command_are_only_pointed_out() {
    let before = hyperfine(perfect, |_| 0);
    let draft = hyperfine(perfect, |_| 1).replace("./job", "./draft");
    let results = [&hyperfine(|size| 1.01 * perfect(size), |_| 0), &draft]
        .map(|text| serde_json::from_str::<Value>(text).unwrap()["results"].as_array().unwrap().clone());

    let screen =
        run(&rewritten("t.json", &before, &json!({ "results": results.concat() }).to_string()), "check").done();

    assert!(screen.contains("not checked: command ./draft") && screen.contains("9 runs failed"), "{screen}");
}

#[test]
fn baseline_that_holds_the_names_of_tests_must_be_recorded_again() {
    let folder = project(&[("py.json", &fixture(PYTEST)), ("b.json", &fixture("baseline-0.11.0-names.json"))]);

    let screen = run(&folder, "check b.json").exits(4).stdout;

    assert!(screen.contains("holds no times") && screen.contains("baseline record py.json"), "{screen}");
}

#[test]
fn baseline_that_was_divided_by_memory_is_checked_as_one_curve() {
    let folder = project(&[
        ("memory.json", &fixture("hyperfine-2.0.0.json")),
        ("b.json", &fixture("baseline-0.11.0-memory.json")),
    ]);

    let check = run(&folder, "check b.json --tolerance 10% --format json").json();

    assert_eq!(check["scenarios"][0]["timings"]["curves"].as_array().unwrap().len(), 1);
}

#[test]
fn results_that_are_not_one_table_get_advice() {
    let go = "goos: linux\nBenchmarkJob-2 \t 200\t 600 ns/op\nPASS\n";
    let load_test = r#"{"output_throughput": 90, "total_output_tokens": 900, "completed": 10}"#;
    let folder = project(&[("go.txt", go)]);
    fs::create_dir(folder.path().join("results")).unwrap();
    fs::write(folder.path().join("results/1.json"), load_test).unwrap();

    for command in ["baseline record", "check"] {
        run(&folder, &format!("{command} go.txt")).fails(2, "agents,seconds");
        run(&folder, &format!("{command} results")).fails(2, "one file");
    }
}

#[test]
fn edited_command_is_compared_and_named() {
    let edited = hyperfine(halved, |_| 0).replace("./job", "./job --fast");

    let screen = run(&rewritten("t.json", &hyperfine(perfect, |_| 0), &edited), "check").exits(1).stdout;

    assert!(screen.contains("./job --fast -j {n}"), "{screen}");
}

#[test]
fn new_column_of_a_wide_table_is_listed_as_not_checked() {
    let before = "threads,redis_ms,valkey_ms\n1,80,90\n2,40,45\n4,20,23\n8,10,12\n";
    let now = "threads,redis_ms,valkey_ms,draft_ms\n1,81,91,70\n2,40,45,35\n4,20,23,18\n8,10,12,9\n";

    assert!(run(&rewritten("t.csv", before, now), "check").done().contains("not checked: column draft_ms"));
}

#[test]
fn baseline_without_failed_requests_only_warns_of_them() {
    let measured_again = "clients,requests,failed,rps\n1,1000,0,10.1\n2,1000,0,20\n4,1000,0,39.8\n8,1000,890,81\n";
    let folder = project(&[("load.csv", measured_again), ("b.json", &fixture("baseline-0.11.0-load.json"))]);

    let screen = run(&folder, "check b.json --github").done();

    assert!(screen.contains("failed requests are not checked"), "{screen}");
}
