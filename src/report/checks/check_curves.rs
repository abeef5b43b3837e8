//! Shows the old and the new curves of a check as Markdown, with Mermaid charts that GitHub draws.
//!
//! A *curve* consists of the points of a sweep that differ only in their team size. If all points have the same size,
//! they differ in another numeric axis instead, such as the workers of a pool.

use std::fmt::Write as _;

use crate::engine::{OrderBy, SortedMap, number};
use crate::experiment::baseline::{CheckVerdict, Checked, MetricOutcome, PointOutcome, RuleOutcome};
use crate::experiment::result::{axis_name, axis_number, curve_of};
use crate::problem::plural;
use crate::report::checks::scenario::shown;
use crate::report::render::table::{Cell, Column, Table, markdown};

/// The maximum number of curves that are shown per scenario.
const MOST_CURVES: usize = 6;
/// Grey for the baseline and orange for the new curve.
const CHART_START: &str = "```mermaid\n%%{init: {\"themeVariables\": {\"xyChart\": {\"plotColorPalette\": \"#8c959f, #d55e00\"}}, \
    \"xyChart\": {\"height\": 300}}}%%\nxychart-beta";
/// Costs below this many dollars are drawn in cents.
const CENTS_BELOW: f64 = 10.0;
/// Times above this many seconds are drawn in minutes.
const MINUTES_ABOVE: f64 = 600.0;

/// What varies along a curve.
#[derive(Clone, Copy)]
enum Along<'a> {
    TeamSize,
    Axis { index: usize, name: &'a str },
}

impl<'a> Along<'a> {
    /// Takes the team size if it varies, and otherwise the last axis whose values are different numbers.
    fn of(axes: &'a [String], points: &[PointOutcome]) -> Along<'a> {
        if points.iter().any(|point| point.agents != points[0].agents) {
            return Along::TeamSize;
        }
        let varies = |index: usize| points.iter().any(|point| point.axes[index] != points[0].axes[index]);
        // `none` lifts a limit.
        let is_numeric = |value: &str| value == "none" || axis_number(value).is_some();
        let index =
            (0..axes.len()).rfind(|&index| varies(index) && points.iter().all(|point| is_numeric(&point.axes[index])));
        index.map_or(Along::TeamSize, |index| Along::Axis { index, name: axis_name(axes, index) })
    }

    fn title(self) -> &'a str {
        match self {
            Along::TeamSize => "agents",
            Along::Axis { name, .. } => name,
        }
    }

    fn label(self, point: &PointOutcome) -> String {
        match self {
            Along::TeamSize => point.agents.to_string(),
            Along::Axis { index, .. } => point.axes[index].clone(),
        }
    }

    fn position(self, point: &PointOutcome) -> f64 {
        axis_number(&self.label(point)).unwrap_or(f64::INFINITY)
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
pub(in crate::report) fn to_markdown(
    scenario: &str,
    axes: &[String],
    checked: &Checked,
    max_rows: usize,
) -> (Vec<String>, usize) {
    let along = Along::of(axes, &checked.points);
    let curves = changed_curves(axes, along, checked);
    let shown = curves.iter().take(MOST_CURVES);
    let sections = shown.map(|(name, points)| section(scenario, name, points, along, checked, max_rows)).collect();
    (sections, curves.len())
}

/// Returns the name and the points of each curve whose runs differ from the baseline. Curves whose scaling law has
/// changed come first, and then the curves that moved most.
fn changed_curves<'a>(axes: &[String], along: Along<'_>, checked: &'a Checked) -> Vec<(String, Vec<&'a PointOutcome>)> {
    let mut points_by_curve: SortedMap<String, Vec<&PointOutcome>> = SortedMap::new();
    for point in &checked.points {
        points_by_curve.entry(along.curve(axes, point)).or_default().push(point);
    }
    let mut curves: Vec<_> = points_by_curve.into_iter().collect();
    for (_, points) in &mut curves {
        points.order_by(|a, b| along.position(a).total_cmp(&along.position(b)));
    }
    curves.retain(|(_, points)| points.iter().any(|point| point.verdict != CheckVerdict::Identical));

    let has_new_law = |curve: &str| law_rule(checked, curve).is_some_and(|rule| rule.verdict.is_change());
    curves.order_by(|(curve_a, points_a), (curve_b, points_b)| {
        let by_law = has_new_law(curve_b).cmp(&has_new_law(curve_a));
        by_law.then(movement(points_b).total_cmp(&movement(points_a)))
    });
    curves
}

/// Returns the section on one curve: a heading, a sentence on its scaling law, a chart and a table.
fn section(
    scenario: &str,
    curve: &str,
    points: &[&PointOutcome],
    along: Along<'_>,
    checked: &Checked,
    max_rows: usize,
) -> String {
    let mut text = String::new();
    let title = if curve.is_empty() { scenario.to_owned() } else { format!("{scenario}: {curve}") };
    let _ = writeln!(text, "\n#### {}\n", markdown(&title));
    if let Some(rule) = law_rule(checked, curve) {
        text.push_str(&law_paragraph(rule));
    }

    let Some(metric) = deciding_metric(points) else { return text };
    text.push_str(&chart(points, along, metric).unwrap_or_default());

    let mut table = table(points, along, metric);
    table.truncate(max_rows);
    text.push_str(&table.to_markdown());
    if points.len() > max_rows {
        let noun = if matches!(along, Along::TeamSize) { "larger team" } else { "higher value" };
        let _ = writeln!(text, "\nNot shown: {}.", plural(points.len() - max_rows, noun));
    }
    text
}

/// Returns the outcome of the rule that compares the scaling law of a curve with the baseline's.
fn law_rule<'a>(checked: &'a Checked, curve: &str) -> Option<&'a RuleOutcome> {
    checked.rules.iter().find(|rule| rule.curve == curve && rule.rule == "law")
}

