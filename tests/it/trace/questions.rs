//! Logs that are read rightly without help, or get a question whose options work.

use serde_json::Value;

use crate::support::binary::{Ran, brooks};
use crate::support::files::project;
use crate::support::json::{assert_near, column};

const EPOCH: f64 = 1_790_000_000.0;
const TOKENS: &str = "model,input_tokens,output_tokens";
const USAGE: &str = "gpt-4.1,1000,100";

struct Call {
    number: u32,
    worker: usize,
    start: f64,
    seconds: f64,
}

impl Call {
    fn end(&self) -> f64 {
        self.start + self.seconds
    }
}

/// Returns the calls of workers that each take the next of 60 tasks.
fn pool(workers: usize) -> Vec<Call> {
    let mut free_at = vec![EPOCH; workers];
    let mut calls = Vec::new();
    for number in 0..60 {
        let worker = (0..workers).min_by(|&a, &b| free_at[a].total_cmp(&free_at[b])).unwrap();
        let seconds = 1.5 + f64::from((number * number * 37 + number * 911) % 3001) / 1000.0;
        calls.push(Call { number, worker, start: free_at[worker], seconds });
        free_at[worker] += seconds + 0.005;
    }
    calls
}

fn total_time(calls: &[Call]) -> f64 {
    calls.iter().map(Call::end).fold(0.0, f64::max) - EPOCH
}

fn table(calls: &[Call], header: &str, row: impl Fn(&Call) -> String) -> String {
    let rows: Vec<String> = calls.iter().map(row).collect();
    format!("{header}\n{}\n", rows.join("\n"))
}

/// Returns the log of four workers with further columns.
fn log(header: &str, cells: impl Fn(&Call) -> String) -> String {
    table(&pool(4), &format!("start,duration_s,task,{header}"), |call| {
        format!("{:.3},{:.3},t{},{}", call.start, call.seconds, call.number, cells(call))
    })
}

/// Returns a log in which every third call has the value `bad` in a further column.
fn with_marks(name: &str, good: &str, bad: &str) -> String {
    log(&format!("{TOKENS},{name}"), |call| format!("{USAGE},{}", if call.number % 3 == 0 { bad } else { good }))
}

fn run(log: &str, command: &str, options: &[&str]) -> Ran {
    let folder = project(&[("log.csv", log)]);
    let words: Vec<&str> = command.split(' ').chain(["log.csv"]).chain(options.iter().copied()).collect();
    brooks(&words[..]).within(&folder).run()
}

#[track_caller]
fn replay(log: &str) -> Value {
    run(log, "replay --format json", &[]).json()
}

/// Checks that a question names its cause, and returns the answer under each option that it prints.
#[track_caller]
fn answers(log: &str, command: &str, cause: &str) -> Vec<Value> {
    let asked = run(log, command, &[]).fails(2, cause);
    let options = asked.stderr.lines().filter_map(|line| line.split_once("--columns '")?.1.strip_suffix('\''));
    options.map(|parts| run(log, command, &["--format", "json", "--columns", parts]).json()).collect()
}

fn sum_of_roles(replay: &Value, key: &str) -> u64 {
    let roles = replay["runs"].as_array().unwrap().iter().flat_map(|run| run["workflow"]["roles"].as_array().unwrap());
    roles.map(|role| role[key].as_u64().unwrap()).sum()
}

fn failures(replay: &Value) -> u64 {
    replay["ledger"]["billed"]["failed_calls"].as_u64().unwrap()
}

fn seconds(replay: &Value) -> f64 {
    replay["runs"].as_array().unwrap().iter().map(|run| run["recorded_s"].as_f64().unwrap()).sum()
}

#[test]
fn columns_named_like_failures_are_used() {
    let long_message = "the server went away ".repeat(40);
    let columns = [
        ("failed", "false", "true"),
        ("is_error", "0", "1"),
        ("error_message", "", "connection reset by peer"),
        ("error", "", &long_message),
        ("exception", "None", "Timeout"),
        ("api_success", "yes", "no"),
        ("outcome", "ok", "error"),
    ];
    for (name, good, bad) in columns {
        assert_eq!(failures(&replay(&with_marks(name, good, bad))), 20, "{name}");
    }
}

#[test]
fn columns_that_may_mark_failures_get_a_question() {
    let columns =
        [("parse_error", "", "bad JSON"), ("json_ok", "true", "false"), ("finish_reason", "stop", "filtered")];
    for (name, good, bad) in columns {
        let answers = answers(&with_marks(name, good, bad), "replay", name);
        assert_eq!(answers.iter().map(failures).collect::<Vec<_>>(), [20, 0], "{name}");
    }
}

#[test]
fn settings_and_counts_are_not_taken_for_failures() {
    for (name, good, bad) in [("timeout", "30", "60"), ("error_policy", "raise", "skip"), ("retry_errors", "0", "1")] {
        assert_eq!(failures(&replay(&with_marks(name, good, bad))), 0, "{name}");
    }
}

