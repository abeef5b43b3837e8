//! `check` on ordinary inputs: files without sizes, small edits, logs of requests, and long tables.

use std::fmt::Write as _;
use std::fs;

use tempfile::TempDir;

use crate::support::binary::run_outside_ci as run;

fn write(folder: &TempDir, name: &str, text: &str) {
    fs::write(folder.path().join(name), text).unwrap();
}

fn recorded(name: &str, text: &str) -> TempDir {
    let folder = TempDir::new().unwrap();
    write(&folder, name, text);
    run(&folder, &format!("baseline record {name}")).done();
    folder
}

const PAIR: &str = "workload: { tasks: [{ id: a, time: 1m }, { id: b, time: 1m }] }\nteam: { profile: {} }\n";

#[test]
fn default_sizes_stay_if_an_edit_leaves_one_chain() {
    let folder = recorded("job.yaml", PAIR);
    write(&folder, "job.yaml", &PAIR.replace("id: b,", "id: b, depends_on: [a],"));
    let json = run(&folder, "check --format json").exits(1).stdout;
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["points"][1]["difference_percent"], 100.0);
    assert_eq!(json["scenarios"][0]["edits"].as_array().unwrap().len(), 1);
    run(&folder, "baseline accept").done();
    run(&folder, "check --strict").done();
}

#[test]
fn baseline_of_one_agent_warns_if_the_job_has_a_curve() {
    let folder = recorded("job.yaml", &PAIR.replace("id: b,", "id: b, depends_on: [a],"));
    assert!(!run(&folder, "check").done().contains("only one agent"));
    write(&folder, "job.yaml", PAIR);
    assert!(run(&folder, "check").done().contains("guards only one agent"));
}

/// Returns a batch whose agents each send six requests a minute.
fn limited_batch(requests_per_minute: u32, seconds: f64) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: 1000, serial: 0 }} }}
team: {{ profile: {{ latency: 'lognormal(mean={seconds}s, cv=0.2)' }} }}
rate_limits: [{{ requests_per_minute: {requests_per_minute}, burst: 10, when_limited: wait }}]
replications: 10
diagnosis: {{ runs: 0 }}
sweep: {{ agents: auto }}
"
    )
}

fn largest_checked_team(json: &serde_json::Value) -> u64 {
    json["points"].as_array().unwrap().iter().map(|point| point["agents"].as_u64().unwrap()).max().unwrap()
}

#[test]
#[ignore = "left to CI: searches a large batch three times"]
fn chosen_team_beyond_64_agents_is_guarded() {
    let folder = recorded("job.yaml", &limited_batch(1200, 10.0));
    let unchanged = run(&folder, "check --strict --format json").json();
    assert!((150..=220).contains(&largest_checked_team(&unchanged)), "{unchanged}");
    assert_eq!(unchanged["scenarios"][0]["notes"], serde_json::json!([]));

    write(&folder, "job.yaml", &limited_batch(1200, 10.05));
    let slight = run(&folder, "check --format json").json();
    assert!(slight["points"][7]["runs"].as_u64().unwrap() > 10, "{slight}");

    // 64 agents stay far below both limits.
    write(&folder, "job.yaml", &limited_batch(800, 10.0));
    assert!(run(&folder, "check").exits(1).stdout.contains("1 of 8 points worse"));
    assert!(run(&folder, "baseline review").done().contains("1 of 8 points worse"));
    run(&folder, "baseline accept").done();
    run(&folder, "check --strict").done();

    write(&folder, "job.yaml", &limited_batch(2400, 10.0));
    run(&folder, "check").exits(1);
    run(&folder, "baseline accept").done();
    let accepted = run(&folder, "check --strict --format json").json();
    assert!(largest_checked_team(&accepted) > 220, "{accepted}");
}

#[test]
fn diff_of_files_without_a_size_says_that_it_compares_one_agent() {
    let folder = TempDir::new().unwrap();
    write(&folder, "old.yaml", PAIR);
    write(&folder, "new.yaml", &PAIR.replace("id: b,", "id: b, depends_on: [a],"));
    assert!(run(&folder, "diff old.yaml new.yaml").done().contains("That is for one agent"));
    assert!(!run(&folder, "diff old.yaml new.yaml -n 1").done().contains("That is for one agent"));
}

/// Returns a job whose tasks have descending numbers as ids, so that their order is not that of their paths.
fn listed_job(tasks: u32, first_size: u32, error_rate: f64) -> String {
    let mut text = "workload:\n  tasks:\n".to_owned();
    for id in (1..=tasks).rev() {
        writeln!(text, "    - {{ id: '{id}', size: {} }}", if id == tasks { first_size } else { 100 }).unwrap();
    }
    writeln!(text, "team: {{ agents: 8, profile: {{ latency: 'exponential(mean=9s)', error_rate: {error_rate} }} }}")
        .unwrap();
    text + "replications: 20\n"
}

#[test]
fn edit_of_a_short_list_is_decided_by_paired_runs() {
    let folder = recorded("job.yaml", &listed_job(45, 100, 0.1));
    write(&folder, "job.yaml", &listed_job(45, 101, 0.11));
    let point = &run(&folder, "check --format json").json()["points"][0];
    assert!(point["runs"].as_u64().unwrap() >= 100 && point["metrics"][0]["method"] == "paired", "{point}");

    let limited = run(&folder, "check --max-reps 200 --tolerance 1.2%").exits(4).stdout;
    assert!(limited.contains("--max-reps 800") && !limited.contains("baseline record"), "{limited}");
}

