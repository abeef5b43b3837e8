//! The shared board: each task's state, who owns it, and what can be started. It is a state machine without a clock.
//!
//! ```text
//! assign:    pending             -> assigned
//! claim:     pending or assigned -> claimed
//! complete:  claimed             -> done
//! release:   claimed             -> assigned if the task has an owner, otherwise pending
//! orphan:    claimed             -> orphaned (forgotten by its agent)
//! reclaim:   orphaned            -> assigned or pending
//! reopen:    done                -> assigned or pending
//! ```
//!
//! A task waits for its open dependencies, and for its publication if it is not visible yet. The terms used here:
//!
//! - A task is startable if it waits for nothing, and ready if it is also pending. The pool holds the pending tasks.
//! - A task is barred while its artifacts are locked. Barring moves a task from the sets `ready` and `startable` to
//!   the sets `barred_ready` and `barred_startable`, where agents do not look for work.
//! - To deal is to assign tasks before the start of a run.
//! - A copy is an agent's own, possibly outdated, `Board`. The journal lists the changes that copies have to learn.
//!
//! The version of a task guards against outdated claims: a claim is granted only if the task still has the version that
//! the agent saw. The version rises when a task is completed, reopened, reclaimed or revoked. A rejected attempt
//! changes no version.
//!
//! Sets of tasks are bit sets made of 64-bit words. Some methods update all tasks of one word at once.
//!
//! Invariants:
//!
//! - A task is in the set `ready` if and only if it is pending, waits for nothing and is not barred.
//! - `done` counts the tasks that are done, and `pending` counts the visible tasks that no agent has.
//! - On the true board, a task's version only grows.

#![expect(clippy::inline_always, reason = "these methods run in every step, and have few callers")]

mod copy;
mod found;
mod owners;

pub(crate) use copy::NO_STATE;
pub use copy::TaskCell;

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use crate::engine::idset::{Sparse, Words, ones};
use crate::engine::{BitMatrix, Id, IdSet, InlineVec, Time};
use crate::team::board::owners::Owners;
use crate::team::task_entry::{NOBODY, Opened, TaskEntry};
use crate::team::{AgentId, ExpectedTimes};
use crate::workload::{Task, TaskGraph, TaskId};

pub use crate::team::task_entry::{ClaimOutcome, Status};

/// The state of all tasks of a run.
#[derive(Clone, Debug)]
pub struct Board {
    tasks: InlineVec<TaskId, TaskEntry>,
    /// The entries at the start of a run. [`Board::clear`] restores the board from this and the other `fresh_` fields.
    fresh: InlineVec<TaskId, TaskEntry>,
    /// The dependents of all tasks, concatenated. Each task's entry holds the range of its dependents in this list.
    dependents: Vec<TaskId>,
    /// The tasks that are pending, wait for nothing and are not barred.
    ready: IdSet<TaskId>,
    /// The value of `ready` at the start of a run.
    fresh_ready: IdSet<TaskId>,
    /// The value of `startable` at the start of a run.
    fresh_startable: IdSet<TaskId>,
    /// The tasks that wait for nothing and are not barred, whatever their status.
    startable: IdSet<TaskId>,
    /// For each agent, the tasks that are assigned to it and not done.
    owned: Owners,
    /// The value of `owned` at the start of a run.
    fresh_owned: BitMatrix<AgentId, TaskId>,
    /// The tasks that agents can see.
    visible: IdSet<TaskId>,
    /// The value of `visible` at the start of a run.
    fresh_visible: IdSet<TaskId>,
    /// The tasks that are discovered during the run, and cannot be assigned before that.
    latent: IdSet<TaskId>,
    /// The dependencies that were found during the run, as pairs of a dependency and its dependent.
    found: Vec<(TaskId, TaskId)>,
    /// The tasks that agents may not start for now, because their artifacts are locked.
    barred: IdSet<TaskId>,
    /// The barred tasks that would otherwise be ready.
    barred_ready: IdSet<TaskId>,
    /// The barred tasks that would otherwise be startable.
    barred_startable: IdSet<TaskId>,
    /// Caches that `has_backlog` has returned false, until a task is assigned or becomes startable. It is a `OnceLock`
    /// so that it can be set through a shared reference.
    no_backlog: OnceLock<()>,
    done: u32,
    pending: u32,
    /// The value of `pending` at the start of a run.
    fresh_pending: u32,
    /// True if all tasks fit into one word of a set.
    is_narrow: bool,
    /// Tasks that may have changed since [`Board::take_changes`]; `None` unless copies follow this board.
    journal: Option<Vec<TaskId>>,
    /// Tasks that write an artifact that another task uses; computed on first use.
    shared_writers: Arc<OnceLock<IdSet<TaskId>>>,
}

