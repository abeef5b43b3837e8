//! The speedup that Amdahl's law leaves if tasks cannot be split.
//!
//! The law divides the parallel work evenly. But four agents need two rounds for five equal tasks, so they are 2.5 times
//! as fast as one agent, and not 4 times.

use std::sync::Arc;

use crate::engine::Time;
use crate::experiment::causes::schedule::{TaskOrder, makespan};
use crate::experiment::causes::trial::Trial;
use crate::workload::TaskGraph;
use crate::workload::serial::stages;

/// With this many tasks for each worker, an incomplete last round costs less than 1 %.
const AMPLE_TASKS_PER_WORKER: usize = 100;

/// A job as a list of tasks with their expected times.
pub(crate) struct WholeTasks {
    graph: Arc<TaskGraph>,
    seconds: Vec<f64>,
    /// The number of tasks in the smallest parallel stage.
    narrowest_stage: usize,
}

impl WholeTasks {
    /// Returns `None` unless all runs have the same tasks, which are there from the start and have expected times.
    pub(crate) fn new(team: &Trial) -> Option<WholeTasks> {
        let graph = &team.scenario.graph;
        if team.scenario.graphs.is_some() || graph.tasks().iter().any(|task| task.release > Time::ZERO) {
            return None;
        }

        let seconds = team.task_seconds(team.workers().start);
        if !seconds.iter().sum::<f64>().is_normal() {
            return None;
        }
        let narrowest_stage = stages(graph).iter().map(|stage| stage.len()).filter(|&tasks| tasks > 1).min()?;
        Some(WholeTasks { graph: Arc::clone(graph), seconds, narrowest_stage })
    }

    /// Returns the speedup of `workers` agents that lose time only to the serial tasks and to an uneven division.
    /// Returns `None` if the division hardly matters. It also does so if a stage has fewer tasks than workers, because
    /// that is a limit of the job and not an effect of rounding.
    pub(crate) fn speedup(&self, workers: usize) -> Option<f64> {
        if workers < 2 || !(workers..AMPLE_TASKS_PER_WORKER * workers).contains(&self.narrowest_stage) {
            return None;
        }
        let team_seconds = makespan(&self.graph, &self.seconds, TaskOrder::Loosened, workers).as_secs();
        Some(self.seconds.iter().sum::<f64>() / team_seconds)
    }
}
