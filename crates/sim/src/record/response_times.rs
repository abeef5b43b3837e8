//! The response time of each task: from its arrival, or the start of the run, to its completion.

use crate::engine::Time;
use crate::workload::TaskId;

/// Collects arrivals and completions. Its buffers are reused from run to run.
#[derive(Clone, Debug, Default)]
pub(super) struct ResponseTimes {
    /// The last completion of each task. [`ResponseTimes::finish`] turns these into response times, in no particular
    /// order.
    times: Vec<Time>,
    is_finished: bool,
    /// The tasks that were not there from the start.
    arrivals: Vec<(TaskId, Time)>,
    /// The number of tasks that arrive first, and are left out of the times.
    pub(super) warm_up: usize,
}

impl ResponseTimes {
    pub(super) fn begin(&mut self, tasks: usize) {
        self.times.clear();
        self.times.resize(tasks, Time::ZERO);
        self.arrivals.clear();
        self.is_finished = false;
    }

    #[cold]
    pub(super) fn arrive(&mut self, task: TaskId, at: Time) {
        self.arrivals.push((task, at));
    }

    #[inline]
    pub(super) fn complete(&mut self, task: TaskId, at: Time) {
        if let Some(completion) = self.times.get_mut(task.index()) {
            *completion = at;
        }
    }

    /// Ends a completed run. Returns the 95th percentile by nearest rank, or `None` if there are no tasks.
    pub(super) fn finish(&mut self) -> Option<Time> {
        for &(task, arrival) in &self.arrivals {
            if let Some(time) = self.times.get_mut(task.index()) {
                *time = Time::from_us(time.as_us().saturating_sub(arrival.as_us()));
            }
        }
        self.is_finished = true;
        if self.warm_up > 0 {
            self.drop_warm_up();
        }

        // The index that the percentile would have if the times were sorted.
        let index = (self.times.len() * 95).div_ceil(100).checked_sub(1)?;
        let longer_count = self.times.len() - 1 - index;

        // In a small job the percentile is one of the two longest times, and one pass finds those faster than a
        // selection.
        if longer_count < 2 {
            return Some(two_longest(&self.times)[longer_count]);
        }
        let (_, percentile, _) = self.times.select_nth_unstable(index);
        Some(*percentile)
    }

    /// Keeps only the response times of the tasks that arrived after the warm-up.
    #[cold]
    fn drop_warm_up(&mut self) {
        let present_at_start = self.times.len().saturating_sub(self.arrivals.len());
        let early_arrivals = self.warm_up.saturating_sub(present_at_start);
        self.arrivals.sort_unstable_by_key(|&(task, arrival)| (arrival, task));

        let later = self.arrivals.iter().skip(early_arrivals);
        let times: Vec<Time> = later.filter_map(|(task, _)| self.times.get(task.index()).copied()).collect();
        if !times.is_empty() {
            self.times = times;
        }
    }

    /// Returns the mean of the response times in seconds. `finish` must have found a task.
    #[cold]
    pub(super) fn mean_seconds(&self) -> f64 {
        self.times.iter().map(|time| time.as_secs()).sum::<f64>() / self.times.len() as f64
    }

    /// Returns true if most tasks arrived after the start.
    #[inline]
    pub(super) fn is_stream(&self) -> bool {
        2 * self.arrivals.len() > self.times.len()
    }

    /// Returns a percentile by nearest rank. `finish` must have found a task.
    #[cold]
    pub(super) fn percentile(&mut self, percent: usize) -> Time {
        let index = (self.times.len() * percent).div_ceil(100) - 1;
        let (_, percentile, _) = self.times.select_nth_unstable(index);
        *percentile
    }

    /// Returns the response times in no particular order; none before `finish` has been called.
    pub(super) fn all(&self) -> &[Time] {
        if self.is_finished { &self.times } else { &[] }
    }

    /// Returns the number of response times up to `limit`; 0 before `finish` has been called.
    pub(super) fn count_within(&self, limit: Time) -> usize {
        self.all().iter().filter(|&&time| time <= limit).count()
    }
}

/// Returns the longest time, and then the second longest.
fn two_longest(times: &[Time]) -> [Time; 2] {
    let [mut first, mut second] = [Time::ZERO; 2];
    for &time in times {
        second = second.max(time.min(first));
        first = first.max(time);
    }
    [first, second]
}
