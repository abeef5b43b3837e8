//! The main chart of a sweep: the metric in question over the swept axis.

use std::collections::BTreeSet;

use crate::experiment::PointResult;
use crate::experiment::advice::TimeMetric;
use crate::experiment::sweep::law_fits::{has_lead, predicted_speedup};
use crate::problem::{plural, quantity};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, PanelChart, Stroke};
use crate::report::render::chart::style::{self, STYLES};
use crate::report::render::number;
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::charts::load::{self, LoadCurve, LoadPoint};
use crate::report::sweeps::sweep_answer::stream;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::sweeps::sweep_summary::serial_law;
use crate::report::wording::conditions;
use crate::report::wording::findings::times;

/// A sweep with more points than this gets no bar chart.
const MOST_BARS: usize = 30;

/// Draws curves over a numeric axis, or else one bar for each point. Returns `None` for a single point, and for many
/// points that form no curves.
pub(super) fn to_svg(view: &SweepView<'_>, is_narrow: bool, is_file: bool) -> Option<String> {
    match curves(view) {
        Some(panel) => stream_chart(view).unwrap_or_else(|| with_caption(view, panel)).draw(is_narrow, is_file),
        None if (2..=MOST_BARS).contains(&view.sweep.rows.len()) => {
            BarChart { is_narrow, ..bars(view) }.to_svg(is_file)
        }
        None => None,
    }
}

pub(super) fn metric_axis(view: &SweepView<'_>) -> ChartAxis {
    match view.metric.as_str() {
        "quality" | "all_right" | "completed" => ChartAxis::share(view.title),
        "speedup" => ChartAxis::speedup(view.title),
        "cost" => ChartAxis::money(view.title),
        metric if metric.ends_with("_s") => ChartAxis::time(view.title),
        _ => ChartAxis::new(view.title, view.show),
    }
}

/// Makes a chart of a panel, with a caption that says what was simulated.
pub(super) fn with_caption(view: &SweepView<'_>, mut panel: ChartPanel) -> PanelChart {
    if let Some(result) = describe_values(&panel) {
        panel.title = format!("{}: {result}", panel.title);
    }

    let summary = &view.findings.summary;
    let chart = panel.alone();
    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, caption::subject(summary));
    caption.add(CaptionPriority::Required, caption::runs(summary, 0..summary.points));
    caption.add(CaptionPriority::Required, key(view, &chart.panels));
    caption.add(CaptionPriority::Required, [caption::source(summary.seed)]);
    PanelChart { caption, ..chart }
}

/// Gives the ends of a single curve, or the lowest and the highest of several at their right end.
fn describe_values(panel: &ChartPanel) -> Option<String> {
    let show = panel.y.shown;
    let curves: Vec<&ChartLine> = panel.lines.iter().filter(|line| line.stroke == Stroke::Solid).collect();
    if let [curve] = curves[..] {
        let [first, .., last] = &curve.marks[..] else { return None };
        let [from, to] = [first, last].map(|mark| format!("{} at {}", show(mark.y), panel.x.label(mark.x)));
        return Some(format!("from {from} to {to}"));
    }

    let ends = curves.iter().filter_map(|curve| Some((&curve.label, curve.marks.last()?)));
    let right = ends.clone().map(|(_, mark)| mark.x).reduce(f64::max)?;
    let ends = ends.filter(|(_, mark)| mark.x >= right);
    let (low_name, lowest) = ends.clone().min_by(|(_, a), (_, b)| a.y.total_cmp(&b.y))?;
    let (high_name, highest) = ends.max_by(|(_, a), (_, b)| a.y.total_cmp(&b.y))?;

    let [low, high] = [lowest.y, highest.y].map(show);
    let place = panel.x.label(right);
    Some(if low == high {
        format!("{low} at {place}")
    } else {
        format!("at {place}, between {low} ({low_name}) and {high} ({high_name})")
    })
}

/// Explains the marks of some panels, and says what they leave out.
pub(super) fn key(view: &SweepView<'_>, panels: &[ChartPanel]) -> Vec<String> {
    let mut sentences = Vec::from_iter(caption::intervals(panels));
    sentences.extend(caption::rings(&view.findings.summary, panels));
    sentences.extend(unreliable_points(view).iter().map(|remark| conditions::capitalised(remark) + "."));
    sentences.extend(omitted_curves(view));
    sentences
}

pub(super) fn omitted_curves(view: &SweepView<'_>) -> Option<String> {
    (view.curves.len() > STYLES).then(|| format!("Shown are {STYLES} of {} curves.", view.curves.len()))
}

