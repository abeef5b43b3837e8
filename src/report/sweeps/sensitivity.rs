//! Report of `brooks sweep --sensitivity`: the effect of each axis on a figure, and the share of noise.
//!
//! There are two methods. Sobol indices give the share of the figure's variance that an axis explains, alone and with
//! its interactions. Morris screening gives the mean change of the figure over the range of an axis.

use serde_json::{Value, json};

use crate::experiment::advice::is_choice;
use crate::experiment::result::is_agents;
use crate::experiment::sensitivity::{Sensitivity, SensitivityMethod, SensitivityResult, VariedAxis};
use crate::problem::plural;
use crate::record::MAKESPAN_KEY;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::runs::run::{shown, title};
use crate::report::{json_number, listed};
use crate::scaling::elementary_effects::Effect;
use crate::scaling::resample::Ranged;
use crate::scaling::sobol_indices::Indices;

/// Returns the lines above the table, the verdict first.
pub(crate) fn verdict(answer: &Sensitivity) -> Vec<String> {
    let figure = title(answer.question.of.name);
    // `barren` counts the points at which no run completes, and names the first such point.
    if let Some((count, first)) = &answer.barren {
        let points = plural(count, "point");
        if answer.question.is_of_speedup() {
            return vec![format!(
                "The speedup is unknown at {points}, where the team or its baseline completes no run. The first is {first}."
            )];
        }
        let complete = if *count == 1 { "completes" } else { "complete" };
        return vec![format!("{points} {complete} no run, so {figure} is unknown there. The first is {first}.")];
    }

    let Some(result) = &answer.found else {
        let everywhere = shown(answer.question.of.unit, answer.mean);
        return vec![format!("No axis affects {figure}: it is {everywhere} at every point.")];
    };

    let mut lines = vec![largest_effect_sentence(answer, result)];
    if let Some(larger) = answer.question.method.with_more_samples() {
        lines.push(format!("There are too few samples for a reliable ranking; use --sensitivity {larger}."));
        return lines;
    }

    lines.extend(top_condition_sentence(answer, result));
    if let SensitivityResult::Indices(indices) = result {
        lines.push(interactions_sentence(indices));
    }

    let weak_axes = ranked_axes(result).into_iter().filter(|&axis| answer.matters_little(axis));
    let weak_axes: Vec<&str> = weak_axes.filter_map(|axis| Some(answer.axes.get(axis)?.label.as_str())).collect();
    if !weak_axes.is_empty() && weak_axes.len() < answer.axes.len() {
        lines.push(format!("Little or no effect on {figure}, compared with the other axes: {}.", weak_axes.join(", ")));
    }
    lines
}

fn label(answer: &Sensitivity, axis: usize) -> &str {
    answer.axes.get(axis).map_or("", |axis| axis.label.as_str())
}

/// Returns true for an axis that describes the situation, rather than a choice of the team. The axis `scaling`, which
/// switches between fixed and growing work, counts as neither.
fn is_condition(label: &str) -> bool {
    !is_agents(label) && !is_choice(label) && label != "scaling"
}

/// Names the condition with the largest effect, if an axis of another kind ranks first. The summary of a sweep ranks
/// only conditions, so this sentence lets the reader compare the two reports.
fn top_condition_sentence(answer: &Sensitivity, result: &SensitivityResult) -> Option<String> {
    let ranked_axes = ranked_axes(result);
    let conditions: Vec<usize> =
        ranked_axes.iter().copied().filter(|&axis| is_condition(label(answer, axis))).collect();
    let [first, second, ..] = conditions[..] else { return None };
    if first == ranked_axes[0] || answer.matters_little(first) {
        return None;
    }

    let effect_sizes = effect_sizes(result);
    let figure = title(answer.question.of.name);
    let or_second = if effect_sizes[first].overlaps(&effect_sizes[second]) {
        format!(" or {}", label(answer, second))
    } else {
        String::new()
    };
    Some(format!(
        "Apart from the choice of the team, {}{or_second} has the largest effect on {figure}.",
        label(answer, first)
    ))
}

