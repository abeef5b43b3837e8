//! Gives each call of two recordings the times that do not depend on the provider's speed on that day.

use std::collections::BTreeMap;

use super::observed::{Exposure, Observed, Recordings, SHORTEST_SECONDS, calls, calls_mut};
use crate::trace::workflow::SpeedFit;

/// Sets the standard time, the nominal time and the exposure of each call, given its output tokens. Both recordings
/// count alike, so neither is favoured.
pub(super) fn apply(all: &mut Recordings<'_>, step_count: usize) {
    let mut replies: BTreeMap<&str, Vec<(f64, f64)>> = BTreeMap::new();
    for call in calls(all).filter(|call| call.recorded.is_reply()) {
        replies.entry(call.model).or_default().push((call.output.tokens, call.recorded.seconds()));
    }
    let speeds: BTreeMap<&str, Option<SpeedFit>> =
        replies.iter().map(|(model, replies)| (*model, SpeedFit::of(replies))).collect();
    let step_seconds = mean_step_seconds(all, step_count);

    for call in calls_mut(all).filter(|call| !call.recorded.failed) {
        if call.recorded.tool {
            call.nominal = step_seconds[call.step];
        } else if let Some(speed) = speeds[call.model] {
            call.standard = speed.seconds(call.output.tokens);
            call.nominal = call.standard;
        }
    }
    for request in all.iter_mut().flatten() {
        set_exposures(request, &step_seconds);
    }
}

/// Returns the mean time of each step's calls that succeeded.
fn mean_step_seconds(all: &Recordings<'_>, step_count: usize) -> Vec<f64> {
    let mut total_seconds = vec![0.0; step_count];
    let mut call_counts = vec![0.0; step_count];
    for call in calls(all).filter(|call| !call.recorded.failed) {
        total_seconds[call.step] += call.recorded.seconds();
        call_counts[call.step] += 1.0;
    }

    let means = total_seconds.into_iter().zip(call_counts).map(|(seconds, calls)| seconds / f64::max(calls, 1.0));
    means.map(|seconds| seconds.max(SHORTEST_SECONDS)).collect()
}

/// Sets the exposure of the parallel calls. All calls of a step are given its mean time, so only their order matters.
fn set_exposures(request: &mut Observed<'_>, step_seconds: &[f64]) {
    let schedule = &request.schedule;
    if !schedule.steps.iter().any(|step| step.is_parallel) {
        return;
    }
    let seconds: Vec<f64> = request.calls.iter().map(|call| step_seconds[call.step]).collect();
    let [fixed, stretched] = schedule.gaps(&seconds).map(|gaps| schedule.shares(&gaps, &seconds));

    for (index, call) in request.calls.iter_mut().enumerate().filter(|(index, _)| schedule.steps[*index].is_parallel) {
        call.exposure =
            Exposure { fixed_gaps: fixed[index] / seconds[index], stretched_gaps: stretched[index] / seconds[index] };
    }
}