/// Draws the response times of a stream, if they are the metric in question.
fn stream_chart(view: &SweepView<'_>) -> Option<PanelChart> {
    if view.metric != TimeMetric::Response.name() {
        return None;
    }
    let requests = stream::request_rows(view)?;
    let advised = view.advised_rows();

    let mut curves = Vec::new();
    for StyledCurve { label, style, rows } in styled_curves(view) {
        let points = rows.iter().filter_map(|&row| {
            let is_advised = advised.contains(&row);
            Some(LoadPoint { x: view.x(row)?, row: &view.sweep.rows[row], requests: &requests[row], is_advised })
        });
        curves.push(LoadCurve { label, style, points: points.collect() });
    }
    let mut panel = load::panel(&curves, swept_axis(view, view.along?))?;
    if let [row] = advised[..]
        && let Some(time) = view.value(row)
    {
        panel.title = format!("With {}, the mean response time is {}", view.team(row), number::seconds(time.estimate));
    }

    let summary = &view.findings.summary;
    let mut caption = Caption::default();
    caption.add(CaptionPriority::Main, caption::subject(summary));
    caption.add(CaptionPriority::Main, stream::describe_load(view));
    caption.append(load::key(&curves, &panel));
    caption.add(CaptionPriority::Main, caption::rings(summary, std::slice::from_ref(&panel)));
    caption.add(CaptionPriority::Required, omitted_curves(view));
    caption.add(CaptionPriority::Required, [caption::source(summary.seed)]);
    Some(PanelChart { caption, ..panel.alone() })
}

/// Explains the whiskers and the pale bars of a bar chart.
fn subtitle(view: &SweepView<'_>) -> Vec<String> {
    let rows = view.curves.iter().flatten().copied();
    let mut parts = Vec::new();
    // `is_normal` excludes half-widths that are zero, infinite or NaN.
    if rows.filter_map(|row| view.value(row)).any(|value| value.half_width.is_normal()) {
        parts.push("whiskers: 95 % interval of the mean".to_owned());
    }
    parts.extend(unreliable_points(view));
    parts
}

/// Explains the pale marks, and counts the points that are left out.
fn unreliable_points(view: &SweepView<'_>) -> Vec<String> {
    let rows = view.curves.iter().flatten().copied();
    let mut parts = Vec::new();
    let (drawn, left_out): (Vec<usize>, Vec<usize>) = rows.partition(|&row| view.value(row).is_some());
    if let Some(row) = drawn.into_iter().find(|&row| is_unreliable(view, row)) {
        let pale = if view.is_overloaded(row) { "pale: cannot keep up" } else { "pale: not all runs complete" };
        parts.push(pale.to_owned());
    }
    let overloaded = left_out.into_iter().filter(|&row| view.is_overloaded(row)).count();
    if overloaded > 0 {
        parts.push(format!("{} left out", plural(overloaded, "overloaded point")));
    }
    parts
}

fn is_unreliable(view: &SweepView<'_>, row: usize) -> bool {
    view.advice.outcomes[row].is_some_and(|team| !team.is_eligible)
}

/// A curve with its name and its look in a chart.
pub(in crate::report) struct StyledCurve<'a> {
    pub(in crate::report) label: String,
    pub(in crate::report) style: usize,
    pub(in crate::report) rows: &'a [usize],
}

/// Returns the curves that a chart draws, at most one per style.
pub(super) fn styled_curves<'a>(view: &'a SweepView<'_>) -> Vec<StyledCurve<'a>> {
    let mut drawn: Vec<&Vec<usize>> = view.curves.iter().collect();
    if drawn.len() > STYLES {
        // Curves with an advised point come first, so that they are kept.
        let advised: BTreeSet<usize> = view.advised_rows().into_iter().collect();
        drawn.sort_by_cached_key(|curve| !curve.iter().any(|row| advised.contains(row)));
        drawn.truncate(STYLES);
    }

    let examples: Vec<usize> = drawn.iter().map(|curve| curve[0]).collect();
    let styled = drawn.into_iter().zip(view.styles(&examples, &view.across));
    styled.map(|(rows, style)| StyledCurve { label: view.label(rows[0], &view.across), style, rows }).collect()
}

