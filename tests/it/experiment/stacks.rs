//! The speedup stack, against jobs whose parts can be worked out by hand.

use serde_json::Value;

use crate::support::binary::{brooks, sweep_json};
use crate::support::json::number;
use crate::support::text::flat;

const TWELVE: &str = "workload: {amdahl: {tasks: 12, parallel_fraction: 1}}\nteam: {profile: {latency: 10s}}\n";

fn part(sweep: &Value, cause: &str) -> f64 {
    let largest = sweep["speedup_stacks"][0]["sizes"].as_array().and_then(|sizes| sizes.last()).expect("a stack");
    largest["lost"][cause].as_f64().unwrap_or(0.0)
}

#[track_caller]
fn assert_part(sweep: &Value, cause: &str, expected: f64) {
    assert!((part(sweep, cause) - expected).abs() < 0.01, "{cause}: {}", sweep["speedup_stacks"]);
}

#[test]
fn speedup_stack_averages_loss_over_both_removal_orders() {
    let server = "--set servers[0].slots=3";
    let conflicts = "--set team.profile.conflict_probability=0.3";
    let job = format!("{TWELVE}servers: [{{slots: 12}}]");
    let with = |settings: &str| sweep_json(&job, &format!("-n 1,12 -r 32 {settings}"));
    let speedup = |sweep: &Value| number(&sweep["rows"][1]["speedup.mean"]);
    let both = with(&format!("{server} {conflicts}"));
    let first = 12.0 - speedup(&with(conflicts));
    let last = speedup(&with(server)) - speedup(&both);
    assert_part(&both, "conflicts", f64::midpoint(first, last));
    assert_part(&both, "other", 0.0);
}

#[test]
fn speedup_stack_blames_remaining_loss_on_task_graph() {
    assert_part(&sweep_json(TWELVE, "-n 1,11 -r 2"), "whole_tasks", 5.0);
    assert_part(&sweep_json(TWELVE, "-n 1,16 -r 2"), "too_few_tasks", 4.0);
    // Six free tasks run beside a chain of six: 2 instead of 4/3.
    let beside = TWELVE.replace("fraction: 1", "fraction: 0.5, free: beside");
    assert_part(&sweep_json(&beside, "-n 1,2 -r 2"), "beside_serial", -2.0 / 3.0);
}

#[test]
fn speedup_stack_blames_task_shortage_only_for_agents_without_tasks() {
    let uneven = "workload: {tasks: [{id: a, time: 100s}, {id: b, time: 10s}, {id: c, time: 10s}]}\n\
                  team: {profile: {latency: 10s}}";
    let four = sweep_json(uneven, "-n 1,4 -r 2");
    assert_part(&four, "too_few_tasks", 1.0);
    assert_part(&four, "whole_tasks", 1.8);
}

/// A job of 35 minutes, of which 7 are serial. The critical path takes 18 minutes, or 16 once the graph is loosened.
const PLAN: &str = "
workload:
  tasks:
    - { id: a, time: 3m }
    - { id: b, time: 6m, depends_on: [a] }
    - { id: c, time: 9m, depends_on: [a] }
    - { id: d, time: 4m, depends_on: [a] }
    - { id: e, time: 2m, depends_on: [a] }
    - { id: f, time: 3m, depends_on: [b, d] }
    - { id: g, time: 2m, depends_on: [c] }
    - { id: h, time: 2m, depends_on: [d] }
    - { id: i, time: 4m, depends_on: [e, f, g, h] }
team: { profile: { latency: 60s } }
";

#[test]
fn dependencies_get_the_whole_loss_above_the_critical_path_of_a_chain() {
    for agents in [4, 6, 8, 16] {
        let sweep = sweep_json(PLAN, &format!("-n 1,{agents} -r 2"));
        let law = 35.0 / (7.0 + 28.0 / f64::from(agents));
        assert_part(&sweep, "dependencies", law - 35.0 / 18.0);
        assert_part(&sweep, "whole_tasks", 0.0);
    }
}

