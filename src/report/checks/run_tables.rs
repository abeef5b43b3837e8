//! The table, CSV and JSON of the comparison of two logged runs.

use serde_json::{Map, Value, json};

use crate::experiment::baseline::run::{CostBasis, RunComparison, RunMetric, RunMetricKind};
use crate::experiment::baseline::{CheckVerdict, DifferenceMethod};
use crate::report::checks::run::RunWords;
use crate::report::checks::timing_tables::CsvRow;
use crate::report::checks::timings::Change;
use crate::report::recordings::program_steps;
use crate::report::render::table::{Cell, Column, Table, Tint};

const NOT_JUDGED: &str = "not judged";
const UNKNOWN: &str = "unknown";

/// Returns a row for each figure. The share of successful tasks is left out if none has failed.
pub(super) fn table(words: RunWords<'_>) -> Table {
    let has_intervals = words.run.metrics.iter().any(|metric| metric.interval.is_some());
    let mut table = Table::new(vec![
        Column::text("figure", "figure"),
        Column::number("before", "before"),
        Column::number("now", "now"),
        Column::number("change", if has_intervals { "change [90 %]" } else { "change" }),
        Column::text("verdict", "verdict"),
    ]);

    for metric in &words.run.metrics {
        // An ending is not a figure, and the verdict has described it.
        let is_ending = metric.figure == RunMetricKind::Ending;
        if is_ending || (metric.figure == RunMetricKind::Completed && words.run.failed == [0, 0]) {
            continue;
        }
        let [before, now] = metric.known_values().map(|value| match value {
            Some(value) => Cell::number(value, words.value(metric.figure, value)),
            None => Cell::text(UNKNOWN),
        });
        table.push(vec![
            Cell::text(words.label(metric.figure)),
            before,
            now,
            Cell::shown(metric.known_change(), |_| shown_change(metric)),
            verdict_cell(metric.verdict),
        ]);
    }
    table
}

pub(super) fn verdict_cell(verdict: Option<CheckVerdict>) -> Cell {
    match verdict {
        None => Cell::text(NOT_JUDGED),
        Some(CheckVerdict::Equivalent) => Cell::text("pass"),
        Some(verdict @ CheckVerdict::Worse) => Cell::text(verdict.name()).tinted(Tint::Bad),
        Some(verdict @ CheckVerdict::Better) => Cell::text(verdict.name()).tinted(Tint::Good),
        Some(verdict) => Cell::text(verdict.name()),
    }
}

/// Formats `-49 % [-52, -46]`.
pub(super) fn shown_change(metric: &RunMetric) -> String {
    let unit = if metric.figure == RunMetricKind::Completed { "points" } else { "%" };
    change(metric).map_or_else(|| UNKNOWN.to_owned(), |change| change.in_unit(unit))
}

fn change(metric: &RunMetric) -> Option<Change> {
    Some(Change { estimate: metric.known_change()?, interval: metric.interval })
}

fn verdict_name(metric: &RunMetric) -> &'static str {
    metric.verdict.map_or(NOT_JUDGED, CheckVerdict::name)
}

/// Returns a row for each figure, in the columns of the points of a check.
pub(super) fn csv_rows(scenario: &str, point: &str, run: &RunComparison) -> Vec<Vec<Cell>> {
    let mut rows = Vec::new();
    for metric in &run.metrics {
        let is_paired = run.partners > 0
            && !matches!(metric.figure, RunMetricKind::Completed | RunMetricKind::Ending | RunMetricKind::OutsideCalls);
        let method = if is_paired { DifferenceMethod::Paired } else { DifferenceMethod::Unpaired };
        let is_tokens = metric.figure == RunMetricKind::Cost && run.cost_basis == CostBasis::Tokens;
        let row = CsvRow {
            values: metric.known_values(),
            change: change(metric),
            tolerance: metric.tolerance,
            runs: run.tasks[1],
            verdict: verdict_name(metric),
        };
        rows.push(row.cells_with([scenario, point, if is_tokens { "tokens" } else { metric.figure.key() }], method));
    }
    rows
}

/// Returns the value of `scenarios[].run`.
pub(super) fn to_json(run: &RunComparison) -> Value {
    let mut metrics = Map::new();
    for metric in &run.metrics {
        let [recorded, now] = metric.known_values();
        let json = json!({
            "verdict": verdict_name(metric), "tolerance": metric.tolerance, "recorded": recorded, "now": now,
            "difference_percent": metric.known_change().map(|change| 100.0 * change),
            "ci90": metric.interval.map(|ends| ends.map(|end| 100.0 * end)),
        });
        metrics.insert(metric.figure.key().to_owned(), json);
    }
    json!({
        "tasks": run.tasks, "refusals": run.refusals, "workers": run.workers, "has_ids": run.has_ids,
        "mock": run.is_mock, "cost_in_tokens": run.cost_basis == CostBasis::Tokens, "metrics": metrics,
        "cost_omits_unpriced_calls": run.omits_unpriced_calls, "uncounted_share": run.uncounted_share,
        "program_steps": run.steps.steps.each_ref().map(program_steps::to_json),
    })
}
