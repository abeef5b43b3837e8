//! Works out from a table of measurements how its runs ended. A run that failed or timed out counts as a failure, and
//! has no time.
//!
//! Tables record this in many ways, such as a flag `failed`, a `status` in words, an exit code, or a rate of success.
//! The table reader gives a column the hint `Outcome` if it seems to say whether a run succeeded, or how many did.

use crate::experiment::measured::metrics::{self, COMPLETION};
use crate::problem::{one_line, plural};
use crate::table::result_table::{ColumnHint, ResultColumn};
pub(super) use crate::table::run_endings::truth;
use crate::table::run_endings::{EXIT_CODES, are_endings, success_in_words};

/// Larger numbers of runs in one row are capped at this value.
const MAX_RUNS: f64 = 1e15;
/// Words that a column's name may contain without changing its meaning, as in `is_failed` or `run_status`.
const FILLER_WORDS: [&str; 10] = ["is", "was", "has", "did", "hit", "n", "num", "run", "runs", "final"];
const RATE_WORDS: [&str; 6] = ["rate", "ratio", "share", "pct", "percent", "percentage"];

/// Names of columns that mark failed runs.
const FAILURE_NAMES: [&str; 14] = [
    "aborted",
    "canceled",
    "cancelled",
    "crashed",
    "dnf",
    "errored",
    "fail",
    "failed",
    "failure",
    "killed",
    "stalled",
    "timed_out",
    "timedout",
    "timeout",
];
/// These columns count failed runs only if the table also gives the number of runs. Otherwise they count events in a
/// run.
const COUNTS_OF_FAILED: [&str; 3] = ["crashes", "failures", "timeouts"];
const ERROR_NAMES: [&str; 4] = ["error", "error_message", "error_type", "exception"];
const STATUS_NAMES: [&str; 9] =
    ["conclusion", "end_reason", "ending", "exit_reason", "exit_status", "outcome", "result", "state", "status"];

/// Words for a flag that grades the result of a run. A run with a wrong result has still finished, and has a time.
const GRADE_WORDS: [&str; 4] = ["accepted", "correct", "resolved", "solved"];

/// The unit of the numbers in a column.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unit {
    /// Shares from 0 to 1.
    Share,
    /// Percentages that are not marked as such.
    Percent,
    /// Numbers of runs.
    Runs,
}

impl Unit {
    /// Guesses the unit from a column's name and values. `has_runs` says whether the table gives numbers of runs.
    fn new(column: &ResultColumn, has_runs: bool) -> Unit {
        let is_rate = is_named_as_rate(column);
        // The table has already turned marked percentages into shares.
        let has_percent_sign =
            column.title.contains('%') || column.texts.iter().flatten().any(|text| text.contains('%'));
        let numbers = || column.numbers.iter().flatten();
        let is_named_as_count = has_runs && !is_rate && is_named_as_failures(column);
        let holds_whole_numbers = column.is_numeric && !has_percent_sign && numbers().all(|value| value.fract() == 0.0);

        if is_named_as_count && holds_whole_numbers {
            Unit::Runs
        } else if has_percent_sign || numbers().all(|value| *value <= 1.0) {
            Unit::Share
        } else if is_rate {
            Unit::Percent
        } else {
            Unit::Runs
        }
    }
}

/// What a column records about the endings of runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ColumnMeaning {
    Successes(Unit),
    Failures(Unit),
    /// A message or a code means a failure, unless it is 0, `none` or a word for false.
    Error,
}

/// The columns of a table that record how its runs ended.
#[derive(Default)]
pub(super) struct Endings<'a> {
    columns: Vec<(&'a ResultColumn, ColumnMeaning)>,
    /// The column of times or rates, if some of its cells mark a failure.
    measure: Option<&'a ResultColumn>,
    /// The number of runs behind each row.
    runs: Option<&'a ResultColumn>,
}

impl<'a> Endings<'a> {
    /// Moves the columns that record endings out of `unknown`.
    pub(super) fn take(unknown: &mut Vec<&'a ResultColumn>, runs: Option<&'a ResultColumn>) -> Endings<'a> {
        let has_share = unknown.iter().any(|column| metrics::named(&column.name) == Some(COMPLETION));
        let mut columns = Vec::new();
        let mut other_columns = Vec::new();
        for &column in unknown.iter() {
            let Some(meaning) = column_meaning(column, runs.is_some()) else {
                other_columns.push(column);
                continue;
            };
            // A count of finished runs adds nothing if another column has their share.
            let counts_finished_runs =
                meaning == ColumnMeaning::Successes(Unit::Runs) && column.hint == ColumnHint::Outcome;
            let is_redundant = has_share && counts_finished_runs;
            if !is_redundant {
                columns.push((column, meaning));
            }
        }

