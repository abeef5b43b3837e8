//! The figure of a sweep: a panel for each law and one for cost, with the speedup stack between law and curve.

use std::sync::Arc;

use crate::experiment::causes::{Cause, SpeedupStack, StackSize};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::highlights::LawCurves;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::problem::plural;
use crate::report::listed;
use crate::report::render::chart::axis::{AxisUnit, ChartAxis};
use crate::report::render::chart::figure::{Figure, FigureBand, FigureLine, FigurePanel, GREY, Stroke};
use crate::report::render::number;
use crate::report::sweeps::sweep_summary::law_story::{curve_name, ending, job_line, noise_note, told};
use crate::report::sweeps::sweep_summary::sentences::{cost_format, serial_law};
use crate::report::sweeps::sweep_summary::stacks::{amount, causes_of, gain_reason, part_of, times};
use crate::report::wording::{causes, conditions};

/// The colours of the curves of a panel: the typical one, the best, and others.
const CURVE_COLOURS: [usize; 6] = [0, 2, 7, 15, 9, 8];
/// Common causes keep their colour in every figure. The others take the spare ones in turn.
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
/// A cause gets a band if it takes this share of the law of the largest team at some size.
const VISIBLE: f64 = 0.02;
/// The points of a fitted line.
const FIT_STEPS: u32 = 48;

/// Gives the measured speedup of a row, if there is one.
pub(crate) type MeasuredSpeedups<'a> = &'a dyn Fn(usize) -> Option<f64>;

/// Builds the figure with the panels for which the sweep has data; none without a curve to hold against a law.
pub(crate) fn law_figure(summary: &SweepSummary, measured: MeasuredSpeedups<'_>) -> Option<Figure> {
    let first = told(summary).next()?;
    let mut curves: Vec<&Arc<ShownCurve>> = first.other_fractions.iter().chain([&first.typical]).collect();
    curves.sort_by(|a, b| a.parallel_fraction.total_cmp(&b.parallel_fraction));
    let mut panels: Vec<FigurePanel> = curves.iter().map(|curve| stack_panel(summary, curve, measured)).collect();
    panels.extend(told(summary).skip(1).map(|law| stack_panel(summary, &law.typical, measured)));
    panels.extend(gunther_panel(summary, first));
    panels.extend(first.compared.chunks(CURVE_COLOURS.len()).filter_map(|curves| cost_panel(summary, first, curves)));
    let caption = caption(summary, first, &panels);
    Some(Figure { title: finding(first), panels, caption })
}

/// Builds a figure of the first stack alone.
pub(in crate::report) fn stack_figure(summary: &SweepSummary) -> Option<Figure> {
    let first = told(summary).next()?;
    let panels = vec![stack_panel(summary, &first.typical, &|_| None)];
    Some(Figure { title: finding(first), panels, caption: String::new() })
}

fn finding(law: &LawCurves) -> String {
    let (curve, last) = (&law.typical, law.typical.largest());
    let (reached, limit) = (times(last.speedup.estimate, last.law), times(last.law, last.law));
    let (team, name) = (plural(last.agents, "agent"), serial_law(curve.is_scaled));
    let claim = if curve.is_scaled {
        format!("{team} do {reached} the work of one")
    } else {
        format!("{team} are {reached} as fast as one")
    };
    if reached == limit {
        return format!("{claim}, as {name}'s law predicts");
    }
    let stack = curve.stack_at(last.point);
    if last.is_clearly_above() {
        let reason = stack.and_then(gain_reason).map_or(String::new(), |reason| format!(": {reason}"));
        return format!("{claim}, above {name}'s {limit}{reason}");
    }
    let (mut names, mut named) = (Vec::new(), 0.0);
    let all = stack.map_or(0.0, StackSize::all_losses);
    for (cause, part) in stack.iter().flat_map(|size| size.main_losses()).filter(|(cause, _)| !cause.is_other()).take(2)
    {
        if named < 0.75 * all {
            names.push(causes::name(cause));
            named += part;
        }
    }
    if names.is_empty() || last.speedup.high() >= last.law {
        return format!("{claim}; {name}'s law gives {limit}");
    }
    let how = if 2.0 * named >= all { "mainly" } else { "partly" };
    format!("{claim}, not {name}'s {limit}, {how} because of {}", listed(&names))
}

