//! Splits the latency that a call model does not explain into two random effects, both on a log scale.
//!
//! The run effect (`run_effect`) is shared by all calls of a run. The residual (`log_residual`) is what remains for
//! each single call.
//!
//! This module also derives `left_some`, the other field of a trajectory that a profile file does not store.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::engine::math;
use crate::scaling::stats::mean;
use crate::team::{CallModel, LearnedPolicy, RecordedCall, Trajectory};

/// The shortest latency in seconds. Shorter latencies are raised to this value.
pub(crate) const SHORTEST_S: f64 = 0.3;

/// Identifies a cell, which is a group of comparable runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CellKey {
    /// True if the tasks were assigned in advance.
    is_dealt: bool,
    /// The index of the call model.
    call_model: u32,
    /// The digest of the dependency graph.
    shape: u64,
}

impl CellKey {
    fn new(trajectory: &Trajectory) -> CellKey {
        CellKey { is_dealt: trajectory.is_dealt, call_model: trajectory.call_model, shape: trajectory.work.shape }
    }
}

/// The residuals of the calls in one cell, by run.
type Cell = BTreeMap<u32, Vec<f64>>;

/// The variance of the residuals, split by its source.
#[derive(Clone, Copy, Debug)]
struct VarianceComponents {
    /// The variance between the runs of a cell.
    between: f64,
    /// The variance between the calls of a run.
    within: f64,
}

/// Estimates and sets the field `log_residual` of every call, and the field `run_effect` of every trajectory.
///
/// The run effect is the best linear unbiased prediction with variance components by moments (Henderson 1975; Searle et
/// al. 1992). The mean residual of a run is shrunk towards 0. The fewer and noisier its calls, the more it is shrunk.
pub(crate) fn log_residual(learned_policy: &mut LearnedPolicy) {
    let cells = residuals_by_cell(learned_policy);
    let cell_means: BTreeMap<CellKey, f64> = cells.iter().map(|(key, cell)| (*key, cell_mean(cell))).collect();

    // Runs whose tasks were assigned in advance have separate variances from all other runs.
    let variances_where = |is_dealt: bool| {
        variance_components(cells.iter().filter(|(key, _)| key.is_dealt == is_dealt).map(|(_, cell)| cell))
    };
    let claimed_variances = variances_where(false);
    let assigned_variances = variances_where(true);

    for trajectory in &mut learned_policy.trajectories {
        let Some(call_model) = learned_policy.call_models.get(trajectory.call_model as usize) else { continue };
        let key = CellKey::new(trajectory);
        let residuals = cells.get(&key).and_then(|cell| cell.get(&trajectory.run)).map_or(&[][..], Vec::as_slice);
        let mean_of_cell = cell_means.get(&key).copied().unwrap_or(0.0);

        let VarianceComponents { between, within } =
            if trajectory.is_dealt { assigned_variances } else { claimed_variances };
        let variance_of_run_mean = between + within / residuals.len().max(1) as f64;
        // The lower bound avoids 0 / 0 if there is no variance at all.
        let shrinkage = between / variance_of_run_mean.max(f64::MIN_POSITIVE);
        trajectory.run_effect = shrinkage * (mean(residuals.iter().copied()).unwrap_or(0.0) - mean_of_cell);

        for recorded_call in learned_policy.recorded_calls.get_mut(call_range(trajectory)).unwrap_or_default() {
            recorded_call.log_residual = residual(call_model, recorded_call) - mean_of_cell - trajectory.run_effect;
        }
    }
}

/// Groups the residuals of all recorded calls by cell and run.
fn residuals_by_cell(learned_policy: &LearnedPolicy) -> BTreeMap<CellKey, Cell> {
    let mut cells: BTreeMap<CellKey, Cell> = BTreeMap::new();
    for trajectory in &learned_policy.trajectories {
        let Some(call_model) = learned_policy.call_models.get(trajectory.call_model as usize) else { continue };
        let calls = learned_policy.recorded_calls.get(call_range(trajectory)).unwrap_or_default();
        let residuals = calls.iter().map(|recorded_call| residual(call_model, recorded_call));

        let cell = cells.entry(CellKey::new(trajectory)).or_default();
        cell.entry(trajectory.run).or_default().extend(residuals);
    }
    cells
}

/// Sets the field `left_some` of each trajectory of an agent that worked alone: true if the agent left tasks undone.
pub(crate) fn left_some(learned_policy: &mut LearnedPolicy) {
    for trajectory in learned_policy.trajectories.iter_mut().filter(|trajectory| trajectory.agents == 1) {
        let calls = learned_policy.recorded_calls.get(call_range(trajectory)).unwrap_or_default();
        let finished: u32 = calls.iter().flat_map(|recorded_call| recorded_call.completes).map(u32::from).sum();
        trajectory.left_some = calls.first().is_some_and(|first| finished < u32::from(first.observation.total));
    }
}

/// Returns the indices of a trajectory's calls in `recorded_calls`.
fn call_range(trajectory: &Trajectory) -> Range<usize> {
    trajectory.first as usize..(trajectory.first + trajectory.calls) as usize
}