#[test]
fn chain_keeps_its_loss_if_the_team_beats_the_ideal_schedule() {
    // The job takes 25 minutes, of which 2 are serial, and its critical path takes 10. Four agents need 10 or 12
    // minutes, depending on whether b or e ends first.
    let job = "
workload:
  tasks:
    - { id: a, time: 2m }
    - { id: b, time: 1m, depends_on: [a] }
    - { id: c, time: 1m, depends_on: [b] }
    - { id: d, time: 3m, depends_on: [c] }
    - { id: e, time: 1m, depends_on: [a] }
    - { id: f, time: 5m, depends_on: [e] }
    - { id: g, time: 3m, depends_on: [b] }
    - { id: h, time: 2m, depends_on: [e] }
    - { id: i, time: 7m, depends_on: [b] }
team: { profile: { latency: 60s } }
";
    let law = 25.0 / (2.0 + 23.0 / 4.0);
    assert_part(&sweep_json(job, "-n 1,4 -r 20"), "dependencies", law - 25.0 / 10.0);
}

#[test]
fn curves_with_and_without_a_stack_name_the_same_cause() {
    let options = "-r 2 --axis team.profile.latency=10s,20s,30s";
    let serial = TWELVE.replace("fraction: 1", "fraction: 0.75, free: after");
    for (job, agents, cause) in [(PLAN, 8, "dependencies"), (serial.as_str(), 64, "too_few_tasks")] {
        let sweep = sweep_json(job, &format!("-n 1,2,{agents} {options}"));
        let curves = sweep["laws"].as_array().expect("curves");
        assert!(sweep["speedup_stacks"].as_array().expect("stacks").len() < curves.len());
        assert!(curves.iter().all(|curve| curve["cause"] == cause), "{}", sweep["laws"]);
    }
}

#[test]
fn loss_of_a_graph_is_divided_between_dependencies_and_whole_tasks() {
    // Three agents need four rounds, because the chain starts last. Without the chain, seven tasks need three rounds.
    let job = "
workload:
  tasks: [{id: a}, {id: b}, {id: c}, {id: d}, {id: e}, {id: f, depends_on: [e]}, {id: g, depends_on: [f]}]
team: { profile: { latency: 10s } }
";
    assert_part(&sweep_json(job, "-n 1,3 -r 2"), "dependencies", 3.0 - 7.0 / 4.0);

    // Two agents need five rounds, or four without the chain. The chain's bound of 7/3 is above the law.
    let two = sweep_json(job, "-n 1,2 -r 2");
    assert_part(&two, "dependencies", 7.0 / 4.0 - 7.0 / 5.0);
    assert_part(&two, "whole_tasks", 2.0 - 7.0 / 4.0);
}

#[test]
fn long_task_on_the_critical_path_is_not_blamed_on_dependencies() {
    // The dependency lengthens the critical path only from 100 to 105 seconds.
    let job = "
workload:
  tasks: [{id: a, time: 5s}, {id: b, time: 100s, depends_on: [a]}, {id: c, time: 45s}]
team: { profile: { latency: 10s } }
";
    let sweep = sweep_json(job, "-n 1,3 -r 2");
    assert_part(&sweep, "dependencies", 1.5 - 150.0 / 105.0);
    assert_part(&sweep, "whole_tasks", 1.5);
}

#[test]
fn serial_tasks_that_the_law_counts_lose_nothing_to_dependencies() {
    // Three serial tasks are followed by one round of nine.
    let sweep = sweep_json(&TWELVE.replace("fraction: 1", "fraction: 0.75, free: after"), "-n 1,12 -r 2");
    assert_part(&sweep, "dependencies", 0.0);
    assert_part(&sweep, "whole_tasks", 12.0 / 3.75 - 3.0);
}

#[test]
fn speedup_stack_shows_helpful_causes_as_negative_losses() {
    let mixed = "workload: {amdahl: {tasks: 12, parallel_fraction: 1}}\n\
                 team: {members: [{count: 1, profile: {latency: 30s}}, {count: 1, profile: {latency: 10s}}]}";
    assert_part(&sweep_json(mixed, "-n 1,2 -r 2"), "fast_member", -2.0);
    let hedged = "workload: {chain: {tasks: 20}}\nfailure: {hedge: 1.5}\n\
                  team: {profile: {latency: 10s, stall_rate: 0.15, stall: 200s}}";
    assert!(part(&sweep_json(hedged, "-n 1,3 -r 30"), "hedging") < -0.3);
}

