//! The measurements beside the rows of a sweep, and the error of each figure.

use std::collections::BTreeMap;

use crate::experiment::measured::figures::{self, SPEEDUP, TIME, simulated};
use crate::experiment::measured::points::MeasuredPoints;
use crate::experiment::result::{SweepResult, is_agents};
use crate::scaling::median;

/// How well a sweep agrees with its measurements.
#[derive(Clone)]
#[doc(hidden)]
pub struct MeasuredComparison {
    pub table: MeasuredPoints,
    /// The measured means, by row of the sweep and figure. A speedup follows from the times, unless the table has one.
    pub rows: BTreeMap<usize, BTreeMap<String, f64>>,
    /// The figures of the table, the most telling first.
    pub figures: Vec<FigureError>,
}

/// The median error of one figure.
#[derive(Clone)]
#[doc(hidden)]
pub struct FigureError {
    pub name: &'static str,
    /// The points that have a relative error, which needs a measurement above 0.
    pub points: usize,
    /// Infinite if most points have no completed simulation.
    pub error: Option<f64>,
    /// The median of the errors with their signs; positive if the simulation is too high.
    pub bias: Option<f64>,
    /// The error of predicting each team by the measured single agent.
    pub no_change: Option<f64>,
}

/// Returns the error of a prediction with its sign, as a share of the measurement.
pub(crate) fn relative_error(measured: f64, predicted: f64) -> f64 {
    predicted / measured - 1.0
}

impl MeasuredComparison {
    #[doc(hidden)]
    pub fn new(sweep: &SweepResult, table: &MeasuredPoints) -> MeasuredComparison {
        let by_labels: BTreeMap<_, _> = table.points.iter().map(|(labels, means)| (labels, means)).collect();
        let mut rows = BTreeMap::new();
        for (index, row) in sweep.distinct_rows() {
            if let Some(&means) = by_labels.get(&row.axes).filter(|means| !means.is_empty()) {
                rows.insert(index, means.clone());
            }
        }
        let mut comparison = MeasuredComparison { table: table.clone(), rows, figures: Vec::new() };
        let note = comparison.baseline_note(sweep);
        comparison.table.notes.extend(note);
        let singles = comparison.single_agents(sweep);
        let measured = figures::all().filter(|figure| comparison.has(figure));
        comparison.figures = measured.map(|figure| comparison.error_of(figure, sweep, &singles)).collect();
        if !comparison.has(SPEEDUP) {
            comparison.add_speedups(sweep, &singles);
        }
        comparison
    }

    /// Returns the measured mean of a figure at a row of the sweep.
    #[doc(hidden)]
    pub fn value(&self, row: usize, figure: &str) -> Option<f64> {
        self.rows.get(&row)?.get(figure).copied()
    }

    fn has(&self, figure: &str) -> bool {
        self.rows.values().any(|means| means.contains_key(figure))
    }

    /// Returns a note if the table's speedups seem to be over its smallest team, and the sweep's are over one agent.
    fn baseline_note(&self, sweep: &SweepResult) -> Option<String> {
        let smallest = self.rows.keys().map(|&row| sweep.rows[row].agents).min()?;
        let mut rows = self.rows.keys().copied().filter(|&row| sweep.rows[row].agents == smallest);
        let is_baseline = rows.all(|row| sweep.rows[row].over_one_agent && self.value(row, SPEEDUP) == Some(1.0));
        (smallest > 1 && is_baseline).then(|| {
            format!(
                "the speedup of {smallest} agents is exactly 1; if that team is the baseline, the speedups cannot be \
                 compared with the sweep's, which are over one agent"
            )
        })
    }

    /// Maps each measured row to that of one agent under the same conditions, and if possible the same architecture.
    fn single_agents(&self, sweep: &SweepResult) -> BTreeMap<usize, usize> {
        let keys = |row: usize| {
            ["", "architecture"].map(|ignored| -> Vec<&String> {
                let labels = sweep.axes.iter().zip(&sweep.rows[row].axes);
                labels.filter(|(axis, _)| !is_agents(axis) && *axis != ignored).map(|(_, label)| label).collect()
            })
        };
        let mut singles = BTreeMap::new();
        for &row in self.rows.keys().filter(|&&row| sweep.rows[row].agents == 1) {
            for key in keys(row) {
                singles.entry(key).or_insert(row);
            }
        }
        self.rows.keys().filter_map(|&row| Some((row, *keys(row).iter().find_map(|key| singles.get(key))?))).collect()
    }

    fn error_of(&self, name: &'static str, sweep: &SweepResult, singles: &BTreeMap<usize, usize>) -> FigureError {
        let (mut errors, mut unchanged) = (Vec::new(), Vec::new());
        let is_relative = figures::is_relative(name);
        for &index in self.rows.keys() {
            let row = &sweep.rows[index];
            let Some(measured) = self.value(index, name).filter(|value| *value > 0.0) else { continue };
            if row.agents > 1 || !is_relative {
                errors.push(simulated(row, name).map_or(f64::INFINITY, |value| relative_error(measured, value)));
            }
            if row.agents > 1 {
                let alone = singles.get(&index).and_then(|&single| self.value(single, name));
                let alone = if is_relative { Some(1.0) } else { alone };
                unchanged.extend(alone.map(|alone| relative_error(measured, alone).abs()));
            }
        }
        let sizes: Vec<f64> = errors.iter().map(|error| error.abs()).collect();
        let no_change = median(&unchanged);
        FigureError { name, points: errors.len(), error: median(&sizes), bias: median(&errors), no_change }
    }

    /// Derives speedups where the job is the same for every team.
    fn add_speedups(&mut self, sweep: &SweepResult, singles: &BTreeMap<usize, usize>) {
        for (&index, &single) in singles {
            let row = &sweep.rows[index];
            let Some((alone, team)) = self.value(single, TIME).zip(self.value(index, TIME)) else { continue };
            if team > 0.0 && row.over_one_agent && !sweep.is_scaled(row) {
                self.rows.entry(index).or_default().insert(SPEEDUP.to_owned(), alone / team);
            }
        }
    }
}