/// Returns the log of a call's latency over the prediction of its call model.
fn residual(call_model: &CallModel, recorded_call: &RecordedCall) -> f64 {
    log_latency(recorded_call) - math::ln(call_model.typical_s(f64::from(recorded_call.files)))
}

/// Returns the mean residual over all runs of a cell.
fn cell_mean(cell: &Cell) -> f64 {
    mean(cell.values().flatten().copied()).unwrap_or(0.0)
}

/// Estimates the variances between and within runs, pooled over `cells`, by an analysis of variance with unequal group
/// sizes.
fn variance_components<'a>(cells: impl Iterator<Item = &'a Cell>) -> VarianceComponents {
    let mut within_squares = 0.0;
    let mut within_degrees = 0.0;
    let mut between_squares = 0.0;
    let mut between_degrees = 0.0;
    // The expected value of `between_squares` is `between_degrees * within + scale * between`.
    let mut scale = 0.0;
    for cell in cells {
        let grand_mean = cell_mean(cell);
        for run in cell.values() {
            let run_mean = mean(run.iter().copied()).unwrap_or(0.0);
            within_squares += run.iter().map(|value| (value - run_mean) * (value - run_mean)).sum::<f64>();
            within_degrees += run.len() as f64 - 1.0;
            between_squares += run.len() as f64 * (run_mean - grand_mean) * (run_mean - grand_mean);
        }

        between_degrees += cell.len() as f64 - 1.0;
        let calls = cell.values().map(Vec::len).sum::<usize>() as f64;
        let squared_run_sizes: f64 = cell.values().map(|run| (run.len() * run.len()) as f64).sum();
        scale += calls - squared_run_sizes / calls.max(1.0);
    }

    let within = if within_degrees > 0.0 { within_squares / within_degrees } else { 0.0 };
    let between = if scale > 0.0 { ((between_squares - between_degrees * within) / scale).max(0.0) } else { 0.0 };
    VarianceComponents { between, within }
}

/// Returns the logarithm of a call's latency.
pub(crate) fn log_latency(recorded_call: &RecordedCall) -> f64 {
    math::ln(recorded_call.latency_s.max(SHORTEST_S))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Purpose, rng::Keys};

    #[test]
    fn variances_between_and_within_runs_are_separated() {
        let mut stream = Keys::new(4, 5).stream(Purpose::RandomEffect, 6);
        for (between, within) in [(0.0, 1.0), (0.5, 0.5), (0.3, 0.0)] {
            // Each cell has a different mean, and runs of 2 to 9 calls.
            let cells: Vec<Cell> = (0..300)
                .map(|cell| {
                    let run = |run: usize| {
                        let run_effect = stream.normal() * f64::sqrt(between) + f64::from(cell);
                        (0..2 + run).map(|_| run_effect + stream.normal() * f64::sqrt(within)).collect()
                    };
                    (0..).zip((0..8).map(run)).collect()
                })
                .collect();
            let estimates = variance_components(cells.iter());
            assert!(
                (estimates.between - between).abs() < 0.05 && (estimates.within - within).abs() < 0.05,
                "{estimates:?}"
            );
        }
        let empty = variance_components(std::iter::empty());
        assert!(empty.between.abs() < 1e-12 && empty.within.abs() < 1e-12);
    }

    #[test]
    fn the_effect_of_a_run_is_shrunk_more_when_it_has_few_calls() {
        let mut learned_policy = LearnedPolicy {
            call_models: vec![CallModel { idle_s: 1.0, base_s: 1.0, ..CallModel::default() }],
            ..LearnedPolicy::default()
        };
        // Noise alternates in sign, so that the mean of a run is its effect.
        for (run, (calls, run_effect)) in [(2, 0.5), (2, -0.5), (20, 0.5), (20, -0.5)].into_iter().enumerate() {
            let first = learned_policy.recorded_calls.len() as u32;
            learned_policy.recorded_calls.extend((0..calls).map(|call| {
                let noise = if call % 2 == 0 { 0.6 } else { -0.6 };
                RecordedCall { latency_s: math::exp(run_effect + noise), ..RecordedCall::default() }
            }));
            let run = run as u32;
            learned_policy.trajectories.push(Trajectory { first, calls, run, agents: 1, ..Trajectory::default() });
        }
        log_residual(&mut learned_policy);
        let paces: Vec<f64> = learned_policy.trajectories.iter().map(|trajectory| trajectory.run_effect).collect();
        assert!(paces[0] > 0.05 && paces[0] < 0.9 * paces[2] && paces[2] < 0.5, "{paces:?}");
        assert!((paces[0] + paces[1]).abs() < 1e-9 && (paces[2] + paces[3]).abs() < 1e-9);
        // The residuals of the calls contain what the run effect does not.
        let first = &learned_policy.recorded_calls[0];
        assert!((first.log_residual + paces[0] - 1.1).abs() < 1e-9, "{}", first.log_residual);
    }
}