        *unknown = other_columns;
        Endings { columns, measure: None, runs }
    }

    /// Also reads the marks of failures in the column of times or rates.
    pub(super) fn watch_measure(&mut self, column: &'a ResultColumn) {
        if (0..column.texts.len()).any(|row| marks_failure(column, row)) {
            self.measure = Some(column);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.columns.is_empty() && self.measure.is_none()
    }

    /// Returns the number of runs behind a row.
    pub(super) fn runs(&self, row: usize) -> f64 {
        self.runs.and_then(|column| column.numbers[row]).map_or(1.0, |runs| runs.clamp(0.0, MAX_RUNS))
    }

    /// Returns the share of a row's runs that finished, if the table records it.
    pub(super) fn completion(&self, row: usize) -> Option<f64> {
        // Of several columns of successes, the lowest share counts. The shares of several kinds of failure add up.
        let mut successes: Option<f64> = None;
        let mut failures: Option<f64> = None;
        for &(column, meaning) in &self.columns {
            let Some(share) = self.share(column, meaning, row) else { continue };
            if matches!(meaning, ColumnMeaning::Successes(_)) {
                successes = Some(successes.map_or(share, |other| other.min(share)));
            } else {
                failures = Some(failures.unwrap_or(0.0) + share);
            }
        }
        if let Some(column) = self.measure {
            failures = Some(failures.unwrap_or(0.0) + f64::from(marks_failure(column, row)));
        }

        let not_failed = failures.map(|share| (1.0 - share).max(0.0));
        match (successes, not_failed) {
            (Some(succeeded), Some(not_failed)) => Some(succeeded.min(not_failed)),
            _ => successes.or(not_failed),
        }
    }

    /// Returns the column and the row of each cell that is not a valid ending.
    pub(super) fn invalid_cells(&self) -> Vec<(&'a ResultColumn, usize)> {
        let mut cells = Vec::new();
        for &(column, meaning) in &self.columns {
            for row in (0..column.texts.len()).filter(|&row| column.texts[row].is_some()) {
                if !self.share(column, meaning, row).is_some_and(|share| (0.0..=1.0).contains(&share)) {
                    cells.push((column, row));
                }
            }
        }
        cells
    }

    /// Returns the columns that are read as percentages although nothing marks them as such.
    pub(super) fn unmarked_percentages(&self) -> impl Iterator<Item = &'a ResultColumn> {
        self.columns
            .iter()
            .filter(|(_, meaning)| {
                matches!(meaning, ColumnMeaning::Successes(Unit::Percent) | ColumnMeaning::Failures(Unit::Percent))
            })
            .map(|(column, _)| *column)
    }

    /// Returns the share of a row's runs that a column counts: its successes, or its failures.
    fn share(&self, column: &ResultColumn, meaning: ColumnMeaning, row: usize) -> Option<f64> {
        // An empty cell says nothing about successes, but means that no failure was recorded.
        let Some(text) = column.texts[row].as_deref() else {
            return if matches!(meaning, ColumnMeaning::Successes(_)) { None } else { Some(0.0) };
        };
        let (unit, counts_successes) = match meaning {
            ColumnMeaning::Successes(unit) => (unit, true),
            ColumnMeaning::Failures(unit) => (unit, false),
            ColumnMeaning::Error => return Some(if reports_error(text) { 1.0 } else { 0.0 }),
        };

        if let Some(is_true) = truth(text) {
            return Some(f64::from(is_true));
        }
        if let Some(has_succeeded) = success_in_words(text) {
            return Some(f64::from(has_succeeded == counts_successes));
        }
        let number = column.numbers[row]?;
        // The table reader turns a text such as `2/10` into a share of successes, even in a column of failures. Such a
        // share is turned back into a share of failures.
        let is_inverted = !counts_successes && column.hint == ColumnHint::Outcome && !column.is_numeric;
        if is_inverted {
            return Some(1.0 - number);
        }
        Some(match unit {
            Unit::Share => number,
            Unit::Percent => number / 100.0,
            Unit::Runs => number / self.runs(row).max(1.0),
        })
    }
}

/// Returns true for a word such as `timeout` in place of a measurement, and for a rate or a speedup of 0.
fn marks_failure(column: &ResultColumn, row: usize) -> bool {
    let is_speed = matches!(column.hint, ColumnHint::Throughput | ColumnHint::Speedup);
    let has_word_for_failure = column.texts[row].as_deref().and_then(success_in_words) == Some(false);
    has_word_for_failure || (is_speed && column.numbers[row] == Some(0.0))
}

