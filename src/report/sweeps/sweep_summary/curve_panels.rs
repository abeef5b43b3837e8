//! The panels of a sweep's figure that show every curve by size, and the lines that come from a curve's verdict.

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::verdict::{BoundKind, JudgedTeam, LawVerdict};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::figure::{FigureLine, FigurePanel, Stroke};
use crate::report::render::chart::style::{STYLES, colour_of, for_architectures};
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::law_figure::{
    MeasuredSpeedups, coloured, dashed_line, empty_panel, label, laws_with_curves, simulated_line,
};
use crate::report::sweeps::sweep_summary::sentences::serial_law;
use crate::report::wording::causes;
use crate::report::wording::findings::times;

/// More curves than this would only form a grey band.
const MOST_CURVES: usize = 60;
/// A panel has at most this many lines of its law, one for each serial share.
const MOST_LAWS: usize = 3;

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
            named.push(FigureLine {
                label: "measured".to_owned(),
                stroke: Stroke::Dots,
                points,
                ..FigureLine::default()
            });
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
    FigureLine { stroke: Stroke::Thin, points, curve: Some(verdict.id), ..FigureLine::default() }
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
    let prediction = verdict.prediction?;
    let points = by_size(verdict, |team| prediction.speedup(team.agents));
    Some(FigureLine { colour: Some(colour), stroke: Stroke::HollowDots, points, ..FigureLine::default() })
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
        let label = label(summary, law, curve);
        panel.lines.push(FigureLine { label, colour: Some(colour), points, ..FigureLine::default() });
    }

    let has_failures = panel.lines.iter().flat_map(|line| &line.points).any(|&(_, share)| share < 1.0);
    has_failures.then_some(panel)
}
