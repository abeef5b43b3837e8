//! Files of tasks: the task that each recorded file belongs to.

use std::collections::BTreeMap;

use crate::engine::digest::mix_key;
use crate::engine::key_of;
use crate::trace::{Trace, TraceStep};
use crate::workload::{TaskGraph, TaskId};

/// Returns the task that each file name belongs to. Folders are ignored, as teams choose their own. If the tasks do not
/// declare their files, the task is inferred from calls that concern a single task.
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

/// Gives each file to the task of the first call that writes the file and mentions exactly one task.
fn inferred_files(graph: &TaskGraph, trace: &Trace, steps: &[&TraceStep]) -> BTreeMap<String, TaskId> {
    let mut files = BTreeMap::new();
    for step in steps {
        let mut mentioned: Vec<TaskId> = step.events.iter().filter_map(|note| note.task).chain(step.task).collect();
        mentioned.dedup();
        if let [task] = mentioned[..]
            && task.index() < graph.len()
        {
            for file in &step.writes {
                files.entry(name_of(trace.name(file.path)).to_owned()).or_insert(task);
            }
        }
    }
    files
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
