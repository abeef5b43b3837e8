//! Shows the old and the new curves of a check as Markdown, with Mermaid charts that GitHub draws.
//!
//! A *curve* consists of the points of a sweep that differ only in their team size. If all points have the same size,
//! they differ in another axis instead, such as the workers of a pool.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::engine::number;
use crate::experiment::baseline::curve::GUSTAFSON_PARAMETER;
use crate::experiment::baseline::{CheckVerdict, Checked, MetricOutcome, PointOutcome, RuleOutcome, UTILISATION};
use crate::experiment::result::{axis_name, axis_number, curve_of};
use crate::problem::plural;
use crate::record::MAKESPAN_KEY;
use crate::report::checks::mermaid::{BeforeAndNow, ChartPoint};
use crate::report::checks::metrics::{metric_name, shown, total_behind};
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::crosses_capacity;
use crate::report::checks::{timing_tables, timings};
use crate::report::render::table::{Cell, Column, Table, markdown};

/// The maximum number of curves that are shown per scenario.
pub(super) const MOST_CURVES: usize = 6;
/// Costs below this many dollars are drawn in cents.
const CENTS_BELOW: f64 = 10.0;
/// Times above this many seconds are drawn in minutes.
const MINUTES_ABOVE: f64 = 600.0;
/// Times are drawn as speedups if their change would fill less than this share of the axis, and that shows it better.
const MIN_AXIS_SHARE: f64 = 1.0 / 3.0;

/// Orders points by their values on each axis in turn: numbers by their size, and then any other values as text.
pub(super) fn compare_points(a: &PointOutcome, b: &PointOutcome) -> Ordering {
    let position = |value: &str| numeric_value(value).unwrap_or(f64::INFINITY);
    let mut by_axis = a.axes.iter().zip(&b.axes).map(|(a, b)| position(a).total_cmp(&position(b)).then(a.cmp(b)));
    by_axis.find(|order| order.is_ne()).unwrap_or(a.agents.cmp(&b.agents))
}

/// Reads a value of an axis as a quantity, or else as the number that it starts with, as `10%` and `30/min` do.
fn numeric_value(value: &str) -> Option<f64> {
    axis_number(value).or_else(|| value.split(|c: char| !c.is_ascii_digit() && c != '.').next()?.parse().ok())
}

