//! Timeouts of steps. A timeout ends the attempt. The retry is a new attempt, which pauses, draws a new time, and
//! queues again for its rate limits and its slot.

use std::ops::ControlFlow::{Break, Continue};

use crate::engine::{Purpose, Time};
use crate::record::WaitCause;
use crate::simulation::api::{AttemptId, Context, Gate, Hold, Timer};
use crate::workload::{Script, TaskId};

/// One tick of the clock.
const TICK: Time = Time::from_us(1);

/// What the timeouts of one task have led to.
#[derive(Clone, Copy, Debug, Default)]
struct Retries {
    timeouts: u32,
    /// The end of the pause before the next attempt.
    resumes_at: Time,
    /// When the current attempt times out.
    deadline: Time,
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

    /// Starts the clock of an attempt that has just joined the queue of its server or tool, if its wait counts.
    pub(super) fn on_queue(&mut self, cx: &mut Context<'_>, script: &Script, id: AttemptId) {
        let attempt = &cx.world.attempts[id];
        let Some(task) = attempt.work() else { return };
        if let Some(timeout) = script.timeout_of(task)
            && timeout.counts_wait
            && !attempt.has_timer(Timer::Timeout)
        {
            let deadline = cx.now() + timeout.limit;
            self.tasks[task.index()].deadline = deadline;
            cx.set_timer(id, Timer::Timeout, deadline);
        }
    }

    /// Starts the clock of an attempt that has a slot, unless the clock is already running.
    ///
    /// A timer fires before a reply of the same instant, but a step that ends exactly at its timeout is in time.
    pub(super) fn on_slot(&mut self, cx: &mut Context<'_>, script: &Script, id: AttemptId) {
        let attempt = &cx.world.attempts[id];
        let Some(task) = attempt.work() else { return };
        let Some(timeout) = script.timeout_of(task) else { return };
        let end = cx.now() + attempt.bill.latency;
        let deadline = &mut self.tasks[task.index()].deadline;

        if !attempt.has_timer(Timer::Timeout) {
            *deadline = cx.now() + timeout.limit;
            let grace = if end == *deadline { TICK } else { Time::ZERO };
            cx.set_timer(id, Timer::Timeout, *deadline + grace);
        } else if timeout.counts_wait && end == *deadline {
            cx.cancel_timer(id, Timer::Timeout);
            cx.set_timer(id, Timer::Timeout, end + TICK);
        }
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
