//! Conflicts that grow more likely with the work accepted since an attempt read its inputs:
//!
//! ```text
//! P(conflict) = 1 - (1 - q)^m
//! ```
//!
//! Here q is the probability of a single conflict. For a semantic conflict, m counts the related tasks that the attempt
//! has not seen. For the merge of a worktree, m counts the artifacts that both the attempt and an accepted task wrote.
//!
//! Nobody conflicts with their own work; see `World::can_conflict`. A detected semantic conflict repeats the whole task,
//! unless the agent's profile has a `conflict_cost`.

use crate::engine::{IdVec, Purpose, Samplers, Time};
use crate::record::{Incident, IncidentKind};
use crate::simulation::api::{
    AttemptId, AttemptState, AuthoredTask, Conflict, Context, Model, Outcome, PlannedTask, WorkedBy, World, draw,
};
use crate::simulation::mechanisms::consistency::trials::{TrialTable, any_fails};
use crate::team::{AgentId, Consistency, MergeConflict};
use crate::workload::{ArtifactId, Task, TaskGraph, TaskId};

/// The tables of conflicts cover an attempt during which every agent finishes this many tasks.
const TABULATED_TASKS_PER_AGENT: usize = 16;

/// The tasks that have been accepted, and the point in that history from which each attempt works.
#[derive(Clone, Debug)]
pub(crate) struct History {
    policy: Consistency,
    /// Tasks in the order of their acceptance.
    accepted: Vec<AuthoredTask>,
    /// For each artifact, the length of `accepted` after its last write.
    last_write: IdVec<ArtifactId, usize>,
    /// For each agent, the length of `accepted` after the agent's latest task, or 0.
    last_by_author: IdVec<AgentId, usize>,
    /// For each accepted task, the length of `accepted` after its author's previous task, or 0.
    previous_by_author: Vec<usize>,
    /// The probabilities of semantic conflicts, for each distinct profile.
    tables: Vec<TrialTable>,
    /// True if tasks can be escalated to people, whose work does not count as an agent's own.
    has_people: bool,
    footprints: IdVec<TaskId, Footprint>,
    branches: IdVec<AttemptId, Branch>,
}

/// The artifacts of a task as a bit mask, in which several artifacts may share a bit. It is a quick test: tasks without
/// a common bit are unrelated.
type Footprint = u64;

/// The highest bit is left out, so that no declared footprint equals `UNDECLARED`.
const FOOTPRINT_BITS: u32 = 63;

/// The footprint of a task that does not declare what it reads and writes, and so is related to all others.
const UNDECLARED: Footprint = u64::MAX;

fn footprint(graph: &TaskGraph, task: &Task) -> Footprint {
    // A task that declares nothing writes just one artifact, which is named after the task.
    if task.reads.is_empty() && task.writes.len() == 1 && graph.artifacts()[task.writes[0].index()] == task.id {
        return UNDECLARED;
    }
    task.reads.iter().chain(&task.writes).fold(0, |bits, artifact| bits | 1 << (artifact.get() % FOOTPRINT_BITS))
}

/// Returns true if one of two tasks writes an artifact that the other reads or writes.
#[inline]
fn shares_artifact(a: &Task, b: &Task) -> bool {
    intersects(&a.writes, &b.writes) || intersects(&a.writes, &b.reads) || intersects(&a.reads, &b.writes)
}

#[inline]
fn intersects(artifacts: &[ArtifactId], sorted: &[ArtifactId]) -> bool {
    artifacts.iter().any(|artifact| sorted.binary_search(artifact).is_ok())
}

/// The point in the history of accepted tasks from which an attempt works.
#[derive(Clone, Copy, Debug, Default)]
struct Branch {
    /// The length of the history that the attempt builds on.
    base: usize,
    /// The length of the history when the attempt started.
    started: usize,
    /// How often the attempt has been rebased. Each rebase gets a new draw for its merge.
    rebases: u64,
    /// True while `base` comes from a checkpoint, and so is older than the agent's replica.
    is_resumed: bool,
    /// True once the agent has resolved semantic conflicts. The attempt then draws no further one.
    is_resolved: bool,
}