#[test]
fn speedup_stack_losses_sum_to_the_speedup_gap() {
    let folder = tempfile::tempdir().expect("a folder");
    let line = "sweep lessons/stack --axis scaling=fixed,scaled -n 1,2,8 -r 10 -o out --format json";
    let sweep = brooks(line).within(&folder).run().json();
    let stacks = sweep["speedup_stacks"].as_array().expect("stacks");
    assert_eq!([&stacks[0]["law"], &stacks[1]["law"]], ["amdahl", "gustafson"]);
    assert!((number(&stacks[1]["sizes"][2]["law"]) - 6.6).abs() < 1e-6);
    for size in stacks.iter().flat_map(|stack| stack["sizes"].as_array().expect("sizes")) {
        let lost: f64 = size["lost"].as_object().expect("parts").values().map(number).sum();
        assert!((number(&size["law"]) - lost - number(&size["speedup"])).abs() < 1e-4, "{size}");
    }
    let read = |name: &str| std::fs::read_to_string(folder.path().join("out").join(name)).expect("a file");
    assert_eq!(read("stacks.csv").lines().count(), 7);
    assert_eq!(read("curve.svg").matches(">conflicts</text>").count(), 2);
    assert_eq!(sweep["laws"][0]["cause"], "conflicts");
}

#[test]
fn speedup_stack_is_omitted_when_diagnosis_runs_is_zero() {
    assert_eq!(sweep_json(TWELVE, "-n 1,11 -r 2 --set diagnosis.runs=0")["speedup_stacks"], Value::Array(Vec::new()));
}

#[test]
fn sweep_advises_by_throughput_when_work_scales_with_team() {
    for scaling in ["--axis", "--set"] {
        let sweep = sweep_json(TWELVE, &format!("-n 1,2,4 -r 2 {scaling} scaling=scaled"));
        assert_eq!(sweep["answer"]["advised"][0]["agents"], 4);
    }
}

#[test]
fn advice_is_also_tested_for_robustness_away_from_the_middle_axis_value() {
    let options = "--axis team.profile.latency=30s,1h,2h --set team.profile.conflict_probability=0";
    let sweep = brooks(&format!("sweep lessons/stack {options} -r 20 --format json")).run().json();
    let row = number(&sweep["answer"]["rests_on"][0]["advised_row"]) as usize;
    assert_eq!(sweep["rows"][row]["team.profile.latency"], "30s");
}

#[test]
fn sweep_does_not_call_the_amdahl_bound_a_cap_when_teams_reach_or_exceed_it() {
    for (free, verdict) in [("after", "Every team is within"), ("beside", "does not apply")] {
        let job = TWELVE.replace("fraction: 1", &format!("fraction: 0.5, free: {free}"));
        let screen = brooks("sweep - -n 1,2,3 -r 2").stdin(job.as_bytes()).run().done();
        assert!(flat(&screen).contains(verdict) && !screen.contains(" caps "), "{screen}");
    }
}

#[test]
fn sweep_does_not_call_the_amdahl_bound_a_cap_when_parallel_work_overlaps_serial_work() {
    // One slot holds every team to the speed of one agent.
    let job = TWELVE.replace("fraction: 1", "fraction: 0.5, free: beside") + "servers: [{slots: 1}]";
    let screen = brooks("sweep - -n 1,2,3 -r 2").stdin(job.as_bytes()).run().done();
    assert!(screen.contains("1.50x") && !screen.contains(" caps "), "{screen}");
}

#[test]
fn sweep_prints_no_loss_shares_beside_the_ranking_of_causes() {
    let job = "workload: {tasks: 16, size: 100 tokens}\nteam: {profile: {latency: exponential(mean=30s)}}";
    let screen =
        |more: &str| brooks(&format!("sweep - -n 1,4,8 -a preassigned -r 6 {more}")).stdin(job.as_bytes()).run().done();
    for text in [screen(""), screen("-v")] {
        // A second account of the losses would name each cause again.
        let text = flat(&text);
        assert!(text.contains("Bottleneck"), "{text}");
        for cause in ["variable task times", "fixed assignment"] {
            assert_eq!(text.matches(cause).count(), 1, "{cause}: {text}");
        }
    }
}
