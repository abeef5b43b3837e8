//! Refuses logs whose rows have ids and names, and so would pass for tasks.

use crate::plan::draft::problem;
use crate::plan::input::PlanInput;
use crate::plan::tree::Tree;
use crate::plan::{fields, task_table};
use crate::problem::Problems;
use crate::table::RowSubject;

const NOT_A_PLAN: &str = "not a plan: the rows look like recorded";
/// Records whose keys are examined.
const MAX_EXAMINED: usize = 50;
/// Levels of nested keys that are examined.
const MAX_DEPTH: usize = 3;
/// Keys that are examined.
const MAX_COLUMNS: usize = 500;
/// Numbers above this are moments since 1970, and no days or hours of a schedule.
const EPOCH_SECONDS: f64 = 1e9;

/// Returns true if a file failed as a plan because it is a log.
#[doc(hidden)]
pub fn is_log(problems: &Problems) -> bool {
    matches!(problems.list(), [only] if only.message.starts_with(NOT_A_PLAN))
}

/// Returns true if a file failed as a plan because it has no format of one.
#[doc(hidden)]
pub fn has_no_plan_format(problems: &Problems) -> bool {
    matches!(problems.list(), [only] if only.expected == task_table::EXPECTED)
}

pub(super) fn refuse(input: &PlanInput<'_>) -> Result<(), Problems> {
    let records = &input.records()[..input.records().len().min(MAX_EXAMINED)];
    if input.records().iter().flat_map(Tree::fields).any(fields::states_dependency) {
        return Ok(());
    }
    let mut columns = Vec::new();
    for record in records {
        add_columns(record, "", MAX_DEPTH, &mut columns);
    }
    let (rows, column) = match RowSubject::of(&columns).or_else(|| clocked(records)) {
        None => return Ok(()),
        Some(RowSubject::Calls(column)) => ("calls", column),
        Some(RowSubject::Traces(column)) => ("traces", column),
    };
    let message = format!("{NOT_A_PLAN} {rows} (column {column:?})");
    let expected = "tasks, which a column depends_on marks as such; brooks sweep takes recordings";
    Err(Problems::one(problem(input.path, 0, message, expected)))
}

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

/// Recognises calls by their times alone: each has ended, and either has no name or began at a moment that is given to the
/// second.
fn clocked(records: &[Tree]) -> Option<RowSubject> {
    const STARTS: [&str; 5] = ["start", "started", "startedat", "starttime", "timestamp"];
    const ENDS: [&str; 6] = ["end", "ended", "endedat", "endtime", "duration", "durations"];
    let is_precise = |text: &str| {
        let seconds = text.split(':').nth(2).and_then(|rest| rest.get(..2));
        seconds.is_some_and(|it| it != "00") || text.parse().is_ok_and(|number: f64| number > EPOCH_SECONDS)
    };
    let start = records.first()?.fields().iter().find(|field| STARTS.contains(&field.key.as_str()))?;
    let has_ended = |record: &Tree| !record.text_of(&ENDS).is_empty() && record.get("title").is_none();
    let is_call = |record: &Tree| is_precise(record.text_of(&STARTS));
    let are_nameless = records.iter().all(|record| record.text_of(fields::TITLE).is_empty());
    let is_log = records.iter().all(has_ended)
        && (are_nameless && !start.value.text().contains(['-', '/']) || records.iter().any(is_call));
    is_log.then(|| RowSubject::Calls(start.name.clone()))
}
