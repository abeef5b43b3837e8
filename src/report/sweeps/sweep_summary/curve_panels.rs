//! The panels of a sweep's figure that show every curve by size, and the lines and labels that all panels share.

use std::sync::Arc;

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::experiment::summary::verdict::{BoundKind, JudgedTeam, LawVerdict};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::figure::{ChartMark, FigureLine, FigurePanel, Stroke};
use crate::report::render::chart::style::{STYLES, colour_of, for_architectures};
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::sentences::serial_law;
use crate::report::wording::findings::times;
use crate::report::wording::{causes, conditions};

/// More curves than this would only form a grey band.
const MOST_CURVES: usize = 60;
/// A panel has at most this many lines of its law, one for each serial share.
const MOST_LAWS: usize = 3;
/// The palette indices of the curves of a panel: the typical curve, the best curve, and others.
pub(super) const CURVE_COLOURS: [usize; 6] = [0, 2, 7, 15, 9, 8];
/// An interval is drawn if its half-width is at least this share of the largest team's bound. That bound is the lower
/// of the law's speedup and the work-span bound.
const VISIBLE_INTERVAL: f64 = 0.025;

/// Gives the measured speedup of a row, if there is one.
pub(crate) type MeasuredSpeedups<'a> = &'a dyn Fn(usize) -> Option<f64>;

pub(super) fn has_panel_of_all_curves(summary: &SweepSummary) -> bool {
    let curves: usize = summary.highlights.laws.iter().map(|law| law.curves).sum();
    curves > summary.highlights.laws.len() && curves <= MOST_CURVES
}

/// Returns the colour that the charts of a page give to the curve of a row; `None` if they do not draw single curves.
pub(super) fn page_colour(summary: &SweepSummary, row: usize) -> Option<usize> {
    let mut curves: Vec<&LawVerdict> = summary.verdicts.curves.iter().collect();
    if summary.needs_overview || curves.len() > STYLES {
        return None;
    }

    // The charts draw the curves in the order of the rows.
    curves.sort_by_key(|curve| curve.points.iter().min());
    let architectures: Vec<&str> = curves.iter().map(|curve| summary.architecture(curve.last_point())).collect();
    let id = summary.verdicts.of_row(row)?.id;
    let index = curves.iter().position(|curve| curve.id == id)?;
    Some(colour_of(for_architectures(&architectures)[index]))
}

/// Draws every curve of each kind of work. Returns nothing if the panels of the laws show all curves, or too many exist.
pub(super) fn all_curves(summary: &SweepSummary, measured: MeasuredSpeedups<'_>) -> Vec<FigurePanel> {
    if !has_panel_of_all_curves(summary) {
        return Vec::new();
    }
    laws_with_curves(summary).map(|law| curves_of_work(summary, law, measured)).collect()
}

fn curves_of_work(summary: &SweepSummary, law: &LawCurves, measured: MeasuredSpeedups<'_>) -> FigurePanel {
    let is_scaled = law.typical.is_scaled;
    let title = if is_scaled { "Speedup on a job that grows with the team" } else { "Speedup by size" };
    let mut panel = empty_panel(summary, &law.typical, title, String::new());
    let verdicts: Vec<&LawVerdict> = summary.verdicts.judged().filter(|curve| curve.is_scaled == is_scaled).collect();
    panel.lines.extend(law_lines(&verdicts));

    let mut named = Vec::new();
    for (curve, colour) in coloured(summary, &law.compared) {
        let Some(verdict) = summary.verdicts.of_row(curve.largest().point) else { continue };
        named.push(FigureLine { curve: Some(verdict.id), ..simulated_line(curve, label(summary, law, curve), colour) });
        named.extend(prediction_dots(verdict, colour));
        let points = by_size(verdict, |team| measured(team.point));
        if !points.is_empty() {
            named.push(FigureLine::new("measured", Stroke::Dots, points));
        }
    }

    // The other curves are drawn first, so that they lie behind the named ones.
    let others = verdicts.iter().filter(|verdict| named.iter().all(|line| line.curve != Some(verdict.id)));
    let grey_lines: Vec<FigureLine> = others.map(|verdict| grey_line(verdict)).collect();
    if !grey_lines.is_empty() {
        panel.subtitle = format!("Grey: the other {} of {} curves", grey_lines.len(), verdicts.len());
    }
    panel.lines.extend(grey_lines.into_iter().chain(named));
    panel
}

fn by_size(verdict: &LawVerdict, value: impl Fn(&JudgedTeam) -> Option<f64>) -> Vec<(f64, f64)> {
    verdict.teams.iter().filter_map(|team| Some((f64::from(team.agents), value(team)?))).collect()
}

fn grey_line(verdict: &LawVerdict) -> FigureLine {
    let points = by_size(verdict, |team| Some(team.speedup.estimate));
    FigureLine { curve: Some(verdict.id), ..FigureLine::new("", Stroke::Thin, points) }
}

/// Returns a dashed line for each distinct prediction of Amdahl's or Gustafson's law. A lead lowers the prediction a
/// little, which is drawn only if all teams have one.
fn law_lines(verdicts: &[&LawVerdict]) -> Vec<FigureLine> {
    let all_have_leads = verdicts.iter().all(|verdict| verdict.has_lead);
    let mut curves: Vec<&LawVerdict> =
        verdicts.iter().copied().filter(|curve| all_have_leads || !curve.has_lead).collect();
    // The longest curve of each serial share stands for the others.
    curves.sort_by_key(|curve| std::cmp::Reverse(curve.teams.len()));

    let mut shares = Vec::new();
    let mut lines = Vec::new();
    for curve in curves {
        let share = curve.serial_share.map(number::whole_percent);
        let points = by_size(curve, |team| team.law);
        if let Some(&(_, law)) = points.last().filter(|_| !shares.contains(&share) && lines.len() < MOST_LAWS) {
            lines.push(dashed_line(format!("{}'s law {}", serial_law(curve.is_scaled), times(law, law)), points));
            shares.push(share);
        }
    }
    lines
}

