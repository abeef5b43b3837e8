//! What a front end needs from a running sweep besides its rows: the work that is left, and the finished points after an
//! interruption.
//!
//! Work is counted in simulated events, because a run of a large team under a rate limit can take a hundred times as long
//! as a run of one agent.

use std::sync::atomic::{AtomicU64, Ordering};

/// The options of [`Sweep::stream_watched`](crate::experiment::Sweep::stream_watched).
#[derive(Clone, Copy)]
pub struct Watch<'a> {
    /// The number of points that are to be run.
    pub points: usize,
    /// The sweep updates this count before each call of `Control::done`.
    pub effort: &'a SweepEffort,
    /// If true, a sweep that is stopped passes on the finished points of its last block. It calls the sink again after
    /// each gap between them.
    pub keeps_finished_points: bool,
}

/// The events that a sweep has simulated, and the number that it expects in all.
#[derive(Default)]
pub struct SweepEffort {
    spent: AtomicU64,
    /// Zero until the first estimate.
    expected: AtomicU64,
}

impl SweepEffort {
    pub fn spent(&self) -> u64 {
        self.spent.load(Ordering::Relaxed)
    }

    /// Returns `None` until every point of the first block has run once. The estimate changes as runs finish.
    pub fn expected(&self) -> Option<u64> {
        let expected = self.expected.load(Ordering::Relaxed);
        (expected > 0).then(|| expected.max(self.spent()))
    }

    pub(super) fn add(&self, events: u64) {
        self.spent.fetch_add(events, Ordering::Relaxed);
    }
}

impl Watch<'_> {
    /// Updates the estimate. The `started_points` need `events_left` more, and stand for the points that follow them.
    pub(super) fn expect(&self, started_points: usize, events_left: u64) {
        let of_started_points = self.effort.spent().saturating_add(events_left);
        let factor = (self.points as f64 / started_points.max(1) as f64).max(1.0);
        self.effort.expected.store((of_started_points as f64 * factor) as u64, Ordering::Relaxed);
    }
}
