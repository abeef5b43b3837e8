//! The table of a series for people.

use super::words::{self, Noun, describe_range, measured_sizes, rounded};
use crate::prediction::series::{
    MeasuredSize, RowSource, SeriesAnswer, SeriesLimits, SeriesRow, SeriesSweep, WorkKind,
};
use crate::problem::{one_line, plural};
use crate::report::document::{Document, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::speedup_format;
use crate::trace::series::ClockKind;

/// The most rows on the screen, and on a page or under `--verbose`.
const MAX_ROWS: usize = 64;
const MAX_ROWS_IN_DETAIL: usize = 2000;
/// The keys of the columns that a narrow screen keeps longest. All axes have the key `axis`.
const IMPORTANT: [&str; 12] = [
    "axis",
    "agents",
    "time",
    "cost",
    "source",
    "failed",
    "clock",
    "exact",
    "time_range",
    "peak",
    "requests",
    "token_rate",
];

/// Adds the table and its legend.
pub(super) fn add_to(document: &mut Document, answer: &SeriesAnswer, shows_details: bool) {
    let mut table = table(answer, shows_details);
    let row_count = table.rows().len();
    let rows = answer.curves.iter().flat_map(|curve| curve.rows.iter().map(move |row| (curve, row)));
    let advised = rows.enumerate().filter(|(_, (curve, row))| curve.advised_size() == Some(row.size));
    let advised: Vec<usize> = advised.map(|(index, _)| index).collect();
    table.thin_out(if shows_details { MAX_ROWS_IN_DETAIL } else { MAX_ROWS }, &advised);

    let mut legend = legend(answer);
    if table.rows().len() < row_count {
        legend.push(format!("Not shown: {}; --format csv has all.", plural(row_count - table.rows().len(), "row")));
    }
    document.table(table, TableFit::Drop(IMPORTANT.to_vec()));
    document.table_note(&legend.join(" "));
}

/// Builds one row per size of each curve. Columns without any value are left out.
fn table(answer: &SeriesAnswer, shows_details: bool) -> Table {
    let mut columns: Vec<Column> = answer.axes.iter().map(|name| Column::text("axis", &one_line(name))).collect();
    columns.extend([
        Column::number("agents", Noun::for_all(answer).plural()),
        Column::number("time", "time"),
        Column::number("span", "span of calls"),
        Column::number("speedup", "speedup"),
        Column::number("cost", "cost"),
        Column::text("missed", ""),
        Column::number("calls", "calls"),
        Column::number("tokens", "tokens"),
        Column::number("failed", "failed"),
        Column::number("runs", "runs"),
        Column::number("time_range", "times"),
        Column::number("cost_range", "costs"),
        Column::number("peak", "at once"),
        Column::number("requests", "requests/min"),
        Column::number("token_rate", "tokens/min"),
        Column::number("borrowed", "borrowed"),
        Column::text("clock", "clock"),
        Column::text("exact", "exact"),
        Column::text("source", ""),
    ]);
    let mut table = Table::new(columns);

    let speedups = answer.curves.iter().flat_map(|curve| curve.rows.iter().filter_map(|row| curve.speedup(row)));
    let show_speedup = speedup_format(speedups);
    for curve in &answer.curves {
        for row in &curve.rows {
            let axes = answer.axes.iter().map(|name| curve.series.axes.get(name).unwrap_or_default());
            let mut cells: Vec<Cell> = axes.map(|value| Cell::text(one_line(value))).collect();
            cells.extend([
                Cell::count(row.size.into()),
                Cell::number(row.figures.seconds(), words::time(row)),
                Cell::shown(Some(rounded(row, row.figures.span_seconds)), number::seconds),
                Cell::shown(curve.speedup(row).map(|speedup| rounded(row, speedup)), show_speedup),
                Cell::shown(row.figures.cost.map(|cost| rounded(row, cost)), number::money),
                Cell::text(missed_limits(row, answer.limits)),
                Cell::number(row.figures.calls, calls(row)),
                Cell::shown(row.figures.tokens().map(|tokens| rounded(row, tokens)), number::tokens),
            ]);
            cells.extend(row.measured.as_ref().map_or_else(|| std::array::from_fn(|_| Cell::none()), measured_cells));
            cells.push(Cell::text(remark(curve, row)));
            table.push(cells);
        }
    }

    let sizes = measured_sizes(answer);
    table.retain(|column, cells| match column.key.as_str() {
        "span" => shows_details && sizes.clone().any(|size| size.figures.outside_seconds > 0.0),
        "failed" => sizes.clone().any(|size| size.failed_calls() > 0.0),
        "runs" => shared_run_count(answer).is_none(),
        "cost_range" | "missed" if !shows_details => false,
        "borrowed" => shows_details && answer.is_rehearsed(),
        "clock" => answer.is_rehearsed() && (shows_details || shared_clock(answer).is_none()),
        "exact" => answer.is_rehearsed() && (shows_details || shared_exactness(answer).is_none()),
        _ => cells.iter().any(|cell| !cell.raw.is_empty()),
    });
    table
}

fn remark(curve: &SeriesSweep, row: &SeriesRow) -> &'static str {
    match row.source {
        RowSource::Estimated => "estimated",
        _ if curve.advised_size() == Some(row.size) => "advised",
        _ => "",
    }
}

