//! The pictures of a sweep's page: scaling curves, the use of time, consumption, and time against cost.
//!
//! Each facet (one combination of values of the remaining axes) gets its own set of pictures. If there are very many
//! facets, all points are drawn together as dots. A time budget shows how a team's time is divided among its uses.
//! The *front* is the Pareto front: the points that no other point beats in both cost and time.

use std::fmt::Write as _;

use crate::engine::{Digest, OrderBy};
use crate::experiment::{PointResult, SweepResult};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::shares::{self, Bar};
use crate::report::render::chart::style::{self, Look, STYLES};
use crate::report::render::chart::{Chart, ChartLine, ChartMark, ChartSeries, Frame};
use crate::report::render::number;
use crate::report::render::xml::escaped;
use crate::report::sweeps::sweep_page::facets::{self, Along, Facet, Layout};
use crate::report::sweeps::sweep_page::words;
use crate::report::wording::time_uses::{self, use_label};

/// Up to this many facets get separate pictures.
pub(super) const MOST_FACETS: usize = 9;
/// A picture of more points than this draws a sample.
pub(super) const MOST_DOTS: usize = 1_500;
/// In a picture with more marks than this, the marks have no tooltips.
const MOST_TOOLTIPS: usize = 400;
/// The caption of a front names at most this many teams.
const MOST_NAMED: usize = 6;
/// The tooltip of a bar leaves out uses of time below this share.
const LEAST_NAMED_SHARE: f64 = 0.005;

/// The mean of a figure over the runs of a point.
#[derive(Clone, Copy)]
struct Estimate {
    mean: f64,
    /// The half-width of the confidence interval. It is infinite if there is no interval.
    half_width: f64,
}

/// Reads a figure from a row.
type RowFigure = fn(&PointResult) -> Option<Estimate>;

/// The line style of a bound on the speedup, and the function that reads the bound from a row.
type RowLaw = (Look, fn(&PointResult) -> f64);

/// Describes the chart of one figure along the horizontal axis.
struct FigureKind {
    title: &'static str,
    /// The title of the vertical axis.
    y_title: &'static str,
    format: fn(f64) -> String,
    unit: AxisUnit,
    read: RowFigure,
}

fn metric(row: &PointResult, name: &str) -> Option<Estimate> {
    row.metric(name).map(|summary| Estimate { mean: summary.mean, half_width: summary.half_width })
}

/// Returns the mean tokens of a run, without an interval.
fn tokens(row: &PointResult) -> Option<Estimate> {
    let input = row.metric("input_tokens")?;
    let output = row.metric("output_tokens")?;
    Some(Estimate { mean: input.mean + output.mean, half_width: f64::INFINITY })
}

const MAKESPAN: FigureKind = FigureKind {
    title: "Time",
    y_title: "time",
    format: number::seconds,
    unit: AxisUnit::Time,
    read: |row| metric(row, "makespan_s"),
};
const SPEEDUP: FigureKind = FigureKind {
    title: "Speedup",
    y_title: "speedup, times as fast",
    format: number::plain,
    unit: AxisUnit::Number,
    read: |row| row.speedup.map(|speedup| Estimate { mean: speedup.estimate, half_width: speedup.half_width }),
};
/// The kinds of consumption. Each is drawn only if it is above zero somewhere.
const CONSUMPTION: [FigureKind; 4] = [
    FigureKind {
        title: "Tokens of a run",
        y_title: "tokens",
        format: number::tokens,
        unit: AxisUnit::Number,
        read: tokens,
    },
    FigureKind {
        title: "Cost of a run",
        y_title: "cost",
        format: number::money,
        unit: AxisUnit::Number,
        read: |row| metric(row, "cost"),
    },
    FigureKind {
        title: "LLM calls of a run",
        y_title: "calls",
        format: number::plain,
        unit: AxisUnit::Number,
        read: |row| metric(row, "llm_calls"),
    },
    FigureKind {
        title: "Messages of a run",
        y_title: "messages sent",
        format: number::plain,
        unit: AxisUnit::Number,
        read: |row| metric(row, "messages_sent"),
    },
];

/// Adds a picture with its title and caption. Adds nothing if `svg` is `None`.
fn push_figure(page: &mut String, title: &str, caption: &str, svg: Option<String>) {
    let Some(svg) = svg else { return };
    let title = escaped(title);
    let caption = escaped(caption);
    let _ = writeln!(page, "<figure><figcaption><b>{title}.</b> {caption}</figcaption>{svg}</figure>");
}

