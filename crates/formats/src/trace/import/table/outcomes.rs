//! Finds the column that reports the conflicts of a table, if it is not called `status`.
//!
//! A name such as `result` is not enough, because that column often holds replies or grades. Its values decide.

use super::map::{Map, MappedColumn, TimeNotation};
use super::statuses;
use crate::engine::SortedSet;
use crate::table::name_words::words;
use crate::table::{self, CellValue, ImportContext, SourceFile};

/// A column with more distinct values than this does not hold statuses.
pub(super) const MOST_STATUSES: usize = 8;
/// The name of a column of outcomes ends in one of these words.
const OUTCOME_NAMES: [&str; 4] = ["outcome", "result", "state", "status"];
/// One of its values starts with one of these, which tells it from a column of topics or other labels.
const ACCEPTED: [&str; 9] = ["ok", "succe", "merged", "done", "pass", "complete", "accepted", "committed", "clean"];
/// The name of a column that flags conflicts has no other words than these.
const FLAG_WORDS: [&str; 7] = ["conflict", "conflicted", "merge", "had", "has", "is", "was"];

/// Returns the first column that `map` does not use, and that marks some attempts as conflicts.
pub(super) fn column_with_conflicts(file: &SourceFile, names: &[String], map: &Map) -> Option<MappedColumn> {
    let unused = names.iter().filter(|name| map.values().all(|column| column.name != **name));
    let mut candidates: Vec<String> =
        unused.filter(|name| is_outcome_name(name) || is_flag_name(name)).cloned().collect();
    if candidates.is_empty() {
        return None;
    }
    candidates.sort_unstable();
    candidates.dedup();

    // A fault in a column that turns out to be unused must not reject the log.
    let table = table::read(file, &candidates, &mut ImportContext::default());
    let (_, name) = candidates.iter().enumerate().find(|(column, name)| {
        let cells = || (0..table.rows()).map(|row| table.cell(row, *column));
        holds_outcomes(cells()) || cells().any(|cell| flags_conflict(name, cell))
    })?;
    Some(MappedColumn { name: name.clone(), unit: TimeNotation::Unknown, is_explicit: false })
}

/// Returns true for a true value in a column such as `had_conflict`.
pub(super) fn flags_conflict(column: &str, cell: &CellValue) -> bool {
    let is_set = match cell {
        CellValue::Int(number) => *number == 1,
        CellValue::Text(text) => ["true", "yes", "1"].iter().any(|word| text.eq_ignore_ascii_case(word)),
        _ => false,
    };
    is_set && is_flag_name(column)
}

fn is_flag_name(name: &str) -> bool {
    statuses::names_conflict(name) && words(name).iter().all(|word| FLAG_WORDS.contains(&word.as_str()))
}

fn is_outcome_name(name: &str) -> bool {
    words(name).last().is_some_and(|word| OUTCOME_NAMES.contains(&word.as_str()))
}

fn holds_outcomes<'a>(cells: impl Iterator<Item = &'a CellValue>) -> bool {
    let mut values = SortedSet::new();
    for value in cells.filter_map(CellValue::text) {
        values.insert(value.to_lowercase());
        if values.len() > MOST_STATUSES {
            return false;
        }
    }
    let has_success = values.iter().any(|value| ACCEPTED.iter().any(|word| value.starts_with(word)));
    has_success && values.iter().any(|value| statuses::names_conflict(value))
}
