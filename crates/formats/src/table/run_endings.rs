//! Finds out which runs failed, in a table with one run per row.

use crate::table::cells::CellValue;
use crate::table::column_name::Measure;
use crate::table::survey::{Survey, SurveyedColumn, plain};

/// Names of a column that says in words how a run ended.
const STATUSES: [&str; 6] = ["conclusion", "ending", "outcome", "result", "run status", "status"];
/// Names of a column that is true if a run succeeded.
const SUCCESS_FLAGS: [&str; 7] = ["completed", "finished", "ok", "passed", "succeeded", "success", "successful"];
/// Names of a column that is true if a run failed.
const FAILURE_FLAGS: [&str; 5] = ["aborted", "crashed", "failed", "killed", "timed out"];
/// Names of a column that is 0 if a run succeeded.
pub const EXIT_CODES: [&str; 5] = ["exit code", "exit status", "exitcode", "return code", "returncode"];

const SUCCESS_WORDS: [&str; 11] = [
    "complete",
    "completed",
    "done",
    "finished",
    "ok",
    "pass",
    "passed",
    "submitted",
    "succeeded",
    "success",
    "successful",
];
/// Parts of the words for a failure, such as `timed out` or `RateLimitError`, in lower case and without separators.
const FAILURE_STEMS: [&str; 16] = [
    "abort",
    "cancel",
    "crash",
    "dnf",
    "error",
    "exceeded",
    "fail",
    "incomplete",
    "killed",
    "limit",
    "oom",
    "stall",
    "timedout",
    "timeout",
    "unfinished",
    "unsuccessful",
];

/// Stems of failures that end a whole run. `fail` and `error` may also describe one of its results, such as its tests.
const INTERRUPTIONS: [&str; 6] = ["abort", "cancel", "crash", "killed", "timedout", "timeout"];

/// Returns for each row whether its run failed, or `None` if no column reports the failure of a single run.
pub(super) fn failed_runs(survey: &Survey) -> Option<Vec<bool>> {
    let mut by_column = (0..survey.columns.len()).filter_map(|column| failures_in(survey, column));
    let mut failed = by_column.next()?;
    for failed_in_column in by_column {
        for (has_failed, fails_here) in failed.iter_mut().zip(failed_in_column) {
            *has_failed |= fails_here;
        }
    }
    Some(failed)
}

/// Like [`failed_runs`], for one column. Every filled cell must be a flag or a word for success or failure.
pub(super) fn failures_in(survey: &Survey, column: usize) -> Option<Vec<bool>> {
    let surveyed = &survey.columns[column];
    let title = plain(&surveyed.title);
    let name = title.strip_prefix("is ").unwrap_or(&title);

    if EXIT_CODES.contains(&name) && surveyed.is_numeric {
        let failures: Vec<bool> = surveyed.numbers.iter().map(|code| code.is_some_and(|code| code != 0.0)).collect();
        return failures.contains(&true).then_some(failures);
    }

    // A 1 under `failed` may be one request out of many.
    let may_count_requests = || surveyed.is_numeric && survey.columns.iter().any(summarises_requests);
    let notation = if FAILURE_FLAGS.contains(&name) && !may_count_requests() {
        Notation::FailureFlag
    } else if SUCCESS_FLAGS.contains(&name) {
        Notation::SuccessFlag
    } else {
        Notation::Words
    };

    let cells = survey.table.column(column);
    if notation == Notation::Words && !STATUSES.contains(&name) {
        // The name says nothing, so the cells must show that they describe how runs ended.
        let holds_endings = !surveyed.is_numeric && are_endings(cells.iter().filter_map(CellValue::text));
        if !holds_endings {
            return None;
        }
    }

    let failures: Vec<bool> = cells.iter().map(|cell| reports_failure(cell, notation)).collect::<Option<_>>()?;
    failures.contains(&true).then_some(failures)
}

/// How a column says that a run failed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Notation {
    /// By 1 or `true`, as under `crashed`.
    FailureFlag,
    /// By 0 or `false`, as under `success`.
    SuccessFlag,
    /// By a word such as `timeout`. Columns of flags may have such words too.
    Words,
}

/// Returns whether a cell reports a failure, or `None` if its text is not understood. An empty cell reports none.
fn reports_failure(cell: &CellValue, notation: Notation) -> Option<bool> {
    let Some(text) = cell.text() else { return Some(false) };
    let flag = match cell.number() {
        Some(0.0) => Some(false),
        Some(1.0) => Some(true),
        _ => truth(&text),
    };
    match (notation, flag) {
        (Notation::FailureFlag, Some(is_set)) => Some(is_set),
        (Notation::SuccessFlag, Some(is_set)) => Some(!is_set),
        _ => success_in_words(&text).map(|is_success| !is_success),
    }
}

/// Returns true for a column that shows that a row sums up many requests.
fn summarises_requests(column: &SurveyedColumn) -> bool {
    if matches!(column.name.measure(), Some(Measure::Rate | Measure::Latency)) {
        return true;
    }
    let counts_requests = column.name.is_requests() || column.name.is_successes();
    counts_requests && column.numbers.iter().flatten().any(|count| *count > 1.0)
}

/// Reads `true`, `no` and the like.
pub fn truth(text: &str) -> Option<bool> {
    match text.to_lowercase().as_str() {
        "true" | "yes" | "y" => Some(true),
        "false" | "no" | "n" => Some(false),
        _ => None,
    }
}

/// Returns `Some(true)` for a word such as `ok`, `Some(false)` for a word such as `timed out`, and `None` for any other
/// text.
pub fn success_in_words(text: &str) -> Option<bool> {
    let letters = letters_of(text);

    if SUCCESS_WORDS.contains(&letters.as_str()) {
        Some(true)
    } else {
        FAILURE_STEMS.iter().any(|stem| letters.contains(stem)).then_some(false)
    }
}

/// Returns true if the cells of a column describe how runs ended, whatever its name: some succeeded, and some were
/// interrupted.
pub fn are_endings(texts: impl Iterator<Item = String>) -> bool {
    let mut has_success = false;
    let mut has_interruption = false;
    for text in texts {
        let Some(is_success) = success_in_words(&text) else { return false };
        let letters = letters_of(&text);
        has_success |= is_success;
        has_interruption |= INTERRUPTIONS.iter().any(|stem| letters.contains(stem));
    }
    has_success && has_interruption
}

fn letters_of(text: &str) -> String {
    text.chars().filter(char::is_ascii_alphabetic).map(|letter| letter.to_ascii_lowercase()).collect()
}
