//! Greedy schedules of a task graph, for equal agents without any overhead.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::engine::Time;
use crate::workload::serial::stages;
use crate::workload::{TaskGraph, TaskId};

/// The order that a schedule keeps among the tasks.
#[derive(Clone, Copy)]
pub(super) enum TaskOrder {
    /// Each task waits for its dependencies.
    Stated,
    /// Only the order that Amdahl's law assumes: nothing runs beside a serial task.
    Loosened,
}

impl TaskOrder {
    /// Returns, for each task, the tasks that wait for it.
    fn dependents(self, graph: &TaskGraph) -> Vec<&[TaskId]> {
        match self {
            TaskOrder::Stated => graph.tasks().iter().map(|task| task.dependents.as_slice()).collect(),
            TaskOrder::Loosened => {
                // One of two neighbouring stages is a single task, so there are at most two dependencies per task.
                let mut dependents: Vec<&[TaskId]> = vec![&[]; graph.len()];
                for neighbours in stages(graph).windows(2) {
                    for task in neighbours[0] {
                        dependents[task.index()] = neighbours[1];
                    }
                }
                dependents
            }
        }
    }
}

/// Returns true if a task depends on another task of its stage. Otherwise both orders give the same schedules.
pub(super) fn can_be_loosened(graph: &TaskGraph) -> bool {
    let mut stage_of = vec![None; graph.len()];
    for (index, stage) in stages(graph).into_iter().enumerate() {
        for &task in stage {
            if graph[task].depends_on.iter().any(|dependency| stage_of[dependency.index()] == Some(index)) {
                return true;
            }
            stage_of[task.index()] = Some(index);
        }
    }
    false
}

/// What happens to a task.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum TaskEvent {
    Arrives,
    Finishes,
}

/// Pending events with their times and the indices of their tasks, the earliest first.
type Events = BinaryHeap<Reverse<(Time, TaskEvent, usize)>>;

/// Returns the time in which `free_agents` agents finish if each takes the first task that is ready.
pub(super) fn makespan(graph: &TaskGraph, seconds: &[f64], order: TaskOrder, mut free_agents: usize) -> Time {
    let tasks = graph.tasks();
    let dependents = order.dependents(graph);
    // A task waits for its own arrival and for its dependencies.
    let mut waits = vec![1; tasks.len()];
    for dependent in dependents.iter().copied().flatten() {
        waits[dependent.index()] += 1;
    }

    let mut events: Events =
        tasks.iter().enumerate().map(|(index, task)| Reverse((task.release, TaskEvent::Arrives, index))).collect();
    let mut ready = BinaryHeap::new();
    let mut end = Time::ZERO;

    while let Some(Reverse((now, event, task))) = events.pop() {
        end = now;
        if event == TaskEvent::Finishes {
            free_agents += 1;
            for dependent in dependents[task] {
                end_one_wait(dependent.index(), &mut waits, &mut ready);
            }
        } else {
            end_one_wait(task, &mut waits, &mut ready);
        }

        // Tasks start only once all events at this time have been handled.
        let has_simultaneous_event = |events: &Events| events.peek().is_some_and(|Reverse((time, ..))| *time <= now);
        while free_agents > 0
            && !has_simultaneous_event(&events)
            && let Some(Reverse(next)) = ready.pop()
        {
            free_agents -= 1;
            events.push(Reverse((now + Time::from_secs(seconds[next]), TaskEvent::Finishes, next)));
        }
    }
    end
}

/// Ends one of the waits of a task, and marks the task as ready if that was the last one.
fn end_one_wait(task: usize, waits: &mut [usize], ready: &mut BinaryHeap<Reverse<usize>>) {
    waits[task] -= 1;
    if waits[task] == 0 {
        ready.push(Reverse(task));
    }
}
