//! Fits a single `CallModel`, which describes time and tokens, to all recorded calls of a language model.
//!
//! A call that writes takes `base_s` plus `per_file_s` for each file. Runs differ in how large their files are. The
//! size of a run's files is a factor on the time per file: at size 2, each file takes twice `per_file_s`.

use crate::engine::math;
use crate::prediction::calibration::habits::tally::Tally;
use crate::prediction::calibration::{Demonstration, input_tokens, latency_curve};
use crate::scaling::stats::{nth_smallest, squared_deviations};
use crate::scenario::learned_profile::run_effect::log_latency;
use crate::team::{CallModel, RecordedCall};

/// The fewest files that a reply must write to count towards the size of a run's files.
const MIN_FILES_FOR_SIZE: u16 = 3;
/// A reply that writes at least this many files is long.
const LONG_REPLY_FILES: u16 = 8;
/// The fewest long replies from which the limit on a reply's time is estimated.
const MIN_LONG_REPLIES: usize = 8;
/// The quantile of the times of long replies that is taken as the limit.
const CAP_QUANTILE: f64 = 0.85;
/// The least size of a run's files, relative to the mean. Without this floor, calls that are faster than `base_s` would
/// make the size negative.
const LEAST_SIZE: f64 = 0.25;
/// The largest deviation that a profile may state.
const MAX_SIGMA: f64 = 5.0;

/// Returns the model of the calls in these runs.
pub(super) fn fit(runs: &[&Demonstration]) -> CallModel {
    let mut model = latency_curve::pooled(runs);
    fit_spreads(&mut model, runs);

    let mut speed = Tally::default();
    for call in runs.iter().flat_map(|run| run.calls()).filter(|call| call.output_tokens > 0.0) {
        speed.add(call.output_tokens, call.latency_s);
    }
    model.tokens_per_second = speed.ratio().unwrap_or(0.0);
    model.longest_s = longest_reply_s(runs, model.tokens_per_second).unwrap_or(0.0);

    let window_messages = runs.iter().filter_map(|run| run.limits.window()).max();
    let (window, input) = input_tokens::fit(runs, window_messages);
    model.window = window;
    model.prompt_tokens = input.prompt.round();
    model.board_tokens = input.board.round();
    model.test_tokens = input.test.round();
    model
}

/// Returns the seconds after which a reply is cut off, if the harness states an output limit. If replies did reach the
/// limit, the time is measured; otherwise it follows from the speed of the model.
fn longest_reply_s(runs: &[&Demonstration], tokens_per_second: f64) -> Option<f64> {
    let limit = runs.iter().filter_map(|run| run.limits.output_tokens).max()?;
    let calls = runs.iter().flat_map(|run| run.calls());
    let long_replies = calls.clone().filter(|call| call.files >= LONG_REPLY_FILES);
    let mut latencies: Vec<f64> = long_replies.map(|call| call.latency_s).collect();
    if latencies.len() >= MIN_LONG_REPLIES && calls.clone().any(|call| call.is_truncated) {
        let index = (latencies.len() as f64 * CAP_QUANTILE) as usize;
        return nth_smallest(&mut latencies, index);
    }
    (tokens_per_second > 0.0).then(|| f64::from(limit) / tokens_per_second)
}

/// Splits the variation of latency into the size of each run's files and the noise within runs.
fn fit_spreads(model: &mut CallModel, runs: &[&Demonstration]) {
    let mut small_calls = Tally::default();
    let mut large_calls = Tally::default();
    let mut log_sizes = Vec::new();
    for run in runs {
        let size = size_of_files(model, run);
        if let Some(size) = size {
            log_sizes.push(math::ln(size));
        }

        let residual = |call: &RecordedCall| {
            let typical_s = model.typical_s(size.unwrap_or(1.0) * f64::from(call.files));
            log_latency(call) - math::ln(typical_s)
        };
        let small_residuals: Vec<f64> = run.calls().filter(|call| call.files <= 1).map(residual).collect();
        let large_residuals: Vec<f64> = run.calls().filter(|call| call.files > 1).map(residual).collect();
        add_variance(&mut small_calls, &small_residuals);
        add_variance(&mut large_calls, &large_residuals);
    }
    let mut between_runs = Tally::default();
    add_variance(&mut between_runs, &log_sizes);

    let deviation = |variance: Tally| variance.ratio().unwrap_or(0.0).sqrt().min(MAX_SIGMA);
    model.spread_small = deviation(small_calls);
    model.spread_large = deviation(large_calls);
    model.run_effect_sd = deviation(between_runs);
}

/// Returns a run's time per file relative to the model's. Replies with few files are ignored, because they do not
/// separate that time from `base_s`.
fn size_of_files(model: &CallModel, run: &Demonstration) -> Option<f64> {
    let mut size = Tally::default();
    for call in run.calls().filter(|call| call.files >= MIN_FILES_FOR_SIZE) {
        size.add(call.latency_s - model.base_s, model.per_file_s * f64::from(call.files));
    }
    Some(size.ratio()?.max(LEAST_SIZE))
}

/// Adds a group of values to a pooled variance, which is the ratio of squared deviations to degrees of freedom.
fn add_variance(variance: &mut Tally, values: &[f64]) {
    if values.len() > 1 {
        variance.add(squared_deviations(values), (values.len() - 1) as f64);
    }
}