/// Names the axis with the largest effect, and the axes whose intervals overlap with it.
fn largest_effect_sentence(answer: &Sensitivity, result: &SensitivityResult) -> String {
    let ranked_axes = ranked_axes(result);
    let Some((&top_axis, others)) = ranked_axes.split_first() else { return String::new() };

    let effect_sizes = effect_sizes(result);
    let overlapping = others.iter().filter(|&&axis| effect_sizes[axis].overlaps(&effect_sizes[top_axis]));
    let rivals: Vec<&str> = overlapping.map(|&axis| label(answer, axis)).collect();
    let rivals_note = if rivals.is_empty() {
        String::new()
    } else {
        format!(" {} may matter as much, because the intervals overlap.", listed(&rivals))
    };

    let figure = title(answer.question.of.name);
    let name = label(answer, top_axis);
    let has = if answer.question.method.with_more_samples().is_some() { "may have" } else { "has" };

    match result {
        SensitivityResult::Indices(indices) => format!(
            "{name} {has} the largest effect on {figure}: it explains {} of the variance alone, {} with interactions.{rivals_note}",
            format_share(&indices.first[top_axis]),
            format_share(&indices.total[top_axis])
        ),
        SensitivityResult::Effects(effects) => {
            let direction = answer.axes.get(top_axis).map_or("", |axis| direction(axis, &effects[top_axis]));
            let size = format_size(answer, &effects[top_axis]);
            format!(
                "{name} {has} the largest effect on {figure}: {size} on average over its range{direction}.{rivals_note}"
            )
        }
    }
}

fn format_share(range: &Ranged) -> String {
    number::percent(range.estimate.clamp(0.0, 1.0))
}

/// Returns a clause on the direction of an effect. It is empty for an axis whose values are names.
fn direction(axis: &VariedAxis, effect: &Effect) -> &'static str {
    if axis.is_named {
        ""
    } else if effect.mean.high < 0.0 {
        ", mostly down"
    } else if effect.mean.low > 0.0 {
        ", mostly up"
    } else {
        ", up or down"
    }
}

/// Returns a sentence that divides the variance between single axes and their interactions.
fn interactions_sentence(indices: &Indices) -> String {
    let alone: f64 = indices.first.iter().map(|range| range.estimate).sum();
    let shared = number::percent((1.0 - alone).max(0.0));
    let alone = number::percent(alone.clamp(0.0, 1.0));
    format!("Single axes explain about {alone} of the variance, and interactions between them {shared}.")
}

/// Returns the size of each axis's effect: the total Sobol index, or the mean absolute Morris effect.
fn effect_sizes(result: &SensitivityResult) -> Vec<Ranged> {
    match result {
        SensitivityResult::Indices(indices) => indices.total.clone(),
        SensitivityResult::Effects(effects) => effects.iter().map(|effect| effect.size).collect(),
    }
}

/// Orders the axes, the largest effect first.
fn ranked_axes(result: &SensitivityResult) -> Vec<usize> {
    let effect_sizes = effect_sizes(result);
    let mut ranked_axes: Vec<usize> = (0..effect_sizes.len()).collect();
    ranked_axes.sort_by(|&a, &b| effect_sizes[b].estimate.total_cmp(&effect_sizes[a].estimate));
    ranked_axes
}

/// Formats a Sobol index with its interval: `0.42 [0.37, 0.48]`.
fn format_index(range: &Ranged) -> String {
    // A value that rounds to zero has no sign.
    let [estimate, low, high] =
        [range.estimate, range.low, range.high].map(|value| format!("{value:.2}").replace("-0.00", "0.00"));
    format!("{estimate} [{low}, {high}]")
}

fn index_cell(range: &Ranged) -> Cell {
    Cell::number(range.estimate, format_index(range))
}

/// Formats the mean absolute Morris effect with its interval, in the unit of the figure.
fn format_size(answer: &Sensitivity, effect: &Effect) -> String {
    let Ranged { estimate, low, high } = effect.size;
    let [estimate, low, high] = [estimate, low, high].map(|value| format_signed(answer, value));
    format!("{estimate} [{low}, {high}]")
}

fn format_signed(answer: &Sensitivity, value: f64) -> String {
    let text = shown(answer.question.of.unit, value.abs());
    if value < 0.0 { format!("-{text}") } else { text }
}

