//! Adds the dependencies between single calls of a recorded pool to its tasks.
//!
//! Only whole tasks wait for each other. So a task is cut before a call that needs the reply of another task, and after
//! a call whose reply another task needs.

use std::collections::{BTreeMap, BTreeSet};

use super::tasks::{WorkflowTask, sort_by_start};
use crate::engine::Time;
use crate::trace::pool::Links;

pub(super) fn with_links(tasks: Vec<WorkflowTask>, links: &Links) -> Vec<WorkflowTask> {
    if links.is_empty() {
        return tasks;
    }
    let mut tasks = sort_by_start(cut_at_links(tasks, links), start_of);

    let mut task_of_call: BTreeMap<usize, usize> = BTreeMap::new();
    for (index, task) in tasks.iter_mut().enumerate() {
        let calls: Vec<usize> = calls_of(task).collect();
        let needed = calls.iter().filter_map(|call| links.get(call)).flatten();
        task.after.extend(needed.filter_map(|call| task_of_call.get(call)).copied());
        task.after.sort_unstable();
        task.after.dedup();
        task_of_call.extend(calls.into_iter().map(|call| (call, index)));
    }
    tasks
}

/// Returns the indices that the calls of a task have in the trace.
fn calls_of(task: &WorkflowTask) -> impl Iterator<Item = usize> {
    task.steps.iter().filter(|step| step.is_call).map(|step| step.source)
}

/// Returns the pieces of all tasks. Each piece comes after those that it waits for.
fn cut_at_links(tasks: Vec<WorkflowTask>, links: &Links) -> Vec<WorkflowTask> {
    let mut waiting = BTreeSet::new();
    let mut awaited = BTreeSet::new();
    for task in &tasks {
        let own_calls: BTreeSet<usize> = calls_of(task).collect();
        for call in &own_calls {
            for &other in links.get(call).into_iter().flatten().filter(|other| !own_calls.contains(*other)) {
                waiting.insert(*call);
                awaited.insert(other);
            }
        }
    }

    let mut pieces: Vec<WorkflowTask> = Vec::new();
    let mut last_pieces: Vec<usize> = Vec::with_capacity(tasks.len());
    for task in tasks {
        let after = task.after.iter().map(|&earlier| last_pieces[earlier]).collect();
        let mut piece: WorkflowTask = WorkflowTask { steps: Vec::new(), after };
        let mut has_call = false;
        let mut follows_awaited_call = false;
        for step in task.steps {
            let is_waiting = step.is_call && waiting.contains(&step.source);
            if follows_awaited_call || (is_waiting && has_call) {
                let next = WorkflowTask { steps: Vec::new(), after: vec![pieces.len()] };
                pieces.push(std::mem::replace(&mut piece, next));
                has_call = false;
            }
            has_call |= step.is_call;
            follows_awaited_call = step.is_call && awaited.contains(&step.source);
            piece.steps.push(step);
        }
        last_pieces.push(pieces.len());
        pieces.push(piece);
    }
    pieces
}

/// Returns the recorded start of the first call, which comes after the replies that the task needs.
fn start_of(task: &WorkflowTask) -> Time {
    let first_call = task.steps.iter().find(|step| step.is_call).or(task.steps.first());
    first_call.map_or(Time::ZERO, |step| step.start)
}
