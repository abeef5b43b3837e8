//! Recordings of one program at several sizes.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::binary::run_outside_ci as run;
use crate::support::files::{names, project};
use crate::support::json::{assert_near, column, doubt, lines};

const EPOCH: f64 = 1_800_000_000.0;
/// The cost of one input token and of one output token of gpt-4o-mini.
const INPUT_PRICE: f64 = 0.15e-6;
const OUTPUT_PRICE: f64 = 0.6e-6;

/// Returns an answered call of one second, in a run that starts `100 * size` seconds after the epoch.
fn call(size: usize, start: usize, task: usize, thread: usize) -> Value {
    let run_start = EPOCH + 100.0 * size as f64;
    json!({
        "recorder": 1, "start": run_start + start as f64, "duration_s": 1.0, "task": format!("item-{}", task + 1),
        "status": 200, "model": "gpt-4o-mini", "input_tokens": 1000, "output_tokens": 100, "attempt": 1,
        "thread": thread + 1, "run": run_start, "size": size,
    })
}

/// Returns 24 tasks, of which at most `cap` run at once.
fn pool(size: usize, cap: usize) -> Vec<Value> {
    let width = size.min(cap);
    (0..24).map(|task| call(size, task / width, task, task % width)).collect()
}

/// Returns three rounds in which every agent reads 100 tokens of each agent.
fn debate(size: usize) -> Vec<Value> {
    let calls = (0..3 * size).map(|index| call(size, index / size, index % size, index % size)).collect();
    with(calls, "input_tokens", 100 * size)
}

fn with(mut calls: Vec<Value>, key: &str, value: impl Into<Value>) -> Vec<Value> {
    let value = value.into();
    for call in &mut calls {
        call[key] = value.clone();
    }
    calls
}

/// Repeats a run an hour later, and `factor` times as slowly.
fn repeated(mut calls: Vec<Value>, factor: f64) -> Vec<Value> {
    for call in &mut calls {
        let run_start = call["run"].as_f64().unwrap();
        call["start"] = (run_start + 3600.0 + factor * (call["start"].as_f64().unwrap() - run_start)).into();
        call["duration_s"] = factor.into();
        call["run"] = (run_start + 3600.0).into();
    }
    calls
}

fn recorded(runs: &[Vec<Value>]) -> TempDir {
    project(&[("run.jsonl", &lines(&runs.concat()))])
}

fn sweep(folder: &TempDir, options: &str) -> Value {
    run(folder, &format!("sweep run.jsonl --format json {options}")).json()
}

fn sources(answer: &Value) -> Vec<&str> {
    answer["rows"].as_array().unwrap().iter().map(|row| row["source"].as_str().unwrap()).collect()
}

#[test]
fn fixed_work_gets_the_smallest_size_that_is_nearly_the_fastest() {
    let folder = recorded(&[pool(8, 4), pool(1, 4), pool(2, 4), pool(4, 4)]);

    let answer = sweep(&folder, "");

    assert_eq!(column(&answer, "makespan_s.mean"), [24.0, 12.0, 6.0, 6.0]);
    assert_eq!(column(&answer, "speedup.mean"), [1.0, 2.0, 4.0, 4.0]);
    assert_eq!(answer["series"]["work"], "fixed");
    assert_eq!(answer["chosen"][0]["agents"], 4);
    assert_eq!(
        (&answer["verdicts"][0]["law"], &answer["verdicts"][0]["verdict"]),
        (&json!("amdahl"), &json!("misses"))
    );
    assert!(run(&folder, "sweep run.jsonl").done().starts_with("Use 4 workers: 6.0 s"));
}

#[test]
fn other_sizes_of_fixed_work_are_predicted_as_a_pool_unless_a_cap_was_seen() {
    let free = sweep(&recorded(&[pool(2, 99), pool(4, 99)]), "-n 3,8");
    let capped = sweep(&recorded(&[pool(4, 4), pool(8, 4)]), "-n 24");

    assert_eq!(sources(&free), ["recorded", "estimated", "recorded", "estimated"]);
    assert_eq!(column(&free, "makespan_s.mean"), [12.0, 8.0, 6.0, 3.0]);
    assert_eq!(free["chosen"][0]["agents"], 4, "an estimate is never advised");
    assert_eq!(column(&capped, "makespan_s.mean"), [6.0, 6.0, 6.0]);
}

