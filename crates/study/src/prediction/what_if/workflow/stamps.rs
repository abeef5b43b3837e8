//! Computes how uncertain the times of a row are if the recording has coarse, late or unclear time stamps.
//!
//! A value that is rounded to a step `s` has an error with the variance `s² / 12`, and the gap between two stamps has
//! twice that. A request has such a gap before each new role. Rounded durations add the error of each call in a slot.
//! A random delay acts like rounding, but the offset between two clocks is the same in every request.

use crate::prediction::what_if::workflow::ranges::TimeRanges;
use crate::prediction::what_if::workflow::row::WorkflowRow;
use crate::scenario::RecordedRuns;
use crate::trace::ledger::Stamps;

/// A range reaches this many standard errors to each side.
const STANDARD_ERRORS: f64 = 2.0;
/// A range is shown instead of a time if its high end exceeds its low end by more than this share.
const WIDE: f64 = 0.25;

/// What the errors of all rows depend on.
pub(super) struct StampErrors {
    requests: f64,
    calls: f64,
    widest: f64,
    /// The variance of the sum of the gaps in a request.
    gap_variance: f64,
    /// The variance of one duration.
    duration_variance: f64,
    /// The seconds by which rounded durations can lengthen the slowest branches of a request.
    branch_bias: f64,
    /// The share of the time that is spent in gaps which the stamps alone may have caused.
    doubtful_share: f64,
    /// The seconds of error that do not average out over the requests.
    systematic: f64,
    /// The workers of a recorded pool. More workers divide the systematic error among them.
    pool_workers: Option<f64>,
    /// The mean seconds by which late stamps lengthen a call.
    call_bias: f64,
    /// The number of times that the role changes in a request.
    gaps: f64,
}

impl StampErrors {
    pub(super) fn new(runs: &RecordedRuns, stamps: Stamps) -> StampErrors {
        let step = stamps.uncertainty().as_secs();
        let duration_step = stamps.duration_resolution().as_secs();
        let gaps = (runs.mean(|run| run.roles.len() as f64) - 1.0).max(1.0);
        StampErrors {
            requests: runs.likely().len() as f64,
            calls: runs.mean(|run| run.calls().count() as f64),
            widest: runs.widest() as f64,
            gap_variance: gaps * step * step / 6.0,
            duration_variance: duration_step * duration_step / 6.0,
            branch_bias: runs.mean(|run| run.branch_roles().len() as f64) * duration_step / 2.0,
            doubtful_share: if stamps.is_irregular { share_of_short_gaps(runs, stamps) } else { 0.0 },
            systematic: (stamps.delay + stamps.side_doubt).as_secs(),
            pool_workers: runs.pool.as_ref().map(|pool| pool.workers as f64),
            call_bias: if stamps.has_late_ends { stamps.delay.as_secs() / 2.0 } else { 0.0 },
            gaps,
        }
    }

    /// Gives a row the range of each of its times, and makes wide ranges the ones that the user is shown.
    pub(super) fn apply_to(&self, row: &mut WorkflowRow, concurrency: u32) {
        let slots = f64::from(concurrency).min(self.widest);
        let variance = self.gap_variance + self.duration_variance * self.calls / slots;
        let systematic = self.systematic * self.pool_workers.map_or(1.0, |workers| (workers / slots).min(1.0));
        let of_mean = STANDARD_ERRORS * (variance / self.requests).sqrt() + systematic;
        let of_percentile = of_mean.max(variance.sqrt() + systematic);
        let branch_bias = if slots > 1.0 { self.branch_bias } else { 0.0 };
        let calls_in_sequence = self.calls.min(self.gaps + self.calls / slots);
        let bias = branch_bias + self.call_bias * calls_in_sequence;

        let around = |seconds: Option<f64>, error: f64| {
            seconds.map(|seconds| ((seconds * (1.0 - self.doubtful_share) - error - bias).max(0.0), seconds + error))
        };
        let [mean, median, p95] = row.stats.times;
        // Under load, the first time is that of the whole run.
        let mean = mean.filter(|_| row.rate.is_none());
        let ranges: TimeRanges = [around(mean, of_mean), around(median, of_percentile), around(p95, of_percentile)];

        row.stamp_ranges = ranges;
        if row.stamp_range().is_some_and(|(low, high)| high > low * (1.0 + WIDE)) {
            row.widen(ranges);
        }
    }
}

/// Returns the share of all time that lies in gaps no longer than the margin of the stamps.
fn share_of_short_gaps(runs: &RecordedRuns, stamps: Stamps) -> f64 {
    let mut short_gaps = 0.0;
    let mut total = 0.0;
    for step in runs.likely().flat_map(|run| &run.tasks).flat_map(|task| &task.steps) {
        total += (step.gap + step.time).as_secs();
        if step.gap <= stamps.margin() {
            short_gaps += step.gap.as_secs();
        }
    }
    if total > 0.0 { short_gaps / total } else { 0.0 }
}
