//! The serial tasks of a graph: those that come before or after every other task, so that nothing can overlap them.

use crate::workload::{TaskGraph, TaskId};

/// Returns the serial tasks, last first, in time linear in the tasks and dependencies.
///
/// For example, if `b` and `c` depend on `a`, and `d` depends on both, then the result is `[d, a]`.
///
/// In a topological order, a task is serial if it depends on all earlier tasks and all later tasks depend on it,
/// directly or not. Direct dependencies suffice to check that. If each earlier task has a dependent at or before this
/// task, then following those dependents always leads to this task. The check for later tasks is the mirror image.
pub fn serial_tasks(graph: &TaskGraph) -> Vec<TaskId> {
    let order = graph.topological();
    let mut position = vec![0; order.len()];
    for (index, id) in order.iter().enumerate() {
        position[id.index()] = index;
    }

    // The forward pass finds the tasks that depend on all earlier tasks, directly or not.
    let mut follows_all_earlier = Vec::with_capacity(order.len());
    // The largest position of a first dependent among the tasks so far. A task without dependents counts as infinite.
    let mut latest_first_dependent = 0;
    for (index, &id) in order.iter().enumerate() {
        follows_all_earlier.push(latest_first_dependent <= index);
        let first_dependent = graph[id].dependents.iter().map(|dependent| position[dependent.index()]).min();
        latest_first_dependent = latest_first_dependent.max(first_dependent.unwrap_or(usize::MAX));
    }

    // The backward pass is the mirror image. It keeps the tasks on which all later tasks depend as well.
    let mut serial = Vec::new();
    let mut earliest_last_dependency = usize::MAX;
    for (index, &id) in order.iter().enumerate().rev() {
        let precedes_all_later = earliest_last_dependency >= index;
        if follows_all_earlier[index] && precedes_all_later {
            serial.push(id);
        }

        let last_dependency = graph[id].depends_on.iter().map(|dependency| position[dependency.index()]).max();
        let Some(last_dependency) = last_dependency else {
            // This task depends on nothing, so it can overlap every earlier task.
            break;
        };
        earliest_last_dependency = earliest_last_dependency.min(last_dependency);
    }
    serial
}

/// Returns the stages of a graph, first to last. A stage is either one serial task, or all the tasks that lie between
/// two serial tasks, before the first or after the last.
///
/// For example, if `b` and `c` depend on `a`, and `d` depends on both, then the stages are `[a]`, `[b, c]` and `[d]`.
pub fn stages(graph: &TaskGraph) -> Vec<&[TaskId]> {
    let mut is_serial = vec![false; graph.len()];
    for id in serial_tasks(graph) {
        is_serial[id.index()] = true;
    }
    graph.topological().chunk_by(|a, b| !is_serial[a.index()] && !is_serial[b.index()]).collect()
}
