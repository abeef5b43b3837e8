//! The measured means as columns of a sweep's table.

use crate::experiment::SweepResult;
use crate::experiment::measured::{COMPLETION, MeasuredComparison, SPEEDUP};
use crate::prediction::answer::Findings;
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::render::table::Cell;
use crate::report::sweeps::point_grid::{ColumnRole, GridColumn, SpareColumn};

/// Returns the columns for the measured time (or else speedup), cost and share of finished runs, as far as they were
/// measured. Measurements under other settings get no column.
pub(crate) fn of(sweep: &SweepResult, findings: &Findings) -> Vec<GridColumn> {
    let Some(measured) = &findings.measured else { return Vec::new() };
    if !measured.table.changes.is_empty() {
        return Vec::new();
    }

    let rows = sweep.rows.len();
    let has = |metric: &str| (0..rows).any(|row| measured.value(row, metric).is_some());
    let cells =
        |metric: &str, show: fn(f64) -> String| (0..rows).map(|row| cell(measured, row, metric, show)).collect();

    let mut columns = Vec::new();
    let time = findings.focus.time().name();
    if has(time) {
        // A workflow is often judged by a percentile, so the title points out when the time is a mean.
        let is_workflow_mean = findings.focus.subject.is_workflow() && time == MAKESPAN_KEY;
        let title = if is_workflow_mean { "measured mean" } else { "measured" };
        columns.push(GridColumn::new("measured", title, ColumnRole::Measured, cells(time, number::seconds)));
    } else if has(SPEEDUP) {
        let speedups = cells(SPEEDUP, |speedup| format!("{speedup:.2}x"));
        columns.push(GridColumn::new("measured_speedup", "measured speedup", ColumnRole::Measured, speedups));
    }

    if has("cost") {
        // The cost is a main column only if neither time nor speedup was measured.
        let role = if columns.is_empty() { ColumnRole::Measured } else { ColumnRole::Spare(SpareColumn::Cost) };
        columns.push(GridColumn::new("measured_cost", "measured cost", role, cells("cost", number::money)));
    }
    if (0..rows).any(|row| measured.value(row, COMPLETION).is_some_and(|share| share < 1.0)) {
        let shares = cells(COMPLETION, number::percent_of);
        columns.push(GridColumn::new("measured_completed", "measured finished", ColumnRole::Measured, shares));
    }
    columns
}

/// Returns the cell for one measured metric of a row. Without a value, the cell is a dash if no measured run finished,
/// and blank otherwise.
fn cell(measured: &MeasuredComparison, row: usize, metric: &str, show: fn(f64) -> String) -> Cell {
    let Some(value) = measured.value(row, metric) else {
        let has_no_finished_run = measured.value(row, COMPLETION) == Some(0.0);
        return if has_no_finished_run { Cell::none() } else { Cell::default() };
    };

    // A time or a cost is marked if it covers only part of the work. Ratios are not marked.
    let is_ratio = metric == COMPLETION || metric == SPEEDUP;
    if measured.is_partial(row) && !is_ratio {
        Cell::number(value, format!("{} (part)", show(value)))
    } else {
        Cell::number(value, show(value))
    }
}
