//! Notes which column of a table may identify the tasks of a worker pool. `trace::pool` decides whether it is one.

use super::cells::MappedTable;
use super::lone_stamps;
use super::map::{self, MappedColumn, StepField};
use crate::trace::model::{Operation, Trace};
use crate::trace::pool::{FEWEST_TASKS, IdPlace, StampSide, TableIds};

/// Columns that order the tasks, which are then not independent. The names are folded.
const DEPENDENCY_COLUMNS: [&str; 4] = ["dependson", "dependencies", "deps", "blockedby"];

/// The things that pools work through, and the endings with which a column identifies one.
const ITEMS: [&str; 11] =
    ["task", "item", "doc", "document", "file", "url", "page", "row", "record", "sample", "example"];
const ID_ENDINGS: [&str; 6] = ["", "id", "idx", "index", "name", "path"];

/// Returns true for a name such as `doc_id` or `filename`.
pub(super) fn names_item(column: &str) -> bool {
    let name = folded_key(column);
    ITEMS.iter().filter_map(|item| name.strip_prefix(*item)).any(|ending| ID_ENDINGS.contains(&ending))
}

fn folded_key(column: &str) -> String {
    map::plain(column.rsplit('.').next().unwrap_or_default())
}

/// Returns the column of ids, and where the importer puts them. Returns `None` for a table that cannot be a pool's log.
pub(super) fn find<'a>(source: &MappedTable<'a>) -> Option<(&'a MappedColumn, IdPlace)> {
    let is_timed = source.has_ends() && !source.lacks_stamps();
    if !source.rules.is_since_model_13() || source.preset.is_some() || !is_timed || source.table.rows() < FEWEST_TASKS {
        return None;
    }
    if source.names.iter().any(|name| DEPENDENCY_COLUMNS.contains(&map::plain(name).as_str())) {
        return None;
    }

    if let Some(run) = source.map.get(&StepField::Run) {
        let place = if is_guessed_task(run) { IdPlace::Runs } else { IdPlace::Requests };
        return (source.is_application && !run.is_explicit).then_some((run, place));
    }
    if let Some(task) = source.map.get(&StepField::Task) {
        return Some((task, IdPlace::Tasks));
    }
    source.map.get(&StepField::Agent).filter(|agent| is_guessed_task(agent)).map(|agent| (agent, IdPlace::Agents))
}

/// Returns true for a column that is named like a task, and that the user has not mapped to something else.
fn is_guessed_task(column: &MappedColumn) -> bool {
    !column.is_explicit && (is_named_as(StepField::Task, column) || names_item(&column.name))
}

fn is_named_as(field: StepField, column: &MappedColumn) -> bool {
    field.column_names().contains(&folded_key(&column.name).as_str())
}

/// Describes the ids of a table in the first of its runs.
pub(super) fn store(source: &MappedTable<'_>, has_only_ends: bool, traces: &mut [Trace]) {
    let Some((column, place)) = find(source) else { return };
    let runs = traces.len();
    let has_few_ids = matches!(place, IdPlace::Runs | IdPlace::Requests) && runs < FEWEST_TASKS;
    if has_few_ids || traces.iter().flat_map(|trace| &trace.steps).any(|step| step.operation == Operation::ExecuteTool)
    {
        return;
    }

    let side = if has_only_ends { StampSide::End } else { StampSide::Start };
    let guessed_side = lone_stamps::is_side_open(source).then_some(side);
    let has_roles = source
        .map
        .get(&StepField::Agent)
        .is_some_and(|agent| !agent.is_explicit && !is_named_as(StepField::Agent, agent));
    if let Some(first) = traces.first_mut() {
        first.header.set_table_ids(&TableIds { column: column.name.clone(), place, runs, guessed_side, has_roles });
    }
}
