//! The figure of a sweep: the speedups by size, a panel for each law, and one for cost.
//!
//! A speedup stack divides the gap between a law and the simulated curve among its causes, such as conflicts or rate
//! limits. A cause's share of the gap is called its *part*. A panel draws each part as a coloured band between the two
//! lines. The *typical* curve is the curve that represents the sweep in the panel of a law.

use std::sync::Arc;

use crate::experiment::advice::QUALITY_TOLERANCE;
use crate::experiment::causes::{Cause, SpeedupStack, StackSize};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::{Claim, Finding, of_sweep};
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::experiment::summary::verdict::LawVerdict;
use crate::problem::plural;
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::figure::{ChartMark, Figure, FigureBand, FigureLine, FigurePanel, Stroke};
use crate::report::render::chart::style::GREY;
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::curve_panels::{
    self, CURVE_COLOURS, MeasuredSpeedups, coloured, dashed_line, empty_panel, label, laws_with_curves, points_by_size,
    shared_settings, simulated_line,
};
use crate::report::sweeps::sweep_summary::sentences::{cost_format, serial_law};
use crate::report::sweeps::sweep_summary::stacks::{causes_of, part_of};
use crate::report::wording::findings::laws::{parameter, reaches_law};
use crate::report::wording::findings::{at_most, gain_reason, times, under};
use crate::report::wording::job::job_line;
use crate::report::wording::terms::Terms;
use crate::report::wording::{causes, conditions, ranking};
use crate::scaling::bounds;

/// Common causes keep their colour in every figure. The other causes take the `SPARE_COLOURS` in turn.
const CAUSE_COLOURS: [(&str, usize); 8] = [
    ("batching", 8),
    ("beside_serial", 2),
    ("conflicts", 1),
    ("errors", 5),
    ("other", GREY),
    ("rate_limit", 6),
    ("rounds", 9),
    ("variance", 3),
];
const SPARE_COLOURS: [usize; 6] = [14, 18, 15, 13, 12, 4];
/// A cause gets a band if, at some team size, its effect is at least this share of the law's speedup for the largest
/// team.
const MIN_VISIBLE_SHARE: f64 = 0.02;
/// The bound of the critical path is drawn if it is less than this share of the law's speedup.
const MAX_DRAWN_PATH_SHARE: f64 = 1.0 - 2.0 * MIN_VISIBLE_SHARE;
/// The number of segments of a fitted line.
const FIT_STEPS: u32 = 48;
/// The caption mentions the best curve if its speedup exceeds the typical one by this factor.
const NOTABLE_SPEEDUP_FACTOR: f64 = 1.05;
/// Teams cost about the same if the highest cost is within this factor of the lowest.
const SAME_COST_FACTOR: f64 = 1.02;
/// A part of a stack that is at most this large at every size is ignored.
const NEGLIGIBLE_PART: f64 = 1e-3;
/// The speedup for unlimited agents is drawn if its ratio to the law's speedup for the largest team is in this range.
/// A higher line would leave too little room for the rest of the panel.
const CEILING_IN_VIEW: std::ops::Range<f64> = 1.02..1.2;

/// Builds the figure with the panels for which the sweep has data; `None` without a curve to compare with a law.
pub(crate) fn law_figure(summary: &SweepSummary, measured: MeasuredSpeedups<'_>) -> Option<Figure> {
    let first_law = laws_with_curves(summary).next()?;
    let findings = of_sweep(summary, None);

    let mut panels = curve_panels::all_curves(summary, measured);
    // The panel of all curves already shows the typical curve and its law, unless there is a stack to add.
    if panels.is_empty() || first_law.typical.stack().is_some() {
        panels.extend(first_law_panels(summary, first_law, measured));
    }
    panels.extend(laws_with_curves(summary).skip(1).map(|law| stack_panel(summary, &law.typical, measured)));
    panels.extend(gunther_panel(summary, first_law, &findings));
    panels.extend(curve_panels::finished_shares(summary, first_law));
    panels.extend(quality_panel(summary, first_law));
    panels.extend(cost_panels(summary, first_law));

    let caption = caption(summary, first_law, &panels);
    Some(Figure { title: title(summary, &first_law.typical), panels, caption })
}

