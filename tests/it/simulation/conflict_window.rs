//! Which waits can cause conflicts, and who waits for a lock.

use brooks::internal::record::{Ending, Metrics};
use brooks::internal::simulation::simulate;

use crate::support::scenarios::scenario;

pub(crate) fn run(text: &str) -> Metrics {
    let run = simulate(&scenario(text), 0);
    assert_eq!(run.ending, Ending::Completed, "{text}");
    run
}

/// Six tasks on one file. Each fails after 10 s, and then takes a person 60 s.
fn escalated(people: u32, more: &str) -> Metrics {
    let tasks: Vec<_> = (0..6).map(|task| format!("{{id: t{task}, writes: [x]}}")).collect();
    run(&format!(
        "workload: {{tasks: [{}]}}\nescalation: {{after: 1, person: 60s, people: {people}}}\n\
         team: {{agents: 6, profile: {{latency: 10s, error_rate: 1, conflict_probability: 1}}}}\n{more}",
        tasks.join(", ")
    ))
}

#[test]
fn single_human_never_conflicts_with_earlier_work() {
    for policy in ["last_writer_wins", "optimistic", "crdt", "{worktree: {merge: 0s, conflict: 1}}"] {
        let run = escalated(1, &format!("consistency: {policy}"));
        assert_eq!((run.makespan, run.conflicts), (brooks::Time::from_secs(370.0), 0), "{policy}");
    }
}

#[test]
fn human_builds_on_earlier_work_still_in_testing() {
    for policy in ["last_writer_wins", "optimistic"] {
        let run = escalated(1, &format!("consistency: {policy}\nresources: {{tests: {{capacity: 6, service: 5s}}}}"));
        assert_eq!((run.makespan, run.conflicts), (brooks::Time::from_secs(380.0), 0), "{policy}");
    }
}

#[test]
fn two_people_conflict_only_while_both_work() {
    // In each minute one of the two tasks is accepted, and the last task is done alone.
    let run = escalated(2, "consistency: crdt");
    assert_eq!((run.makespan, run.conflicts), (brooks::Time::from_secs(370.0), 5));
}

#[test]
fn waiting_for_the_first_lock_causes_no_conflict() {
    let run = run("workload: {tasks: [{id: a, writes: [x]}, {id: b, writes: [x]}, {id: c, writes: [x]}]}\n\
        team: {agents: 3, profile: {latency: 10s, conflict_probability: 1}}\nconsistency: {lock: {acquire: ordered}}");
    assert_eq!((run.makespan, run.conflicts), (brooks::Time::from_secs(30.0), 0));
}

#[test]
fn call_waiting_for_server_can_conflict() {
    let run = run("workload: {amdahl: {tasks: 2, parallel_fraction: 1}}\nservers: [{slots: 1}]\n\
        team: {agents: 2, profile: {latency: 10s, conflict_probability: 1}}");
    assert_eq!((run.makespan, run.conflicts), (brooks::Time::from_secs(30.0), 1));
}

#[test]
fn only_one_agent_waits_for_a_locked_task() {
    let text = "workload: {tasks: [{id: a, writes: [x]}, {id: b, writes: [x]}, {id: c, size: 200 tokens, writes: [y]}, \
        {id: d, size: 200 tokens, writes: [z]}], size: 100 tokens}\nconsistency: {lock: {when_locked: wait}}\n\
        team: {agents: 4, profile: {latency: {ttft: 0s, tokens_per_second: 10}}}";
    assert_eq!(run(text).makespan, brooks::Time::from_secs(20.0));
    // With two agents, the second waits for b although c is free.
    assert_eq!(run(&text.replace("agents: 4", "agents: 2")).makespan, brooks::Time::from_secs(40.0));
}
