//! The notes that accompany the answer on a workflow: its job and roles, what was recorded, and what is assumed.

use std::fmt::Write as _;

use crate::experiment::requests::RequestMetric;
use crate::prediction::what_if::{RecordedWorkflow, WorkflowSweep};
use crate::problem::{first_few, one_line, plural};
use crate::report::recordings::workflow::{pool, servers};
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::wording::assumptions::LABEL;
use crate::report::wording::outcome::between;

/// The maximum number of roles that are named.
const MAX_ROLES: usize = 8;
/// With fewer requests, the 95th percentile is little more than the slowest one.
const ENOUGH_REQUESTS: usize = 20;
const NO_LIMIT: &str = "no rate limit (none was seen in the log)";

/// Describes the job of a handwritten workflow. Returns `None` under load, where a run has many requests.
pub(super) fn describe_job(answer: &WorkflowSweep) -> Option<String> {
    if answer.recorded.is_some() || answer.rows.iter().any(|row| row.rate.is_some()) {
        return None;
    }

    // Rows of earlier models have only the mean of their runs.
    let calls = answer.result.rows.iter().filter_map(|row| match row.request_metric(RequestMetric::Calls) {
        Some(calls) => Some(calls.value),
        None => Some(row.llm_calls()?.mean),
    });
    let fewest_calls = calls.clone().reduce(f64::min)?;
    let most_calls = calls.reduce(f64::max)?;
    let count = between(fewest_calls, most_calls, one_decimal);
    Some(format!("Job: a request of {}.", plural(count, "call")))
}

fn one_decimal(value: f64) -> String {
    number::plain((value * 10.0).round() / 10.0)
}

/// The checks and assumptions behind an answer.
pub(super) struct Basis {
    /// The check of Gustafson's law, and the servers that are stated or fitted.
    pub(super) lines: Vec<String>,
    /// Completes "Assumed: ".
    pub(super) assumed: Option<String>,
}

impl Basis {
    pub(super) fn into_lines(self) -> Vec<String> {
        self.lines.into_iter().chain(self.assumed.map(|text| format!("{LABEL} {text}"))).collect()
    }
}

/// Compares a run with few items and a run with many, in each of which the concurrency equals the number of items. By
/// Gustafson's law the runs take equally long, so the throughput grows with the number of items.
fn describe_gustafson_check(answer: &WorkflowSweep) -> Option<String> {
    let check = answer.gustafson.as_ref()?;
    let [few_items, many_items] = check.items;
    let [few_items_seconds, many_items_seconds] = check.seconds;
    let item_ratio = f64::from(many_items) / f64::from(few_items);

    let predicted = format!("{item_ratio:.1}");
    let growth = format!("{:.1}", item_ratio * few_items_seconds / many_items_seconds);
    let contrast = if growth == predicted { ", as it predicts".to_owned() } else { format!(" instead of {predicted}") };
    Some(format!(
        "Gustafson's check: {many_items} items at a concurrency of {many_items} take {}, and {few_items} at \
         {few_items} take {}. The law assumes equal times; the throughput grows {growth} times{contrast}, if the \
         program never waits for a processor.",
        number::seconds(many_items_seconds),
        number::seconds(few_items_seconds),
    ))
}

/// Collects the check of Gustafson's law and the assumptions. A line on the servers replaces the usual assumption.
pub(super) fn basis(answer: &WorkflowSweep) -> Basis {
    let mut lines = Vec::new();
    lines.extend(describe_gustafson_check(answer));

    let warning = answer.recorded.as_ref().and_then(|recorded| small_sample_warning(answer, recorded));
    let with_warning = |text: &str| match &warning {
        Some(warning) => format!("{text} {warning}"),
        None => text.to_owned(),
    };
    if let Some(text) = servers::describe_servers(answer) {
        lines.push(with_warning(&text));
        return Basis { lines, assumed: pool::assumes_no_limit(answer).then(|| format!("{NO_LIMIT}.")) };
    }
    if pool::assumes_no_limit(answer) {
        return Basis { lines, assumed: Some(format!("{NO_LIMIT}, and {}", servers::assumption(answer))) };
    }
    Basis { lines, assumed: answer.recorded.is_some().then(|| with_warning(servers::assumption(answer))) }
}

