//! Interprets the rows and columns in the result files of benchmark tools.

pub(super) mod google;
pub(super) mod hyperfine;
pub(super) mod jmh;
pub(super) mod pytest;
pub(super) mod timed_runs;

use crate::table::cells::{CellValue, DataTable};
use crate::table::measurement_columns::Columns;
use crate::table::survey::{Survey, plain};

/// The column that marks the failed runs, if they are kept.
const EXIT_CODE: &str = "exit_code";

/// A column with its title, and a cell for each row that is kept.
type TitledCells = (String, Vec<CellValue>);

/// Copies some rows of the columns that the user has named or that `is_kept` accepts.
fn kept_columns(survey: &Survey, rows: &[usize], wanted: &Columns, is_kept: fn(&str) -> bool) -> Vec<TitledCells> {
    let named = wanted.x.iter().chain(&wanted.y).chain(&wanted.by).chain(&wanted.weight);
    let named: Vec<String> = named.flat_map(|list| list.split(',')).map(plain).collect();
    let mut columns = Vec::new();
    for (index, title) in survey.titles().into_iter().enumerate() {
        if is_kept(&title) || named.contains(&plain(&title)) {
            columns.push((title, rows.iter().map(|row| survey.table.cell(*row, index).clone()).collect()));
        }
    }
    columns
}

/// Surveys new columns for some rows of a table. Returns `None` if there are no rows.
fn rebuilt(survey: &Survey, rows: &[usize], columns: &[TitledCells], wanted: &Columns) -> Option<Survey> {
    let mut table = DataTable::new(columns.len());
    table.separator = survey.table.separator;
    for (index, row) in rows.iter().enumerate() {
        let cells = columns.iter().map(|(_, cells)| cells[index].clone());
        table.push_row(survey.table.positions[*row] as usize, cells).ok()?;
    }
    let titles: Vec<String> = columns.iter().map(|(title, _)| title.clone()).collect();
    (!rows.is_empty()).then(|| Survey::of_table(&titles, table, wanted.decimal))
}
