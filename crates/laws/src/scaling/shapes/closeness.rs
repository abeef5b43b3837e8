//! Checks that a fitted law is close to the measurements at every team size, before the law is reported.
//!
//! Least squares favours the large teams, whose throughputs are large. A wrong law, however, shows first at the small
//! teams. So this module measures a *miss* as a factor: fitting 1.2 or 0.83 times the measurement is a miss of 1.2.

use crate::engine::math::ln;
use crate::scaling::shapes::contest::LEAST_SIZES;
use crate::scaling::shapes::power_law::PowerLaw;
use crate::scaling::verdict::intervals;
use crate::scaling::{Fit, Point, PureError, fit};

/// A law within this factor of every measurement is close, even if another curve fits better.
const SMALL_MISS: f64 = 1.1;
/// A law that misses a size by more than this factor, and by more than its noise, does not describe the curve.
pub const FAR_MISS: f64 = 1.25;
/// A miss of up to this factor is forgiven if the law is close once it is refitted with relative errors.
const MISS_BY_WEIGHTS: f64 = 1.5;
/// A larger miss would be reported as 50 % or more. No law that is so far off is named, however noisy the runs are.
const LARGEST_NAMED_MISS: f64 = 1.49;
/// A power law is reported only if it is within this factor of every measurement.
const MAX_POWER_LAW_MISS: f64 = 1.15;
/// A law is rejected if its squared relative errors are this many times those of a power or a logarithm.
const RIVAL_ERROR_RATIO: f64 = 4.0;
/// Noise that is added to both sides of that comparison: the squared errors of two measurements that are 3 % off.
const NOISE_SQUARES: f64 = 2.0 * 0.03 * 0.03;

/// How far a law is from one measured size.
#[derive(Clone, Copy, Debug)]
pub struct Miss {
    /// The team size.
    pub n: f64,
    /// The larger of the fitted and the measured value over the smaller.
    pub factor: f64,
}

impl Miss {
    /// Returns the largest miss of a law.
    pub fn largest(fit: &Fit, points: &[Point]) -> Option<Miss> {
        let misses =
            positive_points(points).map(|point| Miss { n: point.n, factor: factor(fit.throughput(point.n), point.x) });
        misses.max_by(|a, b| a.factor.total_cmp(&b.factor))
    }
}

/// Returns true if a law is close enough to the points to be reported as their law.
pub(crate) fn is_close_at_every_size(fit: &Fit, points: &[Point], pure: PureError) -> bool {
    if is_within(SMALL_MISS, fit, points) {
        return true;
    }

    let relative_fit = refit_with_relative_errors(fit, points);
    if relative_fit.as_ref().is_some_and(|refit| has_clearly_better_rival(refit, points)) {
        return false;
    }
    if !has_far_miss(fit, points, pure) {
        return true;
    }

    // A fit with equal weights may miss the smallest size in favour of the large ones, even if the law is right.
    is_within(MISS_BY_WEIGHTS, fit, points) && relative_fit.is_some_and(|refit| is_within(SMALL_MISS, &refit, points))
}

/// Returns true if a law misses some size by about half or more.
pub(crate) fn is_off_by_half(fit: &Fit, points: &[Point]) -> bool {
    !is_within(LARGEST_NAMED_MISS, fit, points)
}

/// Returns true if the points lie on a power of the team size, and `fit` is within `FAR_MISS` of every point.
pub(crate) fn follows_power(fit: &Fit, points: &[Point]) -> bool {
    let Some(power) = power_through(points) else { return false };
    let is_close =
        positive_points(points).all(|point| factor(power.at(point.n).estimate, point.x) <= MAX_POWER_LAW_MISS);

    is_close && power.fits() && is_within(FAR_MISS, fit, points)
}

/// Returns true if no miss of the law exceeds `max_factor`.
fn is_within(max_factor: f64, fit: &Fit, points: &[Point]) -> bool {
    Miss::largest(fit, points).is_none_or(|miss| miss.factor <= max_factor)
}

/// Returns true if the law misses a point both by more than `FAR_MISS` and by more than the point's 95 % interval.
fn has_far_miss(fit: &Fit, points: &[Point], pure: PureError) -> bool {
    intervals(points, pure).iter().any(|(n, measured)| {
        let fitted = fit.throughput(*n);
        let is_beyond_noise = (fitted - measured.estimate).abs() > measured.half_width;
        measured.estimate > 0.0 && is_beyond_noise && factor(fitted, measured.estimate) > FAR_MISS
    })
}

/// Fits the same law again, so that its relative errors are least.
fn refit_with_relative_errors(fit: &Fit, points: &[Point]) -> Option<Fit> {
    let weighted: Vec<Point> =
        positive_points(points).map(|point| Point { weight: 1.0 / (point.x * point.x), ..*point }).collect();
    fit::fit(fit.law, &weighted).ok()
}

/// Returns true if a power or a logarithm of the team size fits clearly better than the law does.
fn has_clearly_better_rival(fit: &Fit, points: &[Point]) -> bool {
    let Some(power) = power_through(points) else { return false };
    let law_squares = log_squares(points, |n| fit.throughput(n));
    let power_squares = log_squares(points, |n| power.at(n).estimate);

    let [base, gain] = logarithm_through(points);
    // This is NaN if the logarithm falls below 0, and `min` then ignores it.
    let logarithm_squares = log_squares(points, |n| base + gain * ln(n));

    law_squares + NOISE_SQUARES > RIVAL_ERROR_RATIO * (power_squares.min(logarithm_squares) + NOISE_SQUARES)
}

/// Returns the base and the gain of `base + gain ln(n)` with the least relative errors.
fn logarithm_through(points: &[Point]) -> [f64; 2] {
    let centre = weighted_mean(points, &|point| ln(point.n));
    let spread = weighted_mean(points, &|point| (ln(point.n) - centre) * (ln(point.n) - centre));
    let gain = weighted_mean(points, &|point| (ln(point.n) - centre) * point.x) / spread;
    [weighted_mean(points, &|point| point.x) - gain * centre, gain]
}

/// Returns the mean of `value` over the points, with the weights 1 / x^2 that suit relative errors.
fn weighted_mean(points: &[Point], value: &dyn Fn(&Point) -> f64) -> f64 {
    let weights: f64 = positive_points(points).map(|point| 1.0 / (point.x * point.x)).sum();
    positive_points(points).map(|point| value(point) / (point.x * point.x)).sum::<f64>() / weights
}

/// Fits a power of the team size. Returns `None` if there are too few sizes to tell shapes apart, or if the exponent
/// is negative or at least 1.
fn power_through(points: &[Point]) -> Option<PowerLaw> {
    let pairs: Vec<(f64, f64)> = positive_points(points).map(|point| (point.n, point.x)).collect();
    if pairs.len() < LEAST_SIZES {
        return None;
    }
    PowerLaw::fit(&pairs).filter(|power| (0.0..1.0).contains(&power.exponent.estimate))
}

/// Returns the sum of the squared logarithmic errors of a curve.
fn log_squares(points: &[Point], curve: impl Fn(f64) -> f64) -> f64 {
    positive_points(points).map(|point| ln(curve(point.n) / point.x)).map(|error| error * error).sum()
}

fn positive_points(points: &[Point]) -> impl Iterator<Item = &Point> {
    points.iter().filter(|point| point.x > 0.0)
}

/// Returns the larger of two throughputs over the smaller; infinite unless the fitted throughput is positive.
fn factor(fitted: f64, measured: f64) -> f64 {
    if fitted > 0.0 { (fitted / measured).max(measured / fitted) } else { f64::INFINITY }
}