/// Returns all pictures of a facet as HTML.
pub(super) fn of_facet(sweep: &SweepResult, layout: &Layout<'_>, facet: &Facet<'_>) -> String {
    let mut page = String::new();
    page.push_str(&omitted_architectures_note(layout));
    let facet = &with_drawable_lines(facet);
    page.push_str(&legend(layout, facet, !sweep.scaled));

    page.push_str("<div class=\"grid\">\n");
    let whiskers = "Whiskers: 95 % interval of the mean";
    let makespan_chart = curve_chart(sweep, layout, facet, &MAKESPAN, Vec::new());
    push_figure(&mut page, MAKESPAN.title, whiskers, makespan_chart.to_svg(Frame::FIGURE));

    let speedup_chart = curve_chart(sweep, layout, facet, &SPEEDUP, bound_lines(sweep, facet));
    let speedup_caption = format!("Over {}. {whiskers}", sweep.baseline);
    push_figure(&mut page, SPEEDUP.title, &speedup_caption, speedup_chart.to_svg(Frame::FIGURE));

    page.push_str(&budget_pictures(sweep, layout, facet));
    for kind in &CONSUMPTION {
        if !facet.rows().filter_map(kind.read).any(|estimate| estimate.mean > 0.0) {
            continue;
        }
        let chart = curve_chart(sweep, layout, facet, kind, Vec::new());
        push_figure(&mut page, kind.title, "Means over completed runs", chart.to_svg(Frame::FIGURE));
    }

    if layout.along == Along::Agents {
        page.push_str(&front_picture(sweep, &points_by_style(layout, facet), &facet.rows().collect::<Vec<_>>()));
    }
    page + "</div>\n"
}

/// Copies a facet without the architectures for which no chart style is left.
fn with_drawable_lines<'a>(facet: &Facet<'a>) -> Facet<'a> {
    let drawable = facet.lines.iter().filter(|line| line.architecture_index < STYLES);
    Facet {
        values: facet.values.clone(),
        lines: drawable
            .map(|line| facets::FacetLine { architecture_index: line.architecture_index, rows: line.rows.clone() })
            .collect(),
    }
}

/// Notes that architectures are left out, if there are more architectures than chart styles.
fn omitted_architectures_note(layout: &Layout<'_>) -> String {
    let all = layout.architectures.len();
    if all <= STYLES {
        return String::new();
    }
    format!("<p>The first {STYLES} of {all} architectures are drawn; the table has all.</p>\n")
}

/// Returns the legend of the architectures and the bounds.
fn legend(layout: &Layout<'_>, facet: &Facet<'_>, has_bounds: bool) -> String {
    let mut text = "<ul class=\"key\">".to_owned();
    for line in &facet.lines {
        let name = escaped(layout.architectures.get(line.architecture_index).copied().unwrap_or_default());
        let _ = write!(text, "<li>{} {name}</li>", style::key(Look::Style(layout.styles[line.architecture_index])));
    }
    if has_bounds {
        let _ = write!(text, "<li>{} Amdahl's law</li>", style::key(Look::Dashed));
        let _ = write!(text, "<li>{} critical path: no schedule is faster</li>", style::key(Look::Dotted));
    }
    text + "</ul>\n"
}

impl FigureKind {
    /// Returns the mark of a row at position `x`. `has_tooltip` gives the mark a tooltip.
    fn mark(&self, sweep: &SweepResult, x: f64, row: &PointResult, has_tooltip: bool) -> Option<ChartMark> {
        let Estimate { mean, half_width } = (self.read)(row)?;
        let interval = half_width.is_finite().then_some((mean - half_width, mean + half_width));
        let title = if has_tooltip { self.tooltip(sweep, row, mean, interval) } else { String::new() };
        Some(ChartMark { x, y: mean, interval, title, ..ChartMark::default() })
    }

    /// Names a point and gives its figure, with the interval in brackets.
    fn tooltip(&self, sweep: &SweepResult, row: &PointResult, mean: f64, interval: Option<(f64, f64)>) -> String {
        let show = self.format;
        let brackets = match interval {
            Some((low, high)) => format!(" [{}, {}]", show(low.max(0.0)), show(high)),
            None => String::new(),
        };
        format!("{}: {} {}{brackets}", words::point_name(sweep, row), self.y_title, show(mean))
    }
}

