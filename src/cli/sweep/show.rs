//! Printed result of a sweep: its curves, or its summary.

use std::path::Path;

use serde_json::{Value, json};

use crate::cli::args::Format;
use crate::cli::console::{CommandResult, Console};
use crate::cli::sweep::totals::{SHOWN, SUMMARISED, Total};
use crate::experiment::advice::Focus;
use crate::experiment::{PointResult, SweepResult};
use crate::report::document::{Detail, Document, Report};
use crate::report::render::{number, terminal_plot};
use crate::report::{self, rows, sweeps::sweep_summary};

/// Prints a result in the chosen format. CSV rows were printed while they passed.
pub(in crate::cli) fn show(
    console: &Console,
    result: &SweepResult,
    focus: &Focus,
    total: &Total,
    output: Option<&Path>,
    command: &str,
) -> CommandResult {
    let is_detailed = total.points <= SHOWN && (console.verbose || console.width == usize::MAX);
    let has_plot = console.format == Format::Table && console.is_terminal && is_detailed;
    if has_plot && result.curves().iter().any(|curve| curve.rows.len() > 1) {
        console.print(&(terminal_plot::to_text(result, console.color) + "\n"));
    }
    console.emit(&FinishedSweep { result, focus, total, output, command }, None)
}

struct FinishedSweep<'a> {
    result: &'a SweepResult,
    focus: &'a Focus,
    total: &'a Total,
    /// The folder with all rows.
    output: Option<&'a Path>,
    command: &'a str,
}

impl Report for FinishedSweep<'_> {
    fn document(&self, detail: Detail) -> Document {
        if self.total.points <= SHOWN {
            return report::sweep::document(self.result, self.focus, self.command, detail);
        }
        let rows = self.output.map_or("-o DIR or --format csv gives every row.".to_owned(), |output| {
            format!("All rows: {}", output.join("sweep.csv").display())
        });
        let mut document = Document::default();
        if let Some(summary) = &self.total.summary {
            let notes = [format!("{} {rows}", sweep_summary::scope(summary))];
            document = sweep_summary::document(summary, &sweep_summary::headline(summary), &notes, detail);
        } else {
            let [points, most] = [self.total.points, SUMMARISED].map(|points| number::count(points as u64));
            document.line(format!("{points} points; a summary covers up to {most}. {rows}"));
        }
        document.footer(&report::footer(self.result.seed, self.command));
        document
    }

    fn json(&self) -> Value {
        if self.total.points <= SHOWN {
            rows::json_with(self.result, self.focus, self.command)
        } else {
            overview(self.result, self.total, self.command)
        }
    }

    fn csv(&self) -> String {
        String::new()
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
