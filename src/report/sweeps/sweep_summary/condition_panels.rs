//! A chart with a panel for each architecture, and a curve for each value of the condition that matters most. It is
//! for a large sweep whose baseline is a team, so that its speedups cannot be compared with a law.

use crate::experiment::result::evenly;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::laws::{ConditionBreakdown, LawRow};
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::panel_chart::{ChartLine, ChartPanel, PanelChart, Stroke, share_y_axis};
use crate::report::render::chart::style::for_value;
use crate::report::sweeps::charts::caption;
use crate::report::wording::conditions;

/// A panel shows at most this many curves.
const MOST_CURVES: usize = 5;
/// At most this many architectures get a panel, for each kind of work.
const MOST_PANELS: usize = 24;

/// Draws the curves. The panels of one kind of work share their scale.
pub(super) fn by_condition(summary: &SweepSummary) -> Option<PanelChart> {
    // The effects of the conditions are sorted, the largest first.
    let condition = &summary.parts.first()?.best.effects.first()?.name;
    let others = &summary.law_rows().find_map(|row| breakdown(row, condition))?.others;

    let mut panels = Vec::new();
    for part in summary.parts.iter().filter(|part| !part.laws.is_empty()) {
        let first = panels.len();
        panels.extend(part.laws.iter().take(MOST_PANELS).filter_map(|row| panel(row, condition, part.is_scaled)));
        share_y_axis(&mut panels[first..]);
    }

    let name = conditions::name(condition);
    let held = if others.is_empty() { String::new() } else { format!(", at {}", conditions::settings(others)) };
    let mut sentences = caption::subject(summary);
    sentences.extend([format!("A line for each {name}{held}."), caption::source(summary.seed)]);
    let caption = sentences.join(" ");
    Some(PanelChart { title: format!("Simulated speedup by {name}"), panels, caption: caption.into() })
}

fn breakdown<'a>(row: &'a LawRow, condition: &str) -> Option<&'a ConditionBreakdown> {
    row.by_condition.iter().find(|breakdown| breakdown.name == condition)
}

/// Builds the panel of one architecture, with curves for a few values of a condition.
fn panel(row: &LawRow, condition: &str, is_scaled: bool) -> Option<ChartPanel> {
    let values = &breakdown(row, condition)?.values;
    let shown = evenly(values.len(), MOST_CURVES);

    let mut lines = Vec::new();
    for (rank, &index) in shown.iter().enumerate() {
        let label = conditions::value(condition, &values[index].value);
        let line = ChartLine::new(label, Stroke::Solid, values[index].speedups.clone());
        lines.push(line.styled(for_value(rank, shown.len())));
    }

    let work = if is_scaled { "Scaled work" } else { "Fixed work" };
    Some(ChartPanel {
        title: row.name.clone(),
        subtitle: format!("{work}; by {}", conditions::name(condition)),
        x: ChartAxis::chosen("agents", AxisUnit::Whole),
        y: ChartAxis::speedup("speedup"),
        lines,
        ..ChartPanel::default()
    })
}