fn law_paragraph(rule: &RuleOutcome) -> String {
    if rule.verdict.is_change() { format!("**The shape changed:** {}.\n\n", rule.reason) } else { String::new() }
}

/// Returns the figure to draw: the time, unless another figure has a graver verdict.
fn deciding_metric(points: &[&PointOutcome]) -> Option<&'static str> {
    let gravest = points.iter().filter_map(|point| point.most_moved()).max_by_key(|metric| metric.verdict)?;
    let time = points.iter().filter_map(|point| point.time()).find(|time| time.verdict == gravest.verdict);
    Some(time.unwrap_or(gravest).held.metric)
}

fn figure_name(metric: &str) -> String {
    match metric {
        "makespan_s" => "time".to_owned(),
        "response_s" => "response time".to_owned(),
        "request_mean_s" => "mean time of a request".to_owned(),
        "request_p95_s" => "p95".to_owned(),
        other => other.replace('_', " "),
    }
}

/// Returns the name and the size of the unit for values up to `largest_value`.
fn unit_of(metric: &str, largest_value: f64) -> (&'static str, f64) {
    match metric {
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

/// The mean of a figure at one point, in the baseline and now.
struct Means {
    label: String,
    before: f64,
    now: f64,
}

/// Draws the mean of a figure along a curve. Returns `None` unless at least two points have both an old and a new mean.
fn chart(points: &[&PointOutcome], along: Along<'_>, metric: &str) -> Option<String> {
    let means: Vec<Means> = points
        .iter()
        .filter_map(|point| {
            let outcome = point.metric(metric)?;
            Some(Means { label: along.label(point), before: outcome.recorded?, now: outcome.now? })
        })
        .collect();
    if means.len() < 2 {
        return None;
    }

    let largest_value = means.iter().flat_map(|means| [means.before, means.now]).fold(0.0, f64::max);
    let (unit, unit_size) = unit_of(metric, largest_value);
    let axis_end = (largest_value / unit_size).ceil().max(1.0);

    let sizes: Vec<String> = means.iter().map(|Means { label, .. }| format!("\"{label}\"")).collect();
    let mut text = format!(
        "{CHART_START}\n  title \"Mean {}: baseline (grey) and now (orange)\"\n  x-axis \"{}\" [{}]\n  \
         y-axis \"{unit}\" 0 --> {:.0}\n",
        figure_name(metric),
        along.title().replace(|letter: char| !letter.is_alphanumeric() && !"._".contains(letter), " "),
        sizes.join(", "),
        axis_end
    );
    text += &chart_line(means.iter().map(|means| means.before / unit_size));
    text += &chart_line(means.iter().map(|means| means.now / unit_size));
    Some(text + "```\n\n")
}

/// Formats one line of a Mermaid chart: `line [1.00, 2.50]`.
fn chart_line(values: impl Iterator<Item = f64>) -> String {
    let values: Vec<String> = values.map(|value| format!("{value:.2}")).collect();
    format!("  line [{}]\n", values.join(", "))
}

/// Returns a table with the old and the new mean of `metric` at each point.
fn table(points: &[&PointOutcome], along: Along<'_>, metric: &str) -> Table {
    let [before, now] = ["before", "now"].map(|side| format!("{} {side}", figure_name(metric)));
    let mut columns: Vec<Column> =
        [along.title(), &before, &now, "change"].map(|title| Column::number(title, title)).into();
    columns.push(Column::text("verdict", "verdict"));
    let mut table = Table::new(columns);

    for point in points {
        let (before, now) = point.metric(metric).map_or((None, None), |found| (found.recorded, found.now));
        let change = match (before, now) {
            (Some(before), Some(now)) if before > 0.0 => Some(now / before - 1.0),
            _ => None,
        };
        table.push(vec![
            Cell::text(along.label(point)),
            Cell::shown(before, |value| shown(metric, value)),
            Cell::shown(now, |value| shown(metric, value)),
            Cell::shown(change, |change| number::signed_percent(change, 1)),
            Cell::text(verdict_text(point, metric)),
        ]);
    }
    table
}

/// Names the verdict of a point. If a metric other than `table_metric` decides it, names that too: `worse (cost)`.
fn verdict_text(point: &PointOutcome, table_metric: &str) -> String {
    match point.most_moved() {
        Some(worst) if worst.verdict > CheckVerdict::Equivalent && worst.held.metric != table_metric => {
            format!("{} ({})", worst.verdict.name(), worst.held.metric)
        }
        _ => point.verdict.name().to_owned(),
    }
}
