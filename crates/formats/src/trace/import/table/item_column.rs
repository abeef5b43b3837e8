//! Finds the tasks of a worker pool in a column that is named after their items, such as `doc_id`.

use std::cell::RefCell;

use super::cells::MappedTable;
use super::map::{MappedColumn, StepField, TimeNotation};
use super::rows;
use super::task_ids::{self, names_item};
use crate::engine::SortedSet;
use crate::table::{CellValue, ImportContext};
use crate::trace::pool::{FEWEST_TASKS, PoolLog};

/// Returns an unused column of items, if the table is a pool with those items as its tasks. `names` are the columns
/// of `source.table`.
pub(super) fn find(source: &MappedTable<'_>, names: &[String]) -> Option<MappedColumn> {
    if !source.is_application || source.has(StepField::Task) || source.has(StepField::Run) {
        return None;
    }
    let is_unused = |name: &str| source.map.values().all(|column| column.name != name);
    let count_ids =
        |index| source.table.column(index).iter().filter_map(CellValue::text).collect::<SortedSet<_>>().len();
    let candidates = (0..names.len()).filter(|&index| names_item(&names[index]) && is_unused(&names[index]));
    // Of a document and its row in the log, the coarser id keeps the calls of a task together.
    let (_, index) = candidates.map(|index| (count_ids(index), index)).filter(|(ids, _)| *ids >= FEWEST_TASKS).min()?;

    let column = MappedColumn { name: names[index].clone(), unit: TimeNotation::Unknown, is_explicit: false };
    let mut map = source.map.clone();
    let mut columns = source.columns.clone();
    map.insert(StepField::Task, column.clone());
    columns.insert(StepField::Task, index);
    let trial = MappedTable { map: &map, columns, removed: RefCell::default(), ..*source };
    task_ids::find(&trial)?;

    let (mut traces, times) = rows::read(&trial, &mut ImportContext::default());
    task_ids::store(&trial, times.has_only_ends, &mut traces);
    PoolLog::find(&traces).map(|_| column)
}
