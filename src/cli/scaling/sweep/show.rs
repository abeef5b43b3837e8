//! Prints the result of a sweep, and writes its charts and tables. A sweep with too many points gets only a summary.

use std::path::Path;

use serde_json::{Value, json};

use crate::cli::args::Format;
use crate::cli::stored::stored_notes;
use crate::cli::stored::totals::{SUMMARISED, Total};
use crate::cli::terminal::console::{CommandResult, Console};
use crate::commands::{Answer, Studies};
use crate::experiment::scenario_notes::is_last_attempt_note;
use crate::experiment::summary::SweepSummary;
use crate::experiment::{PointResult, SweepResult};
use crate::report::document::{Detail, Document, Report};
use crate::report::render::{number, terminal_plot};
use crate::report::sweeps::rows;
use crate::report::sweeps::sweep_answer::SweepAnswer;
use crate::report::sweeps::sweep_answer::explorer::ThinnedSweep;
use crate::report::wording::explanations;
use crate::report::{self, sweeps::sweep_summary};

/// The name of the brief table in the folder of a sweep.
pub(super) const BRIEF_TABLE: &str = "brief.csv";
/// The maximum number of curves in a terminal plot.
const MAX_PLOTTED: usize = 12;

/// Prints an answer in the chosen format. Detailed output on a terminal starts with a plot of the curves.
pub(in crate::cli) fn show(console: &Console, answer: &Answer<'_>) -> CommandResult {
    // `--wide` removes the limit on the width.
    let is_wide = console.width == usize::MAX;
    let is_detailed = console.verbose || is_wide;
    let wants_plot = console.format == Format::Table && console.is_terminal && is_detailed;
    if wants_plot
        && let Some(result) = answer.curves().map(|curves| curves.sweep())
        && can_plot(result)
    {
        console.print_plot(&(terminal_plot::to_text(result, console.color) + "\n"));
    }
    console.tell_later(answer.notes_on_advice());
    // In prose, the answer itself has these warnings.
    if !console.is_prose() {
        console.tell_later(answer.measured_warnings());
    }
    if console.is_prose() && answer.curves().is_some_and(|curves| curves.covers_retries()) {
        console.withhold_notes(is_last_attempt_note);
    }
    console.emit_answer(answer, None)
}

/// Returns true if the curves are few enough for a terminal plot, and at least one has several points.
fn can_plot(result: &SweepResult) -> bool {
    let curves = result.curves();
    curves.len() <= MAX_PLOTTED && curves.iter().any(|curve| curve.rows.len() > 1)
}

/// Writes the main chart to the `path` of `--svg`, if there is one.
pub(super) fn write_figure(console: &Console, answer: &Answer<'_>, path: Option<&Path>) -> CommandResult {
    let Some(path) = path else { return Ok(()) };
    let Some(chart) = answer.study(Studies::PAGE).chart() else {
        console.status("no picture written: this sweep has no curve");
        return Ok(());
    };
    console.write(path, chart.as_bytes())
}

/// Writes the findings of a sweep into its folder: the brief table, the comparison with measurements, the notes, the main
/// chart, the scaling laws of each curve, and the *speedup stacks*, which split the lost speedup of a team by cause.
pub(in crate::cli) fn write_findings(console: &Console, answer: &Answer<'_>, folder: &Path) -> CommandResult {
    // The chart shows no causes that only the tables need, so it is drawn first.
    let chart = answer.study(Studies::PAGE).chart();
    let rendering = answer.study(Studies::FOLDER);

    if let Some(chart) = rendering.measured_chart() {
        console.write(&folder.join("measured.svg"), chart.as_bytes())?;
    }
    stored_notes::write(console, rendering.assumed_json(), folder)?;
    console.write(&folder.join(BRIEF_TABLE), answer.brief_csv().as_bytes())?;

    write_files(console, chart, rendering.sweep().as_ref().map(SweepAnswer::summary), folder)
}

/// Writes `curve.svg` from the chart, and `verdicts.csv`, `laws.csv` and `stacks.csv` from the summary.
fn write_files(
    console: &Console,
    chart: Option<String>,
    summary: Option<&SweepSummary>,
    folder: &Path,
) -> CommandResult {
    if let Some(chart) = chart {
        console.write(&folder.join("curve.svg"), chart.as_bytes())?;
    }
    let Some(summary) = summary else { return Ok(()) };
    console.write(&folder.join("verdicts.csv"), rows::table_csv(&sweep_summary::verdict_series(summary)).as_bytes())?;
    console.write(&folder.join("laws.csv"), sweep_summary::curve_table(summary).to_csv().as_bytes())?;
    if !summary.highlights.has_stacks {
        return Ok(());
    }
    console.write(&folder.join("stacks.csv"), sweep_summary::stacks_csv(summary).as_bytes())
}

