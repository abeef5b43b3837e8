//! Estimates a confidence interval for a capacity: how far it would move with another recording of as many requests.
//! The capacity is the highest load that a workflow can serve, and is found by a search over simulated loads.
//!
//! A search for each resample would take too long, so the capacity is taken to be `1 / (a E[x] + b E[x²])`, where `x`
//! is what a request uses of a limit or a server. The first term is the mean use, and the second is the room that
//! uneven requests need, as in the waiting time of a queue. The search gives `b`. The interval is a studentised
//! bootstrap, because the percentile one is too narrow for a few skewed values (Efron and Tibshirani 1993, chapter 12).
//! No resample has a request heavier than the recorded ones, so the low end also allows for one that the recording
//! missed.
//!
//! The burden of a request is its term `a x + b x²`, scaled so that the mean over all requests is 1. A sample whose
//! mean burden is 1.25 thus has the capacity divided by 1.25.

use crate::engine::{Keys, Purpose, key_of, math};
use crate::experiment::requests::Demand;
use crate::scaling::stats::quantile;

/// Fewer recorded requests give no interval.
pub const FEWEST_FOR_INTERVAL: usize = 5;
/// An interval counts as narrow up to this relative half-width. For a wider one, the user is asked to record more.
pub const NARROW: f64 = 0.1;
const RESAMPLES: u64 = 1_000;
/// The size assumed for a heavy request that the recording missed. Its distance from the mean is this multiple of the
/// distance of the heaviest recorded request: with a mean of 10 and a heaviest request of 14, it uses 22.
const MISSED_EXCESS: f64 = 3.0;
/// The relative error of the search for the capacity, at 90 % confidence.
const SEARCH_NOISE: f64 = 0.04;
/// The half-width of a two-sided 90 % interval of a normal distribution, in standard deviations.
const Z_90: f64 = 1.645;
/// A suggested number of requests above this is rounded up to hundreds instead of tens.
const ROUND_TO_HUNDREDS_ABOVE: f64 = 200.0;
/// Prevents a division by zero for a resample whose values are all equal.
const MIN_STANDARD_DEVIATION: f64 = 1e-6;

/// The 90 % interval of a capacity, in requests per minute.
#[derive(Clone, Copy, Debug)]
pub struct CapacityInterval {
    pub low: f64,
    pub high: f64,
    /// The further requests to record for an interval of [`NARROW`]; 0 if it is that narrow.
    pub more_requests: u64,
}

impl CapacityInterval {
    /// Returns the interval around `rate`, the capacity that was found from `recorded` requests. Returns `None` without
    /// demands.
    pub(super) fn new(rate: f64, demands: &[Demand], recorded: usize, seed: u64) -> Option<CapacityInterval> {
        let tightest = demands.iter().map(|demand| demand.sustained).reduce(f64::min)?;
        let utilisation = (rate / tightest).min(1.0);

        let mut low = f64::INFINITY;
        let mut high = f64::INFINITY;
        // The spread of the burdens on the bottleneck that gives the low end.
        let mut burden_sd = 0.0;
        for demand in demands {
            let (burdens, missed_burden) = request_burdens(&demand.by_request, utilisation);
            let capacity = rate * demand.sustained / tightest;
            let [lowest_mean, highest_mean] = mean_interval(&burdens, recorded, seed);
            // Add the missed request to the recorded ones.
            let highest_mean = highest_mean + (missed_burden - 1.0) / (recorded + 1) as f64;
            if capacity / highest_mean < low {
                low = capacity / highest_mean;
                burden_sd = standard_deviation(&burdens);
            }
            high = high.min(capacity / lowest_mean);
        }

        let low = rate / with_search_noise(low.min(rate) / rate);
        let high = rate * with_search_noise(high.max(rate) / rate);
        let is_wide = high - low > 2.0 * NARROW * rate;
        let more_requests = if is_wide { requests_to_add(burden_sd, recorded) } else { 0 };
        Some(CapacityInterval { low, high, more_requests })
    }
}

