//! Decides what a table records: an application, a team that works on tasks, or whole requests.

use std::collections::{BTreeMap, BTreeSet};

use super::map::{self, Map, StepField};
use crate::problem::Note;
use crate::table::{CellValue, DataTable, ImportContext};
use crate::trace::workflow::is_editor;

/// Columns that only a list of whole traces has.
const TRACE_COLUMNS: &str =
    "bookmarked observationcount observations spans spancount numspans llmspancount llmcallcount numllmcalls";
/// Columns that count the calls of a row, as in a provider's report of daily usage.
const SUM_COLUMNS: &str =
    "calls requests numcalls numrequests ncalls nrequests callcount requestcount nummodelrequests apicalls";

/// Returns true for the log of a team: agents that edit files, work in rounds, or take tasks from a board.
pub(super) fn is_team(table: &DataTable, map: &Map, columns: &BTreeMap<StepField, usize>) -> bool {
    let has = |field| map.contains_key(&field);
    let cells = |field| columns.get(&field).map_or(&[][..], |column| table.column(*column));
    let edits_files =
        cells(StepField::Tool).iter().any(|cell| matches!(cell, CellValue::Text(tool) if is_editor(tool)));

    // Without a column of runs, an id that consecutive rows share is taken for the id of a request.
    let repeats_ids = cells(StepField::Id).windows(2).any(|pair| pair[0] == pair[1] && !pair[0].is_nothing());
    let has_requests = repeats_ids && !has(StepField::Run);
    let looks_like_application = has(StepField::Model) || has_requests;
    // Applications number their rounds too, so in their logs rounds indicate a team only together with tasks.
    let works_in_rounds = has(StepField::Round) && (has(StepField::Task) || !looks_like_application);
    if edits_files || works_in_rounds {
        return true;
    }

    let assignments = find_assignments(cells(StepField::Run), cells(StepField::Task), cells(StepField::Agent));
    are_tasks_divided(&assignments, has(StepField::Model))
}

/// The fact that an agent worked on a task in a run.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Assignment {
    run: Option<String>,
    task: String,
    agent: String,
}

/// Returns the distinct assignments in the columns of runs, tasks and agents.
fn find_assignments(runs: &[CellValue], tasks: &[CellValue], agents: &[CellValue]) -> BTreeSet<Assignment> {
    let mut assignments = BTreeSet::new();
    for (row, (task, agent)) in tasks.iter().zip(agents).enumerate() {
        if let (Some(task), Some(agent)) = (task.text(), agent.text()) {
            assignments.insert(Assignment { run: runs.get(row).and_then(CellValue::text), task, agent });
        }
    }
    assignments
}

/// Returns true if several agents divide the tasks among themselves, as a team does.
fn are_tasks_divided(assignments: &BTreeSet<Assignment>, has_models: bool) -> bool {
    let tasks: BTreeSet<_> = assignments.iter().map(|assignment| (&assignment.run, &assignment.task)).collect();
    let agents: BTreeSet<_> = assignments.iter().map(|assignment| (&assignment.run, &assignment.agent)).collect();
    let agent_names: BTreeSet<_> = assignments.iter().map(|assignment| &assignment.agent).collect();

    // In an application, a task passes through several agents (1.5 or more on average), or each agent has one task.
    let tasks_stay_with_one_agent = 2 * assignments.len() < 3 * tasks.len();
    let agents_take_several_tasks = tasks.len() > agents.len();
    // Without a column of models, nothing else points to an application, so one task for each agent is enough.
    let is_unlike_application = agents_take_several_tasks || !has_models;
    agent_names.len() > 1 && tasks_stay_with_one_agent && is_unlike_application
}

/// Returns true if the mapped columns show calls that can be priced, even without their durations.
pub(super) fn can_price(map: &Map) -> bool {
    map::can_price(|field| map.contains_key(&field))
}

/// Returns true if the calls can be priced, or if the user has said where their tokens or costs are.
pub(super) fn has_usage(map: &Map) -> bool {
    let amounts = [StepField::InputTokens, StepField::OutputTokens, StepField::TotalTokens, StepField::Cost];
    can_price(map) || amounts.iter().any(|field| map.get(field).is_some_and(|column| column.is_explicit))
}

/// Returns true if calls without time stamps can be put in sequence: they belong to requests or the user has mapped
/// their durations, and they are not nested.
pub(super) fn can_chain(map: &Map) -> bool {
    let is_mapped = map.get(&StepField::Duration).is_some_and(|column| column.is_explicit);
    let are_calls_of_requests = has_usage(map) && map.contains_key(&StepField::Run);
    let are_nested = map.contains_key(&StepField::Parent);
    (is_mapped || are_calls_of_requests) && !are_nested
}

/// Returns false, after reporting an error, if the rows are whole traces and not calls. Also warns of rows that are
/// sums, and of tokens that are known only in total.
pub(super) fn has_calls(file: &str, names: &[String], map: &Map, context: &mut ImportContext) -> bool {
    let has = |field| map.contains_key(&field);
    let user_gave_mapping = !context.columns.is_empty();
    // A column of models or a mapping by the user shows that the rows are calls.
    if !has(StepField::Model)
        && !user_gave_mapping
        && let Some(column) = find_listed(names, TRACE_COLUMNS)
    {
        let expected = "an export of the spans or observations, with a row for each model call";
        context.bad(file, 0, column, "the rows are whole traces, without their calls", expected);
        return false;
    }

    if let Some(column) = find_listed(names, SUM_COLUMNS) {
        context.warn(
            "summed-calls",
            format!(
                "{file}: {column} suggests that a row sums several calls; it counts as one, and may be billed at \
             the price of a long prompt"
            ),
        );
    }
    warn_of_lone_total(file, map, context);
    true
}

/// Warns if a column of totals stands in for the input or the output tokens.
fn warn_of_lone_total(file: &str, map: &Map, context: &mut ImportContext) {
    let missing = [StepField::InputTokens, StepField::OutputTokens].into_iter().find(|field| !map.contains_key(field));
    let Some((field, total)) = missing.zip(map.get(&StepField::TotalTokens)) else { return };

    let message = format!(
        "{file}: {} gave no {}, so tokens and costs are missing or too low; if a column has them, use \
         --columns {}=NAME",
        total.name,
        field.name().replace('_', " "),
        field.name()
    );
    context.tell(Note::warning("missing-tokens", message).with_key("--columns"));
}

/// Returns the first column that is in a list of names separated by spaces.
fn find_listed<'a>(names: &'a [String], list: &str) -> Option<&'a String> {
    names.iter().find(|name| list.split(' ').any(|listed| listed == map::plain(name)))
}