/// Builds a panel for each parallel fraction of the work, the lowest fraction first.
fn first_law_panels(summary: &SweepSummary, law: &LawCurves, measured: MeasuredSpeedups<'_>) -> Vec<FigurePanel> {
    let mut curves: Vec<&Arc<ShownCurve>> = law.other_fractions.iter().chain([&law.typical]).collect();
    curves.sort_by(|a, b| a.parallel_fraction.total_cmp(&b.parallel_fraction));

    let mut panels = Vec::new();
    for curve in &curves {
        let mut panel = stack_panel(summary, curve, measured);
        if curves.len() > 1 {
            // The tiny addend makes an exact half percent round up, despite any rounding error of the subtraction.
            let serial = number::whole_percent(1.0 - curve.parallel_fraction + 1e-9);
            panel.title = format!("{}: {serial} of the work is serial", serial_law(curve.is_scaled));
        }
        panels.push(panel);
    }
    panels
}

/// Builds the panels of speedup against cost. The curves are spread over several panels if the colours run out.
fn cost_panels(summary: &SweepSummary, law: &LawCurves) -> Vec<FigurePanel> {
    let groups = law.compared.chunks(CURVE_COLOURS.len());
    let count = groups.len();

    let mut panels = Vec::new();
    for (index, curves) in groups.enumerate() {
        let Some(mut panel) = cost_panel(summary, law, curves) else { continue };
        if count > 1 {
            panel.title = format!("{} ({} of {count})", panel.title, index + 1);
        }
        panels.push(panel);
    }
    panels
}

/// Builds a figure of the first stack alone.
pub(in crate::report) fn stack_figure(summary: &SweepSummary) -> Option<Figure> {
    let first_law = laws_with_curves(summary).next()?;
    let panels = vec![stack_panel(summary, &first_law.typical, &|_| None)];
    Some(Figure { title: title(summary, &first_law.typical), panels, caption: String::new() })
}

/// Returns the settings that set a curve apart, as the words after "with"; empty for the only curve.
fn curve_name(summary: &SweepSummary, curve: &ShownCurve) -> String {
    conditions::phrase(&summary.curve_settings(curve.largest().point))
}

/// Compares a curve with its law: "8 agents are 3.1x as fast as one, 66 % of Amdahl's 4.7x".
fn title(summary: &SweepSummary, curve: &ShownCurve) -> String {
    let verdict = summary.verdicts.of_row(curve.largest().point);
    let judged = verdict.and_then(|verdict| verdict.above_law.or(verdict.largest().copied()));
    let team = judged.and_then(|judged| curve.teams.iter().find(|team| team.point == judged.point));
    let team = team.unwrap_or(curve.largest());

    let reached = times(team.speedup.estimate, team.law);
    let mut claim = if summary.is_workflow {
        format!("A concurrency of {} is {reached} as fast as 1", team.agents)
    } else if curve.is_scaled {
        format!("{} do {reached} the work of one", plural(team.agents, "agent"))
    } else {
        format!("{} are {reached} as fast as one", plural(team.agents, "agent"))
    };

    if curve_panels::has_panel_of_all_curves(summary) {
        claim = format!("{claim}{}", in_brackets(&curve_name(summary, curve)));
    }

    let law = serial_law(curve.is_scaled);
    let bound = times(team.law, team.law);
    let comparison = match verdict.filter(|verdict| verdict.is_telling()) {
        Some(verdict) if verdict.above_law.is_some() => {
            let reason = summary.reason_above_law(verdict).map(|cause| format!(": {}", gain_reason(&cause)));
            format!(", above {law}'s {bound}{}", reason.unwrap_or_default())
        }
        Some(verdict) if reaches_law(verdict) && reached == bound => format!(", as much as {law}'s law allows"),
        Some(_) if team.speedup.estimate < team.law => {
            format!(", {} of {law}'s {bound}", number::percent(team.speedup.estimate / team.law))
        }
        _ => format!("; {law}'s law gives {bound}"),
    };
    claim + &comparison
}

fn in_brackets(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!(" ({text})") }
}

/// Quotes the ranking of the causes of a curve.
fn bottleneck_sentence(summary: &SweepSummary, curve: &ShownCurve) -> Option<String> {
    let ranking = summary.verdicts.of_row(curve.largest().point)?.ranking()?;
    let clause = ranking::clause(ranking, Terms { is_workflow: summary.is_workflow, ..Terms::default() })?;
    Some(under(&summary.curve_settings(ranking.row), &clause) + ".")
}

