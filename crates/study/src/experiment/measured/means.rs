//! Averages the measured runs at one point of a sweep.
//!
//! As in a sweep, all figures except the completion cover finished runs only. If runs did different work, such as task
//! suites, each piece of work is averaged first, and all pieces have the same weight.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::experiment::measured::columns::ColumnRoles;
use crate::experiment::measured::endings::Endings;
use crate::experiment::measured::metrics::{COMPLETION, TIME};
use crate::scaling::stats::{self, t95};
use crate::scaling::tails::t_quantile;
use crate::scaling::{Interval, Welford};
use crate::table::result_table::ResultColumn;

/// With at least this many pieces of work, the noise is estimated from the scatter between the pieces. With fewer, it
/// is estimated from the repetitions of each piece.
const ENOUGH_PIECES: usize = 4;
/// A point is partial if the mean length of its pieces of work differs from the mean length of all pieces in the table
/// by more than this factor.
const MAX_MIX_FACTOR: f64 = 1.1;

/// The rows of the table, by their labels on the axes.
pub(super) type RowsByPoint = BTreeMap<Vec<String>, Vec<usize>>;

/// The runs behind the means of one point.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct PointRuns {
    pub(super) runs: f64,
    /// The times of the finished runs, for each piece of work, sorted by name.
    pub(super) times: Vec<(String, Times)>,
    /// True if all runs of a piece of work failed, so that the means cover only the other pieces.
    pub(super) lacks_work: bool,
    /// True if the point's mix of work is so unlike the table's that its means cannot be compared with other points.
    pub(super) is_partial: bool,
    /// For each figure but the time, the variance of its mean and the degrees of freedom, if repeated runs give them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) noises: BTreeMap<String, (f64, f64)>,
}

/// The mean time of the finished runs on one piece of work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Times {
    mean: f64,
    /// The variance of that mean, and its degrees of freedom. It is unknown for one run, and for a table of means.
    noise: Option<(f64, f64)>,
}

/// The rows of one point, by their piece of work.
pub(super) struct PointRows {
    by_work: BTreeMap<String, Vec<usize>>,
}

impl PointRows {
    /// Groups `rows` by their values in the `work` columns, which name the piece of work.
    pub(super) fn new(rows: &[usize], work: &[&ResultColumn]) -> PointRows {
        let mut by_work = BTreeMap::<String, Vec<usize>>::default();
        for &row in rows {
            let names: Vec<&str> = work.iter().filter_map(|column| column.texts[row].as_deref()).collect();
            by_work.entry(names.join("\n")).or_default().push(row);
        }
        PointRows { by_work }
    }

    /// Returns the mean of each metric.
    pub(super) fn means(&self, roles: &ColumnRoles<'_>) -> BTreeMap<String, f64> {
        let mut means = BTreeMap::new();
        for (metric, column) in &roles.metrics {
            let means_by_work = self.by_work.values().filter_map(|rows| mean(column, rows, &roles.endings));
            if let Some(overall_mean) = stats::mean(means_by_work) {
                means.insert((*metric).to_owned(), overall_mean);
            }
        }

        let completions = self.by_work.values().filter_map(|rows| completion(rows, &roles.endings));
        if let Some(finished_share) = stats::mean(completions) {
            means.insert(COMPLETION.to_owned(), finished_share);
        }
        means
    }

    /// Returns the number of runs and the times on each piece of work.
    pub(super) fn runs(&self, roles: &ColumnRoles<'_>) -> PointRuns {
        let runs = self.by_work.values().flatten().map(|&row| roles.endings.runs(row)).sum();

        let mut times = Vec::new();
        if let Some(time_column) = roles.column_of(TIME) {
            for (work, rows) in &self.by_work {
                if let Some(work_times) = Times::new(time_column, rows, &roles.endings) {
                    times.push((work.clone(), work_times));
                }
            }
        }

        let mut noises = BTreeMap::new();
        for (metric, column) in roles.metrics.iter().filter(|(metric, _)| *metric != TIME) {
            let by_work = self.by_work.values().filter_map(|rows| Times::new(column, rows, &roles.endings));
            if let Some(noise) = noise_of_mean(by_work) {
                noises.insert((*metric).to_owned(), noise);
            }
        }

        let has_failed_work = self.by_work.values().any(|rows| completion(rows, &roles.endings) == Some(0.0));
        PointRuns { runs, lacks_work: has_failed_work && !times.is_empty(), is_partial: false, times, noises }
    }
}

