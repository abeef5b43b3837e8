//! The load of a workflow, its capacity, and what overload and failed calls do to its requests.
//!
//! The "load" is the number of requests that arrive per minute. A resource "sustains" the highest load that it can
//! serve in the long run.

use crate::experiment::PointResult;
use crate::experiment::requests::{Bottleneck, Demand, LimitUse, Load, RequestMetric};
use crate::experiment::result::is_agents;
use crate::prediction::what_if::{MAX_ADVISED_FAILURES, WorkflowRow, WorkflowSweep};
use crate::problem::{Note, one_line, plural};
use crate::record::IncidentKind;
use crate::report::recordings::workflow::pool;
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::sweeps::request_sentences;
use crate::report::sweeps::request_table::{self, RequestRow};

/// A number of busy slots that is this close to a whole number counts as that number.
const SLOT_ROUNDING: f64 = 1e-4;
const NOUN: &str = "request";

pub(super) fn per_minute(rate: f64) -> String {
    request_table::per_minute(rate, NOUN)
}

/// Describes the requests of each row for the table and the sentences that streams have too.
pub(super) fn request_rows(answer: &WorkflowSweep) -> Vec<RequestRow> {
    answer.rows.iter().zip(&answer.result.rows).map(|(row, point)| request_row(answer, row, point)).collect()
}

/// Returns the time and the cost of a row under load, for a headline.
pub(super) fn figures(answer: &WorkflowSweep, row: usize) -> String {
    request_sentences::figures(&request_row(answer, &answer.rows[row], &answer.result.rows[row]), NOUN)
}

fn request_row(answer: &WorkflowSweep, row: &WorkflowRow, point: &PointResult) -> RequestRow {
    let judged = if row.has_percentiles { RequestMetric::P95 } else { RequestMetric::Mean };
    let mut requests = RequestRow::new(point, judged);

    // Rows of earlier models lack the pooled figures.
    if !point.has_requests() {
        let mean = if row.rate.is_none() { row.stats.mean() } else { None };
        requests.times = [mean, row.stats.p50(), row.stats.p95(), None];
        requests.success = if row.rate.is_none() { point.metric("all_right").map(|share| share.mean) } else { None };
    }
    if requests.tokens.is_none()
        && let (Some(input), Some(output)) = (point.input_tokens(), point.output_tokens())
    {
        requests.tokens = Some((input.mean + output.mean) / row.requests as f64);
    }
    // A recording has too few requests for a p99, and the summary states its failures.
    if answer.recorded.is_some() {
        requests.success = None;
        if row.rate.is_none() {
            requests.times[RequestMetric::P99 as usize] = None;
        }
    }

    // Without load, only a rate limit makes the capacity worth a mention.
    let serves_requests = answer.pool().is_none();
    let tightest =
        row.tightest().filter(|demand| row.rate.is_some() || (serves_requests && demand.bottleneck.limit().is_some()));
    RequestRow {
        cost: row.stats.cost,
        is_cost_lower_bound: answer.bill.is_lower_bound,
        rate: row.rate.filter(|rate| rate.is_finite()),
        load: tightest.and_then(|_| Load::on_tightest(&row.demands)),
        resource: tightest.map_or_default(|demand| name_resource(row, demand)),
        resource_kind: tightest.map(|demand| bottleneck_name(&demand.bottleneck)),
        is_overloaded: row.is_overloaded(),
        sheds_load: row.fails_too_often(),
        ..requests
    }
}

/// Names a resource with its size, as the subject of a sentence: `8 workers`, or `the rate limit`.
fn name_resource(row: &WorkflowRow, demand: &Demand) -> String {
    match (&demand.bottleneck, demand.slots) {
        (Bottleneck::Limit(limit), _) if limit.model.is_none() && row.limits().len() == 1 => {
            "the rate limit".to_owned()
        }
        (bottleneck, Some(slots)) => name_slots(bottleneck, slots),
        (bottleneck, None) => format!("the {}", bottleneck_name(bottleneck)),
    }
}

/// Returns `8 workers` or `2 slots for approve`.
pub(crate) fn name_slots(bottleneck: &Bottleneck, count: u32) -> String {
    match bottleneck {
        Bottleneck::Pool => plural(count, "worker"),
        Bottleneck::Tool(name) => format!("{} for {}", plural(count, "slot"), one_line(name)),
        Bottleneck::Server(_) | Bottleneck::Limit(_) => plural(count, "server slot"),
        Bottleneck::ConcurrentCalls(_) => plural(count, "concurrent call"),
    }
}

