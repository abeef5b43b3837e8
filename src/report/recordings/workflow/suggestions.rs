//! The ranked list of changes to try on a workflow, as a table and as JSON.
//!
//! Each change, such as a faster step or another model, was simulated alone. Its effects are relative to a base row.

use serde_json::{Value, json};

use crate::prediction::what_if::{RequestStats, Suggestion, Suggestions, WorkflowChange, WorkflowRow, WorkflowSweep};
use crate::problem::{one_line, plural};
use crate::report::recordings::workflow::steps;
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::Interval;

/// A change from further down the list is shown too if its cost is below this share of the cost of every shown change.
const CLEARLY_CHEAPER: f64 = 0.95;

fn change_name(change: &WorkflowChange) -> String {
    let name = match change {
        WorkflowChange::Faster { step, .. } if step.key() == "retries" => "half the retries".to_owned(),
        WorkflowChange::Faster { step, .. } if step.key() == "untraced" => {
            format!("code in {} twice as fast", step.name)
        }
        // A bare number, such as the id of a worker, would read as a team size.
        WorkflowChange::Faster { step, .. } if step.key() == "role" && step.name.parse::<u64>().is_ok() => {
            format!("role {} twice as fast", step.name)
        }
        WorkflowChange::Faster { step, .. } => format!("{} twice as fast", step.name),
        WorkflowChange::Rounds { role, most, before } => format!("{role}: {}, not {before}", plural(most, "round")),
        WorkflowChange::Model { role, model } => format!("{role} on {model}"),
        WorkflowChange::Concurrency(concurrency) => format!("a concurrency of {concurrency}"),
    };
    one_line(&name).into_owned()
}

/// Returns the arguments that make a change.
fn arguments(change: &WorkflowChange) -> String {
    let (path, value) = change.setting();
    match change {
        WorkflowChange::Concurrency(concurrency) => format!("-n {concurrency}"),
        _ => format!("--set {}", shell_word(&one_line(&format!("{path}={value}")))),
    }
}

/// Formats a relative change: `-21 %`.
fn relative_change(new: Option<f64>, old: Option<f64>) -> Option<String> {
    let percent = (100.0 * (new? / old? - 1.0)).round();
    Some(if percent == 0.0 { "0 %".to_owned() } else { format!("{percent:+} %") })
}

/// Returns the cost of a request after a change. An unknown cost ranks last.
fn cost(suggestion: &Suggestion) -> f64 {
    suggestion.stats.cost.unwrap_or(f64::INFINITY)
}

/// Returns the first `max_rows` entries. If a later entry is clearly cheaper than all of them, it replaces the last
/// one. The first entry is never replaced.
fn select_entries<'a>(list: &[&'a Suggestion], max_rows: usize) -> Vec<&'a Suggestion> {
    let mut shown: Vec<&Suggestion> = list.iter().copied().take(max_rows).collect();
    let cheapest = list.iter().copied().skip(max_rows).min_by(|a, b| cost(a).total_cmp(&cost(b)));
    if let Some(cheapest) = cheapest
        && max_rows > 1
        && shown.iter().all(|other| cost(cheapest) < CLEARLY_CHEAPER * cost(other))
    {
        shown[max_rows - 1] = cheapest;
    }
    shown
}

/// Returns true if the table of steps already shows what halving each step saves.
fn is_halving_among_steps(answer: &WorkflowSweep) -> bool {
    steps::are_on_screen(answer) && answer.diagnosis.as_ref().is_some_and(|diagnosis| !diagnosis.roles.is_empty())
}

/// Returns the share of the time that halving a step saves, for each step that has such a figure in the [`table`].
pub(super) fn savings_of_halving(answer: &WorkflowSweep) -> Vec<(String, Interval)> {
    let Some(Suggestions { row, list, .. }) = &answer.suggestions else { return Vec::new() };
    let base = &answer.rows[*row];
    if is_halving_among_steps(answer) || base.fails_too_often() {
        return Vec::new();
    }

    let time = if base.has_percentiles { RequestStats::p95 } else { RequestStats::mean };
    let comparable = list.iter().filter(|entry| !base.would_fail_too_often(&entry.stats));
    let savings = comparable.filter_map(|entry| {
        let WorkflowChange::Faster { step, .. } = &entry.change else { return None };
        let estimate = 1.0 - time(&entry.stats)? / time(&base.stats)?;
        estimate.is_finite().then(|| (step.to_string(), Interval { estimate, half_width: 0.0 }))
    });
    savings.collect()
}

