//! What `run` and `explore` say about faults and stalls.

use crate::support::binary::brooks;
use crate::support::json::finding;
use crate::support::notes::Notes;

const TWO_TASKS: &str = "workload: { tasks: [{ id: a, size: 1000 }, { id: b, size: 1000 }] }";
const TEAM: &str = "team: { agents: 3, profile: { latency: 10s } }";

#[track_caller]
fn assert_says(command: &str, settings: &[&str], expected: &str) {
    let ran = brooks(command).stdin(format!("{TWO_TASKS}\n{}", settings.join("\n")).as_bytes()).run();
    let output = crate::support::text::flat(&(ran.stdout + &ran.stderr));
    assert_eq!(output.matches(expected).count(), 1, "{expected:?} in\n{output}");
}

#[test]
fn stall_message_blames_crashed_lead() {
    let crash = "failure: { crashes: [{ agent: 0, at: 0.1s, recovery: never }] }";
    assert_says("run -", &[TEAM, "architecture: lead_dynamic", crash], "crashed and never came back");
}

#[test]
fn stall_message_blames_lasting_partition() {
    let network = "network: { board: quorum, partitions: [{ from: 1s, groups: [[0]] }] }";
    assert_says("run -", &[TEAM, network], "the network is still partitioned");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn run_and_explore_commands_explain_a_partition_that_aborts_a_commit() {
    let protocol = "architecture: { consensus: { algorithm: two_phase_commit, run_by: harness } }";
    let settings = [TEAM, protocol, "network: { partitions: [{ from: 0s, to: 3h, groups: [[2]] }] }"];
    assert_says("run -", &settings, "the agreement was aborted");
    assert_says("explore -", &settings, "the network heals before any time-out");
}

#[test]
fn run_suggests_lower_error_rate_when_failure_is_certain() {
    assert_says("run -", &["team: { agents: 2, profile: { error_rate: 1 } }"], "an error_rate below 1");
}

#[test]
fn crash_is_narrated_once_whether_the_agent_is_busy_or_idle() {
    for agent in [0, 2] {
        let crash = format!("failure: {{ crashes: [{{ agent: {agent}, at: 4s, recovery: 1s }}] }}");
        assert_says("run - --narrate", &[TEAM, &crash], &format!("4.0 s agent {} crashes", agent + 1));
    }
}

#[test]
fn run_warns_about_crash_of_nonexistent_agent() {
    assert_says("run - -n 1", &[TEAM, "failure: { crashes: [{ agent: 2, at: 4s }] }"], "only those of agent 0 apply");
}

#[test]
fn run_warns_about_call_larger_than_rate_limit() {
    let limit = "rate_limits: [{ output_tokens_per_minute: 500, when_limited: wait }]";
    let scenario = format!("{TWO_TASKS}\n{TEAM}\n{limit}");
    let notes = Notes::from_json(&brooks("run - --format json").stdin(scenario.as_bytes()).run().json());
    let note = notes.assert_has("not-modelled", &["1000 tokens", "limit of 500"]);
    assert_eq!(note.key(), Some("rate_limits"));
    assert_says("run -", &[TEAM, limit], note.text());
}

#[test]
fn run_reports_failed_consensus() {
    let team = "team: { members: [{ profile: { equivocation: 1 } }, { profile: plain }, { profile: plain }] }";
    let protocol = "architecture: { consensus: { algorithm: two_phase_commit, run_by: harness } }";
    assert_says("run -", &[team, protocol], "the agreement failed");
}

#[test]
fn run_stopped_by_the_call_limit_reports_that_a_quota_refused_calls() {
    let quota = "rate_limits: [{ tokens: 1000, every: 24h, when_limited: error }]";
    assert_says("run -", &[TEAM, quota, "limits: { calls: 20 }"], "refused by a rate limit or quota");
}

#[test]
fn vote_on_revoked_task_is_not_a_violation() {
    let text = format!(
        "workload: {{ tasks: [{{ id: a }}] }}\n{TEAM}\narchitecture: lead_assigned\nagreement: {{ of: 3 }}
failure: {{ detector: {{}}, failover: true, crashes: [{{ agent: 0, at: 21s, recovery: 50s }}] }}"
    );
    assert!(brooks("explore -").stdin(text.as_bytes()).run().done().starts_with("no violation in all"));
}

#[test]
fn run_reports_endless_failovers_as_livelock() {
    let failure = "failure: { detector: { heartbeat: 1s, timeout: 3s, run_by: agents }, failover: true }";
    assert_says("run -", &[TEAM, "architecture: hierarchical", failure], "replaces one lead after another");
}

#[test]
fn explore_command_finds_a_stall_when_every_message_is_lost() {
    assert_says("explore -", &[TEAM, "architecture: lead_dynamic", "network: { loss: 1 }"], "found: stall after");
}

#[test]
fn explore_command_finds_the_stall_after_a_crash_despite_recurring_timers() {
    let protocol = "architecture: { consensus: { algorithm: election, run_by: harness } }";
    let crash = "failure: { crashes: [{ agent: 0, at: 1s, recovery: never }] }";
    assert_says("explore -", &["team: { agents: 2 }", protocol, crash], "found: stall after");
}

#[test]
fn explore_command_reports_a_long_crash_as_outside_its_search_bounds() {
    let protocol = "architecture: { consensus: { algorithm: two_phase_commit, run_by: harness } }";
    let crash = "failure: { crashes: [{ agent: 1, at: 0s, recovery: 3h }] }";
    assert_says("explore -", &[TEAM, protocol, crash], "agents recover before any time-out");
}

#[test]
fn stall_message_blames_network_that_cannot_deliver() {
    let led = "architecture: lead_dynamic";
    assert_says("run -", &[TEAM, led, "network: { loss: 1 }"], "the network loses every message");
    assert_says("run -", &[TEAM, led, "network: { topology: { links: [[1, 2]] } }"], "some agents have no route");
}

#[test]
fn run_suggests_changing_detector_timeout_after_false_suspicions() {
    let team = "team: { agents: 3, profile: { latency: 100s } }";
    let settings = [team, "network: { delay: 45s }", "failure: { detector: {}, reassign: true }"];
    let scenario = format!("{TWO_TASKS}\n{}", settings.join("\n"));
    let run = brooks("run - --format json").stdin(scenario.as_bytes()).run().json();

    let setting = finding(&run, "remedy")["set"][0].as_str().expect("a setting");
    assert!(setting.starts_with("failure.detector.timeout="), "{setting}");
}

#[test]
fn anomalies_command_detects_split_brain() {
    let network = "network: { board: available, partitions: [{ from: 1s, to: 1h, groups: [[0, 1]] }] }";
    assert_says(
        "anomalies -",
        &["team: { agents: 4 }", "architecture: lead_dynamic", network],
        "elect the lead with a quorum",
    );
}

#[test]
fn run_warns_when_the_first_call_of_a_tool_loop_exceeds_the_rate_limit() {
    let team = "team: { agents: 1, profile: { tool_loop: { context: 50000, first_cached: 0, growth: 0 } } }";
    let limit = "rate_limits: [{ input_tokens_per_minute: 40000, when_limited: wait }]";
    assert_says("run -", &[team, limit], "a call of 50000 tokens passes a rate limit of 40000");
}

#[test]
fn run_warns_about_inapplicable_settings() {
    assert_says("run -", &[TEAM, "failure: { detector: {}, failover: true }"], "there is no lead to replace");
    assert_says("run -", &[TEAM, "network: { loss: 1, board: available }"], "network: no effect under self_claim");
}