/// What varies along a curve.
#[derive(Clone, Copy)]
enum Along<'a> {
    Size { name: &'a str },
    Axis { index: usize, name: &'a str },
}

impl<'a> Along<'a> {
    /// Takes the team size if it varies, and otherwise the last axis that does, preferably one of numbers. Returns
    /// `None` if nothing varies.
    fn new(result: &'a CheckResult) -> Option<Along<'a>> {
        let points = result.points();
        if points.iter().any(|point| point.agents != points[0].agents) {
            return Some(Along::Size { name: result.names.sizes() });
        }

        let varies = |index: &usize| points.iter().any(|point| point.axes[*index] != points[0].axes[*index]);
        // `none` lifts a limit.
        let is_numeric = |value: &str| value == "none" || numeric_value(value).is_some();
        let varying = (0..result.axes().len()).filter(varies);
        let index = varying.max_by_key(|&index| points.iter().all(|point| is_numeric(&point.axes[index])))?;
        Some(Along::Axis { index, name: axis_name(result.axes(), index) })
    }

    fn title(self) -> &'a str {
        match self {
            Along::Size { name } | Along::Axis { name, .. } => name,
        }
    }

    fn label(self, point: &PointOutcome) -> String {
        match self {
            Along::Size { .. } => point.agents.to_string(),
            Along::Axis { index, .. } => point.axes[index].clone(),
        }
    }

    /// Returns the name of a point's curve.
    fn curve(self, axes: &[String], point: &PointOutcome) -> String {
        let mut axes = axes.to_vec();
        let mut values = point.axes.clone();
        if let Along::Axis { index, .. } = self {
            axes.remove(index);
            values.remove(index);
        }
        curve_of(&axes, &values)
    }
}

/// Returns a section for each of the first `MOST_CURVES` changed curves, and the number of all changed curves. A table
/// has at most `max_rows` rows.
pub(super) fn to_markdown(result: &CheckResult, max_rows: usize) -> (Vec<String>, usize) {
    if let Some(comparison) = result.timings.as_ref().filter(|comparison| !comparison.is_identical) {
        let mut curves = timings::gravest_first(comparison, result.allowed.better);
        curves.retain(|curve| !curve.sizes.is_empty());
        let shown = curves.iter().take(MOST_CURVES);
        let sections = shown.map(|curve| timing_tables::section(&result.scenario, comparison, curve, max_rows));
        return (sections.collect(), curves.len());
    }

    let (Some(checked), Some(along)) = (&result.checked, Along::new(result)) else { return (Vec::new(), 0) };
    let curves = changed_curves(result.axes(), along, checked);
    let shown = curves.iter().take(MOST_CURVES);
    let sections = shown.map(|(name, points)| section(result, name, points, along, max_rows)).collect();
    (sections, curves.len())
}

/// Returns the name and the points of each curve whose runs differ from the baseline. Curves whose scaling law has
/// changed come first, and then the curves that moved most.
fn changed_curves<'a>(axes: &[String], along: Along<'_>, checked: &'a Checked) -> Vec<(String, Vec<&'a PointOutcome>)> {
    let mut points_by_curve: BTreeMap<String, Vec<&PointOutcome>> = BTreeMap::new();
    for point in &checked.points {
        points_by_curve.entry(along.curve(axes, point)).or_default().push(point);
    }
    let mut curves: Vec<_> = points_by_curve.into_iter().collect();
    for (_, points) in &mut curves {
        points.sort_by(|a, b| compare_points(a, b));
    }
    curves.retain(|(_, points)| points.iter().any(|point| point.verdict != CheckVerdict::Identical));

    let has_new_law = |curve: &str| law_rule(&checked.rules, curve).is_some_and(|rule| rule.verdict.is_change());
    curves.sort_by(|(curve_a, points_a), (curve_b, points_b)| {
        let by_law = has_new_law(curve_b).cmp(&has_new_law(curve_a));
        by_law.then(movement(points_b).total_cmp(&movement(points_a)))
    });
    curves
}

/// Returns the section on one curve: a heading, a sentence on its scaling law, a chart and a table.
fn section(result: &CheckResult, curve: &str, points: &[&PointOutcome], along: Along<'_>, max_rows: usize) -> String {
    let scenario = result.scenario.as_str();
    let mut text = String::new();
    let name = result.change.values.shorten(curve);
    let title = if name.is_empty() { scenario.to_owned() } else { format!("{scenario}: {name}") };
    let _ = writeln!(text, "\n#### {}\n", markdown(&title));
    if let Some(rule) = law_rule(result.rules(), curve) {
        text.push_str(&law_paragraph(result, rule));
    }

    let shown_points: Vec<PointOutcome> = points.iter().map(|point| as_shown(result, point)).collect();
    let points = &shown_points.iter().collect::<Vec<_>>();
    let Some(metric) = deciding_metric(result, points) else { return text };
    let does_work_grow = result.rules().iter().any(|rule| rule.curve == curve && rule.rule == GUSTAFSON_PARAMETER);
    let has_speedups = matches!(along, Along::Size { .. }) && !does_work_grow;
    text.push_str(&chart(points, along, metric, has_speedups).unwrap_or_default());

    let mut table = table(points, along, metric);
    table.truncate(max_rows);
    text.push_str(&table.to_markdown());
    if points.len() > max_rows {
        let noun = if matches!(along, Along::Size { .. }) { "larger team" } else { "further value" };
        let _ = writeln!(text, "\nNot shown: {}.", plural(points.len() - max_rows, noun));
    }
    text
}

/// Returns a point with the short names of its values, and with the totals of a load as figures of one request.
fn as_shown(result: &CheckResult, point: &PointOutcome) -> PointOutcome {
    let axes = point.axes.iter().map(|value| result.change.values.shorten(value)).collect();
    PointOutcome { axes, ..result.change.per_request(point).into_owned() }
}

