//! The contents of an artifact are the set of tasks whose update it holds. A write stores what its attempt read plus its
//! own update, so a lost update is a set difference:
//!
//! ```text
//! new = read + own        lost = old - new        restored = new - old - own
//! ```

use std::ops::Range;
use std::sync::Arc;

use crate::engine::idset::ones;
use crate::engine::{IdVec, Purpose, Samplers, Time};
use crate::record::{IncidentKind, TaskEventKind};
use crate::simulation::attempt::{AttemptState, Outcome};
use crate::simulation::context::{Context, draw};
use crate::simulation::event::AttemptId;
use crate::simulation::model::Model;
use crate::simulation::world::World;
use crate::team::{AgentId, Consistency, Status};
use crate::workload::{ArtifactId, TaskId};

/// The writers of an artifact, and its place in [`Contents::words`].
type Layout = (Vec<TaskId>, Range<usize>);

#[derive(Clone, Debug)]
pub(crate) struct Contents {
    layout: Arc<IdVec<ArtifactId, Layout>>,
    /// One bit for each writer, followed by one for each partial update if half-crashes can leave any.
    words: Vec<u64>,
    snapshots: IdVec<AttemptId, ContentSnapshot>,
    /// How often each task has been overwritten.
    losses: IdVec<TaskId, u32>,
    lost: Vec<TaskId>,
    restored: Vec<TaskId>,
}

/// What an attempt has read: for each task, the artifacts that it writes and then those that it reads.
#[derive(Clone, Debug, Default)]
struct ContentSnapshot {
    words: Vec<u64>,
    /// The first word of each task.
    offsets: Vec<usize>,
    /// The bits that its commit has set so far.
    own: Vec<usize>,
}