/// Builds the chart of one figure along the horizontal axis.
fn curve_chart(
    sweep: &SweepResult,
    layout: &Layout<'_>,
    facet: &Facet<'_>,
    kind: &FigureKind,
    lines: Vec<ChartLine>,
) -> Chart {
    let has_tooltips = facet.rows().count() <= MOST_TOOLTIPS;
    let series = facet.lines.iter().map(|line| ChartSeries {
        name: layout.architectures.get(line.architecture_index).copied().unwrap_or_default().to_owned(),
        style: layout.styles[line.architecture_index],
        is_joined: true,
        marks: line.rows.iter().filter_map(|(x, row)| kind.mark(sweep, *x, row, has_tooltips)).collect(),
        ..ChartSeries::default()
    });

    let unit = if layout.along == Along::Agents { AxisUnit::Whole } else { AxisUnit::Number };
    Chart {
        title: format!("{} along {}", kind.title, layout.x_title(sweep)),
        x: ChartAxis::chosen(layout.x_title(sweep), unit),
        y: ChartAxis { unit: kind.unit, ..ChartAxis::new(kind.y_title, kind.format) },
        series: series.collect(),
        lines,
        ..Chart::default()
    }
}

/// Returns the lines of Amdahl's bound and of the work-span bound, without duplicates. The bounds apply only to fixed
/// work and to a speedup over one agent.
fn bound_lines(sweep: &SweepResult, facet: &Facet<'_>) -> Vec<ChartLine> {
    let laws: [RowLaw; 2] = [(Look::Dashed, |row| row.laws.amdahl), (Look::Dotted, |row| row.laws.work_span)];
    let mut bound_lines: Vec<ChartLine> = Vec::new();
    if sweep.scaled || facet.rows().any(|row| !row.over_one_agent) {
        return bound_lines;
    }

    for (look, law) in laws {
        for line in &facet.lines {
            let points: Vec<(f64, f64)> = line.rows.iter().map(|(x, row)| (*x, law(row))).collect();
            if points.len() > 1 && !bound_lines.iter().any(|known| known.look == look && known.points == points) {
                bound_lines.push(ChartLine { name: String::new(), look, points });
            }
        }
    }
    bound_lines
}

/// Returns the legend of the time budgets, with only the uses of time that occur.
pub(super) fn budget_key(sweep: &SweepResult) -> String {
    let completed = sweep.rows.iter().filter(|row| row.completed > 0);
    let occurs = |index: usize| completed.clone().any(|row| time_uses::all(&row.shares)[index] > 0.0);
    let occurring = (0..time_uses::COUNT).filter(|&index| occurs(index));
    let parts: Vec<(usize, String)> = occurring.map(|index| (index, use_label(index))).collect();
    shares::key(&parts)
}

/// Returns the time budget of a row as a bar; `None` if no run completed.
fn bar(label: &str, row: &PointResult) -> Option<Bar> {
    let parts = time_uses::all(&row.shares);
    let named = parts.iter().enumerate().filter(|(_, share)| **share >= LEAST_NAMED_SHARE);
    let named: Vec<String> =
        named.map(|(index, share)| format!("{} {}", use_label(index), number::percent(*share))).collect();
    let title = format!("{label}: {}", named.join(", "));
    (row.completed > 0).then(|| Bar { label: label.to_owned(), title, shares: parts })
}

/// Draws the time budgets of points that form no curves.
pub(super) fn budget_rows(sweep: &SweepResult) -> String {
    let bars: Vec<Bar> = sweep.rows.iter().filter_map(|row| bar(&words::point_name(sweep, row), row)).collect();
    let mut page = budget_key(sweep);
    let title = "Where the team's time goes";
    push_figure(&mut page, title, "Shares of all agents' time", shares::rows_to_svg(title, &bars));
    page
}

/// Draws one picture of time budgets for each architecture.
fn budget_pictures(sweep: &SweepResult, layout: &Layout<'_>, facet: &Facet<'_>) -> String {
    let mut page = String::new();
    let caption = "Shares of all agents' time";
    for line in &facet.lines {
        let bars: Vec<Bar> = line.rows.iter().filter_map(|(x, row)| bar(&number::plain(*x), row)).collect();
        let name = layout.architectures.get(line.architecture_index).copied().unwrap_or_default();
        let title = format!("Where the time of {name} goes");
        push_figure(&mut page, &title, caption, shares::to_svg(&title, &bars, layout.x_title(sweep)));
    }
    page
}

