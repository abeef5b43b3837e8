//! The calls, tokens, cost and time of each step of a recorded program, for `record`, `rehearse`, `replay` and `sweep`.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::experiment::program_steps::{ProgramSteps, StepFigure, StepFigures, StepGrowth};
use crate::problem::{first_few, listed, one_line};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::trace::series::StepChange;

/// The most rows of a table on a screen, and the most steps that get columns in CSV.
pub(crate) const MAX_ROWS: usize = 8;
const MAX_STEPS_IN_CSV: usize = 50;
const MAX_LISTED_STEPS: usize = 5;

/// Returns a row for each step, or `None` if there is only one. The steps with the least time share the last row.
pub(crate) fn table(steps: &ProgramSteps, max_rows: usize) -> Option<Table> {
    if steps.0.len() < 2 {
        return None;
    }
    let mut rows = steps.0.clone();
    if rows.len() > max_rows {
        rows.sort_by(|one, other| other.time_s.total_cmp(&one.time_s));
        let mut rest = StepFigures::idle(format!("{} more", rows.len() + 1 - max_rows));
        for step in rows.split_off(max_rows - 1) {
            rest.add(&step, 1.0);
        }
        rows.push(rest);
    }

    let mut columns = vec![Column::text("step", "step")];
    columns
        .extend(["calls", "tokens in", "tokens out", "cost", "of the time"].map(|title| Column::number(title, title)));
    let mut table = Table::new(columns);
    for step in &rows {
        let calls =
            if step.calls.fract() == 0.0 { number::count(step.calls as u64) } else { number::mean_count(step.calls) };
        table.push(vec![
            Cell::text(one_line(&step.name)),
            Cell::number(step.calls, calls),
            Cell::shown(step.input_tokens, number::tokens),
            Cell::shown(step.output_tokens, number::tokens),
            Cell::shown(step.cost, number::money),
            Cell::shown(steps.share(step, StepFigure::Time), number::whole_percent),
        ]);
    }
    table.retain(|_, cells| cells.iter().any(|cell| !cell.raw.is_empty()));
    Some(table)
}

pub(crate) fn noun(figure: StepFigure) -> &'static str {
    match figure {
        StepFigure::Calls => "calls",
        StepFigure::InputTokens => "input tokens",
        StepFigure::OutputTokens => "output tokens",
        StepFigure::Tokens => "tokens",
        StepFigure::Cost => "cost",
        StepFigure::Time => "time",
    }
}

pub(crate) fn describe_growth(growth: &StepGrowth) -> String {
    let [small, large] = growth.sizes;
    format!(
        "{} grows fastest: {} times the {} from size {small} to {large}, where it has {} of the total.",
        one_line(&growth.name),
        number::factor(growth.factor),
        noun(growth.figure),
        number::whole_percent(growth.share)
    )
}

/// Returns a sentence, without its full stop, on the steps with other prompts, and one on the new steps.
pub(crate) fn describe_changes<'a>(runs: impl Iterator<Item = &'a ProgramSteps>) -> Vec<String> {
    let steps: Vec<_> = runs.flat_map(|run| &run.0).collect();
    let mut sentences = Vec::new();
    for change in [StepChange::Prompt, StepChange::New] {
        let changed = steps.iter().filter(|step| step.change == Some(change));
        let names: BTreeSet<String> = changed.map(|step| one_line(&step.name).into_owned()).collect();
        let is_one = names.len() == 1;
        let list = listed(&first_few(names, MAX_LISTED_STEPS));
        sentences.push(match change {
            _ if list.is_empty() => continue,
            StepChange::Prompt => {
                format!("the prompts of {list} have changed since the recording, so the real replies may differ")
            }
            StepChange::New if is_one => format!("{list} is new, and has borrowed the replies of another step"),
            StepChange::New => format!("{list} are new, and have borrowed the replies of other steps"),
        });
    }
    sentences
}

pub(crate) fn to_json(steps: &ProgramSteps) -> Value {
    let total_s = steps.total(StepFigure::Time).filter(|&total| total > 0.0);
    let step_json = |step: &StepFigures| {
        json!({
            "step": step.name, "calls": step.calls, "input_tokens": step.input_tokens,
            "output_tokens": step.output_tokens, "cost": step.cost, "time_s": step.time_s,
            "time_share": total_s.map(|total| step.time_s / total), "change": step.change,
        })
    };
    steps.0.iter().map(step_json).collect()
}

/// Returns the further columns of a CSV whose rows have these steps, such as `step.judge.cost`.
pub(crate) fn columns(rows: &[Option<&ProgramSteps>]) -> Vec<(String, Vec<Option<f64>>)> {
    let mut seen = BTreeSet::new();
    let names =
        rows.iter().flatten().flat_map(|steps| &steps.0).map(|step| &step.name).filter(|&name| seen.insert(name));

    let mut columns = Vec::new();
    for name in names.take(MAX_STEPS_IN_CSV) {
        for (key, figure) in [
            ("calls", StepFigure::Calls),
            ("input_tokens", StepFigure::InputTokens),
            ("output_tokens", StepFigure::OutputTokens),
            ("cost", StepFigure::Cost),
            ("time_share", StepFigure::Time),
        ] {
            let value = |steps: &ProgramSteps| {
                let step = steps.named(name)?;
                if figure == StepFigure::Time { steps.share(step, figure) } else { step.get(figure) }
            };
            let values = rows.iter().map(|steps| steps.and_then(value));
            columns.push((format!("step.{}.{key}", one_line(name)), values.collect()));
        }
    }
    columns
}
