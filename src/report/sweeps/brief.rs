//! The brief table of a sweep: the columns of `points.csv`, with the figures that the screen shows.

use crate::experiment::SweepResult;
use crate::experiment::summary::verdict::RowVerdict;
use crate::experiment::sweep::QueueNames;
use crate::report::sweeps::answer_rows::{on_time_column, undecided_columns};
use crate::report::sweeps::point_table::PointTable;
use crate::report::sweeps::rows::{self, Series, Values};
use crate::report::sweeps::series::ADVISED_COLUMN;
use crate::report::sweeps::sweep_answer::SweepAnswer;

/// The columns that a correction by recorded teams multiplies, and those that it divides.
const TIMES: [&str; 3] = ["time_s", "time_low_s", "time_high_s"];
const SPEEDUPS: [&str; 3] = ["speedup", "speedup_low", "speedup_high"];

/// Returns the columns of the table. A size that measurements advise, but that the sweep lacks, follows the other rows.
pub(crate) fn columns(answer: &SweepAnswer<'_>) -> Vec<Series> {
    let findings = answer.findings();
    let verdicts = &findings.summary.verdicts;
    let mut sweep = answer.sweep().clone();
    let mut advised = answer.marked_rows();
    let mut row_verdicts: Vec<Option<RowVerdict>> = (0..sweep.rows.len()).map(|row| verdicts.row(row)).collect();

    for (replaced, team) in findings.added_advice(answer.sweep()) {
        advised.push(sweep.rows.len());
        sweep.rows.push(team.clone());
        row_verdicts.push(verdicts.row(replaced).map(|RowVerdict { curve_id, .. }| RowVerdict {
            curve_id,
            ceiling: None,
            gunther_predicted: None,
            gunther_fitted: None,
        }));
    }

    let mut columns = point_columns(answer, &sweep, &advised, row_verdicts.into_iter().collect());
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
    Series::text(ADVISED_COLUMN, flags.map(|flag| flag.to_string()))
}

fn point_columns(
    answer: &SweepAnswer<'_>,
    sweep: &SweepResult,
    advised: &[usize],
    verdicts: Option<Vec<RowVerdict>>,
) -> Vec<Series> {
    let focus = &answer.findings().focus;
    let mut full = undecided_columns(sweep, &QueueNames::from_rows(&sweep.rows), focus);
    rows::add_advised_column(&mut full, advised, 0..sweep.rows.len());
    if let Some(verdicts) = verdicts {
        rows::add_verdict_columns(&mut full, &verdicts);
    }
    full.extend(on_time_column(answer));
    full.extend(PointTable::overloads(sweep, focus));
    PointTable::new(&sweep.axes, &full).select(&full)
}

fn scale(columns: &mut [Series], names: &[&str], row: usize, factor: f64) {
    for column in columns.iter_mut().filter(|column| names.contains(&column.name.as_str())) {
        if let Values::Real(values) = &mut column.values {
            values[row] = values[row].map(|value| value * factor);
        }
    }
}
