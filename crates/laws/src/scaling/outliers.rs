//! Detection of single measurements that contradict the rest.
//!
//! `outliers` finds points of a scaling curve that are far from the curve through all other points. `BreakRule` finds
//! recorded durations that are so long that they must include a break in the work.

use crate::engine::math;
use crate::scaling::regression::time_models;
use crate::scaling::stats::{nth_smallest, upper_median};
use crate::scaling::{MeasurementKind, Sample, fit, law};

/// Larger samples are not searched, because each measurement needs a separate fit.
const MAX_MEASUREMENTS: usize = 300;
/// At most one in this many measurements is reported as an outlier.
const MEASUREMENTS_PER_OUTLIER: usize = 5;
/// The power of the variance function for errors that are proportional to the measured value.
const RELATIVE_ERRORS: Option<f64> = Some(1.0);
/// Removing outliers must leave at least this many measurements.
const FEWEST_LEFT: usize = 5;
/// An outlier differs by at least this factor from the curve through the other measurements.
const LEAST_FACTOR: f64 = 1.5;
/// An outlier is at least this many standard deviations away from the curve through the other measurements.
const LEAST_DEVIATIONS: f64 = 6.0;
/// If a single curve passes within this factor of all measurements, none of them is an outlier.
const CLOSE_FIT_FACTOR: f64 = 1.1;
/// Floor on the standard deviation of the log errors, in case a curve fits very closely by chance.
const LEAST_LOG_SD: f64 = 0.01;
/// The median absolute value of normal errors, in standard deviations.
const MEDIAN_ERROR_IN_SD: f64 = 0.6745;
/// A duration of more than this many times the typical one includes a break.
const BREAK_FACTOR: f64 = 5.0;

/// The rule that distinguishes work from breaks, for every recorded duration that brooks learns from.
///
/// A duration includes a break if it exceeds both a floor and five times the typical duration, which is the median of
/// all but the longest. With a floor of 1 h, the last of "5 min, 6 min, 2 days" includes a break, but neither of
/// "3 h, 3 h" does.
#[derive(Clone, Copy, Debug)]
pub struct BreakRule {
    /// The median of all durations but the longest. Zero for fewer than two durations, so that a single long duration
    /// does not count as typical.
    pub typical: f64,
    /// The longest duration without a break.
    pub limit: f64,
}

impl BreakRule {
    pub fn new(floor: f64, durations: impl Iterator<Item = f64>) -> BreakRule {
        let mut durations: Vec<f64> = durations.collect();
        // The lower median of all but the longest duration is the last one in the shorter half.
        let index = (durations.len() / 2).checked_sub(1);
        let typical = index.and_then(|index| nth_smallest(&mut durations, index)).unwrap_or(0.0);
        BreakRule { typical, limit: floor.max(BREAK_FACTOR * typical) }
    }
}

/// A measurement that the others contradict.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Outlier {
    /// Index among the measurements.
    pub index: usize,
    /// Value that the curve through the others has at its team size.
    pub expected: f64,
}

/// Returns the outliers among measurements (team size, value), the most extreme first; at most one in five.
///
/// ```
/// use brooks_laws::scaling::{MeasurementKind, outliers::outliers};
///
/// let times = [(1.0, 100.0), (2.0, 55.0), (3.0, 40.0), (4.0, 325.0), (6.0, 25.0), (8.0, 21.0), (12.0, 17.5), (16.0, 15.5)];
/// let found = outliers(MeasurementKind::Time, &times);
/// assert_eq!(found.len(), 1);
/// assert_eq!((found[0].index, found[0].expected.round()), (3, 32.0));
/// ```
pub fn outliers(kind: MeasurementKind, rows: &[(f64, f64)]) -> Vec<Outlier> {
    if rows.len() > MAX_MEASUREMENTS {
        return Vec::new();
    }

    let max_outliers = (rows.len() / MEASUREMENTS_PER_OUTLIER).min(rows.len().saturating_sub(FEWEST_LEFT));
    let mut remaining: Vec<usize> = (0..rows.len()).collect();
    let mut found = Vec::new();
    while found.len() < max_outliers {
        let suspects = remaining.iter().filter_map(|&index| assess_row(kind, rows, &remaining, index));
        let Some(worst) = suspects.max_by(|a, b| a.deviations.total_cmp(&b.deviations)) else { break };
        if worst.deviations < LEAST_DEVIATIONS || curve_fits_all_rows(kind, rows, &remaining) {
            break;
        }
        remaining.retain(|&index| index != worst.index);
        found.push(Outlier { index: worst.index, expected: worst.expected });
    }
    found
}

