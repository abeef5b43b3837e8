//! The figures of a workflow's points, as the columns of its table.
//!
//! A point is one simulated setting of the sweep, and gets one row. A column's role (`Main`, `Kept` or `Spare`) decides
//! whether it may be left out when the table is too wide.

use crate::prediction::answer::Findings;
use crate::prediction::what_if::{WorkflowRow, WorkflowSweep};
use crate::report::measured;
use crate::report::recordings::workflow::{doubt, load};
use crate::report::render::number;
use crate::report::render::table::Cell;
use crate::report::sweeps::point_grid::ColumnRole::{Kept, Spare};
use crate::report::sweeps::point_grid::{
    GridColumn, GridData, PointGrid, PointMark, SpareColumn, law_columns, speedup_format,
};
use crate::report::sweeps::request_table;
use crate::report::wording::terms::Terms;

/// Shares that add up to more than this cover all requests, apart from rounding.
const ALL_REQUESTS: f64 = 1.0 - 1e-9;

/// Builds the columns of the table, which has a row for each simulated point of the sweep.
pub(super) fn points<'a>(answer: &'a WorkflowSweep, findings: &Findings) -> GridData<'a> {
    let mut requests = load::request_rows(answer);
    // Where timeouts decide, small shares of failures matter. The success is left out if it is only their complement.
    let shows_exact_failures = answer.rows.iter().any(|row| row.fails_by_design);
    let mut shares = requests.iter().zip(&answer.rows).map(|(shown, row)| (shown.success, row.stats.failed_share));
    if shows_exact_failures && shares.all(|(success, failed)| success.is_none_or(|share| share + failed > ALL_REQUESTS))
    {
        for shown in &mut requests {
            shown.success = None;
        }
    }

    let mut columns = request_table::time_columns(&requests);
    columns.push(range_column(answer));
    columns.extend(measured::columns::of(&answer.result, findings));
    if answer.curves.iter().any(|(curve, _)| curve.len() > 1) {
        let speedups = answer
            .rows
            .iter()
            .zip(&answer.result.rows)
            .map(|(row, point)| if has_speedup(row) { Some(point.speedup?.estimate) } else { None });
        let format_speedup = speedup_format(speedups.clone().flatten());
        columns.push(GridColumn::of(("speedup", "speedup"), Spare(SpareColumn::Speedup), speedups, format_speedup));
        if findings.supports_laws() {
            columns.extend(law_columns(&answer.result, &findings.summary, format_speedup));
        }
    }
    columns.push(request_table::spending_column(&requests));
    columns.extend(fallback_column(answer));
    columns.extend(failure_column(answer, if shows_exact_failures { number::percent_of } else { number::percent }));
    columns.extend(request_table::load_columns(&requests));

    let terms = Terms::of_workflow(answer);
    GridData { sweep: &answer.result, terms, columns, marks: marks(answer, findings) }
}

/// Lays out the default sizes of a pool for a screen: the doublings, the recorded size, the searched sizes, and those that
/// the sentences name, which are the advised and the largest.
pub(super) fn doublings_of_pool(answer: &WorkflowSweep, points: &GridData<'_>) -> Option<PointGrid> {
    if !answer.has_default_pool_sizes() {
        return None;
    }
    let rows = &answer.result.rows;
    let mut named_sizes: Vec<u32> = answer.advised().map(|row| rows[row].agents).collect();
    named_sizes.push(answer.pool()?.workers as u32);
    named_sizes.extend(&answer.searched_sizes);
    named_sizes.extend(rows.iter().map(|row| row.agents).max());
    points.fitting_sizes(&|size| size.is_power_of_two() || named_sizes.contains(&size))
}

/// Returns true if a row can show a speedup: its runs are single requests, and not too many of them fail.
fn has_speedup(row: &WorkflowRow) -> bool {
    row.rate.is_none() && !row.is_overloaded()
}

/// Returns the range of each time that the recording leaves in doubt.
fn range_column(answer: &WorkflowSweep) -> GridColumn {
    let ranges = answer.rows.iter().map(|row| if row.is_overloaded() { None } else { doubt::format_range(row) });
    GridColumn::new("range", "range", Kept, ranges.map(|range| range.map_or_else(Cell::default, Cell::text)).collect())
}

/// Returns the fallbacks that run in a request, if any do.
fn fallback_column(answer: &WorkflowSweep) -> Option<GridColumn> {
    let counts = answer.rows.iter().map(|row| Some(row.fallbacks));
    let has_fallbacks = answer.rows.iter().any(|row| row.fallbacks > 0.0);
    has_fallbacks.then(|| GridColumn::of(("fallbacks", "fallbacks a request"), Kept, counts, number::plain))
}

/// Returns the share of the requests that fail, if any do.
fn failure_column(answer: &WorkflowSweep, show: fn(f64) -> String) -> Option<GridColumn> {
    let shares = answer.rows.iter().map(|row| Some(row.stats.failed_share));
    let has_failures = answer.rows.iter().any(|row| row.stats.failed_share > 0.0);
    has_failures.then(|| GridColumn::of(("failed", "failed"), Kept, shares, show))
}

/// Marks the advised and the overloaded rows.
fn marks(answer: &WorkflowSweep, findings: &Findings) -> Vec<PointMark> {
    let mut marks = vec![PointMark::None; answer.rows.len()];

    for (mark, standing) in marks.iter_mut().zip(&findings.search.standings) {
        *mark = PointMark::for_standing(standing);
    }

    // If slots are swept, their advice includes the concurrency.
    if answer.slots.advice.is_empty() {
        for (curve, advised) in &answer.curves {
            if let Some(row) = *advised
                && curve.len() > 1
                && !findings.summary.is_open(row)
            {
                marks[row] = PointMark::Advised;
            }
        }
    } else {
        for row in answer.slots.advice.iter().filter_map(|advice| advice.advised) {
            marks[row] = PointMark::Advised;
        }
    }
    // Where measurements contradict the simulation, the mark moves to the row that they support.
    for overruled in findings.decision.overruled() {
        marks[overruled.row] = PointMark::None;
        if let Some(row) = overruled.advised {
            marks[row] = PointMark::Advised;
        }
    }

    for (row, mark) in marks.iter_mut().enumerate() {
        if answer.rows[row].is_overloaded() {
            *mark = PointMark::Overloaded;
        }
    }
    marks
}

/// Explains the marks of the table.
pub(super) fn legend(answer: &WorkflowSweep, findings: &Findings, points: &GridData<'_>) -> Vec<String> {
    let is_certain = answer.graph_warnings.guesses.is_empty() || findings.decision.is_overruled();
    points.legend(if is_certain { "advised" } else { "best if independent" })
}