fn caption(summary: &SweepSummary, law: &LawCurves, panels: &[FigurePanel]) -> String {
    let mut sentences = Vec::from_iter(job_line(summary));
    let mut shared = shared_settings(&law.compared);
    // The labels of an overview leave out the architectures that are about equally fast.
    let architecture = format!("architecture {}", law.typical.architecture);
    if summary.needs_overview && !shared.contains(&architecture) {
        shared.insert(0, architecture + " in the first panel");
    }
    let with = if shared.is_empty() { String::new() } else { format!(" ({})", conditions::phrase(&shared)) };
    sentences.push(format!("Means of simulated runs{with}."));
    for curve in told(summary).map(|other| &other.typical) {
        if curve.architecture != law.typical.architecture {
            sentences.push(format!("The {} panel shows {}.", serial_law(curve.is_scaled), curve.architecture));
        }
    }
    if panels.iter().any(|panel| !panel.bands.is_empty()) {
        sentences.push("A band is the speedup that one cause takes from the team.".to_owned());
    }
    if law.typical.stack().is_some_and(|stack| stack.sizes.len() < law.typical.teams.len()) {
        sentences.push("The bands of some smaller teams are interpolated.".to_owned());
    }
    let (best, typical) = (law.best.largest(), law.typical.largest());
    if best.speedup.estimate > 1.05 * typical.speedup.estimate {
        let reached = times(best.speedup.estimate, best.law);
        sentences.push(format!("At best, {} agents reach {reached}{}.", best.agents, noise_note(law)));
    }
    if law.typical.has_lead {
        sentences.push("The laws do not count the lead.".to_owned());
    }
    sentences.join(" ")
}

fn all_settings(curve: &ShownCurve) -> Vec<String> {
    [format!("architecture {}", curve.architecture)].into_iter().chain(curve.settings.iter().cloned()).collect()
}

fn shared_settings(curves: &[Arc<ShownCurve>]) -> Vec<String> {
    let mut shared = all_settings(&curves[0]);
    shared.retain(|setting| curves.iter().all(|curve| all_settings(curve).contains(setting)));
    shared
}

/// Names a curve by what sets it apart from the compared ones.
fn label(summary: &SweepSummary, law: &LawCurves, curve: &ShownCurve) -> String {
    match curve_name(summary, curve, &shared_settings(&law.compared)) {
        name if name.is_empty() => curve.architecture.clone(),
        // A line may break between two settings, but not within a short one.
        name => name.replace(" and ", ", ").replace(" % ", "\u{a0}%\u{a0}").replace(", no ", ", no\u{a0}"),
    }
}

fn by_size(curve: &ShownCurve, value: impl Fn(&ShownTeam) -> Option<f64>) -> Vec<(f64, f64)> {
    curve.teams.iter().filter_map(|team| Some((f64::from(team.agents), value(team)?))).collect()
}

fn simulated(curve: &ShownCurve, label: String, colour: usize) -> FigureLine {
    let points = by_size(curve, |team| Some(team.speedup.estimate));
    FigureLine { label, colour: Some(colour), points, ..FigureLine::default() }
}

fn empty_panel(curve: &ShownCurve, title: &str, subtitle: String) -> FigurePanel {
    let y = if curve.is_scaled { "work per hour (one agent = 1)" } else { "speedup over one agent" };
    let (x, y) = (ChartAxis::chosen("agents", AxisUnit::Whole), ChartAxis::new(y, number::plain));
    FigurePanel { title: title.to_owned(), subtitle, x, y, ..FigurePanel::default() }
}