/// Returns the lines below the table: the method of sampling, the numbers of runs, and warnings.
pub(crate) fn method(answer: &Sensitivity) -> Vec<String> {
    let runs = answer.runs;
    let evaluations = number::count(answer.evaluations as u64);
    let points = number::count(answer.points as u64);
    let run_count = number::count(runs);
    let how = match answer.question.method {
        SensitivityMethod::Morris(trajectories) => {
            format!("Morris screening with {} trajectories", number::count(trajectories as u64))
        }
        SensitivityMethod::Sobol(samples) => {
            format!("Sobol indices from {} samples", number::count(samples as u64))
        }
    };
    let mut lines = vec![format!("{how}: {evaluations} evaluations of {points} distinct points, {run_count} runs.")];

    if answer.completed < runs {
        let completed = number::count(answer.completed);
        lines.push(format!("{completed} of {run_count} runs completed; only these are counted."));
    }

    if answer.found.is_some() {
        lines.push(variation_sentence(answer));
    }

    if matches!(answer.found, Some(SensitivityResult::Effects(_))) {
        let legend = [
            "\"size\" is the mean absolute effect over the axis's range (mu*), and \"mean\" keeps the sign (mu).",
            "A \"spread\" (sigma) as large as the size means that the effect depends on the other axes.",
        ];
        lines.extend(legend.map(str::to_owned));
    }
    if answer.has_wide_intervals() {
        lines.push("The intervals are wide; four times as many samples would halve them.".to_owned());
    }
    if answer.found.is_some() && answer.question.of.name == MAKESPAN_KEY {
        lines.push(
            "A sweep's summary ranks conditions by speedup, which may give another order: see --of speedup.".to_owned(),
        );
    }
    lines.push("All points use the same random numbers. Brackets are 95 % bootstrap intervals.".to_owned());
    lines
}

/// States the mean and the standard deviation of the figure, and how much of its variance is noise between runs.
fn variation_sentence(answer: &Sensitivity) -> String {
    let sd = shown(answer.question.of.unit, answer.variance.sqrt());
    let mean = shown(answer.question.of.unit, answer.mean);
    let figure = title(answer.question.of.name);
    let noise = match answer.noise {
        None if answer.question.is_of_speedup() => "the share of noise is not estimated for a speedup".to_owned(),
        None => "with one run per point, the share of noise is unknown".to_owned(),
        Some(share) if !answer.is_noisy() => format!("{} of that variance is noise", number::percent_of(share)),
        Some(share) => {
            format!("{} of that variance is noise, so raise --reps for narrower intervals", number::percent_of(share))
        }
    };
    format!("The mean {figure} is {mean}, with a standard deviation of {sd}; {noise}.")
}

/// Builds a table with one row per axis, the largest effect first.
pub(crate) fn table(answer: &Sensitivity) -> Table {
    let mut columns = vec![Column::text("axis", "axis"), Column::text("range", "range")];
    columns.extend(match answer.question.method {
        SensitivityMethod::Sobol(_) => {
            vec![Column::number("first", "alone [95 %]"), Column::number("total", "with interactions [95 %]")]
        }
        SensitivityMethod::Morris(_) => vec![
            Column::number("size", "size [95 %]"),
            Column::number("mean", "mean"),
            Column::number("spread", "spread"),
        ],
    });

    let mut table = Table::new(columns);
    let Some(result) = &answer.found else { return table };
    for index in ranked_axes(result) {
        let Some(axis) = answer.axes.get(index) else { continue };
        let mut row = vec![Cell::text(axis.label.as_str()), Cell::text(axis.range.as_str())];
        match result {
            SensitivityResult::Indices(indices) => {
                row.extend([index_cell(&indices.first[index]), index_cell(&indices.total[index])]);
            }
            SensitivityResult::Effects(effects) => {
                let effect = &effects[index];
                let number = |value: f64| Cell::number(value, format_signed(answer, value));
                row.push(Cell::number(effect.size.estimate, format_size(answer, effect)));
                row.push(if axis.is_named { Cell::none() } else { number(effect.mean.estimate) });
                row.push(number(effect.spread));
            }
        }
        table.push(row);
    }

    if let SensitivityResult::Indices(indices) = result {
        add_pair_rows(&mut table, answer, indices);
    }
    table
}

