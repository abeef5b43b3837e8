//! Fits how the time of a model's calls depends on the length of their replies.
//!
//! A call is given as a pair of output tokens and seconds, which the sums below call `x` and `y`. The fit is a weighted
//! linear regression. Each call is weighted by the inverse square of its expected time, so that relative errors count.
//! Since the weights depend on the fit, the regression is repeated a few times.

use std::collections::BTreeSet;

use crate::scaling::stats::{self, upper_median};

/// Rounds of reweighting.
const ROUNDS: usize = 3;
/// The largest share of the mean time that is put down to the output, so that an empty reply takes time too.
const MOST_FOR_OUTPUT: f64 = 0.95;
/// A reply length needs no extrapolation if it is within this factor of the range of recorded lengths.
const NEAR_LENGTH_FACTOR: f64 = 1.5;
/// The largest relative standard error at which a time is extrapolated beyond that range.
const MOST_ERROR: f64 = 0.15;
/// A call that takes this many times as long as similar ones was cold or stalled.
const STALL_FACTOR: f64 = 2.0;
/// At most one call in this many counts as stalled, rounded up. If more are slow, the model itself is slow.
const CALLS_PER_STALL: usize = 10;
/// A call is compared with this many shorter replies, and as many longer ones.
const NEIGHBOURS: usize = 4;
/// Fewest calls from which a time is extrapolated.
const FEWEST_CALLS: usize = 5;
/// If the variance of the output tokens is at most this, no slope is fitted.
const LEAST_TOKEN_VARIANCE: f64 = 1e-6;

/// A linear model of the time of a call: seconds = `fixed` + `per_token` × output tokens.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SpeedFit {
    fixed: f64,
    per_token: f64,
}

impl SpeedFit {
    /// Fits pairs of output tokens and seconds by least squares on relative errors. Returns `None` if no call took
    /// time.
    pub fn of(calls: &[(f64, f64)]) -> Option<SpeedFit> {
        let mean_seconds = stats::mean(calls.iter().map(|&(_, seconds)| seconds)).filter(|mean| *mean > 0.0)?;

        let mut fit = SpeedFit { fixed: mean_seconds, per_token: 0.0 };
        for _ in 0..ROUNDS {
            fit = fit.refit(calls);
        }
        Some(fit)
    }

    /// Returns pairs of output tokens and seconds without the few cold or stalled calls among them.
    pub fn without_stalls(calls: &[(f64, f64)]) -> Vec<(f64, f64)> {
        let mut by_length = calls.to_vec();
        by_length.sort_by(|(tokens, _), (other_tokens, _)| tokens.total_cmp(other_tokens));

        let stalls = stall_indices(&by_length);
        by_length.into_iter().enumerate().filter(|(index, _)| !stalls.contains(index)).map(|(_, call)| call).collect()
    }

    /// Returns true if these calls show how long a reply of this many tokens takes.
    pub fn covers(calls: &[(f64, f64)], tokens: f64) -> bool {
        let fit = match SpeedFit::of(calls) {
            Some(fit) if tokens > 0.0 => fit,
            _ => return false,
        };

        let has_shorter = calls.iter().any(|&(length, _)| length <= NEAR_LENGTH_FACTOR * tokens);
        let has_longer = calls.iter().any(|&(length, _)| tokens <= NEAR_LENGTH_FACTOR * length);
        if has_shorter && has_longer {
            return true;
        }

        // Beyond the recorded lengths, the standard error of the prediction decides.
        let can_extrapolate = calls.len() >= FEWEST_CALLS && fit.per_token > 0.0;
        can_extrapolate && fit.standard_error(calls, tokens) <= MOST_ERROR * fit.seconds(tokens)
    }

