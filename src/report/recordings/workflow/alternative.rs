//! The two answers for a log that cannot show whether its tasks are independent.

use serde_json::{Value, json};

use crate::prediction::what_if::{AlternativeAnswer, WorkflowSweep};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::wording::ledger::counted;
use crate::trace::pool::{PoolDoubt, PoolForm, TaskOrder, WorkerPool};

/// Returns "If the 40 tasks are independent", for a pool whose times are no evidence of that.
pub(super) fn condition(answer: &WorkflowSweep) -> Option<String> {
    if answer.pool()?.order() == Some(TaskOrder::MayArrive) {
        return Some("If all tasks are ready at the start".to_owned());
    }
    let pool = answer.pool()?;
    let may_be_ordered = pool.workers == 1 || pool.form == PoolForm::Batches || may_be_chains(answer);
    if !pool.is_assumed || !may_be_ordered {
        return None;
    }
    if has_other_items(answer) {
        return Some("If the tasks are independent".to_owned());
    }
    let tasks = pool.stages.iter().map(|stage| stage.tasks.len()).max()?.min(pool.task_count);
    Some(format!("If the {} are independent", counted(tasks, "task")))
}

fn may_be_chains(answer: &WorkflowSweep) -> bool {
    answer.pool().and_then(WorkerPool::order) == Some(TaskOrder::MayBeChains)
}

/// Gives both answers in the place of the advice, if that would rest on calls that may form chains.
pub(super) fn both_answers(answer: &WorkflowSweep) -> Option<String> {
    let both = answer.both_answers()?;
    let workers = plural(both.workers, "worker");
    let independent = number::seconds(both.independent_s);
    Some(format!(
        "No size is advised, because each call of a thread may need the one before. If the calls are independent, \
         {workers} take {independent}; add --columns as=pool."
    ))
}

/// Gives the second answer with its reason, and the option that selects it.
pub(super) fn sentence(answer: &WorkflowSweep) -> Option<String> {
    let other = answer.alternative?;
    let proviso = if answer.is_changed || answer.states_limits {
        " without your changes"
    } else if has_other_items(answer) {
        " for only the recorded calls"
    } else {
        ""
    };
    if let Some(both) = answer.both_answers() {
        return Some(format!(
            "If they are not, it stays at {}{proviso}. To find out, run the program with brooks rehearse.",
            number::seconds(both.chained_s)
        ));
    }

    let time = format!("{}{proviso}", number::seconds(other.seconds));
    let statement = if let Some(doubt) = other.doubt {
        let verb = if other.workers == 1 { "takes" } else { "take" };
        format!("{}, {} {verb} {time}", describe_doubt(doubt), plural(other.workers, "worker"))
    } else if answer.pool()?.form == PoolForm::Batches {
        format!("If each batch needs the one before, it stays at {time}")
    } else if answer.pool()?.order() == Some(TaskOrder::MayArrive) {
        format!(
            "The starts suggest that a timer paces the tasks, or that they arrive over time. If so, it stays at {time}"
        )
    } else if other.workers == 1 || may_be_chains(answer) {
        format!("If each task needs the one before, it stays at {time}")
    } else {
        format!("The pauses between tasks are uneven. If the tasks arrived over time, it stays at {time}")
    };
    Some(format!("{statement}; add {}.", option(other)))
}

/// Says that overlapping requests are single calls, and offers the pool unless a second answer does.
pub(super) fn describe_single_calls(answer: &WorkflowSweep) -> Option<String> {
    let overlap = answer.recorded.as_ref()?.overlap?;
    if !overlap.are_single_calls || answer.rows.iter().any(|row| row.rate.is_some()) {
        return None;
    }
    let offer = if overlap.may_be_pool && answer.alternative.is_none() {
        " If they are independent tasks of one job, add --columns as=pool to find the best number of workers."
    } else {
        ""
    };
    Some(format!("Each request is one call, and several ran at once.{offer}"))
}

/// Gustafson's law is checked exactly if the sweep has another number of items than the log.
fn has_other_items(answer: &WorkflowSweep) -> bool {
    answer.gustafson.is_some()
}

fn describe_doubt(doubt: PoolDoubt) -> &'static str {
    match doubt {
        PoolDoubt::Arrivals => "The calls seem to arrive over time. If they are independent tasks of one job",
        PoolDoubt::Prompts => "The prompts seem to contain earlier replies. If the tasks are independent all the same",
        PoolDoubt::Chains => "A column divides the calls into a few chains. If their order does not matter",
        PoolDoubt::NoItems => "No column names items. If the calls are independent",
        PoolDoubt::Requests => "Each request started as another ended. If they are independent tasks of one job",
    }
}

fn option(other: AlternativeAnswer) -> String {
    format!("--columns {}", other.mapping())
}

pub(super) fn to_json(answer: &WorkflowSweep) -> Value {
    let Some(other) = answer.alternative else { return Value::Null };
    json!({ "option": option(other), "agents": other.workers, "makespan_s": other.seconds })
}
