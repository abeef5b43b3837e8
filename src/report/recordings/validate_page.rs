//! Validation as a self-contained page: the verdict, the figures, one point per cell, and curves of speedups.
//!
//! A *cell* is a group of recorded runs with the same conditions, such as architecture and team size.

use std::collections::BTreeMap;

use crate::engine::math;
use crate::prediction::validation::Validation;
use crate::report::document::{Document, TableFit};
use crate::report::recordings::validate::ValidateReport;
use crate::report::render::chart::axis::{AxisRange, AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::number;
use crate::report::render::table::{self, Column, Table};

/// The indices of the makespan and of the tokens among the measures of a validation.
const MAKESPAN: usize = 0;
const TOKENS: usize = 3;
const SCATTER_KEY: &str = "On the dashed line, simulated and recorded means are the same; a bar spans the 80 % interval \
                           of a single simulated run.";

pub(crate) fn page(report: &ValidateReport<'_>, footer: &str) -> Document {
    let mut page = Document::titled("Simulated teams against recorded ones");
    page.headline(report.verdict().lines())
        .captioned_table("Figures", report.shown(), TableFit::Whole)
        .list("", &report.notes());

    if let Some(picture) = scatter(report.validation) {
        page.figure("Time of every cell", &picture);
    }

    let panels = speedup_panels(report.validation);
    if !panels.is_empty() {
        let chart =
            PanelChart { panels, caption: "Geometric means over cells.".to_owned().into(), ..PanelChart::default() };
        page.figure("Speedup over one agent", &chart.to_html());
    }

    page.heading("Cells").captioned_table("One row for each scored cell", cells(report.validation), TableFit::Whole);
    page.footer(footer);
    page
}

/// Builds a table with one row per scored cell.
pub(crate) fn cells(validation: &Validation) -> Table {
    let mut columns = vec![Column::text("architecture", "architecture")];
    columns.extend(validation.plan.by.iter().map(|name| Column::text(name, name)));
    columns.extend(
        [
            ("agents", "agents"),
            ("runs", "runs"),
            ("completed", "completed"),
            ("recorded_mean", "recorded"),
            ("simulated_mean", "simulated"),
            ("speedup.recorded", "speedup"),
            ("speedup.simulated", "simulated"),
            ("tokens.recorded", "tokens"),
            ("tokens.simulated", "simulated"),
        ]
        .map(|(key, title)| Column::number(key, title)),
    );
    let mut table = Table::new(columns);

    for (index, cell) in validation.cells.iter().enumerate().filter(|(_, cell)| cell.is_scored) {
        let recorded = &validation.recorded[index];
        let simulated = &validation.simulated[index].prediction;
        let mut row = vec![table::Cell::text(cell.architecture.clone())];
        row.extend(cell.labels.iter().map(|label| table::Cell::text(label.clone())));
        row.extend([u64::from(cell.agents), cell.runs as u64, cell.completed() as u64].map(table::Cell::count));
        row.extend(
            [recorded.mean(MAKESPAN), simulated.mean(MAKESPAN)].map(|mean| table::Cell::shown(mean, number::seconds)),
        );
        row.extend([recorded.speedup, simulated.speedup].map(table::Cell::speedup));
        row.extend(
            [recorded.mean(TOKENS), simulated.mean(TOKENS)].map(|mean| table::Cell::shown(mean, number::tokens)),
        );
        table.push(row);
    }
    table
}

/// The style of the curve of simulated speedups.
const SIMULATED: usize = 0;
/// The style of the curve of recorded speedups.
const RECORDED: usize = 1;

/// Draws the simulated against the recorded makespan of every scored cell, both on the same logarithmic scale.
fn scatter(validation: &Validation) -> Option<String> {
    let mut series: BTreeMap<&str, Vec<ChartMark>> = BTreeMap::new();
    for (index, cell) in validation.cells.iter().enumerate().filter(|(_, cell)| cell.is_scored) {
        let simulated = &validation.simulated[index].prediction;
        let means = validation.recorded[index].mean(MAKESPAN).zip(simulated.mean(MAKESPAN));
        // Only positive values fit on a logarithmic scale.
        let Some((x, y)) = means.filter(|(recorded, simulated)| *recorded > 0.0 && *simulated > 0.0) else { continue };
        let [recorded_time, simulated_time] = [x, y].map(number::seconds);
        let title = format!("{}: recorded {recorded_time}, simulated {simulated_time}", cell.name());
        let mark = ChartMark { x, y, interval: simulated.interval, title, ..ChartMark::default() };
        series.entry(&cell.architecture).or_default().push(mark);
    }

    let values = || series.values().flatten().flat_map(|mark| [mark.x, mark.y]);
    let shortest = values().reduce(f64::min)?;
    let longest = values().reduce(f64::max)?;
    let range = AxisRange { low: shortest * 0.8, high: longest * 1.25, is_log: true };

    let diagonal = vec![(range.low, range.low), (range.high, range.high)];
    let mut lines = vec![ChartLine::new("both are the same", Stroke::Dashed, diagonal)];
    for (style, (name, mut marks)) in series.into_iter().enumerate() {
        // The label of an architecture points to its last mark.
        marks.sort_by(|a, b| a.x.total_cmp(&b.x));
        lines.push(ChartLine::series(name, style, Stroke::Dots, marks));
    }

    let panel = ChartPanel {
        title: "Simulated against recorded time".to_owned(),
        subtitle: SCATTER_KEY.to_owned(),
        x: ChartAxis::time("recorded").within(range),
        y: ChartAxis::time("simulated").within(range),
        lines,
        ..ChartPanel::default()
    };
    Some(panel.alone().to_html())
}

/// The sums of the logarithms of several cells' speedups, from which their geometric means follow.
#[derive(Default)]
struct LogSums {
    recorded: f64,
    simulated: f64,
    /// The sum for the speedups that Amdahl's law predicts.
    amdahl: f64,
    /// The number of cells that were added.
    cells: f64,
}

/// Returns the logarithm of a speedup, or NaN if the speedup is not positive.
fn log_speedup(speedup: f64) -> f64 {
    if speedup > 0.0 { math::ln(speedup) } else { f64::NAN }
}

/// Builds one panel per architecture and parallel fraction.
fn speedup_panels(validation: &Validation) -> Vec<ChartPanel> {
    // The outer key is the architecture and the label of the parallel fraction. The inner key is the team size.
    let mut groups: BTreeMap<(&str, String), BTreeMap<u32, LogSums>> = BTreeMap::new();
    for (index, cell) in validation.cells.iter().enumerate() {
        let p = cell.parallel_fraction.map_or_else(String::new, |p| format!(", p = {p:.2}"));
        let speedups = validation.recorded[index].speedup.zip(validation.simulated[index].prediction.speedup);
        let Some((recorded, simulated)) = speedups.filter(|(r, s)| *r > 0.0 && *s > 0.0) else { continue };
        let amdahl = validation.laws.first().and_then(|law| law[index].speedup).unwrap_or(f64::NAN);
        let sums = groups.entry((&cell.architecture, p)).or_default().entry(cell.agents).or_default();
        sums.recorded += log_speedup(recorded);
        sums.simulated += log_speedup(simulated);
        sums.amdahl += log_speedup(amdahl);
        sums.cells += 1.0;
    }

    let with_teams = groups.into_iter().filter(|(_, sizes)| sizes.keys().any(|agents| *agents > 1));
    with_teams.map(|((architecture, p), sizes)| speedup_panel(format!("{architecture}{p}"), &sizes)).collect()
}

/// Draws the geometric mean of each kind of speedup against the team size.
fn speedup_panel(title: String, sizes: &BTreeMap<u32, LogSums>) -> ChartPanel {
    let recorded = geometric_means(sizes, |sums| sums.recorded);
    let simulated = geometric_means(sizes, |sums| sums.simulated);
    let amdahl = geometric_means(sizes, |sums| sums.amdahl);

    let marks = recorded.iter().zip(&simulated).map(|(&(x, y), (_, simulated_speedup))| ChartMark {
        x,
        y,
        title: format!("{x} agents: recorded {y:.2}, simulated {simulated_speedup:.2}"),
        ..ChartMark::default()
    });

    let recorded_line = ChartLine::series("recorded", RECORDED, Stroke::Solid, marks.collect());
    ChartPanel {
        title,
        x: ChartAxis::chosen("agents", AxisUnit::Whole),
        y: ChartAxis::new("speedup", number::plain),
        lines: vec![
            ChartLine::new("Amdahl's law", Stroke::Dashed, amdahl),
            ChartLine::new("simulated", Stroke::Solid, simulated).styled(SIMULATED),
            recorded_line,
        ],
        ..ChartPanel::default()
    }
}

/// Returns a point for each team size, with the geometric mean of the speedups whose sum `log_sum` selects.
fn geometric_means(sizes: &BTreeMap<u32, LogSums>, log_sum: fn(&LogSums) -> f64) -> Vec<(f64, f64)> {
    sizes.iter().map(|(agents, sums)| (f64::from(*agents), math::exp(log_sum(sums) / sums.cells))).collect()
}
