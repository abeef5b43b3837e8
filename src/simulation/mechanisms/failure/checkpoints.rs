//! Checkpoints: the next attempt on a task resumes where a crashed one last saved its work.

use crate::engine::{IdVec, Samplers, Time};
use crate::simulation::attempt::Verdict;
use crate::simulation::context::Context;
use crate::simulation::event::AttemptId;
use crate::simulation::model::Model;
use crate::workload::TaskId;

#[derive(Clone, Debug)]
pub(crate) struct Checkpoints {
    every: Time,
    /// The share of each task that is saved.
    saved: IdVec<TaskId, f64>,
}

impl Checkpoints {
    pub(crate) fn new(model: &Model<'_>, _: &Samplers) -> Option<Self> {
        Some(Checkpoints {
            every: model.scenario().mechanisms.failure.checkpoint?,
            saved: IdVec::new(model.graph().len()),
        })
    }

    pub(crate) fn reset(&mut self, _: &mut Context<'_>) {
        self.saved.fill(0.0);
    }

    /// Returns the share of a task that is still to do.
    pub(crate) fn left(&self, task: TaskId) -> f64 {
        1.0 - self.saved[task]
    }

    /// Saves a crashed attempt up to its last checkpoint, and returns how much of its `busy` time that is.
    pub(crate) fn keep(&mut self, cx: &mut Context<'_>, id: AttemptId, busy: Time) -> Time {
        let Some(task) = cx.world.attempts[id].work() else { return Time::ZERO };
        let kept = Time::from_us(busy.as_us() / self.every.as_us() * self.every.as_us());
        let share = kept.as_us() as f64 / cx.world.attempts[id].bill.latency.as_us().max(1) as f64;
        self.saved[task] += self.left(task) * share.min(1.0);
        cx.world.tasks[task].spent += kept;
        kept
    }

    pub(crate) fn on_verdict(&mut self, task: TaskId, verdict: Verdict) {
        if verdict != Verdict::Lost {
            self.saved[task] = 0.0;
        }
    }
}
