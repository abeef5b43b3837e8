//! One column of a sweep's table, and how its cells are written.

use std::fmt::Write as _;

use serde_json::Value;

use crate::experiment::requests::{LOAD_COLUMNS, STEADY_COLUMN};
use crate::experiment::sweep::table_reader::EXTRAPOLATED_COLUMN;
use crate::report::json_number;
use crate::table::csv_cell;

/// The column of flags, which are 0 or 1 in a table and Boolean in JSON.
const OVERLOADED: &str = LOAD_COLUMNS[2];
/// The column that marks the advised teams.
pub(super) const ADVISED_COLUMN: &str = "advised";
/// The column of the share of runs that meet the deadline.
pub(super) const ON_TIME_COLUMN: &str = "on_time";
/// The columns of flags that may be unknown. They are text in a table, and Boolean or null in JSON.
const TEXT_FLAGS: [&str; 6] =
    [STEADY_COLUMN, EXTRAPOLATED_COLUMN, ADVISED_COLUMN, OVERLOADED, "order_unknown", "unreliable"];

/// A column of a file.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// Column name.
    pub name: String,
    /// One value per row.
    pub values: Values,
}

/// The values of a column.
#[derive(Clone, Debug, PartialEq)]
pub enum Values {
    /// Text.
    Text(Vec<String>),
    /// Counts.
    Whole(Vec<i64>),
    /// Numbers, all finite; `None` if unknown.
    Real(Vec<Option<f64>>),
}

impl Values {
    /// Returns one number for each item.
    pub(super) fn real<T>(items: &[T], read: impl Fn(&T) -> Option<f64>) -> Values {
        Values::Real(items.iter().map(|item| read(item).filter(|value| value.is_finite())).collect())
    }
}

impl Series {
    pub(in crate::report) fn text(name: &str, values: impl Iterator<Item = String>) -> Series {
        Series { name: name.to_owned(), values: Values::Text(values.collect()) }
    }

    pub(in crate::report) fn flags(name: &str, flags: impl Iterator<Item = bool>) -> Series {
        Series::text(name, flags.map(|flag| flag.to_string()))
    }

    pub(in crate::report) fn whole(name: &str, values: impl Iterator<Item = usize>) -> Series {
        Series { name: name.to_owned(), values: Values::Whole(values.map(|value| value as i64).collect()) }
    }

    pub(in crate::report) fn real(name: String, values: impl Iterator<Item = Option<f64>>) -> Series {
        let finite = values.map(|value| value.filter(|value| value.is_finite()));
        Series { name, values: Values::Real(finite.collect()) }
    }

    /// Copies the values of some rows.
    #[must_use]
    pub fn of_rows(&self, rows: impl Iterator<Item = usize>) -> Series {
        let values = match &self.values {
            Values::Text(values) => Values::Text(rows.map(|row| values[row].clone()).collect()),
            Values::Whole(values) => Values::Whole(rows.map(|row| values[row]).collect()),
            Values::Real(values) => Values::Real(rows.map(|row| values[row]).collect()),
        };
        Series { name: self.name.clone(), values }
    }

    /// Writes the value of a row as a cell of a CSV file; empty if unknown.
    pub(super) fn write_cell(&self, row: usize, text: &mut String) {
        // Writing to a string does not fail.
        let _ = match &self.values {
            Values::Text(values) => write!(text, "{}", csv_cell::cell(&values[row])),
            Values::Whole(values) => write!(text, "{}", values[row]),
            Values::Real(values) => match values[row] {
                None => Ok(()),
                // Most figures are 0, and many others are whole. Integers are formatted much faster.
                // Bits are compared, so that -0.0 keeps its sign.
                Some(value) if value.to_bits() == 0 => text.write_char('0'),
                Some(value) if value.to_bits() == f64::from(value as u32).to_bits() => write!(text, "{}", value as u32),
                Some(value) => write!(text, "{value}"),
            },
        };
    }

    pub(super) fn json(&self, row: usize) -> Value {
        match &self.values {
            Values::Whole(flags) if self.name == OVERLOADED => (flags[row] > 0).into(),
            Values::Text(flags) if TEXT_FLAGS.contains(&self.name.as_str()) => flags[row].parse::<bool>().ok().into(),
            Values::Text(values) => values[row].as_str().into(),
            Values::Whole(values) => values[row].into(),
            Values::Real(values) => values[row].map_or(Value::Null, json_number),
        }
    }
}