impl Times {
    fn new(column: &ResultColumn, rows: &[usize], endings: &Endings<'_>) -> Option<Times> {
        let finished = rows.iter().filter(|&&row| endings.completion(row) != Some(0.0));
        let times: Vec<f64> = finished.filter_map(|&row| column.numbers[row]).collect();
        let are_single_runs = rows.iter().all(|&row| endings.runs(row) <= 1.0);

        let count = times.len() as f64;
        let sd = times.iter().copied().collect::<Welford>().sd();
        let noise = (are_single_runs && times.len() > 1).then(|| (sd * sd / count, count - 1.0));
        Some(Times { mean: mean(column, rows, endings)?, noise })
    }
}

impl PointRuns {
    /// Returns the times of this point and of another, for each piece of work that both did.
    fn shared_with<'a>(&'a self, other: &'a PointRuns) -> impl Iterator<Item = (&'a Times, &'a Times)> {
        self.times.iter().filter_map(|(work, this)| {
            let place = other.times.binary_search_by(|(name, _)| name.cmp(work)).ok()?;
            Some((this, &other.times[place].1))
        })
    }

    /// Returns true if some piece of work has several runs, even if the table gives only their mean.
    pub(super) fn has_repetitions(&self) -> bool {
        self.runs > self.times.len() as f64
    }

    /// Returns the mean of the speedups within each piece of work.
    pub(super) fn speedup_over(&self, alone: &PointRuns) -> Option<f64> {
        stats::mean(
            self.shared_with(alone).filter(|(team, _)| team.mean > 0.0).map(|(team, alone)| alone.mean / team.mean),
        )
    }

    /// Returns the variance of a metric's mean and its degrees of freedom, relative to the square of that `mean`.
    /// Returns `None` unless every piece of work has repeated runs.
    pub(super) fn relative_noise(&self, metric: &str, mean: f64) -> Option<(f64, f64)> {
        let (variance, df) = if metric == TIME {
            noise_of_mean(self.times.iter().map(|(_, times)| *times))?
        } else {
            *self.noises.get(metric)?
        };
        (mean > 0.0).then(|| (variance / (mean * mean), df))
    }

    /// Returns the half-width of the 95 % interval of [`PointRuns::speedup_over`], as a share of that speedup. Returns
    /// `None` if the noise is unknown.
    pub(super) fn speedup_margin(&self, alone: &PointRuns) -> Option<f64> {
        let pieces: Vec<(&Times, &Times)> = self.shared_with(alone).filter(|(team, _)| team.mean > 0.0).collect();
        let speedups: Welford = pieces.iter().map(|(team, alone)| alone.mean / team.mean).collect();
        if pieces.is_empty() || speedups.mean() <= 0.0 {
            return None;
        }
        if pieces.len() >= ENOUGH_PIECES {
            return Some(speedups.half_width(t95(pieces.len())) / speedups.mean());
        }

        // To first order, a speedup changes with each of its two times by these slopes.
        let mut noises = Vec::new();
        for (team, alone) in &pieces {
            for (times, slope) in [(team, alone.mean / (team.mean * team.mean)), (alone, 1.0 / team.mean)] {
                let (variance, df) = times.noise?;
                noises.push((slope * slope * variance, df));
            }
        }
        Some(welch_half_width(&noises) / pieces.len() as f64 / speedups.mean())
    }

    /// Returns the mean times of this point and of another, on the work that both did.
    pub(super) fn times_beside(&self, other: &PointRuns) -> Option<[f64; 2]> {
        let this = stats::mean(self.shared_with(other).map(|(this, _)| this.mean))?;
        let others = stats::mean(self.shared_with(other).map(|(_, other)| other.mean))?;
        Some([this, others])
    }

    /// Returns how much longer this point takes than `factor` times the time of another, in seconds. Returns `None` if
    /// the noise is unknown.
    pub(super) fn excess_over(&self, other: &PointRuns, factor: f64) -> Option<Interval> {
        let excesses: Welford = self.shared_with(other).map(|(this, other)| this.mean - factor * other.mean).collect();
        let pieces = self.shared_with(other).count();
        if pieces >= ENOUGH_PIECES {
            return Some(Interval { estimate: excesses.mean(), half_width: excesses.half_width(t95(pieces)) });
        }
        if pieces == 0 {
            return None;
        }

        let mut noises = Vec::new();
        for (own_times, other_times) in self.shared_with(other) {
            noises.push(own_times.noise?);
            let (variance, df) = other_times.noise?;
            noises.push((factor * factor * variance, df));
        }
        Some(Interval { estimate: excesses.mean(), half_width: welch_half_width(&noises) / pieces as f64 })
    }
}