/// Fits the Universal Scalability Law (USL) or, failing that, Amdahl's law. Returns the throughput by team size.
fn curve_through(kind: MeasurementKind, rows: &[(f64, f64)]) -> Option<impl Fn(f64) -> f64 + use<>> {
    let sample = Sample::from_rows_with_power(kind, rows, RELATIVE_ERRORS);
    let fit_law = |name: &str| fit::fit_means(law(name)?, &sample.points, sample.pure).ok();
    let fit = fit_law("usl").or_else(|| fit_law("amdahl"))?;
    Some(move |n: f64| fit.lambda() * fit.speedup(n))
}

/// Fits a ceiling: a curve that rises up to a knee and is flat beyond it. Returns the throughput by team size, or
/// `None` if no measured team is larger than the knee.
fn ceiling_through(kind: MeasurementKind, rows: &[(f64, f64)]) -> Option<impl Fn(f64) -> f64 + use<>> {
    let sample = Sample::from_rows_with_power(kind, rows, RELATIVE_ERRORS);
    let ceiling = time_models::ceiling(&sample.points);
    let [parallel_time, serial_time, _] = ceiling.fit.coefficients;
    let reaches_plateau = ceiling.knee < sample.points.last()?.n;
    reaches_plateau.then_some(move |n: f64| 1.0 / (parallel_time / n.min(ceiling.knee) + serial_time))
}

/// Returns true if a single curve passes near all the remaining rows. This protects the smallest and the largest team
/// size, which a curve through the other rows may predict badly.
fn curve_fits_all_rows(kind: MeasurementKind, rows: &[(f64, f64)], remaining: &[usize]) -> bool {
    let remaining_rows: Vec<(f64, f64)> = remaining.iter().map(|&index| rows[index]).collect();
    let Some(curve) = curve_through(kind, &remaining_rows) else { return false };

    let close_ratios = 1.0 / CLOSE_FIT_FACTOR..CLOSE_FIT_FACTOR;
    remaining_rows.iter().all(|&(n, value)| close_ratios.contains(&(kind.convert(n, value) / curve(n))))
}

/// A row that is far from the curve through the other rows.
struct Suspect {
    /// The index of the row.
    index: usize,
    /// The distance from the curve, in standard deviations of the other rows.
    deviations: f64,
    /// The value that the other rows predict.
    expected: f64,
}

/// Compares the row at `index` with the curve through the other remaining rows. Returns `None` if no curve can be
/// fitted, or if the row is within `LEAST_FACTOR` of the curve.
fn assess_row(kind: MeasurementKind, rows: &[(f64, f64)], remaining: &[usize], index: usize) -> Option<Suspect> {
    let others: Vec<(f64, f64)> = remaining.iter().filter(|&&other| other != index).map(|&other| rows[other]).collect();
    let curve = curve_through(kind, &others)?;
    let (n, value) = rows[index];
    let error = log_error(kind, (n, value), &curve);
    if !error.is_finite() || error < math::ln(LEAST_FACTOR) {
        return None;
    }

    let mut other_errors: Vec<f64> = others.iter().map(|&row| log_error(kind, row, &curve)).collect();

    // The USL bends down beyond a plateau, so it can wrongly miss a row on the plateau. If a ceiling fits the other
    // rows better, the row must be far from the ceiling too.
    let mut expected_throughput = curve(n);
    if let Some(ceiling) = ceiling_through(kind, &others) {
        let ceiling_error: f64 = others.iter().map(|&row| log_error(kind, row, &ceiling)).sum();
        let curve_error: f64 = other_errors.iter().sum();
        if ceiling_error < curve_error {
            if log_error(kind, (n, value), &ceiling) < math::ln(LEAST_FACTOR) {
                return None;
            }
            expected_throughput = ceiling(n);
        }
    }

    let sd = estimate_log_sd(&mut other_errors)?;
    Some(Suspect { index, deviations: error / sd, expected: kind.convert(n, expected_throughput) })
}

/// Estimates the standard deviation of absolute log errors from their median, which resists further outliers.
fn estimate_log_sd(errors: &mut [f64]) -> Option<f64> {
    Some((upper_median(errors)? / MEDIAN_ERROR_IN_SD).max(LEAST_LOG_SD))
}

/// Returns the absolute logarithm of the ratio between a measurement and a throughput curve.
fn log_error(kind: MeasurementKind, (n, value): (f64, f64), throughput: &impl Fn(f64) -> f64) -> f64 {
    math::ln(kind.convert(n, value) / throughput(n)).abs()
}
