//! Hands the calls and the labels of a table to `trace::pool`, and stores its decision in the first run.

use std::collections::BTreeMap;

use super::cells::MappedTable;
use super::map::{self, StepField};
use super::outcomes::MOST_STATUSES;
use super::questions::Question;
use super::{lone_stamps, statuses};
use crate::engine::Time;
use crate::problem::Note;
use crate::table::ImportContext;
use crate::trace::import::mapping::parts::Mapping;
use crate::trace::import::naming;
use crate::trace::import::spans::key_words::words;
use crate::trace::model::{Trace, TraceStep, TraceTask};
use crate::trace::pool::{
    CallTable, Decision, FEWEST_TASKS, Joining, LabelColumn, LabelSource, LabelUse, PoolCall, StampSide, StatedKind,
    TablePool, is_independent_call, may_hold_labels,
};
use crate::trace::rejection::has_conflicts;
use crate::workload::TaskId;

/// Columns that order the tasks, which are then not independent. The names are folded.
const DEPENDENCY_COLUMNS: [&str; 4] = ["dependson", "dependencies", "deps", "blockedby"];
/// At most this many unmapped columns are searched for labels, which bounds the memory for a wide export.
const MOST_UNMAPPED_COLUMNS: usize = 32;
const LABEL_FIELDS: [(StepField, LabelUse); 5] = [
    (StepField::Task, LabelUse::Task),
    (StepField::Run, LabelUse::Run),
    (StepField::Agent, LabelUse::Agent),
    (StepField::Id, LabelUse::Other),
    (StepField::Batch, LabelUse::Batch),
];

/// The place of a run in its table.
pub(super) struct RunRows {
    /// The start on the table's clock.
    pub(super) start: Time,
    /// The row of each step.
    pub(super) rows: Vec<usize>,
}

/// Says why the columns of a table rule out a pool.
fn obstacle_in_columns(source: &MappedTable<'_>) -> Option<&'static str> {
    if source.preset.is_some() {
        Some("it is a public trace of arrivals")
    } else if source.lacks_stamps() {
        Some("its calls have no time stamps")
    } else if source.names.iter().any(|name| DEPENDENCY_COLUMNS.contains(&map::plain(name).as_str())) {
        Some("it has a column of dependencies")
    } else {
        None
    }
}

/// Says why the steps of a log rule out a pool.
fn obstacle_in_steps(traces: &[Trace]) -> Option<&'static str> {
    if !steps(traces).all(|step| step.is_call() || step.is_failed_attempt()) {
        Some("it has other steps than model calls, such as tools or agents")
    } else if steps(traces).all(|step| step.start == step.end) {
        Some("its calls have no durations")
    } else {
        None
    }
}

/// Applies `as=pool` to the runs of a file of spans, with each trace as an item, or warns that it cannot.
pub(crate) fn read_spans_as_pool(file: &str, traces: &mut [Trace], context: &mut ImportContext) {
    let starts: Option<Vec<Time>> = traces.iter().map(|trace| trace.header.table_start()).collect();
    let obstacle = obstacle_in_steps(traces).or(starts.is_none().then_some("its traces have no common clock"));
    let starts = starts.unwrap_or_default();

    let names = traces.iter().flat_map(|trace| trace.steps.iter().map(|_| Some(trace.header.trace.clone())));
    let mut items = LabelColumn::new("trace", words("trace"), names);
    items.used_as = LabelUse::Run;
    let table = CallTable {
        calls: pool_calls(traces, starts.iter().copied()),
        tokens: steps(traces).map(|step| step.usage).collect(),
        columns: if traces.len() > 1 { vec![items] } else { Vec::new() },
        guessed_side: None,
        is_forced: true,
    };
    let decision = if obstacle.is_none() { table.decide() } else { None };
    let Some(decision) = decision else {
        let reason = obstacle.unwrap_or("its calls fit no form of pool");
        return context.warn("not-as-pool", format!("{file}: as=pool does not apply, because {reason}"));
    };

    warn_of_unused_ids(file, &table, &decision, context);
    for trace in traces.iter_mut() {
        // The order that was inferred from the spans gives way to the user's statement.
        for step in &mut trace.steps {
            step.after.clear();
        }
    }
    traces[0].header.set_stated_kind(StatedKind::Pool);
    store_decision(false, decision, &[], traces);
}