impl History {
    /// Returns `None` if the scenario has neither semantic conflicts nor worktrees.
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let graph = model.graph();
        let policy = model.scenario().consistency;
        let can_contradict = model.has_fault(|faults| faults.conflict_probability);
        if !can_contradict && !matches!(policy, Consistency::Worktree { .. }) {
            return None;
        }

        let max_rivals = graph.len().min(TABULATED_TASKS_PER_AGENT * model.agents());
        let tables =
            model.sources().map(|profile| TrialTable::new(1.0 - profile.fallibility.conflict_probability, max_rivals));
        Some(History {
            policy,
            // A task that is reopened is accepted again, so leave room for repeats.
            accepted: Vec::with_capacity(2 * graph.len()),
            last_write: IdVec::new(graph.artifacts().len()),
            last_by_author: IdVec::new(model.agents()),
            previous_by_author: Vec::with_capacity(2 * graph.len()),
            tables: tables.collect(),
            has_people: model.rules().hard_tasks.person.is_some(),
            footprints: graph.tasks().iter().map(|task| footprint(graph, task)).collect(),
            branches: IdVec::default(),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.accepted.clear();
        self.last_write.fill(0);
        self.last_by_author.fill(0);
        self.previous_by_author.clear();
    }

    #[inline]
    pub(crate) fn on_start(&mut self, id: AttemptId) {
        let started = self.accepted.len();
        *self.branches.entry(id) = Branch { base: started, started, ..Branch::default() };
    }

    /// Returns the number of accepted tasks that an attempt builds on.
    pub(crate) fn base(&self, id: AttemptId) -> usize {
        self.branches[id].base
    }

    /// Puts an attempt on the base that a checkpoint has saved.
    pub(crate) fn resume(&mut self, id: AttemptId, base: usize) {
        self.branches[id] = Branch { base, rebases: 0, is_resumed: true, ..self.branches[id] };
    }

    /// Notes that an attempt has adapted to all accepted work.
    pub(crate) fn catch_up(&mut self, id: AttemptId) {
        let branch = &mut self.branches[id];
        branch.base = self.accepted.len();
        branch.is_resumed = false;
    }

    #[inline(always)]
    pub(crate) fn on_accept(&mut self, cx: &Context<'_>, task: TaskId, author: AgentId) {
        self.accepted.push((task, author));
        self.previous_by_author.push(self.last_by_author[author]);
        self.last_by_author[author] = self.accepted.len();
        for &artifact in cx.model.tasks().writes(task) {
            self.last_write[artifact] = self.accepted.len();
        }
    }

    /// Draws the conflict of a planned task, if it has one.
    ///
    /// `replica` is set if the agent works on a replica of the artifacts. It holds the number of accepted tasks that
    /// the replica builds on, and a test for whether the attempt has also read a given later task.
    #[inline(always)]
    pub(crate) fn conflict(
        &self,
        cx: &Context<'_>,
        id: AttemptId,
        index: usize,
        replica: Option<&(usize, impl Fn(TaskId) -> bool)>,
    ) -> Option<Conflict> {
        let planned = cx.world.attempts[id].tasks[index];
        let redoes_conflicting_merges =
            matches!(self.policy, Consistency::Worktree { resolve: MergeConflict::Redo, .. });
        if redoes_conflicting_merges && self.merge_conflicts(cx.world, id, planned) {
            return Some(Conflict::Stale);
        }
        self.has_semantic_conflict(cx, id, planned, replica).then_some(Conflict::Semantic)
    }

    #[inline(always)]
    fn has_semantic_conflict(
        &self,
        cx: &Context<'_>,
        id: AttemptId,
        planned: PlannedTask,
        replica: Option<&(usize, impl Fn(TaskId) -> bool)>,
    ) -> bool {
        let task = planned.task;
        let attempt = &cx.world.attempts[id];
        let branch = &self.branches[id];
        let p_no_conflict = 1.0 - cx.model.source(attempt.agent).fallibility.conflict_probability;
        let is_exempt = !planned.intent.completes || attempt.worked_by == WorkedBy::Program || branch.is_resolved;
        if p_no_conflict >= 1.0 || is_exempt {
            return false;
        }

        // The replica does not count for an attempt that resumes from a checkpoint, or for a person, who reads the
        // accepted work directly.
        if let Some((replica_base, has_read)) = replica
            && !branch.is_resumed
            && cx.world.tasks[task].person.is_none()
        {
            self.draw_semantic_conflict(cx, id, task, *replica_base, has_read, p_no_conflict)
        } else if let Some(rivals) = self.count_rivals(cx.model, branch, (task, attempt.agent)) {
            let table = &self.tables[cx.model.profile_index(attempt.agent)];
            rivals > 0 && table.any_fails(rivals, cx.commit_draws(task).nth(draw::SEMANTIC_CONFLICT))
        } else {
            self.draw_semantic_conflict(cx, id, task, branch.base, |_| false, p_no_conflict)
        }
    }

    /// Counts the related tasks that `rivals` would list, without visiting the work of other agents. Returns `None` if
    /// each task must be examined: `task` declares artifacts or was itself accepted meanwhile, or people take part.
    #[inline(always)]
    fn count_rivals(&self, model: &Model<'_>, branch: &Branch, (task, agent): AuthoredTask) -> Option<usize> {
        if self.footprints[task] != UNDECLARED || self.has_people {
            return None;
        }
        let own_artifact = model.tasks().writes(task)[0];
        if self.last_write[own_artifact] > branch.base {
            return None;
        }

        // The agent's own work is exempt only from the start of the attempt, because a checkpoint lacks earlier work.
        let exempt_from = branch.base.max(branch.started);
        let mut rivals = self.accepted.len() - branch.base;
        let mut after_own_task = self.last_by_author[agent];
        while after_own_task > exempt_from {
            rivals -= 1;
            after_own_task = self.previous_by_author[after_own_task - 1];
        }
        Some(rivals)
    }

    /// Draws whether `task` contradicts a related task that its attempt has not seen. The attempt has seen the first
    /// `base` accepted tasks, and the later tasks for which `has_read` is true.
    #[inline(always)]
    fn draw_semantic_conflict(
        &self,
        cx: &Context<'_>,
        id: AttemptId,
        task: TaskId,
        base: usize,
        has_read: impl Fn(TaskId) -> bool,
        p_no_conflict: f64,
    ) -> bool {
        let footprint = self.footprints[task];
        let unseen_related_tasks = self
            .rivals(cx.world, id, task, base)
            .filter(|&other| self.is_related(cx.graph(), task, footprint, other) && !has_read(other));
        let random_bits = cx.commit_draws(task).nth(draw::SEMANTIC_CONFLICT);
        any_fails(unseen_related_tasks, p_no_conflict, random_bits)
    }

    /// Returns the accepted tasks, from position `base` on, that can conflict with an attempt's work on `task`.
    #[inline(always)]
    fn rivals(&self, world: &World, id: AttemptId, task: TaskId, base: usize) -> impl Iterator<Item = TaskId> {
        let own = (task, world.attempts[id].agent);
        let started = self.branches[id].started;
        let accepted_since = self.accepted[base..].iter().zip(base..);
        accepted_since
            .filter(move |&(&accepted, position)| world.can_conflict(own, accepted, position < started))
            .map(|(&(other, _), _)| other)
    }

    /// Starts to resolve the semantic conflicts of a reply that somebody detects, and returns when that ends. Each
    /// conflicting task takes the time `cost`, and tokens in proportion. `replica` is as in [`History::conflict`].
    #[cold]
    pub(crate) fn resolve(
        &mut self,
        cx: &mut Context<'_>,
        id: AttemptId,
        cost: Time,
        replica: Option<&(usize, impl Fn(TaskId) -> bool)>,
    ) -> Option<Time> {
        let attempt = &cx.world.attempts[id];
        if attempt.fate != Outcome::Replied {
            return None;
        }

        let detection = cx.faults_in(id).detection;
        let detected = attempt.tasks.iter().filter(|planned| {
            cx.world.team.board.version(planned.task) == planned.seen
                && self.has_semantic_conflict(cx, id, **planned, replica)
                && detection.sample_at(cx.commit_draws(planned.task), draw::DETECTION)
        });
        let number = detected.count() as u32;
        if number == 0 {
            return None;
        }

        let now = cx.now();
        let incident = Incident::new(IncidentKind::Repaired, attempt.agent, now);
        cx.observer.incident(&Incident { task: Some(attempt.task), number, ..incident });
        self.catch_up(id);
        self.branches[id].is_resolved = true;

        let attempt = &mut cx.world.attempts[id];
        attempt.read = now;
        Some(now + attempt.repair(f64::from(number) * cost.as_us() as f64))
    }

    /// Returns true if `other` can contradict `task`, which has the given `footprint`.
    #[inline]
    fn is_related(&self, graph: &TaskGraph, task: TaskId, footprint: Footprint, other: TaskId) -> bool {
        if footprint == UNDECLARED {
            return true;
        }
        let other_footprint = self.footprints[other];
        footprint & other_footprint != 0
            && (other_footprint == UNDECLARED || shares_artifact(&graph[task], &graph[other]))
    }

    /// Returns true if the merge of a task conflicts with a task that was accepted since its branch began.
    pub(crate) fn merge_conflicts(&self, world: &World, id: AttemptId, planned: PlannedTask) -> bool {
        let Consistency::Worktree { conflict, .. } = self.policy else { return false };
        let graph = &world.team.graph;
        let task = planned.task;
        let Branch { base, rebases, .. } = self.branches[id];
        let writes = &graph[task].writes;
        if !planned.intent.acts() || writes.iter().all(|&artifact| self.last_write[artifact] <= base) {
            return false;
        }

        let shared_writes = self
            .rivals(world, id, task, base)
            .flat_map(|other| &graph[other].writes)
            .filter(|&artifact| writes.binary_search(artifact).is_ok());
        // `attempts` counts only committed attempts, so it does not include this one yet.
        let attempt_number = u64::from(world.tasks[task].attempts) + 1;
        let draws = world.keys.stream_nth(Purpose::Fault, graph[task].key, attempt_number);
        any_fails(shared_writes, 1.0 - conflict, draws.nth(draw::MERGE_CONFLICT + rebases))
    }

    /// Starts to rebase a reply whose merge conflicts, and returns when the rebase ends. The harness does the rebase,
    /// so it costs no tokens.
    #[inline(always)]
    pub(crate) fn rebase(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let Consistency::Worktree { resolve: MergeConflict::Rebase(share), .. } = self.policy else { return None };
        let attempt = &cx.world.attempts[id];
        let now = cx.now();
        // A task is still open if nobody has changed it on the board since the attempt's decision.
        let mut open_tasks =
            attempt.tasks.iter().filter(|planned| cx.world.team.board.version(planned.task) == planned.seen);
        if attempt.fate != Outcome::Replied || !open_tasks.any(|&planned| self.merge_conflicts(cx.world, id, planned)) {
            return None;
        }

        cx.emit_incident(IncidentKind::Repaired, attempt.agent, Some(attempt.task));
        self.catch_up(id);
        self.branches[id].rebases += 1;

        let attempt = &mut cx.world.attempts[id];
        let time = Time::from_us_f64((attempt.bill.latency - attempt.bill.repaired).as_us() as f64 * share);
        attempt.read = now;
        // A detached attempt keeps no agent waiting, so its rebase is not added to the bill.
        if attempt.state == AttemptState::Running {
            attempt.bill.add_repair(time);
        }
        Some(now + time)
    }
}
