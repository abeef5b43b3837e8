//! Work that is drawn anew for every replication.
//!
//! The draws are keyed by seed, replication and name of the task. A replication has the same work for every team.

use std::sync::Arc;

use crate::engine::{Keys, Sampler, Time};
use crate::workload::generate::{CompiledGenerator, Generator};
use crate::workload::graph::TaskGraph;
use crate::workload::order::TaskOrder;
use crate::workload::shapes::{drawn_interarrival, drawn_size};

/// Draws the task graph of each replication. All graphs have the same tasks, artifacts, skills and reference size.
#[derive(Clone, Debug)]
pub struct DrawnWork {
    /// The graph of replication 0, which supplies everything that is not drawn.
    nominal: Arc<TaskGraph>,
    draws: Draws,
}

/// Part of the work that is drawn.
#[derive(Clone, Debug)]
enum Draws {
    /// Only the sizes. There is one sampler for each task.
    Sizes(Vec<Sampler>),
    /// Sizes and release times of a stream. Its tasks are alike, so no `TaskOrder` rearranges them.
    Stream { size: Sampler, interarrival: Sampler, mean_interarrival: f64 },
    /// Sizes and dependencies. The tasks are then arranged in this order.
    All(CompiledGenerator, TaskOrder),
}

impl DrawnWork {
    /// Prepares to draw the tasks of a generator and arrange them by `order`. `nominal` is the arranged graph of
    /// replication 0.
    pub fn generated(nominal: Arc<TaskGraph>, generator: CompiledGenerator, order: TaskOrder) -> DrawnWork {
        let draws = if generator.has_fixed_structure() {
            Draws::Sizes(nominal.tasks().iter().map(|task| generator.size_of(&task.id).clone()).collect())
        } else if let Some((size, interarrival)) = generator.stream_samplers()
            && let Generator::Stream { interarrival: gaps, .. } = generator.generator()
        {
            Draws::Stream { size: size.clone(), interarrival: interarrival.clone(), mean_interarrival: gaps.mean() }
        } else {
            Draws::All(generator, order)
        };
        DrawnWork { nominal, draws }
    }

    /// Prepares to draw the sizes of the tasks that a scenario lists. `sizes` has one sampler for each task, indexed by
    /// [`TaskId`](crate::workload::TaskId).
    pub fn listed(nominal: Arc<TaskGraph>, sizes: Vec<Sampler>) -> DrawnWork {
        DrawnWork { nominal, draws: Draws::Sizes(sizes) }
    }

    /// Replaces `graph`, the work of an earlier replication, by the work of `replication`. The graph is changed in
    /// place unless dependencies are drawn.
    pub fn redraw(&self, seed: u64, replication: u64, graph: &mut Arc<TaskGraph>) {
        match &self.draws {
            Draws::Sizes(sizes) => {
                let keys = Keys::new(seed, replication);
                Arc::make_mut(graph).set_sizes(|id, task| drawn_size(&keys, task.key, &sizes[id.index()]));
            }
            Draws::Stream { size, interarrival, .. } => {
                let keys = Keys::new(seed, replication);
                let graph = Arc::make_mut(graph);
                let mut now = Time::ZERO;
                graph.set_sizes(|_, task| drawn_size(&keys, task.key, size));
                graph.set_releases(|task| {
                    now += drawn_interarrival(&keys, task.key, interarrival);
                    now
                });
            }
            Draws::All(..) => *graph = Arc::new(self.graph(seed, replication)),
        }
    }

    /// Returns the mean seconds between two arrivals, if the work is a stream with random arrivals.
    pub(crate) fn mean_interarrival(&self) -> Option<f64> {
        if let Draws::Stream { mean_interarrival, .. } = self.draws { Some(mean_interarrival) } else { None }
    }

    /// Returns the work of a replication.
    pub fn graph(&self, seed: u64, replication: u64) -> TaskGraph {
        match &self.draws {
            Draws::Sizes(_) | Draws::Stream { .. } => {
                let mut graph = Arc::clone(&self.nominal);
                self.redraw(seed, replication, &mut graph);
                Arc::unwrap_or_clone(graph)
            }
            Draws::All(generator, order) => {
                // Generators make valid graphs, so the fallback is never used.
                let graph =
                    TaskGraph::new(&generator.draw(seed, replication)).unwrap_or_else(|_| (*self.nominal).clone());
                let graph = graph.with_reference_size(self.nominal.reference_size());
                order.arrange(graph, |task| generator.expected_size_of(&task.id))
            }
        }
    }
}