#[test]
fn growing_work_is_estimated_up_to_four_times_the_largest_size() {
    let answer = sweep(&recorded(&[debate(2), debate(4)]), "-n 3,16,17");

    assert_eq!(answer["series"]["work"], "grows");
    assert_eq!(answer["chosen"], json!([]));
    assert_eq!(answer["series"]["unestimated"], json!([17]));
    assert_eq!(column(&answer, "llm_calls.mean"), [6.0, 9.0, 12.0, 48.0]);
    assert_eq!(column(&answer, "input_tokens.mean"), [1200.0, 2700.0, 4800.0, 76_800.0]);
    assert_eq!(column(&answer, "makespan_s.mean"), [3.0; 4]);
    assert_near(&answer["rows"][3]["cost.mean"], 76_800.0 * INPUT_PRICE + 4800.0 * OUTPUT_PRICE, 0.005);
}

/// Returns calls that the agents share evenly, and make one after another.
fn team(size: usize, calls: usize) -> Vec<Value> {
    (0..calls).map(|index| call(size, index / size, index, index % size)).collect()
}

#[test]
fn calls_that_outgrow_the_team_follow_a_line_or_a_parabola() {
    for (at_2, at_4, at_16) in [(3, 7, 31.0), (4, 10, 46.0), (4, 16, 256.0), (6, 20, 272.0)] {
        let folder = recorded(&[team(2, at_2), team(4, at_4)]);
        let estimate = &sweep(&folder, "-n 16")["rows"][2];

        assert_eq!(estimate["llm_calls.mean"], at_16);
        assert_eq!(estimate["input_tokens.mean"], 1000.0 * at_16);
        assert!(estimate["makespan_s.mean"].as_f64().unwrap() >= at_16 / 16.0);
        assert!(run(&folder, "sweep run.jsonl -n 16").done().contains("two sizes also fit"));
    }
}

#[test]
fn third_size_decides_on_the_shape_of_the_calls() {
    let folder = recorded(&[team(2, 5), team(4, 13), team(8, 29)]);

    assert_eq!(sweep(&folder, "-n 32")["rows"][3]["llm_calls.mean"], 125.0);
    assert!(!run(&folder, "sweep run.jsonl -n 32").done().contains("two sizes also fit"));
    assert!(run(&folder, "sweep run.jsonl").done().contains("brooks sweep run.jsonl -n 16,32"));
}

#[test]
fn gustafsons_law_holds_for_a_debate_of_constant_time() {
    let answer = sweep(&recorded(&[debate(2), debate(4), debate(8)]), "");

    assert_eq!(answer["verdicts"][0]["verdict"], "holds");
    assert!(answer["verdicts"][0]["serial_share"].as_f64().unwrap() < 1e-3);
}

#[test]
fn unknown_prices_leave_the_cost_empty_and_show_tokens() {
    let folder = recorded(&[debate(2), debate(4)].map(|calls| with(calls, "model", "in-house")));

    assert_eq!(sweep(&folder, "-n 8")["rows"][2]["cost.mean"], Value::Null);
    let screen = run(&folder, "sweep run.jsonl").done();
    assert!(screen.lines().next().unwrap().contains("tokens") && !screen.contains('$'), "{screen}");
}

#[test]
fn runs_of_one_size_are_averaged() {
    let series = sweep(&recorded(&[pool(2, 99), pool(4, 99), repeated(pool(4, 99), 1.5)]), "");
    let repeats = sweep(&recorded(&[pool(4, 99), repeated(pool(4, 99), 1.5)]), "-n 4");

    assert_eq!(column(&series, "runs"), [1.0, 2.0]);
    assert_eq!(column(&series, "makespan_s.mean"), [12.0, 7.5]);
    assert_eq!(repeats["series"], Value::Null);
    assert_near(&repeats["rows"][0]["makespan_s.mean"], 7.5, 0.01);
}