/// The points of one architecture, with its chart style.
struct StyledRows<'a> {
    style: usize,
    rows: Vec<&'a PointResult>,
}

fn points_by_style<'a>(layout: &Layout<'_>, facet: &Facet<'a>) -> Vec<StyledRows<'a>> {
    let mut groups = Vec::new();
    for line in &facet.lines {
        let rows = line.rows.iter().map(|(_, row)| *row).collect();
        groups.push(StyledRows { style: layout.styles[line.architecture_index], rows });
    }
    groups
}

/// A point with the mean cost and the mean time of its runs.
struct PlacedPoint<'a> {
    cost: f64,
    seconds: f64,
    row: &'a PointResult,
}

/// The measure of cost in the picture of time against cost.
struct CostMeasure {
    title: &'static str,
    read: RowFigure,
    format: fn(f64) -> String,
}

impl CostMeasure {
    /// Chooses money, or tokens if nothing has a price.
    fn for_rows(rows: &[&PointResult]) -> CostMeasure {
        let has_prices = rows.iter().filter_map(|row| row.metric("cost")).any(|cost| cost.mean > 0.0);
        if has_prices {
            CostMeasure { title: "cost of a run", read: |row| metric(row, "cost"), format: number::money }
        } else {
            CostMeasure { title: "tokens of a run", read: tokens, format: number::tokens }
        }
    }

    /// Returns `None` if the cost or the time of the row is unknown.
    fn place<'a>(&self, row: &'a PointResult) -> Option<PlacedPoint<'a>> {
        Some(PlacedPoint { cost: (self.read)(row)?.mean, seconds: metric(row, "makespan_s")?.mean, row })
    }

    /// Formats the cost and the time of a point as "COST in TIME".
    fn describe(&self, point: &PlacedPoint<'_>) -> String {
        format!("{} in {}", (self.format)(point.cost), number::seconds(point.seconds))
    }
}

/// Returns the points that no other point beats in both cost and time, from the cheapest to the fastest.
fn pareto_front(mut points: Vec<PlacedPoint<'_>>) -> Vec<PlacedPoint<'_>> {
    points.order_by(|a, b| a.cost.total_cmp(&b.cost).then(a.seconds.total_cmp(&b.seconds)));

    let mut front: Vec<PlacedPoint<'_>> = Vec::new();
    for point in points {
        if front.last().is_none_or(|fastest| point.seconds < fastest.seconds) {
            front.push(point);
        }
    }
    front
}

fn front_caption(sweep: &SweepResult, front: &[PlacedPoint<'_>], measure: &CostMeasure) -> String {
    let teams: Vec<String> = front
        .iter()
        .take(MOST_NAMED)
        .map(|point| format!("{} ({})", words::point_name(sweep, point.row), measure.describe(point)))
        .collect();
    let unnamed = front.len().saturating_sub(teams.len());
    let more = if unnamed > 0 { format!("; and {} more", number::count(unnamed as u64)) } else { String::new() };
    format!("Numbers are team sizes. On the front, from the cheapest to the fastest: {}{more}", teams.join("; "))
}

/// Returns the mark of a point in the picture of time against cost. The mark is pale unless the point is on the front.
fn front_mark(point: &PlacedPoint<'_>, front: &[PlacedPoint<'_>], tooltip: String) -> ChartMark {
    // All points refer to rows of the same sweep, so the address identifies a row.
    let is_on_front = front.iter().any(|other| std::ptr::eq(other.row, point.row));
    ChartMark {
        x: point.cost,
        y: point.seconds,
        title: tooltip,
        label: point.row.agents.to_string(),
        is_pale: !is_on_front,
        ..ChartMark::default()
    }
}

/// Draws time against cost for the points of `groups`, with the Pareto front of `all_rows`. Points off the front are
/// pale, and labels are team sizes.
fn front_picture(sweep: &SweepResult, groups: &[StyledRows<'_>], all_rows: &[&PointResult]) -> String {
    let measure = CostMeasure::for_rows(all_rows);
    let placed_points: Vec<PlacedPoint<'_>> = all_rows.iter().filter_map(|row| measure.place(row)).collect();
    if placed_points.len() < 2 {
        return String::new();
    }
    let front = pareto_front(placed_points);

    let has_tooltips = all_rows.len() <= MOST_TOOLTIPS;
    let mut series = Vec::new();
    for group in groups {
        let mut marks = Vec::new();
        for &row in &group.rows {
            let Some(point) = measure.place(row) else { continue };
            let tooltip = if has_tooltips {
                format!("{}: {}", words::point_name(sweep, row), measure.describe(&point))
            } else {
                String::new()
            };
            marks.push(front_mark(&point, &front, tooltip));
        }
        series.push(ChartSeries { style: group.style, marks, ..ChartSeries::default() });
    }

    let caption = front_caption(sweep, &front, &measure);
    let chart = Chart {
        title: format!("Time against {}", measure.title),
        description: caption.clone(),
        x: ChartAxis::new(measure.title, measure.format),
        y: ChartAxis::time("time"),
        series,
        lines: vec![ChartLine {
            name: String::new(),
            look: Look::Dashed,
            points: front.iter().map(|point| (point.cost, point.seconds)).collect(),
        }],
        ..Chart::default()
    };
    let mut page = String::new();
    push_figure(&mut page, "Time against cost", &caption, chart.to_svg(Frame::FIGURE));
    page
}

/// Samples about one of every `one_in` points by a hash. Sampling by index would favour some team sizes.
fn is_sampled(row: &PointResult, one_in: u64) -> bool {
    let mut digest = Digest::default();
    digest.add_text(&row.architecture);
    digest.add(u64::from(row.agents));
    for value in &row.axes {
        digest.add_text(value);
    }
    digest.value().is_multiple_of(one_in)
}

/// Merges all facets into one. If there are more than `MOST_DOTS` points, a sample of about that many is kept.
fn merge_facets<'a>(sweep: &SweepResult, layout: &Layout<'a>) -> Facet<'a> {
    let one_in = sweep.rows.len().div_ceil(MOST_DOTS).max(1) as u64;
    let mut facet = Facet { values: Vec::new(), lines: Vec::new() };
    for line in layout.facets.iter().flat_map(|facet| &facet.lines).filter(|line| line.architecture_index < STYLES) {
        let rows: Vec<(f64, &PointResult)> =
            line.rows.iter().filter(|(_, row)| is_sampled(row, one_in)).copied().collect();
        match facet.lines.iter_mut().find(|merged| merged.architecture_index == line.architecture_index) {
            Some(merged) => merged.rows.extend(rows),
            None => facet.lines.push(facets::FacetLine { architecture_index: line.architecture_index, rows }),
        }
    }
    facet.lines.order_by_key(|line| line.architecture_index);
    facet
}