/// Returns the text below the figure: the job, the settings of the curves, the bottleneck, and notes on how to read the panels.
fn caption(summary: &SweepSummary, law: &LawCurves, panels: &[FigurePanel]) -> String {
    let mut sentences = Vec::from_iter(job_line(summary).filter(|_| !summary.is_workflow));
    sentences.push(settings_sentence(summary, law));
    sentences.extend(bottleneck_sentence(summary, &law.typical));

    if summary.completed < summary.runs {
        let [completed, runs] = [summary.completed, summary.runs].map(number::count);
        sentences.push(format!("Only {completed} of {runs} runs finished, and the means leave out the others."));
    }
    if panels.iter().flat_map(|panel| &panel.lines).flat_map(|line| &line.marks).any(|mark| mark.interval.is_some()) {
        sentences.push("Whiskers are 95 % intervals.".to_owned());
    }
    if panels.iter().flat_map(|panel| &panel.lines).any(|line| line.stroke == Stroke::HollowDots) {
        sentences.push("Hollow dots are what Gunther's law predicts from the sizes up to half the largest.".to_owned());
    }
    for curve in laws_with_curves(summary).map(|other| &other.typical) {
        if curve.architecture != law.typical.architecture {
            sentences.push(format!("The {} panel shows {}.", serial_law(curve.is_scaled), curve.architecture));
        }
    }

    sentences.extend(band_notes(law, panels).into_iter().map(str::to_owned));

    let best = summary.verdicts.of_row(law.best.largest().point).and_then(LawVerdict::surest);
    if let Some(best) = best.filter(|_| !summary.verdicts.are_few())
        && best.speedup.estimate > NOTABLE_SPEEDUP_FACTOR * law.typical.largest().speedup.estimate
    {
        let reached = times(best.speedup.estimate, law.best.largest().law);
        sentences.push(format!("At best, {} agents reach {reached}.", best.agents));
    }
    if law.typical.has_lead {
        sentences.push("The laws do not count the lead.".to_owned());
    }
    sentences.join(" ")
}

/// Says that the curves are simulated, and names the settings that all compared curves share.
fn settings_sentence(summary: &SweepSummary, law: &LawCurves) -> String {
    let mut settings = shared_settings(&law.compared);
    // In an overview, the labels omit architectures that are about equally fast. The caption therefore names the
    // architecture of the first panel.
    let architecture = format!("architecture {}", law.typical.architecture);
    if summary.needs_overview && !settings.contains(&architecture) {
        settings.insert(
            0,
            format!(
                "{architecture} in the {} panel",
                if curve_panels::has_panel_of_all_curves(summary) { "second" } else { "first" }
            ),
        );
    }

    if summary.is_workflow {
        settings.retain(|setting| *setting != architecture);
    }
    format!("Means of simulated runs{}.", in_brackets(&conditions::phrase(&settings)))
}

/// Returns the sentences of the caption that explain the bands.
fn band_notes(law: &LawCurves, panels: &[FigurePanel]) -> Vec<&'static str> {
    let mut notes = Vec::new();
    if panels.iter().any(|panel| !panel.bands.is_empty()) {
        notes.push("A band is one cause's share of the gap, which is not what removing it would gain.");
    }
    if law.typical.stack().is_some_and(|stack| stack.sizes.len() < law.typical.teams.len()) {
        notes.push("The bands of some smaller teams are interpolated.");
    }
    notes
}

/// Builds the panel of one curve: the law, the simulated and measured speedups, and a band for each cause of the gap.
fn stack_panel(summary: &SweepSummary, curve: &ShownCurve, measured: MeasuredSpeedups<'_>) -> FigurePanel {
    let title = match (curve.is_scaled, summary.is_workflow) {
        (true, _) => "Gustafson: the job grows with the team",
        (false, true) => "Amdahl: the same request, more steps at once",
        (false, false) => "Amdahl: the same job, more agents",
    };
    let subtitle = match curve_name(summary, curve).as_str() {
        "" if summary.is_workflow => "What the law allows, and what is reached".to_owned(),
        "" => "What the law allows, and what the team reaches".to_owned(),
        name => format!("With {name}"),
    };
    let mut panel = empty_panel(summary, curve, title, subtitle);
    let largest_team = curve.largest();

    let verdict = summary.verdicts.of_row(largest_team.point);
    let is_only_curve = summary.verdicts.judged().count() == 1;

    panel.lines.extend(bound_lines(curve));
    if let Some(verdict) = verdict.filter(|_| is_only_curve) {
        panel.lines.extend(curve_panels::limit_line(verdict));
    }

    let simulated_label = format!("simulated {}", times(largest_team.speedup.estimate, largest_team.law));
    let colour = curve_panels::page_colour(summary, largest_team.point).unwrap_or(CURVE_COLOURS[0]);
    let line = simulated_line(curve, simulated_label, colour);
    panel.lines.push(FigureLine { curve: verdict.map(|verdict| verdict.id), ..line });
    if is_only_curve {
        panel.lines.extend(verdict.and_then(|verdict| curve_panels::prediction_dots(verdict, colour)));
    }
    let points = points_by_size(curve, |team| measured(team.point));
    panel.lines.push(FigureLine::new("measured", Stroke::Dots, points));

    if let Some(stack) = curve.stack() {
        add_stack(&mut panel, &with_all_sizes(curve, stack), largest_team.law);
    }
    panel
}

