//! Tells failures and conflicts from successes in a column of statuses.

use std::collections::BTreeMap;

use super::questions::Question;
use crate::problem::{first_few, plural};
use crate::table::name_words::words;
use crate::table::{CellValue, DataTable, ImportContext};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::naming;

/// A status that contains one of these is a failure.
const FAILURES: [&str; 8] = ["error", "fail", "timeout", "timed", "exception", "throttl", "ratelimit", "429"];
/// A status that begins with one of these words is a success, whatever follows.
const SUCCESSES: [&str; 4] = ["no", "noerror", "ok", "success"];
/// Further statuses that are successes, without separators. The last ones are the reasons why a model stops.
const OTHER_SUCCESSES: &str = "done complete completed finished pass passed merged accepted committed clean true unset \
    cached cachehit stop endturn stopsequence eos functioncall toolcalls tooluse length maxtokens";
/// Stands for a status that is a whole message.
const OTHER_TEXT: &str = "other text";
/// The pattern in a mapping that covers every unknown status.
pub(super) const OTHERS: &str = "(other)";
const CONFLICT: &[u8] = b"conflict";
/// The most statuses that a question lists.
const MAX_LISTED: usize = 5;

/// Returns the error type in a status: an HTTP status from 400 to 599, or a word for a failure, such as `timeout`.
pub(super) fn error_in(cell: &CellValue) -> Option<String> {
    let Some(status) = as_words(cell) else {
        return cell.number().filter(|number| (400.0..600.0).contains(number)).map(|number| number.to_string());
    };

    names_failure(status).then(|| naming::error_type(status))
}

/// Returns true for a status such as `merge_conflict`, but not for `no conflict`.
pub(super) fn is_conflict(cell: &CellValue) -> bool {
    matches!(cell, CellValue::Text(status) if names_conflict(status))
}

pub(super) fn names_conflict(status: &str) -> bool {
    if !status.as_bytes().windows(CONFLICT.len()).any(|part| part.eq_ignore_ascii_case(CONFLICT)) {
        return false;
    }
    words(status).first().is_some_and(|first| !SUCCESSES.contains(&first.as_str()) && !first.starts_with("noconflict"))
}

/// Returns the text of a cell, unless it is a number.
fn as_words(cell: &CellValue) -> Option<&str> {
    match cell {
        CellValue::Text(text) if text.parse::<f64>().is_err() => Some(text),
        _ => None,
    }
}

pub(super) fn names_failure(status: &str) -> bool {
    let words = words(status);
    if words.first().is_some_and(|first| SUCCESSES.contains(&first.as_str())) {
        return false;
    }

    // A match may run on into the next word, as in `rate_limited`, but only from the start of a word. Otherwise
    // `runtime_done` would contain `timed`.
    (0..words.len()).any(|index| {
        let rest = words[index..].concat();
        FAILURES.iter().any(|failure| words[index].contains(failure) || rest.starts_with(failure))
    })
}

/// Replaces the statuses that the mapping classifies with their meaning. Returns false after a reported error.
pub(super) fn classify(
    file: &str,
    table: &mut DataTable,
    column: Option<usize>,
    mapping: &Mapping,
    context: &mut ImportContext,
) -> bool {
    let Some(first) = mapping.statuses.first() else { return true };
    let Some(column) = column else {
        context.bad(file, 0, &first.written(), "no column is read as the status", "status=NAME beside it");
        return false;
    };

    // This is not an error, because the next run of a program may have no failures.
    for part in mapping.statuses.iter().filter(|part| !part.covers(OTHERS)) {
        if !table.column(column).iter().filter_map(CellValue::text).any(|status| part.covers(&status)) {
            context.remark("mapping-unused", format!("{file}: {} matches no row", part.written()));
        }
    }
    let find_part = |status: &str| mapping.statuses.iter().find(|part| part.covers(status));
    table.replace(column, |cell| {
        let part = cell.text().and_then(|status| find_part(&status));
        let part = if part.is_none() && is_unknown(cell) { find_part(OTHERS) } else { part };
        part.map_or_else(|| cell.clone(), |part| CellValue::from_text(&part.meaning))
    });
    true
}

pub(super) fn is_unknown(cell: &CellValue) -> bool {
    let is_known = cell.is_word_for_nothing() || error_in(cell).is_some() || is_conflict(cell);
    !is_known && cell.text().is_some_and(|status| !names_success(&status))
}

/// Asks about the unknown `statuses` among those of the calls that would count as successes.
pub(super) fn question<'a>(column: &str, statuses: impl Iterator<Item = &'a CellValue>) -> Option<Question> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for status in statuses.filter_map(CellValue::text) {
        *counts.entry(if names_success(&status) { "ok".to_owned() } else { label(&status) }).or_default() += 1;
    }
    let value_count = counts.len();
    let mut unknown: Vec<(String, usize)> = counts.into_iter().filter(|(status, _)| !names_success(status)).collect();
    unknown.sort_by_key(|(_, count)| *count);

    // A single 0 or 1 is an exit code or a flag that never changes.
    let (commonest, _) = unknown.last()?;
    if value_count == 1 && commonest.parse::<f64>().is_ok() {
        return None;
    }
    let listed = unknown.iter().map(|(status, count)| format!("{status} ({})", plural(*count, "row")));
    let cause = format!("has unknown values: {}", first_few(listed, MAX_LISTED).join(", "));

    let names: Vec<&str> = unknown.iter().map(|(status, _)| status.as_str()).collect();
    let can_be_named = names.len() <= MAX_LISTED && !names.contains(&OTHER_TEXT);
    let all = if can_be_named { names.join("|") } else { OTHERS.to_owned() };
    let mut question = Question::new(column, cause);
    if names.len() == value_count && value_count > 1 && commonest != OTHER_TEXT {
        let parts = format!("status:ok={commonest},status:failed={OTHERS}");
        question = question.with_reading("only the commonest is a success", parts);
    }
    question = question.with_reading("they are failures", format!("status:failed={all}"));
    Some(question.with_reading("they are successes", format!("status:ok={all}")))
}

/// Returns true for an HTTP status below 400, or a usual word for a success.
pub(super) fn names_success(status: &str) -> bool {
    let code = status.split(' ').next().and_then(|first| first.parse::<f64>().ok());
    let joined = words(status).concat();
    code.is_some_and(|code| (100.0..400.0).contains(&code))
        || ["ok", "succe", "noerror", "noconflict"].iter().any(|start| joined.starts_with(start))
        || OTHER_SUCCESSES.split(' ').any(|word| word == joined)
}

/// Returns a status in lower case. A whole message may hold private text, and is not shown.
fn label(status: &str) -> String {
    let joined = status.trim().to_lowercase().replacen(' ', "_", 2);
    let can_be_shown = naming::error_type(&joined) == joined;
    if can_be_shown { status.trim().to_lowercase() } else { OTHER_TEXT.to_owned() }
}
