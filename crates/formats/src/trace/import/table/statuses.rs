//! Tells failures and conflicts from successes in a column of statuses.

use std::cmp::Reverse;

use crate::engine::{OrderBy, SortedMap};
use crate::problem::{Note, first_few};
use crate::table::CellValue;
use crate::table::name_words::words;
use crate::trace::import::naming;
use crate::trace::rules::ReadingRules;

/// A status that contains one of these is a failure.
const FAILURES: [&str; 8] = ["error", "fail", "timeout", "timed", "exception", "throttl", "ratelimit", "429"];
/// A status that begins with one of these words is a success, whatever follows.
const SUCCESSES: [&str; 4] = ["no", "noerror", "ok", "success"];
/// For older baselines, a status is a failure only if it starts with one of these.
const FORMER_FAILURES: [&str; 4] = ["error", "fail", "timeout", "timed"];
const CONFLICT: &[u8] = b"conflict";
/// The most statuses that a note lists.
const MAX_LISTED: usize = 5;

/// Returns the error type in a status: an HTTP status from 400 to 599, or a word for a failure, such as `timeout`.
pub(super) fn error_in(cell: &CellValue, rules: ReadingRules) -> Option<String> {
    let Some(status) = as_words(cell) else {
        return cell.number().filter(|number| (400.0..600.0).contains(number)).map(|number| number.to_string());
    };

    let has_failed = if rules.is_since_model_12() {
        names_failure(status)
    } else {
        let status = status.to_lowercase();
        FORMER_FAILURES.iter().any(|failure| status.starts_with(failure))
    };
    has_failed.then(|| naming::error_type(status))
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

/// Returns a note if the statuses of the successful calls have several words, since one of them may mean a failure.
pub(super) fn note_on_successes<'a>(
    file: &str,
    column: &str,
    statuses: impl Iterator<Item = &'a CellValue>,
) -> Option<Note> {
    let mut counts: SortedMap<String, usize> = SortedMap::new();
    for status in statuses.filter_map(as_words) {
        *counts.entry(label(status)).or_default() += 1;
    }
    if counts.len() < 2 {
        return None;
    }

    let mut counts: Vec<(String, usize)> = counts.into_iter().collect();
    counts.order_by_key(|(_, count)| Reverse(*count));
    let listed = first_few(counts.iter().map(|(status, count)| format!("{status} ({count})")), MAX_LISTED);
    let text = format!(
        "{file}: these values of {column} all count as successes: {}; if one is a failure, mark its rows in a column \
         and use --columns error=NAME",
        listed.join(", ")
    );
    Some(Note::new("several-successes", text).with_key("--columns"))
}

/// Returns a status in lower case. A whole message may hold private text, and is not shown.
fn label(status: &str) -> String {
    let joined = status.trim().to_lowercase().replacen(' ', "_", 2);
    if naming::error_type(&joined) == joined { status.trim().to_lowercase() } else { "other text".to_owned() }
}