#[test]
fn edit_of_a_long_list_is_never_recorded_as_a_remedy() {
    let folder = recorded("job.yaml", &listed_job(60, 100, 0.1));
    write(&folder, "job.yaml", &listed_job(60, 101, 0.117));
    let text = run(&folder, "check").exits(4).stdout;
    assert!(text.contains("cannot be rebuilt") && text.contains("before the edit"), "{text}");
    assert!(!text.contains("baseline record"), "{text}");
}

/// Returns the events of 60 requests that arrive `gap` seconds apart and wait for a worker. The clock starts at 100.
fn request_log(workers: usize, gap: f64, slowdown: f64) -> String {
    let mut free_at = vec![0.0; workers];
    let mut text = String::new();
    for id in 0..60 {
        free_at.sort_by(f64::total_cmp);
        let start = free_at[0].max(100.0 + gap * f64::from(id)) + 0.002;
        let end = start + slowdown * (0.6 + f64::from(id * id * 37 % 101) / 100.0);
        free_at[0] = end;
        writeln!(text, r#"{{"time": {start:.3}, "event": "llm_start", "run_id": "r{id}"}}"#).unwrap();
        let usage = r#""model": "gpt-5-mini", "prompt_tokens": 300, "completion_tokens": 40"#;
        writeln!(text, r#"{{"time": {end:.3}, "event": "llm_end", "run_id": "r{id}", {usage}}}"#).unwrap();
    }
    text
}

#[test]
fn fewer_workers_fail_but_slower_arrivals_and_slower_calls_are_not_blamed() {
    let folder = recorded("log.jsonl", &request_log(4, 0.0, 1.0));
    write(&folder, "log.jsonl", &request_log(2, 0.0, 1.0));
    assert!(run(&folder, "check").exits(1).stdout.starts_with("fail: log: it scales worse"));
    assert!(run(&folder, "baseline review").done().starts_with("log: it scales worse"));

    write(&folder, "log.jsonl", &request_log(4, 0.9, 1.0));
    run(&folder, "check").done();
    write(&folder, "log.jsonl", &request_log(4, 0.0, 2.0));
    let text = run(&folder, "check").stdout;
    assert!(text.contains("the run takes") && !text.contains("scales worse"), "{text}");
}

#[test]
fn table_that_is_cut_short_keeps_the_advised_architecture() {
    let job = "workload: { tasks: 16, size: 100 }\nteam: { profile: { latency: 10s } }\nreplications: 10\n\
               diagnosis: { runs: 0 }\nsweep: { agents: 1..16, architecture: [hybrid, lead_dynamic, self_claim] }\n";
    let folder = recorded("job.yaml", job);
    write(&folder, "job.yaml", &job.replace("latency: 10s", "latency: uniform(9s..19s)"));
    let text = run(&folder, "check").exits(1).stdout;
    assert!(text.contains("more: --format csv") && text.contains("\n  16 agents, self_claim "), "{text}");
    assert!(!text.contains(" method") && run(&folder, "check -v").stdout.contains(" method"), "{text}");
}

#[test]
fn rows_with_the_same_change_are_merged() {
    let job = "workload: { tasks: 16 }\nteam: { profile: { latency: 10s } }\nsweep: { agents: [1, 2, 4] }\n";
    let folder = recorded("job.yaml", job);
    write(&folder, "job.yaml", &job.replace("10s", "12s"));
    let text = run(&folder, "check").exits(1).stdout;
    let rows: Vec<&str> = text.lines().filter(|line| line.ends_with("worse")).collect();
    assert!(matches!(rows[..], [row] if row.contains("1 to 4 agents") && row.contains("+20.0 %")), "{text}");
    assert!(text.lines().nth(1).unwrap().ends_with("team.profile.latency 10s -> 12s"), "{text}");
    assert_eq!(run(&folder, "check --format csv").exits(1).stdout.matches(",makespan_s,").count(), 3);
}

/// Returns 40 tasks on 4 workers, which all `pause` in the middle. Each `day` has other times and replies.
fn pool_log(day: u32, pause: f64) -> String {
    let mut text = "task,worker,start,end,output_tokens\n".to_owned();
    for worker in 0..4 {
        let mut start = 0.0;
        for turn in 0..10 {
            let task = 4 * turn + worker;
            let tokens = 80 + (task * 17 + day * 13) % 40;
            let end = start + f64::from(tokens) / 100.0;
            writeln!(text, "t{task},w{worker},{start:.2},{end:.2},{tokens}").unwrap();
            start = if turn == 4 { end + pause } else { end };
        }
    }
    text
}

#[test]
fn one_long_pause_is_not_taken_for_noise() {
    let folder = recorded("calls.csv", &pool_log(1, 0.0));
    write(&folder, "calls.csv", &pool_log(2, 0.0));
    run(&folder, "check").done();
    write(&folder, "calls.csv", &pool_log(2, 8.0));
    let text = run(&folder, "check").exits(1).stdout;
    assert!(text.contains(": it scales worse"), "{text}");
}
