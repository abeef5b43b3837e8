//! Reads how long finished tasks took, from the records of planning tools or from a table.

use crate::plan::draft::{PlanSource, problem};
use crate::plan::fields::TimeField;
use crate::plan::finished::{FinishedTasks, WorkPeriod};
use crate::plan::tree::{self, Tree, key_of};
use crate::problem::{Problem, Problems, TimeUnit};
use crate::table::{self, ImportContext, SourceFile, commas, timestamp, units};

/// Tasks that were marked as finished within this many seconds of each other were marked together.
const BATCH_SECONDS: f64 = 30.0;
/// A longer gap between two finished tasks may be a break: someone who finishes one task a day does not work for 24
/// hours on each.
const CREDIBLE_GAP_SECONDS: f64 = 2.0 * 3600.0;
/// A longer time from the start of a task to its end may include a break.
const CREDIBLE_TASK_SECONDS: f64 = 8.0 * 3600.0;

/// The columns of a table of finished tasks.
struct HistoryColumns {
    id: Option<usize>,
    date: Option<usize>,
    time: usize,
    /// The unit in the name of the time column.
    time_unit: Option<TimeUnit>,
    /// True if any cell of the time column contains a comma.
    has_decimal_commas: bool,
}

/// A row of a table of finished tasks.
struct TimedTask {
    /// Seconds since 1970, or 0 if the row has no date.
    finished_at: f64,
    seconds: f64,
}

/// When a task was marked as finished and, if known, as started. Both are in seconds since 1970.
struct TaskTimestamps {
    end: f64,
    start: Option<f64>,
}

impl FinishedTasks {
    /// Parses a CSV file or spreadsheet with the columns `id`, `time` and optionally `finished`, a date. Without dates,
    /// the last row is the latest. Rows without a time are skipped.
    ///
    /// # Errors
    ///
    /// The table has no times, or an invalid time or date.
    pub fn parse(path: &str, bytes: &[u8]) -> Result<FinishedTasks, Problems> {
        let mut context = ImportContext::default();
        let table = table::text_rows(&SourceFile { path: path.to_owned(), bytes: bytes.to_vec() }, &mut context);
        context.problems.or(())?;
        let (header, rows) = table.ok_or_else(|| no_times(path))?;

        let keys: Vec<String> = header.iter().map(|name| key_of(name)).collect();
        let (time_column, time_unit) = find_time_column(&keys).ok_or_else(|| no_times(path))?;
        let mut times = rows.iter().filter_map(|(_, cells)| cells.get(time_column));
        let columns = HistoryColumns {
            id: find_column(&keys, &["id"]),
            date: find_column(&keys, &["finished", "finishedat", "closedat", "end"]),
            time: time_column,
            time_unit,
            has_decimal_commas: times.any(|time| time.contains(',')),
        };

        let mut tasks = Vec::new();
        let mut ids = Vec::new();
        let mut problems = Problems::default();
        for (line, cells) in &rows {
            let Some(time) = cell_text(cells, Some(columns.time)) else { continue };
            match parse_row(path, *line, &columns, time, cell_text(cells, columns.date)) {
                Ok(task) => tasks.push(task),
                Err(error) => problems.push(*error),
            }
            if let Some(id) = cell_text(cells, columns.id) {
                ids.push(id.to_owned());
            }
        }

        problems.or(())?;
        if tasks.is_empty() {
            return Err(no_times(path));
        }

        tasks.sort_by(|a, b| a.finished_at.total_cmp(&b.finished_at));
        let records: Vec<WorkPeriod> = tasks.into_iter().map(|task| WorkPeriod::reported(task.seconds)).collect();
        let mut finished = FinishedTasks::new(&records, 1, "--history");
        finished.ids = ids;
        Ok(finished)
    }

    /// Reads the durations that GSD summaries report. `summaries` must be in the order of the plan.
    pub(super) fn of_summaries<'a>(summaries: impl Iterator<Item = &'a PlanSource>) -> Option<FinishedTasks> {
        let records: Vec<WorkPeriod> =
            summaries.filter_map(|file| reported_seconds(&file.text)).map(WorkPeriod::reported).collect();
        (!records.is_empty()).then(|| FinishedTasks::new(&records, 1, "GSD summaries"))
    }

    /// Times closed Beads issues from their start, or else from the close of the previous issue.
    pub(super) fn of_issues<'a>(closed: impl Iterator<Item = &'a Tree>) -> Option<FinishedTasks> {
        let timestamps = closed.filter_map(|issue| {
            let end = seconds_since_1970(issue.text_of(&["closedat"]))?;
            Some(TaskTimestamps { end, start: seconds_since_1970(issue.text_of(&["startedat"])) })
        });
        let records = durations_between(timestamps.collect());
        (!records.is_empty()).then(|| FinishedTasks::new(&records, 1, "Beads timestamps"))
    }

    /// Times the finished tasks of a plan by the commits that ticked its boxes. `ticks` has the time of the commit for
    /// each box.
    #[cfg(feature = "cli")]
    #[doc(hidden)]
    pub fn of_ticks(ticks: &[f64], boxes_per_task: usize) -> FinishedTasks {
        let timestamps = ticks.iter().map(|&end| TaskTimestamps { end, start: None }).collect();
        FinishedTasks::new(&durations_between(timestamps), boxes_per_task, "git history")
    }
}

