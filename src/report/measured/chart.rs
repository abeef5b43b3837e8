//! A panel for each measured metric: the simulation as lines, and the measurements as dots.

use std::fmt::Write as _;

use crate::experiment::SweepResult;
use crate::experiment::advice::group_rows;
use crate::experiment::measured::{COMPLETION, MeasuredComparison, MetricError, TOKENS, simulated};
use crate::experiment::result::{axis_name, axis_number, is_agents};
use crate::report::document::{Document, TableFit};
use crate::report::measured::errors::{self, metric_name};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartPanel, PanelChart, Stroke};
use crate::report::render::{html, number};

const MAX_PANELS: usize = 6;
const MAX_LINES: usize = 6;

/// Draws the chart as a file. Returns `None` if no point was measured.
pub(crate) fn to_svg(sweep: &SweepResult, measured: &MeasuredComparison) -> Option<String> {
    let is_file = true;
    build_picture(sweep, measured).to_svg(is_file)
}

/// Returns the section of a page on the measurements.
pub(crate) fn section(sweep: &SweepResult, measured: &MeasuredComparison) -> Document {
    let mut section = Document::default();
    section.heading("Measured and simulated").paragraphs(errors::sentences(sweep, measured));
    if !measured.metrics.is_empty() {
        let picture = format!("<figure>{}</figure>", for_page(&build_picture(sweep, measured)));
        section.figure("Each measured figure beside the simulation", &picture);
        section.captioned_table(errors::CAPTION, errors::table(measured), TableFit::Whole);
    }
    section
}

/// Draws a chart for a page, in one column on a phone.
pub(super) fn for_page(chart: &PanelChart) -> String {
    let is_file = false;
    let [wide, narrow] = [false, true].map(|is_narrow| chart.draw(is_narrow, is_file).unwrap_or_default());
    html::by_width(&wide, &narrow)
}

/// Returns a simulated line and its measured dots. `points` holds the simulated points first, then the measured ones.
pub(super) fn line_and_dots(label: String, style: usize, mut points: [Vec<(f64, f64)>; 2]) -> [ChartLine; 2] {
    for series in &mut points {
        series.retain(|(_, y)| y.is_finite());
        series.sort_by(|(x, _), (other_x, _)| x.total_cmp(other_x));
    }
    let [line, dots] = points;
    let mut line = ChartLine::new(label, Stroke::Line, line).styled(style);
    // A line of one point would be invisible.
    if let [only] = &mut line.marks[..] {
        only.ring("simulated".to_owned());
    }
    [line, ChartLine::new("", Stroke::Dots, dots).styled(style)]
}

/// Returns an axis whose labels are short enough for a panel.
pub(super) fn y_axis(metric: &str, title: &str) -> ChartAxis {
    match metric {
        COMPLETION => ChartAxis::share(title),
        "cost" => ChartAxis::new(format!("{title}, $"), number::plain),
        _ if metric.ends_with(TOKENS) => {
            ChartAxis::new(format!("{title}, thousands"), |tokens| number::plain(tokens / 1e3))
        }
        _ if metric.ends_with("_s") => ChartAxis::new(format!("{title}, seconds"), number::plain),
        _ => ChartAxis::new(title, number::plain),
    }
}

/// Builds the whole picture, with one panel for each measured quantity.
fn build_picture(sweep: &SweepResult, measured: &MeasuredComparison) -> PanelChart {
    let mut plot = MeasuredCurves::new(sweep, measured);
    let mut caption = format!("Lines are simulated. Symbols are means measured in {}.", measured.table.source);
    if plot.curves.len() > MAX_LINES {
        let _ = write!(caption, " Shown are {MAX_LINES} of {} measured curves.", plot.curves.len());
        plot.curves.truncate(MAX_LINES);
    }

    let panels: Vec<ChartPanel> =
        measured.metrics.iter().take(MAX_PANELS).map(|quantity| plot.panel(quantity)).collect();
    if panels.iter().any(ChartPanel::has_whiskers) {
        caption.push_str(" Whiskers are their 95 % intervals.");
    }
    PanelChart { title: format!("{}: measured and simulated", sweep.scenario), panels, caption: caption.into() }
}

