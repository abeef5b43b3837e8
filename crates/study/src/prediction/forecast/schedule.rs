//! The critical path of a job, from its task graph alone.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::experiment::work_bounds::TaskWeight;
use crate::plan::Plan;
use crate::simulation::Scenario;
use crate::workload::{Measure, Task, TaskGraph};

/// A task graph with titles, expected times and its critical path.
#[derive(Clone, Debug)]
pub struct TaskSchedule {
    #[doc(hidden)]
    pub graph: Arc<TaskGraph>,
    #[doc(hidden)]
    pub measure: Measure,
    /// By task; may be empty.
    #[doc(hidden)]
    pub titles: Vec<String>,
    /// Expected seconds by task, or tokens unless `is_time`.
    #[doc(hidden)]
    pub weights: Vec<f64>,
    #[doc(hidden)]
    pub is_time: bool,
}

impl TaskSchedule {
    /// Analyses the tasks of a scenario. Titles come from the plan that it was made from, if any.
    pub fn new(scenario: &Scenario, plan: Option<&Plan>) -> TaskSchedule {
        let graph = Arc::clone(&scenario.graph);
        let weight = TaskWeight::new(scenario);
        let titles: BTreeMap<_, _> =
            plan.into_iter().flat_map(Plan::tasks).map(|task| (&task.id, &task.title)).collect();
        let title = |task: &Task| titles.get(&task.id).copied().cloned().unwrap_or_default();
        TaskSchedule {
            measure: Measure::new(&graph, |task| weight.of(task)),
            titles: graph.tasks().iter().map(title).collect(),
            weights: graph.tasks().iter().map(|task| weight.of(task)).collect(),
            is_time: weight.is_time(),
            graph,
        }
    }

    /// Returns the ids of the tasks on the longest path, first to last.
    pub fn critical_path(&self) -> Vec<&str> {
        self.measure.critical_path.iter().map(|&task| self.graph[task].id.as_str()).collect()
    }
}
