//! Judges what a recording says beyond its calls: how the program ended, and its time before and after them.

use super::comparison::{RunDoubt, RunMetric, RunMetricKind};
use super::record::RunRecord;
use crate::experiment::baseline::outcome::{CheckVerdict, DEFAULT_TOLERANCE};
use crate::experiment::baseline::requests::Tolerances;
use crate::trace::series::{ProgramEnding, noise_outside_calls};

/// A shorter time counts as this many seconds, so that a relative change exists.
const SHORTEST_SECONDS: f64 = 0.001;

/// Returns a metric only if the program ended in another way than for the baseline, or may have done so.
pub(super) fn compare_endings(runs: [&RunRecord; 2]) -> Option<RunMetric> {
    let [before, now] = runs.map(|run| run.ending);
    let now = now?;
    if now == before.unwrap_or(ProgramEnding::SUCCESS) {
        return None;
    }

    let codes = runs.map(|run| run.ending?.exit_code());
    Some(RunMetric {
        figure: RunMetricKind::Ending,
        values: codes.map(|code| code.map_or(0.0, f64::from)),
        is_known: codes.map(|code| code.is_some()),
        change: 0.0,
        interval: None,
        tolerance: None,
        verdict: Some(if before.is_some() { CheckVerdict::Worse } else { CheckVerdict::Inconclusive }),
        doubt: before.is_none().then_some(RunDoubt::UnknownEnding),
    })
}

/// Compares the time outside the calls. It may rise by its noise, or by a tolerance of the whole run if that is more.
/// A fall never counts as a change, because the baseline's run may have started with cold caches.
pub(super) fn compare_times(runs: [&RunRecord; 2], tolerances: &Tolerances) -> Option<RunMetric> {
    let [before, now] = runs.map(|run| Some(run.outside_us? as f64 / 1e6 / run.runs as f64));
    let values @ [before, now] = [before?, now?].map(|seconds| seconds.max(SHORTEST_SECONDS));

    let share = tolerances.user_tolerance(RunMetricKind::Time.key()).unwrap_or(DEFAULT_TOLERANCE);
    let noise = noise_outside_calls(before) + rise_on_slower_processor(runs[1], before);
    let allowed_rise = noise.max(share * (runs[0].seconds() + before));
    Some(RunMetric {
        figure: RunMetricKind::OutsideCalls,
        values,
        is_known: [true; 2],
        change: now / before - 1.0,
        interval: None,
        tolerance: Some(allowed_rise / before),
        verdict: Some(if now - before > allowed_rise { CheckVerdict::Worse } else { CheckVerdict::Equivalent }),
        doubt: None,
    })
}

/// Returns the seconds that a slower processor may have added to the baseline's time outside the calls.
///
/// Start-up is mostly the loading of packages, and its time can double on another machine, or on a shared one a moment
/// later, without any wait for a core. Only processor time beyond the baseline's start-up counts, and no new wait.
fn rise_on_slower_processor(now: &RunRecord, seconds_before: f64) -> f64 {
    let cpu_seconds = now.cpu_us.unwrap_or(0) as f64 / 1e6 / now.runs as f64;
    (cpu_seconds - seconds_before).clamp(0.0, seconds_before)
}
