//! The figures of requests for a recording of attempts.
//!
//! As in a worker pool, the whole job counts as one request. The simulator sees only tasks, so it leaves these figures
//! at zero, and they are derived from those of the runs.

use crate::engine::math;
use crate::experiment::PointResult;
use crate::experiment::requests::RequestMetric;
use crate::scaling::{Proportion, Summary};

/// The parts of a figure, in the order of their columns.
const PARTS: [&str; 7] = ["mean", "sd", "ci95_low", "ci95_high", "p10", "p50", "p90"];

/// Returns the name and the value of each column of requests. `likely_time` is the likely range of the row's time.
pub(super) fn cells(row: &PointResult, likely_time: Option<(f64, f64)>) -> Vec<(String, Option<f64>)> {
    let mut cells = Vec::new();
    for metric in RequestMetric::ALL {
        let values = match metric {
            RequestMetric::Mean | RequestMetric::P50 | RequestMetric::P95 | RequestMetric::P99 => {
                time_parts(row, metric, likely_time)
            }
            RequestMetric::Cost if row.lacks_prices() => None,
            RequestMetric::Cost => total_parts(row, &["cost"]),
            RequestMetric::Calls => total_parts(row, &["llm_calls"]),
            RequestMetric::Tokens => total_parts(row, &["input_tokens", "output_tokens"]),
            RequestMetric::Success => success_parts(row),
        };
        for (index, part) in PARTS.into_iter().enumerate() {
            let value = values.map(|values| values[index]).filter(|value| value.is_finite());
            cells.push((format!("{}.{part}", metric.name()), value));
        }
    }
    cells
}

/// Returns the mean or a percentile of the times of a row's runs.
pub(super) fn time(row: &PointResult, metric: RequestMetric) -> Option<f64> {
    let runs = row.makespan()?;
    if metric == RequestMetric::P50 {
        return Some(runs.p50);
    }
    let Some(share) = metric.share() else { return Some(runs.mean) };

    // A row keeps no percentile above the 90th, so the higher ones come from a normal curve within the known bounds.
    let estimate = runs.mean + math::normal_quantile(share) * runs.sd;
    Some(estimate.max(runs.p90).min(runs.max))
}

fn time_parts(row: &PointResult, metric: RequestMetric, likely_time: Option<(f64, f64)>) -> Option<[f64; 7]> {
    let runs = row.makespan()?;
    let value = time(row, metric)?;
    let (low, high) = likely_time.unwrap_or((f64::NEG_INFINITY, f64::INFINITY));
    Some([value, runs.sd, low.min(value), high.max(value), runs.p10, runs.p50, runs.p90])
}

/// Adds up metrics that grow together with the number of attempts, so that their spreads add up too.
fn total_parts(row: &PointResult, metrics: &[&str]) -> Option<[f64; 7]> {
    let mut totals = [0.0; 7];
    for metric in metrics {
        let &Summary { mean, sd, half_width, p10, p50, p90, .. } = row.metric(metric)?;
        let parts = [mean, sd, mean - half_width, mean + half_width, p10, p50, p90];
        for (total, part) in totals.iter_mut().zip(parts) {
            *total += part;
        }
    }
    Some(totals)
}

/// The request succeeds if the run finishes. As for every metric, the spread covers only the finished runs.
fn success_parts(row: &PointResult) -> Option<[f64; 7]> {
    if row.completed == 0 {
        return None;
    }
    let share = Proportion::new(row.completed as u64, row.runs as u64);
    Some([share.estimate(), 0.0, share.low, share.high, 1.0, 1.0, 1.0])
}
