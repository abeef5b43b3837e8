//! Commands answer for the teams and limits that the user names.

use crate::support::binary::{Ran, brooks};

fn ask(line: &str, more: &str) -> Ran {
    let text = format!("workload: {{ tasks: 24 }}\nteam: {{ agents: 8, profile: {{ latency: 10s }} }}\n{more}");
    brooks(&format!("{line} --format json")).stdin(text.as_bytes()).run()
}

#[test]
fn optimal_command_tries_only_the_architecture_listed_in_the_sweep() {
    let answer = ask("optimal -", "sweep: { agents: [2, 4], architecture: [lead_dynamic] }").json();
    assert_eq!(answer["teams"].as_array().unwrap().len(), 2);
    assert_eq!(answer["advised"]["architecture"], "lead_dynamic");
}

#[test]
fn commands_validate_settings_against_requested_architectures() {
    for line in ["compare - -r 2 -a", "compare - -r 2 --between", "optimal - -n 3 -a"] {
        ask(&format!("{line} lead_assigned,lead_dynamic --set verification.by=lead"), "").exits(0);
        ask(&format!("{line} solo,preassigned --set verification.by=lead"), "").fails(2, "preassigned");
    }
}

#[test]
fn sweeping_one_limit_to_none_leaves_the_other_limits_in_force() {
    let time = |axis: &str, more: &str| {
        ask(&format!("sweep - -r 1 --axis {axis}=none,600"), more).json()["rows"][0]["makespan_s.mean"].take()
    };
    let requests = "rate_limits: [{ requests_per_minute: 6, burst: 1 }]\nretry: { attempts: 9 }";
    assert_eq!(time("requests_per_minute", requests), 30.0);
    assert_eq!(time("tokens_per_minute", "rate_limits: [{ tokens_per_minute: 600, counts_cached: true }]"), 30.0);
    assert_eq!(time("slots", "servers: [{ slots: 1 }]"), 30.0);
    // Of 2,400 tokens, 600 are there at once, and the rest come at 10 a second.
    let both = "rate_limits: [{ requests_per_minute: 1, output_tokens_per_minute: 600, when_limited: wait }]";
    assert_eq!(time("requests_per_minute", both), 180.0 + 10.0);
}

#[test]
fn run_predicts_no_more_speedup_than_the_tasks_allow() {
    for (tasks, expected) in
        [(1, "take 10.0 s. One agent takes 10.0 s"), (2, "allows no more than 2.0x"), (5, "of an ideal 5.0x")]
    {
        let text = format!("workload: {{ tasks: {tasks} }}\nteam: {{ agents: 5, profile: {{ latency: 10s }} }}");
        let screen = crate::support::text::flat(&brooks("run -").stdin(text.as_bytes()).run().done());
        assert!(screen.contains(expected), "{screen}");
        assert_eq!(screen.contains("Amdahl"), tasks > 1, "{screen}");
    }
}
