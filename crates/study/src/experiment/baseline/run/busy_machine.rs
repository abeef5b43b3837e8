//! Keeps a busy machine from deciding the check of a rehearsal. Arrays of two values are `[before, now]`.

use brooks_base::calls::left_out_allowance;

use super::comparison::{RunComparison, RunDoubt, RunMetric, RunMetricKind};
use super::queueing::Queueing;
use crate::experiment::baseline::outcome::CheckVerdict;

impl Queueing {
    /// Returns the seconds by which a metric may have grown.
    pub fn seconds_in(self, kind: RunMetricKind) -> f64 {
        match kind {
            RunMetricKind::Time => self.during_calls_us as f64 / 1e6,
            RunMetricKind::OutsideCalls => self.outside_calls_us as f64 / 1e6,
            _ => 0.0,
        }
    }
}

/// Passes the times if only one of two rehearsals is exact, and the computing that it may leave out explains the change.
pub(super) fn allow_for_computing(comparison: &mut RunComparison, is_exact: [bool; 2]) {
    let Some(time) = comparison.metric(RunMetricKind::Time) else { return };
    let [before, now] = time.values;
    let (exact, other) = match is_exact {
        [true, false] => (before, now),
        [false, true] => (now, before),
        _ => return,
    };
    if other < exact || is_longer(time, other - left_out_allowance(exact), exact) {
        return;
    }

    for metric in &mut comparison.metrics {
        let is_about_time = matches!(metric.figure, RunMetricKind::Time | RunMetricKind::Concurrency);
        if is_about_time && metric.verdict.is_some_and(CheckVerdict::is_change) {
            metric.verdict = Some(CheckVerdict::Equivalent);
        }
    }
}

/// Makes a time inconclusive if it would get another verdict without the waits for a core.
pub(super) fn doubt_times(comparison: &mut RunComparison, queueing: [Queueing; 2]) {
    comparison.queueing = queueing;
    for metric in &mut comparison.metrics {
        let [queued_before, queued_now] = queueing.map(|queueing| queueing.seconds_in(metric.figure));
        let [before, now] = metric.values;
        let doubt = match metric.verdict {
            Some(CheckVerdict::Worse) if queued_now > 0.0 && !is_longer(metric, now - queued_now, before) => {
                RunDoubt::BusyMachine
            }
            Some(CheckVerdict::Better) if queued_before > 0.0 && !is_longer(metric, before - queued_before, now) => {
                RunDoubt::BusyBaseline
            }
            Some(CheckVerdict::Equivalent)
                if queued_before > 0.0
                    && metric.figure == RunMetricKind::Time
                    && is_longer(metric, now - queued_now, before - queued_before) =>
            {
                RunDoubt::BusyBaseline
            }
            _ => continue,
        };
        metric.verdict = Some(CheckVerdict::Inconclusive);
        metric.doubt = Some(doubt);
    }
}

/// Returns true if a time exceeds another by more than the tolerance of the metric.
fn is_longer(metric: &RunMetric, seconds: f64, other: f64) -> bool {
    let allowed = metric.tolerance.unwrap_or(0.0) * other;
    seconds - other > allowed.max(RunComparison::REHEARSAL_SLACK_S)
}
