//! What the advice of a sweep rests on: the width of the job, the end of the sizes, and the provider's limit.

use serde_json::{Value, json};

use crate::support::binary::{brooks, done, screen};

fn sweep(flags: &str) -> String {
    done(&format!("sweep {flags} -r 4")).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn demand(flags: &str) -> Value {
    let answer = brooks(&format!("sweep {flags} -r 2 --set diagnosis.runs=0 --format json")).run().json();
    answer["answer"]["advised"][0]["demand"].clone()
}

#[test]
fn team_as_wide_as_the_job_is_called_fastest() {
    for (flags, sentence) in [
        ("--tasks 6", "One agent for each task is fastest."),
        ("--tasks 8 --serial 25%", "One agent for each parallel task is fastest."),
        ("--tasks 6 -a lead_dynamic --set latency.idle=0.1s", "One worker for each task is fastest."),
        ("--tasks 3,6", "One agent for each task is fastest."),
    ] {
        let text = sweep(flags);
        assert!(text.contains(sentence) && !text.contains("Larger teams"), "{text}");
    }
}

#[test]
fn hedges_leave_work_for_more_agents_than_tasks() {
    let text = sweep("--tasks 6 --set failure.hedge=2 --set variation.call=0.3");
    assert!(!text.contains("for each task") && !text.contains("no two take the same"), "{text}");
}

#[test]
fn advice_at_the_end_of_the_sizes_offers_larger_teams() {
    let largest = sweep("--tasks 20 -n 1,2,4");
    assert!(largest.contains("It is the largest team tried; 20 tasks can run at once."), "{largest}");
    assert!(largest.contains("Larger teams may be faster: try -n 1,2,4,8,16,20."), "{largest}");

    // Four agents take 13 of the 14 steps that three take, and two take 16.
    let smaller = sweep("--tasks 22 --serial 45% -n 1,2,3,4");
    assert!(smaller.contains("within 10 % of the fastest tried,") && smaller.contains("-n 1,2,3,4,8,12."), "{smaller}");

    let wide = sweep("--tasks 4000 -n 1,2 --set diagnosis.runs=0");
    assert!(wide.contains("4,000 tasks can run at once") && wide.contains(",512,1024."), "{wide}");
}

#[test]
fn larger_teams_are_not_offered_at_a_hard_limit() {
    let text = screen(
        "workload: { tasks: 20 }\nteam: { profile: { latency: 10s } }\nservers: [{ slots: 4 }]",
        "-n 1,2,4 -r 2",
    );
    assert!(text.contains("Use 4 agents") && !text.contains("Larger teams"), "{text}");
}

#[test]
fn scenario_without_sizes_is_searched() {
    let job = "workload: { tasks: 6 }\nreplications: 2\n";
    assert!(screen(job, "").contains("Sizes in between were searched too."));
    assert!(!screen(job, "-n 2").contains("Larger teams"));
}

#[test]
fn demand_is_the_rate_at_which_the_agents_call() {
    let job = "--tasks 200 -n 1,8 --latency 10s";
    assert_eq!(demand(job), json!({ "requests_per_minute": 48, "tokens_per_minute": null }));
    assert!(
        sweep(job)
            .contains("8 agents need about 48 requests a minute. If your provider allows fewer, add --rate-limit N.")
    );

    let with_tokens = demand(&format!("{job} --set tokens.system=900"));
    assert_eq!(with_tokens["tokens_per_minute"], 48 * (900 + 100));
    let with_history = demand(&format!("{job} --set tokens.system=900 --set tokens.history_limit=5000"));
    assert_eq!(with_history["tokens_per_minute"], Value::Null);

    // All agents call at the start, and a run makes no more calls than it has tasks.
    assert_eq!(demand("--tasks 200 -n 1,8 --latency 5m")["requests_per_minute"], 8);
    assert_eq!(demand("--tasks 16 -n 1,8 --latency 1s")["requests_per_minute"], 16);
}

#[test]
fn demand_is_left_out_under_a_rate_limit_and_if_it_is_low() {
    assert_eq!(demand("--tasks 200 -n 1,8 --latency 10s --set requests_per_minute=500"), Value::Null);
    assert!(!sweep("--tasks 200 -n 1,4 --latency 10s").contains("requests a minute"));
}

#[test]
fn losses_leave_out_the_stated_serial_share() {
    let one = sweep("--tasks 40 --serial 20% --error-rate 0.3 -n 1,4,16");
    assert!(one.contains("Other losses 16 agents would take") && !one.contains("without dependencies"), "{one}");

    let several = sweep("--tasks 40 --serial 20% --error-rate 0.2,0.5 -n 1,4,16");
    assert!(several.contains("time saved without errors") && !several.contains("dependencies"), "{several}");

    // Other jobs have no law that names their dependencies.
    let layers = "workload: { fork_join: { stages: 3, width: 8 } }\nreplications: 4\nsweep: { agents: [1, 4, 8] }";
    assert!(screen(layers, "").contains("without dependencies"));
}

#[test]
fn list_of_serial_shares_is_shown_as_typed() {
    let text = sweep("--tasks 20 --serial 5%,25% -n 1,2,4");
    assert!(text.contains("serial share 5 %") && text.contains("serial share 25 %"), "{text}");
    assert!(!text.contains("parallel_fraction") && !text.contains("parallel fraction"), "{text}");
}

#[test]
fn legend_says_what_calls_count_under_a_limit_that_refuses_them() {
    let legend = "Refused and failed calls are not counted: up to ";
    assert!(
        sweep("--tasks 40 --latency 1s -n 1,16 --conflict-probability 0.1 --set requests_per_minute=10")
            .contains(legend)
    );
    assert!(!sweep("--tasks 40 --latency 1s -n 1,16 --conflict-probability 0.1").contains(legend));
}

#[test]
fn line_on_the_agents_has_stalls_and_crashes() {
    let text = sweep("--tasks 4 --latency 10s --set stall_rate=0.05 --set crash_rate=0.01");
    assert!(text.contains("Agents: 10s a task, 5 % stalls, 1 % crashes."), "{text}");
}

#[test]
fn headline_has_dollars_only_for_a_stated_size_of_tasks() {
    let headline = |flags: &str| {
        let text = done(&format!("sweep --tasks 4 -r 2 --set prices.input=3 --set prices.output=15 {flags}"));
        text.lines().next().unwrap().to_owned()
    };
    assert!(!headline("").contains('$'));
    assert!(headline("--set workload.size=1000").contains("$0.060"));
}