#[test]
fn run_that_was_appended_twice_does_not_double_its_calls() {
    let answer = sweep(&recorded(&[debate(2), debate(2), debate(4)]), "");

    assert_eq!(column(&answer, "llm_calls.mean"), [6.0, 12.0]);
}

#[test]
fn single_run_with_a_size_can_still_be_read_as_requests() {
    assert_eq!(sweep(&recorded(&[pool(4, 99)]), "--columns as=requests")["series"], Value::Null);
}

#[test]
fn size_that_lost_calls_is_not_advised() {
    let mut lossy = pool(8, 99);
    for call in &mut lossy[12..] {
        call["status"] = 429.into();
    }

    let answer = sweep(&recorded(&[pool(2, 99), pool(4, 99), lossy]), "");

    assert_eq!(answer["chosen"][0]["agents"], 4);
    doubt(&answer, "lost_calls");
}

#[test]
fn sizes_under_a_doubling_apart_leave_the_kind_of_work_unsure() {
    doubt(&sweep(&recorded(&[pool(3, 99), pool(4, 99)]), ""), "close_sizes");
}

#[test]
fn same_tokens_in_more_batches_are_fixed_work() {
    let batches =
        |size| with((0..size).map(|batch| call(size, 0, batch, batch)).collect(), "input_tokens", 32_000 / size);

    let answer = sweep(&recorded(&[batches(1), batches(2), batches(8)]), "");

    assert_eq!((&answer["series"]["work"], &answer["doubts"]), (&json!("fixed"), &json!([])));
}

#[test]
fn rehearsal_at_one_size_has_one_row_and_counts_borrowed_replies() {
    let mut calls = with(pool(4, 99), "rehearsed", "exact");
    calls[0]["rehearsed"] = "borrowed".into();
    let folder = recorded(&[calls]);

    assert_eq!(sources(&sweep(&folder, "")), ["rehearsed"]);
    assert!(run(&folder, "sweep run.jsonl").done().contains("1 of 24 replies was borrowed"));
}

#[test]
fn rehearsal_that_repeats_one_team_gives_no_advice_unless_all_requests_were_exact() {
    let rehearsal = |choice| recorded(&[pool(4, 4), pool(8, 4)].map(|calls| with(calls, "rehearsed", choice)));

    let doubted = sweep(&rehearsal("similar"), "-n 16");
    let exact = sweep(&rehearsal("exact"), "");

    assert!(doubt(&doubted, "model_decides_size")["text"].as_str().unwrap().contains("record -n"));
    assert_eq!((&doubted["chosen"], sources(&doubted).len()), (&json!([]), 2));
    assert_eq!((&exact["chosen"][0]["agents"], &exact["doubts"]), (&json!(4), &json!([])));
}

#[test]
fn planner_is_told_from_a_pool_with_two_sizes() {
    // The recording had four workers, and the first `new` requests are not in it.
    let rehearsed = |size, cap, new: usize| {
        let mut calls = with(with(pool(size, cap), "rehearsed", "exact"), "recorded_peak", 4);
        for call in &mut calls[..new] {
            call["rehearsed"] = "similar".into();
        }
        calls
    };

    for planner in [[rehearsed(2, 4, 1), rehearsed(8, 4, 1)], [rehearsed(2, 4, 1), rehearsed(4, 4, 0)]] {
        let folder = recorded(&planner);
        assert!(doubt(&sweep(&folder, ""), "model_decides_size")["text"].as_str().unwrap().contains("--replies"));
        assert!(run(&folder, "baseline record run.jsonl").exits(0).stderr.contains("may set the size"));
    }
    for (larger, cap, new) in [(8, 4, 0), (8, 99, 24), (8, 6, 24), (4, 99, 24)] {
        let answer = sweep(&recorded(&[rehearsed(2, cap, new), rehearsed(larger, cap, new)]), "");
        assert_eq!(answer["doubts"], json!([]), "{larger} {cap} {new}");
    }
}