fn stack_panel(summary: &SweepSummary, curve: &ShownCurve, measured: MeasuredSpeedups<'_>) -> FigurePanel {
    let title =
        if curve.is_scaled { "Gustafson: the job grows with the team" } else { "Amdahl: the same job, more agents" };
    let subtitle = match curve_name(summary, curve, &[]).as_str() {
        "" => "What the law allows, and what the team reaches".to_owned(),
        name => format!("With {name}"),
    };
    let (mut panel, last) = (empty_panel(curve, title, subtitle), curve.largest());
    let dashed = |label, points| FigureLine { label, stroke: Stroke::Dashed, points, ..FigureLine::default() };
    // The limit for any number of agents is drawn only where it leaves room for the rest.
    let ceiling = (1.0 - curve.parallel_fraction).recip();
    if !curve.is_scaled && (1.02 * last.law..1.2 * last.law).contains(&ceiling) {
        panel.lines.push(dashed(format!("ceiling {}", times(ceiling, last.law)), by_size(curve, |_| Some(ceiling))));
    }
    let name = format!("{}'s law {}", serial_law(curve.is_scaled), times(last.law, last.law));
    panel.lines.push(dashed(name, by_size(curve, |team| Some(team.law))));
    panel.lines.push(simulated(
        curve,
        format!("simulated {}", times(last.speedup.estimate, last.law)),
        CURVE_COLOURS[0],
    ));
    let points = by_size(curve, |team| measured(team.point));
    panel.lines.push(FigureLine {
        label: "measured".to_owned(),
        stroke: Stroke::Dots,
        points,
        ..FigureLine::default()
    });
    if let Some(stack) = curve.stack() {
        add_stack(&mut panel, &with_all_sizes(curve, stack), last.law);
    }
    panel
}

/// Fills in the sizes that the stack of a large job leaves out, with the shares of the next larger team.
fn with_all_sizes(curve: &ShownCurve, stack: &SpeedupStack) -> SpeedupStack {
    let size = |team: &ShownTeam| {
        let next = stack.sizes.iter().find(|size| size.agents >= team.agents)?;
        let (law, speedup) = (team.law, team.speedup.estimate);
        let share = Some((law - speedup) / (next.law - next.speedup)).filter(|share| (0.0..=1.0).contains(share));
        let scale = if next.agents == team.agents { 1.0 } else { share.unwrap_or(0.0) };
        let lost = next.lost.iter().map(|(cause, part)| (cause.clone(), scale * part)).collect();
        Some(StackSize { agents: team.agents, law, speedup, lost })
    };
    SpeedupStack {
        sizes: curve.teams.iter().filter_map(size).collect(),
        runs: stack.runs,
        is_reduced: stack.is_reduced,
    }
}

/// Stacks the parts from the law to the curve, the largest last. A part that leads away from the curve, such as a gain of
/// a team below the law, comes first and is only a line, since the bands would cover it.
fn add_stack(panel: &mut FigurePanel, stack: &SpeedupStack, law: f64) {
    let other = Cause::other();
    let mut parts: Vec<(&Cause, Vec<f64>)> = Vec::new();
    let mut rest: Vec<f64> = stack.sizes.iter().map(|size| size.law - size.speedup).collect();
    let is_visible = |own: &[f64]| own.iter().any(|part| part.abs() >= VISIBLE * law);
    for cause in causes_of(stack).into_iter().rev().filter(|cause| !cause.is_other()) {
        let own: Vec<f64> = stack.sizes.iter().map(|size| part_of(size, cause)).collect();
        if is_visible(&own) {
            for (rest, part) in rest.iter_mut().zip(&own) {
                *rest -= part;
            }
            parts.push((cause, own));
        }
    }
    parts.insert(0, (&other, rest));
    let is_below = stack.sizes.iter().map(|size| size.law - size.speedup).sum::<f64>() >= 0.0;
    let leads_to_curve = |own: &[f64]| (own.iter().sum::<f64>() >= 0.0) == is_below;
    parts.sort_by_key(|(_, own)| leads_to_curve(own));

    let mut level: Vec<f64> = stack.sizes.iter().map(|size| size.law).collect();
    let mut spare = SPARE_COLOURS.into_iter();
    for (cause, own) in parts.into_iter().filter(|(_, own)| own.iter().any(|part| part.abs() > 1e-3)) {
        let mut edges = Vec::new();
        for ((size, level), part) in stack.sizes.iter().zip(&mut level).zip(&own) {
            edges.push((f64::from(size.agents), *level, *level - part));
            *level -= part;
        }
        let name = causes::name(cause);
        let name = name.trim_start_matches("the ");
        let label = match own[own.len() - 1] {
            part if part >= VISIBLE * law / 2.0 => format!("−{} {name}", amount(part, law)),
            part if -part >= VISIBLE * law / 2.0 => format!("+{} {name}", amount(-part, law)),
            _ if is_visible(&own) && !cause.is_other() => name.to_owned(),
            _ => String::new(),
        };
        let known = CAUSE_COLOURS.iter().find(|(key, _)| *key == cause.kind.key).map(|(_, colour)| *colour);
        let colour = known.or_else(|| spare.next()).unwrap_or(GREY);
        if leads_to_curve(&own) {
            panel.bands.push(FigureBand { label, colour, edges });
        } else if is_visible(&own) && !label.is_empty() {
            let points = edges.iter().map(|&(agents, _, level)| (agents, level)).collect();
            panel.lines.push(FigureLine { label, colour: Some(colour), stroke: Stroke::Dashed, points, ring: None });
        }
    }
}

