//! What a reader must know before the findings, and the remarks that only the details have.

use crate::experiment::Curve;
use crate::experiment::causes::StreamWarning;
use crate::experiment::sweep::law_fits::CurveVerdict;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::fits;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::{grounds, streams};

/// Most curves with a verdict of their own.
const MOST_CURVES: usize = 6;

pub(super) fn warnings(view: &SweepView<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some((row, warning)) = view.findings.diagnosis().and_then(|(row, it)| Some((row, it.stream?))) {
        let warning = streams::warning(warning);
        lines.push(match &view.advice.conditions[..] {
            [] => warning,
            conditions => format!("With {}: {warning}", view.label(row, conditions)),
        });
    }
    lines.extend(grounds::overload_line(&view.findings.summary));

    let escalated = view.choice().and_then(|choice| view.sweep.rows[choice.team].metric("escalated_tasks"));
    if let Some(tasks) = escalated.filter(|tasks| tasks.mean > 0.0) {
        lines.push(format!("Tasks escalated per run: {}.", number::mean_count(tasks.mean)));
    }
    lines
}

/// Suggests a range of team sizes if only one was run. For an overloaded stream, it starts at a size that keeps up.
pub(super) fn other_sizes(view: &SweepView<'_>) -> Option<String> {
    let only = view.sweep.rows.first().filter(|_| view.findings.summary.largest_team.is_none())?;
    let sizes = match view.findings.diagnosis().and_then(|(_, diagnosis)| diagnosis.stream) {
        Some(StreamWarning::Overloaded { enough: Ok(size), .. }) => format!("{size}..{}", size + 7),
        _ => "1..8".to_owned(),
    };
    Some(format!("Only one team size was run, {}; --agents {sizes} compares sizes.", plural(only.agents, "agent")))
}

/// Returns what the speedup of each curve does, the advised one first. Response times have no speedup.
pub(super) fn verdicts(view: &SweepView<'_>) -> Vec<String> {
    let advised = view.choice().map(|choice| choice.team);
    let is_shown = |rows: &&Vec<usize>| {
        let agents = |&row: &usize| view.sweep.rows[row].agents;
        rows.len() > 2
            && rows.first().map(agents) != rows.last().map(agents)
            && (view.curves.len() <= MOST_CURVES || advised.is_some_and(|row| rows.contains(&row)))
    };
    let verdict = |rows: &Vec<usize>| {
        let curve = Curve { label: String::new(), rows: rows.iter().map(|&row| &view.sweep.rows[row]).collect() };
        let name = if view.across.is_empty() { "Scaling".to_owned() } else { view.label(rows[0], &view.across) };
        format!(
            "{name}: {}.",
            fits::verdict_text(&CurveVerdict::new(&curve, view.sweep.is_scaled(curve.rows[0])), false)
        )
    };
    let shown =
        view.curves.iter().filter(|_| view.is_along_agents() && !view.findings.summary.is_stream).filter(is_shown);
    let (own, others): (Vec<_>, Vec<_>) = shown.partition(|rows| advised.is_some_and(|row| rows.contains(&row)));
    own.into_iter().chain(others).map(verdict).collect()
}
