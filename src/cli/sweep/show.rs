//! Printed result of a sweep: its curves, or its summary.

use std::path::Path;

use serde_json::{Value, json};

use crate::cli::args::Format;
use crate::cli::command_output::print_prose;
use crate::cli::console::Console;
use crate::cli::sweep::totals::{SHOWN, SUMMARISED, Total};
use crate::experiment::advice::Focus;
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::{number, terminal_plot};
use crate::report::sweep_answer::SweepAnswer;
use crate::report::{self, rows, sweeps::sweep_summary};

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
        Format::Markdown if is_short => {
            console.print(&report::sweep::markdown_with(result, focus, command, console.verbose));
        }
        Format::Json => console.print_json(&overview(result, total, command)),
        Format::Table | Format::Markdown => {
            let rows = output.map_or("-o DIR or --format csv gives every row.".to_owned(), |output| {
                format!("All rows: {}", output.join("sweep.csv").display())
            });
            let footer = report::footer(result.seed, command);
            let Some(summary) = &total.summary else {
                let [points, most] = [total.points, SUMMARISED].map(|points| number::count(points as u64));
                return print_prose(
                    console,
                    &format!("{points} points; a summary covers up to {most}. {rows}\n{footer}"),
                );
            };
            let (headline, notes) =
                (sweep_summary::headline(summary), [format!("{} {rows}", sweep_summary::scope(summary))]);
            console.print(&if console.format == Format::Markdown {
                sweep_summary::to_markdown(summary, &headline, &notes)
            } else {
                sweep_summary::to_text(summary, &headline, &notes, console.color, console.width)
            });
            print_prose(console, &footer);
        }
    }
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
    document["summary"] = total.summary.as_ref().map(sweep_summary::to_json).into();
    document
}
