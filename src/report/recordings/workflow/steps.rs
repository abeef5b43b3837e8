//! The steps that take a request's time and money, and what halving each saves.

use serde_json::{Value, json};

use crate::prediction::what_if::{WorkflowSweep, is_same};
use crate::problem::one_line;
use crate::report::listed;
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::report::render::table::{Cell, Column, Table};
use crate::scenario::{NamedStep, PromptJump, StepTotal, StepTotals};
use crate::trace::workflow::StepClass;

/// The short terminal report shows the table of steps for at most this many recorded requests.
const FEW_REQUESTS: usize = 10;
/// Time outside calls and tools gets a separate row if it has at least this share.
const MIN_SHARE_FOR_ROW: f64 = 0.05;
/// The row for the remaining steps is shown if they have uses, or at least this share of the time.
const MIN_SHARE_FOR_REST: f64 = 0.005;
/// The maximum number of tools that are named as the reason for a jump in the prompt size.
const MAX_TOOLS: usize = 3;

/// Gives the setting that changes the longest step of the table.
pub(super) fn hint(answer: &WorkflowSweep) -> Option<String> {
    let (step, _) = answer.steps.as_ref()?.steps.first()?;
    let setting = shell_word(&one_line(&format!("{}=0.5", step.time_factor())));
    Some(format!("To make the step \"{}\" twice as fast, add --set {setting}.", one_line(&step.name)))
}

/// Explains the table if a step has several calls that may overlap.
pub(super) fn legend(answer: &WorkflowSweep) -> Option<&'static str> {
    let steps = &answer.steps.as_ref()?.steps;
    let has_repeated_role = steps.iter().any(|(step, total)| step.kind == StepClass::Role && total.uses > 1.0);
    (has_repeated_role && answer.widest > 1)
        .then_some("Names such as w1 and w2 count as one step, and overlapping calls are added up:")
}

/// Returns true if the table of steps replaces the table of simulated points, because all points take the same time.
pub(super) fn replaces_points_table(answer: &WorkflowSweep) -> bool {
    let has_one_time = answer.rows.iter().all(|row| match (row.seconds, answer.rows[0].seconds) {
        (Some(seconds), Some(first_seconds)) => is_same(seconds, first_seconds),
        _ => false,
    });
    let has_no_failures = answer.rows.iter().all(|row| row.stats.failed_share == 0.0);
    answer.steps.is_some() && has_one_time && has_no_failures
}

/// Returns true if the short terminal report shows the table of steps.
pub(super) fn are_on_screen(answer: &WorkflowSweep) -> bool {
    replaces_points_table(answer) && answer.recorded.as_ref().is_some_and(|recorded| recorded.runs <= FEW_REQUESTS)
}

/// Returns the time that shares refer to: the total time of all steps, or the time of a request if that is longer.
///
/// The steps are recorded totals and the request is a simulated mean, so the request alone can fall short of their sum.
fn whole_time(answer: &WorkflowSweep, overall: StepTotal) -> f64 {
    let request = if replaces_points_table(answer) { answer.rows[0].stats.mean() } else { None };
    // The lower limit prevents a division by zero.
    request.unwrap_or(0.0).max(overall.seconds).max(f64::MIN_POSITIVE)
}

fn sum<'a>(steps: impl Iterator<Item = &'a StepEntry>) -> StepTotal {
    steps.fold(StepTotal::default(), |sum, (_, total)| sum.plus(*total))
}

/// Returns the step that costs the most, or that uses the most tokens if there are no prices. The first wins a tie.
fn most_expensive(totals: &StepTotals) -> Option<&StepEntry> {
    let weight = |total: &StepTotal| if totals.has_prices { total.cost } else { total.tokens };
    totals
        .steps
        .iter()
        .rev()
        .filter(|(_, total)| weight(total) > 0.0)
        .max_by(|(_, a), (_, b)| weight(a).total_cmp(&weight(b)))
}

fn positive(value: f64) -> Option<f64> {
    (value > 0.0).then_some(value)
}

/// A step with its totals in one request.
type StepEntry = (NamedStep, StepTotal);

/// Divides the steps into those that get a row, and the rest. The first `max_rows` notable steps get a row, and so does
/// the most expensive step. A step is notable if it is a call or a tool, or takes a large enough share of the time.
fn select_steps(totals: &StepTotals, overall: StepTotal, max_rows: usize) -> (Vec<&StepEntry>, Vec<&StepEntry>) {
    let most_expensive = most_expensive(totals).map(|(step, _)| step);
    let mut named = Vec::new();
    let mut rest = Vec::new();
    for entry in &totals.steps {
        let (step, total) = entry;
        let is_call_or_tool = matches!(step.kind, StepClass::Role | StepClass::Tool);
        let is_notable = is_call_or_tool || total.seconds >= MIN_SHARE_FOR_ROW * overall.seconds;
        if (is_notable && named.len() < max_rows) || Some(step) == most_expensive {
            named.push(entry);
        } else {
            rest.push(entry);
        }
    }
    (named, rest)
}

/// Formats a mean number of uses with one decimal, and never as less than 0.1.
fn format_uses(uses: f64) -> String {
    number::plain((uses * 10.0).round().max(1.0) / 10.0)
}

fn kind_name(step: &NamedStep) -> &'static str {
    match step.kind {
        StepClass::Role => "model",
        StepClass::Tool => "tool",
        StepClass::Untraced => "other code",
        StepClass::Retries => "failed calls",
    }
}

