//! Describes recorded durations by a short distribution that has their mean and their 95th percentile.
//!
//! The mean decides how long a few agents take, and the slow calls decide how long many agents take. A lognormal
//! distribution is used if it also has about the right shape. Otherwise, equally spaced quantiles are listed.

use crate::engine::{Dist, math};
pub(super) use crate::prediction::rates::three_digits as rounded;
use crate::scaling::stats::quantile;

pub(super) const P95: f64 = 0.95;
/// Fewer durations than this cannot show that a lognormal distribution has the wrong shape.
const FEWEST_FOR_SHAPE: usize = 30;
/// A lognormal distribution has the right shape if its median and its spread are within these shares of the log's.
const MEDIAN_TOLERANCE: f64 = 0.1;
const SPREAD_TOLERANCE: f64 = 0.25;
/// The numbers of intervals between quantiles that are tried in turn. Each is a multiple of 20, so that the 95th
/// percentile is one of the quantiles.
const INTERVALS: [usize; 3] = [20, 100, 1000];
/// A finer list is tried if the quantiles below the 95th percentile had to move by more than this share.
const MAX_SHIFT: f64 = 0.1;

/// Returns the distribution as a scenario writes it. `sorted` are the seconds in ascending order, with this `mean`.
pub(super) fn distribution(sorted: &[f64], mean: f64) -> String {
    let longest = sorted[sorted.len() - 1];
    if rounded(sorted[0]) >= rounded(longest) {
        return format!("{}s", rounded(mean));
    }
    if let Some(cv) = lognormal_cv(sorted, mean) {
        return format!("lognormal(mean={}s, cv={})", rounded(mean), rounded(cv));
    }

    let mut quantiles = Vec::new();
    for intervals in INTERVALS {
        quantiles = (0..=intervals).map(|index| quantile(sorted, index as f64 / intervals as f64)).collect();
        if adjust_mean(&mut quantiles, mean) <= MAX_SHIFT {
            break;
        }
    }
    let values: Vec<String> = quantiles.iter().map(|&seconds| format!("{}s", rounded(seconds))).collect();
    format!("empirical([{}])", values.join(", "))
}

/// Returns the coefficient of variation of the lognormal distribution with the mean and the 95th percentile of the
/// durations. Returns `None` if there is no such distribution, or if it has another shape than they do.
fn lognormal_cv(sorted: &[f64], mean: f64) -> Option<f64> {
    // The percentile is mean * exp(z * sigma - sigma² / 2). The smaller solution for sigma is the plausible one.
    let z = math::normal_quantile(P95);
    let ratio = quantile(sorted, P95) / mean;
    if ratio <= 1.0 {
        return None;
    }
    let discriminant = z * z - 2.0 * math::ln(ratio);
    if discriminant < 0.0 {
        return None;
    }
    let sigma = z - discriminant.sqrt();
    let cv = (math::exp(sigma * sigma) - 1.0).sqrt();
    if sorted.len() < FEWEST_FOR_SHAPE {
        return Some(cv);
    }

    let median = Dist::lognormal_mean_cv(mean, cv).quantile(0.5);
    let squares: f64 = sorted.iter().map(|seconds| (seconds - mean) * (seconds - mean)).sum();
    let recorded_cv = (squares / sorted.len() as f64).sqrt() / mean;
    let has_median = (median / quantile(sorted, 0.5) - 1.0).abs() <= MEDIAN_TOLERANCE;
    let has_spread = (cv / recorded_cv - 1.0).abs() <= SPREAD_TOLERANCE;
    (has_median && has_spread).then_some(cv)
}

/// Moves equally spaced quantiles so that their distribution has this mean. The 95th percentile stays where it is.
///
/// Interpolating between quantiles errs most in the tail, so the quantiles above the percentile move first. Those below
/// it make up for any rest. Returns the share by which these had to move.
fn adjust_mean(quantiles: &mut [f64], mean: f64) -> f64 {
    let intervals = quantiles.len() - 1;
    let p95_index = intervals - intervals / 20;
    let p95 = quantiles[p95_index];

    // A negative share stretches the tail.
    let tail = p95_index + 1..quantiles.len();
    if let Some(share) = share_to_move(quantiles, tail.clone(), p95, mean) {
        move_towards(&mut quantiles[tail], p95, share.min(1.0));
    }

    let limit = if mean_of(quantiles) > mean { 0.0 } else { p95 };
    let share = share_to_move(quantiles, 0..p95_index, limit, mean);
    move_towards(&mut quantiles[..p95_index], limit, share.unwrap_or(0.0).clamp(0.0, 1.0));

    // If these quantiles cannot move, the remaining error counts instead, magnified so that 1 % is too much.
    share.unwrap_or_else(|| (mean_of(quantiles) / mean - 1.0).abs() * 100.0 * MAX_SHIFT)
}

/// Returns the share of the way to `limit` that the quantiles in `range` must move for the distribution to have this
/// mean. Returns `None` if they are at the limit already.
fn share_to_move(quantiles: &[f64], range: std::ops::Range<usize>, limit: f64, mean: f64) -> Option<f64> {
    let mut at_limit = quantiles.to_vec();
    at_limit[range].fill(limit);

    let present_mean = mean_of(quantiles);
    let largest_change = mean_of(&at_limit) - present_mean;
    (largest_change.abs() > f64::EPSILON * mean).then(|| (mean - present_mean) / largest_change)
}

fn move_towards(quantiles: &mut [f64], limit: f64, share: f64) {
    for value in quantiles {
        *value += share * (limit - *value);
    }
}

fn mean_of(quantiles: &[f64]) -> f64 {
    Dist::Empirical(quantiles.to_vec()).mean()
}
