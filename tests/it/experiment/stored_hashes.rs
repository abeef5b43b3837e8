//! The hashes that baselines store for a scenario. They must not change when the simulator's types do.

use brooks::internal::experiment::baseline::Grid;

use crate::support::scenarios::parse;

const JOB: &str = "
workload: { amdahl: { tasks: 6, parallel_fraction: 1, size: 400 } }
prices: { input: 3, cached_input: 1, output: 15, cache_min_tokens: 1024 }
sweep: { agents: [3] }
";

/// Asserts that the job with further `settings` has the hash that an existing baseline of it contains.
#[track_caller]
fn assert_hash(settings: &str, stored: &str) {
    let grid = Grid::new(&parse(&format!("{JOB}{settings}"))).unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(grid.identity().whole().to_string(), stored);
}

#[test]
fn hash_of_a_plain_team_is_stable() {
    let settings = "
team: { profile: { latency: 5s } }
";
    assert_hash(settings, "3e16dd88824e62fd");
}

#[test]
fn hash_of_network_and_failures_is_stable() {
    let settings = "
team: { profile: { latency: 5s } }
architecture: lead_dynamic
network:
  topology: ring
  delay: uniform(1s, 2s)
  partitions: [{ from: 1s, to: 9s, groups: [[0], [1, 2]] }]
  cuts: [{ from: 2s, to: 4s, between: [0, 1] }]
  board: { with: 1 }
failure:
  detector: { heartbeat: 1s, timeout: 20s }
  checkpoint: 2s
  checkpoint_cost: 1s
  breaker: { failures: 2, pause: 5s }
  crashes: [{ agent: 1, at: 3s }]
";
    assert_hash(settings, "578aabe66fb18a4a");
}

#[test]
fn hash_of_provider_settings_is_stable() {
    let settings = "
team: { profile: { latency: 5s } }
rate_limits: [{ tokens_per_minute: 90000, counts_cached: true, when_limited: error }]
api_errors: { rate: 0.1, outage: { every: 1h, lasts: 1m } }
quotas: [{ every: 5h, cost: 40, used: 0.5 }]
servers: [{ slots: 2 }]
";
    assert_hash(settings, "a65cbba7638eec26");
}

#[test]
fn hash_of_members_with_their_own_conflict_cost_and_cache_is_stable() {
    let settings = "
team:
  members: [{ profile: { latency: 5s, conflict_cost: 2s } }, { profile: { latency: 5s } }]
  profile: { latency: 5s, tokens: { cache_lifetime: 5m } }
";
    assert_hash(settings, "3145f1939479bb1b");
}

#[test]
fn hash_of_escalation_is_stable() {
    let settings = "
team: { profile: { latency: 5s, error_rate: 0.2 } }
error_correlation: 0.3
escalation: { after: 2, person: 5m, profile: { latency: 9s, tokens: { cache_lifetime: 5m } } }
";
    assert_hash(settings, "3952ed085d2bf553");
}

#[test]
fn hash_of_coding_agents_is_stable() {
    let settings = "
team: { profile: { tool_loop: { calls: 5 } } }
escalation: { after: 2, profile: { tool_loop: { call_time: 9s } } }
";
    assert_hash(settings, "ddf75e165aa49058");
}

#[test]
fn hash_of_habits_is_stable() {
    let settings = "
team: { profile: { habits: { base_s: 2, per_file_s: 3, tested: 0.9, helpers: 1, cap_s: 30 } } }
";
    assert_hash(settings, "55c9721afcbae43c");
}