/// Returns the factor, at least 1, by which an end of the interval differs from the capacity, given their `ratio`. The
/// noise of the search is added in quadrature.
fn with_search_noise(ratio: f64) -> f64 {
    math::exp((square(math::ln(ratio)) + square(SEARCH_NOISE)).sqrt())
}

/// Returns how many more requests to record for a half-width of `NARROW`. The suggestion is at least half as many
/// requests again, rounded up to tens or hundreds.
fn requests_to_add(burden_sd: f64, recorded: usize) -> u64 {
    let needed = square(Z_90 * burden_sd) / (square(NARROW) - square(SEARCH_NOISE));
    let more = (needed - recorded as f64).max(recorded as f64 / 2.0);
    let step = if more > ROUND_TO_HUNDREDS_ABOVE { 100.0 } else { 10.0 };
    ((more / step).ceil() * step) as u64
}

fn standard_deviation(values: &[f64]) -> f64 {
    let (_, sd) = moments(values.iter().copied());
    sd
}

fn square(value: f64) -> f64 {
    value * value
}

/// Returns the mean and the standard deviation.
fn moments(values: impl ExactSizeIterator<Item = f64>) -> (f64, f64) {
    let count = values.len() as f64;
    let (sum, squares) = values.fold((0.0, 0.0), |(sum, squares), value| (sum + value, squares + square(value)));
    (sum / count, (squares / count - square(sum / count)).max(0.0).sqrt())
}

/// Returns the burden of each request, scaled to a mean of 1, and the burden of a request that the recording missed.
/// `utilisation` is the share of the tightest bottleneck that is in use when the load equals the capacity. It is the
/// weight of the linear term, and the rest is the weight of the quadratic term.
fn request_burdens(uses: &[f64], utilisation: f64) -> (Vec<f64>, f64) {
    let (mean, sd) = moments(uses.iter().copied());
    let burden = |amount: f64| {
        if mean > 0.0 {
            let linear = utilisation * amount / mean;
            let quadratic = (1.0 - utilisation) * square(amount) / (square(mean) + square(sd));
            linear + quadratic
        } else {
            1.0
        }
    };
    let heaviest = uses.iter().copied().fold(mean, f64::max);
    let missed = mean + MISSED_EXCESS * (heaviest - mean);
    (uses.iter().copied().map(burden).collect(), burden(missed))
}

/// Returns the 90 % interval of the mean of `count` burdens. It stays within the burdens that were seen.
fn mean_interval(burdens: &[f64], count: usize, seed: u64) -> [f64; 2] {
    let sd = standard_deviation(burdens);
    let mut pivots: Vec<f64> = (0..RESAMPLES).map(|number| draw_pivot(burdens, count, seed, number)).collect();
    pivots.sort_unstable_by(f64::total_cmp);

    let lightest = burdens.iter().copied().fold(1.0, f64::min);
    let heaviest = burdens.iter().copied().fold(1.0, f64::max);
    // The capacity is divided by this mean, so the mean must stay above 0 even if a request has no burden.
    let lowest_mean = lightest.max(1.0 / count as f64);
    // A high pivot gives the low end, because the pivot is subtracted.
    [0.95, 0.05].map(|share| (1.0 - quantile(&pivots, share) * sd).clamp(lowest_mean, heaviest))
}

/// Draws the resample with this `number`, and returns the distance of its mean from 1 in its own standard deviations.
fn draw_pivot(burdens: &[f64], count: usize, seed: u64, number: u64) -> f64 {
    let mut draws = Keys::new(seed, number).stream(Purpose::Choice, key_of("recorded requests"));
    let (mean, sd) = moments((0..count).map(|_| burdens[draws.below(burdens.len() as u32) as usize]));
    (mean - 1.0) / sd.max(MIN_STANDARD_DEVIATION)
}