/// Names a bottleneck without an article.
pub(crate) fn bottleneck_name(bottleneck: &Bottleneck) -> String {
    match bottleneck {
        Bottleneck::Pool => "pool of workers".to_owned(),
        Bottleneck::Tool(name) => format!("tool {}", one_line(name)),
        Bottleneck::Server(_) => "model server".to_owned(),
        Bottleneck::Limit(limit) => limit_name(limit),
        Bottleneck::ConcurrentCalls(_) => "limit on concurrent calls".to_owned(),
    }
}

/// States the load and the capacity, as far as all rows share them and the warning of an overload does not.
pub(super) fn describe_capacity(answer: &WorkflowSweep) -> Option<String> {
    let rows = request_rows(answer);
    let mut sentences = Vec::new();
    // One recorded job is not a service, so the number of such jobs a minute is of no interest.
    let is_one_job = answer.recorded.as_ref().is_some_and(|recorded| recorded.runs == 1);
    if !is_one_job || answer.rows.iter().any(|row| row.rate.is_some()) {
        sentences.extend(request_sentences::describe_load(&rows, NOUN));
    }
    // Only the advice on slots for a single condition under load names the cost.
    let names_no_cost = answer.slots.advice.len() > 1 || answer.rows.iter().all(|row| row.rate.is_none());
    if !answer.slots.advice.is_empty() && names_no_cost {
        sentences.extend(request_sentences::describe_common_figures(&rows, NOUN));
    }

    // Rows that are overloaded or have not settled get warnings of their own.
    if answer.result.rows.iter().any(|row| row.steadiness.is_some_and(|found| found.is_steady)) {
        sentences.push("The times are those of the steady state.".to_owned());
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

pub(super) fn are_all_beyond_capacity(answer: &WorkflowSweep) -> bool {
    answer.rows.iter().all(WorkflowRow::exceeds_capacity)
}

/// Names the fewest slots that keep up in the least overloaded row, if the same pool or tool is overloaded in all rows.
pub(super) fn suggest_slots(answer: &WorkflowSweep) -> Option<String> {
    if !are_all_beyond_capacity(answer) || !answer.slots.advice.is_empty() {
        return None;
    }

    let bottleneck = &answer.rows.first()?.tightest()?.bottleneck;
    if !matches!(bottleneck, Bottleneck::Pool | Bottleneck::Tool(_)) {
        return None;
    }

    let mut busy_by_row = Vec::new();
    for row in &answer.rows {
        let demand = row.tightest().filter(|demand| demand.bottleneck == *bottleneck)?;
        // A sampled utilisation may be slightly below 1.
        busy_by_row.push(f64::from(demand.slots?) * demand.utilisation?.max(1.0));
    }
    let (row, &busy_slots) = busy_by_row.iter().enumerate().min_by(|(_, a), (_, b)| a.total_cmp(b))?;
    let needed = (busy_slots + SLOT_ROUNDING).floor() as u32 + 1;
    let setting = format!("{}={needed}", one_line(&bottleneck.key()));
    let other = answer.rows[row].demands.iter().find(|demand| demand.is_overloaded && demand.bottleneck != *bottleneck);
    let caveat =
        other.map_or(String::new(), |other| format!(" The {} is overloaded too.", bottleneck_name(&other.bottleneck)));
    Some(format!(
        "This load needs at least {}{}: --set {}.{caveat}",
        name_slots(bottleneck, needed),
        name_point(answer, row),
        shell_word(&setting)
    ))
}

pub(super) fn describe_overload(answer: &WorkflowSweep) -> Option<String> {
    request_sentences::describe_overload(&request_rows(answer), NOUN, &|row| condition_clause(answer, row))
}

/// Returns the warning that some times have not settled, or else that a stated count hides a slower steady state.
pub(super) fn steady_state_warning(answer: &WorkflowSweep) -> Option<Note> {
    let unsettled = request_sentences::describe_unsettled(&answer.result.rows, &|row| name_by_resource(answer, row));
    unsettled.or_else(|| answer.diagnosis.as_ref()?.stream.clone())
}

/// Names a row as in ` with 11 workers` if only the slots vary, and otherwise by all that varies.
fn name_by_resource(answer: &WorkflowSweep, row: usize) -> String {
    let point = &answer.result.rows[row];
    let has_one_concurrency = answer.result.rows.iter().all(|other| other.agents == point.agents);
    if let [(axis, bottleneck)] = &answer.slots.axes[..]
        && let Ok(slots) = point.axes[*axis].parse()
        && has_one_concurrency
        && condition_clause(answer, row).is_empty()
    {
        return format!(" with {}", name_slots(bottleneck, slots));
    }
    name_point(answer, row)
}

/// Returns ` with KEY = VALUE` for the axes that vary, other than slots and the concurrency; or nothing.
pub(super) fn condition_clause(answer: &WorkflowSweep, row: usize) -> String {
    let result = &answer.result;
    let mut parts = Vec::new();
    for axis in answer.slots.conditions(result) {
        let value = &result.rows[row].axes[axis];
        if result.rows.iter().any(|other| other.axes[axis] != *value) {
            parts.push(format!("{} = {value}", short_axis_path(&result.axes[axis])));
        }
    }
    if parts.is_empty() { String::new() } else { format!(" with {}", one_line(&parts.join(", "))) }
}

/// Names the values of a row on the axes other than the concurrency, as in `items = 8, rounds = 2`.
pub(super) fn describe_settings(answer: &WorkflowSweep, row: usize) -> String {
    let values = answer.result.axes.iter().zip(&answer.result.rows[row].axes).filter(|(path, _)| !is_agents(path));
    let parts = values.map(|(path, value)| format!("{} = {value}", short_axis_path(path)));
    parts.collect::<Vec<_>>().join(", ")
}

/// Returns the path of an axis as users write it.
pub(super) fn short_axis_path(path: &str) -> &str {
    path.trim_start_matches("workload.").trim_start_matches("workflow.")
}

/// Names the diagnosed row, if there is one.
pub(super) fn diagnosed_point(answer: &WorkflowSweep) -> String {
    answer.focus_row().map_or_default(|row| name_point(answer, row))
}

/// Names a row by what varies: ` at a concurrency of 8 with KEY = VALUE`. Empty if it is the only row.
fn name_point(answer: &WorkflowSweep, row: usize) -> String {
    let agents = answer.result.rows[row].agents;

    let mut parts = Vec::new();
    if answer.result.rows.iter().any(|other| other.agents != agents) {
        parts.push(format!(" {}", pool::at_size(answer, agents)));
    }
    if answer.curves.len() > 1 {
        parts.push(format!(" with {}", one_line(&describe_settings(answer, row))));
    }
    parts.concat()
}

/// Names a limit without an article: `token limit of gpt-6-sol`.
pub(super) fn limit_name(limit: &LimitUse) -> String {
    let model = limit.model.as_ref().map_or(String::new(), |model| format!(" of {}", one_line(model)));
    format!("{} limit{model}", limit.unit)
}

/// Points out a recorded `max_tokens` that would use up a limit sooner than any other.
pub(super) fn max_tokens_warning(limits: &[LimitUse]) -> Option<String> {
    let rates = limits.iter().filter_map(|limit| Some((limit, limit.per_minute / limit.with_max_tokens?)));
    let (limit, rate) = rates.min_by(|(_, a), (_, b)| a.total_cmp(b))?;
    (rate < LimitUse::tightest(limits)?.sustained()).then(|| {
        format!(
            "The calls set max_tokens, which is not counted here. OpenAI counts it, and the {} then sustains only {}: \
             add counts_max_tokens: true to it.",
            limit_name(limit),
            per_minute(rate)
        )
    })
}

/// Returns ` (64 % fail)` for a row whose timeouts or fallbacks fail so often that its times alone would mislead.
pub(super) fn failure_clause(row: &WorkflowRow) -> String {
    let share = row.stats.failed_share;
    let is_notable = row.fails_by_design && share > MAX_ADVISED_FAILURES;
    if is_notable { format!(" ({} fail)", number::percent(share)) } else { String::new() }
}

/// Reports the highest share of failed requests among the best rows. For example:
/// "4 % of the requests fail, and the time leaves them out. A call has 3 attempts."
pub(super) fn describe_failures(answer: &WorkflowSweep) -> Option<String> {
    let failed_share = |row: usize| answer.rows[row].stats.failed_share;
    let row = answer
        .best_rows()
        .max_by(|&a, &b| failed_share(a).total_cmp(&failed_share(b)))
        .filter(|&row| failed_share(row) > 0.0)?;
    let worst = &answer.rows[row];
    let is_under_load = worst.rate.is_some();

    let share = number::percent(failed_share(row));
    let settings_clause =
        if answer.curves.len() > 1 { format!("With {}, ", describe_settings(answer, row)) } else { String::new() };
    let effect_on_times = if worst.is_overloaded() {
        ""
    } else if worst.fails_by_design {
        ", and their times end at the failure"
    } else if is_under_load || worst.handles_failures {
        "; they end early, which lowers the times and the cost"
    } else {
        ", and the time leaves them out"
    };
    let attempts = plural(worst.attempts, "attempt");
    let mut text = format!("{settings_clause}{share} of the requests fail{effect_on_times}. A call has {attempts}.");

    let refused_calls = answer.result.rows[row].incident(IncidentKind::CallRefused as usize);
    if is_under_load && refused_calls.is_some_and(|calls| calls > 0.0) {
        text.push_str(" brooks optimal --objective load finds the highest load.");
    }
    Some(text)
}
