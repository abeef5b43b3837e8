//! Finds the column that reports the conflicts of a table, if it is not called `status`.
//!
//! A name such as `result` is not enough, because that column often holds replies or grades. Its values decide.

use std::collections::BTreeSet;

use super::guesses::Guesses;
use super::map::{self, Map, MappedColumn, StepField, TimeNotation};
use super::statuses;
use crate::table::name_words::words;
use crate::table::{self, CellValue, ImportContext, SourceFile};
use crate::trace::import::mapping::parts::Mapping;

/// A column with more distinct values than this does not hold statuses.
pub(super) const MOST_STATUSES: usize = 8;
/// The name of a column of outcomes ends in one of these words.
const OUTCOME_NAMES: [&str; 4] = ["outcome", "result", "state", "status"];
/// One of its values starts with one of these, which tells it from a column of topics or other labels.
const ACCEPTED: [&str; 9] = ["ok", "succe", "merged", "done", "pass", "complete", "accepted", "committed", "clean"];
/// The name of a column that flags conflicts has no other words than these.
const FLAG_WORDS: [&str; 7] = ["conflict", "conflicted", "merge", "had", "has", "is", "was"];
/// The names of a column that flags the accepted attempts.
const SUCCESS_NAMES: [&str; 3] = ["success", "succeeded", "ok"];

/// Maps the column with the conflicts to the status, unless the table has one. A flag of conflicts does not show the
/// other failures, so a flag of successes is mapped with it.
pub(super) fn map_columns(
    file: &SourceFile,
    names: &[String],
    mapping: &Mapping,
    map: &mut Map,
    guesses: &mut Guesses,
) {
    let is_stated = |field: StepField| mapping.fields.iter().any(|part| part.name == field.name());
    if map.contains_key(&StepField::Status) || is_stated(StepField::Status) {
        return;
    }
    let unused: Vec<&String> = names.iter().filter(|name| map.values().all(|column| column.name != **name)).collect();
    let Some(status) = column_with_conflicts(file, &unused) else { return };

    let mut found = vec![(StepField::Status, status)];
    if !is_stated(StepField::Success) {
        let success = unused.into_iter().find(|name| SUCCESS_NAMES.contains(&map::plain(name).as_str()));
        found.extend(success.map(|name| (StepField::Success, name.clone())));
    }
    for (field, name) in found {
        guesses.exclude(&name);
        guesses.forget(field);
        map.insert(field, MappedColumn { name, unit: TimeNotation::Unknown, is_explicit: false });
    }
}

/// Returns the first column that marks some attempts as conflicts.
fn column_with_conflicts(file: &SourceFile, names: &[&String]) -> Option<String> {
    let mut candidates: Vec<String> =
        names.iter().copied().filter(|name| is_outcome_name(name) || is_flag_name(name)).cloned().collect();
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
    Some(name.clone())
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
    let mut values = BTreeSet::new();
    for value in cells.filter_map(CellValue::text) {
        values.insert(value.to_lowercase());
        if values.len() > MOST_STATUSES {
            return false;
        }
    }
    let has_success = values.iter().any(|value| ACCEPTED.iter().any(|word| value.starts_with(word)));
    has_success && values.iter().any(|value| statuses::names_conflict(value))
}
