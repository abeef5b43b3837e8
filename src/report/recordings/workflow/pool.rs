//! The sentences that differ for the log of a worker pool, whose size is a number of workers and whose one request is
//! the whole job.

use serde_json::{Value, json};

use crate::experiment::size_search::TradeOff;
use crate::prediction::what_if::WorkflowSweep;
use crate::problem::{one_line, plural};
use crate::report::listed;
use crate::report::render::number;
use crate::report::wording::bill_check::bounded_cost;
use crate::report::wording::ledger::counted;
use crate::report::wording::logged_load::{BEYOND_THE_LOG, describe_limit, suggested_limit};
use crate::report::wording::trade_off::TradeOffWords;
use crate::trace::pool::{FittedLimit, PoolForm, TaskOrder, WorkerPool};

/// Names a size: `8 workers`, or `a concurrency of 8`.
pub(super) fn size(answer: &WorkflowSweep, size: u32) -> String {
    if answer.pool().is_some() { plural(size, "worker") } else { format!("a concurrency of {size}") }
}

/// Says at which size a figure holds: `with 8 workers`, or `at a concurrency of 8`.
pub(super) fn at_size(answer: &WorkflowSweep, count: u32) -> String {
    format!("{} {}", if answer.pool().is_some() { "with" } else { "at" }, size(answer, count))
}

fn workers(count: usize) -> String {
    if count == 1 { "one worker".to_owned() } else { counted(count, "worker") }
}

/// Returns "40 tasks on 4 workers".
pub(in crate::report) fn describe_job(pool: &WorkerPool) -> String {
    format!("{} on {}", counted(pool.task_count, "task"), workers(pool.workers))
}

/// Says how the workers share the tasks, unless they simply take the next one.
pub(in crate::report) fn describe_form(pool: &WorkerPool) -> Option<String> {
    if let Some(TaskOrder::Serialised { threads }) = pool.order() {
        return Some(format!("{threads} threads took turns, and their calls never overlapped."));
    }
    Some(match pool.form {
        PoolForm::ItemQueue => return describe_stages(pool),
        PoolForm::Batches => {
            "The tasks run in batches of one per worker, and each batch waits for its slowest task.".to_owned()
        }
        PoolForm::CallQueue => "A task queues again for each of its calls.".to_owned(),
        PoolForm::Pipeline => {
            let shares: Vec<String> = pool.stations.iter().map(usize::to_string).collect();
            format!("The tasks pass through a pipeline, whose stations have {} of these workers.", listed(&shares))
        }
    })
}

/// Says that a recorded queue runs dry between its batches, if it has several.
fn describe_stages(pool: &WorkerPool) -> Option<String> {
    pool.recorded.as_ref()?;
    let sizes = pool.stages.iter().map(|stage| stage.tasks.len()).filter(|&tasks| tasks > 1);
    let count = sizes.clone().count();
    let largest = sizes.max()?;
    (count > 1)
        .then(|| format!("The tasks run in {count} batches of up to {largest}, and each waits for the one before."))
}

/// Says that the embeddings hold no worker, if that is so.
pub(in crate::report) fn describe_embeddings(pool: &WorkerPool) -> Option<String> {
    let count = pool.side_embeddings;
    (count > 0).then(|| format!("{} ran beside the workers.", counted(count, "embedding")))
}

/// Returns a line such as "Recorded: 400 tasks on 32 workers in 3m 26s (simulated: 3m 26s)."
pub(super) fn describe_recording(answer: &WorkflowSweep) -> Option<String> {
    let pool = answer.pool()?;
    let (recorded, simulated) = answer.recorded.as_ref()?.reproduction.seconds;
    let mut sentences = vec![format!(
        "Recorded: {} in {} (simulated: {}).",
        describe_job(pool),
        number::seconds(recorded),
        number::seconds(simulated)
    )];
    sentences.extend(describe_form(pool));
    if let Some(embeddings) = describe_embeddings(pool) {
        sentences.push(format!("{embeddings} They are counted and billed, but no rate limit applies to them."));
    }
    if let Some(share) = pool.notable_pause_share() {
        sentences.push(format!(
            "The workers spent {} of their time between calls, which is taken to be their own work. If they waited for \
             a lock or a timer, more workers help less.",
            number::percent(share)
        ));
    }
    if pool.failed_tasks > 0 {
        let tasks = counted(pool.failed_tasks, "task");
        sentences.push(format!("{tasks} ended in an error, and no time is added for finishing that work."));
    }
    Some(sentences.join(" "))
}

