//! Asks about the unused columns that are named like failures or tokens, if they would change the answer.

use super::cells::{MappedTable, error_in_cell, is_false};
use super::map::StepField;
use super::questions::Question;
use super::{outcomes, statuses};
use crate::table::CellValue;
use crate::table::name_words::{has_any, words};
use crate::trace::import::spans::key_words::{counts_cached_tokens, counts_tokens};

/// These mark a count that the used ones include, or that was never billed.
const INCLUDED_WORDS: &str = "total details miss uncached non est estimate estimated expected requested target";

/// `calls` are the rows of the model calls.
pub(super) fn check(source: &MappedTable<'_>, unused: &[String], calls: &[usize]) {
    let mut names = unused.to_vec();
    // A column such as `cached` may hold a count instead of a flag.
    names.extend(source.map.get(&StepField::CacheHit).filter(|hit| !hit.is_explicit).map(|hit| hit.name.clone()));
    names.retain(|name| outcomes::field_of(name).is_some() || counts_tokens(name) || counts_cached_tokens(name));
    let columns = source.read_columns(&names);

    let successes: Vec<usize> = calls.iter().copied().filter(|&row| source.is_success(row)).collect();
    let mut about_failures = None;
    let mut about_tokens = None;
    for (name, cells) in names.iter().zip(&columns) {
        if let Some(field) = outcomes::field_of(name) {
            let cells: Vec<&CellValue> = successes.iter().map(|&row| &cells[row]).collect();
            about_failures = about_failures.or_else(|| unread_failures(source, name, field, &cells));
        } else {
            about_tokens = about_tokens.or_else(|| unread_tokens(source, name, cells, calls));
        }
    }
    source.questions.borrow_mut().extend(about_failures.into_iter().chain(about_tokens));
}

/// `cells` are those of the calls that count as successes.
fn unread_failures(source: &MappedTable<'_>, name: &str, field: StepField, cells: &[&CellValue]) -> Option<Question> {
    let marks_failure = |cell: &CellValue| match field {
        StepField::Error => outcomes::is_flag_or_text(cell) && error_in_cell(cell).is_some(),
        StepField::Success => is_false(cell),
        _ => cell.text().is_some_and(|status| !statuses::names_success(&status)),
    };
    // A column that marks every call holds a setting, or something else than outcomes.
    let marked = cells.iter().filter(|cell| marks_failure(cell)).count();
    let has_statuses = field != StepField::Status || outcomes::statuses_in(cells.iter().copied()).is_some();
    if marked == 0 || marked == cells.len() || !has_statuses || source.mapping.states(field.name()) {
        return None;
    }

    let present = source.column(field);
    // The first column with a value counts. A failed call has no reason why its reply ended, and keeps its status.
    let columns = match field {
        StepField::Error if source.has(field) => format!("{present}|{name}"),
        StepField::Status if source.has(field) => format!("{name}|{present}"),
        _ => name.to_owned(),
    };
    let mut as_failures = format!("{}={columns}", field.name());
    if field == StepField::Status && cells.iter().any(|cell| statuses::is_unknown(cell)) {
        as_failures = format!("{as_failures},status:failed={}", statuses::OTHERS);
    }
    let question = Question::new(name, format!("may mark {marked} of the {} successful calls as failed", cells.len()))
        .with_reading("those calls failed", as_failures)
        .with_reading("they did not", source.part(field, field));
    Some(question)
}

fn unread_tokens(source: &MappedTable<'_>, name: &str, cells: &[CellValue], calls: &[usize]) -> Option<Question> {
    const INPUT: StepField = StepField::InputTokens;
    const OUTPUT: StepField = StepField::OutputTokens;
    let count = |row: usize, fields: &[StepField]| -> f64 {
        fields.iter().filter_map(|field| source.cell(row, *field).number()).sum()
    };
    // Zeros add nothing, and ones are flags.
    let counts = calls.iter().filter_map(|&row| Some((row, cells[row].number().filter(|count| *count > 1.0)?)));
    let repeats = |fields: &[StepField]| counts.clone().all(|(row, tokens)| (tokens - count(row, fields)).abs() < 0.5);
    let is_copy = source.columns.keys().any(|field| repeats(&[*field])) || repeats(&[INPUT, OUTPUT]);
    if is_copy || has_any(&words(name), INCLUDED_WORDS) {
        return None;
    }

    if counts_cached_tokens(name) {
        let fields = [StepField::CachedTokens, StepField::CacheWriteTokens];
        if fields.iter().any(|field| source.mapping.states(field.name())) {
            return None;
        }
        let [read, write] = fields.map(|field| added(source, field, name));
        let question = Question::new(name, "seems to count cached tokens, which have prices of their own")
            .with_reading("they were read from the cache", read)
            .with_reading("they were written to it", write)
            .with_reading("they are counted already, or no tokens", source.part(fields[0], fields[0]));
        return Some(question);
    }

    let is_complete = counts.clone().all(|(row, _)| {
        let parts = [count(row, &[INPUT]), count(row, &[OUTPUT])];
        (count(row, &[StepField::TotalTokens]) - parts[0] - parts[1]).abs() < 0.5 && !parts.contains(&0.0)
    });
    if is_complete || source.mapping.states(INPUT.name()) || source.mapping.states(OUTPUT.name()) {
        return None;
    }
    let question = Question::new(name, "seems to count tokens, but does not say which")
        .with_reading("they add to the input", added(source, INPUT, name))
        .with_reading("they add to the output", added(source, OUTPUT, name))
        .with_reading("they are counted already, or not billed", source.part(INPUT, INPUT));
    Some(question)
}

/// Returns the part of a mapping that adds the column `name` to a count.
fn added(source: &MappedTable<'_>, field: StepField, name: &str) -> String {
    let plus = if source.has(field) { "+" } else { "" };
    format!("{}{plus}{name}", source.part(field, field))
}
