//! Refuses a log of calls or traces that is given as a plan. Its rows have ids and names, and so would pass for tasks.

use crate::plan::draft::{PlanSource, problem};
use crate::plan::input::PlanInput;
use crate::plan::markdown::Outline;
use crate::plan::tree::{Tree, TreeField};
use crate::plan::{fields, task_table};
use crate::problem::{Problems, TimeUnit};
use crate::table::column_vocabulary::{self, ColumnRole, NameScope};
use crate::table::name_words::words;
use crate::table::{RowSubject, units};

const NOT_A_PLAN: &str = "not a plan: the rows look like recorded";
/// The number of records whose keys are examined.
const MAX_EXAMINED: usize = 50;
/// The number of levels of nested keys that are examined.
const MAX_DEPTH: usize = 3;
/// The maximum number of keys that are examined.
const MAX_COLUMNS: usize = 500;
/// A number above this is a Unix timestamp, not a day or hour of a schedule.
const MIN_UNIX_TIMESTAMP: f64 = 1e9;

/// Returns true if a file failed as a plan because it is a log.
pub fn is_log(problems: &Problems) -> bool {
    matches!(problems.list(), [only] if only.message.starts_with(NOT_A_PLAN))
}

/// Returns true if a file failed as a plan because it matches no plan format.
pub fn has_no_plan_format(problems: &Problems) -> bool {
    matches!(problems.list(), [only] if only.expected == task_table::EXPECTED)
}

/// Fails if the records look like logged calls or traces. Records that state a dependency always pass.
pub(super) fn refuse(input: &PlanInput<'_>) -> Result<(), Problems> {
    let records = &input.records()[..input.records().len().min(MAX_EXAMINED)];
    if input.records().iter().flat_map(Tree::fields).any(fields::states_dependency) {
        return Ok(());
    }

    let (row_kind, column) = match subject_of(records) {
        None => return Ok(()),
        Some(RowSubject::Calls(column)) => ("calls", column),
        Some(RowSubject::Traces(column)) => ("traces", column),
    };

    let message = format!("{NOT_A_PLAN} {row_kind} (column {column:?})");
    let expected = "tasks, which a column depends_on marks as such; brooks sweep takes recordings";
    Err(Problems::one(problem(input.path, 0, message, expected)))
}

/// Fails if a Markdown file has only a table of logged calls, and no checklist.
pub(super) fn refuse_markdown(file: &PlanSource) -> Result<(), Problems> {
    let outline = Outline::new(&file.text);
    let [table] = &outline.tables[..] else { return Ok(()) };
    let [(line, header), rows @ ..] = &table[..] else { return Ok(()) };
    let records: Vec<Tree> =
        rows.iter().take(MAX_EXAMINED).map(|(line, cells)| Tree::row(header, *line, cells.clone())).collect();

    // A plan may estimate tokens or quote latencies, but it does not give their time to the second.
    let is_precise_moment =
        |field: &TreeField| (is_start(field) || has_role(field, ColumnRole::End)) && is_precise_start(field, false);
    let has_moments = records.iter().flat_map(Tree::fields).any(is_precise_moment);
    let states_dependencies = records.iter().flat_map(Tree::fields).any(fields::states_dependency);
    match subject_of(&records) {
        Some(RowSubject::Calls(column)) if has_moments && !states_dependencies && outline.checkboxes.is_empty() => {
            let message = format!("not a plan: the table looks like a log of calls (column {column:?})");
            Err(Problems::one(problem(&file.path, *line, message, "that table saved as CSV, which brooks sweep takes")))
        }
        _ => Ok(()),
    }
}

/// Returns what the records are, if they are a log.
fn subject_of(records: &[Tree]) -> Option<RowSubject> {
    let mut columns = Vec::new();
    for record in records {
        add_columns(record, "", MAX_DEPTH, &mut columns);
    }
    RowSubject::of(&columns).or_else(|| calls_by_timestamps(records)).or_else(|| calls_of_named_tasks(records))
}

