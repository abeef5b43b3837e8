//! `baseline record` and `check` on two logged runs of one job.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::check_timings::rewritten;
use crate::support::binary::run_outside_ci as run;
use crate::support::files::{project, root};
use crate::support::json::{assert_near, lines};

/// Returns a log of 60 tasks on six workers: `before`, or a later run such as `same` or `lock`.
fn log(name: &str) -> String {
    fs::read_to_string(root().join(format!("tests/acceptance/check/inputs/reruns/{name}/labels.csv"))).unwrap()
}

/// Returns a log with another header, and with each row rewritten from its cells.
fn reshaped(name: &str, header: &str, row: impl Fn(&[&str]) -> String) -> String {
    let mut text = format!("{header}\n");
    for line in log(name).lines().skip(1) {
        let _ = writeln!(text, "{}", row(&line.split(',').collect::<Vec<_>>()));
    }
    text
}

fn rerun(name: &str) -> TempDir {
    rewritten("labels.csv", &log("before"), &log(name))
}

fn metrics(folder: &TempDir, options: &str, code: i32) -> Value {
    run(folder, &format!("check --format json{options}")).json_with_code(code)["scenarios"][0]["run"]["metrics"].clone()
}

fn read(folder: &TempDir, name: &str) -> String {
    fs::read_to_string(folder.path().join(name)).unwrap()
}

#[test]
fn running_calls_share_the_clock_and_a_pause_goes_to_the_next_call() {
    let log = "start,duration_s,worker,task,status\n0,4,a,secret-1,200\n2,3,b,secret-2,200\n6,1,a,secret-3,429\n\
               8,2,a,secret-3,200\n";
    let folder = rewritten("job.csv", log, log);

    let text = read(&folder, "baselines/what-if-job.json");
    assert!(!text.contains("secret"));
    let baseline: Value = serde_json::from_str(&text).unwrap();
    let tasks = baseline["run"]["tasks"].as_array().unwrap();
    // The work, the clock, the calls and the refusals.
    let mut sums: Vec<_> = tasks.iter().map(|task| [7, 8, 1, 2].map(|index| task[index].as_u64().unwrap())).collect();
    sums.sort_unstable();
    assert_eq!(sums, [[2_000_000, 5_000_000, 1, 1], [3_000_000, 2_000_000, 1, 0], [4_000_000, 3_000_000, 1, 0]]);
    assert_eq!(baseline["recorded_s"], 10.0);
}

/// The expected values come from a separate implementation of the formula in tests/accuracy/details.md.
#[test]
fn interval_of_the_concurrency_follows_the_documented_formula() {
    let concurrency = &metrics(&rerun("lock"), "", 1)["speedup"];
    assert_near(&concurrency["ci90"][0], -54.88, 1e-3);
    assert_near(&concurrency["ci90"][1], -48.77, 1e-3);
}

#[test]
fn every_output_reports_a_lock() {
    let folder = rerun("lock");
    let csv = run(&folder, "check --format csv --junit out.xml --markdown out.md --github").exits(1);

    assert!(csv.stdout.lines().any(|row| row.contains(",run,speedup,") && row.ends_with(",worse")), "{}", csv.stdout);
    assert!(csv.stderr.lines().any(|line| line.starts_with("::error") && line.contains("scales worse")));
    let junit = read(&folder, "out.xml");
    assert_eq!(junit.matches("<failure").count(), 1, "{junit}");
    let markdown = read(&folder, "out.md");
    assert!(markdown.contains("mean concurrency") && !markdown.contains("mermaid"), "{markdown}");
    assert!([csv.stdout, junit, markdown].iter().all(|text| !text.contains("better")));
}

#[test]
fn accepted_run_becomes_the_baseline() {
    let folder = rerun("lock");
    run(&folder, "check").exits(1);
    assert!(run(&folder, "baseline accept").done().contains("scales worse"));
    run(&folder, "check --strict").done();

    fs::write(folder.path().join("labels.csv"), log("same")).unwrap();
    assert_eq!(metrics(&folder, "", 1)["speedup"]["verdict"], "better");
    fs::write(folder.path().join("labels.csv"), log("serial")).unwrap();
    run(&folder, "baseline accept").fails(2, "out of date");
}

#[test]
fn rerun_keeps_the_end_stamps_and_the_ids_of_its_baseline() {
    let [before, now] = ["before", "lock"].map(|name| {
        reshaped(name, "timestamp,latency_s,doc_id,model,input_tokens,output_tokens,status", |cells| {
            let end: f64 = cells[..2].iter().map(|cell| cell.parse::<f64>().unwrap()).sum();
            format!("{end:.3},{},{}", cells[1], cells[3..].join(","))
        })
    });
    let folder = rewritten("labels.csv", &before, &now);

    let expected = metrics(&rerun("lock"), "", 1)["speedup"]["ci90"][0].as_f64().unwrap();
    for target in ["", " labels.csv"] {
        assert_near(&metrics(&folder, target, 1)["speedup"]["ci90"][0], expected, 1e-4);
    }
}

