//! The summary of an application: a recording of several requests.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::prediction::what_if::{SlowRequests, SlowStep, WorkflowSweep};
use crate::problem::one_line;
use crate::report::recordings::workflow::sameness::{is_same_cost, is_same_time};
use crate::report::render::number;
use crate::report::wording::bill_check::bounded_cost;

/// The maximum number of steps that are named as the reason for slow requests.
const MAX_STEPS: usize = 3;
/// The number of calls is mentioned if slow requests make this many times the calls of the others. Below that, they
/// are slow because each call takes longer.
const MANY_CALLS_FACTOR: f64 = 1.25;

/// Returns the row that the summary describes. There is a summary only for a recording whose current row has
/// percentiles, no load, and few enough failures.
pub(super) fn summarised_row(answer: &WorkflowSweep) -> Option<usize> {
    answer.recorded.as_ref()?;
    let row = answer.current_row()?;
    let current = &answer.rows[row];
    (current.has_percentiles && current.rate.is_none() && !current.is_overloaded()).then_some(row)
}

/// Returns the time, cost and failures of the requests, and what makes the slow ones slow.
pub(super) fn summary(answer: &WorkflowSweep) -> Vec<String> {
    let Some(first_line) = describe_requests(answer) else { return Vec::new() };
    let mut lines = vec![first_line];

    // On a shared server, the recorded times include waits that the figures leave out.
    let has_recorded_times = !answer.is_changed && answer.servers.servers.is_empty();
    if has_recorded_times {
        lines.extend(answer.slow_requests.as_ref().map(slow_sentence));
    }
    lines
}

/// Describes the time, cost and failures of the requests, beside the recorded figures where those differ. For example:
/// "Requests take 8 s (median) and 21 s (p95), and cost $0.04 on average. None of 50 failed."
fn describe_requests(answer: &WorkflowSweep) -> Option<String> {
    let row = summarised_row(answer)?;
    let recorded = answer.recorded.as_ref()?;
    let now = answer.rows[row].stats;
    let before = answer.recorded_beside(row).unwrap_or(now);
    let times = [now.p50()?, now.p95()?];
    let old_times = [before.p50()?, before.p95()?];
    let has_same_times = times.into_iter().zip(old_times).all(|(now, old)| is_same_time(now, old));

    let subject = name_requests(answer, answer.result.rows[row].agents, recorded.reproduction.agents);
    let [p50, p95] = times.map(number::seconds);
    let mut text = format!("{subject} take {p50} (median) and {p95} (p95)");
    if !has_same_times {
        let [old_p50, old_p95] = old_times.map(number::seconds);
        let _ = write!(text, " instead of {old_p50} and {old_p95} as recorded");
    } else if answer.is_changed {
        text.push_str(" as recorded");
    }

    if let Some(cost) = now.cost {
        let _ = write!(text, ", and cost {}", bounded_cost(cost, &answer.bill));
        if let Some(old_cost) = before.cost
            && !is_same_cost(old_cost, cost)
        {
            let _ = write!(text, " instead of {}", number::money(old_cost));
        }
        text.push_str(" on average");
    }

    let failed = recorded.failed + recorded.unanswered;
    let failed = if failed == 0 { "None".to_owned() } else { number::count(failed as u64) };
    let requests = number::count((recorded.requests() + recorded.unanswered) as u64);
    let source = if has_same_times { "" } else { " in the recording" };
    Some(format!("{text}. {failed} of {requests} failed{source}."))
}

/// Returns the subject of the summary, which says how the simulated requests differ from the recorded ones.
fn name_requests(answer: &WorkflowSweep, concurrency: u32, recorded_concurrency: u32) -> String {
    let has_parallel_steps = answer.widest != 1;
    let names_concurrency = concurrency != recorded_concurrency && has_parallel_steps;
    if answer.is_changed && names_concurrency {
        format!("With these changes and a concurrency of {concurrency}, requests")
    } else if answer.is_changed {
        "With these changes, requests".to_owned()
    } else if names_concurrency {
        format!("With a concurrency of {concurrency}, requests")
    } else {
        "Requests".to_owned()
    }
}

fn slow_sentence(slow: &SlowRequests) -> String {
    let parts: Vec<String> = slow.steps.iter().take(MAX_STEPS).map(slow_step).collect();
    format!("The slowest 10 % of requests spend extra time in {}.", parts.join(", "))
}

/// Formats a step with the extra time that slow requests spend in it, as in `search (+4 s)`.
fn slow_step(SlowStep { step, extra_seconds, calls: [slow, others] }: &SlowStep) -> String {
    let calls = if *slow > MANY_CALLS_FACTOR * others {
        format!("; {slow:.1} calls versus {others:.1}")
    } else {
        String::new()
    };
    format!("{} (+{}{calls})", one_line(&step.to_string()), number::seconds(*extra_seconds))
}

pub(super) fn slow_json(slow: &SlowRequests) -> Value {
    let steps = slow.steps.iter().map(|SlowStep { step, extra_seconds, calls: [slow_calls, other_calls] }| {
        json!({
            "kind": step.key(), "name": step.name, "extra_s": extra_seconds, "calls": slow_calls,
            "calls_of_others": other_calls,
        })
    });
    json!({ "requests": slow.count, "extra_s": slow.extra_seconds, "steps": steps.collect::<Value>() })
}
