//! Files that a simulated step read and wrote.

use crate::engine::SortedSet;
use crate::record::{Facts, Step, TaskEvent, TaskEventKind, TaskFacts, Write};
use crate::trace::model::{FileUse, Names};
use crate::workload::{ArtifactId, TaskId};

/// Returns the files that a step read, as its tasks declare them, and those that it wrote. In a step with accepted and other
/// attempts, the files of the others are marked, unless only their own task uses them.
pub(super) fn files(
    facts: &Facts,
    (step, events, writes): (&Step, &[TaskEvent], &[Write]),
    names: &mut Names,
) -> (Vec<FileUse>, Vec<FileUse>) {
    let (accepted, others) = attempts(facts, step, events);
    let mut file = |artifact: ArtifactId, of: fn(&TaskFacts) -> &Vec<ArtifactId>| {
        let mut file = FileUse::new(names.add(facts.artifact(artifact)));
        let is_of = |tasks: &[&TaskFacts]| tasks.iter().any(|task| of(task).contains(&artifact));
        let uses = |task: &&TaskFacts| task.reads.contains(&artifact) || task.writes.contains(&artifact);
        let is_shared = || facts.tasks.iter().filter(uses).nth(1).is_some();
        if !accepted.is_empty() && !is_of(&accepted) && is_of(&others) && is_shared() {
            file.extra.set(FileUse::ACCEPTED, false);
        }
        file
    };
    let write = |write: &Write| FileUse { ok: Some(true), ..file(write.artifact, |task| &task.writes) };
    let writes = writes.iter().map(write).collect();
    let reads: SortedSet<ArtifactId> = accepted.iter().chain(&others).flat_map(|task| &task.reads).copied().collect();
    (reads.into_iter().map(|artifact| file(artifact, |task| &task.reads)).collect(), writes)
}

/// Returns the tasks that a step completed, and the others that it worked on.
fn attempts<'f>(facts: &'f Facts, step: &Step, events: &[TaskEvent]) -> (Vec<&'f TaskFacts>, Vec<&'f TaskFacts>) {
    let own = events.iter().filter(|event| event.agent == step.agent);
    let of = |is: fn(TaskEventKind) -> bool| own.clone().filter(move |event| is(event.kind)).map(|event| event.task);
    let done: SortedSet<TaskId> = of(|kind| matches!(kind, TaskEventKind::Completed { .. })).collect();
    let failed = of(|kind| {
        use TaskEventKind::{BlockedClaim, Conflicted, LostClaim, Orphaned, Rejected};
        matches!(kind, BlockedClaim | Conflicted | LostClaim | Orphaned | Rejected)
    });
    let others: SortedSet<TaskId> = failed.chain(step.task).filter(|task| !done.contains(task)).collect();
    let named = |tasks: SortedSet<TaskId>| tasks.iter().filter_map(|task| facts.tasks.get(task.index())).collect();
    (named(done), named(others))
}