/// Returns true if agents cannot see a task at the start of a run.
fn is_hidden(task: &Task) -> bool {
    task.release > Time::ZERO || task.discovered_by.is_some()
}

/// Returns the entry of each task at the start of a run, and the concatenated lists of dependents that the entries
/// point into.
fn initial_entries(graph: &TaskGraph, has_dependencies: bool) -> (Vec<TaskEntry>, Vec<TaskId>) {
    let mut entries = Vec::with_capacity(graph.len());
    let mut dependents: Vec<TaskId> = Vec::new();
    for (id, task) in TaskId::all(graph.len()).zip(graph.tasks()) {
        let dependents_start = dependents.len() as u32;
        let mut waits_for = 0;
        if has_dependencies {
            // A dependency that is found during the run does not count until it is found.
            let is_known_at_start = |dependent: &TaskId| !graph[*dependent].found_late.contains(&id);
            dependents.extend(task.dependents.iter().copied().filter(is_known_at_start));
            waits_for = (task.depends_on.len() - task.found_late.len()) as u32;
        }
        if is_hidden(task) {
            // The task also waits for its publication.
            waits_for += 1;
        }

        entries.push(TaskEntry {
            status: Status::Pending,
            version: 0,
            starts: 0,
            waits_for,
            owner: NOBODY,
            rejected: NOBODY,
            dependents: (dependents_start, dependents.len() as u32),
        });
    }
    (entries, dependents)
}

impl Board {
    /// Returns the board at the start of a run. If `dependencies` is false, no task waits for another.
    pub fn new(graph: &TaskGraph, agents: usize, dependencies: bool) -> Board {
        let (entries, dependents) = initial_entries(graph, dependencies);
        let fresh: InlineVec<TaskId, TaskEntry> = entries.into_iter().collect();

        let mut fresh_ready = IdSet::empty(graph.len());
        let mut visible = IdSet::full(graph.len());
        let mut latent = IdSet::empty(graph.len());
        for (id, task) in TaskId::all(graph.len()).zip(graph.tasks()) {
            if is_hidden(task) {
                visible.remove(id);
            }
            if task.discovered_by.is_some() {
                latent.insert(id);
            }
            if fresh[id].waits_for == 0 {
                fresh_ready.insert(id);
            }
        }

        Board {
            tasks: fresh.clone(),
            dependents,
            ready: fresh_ready.clone(),
            startable: fresh_ready.clone(),
            fresh_startable: fresh_ready.clone(),
            fresh,
            fresh_pending: visible.len() as u32,
            fresh_ready,
            owned: Owners::new(agents, graph.len()),
            fresh_owned: BitMatrix::repeat(agents, &IdSet::empty(graph.len())),
            fresh_visible: visible.clone(),
            pending: visible.len() as u32,
            visible,
            latent,
            found: Vec::new(),
            barred: IdSet::empty(graph.len()),
            barred_ready: IdSet::empty(graph.len()),
            barred_startable: IdSet::empty(graph.len()),
            no_backlog: OnceLock::new(),
            done: 0,
            is_narrow: graph.len() <= u64::BITS as usize,
            journal: None,
            shared_writers: Arc::default(),
        }
    }

    /// Prepares for `assign_before_start`: takes back the previous assignment, and makes all tasks visible except the
    /// tasks that are discovered during the run.
    pub fn begin_deal(&mut self) {
        for task in TaskId::all(self.fresh.len()) {
            if let Status::Assigned(agent) = self.fresh[task].status {
                self.fresh[task].status = Status::Pending;
                self.fresh[task].owner = NOBODY;
                self.fresh_owned.remove(agent, task);
                if self.fresh_startable.contains(task) {
                    self.fresh_ready.insert(task);
                }
                if self.fresh_visible.contains(task) {
                    self.fresh_pending += 1;
                }
            }
        }

        self.clear();
        for task in TaskId::all(self.fresh.len()) {
            if !self.latent.contains(task) {
                self.visible.insert(task);
            }
        }
    }