    /// Returns the standard error, in seconds, of the expected time of a reply with this many tokens.
    fn standard_error(self, calls: &[(f64, f64)], tokens: f64) -> f64 {
        let sum = |term: &dyn Fn(f64, f64) -> f64| self.weighted_sum(calls, term);
        let total_weight = sum(&|_, _| 1.0);
        let mean_tokens = sum(&|x, _| x) / total_weight;

        // The error grows with the distance from the mean length of the recorded replies.
        let distance = tokens - mean_tokens;
        let token_squares = sum(&|x, _| (x - mean_tokens) * (x - mean_tokens));
        let leverage = 1.0 / total_weight + distance * distance / token_squares;

        // The fit has two parameters, which cost two degrees of freedom.
        let residual_squares = sum(&|x, y| (y - self.seconds(x)) * (y - self.seconds(x)));
        let residual_variance = residual_squares / (calls.len() as f64 - 2.0);
        (residual_variance * leverage).sqrt()
    }

    /// Sums a term of tokens and seconds over the calls, each divided by the square of its expected time.
    fn weighted_sum(self, calls: &[(f64, f64)], term: &dyn Fn(f64, f64) -> f64) -> f64 {
        calls.iter().map(|&(x, y)| term(x, y) / (self.seconds(x) * self.seconds(x))).sum()
    }

    /// Fits the calls again, with the weights that this fit gives them.
    fn refit(self, calls: &[(f64, f64)]) -> SpeedFit {
        let sum = |term: &dyn Fn(f64, f64) -> f64| self.weighted_sum(calls, term);
        let total_weight = sum(&|_, _| 1.0);
        let mean_tokens = sum(&|x, _| x) / total_weight;
        let mean_seconds = sum(&|_, y| y) / total_weight;
        let token_variance = sum(&|x, _| (x - mean_tokens) * (x - mean_tokens)) / total_weight;
        let covariance = sum(&|x, y| (x - mean_tokens) * (y - mean_seconds)) / total_weight;

        let per_token = if token_variance > LEAST_TOKEN_VARIANCE {
            let steepest_slope = MOST_FOR_OUTPUT * mean_seconds / mean_tokens;
            (covariance / token_variance).max(0.0).min(steepest_slope)
        } else {
            0.0
        };
        SpeedFit { fixed: mean_seconds - per_token * mean_tokens, per_token }
    }

    /// Returns the expected time of a call, which is positive.
    pub fn seconds(self, output_tokens: f64) -> f64 {
        self.fixed + self.per_token * output_tokens
    }
}

/// Returns the indices of the stalled calls in a list that is sorted by reply length. If too many calls are slow, only
/// the slowest count.
fn stall_indices(by_length: &[(f64, f64)]) -> BTreeSet<usize> {
    let mut slow_calls: Vec<(usize, f64)> =
        (0..by_length.len()).map(|index| (index, slowdown(by_length, index))).collect();
    slow_calls.retain(|(_, factor)| *factor > STALL_FACTOR);
    slow_calls.sort_by(|(_, factor), (_, other_factor)| other_factor.total_cmp(factor));

    let max_stalls = by_length.len().div_ceil(CALLS_PER_STALL);
    slow_calls.iter().take(max_stalls).map(|&(index, _)| index).collect()
}

/// Returns the time of a call divided by the median time of the calls with the most similar reply lengths. The time
/// of a shorter neighbour is first scaled up to the call's length, so that a long reply does not count as a stall.
fn slowdown(by_length: &[(f64, f64)], index: usize) -> f64 {
    let (tokens, seconds) = by_length[index];
    let shorter = by_length[..index].iter().rev().take(NEIGHBOURS);
    let longer = by_length[index + 1..].iter().take(NEIGHBOURS);

    let mut neighbour_times = Vec::new();
    for &(neighbour_tokens, neighbour_seconds) in shorter.chain(longer) {
        let scale = (tokens / neighbour_tokens.max(1.0)).max(1.0);
        neighbour_times.push(neighbour_seconds * scale);
    }

    match upper_median(&mut neighbour_times) {
        Some(median) if median > 0.0 => seconds / median,
        _ => 1.0,
    }
}
