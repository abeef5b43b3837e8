//! The scenario key `servers` against closed forms.

use brooks::internal::record::Ending;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::simulation::simulate;

use crate::simulation::quotas::metric;
use crate::support::binary::brooks;
use crate::support::numbers::assert_near;
use crate::support::scenarios::scenario;

/// 48 tasks of one call of 10 s.
fn team(agents: u32, more: &str) -> String {
    format!(
        "workload: {{amdahl: {{tasks: 48, parallel_fraction: 1}}}}\narchitecture: preassigned\n\
         team: {{agents: {agents}, profile: {{latency: 10s}}}}\n{more}"
    )
}

fn seconds(text: &str) -> f64 {
    let run = simulate(&scenario(text), 0);
    assert_eq!(run.ending, Ending::Completed, "{text}");
    run.makespan.as_secs()
}

#[test]
fn server_contention_gives_amdahl_speedup() {
    for (agents, contention) in [(1, 0.3), (2, 0.3), (8, 0.3), (16, 0.05), (8, 1.0), (8, 0.0)] {
        let speedup = 480.0 / seconds(&team(agents, &format!("servers: [{{contention: {contention}}}]")));
        assert_near(speedup, 1.0 / (contention + (1.0 - contention) / f64::from(agents)), 1e-6);
    }
}

#[test]
fn agents_beyond_server_slot_count_add_no_speedup() {
    assert_near(seconds(&team(8, "servers: [{slots: 1, contention: 0.5}]")), 480.0, 1e-6);
    assert_near(seconds(&team(8, "servers: [{slots: 4, contention: 0.5}]")), 480.0 / 4.0 * 2.5, 1e-6);
}

#[test]
fn call_speeds_up_when_concurrent_call_ends() {
    // Both run at two thirds of their speed for 15 s. The longer one then has 20 s left.
    let text = "workload: {tasks: [{id: a, size: 100}, {id: b, size: 300}]}\narchitecture: preassigned\n\
        team: {agents: 2, profile: {latency: {ttft: 0s, tokens_per_second: 10}, tokens: {overhead: 0, per_message: 0}}}\n";
    assert_near(seconds(text), 30.0, 1e-6);
    assert_near(seconds(&format!("{text}servers: [{{contention: 0.5}}]")), 35.0, 1e-6);
}

#[test]
fn tool_execution_does_not_hold_a_server_slot() {
    // The second agent starts 10 s late, and then each uses the server while the other runs its tool.
    let text = team(2, "servers: [{slots: 1}]").replace("latency: 10s", "latency: 10s, tool: 10s");
    assert_near(seconds(&text), 24.0 * 20.0 + 10.0, 1e-6);
}

#[test]
fn server_handles_only_calls_of_matching_profile() {
    let mixed = |servers: &str| {
        seconds(&format!(
            "workload: {{amdahl: {{tasks: 4, parallel_fraction: 1}}}}\narchitecture: preassigned\nservers: {servers}\n\
             team: {{members: [{{count: 3, profile: {{name: local, latency: 10s}}}}, {{profile: {{name: api, latency: 15s}}}}]}}"
        ))
    };
    assert_near(mixed("[{model: local, slots: 1}]"), 30.0, 1e-6);
    assert_near(mixed("[{model: api, slots: 1}]"), 15.0, 1e-6);
    assert_near(mixed("[{slots: 1}]"), 45.0, 1e-6);
    assert_near(mixed("[{slots: 1}, {model: api}]"), 30.0, 1e-6);
}

/// Returns a percentile of the time of requests that make one call each, at a utilisation of a half.
fn stream(time: &str, server: &str, percentile: &str) -> f64 {
    let load = scenario(&format!(
        "workload:\n  workflow: [{{role: chat, time: '{time}', input: 10, output: 10}}]\n  \
         requests: {{count: 1500, interarrival: 'exponential(mean=2s)'}}\nservers: [{server}]\nteam: {{agents: 1}}"
    ));
    (0..4).map(|run| metric(&simulate(&load, run), percentile)).sum::<f64>() / 4.0
}

#[test]
fn single_slot_server_matches_mm1_queue() {
    // The response time is exponential with a mean of 1 / (1 - 0.5) seconds.
    assert_near(stream("exponential(mean=1s)", "{slots: 1}", "request_p50_s"), 2.0 * 2.0_f64.ln(), 0.08);
    assert_near(stream("exponential(mean=1s)", "{slots: 1}", "request_p95_s"), 2.0 * 20.0_f64.ln(), 0.12);
}

#[test]
fn server_with_full_contention_matches_processor_sharing_queue() {
    // The mean response time is 1 / (1 - 0.5) seconds even for constant calls, where one slot gives 1.5 s.
    let response = |server: &str| {
        let text = format!(
            "workload: {{stream: {{tasks: 3000, interarrival: 'exponential(mean=2s)'}}}}\nservers: [{server}]\n\
             architecture: {{self_claim: {{claims: at_decision}}}}\nteam: {{agents: 24, profile: {{latency: 1s}}}}"
        );
        (0..3).map(|run| metric(&simulate(&scenario(&text), run), "response_s")).sum::<f64>() / 3.0
    };
    assert_near(response("{contention: 1}"), 2.0, 0.06);
    assert_near(response("{slots: 1}"), 1.5, 0.04);
}

#[test]
fn server_settings_can_be_swept() {
    let text = team(
        8,
        "servers: [{slots: 1}]\nreplications: 1\nsweep: {'servers[0].slots': [1, 2], 'servers[0].contention': [0, 0.5]}",
    );
    let json = brooks("sweep - --format json").stdin(text.as_bytes()).run().json();
    let rows = json["rows"].as_array().expect("rows").iter();
    let times: Vec<_> = rows.map(|row| row["makespan_s.mean"].as_f64().expect("a time").round()).collect();
    assert_eq!(times, [480.0, 480.0, 240.0, 360.0]);
}

#[test]
fn rejects_invalid_or_unsupported_server_settings() {
    let coding = "workload: {tasks: [{id: a, time: 1m}]}\nteam: {profile: coding-agent}\nservers: [{slots: 1}]";
    for (text, expected) in [
        (team(2, "servers: [{model: llama}]"), "no agent has the profile \"llama\""),
        (team(2, "servers: [{slots: 1}, {slots: 2}]"), "an earlier server"),
        (team(2, "servers: [{slots: 0}]"), "servers[0].slots"),
        (team(2, "servers: [{contention: 2}]"), "servers[0].contention"),
        (team(2, "servers: [{slots: 1}]\nresources: {api: {capacity: 1}}"), "limits concurrent calls"),
        (team(2, "servers: [{slots: 1}]\nconsistency: advisory"), "repairs"),
        (coding.to_owned(), "coding agents"),
    ] {
        let problems = ScenarioFile::parse("s.yaml", text.as_bytes(), &no_files()).err().expect("refused").to_string();
        assert!(problems.contains(expected), "{problems}");
    }
}
