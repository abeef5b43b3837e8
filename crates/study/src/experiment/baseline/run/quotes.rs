//! Counts the input tokens that repeat the replies of other tasks.
//!
//! The length of a reply is chance. If all tasks read one plan, that chance moves all their inputs alike, so the
//! differences between the tasks do not show it.

use std::collections::BTreeMap;

use super::record::RunRecord;
use crate::trace::{Trace, TraceStep};

pub(super) fn quoted_tokens(trace: &Trace) -> u64 {
    let mut calls: Vec<&TraceStep> = trace.steps.iter().filter(|step| step.is_call()).collect();
    calls.sort_by_key(|call| call.start);
    if trace.header.is_from_recorder() { recorded_quotes(trace, &calls) } else { quotes_of_plan(&calls) }
}

/// Takes each recorded quotation to be the whole of the quoted task's latest reply.
fn recorded_quotes(trace: &Trace, calls: &[&TraceStep]) -> u64 {
    let mut latest_replies: BTreeMap<&str, u64> = BTreeMap::new();
    let mut quoted = 0;
    for call in calls {
        quoted += call.quoted_tasks().filter_map(|task| latest_replies.get(task)).sum::<u64>();
        if let Some(task) = call.task.and_then(|task| trace.header.tasks.get(task.index())) {
            latest_replies.insert(&task.id, output_tokens(call));
        }
    }
    quoted
}

/// Other logs name no quotations. A call that runs alone before parallel calls is taken for a plan that all read.
fn quotes_of_plan(calls: &[&TraceStep]) -> u64 {
    match calls {
        [plan, first, second, ..] if plan.end <= first.start && second.start < first.end => {
            output_tokens(plan) * (calls.len() as u64 - 1)
        }
        _ => 0,
    }
}

fn output_tokens(call: &TraceStep) -> u64 {
    call.usage.output.map_or(0, u64::from)
}

/// Returns the share by which longer or shorter quoted replies can explain a change in the input of a task. They are
/// taken to double at most, because a program that quotes much more has changed.
pub(super) fn explained_share(runs: [&RunRecord; 2]) -> f64 {
    let [before, now] = runs.map(|run| Some(run.quoted_tokens? as f64 / run.task_count() as f64));
    let tokens = match (before, now) {
        (Some(before), Some(now)) => (now - before).abs().min(before),
        (before, now) => before.or(now).unwrap_or(0.0),
    };
    tokens * runs[0].task_count() as f64 / runs[0].sum(|task| task.input_tokens).max(1.0)
}

/// Returns the share of a run's input that repeats the replies of other tasks.
pub(super) fn quoted_share(run: &RunRecord) -> f64 {
    run.quoted_tokens.unwrap_or(0) as f64 / run.sum(|task| task.input_tokens).max(1.0)
}