/// Returns the outcome of the rule that compares the scaling law of a curve with the baseline's.
fn law_rule<'a>(rules: &'a [RuleOutcome], curve: &str) -> Option<&'a RuleOutcome> {
    rules.iter().find(|rule| rule.curve == curve && rule.rule == "law")
}

fn law_paragraph(result: &CheckResult, rule: &RuleOutcome) -> String {
    if rule.verdict.is_change() {
        format!("**The shape changed:** {}.\n\n", result.shown_reason(rule))
    } else {
        String::new()
    }
}

/// Returns the figure to draw: the time, unless another figure has a graver verdict. Overloaded points have no time, so
/// the utilisation is drawn if more of them have it.
fn deciding_metric(result: &CheckResult, points: &[&PointOutcome]) -> Option<&'static str> {
    let gravest = points.iter().filter_map(|point| point.most_moved()).max_by_key(|metric| metric.verdict)?;
    let times: Vec<&MetricOutcome> = points.iter().filter_map(|point| result.change.time_of(point)).collect();
    let overloads: Vec<&MetricOutcome> = points.iter().filter_map(|point| point.metric(UTILISATION)).collect();

    let candidates = if times.len() < 2 && overloads.len() > times.len() { overloads } else { times };
    let preferred = candidates.into_iter().find(|metric| metric.verdict == gravest.verdict);
    Some(preferred.unwrap_or(gravest).held.metric)
}

/// Returns the name and the size of the unit for values up to `largest_value`.
fn unit_of(metric: &str, largest_value: f64) -> (&'static str, f64) {
    match total_behind(metric) {
        "cost" if largest_value < CENTS_BELOW => ("cents", 0.01),
        "cost" => ("dollars", 1.0),
        "input_tokens" | "output_tokens" => ("tokens", 1.0),
        "llm_calls" => ("calls", 1.0),
        time if time.ends_with("_s") => {
            if largest_value > MINUTES_ABOVE {
                ("minutes", 60.0)
            } else {
                ("seconds", 1.0)
            }
        }
        _ => ("percent", 0.01),
    }
}

/// Returns the largest change of any figure at any of these points.
fn movement(points: &[&PointOutcome]) -> f64 {
    points.iter().filter_map(|point| point.most_moved()).map(MetricOutcome::movement).fold(0.0, f64::max)
}

/// Draws the mean of a figure along a curve. Returns `None` unless at least two points have both an old and a new mean.
/// `has_speedups` is true if the points are teams that do the same work.
fn chart(points: &[&PointOutcome], along: Along<'_>, metric: &str, has_speedups: bool) -> Option<String> {
    let mut means = Vec::new();
    for point in points {
        if let Some(MetricOutcome { recorded: Some(before), now: Some(now), .. }) = point.metric(metric) {
            means.push(ChartPoint { label: along.label(point), values: [*before, *now] });
        }
    }
    let missing = points.len() - means.len();

    let largest_value = means.iter().flat_map(|point| point.values).fold(0.0, f64::max);
    let (unit, unit_size) = unit_of(metric, largest_value);
    for point in &mut means {
        point.values = point.values.map(|mean| mean / unit_size);
    }
    let mut chart =
        BeforeAndNow { title: chart_title(metric), x_title: along.title(), y_title: unit.to_owned(), points: means };

    // The long time of one agent would squeeze a change of the large teams into the bottom of the axis.
    if has_speedups
        && metric == MAKESPAN_KEY
        && chart.gap_share() < MIN_AXIS_SHARE
        && let Some(speedups) = as_speedups(&chart)
        && speedups.gap_share() > chart.gap_share()
    {
        chart = speedups;
    }

    let mut text = chart.to_markdown()?;
    if missing > 0 {
        let missing = plural(missing, "point");
        let _ = writeln!(text, "The chart leaves out {missing} without a comparable {}.\n", metric_name(metric));
    }
    Some(text)
}

