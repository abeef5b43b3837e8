//! Opens the pools in traces that brooks 0.12 wrote.
//!
//! Such a trace does not store the decision that it is a pool. The runs of a table name only its column of task ids, and
//! a joined trace has no shape. The table itself is gone, so both are worked out from the steps.

use serde::Deserialize;

use super::forms;
use super::slots::SLOT_SLACK;
use super::stored::{Joining, LabelSource, PoolShape, StampSide, TABLE_IDS};
use super::tasks::{FEWEST_TASKS, PoolTask, spans_of};
use crate::trace::model::Trace;

/// The column of task ids, in the header of the first run of a table.
#[derive(Deserialize)]
struct TableIds {
    column: String,
    place: IdPlace,
    /// The number of runs that the table was read as.
    runs: usize,
    /// How the only time stamp of a call was read, if neither its name nor a mapping says what it marks.
    guessed_side: Option<StampSide>,
    /// True if the agents come from a column such as `step`, and so need not be workers.
    #[serde(default)]
    has_roles: bool,
}

/// Where the importer has put the ids.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum IdPlace {
    /// The task ids are the tasks of the steps.
    Tasks,
    /// The task ids were taken for roles, and are the agents of the steps.
    Agents,
    /// Each task became a run.
    Runs,
    /// Each id became a run, and the column is not named like a task. Such a table is never read as a pool.
    Requests,
}

/// Returns the ways to join the runs of a table into a pool. There is one list for each possible source of the workers,
/// the likeliest first. The entries of a list differ in whether a time stamp marks the start or the end of a call.
pub(super) fn joinings(runs: &[Trace]) -> Option<Vec<Vec<Joining>>> {
    let ids = TableIds::deserialize(runs.first()?.header.extra.get(TABLE_IDS)?).ok()?;
    let (items, possible_workers) = match ids.place {
        IdPlace::Requests => return None,
        IdPlace::Agents => (LabelSource::Agents, vec![LabelSource::Absent]),
        IdPlace::Runs => (LabelSource::Runs, vec![LabelSource::Agents]),
        IdPlace::Tasks if runs.iter().flat_map(|run| &run.steps).any(|step| step.task.is_none()) => return None,
        IdPlace::Tasks if ids.has_roles => (LabelSource::Tasks, vec![LabelSource::Agents, LabelSource::Absent]),
        IdPlace::Tasks => (LabelSource::Tasks, vec![LabelSource::Agents]),
    };

    let mut lists = Vec::new();
    for workers in possible_workers {
        let as_imported = Joining {
            runs: ids.runs,
            item_column: Some(ids.column.clone()),
            worker_column: None,
            items: items.clone(),
            workers,
            corrected_side: None,
        };
        let corrected =
            ids.guessed_side.map(|side| Joining { corrected_side: Some(side.opposite()), ..as_imported.clone() });
        lists.push([as_imported].into_iter().chain(corrected).collect());
    }
    Some(lists)
}

/// Returns the shape of a joined trace that stores none. Its pool is always a queue whose slots were kept busy.
pub(super) fn shape(tasks: &[PoolTask], item_count: usize) -> Option<PoolShape> {
    if item_count < FEWEST_TASKS || !forms::stay_with_workers(tasks) {
        return None;
    }
    let fit = forms::as_busy_queue(&spans_of(tasks), SLOT_SLACK)?;
    let slack_us = SLOT_SLACK.as_us();
    Some(PoolShape { form: fit.form, slack_us, barriers: fit.barriers, is_assumed: false, recorded: None })
}
