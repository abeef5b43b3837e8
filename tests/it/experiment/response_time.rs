//! The tail of a stream's response times, and `optimal --response-time`.

use crate::support::binary::{Ran, brooks};

/// Twenty tasks of 10 s arrive together after a minute, so n agents answer n of them every 10 s.
fn ask_burst(line: &str) -> Ran {
    let tasks: Vec<String> = (0..20).map(|id| format!("{{ id: t{id}, release: 1m }}")).collect();
    let text = format!(
        "workload: {{ tasks: [{}] }}\nteam: {{ profile: {{ latency: 10s }} }}\nsweep: {{ agents: 1..6, architecture: [self_claim] }}",
        tasks.join(", ")
    );
    brooks(line).stdin(text.as_bytes()).run()
}

#[test]
fn p95_is_the_nineteenth_of_twenty_response_times() {
    assert_eq!(ask_burst("run - --format json").json()["metrics"]["response_p95_s"], 190.0);
    assert_eq!(ask_burst("sweep - -r 2 --format json").json()["rows"][1]["response_p95_s.mean"], 100.0);
    assert!(ask_burst("run -").done().contains("95 % of tasks take at most 3m 10s"));
    assert!(ask_burst("sweep - -r 2").done().contains("3m 10s"));
}

#[test]
fn optimal_command_advises_the_smallest_team_that_finishes_enough_tasks_on_time() {
    for (share, agents, reached) in [("95%", 5, 1.0), ("80%", 4, 0.8), ("50%", 3, 0.6)] {
        let answer = ask_burst(&format!("optimal - --response-time 40s --on-time {share} --format json")).json();
        assert_eq!(answer["advised"]["agents"], agents);
        assert_eq!(answer["advised"]["on_time"]["share"], reached);
        assert_eq!(answer["response_time"]["seconds"], 40.0);
        assert!(answer["deadline"].is_null());
    }
    assert!(ask_burst("optimal - --response-time 10s").exits(1).stdout.contains("30 % of tasks"));
}

#[test]
fn optimal_command_warns_that_a_deadline_applies_to_the_whole_stream() {
    let answer = ask_burst("optimal - --deadline 110s -r 100 --format json").json();
    assert_eq!(answer["advised"]["agents"], 4);
    assert_eq!(answer["doubts"][0]["kind"], "whole_stream");
}

#[test]
fn response_time_flag_is_rejected_without_a_stream_or_with_a_deadline() {
    brooks("optimal hello --response-time 1m").run().fails(2, "workload.stream");
    ask_burst("optimal - --response-time 1m --deadline 1h").fails(2, "--deadline");
    ask_burst("optimal - --response-time 0s").fails(2, "not above 0");
}

#[test]
fn response_p95_without_stream_is_measured_from_run_start() {
    // One agent completes a task every 10 s. The nearest ranks are 10 of 10, 19 of 20 and 95 of 100.
    for (tasks, p95) in [(10, 100.0), (20, 190.0), (100, 950.0)] {
        let text = format!(
            "workload: {{ amdahl: {{ tasks: {tasks}, parallel_fraction: 1 }} }}\nteam: {{ agents: 1, profile: {{ latency: 10s }} }}"
        );

        let run = brooks("run - --format json").stdin(text.as_bytes()).run().json();

        assert_eq!(run["metrics"]["response_p95_s"], p95, "{tasks} tasks");
    }
}