/// Turns a chart of times into one of speedups. Both curves refer to the recorded time of the smallest team, so that
/// every slower team shows as a lower speedup.
fn as_speedups<'a>(times: &BeforeAndNow<'a>) -> Option<BeforeAndNow<'a>> {
    let ChartPoint { label: smallest, values: [reference, _] } = times.points.first()?;
    if times.points.iter().flat_map(|point| point.values).any(|time| time <= 0.0) {
        return None;
    }

    let points = times
        .points
        .iter()
        .map(|point| ChartPoint { label: point.label.clone(), values: point.values.map(|time| reference / time) });
    Some(BeforeAndNow {
        title: "Speedup".to_owned(),
        x_title: times.x_title,
        y_title: format!("over size {smallest} of the baseline"),
        points: points.collect(),
    })
}

fn chart_title(metric: &str) -> String {
    match metric {
        "request_p95_s" => "Response time (p95)".to_owned(),
        "request_mean_s" => "Mean response time".to_owned(),
        _ => format!("Mean {}", metric_name(metric)),
    }
}

/// Returns a table with the old and the new mean of `metric` at each point.
fn table(points: &[&PointOutcome], along: Along<'_>, metric: &str) -> Table {
    let [before, now] = ["before", "now"].map(|side| format!("{} {side}", metric_name(metric)));
    let mut columns: Vec<Column> =
        [along.title(), &before, &now, "change"].map(|title| Column::number(title, title)).into();
    columns.push(Column::text("verdict", "verdict"));
    let mut table = Table::new(columns);

    for point in points {
        let [before, now, change] = match (point.metric(metric), point.metric(UTILISATION)) {
            (Some(outcome), _) => value_cells(outcome),
            (None, Some(utilisation)) => overload_cells(utilisation),
            (None, None) => [Cell::none(), Cell::none(), Cell::none()],
        };
        table.push(vec![Cell::text(along.label(point)), before, now, change, Cell::text(verdict_text(point, metric))]);
    }
    table
}

/// Returns the old and the new mean of a figure, and its change. The change of a share is in percentage points.
fn value_cells(outcome: &MetricOutcome) -> [Cell; 3] {
    let [before, now] =
        [outcome.recorded, outcome.now].map(|mean| Cell::shown(mean, |mean| shown(outcome.held.metric, mean)));
    let change = match outcome.recorded.zip(outcome.now) {
        Some((before, now)) if outcome.held.is_fraction() => {
            Cell::number(now - before, format!("{} points", number::signed(100.0 * (now - before), 1)))
        }
        Some((before, now)) if before > 0.0 => {
            Cell::number(now / before - 1.0, number::signed_percent(now / before - 1.0, 1))
        }
        _ => Cell::none(),
    };
    [before, now, change]
}

/// Returns the cells of a point whose times were not compared, because a version is overloaded.
fn overload_cells(utilisation: &MetricOutcome) -> [Cell; 3] {
    let cell = |own: Option<f64>, other: Option<f64>| {
        if crosses_capacity(utilisation) {
            Cell::text(if own > other { "overloaded" } else { "keeps up" })
        } else if own >= Some(1.0) {
            Cell::text("overloaded")
        } else {
            Cell::none()
        }
    };
    [cell(utilisation.recorded, utilisation.now), cell(utilisation.now, utilisation.recorded), Cell::none()]
}

/// Names the verdict of a point. If `table_metric` does not explain it, adds the figure that does:
/// `worse: cost $0.20 -> $0.30`.
fn verdict_text(point: &PointOutcome, table_metric: &str) -> String {
    let verdict = point.verdict.name();
    let is_explained = point.verdict <= CheckVerdict::Equivalent
        || point.metric(table_metric).is_some_and(|metric| metric.verdict == point.verdict);
    let Some(cause) = point.most_moved() else { return verdict.to_owned() };
    if is_explained || cause.verdict != point.verdict {
        return verdict.to_owned();
    }

    let [before, now, _] = value_cells(cause);
    format!("{verdict}: {} {} -> {}", metric_name(cause.held.metric), before.shown, now.shown)
}
