//! Files that a simulated step read and wrote.

use std::collections::BTreeSet;

use crate::record::{Facts, Step, TaskEvent, TaskEventKind, TaskFacts, Write};
use crate::trace::model::{FileUse, Names};
use crate::workload::{ArtifactId, TaskId};

/// Returns two lists: the files that a step read, as its tasks declare them, and the files that it wrote.
///
/// The step comes with its task events and its writes. Shared files of rejected work are marked as not accepted.
pub(super) fn files(
    facts: &Facts,
    (step, events, writes): (&Step, &[TaskEvent], &[Write]),
    names: &mut Names,
) -> (Vec<FileUse>, Vec<FileUse>) {
    let attempts = find_attempts(facts, step, events);

    let mut written_files = Vec::with_capacity(writes.len());
    for write in writes {
        let file = attempts.file_use(write.artifact, Access::Write, names);
        written_files.push(FileUse { ok: Some(true), ..file });
    }

    let all_tasks = attempts.completed.iter().chain(&attempts.uncompleted);
    let read_artifacts: BTreeSet<ArtifactId> = all_tasks.flat_map(|task| &task.reads).copied().collect();
    let read_files = read_artifacts.into_iter().map(|artifact| attempts.file_use(artifact, Access::Read, names));
    (read_files.collect(), written_files)
}

/// The way in which a task uses a file.
#[derive(Clone, Copy)]
enum Access {
    Read,
    Write,
}

/// The tasks that one step worked on.
struct Attempts<'f> {
    facts: &'f Facts,
    completed: Vec<&'f TaskFacts>,
    uncompleted: Vec<&'f TaskFacts>,
}

impl Attempts<'_> {
    /// Describes the step's use of a file. A file of rejected work is marked as not accepted, unless no second task of
    /// the run uses the file.
    fn file_use(&self, artifact: ArtifactId, access: Access, names: &mut Names) -> FileUse {
        let mut file = FileUse::new(names.add(self.facts.artifact(artifact)));
        if self.is_of_rejected_work(artifact, access) && is_shared(self.facts, artifact) {
            file.extra.set(FileUse::ACCEPTED, false);
        }
        file
    }

    /// Returns true if the step completed some of its tasks, but only its uncompleted tasks use the file.
    fn is_of_rejected_work(&self, artifact: ArtifactId, access: Access) -> bool {
        let uses_file = |task: &&TaskFacts| match access {
            Access::Read => task.reads.contains(&artifact),
            Access::Write => task.writes.contains(&artifact),
        };
        let is_used_by_completed = self.completed.iter().any(uses_file);
        let is_used_by_uncompleted = self.uncompleted.iter().any(uses_file);
        !self.completed.is_empty() && !is_used_by_completed && is_used_by_uncompleted
    }
}

/// Returns true if at least two tasks read or write a file.
fn is_shared(facts: &Facts, artifact: ArtifactId) -> bool {
    let mut users = facts.tasks.iter().filter(|task| task.reads.contains(&artifact) || task.writes.contains(&artifact));
    let second_user = users.nth(1);
    second_user.is_some()
}

/// Returns the tasks that a step completed, and the others that it worked on.
fn find_attempts<'f>(facts: &'f Facts, step: &Step, events: &[TaskEvent]) -> Attempts<'f> {
    use TaskEventKind::{BlockedClaim, Completed, Conflicted, LostClaim, Orphaned, Rejected};

    let events = events.iter().filter(|event| event.agent == step.agent);
    let completions = events.clone().filter(|event| matches!(event.kind, Completed { .. }));
    let failures =
        events.filter(|event| matches!(event.kind, BlockedClaim | Conflicted | LostClaim | Orphaned | Rejected));

    let done: BTreeSet<TaskId> = completions.map(|event| event.task).collect();
    let others = failures.map(|event| event.task).chain(step.task).filter(|task| !done.contains(task)).collect();
    Attempts { facts, completed: task_facts(facts, &done), uncompleted: task_facts(facts, &others) }
}

fn task_facts<'f>(facts: &'f Facts, tasks: &BTreeSet<TaskId>) -> Vec<&'f TaskFacts> {
    tasks.iter().filter_map(|task| facts.tasks.get(task.index())).collect()
}
