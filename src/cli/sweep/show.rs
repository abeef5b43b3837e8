//! Printed result of a sweep: its curves, or the best points of a large sweep.

use std::path::Path;

use serde_json::{Value, json};

use crate::cli::args::Format;
use crate::cli::command_output::print_prose;
use crate::cli::console::Console;
use crate::cli::sweep::totals::Total;
use crate::experiment::advice::Focus;
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::{number, terminal_plot};
use crate::report::sweep_answer::SweepAnswer;
use crate::report::{self, rows};

/// Maximum points that are printed.
pub(super) const SHOWN: usize = 10_000;

/// Prints a result in the chosen format. CSV rows were printed while they passed.
pub(in crate::cli) fn show(
    console: &Console,
    result: &SweepResult,
    focus: &Focus,
    total: &Total,
    output: Option<&Path>,
    command: &str,
) {
    let is_short = total.points <= SHOWN;
    match console.format {
        Format::Csv => {}
        Format::Table if is_short && !console.verbose && console.width < usize::MAX => {
            console.print(&SweepAnswer::new(result, focus).to_text(command, console.color, console.width));
        }
        Format::Table if is_short => {
            let mut text = report::sweep::text_with(result, focus, command, console.color, console.width);
            if console.is_terminal && result.curves().iter().any(|curve| curve.rows.len() > 1) {
                text = format!("{}\n{text}", terminal_plot::to_text(result, console.color));
            }
            console.print(&text);
        }
        Format::Json if is_short => console.print_json(&rows::json_with(result, focus, command)),
        Format::Markdown if is_short => console.print(&report::sweep::markdown_with(result, focus, command)),
        Format::Json => console.print_json(&overview(result, total, command)),
        Format::Table | Format::Markdown => {
            let best = |row: &Option<PointResult>, what: &str, metric: &str, shown: fn(f64) -> String| {
                let row = row.as_ref()?;
                let mean = row.metric(metric)?;
                Some(format!("{what}: {} ({})\n", shown(mean.mean), axis_values(result, row)))
            };
            let fastest = best(&total.fastest, "fastest", "makespan_s", number::seconds).unwrap_or_default();
            let cheapest = best(&total.cheapest, "cheapest", "cost", number::money);
            let cheapest = cheapest.filter(|_| cost(total) > 0.0).unwrap_or_default();
            let rows =
                output.map_or(String::new(), |output| format!("; all rows: {}", output.join("sweep.csv").display()));
            let counts = [total.points as u64, total.runs, total.completed].map(number::count);
            let text = format!(
                "{fastest}{cheapest}{} points, {} runs, {} of them completed{rows}\n{}",
                counts[0],
                counts[1],
                counts[2],
                report::footer(result.seed, command)
            );
            print_prose(console, &text);
        }
    }
}

fn cost(total: &Total) -> f64 {
    total.cheapest.as_ref().and_then(|row| row.metric("cost")).map_or(0.0, |cost| cost.mean)
}

/// Returns the axis values of a row.
fn axis_values(result: &SweepResult, row: &PointResult) -> String {
    let values = result.axes.iter().zip(&row.axes).map(|(axis, value)| format!("{axis} {value}"));
    values.collect::<Vec<_>>().join(", ")
}

fn overview(result: &SweepResult, total: &Total, command: &str) -> Value {
    let mut document = report::document(Some(result.seed), command);
    let best = |row: &Option<PointResult>, metric: &str| -> Value {
        row.as_ref().map_or(Value::Null, |row| {
            let axes: serde_json::Map<String, Value> =
                result.axes.iter().cloned().zip(row.axes.iter().map(|value| value.as_str().into())).collect();
            json!({ "axes": axes, "mean": row.metric(metric).map(|summary| summary.mean) })
        })
    };
    document["scenario"] = result.scenario.as_str().into();
    document["points"] = total.points.into();
    document["runs"] = total.runs.into();
    document["completed"] = total.completed.into();
    document["fastest"] = best(&total.fastest, "makespan_s");
    document["cheapest"] = best(&total.cheapest, "cost");
    document
}
