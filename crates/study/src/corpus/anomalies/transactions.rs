//! Transactions: the reads and writes of an agent up to a commit. A read is stale if another agent wrote the file
//! between the read and the commit.
//!
//! In a simulated run, each accepted attempt at a task is a transaction. An attempt reads its files, including those
//! that it writes, at the start of its step. It reads them again for a repair, a rebase or a write under a lock. In a
//! recorded session an agent reads and writes in many small steps, so a transaction ends with a completed task or with
//! the agent's last write.
//!
//! A step's position is its index in the order of commits. A `Place` is a time with a position that breaks ties.

use std::collections::{BTreeMap, BTreeSet};

use crate::corpus::anomalies::history::{History, Place};
use crate::engine::Time;
use crate::record::TaskEventKind;
use crate::team::AgentId;
use crate::trace::{FileUse, TraceStep};
use crate::workload::{ArtifactId, TaskId};

/// Accepted work of an agent.
pub(super) struct Transaction {
    pub(super) agent: AgentId,
    /// Completed task, if known.
    pub(super) task: Option<TaskId>,
    /// Position of the first step.
    pub(super) first_position: usize,
    /// Place of the commit.
    pub(super) commit: Place,
    /// For each file that the transaction read, the place of its last read.
    pub(super) last_reads: BTreeMap<ArtifactId, Place>,
    /// Writes, in order.
    pub(super) writes: Vec<(ArtifactId, Place)>,
}

/// A read of a file that another agent changed before the reader's work was accepted.
pub(super) struct StaleRead {
    /// Index of the transaction that read the file.
    pub(super) reader: usize,
    /// Index of the transaction that wrote it.
    pub(super) writer: usize,
    pub(super) file: ArtifactId,
    /// In a write skew, a file that the writer had read and the reader wrote, so that neither saw the work of the
    /// other. `None` for a plain stale read.
    pub(super) skew_file: Option<ArtifactId>,
}

/// The two anomalies that a stale read can be.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReadAnomaly {
    /// Only one of the two transactions missed a write of the other.
    PlainStaleRead,
    /// Each transaction missed a write of the other.
    WriteSkew,
}

impl Transaction {
    fn new(agent: AgentId, first_position: usize) -> Transaction {
        let commit = Place::default();
        Transaction { agent, task: None, first_position, commit, last_reads: BTreeMap::new(), writes: Vec::new() }
    }

    fn has_written(&self, file: ArtifactId) -> bool {
        self.writes.iter().any(|(written, _)| *written == file)
    }
}

/// The completion of a task by an agent.
struct Completion {
    agent: AgentId,
    task: Option<TaskId>,
}

/// Completions by the position of their step.
type Completions = BTreeMap<usize, Vec<Completion>>;
/// Returns the transactions of a run, in order of their commits.
pub(super) fn transactions(history: &History<'_>) -> Vec<Transaction> {
    let mut completed: Completions = BTreeMap::new();
    for event in history.events.iter().filter(|event| matches!(event.kind, TaskEventKind::Completed { .. })) {
        completed.entry(event.position).or_default().push(Completion { agent: event.agent, task: event.task });
    }
    if history.is_simulated {
        simulated_transactions(history, &completed)
    } else {
        recorded_transactions(history, &completed)
    }
}

/// Returns the accepted attempts of a simulated run.
fn simulated_transactions(history: &History<'_>, completed: &Completions) -> Vec<Transaction> {
    let mut transactions = Vec::new();
    for (&position, completions) in completed {
        let committed = &history.steps[position];
        // A step is an accepted attempt only if its own agent completed a task.
        let Some(completion) = completions.iter().find(|completion| completion.agent == committed.step.agent) else {
            continue;
        };
        let mut accepted = Transaction::new(completion.agent, position);
        accepted.task = completion.task;
        accepted.commit = (committed.at, position);

        let read_time = committed.step.read_again().unwrap_or(committed.step.start);
        let used_files = committed.step.more().reads.iter().chain(&committed.step.writes);
        for file in used_files.filter(|file| file.is_accepted()) {
            accepted.last_reads.insert(artifact(file), after_commits_at(read_time));
        }
        let writes = committed.step.writes.iter().filter(|file| file.is_accepted());
        accepted.writes.extend(writes.map(|file| (artifact(file), accepted.commit)));
        transactions.push(accepted);
    }
    transactions
}

