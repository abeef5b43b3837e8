//! Figures with a panel for each architecture, whose speedups are pooled over the conditions of a sweep.

use crate::experiment::result::evenly;
use crate::experiment::summary::law_line::LawLine;
use crate::experiment::summary::laws::{ConditionBreakdown, LawRow, SizeFigures};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::report::listed;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::figure::{Figure, FigureLine, FigurePanel, Stroke, share_y_axis};
use crate::report::render::chart::style::{colour_of, for_architecture};
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::curve_panels::{CURVE_COLOURS, dashed_line};
use crate::report::sweeps::sweep_summary::sentences::{serial_law, shapes};
use crate::report::wording::conditions;

/// A panel shows at most this many curves.
const MOST_CURVES: usize = 5;
/// At most this many rows of the law table get a panel, for each kind of work.
const MOST_PANELS: usize = 24;

pub(super) fn drawn_rows(part: &WorkSummary) -> impl Iterator<Item = &LawRow> {
    part.laws.iter().take(MOST_PANELS)
}

/// Draws the simulated speedups of each architecture beside the predictions of the laws.
pub(super) fn by_architecture(summary: &SweepSummary) -> Option<Figure> {
    let panels = panels(summary, |row, is_scaled| Some(architecture_panel(row, is_scaled)))?;
    Some(Figure { title: "Simulated speedup and the scaling laws".to_owned(), panels, caption: caption(summary) })
}

/// Draws a curve for each value of the condition that matters most, beside Amdahl's or Gustafson's law.
pub(super) fn by_condition(summary: &SweepSummary) -> Option<Figure> {
    // The effects of the conditions are sorted, the largest first.
    let condition = &summary.parts.first()?.best.effects.first()?.name;
    let others = &summary.law_rows().find_map(|row| breakdown(row, condition))?.others;

    let name = conditions::name(condition);
    let held_settings =
        if others.is_empty() { String::new() } else { format!(", at {}", conditions::settings(others)) };
    Some(Figure {
        title: format!("Simulated speedup by {name}"),
        panels: panels(summary, |row, is_scaled| condition_panel(row, condition, is_scaled))?,
        caption: format!("A line for each {name}{held_settings}. {}", law_key(summary)),
    })
}

/// Returns the panels of all kinds of work, or `None` if there are none. The panels of one kind share their scale.
fn panels(summary: &SweepSummary, draw: impl Fn(&LawRow, bool) -> Option<FigurePanel>) -> Option<Vec<FigurePanel>> {
    let mut all = Vec::new();
    for part in &summary.parts {
        let mut panels: Vec<FigurePanel> = drawn_rows(part).filter_map(|row| draw(row, part.is_scaled)).collect();
        share_y_axis(&mut panels);
        all.extend(panels);
    }
    (!all.is_empty()).then_some(all)
}

fn panel(row: &LawRow, is_scaled: bool, subtitle: &str, lines: Vec<FigureLine>) -> FigurePanel {
    let work = if is_scaled { "Scaled work" } else { "Fixed work" };
    FigurePanel {
        title: row.name.clone(),
        subtitle: format!("{work}; {subtitle}"),
        x: ChartAxis::chosen("agents", AxisUnit::Whole),
        y: ChartAxis::new("speedup", number::plain),
        bands: Vec::new(),
        lines,
    }
}

fn breakdown<'a>(row: &'a LawRow, condition: &str) -> Option<&'a ConditionBreakdown> {
    row.by_condition.iter().find(|breakdown| breakdown.name == condition)
}

/// Builds the panel of one architecture, with curves for a few values of a condition.
fn condition_panel(row: &LawRow, condition: &str, is_scaled: bool) -> Option<FigurePanel> {
    let values = &breakdown(row, condition)?.values;
    let shown = evenly(values.len(), MOST_CURVES);
    let laws = LawLine::distinct(shown.iter().filter_map(|&index| values[index].law.clone()));

    let mut lines = law_lines(&laws, is_scaled);
    for (index, colour) in shown.into_iter().zip(CURVE_COLOURS) {
        lines.push(FigureLine {
            label: conditions::value(condition, &values[index].value),
            colour: Some(colour),
            points: values[index].speedups.clone(),
            ..FigureLine::default()
        });
    }
    Some(panel(row, is_scaled, &format!("by {}", conditions::name(condition)), lines))
}