/// Returns true if one reading of a table is a pool, and the other is not, or has different calls.
pub(super) fn is_better_pool(one: &[Trace], other: &[Trace]) -> bool {
    let is_pool = |runs: &[Trace]| runs.first().is_some_and(|run| run.header.may_begin_pool());
    let facts =
        |step: &TraceStep| (step.start, step.end, step.usage, step.model.is_some(), step.more().error.is_some());
    is_pool(one) && !(is_pool(other) && steps(one).map(facts).eq(steps(other).map(facts)))
}

fn steps(traces: &[Trace]) -> impl Iterator<Item = &TraceStep> {
    traces.iter().flat_map(|trace| &trace.steps)
}

/// Decides whether the table is a pool. `has_only_ends` is true if its column of starts was read as ends.
pub(super) fn store_reading(
    source: &MappedTable<'_>,
    mapping: &Mapping,
    runs: &[RunRows],
    has_only_ends: bool,
    traces: &mut [Trace],
    context: &mut ImportContext,
) {
    let Some(first) = traces.first_mut() else { return };
    let is_forced = mapping.stated_kind == Some(StatedKind::Pool);
    if let Some(kind) = mapping.stated_kind {
        first.header.set_stated_kind(kind);
        if !is_forced {
            return keep_chains_of_workers(source, runs, has_only_ends, traces);
        }
    }

    // The calls in a log of start and end events have durations too, but form a pool only if the user says so.
    if !is_forced && !source.has_ends() {
        return;
    }
    let has_order = !steps(traces).all(is_independent_call);
    let obstacle = obstacle_in_columns(source).or_else(|| obstacle_in_steps(traces));
    if let Some(reason) = obstacle.or(has_order.then_some("its calls have parents or rounds")) {
        if is_forced {
            let message = format!("this table cannot be read as a pool, because {reason}");
            let expected = "calls with time stamps and durations, and without tools, parents, rounds or dependencies";
            context.bad(source.file, 0, "as=pool", message, expected);
        }
        return;
    }
    let has_several_teams = !source.is_application && traces.len() > 1;
    let may_be_attempts = has_conflicts(traces);
    if !is_forced && (has_several_teams || (steps(traces).count() < FEWEST_TASKS && !may_be_attempts)) {
        return;
    }

    let mut table = CallTable { is_forced, ..call_table(source, runs, has_only_ends, traces) };
    if !may_be_attempts && !mapping.states(StepField::Status.name()) {
        ask_about_unread_conflicts(source, &table);
    }
    if may_be_attempts && !is_forced {
        // Tasks that are repeated after conflicts form one job, however their times fit together.
        table.is_forced = true;
        if let Some(decision) = table.decide().filter(|decision| decision.repeats_only_failures(&table.calls)) {
            return store_decision(source.has(StepField::Task), decision, runs, traces);
        }
        table.is_forced = false;
    }
    let Some(decision) = table.decide() else { return };
    if is_forced {
        warn_of_unused_ids(source.file, &table, &decision, context);
    }
    if let Some(LabelColumn { name, .. }) = decision.possible_batches
        && !mapping.states(StepField::Batch.name())
    {
        let question = Question::new(name, "divides the calls into groups that ran one after another")
            .with_reading("each group needs the one before", format!("batch={name}"))
            .with_reading("the groups could run at once", "batch=".to_owned());
        source.ask(question);
    }
    store_decision(source.has(StepField::Task), decision, runs, traces);
}

