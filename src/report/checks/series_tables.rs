//! The tables, the chart, the CSV and the JSON of the comparison of two series.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::experiment::baseline::run::{SeriesComparison, SeriesPoint, SizeComparison};
use crate::experiment::baseline::{CheckVerdict, DifferenceMethod};
use crate::problem::plural;
use crate::report::checks::mermaid::{BeforeAndNow, ChartPoint};
use crate::report::checks::run_tables;
use crate::report::checks::series::{SeriesWords, team};
use crate::report::checks::timing_tables::{CsvRow, duration};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, markdown};

/// Returns the totals of a run at each size, in at most `max_rows` rows, and a remark if that leaves out any sizes.
pub(super) fn table(words: SeriesWords<'_>, max_rows: usize) -> (Table, Option<String>) {
    let mut table = Table::new(vec![
        Column::text("axes", "with"),
        Column::number("agents", "agents"),
        Column::number("time_before", "time before"),
        Column::number("time_now", "now"),
        Column::number("calls_before", "calls before"),
        Column::number("calls_now", "now"),
        Column::number("cost_before", "cost before"),
        Column::number("cost_now", "now"),
        Column::text("verdict", "verdict"),
    ]);

    let sizes = &words.series.sizes;
    for size in sizes {
        let mut row = vec![Cell::text(size.point.axes.to_string()), Cell::count(size.point.size.into())];
        row.extend(size.seconds.map(|seconds| Cell::number(seconds, duration(seconds))));
        row.extend(size.calls.map(|calls| Cell::count(calls.round() as u64)));
        row.extend(size.cost.map(|cost| Cell::shown(cost, |cost| format!("${}", number::significant(cost)))));
        row.push(run_tables::verdict_cell(Some(words.stated_verdict(size))));
        table.push(row);
    }

    let has_costs = sizes.iter().any(|size| size.cost != [None; 2]);
    table.retain(|column, _| has_costs || !column.key.starts_with("cost_"));
    let has_axes = sizes.iter().any(|size| !size.point.axes.is_empty());
    table.retain(|column, _| has_axes || column.key != "axes");
    let worst = words.worst().and_then(|worst| sizes.iter().position(|size| size.point == worst.point));
    table.thin_out(max_rows, worst.as_slice());

    let omitted = sizes.len() - table.rows().len();
    (table, (omitted > 0).then(|| format!("Not shown: {}. --format json has all.", plural(omitted, "size"))))
}

/// Returns the section of a summary: a chart of the time on the worst curve, the table of sizes, and the figures of the worst size.
pub(super) fn section(scenario: &str, words: SeriesWords<'_>, max_rows: usize) -> Option<String> {
    let worst = words.worst().filter(|_| !words.series.is_identical())?;
    let scenario = markdown(scenario);
    let mut text = format!("\n#### {scenario}: all sizes\n\n");

    let curve = words.series.sizes.iter().filter(|size| size.point.axes == worst.point.axes);
    let points = curve.map(|size| ChartPoint { label: size.point.size.to_string(), values: size.seconds });
    let chart = BeforeAndNow {
        title: worst.point.axes.appended_to("Time"),
        x_title: "agents",
        y_title: "seconds".to_owned(),
        points: points.collect(),
    };
    text += &chart.to_markdown().unwrap_or_default();

    let (table, remark) = table(words, max_rows);
    text += &table.to_markdown();
    if let Some(remark) = remark {
        let _ = writeln!(text, "\n{remark}");
    }

    let figures = run_tables::table(words.at(worst)).to_markdown();
    let _ = write!(text, "\n#### {scenario}: {}\n\n{figures}", markdown(&team(&worst.point)));
    Some(text)
}

/// Names a size in CSV and in `JUnit`, as the point of a sweep is named.
pub(super) fn point_name(point: &SeriesPoint) -> String {
    point.axes.appended_to(&format!("agents={}", point.size))
}

/// Returns a row for each figure at each size, and one for each missing size.
pub(super) fn csv_rows(scenario: &str, series: &SeriesComparison) -> Vec<Vec<Cell>> {
    let mut rows = Vec::new();
    for size in &series.sizes {
        rows.extend(run_tables::csv_rows(scenario, &point_name(&size.point), &size.run));
    }
    for size in &series.missing_sizes {
        let verdict = CheckVerdict::Inconclusive.name();
        let row = CsvRow { values: [None; 2], change: None, tolerance: None, runs: 0, verdict };
        rows.push(row.cells_with([scenario, &point_name(size), "missing"], DifferenceMethod::Unpaired));
    }
    rows
}

/// Returns the value of `scenarios[].series`.
pub(super) fn to_json(words: SeriesWords<'_>) -> Value {
    let series = words.series;
    let worst = words.leading_size().map(|size| &size.point).or(series.missing_sizes.last());
    json!({
        "rehearsed": series.is_rehearsal,
        "worst_agents": worst.map(|point| point.size),
        "worst_axes": worst.map(|point| &point.axes),
        "sizes": series.sizes.iter().map(|size| size_json(words, size)).collect::<Vec<_>>(),
        "missing_sizes": series.missing_sizes.iter().map(|point| point.size).collect::<Vec<_>>(),
        "missing_axes": series.missing_sizes.iter().map(|point| &point.axes).collect::<Vec<_>>(),
    })
}

fn size_json(words: SeriesWords<'_>, size: &SizeComparison) -> Value {
    json!({
        "agents": size.point.size, "axes": size.point.axes, "verdict": words.stated_verdict(size).name(),
        "runs": size.runs, "recorded_s": size.seconds, "llm_calls": size.calls, "cost": size.cost,
        "run": run_tables::to_json(&size.run),
    })
}