/// Returns the variance of the mean over some pieces of work, and its degrees of freedom by Welch's formula. Returns
/// `None` if the noise of any piece is unknown.
fn noise_of_mean(pieces: impl Iterator<Item = Times>) -> Option<(f64, f64)> {
    let noises: Vec<(f64, f64)> = pieces.map(|piece| piece.noise).collect::<Option<_>>()?;
    let &(_, first_df) = noises.first()?;

    let variance: f64 = noises.iter().map(|(variance, _)| variance).sum();
    let df_denominator: f64 = noises.iter().map(|(variance, df)| variance * variance / df).sum();
    let df = if df_denominator > 0.0 { variance * variance / df_denominator } else { first_df };
    let count = noises.len() as f64;
    (variance.is_finite() && df.is_finite()).then(|| (variance / (count * count), df))
}

/// Returns the half-width of Welch's 95 % interval for a sum or difference of means, from the variance and the degrees
/// of freedom of each mean.
pub(super) fn welch_half_width(noises: &[(f64, f64)]) -> f64 {
    let variance: f64 = noises.iter().map(|(variance, _)| variance).sum();
    let df_denominator: f64 = noises.iter().map(|(variance, df)| variance * variance / df).sum();
    if df_denominator > 0.0 { t_quantile(0.975, variance * variance / df_denominator) * variance.sqrt() } else { 0.0 }
}

/// Marks the points whose mix of work differs from that of the whole table, such as one that lacks the longest task.
pub(super) fn mark_partial(points: &mut [PointRuns]) {
    let mut time_by_work = BTreeMap::<String, Welford>::default();
    for (work, times) in points.iter().flat_map(|point| &point.times) {
        time_by_work.entry(work.clone()).or_default().push(times.mean);
    }
    let Some(table_mean) = stats::mean(time_by_work.values().map(Welford::mean)) else { return };

    for point in points {
        let point_mean =
            stats::mean(point.times.iter().filter_map(|(work, _)| time_by_work.get(work)).map(Welford::mean));
        point.is_partial = point_mean
            .is_some_and(|point_mean| point_mean.max(table_mean) > MAX_MIX_FACTOR * point_mean.min(table_mean));
    }
}

/// Returns the mean of a column over the finished runs of some rows.
pub(super) fn mean(column: &ResultColumn, rows: &[usize], endings: &Endings<'_>) -> Option<f64> {
    let finished = |row: usize| endings.completion(row).unwrap_or(1.0) * endings.runs(row);
    weighted_mean(rows.iter().filter_map(|&row| Some((column.numbers[row]?, finished(row)))))
}

/// Returns the share of the runs in these rows that finished, if the table records it.
fn completion(rows: &[usize], endings: &Endings<'_>) -> Option<f64> {
    weighted_mean(rows.iter().filter_map(|&row| Some((endings.completion(row)?, endings.runs(row)))))
}

/// Returns the weighted mean of `(value, weight)` pairs, or `None` if no weight is positive.
fn weighted_mean(values: impl Iterator<Item = (f64, f64)>) -> Option<f64> {
    let mut sum = 0.0;
    let mut weights = 0.0;
    for (value, weight) in values.filter(|(_, weight)| *weight > 0.0) {
        sum += value * weight;
        weights += weight;
    }
    (weights > 0.0).then(|| sum / weights)
}
