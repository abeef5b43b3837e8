//! What a suspicion frees, and when it ends.

use brooks::internal::record::{Entry, IncidentKind};
use brooks::{LoggedRun, ScenarioFile, no_files};

use super::seconds;

const DETECTOR: &str = "detector: { heartbeat: 10s, timeout: 30s }, reassign: true";

/// Three agents, of which one is cut off for an hour.
fn cut_off(agent: u32, tasks: &str, settings: &str) -> String {
    format!(
        "workload: {{ tasks: [{tasks}] }}\nteam: {{ agents: 3, profile: {{ latency: {{ task: 20s, idle: 1s }} }} }}\n\
         network: {{ board: quorum, partitions: [{{ from: 5s, to: 1h, groups: [[{agent}]] }}] }}\n\
         failure: {{ {DETECTOR} }}\n{settings}"
    )
}

fn times_of(kind: IncidentKind, text: &str) -> Vec<f64> {
    let scenario =
        ScenarioFile::parse("f.yaml", text.as_bytes(), &no_files()).and_then(|it| it.scenario()).expect("valid");
    let time = |entry: &Entry| match entry {
        Entry::Incident(it) if it.kind == kind => Some(it.at.as_secs()),
        _ => None,
    };
    LoggedRun::simulate(&scenario, 0).log.entries.iter().filter_map(time).collect()
}

#[test]
fn majority_does_not_wait_at_barrier_for_suspected_agent() {
    let text = cut_off(0, "{id: a}", "pacing: rounds");
    assert_eq!((seconds(&text), seconds(&text.replace("20s", "40s"))), (50.0, 80.0));
}

#[test]
fn suspected_agent_behind_partition_loses_its_locks() {
    assert_eq!(seconds(&cut_off(0, "{id: a, writes: [x]}, {id: b, writes: [x]}", "consistency: lock")), 70.0);
}

#[test]
fn review_continues_without_suspected_agent() {
    let review = "verification: { by: peer, cost: 0.5, false_positives: 0 }";
    assert_eq!(seconds(&cut_off(1, "{id: a}", review)), 40.0, "another agent reviews");
    assert_eq!(seconds(&cut_off(0, "{id: a}", review)), 60.0, "another agent does the task");
}

#[test]
fn first_heartbeat_clears_suspicion() {
    let job = "workload: { tasks: [{id: a}] }\nteam: { agents: 3, profile: { latency: 300s } }";
    let crash = "crashes: [{ agent: 2, at: 5s, recovery: 60s }]";
    let delayed = format!("{job}\nnetwork: {{ delay: 1s }}\nfailure: {{ {DETECTOR}, {crash} }}");
    assert_eq!(times_of(IncidentKind::Rehabilitation, &delayed), [71.0]);
    let network = "network: { partitions: [{ from: 5s, to: 65s, groups: [[2]] }] }";
    assert_eq!(times_of(IncidentKind::Rehabilitation, &format!("{job}\n{network}\nfailure: {{ {DETECTOR} }}")), [70.0]);
}

#[test]
fn coding_agent_sends_heartbeats_between_calls() {
    let suspicions = |timeout: &str| {
        let job = "workload: { tasks: [{id: a, size: 20000}] }\nteam: { agents: 2, profile: coding-agent }";
        let failure = format!("failure: {{ detector: {{ heartbeat: 0.5s, timeout: {timeout}, run_by: agents }} }}");
        times_of(IncidentKind::FalseSuspicion, &format!("{job}\n{failure}")).len()
    };
    assert!(suspicions("2m") == 0 && suspicions("1s") > 0);
}

#[test]
fn suspected_agent_does_not_reclaim_its_task() {
    let text = cut_off(0, "{id: a}", "consistency: lock").replace("quorum", "everywhere").replace("20s", "40s");
    assert_eq!(seconds(&text), 80.0);
}

#[test]
fn tasks_of_new_lead_are_reassigned() {
    let text =
        "workload: { tasks: [{id: a}] }\nteam: { agents: 3, profile: { latency: 40s } }\narchitecture: preassigned_lead
failure: { detector: {}, failover: true, crashes: [{ agent: 0, at: 1s, recovery: 1h }] }";
    assert_eq!(seconds(text), 70.0);
}

#[test]
fn agents_do_not_wait_for_messages_from_suspected_agent() {
    let led = |agent, tasks| cut_off(agent, tasks, "architecture: lead_dynamic").replace("quorum", "everywhere");
    assert_eq!(seconds(&led(0, "{id: a}").replace("from: 5s", "from: 0s")), 50.0, "an assignment");
    assert_eq!(seconds(&led(1, "{id: a}, {id: b, depends_on: [a]}")), 51.0, "a report");
    let review = cut_off(0, "{id: a}", "verification: { by: peer, at: end, cost: 0.5, false_positives: 0 }");
    assert_eq!(seconds(&review.replace("from: 5s", "from: 25s")), 50.0, "the answer to an author");
}