/// Adds a row for the interaction of each pair of axes, the strongest interaction first.
fn add_pair_rows(table: &mut Table, answer: &Sensitivity, indices: &Indices) {
    let mut pairs: Vec<_> = indices.pairs.iter().collect();
    pairs.sort_by(|(_, _, a), (_, _, b)| b.estimate.total_cmp(&a.estimate));
    for (first_axis, second_axis, index) in pairs {
        let name = [label(answer, *first_axis), label(answer, *second_axis)].join(" x ");
        let blank = Cell { shown: String::new(), ..Cell::none() };
        table.push(vec![Cell::text(name), Cell::text("the two together"), index_cell(index), blank]);
    }
}

/// Builds the table for files: one row per axis, with unrounded numbers and separate columns for the intervals.
pub(crate) fn full(answer: &Sensitivity) -> Table {
    let names: &[&str] = match answer.question.method {
        SensitivityMethod::Sobol(_) => &["first", "total"],
        SensitivityMethod::Morris(_) => &["size", "mean"],
    };
    let mut columns = vec![Column::text("axis", "axis"), Column::text("range", "range")];
    for name in names {
        for key in [(*name).to_owned(), format!("{name}.ci95_low"), format!("{name}.ci95_high")] {
            columns.push(Column::number(&key, &key));
        }
    }
    if let SensitivityMethod::Morris(_) = answer.question.method {
        columns.push(Column::number("spread", "spread"));
    }

    let mut table = Table::new(columns);
    let Some(result) = &answer.found else { return table };
    for (index, axis) in answer.axes.iter().enumerate() {
        let mut row = vec![Cell::text(axis.label.as_str()), Cell::text(axis.range.as_str())];
        match result {
            SensitivityResult::Indices(indices) => {
                row.extend(range_cells(&indices.first[index]));
                row.extend(range_cells(&indices.total[index]));
            }
            SensitivityResult::Effects(effects) => {
                row.extend(range_cells(&effects[index].size));
                row.extend(range_cells(&effects[index].mean));
                row.push(exact_cell(effects[index].spread));
            }
        }
        table.push(row);
    }
    table
}

fn exact_cell(value: f64) -> Cell {
    Cell::number(value, value.to_string())
}

fn range_cells(range: &Ranged) -> [Cell; 3] {
    [range.estimate, range.low, range.high].map(exact_cell)
}

fn range_json(range: &Ranged) -> Value {
    json!({ "estimate": range.estimate, "ci95": [range.low, range.high] })
}

fn axis_json(answer: &Sensitivity, index: usize, axis: &VariedAxis) -> Value {
    let mut value = json!({ "axis": axis.label, "range": axis.range });
    match &answer.found {
        Some(SensitivityResult::Indices(indices)) => {
            value["first"] = range_json(&indices.first[index]);
            value["total"] = range_json(&indices.total[index]);
        }
        Some(SensitivityResult::Effects(effects)) => {
            value["size"] = range_json(&effects[index].size);
            value["mean"] = if axis.is_named { Value::Null } else { range_json(&effects[index].mean) };
            value["spread"] = json_number(effects[index].spread);
        }
        None => {}
    }
    value
}

/// Returns JSON for programs.
pub(crate) fn to_json(answer: &Sensitivity) -> Value {
    let axes: Vec<Value> = answer.axes.iter().enumerate().map(|(index, axis)| axis_json(answer, index, axis)).collect();
    let name = |index: usize| answer.axes.get(index).map(|axis| axis.label.clone());

    let pairs = match &answer.found {
        Some(SensitivityResult::Indices(indices)) => indices
            .pairs
            .iter()
            .map(|(i, j, pair)| json!({ "axes": [name(*i), name(*j)], "index": range_json(pair) }))
            .collect(),
        _ => Vec::new(),
    };

    let (method, size) = match answer.question.method {
        SensitivityMethod::Morris(trajectories) => ("morris", trajectories),
        SensitivityMethod::Sobol(samples) => ("sobol", samples),
    };
    json!({
        "method": method,
        "size": size,
        "of": answer.question.of.name,
        "unit": answer.question.of.unit,
        "axes": axes,
        "pairs": pairs,
        "evaluations": answer.evaluations,
        "points": answer.points,
        "runs": answer.runs,
        "completed": answer.completed,
        "mean": answer.mean,
        "variance": answer.variance,
        "noise_share": answer.noise,
        "too_few_samples": answer.question.method.with_more_samples().is_some(),
    })
}