/// The curves of a sweep that have measurements.
struct MeasuredCurves<'a> {
    sweep: &'a SweepResult,
    measured: &'a MeasuredComparison,
    /// The index of the sweep's axis that runs horizontally, or `None` if the team size does.
    x_axis: Option<usize>,
    curves: Vec<MeasuredCurve>,
}

struct MeasuredCurve {
    label: String,
    /// The rows of the sweep that lie on the curve.
    rows: Vec<usize>,
}

impl<'a> MeasuredCurves<'a> {
    fn new(sweep: &'a SweepResult, measured: &'a MeasuredComparison) -> MeasuredCurves<'a> {
        let mut axes: Vec<usize> = (0..sweep.axes.len()).filter(|&axis| varies(sweep, axis)).collect();
        let has_sizes = axes.iter().any(|&axis| is_agents(&sweep.axes[axis]));
        let x_axis = if has_sizes { None } else { axes.iter().copied().find(|&axis| is_numeric(sweep, axis)) };

        // The remaining axes tell the curves apart.
        axes.retain(|&axis| Some(axis) != x_axis && !is_agents(&sweep.axes[axis]));
        let mut groups = group_rows(sweep, &axes);
        groups.retain(|rows| rows.iter().any(|row| measured.rows.contains_key(row)));
        let curves =
            groups.into_iter().map(|rows| MeasuredCurve { label: label(sweep, &axes, rows[0]), rows }).collect();
        MeasuredCurves { sweep, measured, x_axis, curves }
    }

    /// Returns the position of a row on the horizontal axis.
    fn x(&self, row: usize) -> f64 {
        let row = &self.sweep.rows[row];
        self.x_axis.and_then(|axis| axis_number(&row.axes[axis])).unwrap_or(f64::from(row.agents))
    }

    fn panel(&self, metric: &MetricError) -> ChartPanel {
        let mut lines = Vec::new();
        for (style, MeasuredCurve { label, rows }) in self.curves.iter().enumerate() {
            let mut simulated_points = Vec::new();
            let mut measured_points = Vec::new();
            let mut intervals = Vec::new();
            for &row in rows {
                if let Some(y) = simulated(&self.sweep.rows[row], metric.name) {
                    simulated_points.push((self.x(row), y));
                }
                if let Some(y) = self.measured.value(row, metric.name) {
                    measured_points.push((self.x(row), y));
                    intervals.push((self.x(row), self.measured.interval(row, metric.name)));
                }
            }
            let [mut line, mut dots] = line_and_dots(label.clone(), style, [simulated_points, measured_points]);
            for dot in &mut dots.marks {
                dot.interval = intervals.iter().find(|(x, _)| x.total_cmp(&dot.x).is_eq()).and_then(|(_, ends)| *ends);
            }
            if label.is_empty() {
                // The symbol belongs to the measurements, so it must not stand beside the word "simulated".
                line = ChartLine { label: "simulated".to_owned(), style: None, ..line };
                "measured".clone_into(&mut dots.label);
            }
            lines.extend([line, dots]);
        }

        let x = match self.x_axis {
            Some(axis) => ChartAxis::chosen(axis_name(&self.sweep.axes, axis), AxisUnit::Number),
            None => ChartAxis::chosen("agents", AxisUnit::Whole),
        };
        let title = metric_name(metric.name);
        let error = metric.error.filter(|error| error.is_finite());
        let subtitle = error.map_or_else(String::new, |error| format!("median error {}", number::percent(error)));
        ChartPanel { x, y: y_axis(metric.name, &title), title, subtitle, lines, ..ChartPanel::default() }
    }
}

fn varies(sweep: &SweepResult, axis: usize) -> bool {
    sweep.rows.iter().any(|row| row.axes[axis] != sweep.rows[0].axes[axis])
}

fn is_numeric(sweep: &SweepResult, axis: usize) -> bool {
    sweep.rows.iter().all(|row| axis_number(&row.axes[axis]).is_some())
}

/// Names a curve by its values on these axes. The name of the only curve is empty.
fn label(sweep: &SweepResult, axes: &[usize], row: usize) -> String {
    let mut parts = Vec::new();
    for &axis in axes {
        let value = &sweep.rows[row].axes[axis];
        let is_number = axis_number(value).is_some();
        parts.push(if is_number { format!("{} {value}", axis_name(&sweep.axes, axis)) } else { value.clone() });
    }
    parts.join(", ")
}
