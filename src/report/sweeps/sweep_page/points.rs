//! The tables of a sweep's page: one with a row per facet, and one with a row per point.
//!
//! A facet is a set of points that differ only in their architecture and along one numeric axis.

use crate::experiment::advice::Focus;
use crate::experiment::result::{is_agents, short};
use crate::experiment::{Curve, PointResult, SweepResult};
use crate::record::MAKESPAN_KEY;
use crate::report::document::{Document, TableFit};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_page::facets::{Layout, value};
use crate::report::sweeps::sweep_page::words;
use crate::report::sweeps::sweep_table;
use crate::report::wording::outcome::between;
use crate::scaling::Summary;

/// The table lists all points if there are at most this many.
pub(super) const MOST_ROWS: usize = 1_000;
/// With more points, the table lists this many of the fastest.
pub(super) const FASTEST: usize = 250;

/// Builds the table of the best team of every facet.
pub(super) fn facets(sweep: &SweepResult, answer: &SweepAnswer<'_>, layout: &Layout) -> Table {
    let others = layout.others.iter().filter_map(|&index| sweep.axes.get(index));
    let mut columns: Vec<Column> = others.map(|path| Column::text(path, short(path))).collect();
    columns.extend([Column::text("architecture", "best architecture"), Column::number("agents", "agents")]);
    columns.extend(layout.along.map(|axis| Column::number("at", short(&sweep.axes[axis]))));
    columns.extend([
        Column::number("makespan_s", "mean time [95 %]"),
        Column::number("speedup", sweep_table::speedup_title(&sweep.baseline)),
        Column::number("work_span_bound", "critical path"),
        Column::number("cost", "cost"),
        Column::text("limit", "most time besides work"),
        Column::number("points", "points"),
        Column::number("runs", "runs"),
        Column::number("completed", "completed"),
        Column::number("stalled", "stalled"),
        Column::number("timed_out", "at a limit"),
        Column::number("amdahl_bound", "Amdahl"),
    ]);

    let mut table = Table::new(columns);
    for facet in &layout.facets {
        table.push(facet_cells(sweep, answer, layout, facet));
    }

    let scaled = sweep.scaled;
    table.retain(|column, cells| match column.key.as_str() {
        "cost" | "stalled" | "timed_out" => cells.iter().any(|cell| is_nonzero(&cell.raw)),
        "work_span_bound" | "amdahl_bound" => !scaled,
        _ => true,
    });
    table
}

/// Returns true if the raw text of a cell is neither zero nor missing.
fn is_nonzero(raw: &str) -> bool {
    !matches!(raw, "0" | "")
}

/// Returns the row of one facet: its values on the axes, the figures of its best team, and the counts of its runs.
fn facet_cells(sweep: &SweepResult, answer: &SweepAnswer<'_>, layout: &Layout, facet: &[usize]) -> Vec<Cell> {
    let best = match facet.iter().find(|row| answer.advised_slots.contains(row)) {
        Some(&row) => Some(&sweep.rows[row]),
        None => words::team_to_show(sweep, answer.findings(), facet),
    };
    let mut cells: Vec<Cell> =
        layout.others.iter().map(|&axis| Cell::text(value(&sweep.rows[facet[0]], axis))).collect();
    cells.push(Cell::optional(best, |row| Cell::text(sweep.architecture(row))));
    cells.push(Cell::optional(best, |row| Cell::count(u64::from(row.agents))));
    if let Some(index) = layout.along {
        cells.push(Cell::optional(best.and_then(|row| row.axes.get(index)), Cell::text));
    }
    cells.extend([
        Cell::optional(best, sweep_table::makespan),
        Cell::interval(best.and_then(|row| row.speedup), number::interval_speedup),
        Cell::speedup(best.map(|row| row.laws.work_span)),
        Cell::optional(best, |row| sweep_table::mean(row, "cost", number::money)),
        Cell::optional(best.and_then(sweep_table::limit_in_short), Cell::text),
    ]);

    let counts = words::Counts::of(facet.iter().map(|&row| &sweep.rows[row]));
    cells.push(Cell::count(facet.len() as u64));
    cells.extend([counts.runs, counts.completed, counts.stalled, counts.timed_out].map(Cell::count));
    cells.push(Cell::speedup(best.map(|row| row.laws.amdahl)));
    cells
}

/// Returns the points that the table lists, and true if no point is left out.
fn rows_to_show(sweep: &SweepResult) -> (Vec<&PointResult>, bool) {
    let mut rows: Vec<&PointResult> = sweep.rows.iter().collect();
    let has_all_points = rows.len() <= MOST_ROWS;
    if !has_all_points {
        let mean = |row: &PointResult| row.makespan().map_or(f64::INFINITY, |makespan| makespan.mean);
        rows.sort_by(|a, b| mean(a).total_cmp(&mean(b)));
        rows.truncate(FASTEST);
    }
    (rows, has_all_points)
}