#[test]
fn unknown_status_gets_a_question() {
    for status in ["rejected", "ECONNRESET", "nok", "gave up", "the user's quota (daily) has run out"] {
        let answers = answers(&with_marks("status", "ok", status), "replay", "status: has unknown values");
        assert_eq!(answers.iter().map(failures).collect::<Vec<_>>(), [20, 0], "{status}");
    }

    let answers = answers(&with_marks("status", "served", "shed"), "replay", "shed (20 rows), served (40 rows)");
    assert_eq!(answers.iter().map(failures).collect::<Vec<_>>(), [20, 60, 0]);
}

#[test]
fn check_does_not_pass_a_run_with_an_unknown_status() {
    let folder = project(&[("log.csv", &with_marks("status", "ok", "ok"))]);
    brooks("baseline record log.csv").within(&folder).run().exits(0);

    for good in ["ok", "denied"] {
        std::fs::write(folder.path().join("log.csv"), with_marks("status", good, "denied")).unwrap();
        brooks("check").within(&folder).run().fails(2, "denied");
    }
}

#[test]
fn counts_of_cached_tokens_and_of_thousands_are_used() {
    let cached = log("model,input_tokens,cache_create,cache_read,output_tokens", |call| {
        // The first row shows that the input leaves out the cache.
        format!("claude-sonnet-4-5,{},200", if call.number == 0 { "10,9000,1000" } else { "9010,500,500" })
    });
    assert_eq!(sum_of_roles(&replay(&cached), "input_tokens"), 60 * 10_010);

    let thousands = replay(&log("model,input_tokens_k,output_tokens_k", |_| "gpt-4.1,1.234,2".to_owned()));
    assert_eq!(sum_of_roles(&thousands, "input_tokens"), 60 * 1234);
    assert_eq!(sum_of_roles(&thousands, "output_tokens"), 60 * 2000);
}

#[test]
fn further_tokens_get_a_question_unless_the_total_accounts_for_them() {
    let answers = answers(&with_marks("tool_tokens", "50", "50"), "replay", "tool_tokens");
    let inputs: Vec<u64> = answers.iter().map(|answer| sum_of_roles(answer, "input_tokens") / 60).collect();
    assert_eq!(inputs, [1050, 1000, 1000]);

    let with_total = with_marks("tool_tokens,total_tokens", "50,1100", "50,1100");
    assert_eq!(sum_of_roles(&replay(&with_total), "input_tokens"), 60_000);
}

#[test]
fn calls_are_found_under_the_names_of_benchmarks_and_without_a_split_of_tokens() {
    let calls = pool(4);
    let benchmark = table(&calls, "arrival_ts,ttft_ms,e2e_ms,finish", |call| {
        format!("{:.3},120,{:.0},stop", call.start, 1000.0 * call.seconds)
    });
    assert_near(&replay(&benchmark)["runs"][0]["recorded_s"], total_time(&calls), 0.01);

    let bill = table(&calls, "Timestamp,Model,Tokens,Cost", |call| format!("{:.3},gpt-4.1,300,0.01", call.end()));
    assert_eq!(sum_of_roles(&replay(&bill), "calls"), 60);
}

#[test]
fn cache_hits_are_left_out_only_if_they_are_far_quicker_than_other_calls() {
    let calls_with_hits_of = |milliseconds: u32| {
        let log = table(&pool(4), &format!("task,start,end_to_end_latency_ms,cache_hit,{TOKENS}"), |call| {
            let is_hit = call.number % 3 == 0;
            format!("t{},{:.3},{},{is_hit},{USAGE}", call.number, call.start, if is_hit { milliseconds } else { 180 })
        });
        sum_of_roles(&replay(&log), "calls")
    };
    assert_eq!([calls_with_hits_of(2), calls_with_hits_of(140)], [40, 60]);
}

#[test]
fn error_in_a_column_of_successes_is_a_failure() {
    let log = log(&format!("ok,{TOKENS}"), |call| {
        format!("{},{USAGE}", if call.number == 7 { "error:max_turns" } else { "ok" })
    });
    assert_eq!(failures(&replay(&log)), 1);
}

#[test]
fn stated_model_does_not_turn_rows_without_tokens_into_calls() {
    let log = "stage,in,out\nbegin,0,0\nsearch,80,72\nsearch,81,42\nend,0,0\n";
    let columns = "input_tokens=in,output_tokens=out,model:=gpt-4.1";
    let replay = run(log, "replay --format json", &["--columns", columns]).json();
    assert_eq!(sum_of_roles(&replay, "calls"), 2);
}

#[test]
fn running_totals_get_a_question() {
    let log = log(TOKENS, |call| format!("gpt-4.1,{},{}", 1000 * (call.number + 1), 100 * (call.number + 1)));

    let answers = answers(&log, "replay", "running total");

    let inputs: Vec<u64> = answers.iter().map(|answer| sum_of_roles(answer, "input_tokens")).collect();
    assert_eq!(inputs, [60_000, 1_830_000]);
}

