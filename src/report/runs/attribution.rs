//! Report of `brooks diff`: the difference of two teams in time, and the uses of time that make it up.

use serde_json::{Value, json};

use crate::engine::OrderBy;
use crate::experiment::attribution::{Contribution, TIME_USES, TimeAttribution};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::render::waterfall::{WaterfallPart, waterfall};
use crate::report::wording::time_uses::use_label;
use crate::report::{json_interval, listed};
use crate::scaling::Interval;

/// Least share of a difference that a verdict names.
const NAMED: f64 = 0.1;

/// Returns the difference, and the uses of time that make up most of it.
pub fn verdict(answer: &TimeAttribution) -> Vec<String> {
    let [first, second] = &answer.labels;
    let by = answer.makespan.difference;
    let time = number::interval_seconds(by.estimate.abs(), by.half_width);
    // A single run has no interval.
    let is_known = !by.half_width.is_finite() || by.low() > 0.0 || by.high() < 0.0;
    if by.estimate == 0.0 && (by.half_width == 0.0 || is_known) {
        return vec![format!("{first} and {second} take the same time in every run")];
    }
    if !is_known {
        return vec![format!(
            "{first} and {second} take the same time, as far as {} runs show: the difference is {}",
            number::count(answer.completed[0].min(answer.completed[1]) as u64),
            number::difference_seconds(by.estimate, by.half_width)
        )];
    }
    let (slower, faster) = if by.estimate > 0.0 { (second, first) } else { (first, second) };
    let share = by.estimate.abs() / answer.makespan.means[usize::from(by.estimate < 0.0)];
    let mut verdict = vec![format!("{slower} takes {time} longer than {faster} (+{})", number::percent(share))];
    let causes = causes(answer);
    if !causes.is_empty() {
        let named = causes.iter().take(3).map(|(index, by)| format!("{} ({})", use_label(*index), signed(*by)));
        verdict.push(format!("  where the time went: {}", listed(&named.collect::<Vec<_>>())));
    }
    verdict
}

/// Returns the uses of time that make the slower side slower, the largest first, with their seconds.
fn causes(answer: &TimeAttribution) -> Vec<(usize, f64)> {
    let whole = answer.makespan.difference.estimate;
    let parts = answer.uses.iter().enumerate().map(|(index, of)| (index, of.difference.estimate * whole.signum()));
    let mut parts: Vec<(usize, f64)> = parts.filter(|(_, by)| *by >= NAMED * whole.abs()).collect();
    parts.order_by(|a, b| b.1.total_cmp(&a.1));
    parts
}

fn signed(seconds: f64) -> String {
    format!("{}{}", if seconds < 0.0 { "-" } else { "+" }, number::seconds(seconds.abs()))
}

/// Returns the method: what is compared, and what is left out.
pub fn method(answer: &TimeAttribution) -> Vec<String> {
    let [first, second] = answer.completed;
    let runs = if answer.is_paired {
        format!("{} of each on the same random numbers", plural(first as u32, "run"))
    } else {
        format!("{} and {} runs", number::count(first as u64), number::count(second as u64))
    };
    let mut method =
        vec![format!("The rows split an agent's mean time by activity, and add up to the makespan; {runs}.")];
    if has_long_names(answer) {
        method.insert(0, format!("A: {}\nB: {}", answer.labels[0], answer.labels[1]));
    }
    for side in 0..2 {
        let missing = answer.runs[side] - answer.completed[side];
        if missing > 0 {
            let label = &answer.labels[side];
            method.push(format!("left out: {missing} of {} runs of {label} that did not complete", answer.runs[side]));
        }
    }
    method
}

/// Longest name of a side in the head of a column; with a longer one they are called A and B.
const MAX_HEAD: usize = 24;

fn has_long_names(answer: &TimeAttribution) -> bool {
    answer.labels.iter().any(|label| label.chars().count() > MAX_HEAD)
}

/// Builds the table: the uses of time, their sum, and further figures. The short one leaves out uses without any time.
pub fn table(answer: &TimeAttribution, is_short: bool) -> Table {
    let [first, second] = if has_long_names(answer) { ["A", "B"] } else { [0, 1].map(|side| &*answer.labels[side]) };
    let mut table = Table::new(vec![
        Column::text("part", "time per agent"),
        Column::number("first", first),
        Column::number("second", second),
        Column::number("difference", "difference [95 %]"),
    ]);
    let time = |by: Interval| number::difference_seconds(by.estimate, by.half_width);
    let mut push = |name: String, of: &Contribution, show: fn(f64) -> String, difference: String| {
        let [first, second] = of.means.map(|mean| Cell::number(mean, show(mean)));
        table.push(vec![Cell::text(name), first, second, Cell::number(of.difference.estimate, difference)]);
    };
    for (index, of) in answer.uses.iter().enumerate() {
        if !is_short || of.means.iter().any(|&mean| mean >= 0.05) {
            let name = if is_short { use_label(index) } else { TIME_USES[index].to_owned() };
            push(name, of, number::seconds, time(of.difference));
        }
    }
    let name = if is_short { "= makespan" } else { "makespan_s" };
    push(name.to_owned(), &answer.makespan, number::seconds, time(answer.makespan.difference));
    for (metric, of) in &answer.further {
        // A side without prices has no cost.
        if !is_short || of.means.iter().all(|&mean| mean > 0.0) {
            let show: fn(f64) -> String = match metric.name {
                "cost" => number::money,
                "quality" => number::percent_of,
                "llm_calls" => number::mean_count,
                _ => number::tokens,
            };
            let by = of.difference.estimate;
            let difference = format!("{}{}", if by < 0.0 { "-" } else { "+" }, show(by.abs()));
            push(metric.name.replace('_', " "), of, show, difference);
        }
    }
    table
}

/// Returns the way from the first makespan to the second as an SVG: a bar for each use of time that differs.
pub fn picture(answer: &TimeAttribution) -> String {
    let parts = answer.uses.iter().enumerate().filter(|(_, of)| of.difference.estimate.abs() >= 0.05);
    let part = |(colour, of): (usize, &Contribution)| WaterfallPart {
        name: use_label(colour),
        colour,
        change: of.difference.estimate,
    };
    let [first, second] = [0, 1].map(|side| (answer.labels[side].as_str(), answer.makespan.means[side]));
    waterfall(first, second, &parts.map(part).collect::<Vec<_>>(), number::seconds)
}

/// Returns JSON for programs.
pub fn to_json(answer: &TimeAttribution) -> Value {
    let contribution = |name: &str, of: &Contribution| json!({ "name": name, "means": of.means, "difference": json_interval(of.difference) });
    let uses = TIME_USES.iter().zip(&answer.uses).map(|(name, of)| contribution(name, of));
    json!({
        "between": answer.labels,
        "completed": answer.completed,
        "runs": answer.runs,
        "paired": answer.is_paired,
        "makespan_s": contribution("makespan_s", &answer.makespan),
        "uses": uses.collect::<Vec<_>>(),
        "further": answer.further.iter().map(|(metric, of)| contribution(metric.name, of)).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_uses_are_those_of_the_verdicts() {
        for (name, index) in TIME_USES.iter().zip(0..) {
            let label = use_label(index);
            let is_waiting = name.starts_with("waiting_");
            assert_eq!(is_waiting, label.starts_with("waiting: "), "{name} {label}");
        }
        assert_eq!(TIME_USES.len(), crate::report::wording::time_uses::USES.len());
    }
}
