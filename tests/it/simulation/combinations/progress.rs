//! Runs that must finish although mechanisms interfere, and runs that must be given up early.

use std::sync::atomic::{AtomicU32, Ordering};

use brooks::internal::experiment::sweep::Control;
use brooks::internal::record::Ending;
use brooks::{ScenarioFile, Sweep, no_files};

use crate::simulation::failures::run;

#[test]
fn deposed_lead_abandons_its_call_for_bids() {
    for replication in 0..4 {
        let run = run(include_str!("deposed-lead.yaml"), replication);
        assert!(run.ending == Ending::Completed && run.messages_sent < 1_000, "{run:?}");
    }
}

#[test]
fn task_owner_is_notified_when_late_dependency_finishes() {
    let text = "workload:
  amdahl: { tasks: 8, parallel_fraction: 1 }
  discovery: { probability: 0.5, children: 2, depth: 2, late_edges: 0.5 }
team: { agents: 5, profile: { latency: { task: 30s, idle: 5s }, variation: { call: 0.4 } } }
architecture: { contract_net: { run_by: harness } }
knowledge: messages_only";
    for replication in 0..20 {
        assert_eq!(run(text, replication).ending, Ending::Completed, "replication {replication}");
    }
}

#[test]
fn provider_that_never_answers_ends_the_run_early() {
    let run = run("workload: { tasks: [{ id: a }] }\nteam: { agents: 1 }\napi_errors: { rate: 0.99999999 }", 0);
    assert_eq!((run.ending, run.llm_calls, run.begun_calls()), (Ending::Stalled, 0, 1_100));
}

#[test]
fn sweep_can_be_stopped_in_the_middle_of_a_run() {
    let text = b"workload: { chain: { tasks: 10000 } }\nteam: { agents: 1 }";
    let file = ScenarioFile::parse("long.yaml", text, &no_files()).expect("valid");
    let polls = AtomicU32::new(0);
    let control = Control { stop: &|| polls.fetch_add(1, Ordering::Relaxed) > 30, ..Control::default() };
    assert!(!Sweep::new(&file, 1).stream(&mut (0..1), &control, &mut |_| ()).expect("valid"));
}

#[test]
fn run_completes_when_a_reply_becomes_outdated_during_a_hedged_review() {
    for replication in 0..4 {
        assert_eq!(run(include_str!("hedged-review.yaml"), replication).ending, Ending::Completed);
    }
}

#[test]
fn lead_is_notified_when_task_under_review_is_revoked() {
    let text = "workload: { tasks: [{ id: a }] }
team: { agents: 4, profile: { latency: { task: 100s, idle: 1s } } }
architecture: lead_dynamic
knowledge: messages_only
verification: { by: peer, cost: 1, false_positives: 0 }
failure: { detector: {}, reassign: true, crashes: [{ agent: 1, at: 105s, recovery: never }] }";
    assert_eq!(super::seconds(text), 331.0);
}
