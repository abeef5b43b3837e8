//! The panels that follow the speedups: finished runs, quality and cost. Each is left out if its metric does not vary.

use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::panel_chart::{ChartLine, ChartMark, ChartPanel, Stroke};
use crate::report::render::number;
use crate::report::sweeps::charts::comparison::Comparison;
use crate::report::sweeps::charts::curves::DrawnCurves;
use crate::report::wording::conditions;

/// Teams cost about the same if the highest cost is within this factor of the lowest.
const SAME_COST_FACTOR: f64 = 1.02;
/// If a mean time is uncertain by more than this share, the other metrics of its runs are probably rough too.
const NOTABLE_NOISE: f64 = 0.1;

/// Draws the share of the runs that finish, for the curve with the lowest share and those of its panel.
pub(super) fn finished_runs(work: &DrawnCurves<'_>) -> Option<ChartPanel> {
    let summary = work.summary;
    let marks = |curve: &ShownCurve| {
        let rows = work.verdict(curve).into_iter().flat_map(|verdict| &verdict.points);
        rows.map(|&row| ChartMark::at((summary.agents(row).into(), summary.finished_share(row)))).collect()
    };
    let panel =
        panel(work, "How many runs finish", ChartAxis::share("finished runs"), lowest_curve(work, &marks), &marks);
    let (lowest, _) = extremes(&panel);
    (lowest < 1.0).then_some(panel)
}

/// Draws the quality, for the curve with the lowest quality and those of its panel.
pub(super) fn quality(work: &DrawnCurves<'_>) -> Option<ChartPanel> {
    let marks = |curve: &ShownCurve| marks_of(work, curve, |team| team.quality);
    let axis = ChartAxis::share("share of right results");
    let panel = panel(work, "Quality: how much is right", axis, lowest_curve(work, &marks), &marks);
    let (lowest, highest) = extremes(&panel);
    (highest - lowest > QUALITY_TOLERANCE).then_some(panel)
}

/// Draws the cost of the typical curve and those of its panel, if it varies.
pub(super) fn cost(work: &DrawnCurves<'_>) -> Option<ChartPanel> {
    cost_beside(work, &work.law.typical).filter(has_varying_cost)
}

/// Draws the cost for each value on the axis of the panels, if that axis changes the cost but no time.
pub(super) fn cost_by_panel(work: &DrawnCurves<'_>) -> Vec<ChartPanel> {
    let Some(comparison) = Comparison::new(work).filter(|_| work.has_equal_panels()) else { return Vec::new() };
    comparison.first_curves().filter_map(|curve| cost_beside(work, curve)).collect()
}

/// Draws the cost of a curve and those of its panel, unless the only costs are tokens that nobody stated.
fn cost_beside(work: &DrawnCurves<'_>, curve: &ShownCurve) -> Option<ChartPanel> {
    let summary = work.summary;
    let (name, axis) = if summary.parts.first()?.best.has_prices {
        ("Cost", ChartAxis::money("cost per run"))
    } else if summary.states_tokens() {
        ("Tokens", ChartAxis::tokens("tokens per run"))
    } else {
        return None;
    };

    let title = if summary.parts.len() > 1 {
        format!("{name} of the same job")
    } else if work.law.typical.is_scaled {
        format!("{name} of the growing job")
    } else {
        name.to_owned()
    };
    let mut panel = panel(work, &title, axis, curve, &|curve| marks_of(work, curve, |team| team.cost));
    if let [line] = &mut panel.lines[..] {
        line.label.push_str(" a run");
    }
    if let Some(budget) = summary.limits.budget
        && has_varying_cost(&panel)
        && panel.marks().any(|mark| mark.y > budget)
        && let Some(line) = panel.lines.first()
    {
        let points = line.marks.iter().map(|mark| (mark.x, budget)).collect();
        panel.lines.push(ChartLine::new(format!("budget {}", (panel.y.shown)(budget)), Stroke::Limit, points));
    }
    // The steps of a workflow can have prices of their own.
    if !summary.is_workflow
        && let Some(prices) = summary.agent_outline().and_then(|agents| agents.prices)
        && prices.output > 0.0
    {
        let [input, output] = [prices.input, prices.output].map(number::money);
        let separator = if panel.subtitle.is_empty() { "" } else { "; " };
        panel.subtitle = format!("{}{separator}{input} in and {output} out per million tokens", panel.subtitle);
    }
    Some(panel)
}

/// Returns false if all points of a panel of costs or tokens are about equally high.
pub(in crate::report) fn has_varying_cost(panel: &ChartPanel) -> bool {
    let (lowest, highest) = extremes(panel);
    highest > SAME_COST_FACTOR * lowest
}

type MarksOfCurve<'a> = &'a dyn Fn(&ShownCurve) -> Vec<ChartMark>;

/// Draws a curve and the named curves of its panel. A single line is labelled with its last value.
fn panel(work: &DrawnCurves<'_>, title: &str, y: ChartAxis, curve: &ShownCurve, marks: MarksOfCurve<'_>) -> ChartPanel {
    let curves = work.named_beside(curve);
    let mut lines = Vec::new();
    for curve in &curves {
        let line = work.line_through(curve, marks(curve));
        let label = match line.marks.last() {
            Some(last) if curves.len() == 1 => y.label(last.y),
            _ => work.label(curve),
        };
        lines.push(ChartLine { label, ..line });
    }

    let (shared, _) = work.shared_and_own_settings(curves[0]);
    let mut remarks = vec![conditions::chart_label(&shared)];
    // The caption explains the whiskers of other panels, so their absence here would suggest precise values.
    let mut teams = curves.iter().flat_map(|curve| &curve.teams);
    if teams.any(|team| team.has_interval && work.summary.time_noise(team.point) > NOTABLE_NOISE) {
        remarks.push("intervals are not drawn".to_owned());
    }
    remarks.retain(|remark| !remark.is_empty());
    ChartPanel { subtitle: remarks.join("; "), y, lines, ..work.empty_panel(title) }
}

fn marks_of(work: &DrawnCurves<'_>, curve: &ShownCurve, value: fn(&ShownTeam) -> Option<f64>) -> Vec<ChartMark> {
    curve.teams.iter().filter_map(|team| Some(work.mark(team, value(team)?))).collect()
}

fn lowest_curve<'a>(work: &'a DrawnCurves<'_>, marks: MarksOfCurve<'_>) -> &'a ShownCurve {
    let lowest = |curve| marks(curve).iter().map(|mark| mark.y).fold(f64::INFINITY, f64::min);
    work.all.iter().min_by(|&a, &b| lowest(a).total_cmp(&lowest(b))).unwrap_or(&work.law.typical)
}

/// Returns the lowest and the highest value of a panel.
fn extremes(panel: &ChartPanel) -> (f64, f64) {
    panel.marks().fold((f64::INFINITY, 0.0), |(lowest, highest), mark| (lowest.min(mark.y), highest.max(mark.y)))
}
