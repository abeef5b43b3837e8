//! Speedup stacks as JSON and CSV.
//!
//! A speedup stack divides the gap between a law's speedup and the simulated one among its causes, for each team size.
//! For example, a law of 8.0 minus 1.5 for conflicts and 0.5 for messages leaves a speedup of 6.0. The 1.5 and the 0.5
//! are the *parts* of the stack.

use serde_json::{Map, Value, json};

use crate::experiment::causes::{Cause, SpeedupStack, StackSize};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::shown_curve::ShownCurve;
use crate::experiment::summary::verdict::LawVerdict;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::sweep_summary::sentences::serial_law;

/// Returns the causes that occur at any size. The causes of the largest team come first, and `other` comes last.
pub(in crate::report) fn causes_of(stack: &SpeedupStack) -> Vec<&Cause> {
    let mut causes: Vec<&Cause> = Vec::new();
    for (cause, _) in stack.sizes.iter().rev().flat_map(|size| &size.lost) {
        if !causes.contains(&cause) {
            causes.push(cause);
        }
    }
    causes.sort_by_key(|cause| cause.is_other());
    causes
}

/// Returns the speedup that one team size loses to a cause, or 0 if the cause does not occur.
pub(in crate::report) fn part_of(size: &StackSize, cause: &Cause) -> f64 {
    size.lost.iter().find(|(other, _)| other == cause).map_or(0.0, |(_, part)| *part)
}

/// Sums the parts of all causes with this key. There can be several, because two shared resources can have the same
/// key.
fn part_by_key(size: &StackSize, key: &str) -> f64 {
    size.lost.iter().filter(|(cause, _)| cause.kind.key == key).fold(0.0, |sum, (_, part)| sum + part)
}

fn stacks(summary: &SweepSummary) -> Vec<(&ShownCurve, &SpeedupStack)> {
    summary.highlights.stacked().into_iter().filter_map(|curve| Some((curve, curve.stack()?))).collect()
}

/// Returns the stacks as JSON, for the key `speedup_stacks`.
pub(crate) fn stacks_json(summary: &SweepSummary) -> Value {
    stacks(summary).into_iter().map(|(curve, stack)| stack_json(summary, curve, stack)).collect()
}

fn stack_json(summary: &SweepSummary, curve: &ShownCurve, stack: &SpeedupStack) -> Value {
    let mut conditions = Map::new();
    for (path, text) in &curve.conditions {
        let value = match text.parse() {
            Ok(number) => Value::Number(number),
            Err(_) => Value::from(text.as_str()),
        };
        conditions.insert(path.clone(), value);
    }

    let verdict = summary.verdicts.of_row(curve.largest().point);
    json!({
        "law": serial_law(curve.is_scaled).to_lowercase(),
        "architecture": curve.architecture,
        "conditions": conditions,
        "runs": stack.runs,
        "sizes": stack.sizes.iter().map(|size| size_json(size, verdict)).collect::<Value>(),
        "curve_id": verdict.map(|verdict| verdict.id),
    })
}

fn size_json(size: &StackSize, verdict: Option<&LawVerdict>) -> Value {
    let keys = size.lost.iter().map(|(cause, _)| cause.kind.key);
    let lost: Map<String, Value> = keys.map(|key| (key.to_owned(), part_by_key(size, key).into())).collect();

    // The speedup that the team would reach without each cause.
    let mut without = Map::new();
    for effect in &size.effects {
        let speedup = size.speedup * (1.0 + effect.gain.estimate);
        without.insert(effect.cause.kind.key.to_owned(), speedup.into());
    }
    // The verdict has measured its largest loss with all runs of the row.
    let verdict = verdict.filter(|verdict| verdict.largest().is_some_and(|team| team.agents == size.agents));
    if let Some((cause, speedup)) = verdict.and_then(|verdict| verdict.loss().zip(verdict.speedup_without_loss())) {
        without.insert(cause.kind.key.to_owned(), speedup.into());
    }
    json!({ "agents": size.agents, "law": size.law, "speedup": size.speedup, "lost": lost, "speedup_without": without })
}

/// Returns `stacks.csv`, with a row for each team size of each stack.
pub(crate) fn stacks_csv(summary: &SweepSummary) -> String {
    let stacks = stacks(summary);
    let mut keys: Vec<&str> =
        stacks.iter().flat_map(|(_, stack)| causes_of(stack)).map(|cause| cause.kind.key).collect();
    keys.sort_unstable();
    keys.dedup();

    let mut columns = vec![Column::text("law", "law"), Column::text("architecture", "architecture")];
    if let Some((first_curve, _)) = stacks.first() {
        columns.extend(first_curve.conditions.iter().map(|(path, _)| Column::text(path, path)));
    }
    columns.extend(["agents", "law_speedup", "speedup"].map(|key| Column::number(key, key)));
    columns.extend(keys.iter().map(|key| Column::number(&format!("lost.{key}"), key)));
    columns.push(Column::number("curve_id", "curve"));

    let mut table = Table::new(columns);
    for (curve, stack) in stacks {
        for size in &stack.sizes {
            let mut cells =
                vec![Cell::text(serial_law(curve.is_scaled).to_lowercase()), Cell::text(&curve.architecture)];
            cells.extend(curve.conditions.iter().map(|(_, value)| Cell::text(value)));
            cells.push(Cell::count(u64::from(size.agents)));
            let figures = [size.law, size.speedup].into_iter().chain(keys.iter().map(|key| part_by_key(size, key)));
            cells.extend(figures.map(|value| Cell::shown(Some(value), number::significant)));
            let verdict = summary.verdicts.of_row(curve.largest().point);
            cells.push(Cell::optional(verdict, |verdict| Cell::count(verdict.id as u64)));
            table.push(cells);
        }
    }
    table.to_csv()
}
