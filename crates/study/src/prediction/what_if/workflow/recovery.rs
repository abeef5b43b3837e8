//! Chooses among the timeouts, hedges or fallbacks that a sweep has tried.
//!
//! A short timeout always has the lowest times, because its requests fail. Only rows with few failures compete.

use crate::experiment::SweepResult;
use crate::experiment::requests::RequestMetric;
use crate::experiment::result::is_agents;
use crate::prediction::what_if::workflow::question::is_recovery_axis;
use crate::prediction::what_if::workflow::row::WorkflowRow;

/// A row competes if at most this share of its requests fails. Failures then hardly move its p95.
pub const MAX_ADVISED_FAILURES: f64 = 0.01;
/// A p95 that is at most this share above the lowest is as good. The p95 of 4,000 requests is about this uncertain.
const SAME_P95: f64 = 0.03;
/// A row is mentioned for its cost if it saves at least this share.
const NOTABLE_SAVING: f64 = 0.02;

/// The best row of a sweep that varies only how steps recover.
pub struct RecoveryChoice {
    /// The number of rows that are not overloaded, and have at most [`MAX_ADVISED_FAILURES`].
    pub reliable_rows: usize,
    pub overloaded_rows: usize,
    /// The reliable row with the lowest p95, or else the row with the fewest failures.
    pub best: usize,
    /// The other rows that match the best in p95 and failures. None of them has a lower mean.
    pub tied: Vec<usize>,
    /// The cheapest reliable row, if it is notably cheaper than the best.
    pub cheaper: Option<usize>,
}

impl RecoveryChoice {
    /// Returns `None` if the sweep varies anything else, or if no row has a p95 to compare.
    pub fn new(result: &SweepResult, rows: &[WorkflowRow]) -> Option<RecoveryChoice> {
        let has_one_concurrency = result.rows.iter().all(|row| row.agents == result.rows[0].agents);
        if rows.len() < 2 || !has_one_concurrency || !varies_only_recovery(&result.axes, rows) {
            return None;
        }
        let p95: Vec<f64> = rows.iter().map(|row| row.stats.p95()).collect::<Option<_>>()?;
        let stable: Vec<usize> = (0..rows.len()).filter(|&row| !rows[row].is_overloaded()).collect();
        let overloaded_rows = rows.len() - stable.len();

        let failures = |row: usize| rows[row].stats.failed_share;
        let cost = |row: usize| rows[row].stats.cost.unwrap_or(0.0);
        let reliable: Vec<usize> =
            stable.iter().copied().filter(|&row| failures(row) <= MAX_ADVISED_FAILURES).collect();
        let Some(lowest_p95) = reliable.iter().map(|&row| p95[row]).reduce(f64::min) else {
            let best = stable.iter().copied().min_by(|&a, &b| failures(a).total_cmp(&failures(b)))?;
            return Some(RecoveryChoice { reliable_rows: 0, overloaded_rows, best, tied: Vec::new(), cheaper: None });
        };

        let fastest = reliable.iter().copied().filter(|&row| p95[row] <= lowest_p95 * (1.0 + SAME_P95));
        let fewest_failures = fastest.clone().map(failures).reduce(f64::min)?;
        let mut tied: Vec<usize> = fastest.filter(|&row| failures(row) <= fewest_failures).collect();
        let mean = |row: usize| result.rows[row].request_metric(RequestMetric::Mean).map_or(0.0, |mean| mean.value);
        let best =
            tied.iter().copied().min_by(|&a, &b| mean(a).total_cmp(&mean(b)).then(cost(a).total_cmp(&cost(b))))?;
        tied.retain(|&row| row != best);

        let cheapest = reliable.iter().copied().min_by(|&a, &b| cost(a).total_cmp(&cost(b)))?;
        let saves = cost(cheapest) < cost(best) * (1.0 - NOTABLE_SAVING);
        Some(RecoveryChoice {
            reliable_rows: reliable.len(),
            overloaded_rows,
            best,
            tied,
            cheaper: saves.then_some(cheapest),
        })
    }
}

/// Returns true if the workflow has a timeout, a race or a fallback, and every axis belongs to those or to `retry`.
fn varies_only_recovery(axes: &[String], rows: &[WorkflowRow]) -> bool {
    rows.iter().any(|row| row.handles_failures)
        && axes.iter().all(|path| is_recovery_axis(path) || path.starts_with("retry") || is_agents(path))
}