/// Collects the keys of a record as column names, with dots between nested keys.
fn add_columns(record: &Tree, prefix: &str, depth: usize, columns: &mut Vec<String>) {
    for field in record.fields() {
        let name = format!("{prefix}{}", field.name);
        if depth > 1 {
            add_columns(&field.value, &format!("{name}."), depth - 1, columns);
        }
        if columns.len() < MAX_COLUMNS && !columns.contains(&name) {
            columns.push(name);
        }
    }
}

/// Recognises calls by their times alone. Unlike the tasks of a schedule, logged calls have all ended and have no
/// titles. They also have either no names and no dates, or a start that is precise to the second.
fn calls_by_timestamps(records: &[Tree]) -> Option<RowSubject> {
    const STARTS: [&str; 5] = ["start", "started", "startedat", "starttime", "timestamp"];
    const ENDS: [&str; 6] = ["end", "ended", "endedat", "endtime", "duration", "durations"];

    let start = records.first()?.fields().iter().find(|field| STARTS.contains(&field.key.as_str()))?;
    let have_all_ended = records.iter().all(|record| !record.text_of(&ENDS).is_empty());
    let have_titles = records.iter().any(|record| record.get("title").is_some());
    let are_nameless = records.iter().all(|record| record.text_of(fields::TITLE).is_empty());
    let starts_with_date = start.value.text().contains(['-', '/']);
    let has_precise_start = records.iter().any(|record| is_precise(record.text_of(&STARTS)));

    let is_unlike_schedule = (are_nameless && !starts_with_date) || has_precise_start;
    let is_log = have_all_ended && !have_titles && is_unlike_schedule;
    is_log.then(|| RowSubject::Calls(start.name.clone()))
}

/// Recognises calls whose only text is the name of their task. They have all ended, and have a precise start. Their
/// times may have any name that the reader of calls knows.
fn calls_of_named_tasks(records: &[Tree]) -> Option<RowSubject> {
    let describes_work = |key: &str| key != "task" && fields::TITLE.contains(&key);
    if records.iter().flat_map(Tree::fields).any(|field| describes_work(&field.key)) {
        return None;
    }

    let is_end = |field: &TreeField| has_role(field, ColumnRole::End) || has_role(field, ColumnRole::Duration);
    let has_ended = |record: &Tree| record.fields().iter().any(|field| is_end(field) && is_time(field.value.text()));
    if !records.iter().all(has_ended) {
        return None;
    }

    // A start without a unit, such as `12.5`, is as precise as the duration beside it.
    let mut fields = records.iter().flat_map(Tree::fields);
    let has_precise_ends = fields.clone().any(|field| is_end(field) && counts_seconds_or_less(field));
    let start = fields.find(|field| is_start(field) && is_precise_start(field, has_precise_ends))?;
    Some(RowSubject::Calls(start.name.clone()))
}

/// Returns true if a table of calls would give the field this role. Its name may end with a unit of time.
fn has_role(field: &TreeField, role: ColumnRole) -> bool {
    let names = column_vocabulary::names(role, NameScope::CallTable);
    names.iter().any(|name| field.key == *name || units::after_stem(&field.key, name).is_some())
}

/// Tells a time from a word, since a column such as `completed` can hold either.
fn is_time(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

fn is_start(field: &TreeField) -> bool {
    // Trackers also record when a task was created.
    field.key != "createdat" && has_role(field, ColumnRole::Start)
}

/// Returns true for a start that counts seconds or less, or is a precise time stamp.
fn is_precise_start(field: &TreeField, has_precise_ends: bool) -> bool {
    let time = field.value.text();
    counts_seconds_or_less(field) || is_precise(time) || (has_precise_ends && time.parse::<f64>().is_ok())
}

fn counts_seconds_or_less(field: &TreeField) -> bool {
    units::stated_in(&words(&field.name)).is_some_and(|unit| unit <= TimeUnit::Second)
}

/// Returns true for a Unix timestamp, and for a time of day whose seconds are not `00`.
fn is_precise(time: &str) -> bool {
    let seconds = time.split(':').nth(2).and_then(|rest| rest.get(..2));
    seconds.is_some_and(|seconds| seconds != "00") || time.parse().is_ok_and(|number: f64| number > MIN_UNIX_TIMESTAMP)
}
