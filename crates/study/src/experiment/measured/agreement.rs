//! Summarises how well a sweep agrees with measurements of real runs, and which values of its axes were not measured.

use std::collections::BTreeSet;

use crate::experiment::measured::comparison::{MeasuredComparison, MetricError, relative_error};
use crate::experiment::measured::metrics::{SPEEDUP, simulated};
use crate::experiment::result::{SweepResult, axis_name};

/// A point counts as far off if its main metric is wrong by more than this factor. A median may hide such points.
const FAR_OFF: f64 = 2.0;

/// How well a sweep agrees with its measurements. The main metric is the first of the `metrics`.
#[derive(Clone, Debug)]
pub struct Agreement {
    /// The name of the table; `None` for the built-in runs of the paper.
    pub source: Option<String>,
    pub points: usize,
    pub runs: Option<u64>,
    /// The errors of the metrics, the most informative first.
    pub metrics: Vec<MetricError>,
    /// The least and the greatest absolute relative error of the main metric at any point.
    pub range: [f64; 2],
    /// The number of points at which the main metric is wrong by more than the factor `FAR_OFF`.
    pub far_off: usize,
    /// The speedup that differs most from its measurement, if the measurements also refute the shape of its curve.
    pub speedup: Option<OtherSpeedup>,
    /// The name of each axis with its values that have no measurement at all.
    pub unmeasured: Vec<(String, Vec<String>)>,
}

/// A row whose measured speedup differs from the simulated one.
#[derive(Clone, Copy, Debug)]
pub struct OtherSpeedup {
    pub row: usize,
    pub measured: f64,
    pub simulated: f64,
}

impl Agreement {
    /// Returns `None` if nothing was measured, or only under other settings.
    pub fn new(sweep: &SweepResult, measured: &MeasuredComparison) -> Option<Agreement> {
        let table = &measured.table;
        if !table.changes.is_empty() {
            return None;
        }

        let main_metric = measured.metrics.first()?;
        let rows = measured.comparable_rows(main_metric.name);
        let errors = relative_errors(sweep, measured, &rows, main_metric.name);
        let magnitudes = errors.iter().map(|error| error.abs());
        // `min` and `max` skip NaN, so it remains only if there are no errors.
        let range = [magnitudes.clone().fold(f64::NAN, f64::min), magnitudes.fold(f64::NAN, f64::max)];
        let is_far_off = |error: f64| !(1.0 / FAR_OFF..=FAR_OFF).contains(&(1.0 + error));

        Some(Agreement {
            source: (!table.is_of_paper()).then(|| table.source.clone()),
            points: rows.len(),
            runs: measured.total_runs(),
            metrics: measured.metrics.clone(),
            range,
            far_off: errors.iter().filter(|&&error| is_far_off(error)).count(),
            speedup: other_speedup(sweep, measured),
            unmeasured: unmeasured(sweep, measured),
        })
    }
}

impl OtherSpeedup {
    /// Returns `None` for a single agent, and for a row that lacks either speedup.
    fn at_row(sweep: &SweepResult, measured: &MeasuredComparison, row: usize) -> Option<OtherSpeedup> {
        let predicted = simulated(&sweep.rows[row], SPEEDUP)?;
        if predicted > 0.0 && sweep.rows[row].agents > 1 {
            Some(OtherSpeedup { row, measured: measured.value(row, SPEEDUP)?, simulated: predicted })
        } else {
            None
        }
    }

    /// Returns the greater of the two speedups divided by the smaller.
    fn factor(&self) -> f64 {
        (self.measured / self.simulated).max(self.simulated / self.measured)
    }
}

/// Returns the finite relative errors of a metric at those `rows` that have both a measured and a simulated value.
fn relative_errors(sweep: &SweepResult, measured: &MeasuredComparison, rows: &[usize], metric: &str) -> Vec<f64> {
    let error_at =
        |row: usize| Some(relative_error(measured.value(row, metric)?, simulated(&sweep.rows[row], metric)?));
    rows.iter().filter_map(|&row| error_at(row)).filter(|error| error.is_finite()).collect()
}

/// Returns the speedup that differs most from its measurement, if the measurements refute its curve.
fn other_speedup(sweep: &SweepResult, measured: &MeasuredComparison) -> Option<OtherSpeedup> {
    // A speedup that was taken from the simulation says nothing about the simulation.
    let is_assumed = |row: usize| measured.assumed_baseline(row) == Some(row);
    let rows = measured.rows.keys().filter(|&&row| !is_assumed(row));
    let speedups = rows.filter_map(|&row| OtherSpeedup::at_row(sweep, measured, row));
    let furthest = speedups.max_by(|a, b| a.factor().total_cmp(&b.factor()))?;

    measured.refutes_curve(sweep, furthest.row).then_some(furthest)
}

/// Returns the name of each axis that has values without any measurement, with those values.
fn unmeasured(sweep: &SweepResult, measured: &MeasuredComparison) -> Vec<(String, Vec<String>)> {
    let mut axes = Vec::new();
    for axis in 0..sweep.axes.len() {
        let mut seen: BTreeSet<&String> = measured.rows.keys().map(|&row| &sweep.rows[row].axes[axis]).collect();
        let labels = sweep.rows.iter().map(|row| &row.axes[axis]);
        // `insert` is false for a measured value and for a repeated one, so each unmeasured value is kept once.
        let values: Vec<String> = labels.filter(|label| seen.insert(*label)).cloned().collect();
        if !values.is_empty() {
            axes.push((axis_name(&sweep.axes, axis).to_owned(), values));
        }
    }
    axes
}