/// Returns a line that lists the names that `roles.NAME` accepts, or gives the setting for the only role.
pub(super) fn list_roles(answer: &WorkflowSweep) -> Option<String> {
    if let [role] = &answer.roles[..] {
        let setting = shell_word(&one_line(&format!("roles.{role}.time_factor=0.5")));
        return Some(format!("To make the calls twice as fast, add --set {setting}."));
    }

    let roles = first_few(answer.roles.iter().map(|role| one_line(role)), MAX_ROLES);
    let hint = "To make one twice as fast, add --set roles.NAME.time_factor=0.5.";
    (!roles.is_empty()).then(|| format!("Roles: {}. {hint}", roles.join(", ")))
}

/// Describes the recording, if there is one. For example:
/// "Recorded: one run of 9 calls in 40 s at a concurrency of 1 (simulated: 41 s)."
pub(super) fn describe_recording(answer: &WorkflowSweep) -> Option<String> {
    if answer.pool().is_some() {
        return pool::describe_recording(answer);
    }
    let recorded = answer.recorded.as_ref()?;
    let reproduction = recorded.reproduction;
    let calls = plural(one_decimal(recorded.calls), "call");
    let runs = match recorded.runs {
        1 => "one run".to_owned(),
        count => format!("{} requests with a mean", number::count(count as u64)),
    };
    let (recorded_seconds, simulated_seconds) = reproduction.seconds;
    let mut text = format!(
        "Recorded: {runs} of {calls} in {} at a concurrency of {} (simulated: {})",
        number::seconds(recorded_seconds),
        reproduction.agents,
        number::seconds(simulated_seconds)
    );

    let has_load = answer.rows.iter().any(|row| row.rate.is_some());
    // Under load or with several curves, the headline does not compare a change with the recording. The recorded
    // figures are given here instead.
    if answer.is_changed && (has_load || answer.curves.len() > 1) {
        if recorded.runs > 1
            && let Some(p95) = recorded.stats.p95()
        {
            let _ = write!(text, ", with a p95 of {}", number::seconds(p95));
        }
        if let Some(cost) = recorded.stats.cost {
            let _ = write!(text, ", for {}", number::money(cost));
        }
    }
    text.push('.');

    let failed = recorded.failed;
    if failed > 0 {
        if recorded.has_only_failed {
            text.push_str(" Every run ended in an error, so steps may be missing.");
        } else if has_load {
            let _ = write!(text, " The load also includes {failed} that ended in an error.");
        } else {
            let _ = write!(text, " Left out: {failed} that ended in an error.");
        }
    }
    if recorded.without_calls > 0 {
        let _ = write!(text, " Left out: {} without an answered call.", plural(recorded.without_calls, "run"));
    }
    let omits_failures = recorded.unanswered > 0 || (failed > 0 && !recorded.has_only_failed && !has_load);
    if omits_failures {
        text.push_str(" The simulated times, costs and failure rates cover only the other requests.");
    }
    Some(text)
}

/// Warns if only some of the recorded requests are simulated, or else if too few were recorded for percentiles.
fn small_sample_warning(answer: &WorkflowSweep, recorded: &RecordedWorkflow) -> Option<String> {
    let without_load = answer.rows.iter().zip(&answer.result.rows).filter(|(row, _)| row.rate.is_none());
    let fewest_simulated = without_load.map(|(_, point)| point.runs).min();
    if let Some(runs) = fewest_simulated
        && runs < recorded.runs
    {
        return Some(format!("Only the first {runs} of them are simulated; -r {} takes all.", recorded.runs));
    }

    let has_percentiles = answer.rows.iter().any(|row| row.has_percentiles);
    if !has_percentiles || recorded.runs >= ENOUGH_REQUESTS {
        None
    } else if recorded.runs == 1 {
        Some("Every request is like this one; record more for a realistic p95.".to_owned())
    } else {
        Some(format!("Record at least {ENOUGH_REQUESTS} for a realistic p95."))
    }
}
