//! Estimates how much the time of a segment of recorded work would vary between attempts. Segments serve as the tasks
//! of a session that does not record the outcome of its tasks.
//!
//! A residual is the difference between the logarithm of a step's seconds and the value that a line fitted to similar
//! steps predicts.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::scaling::stats::{self, upper_median};
use crate::trace::model::TaskNoteKind;
use crate::trace::{RecordedWork, Trace, TraceStep};

/// Shorter steps count as steps of this many seconds in logarithms.
const SHORTEST_S: f64 = 0.05;
/// Fewest residuals that are used. With fewer, their spread is assumed.
pub(super) const MIN_RESIDUALS: usize = 8;
/// The assumed log standard deviation. In the recordings of arXiv 2603.12229, similar calls differ by 0.45 to 0.83
/// within a round.
const ASSUMED_LOG_SD: f64 = 0.5;
/// An estimated log standard deviation is capped at this value.
const MAX_LOG_SD: f64 = 2.0;
/// A group with fewer steps is fitted by its mean alone.
const MIN_STEPS_FOR_SLOPE: usize = 4;

/// How much the times of a session's segments vary. The segments themselves are in `RecordedWork`.
pub struct WorkSegments {
    /// Number of observed residuals; 0 if their distribution is assumed.
    pub(super) observed: usize,
    /// Log standard deviation between attempts on the median segment.
    pub(super) log_sd: f64,
}

impl WorkSegments {
    /// Estimates the variation of the segments in `work`.
    pub(super) fn new(trace: &Trace, work: &RecordedWork) -> WorkSegments {
        let mut steps = distinct_steps(trace, work);
        steps.retain(|step| !only_closes_tasks(step));
        let (calls, tools): (Vec<&TraceStep>, Vec<&TraceStep>) = steps.into_iter().partition(|step| step.is_call());
        let (call_residuals, call_sd) = residual_spread(trace, &calls);
        let (tool_residuals, tool_sd) = residual_spread(trace, &tools);

        let mut deviations: Vec<f64> =
            work.steps.iter().map(|steps| relative_sd(trace, steps, call_sd, tool_sd)).collect();
        let median_sd = upper_median(&mut deviations).unwrap_or(0.0);
        let log_sd = round_to_four_places(median_sd.clamp(0.0, MAX_LOG_SD));
        WorkSegments { observed: call_residuals + tool_residuals, log_sd }
    }
}

/// Returns true for a step that completes several tasks and writes nothing. Its time says nothing about the work.
fn only_closes_tasks(step: &TraceStep) -> bool {
    let completions = step.events.iter().filter(|note| note.event == TaskNoteKind::Complete);
    step.writes.is_empty() && completions.count() > 1
}

fn round_to_four_places(value: f64) -> f64 {
    (value * 1e4).round() / 1e4
}

/// Returns the relative standard deviation of the total time of independent `steps`, each given by index and seconds.
fn relative_sd(trace: &Trace, steps: &[(usize, f64)], call_sd: f64, tool_sd: f64) -> f64 {
    let mut sum = 0.0;
    let mut variance = 0.0;
    for &(index, seconds) in steps {
        let is_call = trace.steps.get(index).is_some_and(TraceStep::is_call);
        let sd = seconds * if is_call { call_sd } else { tool_sd };
        sum += seconds;
        variance += sd * sd;
    }
    if sum > 0.0 { variance.sqrt() / sum } else { 0.0 }
}

/// Returns the steps of all segments, each once, in the order of the trace.
fn distinct_steps<'a>(trace: &'a Trace, work: &RecordedWork) -> Vec<&'a TraceStep> {
    let mut indices: Vec<usize> = work.steps.iter().flatten().map(|(index, _)| *index).collect();
    indices.sort_unstable();
    indices.dedup();
    indices.iter().filter_map(|&index| trace.steps.get(index)).collect()
}

/// Returns the logarithms of the steps' values, minus the mean of the logarithms.
fn centered_logs(steps: &[&TraceStep], value: impl Fn(&TraceStep) -> f64) -> Vec<f64> {
    let logs: Vec<f64> = steps.iter().map(|step| math::ln(value(step))).collect();
    let mean = stats::mean(logs.iter().copied()).unwrap_or(0.0);
    logs.iter().map(|log| log - mean).collect()
}

/// Returns the number and the standard deviation of the residuals of `steps`.
///
/// Steps are grouped by the name of their tool. Each group gets a least-squares line of log seconds over log output
/// tokens.
fn residual_spread(trace: &Trace, steps: &[&TraceStep]) -> (usize, f64) {
    let mut steps_by_tool: BTreeMap<Option<&str>, Vec<&TraceStep>> = BTreeMap::new();
    for &step in steps {
        steps_by_tool.entry(step.more().tool.map(|tool| trace.name(tool))).or_default().push(step);
    }

    let mut residuals = Vec::new();
    let mut fitted_parameters = 0;
    for group in steps_by_tool.values().filter(|group| group.len() > 1) {
        let log_tokens = centered_logs(group, |step| 1.0 + f64::from(step.usage.output.unwrap_or(0)));
        let log_seconds = centered_logs(group, |step| (step.end - step.start).as_secs().max(SHORTEST_S));

        let squares: f64 = log_tokens.iter().map(|x| x * x).sum();
        let products: f64 = log_tokens.iter().zip(&log_seconds).map(|(x, y)| x * y).sum();
        let slope = if squares > 0.0 && group.len() >= MIN_STEPS_FOR_SLOPE { products / squares } else { 0.0 };
        fitted_parameters += if slope == 0.0 { 1 } else { 2 };
        residuals.extend(log_tokens.iter().zip(&log_seconds).map(|(x, y)| y - slope * x));
    }

    if residuals.len() < MIN_RESIDUALS {
        return (0, ASSUMED_LOG_SD);
    }
    let squares: f64 = residuals.iter().map(|residual| residual * residual).sum();
    (residuals.len(), (squares / (residuals.len() - fitted_parameters).max(1) as f64).sqrt())
}