pub(super) fn prediction_dots(verdict: &LawVerdict, colour: usize) -> Option<FigureLine> {
    let prediction = verdict.quoted_prediction()?;
    let points = by_size(verdict, |team| prediction.speedup(team.agents));
    Some(FigureLine::new("", Stroke::HollowDots, points).coloured(colour))
}

/// Returns the line of the limit that a shared capacity sets, once a team approaches it.
pub(super) fn limit_line(verdict: &LawVerdict) -> Option<FigureLine> {
    let limit = verdict.approached_limit()?;
    let BoundKind::Capacity(cause) = &limit.kind else { return None };
    let speedup = limit.speedup.estimate;
    let label = format!("limit {}: {}", times(speedup, speedup), causes::label(cause));
    Some(dashed_line(label, by_size(verdict, |_| Some(speedup))))
}

/// Draws the share of the runs that finish, if some runs of the compared curves do not.
pub(super) fn finished_shares(summary: &SweepSummary, law: &LawCurves) -> Option<FigurePanel> {
    let subtitle = "The speedups count only these runs".to_owned();
    let mut panel = empty_panel(summary, &law.typical, "How many runs finish", subtitle);
    panel.y = ChartAxis::new("finished runs in %", |share| format!("{:.0}", 100.0 * share));
    for (curve, colour) in coloured(summary, &law.compared) {
        let rows = &summary.verdicts.of_row(curve.largest().point)?.points;
        let points = rows.iter().map(|&row| (summary.agents(row).into(), summary.finished_share(row))).collect();
        panel.lines.push(FigureLine::new(label(summary, law, curve), Stroke::Solid, points).coloured(colour));
    }

    let has_failures = panel.lines.iter().flat_map(|line| &line.marks).any(|mark| mark.y < 1.0);
    has_failures.then_some(panel)
}

/// Returns the curves of each law whose typical curve has more than one team size.
pub(super) fn laws_with_curves(summary: &SweepSummary) -> impl Iterator<Item = &LawCurves> {
    summary.highlights.laws.iter().filter(|law| law.typical.teams.len() > 1)
}

fn all_settings(curve: &ShownCurve) -> Vec<String> {
    [format!("architecture {}", curve.architecture)].into_iter().chain(curve.settings.iter().cloned()).collect()
}

pub(super) fn shared_settings(curves: &[Arc<ShownCurve>]) -> Vec<String> {
    let mut shared = all_settings(&curves[0]);
    shared.retain(|setting| curves.iter().all(|curve| all_settings(curve).contains(setting)));
    shared
}

/// Names a curve by the settings that it does not share with all compared curves, or else by its architecture.
pub(super) fn label(summary: &SweepSummary, law: &LawCurves, curve: &ShownCurve) -> String {
    let shared = shared_settings(&law.compared);
    let mut settings = summary.curve_settings(curve.largest().point);
    settings.retain(|setting| !shared.contains(setting));
    if settings.is_empty() {
        return curve.architecture.clone();
    }

    conditions::chart_label(&settings)
}

/// Pairs the first few curves with their colours, which are those of the page's other charts if it draws these curves.
pub(super) fn coloured<'a>(
    summary: &'a SweepSummary,
    curves: &'a [Arc<ShownCurve>],
) -> impl Iterator<Item = (&'a Arc<ShownCurve>, usize)> {
    let with_spare_colours = curves.iter().zip(CURVE_COLOURS);
    with_spare_colours.map(|(curve, spare)| (curve, page_colour(summary, curve.largest().point).unwrap_or(spare)))
}

pub(super) fn points_by_size(curve: &ShownCurve, value: impl Fn(&ShownTeam) -> Option<f64>) -> Vec<(f64, f64)> {
    curve.teams.iter().filter_map(|team| Some((f64::from(team.agents), value(team)?))).collect()
}

/// Builds the line of a curve's simulated speedups, with whiskers on the intervals that are wide enough to see.
pub(super) fn simulated_line(curve: &ShownCurve, label: String, colour: usize) -> FigureLine {
    let highest_bound = curve.largest().law.min(curve.largest().work_span);
    let marks = curve.teams.iter().map(|team| {
        let is_visible = team.has_interval && team.speedup.half_width >= VISIBLE_INTERVAL * highest_bound;
        let interval = is_visible.then(|| (team.speedup.low(), team.speedup.high()));
        ChartMark { interval, ..ChartMark::at((team.agents.into(), team.speedup.estimate)) }
    });
    FigureLine { label, colour: Some(colour), marks: marks.collect(), ..FigureLine::default() }
}

pub(super) fn dashed_line(label: String, points: Vec<(f64, f64)>) -> FigureLine {
    FigureLine::new(label, Stroke::Dashed, points)
}

pub(super) fn empty_panel(summary: &SweepSummary, curve: &ShownCurve, title: &str, subtitle: String) -> FigurePanel {
    let (x, y) = if summary.is_workflow {
        ("concurrency", "speedup")
    } else if curve.is_scaled {
        ("agents", "work per hour (one agent = 1)")
    } else {
        ("agents", "speedup over one agent")
    };
    let x = ChartAxis::chosen(x, AxisUnit::Whole);
    let y = ChartAxis::new(y, number::plain);
    FigurePanel { title: title.to_owned(), subtitle, x, y, ..FigurePanel::default() }
}
