//! Arriving work under the dispatcher, against queueing theory.

use std::sync::Arc;

use brooks::internal::engine::Dist;
use brooks::internal::record::{Log, Metrics, Stats, TaskEventKind};
use brooks::internal::simulation::{Scenario, Simulator};
use brooks::internal::team::{AgentId, Profile};
use brooks::internal::workload::{Generator, TaskSpec};

use crate::oracles::queueing;
use crate::support::invariants::{self, task_events};
use crate::support::worlds::{self, ASYNC, Variant, a_token_a_second};

/// Poisson arrivals, `rate` of them a second.
fn arrivals(tasks: u64, rate: f64, size: Dist, seed: u64) -> Vec<TaskSpec> {
    Generator::Stream { tasks, interarrival: Dist::Exponential { mean: 1.0 / rate }, size }.generate(seed)
}

fn run(scenario: &Scenario) -> (Log, Metrics) {
    let mut log = Log::default();
    let mut stats = Stats::default();
    Simulator::new(scenario).run(&*scenario.architecture, 0, &mut (&mut log, &mut stats));
    (log, stats.metrics())
}

/// By task: seconds from its arrival to its completion.
fn responses(scenario: &Scenario, log: &Log) -> Vec<f64> {
    let mut seconds = vec![0.0; scenario.graph.len()];
    for step in log.steps() {
        let task = step.task.expect("it worked on one");
        seconds[task.index()] = (step.end - scenario.graph[task].release).as_secs();
    }
    seconds
}

/// A team of equal servers with exponential service times of mean 1, and what arrives there.
#[derive(Clone, Copy)]
struct Farm {
    agents: usize,
    /// Utilisation.
    load: f64,
    tasks: u64,
    /// Tasks that are left out: the queues are empty at the start.
    warm_up: usize,
    runs: u64,
}

impl Farm {
    /// Mean response time and its standard error under a rule.
    fn response(self, to: &str) -> (f64, f64) {
        let profile = Profile::with_latency("server", Dist::Exponential { mean: 1.0 });
        let variant = Variant::called(&format!("dispatcher {to}"));
        let mean = |seed| {
            let specs = arrivals(self.tasks, self.load * self.agents as f64, Dist::Constant(1.0), seed);
            let scenario = Scenario { seed, ..worlds::scenario(&specs, self.agents, &profile, &variant, ASYNC) };
            let times = responses(&scenario, &run(&scenario).0);
            times[self.warm_up..].iter().sum::<f64>() / (times.len() - self.warm_up) as f64
        };
        let means: Vec<f64> = (0..self.runs).map(mean).collect();
        let n = means.len() as f64;
        let mean = means.iter().sum::<f64>() / n;
        let squares: f64 = means.iter().map(|value| (value - mean) * (value - mean)).sum();
        (mean, (squares / (n - 1.0) / n).sqrt())
    }

    /// Asserts the mean response time to within three standard errors and a relative tolerance.
    fn assert_response(self, to: &str, expected: f64, tolerance: f64) {
        let (mean, error) = self.response(to);
        let slack = 3.0 * error + tolerance * expected;
        assert!((mean - expected).abs() <= slack, "{to}: {mean} +- {error}, expected {expected}");
        assert!(slack < 0.15 * expected, "{to}: {slack} shows nothing");
    }
}

/// Scale of a sample: small in everyday tests.
fn times(runs: u64) -> u64 {
    if worlds::is_slow() { 40 * runs } else { runs }
}

/// Random splitting of a Poisson process gives independent Poisson processes: every agent is M/M/1.
#[test]
fn random_dispatch_matches_independent_mm1_queues() {
    let farm = Farm { agents: 4, load: 0.5, tasks: 3_000, warm_up: 200, runs: times(12) };
    let expected = queueing::mmc_wait(1, 0.5, 1.0) + 1.0;
    farm.assert_response("random", expected, 0.0);
    assert!((expected - queueing::supermarket_time(0.5, 1, 1.0)).abs() < 1e-9);
    assert!(farm.response("two_choices").0 < 0.75 * expected, "the rule matters");
}

/// The model is that of infinitely many queues; 2 % is allowed for 60 of them.
#[test]
fn two_choice_dispatch_matches_the_supermarket_model() {
    let farm = Farm { agents: 60, load: 0.8, tasks: 3_600, warm_up: 1_200, runs: times(4) };
    farm.assert_response("two_choices", queueing::supermarket_time(0.8, 2, 1.0), 0.02);
}

