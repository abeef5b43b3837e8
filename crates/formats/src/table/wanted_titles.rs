//! Scores a candidate table by whether it has a *size* column, such as `threads`, and a *measure* column, such as `time`.

use serde_json::{Map, Value};

use crate::engine::{SortedMap, SortedSet};
use crate::table::column_name::ColumnName;
use crate::table::text;

/// Name of the column that is added when tables with the same columns are joined. It says where each row comes from.
pub(super) const SECTION: &str = "section";
/// A useful table has at least this many rows, and this many different sizes.
const MIN_ROWS: usize = 3;
/// The part of a table's score for having at least `MIN_ROWS` rows.
const ROWS_SCORE: u8 = 3;
/// The part of the score for having a measure column.
const MEASURE_SCORE: u8 = 2;
/// The part of the score for having a size column.
const SIZE_SCORE: u8 = 2;
/// Replaces `SIZE_SCORE` if the size column has at least `MIN_ROWS` different values.
const VARIED_SIZE_SCORE: u8 = 3;
/// The highest score.
pub(super) const COMPLETE_SCORE: u8 = ROWS_SCORE + MEASURE_SCORE + VARIED_SIZE_SCORE;
/// The score of a table with enough rows, and either a size or a measure.
pub(super) const PLAUSIBLE_SCORE: u8 = ROWS_SCORE + MEASURE_SCORE;

pub(super) type Row = Map<String, Value>;

/// The titles of the columns that the user has asked for.
#[derive(Clone, Copy)]
pub(super) struct WantedTitles<'a> {
    /// The value of `--x`.
    pub(super) size: Option<&'a str>,
    /// The value of `--y`.
    pub(super) measure: Option<&'a str>,
}

/// Up to `MIN_ROWS` different values of each column, which is enough to score a table.
#[derive(Default)]
pub(super) struct ColumnSamples {
    by_title: SortedMap<String, SortedSet<String>>,
}

impl ColumnSamples {
    pub(super) fn add(&mut self, title: &str, value: &impl ToString) {
        if self.by_title.get(title).is_none_or(|values| values.len() < MIN_ROWS) {
            self.by_title.entry(title.to_owned()).or_default().insert(value.to_string());
        }
    }

    pub(super) fn from_json(rows: &[Row]) -> ColumnSamples {
        let mut samples = ColumnSamples::default();
        for row in rows {
            let mut path = String::new();
            let depth = 0;
            text::flatten(&Value::Object(row.clone()), &mut path, depth, &mut |title, value| {
                if !value.is_array() {
                    samples.add(title, value);
                }
            });
        }
        samples
    }
}

impl WantedTitles<'_> {
    /// Scores how much a table looks like the wanted table of measurements, from 0 to `COMPLETE_SCORE`.
    pub(super) fn score(self, samples: &ColumnSamples, row_count: usize) -> u8 {
        let WantedTitles { size: wanted_size, measure: wanted_measure } = self;
        let mut size_score = 0;
        let mut measure_score = 0;
        for (title, values) in &samples.by_title {
            let name = ColumnName::new(title);
            let is_size = match wanted_size {
                Some(wanted) => wanted.eq_ignore_ascii_case(title),
                None => name.size_rank().is_some(),
            };
            if is_size {
                let numeric_values = values.iter().filter(|value| has_digit(value)).count();
                // The numbers in a column such as `agent` may be ids, unless the user has named it as the size.
                let may_hold_ids = wanted_size.is_none() && name.is_one_member();
                let is_varied = numeric_values >= MIN_ROWS && !may_hold_ids;
                size_score = size_score.max(if is_varied { VARIED_SIZE_SCORE } else { SIZE_SCORE });
            }

            let is_measure = match wanted_measure {
                Some(wanted) => wanted.eq_ignore_ascii_case(title),
                None => name.measure().is_some() || name.is_amount(),
            };
            if is_measure {
                measure_score = MEASURE_SCORE;
            }
        }

        let rows_score = if row_count >= MIN_ROWS { ROWS_SCORE } else { 0 };
        size_score + measure_score + rows_score
    }
}

pub(super) fn has_digit(text: &str) -> bool {
    text.contains(|c: char| c.is_ascii_digit())
}