/// Returns the dashed lines of a panel: the law and, where they add something, the law's ceiling for unlimited agents
/// and the bound of the critical path.
fn bound_lines(curve: &ShownCurve) -> Vec<FigureLine> {
    let largest_team = curve.largest();
    let law = largest_team.law;
    let mut lines = Vec::new();

    let ceiling = (1.0 - curve.parallel_fraction).recip();
    let is_ceiling_in_view = (CEILING_IN_VIEW.start * law..CEILING_IN_VIEW.end * law).contains(&ceiling);
    let is_path_below_law = largest_team.work_span < MAX_DRAWN_PATH_SHARE * law;
    if !curve.is_scaled && is_ceiling_in_view && !is_path_below_law {
        let label = format!("ceiling {}", times(ceiling, law));
        lines.push(dashed_line(label, points_by_size(curve, |_| Some(ceiling))));
    }

    let label = format!("{}'s law {}", serial_law(curve.is_scaled), times(law, law));
    lines.push(dashed_line(label, points_by_size(curve, |team| Some(team.law))));

    let is_within_path_bound = bounds::is_within(largest_team.speedup.low(), largest_team.work_span);
    if is_path_below_law && is_within_path_bound {
        let label = format!("critical path {}", times(largest_team.work_span, law));
        lines.push(dashed_line(label, points_by_size(curve, |team| Some(team.work_span.min(team.law)))));
    }
    lines
}

/// Fills in the team sizes that the stack leaves out, by scaling the parts of the next larger team.
fn with_all_sizes(curve: &ShownCurve, stack: &SpeedupStack) -> SpeedupStack {
    let sizes = curve.teams.iter().filter_map(|team| interpolated_size(team, stack)).collect();
    SpeedupStack { sizes, runs: stack.runs }
}

/// Scales the parts of the next size in the stack down to the gap of this team. If this team's gap is larger or has the
/// opposite sign, scaling down is impossible, and all parts become zero.
fn interpolated_size(team: &ShownTeam, stack: &SpeedupStack) -> Option<StackSize> {
    let next = stack.sizes.iter().find(|size| size.agents >= team.agents)?;
    let law = team.law;
    let speedup = team.speedup.estimate;

    let share = (law - speedup) / (next.law - next.speedup);
    let scale = if next.agents == team.agents {
        1.0
    } else if (0.0..=1.0).contains(&share) {
        share
    } else {
        0.0
    };
    let lost = next.lost.iter().map(|(cause, part)| (cause.clone(), scale * part)).collect();
    Some(StackSize { agents: team.agents, law, speedup, lost, effects: next.effects.clone() })
}

fn is_visible(amounts: &[f64], law: f64) -> bool {
    amounts.iter().any(|amount| amount.abs() >= MIN_VISIBLE_SHARE * law)
}

/// Returns each visible cause with its amount at every size, the largest cause last. `other` comes first, with the rest
/// of the gap.
fn visible_parts<'a>(stack: &'a SpeedupStack, other: &'a Cause, law: f64) -> Vec<(&'a Cause, Vec<f64>)> {
    let mut parts = Vec::new();
    let mut rest: Vec<f64> = stack.sizes.iter().map(|size| size.law - size.speedup).collect();
    for cause in causes_of(stack).into_iter().rev().filter(|cause| !cause.is_other()) {
        let amounts: Vec<f64> = stack.sizes.iter().map(|size| part_of(size, cause)).collect();
        if is_visible(&amounts, law) {
            for (remaining, part) in rest.iter_mut().zip(&amounts) {
                *remaining -= part;
            }
            parts.push((cause, amounts));
        }
    }

    parts.insert(0, (other, rest));
    parts
}

