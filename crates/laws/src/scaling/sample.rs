//! Measurements at several team sizes, some of them repeated: times, rates or speedups.
//!
//! A `Sample` groups the measurements by team size, and turns each group into one mean throughput with a weight.

use crate::engine::ROUNDING_ERROR;
use crate::scaling::regression::variance_function::{Spread, VarianceFunction};
use crate::scaling::{Point, PureError, Welford};

/// Kind of a measured number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MeasurementKind {
    /// Time for the same work: throughput is its inverse.
    Time,
    /// Work per unit of time.
    Throughput,
    /// Throughput relative to the throughput of one agent.
    Speedup,
    /// Response time of each of n concurrent requests: throughput is n over it (Little's law).
    Response,
}

impl MeasurementKind {
    /// Name on the command line and in files.
    pub fn name(self) -> &'static str {
        match self {
            MeasurementKind::Time => "time",
            MeasurementKind::Throughput => "throughput",
            MeasurementKind::Speedup => "speedup",
            MeasurementKind::Response => "response",
        }
    }

    /// Converts a value that was measured at team size `n` to a throughput. Each conversion is its own inverse, so it
    /// also converts a throughput to the value.
    pub fn convert(self, n: f64, value: f64) -> f64 {
        match self {
            MeasurementKind::Time => 1.0 / value,
            MeasurementKind::Throughput | MeasurementKind::Speedup => value,
            MeasurementKind::Response => n / value,
        }
    }
}

/// Measurements at one team size.
#[derive(Clone, Debug, PartialEq)]
pub struct SizeGroup {
    /// Team size.
    pub n: f64,
    /// Mean of the measurements.
    pub mean: f64,
    /// Standard deviation of single measurements; 0 if there is only one measurement.
    pub sd: f64,
    /// Number of measurements.
    pub runs: usize,
    /// The single measurements; empty if only their mean is known.
    pub values: Vec<f64>,
}

impl SizeGroup {
    /// Creates the group from its measurements; `None` if there are none.
    pub fn new(n: f64, values: Vec<f64>) -> Option<SizeGroup> {
        if values.is_empty() {
            return None;
        }
        let moments: Welford = values.iter().copied().collect();
        Some(SizeGroup { n, mean: moments.mean(), sd: moments.sd(), runs: values.len(), values })
    }

    /// Returns the standard deviation relative to the mean. To first order, converting to throughputs keeps this ratio.
    fn relative_sd(&self) -> f64 {
        self.sd / self.mean
    }

    /// Returns the mean and the variance of the group's throughputs. `None` for a single measurement, or if the mean
    /// throughput is not positive and finite.
    fn throughput_variance(&self, kind: MeasurementKind) -> Option<Spread> {
        let x = kind.convert(self.n, self.mean);
        let is_valid_throughput = x > 0.0 && x.is_finite();
        if self.runs < 2 || !is_valid_throughput {
            return None;
        }

        let sd = self.relative_sd() * x;
        let exceeds_rounding = sd > ROUNDING_ERROR * x;
        let variance = if exceeds_rounding { sd * sd } else { 0.0 };
        Some(Spread { x, variance, df: (self.runs - 1) as f64 })
    }
}

/// Excess kurtosis of the measurements within their team sizes; 0, as for normal values, if single values are unknown.
fn excess_kurtosis(groups: &[SizeGroup]) -> f64 {
    let mut count = 0_usize;
    let mut squares = 0.0;
    let mut fourths = 0.0;
    for group in groups.iter().filter(|group| group.sd > 0.0) {
        for value in &group.values {
            let z = (value - group.mean) / group.sd;
            count += 1;
            squares += z * z;
            fourths += z * z * z * z;
        }
    }

    if squares > 0.0 { count as f64 * fourths / (squares * squares) - 3.0 } else { 0.0 }
}

/// How much each team size counts in a fit. The weight of a mean is the weight of one run times the number of runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Weighting {
    /// All runs have the same weight, which suits errors that do not depend on the throughput.
    Alike,
    /// A run has the weight 1 / throughput^2, which suits errors that are a fixed share of the throughput.
    Share,
    /// A run has the weight 1 / variance, where each team size uses the variance of its own runs.
    Own,
    /// Inverse of a variance function pooled over all team sizes, a power of the throughput.
    Pooled {
        /// Power: 0 for absolute errors, 1 for relative ones.
        power: f64,
    },
    /// Weights given with the data.
    Given,
}

