//! Finds the columns that report the failures and conflicts of calls under other names than `status` and `error`.
//!
//! A name such as `result` is not enough, because that column often holds replies or grades. Its values decide.

use std::collections::BTreeSet;

use super::guesses::Guesses;
use super::map::{Map, MappedColumn, StepField, TimeNotation};
use super::statuses;
use crate::table::name_words::{has_any, is_listed, words};
use crate::table::{self, CellValue, ImportContext, SourceFile};
use crate::trace::import::mapping::parts::Mapping;

/// A column with more distinct values than this does not hold statuses.
pub(super) const MOST_STATUSES: usize = 8;
const ERROR_WORDS: &str =
    "error errors err errored exception exc fail failed failure timeout timed conflict conflicted";
const SUCCESS_WORDS: &str = "success succeeded successful ok";
const STATUS_WORDS: &str = "outcome result state status reason";
/// Words that leave no doubt that a column is about the call itself, unlike `parse` in `parse_error`.
const NEUTRAL_WORDS: &str = "is has had was call api llm request merge message msg type class kind text detail out";
/// Words of columns that count failures, or describe earlier attempts.
const OTHER_SUBJECTS: &str = "count n num rate max retry retries previous prev prior last expected ms s sec seconds";

/// Returns the field that a column's name suggests: the error, the success or the status.
pub(super) fn field_of(name: &str) -> Option<StepField> {
    let words = words(name);
    if has_any(&words, OTHER_SUBJECTS) || has_any(&words, "token tokens") {
        None
    } else if has_any(&words, ERROR_WORDS) {
        Some(StepField::Error)
    } else if is_listed(words.last()?, SUCCESS_WORDS) {
        Some(StepField::Success)
    } else {
        is_listed(words.last()?, STATUS_WORDS).then_some(StepField::Status)
    }
}

/// Maps the columns that clearly hold one of those fields, unless it has a column. `unused` asks about the others.
pub(super) fn map_columns(
    file: &SourceFile,
    names: &[String],
    mapping: &Mapping,
    map: &mut Map,
    guesses: &mut Guesses,
) {
    let is_unused = |name: &&String| map.values().all(|column| column.name != **name);
    let candidates: Vec<String> =
        names.iter().filter(is_unused).filter(|name| field_of(name).is_some()).cloned().collect();
    if candidates.is_empty() {
        return;
    }

    // A fault in a column that turns out to be unused must not reject the log.
    let table = table::read(file, &candidates, &mut ImportContext::default());
    for (index, name) in candidates.into_iter().enumerate() {
        let Some(field) = clear_field(&name, table.column(index)) else { continue };
        if !map.contains_key(&field) && !mapping.states(field.name()) {
            guesses.exclude(&name);
            guesses.forget(field);
            map.insert(field, MappedColumn { name, unit: TimeNotation::Unknown, is_explicit: false });
        }
    }
}

fn clear_field(name: &str, cells: &[CellValue]) -> Option<StepField> {
    let words = words(name);
    let lists = [ERROR_WORDS, SUCCESS_WORDS, STATUS_WORDS, NEUTRAL_WORDS];
    let is_about_call = words.iter().all(|word| lists.iter().any(|list| is_listed(word, list)));
    let is_clear = match field_of(name)? {
        _ if cells.iter().any(|cell| flags_conflict(name, cell)) => return is_about_call.then_some(StepField::Status),
        StepField::Status => {
            // A result may be the grade of an answer, which fails without a fault of the call.
            let reports_failures = is_about_call && has_any(&words, "outcome status");
            let statuses = statuses_in(cells.iter())?;
            statuses
                .iter()
                .any(|status| statuses::names_conflict(status) || reports_failures && statuses::names_failure(status))
        }
        _ => is_about_call && !statuses::names_conflict(name) && cells.iter().all(is_flag_or_text),
    };
    if is_clear { field_of(name) } else { None }
}

/// Returns false for a number that is neither a flag nor an HTTP error, and so counts or measures something.
pub(super) fn is_flag_or_text(cell: &CellValue) -> bool {
    cell.number().is_none_or(|number| [0.0, 1.0].contains(&number) || statuses::error_in(cell).is_some())
}

/// Returns true for a true value in a column such as `had_conflict`.
pub(super) fn flags_conflict(column: &str, cell: &CellValue) -> bool {
    let is_set = match cell {
        CellValue::Int(number) => *number == 1,
        CellValue::Text(text) => ["true", "yes", "1"].iter().any(|word| text.eq_ignore_ascii_case(word)),
        _ => false,
    };
    is_set && statuses::names_conflict(column)
}

/// Returns the values of a column if they are few and one names a success, which tells statuses from other labels.
pub(super) fn statuses_in<'a>(cells: impl Iterator<Item = &'a CellValue>) -> Option<BTreeSet<String>> {
    let mut values = BTreeSet::new();
    for value in cells.filter_map(CellValue::text) {
        values.insert(value.to_lowercase());
        if values.len() > MOST_STATUSES {
            return None;
        }
    }
    values.iter().any(|value| statuses::names_success(value)).then_some(values)
}
