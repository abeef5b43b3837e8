//! The judgement of each curve as a table: `laws.csv`, and `laws` in JSON.

use serde_json::Value;

use crate::experiment::causes::Cause;
use crate::experiment::summary::curves::{CurveRecord, FittedLaw};
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::experiment::summary::laws::CurveAxis;
use crate::experiment::summary::verdict::LawVerdict;
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::fits::trend_key;
use crate::report::sweeps::sweep_summary::verdict_columns;
use crate::report::wording::{causes, ranking};

/// The parameters that give the laws their shapes. `lambda` has a separate column.
const PARAMETERS: [&str; 5] = ["p", "s", "knee", "sigma", "kappa"];

/// Builds a row for each curve. Sampled points form no curves.
pub(crate) fn curve_table(summary: &SweepSummary) -> Table {
    let curves = if summary.is_sampled { Vec::new() } else { listed_curves(summary) };
    // A table without rows has no columns for axes.
    let axes = &if curves.is_empty() { Vec::new() } else { summary.curve_axes() };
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
    columns.extend([Column::number("dependency_limit", "critical path"), Column::text("cause", "cause of the miss")]);
    columns.push(Column::text("decline_causes", "causes of the decline"));
    columns.extend(verdict_columns::columns());

    let mut table = Table::new(columns);
    for curve in curves {
        table.push(curve_cells(summary, axes, curve));
    }
    table
}

/// Returns the table as the key `laws`.
pub(crate) fn curve_json(summary: &SweepSummary) -> Value {
    let mut json = curve_table(summary).to_json();
    for (entry, curve) in json.as_array_mut().into_iter().flatten().zip(listed_curves(summary)) {
        entry["causes"] = curve.verdict.and_then(LawVerdict::ranking).map(ranking::to_json).into();
        for key in verdict_columns::FLAGS {
            entry[key] = entry[key].as_str().map(|text| text == "true").into();
        }
    }
    json
}

/// A row of the table. A curve of two sizes has only a verdict, and a stream has only a record.
#[derive(Clone, Copy)]
struct ListedCurve<'a> {
    /// One of the curve's rows in the sweep.
    point: usize,
    verdict: Option<&'a LawVerdict>,
    record: Option<&'a CurveRecord>,
}

fn listed_curves(summary: &SweepSummary) -> Vec<ListedCurve<'_>> {
    let verdicts = &summary.verdicts;
    let mut curves: Vec<ListedCurve<'_>> = Vec::new();
    for verdict in &verdicts.curves {
        curves.push(ListedCurve { point: verdict.last_point(), verdict: Some(verdict), record: None });
    }
    for record in summary.parts.iter().flat_map(WorkSummary::records) {
        match verdicts.of_row(record.last_point) {
            Some(verdict) => curves[verdict.id].record = Some(record),
            None => curves.push(ListedCurve { point: record.last_point, verdict: None, record: Some(record) }),
        }
    }
    curves
}

/// Returns the axes other than the architecture, with their positions.
fn condition_axes(axes: &[CurveAxis]) -> impl Iterator<Item = (usize, &CurveAxis)> {
    axes.iter().enumerate().filter(|(_, axis)| axis.path != "architecture")
}

fn curve_cells(summary: &SweepSummary, axes: &[CurveAxis], curve: ListedCurve<'_>) -> Vec<Cell> {
    let ListedCurve { point, verdict, record } = curve;
    let is_scaled = summary.is_scaled(point);
    let values = summary.curve_values(point);
    let architecture_axis = axes.iter().position(|axis| axis.path == "architecture");
    let architecture = architecture_axis.map_or_else(|| summary.architecture(point), |index| values[index]);
    let mut cells = vec![Cell::text(architecture), Cell::text(if is_scaled { "scaled" } else { "fixed" })];
    cells.extend(condition_axes(axes).map(|(index, _)| Cell::text(values[index])));

    let shape = record.map(|record| record.trend.map_or(("no gain", None), trend_key));
    let fitted = record.and_then(|record| record.fitted);
    cells.extend([
        Cell::optional(shape, |(name, _)| Cell::text(name)),
        Cell::optional(shape.and_then(|(_, agents)| agents), Cell::count),
        Cell::optional(fitted, |fitted| Cell::text(fitted.law.name)),
        Cell::optional(fitted, |fitted| Cell::text(if fitted.is_close { "close" } else { "rough" })),
        number_cell(fitted.map(|fitted| fitted.lambda)),
    ]);
    let gunther_fit = verdict.and_then(|verdict| verdict.fit);
    cells.extend(PARAMETERS.map(|name| {
        number_cell(match (name, gunther_fit) {
            ("sigma", Some(fit)) => Some(fit.law.sigma),
            ("kappa", Some(fit)) => Some(fit.law.kappa),
            _ => fitted.and_then(|fitted| parameter(fitted, name)),
        })
    }));

    let serial = verdict.and_then(|verdict| verdict.serial);
    let (amdahl, gustafson) = if is_scaled { (None, serial) } else { (serial, None) };
    let gunther = verdict.and_then(|verdict| verdict.prediction).map(|prediction| prediction.test);
    cells.extend([amdahl, gustafson, gunther].into_iter().flat_map(test_cells));
    cells.push(number_cell(record.and_then(|record| record.dependency_limit)));

    let cause = verdict.and_then(|verdict| summary.known_cause_of_miss(verdict));
    cells.push(Cell::optional(cause.as_ref(), verdict_columns::cause_cell));
    let decline = record.and_then(|record| summary.declines.causes_at(record.last_point));
    cells.push(Cell::optional(decline, |found| decline_causes(&found.causes)));
    cells.extend(verdict_columns::cells(verdict));
    cells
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

pub(super) fn outcome_key(outcome: Option<LawOutcome>) -> &'static str {
    match outcome {
        Some(LawOutcome::Holds) => "holds",
        Some(LawOutcome::Undecided) => "undecided",
        Some(LawOutcome::Misses) => "misses",
        None => "not tested",
    }
}

/// Returns the cells for one law: the outcome, the largest error, and the team size with that error.
fn test_cells(test: Option<LawTest>) -> [Cell; 3] {
    [
        Cell::text(outcome_key(test.map(|test| test.outcome))),
        Cell::shown(test.map(|test| test.error()), |error| number::signed_percent(error, 0)),
        Cell::optional(test, |test| Cell::count(u64::from(test.agents))),
    ]
}