/// Returns the transactions of recorded agents.
fn recorded_transactions(history: &History<'_>, completed: &Completions) -> Vec<Transaction> {
    let mut open: BTreeMap<AgentId, Transaction> = BTreeMap::new();
    let mut transactions = Vec::new();
    for (position, committed) in history.steps.iter().enumerate() {
        let step = committed.step;
        let place = (committed.at, position);
        let current = open.entry(step.agent).or_insert_with(|| Transaction::new(step.agent, position));

        for file in &step.more().reads {
            current.last_reads.insert(artifact(file), place_of_read(step, place));
        }
        for file in step.writes.iter().filter(|file| did_not_fail(file)) {
            current.writes.push((artifact(file), place));
            current.commit = place;
        }

        for completion in completed.get(&position).into_iter().flatten() {
            if let Some(mut done) = open.remove(&completion.agent) {
                done.task = completion.task;
                done.commit = place;
                transactions.push(done);
            }
        }
    }

    // An agent's writes after its last completed task form a transaction too.
    transactions.extend(open.into_values().filter(|rest| !rest.writes.is_empty()));
    transactions.sort_by_key(|done| done.commit);
    transactions
}

/// Returns the place at which a recorded step is taken to have read its files. A step that only reads does so at its
/// `commit`. A step that also writes reads at its start, before its writes.
pub(super) fn place_of_read(step: &TraceStep, commit: Place) -> Place {
    if step.writes.is_empty() { commit } else { after_commits_at(step.start) }
}

/// Returns true unless the recording says that this use of a file failed.
pub(super) fn did_not_fail(file: &FileUse) -> bool {
    file.ok != Some(false)
}

/// Returns the place that follows every commit at `time`.
pub(super) fn after_commits_at(time: Time) -> Place {
    (time, usize::MAX)
}

/// Returns the id by which entries refer to the file.
pub(super) fn artifact(file: &FileUse) -> ArtifactId {
    ArtifactId::at(file.path.index())
}

/// Returns the stale reads of accepted work: at most one for each transaction and each file that it only read.
pub(super) fn stale_reads(transactions: &[Transaction]) -> Vec<StaleRead> {
    let writes_by_file = writes_by_file(transactions);

    let mut stale = Vec::new();
    for (reader_index, reader) in transactions.iter().enumerate() {
        for (&file, &read_at) in reader.last_reads.iter().filter(|(file, _)| !reader.has_written(**file)) {
            let Some(writes) = writes_by_file.get(&file) else { continue };
            // The reader missed the writes of other agents between its read and its commit. The first one is reported.
            let first_after_read = writes.partition_point(|write| write.place <= read_at);
            let mut before_commit = writes[first_after_read..].iter().take_while(|write| write.place < reader.commit);
            let missed_write = before_commit.find(|write| transactions[write.transaction].agent != reader.agent);

            if let Some(write) = missed_write {
                let skew_file = find_skew_file(reader, &transactions[write.transaction]);
                stale.push(StaleRead { reader: reader_index, writer: write.transaction, file, skew_file });
            }
        }
    }
    stale
}

/// A write of a file by a transaction. Writes are ordered by their place.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TransactionWrite {
    place: Place,
    /// Index of the writing transaction.
    transaction: usize,
}

/// Returns the writes of each file, earliest first.
fn writes_by_file(transactions: &[Transaction]) -> BTreeMap<ArtifactId, Vec<TransactionWrite>> {
    let mut by_file: BTreeMap<ArtifactId, Vec<TransactionWrite>> = BTreeMap::new();
    for (index, writer) in transactions.iter().enumerate() {
        for &(file, place) in &writer.writes {
            by_file.entry(file).or_default().push(TransactionWrite { place, transaction: index });
        }
    }
    for writes in by_file.values_mut() {
        writes.sort_unstable();
    }
    by_file
}

/// Returns a file that `writer` only read, and that `reader` changed after that read. Such a file turns the stale read
/// of `reader` into a write skew.
fn find_skew_file(reader: &Transaction, writer: &Transaction) -> Option<ArtifactId> {
    for (&file, &read_at) in &writer.last_reads {
        if writer.has_written(file) {
            continue;
        }
        if reader.writes.iter().any(|&(written, written_at)| written == file && written_at > read_at) {
            return Some(file);
        }
    }
    None
}

/// Keeps the stale reads of the `wanted` kind. Only one write skew is kept for each ordered pair of a reader and a
/// writer.
pub(super) fn select_stale_reads(stale: Vec<StaleRead>, wanted: ReadAnomaly) -> Vec<StaleRead> {
    if wanted == ReadAnomaly::PlainStaleRead {
        return stale.into_iter().filter(|read| read.skew_file.is_none()).collect();
    }

    let mut seen_pairs = BTreeSet::new();
    let mut skews = Vec::new();
    for read in stale.into_iter().filter(|read| read.skew_file.is_some()) {
        let is_new_pair = seen_pairs.insert((read.reader, read.writer));
        if is_new_pair {
            skews.push(read);
        }
    }
    skews
}
