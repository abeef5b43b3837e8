//! Checkpoints: the next attempt on a task resumes where a crashed one last saved its work.

use crate::engine::{IdVec, Samplers, Time};
use crate::record::TimeSplit;
use crate::simulation::api::{AttemptId, AttemptVerdict, Context, Model};
use crate::team::Status;
use crate::workload::TaskId;

#[derive(Clone, Debug)]
pub(crate) struct Checkpoints {
    every: Time,
    cost: Time,
    /// The share of each task that is saved.
    saved: IdVec<TaskId, f64>,
    /// The duration of the last call that began each task from scratch.
    full: IdVec<TaskId, Time>,
    /// The time in which each attempt makes progress: without stalls and checkpoints.
    work: IdVec<AttemptId, Time>,
}

impl Checkpoints {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        Some(Checkpoints {
            every: model.rules().failure.checkpoint?,
            cost: model.scenario().extensions().checkpoint_cost,
            saved: IdVec::new(model.graph().len()),
            full: IdVec::new(model.graph().len()),
            work: IdVec::default(),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.saved.fill(0.0);
    }

    /// Returns the share of a task that is still to do.
    pub(crate) fn left(&self, task: TaskId) -> f64 {
        1.0 - self.saved[task]
    }

    /// Adds the cost of checkpoints to an attempt.
    pub(crate) fn plan(&mut self, cx: &mut Context<'_>, id: AttemptId) {
        let attempt = &mut cx.world.attempts[id];
        let Some(task) = attempt.work() else { return };
        if self.saved[task] == 0.0 {
            self.full[task] = attempt.bill.latency;
        }
        *self.work.entry(id) = attempt.bill.latency - attempt.bill.stalled;
        let cost = Time::from_us(self.count(id).saturating_mul(self.cost.as_us()));
        attempt.bill.latency += cost;
        attempt.bill.overhead += cost;
    }

    /// Returns the duration of the whole call that an attempt makes or resumes.
    pub(crate) fn full_duration(&self, cx: &Context<'_>, id: AttemptId) -> Option<Time> {
        cx.world.attempts[id].work().map(|task| self.full[task])
    }

    /// Returns the number of checkpoints in an attempt. There is none at its end, give or take rounding.
    fn count(&self, id: AttemptId) -> u64 {
        self.work[id].as_us().saturating_sub(2) / self.every.as_us()
    }

    /// Saves a crashed attempt up to its last checkpoint, and books its `busy` time.
    pub(crate) fn keep(&mut self, cx: &mut Context<'_>, id: AttemptId, busy: Time) -> Option<TimeSplit> {
        let is_open = |&task: &TaskId| cx.world.team.board.status(task) != Status::Done;
        let task = cx.world.attempts[id].work().filter(is_open)?;
        let period = (self.every + self.cost).as_us();
        let written = (busy.as_us() / period).min(self.count(id));
        let [work, coordination] = [self.every, self.cost].map(|time| Time::from_us(written * time.as_us()));
        self.saved[task] += self.left(task) * work.as_us() as f64 / self.work[id].as_us().max(1) as f64;
        if written > 0 {
            cx.world.progress.note_success(cx.world.tasks[task].attempts);
        }
        cx.world.tasks[task].spent += work;
        Some(TimeSplit { work, coordination, lost: busy - work - coordination, ..TimeSplit::default() })
    }

    pub(crate) fn on_verdict(&mut self, task: TaskId, verdict: AttemptVerdict) {
        if verdict != AttemptVerdict::Lost {
            self.saved[task] = 0.0;
        }
    }
}