/// Builds the chart of the curves over the swept axis, with at most one curve per style. Returns `None` if no curve
/// has several points.
pub(super) fn curves(view: &SweepView<'_>) -> Option<ChartPanel> {
    let axis = view.along?;
    if view.curves.iter().all(|curve| curve.len() <= 1) {
        return None;
    }

    let advised: BTreeSet<usize> = view.starred_rows().into_iter().collect();
    let lines = styled_curves(view).into_iter().map(|StyledCurve { label, style, rows }| {
        let marks = rows.iter().filter_map(|&row| mark(view, row, axis, advised.contains(&row))).collect();
        ChartLine::series(label, style, Stroke::Solid, marks)
    });

    let name = name_in_words(view, axis);
    Some(ChartPanel {
        title: conditions::capitalised(&format!("{} by {name}", view.title)),
        x: swept_axis(view, axis),
        y: metric_axis(view),
        lines: lines.collect(),
        ..ChartPanel::default()
    })
}

/// Builds the chart of the speedups, with a dashed line for each distinct prediction of Amdahl's or Gustafson's law
/// for the largest team.
pub(super) fn speedups(view: &SweepView<'_>) -> Option<ChartPanel> {
    let mut chart = curves(&view.with_metric("speedup"))?;
    for line in view.curves.iter().take(STYLES).filter_map(|curve| law_line(view, curve)) {
        if chart.lines.iter().all(|known| known.label != line.label) {
            chart.lines.push(line);
        }
    }
    Some(chart)
}

/// Returns `None` if the baseline of the curve is a team, because the laws compare with one agent.
fn law_line(view: &SweepView<'_>, curve: &[usize]) -> Option<ChartLine> {
    let last = &view.sweep.rows[*curve.last()?];
    if !last.over_one_agent {
        return None;
    }

    let is_scaled = view.sweep.is_scaled(last);
    let law = |row: &PointResult| predicted_speedup(row, is_scaled);
    let is_mixed = has_lead(last) && !view.sweep.rows.iter().all(has_lead);
    let team = if is_mixed { " with a lead" } else { "" };
    let label = format!("{}'s law{team} {}", serial_law(is_scaled), times(law(last), law(last)));
    let points = curve.iter().filter_map(|&row| Some((view.x(row)?, law(&view.sweep.rows[row])))).collect();
    Some(ChartLine::new(label, Stroke::Dashed, points))
}

fn mark(view: &SweepView<'_>, row: usize, axis: usize, is_advised: bool) -> Option<ChartMark> {
    let value = view.value(row)?;
    Some(ChartMark {
        x: view.x(row)?,
        y: value.estimate,
        interval: value.half_width.is_finite().then(|| (value.low(), value.high())),
        title: format!("{}: {}", view.label(row, &[axis]), (view.show)(value.estimate)),
        is_ringed: is_advised,
        is_pale: is_unreliable(view, row),
        ..ChartMark::default()
    })
}

fn name_in_words(view: &SweepView<'_>, axis: usize) -> String {
    conditions::name(view.axis_name(axis))
}

/// Returns the horizontal axis. It shows times if some value is a duration, such as `30s`.
fn swept_axis(view: &SweepView<'_>, axis: usize) -> ChartAxis {
    let name = name_in_words(view, axis);
    if conditions::is_percentage(view.axis_name(axis)) {
        return ChartAxis { shown: number::percent_of, ..ChartAxis::chosen(name, AxisUnit::Number) };
    }

    if view.axis_name(axis) == conditions::PARALLEL_FRACTION {
        return ChartAxis { shown: conditions::serial_share, ..ChartAxis::chosen(name, AxisUnit::Number) };
    }

    let mut values = view.sweep.rows.iter().filter_map(|row| row.axes.get(axis));
    if values.any(|text| text.parse::<f64>().is_err() && quantity::duration(text).is_ok()) {
        ChartAxis { shown: number::seconds, ..ChartAxis::chosen(name, AxisUnit::Time) }
    } else {
        ChartAxis::chosen(name, if view.is_along_agents() { AxisUnit::Whole } else { AxisUnit::Number })
    }
}

fn bars(view: &SweepView<'_>) -> BarChart {
    let sweep = view.sweep;
    let advised = view.starred_rows();
    let axes: Vec<usize> = view.along.iter().chain(&view.across).copied().collect();
    let bars = (0..sweep.rows.len()).filter_map(|row| {
        let style = style::for_architecture(sweep.architecture(&sweep.rows[row]));
        let bar = ValueBar::new(view.label(row, &axes), style, view.value(row)?);
        Some(ValueBar { is_advised: advised.contains(&row), is_pale: is_unreliable(view, row), ..bar })
    });
    BarChart {
        title: view.title.to_owned(),
        subtitle: subtitle(view).join("; "),
        axis: metric_axis(view),
        bars: bars.collect(),
        is_narrow: false,
    }
}
