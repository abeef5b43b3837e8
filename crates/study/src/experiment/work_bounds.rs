//! Work and span of a scenario in expected time: the figures that bound every team before anything is run.
//!
//! The work, T1, is the time of all tasks one after the other. The span, Tinf, is the time of the longest chain of
//! dependent tasks.

use std::sync::Arc;

use crate::experiment::requests::{KnownWork, exact_work};
use crate::simulation::Scenario;
use crate::spec::Spec;
use crate::team::{Latency, Profile, Role};
use crate::workload::measure::{exact_width, work_and_span};
use crate::workload::serial::serial_tasks;
use crate::workload::{Task, TaskGraph};

/// If each replication draws its own task graph, estimates before a run average over this many replications.
pub const PLANNED: u64 = 200;

/// Work and span of a scenario before anything is run.
///
/// The time of a task is [`Profile::expected_seconds`] of the team's first worker, or of its first agent if it has no
/// worker. If that profile has no expected time, the size of the task in tokens is used instead: see [`TaskWeight`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WorkBounds {
    /// Sum of the expected times of all tasks, T1.
    pub work: f64,
    /// Expected time of the heaviest path, Tinf.
    pub span: f64,
    /// The parallel fraction that the workload was generated from, or else (T1 - Tinf)/T1. The latter differs from the
    /// p of Amdahl's law, which counts only the tasks that nothing can overlap as serial.
    pub parallel_fraction: f64,
    /// Amount of work, for rates: the sum of all sizes in tokens, or of the recorded seconds where these are replayed.
    pub amount: f64,
}

impl WorkBounds {
    /// Measures the scenario's own graph, even if each replication draws a different one.
    pub fn new(scenario: &Scenario) -> WorkBounds {
        WorkBounds::of_graph(scenario, &scenario.graph)
    }

    /// Measures a graph in place of the scenario's own.
    pub fn of_graph(scenario: &Scenario, graph: &TaskGraph) -> WorkBounds {
        WorkBounds::measure(&Spec::of(scenario), graph)
    }

    pub(crate) fn measure(spec: &Spec<'_>, graph: &TaskGraph) -> WorkBounds {
        let weight = TaskWeight::of_graph(spec, graph).weigher();
        let (work, span) = work_and_span(graph, weight);
        let parallel_fraction = spec.parallel_fraction.unwrap_or((work - span) / work);
        WorkBounds { work, span, parallel_fraction, amount: amount(spec, graph) }
    }

    /// Measures what is known before a run: work that is drawn for each replication is averaged over the first
    /// [`PLANNED`] replications.
    pub fn expected(scenario: &Scenario) -> WorkBounds {
        let works: Vec<WorkBounds> = planned(scenario).map(|scenario| WorkBounds::new(&scenario)).collect();
        WorkBounds::mean(&works).unwrap_or_else(|| WorkBounds::new(scenario))
    }

    /// Corrects the mean bounds of some `runs` by their `known` work.
    pub(crate) fn corrected(self, known: &KnownWork, runs: &[WorkBounds]) -> WorkBounds {
        let spans: Vec<f64> = runs.iter().map(|run| run.span).collect();
        WorkBounds { work: known.exact, span: known.exact * known.share_of(&spans), ..self }
    }

    /// Averages over replications; `None` if `works` is empty.
    ///
    /// In each replication a makespan is at least T1/n and at least Tinf. A ratio of mean makespans is therefore at
    /// most min(n, T1/Tinf) of the means. The parallel fractions are averaged with the work as their weight.
    pub fn mean(works: &[WorkBounds]) -> Option<WorkBounds> {
        if works.is_empty() {
            return None;
        }

        let count = works.len() as f64;
        let mean = |field: fn(&WorkBounds) -> f64| works.iter().map(field).sum::<f64>() / count;
        let work = mean(|bounds| bounds.work);
        Some(WorkBounds {
            work,
            span: mean(|bounds| bounds.span),
            parallel_fraction: mean(|bounds| bounds.parallel_fraction * bounds.work) / work,
            amount: mean(|bounds| bounds.amount),
        })
    }
}

/// The share of the work in tasks that no other task can overlap, or the share that an `amdahl` workload states.
///
/// If the share is measured, every schedule on n agents takes at least `serial + (T1 - serial) / n`, so Amdahl's law is
/// an upper bound on the speedup.
#[derive(Clone, Copy, Debug)]
pub struct SerialShare {
    /// One minus the serial share.
    parallel_fraction: f64,
}

impl SerialShare {
    /// Returns the share that belongs to a given p.
    pub(crate) fn stated(parallel_fraction: f64) -> SerialShare {
        SerialShare { parallel_fraction }
    }

    /// Measures the scenario's own graph.
    pub fn new(scenario: &Scenario) -> SerialShare {
        SerialShare::over(scenario, 0)
    }