impl Contents {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let (graph, policy) = (model.graph(), model.scenario().consistency);
        let has_partial = model.profiles().iter().any(|profile| profile.step_faults.half_crash.is_possible());
        let is_read = policy.validates() && graph.tasks().iter().any(|task| !task.reads.is_empty());
        let mut is_written = vec![false; graph.artifacts().len()];
        let mut writes = graph.tasks().iter().flat_map(|task| &task.writes);
        let is_shared = writes.any(|artifact| std::mem::replace(&mut is_written[artifact.index()], true));
        if policy.merges() || !(is_shared || has_partial || is_read) {
            return None;
        }
        let mut end = 0;
        let place = |writers: Vec<TaskId>| {
            let start = end;
            end += (writers.len() << usize::from(has_partial)).div_ceil(64);
            (writers, start..end)
        };
        let layout = Arc::new(model.writers().into_iter().map(place).collect());
        let (snapshots, lost, restored) = Default::default();
        Some(Contents { layout, words: vec![0; end], snapshots, losses: IdVec::new(graph.len()), lost, restored })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.words.fill(0);
        self.losses.fill(0);
    }

    /// Has an attempt read the artifacts of its tasks.
    pub(crate) fn read(&mut self, cx: &Context<'_>, id: AttemptId) {
        let snapshot = self.snapshots.entry(id);
        snapshot.words.clear();
        snapshot.offsets.clear();
        snapshot.own.clear();
        for planned in &cx.world.attempts[id].tasks {
            let task = &cx.graph()[planned.task];
            snapshot.offsets.push(snapshot.words.len());
            for &artifact in task.writes.iter().chain(&task.reads) {
                snapshot.words.extend_from_slice(&self.words[self.layout[artifact].1.clone()]);
            }
        }
    }

    /// Returns true if an artifact of a planned task has changed since the attempt read it.
    pub(crate) fn is_stale(&self, world: &World, id: AttemptId, index: usize) -> bool {
        let (snapshot, planned) = (&self.snapshots[id], world.attempts[id].tasks[index]);
        let (task, mut then) = (&world.team.graph[planned.task], snapshot.words[snapshot.offsets[index]..].iter());
        let differs =
            |&it: &ArtifactId| self.words[self.layout[it].1.clone()].iter().any(|now| Some(now) != then.next());
        planned.intent.acts() && task.writes.iter().chain(&task.reads).any(differs)
    }

    /// Optimistic validation (Kung and Robinson 1981).
    pub(crate) fn rejects(&self, cx: &Context<'_>, id: AttemptId, index: usize) -> bool {
        cx.model.scenario().consistency.validates() && self.is_stale(cx.world, id, index)
    }

    /// Under `advisory`, starts to repair stale work for a share of the call's time and tokens, and returns when that
    /// ends (`CoAgent`, arXiv 2606.15376). Nobody repairs a detached reply.
    pub(crate) fn repair(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<Time> {
        let Consistency::Advisory { repair } = cx.model.scenario().consistency else { return None };
        let (attempt, now) = (&cx.world.attempts[id], cx.now());
        let mut open =
            attempt.tasks.iter().enumerate().filter(|(_, it)| cx.world.team.board.version(it.task) == it.seen);
        let can_repair = attempt.state == AttemptState::Running && attempt.fate == Outcome::Replied;
        if !can_repair || !open.any(|(index, _)| self.is_stale(cx.world, id, index)) {
            return None;
        }
        cx.emit_incident(IncidentKind::Repaired, attempt.agent, Some(attempt.task));
        self.read(cx, id);
        cx.world.attempts[id].read = now;
        let bill = &mut cx.world.attempts[id].bill;
        let time_us = (bill.latency - bill.repaired).as_us() as f64 * repair;
        // Earlier repairs are part of both the latency and the tokens.
        let growth = 1.0 + time_us / bill.latency.as_us().max(1) as f64;
        for tokens in
            [&mut bill.input_tokens, &mut bill.cached_tokens, &mut bill.parts.cache_write, &mut bill.output_tokens]
        {
            *tokens = (f64::from(*tokens) * growth).round() as u32;
        }
        let time = Time::from_us_f64(time_us);
        bill.latency += time;
        bill.repaired += time;
        Some(now + time)
    }

    /// Writes the update of a planned task to all its artifacts, or a `partial` update to one.
    pub(crate) fn write(&mut self, cx: &mut Context<'_>, id: AttemptId, index: usize, partial: Option<ArtifactId>) {
        let (agent, task) = (cx.world.attempts[id].agent, cx.world.attempts[id].tasks[index].task);
        let snapshot = &mut self.snapshots[id];
        let mut offset = snapshot.offsets[index];
        for &artifact in &cx.graph()[task].writes {
            let (writers, range) = &self.layout[artifact];
            if partial.is_none_or(|only| only == artifact) {
                let place = writers.binary_search(&task).unwrap_or(0) + partial.map_or(0, |_| writers.len());
                snapshot.own.push(range.start * 64 + place);
                for (nth, word) in range.clone().enumerate() {
                    let own =
                        snapshot.own.iter().filter(|&bit| bit / 64 == word).fold(0, |own, bit| own | 1 << (bit % 64));
                    let new = snapshot.words[offset + nth] | own;
                    let old = std::mem::replace(&mut self.words[word], new);
                    if old | own != new {
                        let tasks =
                            |bits| ones(std::iter::once(bits)).filter_map(|bit| writers.get(nth * 64 + bit as usize));
                        self.lost.extend(tasks(old & !new));
                        self.restored.extend(tasks(new & !old & !own));
                    }
                }
            }
            offset += range.len();
        }
        while let Some(lost) = self.lost.pop() {
            self.lose(cx, lost, agent);
        }
        while let Some(restored) = self.restored.pop() {
            restore(cx, restored, agent);
        }
    }

    /// One more artifact lacks the update of a task. If the loss is noticed, the audit reopens the task.
    fn lose(&mut self, cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
        if cx.world.team.board.status(task) != Status::Done {
            return;
        }
        cx.world.tasks[task].missing += 1;
        if cx.world.tasks[task].missing == 1 {
            let draws = cx.task_draws(Purpose::Fault, task, 0, self.losses[task]);
            let noticed = cx.faults_of(agent).detection.sample_at(draws, draw::LOSS);
            self.losses[task] += 1;
            cx.world.tasks[task].is_loss_noticed = noticed;
            cx.emit(task, agent, TaskEventKind::Overwritten { right: cx.world.tasks[task].is_right, noticed });
            if noticed {
                cx.world.totals.defects += 1;
                cx.emit_failed_test(agent);
            }
        }
    }

    /// Returns true if an artifact holds the update of a task.
    pub(crate) fn contains(&self, artifact: ArtifactId, task: TaskId) -> bool {
        let (writers, range) = &self.layout[artifact];
        writers.binary_search(&task).is_ok_and(|place| self.words[range.start + place / 64] >> (place % 64) & 1 == 1)
    }

    pub(crate) fn words(&self) -> &[u64] {
        &self.words
    }

    pub(crate) fn read_by(&self, id: AttemptId) -> &[u64] {
        &self.snapshots[id].words
    }
}

/// One more artifact holds the update of a task again.
fn restore(cx: &mut Context<'_>, task: TaskId, agent: AgentId) {
    let state = &mut cx.world.tasks[task];
    let (was_last, right) = (state.missing == 1, state.is_right);
    state.missing = state.missing.saturating_sub(1);
    if was_last {
        cx.world.totals.defects -= u32::from(std::mem::take(&mut state.is_loss_noticed));
        cx.emit(task, agent, TaskEventKind::Restored { right });
    }
}
