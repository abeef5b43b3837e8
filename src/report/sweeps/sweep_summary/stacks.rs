//! Speedup stacks as JSON, CSV and tables, and the words for their parts.

use serde_json::{Map, Value, json};

use crate::experiment::causes::{Cause, SpeedupStack, StackSize};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::best_teams::evenly;
use crate::experiment::summary::shown_curve::ShownCurve;
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_summary::sentences::serial_law;
use crate::report::wording::{causes, conditions};

/// Most team sizes in a table for people.
const MOST_ROWS: usize = 8;
/// How a cause lifts a team above a law. Hedging helps only beside another cause, so these are named first.
const GAINS: [(&str, &str); 4] = [
    ("hedging", "spare agents hedge slow calls with second attempts"),
    ("fast_member", "other members are faster than the baseline agent"),
    ("beside_serial", "tasks run beside the serial ones"),
    ("context_growth", "each agent's context stays smaller"),
];

/// Formats a part of a speedup with the precision that suits the `law`.
pub(super) fn amount(value: f64, law: f64) -> String {
    if law < 2.0 || value.abs() < 0.095 { format!("{value:.2}") } else { format!("{value:.1}") }
}

/// Formats a speedup in the same way.
pub(super) fn times(value: f64, law: f64) -> String {
    amount(value, law) + "x"
}

/// Returns `mainly because of conflicts`; none without a notable loss.
pub(super) fn loss_reason(size: &StackSize) -> Option<String> {
    let (cause, part) = size.main_losses().into_iter().find(|(cause, _)| !cause.is_other())?;
    let how = if 2.0 * part >= size.all_losses() { "mainly" } else { "partly" };
    Some(format!("{how} because of {}", causes::name(cause)))
}

/// Returns the words after "as"; none if no cause helps.
pub(super) fn gain_reason(size: &StackSize) -> Option<String> {
    Some(main_gain(size)?.1)
}

/// Continues a list of losses: `, but gaining 0.7 as tasks run beside the serial ones`.
pub(in crate::report) fn gain_clause(size: &StackSize) -> Option<String> {
    let (gain, reason) = main_gain(size)?;
    Some(format!(", but gaining {} as {reason}", amount(gain, size.law)))
}

/// Returns the gain that best explains a speedup, and its reason.
pub(in crate::report) fn main_gain(size: &StackSize) -> Option<(f64, String)> {
    let gains = size.main_gains();
    for (cause, part) in &gains {
        if let Some((_, reason)) = GAINS.iter().find(|(key, _)| *key == cause.kind.key) {
            return Some((-part, (*reason).to_owned()));
        }
    }
    let (cause, part) = gains.first()?;
    Some((-part, format!("one agent loses more to {} than a team", causes::name(cause))))
}

/// Returns the causes of all sizes: by their parts in the largest team, and `other` last.
pub(super) fn causes_of(stack: &SpeedupStack) -> Vec<&Cause> {
    let mut all: Vec<&Cause> = Vec::new();
    for (cause, _) in stack.sizes.iter().rev().flat_map(|size| &size.lost) {
        if !all.contains(&cause) {
            all.push(cause);
        }
    }
    all.sort_by_key(|cause| cause.is_other());
    all
}

pub(super) fn part_of(size: &StackSize, cause: &Cause) -> f64 {
    size.lost.iter().find(|(own, _)| own == cause).map_or(0.0, |(_, part)| *part)
}

/// Two shared resources can have the same key, and then count as one.
fn part_by_key(size: &StackSize, key: &str) -> f64 {
    size.lost.iter().filter(|(cause, _)| cause.kind.key == key).fold(0.0, |sum, (_, part)| sum + part)
}

fn stacks(summary: &SweepSummary) -> Vec<(&ShownCurve, &SpeedupStack)> {
    summary.highlights.stacked().into_iter().filter_map(|curve| Some((curve, curve.stack()?))).collect()
}

/// Returns the value of `speedup_stacks`.
pub(crate) fn stacks_json(summary: &SweepSummary) -> Value {
    let entry = |(curve, stack): (&ShownCurve, &SpeedupStack)| {
        let conditions = curve
            .conditions
            .iter()
            .map(|(path, text)| (path.clone(), text.parse().map_or_else(|_| text.as_str().into(), Value::Number)));
        json!({
            "law": serial_law(curve.is_scaled).to_lowercase(),
            "architecture": curve.architecture,
            "conditions": conditions.collect::<Map<String, Value>>(),
            "runs": stack.runs,
            "sizes": stack.sizes.iter().map(size_json).collect::<Value>(),
        })
    };
    stacks(summary).into_iter().map(entry).collect()
}

