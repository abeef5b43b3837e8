//! The table of a search, with a row for each faulty run.

use super::wording::outcome;
use crate::faults::{FaultyRun, Findings};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};

/// The keys of the columns that only files have.
const FILE_COLUMNS: [&str; 2] = ["clean_time_s", "clean_cost"];

/// Returns the table for files. The size is empty unless `has_size`.
pub(super) fn table(findings: &Findings, has_size: bool) -> Table {
    let axes = findings.clean_runs.first().map(|clean| &clean.combination.axes.0);
    let mut columns = vec![Column::text("fault", "fault"), Column::text("step", "step")];
    columns.push(Column::number("agents", "agents"));
    columns.extend(axes.into_iter().flatten().map(|(name, _)| Column::text(&format!("axes.{name}"), name)));
    columns.extend([
        Column::text("outcome", "outcome"),
        Column::number("exit_code", "exit code"),
        Column::number("time_s", "time"),
        Column::number("cost", "cost"),
        Column::number("clean_time_s", "clean time"),
        Column::number("clean_cost", "clean cost"),
    ]);

    let mut table = Table::new(columns);
    for run in &findings.runs {
        table.push(row(findings, run, has_size));
    }
    table
}

fn row(findings: &Findings, run: &FaultyRun, has_size: bool) -> Vec<Cell> {
    let clean = &findings.clean_runs[run.clean];
    let size = has_size.then(|| clean.combination.size().into());
    let mut cells = vec![Cell::text(run.kind.name()), Cell::text(&run.step), Cell::optional(size, Cell::count)];
    cells.extend(clean.combination.axes.0.values().map(Cell::text));
    cells.extend([
        Cell::text(outcome(&run.verdict)),
        Cell::optional(run.exit_code, |code| Cell::number(code.into(), code.to_string())),
        Cell::shown(run.exit_code.map(|_| run.seconds), number::seconds),
        Cell::shown(run.cost, number::money),
        Cell::shown(Some(clean.seconds), number::seconds),
        Cell::shown(clean.cost, number::money),
    ]);
    cells
}

/// Returns the table for people. If there is only one clean run, its figures belong in the caption.
pub(super) fn short_table(findings: &Findings) -> Table {
    let has_several_sizes = findings.clean_runs.len() > 1;
    let mut table = table(findings, true);
    table.retain(|column, _| has_several_sizes || !(column.key == "agents" || FILE_COLUMNS.contains(&&*column.key)));
    table
}