/// Measurements at some team sizes, ascending.
#[derive(Clone, Debug)]
pub struct Sample {
    /// Kind of the measurements.
    pub kind: MeasurementKind,
    /// Groups, one per team size.
    pub groups: Vec<SizeGroup>,
    /// Mean throughputs with weights.
    pub points: Vec<Point>,
    /// The *pure error*: the scatter of repeated runs around their means, which no curve can explain.
    pub pure: PureError,
    /// Origin of the weights.
    pub weighting: Weighting,
}

/// From this many runs on, a standard deviation is known to within about a quarter.
const ENOUGH_RUNS: usize = 10;
/// Significance level at which a pooled variance function is rejected.
const REJECTION_LEVEL: f64 = 0.001;
/// Above this power of the variance function, errors are nearer to relative (power 1) than to absolute (power 0).
const RELATIVE_ERROR_POWER: f64 = 0.5;

/// The throughputs whose inverse squares are well within the weights that a fit accepts.
const WEIGHABLE: std::ops::RangeInclusive<f64> = 1e-20..=1e20;

/// Chooses the weighting, and returns it with the pooled variance function, if the repetitions determine one.
/// `power` is the power of the variance function, if the caller knows it.
fn choose_weighting(
    kind: MeasurementKind,
    groups: &[SizeGroup],
    power: Option<f64>,
) -> (Weighting, Option<VarianceFunction>) {
    let spreads: Vec<Spread> = groups.iter().filter_map(|group| group.throughput_variance(kind)).collect();
    let kurtosis = excess_kurtosis(groups);
    let Some(function) = VarianceFunction::new(&spreads, power, kurtosis) else {
        return (weighting_without_scatter(kind, power), None);
    };

    // The pooled function is given up only if the variance at every team size is well known and contradicts it.
    let are_variances_known =
        groups.iter().all(|group| group.runs >= ENOUGH_RUNS && group.relative_sd() > ROUNDING_ERROR);
    let is_rejected = power.is_none() && are_variances_known && function.p_value(&spreads, kurtosis) < REJECTION_LEVEL;
    let weighting = if is_rejected { Weighting::Own } else { Weighting::Pooled { power: function.power } };
    (weighting, Some(function))
}

/// Chooses the weighting of measurements that show no scatter from which to estimate a variance.
fn weighting_without_scatter(kind: MeasurementKind, power: Option<f64>) -> Weighting {
    let has_relative_errors = match power {
        Some(power) => power > RELATIVE_ERROR_POWER,
        // Times usually have relative errors, and then so do the throughputs computed from them.
        None => matches!(kind, MeasurementKind::Time | MeasurementKind::Response),
    };
    if has_relative_errors { Weighting::Share } else { Weighting::Alike }
}

/// Returns the weight of one run with mean throughput `x` and standard deviation `sd`. `pooled` is the variance
/// function, which is present whenever the weighting is `Pooled`.
fn run_weight(weighting: Weighting, pooled: Option<VarianceFunction>, x: f64, sd: f64) -> f64 {
    match weighting {
        Weighting::Own => 1.0 / (sd * sd),
        Weighting::Share => 1.0 / (x * x),
        Weighting::Pooled { .. } => pooled.map_or(1.0, |function| 1.0 / function.variance(x)),
        Weighting::Alike | Weighting::Given => 1.0,
    }
}

impl Sample {
    /// Creates a sample of single measurements (team size, value); rows of one team size are repetitions.
    pub fn from_rows(kind: MeasurementKind, rows: &[(f64, f64)]) -> Sample {
        Sample::from_rows_with_power(kind, rows, None)
    }

    /// Creates the sample with a known power of the variance function: 0 for absolute errors, 1 for relative ones.
    pub fn from_rows_with_power(kind: MeasurementKind, rows: &[(f64, f64)], power: Option<f64>) -> Sample {
        let mut rows = rows.to_vec();
        // The sort is stable, so repetitions keep their order and their sums are reproducible.
        rows.sort_by(|(n, _), (other_n, _)| n.total_cmp(other_n));

        let mut groups = Vec::new();
        for repetitions in rows.chunk_by(|(n, _), (other_n, _)| n.total_cmp(other_n).is_eq()) {
            let (n, _) = repetitions[0];
            let values = repetitions.iter().map(|&(_, value)| value).collect();
            if let Some(group) = SizeGroup::new(n, values) {
                groups.push(group);
            }
        }
        Sample::from_groups_with_power(kind, groups, power)
    }

