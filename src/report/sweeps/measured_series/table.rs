//! The table of a series for people.

use super::words::{self, Noun, rounded};
use crate::prediction::series::{RowSource, SeriesRow, SeriesSweep, WorkKind};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::speedup_format;

/// Builds one row per size. Columns without any value are left out.
pub(super) fn table(sweep: &SeriesSweep, shows_details: bool) -> Table {
    let mut table = Table::new(vec![
        Column::number("agents", Noun::new(sweep).plural()),
        Column::number("time", "time"),
        Column::number("span", "span of calls"),
        Column::number("speedup", "speedup"),
        Column::number("cost", "cost"),
        Column::number("calls", "calls"),
        Column::number("tokens", "tokens"),
        Column::number("failed", "failed"),
        Column::number("runs", "runs"),
        Column::number("time_range", "times"),
        Column::number("peak", "at once"),
        Column::number("borrowed", "borrowed"),
        Column::text("source", ""),
    ]);

    let show_speedup = speedup_format(sweep.rows.iter().filter_map(|row| sweep.speedup(row)));
    for (index, row) in sweep.rows.iter().enumerate() {
        let figures = row.figures;
        let mut cells = vec![
            Cell::count(row.size.into()),
            Cell::number(figures.seconds(), words::time(row)),
            Cell::shown(Some(rounded(row, figures.span_seconds)), number::seconds),
            Cell::shown(sweep.speedup(row).map(|speedup| rounded(row, speedup)), show_speedup),
            Cell::shown(figures.cost.map(|cost| rounded(row, cost)), number::money),
            Cell::number(figures.calls, calls(row)),
            Cell::shown(figures.tokens().map(|tokens| rounded(row, tokens)), number::tokens),
        ];
        cells.extend(measured_cells(row));
        cells.push(match row.source {
            RowSource::Estimated => Cell::text("estimated"),
            _ if sweep.advised == Some(index) => Cell::text("advised"),
            _ => Cell::text(""),
        });
        table.push(cells);
    }

    let sizes = sweep.series.sizes();
    table.retain(|column, cells| match column.key.as_str() {
        "span" => shows_details && sweep.series.outside_range().1 > 0.0,
        "failed" => sizes.iter().any(|size| size.failed_calls() > 0.0),
        "runs" => sizes.iter().any(|size| size.runs.len() > 1),
        "time_range" => shows_details && sizes.iter().any(|size| size.runs.len() > 1),
        "peak" => shows_details,
        "borrowed" => shows_details && sweep.series.is_rehearsed,
        _ => cells.iter().any(|cell| !cell.raw.is_empty()),
    });
    table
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
fn measured_cells(row: &SeriesRow) -> [Cell; 5] {
    let Some(size) = &row.measured else { return std::array::from_fn(|_| Cell::none()) };
    let (fastest, slowest) = size.time_range();
    let times = format!("{} to {}", number::seconds(fastest), number::seconds(slowest));
    [
        Cell::number(size.failed_calls(), mean_count(size.failed_calls())),
        Cell::count(size.runs.len() as u64),
        if size.runs.len() > 1 { Cell::text(times) } else { Cell::none() },
        Cell::count(size.peak_concurrency().into()),
        Cell::count(size.replies.borrowed),
    ]
}

/// Says where the rows come from.
pub(super) fn legend(sweep: &SeriesSweep) -> String {
    let series = &sweep.series;
    let mut sentences = vec![
        if series.is_rehearsed {
            "Measured in rehearsals with recorded replies."
        } else {
            "Measured in recorded runs."
        }
        .to_owned(),
    ];
    let smallest = series.smallest().size;
    if smallest > 1 && sweep.speedup(&sweep.rows[0]).is_some() {
        sentences.push(format!("Speedups are over {}.", Noun::new(sweep).counted(smallest)));
    }
    if sweep.has_estimates() {
        sentences.push(match series.work() {
            WorkKind::Grows => "Estimates are typically 8 % off in cost, and 15 to 25 % in time.".to_owned(),
            WorkKind::Fixed => "Estimates simulate a pool of workers over the same calls.".to_owned(),
        });
    }
    sentences.join(" ")
}