    /// Measures the share over the task graphs of the first `replications`, at most `PLANNED`, weighted by their work.
    /// If `replications` is 0, or all replications have the same graph, the scenario's own graph is measured.
    pub fn over(scenario: &Scenario, replications: u64) -> SerialShare {
        if let Some(parallel_fraction) = scenario.parallel_fraction {
            return SerialShare { parallel_fraction };
        }

        let spec = Spec::of(scenario);
        let mut graph = Arc::clone(&scenario.graph);
        // Without a source of graphs, the loop measures the scenario's own graph once.
        let source = if replications > 0 { spec.graphs } else { None };
        // Under load, one graph already averages over many requests.
        let requests_per_graph = graph.script().map_or(1, |script| script.requests.len().max(1));
        let most_graphs = PLANNED.div_ceil(requests_per_graph as u64);
        let graph_count = if source.is_some() { replications.min(most_graphs) } else { 1 };

        let mut serial_parts = Vec::new();
        let mut works = Vec::new();
        for replication in 0..graph_count {
            if let Some(source) = source {
                source.redraw(spec.seed, replication, &mut graph);
            }
            let weight = TaskWeight::of_graph(&spec, &graph).weigher();
            serial_parts.push(serial_tasks(&graph).into_iter().map(|id| weight(&graph[id])).sum::<f64>());
            works.push(total_weight(&graph, weight));
        }

        let serial: f64 = serial_parts.iter().sum();
        let work: f64 = works.iter().sum();
        // The speedups that the law bounds get the same correction.
        let exact = if source.is_some() { exact_work(&spec) } else { None };
        if let Some(known) = exact.and_then(|exact| KnownWork::new(exact, works)) {
            return SerialShare { parallel_fraction: (1.0 - known.share_of(&serial_parts)).clamp(0.0, 1.0) };
        }
        SerialShare { parallel_fraction: ((work - serial) / work).max(0.0) }
    }

    /// Returns the p of Amdahl's law.
    pub fn parallel_fraction(self) -> f64 {
        self.parallel_fraction
    }

    /// Returns the serial share itself.
    pub fn value(self) -> f64 {
        1.0 - self.parallel_fraction
    }
}

/// Returns the largest number of tasks of a scenario that can run at a time. None for work that is drawn for each
/// replication or discovered during a run, and for large graphs.
pub fn width(scenario: &Scenario) -> Option<u64> {
    if scenario.graphs.is_some() { None } else { exact_width(&scenario.graph) }
}

/// Returns the scenario in each of the first [`PLANNED`] replications, or once if its work is always the same.
pub fn planned(scenario: &Scenario) -> impl Iterator<Item = std::borrow::Cow<'_, Scenario>> {
    let replications = if scenario.graphs.is_some() { PLANNED } else { 1 };
    (0..replications).map(|replication| scenario.of_replication(replication))
}

/// Weight of a task in bounds on time.
#[derive(Clone, Copy, Debug)]
pub enum TaskWeight<'s> {
    /// The seconds that this profile is expected to take for one attempt. The number is the graph's reference size.
    Seconds(&'s Profile, f64),
    /// Size in tokens: the profile follows a learned policy, or expects no time at all, or an unbounded one.
    Size,
}

impl TaskWeight<'_> {
    /// Returns the weight for a scenario.
    pub fn new(scenario: &Scenario) -> TaskWeight<'_> {
        TaskWeight::of_graph(&Spec::of(scenario), &scenario.graph)
    }

    fn of_graph<'s>(spec: &Spec<'s>, graph: &TaskGraph) -> TaskWeight<'s> {
        let worker = spec.team.iter().find(|agent| agent.role == Role::Worker).or(spec.team.first());
        let Some(profile) = worker.map(|agent| &*agent.profile) else { return TaskWeight::Size };
        let seconds = TaskWeight::Seconds(profile, graph.reference_size());
        let total_seconds = total_weight(graph, seconds.weigher());
        let is_known = profile.learned_policy.is_none() && total_seconds > 0.0 && total_seconds.is_finite();
        if is_known { seconds } else { TaskWeight::Size }
    }

    /// Returns the weight of a task.
    pub fn of(&self, task: &Task) -> f64 {
        self.weigher()(task)
    }

    /// Returns a function that gives the weight of a task.
    fn weigher(self) -> impl Fn(&Task) -> f64 + Copy {
        let seconds = match self {
            TaskWeight::Seconds(profile, reference_size) => Some(profile.expected_seconds_of(reference_size)),
            TaskWeight::Size => None,
        };
        move |task| seconds.map_or(task.size, |seconds| seconds(task))
    }

    /// Returns true if weights are seconds.
    pub fn is_time(&self) -> bool {
        matches!(self, TaskWeight::Seconds(..))
    }
}

/// Amount of work, which does not depend on the speed of the team.
fn amount(spec: &Spec<'_>, graph: &TaskGraph) -> f64 {
    let is_recorded = spec.team.iter().all(|agent| agent.profile.latency == Latency::Recorded);
    let seconds = |task: &Task| task.recorded.map_or(0.0, |recorded| recorded.time.as_secs());
    total_weight(graph, |task| if is_recorded { seconds(task) } else { task.size })
}

fn total_weight(graph: &TaskGraph, weight: impl Fn(&Task) -> f64) -> f64 {
    graph.tasks().iter().map(weight).sum()
}
