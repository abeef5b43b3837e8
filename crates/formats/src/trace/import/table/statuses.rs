//! Tells failures and conflicts from successes in a column of statuses.

use std::collections::BTreeMap;

use crate::problem::{Note, first_few, plural};
use crate::table::name_words::words;
use crate::table::{CellValue, DataTable, ImportContext};
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::naming;

/// A status that contains one of these is a failure.
const FAILURES: [&str; 8] = ["error", "fail", "timeout", "timed", "exception", "throttl", "ratelimit", "429"];
/// A status that begins with one of these words is a success, whatever follows.
const SUCCESSES: [&str; 4] = ["no", "noerror", "ok", "success"];
/// Further statuses that need no warning, without separators. The last ones are the reasons why a model stops.
const OTHER_SUCCESSES: &str = "done complete completed finished pass passed merged accepted committed clean true unset \
    cached cachehit stop endturn stopsequence toolcalls tooluse length maxtokens";
/// Stands for a status that is a whole message.
const OTHER_TEXT: &str = "other text";
const CONFLICT: &[u8] = b"conflict";
/// The most statuses that a note lists.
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

fn names_failure(status: &str) -> bool {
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
    for part in &mapping.statuses {
        if !table.column(column).iter().filter_map(CellValue::text).any(|status| part.covers(&status)) {
            context.remark("mapping-unused", format!("{file}: {} matches no row", part.written()));
        }
    }
    table.replace(column, |cell| {
        let part = cell.text().and_then(|status| mapping.statuses.iter().find(|part| part.covers(&status)));
        part.map_or_else(|| cell.clone(), |part| CellValue::from_text(&part.meaning))
    });
    true
}

/// Warns of unknown words among the `statuses` of the calls that count as successes. If all have the same word, that
/// is the program's word for a success.
pub(super) fn warning_on_unknown<'a>(
    file: &str,
    column: &str,
    statuses: impl Iterator<Item = &'a CellValue>,
) -> Option<Note> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for status in statuses.filter_map(CellValue::text) {
        *counts.entry(label(&status)).or_default() += 1;
    }
    if counts.len() < 2 {
        return None;
    }

    let mut unknown: Vec<(String, usize)> = counts.into_iter().filter(|(status, _)| !names_success(status)).collect();
    unknown.sort_by_key(|(_, count)| *count);
    let (rarest, _) = unknown.first()?;
    let example = if rarest == OTHER_TEXT { "VALUE".to_owned() } else { rarest.clone() };
    let quote = if example.contains(' ') { "'" } else { "" };
    let listed =
        first_few(unknown.iter().map(|(status, count)| format!("{status} ({})", plural(*count, "row"))), MAX_LISTED);
    let text = format!(
        "{file}: unknown values of {column} count as successes: {}; say what they mean with --columns \
         {quote}status:failed={example}{quote}, or with status:conflict or status:ok",
        listed.join(", ")
    );
    Some(Note::warning("several-successes", text).with_key("--columns"))
}

/// Returns true for an HTTP status below 400, or a usual word for a success.
fn names_success(status: &str) -> bool {
    let code = status.split(' ').next().and_then(|first| first.parse::<f64>().ok());
    let joined = words(status).concat();
    code.is_some_and(|code| (100.0..400.0).contains(&code))
        || ["ok", "succe", "noerror", "noconflict"].iter().any(|start| joined.starts_with(start))
        || OTHER_SUCCESSES.split(' ').any(|word| word == joined)
}

/// Returns a status in lower case. A whole message may hold private text, and is not shown.
fn label(status: &str) -> String {
    let joined = status.trim().to_lowercase().replacen(' ', "_", 2);
    if naming::error_type(&joined) == joined { status.trim().to_lowercase() } else { OTHER_TEXT.to_owned() }
}
