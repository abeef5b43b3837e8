//! Tracks the contents of artifacts, to find updates that one agent's write makes another agent lose.
//!
//! The contents of an artifact are the set of tasks whose update it holds, stored as one bit for each task that writes
//! it. A write stores what its attempt read plus its own update, so a lost update is a set difference:
//!
//! ```text
//! new = read + own        lost = old - new        restored = new - old - own
//! ```
//!
//! For example, tasks A and B both read an empty file. A stores {A}, and then B stores {B}, which loses A's update.
//! The bits of all artifacts are kept in one list of 64-bit words.
//!
//! A partial update is what a crashed attempt leaves behind in an artifact. It has a bit of its own, so it changes the
//! artifact without counting as the task's update.

use std::ops::Range;
use std::sync::Arc;

use crate::engine::{IdVec, Purpose, Samplers, Time};
use crate::record::{IncidentKind, TaskEventKind};
use crate::simulation::api::{Attempt, AttemptId, AttemptState, Context, Model, Outcome, World, draw};
use crate::team::{AgentId, Consistency, Status};
use crate::workload::{ArtifactId, TaskId};

const WORD_BITS: usize = 64;

/// Returns the mask of a bit within its word. Bits are numbered across consecutive words.
#[inline]
fn mask_of(bit: usize) -> u64 {
    1 << (bit % WORD_BITS)
}

/// One task's use of an artifact.
#[derive(Clone, Debug)]
struct Access {
    artifact: ArtifactId,
    /// The range of the artifact's words in `Contents::words`.
    words: Range<usize>,
    /// The number of the task's bit within those words, or `None` if the task only reads the artifact.
    bit: Option<usize>,
}

impl Access {
    /// Returns true if the task writes the artifact, and `words` do not hold its update.
    #[inline]
    fn is_missing_from(&self, words: &[u64]) -> bool {
        self.bit.is_some_and(|bit| words[self.words.start + bit / WORD_BITS] & mask_of(bit) == 0)
    }
}

/// The current contents of all artifacts, and the contents that each attempt has read.
#[derive(Clone, Debug)]
pub(crate) struct Contents {
    /// By artifact: the tasks that write it, in ascending order. A task's position here is the number of its bit.
    writers: Arc<[Vec<TaskId>]>,
    /// By task: the artifacts that it writes, then those that it reads.
    accesses: Arc<[Vec<Access>]>,
    /// For each artifact, one bit for each writer. If a crash can leave a partial update, a second bit for each writer
    /// follows.
    words: Vec<u64>,
    snapshots: IdVec<AttemptId, ContentSnapshot>,
    /// How often each task has been overwritten.
    losses: IdVec<TaskId, u32>,
    /// The tasks whose updates the current write has removed from an artifact.
    lost: Vec<TaskId>,
    /// The tasks whose updates the current write has put back.
    restored: Vec<TaskId>,
}

/// What an attempt has read: the words of every access of its tasks.
#[derive(Clone, Debug, Default)]
struct ContentSnapshot {
    words: Vec<u64>,
    /// For each task of the attempt, the index of its first word.
    offsets: Vec<usize>,
    /// The updates that the attempt's commit has made so far. Each is an index into `Contents::words`, and the mask of
    /// the update's bit in that word.
    own: Vec<(usize, u64)>,
}

impl ContentSnapshot {
    /// Adds the update with the number `bit` to this snapshot's copy of an artifact, which starts at `offset`, and to
    /// the `current_words` of all artifacts. Also adds the earlier updates of the same commit, so that the tasks of one
    /// batch do not overwrite each other.
    #[inline]
    fn add_update(&mut self, current_words: &mut [u64], access: &Access, offset: usize, bit: usize) {
        self.own.push((access.words.start + bit / WORD_BITS, mask_of(bit)));
        for &(word_index, mask) in &self.own {
            if access.words.contains(&word_index) {
                current_words[word_index] |= mask;
                self.words[offset + word_index - access.words.start] |= mask;
            }
        }
    }
}

