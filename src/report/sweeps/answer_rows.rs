//! The rows of an answer as a table. `sweep.csv`, `sweep.parquet`, the key `rows` and Python's table are written from it.

use crate::experiment::SweepResult;
use crate::experiment::advice::Focus;
use crate::experiment::sweep::QueueNames;
use crate::report::recordings::rates::data::fill_request_columns;
use crate::report::sweeps::rows::{self, Series};
use crate::report::sweeps::series::ON_TIME_COLUMN;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// Returns all columns, including `advised` and those that a row takes from the verdict on its curve.
pub(crate) fn columns(answer: &SweepAnswer<'_>) -> Vec<Series> {
    let sweep = answer.sweep();
    let focus = &answer.findings().focus;
    let mut columns = undecided_columns(sweep, &QueueNames::from_rows(&sweep.rows), focus);
    // The answer also knows the load of a team whose row has none.
    let loads: Vec<_> = sweep.rows.iter().map(|row| row.load.or_else(|| focus.load(row))).collect();
    rows::set_columns(&mut columns, rows::load_columns(&loads));
    rows::add_curve_columns(&mut columns, &answer.summary().verdicts, 0..sweep.rows.len());
    rows::add_advised_column(&mut columns, &answer.marked_rows(), 0..sweep.rows.len());
    columns.extend(on_time_column(answer));
    columns
}

/// Returns the share of each team's runs that meet the deadline, if there is one.
fn on_time_column(answer: &SweepAnswer<'_>) -> Option<Series> {
    let standings = &answer.findings().search.standings;
    let shares = standings.iter().map(|standing| standing.on_time);
    shares.clone().any(|share| share.is_some()).then(|| Series::real(ON_TIME_COLUMN.to_owned(), shares))
}

/// Returns the columns that some rows have by themselves. `queues` are those of the whole sweep.
pub(crate) fn undecided_columns(sweep: &SweepResult, queues: &QueueNames, focus: &Focus) -> Vec<Series> {
    let mut columns = rows::series_with_queues(sweep, queues);
    if focus.is_one_request {
        fill_request_columns(&mut columns, sweep);
    }
    rows::clear_unknown_costs(&mut columns, sweep, focus);
    columns
}
