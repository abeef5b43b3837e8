//! The columns that a row takes from the verdict on its curve. They are known only once the whole sweep has run.

use std::ops::Range;

use crate::experiment::summary::verdict::{RowVerdict, Verdicts};
use crate::report::sweeps::rows::{Series, Values};

/// The names of the columns, which come last in every table.
#[doc(hidden)]
pub const CURVE_COLUMNS: [&str; 4] = ["curve_id", "ceiling", "gunther_predicted", "gunther_fitted"];

/// Returns the [`CURVE_COLUMNS`] of some rows, or nothing if the sweep has no verdicts.
#[doc(hidden)]
pub fn curve_series(verdicts: &Verdicts, rows: Range<usize>) -> Vec<Series> {
    let Some(rows) = rows.map(|row| verdicts.row(row)).collect::<Option<Vec<_>>>() else { return Vec::new() };
    let real = |read: fn(&RowVerdict) -> Option<f64>| Values::Real(rows.iter().map(read).collect());
    let values = [
        Values::Whole(rows.iter().map(|row| row.curve_id as i64).collect()),
        real(|row| row.ceiling),
        real(|row| row.gunther_predicted),
        real(|row| row.gunther_fitted),
    ];
    CURVE_COLUMNS.into_iter().zip(values).map(|(name, values)| Series { name: name.to_owned(), values }).collect()
}
