//! The warnings that precede the findings, and the remarks that appear only in the details.

use crate::experiment::causes::size_that_keeps_up;
use crate::experiment::doubts::sentences;
use crate::problem::{Note, plural};
use crate::report::render::chart::caption::CaptionPriority;
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::searched;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::conditions::chart_label;
use crate::report::wording::explanations;
use crate::scenario::ScenarioFile;

pub(super) fn warnings(view: &SweepView<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some((row, diagnosis)) = view.findings.diagnosis()
        && let Some(warning) = &diagnosis.stream
    {
        let text = match diagnosis.enough_agents {
            // The table already marks the row, and the overload has a sentence of its own.
            Some(enough) if view.is_overloaded(row) => size_that_keeps_up(view.sweep.rows[row].agents, enough),
            _ => Some(warning.text().to_owned()),
        };
        lines.extend(text.map(|text| with_conditions(view, row, text)));
    }
    lines.extend(explanations::overload_line(&view.findings.summary));

    let escalated = view.overall_choice().and_then(|choice| view.sweep.rows[choice.team].metric("escalated_tasks"));
    if let Some(tasks) = escalated.filter(|tasks| tasks.mean > 0.0) {
        lines.push(format!("Tasks escalated per run: {}.", number::mean_count(tasks.mean)));
    }
    lines
}

/// Returns the warning that the diagnosed team's stream is too short, or that the team cannot keep up with it.
pub(super) fn of_stream(view: &SweepView<'_>) -> Option<Note> {
    let (row, diagnosis) = view.findings.diagnosis()?;
    let text = diagnosis.stream.as_ref()?.text().to_owned();
    Some(Note::warning("stream", with_conditions(view, row, text)))
}

/// Adds to the caption of a chart the doubts about the teams that it rings.
pub(super) fn add_to_caption(view: &SweepView<'_>, chart: &mut PanelChart) {
    let lines = chart.panels.iter().flat_map(|panel| &panel.lines);
    let ringed_lines = lines.filter(|line| line.marks.iter().any(|mark| mark.is_ringed));
    let curves: Vec<usize> = ringed_lines.flat_map(|line| &line.curves).copied().collect();

    let verdicts = &view.findings.summary.verdicts;
    let mut ringed: Vec<_> = view.findings.decision.advised.iter().collect();
    ringed.retain(|advice| verdicts.of_row(advice.row).is_some_and(|verdict| curves.contains(&verdict.id)));

    let open = &view.findings.search.open;
    if let [contest] = &open[..]
        && view.advice.groups.len() == 1
    {
        let sizes = searched::trade_off_words(view, contest).sizes();
        chart.caption.add_before_source(CaptionPriority::Main, format!("{sizes}."));
    } else if !open.is_empty() {
        let sentence = "Where more agents keep helping, no size is marked.".to_owned();
        chart.caption.add_before_source(CaptionPriority::Main, sentence);
    }
    if let Some(rates) = view.findings.focus.source.scenario().and_then(ScenarioFile::rates) {
        let team = plural(rates.job.agents, "agent");
        let basis =
            format!("Predicted from one recorded run, in which {team} took {}.", number::seconds(rates.job.seconds));
        chart.caption.add_before_source(CaptionPriority::Main, basis);
        chart.caption.warn("The uncertainty of the learned rates is not drawn.".to_owned());
    }
    for doubt in sentences(&view.findings.doubts) {
        chart.caption.add_before_source(CaptionPriority::Main, doubt);
    }
    if ringed.iter().any(|advice| !advice.is_settled) {
        chart.caption.warn("More runs could change the advice.".to_owned());
    }
    let failing: Vec<usize> = ringed
        .iter()
        .map(|advice| advice.row)
        .filter(|&row| view.sweep.rows[row].abandoned_calls().is_some())
        .collect();
    if !failing.is_empty() {
        let condition = |row: usize| {
            // The settings of a curve do not tell a fixed job from a growing one.
            if view.findings.summary.parts.len() > 1 {
                view.label(row, &view.advice.conditions[..])
            } else {
                chart_label(&view.findings.summary.curve_settings(row))
            }
        };
        let place = match failing[..] {
            _ if ringed.len() == 1 => "the advised size (ring)".to_owned(),
            _ if failing.len() == ringed.len() => "every advised size (rings)".to_owned(),
            [row] => format!("the ring for {}", condition(row)),
            [first, second] => format!("the rings for {} and {}", condition(first), condition(second)),
            _ => format!("{} of the rings", failing.len()),
        };
        chart.caption.warn(format!("At {place}, calls run out of retries and are assumed to be sent again."));
    }
}

/// Names the conditions of a row before a sentence about it, if they vary.
fn with_conditions(view: &SweepView<'_>, row: usize, sentence: String) -> String {
    match &view.advice.conditions[..] {
        [] => sentence,
        conditions => format!("With {}: {sentence}", view.label(row, conditions)),
    }
}

/// Suggests a range of team sizes if only one was run. For an overloaded stream, it starts at a size that keeps up.
pub(super) fn other_sizes(view: &SweepView<'_>) -> Option<String> {
    if view.findings.summary.largest_team.is_some() {
        return None;
    }

    let first_row = view.sweep.rows.first()?;
    let sizes = match view.findings.diagnosis().and_then(|(_, diagnosis)| diagnosis.enough_agents) {
        Some(Ok(size)) => format!("{size}..{}", size + 7),
        _ => "1..8".to_owned(),
    };
    Some(format!("Only one team size was run, {}; --agents {sizes} compares sizes.", plural(first_row.agents, "agent")))
}
