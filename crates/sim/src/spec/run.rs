//! Settings of a run that both the spec and `Scenario` hold.

use std::sync::Arc;

use crate::engine::Time;
use crate::workload::{DrawnWork, TaskGraph, UnfoldingWork};

/// Source of task graphs that differ from replication to replication.
pub trait GraphSource: Send + Sync {
    /// Returns the work of a replication under a seed. The same arguments give the same graph. The graphs of all
    /// replications have the same tasks, artifacts and skills, unless the work unfolds during the run.
    fn graph(&self, seed: u64, replication: u64) -> Arc<TaskGraph>;

    /// Returns a text that distinguishes this source from others that draw the same graph for one replication, or
    /// `None` if that graph is enough to identify it.
    fn identity(&self) -> Option<String> {
        None
    }

    /// Replaces `graph`, the work of an earlier replication, by the work of `replication`. A source that only draws the
    /// sizes of tasks overwrites the sizes in place, if the graph is not shared.
    fn redraw(&self, seed: u64, replication: u64, graph: &mut Arc<TaskGraph>) {
        *graph = self.graph(seed, replication);
    }

    /// Returns the mean seconds between two arrivals, if the source draws a stream of tasks.
    #[doc(hidden)]
    fn mean_interarrival(&self) -> Option<f64> {
        None
    }
}

impl GraphSource for DrawnWork {
    fn graph(&self, seed: u64, replication: u64) -> Arc<TaskGraph> {
        Arc::new(DrawnWork::graph(self, seed, replication))
    }

    fn redraw(&self, seed: u64, replication: u64, graph: &mut Arc<TaskGraph>) {
        DrawnWork::redraw(self, seed, replication, graph);
    }

    fn mean_interarrival(&self) -> Option<f64> {
        DrawnWork::mean_interarrival(self)
    }
}

impl GraphSource for UnfoldingWork {
    fn graph(&self, seed: u64, replication: u64) -> Arc<TaskGraph> {
        Arc::new(UnfoldingWork::graph(self, seed, replication))
    }

    fn identity(&self) -> Option<String> {
        Some(UnfoldingWork::identity(self))
    }
}

/// Pacing of the team: asynchronous, or in rounds with a barrier.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Pacing {
    /// An agent continues as soon as it is free.
    Async,
    /// Everybody thinks in parallel, and the round ends with its slowest member.
    Rounds {
        /// True if agents with nothing to do are called all the same.
        idle_calls: bool,
    },
}

/// Point at which open dependencies are noticed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum DependencyCheck {
    /// At the claim: an agent may finish the tasks that it owns in any order.
    #[default]
    Claim,
    /// At completion: no task is done before its dependencies.
    Complete,
    /// Not at all: every task is ready from the start, and one done too early is wrong.
    None,
}

/// Limits of a run. A run that reaches one of these is cut off, so the time that it would have needed is unknown.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Limits {
    /// The maximum number of rounds.
    pub rounds: u32,
    /// The maximum time, at most [`Time::LONGEST`]: traces have no later times.
    pub time: Time,
    /// The maximum number of tokens, input and output.
    pub tokens: u64,
    /// The maximum cost at the scenario's prices; infinite without a limit.
    pub cost: f64,
    /// The maximum number of calls: the last resort against a team that makes no progress.
    pub calls: u64,
}

impl Limits {
    /// Limits only the calls, as a last resort: 1,000 per task, and at least 100,000.
    pub fn generous(tasks: usize) -> Limits {
        let calls = (1_000 * tasks as u64).max(100_000);
        Limits { rounds: u32::MAX, time: Time::LONGEST, tokens: u64::MAX, cost: f64::INFINITY, calls }
    }
}
