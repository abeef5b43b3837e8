//! Tests the bounds on the requests of a point that is overloaded, or whose requests keep coming.

use crate::engine::{ROUNDING_ERROR, number};
use crate::experiment::Replications;
use crate::experiment::baseline::claim_status::{Bounds, ClaimFinding, ClaimStatus};
use crate::experiment::baseline::outcome::{FAILED_REQUESTS, is_time};
use crate::experiment::requests::{
    Estimate, Load, LongRunBudget, LongRuns, RequestMetric, RequestPoint, RunState, is_steady_metric,
};
use crate::scaling::Summary;

/// The load of a point, and its long runs if its requests keep coming.
pub(super) struct ArrivalRuns {
    load: Option<Load>,
    long_runs: Option<LongRuns>,
}

impl ArrivalRuns {
    /// Makes long runs until they decide all `bounded` metrics, as far as the budget allows.
    pub(super) fn new(point: RequestPoint<'_>, bounded: &[(&str, Bounds)], budget: LongRunBudget<'_>) -> ArrivalRuns {
        let mut row = point.sampled_row();
        let is_decided = |runs: &Replications, state| {
            bounded.iter().all(|&(metric, bounds)| {
                let Some(estimate) = steady_estimate(runs, metric) else { return true };
                if state == RunState::MayBeTooShort {
                    is_already_too_slow(metric, estimate, bounds)
                } else {
                    status_of(estimate, bounds) != ClaimStatus::Inconclusive
                }
            })
        };
        let needs_long_runs = bounded.iter().any(|&(metric, _)| is_steady_metric(metric) || metric == FAILED_REQUESTS);
        let long_runs = if needs_long_runs { point.settle_until(&mut row, budget, None, &is_decided) } else { None };
        ArrivalRuns { load: row.load, long_runs }
    }

    /// Tests the bounds on a metric. Returns `None` if the usual runs of the point decide it.
    pub(super) fn test(&self, metric: &str, bounds: Bounds, witness: &str) -> Option<ClaimFinding> {
        let finding =
            |status, text, margin| ClaimFinding { status, witness: witness.to_owned(), found: None, text, margin };
        if is_time(metric)
            && let Some(Load { utilisation: Some(utilisation), is_overloaded: true, .. }) = self.load
        {
            let status = if bounds.at_most.is_some() { ClaimStatus::Violated } else { ClaimStatus::Satisfied };
            let text = format!("{metric}: overloaded, at {} of the capacity", number::percent(utilisation));
            return Some(finding(status, text, f64::NEG_INFINITY));
        }

        let long_runs = self.long_runs.as_ref()?;
        let estimate = steady_estimate(&long_runs.runs, metric)?;
        let status = status_of(estimate, bounds);
        if !long_runs.is_long_enough && !is_already_too_slow(metric, estimate, bounds) {
            return Some(finding(ClaimStatus::Inconclusive, format!("{metric}: the runs have not settled"), 0.0));
        }
        let found = estimate.interval();
        Some(ClaimFinding { found: Some(found), ..finding(status, metric.to_owned(), bounds.margin(found)) })
    }
}

/// Returns true if a time exceeds its upper bound. Longer runs would only raise it.
fn is_already_too_slow(metric: &str, estimate: Estimate, bounds: Bounds) -> bool {
    is_time(metric) && bounds.at_most.is_some_and(|bound| estimate.low > bound)
}

/// Returns the figure of a metric in long runs, or `None` if it is not taken from them.
fn steady_estimate(runs: &Replications, metric: &str) -> Option<Estimate> {
    if metric != FAILED_REQUESTS && !is_steady_metric(metric) {
        return None;
    }
    if let Some(kind) = RequestMetric::named(metric) {
        return runs.request_metric(kind);
    }

    // Failed requests are counted, but bounded as a share.
    let divisor = if metric == FAILED_REQUESTS { runs.requests().requests_per_run() as f64 } else { 1.0 };
    let mut values: Vec<f64> = runs.completed(metric).into_iter().map(|value| value / divisor).collect();
    let summary = Summary::from_sample(&mut values)?;
    let widening = if is_time(metric) { runs.requests().widening(summary.n) } else { 1.0 };
    Some(Estimate::around(summary.mean, summary.half_width * widening))
}

/// Returns whether the interval of a figure of requests is within the bounds.
pub(super) fn status_of(estimate: Estimate, bounds: Bounds) -> ClaimStatus {
    // An exact figure that equals its bound must not fail by a rounding error.
    let slack = if estimate.is_exact() { ROUNDING_ERROR * estimate.value } else { 0.0 };
    bounds.widened_by(slack).status_between(estimate.low, estimate.high)
}
