//! Each starter of `brooks new` gives the result of its hand calculation.

use serde_json::Value;

use crate::support::binary::{Ran, brooks, done};
use crate::support::json::assert_near;

fn ask(starter: &str, line: &str) -> Ran {
    let text = done(&format!("new - --from {starter}"));
    brooks(&format!("{line} - --set diagnosis.runs=0 --format json")).stdin(text.as_bytes()).run()
}

fn rows(starter: &str, options: &str) -> Value {
    ask(starter, &format!("sweep {options}")).json()["rows"].take()
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn starter_templates_need_no_hidden_defaults() {
    let listed = brooks("new --format json").run().json();
    let starters = listed["starters"].as_array().unwrap();
    assert_eq!(starters.len(), 14);
    assert_eq!(starters[0]["name"], "job");
    for name in starters[3..].iter().map(|starter| starter["name"].as_str().unwrap()) {
        let text = done(&format!("new - --from {name}"));
        let ran = brooks("run - --set replications=2").stdin(text.as_bytes()).run().exits(0);
        assert!(!ran.stdout.contains("Assumed:"), "{}", ran.stdout);
        let notes = ran.stderr;
        // Any debate and any workflow has one note on its model, and a token limit has one on its first minute.
        let is_workflow = text.contains("workflow:");
        let expected = usize::from(name == "debate" || is_workflow) + usize::from(name == "token-limit");
        assert_eq!(notes.lines().count(), expected, "{notes}");
    }
    brooks("new --from debate").run().fails(2, "PATH");
}

#[test]
fn list_command_without_argument_names_available_tables() {
    let listed = brooks("list --format json").run().json();
    assert_eq!(listed["tables"].as_array().unwrap().len(), 9);
    assert!(done(&format!("list {}", listed["tables"][0]["name"].as_str().unwrap())).contains("self_claim"));
}

#[test]
fn job_starter_is_the_job_of_the_flags() {
    let agents = "--latency 10s --error-rate 0.1 --conflict-probability 0.02 -a self_claim -n 8 -r 3";
    let line = format!("sweep --tasks 200 --serial 10% {agents} --set diagnosis.runs=0 --format json");
    assert_eq!(rows("job", agents)[0]["makespan_s.mean"], brooks(&line).run().json()["rows"][0]["makespan_s.mean"]);
}

#[test]
fn default_starter_is_for_coding_agents_and_points_to_job() {
    let folder = tempfile::TempDir::new().unwrap();
    brooks("new mine.yaml").within(&folder).run().fails(0, "--from job");
    let text = std::fs::read_to_string(folder.path().join("mine.yaml")).unwrap();
    assert!(text.contains("profile: coding-agent") && text.contains("--from job"), "{text}");
}

#[test]
fn starter_with_unreliable_agents_needs_two_attempts_per_task_on_average() {
    let rows = rows("unreliable", "-a lead_assigned -r 1000");
    assert_near(&rows[0]["makespan_s.mean"], 5.0 + 10.0 * 2.0 * 30.0, 0.025);
    assert_near(&rows[0]["speedup.mean"], 900.0 / 605.0, 0.025);
}

#[test]
fn cost_of_the_debate_starter_includes_every_agent_reading_every_proposal() {
    let rows = rows("debate", "-n 5 -r 1");
    let input = 21.0 * 1000.0 + 15.0 * 4.0 * 300.0;
    let output = 15.0 * 300.0 + 400.0;
    assert_near(&rows[0]["makespan_s.mean"], 5.0 * 15.0, 1e-9);
    assert_near(&rows[0]["cost.mean"], (3.0 * input + 15.0 * output) / 1e6, 1e-9);
}

#[test]
fn the_rate_limit_in_the_token_limit_starter_delays_a_large_team() {
    let rows = rows("token-limit", "-n 1,16 -r 1");
    assert_near(&rows[0]["makespan_s.mean"], 40.0 * 5.0 + 20.0, 1e-6);
    assert_near(&rows[1]["makespan_s.mean"], (129_000.0 - 60_000.0) / 1000.0 + 20.0, 1e-6);
}

#[test]
fn review_starter_lets_a_tenth_of_errors_through() {
    let rows = rows("review", "-r 500");
    assert_near(&rows[0]["quality.mean"], 0.7, 0.02);
    assert_near(&rows[1]["quality.mean"], 70.0 / 73.0, 0.01);
    assert_near(&rows[1]["attempts.mean"], 20.0 * 100.0 / 73.0, 0.02);
}

#[test]
fn starter_with_a_growing_workload_follows_gustafsons_law() {
    let rows = rows("growing", "-n 8 -r 1");
    assert_near(&rows[0]["makespan_s.mean"], 300.0, 1e-9);
    assert_near(&rows[0]["speedup.mean"], 8.0 - 0.2 * 7.0, 1e-9);
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_stream_starter_follows_the_erlang_formula() {
    let answer = ask("stream", "optimal -n 2,3 --response-time 2m").json();
    assert_eq!(answer["advised"]["agents"], 3);
    // With Erlang's probability of waiting at a load of 1.5. Time is in task times, so the limit is 4.
    for (agents, waits) in [(2, 9.0 / 14.0), (3, 9.0 / 38.0)] {
        let drain = f64::from(agents) - 1.5;
        let long_task = (-4.0_f64).exp();
        let late = long_task + waits / (drain - 1.0) * (long_task - (-4.0 * drain).exp());
        let team = answer["teams"].as_array().unwrap().iter().find(|team| team["agents"] == agents).unwrap();
        assert_near(&team["on_time"]["share"], 1.0 - late, 0.2 * late);
    }
}

#[test]
fn router_starter_sends_30_percent_of_requests_to_expert() {
    let rows = rows("router", "--set faq.probability=0.7");
    assert_near(&rows[0]["makespan_s.mean"], 1.0 + 0.7 * 3.0 + 0.3 * 22.0, 0.05);
    assert_near(&rows[0]["request_p95_s.mean"], 23.0, 1e-9);
}

#[test]
fn critic_starter_needs_geometrically_distributed_rounds() {
    let rows = rows("critic", "--set critic.repeats.most=3");
    assert_near(&rows[0]["makespan_s.mean"], 55.0 * 1.56, 0.03);
    assert_near(&rows[0]["all_right.mean"], 1.0 - 0.064, 0.02);
}

#[test]
fn supervisor_starter_makes_two_calls_per_turn() {
    let rows = rows("supervisor", "");
    assert_near(&rows[0]["makespan_s.mean"], 1.417 * 9.6 + 4.0, 0.03);
    assert_near(&rows[0]["llm_calls.mean"], 1.417 * 2.0 + 1.0, 0.03);
}

#[test]
fn swarm_starter_makes_one_call_per_turn() {
    let rows = rows("swarm", "");
    assert_near(&rows[0]["makespan_s.mean"], 2.0 + 1.624 * 7.6, 0.03);
    assert_near(&rows[0]["llm_calls.mean"], 1.0 + 1.624, 0.03);
}

#[test]
fn pool_starter_is_overloaded_with_seven_slots_but_not_with_ten() {
    let answer = ask("pool", "sweep --axis requests.slots=7,10 --set requests.count=100 -r 1").json();
    let loads = &answer["slots"]["loads"];
    assert_eq!([&loads[0]["overloaded"], &loads[1]["overloaded"]], [true, false]);
    assert_near(&loads[1]["utilisation"], 0.75, 0.02);
}