/// A current word of an artifact, and the same word as a checkpoint has saved it.
struct WordVersions {
    current: u64,
    saved: u64,
}

/// Returns true if an update can be lost, or if the policy has to validate a read.
fn needs_tracking(model: &Model<'_>, bits_per_writer: usize) -> bool {
    let policy = model.scenario().consistency;
    let can_lose_update = count_updates(model, bits_per_writer).iter().any(|&updates| updates > 1);
    let validates_reads = policy.validates() && model.graph().tasks().iter().any(|task| !task.reads.is_empty());
    !policy.merges() && (can_lose_update || validates_reads)
}

/// Returns the number of updates that each artifact can get. A partial update counts as an update of its own.
fn count_updates(model: &Model<'_>, bits_per_writer: usize) -> Vec<usize> {
    let graph = model.graph();
    let mut updates = vec![0; graph.artifacts().len()];
    for artifact in graph.tasks().iter().flat_map(|task| &task.writes) {
        updates[artifact.index()] += bits_per_writer;
    }
    updates
}

/// Returns the number of updates and reads of each artifact.
fn count_uses(model: &Model<'_>, bits_per_writer: usize) -> Vec<usize> {
    let mut uses = count_updates(model, bits_per_writer);
    for artifact in model.graph().tasks().iter().flat_map(|task| &task.reads) {
        uses[artifact.index()] += 1;
    }
    uses
}

/// Lays out the artifacts in one list of words. The words of artifact `i` are `starts[i]..starts[i + 1]`.
fn word_starts(writers: &[Vec<TaskId>], bits_per_writer: usize) -> Vec<usize> {
    let mut starts = vec![0];
    for (index, tasks) in writers.iter().enumerate() {
        starts.push(starts[index] + (tasks.len() * bits_per_writer).div_ceil(WORD_BITS));
    }
    starts
}

/// Lists the writes of a task that have to be tracked, and then its reads. The three slices are indexed by artifact.
fn list_accesses(
    model: &Model<'_>,
    task: TaskId,
    writers: &[Vec<TaskId>],
    uses: &[usize],
    starts: &[usize],
) -> Vec<Access> {
    let words_of = |artifact: ArtifactId| starts[artifact.index()]..starts[artifact.index() + 1];
    let validates = model.scenario().consistency.validates();

    let mut accesses = Vec::new();
    for &artifact in &model.graph()[task].writes {
        // An artifact with one use can lose nothing. Validation still needs it, to notice that another attempt has
        // done the same task.
        if uses[artifact.index()] > 1 || validates {
            let bit = writers[artifact.index()].binary_search(&task).ok();
            accesses.push(Access { artifact, words: words_of(artifact), bit });
        }
    }
    for &artifact in &model.graph()[task].reads {
        accesses.push(Access { artifact, words: words_of(artifact), bit: None });
    }
    accesses
}

impl Contents {
    /// Returns `None` if the policy merges writes, or if no update can be lost and no read needs validation.
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        // If a crash can leave a partial update, each writer has a second bit for that update.
        let bits_per_writer = if model.has_fault(|faults| faults.half_crash) { 2 } else { 1 };
        if !needs_tracking(model, bits_per_writer) {
            return None;
        }

