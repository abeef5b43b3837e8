//! The shortcuts that keep large teams fast give the same results as the general rules.

use serde_json::Value;

use crate::support::binary::brooks;
use crate::support::json::number;

/// Simulates 150 tasks that each have the given keys, and returns the row of the sweep.
fn row(task_keys: &str, agents: u32, faults: &str, settings: &str) -> Value {
    let tasks: Vec<String> = (0..150).map(|index| format!("{{ id: t{index}, {task_keys} }}")).collect();
    let tasks = tasks.join(", ");
    let scenario = format!(
        "workload: {{ tasks: [{tasks}] }}
team: {{ agents: {agents}, profile: {{ latency: 'lognormal(mean=30s, cv=1)', {faults} }} }}
diagnosis: {{ runs: 0 }}
{settings}"
    );
    brooks("sweep - -t 1 -r 2 --format json").stdin(scenario.as_bytes()).run().json()["rows"][0].clone()
}

/// Rivals are only counted if tasks have no files, and are examined one by one if they share a file.
#[test]
fn tasks_without_files_conflict_like_tasks_that_all_share_one() {
    let cases = [
        (130, "", ""),
        (4, "", "resources: { tests: { service: 9s, blocks: nobody } }"),
        (4, "crash_rate: 0.4, recovery: 60s", "failure: { checkpoint: 2s }"),
    ];
    for (agents, faults, setting) in cases {
        let faults = format!("conflict_probability: 0.05, {faults}");
        let settings = format!("consistency: crdt\n{setting}");
        let counted = row("", agents, &faults, &settings);
        let examined = row("writes: [shared]", agents, &faults, &settings);

        assert!(number(&counted["conflicts.mean"]) > 10.0, "{setting}");
        for column in ["conflicts.mean", "makespan_s.mean"] {
            assert_eq!(counted[column], examined[column], "{column} with {setting}");
        }
    }
}

/// If tasks need a skill, the cause of each idle agent is determined separately, even though all agents have the skill.
#[test]
fn idle_agents_wait_for_the_same_causes_together_as_separately() {
    let faults = "error_rate: 0.2, crash_rate: 0.1, recovery: 20s";
    let settings = "rate_limits: [{ requests_per_minute: 50, when_limited: error }]\nretry: { attempts: 2 }";
    let together = row("", 130, faults, settings);
    let separately = row("skill: any", 130, faults, settings);

    for column in ["retries_exhausted.mean", "waiting_backoff_s.mean", "waiting_down_s.mean", "waiting_none_s.mean"] {
        assert!(number(&together[column]) > 0.0, "{column}");
        assert_eq!(together[column], separately[column], "{column}");
    }
}
