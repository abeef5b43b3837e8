//! The tables, charts and JSON of a check of measured timings.

use std::fmt::Write as _;

use serde_json::{Value, json};

use crate::experiment::baseline::timings::{CurveTimings, TimingComparison};
use crate::experiment::baseline::{CheckVerdict, DifferenceMethod};
use crate::problem::plural;
use crate::report::checks::findings::number_cell;
use crate::report::checks::mermaid::{BeforeAndNow, ChartPoint};
use crate::report::checks::timings::{Change, metric_name, signed_percent, size_name, size_title, speedup};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table, markdown};
use crate::scaling::MeasurementKind;

/// A shorter time is shown in the table's own unit, because a duration would round it too much.
const MIN_DURATION_S: f64 = 1e-9;

/// Returns the old and the new measurements of a curve, in at most `max_rows` rows. They include the largest size, and
/// the sizes with a finding.
pub(super) fn table(comparison: &TimingComparison, curve: &CurveTimings, max_rows: usize) -> Table {
    let columns = &comparison.columns;
    let unit = curve.seconds_per_unit.filter(|unit| {
        let is_time = matches!(curve.kind, MeasurementKind::Time | MeasurementKind::Response);
        is_time && curve.sizes.iter().flat_map(|size| size.means).all(|mean| mean * unit >= MIN_DURATION_S)
    });
    let figure = if unit.is_some() { metric_name(curve.kind) } else { &columns.y };
    let mut table = Table::new(vec![
        Column::number("size", size_title(columns)),
        Column::number("before", &format!("{figure} before")),
        Column::number("now", &format!("{figure} now")),
        Column::number("change", "change"),
        Column::number("speedup_before", "speedup before"),
        Column::number("speedup_now", "speedup now"),
    ]);

    for compared in &curve.sizes {
        let [before, now] = compared.means;
        let mut row = vec![Cell::number(compared.size, compared.size.to_string())];
        row.extend(compared.means.map(|mean| match unit {
            Some(unit) => Cell::number(mean, duration(mean * unit)),
            None => number_cell(mean),
        }));
        row.push(Cell::number(now / before - 1.0, signed_percent(now / before - 1.0)));
        row.extend(compared.speedups.map(|value| Cell::number(value, speedup(value))));
        table.push(row);
    }

    // A table of speedups already shows them.
    table.retain(|column, _| curve.kind != MeasurementKind::Speedup || !column.key.starts_with("speedup_"));
    let singled_out: Vec<usize> = curve.findings.iter().filter_map(|finding| finding.single_size()).collect();
    table.thin_out(max_rows, &singled_out);
    table
}

/// Formats a measured time. Benchmarks are often short, so a time below a minute keeps three digits.
pub(super) fn duration(seconds: f64) -> String {
    let units = [(60.0, 1.0, "s"), (1.0, 1e3, "ms"), (1e-3, 1e6, "µs"), (1e-6, 1e9, "ns")];
    match units.into_iter().rfind(|(limit, ..)| seconds < *limit) {
        Some((_, factor, symbol)) => format!("{} {symbol}", number::significant(seconds * factor)),
        None => number::seconds(seconds),
    }
}

/// Returns a remark if the table of a curve leaves out sizes.
pub(super) fn omitted_sizes(curve: &CurveTimings, table: &Table) -> Option<String> {
    let omitted = curve.sizes.len() - table.rows().len();
    (omitted > 0).then(|| format!("Not shown: {}. --format json has all.", plural(omitted, "size")))
}

/// Returns the section of a summary on one curve: a heading, a chart of the speedup, and the table.
pub(super) fn section(scenario: &str, comparison: &TimingComparison, curve: &CurveTimings, max_rows: usize) -> String {
    let title = if curve.name.is_empty() { scenario.to_owned() } else { format!("{scenario}: {}", curve.name) };
    let mut text = format!("\n#### {}\n\n", markdown(&title));

    let points = curve.sizes.iter().map(|size| ChartPoint { label: size.size.to_string(), values: size.speedups });
    let chart = BeforeAndNow {
        title: "Speedup".to_owned(),
        x_title: size_title(&comparison.columns),
        y_title: "speedup".to_owned(),
        points: points.collect(),
    };
    text += &chart.to_markdown().unwrap_or_default();

    let table = table(comparison, curve, max_rows);
    text += &table.to_markdown();
    if let Some(remark) = omitted_sizes(curve, &table) {
        let _ = writeln!(text, "\n{remark}");
    }
    text
}

/// Returns the verdict on the time of a curve, or on its scaling. The time is judged only if it has a tolerance.
fn verdict_name(comparison: &TimingComparison, curve: &CurveTimings, is_about_time: bool) -> &'static str {
    if comparison.is_identical {
        return CheckVerdict::Identical.name();
    }
    if is_about_time && comparison.tolerances.time.is_none() {
        return "not judged";
    }
    let finding = curve.findings.iter().find(|finding| finding.is_about_time() == is_about_time);
    let without_finding = if curve.noise.is_some() { CheckVerdict::Equivalent } else { CheckVerdict::Inconclusive };
    finding.map_or(without_finding, |finding| finding.verdict()).name()
}

