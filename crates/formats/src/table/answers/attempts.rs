//! Brings logs of attempts until success into one form: a row for each attempt, and a task for each series of attempts.
//!
//! A series is the attempts at one task from the first until one is right or the limit is reached. A table may record
//! it as one row with a count of attempts, or as one row for each numbered attempt.

use std::collections::{BTreeMap, BTreeSet};

use crate::problem::one_line;
use crate::table::answers::graded::{AnswerUsage, GradedAnswer};
use crate::table::source::ImportContext;

/// A column with a higher number than this does not count attempts.
const MAX_ATTEMPTS: u32 = 100;
/// The percentage of unsolved tasks that must have the highest count, if a column counts attempts.
const MIN_PERCENT_AT_LIMIT: u64 = 75;
/// The percentage of solved series that must stop at their first success.
const MIN_PERCENT_STOPPED: u64 = 95;

/// The columns that must stay the same within a series of attempts, besides the task.
#[derive(Clone, Copy)]
struct SeriesKey {
    by_model: bool,
    by_settings: bool,
}

/// The keys that are tried, the strictest first.
const SERIES_KEYS: [SeriesKey; 3] = [
    SeriesKey { by_model: true, by_settings: true },
    SeriesKey { by_model: true, by_settings: false },
    SeriesKey { by_model: false, by_settings: false },
];

/// Expands a table with one row per task into one answer per attempt. The column `name` holds the `counts` of attempts.
pub(super) fn expand_counts(
    answers: &mut Vec<GradedAnswer>,
    name: &str,
    counts: &[Option<u32>],
    context: &mut ImportContext,
) {
    // A number that is the same in every row does not count the attempts that each task took.
    let is_constant = counts.iter().all(|count| count.is_some() && *count == counts[0]);
    if is_constant {
        return;
    }

    let name = one_line(name);
    if !are_attempt_counts(answers, counts) {
        context.warn(
            "attempts-ignored",
            format!(
                "each row counts as one answer, despite the column {name}; if wrong answers were retried, write \
             a row for each attempt"
            ),
        );
        return;
    }

    // A count of retries does not include the first attempt. "retr" matches both "retry" and "retries".
    let counts_retries = counts.contains(&Some(0)) || name.to_lowercase().contains("retr");
    let mut attempts = Vec::new();
    for (last_attempt, &count) in answers.iter().zip(counts.iter().flatten()) {
        let attempt_count = if counts_retries { count + 1 } else { count };
        attempts.extend(split_into_attempts(last_attempt, attempt_count));
    }
    *answers = attempts;

    let noun = if counts_retries { "retries" } else { "attempts" };
    context.note(format!(
        "{name} is read as the number of {noun} at a task; the attempts share the usage of its row equally"
    ));
}

/// Returns true if `counts`, which has one entry for each answer, plausibly counts attempts at solving a task.
fn are_attempt_counts(answers: &[GradedAnswer], counts: &[Option<u32>]) -> bool {
    let max_count = counts.iter().copied().max().flatten();
    if counts.contains(&None) || max_count > Some(MAX_ATTEMPTS) {
        return false;
    }

    // Unsolved tasks use up all attempts. That distinguishes attempts from retries of a network call.
    let unsolved = answers.iter().zip(counts).filter(|(answer, _)| !answer.is_right);
    let unsolved_at_limit = unsolved.clone().filter(|(_, count)| **count == max_count).count();
    100 * unsolved_at_limit as u64 >= MIN_PERCENT_AT_LIMIT * unsolved.count() as u64
}

/// Returns `count` attempts that share the usage of `last` equally. All but the last one are wrong.
fn split_into_attempts(last: &GradedAnswer, count: u32) -> impl Iterator<Item = GradedAnswer> {
    // `combined` passes each field as a list with one value for each usage, and there is only one usage.
    let share_of_attempt = |amounts: Vec<Option<f64>>| amounts[0].map(|total| total / f64::from(count));
    let usage = AnswerUsage::combined(&[last.usage], share_of_attempt);
    (1..=count).map(move |number| GradedAnswer {
        attempt: Some(number),
        is_right: last.is_right && number == count,
        text: None,
        usage,
        ..last.clone()
    })
}

/// Finds the series of numbered attempts, and makes each series a separate task.
///
/// A task may have several series. They are told apart by the order of the rows, or else by `runs`, which names the run
/// of each answer. A series may change its settings or its model from one attempt to the next.
pub(super) fn join_series(answers: &mut [GradedAnswer], runs: &[String], context: &mut ImportContext) {
    // The column of runs is used only if no key finds the series without it.
    let try_all_keys = |runs: &[String]| SERIES_KEYS.into_iter().find_map(|key| find_series(answers, key, runs));
    let series_without_runs = try_all_keys(&[]);
    let Some(series) = series_without_runs.or_else(|| try_all_keys(runs)) else { return };

    unify_models_and_settings(answers, &series, context);
    rename_repeated_tasks(answers, &series, context);
}

