//! Corrects the variation between simulated runs. Runs that are resampled from a few recordings vary less than new runs
//! would, so this module estimates the variation to add.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::prediction::calibration::Demonstration;
use crate::scaling::stats;
use crate::scenario::learned_profile::run_effect::SHORTEST_S;

/// With fewer degrees of freedom, the variance is not estimated and nothing is added.
const MIN_DEGREES_OF_FREEDOM: f64 = 2.0;
/// Returns the log standard deviation to add to resampled runs.
///
/// The length of a run is the sum of its calls' latencies. Let s be the log standard deviation of that length. A new
/// run has variance s^2 (1 + 1/k) around the mean of k runs. A resampled run has only s^2 (1 - 1/k), so 2 s^2/k is
/// missing.
pub(super) fn spread_of_runs(demonstrations: &[&Demonstration]) -> f64 {
    // A cell holds the log lengths of comparable runs: those with the same task graph and team size.
    let mut cells: BTreeMap<(u64, u32), Vec<f64>> = BTreeMap::new();
    for demonstration in demonstrations {
        let seconds: f64 = demonstration.calls().map(|call| call.latency_s).sum();
        let cell = cells.entry((demonstration.work.shape, demonstration.agents)).or_default();
        cell.push(math::ln(seconds.max(SHORTEST_S)));
    }

    let mut squares = 0.0;
    let mut degrees_of_freedom = 0.0;
    let mut runs = 0.0;
    for lengths in cells.values() {
        squares += stats::squared_deviations(lengths);
        degrees_of_freedom += lengths.len() as f64 - 1.0;
        runs += lengths.len() as f64;
    }

    if degrees_of_freedom < MIN_DEGREES_OF_FREEDOM {
        return 0.0;
    }
    let runs_per_cell = runs / cells.len() as f64;
    let missing_variance = 2.0 * squares / degrees_of_freedom / runs_per_cell;
    missing_variance.sqrt()
}
