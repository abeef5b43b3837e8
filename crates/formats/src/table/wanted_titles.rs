//! Scores a candidate table by whether it has a *size* column, such as `threads`, and a *measure* column, such as `time`.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use crate::table::column_name::ColumnName;
use crate::table::sample_counts::may_count_samples;
use crate::table::text;

/// Name of the column that is added when tables with the same columns are joined. It says where each row comes from.
pub(super) const SECTION: &str = "section";
/// Name of the column that holds the keys of a JSON object with one key per row, unless they have a better name.
pub(super) const KEY: &str = "key";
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
/// Replaces `SIZE_SCORE` if the only possible sizes are unnamed keys such as `"4"` and `"8"`.
const NUMBERED_KEYS_SCORE: u8 = 1;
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
    by_title: BTreeMap<String, BTreeSet<String>>,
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

    /// Returns true for a column such as `n` beside `mean`, unless its `values` start like team sizes.
    fn may_count_samples(&self, title: &str, values: &BTreeSet<String>) -> bool {
        let least = values.iter().filter_map(|value| value.parse().ok()).fold(f64::INFINITY, f64::min);
        may_count_samples(title, self.by_title.keys().map(String::as_str), least)
    }
}

/// Returns true for enough different keys that are all whole numbers. The `values` are JSON strings.
fn are_numbered_keys(values: &BTreeSet<String>) -> bool {
    values.len() >= MIN_ROWS && values.iter().all(|value| value.trim_matches('"').parse::<u32>().is_ok())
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
                None => name.size_rank().is_some() && !samples.may_count_samples(title, values),
            };
            if is_size {
                let numeric_values = values.iter().filter(|value| has_digit(value)).count();
                // The numbers in a column such as `agent` may be ids, unless the user has named it as the size.
                let may_hold_ids = wanted_size.is_none() && name.is_one_member();
                let is_varied = numeric_values >= MIN_ROWS && !may_hold_ids;
                size_score = size_score.max(if is_varied { VARIED_SIZE_SCORE } else { SIZE_SCORE });
            } else if wanted_size.is_none() && title == KEY && are_numbered_keys(values) {
                size_score = size_score.max(NUMBERED_KEYS_SCORE);
            }

            // A value that several rows share is a setting, such as `max_tokens`, whatever its name.
            let is_constant = row_count > 1 && values.len() == 1;
            let is_measure = match wanted_measure {
                Some(wanted) => wanted.eq_ignore_ascii_case(title),
                None => !is_constant && (name.measure().is_some() || name.is_amount()),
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
