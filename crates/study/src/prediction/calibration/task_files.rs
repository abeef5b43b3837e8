//! Files of tasks: the task that each recorded file belongs to.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::digest::mix_key;
use crate::engine::key_of;
use crate::trace::{Trace, TraceStep};
use crate::workload::{TaskGraph, TaskId};

/// Returns the task that each file name belongs to. Folders are ignored, as teams choose their own. If the tasks do not
/// declare their files, the task is inferred from the calls that write them.
pub(super) fn files_of(graph: &TaskGraph, trace: &Trace, steps: &[&TraceStep]) -> BTreeMap<String, TaskId> {
    if declares_files(trace) { declared_files(graph) } else { inferred_files(graph, trace, steps) }
}

/// Gives each file to the first task that declares it.
fn declared_files(graph: &TaskGraph) -> BTreeMap<String, TaskId> {
    let mut files = BTreeMap::new();
    for (index, task) in graph.tasks().iter().enumerate() {
        for &artifact in &task.writes {
            let name = name_of(&graph.artifacts()[artifact.index()]);
            files.entry(name.to_owned()).or_insert(TaskId::at(index));
        }
    }
    files
}

/// Gives each file to the task of the first call that writes it and mentions exactly one task. A call that mentions
/// several tasks shares its remaining files among them, so that a smaller share of the tasks means fewer files.
fn inferred_files(graph: &TaskGraph, trace: &Trace, steps: &[&TraceStep]) -> BTreeMap<String, TaskId> {
    let mut calls: Vec<(&TraceStep, Vec<TaskId>)> =
        steps.iter().map(|&step| (step, mentioned_tasks(step, graph))).collect();
    calls.sort_by_key(|(_, tasks)| tasks.len() > 1);

    let mut files = BTreeMap::new();
    for (step, tasks) in calls {
        let names: Vec<&str> = step.writes.iter().map(|file| name_of(trace.name(file.path))).collect();
        let is_named_after =
            |name: &str, task: TaskId| name.split('.').next() == Some(&trace.header.tasks[task.index()].id);
        for &name in &names {
            if let Some(&task) = tasks.iter().find(|&&task| is_named_after(name, task)) {
                files.entry(name.to_owned()).or_insert(task);
            }
        }

        // Tasks without a file come first.
        let mut turns = tasks;
        turns.sort_by_key(|task| names.iter().any(|&name| files.get(name) == Some(task)));
        let mut turns = turns.into_iter().cycle();
        for name in names {
            if !files.contains_key(name)
                && let Some(task) = turns.next()
            {
                files.insert(name.to_owned(), task);
            }
        }
    }
    files
}

/// Returns the distinct tasks that a call names, in their order.
fn mentioned_tasks(step: &TraceStep, graph: &TaskGraph) -> Vec<TaskId> {
    let mut seen = BTreeSet::new();
    let tasks = step.events.iter().filter_map(|note| note.task).chain(step.task);
    tasks.filter(|task| task.index() < graph.len() && seen.insert(task.index())).collect()
}

/// True if the tasks declare which files they write.
pub(super) fn declares_files(trace: &Trace) -> bool {
    trace.header.tasks.iter().any(|task| task.extra.get("x.writes").is_some())
}

/// Returns the name of a file without its folders.
pub(super) fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Key of a set of file names, regardless of order and repetition; 0 for the empty set.
pub(super) fn key_of_files(mut names: Vec<&str>) -> u64 {
    names.sort_unstable();
    names.dedup();
    names.into_iter().map(key_of).fold(0, mix_key)
}