#[test]
fn bad_series_are_refused() {
    let cases = [
        (with(pool(4, 99), "size", 2.5), "a whole number"),
        (with(pool(4, 99), "status", 500), "no successful call"),
        (with(pool(4, 99), "rehearsed", "exact"), "mix of rehearsed and real"),
        (with(pool(4, 99), "size", Value::Null), "record -n"),
    ];
    for (second, expected) in cases {
        run(&recorded(&[pool(2, 99), second]), "sweep run.jsonl").fails(2, expected);
    }
}

#[test]
fn only_recorder_files_can_be_listed_together() {
    let folder = project(&[("two.jsonl", &lines(&debate(2))), ("four.jsonl", &lines(&debate(4)))]);

    let answer = run(&folder, "sweep four.jsonl two.jsonl --format json").json();

    assert_eq!(column(&answer, "agents"), [2.0, 4.0]);
    run(&folder, "sweep hello two.jsonl").fails(2, "hello is not a recording");
    run(&folder, "sweep two.jsonl traces/pool.csv").fails(2, "brooks record");
}

#[test]
fn simulations_use_the_largest_run_only_if_the_series_is_a_pool() {
    let growing = recorded(&[debate(2), debate(4)]);
    let capped = recorded(&[pool(4, 4), pool(8, 4)]);
    let free = recorded(&[pool(2, 99), pool(4, 99)]);

    for command in ["optimal run.jsonl", "run run.jsonl", "replay run.jsonl -n 8", "sweep run.jsonl --rate-limit 60"] {
        run(&growing, command).fails(2, "its work grows");
        run(&capped, command).fails(2, "never had more than 4 calls at once");
        let stderr = run(&free, command).exits(0).stderr;
        assert!(stderr.contains("only the run at size 4"), "{command}: {stderr}");
    }
    run(&growing, "run run.jsonl#2").exits(0);
    run(&free, "diff run.jsonl run.jsonl").fails(2, "is a series");
}

#[test]
fn replay_shows_the_largest_size_and_fit_reads_the_stated_sizes() {
    let folder = recorded(&[pool(1, 4), pool(8, 4), pool(2, 4), pool(4, 4)]);

    let replay = run(&recorded(&[debate(4), debate(2)]), "replay run.jsonl --format json").exits(0);
    let fit = run(&folder, "fit run.jsonl --format json").json();

    assert!(replay.stderr.contains("largest size, 4"), "{}", replay.stderr);
    assert_eq!(replay.json()["ledger"]["billed"]["calls"], 12);
    assert_eq!(fit["points"][3]["agents"], 8);
}

#[test]
fn every_output_has_the_answer_of_the_screen() {
    let folder = recorded(&[pool(2, 99), pool(4, 99)]);

    let screen = run(&folder, "sweep run.jsonl -n 8 -o out --svg figure.svg").done();
    let brief = run(&folder, "sweep run.jsonl -n 8 --format json --brief").json();

    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).unwrap();
    let headline = screen.lines().next().unwrap();
    assert_eq!(brief["headline"][0], headline);
    assert_eq!(brief["points"][1]["advised"], true);
    assert_eq!(brief["points"][2]["source"], "estimated");
    assert_eq!(brief["verdicts"][0]["law"], "amdahl");
    assert!(read("out/report.html").contains(headline.trim_end_matches('.')));
    assert!(read("figure.svg").contains("Hollow symbols are estimates"));
    assert_eq!(read("out/brief.csv"), run(&folder, "sweep run.jsonl -n 8 --format csv --brief").done());
    let files = ["brief.csv", "curve.svg", "points.csv", "report.html", "sweep.csv", "sweep.parquet", "verdicts.csv"];
    assert_eq!(names(&folder.path().join("out")), [&[".brooks-files", ".lock"], &files[..]].concat());
}