/// If a table of one job names workers but no items, and is said not to be a pool, each worker follows a chain.
fn keep_chains_of_workers(source: &MappedTable<'_>, runs: &[RunRows], has_only_ends: bool, traces: &mut [Trace]) {
    let may_be_pool = traces.len() == 1
        && !source.has(StepField::Task)
        && source.has_ends()
        && obstacle_in_columns(source).is_none()
        && steps(traces).all(is_independent_call);
    if !may_be_pool {
        return;
    }
    let mut table = call_table(source, runs, has_only_ends, traces);
    let workers = table.decide().filter(|decision| decision.items.is_none()).and_then(|decision| decision.workers);
    let Some(name) = workers.map(|column| column.name.clone()) else { return };

    // The chains are the independent tasks of a pool.
    table.is_forced = true;
    table.columns.retain(|column| column.name == name);
    table.columns[0].used_as = LabelUse::Task;
    table.columns[0].is_stated = true;
    if let Some(decision) = table.decide() {
        set_tasks(&mut traces[0], listed_labels(&table.columns[0], table.calls.len(), true));
        traces[0].header.set_stated_kind(StatedKind::Pool);
        store_decision(true, decision, runs, traces);
    }
}

/// Returns true if the runs are a pool whose tasks follow each other evenly.
pub(super) fn is_steady_pool(
    source: &MappedTable<'_>,
    runs: &[RunRows],
    has_only_ends: bool,
    traces: &[Trace],
) -> bool {
    source.has_ends()
        && obstacle_in_columns(source).is_none()
        && steps(traces).all(is_independent_call)
        && call_table(source, runs, has_only_ends, traces).decide().is_some_and(|decision| decision.is_steady_pool())
}

fn guessed_side(source: &MappedTable<'_>, has_only_ends: bool) -> Option<StampSide> {
    let side = if has_only_ends { StampSide::End } else { StampSide::Start };
    lone_stamps::is_side_open(source).then_some(side)
}

/// Returns the calls of all runs on one clock, on which the runs begin at `starts`.
fn pool_calls(traces: &[Trace], starts: impl Iterator<Item = Time>) -> Vec<PoolCall> {
    let mut calls = Vec::new();
    for (trace, start) in traces.iter().zip(starts) {
        for step in &trace.steps {
            calls.push(PoolCall::new(trace, step, calls.len(), start));
        }
    }
    calls
}

fn call_table(source: &MappedTable<'_>, runs: &[RunRows], has_only_ends: bool, traces: &[Trace]) -> CallTable {
    CallTable {
        calls: pool_calls(traces, runs.iter().map(|run| run.start)),
        tokens: steps(traces).map(|step| step.usage).collect(),
        columns: label_columns(source, runs),
        guessed_side: guessed_side(source, has_only_ends),
        is_forced: false,
    }
}

fn warn_of_unused_ids(file: &str, table: &CallTable, decision: &Decision<'_>, context: &mut ImportContext) {
    let mut ids = table.columns.iter().filter(|column| matches!(column.used_as, LabelUse::Task | LabelUse::Run));
    if decision.items.is_none()
        && let Some(column) = ids.find(|column| column.value_count() > 1)
    {
        let text =
            format!("{file}: calls with the same {} overlap, so each call counts as an independent task", column.name);
        context.tell(Note::warning("overlapping-items", text).with_key("--columns"));
    }
}

/// Asks about an unused column with few values, in which one reports a conflict and another a success.
fn ask_about_unread_conflicts(source: &MappedTable<'_>, table: &CallTable) {
    for column in &table.columns {
        let may_be_status = column.used_as == LabelUse::Other && column.value_count() <= MOST_STATUSES;
        let labels = (0..table.calls.len()).filter_map(|call| column.label(call));
        if may_be_status && labels.clone().any(statuses::names_conflict) && labels.clone().any(statuses::names_success)
        {
            let question = Question::new(&column.name, "mentions conflicts")
                .with_reading("it holds the outcomes of attempts", format!("status={}", column.name))
                .with_reading("it does not", source.part(StepField::Status, StepField::Status));
            source.ask(question);
        }
    }
}

fn words_of(column: &str) -> Vec<String> {
    words(column.rsplit('.').next().unwrap_or(column))
}