/// Returns the caption and the table of at most `max_rows` entries, if any change helps.
pub(super) fn table(answer: &WorkflowSweep, max_rows: usize) -> Option<(String, Table)> {
    let Suggestions { row, list, .. } = answer.suggestions.as_ref()?;
    let mut list: Vec<&Suggestion> = list.iter().collect();
    if is_halving_among_steps(answer) {
        list.retain(|entry| !matches!(entry.change, WorkflowChange::Faster { .. }));
    }
    let base = &answer.rows[*row];
    let shown = select_entries(&list, max_rows);
    if shown.is_empty() {
        return None;
    }

    let mut table = Table::new(columns(base));
    for suggestion in &shown {
        table.push(cells(suggestion, base));
    }
    table.retain(|_, cells| cells.iter().any(|cell| **cell != Cell::none()));
    Some((caption(answer, *row, &shown, list.len()), table))
}

/// Returns the columns, in the order of `cells`. The titles of the times depend on the figures that `base` has.
fn columns(base: &WorkflowRow) -> Vec<Column> {
    let time_title = if base.has_percentiles { "p95" } else { "time" };
    let typical_title = if base.rate.is_some() { "p50" } else { "mean" };
    vec![
        Column::text("change", "change"),
        Column::number("time", time_title),
        Column::number("effect", ""),
        Column::number("typical", typical_title),
        Column::number("cost", "cost"),
        Column::number("failed", "failed"),
        Column::text("setting", "setting"),
    ]
}

/// Returns a caption such as "What to try (each simulated alone, starting from 4 workers; 6 of 9, -v shows all)".
fn caption(answer: &WorkflowSweep, base_row: usize, shown: &[&Suggestion], total_count: usize) -> String {
    let (first_curve, _) = &answer.curves[0];
    let concurrency_matters = first_curve.len() > 1 && answer.widest > 1;
    let size = answer.result.rows[base_row].agents;
    let concurrency = if !concurrency_matters {
        String::new()
    } else if answer.pool().is_some() {
        format!(", starting from {}", plural(size, "worker"))
    } else {
        format!(", starting from {size} at once")
    };
    let quality =
        if shown.iter().any(|entry| entry.change.affects_quality()) { "; quality is not predicted" } else { "" };
    let truncation = if shown.len() < total_count {
        format!("; {} of {total_count}, -v shows all", shown.len())
    } else {
        String::new()
    };
    format!("What to try (each simulated alone{concurrency}{quality}{truncation})")
}

/// Returns the cells of a change, whose effects are relative to the row `base`.
fn cells(Suggestion { change, stats, has_unknown_speed, .. }: &Suggestion, base: &WorkflowRow) -> Vec<Cell> {
    let time = if base.has_percentiles { RequestStats::p95 } else { RequestStats::mean };
    let typical = if base.rate.is_some() { RequestStats::p50 } else { RequestStats::mean };
    let before = &base.stats;

    // Failed requests end early, so times and costs mislead if too many fail.
    let has_few_failures = !base.would_fail_too_often(stats);
    let compares_cost = has_few_failures && !base.fails_too_often();
    let compares_time = compares_cost && !has_unknown_speed;
    let time_cell = if *has_unknown_speed {
        Cell::text("unknown")
    } else if has_few_failures {
        Cell::shown(time(stats), number::seconds)
    } else {
        Cell::none()
    };

    vec![
        Cell::text(change_name(change)),
        time_cell,
        effect_cell(compares_time, time(stats), time(before)),
        effect_cell(compares_time && base.has_percentiles, typical(stats), typical(before)),
        effect_cell(compares_cost, stats.cost, before.cost),
        // The share of failures after the change is shown only if some requests failed before it.
        Cell::shown((before.failed_share > 0.0).then_some(stats.failed_share), number::percent),
        Cell::text(arguments(change)),
    ]
}

fn effect_cell(is_comparable: bool, new: Option<f64>, old: Option<f64>) -> Cell {
    if is_comparable { Cell::optional(relative_change(new, old), Cell::text) } else { Cell::none() }
}

pub(super) fn to_json(answer: &WorkflowSweep) -> Value {
    let Some(Suggestions { row, list, is_sampled, .. }) = &answer.suggestions else { return Value::Null };
    let changes: Value = list.iter().map(|suggestion| suggestion_json(suggestion, &answer.rows[*row])).collect();
    json!({ "row": row, "sampled": is_sampled, "changes": changes })
}

fn suggestion_json(
    Suggestion { change, stats: figures, has_unknown_speed, .. }: &Suggestion,
    base: &WorkflowRow,
) -> Value {
    let kind = match change {
        WorkflowChange::Faster { step, .. } => step.key(),
        WorkflowChange::Rounds { .. } => "rounds",
        WorkflowChange::Model { .. } => "model",
        WorkflowChange::Concurrency(_) => "concurrency",
    };
    let mean = if base.rate.is_none() { figures.mean() } else { None };

    json!({
        "kind": kind, "change": change_name(change), "arguments": arguments(change),
        "time_s": mean, "request_p50_s": figures.p50(),
        "request_p95_s": figures.p95(), "request_cost": figures.cost, "failed_share": figures.failed_share,
        "overloaded": base.would_fail_too_often(figures), "affects_quality": change.affects_quality(),
        "unknown_speed": has_unknown_speed,
    })
}