#[test]
fn replaced_recording_is_read_only_if_it_is_named() {
    let folder = recorded(&[pool(2, 99), pool(4, 99)]);
    let current = run(&folder, "sweep . --format csv").done();

    let earlier = recorded(&[debate(3), debate(8)]);
    std::fs::copy(earlier.path().join("run.jsonl"), folder.path().join("run.jsonl.1")).unwrap();
    assert_eq!(run(&folder, "sweep . --format csv").done(), current);
    assert_eq!(
        run(&folder, "sweep run.jsonl.1 --format csv").done(),
        run(&earlier, "sweep run.jsonl --format csv").done()
    );
}

#[test]
fn library_answers_as_the_command_does() {
    let folder = recorded(&[debate(2), debate(4)]);
    let job = brooks::Job::open_path(folder.path().join("run.jsonl")).unwrap();
    let changes = brooks::internal::commands::Changes::default;

    let larger = job.with(&changes().axis("agents", "16")).unwrap();

    assert_eq!(larger.sweep().unwrap().to_json()["rows"], sweep(&folder, "-n 16")["rows"]);
    assert!(job.with(&changes().set("team.profile.error_rate", "0.1")).is_err());

    let limited = job.with_deadline("10s").unwrap().with_budget("2000tokens").unwrap();
    assert_eq!(limited.sweep().unwrap().advised_size(), Some(2));
    assert!(job.with_deadline("soon").is_err());
}

/// Returns the runs with a value on the axis `name`.
fn on_axis(runs: &[Vec<Value>], name: &str, value: &str) -> Vec<Value> {
    with(runs.concat(), "axes", json!({ name: value }))
}

/// Returns a pool without a lock, and the same with a lock that admits two calls.
fn two_designs() -> TempDir {
    let designs = [("free", 99), ("locked", 2)];
    recorded(&designs.map(|(name, cap)| on_axis(&[pool(2, cap), pool(4, cap), pool(8, cap)], "design", name)))
}

#[test]
fn each_value_of_an_axis_has_its_own_curve_and_advice() {
    let folder = two_designs();

    let answer = sweep(&folder, "");

    assert_eq!(column(&answer, "makespan_s.mean"), [12.0, 6.0, 3.0, 12.0, 12.0, 12.0]);
    assert_eq!(column(&answer, "speedup.mean"), [1.0, 2.0, 4.0, 1.0, 1.0, 1.0]);
    assert_eq!(answer["chosen"][0]["axes"], json!({ "agents": "8", "design": "free" }));
    assert_eq!(answer["chosen"][1]["axes"], json!({ "agents": "2", "design": "locked" }));
    assert_eq!(answer["chosen"][1]["row"], 3);
    assert_eq!(answer["rows"][3]["design"], "locked");
    assert_eq!(answer["rows"][3]["advised"], true);
    assert_eq!(answer["verdicts"][2]["design"], "locked");
    assert_eq!(answer["series"]["work"], "fixed");
}

#[test]
fn axes_are_in_every_output() {
    let folder = two_designs();

    let screen = run(&folder, "sweep run.jsonl -o out").done();

    assert!(screen.starts_with("design=free: Use 8 workers"), "{screen}");
    for name in ["brief.csv", "curve.svg", "points.csv", "report.html", "sweep.csv", "verdicts.csv"] {
        let text = std::fs::read_to_string(folder.path().join("out").join(name)).unwrap();
        assert!(text.contains("design") && text.contains("locked"), "{name}");
    }
}

#[test]
fn axis_does_not_take_the_place_of_a_column() {
    let answer = sweep(&recorded(&[on_axis(&[pool(2, 99), pool(4, 99)], "source", "web")]), "");

    assert_eq!(answer["rows"][0]["source"], "recorded");
    assert_eq!(answer["rows"][0]["source_axis"], "web");
}

#[test]
fn commands_that_need_one_curve_refuse_several() {
    let folder = two_designs();

    for command in ["fit run.jsonl", "analyze run.jsonl", "optimal run.jsonl", "replay run.jsonl -n 16"] {
        run(&folder, command).fails(2, "curves");
    }
}

