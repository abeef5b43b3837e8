//! Waking only the owner of a ready task saves decisions, and changes no result.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use brooks::internal::architecture::{Architecture, ProtocolSpec};
use brooks::internal::engine::Stream;
use brooks::internal::record::Metrics;
use brooks::internal::simulation::simulate;
use brooks::internal::team::{Action, LocalState, Outbox, ProtocolEvent, View};

use crate::support::scenarios::scenario;

/// Counts the decisions of a protocol, and may have the simulator wake all agents.
struct Counted {
    protocol: Arc<dyn Architecture>,
    wakes_all: bool,
    decisions: AtomicU64,
}

impl Architecture for Counted {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        self.decisions.fetch_add(1, Ordering::Relaxed);
        self.protocol.decide(view, rng)
    }

    fn on(&self, view: &View<'_>, local: &mut LocalState, event: &ProtocolEvent, out: &mut Outbox) {
        self.protocol.on(view, local, event, out);
    }

    fn spec(&self) -> ProtocolSpec {
        self.protocol.spec()
    }

    fn waits_for_own_tasks(&self) -> bool {
        !self.wakes_all && self.protocol.waits_for_own_tasks()
    }
}

fn run(text: &str, wakes_all: bool, replication: u64) -> (Metrics, u64) {
    let scenario = scenario(text);
    let protocol = Arc::clone(&scenario.architecture);
    let counted = Arc::new(Counted { protocol, wakes_all, decisions: AtomicU64::new(0) });
    let metrics = simulate(&scenario.with_architecture("counted", counted.clone()), replication);
    (metrics, counted.decisions.load(Ordering::Relaxed))
}

fn text(architecture: &str, agents: u32, workload: &str, faults: &str, more: &str) -> String {
    format!(
        "workload: {{{workload}}}\narchitecture: {architecture}\nteam: {{agents: {agents}, profile: \
         {{latency: 60s, variation: {{call: 0.3}}, error_rate: 0.2, conflict_probability: 0.08, {faults}}}}}\n{more}"
    )
}

const PERSON: &str = "escalation: {after: 2, person: 2m}";

#[test]
fn waking_only_affected_agents_gives_the_same_run_as_waking_all() {
    let architectures =
        "preassigned preassigned_lead lead_assigned lead_dynamic hierarchical dispatcher pipeline contract_net";
    let workloads = [
        "amdahl: {tasks: 24, parallel_fraction: 0.8}",
        "stream: {tasks: 24, interarrival: 20s}",
        "amdahl: {tasks: 12, parallel_fraction: 0.7}, discovery: {probability: 0.3, children: 2, late_edges: 0.3}",
    ];
    let limit = "rate_limits: [{requests_per_minute: 3, when_limited: wait}]\napi_errors: {rate: 0.1}";
    let settings =
        [("", ""), ("", PERSON), ("", limit), ("crash_rate: 0.1, recovery: 90s", PERSON), ("batching: {tasks: 3}", "")];
    for architecture in architectures.split(' ') {
        for workload in workloads {
            for (faults, more) in settings {
                for (agents, replication) in [(2, 0), (5, 1), (11, 2), (11, 3)] {
                    let text = text(architecture, agents, workload, faults, more);
                    assert_eq!(run(&text, false, replication).0, run(&text, true, replication).0, "{text}");
                }
            }
        }
    }
}

#[test]
fn decisions_per_attempt_do_not_grow_with_the_team() {
    for architecture in ["preassigned", "hierarchical", "lead_dynamic"] {
        let per_attempt = |agents: u32| {
            let workload = format!("amdahl: {{tasks: {}, parallel_fraction: 1}}", 4 * agents);
            let (metrics, decisions) = run(&text(architecture, agents, &workload, "", PERSON), false, 0);
            decisions as f64 / f64::from(metrics.attempts)
        };
        let small = per_attempt(10);
        let large = per_attempt(100);
        assert!(large < 1.5 * small, "{architecture}: {small} and {large}");
    }
}
