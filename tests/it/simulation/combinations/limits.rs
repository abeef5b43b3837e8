//! Calls that queue for rate limits, quotas and slots.

use brooks::internal::record::{Ending, IncidentKind};

use super::seconds;
use crate::simulation::failures::run;

const ONE_A_MINUTE: &str = "{ requests_per_minute: 1, burst: 1, when_limited: wait }";

fn job(tasks: u32, agents: u32, settings: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: {tasks}, parallel_fraction: 1, size: 1000 }} }}\n\
         team: {{ agents: {agents}, profile: {{ latency: 10s }} }}\n{settings}"
    )
}

#[test]
fn crashed_call_leaves_the_rate_limit_queue() {
    let crash = "failure: { crashes: [{ agent: 1, at: 30s, recovery: 1s }] }";
    assert_eq!(seconds(&job(2, 2, &format!("rate_limits: [{ONE_A_MINUTE}]\n{crash}"))), 70.0);
}

#[test]
fn cancelled_vote_call_does_not_consume_rate_limit() {
    // Two answers decide each of the two votes, so four calls are sent.
    let text = job(2, 3, &format!("rate_limits: [{ONE_A_MINUTE}]\nagreement: {{ of: 3 }}"));
    assert_eq!(seconds(&text), 190.0);
}

#[test]
fn calls_held_by_one_limit_still_obey_another() {
    let quota = "{ tokens: 4000, every: 10m }";
    for limits in [[ONE_A_MINUTE, quota], [quota, ONE_A_MINUTE]] {
        assert_eq!(seconds(&job(8, 8, &format!("rate_limits: [{}]", limits.join(", ")))), 790.0);
    }
}

#[test]
fn tokens_resent_after_the_cache_expires_count_toward_the_quota() {
    // Each call misses the cache, and so takes a whole window.
    let text = job(4, 2, "rate_limits: [{ tokens: 101000, every: 5h }]");
    let text = text.replace("10s", "10s, tokens: { system: 100000, cache_lifetime: 5m }");
    assert_eq!(seconds(&text), 15.0 * 3_600.0 + 10.0);
}

#[test]
fn exhausted_agent_quota_does_not_block_others() {
    let text = "workload: { amdahl: { tasks: 6, parallel_fraction: 1, size: 1000 } }
team: { members: [{ profile: { latency: 1s } }, { profile: { latency: 100s } }] }
architecture: { preassigned: { deal: round_robin } }
rate_limits: [{ requests_per_minute: 1000, when_limited: wait }, { tokens: 1000, every: 90s, scope: agent }]";
    assert_eq!(seconds(text), 300.0);
}

#[test]
fn crashed_call_frees_its_slot() {
    let with_crash_of = |agent: u32| {
        let crash = format!("failure: {{ crashes: [{{ agent: {agent}, at: 2s, recovery: 1s }}] }}");
        seconds(&job(2, 2, &format!("resources: {{ api: {{ capacity: 1 }} }}\n{crash}")))
    };
    assert_eq!([0, 1].map(with_crash_of), [22.0, 20.0]);
}

/// Each task is five calls of 1,100 tokens, with 2 s in the model and 8 s in tools.
fn loops(agents: u32, settings: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: {agents}, parallel_fraction: 1 }} }}
team: {{ agents: {agents}, profile: {{ tool_loop: {{ calls: 5, call_time: 1s, tokens_per_second: 100, output: 100,
  tool_time: 8s, pace_spread: 0, job_spread: 0, context: 1000, growth: 0, orientation: 0 }} }} }}
teamwork: {{ join: 0, talk: 0, integrate: 0, dispatch: 0s, spread: 0, unknown_conflict: 0 }}\n{settings}"
    )
}

#[test]
fn tool_loop_frees_its_slot_while_tools_run() {
    assert_eq!(seconds(&loops(4, "resources: { api: { capacity: 1 } }")), 56.0);
}

