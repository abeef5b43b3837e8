//! The sentences that differ for the log of a worker pool, whose size is a number of workers and whose one request is
//! the whole job.

use serde_json::{Value, json};

use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::wording::ledger::counted;
use crate::report::wording::logged_load::{BEYOND_THE_LOG, describe_limit, suggested_limit};

/// Names a size: `8 workers`, or `a concurrency of 8`.
pub(super) fn size(answer: &WorkflowSweep, size: u32) -> String {
    if answer.pool().is_some() { plural(size, "worker") } else { format!("a concurrency of {size}") }
}

/// Says at which size a figure holds: `with 8 workers`, or `at a concurrency of 8`.
pub(super) fn at_size(answer: &WorkflowSweep, count: u32) -> String {
    format!("{} {}", if answer.pool().is_some() { "with" } else { "at" }, size(answer, count))
}

/// Returns a line such as "Recorded: 400 tasks on 32 workers in 3m 26s (simulated: 3m 26s)."
pub(super) fn describe_recording(answer: &WorkflowSweep) -> Option<String> {
    let pool = answer.pool()?;
    let (recorded, simulated) = answer.recorded.as_ref()?.reproduction.seconds;
    let mut sentences = vec![format!(
        "Recorded: {} on {} in {} (simulated: {}).",
        counted(pool.task_count, "task"),
        counted(pool.workers, "worker"),
        number::seconds(recorded),
        number::seconds(simulated)
    )];
    if pool.failed_tasks > 0 {
        let tasks = counted(pool.failed_tasks, "task");
        sentences.push(format!("{tasks} ended in an error, and no time is added for finishing that work."));
    }
    Some(sentences.join(" "))
}

/// Says what became of the refusals in the log.
pub(super) fn describe_refusals(answer: &WorkflowSweep) -> Option<String> {
    let pool = answer.pool().filter(|pool| pool.refusals > 0)?;
    let refusals = counted(pool.refusals, "refusal");
    Some(match pool.limit {
        Some(limit) if !answer.states_limits => suggested_limit(pool.refusals, limit),
        Some(limit) => format!("{refusals} suggest {}; your rate_limits replace it.", describe_limit(limit)),
        None if answer.workflow.recording()?.omits_refusals => {
            format!("Your rate_limits replace the log's {refusals}.")
        }
        None => format!("The log has {refusals}, but no evidence of a rate limit, so every size repeats them."),
    })
}

/// Returns true for a pool that is simulated without any rate limit, because its log shows none.
pub(super) fn assumes_no_limit(answer: &WorkflowSweep) -> bool {
    answer.pool().is_some_and(|pool| pool.limit.is_none()) && !answer.states_limits
}

/// Says what the advice assumes, if it is for more workers than the log had.
pub(super) fn advice_beyond_log(answer: &WorkflowSweep) -> Option<String> {
    let workers = answer.pool()?.workers;
    let advised = answer.advised().map(|row| &answer.result.rows[row]);
    let largest = advised.filter(|row| row.is_extrapolated() == Some(true)).map(|row| row.agents).max()?;
    Some(format!("The log had {workers} workers, so this assumes that your provider keeps up with {largest}."))
}

/// Names the sizes beyond the log, for a table that cannot mark each of them.
pub(super) fn sizes_beyond_log(answer: &WorkflowSweep) -> Option<String> {
    let workers = answer.pool()?.workers;
    let has_any = answer.result.rows.iter().any(|row| row.is_extrapolated() == Some(true));
    has_any.then(|| format!("Pools of over {workers} workers are {BEYOND_THE_LOG}."))
}

/// Tells how to read requests as a pool, if they ran like one. The text has no final stop.
pub(super) fn hint_for_requests(answer: &WorkflowSweep) -> Option<String> {
    let requests = answer.recorded.as_ref()?.pooled_requests.as_ref()?;
    let mapping = shell_word(&one_line(&format!("task={}", requests.column)));
    Some(format!("These requests ran {} at a time. To size that pool, add --columns {mapping}", requests.slots))
}

pub(super) fn to_json(answer: &WorkflowSweep) -> Value {
    let Some(pool) = answer.pool() else { return Value::Null };
    json!({
        "workers": pool.workers,
        "failed_tasks": pool.failed_tasks,
        "refusals": pool.refusals,
        "rate_limit": pool.limit.map(|limit| json!({ "requests_per_minute": limit.per_minute, "burst": limit.burst })),
    })
}