/// Mean response time of two exponential servers of rate 1 behind the shortest queue: the stationary distribution of the
/// chain of both queue lengths, by power iteration.
fn shortest_of_two(rate: f64) -> f64 {
    const MOST: usize = 30;
    let at = |a: usize, b: usize| a * MOST + b;
    let mut share = vec![0.0; MOST * MOST];
    share[0] = 1.0;
    let steps = rate + 2.0;
    for _ in 0..1_500 {
        let mut next = vec![0.0; MOST * MOST];
        for (state, probability) in share.iter().enumerate() {
            let a = state / MOST;
            let b = state % MOST;
            let arrives = probability * rate / steps;
            let served = probability / steps;
            next[at(a.saturating_sub(1), b)] += served;
            next[at(a, b.saturating_sub(1))] += served;
            let left = at((a + 1).min(MOST - 1), b);
            let right = at(a, (b + 1).min(MOST - 1));
            match a.cmp(&b) {
                std::cmp::Ordering::Less => next[left] += arrives,
                std::cmp::Ordering::Greater => next[right] += arrives,
                std::cmp::Ordering::Equal => {
                    next[left] += arrives / 2.0;
                    next[right] += arrives / 2.0;
                }
            }
        }
        share = next;
    }
    let present = share.iter().enumerate().map(|(state, share)| share * (state / MOST + state % MOST) as f64);
    queueing::time_in_system(present.sum(), rate)
}

#[test]
fn dispatch_to_the_shortest_queue_matches_the_two_queue_model() {
    let expected = shortest_of_two(1.4);
    let pooled = queueing::mmc_wait(2, 1.4, 1.0) + 1.0;
    let split = queueing::mmc_wait(1, 0.7, 1.0) + 1.0;
    assert!(pooled < expected && expected < 0.8 * split, "{pooled} < {expected} < {split}");
    Farm { agents: 2, load: 0.7, tasks: 4_000, warm_up: 200, runs: times(12) }.assert_response(
        "shortest_queue",
        expected,
        0.0,
    );
}

/// If all times are known, least work is one central queue: every task starts at the same moment.
#[test]
fn dispatch_by_least_work_matches_a_central_queue() {
    let specs = arrivals(400, 0.9 * 5.0 / 100.0, Dist::Exponential { mean: 100.0 }, 3);
    let profile = Profile::with_latency("as long as its size", Dist::Constant(100.0));
    let starts = |variant: &str| {
        let scenario = worlds::scenario(&specs, 5, &profile, &Variant::called(variant), ASYNC);
        let (log, _) = invariants::check(&scenario, &mut Simulator::new(&scenario), 0);
        let mut starts: Vec<_> = log.steps().map(|step| (step.task, step.start)).collect();
        starts.sort_unstable();
        starts
    };
    let central = starts("self_claim at_decision");
    assert!(central.iter().zip(&specs).any(|((_, start), task)| *start > task.release), "some tasks wait");
    assert_eq!(starts("dispatcher least_work"), central);
    assert_ne!(starts("dispatcher shortest_queue"), central);
}

/// A task stays with the agent that got it, whatever happens; and the response time is that of the log.
#[test]
fn dispatched_task_stays_with_assigned_agent() {
    let specs = arrivals(60, 0.3, Dist::Exponential { mean: 10.0 }, 1);
    for to in ["shortest_queue", "two_choices", "least_work", "round_robin", "random"] {
        let mut profile = a_token_a_second();
        profile.fallibility.error_rate = 0.3;
        profile.fallibility.crash_rate = 0.1;
        profile.fallibility.premature_completion = 0.1;
        let variant = Variant::called(&format!("dispatcher {to}"));
        let scenario = worlds::scenario(&specs, 3, &profile, &variant, ASYNC);
        let (log, _) = invariants::check(&scenario, &mut Simulator::new(&scenario), 0);
        let mut owner: Vec<Option<AgentId>> = vec![None; specs.len()];
        for event in task_events(&log).filter(|event| !matches!(event.kind, TaskEventKind::Released { .. })) {
            assert_eq!(*owner[event.task.index()].get_or_insert(event.agent), event.agent, "{to}: {event:?}");
        }
        if to == "round_robin" {
            let in_turn = owner.iter().enumerate().all(|(task, agent)| *agent == Some(AgentId::at(task % 3)));
            assert!(in_turn, "{owner:?}");
        }
        let scenario = worlds::scenario(&specs, 3, &a_token_a_second(), &variant, ASYNC);
        let (log, metrics) = run(&scenario);
        let mean = responses(&scenario, &log).iter().sum::<f64>() / specs.len() as f64;
        assert!((metrics.response_s - mean).abs() < 1e-6, "{to}: {} {mean}", metrics.response_s);
    }
}

/// One agent is three times as fast: the shortest queue does not know that, the least work does.
#[test]
fn dispatch_by_least_work_beats_the_shortest_queue_when_speeds_differ() {
    let specs = arrivals(500, 0.1, Dist::Constant(10.0), 5);
    let response = |to: &str| {
        let variant = Variant::called(&format!("dispatcher {to}"));
        let slow = Profile::with_latency("slow", Dist::Constant(30.0));
        let mut scenario = worlds::scenario(&specs, 3, &slow, &variant, ASYNC);
        scenario.team[2].profile = Arc::new(Profile::with_latency("fast", Dist::Constant(10.0)));
        run(&scenario).1.response_s
    };
    let [least, shortest, turn] = ["least_work", "shortest_queue", "round_robin"].map(response);
    assert!(least < 0.9 * shortest && shortest < 0.5 * turn, "{least} {shortest} {turn}");
}