/// Returns rows in the columns of the points of a check: the speedup and the time of each curve, the measurements at
/// each size, and the failed runs.
pub(super) fn csv_rows(scenario: &str, comparison: &TimingComparison) -> Vec<Vec<Cell>> {
    let mut rows = Vec::new();
    for curve in &comparison.curves {
        let runs = curve.sizes.iter().map(|size| size.runs[1]).sum();
        let speedup = curve.trend.map(Change::of_speed);
        let time = curve.level.map(Change::of_time);
        for (figure, change, tolerance, is_about_time) in [
            ("speedup", speedup, Some(comparison.tolerances.of_speedup()), false),
            ("time", time, comparison.tolerances.time, true),
        ] {
            let verdict = verdict_name(comparison, curve, is_about_time);
            rows.push(CsvRow { values: [None; 2], change, tolerance, runs, verdict }.cells([
                scenario,
                &curve.name,
                figure,
            ]));
        }

        for size in &curve.sizes {
            let [before, now] = size.means;
            let name = size_name(&comparison.columns, size.size);
            let point = if curve.name.is_empty() { name } else { format!("{}, {name}", curve.name) };
            let change = Some(Change { estimate: now / before - 1.0, interval: None });
            let row = CsvRow {
                values: size.means.map(Some),
                change,
                tolerance: None,
                runs: size.runs[1],
                verdict: "not judged",
            };
            rows.push(row.cells([scenario, &point, &comparison.columns.y]));
        }
    }

    let failures = &comparison.failures;
    if failures.total.failed != [0, 0] {
        let values = failures.total.failed.map(|count| Some(count as f64));
        let verdict = if failures.is_worse { CheckVerdict::Worse } else { CheckVerdict::Equivalent }.name();
        let row = CsvRow { values, change: None, tolerance: None, runs: failures.total.runs[1], verdict };
        rows.push(row.cells([scenario, "", "failed_runs"]));
    }
    rows
}

/// The figures of one row of the CSV.
pub(super) struct CsvRow {
    /// The recorded value and the present one.
    pub(super) values: [Option<f64>; 2],
    pub(super) change: Option<Change>,
    pub(super) tolerance: Option<f64>,
    pub(super) runs: usize,
    pub(super) verdict: &'static str,
}

impl CsvRow {
    /// `names` are the scenario, the point and the figure.
    fn cells(&self, names: [&str; 3]) -> Vec<Cell> {
        self.cells_with(names, DifferenceMethod::Unpaired)
    }

    pub(super) fn cells_with(&self, names: [&str; 3], method: DifferenceMethod) -> Vec<Cell> {
        let [before, now] = self.values;
        let [low, high] = self.change.and_then(|change| change.interval).map_or([None; 2], |ends| ends.map(Some));
        let numbers = [before, now, self.change.map(|change| change.estimate), low, high, self.tolerance];

        let mut cells = names.map(Cell::text).to_vec();
        cells.extend(numbers.map(|value| Cell::optional(value, number_cell)));
        cells.push(Cell::count(self.runs as u64));
        cells.extend([method.name(), self.verdict].map(Cell::text));
        cells
    }
}

/// Returns the value of `scenarios[].timings`.
pub(super) fn to_json(comparison: &TimingComparison) -> Value {
    let columns = &comparison.columns;
    let failures = &comparison.failures;
    let failing_points = failures.points.iter().map(|point| {
        json!({
            "curve": point.curve, "size": point.size,
            "runs": point.counts.runs, "failed_runs": point.counts.failed,
        })
    });
    json!({
        "x": columns.x, "y": columns.y, "runs": failures.total.runs, "failed_runs": failures.total.failed,
        "more_failures": failures.is_worse, "runs_needed": comparison.runs_needed(),
        "curves": comparison.curves.iter().map(|curve| curve_json(comparison, curve)).collect::<Vec<_>>(),
        "more_failures_at": failing_points.collect::<Vec<_>>(),
    })
}

fn curve_json(comparison: &TimingComparison, curve: &CurveTimings) -> Value {
    let sizes = curve
        .sizes
        .iter()
        .map(|size| json!({ "size": size.size, "runs": size.runs, "mean": size.means, "speedup": size.speedups }));
    let allows_better = false;
    json!({
        "curve": curve.name, "kind": curve.kind.name(), "verdict": comparison.verdict_of(curve, allows_better).name(),
        "noise": curve.noise,
        "speedup": curve.trend.map(Change::of_speed).map(change_json),
        "time": curve.level.map(Change::of_time).map(change_json),
        "sizes": sizes.collect::<Vec<_>>(), "missing_sizes": curve.missing_sizes,
    })
}

fn change_json(change: Change) -> Value {
    let interval = change.interval.map(|ends| ends.map(|end| 100.0 * end));
    json!({ "difference_percent": 100.0 * change.estimate, "ci90": interval })
}
