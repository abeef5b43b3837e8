//! The brief table of a sweep: the columns of `points.csv`, with the figures that the screen shows.

use crate::report::sweeps::answer_rows;
use crate::report::sweeps::point_table::PointTable;
use crate::report::sweeps::rows::{Series, Values};
use crate::report::sweeps::series::ADVISED_COLUMN;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// The columns that a correction by recorded teams multiplies, and those that it divides.
const TIMES: [&str; 3] = ["time_s", "time_low_s", "time_high_s"];
const SPEEDUPS: [&str; 3] = ["speedup", "speedup_low", "speedup_high"];

/// Returns the columns of the table.
pub(crate) fn columns(answer: &SweepAnswer<'_>) -> Vec<Series> {
    let findings = answer.findings();
    let mut full = answer_rows::columns(answer);
    full.extend(PointTable::overloads(answer.sweep(), &findings.focus));

    let mut columns = PointTable::new(&answer.sweep().axes, &full).select(&full);
    for (row, outcome) in findings.teams.outcomes.iter().enumerate() {
        if let Some(factor) = outcome.and_then(|outcome| outcome.correction) {
            scale(&mut columns, &TIMES, row, factor);
            scale(&mut columns, &SPEEDUPS, row, factor.recip());
        }
    }
    columns
}

/// Rounds all figures to six significant digits.
pub(crate) fn rounded(mut columns: Vec<Series>) -> Vec<Series> {
    for column in &mut columns {
        let Values::Real(values) = &mut column.values else { continue };
        for value in values.iter_mut().flatten() {
            *value = format!("{value:.5e}").parse().unwrap_or(*value);
        }
    }
    columns
}

/// Returns the last column of a brief table.
pub(crate) fn advised_column(flags: impl Iterator<Item = bool>) -> Series {
    Series::flags(ADVISED_COLUMN, flags)
}

fn scale(columns: &mut [Series], names: &[&str], row: usize, factor: f64) {
    for column in columns.iter_mut().filter(|column| names.contains(&column.name.as_str())) {
        if let Values::Real(values) = &mut column.values {
            values[row] = values[row].map(|value| value * factor);
        }
    }
}