fn size_json(size: &StackSize) -> Value {
    let keys = size.lost.iter().map(|(cause, _)| cause.kind.key);
    let lost: Map<String, Value> = keys.map(|key| (key.to_owned(), part_by_key(size, key).into())).collect();
    json!({ "agents": size.agents, "law": size.law, "speedup": size.speedup, "lost": lost })
}

/// Returns `stacks.csv`, with a row for each team size of each stack.
pub(crate) fn stacks_csv(summary: &SweepSummary) -> String {
    let stacks = stacks(summary);
    let mut keys: Vec<&str> = stacks.iter().flat_map(|(_, stack)| causes_of(stack)).map(|it| it.kind.key).collect();
    keys.sort_unstable();
    keys.dedup();
    let paths = stacks.iter().take(1).flat_map(|(curve, _)| &curve.conditions).map(|(path, _)| path.as_str());
    let mut columns: Vec<Column> =
        ["law", "architecture"].into_iter().chain(paths).map(|it| Column::text(it, it)).collect();
    columns.extend(["agents", "law_speedup", "speedup"].map(|key| Column::number(key, key)));
    columns.extend(keys.iter().map(|key| Column::number(&format!("lost.{key}"), key)));
    let mut table = Table::new(columns);
    for (curve, stack) in stacks {
        for size in &stack.sizes {
            let mut cells =
                vec![Cell::text(serial_law(curve.is_scaled).to_lowercase()), Cell::text(&curve.architecture)];
            cells.extend(curve.conditions.iter().map(|(_, value)| Cell::text(value)));
            cells.push(Cell::count(u64::from(size.agents)));
            let figures = [size.law, size.speedup].into_iter().chain(keys.iter().map(|key| part_by_key(size, key)));
            cells.extend(figures.map(|value| Cell::shown(Some(value), number::significant)));
            table.push(cells);
        }
    }
    table.to_csv()
}

/// Returns a caption and a table for each stack.
pub(super) fn stack_tables(summary: &SweepSummary) -> Vec<(String, Table)> {
    stacks(summary).into_iter().map(|(curve, stack)| (caption(curve, stack), table(curve, stack))).collect()
}

/// Says that a stack is missing, and how to get it.
pub(super) fn missing_stack(summary: &SweepSummary) -> Option<&'static str> {
    let is_wanted = summary.highlights.job()?.is_diagnosed;
    (is_wanted && stacks(summary).is_empty())
        .then_some("No speedup stack: its runs did not finish, or the job is too large (add --set diagnosis.runs=1).")
}

fn caption(curve: &ShownCurve, stack: &SpeedupStack) -> String {
    let with = if curve.settings.is_empty() {
        String::new()
    } else {
        format!(" with {}", conditions::phrase(&curve.settings))
    };
    let reduced = if stack.is_reduced { "; some sizes or causes are left out, which diagnosis.runs adds" } else { "" };
    let runs = plural(stack.runs, "run");
    one_line(&format!("Speedup stack of {}{with} ({runs} of each variant{reduced}):", curve.architecture)).into_owned()
}

fn table(curve: &ShownCurve, stack: &SpeedupStack) -> Table {
    let all = causes_of(stack);
    let mut columns = vec![Column::number("agents", "agents"), Column::number("law", serial_law(curve.is_scaled))];
    for cause in &all {
        let name = cause.resource.clone().unwrap_or_else(|| cause.kind.key.replace('_', " "));
        columns.push(Column::number(cause.kind.key, &format!("- {}", one_line(&name))));
    }
    columns.push(Column::number("speedup", "= speedup"));
    let mut table = Table::new(columns);
    let teams: Vec<&StackSize> = stack.sizes.iter().filter(|size| size.agents > 1).collect();
    for size in evenly(teams.len(), MOST_ROWS).into_iter().map(|index| teams[index]) {
        let figures = [size.law].into_iter().chain(all.iter().map(|cause| part_of(size, cause))).chain([size.speedup]);
        let cells = figures.map(|value| Cell::number(value, format!("{value:.2}").replace("-0.00", "0.00")));
        table.push([Cell::count(u64::from(size.agents))].into_iter().chain(cells).collect());
    }
    table
}
