//! Learns the call models of one language model from recorded runs, which are called demonstrations.
//!
//! A call model describes a call's latency by the files that it writes, the variation between similar calls, and the
//! files that fit into a reply. There is one for each kind of work, way of assigning tasks and set of harness limits.
//! Tasks are dealt if they are assigned to agents instead of being claimed.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::prediction::calibration::latency_curve::Curves;
use crate::prediction::calibration::{Demonstration, HarnessLimits, input_tokens, residual_correlation, run_spread};
use crate::scaling::stats;
use crate::scenario::learned_profile::run_effect::log_latency;
use crate::scenario::learned_profile::{FILES_A_REPLY, LatencyFit};
use crate::team::{CallModel, RecordedCall};

/// Log standard deviations that are used if there are too few calls.
const DEFAULT_SPREAD_SMALL: f64 = 0.5;
const DEFAULT_SPREAD_LARGE: f64 = 0.3;

/// Quantile of latencies that is taken for the longest plausible one.
const LONGEST_QUANTILE: f64 = 0.995;
/// Fewest calls for that quantile.
const MIN_CALLS: usize = 200;
/// Fewest degrees of freedom for estimating a log standard deviation.
const MIN_FREEDOM: f64 = 8.0;
/// Fewest files that a call must write to count towards the tokens per file.
const MIN_FILES: u16 = 3;

/// Returns the call models of one language model, the index of each demonstration's call model, and the goodness of
/// fit.
pub(super) fn learn(demonstrations: &[&Demonstration]) -> (Vec<CallModel>, Vec<u32>, LatencyFit) {
    let curves = Curves::fit(demonstrations);
    let longest_s = longest_latency_s(demonstrations);

    // A residual is the logarithm of a call's latency over the latency that the curve predicts.
    let residual = |demonstration: &Demonstration, call: &RecordedCall| {
        let typical_s = curves.typical_s(demonstration.work.files, demonstration.is_dealt, f64::from(call.files));
        log_latency(call) - math::ln(typical_s)
    };
    let (fit, spreads) = goodness_of_fit(demonstrations, &residual);
    let claimed_correlation = residual_correlation::estimate(demonstrations, false, &residual);
    let dealt_correlation = residual_correlation::estimate(demonstrations, true, &residual);

    let mut runs_by_key: BTreeMap<CallModelKey, Vec<&Demonstration>> = BTreeMap::new();
    for demonstration in demonstrations {
        runs_by_key.entry(key_of(demonstration)).or_default().push(demonstration);
    }

    let mut call_models = Vec::new();
    for (key, similar_runs) in &runs_by_key {
        let (base_s, per_file_s) = curves.of_work(key.work, key.is_dealt);
        let (window, input) = input_tokens::fit(similar_runs, key.limits.window());
        call_models.push(CallModel {
            idle_s: round_for_profile(curves.idle_s),
            base_s: round_for_profile(base_s),
            per_file_s: round_for_profile(per_file_s),
            longest_s: round_for_profile(longest_s),
            spread_small: round_for_profile(spreads.small),
            spread_large: round_for_profile(spreads.large),
            files_a_reply: files_per_reply(demonstrations, key),
            tokens_per_second: round_for_profile(tokens_per_second(similar_runs)),
            prompt_tokens: round_for_profile(input.prompt),
            board_tokens: round_for_profile(input.board),
            test_tokens: round_for_profile(input.test),
            window,
            common: round_for_profile(if key.is_dealt { dealt_correlation } else { claimed_correlation }),
            run_effect_sd: round_for_profile(run_spread::spread_of_runs(similar_runs)),
        });
    }

    let indices: BTreeMap<CallModelKey, u32> = runs_by_key.keys().copied().zip(0..).collect();
    let assigned = demonstrations.iter().map(|demonstration| indices.get(&key_of(demonstration)).copied().unwrap_or(0));
    (call_models, assigned.collect(), fit)
}

/// What the runs of one call model have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct CallModelKey {
    /// The kind of work, identified by `WorkKey::files`.
    work: u64,
    is_dealt: bool,
    limits: HarnessLimits,
}

fn key_of(demonstration: &Demonstration) -> CallModelKey {
    CallModelKey { work: demonstration.work.files, is_dealt: demonstration.is_dealt, limits: demonstration.limits }
}

/// Returns how many files fit into the output limit of a reply. The size of a file is estimated from all runs of the
/// same work.
fn files_per_reply(demonstrations: &[&Demonstration], key: &CallModelKey) -> f64 {
    let Some(limit) = key.limits.output_tokens else { return f64::INFINITY };

    let same_work = demonstrations.iter().filter(|demonstration| demonstration.work.files == key.work);
    let large_calls = same_work.flat_map(|demonstration| demonstration.calls()).filter(|call| call.files >= MIN_FILES);
    let mut tokens_per_file: Vec<f64> = large_calls.map(|call| call.output_tokens / f64::from(call.files)).collect();
    let files = match stats::upper_median(&mut tokens_per_file) {
        Some(tokens) if tokens > 0.0 => f64::from(limit) / tokens,
        _ => FILES_A_REPLY,
    };
    round_for_profile(files)
}