fn missed_limits(row: &SeriesRow, limits: SeriesLimits) -> &'static str {
    match (row.is_late(limits), row.is_over_budget(limits)) {
        (true, true) => "late, over budget",
        (true, false) => "late",
        (false, true) => "over budget",
        (false, false) => "",
    }
}

fn calls(row: &SeriesRow) -> String {
    let calls = rounded(row, row.figures.calls);
    if row.source == RowSource::Estimated { number::count(calls.round() as u64) } else { mean_count(calls) }
}

/// Formats a mean of counts, without decimals if it is whole.
fn mean_count(mean: f64) -> String {
    if mean.fract() == 0.0 { number::count(mean as u64) } else { number::mean_count(mean) }
}

/// Returns the cells that only a measured size has.
fn measured_cells(size: &MeasuredSize) -> [Cell; 10] {
    let demand = size.demand();
    [
        Cell::number(size.failed_calls(), mean_count(size.failed_calls())),
        Cell::count(size.runs.len() as u64),
        range_cell(size, Some(size.time_range()), number::seconds),
        range_cell(size, size.cost_range, number::money),
        Cell::count(size.peak_concurrency().into()),
        Cell::count(demand.requests),
        Cell::shown(demand.tokens.map(|tokens| tokens as f64), number::tokens),
        Cell::count(size.replies.borrowed),
        Cell::text(words::clock_name(size)),
        Cell::text(if size.is_exact { "yes" } else { "no" }),
    ]
}

fn range_cell(size: &MeasuredSize, range: Option<(f64, f64)>, show: fn(f64) -> String) -> Cell {
    match range {
        Some(range) if size.runs.len() > 1 => Cell::text(describe_range(range, show)),
        _ => Cell::none(),
    }
}

/// Returns the number of runs at each size, if all have the same.
fn shared_run_count(answer: &SeriesAnswer) -> Option<usize> {
    let count = answer.first().series.smallest().runs.len();
    measured_sizes(answer).all(|size| size.runs.len() == count).then_some(count)
}

/// Returns the clock of all runs, if they had the same.
fn shared_clock(answer: &SeriesAnswer) -> Option<ClockKind> {
    let clock = answer.first().series.smallest().clock?;
    measured_sizes(answer).all(|size| size.clock == Some(clock)).then_some(clock)
}

/// Returns whether the rows are exact, if they agree in that.
fn shared_exactness(answer: &SeriesAnswer) -> Option<bool> {
    let is_exact = answer.first().series.smallest().is_exact;
    measured_sizes(answer).all(|size| size.is_exact == is_exact).then_some(is_exact)
}

/// Says where the rows come from.
fn legend(answer: &SeriesAnswer) -> Vec<String> {
    let mut sentences = vec![match shared_clock(answer) {
        _ if !answer.is_rehearsed() => "Measured in recorded runs.".to_owned(),
        _ if shared_exactness(answer) == Some(true) => "Measured in exact rehearsals with recorded replies.".to_owned(),
        Some(clock) => format!("Measured in rehearsals with recorded replies, in {} time.", clock.name()),
        None => "Measured in rehearsals with recorded replies.".to_owned(),
    }];
    if let Some(count @ 2..) = shared_run_count(answer) {
        sentences.push(format!("Each row is the mean of {count} runs."));
    }

    let mut with_speedups = answer.curves.iter().filter(|curve| curve.speedup(&curve.rows[0]).is_some());
    if let Some(first) = with_speedups.next() {
        let smallest = first.series.smallest().size;
        if with_speedups.any(|curve| curve.series.smallest().size != smallest) {
            sentences.push("Speedups are over the smallest size of each curve.".to_owned());
        } else if smallest > 1 {
            sentences.push(format!("Speedups are over {}.", Noun::new(first).counted(smallest)));
        }
    }

    if let Some(curve) = answer.curves.iter().find(|curve| curve.has_estimates()) {
        sentences.push(match curve.series.work() {
            WorkKind::Grows => "In tests, estimates were typically 12 % off in cost and 22 % in time.".to_owned(),
            WorkKind::Fixed => "Estimates simulate a pool of workers over the same calls.".to_owned(),
        });
    }
    sentences
}
