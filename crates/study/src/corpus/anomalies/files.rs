//! Finds anomalies of files in a run.
//!
//! In a lost update, an agent overwrites a change that it has not seen. In a stale read, accepted work is based on a
//! file that another agent has changed meanwhile. In a write skew, two agents each read a file that the other one
//! changes.
//!
//! In a run with rounds, all agents act once and then wait for each other before the next round begins.
//!
//! A step's position is its index in the order of commits. A `Place` is a time with a position that breaks ties.
use std::collections::BTreeMap;

use crate::corpus::anomalies::history::{History, HistoryEvent, Place, TWO_AGENTS, in_order};
use crate::corpus::anomalies::occurrence::{Judged, Occurrence};
use crate::corpus::anomalies::transactions::{
    ReadAnomaly, StaleRead, Transaction, after_commits_at, artifact, did_not_fail, place_of_read, select_stale_reads,
    stale_reads, transactions,
};
use crate::record::{Entry, TaskEvent, TaskEventKind, Write};
use crate::team::AgentId;
use crate::trace::FileUse;
use crate::workload::ArtifactId;

const FILES_WRITTEN: &str = "files written";
const FILES_READ: &str = "files read";

/// The round of every write in a run that has no rounds.
const NO_ROUND: u32 = 0;

/// Finds lost updates. A simulated run records each one. In a recorded run they are inferred from the files read and
/// written or, if reads are not recorded, from writes that overlap in time.
pub(super) fn lost_updates(history: &History<'_>) -> Judged {
    if history.is_simulated {
        return Judged::Known(find_recorded_overwrites(history));
    }
    if history.is_alone() {
        return Judged::Lacks(TWO_AGENTS);
    }
    if !history.has_writes() {
        return Judged::Lacks(FILES_WRITTEN);
    }

    Judged::Known(if history.has_reads() {
        find_unseen_overwrites(history)
    } else {
        find_concurrent_writes(&history.writes)
    })
}

/// Returns the lost updates of a simulated run: one for each event that reports overwritten work.
fn find_recorded_overwrites(history: &History<'_>) -> Vec<Occurrence> {
    let mut last_completions: BTreeMap<_, HistoryEvent> = BTreeMap::new();
    let mut lost = Vec::new();
    for event in &history.events {
        match event.kind {
            TaskEventKind::Completed { .. } => {
                last_completions.insert(event.task, *event);
            }
            TaskEventKind::Overwritten { .. } => {
                lost.push(describe_overwrite(history, event, last_completions.get(&event.task)));
            }
            _ => {}
        }
    }

    lost
}

/// Describes a lost update of a simulated run. `completion` is the event that completed the overwritten task.
fn describe_overwrite(
    history: &History<'_>,
    overwrite: &HistoryEvent,
    completion: Option<&HistoryEvent>,
) -> Occurrence {
    let mut evidence = vec![history.start(overwrite.position)];
    let mut file = None;
    if let Some(completion) = completion {
        file = common_file(history, completion.position, overwrite.position);
        if let Some(file) = file {
            evidence.push(history.write(completion.position, file));
            evidence.push(history.write(overwrite.position, file));
        }
        evidence.extend(completion.entry());
    }
    evidence.extend(overwrite.entry());

    Occurrence {
        agent: Some(overwrite.agent),
        other: completion.map(|completion| completion.agent),
        task: overwrite.task,
        file,
        entries: in_order(evidence),
        ..Occurrence::new("{agent} writes {file} without the work of {other} on {task}")
    }
}

/// Returns a file that the steps at both positions wrote.
fn common_file(history: &History<'_>, first: usize, second: usize) -> Option<ArtifactId> {
    let [first, second] = [first, second].map(|position| &history.steps[position].step.writes);
    first.iter().find(|file| second.iter().any(|other| other.path == file.path)).map(artifact)
}

/// One write of a file.
struct FileVersion<'t> {
    written_at: Place,
    /// Position of the writing step.
    position: usize,
    author: AgentId,
    file: &'t FileUse,
}