/// Returns true if a cell in a column of errors or exit codes reports an error.
fn reports_error(text: &str) -> bool {
    let means_no_error = text == "none" || text.parse() == Ok(0.0) || truth(text) == Some(false);
    !means_no_error
}

/// Returns what a column says about the endings of runs, if anything.
fn column_meaning(column: &ResultColumn, has_runs: bool) -> Option<ColumnMeaning> {
    if column.texts.iter().all(Option::is_none) {
        return None;
    }

    let unit = Unit::new(column, has_runs);
    if is_named_as_failures(column) {
        holds_failures(column, has_runs).then_some(ColumnMeaning::Failures(unit))
    } else if holds_errors(column) {
        Some(ColumnMeaning::Error)
    } else {
        holds_successes(column).then_some(ColumnMeaning::Successes(unit))
    }
}

/// Returns true if every filled cell is a truth value, 0 or 1.
fn is_flag(column: &ResultColumn) -> bool {
    let is_zero_or_one = |text: &str| text.parse().is_ok_and(|number: f64| [0.0, 1.0].contains(&number));
    column.texts.iter().flatten().all(|text| truth(text).is_some() || is_zero_or_one(text))
}

/// Returns true if a column that is named after failures holds a rate, a count or a mark of failed runs.
fn holds_failures(column: &ResultColumn, has_runs: bool) -> bool {
    let name = core_name(column);
    // A number under `timeout` is the time limit itself.
    let is_count = has_runs && name != "timeout";
    let marks_single_runs = FAILURE_NAMES.contains(&name.as_str()) && (is_flag(column) || !column.is_numeric);
    is_named_as_rate(column) || is_count || marks_single_runs
}

/// Returns true for a column of error messages, error flags or exit codes.
fn holds_errors(column: &ResultColumn) -> bool {
    let name = column.name.as_str();
    let is_named_as_error = ERROR_NAMES.contains(&name) || ["is_error", "has_error"].contains(&name);
    let holds_flags_or_messages = is_named_as_error && (is_flag(column) || !column.is_numeric);
    let holds_exit_codes = EXIT_CODES.contains(&core_name(column).replace('_', " ").as_str()) && column.is_numeric;
    holds_flags_or_messages || holds_exit_codes
}

/// Returns true for a column of statuses in words, or of flags, counts or shares of successful runs.
fn holds_successes(column: &ResultColumn) -> bool {
    let name = core_name(column);
    let texts = || column.texts.iter().flatten();
    let is_named_status = STATUS_NAMES.contains(&name.as_str()) && texts().all(|text| success_in_words(text).is_some());
    let is_status = is_named_status || are_endings(texts().cloned());

    let mentions_failure = column.name.contains("fail") || column.name.contains("err");
    let counts_successes = column.hint == ColumnHint::Outcome && !mentions_failure;
    let is_completion = metrics::named(&column.name) == Some(COMPLETION);
    let is_passed_flag = name == "passed" && is_flag(column);
    is_status || counts_successes || is_completion || is_passed_flag
}

/// Returns a note if a flag such as `resolved` marks some of the rows as wrong. Returns `None` if any of the cells
/// holds something other than a flag.
pub(super) fn wrong_results(column: &ResultColumn, rows: &[usize]) -> Option<String> {
    let last_word = column.name.rsplit('_').next()?;
    if !GRADE_WORDS.contains(&last_word) {
        return None;
    }

    let mut wrong = 0;
    for text in rows.iter().filter_map(|&row| column.texts[row].as_deref()) {
        let is_right = match text.parse::<f64>() {
            Ok(0.0) => false,
            Ok(1.0) => true,
            _ => truth(text)?,
        };
        if !is_right {
            wrong += 1;
        }
    }
    if wrong == 0 {
        return None;
    }

    Some(format!(
        "{} is false in {wrong} of {}, which does not affect the advice; rename it to success to count them as failures",
        one_line(&column.title),
        plural(rows.len(), "row")
    ))
}

fn is_named_as_rate(column: &ResultColumn) -> bool {
    column.name.split('_').any(|word| RATE_WORDS.contains(&word))
}

fn is_named_as_failures(column: &ResultColumn) -> bool {
    let name = core_name(column);
    FAILURE_NAMES.contains(&name.as_str()) || COUNTS_OF_FAILED.contains(&name.as_str())
}

/// Returns a column's name without fillers and words for rates: `final_timeout_rate` becomes `timeout`.
fn core_name(column: &ResultColumn) -> String {
    let words = column.name.split('_').filter(|word| !FILLER_WORDS.contains(word) && !RATE_WORDS.contains(word));
    words.collect::<Vec<_>>().join("_")
}