    /// Creates a sample of groups, one per team size.
    pub fn from_groups(kind: MeasurementKind, groups: Vec<SizeGroup>) -> Sample {
        Sample::from_groups_with_power(kind, groups, None)
    }

    /// Creates the sample of groups with a known power of the variance function.
    pub fn from_groups_with_power(kind: MeasurementKind, mut groups: Vec<SizeGroup>, power: Option<f64>) -> Sample {
        groups.sort_by(|a, b| a.n.total_cmp(&b.n));
        let df: usize = groups.iter().map(|group| group.runs.saturating_sub(1)).sum();
        let (weighting, pooled) = choose_weighting(kind, &groups, power);

        let mut points = Vec::new();
        let mut squares = 0.0;
        for group in &groups {
            let x = kind.convert(group.n, group.mean);
            let sd = group.relative_sd() * x;
            let weight_per_run = run_weight(weighting, pooled, x, sd);
            points.push(Point { n: group.n, x, weight: weight_per_run * group.runs as f64 });
            if group.runs > 1 {
                squares += (group.runs - 1) as f64 * weight_per_run * sd * sd;
            }
        }

        Sample { kind, groups, points, pure: PureError { squares, df }, weighting }
    }

    /// Creates a sample of weighted measurements (team size, value, weight). A weight is proportional to the inverse
    /// variance of the throughput.
    pub fn weighted(kind: MeasurementKind, rows: &[(f64, f64, f64)]) -> Sample {
        let mut rows: Vec<WeightedRow> =
            rows.iter().map(|&(n, value, weight)| WeightedRow { n, value, weight }).collect();
        rows.sort_by(|a, b| a.n.total_cmp(&b.n));

        let mut groups = Vec::new();
        let mut points = Vec::new();
        let mut pure = PureError::default();
        for repetitions in rows.chunk_by(|a, b| a.n.total_cmp(&b.n).is_eq()) {
            let n = repetitions[0].n;
            let weight: f64 = repetitions.iter().map(|row| row.weight).sum();
            let x = repetitions.iter().map(|row| row.weight * kind.convert(n, row.value)).sum::<f64>() / weight;
            points.push(Point { n, x, weight });

            let squares = repetitions.iter().map(|row| {
                let residual = kind.convert(n, row.value) - x;
                row.weight * residual * residual
            });
            pure.squares += squares.sum::<f64>();
            pure.df += repetitions.len() - 1;

            let values: Vec<f64> = repetitions.iter().map(|row| row.value).collect();
            let moments: Welford = values.iter().copied().collect();
            groups.push(SizeGroup { n, mean: kind.convert(n, x), sd: moments.sd(), runs: values.len(), values });
        }
        Sample { kind, groups, points, pure, weighting: Weighting::Given }
    }

    /// Returns the sample with the weights that the same measurements would have as times. Returns `None` if the
    /// weights are not all alike, or if some throughput is too extreme to give a valid weight, as 0 is.
    pub(crate) fn with_relative_errors(&self) -> Option<Sample> {
        if self.weighting != Weighting::Alike || self.points.iter().any(|point| !WEIGHABLE.contains(&point.x)) {
            return None;
        }

        // Equal weights are only chosen if no repetitions scatter, so the pure error needs no scaling.
        let points = self.points.iter().map(|point| Point { weight: point.weight / (point.x * point.x), ..*point });
        Some(Sample { points: points.collect(), weighting: Weighting::Share, ..self.clone() })
    }

    /// Number of measurements.
    pub fn runs(&self) -> usize {
        self.groups.iter().map(|group| group.runs).sum()
    }

    /// Returns true if a team size was measured more than once.
    pub fn is_repeated(&self) -> bool {
        self.pure.df > 0
    }

    /// Returns the measured throughput of one agent; `None` if it was not measured or is not positive.
    pub fn one(&self) -> Option<f64> {
        let smallest = self.points.first()?;
        let is_one_agent = smallest.n.total_cmp(&1.0).is_eq();
        (is_one_agent && smallest.x > 0.0).then_some(smallest.x)
    }
}

/// One measurement at team size `n`, with a given weight.
struct WeightedRow {
    n: f64,
    value: f64,
    weight: f64,
}
