//! Timeouts of steps. A timeout ends the attempt. The retry is a new attempt, which pauses, draws a new time, and
//! queues again for its rate limits and its slot.

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{Purpose, Time};
use crate::record::WaitCause;
use crate::simulation::api::{AttemptId, Context, Gate, Hold, Stage, Timer};
use crate::workload::{Script, TaskId};

/// One tick of the clock.
const TICK: Time = Time::from_us(1);

/// What the timeouts of one task have led to.
#[derive(Clone, Copy, Debug, Default)]
struct Retries {
    timeouts: u32,
    /// The end of the pause before the next attempt.
    resumes_at: Time,
    has_given_up: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Timeouts {
    /// By task. Empty if no step has a timeout.
    tasks: Vec<Retries>,
}

impl Timeouts {
    pub(super) fn reset(&mut self, script: &Script) {
        self.tasks.clear();
        if script.has_timeouts() {
            self.tasks.resize(script.steps.len(), Retries::default());
        }
    }

    /// Returns the microseconds that a step takes, if it draws a new time because it has timed out.
    pub(super) fn redrawn_us(&self, cx: &Context<'_>, script: &Script, task: TaskId) -> Option<f64> {
        let retries = self.tasks.get(task.index()).filter(|retries| retries.timeouts > 0)?;
        let timeout = script.timeout_of(task)?;
        let key = script.controls[task.index()].retry_key;
        let bits = cx.world.keys.stream_nth(Purpose::Latency, key, retries.timeouts.into()).nth(0);
        Some(Time::from_secs(timeout.seconds.at(bits) * timeout.time_factor).as_us() as f64)
    }

    /// Holds an attempt during the pause after a timeout.
    pub(super) fn pause(&self, cx: &mut Context<'_>, id: AttemptId, task: TaskId) -> Gate {
        let now = cx.now();
        let Some(retries) = self.tasks.get(task.index()).filter(|retries| retries.resumes_at > now) else {
            return Continue(());
        };
        cx.world.attempts[id].wait(WaitCause::Backoff, now, retries.resumes_at);
        Break(Hold::Until(retries.resumes_at))
    }

    /// Starts the clock of an attempt that has just got its slot, and is busy at least `until` then.
    pub(super) fn start_clock(cx: &mut Context<'_>, script: &Script, id: AttemptId, until: Time) {
        let attempt = &cx.world.attempts[id];
        let has_slot = attempt.stage == Stage::Calling && until < Time::MAX;
        if !has_slot || attempt.has_timer(Timer::Timeout) {
            return;
        }
        let Some(timeout) = attempt.work().and_then(|task| script.timeout_of(task)) else { return };

        // A timer fires before a reply of the same instant, but a step that takes exactly its timeout is in time.
        let grace = if attempt.bill.latency == timeout.limit { TICK } else { Time::ZERO };
        cx.set_timer(id, Timer::Timeout, cx.now() + timeout.limit + grace);
    }

    /// Notes a timeout. `retry_at` is `None` if the step has no retry left.
    pub(super) fn note(&mut self, task: TaskId, retry_at: Option<Time>) {
        let retries = &mut self.tasks[task.index()];
        retries.timeouts += 1;
        retries.resumes_at = retry_at.unwrap_or_default();
        retries.has_given_up = retry_at.is_none();
    }

    pub(super) fn has_given_up(&self, task: TaskId) -> bool {
        self.tasks.get(task.index()).is_some_and(|retries| retries.has_given_up)
    }
}