/// Says why more workers cannot help a recorded program whose calls ran one at a time.
pub(super) fn explain_sequence(answer: &WorkflowSweep) -> Option<&'static str> {
    match answer.pool()?.order()? {
        TaskOrder::Serialised { .. } => {
            Some("More workers do not help, because something in the program, such as a lock, serialises the calls")
        }
        TaskOrder::Chain => Some("More workers do not help, because each call needs the reply before it"),
        TaskOrder::Free | TaskOrder::MayArrive | TaskOrder::MayBeChains => None,
    }
}

/// Says how to predict a program whose threads no longer wait for each other.
pub(super) fn offer_parallel_calls(answer: &WorkflowSweep) -> Option<String> {
    matches!(answer.pool()?.order()?, TaskOrder::Serialised { .. })
        .then(|| "To predict the program with calls that can overlap, add --columns as=pool.".to_owned())
}

/// Returns the sentences on the limits that the provider stated, and on the refusals in the log.
pub(super) fn describe_limits(answer: &WorkflowSweep) -> Vec<String> {
    describe_stated_limits(answer).into_iter().chain(describe_refusals(answer)).collect()
}

fn describe_stated_limits(answer: &WorkflowSweep) -> Option<String> {
    let limits = answer.pool()?.stated_limits();
    if limits.is_empty() {
        return None;
    }

    let mut models = Vec::new();
    for of_model in limits.chunk_by(|one, next| one.model == next.model) {
        let amounts: Vec<String> =
            of_model.iter().map(|limit| plural(number::count(limit.per_minute), limit.unit.noun())).collect();
        models.push(format!("{} a minute for {}", listed(&amounts), one_line(&of_model[0].model)));
    }
    let ending = if answer.states_limits {
        "Your rate_limits replace it."
    } else {
        "The times include it, and --rate-limit replaces it."
    };
    Some(format!("Your provider's responses state a limit of {}. {ending}", models.join("; ")))
}

/// Says what became of the refusals in the log.
fn describe_refusals(answer: &WorkflowSweep) -> Option<String> {
    let pool = answer.pool().filter(|pool| pool.refusals > 0)?;
    let refusals = counted(pool.refusals, "refusal");
    if let Some(cap) = pool.cap {
        let ending =
            if answer.servers.fitted.is_empty() { "your servers replace it" } else { "--set 'servers=[]' removes it" };
        return Some(format!("{refusals} suggest a cap of {} at once; {ending}.", counted(cap, "call")));
    }
    Some(match pool.limit {
        Some(limit) if !answer.states_limits => suggested_limit(pool.refusals, limit),
        Some(limit) => format!("{refusals} suggest {}; your rate_limits replace it.", describe_limit(limit)),
        None if pool.has_met_stated_limit() && !answer.states_limits => {
            format!("The run reached that limit, so waiting for it replaces the {refusals}.")
        }
        None if answer.workflow.recording()?.omits_refusals => {
            format!("Your rate_limits replace the log's {refusals}.")
        }
        None if !pool.stated_limits().is_empty() => {
            format!("The run stayed below that limit, so every size repeats its {refusals}.")
        }
        None => format!("The log has {refusals}, but no evidence of a rate limit, so every size repeats them."),
    })
}

/// Returns true for a pool that is simulated without any rate limit, because its log shows none.
pub(super) fn assumes_no_limit(answer: &WorkflowSweep) -> bool {
    answer.pool().is_some_and(|pool| pool.limit.is_none() && pool.stated_limits().is_empty()) && !answer.states_limits
}