fn label_columns(source: &MappedTable<'_>, runs: &[RunRows]) -> Vec<LabelColumn> {
    let rows: Vec<usize> = runs.iter().flat_map(|run| &run.rows).copied().collect();
    let mut columns = Vec::new();
    for (field, used_as) in LABEL_FIELDS {
        let Some(mapped) = source.map.get(&field) else { continue };
        let mut column =
            LabelColumn::new(&mapped.name, words_of(&mapped.name), rows.iter().map(|&row| source.text(row, field)));
        column.used_as = used_as;
        column.is_stated = mapped.is_explicit;
        columns.push(column);
    }
    columns.extend(unmapped_columns(source, &rows));
    columns
}

fn unmapped_columns(source: &MappedTable<'_>, rows: &[usize]) -> Vec<LabelColumn> {
    let unmapped = source.names.iter().filter(|name| source.map.values().all(|column| column.name != **name));
    let mut names: Vec<String> = unmapped
        .filter(|name| !name.is_empty() && may_hold_labels(&words_of(name)))
        .take(MOST_UNMAPPED_COLUMNS)
        .cloned()
        .collect();
    names.sort_unstable();
    names.dedup();

    let columns = names.iter().zip(source.read_columns(&names));
    let labels =
        columns.map(|(name, cells)| LabelColumn::new(name, words_of(name), rows.iter().map(|&row| cells[row].text())));
    labels.filter(LabelColumn::has_labels).collect()
}

fn store_decision(has_tasks: bool, decision: Decision<'_>, runs: &[RunRows], traces: &mut [Trace]) {
    let leads = decision.doubt.is_none();
    let call_count = steps(traces).count();
    let items = match decision.items {
        None => LabelSource::Absent,
        Some(column) => match column.used_as {
            LabelUse::Task => LabelSource::Tasks,
            LabelUse::Run if column.blanks == 0 && column.value_count() == traces.len() => LabelSource::Runs,
            LabelUse::Other if leads && traces.len() == 1 && !has_tasks => {
                set_tasks(&mut traces[0], listed_labels(column, call_count, leads));
                LabelSource::Tasks
            }
            _ => LabelSource::Listed(listed_labels(column, call_count, leads)),
        },
    };

    // An agent that made all calls gives the pool its role.
    let mut agents = traces.iter().flat_map(|trace| &trace.header.agents).map(|agent| &agent.name);
    let has_one_agent = agents.next().is_some_and(|first| agents.all(|other| other == first));
    let workers = match decision.workers {
        Some(column) if column.used_as != LabelUse::Agent => {
            LabelSource::Listed(listed_labels(column, call_count, leads))
        }
        None if !has_one_agent => LabelSource::Absent,
        _ => LabelSource::Agents,
    };

    // Without dates, only these starts tell how the runs overlapped.
    for (trace, run) in traces.iter_mut().zip(runs) {
        if runs.len() > 1 && trace.header.table_start().is_none() {
            trace.header.set_table_start(run.start);
        }
    }
    let joining = Joining {
        runs: traces.len(),
        item_column: decision.items.map(|column| column.name.clone()),
        worker_column: decision.workers.map(|column| column.name.clone()),
        items,
        workers,
        corrected_side: decision.corrected_side,
    };
    traces[0].header.set_table_pool(&TablePool { joining, shape: decision.shape, doubt: decision.doubt });
}

/// Returns the label of each call. Numbers replace the labels of a column that is reported as unused or may be secret.
fn listed_labels(column: &LabelColumn, call_count: usize, is_used: bool) -> Vec<Option<String>> {
    let keeps_values = is_used && !column.may_be_secret();
    let labels = (0..call_count).map(|call| {
        let label = column.label(call)?;
        Some(if keeps_values { naming::id(label) } else { column.alias(call).to_string() })
    });
    labels.collect()
}

fn set_tasks(trace: &mut Trace, labels: Vec<Option<String>>) {
    let mut known = BTreeMap::new();
    let tasks = &mut trace.header.tasks;
    for (step, label) in trace.steps.iter_mut().zip(labels) {
        let Some(label) = label else { continue };
        step.task = Some(*known.entry(label).or_insert_with_key(|id| {
            tasks.push(TraceTask { id: id.clone(), ..TraceTask::default() });
            TaskId::at(tasks.len() - 1)
        }));
    }
}