/// Returns the writes to files that another agent had changed since the writer last read or wrote them, or else since
/// the writer started. A write of the same content loses nothing, and is left out.
fn find_unseen_overwrites(history: &History<'_>) -> Vec<Occurrence> {
    let mut last_accesses: BTreeMap<(AgentId, ArtifactId), Place> = BTreeMap::new();
    let mut first_starts: BTreeMap<AgentId, Place> = BTreeMap::new();
    let mut versions_by_file: BTreeMap<ArtifactId, Vec<FileVersion<'_>>> = BTreeMap::new();
    let mut lost = Vec::new();

    for (position, committed) in history.steps.iter().enumerate() {
        let step = committed.step;
        let place = (committed.at, position);
        // An agent that has never read or written a file is assumed to know the file as it was when the agent started.
        let first_start = *first_starts.entry(step.agent).or_insert(after_commits_at(step.start));

        for file in &step.more().reads {
            let read_at = place_of_read(step, place);
            last_accesses.insert((step.agent, artifact(file)), read_at);
        }

        for file in step.writes.iter().filter(|file| did_not_fail(file)) {
            let id = artifact(file);
            let previous_access = last_accesses.insert((step.agent, id), place);
            let last_seen = previous_access.unwrap_or(first_start);

            let versions = versions_by_file.entry(id).or_default();
            if let Some(unseen) = find_unseen_version(versions, step.agent, file, last_seen) {
                let entries = vec![history.write(unseen.position, id), history.write(position, id)];
                lost.push(describe_unseen_overwrite(step.agent, unseen, entries));
            }
            versions.push(FileVersion { written_at: place, position, author: step.agent, file });
        }
    }
    lost
}

/// Returns the latest version that an agent other than `writer` wrote after `last_seen`, and whose content differs from
/// the content of `written`.
fn find_unseen_version<'v, 't>(
    versions: &'v [FileVersion<'t>],
    writer: AgentId,
    written: &FileUse,
    last_seen: Place,
) -> Option<&'v FileVersion<'t>> {
    versions.iter().rfind(|version| {
        version.written_at > last_seen && version.author != writer && !has_equal_content(version.file, written)
    })
}

fn describe_unseen_overwrite(writer: AgentId, unseen: &FileVersion<'_>, entries: Vec<Entry>) -> Occurrence {
    Occurrence {
        agent: Some(writer),
        other: Some(unseen.author),
        file: Some(artifact(unseen.file)),
        is_possible: true,
        entries,
        ..Occurrence::new("{agent} writes {file} without having read the version of {other}")
    }
}

/// Returns true if both uses of a file record the same checksum.
fn has_equal_content(a: &FileUse, b: &FileUse) -> bool {
    a.extra.get("sha").is_some_and(|sha| Some(sha) == b.extra.get("sha"))
}

/// Returns the concurrent writes, counted as the metric `concurrent_writes` counts them. A run with rounds has at most
/// one per round and file. Otherwise there is one for each write that another agent made during the writer's step.
fn find_concurrent_writes(writes: &[Write]) -> Vec<Occurrence> {
    let mut last_writes: BTreeMap<ArtifactId, Write> = BTreeMap::new();
    let mut last_conflict_rounds: BTreeMap<ArtifactId, u32> = BTreeMap::new();
    let mut found = Vec::new();

    for (index, write) in writes.iter().enumerate() {
        if write.round == NO_ROUND {
            found.extend(find_writes_during_step(&writes[..index], *write));
            continue;
        }

        let Some(previous) = last_writes.insert(write.artifact, *write) else { continue };
        let is_conflict = previous.round == write.round && previous.agent != write.agent;
        let is_already_counted = last_conflict_rounds.get(&write.artifact) == Some(&write.round);
        if is_conflict && !is_already_counted {
            found.push(concurrent_pair(previous, *write));
            last_conflict_rounds.insert(write.artifact, write.round);
        }
    }
    found
}

/// Returns an occurrence for each of the `earlier` writes that another agent made to the same file after the step of
/// `write` had begun.
fn find_writes_during_step(earlier: &[Write], write: Write) -> Vec<Occurrence> {
    let during_step = earlier.iter().rev().take_while(|other| other.at > write.start);
    let by_others = during_step.filter(|other| other.artifact == write.artifact && other.agent != write.agent);
    by_others.map(|other| concurrent_pair(*other, write)).collect()
}