#[test]
fn partitioned_lead_assigns_only_within_partition() {
    let text = cut_off(1, "{id: a}", "architecture: lead_assigned").replace("quorum", "available");
    assert_eq!(seconds(&text.replace("from: 5s", "from: 0.5s")), 22.0);
}

#[test]
fn review_of_a_revoked_task_is_stopped() {
    let text = format!(
        "workload: {{ tasks: [{{id: a}}] }}\nteam: {{ agents: 3, profile: {{ latency: 100s }} }}
verification: {{ by: peer, cost: 1, false_positives: 0 }}
failure: {{ {DETECTOR}, crashes: [{{ agent: 0, at: 105s, recovery: never }}] }}"
    );
    assert_eq!(seconds(&text), 330.0);
}

#[test]
fn each_side_of_a_partition_reviews_its_own_work() {
    let text =
        cut_off(1, "{id: a}", "architecture: preassigned\nverification: { by: peer, cost: 0.5, false_positives: 0 }")
            .replace("quorum", "available");
    assert_eq!((seconds(&text), seconds(&text.replace("from: 5s", "from: 25s"))), (30.0, 35.0));
}

#[test]
fn majority_takes_over_a_task_whose_commit_is_cut_off_by_a_partition() {
    let text = format!(
        "workload: {{ tasks: [{{id: a}}, {{id: b}}, {{id: c}}] }}\nteam: {{ agents: 3, profile: {{ latency: 30s }} }}
network: {{ delay: 2s, board: quorum, partitions: [{{ from: 33s, to: 10h, groups: [[0]] }}] }}\nfailure: {{ {DETECTOR} }}"
    );
    // The suspicion at 62 s, then a request, the call and its commit.
    assert_eq!(seconds(&text), 96.0);
}

#[test]
fn partitioned_agents_do_not_wait_for_assignments_across_partition() {
    let text = "workload: { tasks: [{id: a}, {id: b}, {id: c}] }\narchitecture: lead_dynamic
team: { agents: 4, profile: { latency: { task: 10s, idle: 5s } } }
network: { delay: 2s, board: available, partitions: [{ from: 6s, to: 10h, groups: [[0]] }] }";
    assert!(seconds(text) < 45.0, "{}", seconds(text));
}

#[test]
fn reassigned_task_starts_even_if_only_a_suspected_agent_knew_it_was_ready() {
    let text = format!(
        "workload: {{ tasks: [{{id: a}}, {{id: b}}, {{id: c, depends_on: [b]}}] }}\nteam: {{ agents: 3, profile: {{ latency: 30s }} }}
knowledge: {{ gossip: {{ every: 10s }} }}\nnetwork: {{ partitions: [{{ from: 25s, to: 10h, groups: [[1]] }}] }}
failure: {{ {DETECTOR} }}"
    );
    assert_eq!(seconds(&text), 80.0);
}

#[test]
fn dependent_task_is_not_assigned_to_suspected_agent() {
    let text = cut_off(
        1,
        "{id: a}, {id: b, depends_on: [a]}",
        "architecture: lead_assigned\nknowledge: { gossip: { every: 10s } }",
    );
    assert_eq!(seconds(&text.replace("quorum", "everywhere")), 51.0);
}

#[test]
fn team_learns_of_work_that_suspected_agent_could_not_gossip() {
    let text = format!(
        "workload: {{ tasks: [{{id: a, size: 120}}, {{id: b}}, {{id: c, depends_on: [a, b]}}] }}
team: {{ agents: 2, profile: {{ latency: 30s }} }}\nknowledge: {{ gossip: {{ every: 10s }} }}
network: {{ partitions: [{{ from: 16s, to: 10h, groups: [[1]] }}] }}\nfailure: {{ {DETECTOR} }}"
    );
    assert!(seconds(&text) < 75.0, "{}", seconds(&text));
}

#[test]
fn lead_drops_assignment_to_newly_suspected_agent() {
    let text = "workload: { tasks: [{id: a}] }\nteam: { agents: 3, profile: { latency: { task: 10s, idle: 40s } } }
architecture: lead_dynamic\nfailure: { detector: {}, crashes: [{ agent: 1, at: 1s, recovery: never }] }";
    assert_eq!(seconds(text), 90.0);
}

#[test]
fn review_cancelled_before_sending_costs_nothing() {
    // Agent 1 becomes the lead at 40 s, asks for the work to review, and is suspected at the same instant.
    let text = format!(
        "workload: {{ tasks: [{{id: a}}, {{id: b}}] }}\narchitecture: planner_worker_judge
team: {{ agents: 5, profile: {{ latency: {{ task: 30s, idle: 5s }}, tokens: {{ system: 1500 }} }} }}
network: {{ partitions: [{{ from: 20s, to: 110s, groups: [[0, 1]] }}] }}\nfailure: {{ {DETECTOR}, failover: true }}\n"
    );
    let input = |limit: &str| crate::simulation::failures::run(&format!("{text}{limit}"), 0).input_tokens;
    assert_eq!(input(""), input("rate_limits: [{ requests_per_minute: 1000000 }]"));
}