#[test]
fn budget_runs_out_within_a_tool_loop() {
    for limit in [
        "limits: { tokens: 2000 }",
        "limits: { calls: 2 }",
        "limits: { cost: 0.15 }\nprices: { input: 0, output: 1000 }",
    ] {
        let run = run(&loops(1, limit), 0);
        assert_eq!((run.ending, run.makespan.as_secs()), (Ending::OutOfTime, 20.0), "{limit}");
    }
    assert_eq!(seconds(&loops(1, "limits: { tokens: 6000 }")), 50.0);
}

const SHARED_FILE: &str = "workload: { tasks: [{ id: a, size: 100, writes: [f] }, { id: b, size: 100, writes: [f] }] }
team: { agents: 2, profile: { latency: 10s } }";

#[test]
fn conflict_repair_call_waits_for_token_quota() {
    let text = format!("{SHARED_FILE}\nconsistency: {{ advisory: {{ repair: 0.5 }} }}");
    let with_quota = |tokens: u32| seconds(&format!("{text}\nrate_limits: [{{ tokens: {tokens}, every: 1h }}]"));
    assert_eq!([249, 250].map(with_quota), [3_605.0, 15.0]);
}

#[test]
fn lease_expires_while_its_call_waits() {
    let lease = "consistency: { lease: { length: 15s, renew: false } }\nlimits: { time: 26s }";
    let run = run(&format!("{SHARED_FILE}\n{lease}\nrate_limits: [{ONE_A_MINUTE}]"), 0);
    assert_eq!(run.incidents.of(IncidentKind::LeaseExpired), 1);
}

#[test]
fn api_errors_leave_tool_loop_tokens_unchanged() {
    let tokens = |settings: &str, replication| {
        let run = run(&loops(1, settings).replace("growth: 0", "growth: 100"), replication);
        (run.ending, run.input_tokens, run.output_tokens)
    };
    for replication in 0..10 {
        assert_eq!(tokens("api_errors: { rate: 0.7 }\nretry: { attempts: 2 }", replication), tokens("", replication));
    }
}

#[test]
fn waiting_for_a_rate_limit_does_not_change_where_a_tool_loop_crashes() {
    let crashing = |settings: &str, replication| {
        let run =
            run(&loops(1, settings).replace("tool_loop:", "crash_rate: 0.5, recovery: 1s, tool_loop:"), replication);
        (run.llm_calls, run.budget.lost)
    };
    let limit = format!("rate_limits: [{ONE_A_MINUTE}]");
    assert!((0..20).any(|replication| crashing("", replication).0 > 8));
    for replication in 0..20 {
        assert_eq!(crashing(&limit, replication), crashing("", replication), "replication {replication}");
    }
}

#[test]
fn call_does_not_crash_while_it_waits_for_a_lock() {
    // Agent 0 holds the lock until 1,000 s. Agent 1 needs it for the last 9 s of its call.
    let text = "workload: { tasks: [{ id: a, writes: [f] }, { id: b, writes: [f], release: 200s }] }
team: { members: [{ profile: { latency: 1000s } }, { profile: { latency: 10s, crash_rate: 1, recovery: never } }] }
consistency: { lock: { held: write, part: 0.9 } }";
    let lost = |replication| run(text, replication).budget.lost.as_secs();
    let mean = (0..200).map(lost).sum::<f64>() / 200.0;
    assert!((mean - 5.0).abs() < 0.6, "{mean}");
}

#[test]
fn prompt_cache_expires_during_a_long_resource_wait_or_stall() {
    let written = |settings: &str, profile: &str| {
        let text = loops(1, settings).replace("amdahl: { tasks: 1, parallel_fraction: 1 }", "chain: { tasks: 2 }");
        run(&text.replace("tool_loop: {", &format!("{profile} tool_loop: {{ first_cached: 0,")), 0).cache_write_tokens
    };
    for blocks in ["user", "nobody"] {
        let served = |time| written(&format!("resources: {{ ci: {{ service: {time}, blocks: {blocks} }} }}"), "");
        assert_eq!(["59m", "61m"].map(served), [1_000, 2_000], "{blocks}");
    }
    assert_eq!(["59m", "61m"].map(|time| written("", &format!("stall_rate: 1, stall: {time},"))), [1_000, 2_000]);
}

