//! Converts the present runs of a curve to the unit and the kind of the recorded ones.

use super::table::{TimedCurve, TimingColumns};
use crate::engine::math;
use crate::scaling::MeasurementKind;
use crate::table::column_identity::{is_unit, setting_key};
use crate::table::measurements::runs::{CurveRuns, RunTable};

/// If a unit is not stated and all sizes differ by more than this factor, the unit has probably changed. Most units
/// are a factor of 1,000 apart, and machines less than 10.
const OTHER_UNIT_FACTOR: f64 = 100.0;

/// The reason why two curves cannot be compared. Each array holds the recorded value and the present one.
#[derive(Clone, Debug)]
pub enum Incomparable {
    /// The titles or the units differ, and the factor between them is unknown.
    Units([String; 2]),
    /// One is a time and the other a rate, and nothing says how they are related.
    Kinds([MeasurementKind; 2]),
    /// A unit is not stated, and all sizes differ by at least this factor.
    Magnitudes(f64),
}

/// Returns the curve `runs` of `table` in the terms of `recorded`, which was read from `columns`.
pub(super) fn converted(
    runs: &CurveRuns,
    table: &RunTable,
    recorded: &TimedCurve,
    columns: &TimingColumns,
) -> Result<TimedCurve, Incomparable> {
    let mut now = TimedCurve::new(runs);
    if now.sizes.is_empty() {
        return Ok(now);
    }

    let units = recorded.seconds_per_unit.zip(now.seconds_per_unit);
    if now.is_time() != recorded.is_time() && !(table.states_kinds && units.is_some()) {
        return Err(Incomparable::Kinds([recorded.kind, now.kind]));
    }
    if units.is_none() {
        if setting_key(&columns.y) != setting_key(&table.y) {
            return Err(Incomparable::Units([columns.y.clone(), table.y.clone()]));
        }
        if let Some(change) = changed_unit_label(recorded, runs) {
            return Err(Incomparable::Units(change));
        }
    }

    // A regression can change a kind that was inferred from the values, and converting it would hide that regression.
    let kind = if table.states_kinds { now.kind } else { recorded.kind };
    let (recorded_unit, present_unit) = units.unwrap_or((1.0, 1.0));
    if kind != recorded.kind || recorded_unit.total_cmp(&present_unit).is_ne() {
        for timed in &mut now.sizes {
            for value in &mut timed.runs {
                let per_second = rate(kind, timed.size, runs.concurrent_jobs, *value) / present_unit;
                *value = rate(recorded.kind, timed.size, runs.concurrent_jobs, per_second * recorded_unit);
            }
            timed.runs.sort_by(f64::total_cmp);
        }
    }
    now.kind = recorded.kind;
    now.seconds_per_unit = recorded.seconds_per_unit;

    match smallest_factor(recorded, &now) {
        Some(factor) if units.is_none() && factor > OTHER_UNIT_FACTOR => Err(Incomparable::Magnitudes(factor)),
        _ => Ok(now),
    }
}

/// Converts a measurement to jobs per unit of time. The function is its own inverse.
fn rate(kind: MeasurementKind, size: f64, concurrent_jobs: f64, value: f64) -> f64 {
    if kind == MeasurementKind::Time { concurrent_jobs / value } else { kind.convert(size, value) }
}

/// Returns the old and the new value of a column of units, if they differ.
fn changed_unit_label(recorded: &TimedCurve, now: &CurveRuns) -> Option<[String; 2]> {
    let mut units = recorded.labels.as_ref()?.iter().filter(|(key, _)| is_unit(key));
    units.find_map(|(key, before)| {
        let present = now.labels.get(key)?;
        (present != before).then(|| [before.clone(), present.clone()])
    })
}

/// Returns the factor between two curves, in either direction, at the size where they are closest.
fn smallest_factor(recorded: &TimedCurve, now: &TimedCurve) -> Option<f64> {
    let gaps = recorded
        .sizes
        .iter()
        .filter_map(|before| Some(now.at(before.size)?.logarithms().mean() - before.logarithms().mean()));
    gaps.map(f64::abs).reduce(f64::min).map(math::exp)
}
