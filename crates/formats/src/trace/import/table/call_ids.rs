//! Recognises a column that identifies single calls although its values repeat.
//!
//! A `request_id` may be the id of a user's request or the provider's id of one call. Repeats usually prove the former.
//! But copies of a row, frames of a stream and failed attempts repeat the id of a call too.

use std::collections::BTreeMap;

use super::cells::{is_blank, whole_count};
use super::map;
use crate::table::CellValue;

/// The number of rows that are examined.
const MAX_EXAMINED: usize = 2000;
/// At least this percentage of the repeated ids must each cover a single call.
const MIN_SINGLE_PERCENT: usize = 90;
/// The first frame of a stream has at most the output of the last frame divided by this number. The replies of a vote
/// are more alike.
pub(super) const FIRST_FRAME_DIVISOR: u64 = 4;

/// Returns true for a column with the id that a provider gives to a reply, such as `response_id`.
pub(super) fn is_response_id(name: &str) -> bool {
    let folded = map::plain(name);
    let is_of_earlier_call = folded.contains("previous") || folded.contains("parent");
    !is_of_earlier_call && ["responseid", "completionid", "generationid"].iter().any(|end| folded.ends_with(end))
}

/// The columns that tell calls apart. A column that the log lacks is empty.
pub(super) struct CallColumns<'a> {
    pub(super) inputs: &'a [CellValue],
    pub(super) outputs: &'a [CellValue],
    /// The durations, or else the ends.
    pub(super) times: &'a [CellValue],
    pub(super) roles: &'a [CellValue],
}

impl CallColumns<'_> {
    /// Returns true if some of the `ids` repeat, but nearly always among the rows of a single call.
    pub(super) fn repeat_within_calls(&self, ids: &[CellValue]) -> bool {
        let mut rows_by_id: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        let with_tokens = (0..ids.len()).filter(|&row| count(self.inputs, row) + count(self.outputs, row) > 0);
        for row in with_tokens.filter(|&row| !is_blank(&ids[row])).take(MAX_EXAMINED) {
            rows_by_id.entry(ids[row].text().unwrap_or_default()).or_default().push(row);
        }

        let repeated: Vec<&Vec<usize>> = rows_by_id.values().filter(|rows| rows.len() > 1).collect();
        let are_repeats_rare = 2 * repeated.len() <= rows_by_id.len();
        let single_calls = repeated.iter().filter(|rows| self.are_one_call(rows, are_repeats_rare)).count();
        single_calls > 0 && 100 * single_calls >= MIN_SINGLE_PERCENT * repeated.len()
    }

    fn are_one_call(&self, rows: &[usize], are_repeats_rare: bool) -> bool {
        let with_input = rows.iter().copied().filter(|&row| count(self.inputs, row) > 0);
        if !are_equal(self.inputs, with_input) || !are_equal(self.roles, rows.iter().copied()) {
            return false;
        }

        let answered = rows.iter().copied().filter(|&row| count(self.outputs, row) > 0);
        let outputs: Vec<u64> = answered.clone().map(|row| count(self.outputs, row)).collect();
        let &[first, .., last] = &outputs[..] else { return !self.outputs.is_empty() };

        // A second handler of a logger doubles every row. More equal rows under every id are rather a fan-out.
        let are_copies = are_equal(self.outputs, answered.clone())
            && are_equal(self.times, answered)
            && (are_repeats_rare || outputs.len() == 2);
        are_copies || (outputs.is_sorted() && FIRST_FRAME_DIVISOR * first <= last)
    }
}

fn count(cells: &[CellValue], row: usize) -> u64 {
    cells.get(row).and_then(whole_count).map_or(0, u64::from)
}

fn are_equal(cells: &[CellValue], rows: impl Iterator<Item = usize>) -> bool {
    let mut values = rows.map(|row| cells.get(row));
    let first = values.next();
    values.all(|value| Some(value) == first)
}
