//! A run without randomness is simulated once, and that changes no figure.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use brooks::internal::architecture::{Architecture, ProtocolSpec};
use brooks::internal::engine::{Digest, Samplers, Stream};
use brooks::internal::experiment::Replications;
use brooks::internal::record::Metrics;
use brooks::internal::simulation::simulate;
use brooks::internal::team::{Action, View};

use crate::support::scenarios::scenario;

const RUNS: u64 = 8;

/// Checks that the replications of a scenario equal its single runs, and returns true if those differ from each other.
#[track_caller]
fn assert_equal_to_single_runs(text: &str) -> bool {
    let scenario = scenario(text);
    let single: Vec<Metrics> = (0..RUNS).map(|replication| simulate(&scenario, replication)).collect();

    let mut replicated = Vec::new();
    Replications::run_on(&scenario, 0..RUNS, &Samplers::default(), Digest::default(), |run| replicated.push(*run));

    assert_eq!(replicated, single, "{text}");
    single.iter().any(|run| *run != single[0])
}

fn job(tasks: u32, parallel_fraction: f64, agents: u32, architecture: &str) -> String {
    format!(
        "workload: {{ amdahl: {{ tasks: {tasks}, parallel_fraction: {parallel_fraction}, free: after }} }}\n\
         team: {{ agents: {agents}, profile: {{ latency: 5s }} }}\n\
         prices: {{ input: 3.1, output: 15.7 }}\n\
         architecture: {architecture}\n"
    )
}

/// Counts the decisions of a protocol.
struct Counted {
    protocol: Arc<dyn Architecture>,
    decisions: AtomicUsize,
}

impl Architecture for Counted {
    fn decide(&self, view: &View<'_>, rng: &mut Stream) -> Action {
        self.decisions.fetch_add(1, Ordering::Relaxed);
        self.protocol.decide(view, rng)
    }

    fn spec(&self) -> ProtocolSpec {
        self.protocol.spec()
    }

    fn is_indifferent_to_order(&self) -> bool {
        self.protocol.is_indifferent_to_order()
    }
}

#[test]
fn many_identical_runs_take_the_decisions_of_one() {
    // `solo` is the baseline of a sweep from flags.
    let unreached_limit = "rate_limits: [{ requests_per_minute: 500 }]";
    for (architecture, limit) in [("self_claim", ""), ("solo", ""), ("self_claim", unreached_limit)] {
        let scenario = scenario(&(job(23, 0.9, 3, architecture) + limit));
        let counted =
            Arc::new(Counted { protocol: Arc::clone(&scenario.architecture), decisions: AtomicUsize::new(0) });
        let scenario = scenario.with_architecture("counted", counted.clone());

        let [one, many] = [1, RUNS].map(|runs| {
            Replications::run(&scenario, 0..runs, &Samplers::default());
            counted.decisions.swap(0, Ordering::Relaxed)
        });

        assert!(one >= 23, "{one}");
        assert_eq!(many, one, "{architecture}");
    }
}

#[test]
fn equal_agents_on_equal_tasks_repeat_their_first_run() {
    for architecture in ["{ self_claim: { claims: at_decision } }", "preassigned", "solo"] {
        for (tasks, parallel_fraction) in [(1, 1.0), (7, 1.0), (23, 0.9), (29, 0.5), (12, 0.0)] {
            for agents in [1, 2, 3, 5, 8, 40] {
                assert!(!assert_equal_to_single_runs(&job(tasks, parallel_fraction, agents, architecture)));
            }
        }
    }
}

#[test]
fn runs_differ_under_a_rate_limit_only_if_it_is_reached() {
    let plain = job(29, 0.9, 8, "self_claim");
    assert!(!assert_equal_to_single_runs(&format!("{plain}rate_limits: [{{ tokens_per_minute: 9000000 }}]")));
    assert!(assert_equal_to_single_runs(&format!("{plain}rate_limits: [{{ requests_per_minute: 10 }}]")));
}

#[test]
fn constant_times_still_give_different_runs_where_the_order_of_replies_matters() {
    assert!(assert_equal_to_single_runs(&job(29, 0.9, 8, "lead_dynamic")));
}

#[test]
fn any_random_setting_gives_each_replication_its_own_run() {
    let plain = job(23, 0.9, 3, "{ self_claim: { claims: at_decision } }");
    let settings = [
        "latency: \"exponential(mean=5s)\"",
        "latency: 5s, error_rate: 0.2",
        "latency: 5s, conflict_probability: 0.2",
        "latency: 5s, stall_rate: 0.2",
    ];

    for setting in settings {
        assert!(assert_equal_to_single_runs(&plain.replace("latency: 5s", setting)), "{setting}");
    }
}