/// Prints the summary of a sweep whose rows were too many to keep, and writes its chart and its page.
pub(in crate::cli) fn show_totals(
    console: &Console,
    result: &SweepResult,
    total: &Total,
    output: Option<&Path>,
    command: &str,
    page: Option<&Path>,
) -> CommandResult {
    if let Some(summary) = &total.summary {
        let shows_summary = console.format != Format::Csv || page.is_some() || output.is_some();
        if shows_summary {
            // Find out why the speedups differ from the scaling laws. Only JSON shows this for every team size.
            let at_every_size = console.format == Format::Json;
            summary.study_gaps(at_every_size);
        }
        if let Some(folder) = output {
            stored_notes::write(console, Value::Null, folder)?;
            let is_narrow = false;
            let is_file = true;
            let chart = sweep_summary::main_picture(summary, is_narrow, is_file);

            write_files(console, chart, Some(summary), folder)?;
        }
    }

    let page = if total.summary.is_some() { page } else { None };
    console.emit(&FinishedSweep { result, total, output, command }, page)
}

/// The report on a sweep whose rows were too many to keep.
struct FinishedSweep<'a> {
    result: &'a SweepResult,
    total: &'a Total,
    /// The folder with all rows.
    output: Option<&'a Path>,
    command: &'a str,
}

impl Report for FinishedSweep<'_> {
    fn document(&self, detail: Detail) -> Document {
        let where_to_find_rows = match self.output {
            Some(output) => format!("All rows: {}", output.join("sweep.csv").display()),
            None => "-o DIR or --format csv gives every row.".to_owned(),
        };
        let title = &self.result.scenario;
        let explorer =
            if detail.is_page() { self.total.thinned.as_ref().and_then(ThinnedSweep::explorer) } else { None };
        let mut document = match (&self.total.summary, explorer) {
            (Some(summary), Some(explorer)) => {
                let screen = sweep_summary::whole_screen(title, summary, where_to_find_rows, detail);
                let mut remarks = Document::default();
                remarks.paragraphs(explanations::rests_on_line(summary));
                explorer.page(self.result.question.as_deref(), screen, remarks)
            }
            (Some(summary), None) => sweep_summary::document(title, summary, where_to_find_rows, detail),
            (None, _) => too_large_document(self.total.points, &where_to_find_rows),
        };
        document.footer(&report::footer(self.result.seed, self.command));
        document
    }

    fn json(&self) -> Value {
        totals_json(self.result, self.total, self.command)
    }

    fn csv(&self) -> String {
        String::new()
    }
}

/// Says that a sweep has too many points even for a summary.
fn too_large_document(points: usize, where_to_find_rows: &str) -> Document {
    let points = number::count(points as u64);
    let max_points = number::count(SUMMARISED as u64);
    let mut document = Document::default();
    document.line(format!("{points} points; a summary covers up to {max_points}. {where_to_find_rows}"));
    document
}

fn totals_json(result: &SweepResult, total: &Total, command: &str) -> Value {
    let mut document = report::document(Some(result.seed), command);
    document["scenario"] = result.scenario.as_str().into();
    document["headline"] = total.summary.as_ref().map(sweep_summary::headline).into();
    document["points"] = total.points.into();
    document["runs"] = total.runs.into();
    document["completed"] = total.completed.into();
    document["fastest"] = best_point_json(result, total.fastest.as_ref(), "makespan_s");
    document["cheapest"] = best_point_json(result, total.cheapest.as_ref(), "cost");
    document["speedup_stacks"] = total.summary.as_ref().map(sweep_summary::stacks_json).into();
    document["summary"] = total.summary.as_ref().map(sweep_summary::to_json).into();
    document
}

/// Returns the axis values of a point with its mean of `metric`, or null without a point.
fn best_point_json(result: &SweepResult, row: Option<&PointResult>, metric: &str) -> Value {
    let Some(row) = row else { return Value::Null };
    let axes: serde_json::Map<String, Value> =
        result.axes.iter().cloned().zip(row.axes.iter().map(|value| value.as_str().into())).collect();
    json!({ "axes": axes, "mean": row.metric(metric).map(|summary| summary.mean) })
}