#[test]
fn check_compares_each_curve_with_its_own_baseline() {
    let rehearsal = |cap| {
        let designs = [
            on_axis(&[pool(2, 99), pool(4, 99)], "design", "a"),
            on_axis(&[pool(2, cap), pool(4, cap)], "design", "b"),
        ];
        lines(&with(designs.concat(), "rehearsed", "exact"))
    };
    let folder = project(&[("run.jsonl", &rehearsal(99))]);
    run(&folder, "baseline record run.jsonl").exits(0);
    run(&folder, "check").exits(0);

    std::fs::write(folder.path().join("run.jsonl"), rehearsal(2)).unwrap();
    let result = run(&folder, "check --format json").json_with_code(1);

    let series = &result["scenarios"][0]["series"];
    assert_eq!(series["worst_agents"], 4);
    assert_eq!(series["worst_axes"], json!({ "design": "b" }));
    assert_eq!(series["sizes"][1]["verdict"], "identical");
    assert!(run(&folder, "check").exits(1).stdout.contains("4 agents (design=b)"));
}

#[test]
fn deadline_chooses_the_cheapest_measured_size_of_fixed_work() {
    let folder = recorded(&[pool(2, 99), pool(4, 99), pool(8, 99)]);

    assert_eq!(sweep(&folder, "--deadline 7s")["chosen"][0]["agents"], 4);
    assert_eq!(sweep(&folder, "--budget 1usd")["chosen"][0]["agents"], 8);

    let missed = run(&folder, "sweep run.jsonl -n 24 --deadline 2s --format json").json_with_code(1);
    assert_eq!(missed["chosen"], json!([]), "an estimate is never advised");
}

#[test]
fn deadline_holds_for_the_slower_repeats_too() {
    let folder = recorded(&[pool(4, 99), repeated(pool(4, 99), 1.5), pool(8, 99)]);

    assert_eq!(sweep(&folder, "--deadline 8s")["chosen"][0]["agents"], 8);
}

#[test]
fn limits_choose_the_largest_team_of_growing_work() {
    // Each agent makes one call, of 1,100 tokens.
    let folder = recorded(&[team(2, 2), team(4, 4), team(8, 8)]);
    let five_calls = 5.0 * (1000.0 * INPUT_PRICE + 100.0 * OUTPUT_PRICE);

    assert_eq!(sweep(&folder, &format!("--budget {five_calls:.6}usd"))["chosen"][0]["agents"], 4);
    assert_eq!(sweep(&folder, "--budget 5500tokens")["chosen"][0]["agents"], 4);
    assert_eq!(sweep(&folder, "--deadline 2s")["chosen"][0]["agents"], 8);
    run(&folder, "sweep run.jsonl --budget 0.0001usd").exits(1);
}

#[test]
fn limit_that_one_curve_misses_fails_the_sweep() {
    let answer = run(&two_designs(), "sweep run.jsonl --deadline 7s --format json").json_with_code(1);

    assert_eq!(answer["chosen"].as_array().unwrap().len(), 1);
    assert_eq!(answer["chosen"][0]["axes"], json!({ "agents": "4", "design": "free" }));
}

#[test]
fn size_that_gave_up_at_the_rate_limit_is_not_within_a_budget() {
    let mut limited = team(8, 8);
    for call in &mut limited[5..] {
        call["status"] = 429.into();
    }
    let folder = recorded(&[team(2, 2), team(4, 4), limited].map(|calls| with(calls, "rehearsed", "exact")));

    let answer = sweep(&folder, "--budget 1usd");

    assert_eq!(answer["chosen"][0]["agents"], 4);
    doubt(&answer, "lost_calls");
}