fn concurrent_pair(first: Write, second: Write) -> Occurrence {
    Occurrence {
        agent: Some(second.agent),
        other: Some(first.agent),
        file: Some(second.artifact),
        is_possible: true,
        entries: vec![Entry::Write(first), Entry::Write(second)],
        ..Occurrence::new("{agent} writes {file}, which {other} has written since {agent} began")
    }
}

/// Returns the rewrites of files of other agents, as the metric `rewrites_cross_agent` counts them.
pub(super) fn rewrites(writes: &[Write]) -> Vec<Occurrence> {
    let mut last_writes: BTreeMap<ArtifactId, Write> = BTreeMap::new();
    let mut first_rounds: BTreeMap<ArtifactId, u32> = BTreeMap::new();
    let mut found = Vec::new();
    for write in writes {
        let first_round = *first_rounds.entry(write.artifact).or_insert(write.round);
        let Some(previous) = last_writes.insert(write.artifact, *write) else { continue };
        let is_after_first_round = write.round == NO_ROUND || write.round > first_round;
        if previous.agent != write.agent && is_after_first_round {
            found.push(Occurrence {
                agent: Some(write.agent),
                other: Some(previous.agent),
                file: Some(write.artifact),
                is_possible: true,
                entries: vec![Entry::Write(previous), Entry::Write(*write)],
                ..Occurrence::new("{agent} writes {file} again after {other}")
            });
        }
    }
    found
}

/// Finds accepted work that was based on a file which others had changed meanwhile.
pub(super) fn accepted_stale_reads(history: &History<'_>) -> Judged {
    find_stale_reads(history, ReadAnomaly::PlainStaleRead)
}

/// Finds pairs of accepted attempts in which each read a file that the other one changed, without seeing the change.
pub(super) fn write_skews(history: &History<'_>) -> Judged {
    find_stale_reads(history, ReadAnomaly::WriteSkew)
}

/// Finds the stale reads of the `wanted` kind.
fn find_stale_reads(history: &History<'_>, wanted: ReadAnomaly) -> Judged {
    if history.is_alone() {
        return Judged::Lacks(TWO_AGENTS);
    }
    if !history.has_reads() {
        return Judged::Lacks(FILES_READ);
    }

    let transactions = transactions(history);
    let found = select_stale_reads(stale_reads(&transactions), wanted);
    Judged::Known(found.iter().map(|read| describe_stale_read(history, &transactions, read)).collect())
}

/// Describes a stale read or a write skew, with the starts, writes and completions of both attempts as evidence.
fn describe_stale_read(history: &History<'_>, transactions: &[Transaction], read: &StaleRead) -> Occurrence {
    let reader = &transactions[read.reader];
    let writer = &transactions[read.writer];
    let story = if read.skew_file.is_some() {
        "{agent} and {other} each change a file that the other one has read: {file} is one of them"
    } else {
        "{agent} goes by a version of {file} that {other} has replaced meanwhile"
    };

    let mut evidence = vec![history.start(writer.first_position), history.start(reader.first_position)];
    evidence.extend(first_write_entry(history, writer, read.file));
    if let Some(skew_file) = read.skew_file {
        evidence.extend(first_write_entry(history, reader, skew_file));
    }
    evidence.extend(completion_entry(writer));
    evidence.extend(completion_entry(reader));

    Occurrence {
        agent: Some(reader.agent),
        other: Some(writer.agent),
        task: reader.task,
        file: Some(read.file),
        is_possible: !history.is_simulated,
        entries: in_order(evidence),
        ..Occurrence::new(story)
    }
}

/// Returns the entry for a transaction's first write of `file`.
fn first_write_entry(history: &History<'_>, transaction: &Transaction, file: ArtifactId) -> Option<Entry> {
    let (_, place) = transaction.writes.iter().find(|(written, _)| *written == file)?;
    let (_, position) = *place;
    Some(history.write(position, file))
}

/// Returns the entry for the completion of a transaction's task, or `None` if the task is unknown.
fn completion_entry(transaction: &Transaction) -> Option<Entry> {
    let task = transaction.task?;
    let (at, _) = transaction.commit;
    let kind = TaskEventKind::Completed { right: true };
    Some(Entry::Task(TaskEvent { task, agent: transaction.agent, at, kind }))
}
