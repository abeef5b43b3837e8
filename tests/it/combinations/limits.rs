//! Calls that queue for rate limits, quotas and slots.

use super::seconds;

const ONE_A_MINUTE: &str = "{ requests_per_minute: 1, burst: 1, when_limited: wait }";

fn job(tasks: u32, agents: u32, settings: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: {tasks}, parallel_fraction: 1, size: 1000 }} }}\n\
         team: {{ agents: {agents}, profile: {{ latency: 10s }} }}\n{settings}"
    )
}

#[test]
fn crashed_call_gives_up_its_place_in_line() {
    let crash = "failure: { crashes: [{ agent: 1, at: 30s, recovery: 1s }] }";
    assert_eq!(seconds(&job(2, 2, &format!("rate_limits: [{ONE_A_MINUTE}]\n{crash}"))), 70.0);
}

#[test]
fn stopped_answer_takes_nothing_from_a_limit() {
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
fn expired_cache_counts_toward_the_quota() {
    // Each call misses the cache, and so takes a whole window.
    let text = job(4, 2, "rate_limits: [{ tokens: 101000, every: 5h }]");
    let text = text.replace("10s", "10s, tokens: { system: 100000, cache_lifetime: 5m }");
    assert_eq!(seconds(&text), 15.0 * 3_600.0 + 10.0);
}

#[test]
fn agent_out_of_its_own_quota_holds_up_nobody() {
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
