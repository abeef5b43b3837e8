//! The attempts of one recorded run, and the tasks that were accepted while each of them ran.

use std::sync::Arc;

use crate::engine::Time;
use crate::trace::model::Trace;
use crate::trace::pool::{FittedLimit, PoolLog};
use crate::trace::rejection::Rejection;

/// A run that was recognised as attempts at tasks.
#[derive(Default)]
pub struct AttemptLog {
    /// Holds one trace, which a pool may share.
    pub(super) runs: Arc<[Trace]>,
    /// True for a table of calls, and false for a trace with a task list.
    pub is_table: bool,
    /// The same table as a worker pool, which describes the recording but repeats its conflicts at every size.
    pub pool: Option<Arc<PoolLog>>,
    pub tasks: Vec<AttemptedTask>,
    pub attempts: Vec<TaskAttempt>,
    pub agents: usize,
    pub duration: Time,
    /// The typical time between two attempts of a worker. It is part of each attempt's time.
    pub pause: Time,
    /// The times of the calls that only coordinate.
    pub lead_calls: Vec<Time>,
    /// The tasks that were never accepted.
    pub failed_tasks: usize,
    pub refusals: usize,
    pub limit: Option<FittedLimit>,
}

impl AttemptLog {
    /// Returns all calls, with their tasks and their recorded times.
    pub fn trace(&self) -> &Trace {
        &self.runs[0]
    }
}

pub struct AttemptedTask {
    pub id: String,
    pub depends_on: Vec<String>,
    /// The time of the first attempt.
    pub time: Time,
}

#[derive(Clone, Copy)]
pub struct TaskAttempt {
    /// The index among the steps of the trace.
    pub step: usize,
    /// `None` if the attempt was accepted, possibly after a repair.
    pub rejection: Option<Rejection>,
    /// The time spent on resolving a conflict, if the attempt was repaired instead of redone.
    pub repair: Option<Time>,
    /// The number of tasks that were accepted while the attempt ran.
    pub overlaps: usize,
    /// The input tokens that came from reading the outputs of other tasks.
    pub read_tokens: u32,
    pub(super) start: Moment,
    pub(super) end: Moment,
}

/// A time, and a position among the commits at that time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Moment {
    pub(super) at: Time,
    pub(super) order: usize,
}

impl Moment {
    pub(super) fn after_commits_at(at: Time) -> Moment {
        Moment { at, order: usize::MAX }
    }

    /// Returns the start of an attempt that was recorded at `start`. It directly follows the last of the commits that
    /// freed its agent or its task, unless they were all earlier. Rounding can put such a commit after `start`.
    pub(super) fn start_after(start: Time, commits: impl IntoIterator<Item = Option<Moment>>) -> Moment {
        let last_commit = commits.into_iter().flatten().max();
        last_commit.filter(|commit| commit.at >= start).unwrap_or(Moment::after_commits_at(start))
    }
}

impl TaskAttempt {
    pub(super) fn new(step: usize, start: Moment, end: Moment, rejection: Option<Rejection>) -> TaskAttempt {
        TaskAttempt { step, rejection, repair: None, overlaps: 0, read_tokens: 0, start, end }
    }

    /// Sets the overlaps from the sorted moments at which tasks were accepted.
    pub(super) fn count_overlaps(&mut self, accepted: &[Moment]) {
        let before_end = accepted.partition_point(|moment| *moment < self.end);
        let until_start = accepted.partition_point(|moment| *moment <= self.start);
        self.overlaps = before_end.saturating_sub(until_start);
    }
}
