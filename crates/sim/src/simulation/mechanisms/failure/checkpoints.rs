//! Checkpoints: the next attempt on a task resumes where a crashed one last saved its work. The new attempt also
//! inherits the versions of the inputs that the saved work was based on, so it conflicts with changes made since then.

use crate::engine::{IdVec, Samplers, Time};
use crate::record::TimeSplit;
use crate::simulation::api::{AttemptId, AttemptVerdict, Context, Model};
use crate::team::Status;
use crate::workload::TaskId;

/// The margin for rounding errors in the duration of work. Without it, work that lasts a whole number of intervals
/// could end with a checkpoint.
const ROUNDING_MARGIN_US: u64 = 2;
/// The versions of the inputs that the work on a task is based on.
#[derive(Clone, Debug, Default)]
pub(crate) struct Versions {
    /// The contents of the task's artifacts, if they are tracked.
    pub(crate) contents: Vec<u64>,
    /// The number of accepted tasks, if they are tracked.
    pub(crate) accepted: usize,
    /// When the inputs were read.
    pub(crate) at: Time,
}

impl Versions {
    /// Copies `other` without allocating anew.
    fn copy_from(&mut self, other: &Versions) {
        self.contents.clone_from(&other.contents);
        self.accepted = other.accepted;
        self.at = other.at;
    }
}

/// The work of one attempt.
#[derive(Clone, Debug, Default)]
struct Draft {
    /// The share of the task that was already saved when the attempt started.
    initial_share: f64,
    /// The time in which the attempt makes progress, which excludes stalls and checkpoints.
    work: Time,
    versions: Versions,
}

#[derive(Clone, Debug)]
pub(crate) struct Checkpoints {
    /// The time of work between two checkpoints.
    every: Time,
    /// The time that it takes to write one checkpoint.
    cost: Time,
    /// The share of each task that is saved.
    saved: IdVec<TaskId, f64>,
    /// The versions that the saved share is based on.
    versions: IdVec<TaskId, Versions>,
    /// The duration of the last call that began each task from scratch.
    full: IdVec<TaskId, Time>,
    drafts: IdVec<AttemptId, Draft>,
}

impl Checkpoints {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        let rules = model.rules().failure;
        Some(Checkpoints {
            every: rules.checkpoint?,
            cost: rules.checkpoint_cost,
            saved: IdVec::new(model.graph().len()),
            full: IdVec::new(model.graph().len()),
            versions: IdVec::new(model.graph().len()),
            drafts: IdVec::default(),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.saved.fill(0.0);
    }

    /// Returns the share of a task that is still to do.
    pub(crate) fn left(&self, task: TaskId) -> f64 {
        1.0 - self.saved[task]
    }

    /// Returns the versions that the saved work on a task is based on, or `None` if nothing is saved.
    pub(crate) fn saved_versions(&self, task: TaskId) -> Option<&Versions> {
        (self.saved[task] > 0.0).then(|| &self.versions[task])
    }

    pub(crate) fn discard(&mut self, task: TaskId) {
        self.saved[task] = 0.0;
    }

    /// Adds the cost of checkpoints to an attempt. Returns `None` if the attempt does not work on a task.
    ///
    /// Otherwise returns the versions of the attempt's inputs, and whether the attempt resumes from a checkpoint. If it
    /// does not resume, the caller must fill in the versions.
    pub(crate) fn plan(&mut self, cx: &mut Context<'_>, id: AttemptId) -> Option<(&mut Versions, bool)> {
        let attempt = &mut cx.world.attempts[id];
        let task = attempt.work()?;
        let draft = self.drafts.entry(id);
        draft.initial_share = self.saved[task];
        draft.work = attempt.bill.latency - attempt.bill.stalled;
        let resumes = draft.initial_share > 0.0;
        if resumes {
            draft.versions.copy_from(&self.versions[task]);
        } else {
            self.full[task] = attempt.bill.latency;
            draft.versions.at = attempt.start;
        }

        let cost = Time::from_us(self.checkpoint_count(id).saturating_mul(self.cost.as_us()));
        attempt.bill.latency += cost;
        attempt.bill.overhead += cost;
        Some((&mut self.drafts[id].versions, resumes))
    }

    /// Returns the duration of the whole call that an attempt makes or resumes.
    pub(crate) fn full_duration(&self, cx: &Context<'_>, id: AttemptId) -> Option<Time> {
        cx.world.attempts[id].work().map(|task| self.full[task])
    }

    /// Returns the number of checkpoints in an attempt. No checkpoint is written at the end of the work.
    fn checkpoint_count(&self, id: AttemptId) -> u64 {
        self.drafts[id].work.as_us().saturating_sub(ROUNDING_MARGIN_US) / self.every.as_us()
    }

    /// Saves a crashed attempt up to its last checkpoint. Returns how the `busy` time divides into saved work,
    /// checkpoints and lost work, or `None` if nothing new is saved.
    pub(crate) fn keep(&mut self, cx: &mut Context<'_>, id: AttemptId, busy: Time) -> Option<TimeSplit> {
        let task = cx.world.attempts[id].work()?;
        if cx.world.team.board.status(task) == Status::Done {
            return None;
        }

        let period = (self.every + self.cost).as_us();
        let checkpoints_written = (busy.as_us() / period).min(self.checkpoint_count(id));
        let work = Time::from_us(checkpoints_written * self.every.as_us());
        let coordination = Time::from_us(checkpoints_written * self.cost.as_us());

        // The attempt needs `planned_us` for the share of the task that was left at its start.
        let draft = &self.drafts[id];
        let share_left = 1.0 - draft.initial_share;
        let planned_us = draft.work.as_us().max(1) as f64;
        let share_reached = draft.initial_share + share_left * work.as_us() as f64 / planned_us;
        // Of two attempts on one task, the one that got further counts.
        if checkpoints_written == 0 || share_reached <= self.saved[task] {
            return None;
        }

        self.saved[task] = share_reached;
        self.versions[task].copy_from(&draft.versions);
        cx.world.progress.note_success(cx.world.tasks[task].attempts);
        cx.world.tasks[task].spent += work;
        Some(TimeSplit { work, coordination, lost: busy - work - coordination, ..TimeSplit::default() })
    }

    /// Drops the saved work on a task after any verdict except a lost claim.
    pub(crate) fn on_verdict(&mut self, task: TaskId, verdict: AttemptVerdict) {
        if verdict != AttemptVerdict::Lost {
            self.discard(task);
        }
    }
}