/// Draws the typical curve and the one that falls most, each with Gunther's law as fitted to it.
fn gunther_panel(summary: &SweepSummary, law: &LawCurves) -> Option<FigurePanel> {
    let main = law.falling.as_ref().map_or(&law.typical, |(curve, _)| curve);
    let fit = main.gunther?;
    let title = match (&law.falling, ending(summary, main)) {
        (Some(_), _) => "Gunther: more agents can be slower",
        (None, Some(_)) => "Gunther: no clear decline at these sizes",
        (None, None) => return None,
    };
    let error = number::whole_percent(fit.error.max(0.01));
    let subtitle = format!("Dashed: the fitted law, within {error} (σ {:.2}, κ {:.4})", fit.sigma, fit.kappa);
    let mut panel = empty_panel(main, title, subtitle);
    for (curve, colour) in law.compared.iter().zip(CURVE_COLOURS) {
        let mut line = simulated(curve, label(summary, law, curve), colour);
        if Arc::ptr_eq(curve, main) {
            let (from, to) = (f64::from(curve.teams[0].agents.max(fit.leads + 1)), f64::from(curve.largest().agents));
            // The steps are finer for small teams, where the curve bends.
            let shares = (0..=FIT_STEPS).map(|step| f64::from(step * step) / f64::from(FIT_STEPS * FIT_STEPS));
            let points = shares.map(|share| from + share * (to - from)).map(|n| (n, fit.speedup(n))).collect();
            panel.lines.push(FigureLine { stroke: Stroke::Dashed, points, ..FigureLine::default() });
            let peak = curve.teams.iter().find(|team| law.falling.as_ref().is_some_and(|it| it.1 == team.agents));
            line.ring = peak.map(|it| ((f64::from(it.agents), it.speedup.estimate), format!("peak at {}", it.agents)));
        }
        panel.lines.push(line);
    }
    Some(panel)
}

/// Returns none if all teams cost the same and no other panel is needed to show the curves.
fn cost_panel(summary: &SweepSummary, law: &LawCurves, curves: &[Arc<ShownCurve>]) -> Option<FigurePanel> {
    let part = summary.parts.first()?;
    let costs = || curves.iter().flat_map(|curve| &curve.teams).filter_map(|team| team.cost);
    let is_flat = costs().reduce(f64::max)? <= 1.02 * costs().reduce(f64::min)?;
    if is_flat && law.compared.len() <= law.other_fractions.len() + 1 {
        return None;
    }
    let subtitle = if is_flat { "All of these teams cost about the same" } else { "Each dot is a team size" };
    let mut panel = empty_panel(&law.typical, "Cost: which team to use", subtitle.to_owned());
    if !is_flat {
        panel.x =
            ChartAxis::new(if part.best.has_prices { "cost per run" } else { "tokens per run" }, cost_format(part));
    }
    let place =
        |team: &ShownTeam| Some((if is_flat { f64::from(team.agents) } else { team.cost? }, team.speedup.estimate));
    for (curve, colour) in curves.iter().zip(CURVE_COLOURS) {
        let advised = curve.teams.iter().find(|team| team.is_advised);
        panel.lines.push(FigureLine {
            points: curve.teams.iter().filter_map(place).collect(),
            ring: advised.and_then(|team| Some((place(team)?, format!("use {}", team.agents)))),
            ..simulated(curve, label(summary, law, curve), colour)
        });
    }
    Some(panel)
}
