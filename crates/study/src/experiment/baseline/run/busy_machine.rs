//! Keeps a busy machine from deciding the check of a rehearsal. Arrays of two values are `[before, now]`.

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