#[test]
fn batches_that_are_logged_as_they_end_are_no_running_totals() {
    let calls = (0..60).map(|number| {
        let start = EPOCH + f64::from(number / 20 * 11);
        Call { number, worker: 0, start, seconds: 0.5 * f64::from(number % 20 + 1) }
    });
    let log = table(&calls.collect::<Vec<_>>(), &format!("start,duration_s,task,{TOKENS}"), |call| {
        format!("{},{},t{},gpt-4.1,1000,{}", call.start, call.seconds, call.number, 100.0 * call.seconds)
    });

    assert_eq!(sum_of_roles(&replay(&log), "input_tokens"), 60_000);
}

#[test]
fn running_clock_gets_a_question() {
    let log = table(&pool(4), &format!("timestamp,elapsed_s,task,{TOKENS}"), |call| {
        format!("{:.3},{:.3},t{},{USAGE}", call.end(), call.end() - EPOCH, call.number)
    });

    let answers = answers(&log, "replay", "running clock");

    assert_eq!(answers.len(), 2);
    assert_eq!(sum_of_roles(&answers[0], "input_tokens"), 60_000);
    assert_near(&seconds(&answers[1]).into(), total_time(&pool(4)), 0.01);
}

#[test]
fn workers_whose_clocks_differ_get_a_question() {
    let calls = pool(4);
    let log = table(&calls, &format!("start,duration_s,task,worker,{TOKENS}"), |call| {
        let start = call.start + if call.worker >= 2 { 120.0 } else { 0.0 };
        format!("{start:.3},{:.3},t{},w{},{USAGE}", call.seconds, call.number, call.worker)
    });

    let answers = answers(&log, "replay", "clocks differed");

    assert_near(&seconds(&answers[0]).into(), total_time(&calls), 0.01);
    assert!(seconds(&answers[1]) > 160.0);
}

#[test]
fn lone_stamp_is_read_on_the_side_that_the_durations_show() {
    for workers in [1, 4, 60] {
        let calls = pool(workers);
        let stamps: [fn(&Call) -> f64; 2] = [|call| call.start, Call::end];
        for stamp in stamps {
            let log = table(&calls, &format!("timestamp,latency_s,{TOKENS}"), |call| {
                format!("{:.3},{:.3},{USAGE}", stamp(call), call.seconds)
            });
            assert_near(&seconds(&replay(&log)).into(), total_time(&calls), 0.01);
        }
    }
}

#[test]
fn lone_stamp_gets_a_question_only_if_its_side_matters() {
    let log =
        |last: f64| format!("timestamp,latency_s,{TOKENS}\n1790000000.5,2.25,{USAGE}\n1790000100.5,{last},{USAGE}\n");

    let answers = answers(&log(30.25), "replay", "the end or the start");
    assert_eq!(answers.iter().map(seconds).collect::<Vec<_>>(), [102.25, 130.25]);

    assert_near(&seconds(&replay(&log(8.25))).into(), 102.25, 1e-6);
}

#[test]
fn stated_end_is_not_paired_with_a_copy_of_its_stamp() {
    let calls = pool(1);
    let log = table(&calls, &format!("ts,created_at,latency_s,{TOKENS}"), |call| {
        format!("{0:.3},{0:.3},{1:.3},{USAGE}", call.end(), call.seconds)
    });
    let answer = run(&log, "replay --format json", &["--columns", "end=ts"]).json();
    assert_near(&seconds(&answer).into(), total_time(&calls), 0.001);
}

#[test]
fn tokens_with_stamps_are_counted_without_a_model() {
    let log = table(&pool(1), "timestamp,input_tokens,output_tokens", |call| format!("{:.3},1000,100", call.end()));
    assert_eq!(replay(&log)["ledger"]["billed"]["input_tokens"], 60_000);
}

#[test]
fn rounds_of_a_pool_get_a_question() {
    for name in ["round", "batch_no"] {
        let log = table(&pool(1), &format!("start,duration_s,doc,{TOKENS},{name}"), |call| {
            format!("{:.3},{:.3},d{},{USAGE},{}", call.start, call.seconds, call.number, call.number / 5)
        });

        let answers = answers(&log, "sweep -n 1,60", name);

        let speedups = answers.iter().map(|answer| column(answer, "makespan_s.mean")).map(|times| times[0] / times[1]);
        let [waiting, independent] = speedups.collect::<Vec<_>>()[..] else { panic!("two readings") };
        assert!((3.0..=5.0).contains(&waiting) && independent > 30.0, "{waiting} and {independent}");
    }
}

#[test]
fn each_option_keeps_the_given_mapping_and_answers_all_questions() {
    let log = with_marks("verdict,tool_tokens", "ok,50", "shed,50");

    let asked = run(&log, "replay --skip-bad", &["--columns", "status=verdict"]).exits(2);
    assert!(asked.stderr.contains("shed") && asked.stderr.contains("tool_tokens"), "{}", asked.stderr);

    let asked = run(&log, "replay", &["--columns", "status=verdict"]).exits(2);
    let options: Vec<&str> = asked.stderr.split('\'').filter(|text| text.starts_with("status=verdict,")).collect();
    assert_eq!(options.len(), 5, "{}", asked.stderr);
    for parts in options {
        run(&log, "replay", &["--columns", parts]).exits(0);
    }
}
