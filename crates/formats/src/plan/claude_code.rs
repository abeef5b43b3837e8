//! Claude Code's task lists: one numbered JSON file per task, or one list of them.

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::input::{self, PlanContent, PlanInput};
use crate::plan::task_table;
use crate::plan::tree::Tree;

fn is_task_file(file: &PlanSource) -> bool {
    file.name().strip_suffix(".json").is_some_and(|stem| stem.parse::<u64>().is_ok())
}

fn is_task_record(record: &Tree) -> bool {
    record.get("activeform").is_some() || record.get("subject").is_some() && record.get("blockedby").is_some()
}

pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    // Claude Code writes JSON, so a sheet with the same keys is an ordinary table.
    let is_sheet = matches!(input.content, PlanContent::Sheet(..));
    input.files().iter().any(is_task_file) || (!is_sheet && input.records().iter().any(is_task_record))
}

pub(super) fn read(draft: &mut Draft, input: &PlanInput<'_>) {
    task_table::read_input(draft, input);
    for file in input.files().iter().filter(|file| is_task_file(file)) {
        match input::json(file).as_deref().map(input::records_of) {
            Ok([]) => draft.error(&file.path, 0, "no task found".to_owned(), "an object with an id"),
            Ok(records) => task_table::read(draft, &file.path, records),
            Err(problems) => draft.errors.append(problems.clone()),
        }
    }
}
