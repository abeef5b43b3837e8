//! Means and approximate comparisons.

use brooks::internal::record::Metrics;

/// Asserts that `found` is within a relative tolerance of `expected`.
#[track_caller]
pub(crate) fn assert_near(found: f64, expected: f64, tolerance: f64) {
    assert!((found - expected).abs() <= tolerance * expected.abs(), "{found} instead of {expected}");
}

/// Returns the mean of one metric over the runs.
pub(crate) fn mean(runs: &[Metrics], metric: impl Fn(&Metrics) -> f64) -> f64 {
    runs.iter().map(metric).sum::<f64>() / runs.len() as f64
}