/// The indices of the answers in one series, in the order of the attempts.
type Series = Vec<usize>;

/// If any retry changes the settings or the model, removes that difference from all answers, so that the attempts of a
/// series are not taken for the answers of different models.
fn unify_models_and_settings(answers: &mut [GradedAnswer], series: &[Series], context: &mut ImportContext) {
    let mut changes_settings = false;
    let mut changes_model = false;
    for pair in series.iter().flat_map(|rows| rows.windows(2)) {
        let (attempt, retry) = (&answers[pair[0]], &answers[pair[1]]);
        changes_settings |= attempt.settings != retry.settings;
        changes_model |= attempt.model != retry.model;
    }
    if !changes_settings && !changes_model {
        return;
    }

    let combined_name = model_sequence_name(answers);
    for answer in answers {
        answer.settings.clear();
        if changes_model {
            answer.model = Some(combined_name.clone());
        }
    }
    let changed_part = if changes_model { "model" } else { "settings" };
    context.note(format!("retries change the {changed_part}, so the results are those of the recorded sequence"));
}

/// Appends a number to the task name in the second and later series of one model at one task.
fn rename_repeated_tasks(answers: &mut [GradedAnswer], series: &[Series], context: &mut ImportContext) {
    let mut series_counts = BTreeMap::new();
    for rows in series {
        let GradedAnswer { task, model, settings, .. } = answers[rows[0]].clone();
        let earlier_series = series_counts.entry((task.clone(), model, settings)).or_insert(0);
        if *earlier_series > 0 {
            for &row in rows {
                // A line break also separates the parts of a task name that comes from several columns.
                answers[row].task = format!("{task}\n{earlier_series}");
            }
        }
        *earlier_series += 1;
    }

    if series_counts.len() < series.len() {
        context
            .note("each series of attempts at a task counts as a task of its own, so the intervals may be too narrow");
    }
}

/// Names the models in the order in which attempts first use them: `small then large`.
fn model_sequence_name(answers: &[GradedAnswer]) -> String {
    let mut used: Vec<_> =
        answers.iter().filter_map(|answer| Some((answer.attempt, answer.model.as_deref()?))).collect();
    used.sort_by_key(|pair| *pair);
    let mut seen = BTreeSet::new();
    used.iter().map(|&(_, model)| model).filter(|model| seen.insert(*model)).collect::<Vec<_>>().join(" then ")
}

/// Divides the answers into series by their task, their run and the columns that `key` selects. Returns `None` if the
/// result does not look like attempts until success.
fn find_series(answers: &[GradedAnswer], key: SeriesKey, runs: &[String]) -> Option<Vec<Series>> {
    // `None` sorts first, so one answer without an attempt number ends the search.
    let first_attempt = answers.iter().map(|answer| answer.attempt).min().flatten()?;
    let is_first_attempt = |row: usize| answers[row].attempt == Some(first_attempt);

    let mut groups: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    for (row, answer) in answers.iter().enumerate() {
        let model = key.by_model.then_some(&answer.model);
        let settings = key.by_settings.then_some(&answer.settings);
        groups.entry((&answer.task, model, settings, runs.get(row))).or_default().push(row);
    }

    let mut series: Vec<Series> = Vec::new();
    for mut rows in groups.into_values() {
        // If a group has several first attempts, only the order of its rows separates the series.
        let first_attempt_count = rows.iter().filter(|&&row| is_first_attempt(row)).count();
        if first_attempt_count < 2 {
            rows.sort_by_key(|&row| answers[row].attempt);
        }
        // A new series starts wherever the attempt number does not rise.
        series.extend(rows.chunk_by(|&a, &b| answers[a].attempt < answers[b].attempt).map(<[usize]>::to_vec));
    }

    let all_start_at_first = series.iter().all(|rows| is_first_attempt(rows[0]));
    (all_start_at_first && retries_until_success(answers, &series)).then_some(series)
}

/// Returns true if some solved series has a retry, and nearly all solved series stop at their first success.
fn retries_until_success(answers: &[GradedAnswer], series: &[Series]) -> bool {
    let mut solved = 0_u64;
    let mut stopped_at_success = 0_u64;
    let mut has_retries = false;
    for rows in series {
        let Some(first_success) = rows.iter().position(|&row| answers[row].is_right) else { continue };
        solved += 1;
        if first_success == rows.len() - 1 {
            stopped_at_success += 1;
        }
        has_retries |= rows.len() > 1;
    }
    has_retries && 100 * stopped_at_success >= MIN_PERCENT_STOPPED * solved
}