fn tokens_per_second(demonstrations: &[&Demonstration]) -> f64 {
    let calls = || demonstrations.iter().flat_map(|demonstration| demonstration.calls());
    let seconds: f64 = calls().map(|call| call.latency_s).sum();
    let output: f64 = calls().map(|call| call.output_tokens).sum();
    if seconds > 0.0 { output / seconds } else { 0.0 }
}

/// Rounds to the digits of a profile file.
fn round_for_profile(value: f64) -> f64 {
    (value * 1e4).round() / 1e4
}

/// Returns the longest plausible latency; 0 if there are too few calls.
fn longest_latency_s(demonstrations: &[&Demonstration]) -> f64 {
    let calls = demonstrations.iter().flat_map(|demonstration| demonstration.calls());
    let mut latencies: Vec<f64> = calls.map(|call| call.latency_s).collect();
    if latencies.len() < MIN_CALLS {
        return 0.0;
    }
    let index = (latencies.len() as f64 * LONGEST_QUANTILE) as usize;
    stats::nth_smallest(&mut latencies, index).unwrap_or(0.0)
}

/// The log standard deviations of the latency among similar calls of one agent.
struct Spreads {
    /// For calls that write at most one file.
    small: f64,
    /// For calls that write several files.
    large: f64,
}

/// Measures how much of the variation in latency the curves leave unexplained.
fn goodness_of_fit(
    demonstrations: &[&Demonstration],
    residual_of: &dyn Fn(&Demonstration, &RecordedCall) -> f64,
) -> (LatencyFit, Spreads) {
    let mut log_latencies = Moments::default();
    let mut all_residuals = Moments::default();
    let mut agent_means = Moments::default();
    let mut successive_pairs = Vec::new();
    let mut small_calls = PooledVariance::default();
    let mut large_calls = PooledVariance::default();

    for demonstration in demonstrations {
        // Each trajectory holds the calls of one agent.
        for calls in &demonstration.trajectories {
            let residuals: Vec<f64> = calls.iter().map(|call| residual_of(demonstration, call)).collect();
            let mut small_residuals = Vec::new();
            let mut large_residuals = Vec::new();
            for (call, &residual) in calls.iter().zip(&residuals) {
                log_latencies.add(log_latency(call));
                all_residuals.add(residual);
                if call.files > 1 {
                    large_residuals.push(residual);
                } else {
                    small_residuals.push(residual);
                }
            }
            small_calls.add_group(&small_residuals);
            large_calls.add_group(&large_residuals);

            let mean = stats::mean(residuals.iter().copied()).unwrap_or(0.0);
            agent_means.add(mean);
            successive_pairs.extend(residuals.windows(2).map(|pair| (pair[0] - mean, pair[1] - mean)));
        }
    }

    let fit = LatencyFit {
        calls: log_latencies.count as u32,
        sigma: round_for_profile(log_latencies.deviation()),
        sigma_left: round_for_profile(all_residuals.deviation()),
        sigma_runs: round_for_profile(agent_means.deviation()),
        lag1: round_for_profile(correlation_about_zero(&successive_pairs)),
    };
    let spreads = Spreads {
        small: small_calls.deviation().unwrap_or(DEFAULT_SPREAD_SMALL),
        large: large_calls.deviation().unwrap_or(DEFAULT_SPREAD_LARGE),
    };
    (fit, spreads)
}

/// Returns the correlation of pairs from which the mean has already been subtracted; 0 if they do not vary.
fn correlation_about_zero(pairs: &[(f64, f64)]) -> f64 {
    let products: f64 = pairs.iter().map(|(a, b)| a * b).sum();
    let first_squares: f64 = pairs.iter().map(|(a, _)| a * a).sum();
    let second_squares: f64 = pairs.iter().map(|(_, b)| b * b).sum();
    let norm = (first_squares * second_squares).sqrt();
    if norm > 0.0 { products / norm } else { 0.0 }
}

/// The variance within groups, each measured around its own mean.
#[derive(Default)]
struct PooledVariance {
    squares: f64,
    degrees_of_freedom: f64,
}

impl PooledVariance {
    fn add_group(&mut self, values: &[f64]) {
        self.squares += stats::squared_deviations(values);
        // A group loses one degree of freedom to its mean.
        self.degrees_of_freedom += values.len().saturating_sub(1) as f64;
    }

    /// Returns the standard deviation, or `None` if there are too few values.
    fn deviation(&self) -> Option<f64> {
        (self.degrees_of_freedom >= MIN_FREEDOM).then(|| (self.squares / self.degrees_of_freedom).sqrt())
    }
}

/// Sums for a standard deviation.
#[derive(Default)]
struct Moments {
    count: f64,
    sum: f64,
    squares: f64,
}

impl Moments {
    fn add(&mut self, value: f64) {
        self.count += 1.0;
        self.sum += value;
        self.squares += value * value;
    }

    fn deviation(&self) -> f64 {
        if self.count < 2.0 {
            return 0.0;
        }
        ((self.squares - self.sum * self.sum / self.count) / (self.count - 1.0)).max(0.0).sqrt()
    }
}