/// Returns the trimmed text of a cell, or `None` if the column is missing or the cell is empty.
fn cell_text(cells: &[String], column: Option<usize>) -> Option<&str> {
    let text = cells.get(column?)?.trim();
    (!text.is_empty()).then_some(text)
}

/// Parses the `time` and `date` cells of one row. Returns the first problem if either is invalid.
fn parse_row(
    path: &str,
    line: u32,
    columns: &HistoryColumns,
    time: &str,
    date: Option<&str>,
) -> Result<TimedTask, Box<Problem>> {
    let invalid = |message: String, expected: &str| Box::new(problem(path, line, message, expected));
    if columns.has_decimal_commas && commas::is_grouped(time, '.') {
        let message = format!("time: {time} is ambiguous, because other times have a decimal comma");
        return Err(invalid(message, "a number without a thousands separator"));
    }

    let seconds = units::seconds_in(time, columns.time_unit).map_err(|why| invalid(format!("time: {why}"), ""))?;
    let finished_at = match date {
        Some(text) => seconds_since_1970(text)
            .ok_or_else(|| invalid(format!("finished is \"{text}\""), "a date such as 2026-11-01"))?,
        None => 0.0,
    };

    if seconds > 0.0 {
        Ok(TimedTask { finished_at, seconds })
    } else {
        Err(invalid(format!("time is {time}"), "a time above 0"))
    }
}

fn no_times(path: &str) -> Problems {
    let expected = "a table with the columns id, time (such as 20 min) and optionally finished";
    Problems::one(problem(path, 1, "no task has a time".to_owned(), expected))
}

fn find_column(keys: &[String], names: &[&str]) -> Option<usize> {
    keys.iter().position(|key| names.contains(&key.as_str()))
}

/// Returns the index and the unit of the first column of times. Columns with `est` in their name are skipped, because
/// they hold estimates.
fn find_time_column(keys: &[String]) -> Option<(usize, Option<TimeUnit>)> {
    let mut measured = keys.iter().enumerate().filter(|(_, key)| !key.contains("est"));
    measured.find_map(|(index, key)| Some((index, TimeField::named(key)?.unit)))
}

fn seconds_since_1970(text: &str) -> Option<f64> {
    timestamp::parse(text).map(|instant| instant.at.as_secs())
}

/// Returns the durations of tasks, oldest first, given the end of each and its start if that is known.
///
/// A batch is a group of tasks that were marked as finished together. Tasks without a start share the time since the
/// previous batch: if three are marked 30 minutes after that batch, they give one record of 30 minutes with three
/// parts.
fn durations_between(mut tasks: Vec<TaskTimestamps>) -> Vec<WorkPeriod> {
    tasks.sort_by(|a, b| a.end.total_cmp(&b.end));

    let mut records = Vec::new();
    let mut previous_batch_end: Option<f64> = None;
    for batch in tasks.chunk_by(|earlier, later| later.end - earlier.end < BATCH_SECONDS) {
        let mut untimed_count = 0;
        for task in batch {
            match task.start.map(|start| task.end - start) {
                Some(seconds) if seconds >= BATCH_SECONDS => {
                    records.push(WorkPeriod { seconds, parts: 1, is_credible: seconds <= CREDIBLE_TASK_SECONDS });
                }
                // The start is unknown, or was marked together with the end.
                _ => untimed_count += 1,
            }
        }

        // The untimed tasks get their share of the gap since the previous batch.
        let batch_end = batch[batch.len() - 1].end;
        if let Some(previous_end) = previous_batch_end
            && untimed_count > 0
        {
            let gap = batch_end - previous_end;
            let seconds = gap * untimed_count as f64 / batch.len() as f64;
            records.push(WorkPeriod { seconds, parts: untimed_count, is_credible: gap <= CREDIBLE_GAP_SECONDS });
        }
        previous_batch_end = Some(batch_end);
    }
    records
}

/// Finds `duration: 12min` in the front matter of a summary, also under `metrics`, or else `**Duration:** 12 min`.
fn reported_seconds(summary: &str) -> Option<f64> {
    let front = tree::front_matter(summary).unwrap_or(Tree::Map(Vec::new()));
    let mut front_fields = front.fields().iter().chain(front.get("metrics").map_or(&[][..], Tree::fields));
    front_fields.find_map(|field| parse_duration(&field.key, field.value.text())).or_else(|| {
        let mut labelled = summary.lines().filter_map(|line| line.split_once(':'));
        labelled.find_map(|(name, value)| parse_duration(&key_of(name), value))
    })
}

/// Returns the seconds of a field whose key starts with `duration`. Either the key or the value must name the unit.
fn parse_duration(key: &str, value: &str) -> Option<f64> {
    if !key.starts_with("duration") {
        return None;
    }

    let key_unit = TimeField::named(key)?.unit;
    // Drops remarks and decoration: `** ~12 min (with tests)` becomes `12 min`.
    let value = value.split(['(', ',', ';']).next()?.trim_matches([' ', '*', '~', '<', '"']);
    units::seconds_in(value, key_unit).ok().filter(|seconds| *seconds > 0.0)
}