/// Draws the parts of the stack as bands from the law to the curve, the largest part last.
///
/// Some parts lead away from the curve, such as a gain of a team that is below the law overall. They come first and
/// are drawn as lines, because the other bands would cover them.
fn add_stack(panel: &mut FigurePanel, stack: &SpeedupStack, law: f64) {
    let other = Cause::other();
    let mut parts = visible_parts(stack, &other, law);
    // A cause leads to the curve if its total has the same sign as the total gap. `false` sorts before `true`.
    let is_curve_below_law = stack.sizes.iter().map(|size| size.law - size.speedup).sum::<f64>() >= 0.0;
    let leads_to_curve = |amounts: &[f64]| (amounts.iter().sum::<f64>() >= 0.0) == is_curve_below_law;
    parts.sort_by_key(|(_, amounts)| leads_to_curve(amounts));

    // At each team size, the next band starts where the previous band ends.
    let mut levels: Vec<f64> = stack.sizes.iter().map(|size| size.law).collect();
    let mut spare_colours = SPARE_COLOURS.into_iter();
    for (cause, amounts) in parts {
        if !amounts.iter().any(|part| part.abs() > NEGLIGIBLE_PART) {
            continue;
        }
        let edges = take_band(stack, &mut levels, &amounts);
        // A band that is too thin to label is not drawn, but it still moves the levels.
        if !is_visible(&amounts, law) {
            continue;
        }

        let part_of_largest = amounts[amounts.len() - 1];
        let label = causes::label(cause);
        let colour = fixed_colour(cause).or_else(|| spare_colours.next()).unwrap_or(GREY);
        if leads_to_curve(&amounts) {
            panel.bands.push(FigureBand { label, colour, edges });
        } else if !cause.is_other() || part_of_largest.abs() >= MIN_VISIBLE_SHARE * law {
            // The unexplained rest, `other`, gets a line only if it is visible at the largest size.
            let points = edges.iter().map(|&(agents, _, end)| (agents, end)).collect();
            panel.lines.push(dashed_line(label, points).coloured(colour));
        }
    }
}

/// Lowers the level of each team size by its amount. Returns the edges of the band between the old and the new levels,
/// as (agents, old level, new level).
fn take_band(stack: &SpeedupStack, levels: &mut [f64], amounts: &[f64]) -> Vec<(f64, f64, f64)> {
    let mut edges = Vec::new();
    for ((size, level), part) in stack.sizes.iter().zip(levels).zip(amounts) {
        edges.push((f64::from(size.agents), *level, *level - part));
        *level -= part;
    }
    edges
}

fn fixed_colour(cause: &Cause) -> Option<usize> {
    CAUSE_COLOURS.iter().find(|(key, _)| *key == cause.kind.key).map(|(_, colour)| *colour)
}

/// Returns the team sizes, from `smallest` to `largest`, at which a fitted line is evaluated. The steps are finer for
/// small teams, where the curve bends.
fn fit_positions(smallest: u32, largest: u32) -> impl Iterator<Item = f64> {
    let from = f64::from(smallest);
    let to = f64::from(largest);
    (0..=FIT_STEPS).map(move |step| {
        let share = f64::from(step * step) / f64::from(FIT_STEPS * FIT_STEPS);
        from + share * (to - from)
    })
}