#[test]
fn calls_that_waited_for_a_slot_still_obey_the_rate_limit() {
    let text = format!(
        "workload: {{ tasks: [{{ id: a, size: 10000 }}, {{ id: b, size: 10 }}, {{ id: c, size: 10 }}, {{ id: d, size: 10 }}] }}
team: {{ agents: 4, profile: {{ latency: {{ ttft: 0s, tokens_per_second: 10 }} }} }}
resources: {{ api: {{ capacity: 1 }} }}\nrate_limits: [{ONE_A_MINUTE}]"
    );
    assert_eq!(seconds(&text), 1_121.0);
}

#[test]
fn wait_is_blamed_on_the_limit_that_causes_it() {
    let waiting = |capacity: u32, per_minute: u32| {
        let limit = format!("rate_limits: [{{ requests_per_minute: {per_minute}, burst: 1, when_limited: wait }}]");
        let run = run(&job(4, 4, &format!("resources: {{ api: {{ capacity: {capacity} }} }}\n{limit}")), 0);
        [run.budget.waiting_by_cause.queue, run.budget.waiting_by_cause.backoff].map(brooks::Time::as_secs)
    };
    assert_eq!((waiting(1, 60), waiting(2, 1)), ([60.0, 0.0], [0.0, 360.0]));
}

#[test]
fn queued_call_of_a_partitioned_agent_does_not_block_the_majority() {
    let network = "network: { board: quorum, partitions: [{ from: 30s, to: 1h, groups: [[1]] }] }";
    let run = run(&job(3, 3, &format!("rate_limits: [{ONE_A_MINUTE}]\n{network}")), 0);
    assert_eq!(run.budget.waiting_by_cause.backoff.as_secs(), 60.0 + 120.0);
}

#[test]
fn crashed_tool_loop_is_billed_for_started_calls() {
    for limit in ["", "rate_limits: [{ requests_per_minute: 1000000 }]"] {
        let bill = |at: u32| {
            let text =
                loops(1, &format!("failure: {{ crashes: [{{ agent: 0, at: {at}s, recovery: never }}] }}\n{limit}"));
            let run = run(&text.replace("tool_loop:", "stall_rate: 1, stall: 900s, tool_loop:"), 0);
            (run.llm_calls, run.output_tokens)
        };
        assert_eq!([15, 60].map(bill), [(2, 200), (5, 500)], "{limit}");
    }
}

#[test]
fn slot_wait_does_not_block_unrelated_calls() {
    let response = |limit: &str| {
        let text = job(20, 6, &format!("resources: {{ api: {{ capacity: 1, share: 0.4 }} }}\n{limit}"));
        run(&text.replace("latency:", "name: m, latency:"), 0).response_s
    };
    for scope in ["", ", model: m", ", scope: agent"] {
        let limit = format!("rate_limits: [{{ requests_per_minute: 1000000, when_limited: wait{scope} }}]");
        assert_eq!(response(&limit), response(""), "{scope}");
    }
}

#[test]
fn prompt_cache_keeps_ageing_until_the_next_call_is_answered() {
    let written = |settings: &str| {
        let text = loops(1, settings).replace("amdahl: { tasks: 1, parallel_fraction: 1 }", "chain: { tasks: 2 }");
        run(&text.replace("tool_loop: {", "tool_loop: { first_cached: 0,"), 0).cache_write_tokens
    };
    let quota = |every: &str, kind: &str| {
        format!("rate_limits: [{{ tokens: 5500, counts_cached: true, every: {every}, when_limited: {kind} }}]")
    };
    assert_eq!(written(&quota("50m", "wait")), 1_000);
    assert_eq!(written(&format!("{}\nresources: {{ ci: {{ service: 40m }} }}", quota("80m", "wait"))), 2_000);
    assert_eq!(written(&quota("80m", "error")), 2_000);
}