#[test]
fn model_prices_the_same_tokens_and_changes_nothing_else() {
    let folder = recorded(&[debate(2), debate(4)].map(|calls| with(calls, "model", "in-house")));

    let answer = sweep(&folder, "--model gpt-4o-mini --budget 1usd");

    assert_near(&answer["rows"][1]["cost.mean"], 4800.0 * INPUT_PRICE + 1200.0 * OUTPUT_PRICE, 1e-6);
    assert_eq!(column(&answer, "makespan_s.mean"), [3.0, 3.0]);
    assert!(run(&folder, "sweep run.jsonl --model gpt-4o-mini").done().contains("all that changes"));
    run(&folder, "sweep run.jsonl --budget 1usd").fails(2, "no price");
    run(&folder, "sweep run.jsonl --model unheard-of").fails(2, "no price for the model");
}

#[test]
fn demand_is_that_of_the_busiest_minute() {
    // Calls of one second, for 90 seconds.
    let answer = sweep(&recorded(&[team(1, 90), team(2, 180)]), "");

    assert_eq!(column(&answer, "peak_concurrency"), [1.0, 2.0]);
    assert_eq!(column(&answer, "requests_per_minute"), [60.0, 120.0]);
    assert_eq!(column(&answer, "tokens_per_minute"), [66_000.0, 132_000.0]);
}

#[test]
fn different_programs_or_models_are_shown_side_by_side() {
    let series = [pool(2, 99), pool(4, 99)].concat();
    let later = [pool(2, 99), pool(4, 99)].map(|calls| repeated(calls, 1.0)).concat();
    let more_work = [team(2, 96), team(4, 96)].map(|calls| repeated(calls, 1.0)).concat();
    let first = lines(&with(series, "program", "p1"));

    for other in [with(later.clone(), "program", "p2"), with(later.clone(), "model", "gpt-4o"), more_work] {
        let folder = project(&[("a.jsonl", &first), ("b.jsonl", &lines(&other))]);
        let answer = run(&folder, "sweep a.jsonl b.jsonl --format json").json();

        assert_eq!(column(&answer, "runs"), [1.0; 4]);
        assert_eq!(answer["rows"][0]["recording"], "a.jsonl");
        assert_eq!(answer["rows"][3]["recording"], "b.jsonl");
    }

    let repeats = project(&[("a.jsonl", &first), ("b.jsonl", &lines(&with(later, "program", "p1")))]);
    assert_eq!(column(&run(&repeats, "sweep a.jsonl b.jsonl --format json").json(), "runs"), [2.0, 2.0]);
}

#[test]
fn single_runs_on_different_models_are_not_repeats() {
    let folder = recorded(&[pool(4, 99), with(repeated(pool(4, 99), 1.0), "model", "gpt-4o")]);

    run(&folder, "sweep run.jsonl").fails(2, "different models");
}

#[test]
fn columns_of_a_series_are_unique() {
    for options in ["", "--brief"] {
        let csv = crate::support::binary::done(&format!("sweep traces/debate.jsonl --format csv {options}"));

        let header: Vec<&str> = csv.lines().next().unwrap().split(',').collect();
        assert_eq!(header.iter().collect::<std::collections::BTreeSet<_>>().len(), header.len(), "{header:?}");
    }
}

#[test]
fn borrowed_replies_of_one_size_are_a_share_of_its_own() {
    let mut larger = with(pool(4, 99), "rehearsed", "exact");
    larger[0]["rehearsed"] = "borrowed".into();
    let folder = recorded(&[with(pool(2, 99), "rehearsed", "exact"), larger]);

    let screen = run(&folder, "sweep run.jsonl").done();
    assert!(screen.contains("1 of 24 replies was borrowed from other recorded calls at size 4."), "{screen}");
}

#[test]
fn size_that_waited_long_for_a_core_is_doubted() {
    let rehearsed = |size, seconds: f64| with(with(pool(size, 99), "rehearsed", "exact"), "queued_s", seconds);
    let answer = sweep(&recorded(&[rehearsed(1, 4.0), rehearsed(2, 5.0)]), "");

    let text = doubt(&answer, "busy_machine")["text"].as_str().unwrap();
    assert!(text.contains("at size 2: a run waited up to 5.0 s"), "{text}");
}
