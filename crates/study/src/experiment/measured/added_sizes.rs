//! Simulates the team sizes that were measured but are not in the sweep. They become ordinary rows.

use std::collections::BTreeSet;

use crate::experiment::measured::points::{MeasuredPoints, PointMeans};
use crate::experiment::result::{PointResult, SweepResult, curve_of, is_agents};
use crate::experiment::sweep::{Sweep, settings_of};
use crate::scenario::{Node, ScenarioFile};

impl MeasuredPoints {
    /// Simulates the measured teams that a sweep of `file` lacks.
    pub(crate) fn missing_rows(&self, sweep: &SweepResult, file: &ScenarioFile) -> Vec<PointResult> {
        let labels: Vec<&[String]> = points(sweep, self).into_iter().map(|(labels, _)| &labels[..]).collect();
        let runs = sweep.rows.iter().map(|row| row.runs as u64).min().unwrap_or(1);
        simulate(file, &sweep.axes, &labels, runs)
    }
}

/// Returns the measured points that lie on a curve of the sweep, at a size that the sweep lacks.
pub(super) fn points<'a>(sweep: &SweepResult, table: &'a MeasuredPoints) -> Vec<&'a PointMeans> {
    let Some(size_axis) = sweep.axes.iter().position(|axis| is_agents(axis)) else { return Vec::new() };
    if table.added_sizes.is_empty() {
        return Vec::new();
    }

    let curves: BTreeSet<String> = sweep.rows.iter().map(|row| curve_of(&sweep.axes, &row.axes)).collect();
    let is_added = |labels: &[String]| {
        labels.get(size_axis).is_some_and(|size| table.added_sizes.contains(size))
            && curves.contains(&curve_of(&sweep.axes, labels))
            && sweep.rows.iter().all(|row| row.axes != labels)
    };
    table.points.iter().filter(|(labels, _)| is_added(labels)).collect()
}

/// Simulates those of the points with these labels that the scenario allows.
pub(super) fn simulate(file: &ScenarioFile, axes: &[String], labels: &[&[String]], runs: u64) -> Vec<PointResult> {
    let valid: Vec<Vec<Node>> = labels.iter().filter_map(|labels| valid_values(file, axes, labels)).collect();
    if valid.is_empty() {
        return Vec::new();
    }

    let result = Sweep::new(file, runs).with_ties().of_points(valid).run(&|_| ());
    result.map_or_default(|added| added.rows)
}

/// Returns the value on each axis, or `None` if the scenario refuses the point, as it does a lead without a worker.
fn valid_values(file: &ScenarioFile, axes: &[String], labels: &[String]) -> Option<Vec<Node>> {
    let settings = settings_of(file, axes, labels)?;
    let point: Vec<(&str, &Node)> = settings.iter().map(|(path, value)| (path.as_str(), value)).collect();
    file.at(&point).ok()?;
    Some(settings.into_iter().map(|(_, value)| value).collect())
}
