//! One agent of a team: its context, and the calls that it owes to the others.

use std::ops::AddAssign;

use crate::engine::{Stream, Time};
use crate::team::tool_loop::{Effort, LoopContext, LoopUsage, ToolLoop};
use crate::workload::TaskId;

/// Calls that an agent has to make besides its own tasks. Fractions add up until they are paid.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Overhead {
    pub(super) calls: f64,
    seconds: f64,
}

impl Overhead {
    /// `calls` calls of `pace` seconds each.
    pub(super) fn new(calls: f64, pace: f64) -> Overhead {
        Overhead { calls, seconds: calls * pace }
    }
}

impl AddAssign for Overhead {
    fn add_assign(&mut self, other: Overhead) {
        self.calls += other.calls;
        self.seconds += other.seconds;
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Activity {
    #[default]
    Idle,
    Working,
    /// Paying what it owed.
    Integrating,
    /// Crashed, and not started since.
    Down,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Member {
    pub(super) context: LoopContext,
    /// Its context before its latest attempt.
    pub(super) earlier: LoopContext,
    pub(super) activity: Activity,
    /// Its current or latest task.
    pub(super) task: Option<TaskId>,
    pub(super) worked_until: Time,
    pub(super) idle_since: Time,
    /// Paid as soon as it is free.
    pub(super) owed: Overhead,
    /// Paid only if it takes another task.
    pub(super) deferred: Overhead,
    pub(super) rounding: Stream,
}

impl Member {
    /// Makes the calls of an overhead, rounded at random to a whole number.
    pub(super) fn pay(&mut self, overhead: Overhead, agent: &ToolLoop) -> LoopUsage {
        let calls = (overhead.calls + self.rounding.uniform()).min(Effort::MAX_CALLS) as u32;
        if calls == 0 {
            return LoopUsage::default();
        }
        agent.on_overhead().run_at(calls, overhead.seconds / overhead.calls, &mut self.context)
    }
}