/// Builds the panel of one architecture: the simulated speedup and the lines of the laws.
fn architecture_panel(row: &LawRow, is_scaled: bool) -> FigurePanel {
    let mut lines = if row.law_lines.len() > 1 {
        law_lines(&row.law_lines, is_scaled)
    } else {
        Vec::from_iter(line(row, serial_law(is_scaled), Stroke::Dashed, |size| Some(size.predicted?.median)))
    };
    lines.extend(line(row, "Gunther", Stroke::HollowDots, |size| size.gunther));
    lines.extend(line(row, "fit", Stroke::Thin, |size| size.fitted));

    let sizes = row.sizes.iter();
    lines.push(FigureLine {
        label: "simulated".to_owned(),
        colour: Some(colour_of(for_architecture(&row.architecture))),
        points: sizes.clone().map(|size| (f64::from(size.agents), size.measured.median)).collect(),
        intervals: sizes.map(|size| (f64::from(size.agents), size.measured.low, size.measured.high)).collect(),
        ..FigureLine::default()
    });
    let subject = if row.curves == 1 { "shape" } else { "curves" };
    panel(row, is_scaled, &format!("{subject}: {}", shapes(row)), lines)
}

/// Draws one quantity over the team sizes; `None` if fewer than two sizes have it.
fn line(row: &LawRow, label: &str, stroke: Stroke, quantity: fn(&SizeFigures) -> Option<f64>) -> Option<FigureLine> {
    let points: Vec<(f64, f64)> =
        row.sizes.iter().filter_map(|size| Some((f64::from(size.agents), quantity(size)?))).collect();
    (points.len() > 1).then(|| FigureLine { label: label.to_owned(), stroke, points, ..FigureLine::default() })
}

/// Draws Amdahl's or Gustafson's law. Several lines are labelled with their parallel fractions.
fn law_lines(laws: &[LawLine], is_scaled: bool) -> Vec<FigureLine> {
    let mut lines = Vec::new();
    for index in evenly(laws.len(), MOST_CURVES) {
        let LawLine { parallel_fraction, speedups } = &laws[index];
        let name = if laws.len() > 1 {
            format!("p = {}", number::plain((100.0 * parallel_fraction).round() / 100.0))
        } else {
            serial_law(is_scaled).to_owned()
        };
        lines.push(dashed_line(name, speedups.clone()));
    }
    lines
}

/// Explains the dashed lines.
fn law_key(summary: &SweepSummary) -> String {
    let parts = summary.parts.iter().filter(|part| !part.laws.is_empty());
    let laws: Vec<String> = parts.map(|part| format!("{}'s", serial_law(part.is_scaled))).collect();
    let has_several = summary.law_rows().any(|row| row.law_lines.len() > 1);
    let each = if has_several { " for each parallel fraction p" } else { "" };
    format!("Grey dashes: {} law{each}, from the task graph.", listed(&laws))
}

/// Explains the kinds of line that occur in [`by_architecture`].
fn caption(summary: &SweepSummary) -> String {
    let mut notes = Vec::new();
    if summary.law_rows().any(|row| row.largest().measured.low < row.largest().measured.high) {
        notes.push("Line: the median over all conditions. Whiskers: their range.".to_owned());
    }
    if summary.law_rows().any(|row| row.serial_share.is_some()) {
        notes.push(law_key(summary));
    }
    let largest_fitted = summary.law_rows().map(|row| row.gunther_up_to).max();
    if let Some(agents) = largest_fitted
        && agents > 0
    {
        notes.push(format!("Gunther: fitted up to {agents} agents, predicted beyond."));
    }
    if summary.law_rows().any(|row| row.fitted_law.is_some()) {
        notes.push("Fit: the law that describes all sizes.".to_owned());
    }

    let left_out: usize = summary.parts.iter().map(|part| part.laws.len().saturating_sub(MOST_PANELS)).sum();
    if left_out > 0 {
        notes.push(format!("{left_out} more architectures are in the table."));
    }
    notes.join(" ")
}