/// Removes the lines between the marks of a chart, and their whiskers.
fn reduce_to_dots(chart: &mut Chart) {
    for series in &mut chart.series {
        series.is_joined = false;
        for mark in &mut series.marks {
            mark.interval = None;
        }
    }
}

/// Draws the points of all facets together, as a cloud of dots. Very many points are sampled.
pub(super) fn cloud(sweep: &SweepResult, layout: &Layout<'_>) -> String {
    let facet = merge_facets(sweep, layout);
    let drawn = facet.rows().count();
    let mut page = String::new();
    if drawn < sweep.rows.len() {
        let [drawn, all] = [drawn, sweep.rows.len()].map(|n| number::count(n as u64));
        let _ =
            writeln!(page, "<p>Drawn are {drawn} of {all} points, chosen by chance; the fastest are in the table.</p>");
    }

    page.push_str(&omitted_architectures_note(layout));
    page.push_str(&legend(layout, &facet, false));
    page.push_str("<div class=\"grid\">\n");
    if layout.width() > 1 {
        for kind in [&MAKESPAN, &SPEEDUP] {
            let mut chart = curve_chart(sweep, layout, &facet, kind, Vec::new());
            chart.description = format!("{} points of all combinations", number::count(drawn as u64));
            reduce_to_dots(&mut chart);
            push_figure(
                &mut page,
                kind.title,
                "A mark a point: means over completed runs",
                chart.to_svg(Frame::FIGURE),
            );
        }
    }
    page.push_str(&front_picture(sweep, &points_by_style(layout, &facet), &sweep.rows.iter().collect::<Vec<_>>()));
    page + "</div>\n"
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn bar_title_lists_all_uses_of_time() {
        let sweep = sweep();
        assert_eq!(
            bar("2", &sweep.rows[0]).expect("runs completed").title,
            "2: work 60 %, service 2 %, coordination 8 %, waiting: queue 1 %, waiting: barrier 20 %, waiting: no task 4 %, rework 5 %"
        );
        assert!(bar("4", &sweep.rows[5]).is_none());
    }
}