#[test]
fn scenario_that_names_a_recording_compares_its_tasks() {
    for workload in ["workflow: labels.csv", "trace: run.steps.jsonl"] {
        let scenario = format!("name: job\nworkload: {{ {workload} }}\nteam: {{ agents: 6 }}\nreplications: 10\n");
        let folder = project(&[("job.yaml", &scenario)]);
        let log_run = |name: &str| {
            fs::write(folder.path().join("labels.csv"), log(name)).unwrap();
            fs::write(folder.path().join("run.steps.jsonl"), "").unwrap();
            run(&folder, "import auto labels.csv -o run.steps.jsonl").done();
        };

        log_run("before");
        run(&folder, "baseline record job.yaml -n 6").done();
        log_run("lock");
        assert_eq!(metrics(&folder, "", 1)["speedup"]["verdict"], "worse");
        log_run("same");
        assert_eq!(metrics(&folder, "", 0)["speedup"]["verdict"], "equivalent");

        fs::write(folder.path().join("job.yaml"), scenario + "rate_limits: [{ requests_per_minute: 600 }]\n").unwrap();
        assert!(run(&folder, "check").exits(4).stdout.contains("scenario changed too"));
    }
}

#[test]
fn warmer_cache_passes_and_colder_cache_fails() {
    let header = "start,duration_s,worker,task,model,input_tokens,output_tokens,status,cached_tokens";
    let cold = reshaped("before", header, |cells| format!("{},0", cells.join(",")));
    let warm = reshaped("same", header, |cells| format!("{},{}", cells.join(","), cells[5]));

    assert_eq!(metrics(&rewritten("labels.csv", &cold, &warm), "", 0)["cost"]["verdict"], "equivalent");
    assert_eq!(metrics(&rewritten("labels.csv", &warm, &cold), "", 1)["cost"]["verdict"], "worse");
}

#[test]
fn lost_token_counts_are_not_a_saving() {
    let now = reshaped("same", "start,duration_s,worker,task,model", |cells| cells[..5].join(","));
    let folder = rewritten("labels.csv", &log("before"), &now);
    let cost = &metrics(&folder, " --allow-better", 4)["cost"];
    assert_eq!(cost["verdict"], "inconclusive");
    assert!(cost["recorded"].is_number() && cost["now"].is_null() && cost["difference_percent"].is_null(), "{cost}");

    let screen = run(&folder, "check --junit out.xml").exits(4).stdout;
    assert!(screen.contains("has no token counts") && screen.contains("unknown"), "{screen}");
    assert!(!screen.contains("-100") && !read(&folder, "out.xml").contains("-100"), "{screen}");
    assert!(run(&folder, "baseline record labels.csv").done().contains("calls and failures (not the cost)."));
}

/// Returns a log in which `edit` has changed the model and the token counts of each row, given the row's index.
fn with_calls(name: &str, edit: impl Fn(usize, &mut [&str])) -> String {
    let log = log(name);
    let mut text = format!("{}\n", log.lines().next().unwrap());
    for (index, line) in log.lines().skip(1).enumerate() {
        let mut cells: Vec<&str> = line.split(',').collect();
        edit(index, &mut cells[4..7]);
        let _ = writeln!(text, "{}", cells.join(","));
    }
    text
}

#[test]
fn calls_without_a_price_neither_hide_a_rise_nor_show_a_saving() {
    let with_models = |name, model: &'static str, unpriced_calls: usize| {
        with_calls(name, move |index, cells| cells[0] = if index < unpriced_calls { "in-house" } else { model })
    };
    // The log `before` repeats the tasks of the baseline exactly.
    for (unpriced_before, rerun, model, unpriced_now, code) in [
        (0, "same", "gpt-5", 1, 1),
        (0, "before", "gpt-5", 1, 1),
        (30, "same", "gpt-5", 30, 1),
        (0, "same", "gpt-5-mini", 30, 4),
        (30, "same", "gpt-5-mini", 0, 4),
        (1, "same", "gpt-5-mini", 30, 0),
        (30, "same", "gpt-5-mini", 1, 0),
    ] {
        let before = with_models("before", "gpt-5-mini", unpriced_before);
        let folder = rewritten("labels.csv", &before, &with_models(rerun, model, unpriced_now));
        let verdict = match code {
            0 => "equivalent",
            1 => "worse",
            _ => "inconclusive",
        };
        assert_eq!(metrics(&folder, "", code)["cost"]["verdict"], verdict);
    }
}

#[test]
fn other_model_of_unknown_cost_is_inconclusive() {
    for (rerun, model, tokens) in [("same", "in-house", "100"), ("before", "in-house", "100"), ("same", "gpt-5", "")] {
        let [before, now] = [("before", "gpt-5-mini"), (rerun, model)]
            .map(|(name, model)| with_calls(name, |_, cells| cells.copy_from_slice(&[model, tokens, tokens])));
        let screen = run(&rewritten("labels.csv", &before, &now), "check").exits(4).stdout;
        assert!(screen.contains(&format!("the model changed from gpt-5-mini to {model}")), "{screen}");
    }
}