/// Draws the compared curves, and Gunther's law as fitted to the curve that falls most. Returns `None` unless a finding
/// reports that fall.
fn gunther_panel(summary: &SweepSummary, law: &LawCurves, findings: &[Finding]) -> Option<FigurePanel> {
    let (falling_curve, peak_agents) = law.falling.as_ref()?;
    let is_reported = findings.iter().any(|finding| {
        matches!(finding.claim, Claim::Slower { .. }) && finding.rows[0] == falling_curve.largest().point
    });
    if !is_reported {
        return None;
    }

    let fit = summary.verdicts.of_row(falling_curve.largest().point)?.fit;
    let fit = fit.filter(|fit| fit.peak.is_some() && !falling_curve.is_scaled);
    let title = if fit.is_some() { "Gunther: more agents can be slower" } else { "More agents can be slower" };
    let subtitle = fit.map_or(String::new(), |fit| {
        let error = at_most(fit.error.abs());
        format!("Dashed: the fitted law, within {error} (σ {}, κ {})", parameter(fit.sigma), parameter(fit.kappa))
    });

    let mut panel = empty_panel(summary, falling_curve, title, subtitle);
    for (curve, colour) in coloured(summary, &law.compared) {
        // The other curves already have a panel.
        if curve_panels::has_panel_of_all_curves(summary) && !Arc::ptr_eq(curve, falling_curve) {
            continue;
        }
        let mut line = simulated_line(curve, label(summary, law, curve), colour);
        if Arc::ptr_eq(curve, falling_curve) {
            if let Some(fit) = fit {
                // Leads do no tasks, so the fitted law starts at the first size that has a worker.
                let smallest = curve.teams[0].agents.max(fit.law.smallest_team());
                let positions = fit_positions(smallest, curve.largest().agents);
                let points = positions.filter_map(|agents| Some((agents, fit.law.speedup(agents)?))).collect();
                panel.lines.push(dashed_line(String::new(), points));
            }

            if let Some(peak) = curve.teams.iter().position(|team| team.agents == *peak_agents) {
                line.marks[peak].ring(format!("peak at {peak_agents}"));
            }
        }
        panel.lines.push(line);
    }
    Some(panel)
}

/// Draws the quality by team size; `None` if all teams have about the same quality.
fn quality_panel(summary: &SweepSummary, law: &LawCurves) -> Option<FigurePanel> {
    let curves = &law.compared[..law.compared.len().min(CURVE_COLOURS.len())];
    let qualities = curves.iter().flat_map(|curve| &curve.teams).filter_map(|team| team.quality);
    let quality_range = qualities.clone().reduce(f64::max)? - qualities.reduce(f64::min)?;
    if quality_range <= QUALITY_TOLERANCE {
        return None;
    }

    let subtitle = "Only teams of the best quality are advised".to_owned();
    let mut panel = empty_panel(summary, &law.typical, "Quality: how much is right", subtitle);
    panel.y = ChartAxis::new("share of right results", number::percent);
    for (curve, colour) in coloured(summary, curves) {
        let position = |team: &ShownTeam| Some((f64::from(team.agents), team.quality?));
        panel.lines.push(line_with_advice(curve, label(summary, law, curve), position).coloured(colour));
    }
    Some(panel)
}

/// Builds a line through the `position` of each team of a curve, with a ring around the advised team.
fn line_with_advice(
    curve: &ShownCurve,
    label: String,
    position: impl Fn(&ShownTeam) -> Option<(f64, f64)>,
) -> FigureLine {
    let mut marks = Vec::new();
    for team in &curve.teams {
        let Some(mut mark) = position(team).map(ChartMark::at) else { continue };
        if team.is_advised {
            mark.ring(format!("use {}", team.agents));
        }
        marks.push(mark);
    }
    FigureLine { label, marks, ..FigureLine::default() }
}

/// Draws speedup against cost. Returns `None` if no cost is known, or if all teams cost the same and the other panels
/// already show the curves.
fn cost_panel(summary: &SweepSummary, law: &LawCurves, curves: &[Arc<ShownCurve>]) -> Option<FigurePanel> {
    let work = summary.parts.first()?;
    let costs = curves.iter().flat_map(|curve| &curve.teams).filter_map(|team| team.cost);
    let is_flat = costs.clone().reduce(f64::max)? <= SAME_COST_FACTOR * costs.reduce(f64::min)?;
    // The panels of the first law show the typical curve and one curve for each other parallel fraction.
    let is_every_curve_shown =
        law.compared.len() <= law.other_fractions.len() + 1 || curve_panels::has_panel_of_all_curves(summary);
    if is_flat && is_every_curve_shown {
        return None;
    }

    let subtitle = if is_flat { "All of these teams cost about the same" } else { "Each dot is a team size" };
    let mut panel = empty_panel(summary, &law.typical, "Cost: which team to use", subtitle.to_owned());
    if !is_flat {
        panel.x =
            ChartAxis::new(if work.best.has_prices { "cost per run" } else { "tokens per run" }, cost_format(work));
    }

    // If the costs are equal, the horizontal axis shows the team size instead.
    let position = |team: &ShownTeam| {
        let x = if is_flat { f64::from(team.agents) } else { team.cost? };
        Some((x, team.speedup.estimate))
    };
    for (curve, colour) in coloured(summary, curves) {
        panel.lines.push(line_with_advice(curve, label(summary, law, curve), position).coloured(colour));
    }
    Some(panel)
}