        let task_count = model.graph().len();
        let writers = model.writers();
        let uses = count_uses(model, bits_per_writer);
        let starts = word_starts(&writers, bits_per_writer);
        Some(Contents {
            accesses: TaskId::all(task_count)
                .map(|task| list_accesses(model, task, &writers, &uses, &starts))
                .collect(),
            words: vec![0; starts[writers.len()]],
            writers: writers.into(),
            snapshots: IdVec::default(),
            losses: IdVec::new(task_count),
            lost: Vec::new(),
            restored: Vec::new(),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.words.fill(0);
        self.losses.fill(0);
    }

    /// Takes the snapshot of an attempt: the current contents of all artifacts that its tasks use.
    #[inline(always)]
    pub(crate) fn read(&mut self, cx: &Context<'_>, id: AttemptId) {
        let snapshot = self.snapshots.entry(id);
        snapshot.words.clear();
        snapshot.offsets.clear();
        snapshot.own.clear();

        for planned in &cx.world.attempts[id].tasks {
            snapshot.offsets.push(snapshot.words.len());
            for access in &self.accesses[planned.task.index()] {
                match &self.words[access.words.clone()] {
                    // Most artifacts fit into one word, which is cheaper to push than to copy as a slice.
                    &[word] => snapshot.words.push(word),
                    words => snapshot.words.extend_from_slice(words),
                }
            }
        }
    }

    /// Adds the update of a `task` that the attempt `accepted` has completed to the snapshots of the other attempts of
    /// the same agent or person, because they build on their own work.
    #[inline]
    pub(crate) fn show_to_author(&mut self, world: &World, accepted: AttemptId, task: TaskId) {
        // An author has several attempts only if it has moved on from one of them.
        let Attempt { agent: author, state, .. } = world.attempts[accepted];
        if state == AttemptState::Running && world.totals.detached == 0 {
            return;
        }

        let written = &self.accesses[task.index()];
        for (id, attempt) in world.attempts.iter() {
            let is_own_work = attempt.work().is_some_and(|other| {
                let is_before_resuming = false;
                other != task && !world.can_conflict((other, attempt.agent), (task, author), is_before_resuming)
            });
            if id == accepted || !is_own_work {
                continue;
            }

            let mut offset = 0;
            for access in attempt.tasks.iter().flat_map(|planned| &self.accesses[planned.task.index()]) {
                let write = written.iter().find(|write| write.artifact == access.artifact);
                if let Some(bit) = write.and_then(|write| write.bit) {
                    self.snapshots[id].words[offset + bit / WORD_BITS] |= mask_of(bit);
                }
                offset += access.words.len();
            }
        }
    }

    /// Returns what an attempt has read for its first task.
    pub(crate) fn read_for_first(&self, id: AttemptId) -> &[u64] {
        let ContentSnapshot { words, offsets, .. } = &self.snapshots[id];
        let second_task_start = offsets.get(1).copied().unwrap_or(words.len());
        &words[..second_task_start]
    }

    /// Replaces what an attempt has read for its first task by the words that a checkpoint has `saved`.
    pub(crate) fn resume(&mut self, cx: &Context<'_>, id: AttemptId, saved: &[u64]) {
        // The words are moved out for the loop, because `pair_with_saved` borrows all of `self`.
        let mut words = std::mem::take(&mut self.snapshots[id].words);
        for (word, versions) in words.iter_mut().zip(self.pair_with_saved(cx.world.attempts[id].task, saved)) {
            *word = versions.saved;
        }
        self.snapshots[id].words = words;
    }

    /// Returns true if an artifact of a task has changed since a checkpoint `saved` it.
    pub(crate) fn has_changed(&self, task: TaskId, saved: &[u64]) -> bool {
        self.pair_with_saved(task, saved).any(|versions| versions.current != versions.saved)
    }

    /// Yields each current word of a task's artifacts, together with the matching word that a checkpoint has `saved`.
    /// The task's own partial updates are added to the saved word, so that they do not count as changes.
    fn pair_with_saved<'a>(&'a self, task: TaskId, saved: &'a [u64]) -> impl Iterator<Item = WordVersions> + 'a {
        let accesses = self.accesses[task.index()].iter();
        let positions = accesses.flat_map(|access| access.words.clone().map(move |word_index| (access, word_index)));
        positions.zip(saved).map(|((access, word_index), &saved_word)| {
            let current = self.words[word_index];
            let own_partial_update = current & self.partial_update_mask(access, word_index);
            WordVersions { current, saved: saved_word | own_partial_update }
        })
    }

    /// Returns the mask of the accessing task's partial update in the word at `word_index`. The mask is zero if the
    /// task only reads the artifact, or if the bit lies in another word.
    #[inline]
    fn partial_update_mask(&self, access: &Access, word_index: usize) -> u64 {
        let Some(update_bit) = access.bit else { return 0 };
        let partial_bit = update_bit + self.writers[access.artifact.index()].len();
        if access.words.start + partial_bit / WORD_BITS == word_index { mask_of(partial_bit) } else { 0 }
    }

    /// Returns true if the attempt works on its planned task at `index`, and an artifact of that task has changed since
    /// the attempt read it.
    pub(crate) fn is_stale(&self, world: &World, id: AttemptId, index: usize) -> bool {
        let snapshot = &self.snapshots[id];
        let planned = world.attempts[id].tasks[index];
        // The snapshot holds the words in the order in which these loops visit them.
        let mut read_words = snapshot.words[snapshot.offsets[index]..].iter();
        for access in &self.accesses[planned.task.index()] {
            for word_index in access.words.clone() {
                let read_word = read_words.next();
                if read_word != Some(&self.words[word_index]) {
                    // A task that the attempt only claims cannot be stale.
                    return planned.intent.acts();
                }
            }
        }
        false
    }

    /// Returns true if optimistic validation rejects a planned task (Kung and Robinson 1981).
    #[inline]
    pub(crate) fn rejects(&self, cx: &Context<'_>, id: AttemptId, index: usize) -> bool {
        cx.model.scenario().consistency.validates() && self.is_stale(cx.world, id, index)
    }

    /// Under the `advisory` policy, lets the agent repair stale work (`CoAgent`, arXiv 2606.15376). The repair takes a
    /// share of the call's time and tokens. Returns when it ends, or `None` if there is no repair. Nobody repairs a
    /// detached reply.
    #[inline(always)]
    pub(crate) fn repair(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let Consistency::Advisory { repair: share } = cx.model.scenario().consistency else { return None };
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        let can_repair = attempt.state == AttemptState::Running && attempt.fate == Outcome::Replied;
        if !can_repair || !self.has_stale_open_task(cx.world, id) {
            return None;
        }

        cx.emit_incident(IncidentKind::Repaired, attempt.agent, Some(attempt.task));
        self.read(cx, id);
        let attempt = &mut cx.world.attempts[id];
        attempt.read = now;
        let call_us = (attempt.bill.latency - attempt.bill.repaired).as_us() as f64;
        Some(now + attempt.repair(call_us * share))
    }

    /// Returns true if a task of the attempt is stale, although nobody has changed that task on the board.
    #[inline]
    fn has_stale_open_task(&self, world: &World, id: AttemptId) -> bool {
        world.attempts[id].tasks.iter().enumerate().any(|(index, planned)| {
            let is_open = world.team.board.version(planned.task) == planned.seen;
            is_open && self.is_stale(world, id, index)
        })
    }

    /// Writes the update of a planned task to all the task's artifacts, and reports the updates that are lost or
    /// restored by this. If `partial` names an artifact, writes only a partial update to that artifact.
    pub(crate) fn write(&mut self, cx: &mut Context<'_>, id: AttemptId, index: usize, partial: Option<ArtifactId>) {
        let agent = cx.world.attempts[id].agent;
        let task = cx.world.attempts[id].tasks[index].task;
        self.store_snapshot(id, index, task, partial);

        while let Some(lost) = self.lost.pop() {
            self.lose(cx, lost, agent);
        }
        while let Some(restored) = self.restored.pop() {
            restore(cx, restored, agent);
        }
    }

    /// Replaces each artifact that `task` writes by what the attempt has read plus the task's update. Fills `self.lost`
    /// and `self.restored`. `index` is the position of `task` in the attempt, and `partial` is as in `write`.
    #[inline]
    fn store_snapshot(&mut self, id: AttemptId, index: usize, task: TaskId, partial: Option<ArtifactId>) {
        let snapshot = &mut self.snapshots[id];
        let mut next_offset = snapshot.offsets[index];
        for access in &self.accesses[task.index()] {
            // The writes come first, so the first read ends the loop.
            let Some(update_bit) = access.bit else { break };
            let offset = next_offset;
            next_offset += access.words.len();

            let writers = &self.writers[access.artifact.index()];
            let bit = match partial {
                None => update_bit,
                Some(artifact) if artifact == access.artifact => update_bit + writers.len(),
                Some(_) => continue,
            };
            snapshot.add_update(&mut self.words, access, offset, bit);

            for (nth, word_index) in access.words.clone().enumerate() {
                let new = snapshot.words[offset + nth];
                let old = std::mem::replace(&mut self.words[word_index], new);
                self.lost.extend(writers_in_word(writers, nth, old & !new));
                self.restored.extend(writers_in_word(writers, nth, new & !old));
            }
        }
    }

    /// Notes that one more artifact lacks the update of a task, because `agent` has overwritten it.
    fn lose(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
        // Missing updates are counted only for tasks that are done.
        if cx.world.team.board.status(task) != Status::Done {
            return;
        }
        cx.world.tasks[task].missing += 1;

        // Only the first artifact that loses the update is reported.
        if cx.world.tasks[task].missing == 1 {
            self.report_loss(cx, task, agent);
        }
    }

    /// Reports that a task has been overwritten, and draws whether the loss is noticed. A noticed loss is a defect, for
    /// which the audit later reopens the task.
    #[inline]
    fn report_loss(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
        const NO_SALT: u64 = 0;
        let draws = cx.task_draws(Purpose::Fault, task, NO_SALT, self.losses[task]);
        let noticed = cx.faults_of(agent).detection.sample_at(draws, draw::LOSS);
        self.losses[task] += 1;
        cx.world.tasks[task].is_loss_noticed = noticed;
        cx.emit(task, agent, TaskEventKind::Overwritten { right: cx.world.tasks[task].is_right, noticed });
        if noticed {
            cx.world.totals.defects += 1;
            cx.emit_failed_test(agent);
        }
    }

    /// Counts the artifacts that lack the update of a task that is done.
    pub(crate) fn lacking(&self, task: TaskId) -> u32 {
        self.accesses[task.index()].iter().filter(|access| access.is_missing_from(&self.words)).count() as u32
    }

    /// Returns the current contents of all artifacts.
    pub(crate) fn words(&self) -> &[u64] {
        &self.words
    }

    /// Returns the contents that an attempt has read for all its tasks.
    pub(crate) fn read_by(&self, id: AttemptId) -> &[u64] {
        &self.snapshots[id].words
    }
}

/// Yields the `writers` of an artifact whose bits are set in `bits`, which stands for the artifact's `nth` word. The
/// bits beyond the list of writers are partial updates, and are skipped.
#[inline]
fn writers_in_word(writers: &[TaskId], nth: usize, bits: u64) -> impl Iterator<Item = TaskId> {
    set_bits(bits).filter_map(move |position| writers.get(nth * WORD_BITS + position).copied())
}

/// Yields the positions of the bits that are set in `word`, lowest first.
#[inline]
fn set_bits(mut word: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        if word == 0 {
            return None;
        }
        let position = word.trailing_zeros() as usize;
        // Clear the lowest set bit.
        word &= word - 1;
        Some(position)
    })
}

/// Notes that one more artifact holds the update of a task again. Once all of them do, the task counts as restored.
fn restore(cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
    let state = &mut cx.world.tasks[task];
    let was_last_missing = state.missing == 1;
    state.missing = state.missing.saturating_sub(1);
    if !was_last_missing {
        return;
    }

    if state.is_loss_noticed {
        state.is_loss_noticed = false;
        cx.world.totals.defects -= 1;
    }
    let right = state.is_right;
    cx.emit(task, agent, TaskEventKind::Restored { right });
}
