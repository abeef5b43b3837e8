//! Puts tasks into slots by their times, and measures how those slots were used.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use crate::engine::Time;
use crate::scaling::stats::{mean, quantile_of};

/// An overlap of up to this time within one slot is put down to the way in which times are logged.
pub(super) const SLOT_SLACK: Time = Time::from_us(20_000);
/// Tasks fill at least this share of their slots' time in any pool.
pub(super) const LEAST_BUSY_SHARE: f64 = 1.0 / 3.0;
/// Steady pauses vary by less than this share of a cycle, which is a task and the pause after it.
const STEADY_SHARE_OF_CYCLE: f64 = 0.1;
/// They also vary by less than this share of the cycles' own variation. Under a timer, the cycles are the steady part.
const STEADY_SHARE_OF_SPREAD: f64 = 0.5;

/// The time for which a task held a slot.
#[derive(Clone, Copy, Debug)]
pub(super) struct TaskSpan {
    pub(super) start: Time,
    pub(super) end: Time,
    /// The time until which the task is known to have run. It is before `end` if that is estimated.
    pub(super) certain_end: Time,
    pub(super) worker: Option<usize>,
}

impl TaskSpan {
    pub(super) fn duration(&self) -> Time {
        self.end - self.start
    }

    /// Returns the span from the first start to the last end of some tasks.
    pub(super) fn around(spans: &[TaskSpan]) -> TaskSpan {
        let start = spans.first().map_or(Time::ZERO, |span| span.start);
        let end = spans.iter().map(|span| span.end).fold(start, Time::max);
        TaskSpan { start, end, certain_end: end, worker: None }
    }
}

pub(super) fn median_duration(spans: &[TaskSpan]) -> Time {
    let mut durations: Vec<Time> = spans.iter().map(TaskSpan::duration).collect();
    durations.sort_unstable();
    durations.get(durations.len() / 2).copied().unwrap_or_default()
}

/// The slots of some tasks, which are in the order of their starts.
pub(super) struct Slots<'a> {
    spans: &'a [TaskSpan],
    slack: Time,
    /// The time at which each slot was first used.
    opened: Vec<Time>,
    pub(super) slot_of_task: Vec<usize>,
    /// The pairs of tasks that followed each other in one slot.
    pub(super) handovers: Vec<(usize, usize)>,
}

impl<'a> Slots<'a> {
    /// Gives each task its worker's slot, or else the slot that came free first.
    pub(super) fn new(spans: &'a [TaskSpan], slack: Time) -> Slots<'a> {
        Slots::fill(spans, slack, |span| span.worker)
    }

    /// Uses as few slots as the times allow, whoever the workers were.
    pub(super) fn fewest(spans: &'a [TaskSpan], slack: Time) -> Slots<'a> {
        Slots::fill(spans, slack, |_| None)
    }

    fn fill(spans: &'a [TaskSpan], slack: Time, worker_of: fn(&TaskSpan) -> Option<usize>) -> Slots<'a> {
        let mut slots = Slots { spans, slack, opened: Vec::new(), slot_of_task: Vec::new(), handovers: Vec::new() };
        let mut last_task_by_worker = BTreeMap::new();
        let mut running: BinaryHeap<Reverse<(Time, usize)>> = BinaryHeap::new();
        for (index, span) in spans.iter().enumerate() {
            let predecessor = if let Some(worker) = worker_of(span) {
                last_task_by_worker.insert(worker, index)
            } else {
                let is_slot_free = running.peek().is_some_and(|Reverse((end, _))| *end <= span.start + slack);
                let finished = if is_slot_free { running.pop() } else { None };
                running.push(Reverse((span.certain_end, index)));
                finished.map(|Reverse((_, task))| task)
            };

            if let Some(task) = predecessor {
                slots.slot_of_task.push(slots.slot_of_task[task]);
                slots.handovers.push((task, index));
            } else {
                slots.slot_of_task.push(slots.opened.len());
                slots.opened.push(span.start);
            }
        }
        slots
    }

    pub(super) fn count(&self) -> usize {
        self.opened.len()
    }

    /// Returns the seconds between the two tasks of each handover. An overlap counts as negative.
    pub(super) fn pauses(&self) -> Vec<f64> {
        let pairs = self.handovers.iter().map(|&(before, after)| (self.spans[before], self.spans[after]));
        pairs.map(|(before, after)| after.start.as_secs() - before.end.as_secs()).collect()
    }

    /// Returns for each task the seconds for which its slot had been free.
    pub(super) fn waits(&self) -> Vec<f64> {
        let mut waits = vec![0.0; self.spans.len()];
        for (&(_, task), pause) in self.handovers.iter().zip(self.pauses()) {
            waits[task] = pause;
        }
        waits
    }

    pub(super) fn median_pause(&self) -> Time {
        Time::from_secs(quantile_of(self.pauses(), 0.5).unwrap_or(0.0).max(0.0))
    }

    pub(super) fn open_within(&self, time: Time) -> bool {
        self.opened.last().is_some_and(|&last| last < self.opened[0] + time)
    }

    /// Returns the share of the slots' time that tasks filled, until the last task started.
    pub(super) fn busy_share(&self) -> f64 {
        let [first, .., last] = self.spans else { return 0.0 };
        let busy: f64 = self.spans.iter().map(|span| (span.end.min(last.start) - span.start).as_secs()).sum();
        let available = self.count() as f64 * (last.start - first.start).as_secs();
        if available > 0.0 { busy / available } else { 0.0 }
    }

    /// Returns true if starts follow ends, rather than a clock or arrivals.
    pub(super) fn is_steady(&self) -> bool {
        let pauses = self.pauses();
        let cycles = self.handovers.iter().map(|&(before, after)| self.spans[after].start - self.spans[before].start);
        let cycles: Vec<f64> = cycles.map(Time::as_secs).collect();
        let Some((mean_pause, mean_cycle)) = mean(pauses.iter().copied()).zip(mean(cycles.iter().copied())) else {
            return false;
        };

        let allowed_spread = (STEADY_SHARE_OF_CYCLE * mean_cycle).min(STEADY_SHARE_OF_SPREAD * spread(&cycles));
        let is_even = spread(&pauses) <= allowed_spread + self.slack.as_secs() / 2.0;
        is_even && mean_pause <= (1.0 - LEAST_BUSY_SHARE) * mean_cycle
    }
}

/// Returns the mean distance from the median.
fn spread(values: &[f64]) -> f64 {
    let median = quantile_of(values.to_vec(), 0.5).unwrap_or(0.0);
    mean(values.iter().map(|value| (value - median).abs())).unwrap_or(0.0)
}