    /// Returns to the start of a run.
    pub fn clear(&mut self) {
        self.tasks.copy_from(&self.fresh);
        self.ready.copy_from(&self.fresh_ready);
        self.startable.copy_from(&self.fresh_startable);
        self.no_backlog = OnceLock::new();
        self.visible.copy_from(&self.fresh_visible);
        self.owned.reset_to(&self.fresh_owned);
        self.barred.clear();
        self.barred_ready.clear();
        self.barred_startable.clear();
        self.found.clear();
        if let Some(journal) = &mut self.journal {
            journal.clear();
        }
        self.done = 0;
        self.pending = self.fresh_pending;
    }

    /// Sets the assignments with which every run starts.
    pub fn assign_before_start(&mut self, deals: &[(TaskId, AgentId)]) {
        for &(task, agent) in deals {
            self.fresh[task].status = Status::Assigned(agent);
            self.fresh[task].owner = agent;
            self.fresh_owned.insert(agent, task);
            self.fresh_ready.remove(task);
            if self.fresh_visible.contains(task) {
                self.fresh_pending -= 1;
            }
        }
        self.clear();
    }

    /// Returns the agent to which a task is assigned before the start.
    pub fn assigned_before_start(&self, task: TaskId) -> Option<AgentId> {
        match self.fresh[task].status {
            Status::Assigned(agent) => Some(agent),
            _ => None,
        }
    }

    /// Notes that a task may have changed, if copies follow this board.
    #[inline(always)]
    fn note_in_journal(&mut self, task: TaskId) {
        if let Some(journal) = &mut self.journal {
            std::hint::cold_path();
            journal.push(task);
        }
    }

    /// Returns the tasks that write an artifact that another task writes or reads.
    pub(crate) fn shared_writers(&self, graph: &TaskGraph) -> &IdSet<TaskId> {
        self.shared_writers.get_or_init(|| {
            let mut user_counts = vec![0_u32; graph.artifacts().len()];
            for task in graph.tasks() {
                let only_read = task.reads.iter().filter(|artifact| !task.writes.contains(artifact));
                for artifact in task.writes.iter().chain(only_read) {
                    user_counts[artifact.index()] += 1;
                }
            }

            let mut writers = IdSet::empty(graph.len());
            for task in TaskId::all(graph.len()) {
                if graph[task].writes.iter().any(|artifact| user_counts[artifact.index()] > 1) {
                    writers.insert(task);
                }
            }
            writers
        })
    }

    /// Number of tasks.
    #[inline]
    pub fn len(&self) -> usize {
        self.tasks.len()
    }

    /// Returns true if there is no task.
    pub fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Returns true if every task is reported as done.
    #[inline]
    pub fn all_done(&self) -> bool {
        self.done as usize == self.tasks.len()
    }

    /// Number of visible tasks that no agent has.
    #[inline]
    pub fn pending(&self) -> u32 {
        self.pending
    }

    /// The agent whose attempt on the task was rejected last.
    #[inline]
    pub fn rejected(&self, task: TaskId) -> Option<AgentId> {
        let agent = self.tasks[task].rejected;
        if agent == NOBODY { None } else { Some(agent) }
    }

    /// Number of tasks that are reported as done.
    pub fn done(&self) -> u32 {
        self.done
    }

    /// Status of a task.
    #[inline]
    pub fn status(&self, task: TaskId) -> Status {
        self.tasks[task].status
    }

    /// Returns the version of a task. An attempt remembers the version that it saw, and needs it for its claim.
    #[inline]
    pub fn version(&self, task: TaskId) -> u32 {
        self.tasks[task].version
    }

    /// Returns true if a task waits for nothing.
    #[inline]
    pub fn is_startable(&self, task: TaskId) -> bool {
        self.tasks[task].waits_for == 0
    }

    /// Returns the number of things that a task still waits for.
    #[inline]
    pub(crate) fn waits_for(&self, task: TaskId) -> u32 {
        self.tasks[task].waits_for
    }

