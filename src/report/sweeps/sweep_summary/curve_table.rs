//! The judgement of each curve as a table: `laws.csv`, `laws` in JSON, and a part of the page.

use crate::experiment::causes::Cause;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::curves::{CurveRecord, FittedLaw, LawOutcome, LawTest};
use crate::experiment::summary::laws::{CurveAxis, LawRow};
use crate::report::render::table::{Cell, Column, Table};
use crate::report::render::{html, number};
use crate::report::sweeps::fits::trend_key;
use crate::report::sweeps::sweep_summary::sentences::count;
use crate::report::wording::causes;

/// A page lists at most this many curves.
const MOST_ON_PAGE: usize = 500;
/// The parameters that give the laws their shapes. `lambda` has a separate column.
const PARAMETERS: [&str; 5] = ["p", "s", "knee", "sigma", "kappa"];

/// Builds a row for each curve of three or more team sizes. Sampled points form no curves.
pub(crate) fn curve_table(summary: &SweepSummary) -> Table {
    let axes = summary.law_rows().next().map_or(&[][..], |row| &row.axes);
    let mut columns = vec![Column::text("architecture", "architecture"), Column::text("scaling", "work")];
    columns.extend(condition_axes(axes).map(|(_, axis)| Column::text(&axis.path, &axis.name)));
    columns.extend([
        Column::text("shape", "shape"),
        Column::number("shape_agents", "at"),
        Column::text("fitted_law", "fitted law"),
        Column::text("fit", "fit"),
        Column::number("lambda", "lambda"),
    ]);
    columns.extend(PARAMETERS.map(|name| Column::number(name, name)));
    for (key, name) in [("amdahl", "Amdahl"), ("gustafson", "Gustafson"), ("gunther", "Gunther")] {
        columns.extend([
            Column::text(key, name),
            Column::number(&format!("{key}_error"), "largest error"),
            Column::number(&format!("{key}_error_agents"), "at"),
        ]);
    }
    columns
        .extend([Column::number("dependency_limit", "dependency limit"), Column::text("cause", "cause of the miss")]);
    columns.push(Column::text("decline_causes", "causes of the decline"));

    let mut table = Table::new(columns);
    if summary.is_sampled {
        return table;
    }
    for part in &summary.parts {
        for (row, record) in part.records() {
            let mut cells = curve_cells(row, record, part.is_scaled, summary);
            let decline = summary.declines.causes_at(record.last_point);
            cells.push(Cell::optional(decline, |found| decline_causes(&found.causes)));
            table.push(cells);
        }
    }
    table
}

/// Returns the table without its empty columns as a part of a page; empty without curves.
pub(super) fn section(summary: &SweepSummary) -> String {
    let mut table = curve_table(summary);
    let curves = table.rows().len();
    if curves == 0 {
        return String::new();
    }

    table.truncate(MOST_ON_PAGE);
    table.retain(|_, cells| cells.iter().any(|cell| !cell.raw.is_empty() && cell.raw != "not tested"));
    let omission = if curves > MOST_ON_PAGE {
        format!(" (the first {MOST_ON_PAGE} of {}; laws.csv has all)", count(curves))
    } else {
        String::new()
    };
    html::folded(&format!("The laws, curve by curve{omission}"), &table)
}

/// Returns the axes other than the architecture, with their positions.
fn condition_axes(axes: &[CurveAxis]) -> impl Iterator<Item = (usize, &CurveAxis)> {
    axes.iter().enumerate().filter(|(_, axis)| axis.path != "architecture")
}

/// Returns the cells of one curve, except for the last column.
fn curve_cells(row: &LawRow, record: &CurveRecord, is_scaled: bool, summary: &SweepSummary) -> Vec<Cell> {
    let value_cell = |index: usize| Cell::text(&row.axes[index].values[record.levels[index]]);
    let architecture = match row.axes.iter().position(|axis| axis.path == "architecture") {
        Some(index) => value_cell(index),
        None => Cell::text(&row.architecture),
    };
    let mut cells = vec![architecture, Cell::text(if is_scaled { "scaled" } else { "fixed" })];
    cells.extend(condition_axes(&row.axes).map(|(index, _)| value_cell(index)));

    let (shape, agents) = record.trend.map_or(("no gain", None), trend_key);
    cells.extend([
        Cell::text(shape),
        Cell::optional(agents, Cell::count),
        Cell::optional(record.fitted, |fitted| Cell::text(fitted.law.name)),
        Cell::optional(record.fitted, |fitted| Cell::text(if fitted.is_close { "close" } else { "rough" })),
        number_cell(record.fitted.map(|fitted| fitted.lambda)),
    ]);
    cells.extend(PARAMETERS.map(|name| number_cell(record.fitted.and_then(|fitted| parameter(fitted, name)))));

    // The laws do not predict the response times of a stream.
    let tested = if summary.is_stream { None } else { Some(record) };
    let serial = tested.and_then(|record| record.serial);
    let (amdahl, gustafson) = if is_scaled { (None, serial) } else { (serial, None) };
    let gunther = tested.and_then(|record| record.gunther).map(|fit| fit.test);
    cells.extend([amdahl, gustafson, gunther].into_iter().flat_map(test_cells));
    cells.push(number_cell(record.dependency_limit.map(|limit| limit.speedup)));

    let cause = tested.and_then(|record| cause_of_miss(summary, row, record));
    cells.push(Cell::optional(cause, |cause| Cell { shown: causes::name(cause), ..Cell::text(cause.kind.key) }));
    cells
}

/// Returns the reason why a curve misses its law. The first cause of the speedup lost at the curve's worst point is
/// preferred, unless that cause is the catch-all "other".
fn cause_of_miss<'a>(summary: &'a SweepSummary, row: &'a LawRow, record: &'a CurveRecord) -> Option<&'a Cause> {
    if let Some(point) = record.worst_point
        && let Some(stack) = summary.highlights.stack_at(point)
        && let Some((cause, _)) = stack.lost.first()
        && !cause.is_other()
    {
        return Some(cause);
    }
    row.cause_of_miss(record)
}

fn number_cell(value: Option<f64>) -> Cell {
    Cell::shown(value, number::significant)
}

/// Returns the fitted value of a parameter; `None` if the law has no parameter of this name.
fn parameter(fitted: FittedLaw, name: &str) -> Option<f64> {
    let index = fitted.law.curve.shape().iter().position(|parameter| parameter.name == name)?;
    Some(fitted.shape[index])
}

/// Lists the keys of some causes with spaces between them, and shows their names.
fn decline_causes(found: &[Cause]) -> Cell {
    let keys: Vec<&str> = found.iter().map(|cause| cause.kind.key).collect();
    Cell { shown: found.iter().map(causes::name).collect::<Vec<_>>().join(", "), ..Cell::text(keys.join(" ")) }
}

/// Returns the cells for one law: the outcome, the largest error, and the team size with that error.
fn test_cells(test: Option<LawTest>) -> [Cell; 3] {
    let outcome = match test.map(|test| test.outcome) {
        Some(LawOutcome::Holds) => "holds",
        Some(LawOutcome::Undecided) => "undecided",
        Some(LawOutcome::Misses) => "misses",
        None => "not tested",
    };
    [
        Cell::text(outcome),
        Cell::shown(test.map(|test| test.error()), |error| number::signed_percent(error, 0)),
        Cell::optional(test, |test| Cell::count(u64::from(test.agents))),
    ]
}