/// `scope` is the condition under which the pool may grow, if the log leaves that in doubt.
pub(super) fn trade_off_words<'a>(
    answer: &WorkflowSweep,
    trade_off: &'a TradeOff,
    scope: Option<String>,
) -> TradeOffWords<'a> {
    // A cost that leaves out some calls needs the qualifications that the table gives it.
    let is_whole_bill = bounded_cost(1.0, &answer.bill) == number::money(1.0) && !answer.is_unpriced.contains(&true);
    let recorded_cost = answer.recorded.as_ref().filter(|_| answer.is_changed).and_then(|recorded| recorded.stats.cost);
    TradeOffWords { trade_off, member: "worker", group: "pool", scope, quotes_cost: is_whole_bill, recorded_cost }
}

/// Says what the advice assumes, if it is for more workers than the log had.
pub(super) fn advice_beyond_log(answer: &WorkflowSweep) -> Option<String> {
    if explain_sequence(answer).is_some() {
        return None;
    }
    let workers = workers(answer.pool()?.workers);
    let advised = answer.advised().map(|row| &answer.result.rows[row]);
    let largest = advised.filter(|row| row.is_extrapolated == Some(true)).map(|row| row.agents).max()?;
    Some(format!("The log had {workers}, so this assumes that your provider keeps up with {largest}."))
}

/// Names the sizes beyond the log, for a table that cannot mark each of them.
pub(super) fn sizes_beyond_log(answer: &WorkflowSweep) -> Option<String> {
    let workers = workers(answer.pool()?.workers);
    let has_any = answer.result.rows.iter().any(|row| row.is_extrapolated == Some(true));
    has_any.then(|| format!("Pools of over {workers} are {BEYOND_THE_LOG}."))
}

/// Warns that the client may have hidden a rate limit, and offers the logged rate.
pub(super) fn describe_hidden_limit(answer: &WorkflowSweep) -> Option<String> {
    let FittedLimit { per_minute, burst } = answer.hidden_limit?;
    Some(format!(
        "Later calls took much longer than the first ones, as if the client had retried at a rate limit, so no more \
         than {} are advised. To simulate that limit, add \
         --set 'rate_limits=[{{requests_per_minute: {per_minute}, burst: {burst}}}]'; 'rate_limits=[]' rules it out.",
        workers(answer.pool()?.workers)
    ))
}

pub(super) fn to_json(answer: &WorkflowSweep) -> Value {
    let Some(pool) = answer.pool() else { return Value::Null };
    let stated_limits = pool.stated_limits().iter();
    let stated_limits: Vec<Value> = stated_limits
        .map(|limit| json!({ "model": limit.model, "unit": limit.unit, "per_minute": limit.per_minute }))
        .collect();
    let serial_threads = match pool.order() {
        Some(TaskOrder::Serialised { threads }) => Some(threads),
        _ => None,
    };
    let outside_calls = pool.time_outside_calls();
    json!({
        "workers": pool.workers,
        "failed_tasks": pool.failed_tasks,
        "refusals": pool.refusals,
        "rate_limit": pool.limit.map(|limit| json!({ "requests_per_minute": limit.per_minute, "burst": limit.burst })),
        "form": pool.form,
        "concurrency_cap": pool.cap,
        "stated_limits": stated_limits,
        "serial_threads": serial_threads,
        "span_s": pool.duration.as_secs(),
        "before_calls_s": outside_calls.map(|[before, _]| before.as_secs()),
        "after_calls_s": outside_calls.map(|[_, after]| after.as_secs()),
    })
}

/// Returns the number of tasks of a pool that is simulated with one other number than its log has.
pub(super) fn other_items(answer: &WorkflowSweep) -> Option<usize> {
    let recorded = answer.pool().filter(|_| answer.curves.len() == 1)?.task_count;
    let [fewest, most] = answer.gustafson.as_ref()?.items.map(|items| items as usize);
    if fewest == recorded { Some(most) } else { (most == recorded).then_some(fewest) }
}