    /// Returns the tasks that an agent owns, as a sparse set.
    #[inline]
    pub(crate) fn owned_sparse(&self, agent: AgentId) -> Sparse<'_> {
        self.owners().sparse(agent)
    }

    /// Returns the tasks that each agent owns.
    pub(crate) fn owners(&self) -> &BitMatrix<AgentId, TaskId> {
        self.owned.tasks()
    }

    /// Starts to track each agent's backlog until the end of the run. A backlog is the total expected time of an
    /// agent's tasks, at the pace of the agent `like`.
    pub(crate) fn track_backlogs(&mut self, expected: &ExpectedTimes, like: AgentId) {
        self.owned.track_backlogs(expected, like, self.tasks.len());
    }

    /// Tracks the same backlogs as another board. Both boards must be at the start of a run.
    pub(crate) fn track_backlogs_like(&mut self, other: &Board) {
        self.owned.track_like(&other.owned);
    }

    /// Returns the expected time of an agent's tasks, if it is tracked for this profile.
    pub(crate) fn backlog(&self, agent: AgentId, profile: u32) -> Option<Time> {
        self.owned.backlog(agent, profile)
    }

    /// Returns true if an agent owns a task that is not in `set`.
    pub(crate) fn owns_any_outside(&self, agent: AgentId, set: &IdSet<TaskId>) -> bool {
        let owned = self.owners().sparse(agent);
        // The intersection of a set with itself lists the words of the set.
        let mut owned_words = owned.common_words(owned);
        owned_words.any(|(word, bits)| bits & !set.word(word) != 0)
    }

    /// Returns true if some agent owns more than one startable task. Every idle agent may ask, so "no" is cached.
    ///
    /// This check counts tasks. It does not use the expected times that `backlog` returns.
    pub(crate) fn has_backlog(&self) -> bool {
        if self.no_backlog.get().is_some() {
            return false;
        }

        let owns_two_startable = |agent| {
            let mut owned_and_startable = self.owners().sparse(agent).common(self.startable.sparse());
            let second_task = owned_and_startable.nth(1);
            second_task.is_some()
        };
        let has_backlog = AgentId::all(self.owners().rows()).any(owns_two_startable);
        if !has_backlog {
            self.no_backlog.get_or_init(|| ());
        }
        has_backlog
    }

    /// Returns the tasks whose artifacts are locked.
    #[inline]
    pub(crate) fn barred(&self) -> &IdSet<TaskId> {
        &self.barred
    }

    /// Tasks that nobody has, that wait for nothing and that are not barred.
    #[inline]
    pub fn ready(&self) -> &IdSet<TaskId> {
        &self.ready
    }

    /// Tasks that wait for nothing and are not barred, whoever has them, done or not.
    #[inline]
    pub fn startable(&self) -> &IdSet<TaskId> {
        &self.startable
    }

    /// Tasks that were assigned to `agent` and are not done, as words of a bitset.
    #[inline]
    pub fn owned(&self, agent: AgentId) -> Words<'_> {
        self.owners().row(agent)
    }

    /// Returns true if a task is assigned to `agent` or, having been assigned to it, claimed by it.
    #[inline]
    pub fn is_owned(&self, task: TaskId, agent: AgentId) -> bool {
        self.tasks[task].owner == agent
    }

    /// Gives a pending task to an agent. Returns false if it was not pending.
    #[inline(always)]
    pub fn assign(&mut self, task: TaskId, agent: AgentId) -> bool {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        if entry.status != Status::Pending {
            return false;
        }
        entry.status = Status::Assigned(agent);
        entry.owner = agent;
        self.pending -= 1;
        self.ready_set_for(task).remove(task);
        self.owned.insert(agent, task);
        self.no_backlog = OnceLock::new();
        true
    }

    /// Notes that a step begins on a task. Returns the task's version, and how many steps have begun on it before.
    #[inline]
    pub fn start(&mut self, task: TaskId) -> (u32, u32) {
        self.tasks[task].start()
    }

    /// Claims a task for `agent`, which has seen the task at version `seen`.
    ///
    /// If `check` is set, a claim on an unowned task with open dependencies is blocked. An agent can always claim a
    /// task that it owns, even while dependencies are open.
    #[inline(always)]
    pub fn claim(&mut self, task: TaskId, agent: AgentId, seen: u32, check: bool) -> ClaimOutcome {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        if entry.version != seen {
            // The task has changed since the agent decided.
            return ClaimOutcome::Lost;
        }

        match entry.status {
            Status::Pending if check && entry.waits_for > 0 => return ClaimOutcome::Blocked,
            Status::Pending => {
                self.ready.remove(task);
                self.barred_ready.remove(task);
                self.pending -= 1;
            }
            Status::Assigned(owner) | Status::Claimed(owner) if owner == agent => {}
            _ => return ClaimOutcome::Lost,
        }
        entry.status = Status::Claimed(agent);
        ClaimOutcome::Granted
    }

    /// Releases a claimed task that is not finished. It stays with the agent it was assigned to, or goes back to the
    /// pool.
    #[inline]
    pub fn release(&mut self, task: TaskId, agent: AgentId) {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        if entry.owner == agent {
            entry.status = Status::Assigned(agent);
        } else {
            entry.status = Status::Pending;
            self.pending += 1;
            if entry.waits_for == 0 {
                self.ready_set_for(task).insert(task);
            }
        }
    }

    /// Releases a claimed task whose attempt was rejected.
    #[inline]
    pub fn reject(&mut self, task: TaskId, agent: AgentId) {
        self.tasks[task].rejected = agent;
        self.release(task, agent);
    }

    /// Takes a task back from its owner, who does not work on it at the moment.
    pub fn disown(&mut self, task: TaskId, agent: AgentId) {
        if self.status(task) == Status::Assigned(agent) {
            self.owned.remove(agent, task);
            self.tasks[task].owner = NOBODY;
            self.give_back(task, None);
        }
    }

    /// Bars a task, so that no agent starts it while its artifacts are locked.
    #[inline]
    pub fn bar(&mut self, task: TaskId) {
        self.bar_all(task.word(), 1 << task.bit());
    }

    /// Bars several tasks at once. `bits` selects them within word number `word` of the sets.
    #[inline(always)]
    pub(crate) fn bar_all(&mut self, word: usize, bits: u64) {
        self.note_all_in_journal(word, bits);
        self.barred.insert_all(word, bits);
        self.barred_ready.insert_all(word, self.ready.take_all(word, bits));
        self.barred_startable.insert_all(word, self.startable.take_all(word, bits));
    }

    /// Unbars a task whose artifacts are no longer locked.
    #[inline]
    pub fn unbar(&mut self, task: TaskId) {
        self.unbar_all(task.word(), 1 << task.bit());
    }

    /// Unbars several tasks at once. `bits` selects them within word number `word` of the sets.
    #[inline(always)]
    pub(crate) fn unbar_all(&mut self, word: usize, bits: u64) {
        self.note_all_in_journal(word, bits);
        self.barred.take_all(word, bits);
        self.ready.insert_all(word, self.barred_ready.take_all(word, bits));
        self.startable.insert_all(word, self.barred_startable.take_all(word, bits));
        self.no_backlog = OnceLock::new();
    }

    /// Notes that the tasks selected by `word` and `bits` may have changed, if copies follow this board.
    #[inline]
    fn note_all_in_journal(&mut self, word: usize, bits: u64) {
        if let Some(journal) = &mut self.journal {
            std::hint::cold_path();
            let first_task = word as u32 * u64::BITS;
            journal.extend(ones(std::iter::once(bits)).map(|bit| TaskId::new(first_task + bit)));
        }
    }

    /// Returns the set in which a task belongs while it is pending and waits for nothing.
    #[inline]
    fn ready_set_for(&mut self, task: TaskId) -> &mut IdSet<TaskId> {
        if self.barred.contains(task) { &mut self.barred_ready } else { &mut self.ready }
    }

    /// Returns the barred tasks that would otherwise be ready.
    pub(crate) fn barred_ready(&self) -> &IdSet<TaskId> {
        &self.barred_ready
    }

    /// Returns the barred tasks that would otherwise be startable.
    pub(crate) fn barred_startable(&self) -> &IdSet<TaskId> {
        &self.barred_startable
    }

    /// Returns true if a task is barred because its artifacts are locked.
    #[inline]
    pub fn is_barred(&self, task: TaskId) -> bool {
        self.barred.contains(task)
    }

    /// Marks a claimed task as forgotten by its agent.
    pub fn orphan(&mut self, task: TaskId, agent: AgentId) {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        entry.status = Status::Orphaned(agent);
        entry.owner = NOBODY;
        self.owned.remove(agent, task);
    }

    /// Gives a forgotten task back to `owner` or to the pool. Returns false if it was no longer forgotten.
    pub fn reclaim(&mut self, task: TaskId, owner: Option<AgentId>) -> bool {
        if !matches!(self.status(task), Status::Orphaned(_)) {
            return false;
        }
        self.tasks[task].version += 1;
        self.give_back(task, owner);
        true
    }

    /// Marks a claimed task as done. Returns true if that made other tasks startable.
    #[inline(always)]
    pub fn complete(&mut self, task: TaskId, agent: AgentId) -> bool {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        entry.status = Status::Done;
        entry.version += 1;
        let (start, end) = entry.dependents;
        if entry.owner == agent {
            entry.owner = NOBODY;
            self.owned.remove(agent, task);
        }
        self.done += 1;

        if !self.is_narrow {
            return self.open_dependents(start..end);
        }

        // All tasks are in the first word, so the sets can be updated once for all dependents.
        let mut any_startable = false;
        let mut opened = Opened::default();
        for &dependent in &self.dependents[start as usize..end as usize] {
            // In the first word, the number of a task equals the number of its bit.
            let bit = dependent.bit();
            any_startable |= self.tasks[TaskId::new(bit)].waits_for_one_less(&mut opened, bit);
        }
        self.add_to_sets(0, opened);
        any_startable
    }

    /// Makes the dependents of a completed task wait for one thing less. `positions` is their range in `dependents`.
    /// Returns true if one of them can be started now.
    #[inline(never)]
    fn open_dependents(&mut self, positions: Range<u32>) -> bool {
        let mut any_startable = false;
        for position in positions {
            any_startable |= self.waits_for_one_less(self.dependents[position as usize]);
        }
        any_startable
    }

    /// Makes a task wait for one more dependency, which has just been found or has reopened.
    fn waits_for_one_more(&mut self, task: TaskId) {
        self.tasks[task].waits_for += 1;
        self.ready_set_for(task).remove(task);
        self.startable.remove(task);
        self.barred_startable.remove(task);
    }

    /// Makes a task wait for one thing less. Returns true if the task can be started now.
    fn waits_for_one_less(&mut self, task: TaskId) -> bool {
        let mut opened = Opened::default();
        let is_startable = self.tasks[task].waits_for_one_less(&mut opened, task.bit());
        self.add_to_sets(task.word(), opened);
        is_startable
    }

    /// Adds tasks that no longer wait for anything to word number `word` of the sets `startable` and `ready`. Barred
    /// tasks go to `barred_startable` and `barred_ready` instead.
    #[inline(always)]
    fn add_to_sets(&mut self, word: usize, opened: Opened) {
        if opened.startable == 0 {
            return;
        }
        let barred = self.barred.word(word);
        self.startable.insert_all(word, opened.startable & !barred);
        self.ready.insert_all(word, opened.ready & !barred);
        self.barred_startable.insert_all(word, opened.startable & barred);
        self.barred_ready.insert_all(word, opened.ready & barred);
        self.no_backlog = OnceLock::new();
    }

    /// Returns true if agents can see a task.
    #[inline]
    pub fn is_visible(&self, task: TaskId) -> bool {
        self.visible.contains(task)
    }

    /// Makes a task visible that has arrived or has been discovered. Returns true if the task can be started.
    pub fn publish(&mut self, task: TaskId) -> bool {
        self.note_in_journal(task);
        self.visible.insert(task);
        if self.status(task) == Status::Pending {
            self.pending += 1;
        }
        self.waits_for_one_less(task)
    }

    /// Reopens a task that was wrongly reported as done. Its dependents wait for it again, but keep their status.
    pub fn reopen(&mut self, task: TaskId, owner: Option<AgentId>) {
        self.done -= 1;
        self.tasks[task].version += 1;
        let (start, end) = self.tasks[task].dependents;
        self.close_dependents(start..end);
        self.give_back(task, owner);
    }

    /// Makes the dependents of a reopened task wait for the task again. `positions` is their range in `dependents`.
    fn close_dependents(&mut self, positions: Range<u32>) {
        for position in positions {
            self.waits_for_one_more(self.dependents[position as usize]);
        }
    }

    /// Assigns a task to `owner`, or makes it pending if there is no owner.
    fn give_back(&mut self, task: TaskId, owner: Option<AgentId>) {
        self.note_in_journal(task);
        let entry = &mut self.tasks[task];
        if let Some(agent) = owner {
            entry.status = Status::Assigned(agent);
            entry.owner = agent;
            self.owned.insert(agent, task);
            self.no_backlog = OnceLock::new();
        } else {
            entry.status = Status::Pending;
            self.pending += 1;
            if entry.waits_for == 0 {
                self.ready_set_for(task).insert(task);
            }
        }
    }
}
