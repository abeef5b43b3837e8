//! The response time of each task of a stream.

use crate::engine::Time;
use crate::workload::TaskId;

/// Collects arrivals and completions. Its buffers are reused from run to run.
#[derive(Clone, Debug, Default)]
pub(super) struct ResponseTimes {
    /// The last completion of each task.
    completions: Vec<Time>,
    /// The tasks that were not there from the start.
    arrivals: Vec<(TaskId, Time)>,
    /// The result of [`ResponseTimes::finish`], in no particular order.
    responses: Vec<Time>,
}

impl ResponseTimes {
    pub(super) fn begin(&mut self, tasks: usize) {
        self.completions.clear();
        self.completions.resize(tasks, Time::ZERO);
        self.arrivals.clear();
        self.responses.clear();
    }

    #[cold]
    pub(super) fn arrive(&mut self, task: TaskId, at: Time) {
        self.arrivals.push((task, at));
    }

    #[inline]
    pub(super) fn complete(&mut self, task: TaskId, at: Time) {
        if let Some(completion) = self.completions.get_mut(task.index()) {
            *completion = at;
        }
    }

    /// Ends a completed run. Returns the 95th percentile by nearest rank, or `None` if no task arrived after the start.
    pub(super) fn finish(&mut self) -> Option<Time> {
        if self.arrivals.is_empty() {
            return None;
        }
        self.responses.clone_from(&self.completions);
        for &(task, arrival) in &self.arrivals {
            if let Some(response) = self.responses.get_mut(task.index()) {
                *response = Time::from_us(response.as_us().saturating_sub(arrival.as_us()));
            }
        }
        let rank = (self.responses.len() * 95).div_ceil(100).checked_sub(1)?;
        Some(*self.responses.select_nth_unstable(rank).1)
    }

    pub(super) fn count_within(&self, limit: Time) -> usize {
        self.responses.iter().filter(|&&response| response <= limit).count()
    }
}