/// Returns the caption and the table of steps, or `None` without a recording or without totals of steps.
pub(super) fn table(answer: &WorkflowSweep, max_rows: usize) -> Option<(String, Table)> {
    let totals = answer.steps.as_ref()?;
    let recorded = answer.recorded.as_ref()?;

    let measure = if totals.has_prices { "cost" } else { "tokens" };
    let averaged = if recorded.runs > 1 { ", in an average request" } else { "" };
    Some((format!("Time and {measure} by step{averaged}"), build_table(answer, totals, max_rows)))
}

/// Builds a row for each step that `select_steps` chooses, and one for the rest. Columns without values are dropped.
fn build_table(answer: &WorkflowSweep, totals: &StepTotals, max_rows: usize) -> Table {
    let overall = sum(totals.steps.iter());

    let mut columns = vec![Column::text("step", "step"), Column::text("kind", "kind")];
    let titles = ["count", "total time", "share", "saved if twice as fast", "tokens", "cost"];
    columns.extend(titles.map(|title| Column::number(title, title)));
    let mut table = Table::new(columns);

    let request_seconds = answer.row_of_savings().and_then(|row| answer.rows[row].stats.mean());
    let cells = |name: &str, kind: &str, total: StepTotal, saved_share: Option<f64>| {
        let saved_seconds = saved_share.zip(request_seconds).map(|(share, seconds)| share * seconds);
        vec![
            Cell::text(name),
            Cell::text(kind),
            Cell::shown(positive(total.uses), format_uses),
            Cell::shown(Some(total.seconds), number::seconds),
            Cell::shown(Some(total.seconds / whole_time(answer, overall)), number::percent),
            Cell::shown(saved_seconds, number::seconds),
            Cell::shown(positive(total.tokens), number::tokens),
            Cell::shown(if totals.has_prices { positive(total.cost) } else { None }, number::money),
        ]
    };

    let (named, rest) = select_steps(totals, overall, max_rows);
    for (step, total) in named {
        table.push(cells(&step.name, kind_name(step), *total, answer.saving(step)));
    }

    let rest = sum(rest.into_iter());
    if rest.uses > 0.0 || rest.seconds >= MIN_SHARE_FOR_REST * overall.seconds {
        table.push(cells(if rest.uses > 0.0 { "(the rest)" } else { "(between calls)" }, "", rest, None));
    }

    table.retain(|_, cells| cells.iter().any(|cell| **cell != Cell::none()));
    table
}

/// Names the longest and the most expensive step if no steps run side by side, and reports a sudden growth of the
/// prompt.
pub(super) fn remarks(answer: &WorkflowSweep) -> Vec<String> {
    let Some(totals) = &answer.steps else { return Vec::new() };
    let measure = if totals.has_prices { "cost" } else { "tokens" };
    let is_table_of_one_time = are_on_screen(answer) && !answer.rows[0].has_percentiles;
    let are_steps_sequential = answer.widest == 1;

    let mut remarks = Vec::new();
    if is_table_of_one_time && are_steps_sequential {
        remarks.extend(largest_steps(answer, totals, measure));
    }
    remarks.extend(totals.jump.as_ref().map(|jump| prompt_jump(jump, measure)));
    remarks
}

/// Names the longest step, and the most expensive step if that is another one and does not use all tokens. `measure`
/// is "cost" or "tokens".
fn largest_steps(answer: &WorkflowSweep, totals: &StepTotals, measure: &str) -> Option<String> {
    let (step, total) = totals.steps.first()?;
    let overall = sum(totals.steps.iter());
    let saving_clause = answer.saving(step).map(|share| format!("; halving it saves {}", number::whole_percent(share)));
    let time = number::whole_percent(total.seconds / whole_time(answer, overall));

    Some(format!(
        "The longest step is {step}, with {time} of the time{}.{}",
        saving_clause.unwrap_or_default(),
        describe_most_expensive(totals, overall, step, measure).unwrap_or_default()
    ))
}

/// Returns a sentence to append on the most expensive step, unless that is the `longest` step or uses all tokens.
fn describe_most_expensive(
    totals: &StepTotals,
    overall: StepTotal,
    longest: &NamedStep,
    measure: &str,
) -> Option<String> {
    let (step, total) = most_expensive(totals)?;
    let other_steps_use_tokens = total.tokens < overall.tokens;
    if step == longest || !other_steps_use_tokens {
        return None;
    }
    let share = if totals.has_prices { total.cost / overall.cost } else { total.tokens / overall.tokens };
    Some(format!(" The largest share of the {measure}, {}, goes to {step}.", number::whole_percent(share)))
}

/// Describes a sudden growth of the prompt, and names the tools that ran before it.
fn prompt_jump(PromptJump { after, tokens: (from, to), share }: &PromptJump, measure: &str) -> String {
    let mut names: Vec<_> = after.iter().take(MAX_TOOLS).map(|name| one_line(name)).collect();
    if after.len() > MAX_TOOLS {
        names.push("others".into());
    }
    format!(
        "After {} the input grows from {} to {} tokens, which is {} of the {measure}.",
        listed(&names),
        number::count(*from),
        number::count(*to),
        number::whole_percent(*share)
    )
}

pub(super) fn extend_json(document: &mut Value, answer: &WorkflowSweep) {
    let steps = answer.steps.as_ref().map(|totals| {
        let entries = totals.steps.iter().map(|(step, total)| {
            json!({
                "kind": step.key(), "name": step.name, "count": total.uses, "time_s": total.seconds,
                "tokens": total.tokens, "cost": totals.has_prices.then_some(total.cost),
            })
        });
        entries.collect::<Value>()
    });
    let jump = answer.steps.as_ref().and_then(|totals| totals.jump.as_ref());
    let jump = jump.map(|PromptJump { after, tokens: (from, to), share }| {
        json!({ "after": after, "from_tokens": from, "to_tokens": to, "share": share })
    });

    document["steps"] = steps.into();
    document["prompt_jump"] = jump.into();
}