/// Builds a table with one row per point: axes, figures, endings and digest. With more than [`MOST_ROWS`] points, only
/// the fastest are listed, as the caption says.
pub(super) fn points(sweep: &SweepResult, focus: &Focus) -> Document {
    let (rows, has_all_points) = rows_to_show(sweep);
    let figures = sweep_table::narrow_table(&Curve { label: String::new(), rows: rows.clone() }, sweep.scaled, focus);

    let (axes, mut columns) = name_columns(sweep);
    columns.extend(
        figures.columns().iter().filter(|column| is_figure(column)).map(|column| with_page_title(sweep, column)),
    );
    columns.extend([
        Column::number("runs", "runs"),
        Column::number("completed", "completed"),
        Column::number("stalled", "stalled"),
        Column::number("timed_out", "at a limit"),
        Column::text("digest", "digest"),
    ]);

    let mut table = Table::new(columns);
    for (row, figure_cells) in rows.iter().zip(figures.rows()) {
        let mut cells = name_cells(sweep, &axes, row);
        for (column, cell) in figures.columns().iter().zip(figure_cells) {
            if is_figure(column) {
                cells.push(cell.clone());
            }
        }
        cells.extend([row.runs, row.completed, row.stalled, row.timed_out].map(|count| Cell::count(count as u64)));
        cells.push(Cell::text(row.digest.to_string()));
        table.push(cells);
    }

    let mut document = Document::default();
    document.captioned_table(&caption(sweep, has_all_points), table, TableFit::Whole);
    document
}

/// Builds a short table of the same points, with the range of their runs instead of the interval of their mean.
pub(super) fn spreads(sweep: &SweepResult) -> Document {
    let (rows, has_all_points) = rows_to_show(sweep);
    let (axes, mut columns) = name_columns(sweep);
    columns.extend([
        Column::number("agents", "agents"),
        Column::number("makespan_s", "mean time"),
        Column::number("time_range", "time of 8 in 10 runs"),
        Column::number("speedup", sweep_table::speedup_title(&sweep.baseline)),
        Column::number("cost", "mean cost"),
        Column::number("cost_range", "cost of 8 in 10 runs"),
        Column::number("runs", "runs"),
        Column::number("completed", "completed"),
        Column::text("digest", "digest"),
    ]);

    let mut table = Table::new(columns);
    for &row in &rows {
        let mut cells = name_cells(sweep, &axes, row);
        cells.extend([
            Cell::count(u64::from(row.agents)),
            sweep_table::mean(row, MAKESPAN_KEY, number::seconds),
            range_cell(row.makespan(), number::seconds),
            Cell::speedup(row.speedup.map(|speedup| speedup.estimate)),
            sweep_table::mean(row, "cost", number::money),
            range_cell(row.cost(), number::money),
            Cell::count(row.runs as u64),
            Cell::count(row.completed as u64),
            Cell::text(row.digest.to_string()),
        ]);
        table.push(cells);
    }
    table.retain(|column, cells| !column.key.starts_with("cost") || cells.iter().any(|cell| is_nonzero(&cell.raw)));

    let mut caption = "One run in ten is below each range, and one in ten is above it.".to_owned();
    if !has_all_points {
        caption = format!("The {} fastest teams. {caption}", number::count(FASTEST as u64));
    }
    let mut document = Document::default();
    document.captioned_table(&caption, table, TableFit::Whole);
    document
}

fn range_cell(runs: Option<&Summary>, show: fn(f64) -> String) -> Cell {
    Cell::optional(runs, |runs| Cell::number(runs.p90, between(runs.p10, runs.p90, show)))
}

/// Returns the columns that name a point apart from its team size, and the indices of their axes.
fn name_columns(sweep: &SweepResult) -> (Vec<usize>, Vec<Column>) {
    let mut axes = Vec::new();
    let mut columns = Vec::new();
    for (index, path) in sweep.axes.iter().enumerate() {
        if !is_agents(path) && path != "architecture" {
            axes.push(index);
            columns.push(Column::text(path, short(path)));
        }
    }
    columns.push(Column::text("architecture", "architecture"));
    (axes, columns)
}

fn name_cells(sweep: &SweepResult, axes: &[usize], row: &PointResult) -> Vec<Cell> {
    let mut cells: Vec<Cell> = axes.iter().map(|&index| Cell::text(value(row, index))).collect();
    cells.push(Cell::text(sweep.architecture(row)));
    cells
}

/// Returns false for the column of completed runs, which [`points`] shows next to the other endings.
fn is_figure(column: &Column) -> bool {
    column.key != "completed"
}

/// Gives a column of the terminal's table the longer title that a page has room for.
fn with_page_title(sweep: &SweepResult, column: &Column) -> Column {
    let title = match column.key.as_str() {
        "agents" => "agents",
        "speedup" => sweep_table::speedup_title(&sweep.baseline),
        "llm_calls" => "LLM calls",
        _ => &column.title,
    };
    Column { title: title.to_owned(), ..column.clone() }
}

/// Caption of the table of points.
fn caption(sweep: &SweepResult, has_all_points: bool) -> String {
    let all = number::count(sweep.rows.len() as u64);
    if has_all_points {
        let rows = if sweep.rows.len() == 1 { "One point".to_owned() } else { format!("All {all} points") };
        return format!(
            "{rows}: means over completed runs, times in seconds or as written, with 95 % intervals of the mean in brackets"
        );
    }
    let shown = number::count(FASTEST as u64);
    format!(
        "The {shown} fastest of {all} points, means over completed runs; all of them are in sweep.csv, with every figure"
    )
}