#[test]
fn dated_name_of_a_model_without_a_price_is_the_same_model() {
    let [before, now] = [("before", "in-house"), ("same", "in-house-2026-05-01")]
        .map(|(name, model)| with_calls(name, |_, cells| cells[0] = model));
    assert_eq!(metrics(&rewritten("labels.csv", &before, &now), "", 0)["cost"]["verdict"], "equivalent");
}

#[test]
fn calls_without_token_counts_do_not_hide_a_rise() {
    // Each task makes two calls, so a task with a gap still has tokens.
    let log = |input_tokens: &str, gaps: usize| {
        let mut text = "start,duration_s,worker,task,model,input_tokens,output_tokens\n".to_owned();
        for call in 0..120 {
            let (task, start) = (call / 2, call / 8 * 2 + call % 2);
            let tokens = if call % 2 == 0 && task < gaps { ",".to_owned() } else { format!("{input_tokens},0") };
            let _ = writeln!(text, "{start},0.99,w{},t{task},gpt-5,{tokens}", task % 4);
        }
        text
    };
    for (before, now) in [(0, 8), (8, 0)] {
        let cost = &metrics(&rewritten("job.csv", &log("1000", before), &log("1070", now)), "", 1)["cost"];
        assert_near(&cost["difference_percent"], 7.0, 1e-6);
    }
}

#[test]
fn changed_share_of_token_counts_is_inconclusive() {
    let without_counts = |name, calls: usize| {
        with_calls(name, move |index, cells| {
            if index < calls {
                cells[1..].fill("");
            }
        })
    };
    for (before, now, code) in [(0, 30, 4), (30, 0, 4), (30, 30, 0), (0, 3, 0)] {
        let folder = rewritten("labels.csv", &without_counts("before", before), &without_counts("same", now));
        let verdict = if code == 4 { "inconclusive" } else { "equivalent" };
        assert_eq!(metrics(&folder, " --allow-better", code)["cost"]["verdict"], verdict);
    }
}

#[test]
fn single_conversation_fails_only_far_beyond_chance() {
    let conversation = |turns: u32| {
        let rows: Vec<Value> = (0..turns)
            .map(|turn| {
                json!({
                    "recorder": 1, "start": 1_800_000_000 + 2 * turn, "duration_s": 1.9, "task": "item-1", "thread": 1,
                    "status": 200, "model": "gpt-5", "input_tokens": 50 + 1000 * turn, "output_tokens": 200,
                })
            })
            .collect();
        lines(&rows)
    };

    let cost = &metrics(&rewritten("talk.jsonl", &conversation(12), &conversation(24)), "", 1)["cost"];
    assert!(cost["verdict"] == "worse" && cost["ci90"].is_null(), "{cost}");
    let slower = conversation(12).replace("1.9", "1.901");
    let screen = run(&rewritten("talk.jsonl", &conversation(12), &slower), "check").exits(4).stdout;
    assert!(screen.contains("one task is too few") && screen.contains("brooks rehearse"), "{screen}");
    let uncounted = conversation(12).replace("_tokens", "_unused");
    let screen = run(&rewritten("talk.jsonl", &conversation(12), &uncounted), "check").exits(4).stdout;
    assert!(screen.contains("include_usage") && !screen.contains("columns"), "{screen}");
    let slower = uncounted.replace("1.9", "1.5");
    let screen = run(&rewritten("talk.jsonl", &uncounted, &slower), "check").exits(4).stdout;
    assert!(!screen.contains("mock"), "{screen}");

    for [before, now] in [[12, 15], [2, 5]] {
        let folder = rewritten("talk.jsonl", &conversation(before), &conversation(now));
        assert!(run(&folder, "check").exits(4).stdout.contains("brooks rehearse"));
    }
}

#[test]
fn pass_names_the_wider_tolerance_that_it_needed() {
    let report = run(&rerun("halved"), "check --tolerance speedup=70% --format json").json();
    assert!(report["scenarios"][0]["reservations"][0].as_str().unwrap().contains("speedup"));
    assert_eq!(report["scenarios"][0]["run"]["workers"], json!([6, 3]));
}

#[test]
fn unchanged_log_passes_a_reformatted_baseline_with_the_tolerances_of_a_run() {
    let folder = rerun("before");
    let name = "baselines/what-if-labels.json";
    let baseline: Value = serde_json::from_str(&read(&folder, name)).unwrap();
    fs::write(folder.path().join(name), serde_json::to_string_pretty(&baseline).unwrap()).unwrap();

    let screen = run(&folder, "check --tolerance llm_calls=5% --tolerance speedup=5%").done();
    assert!(screen.contains("points identical"), "{screen}");
}
