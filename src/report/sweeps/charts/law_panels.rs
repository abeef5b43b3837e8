//! The panels that show one curve beside a law: the typical curve with its bands, and a falling one with Gunther's fit.

use crate::experiment::summary::findings::{Claim, of_sweep};
use crate::experiment::summary::shown_curve::ShownCurve;
use crate::problem::plural;
use crate::report::render::chart::caption::{Caption, CaptionPriority};
use crate::report::render::chart::panel_chart::{ChartBand, ChartLine, ChartPanel, Stroke};
use crate::report::render::number;
use crate::report::sweeps::charts::bands::bands;
use crate::report::sweeps::charts::curves::{DrawnCurves, finding_words, row_of};
use crate::report::wording::findings::laws::{GUNTHER, bounding_law, coherency, drawn_fit, parameter};
use crate::report::wording::{causes, conditions, ranking};

/// Builds the panel of the typical curve: its bounds, its speedups, and a band for each cause of the gap between them.
pub(super) fn typical_curve(work: &DrawnCurves<'_>) -> ChartPanel {
    let curve = &work.law.typical;
    let mut panel = work.empty_panel(match (curve.is_scaled, work.summary.is_workflow) {
        (true, _) => "Gustafson: the job grows with the team",
        (false, true) => "Amdahl: the same request, more steps at once",
        (false, false) => "Amdahl: the same job, more agents",
    });
    panel.bands = typical_bands(work);

    let name = conditions::chart_label(&work.settings(curve));
    let is_beside_its_rivals = !work.all.is_empty() && work.summary.parts.len() == 1;
    if !is_beside_its_rivals {
        panel.subtitle = name;
    } else if panel.bands.is_empty() {
        panel.title = format!("{} with {name}", bounding_law(curve.is_scaled));
    } else {
        panel.title = format!("What is lost with {name}");
    }

    // The curve has the same ring as in the panel that compares it with the others.
    let compared = work.all.iter().find(|other| row_of(other) == row_of(curve));
    let mut line = simulated(work, compared.unwrap_or(curve));
    for mark in line.marks.iter_mut().filter(|mark| mark.is_ringed) {
        let mut tried = work.verdict(curve).into_iter().flat_map(|verdict| &verdict.points);
        let has_larger_team = tried.any(|&row| f64::from(work.summary.agents(row)) > mark.x);
        let caveat = if has_larger_team { "" } else { " (largest\u{a0}tried)" };
        mark.label = format!("use {}{caveat}", number::count(mark.x as u64));
    }
    panel.lines = work.guides(curve);
    panel.lines.retain(|line| line.stroke.is_bound());
    panel.lines.extend(deadline(work, &line));
    panel.lines.push(line);
    panel.lines.extend(work.measurements(curve));
    panel
}

/// Draws the speedup at which the mean time of a `simulated` curve equals the deadline, if that fits beside the curve.
fn deadline(work: &DrawnCurves<'_>, simulated: &ChartLine) -> Option<ChartLine> {
    /// A line that is this many times as high as the curve would flatten it.
    const MOST_HEIGHT: f64 = 3.0;

    let seconds = work.summary.limits.deadline?;
    let needed = work.summary.baseline_seconds(row_of(&work.law.typical)) / seconds;
    let highest = simulated.marks.iter().map(|mark| mark.y).fold(0.0, f64::max);
    if !(1.0..=MOST_HEIGHT * highest).contains(&needed) {
        return None;
    }

    let label = format!("deadline {}", number::seconds(seconds));
    Some(ChartLine::new(label, Stroke::Limit, simulated.marks.iter().map(|mark| (mark.x, needed)).collect()))
}

/// There are no bands for a gap that the measurements do not have, or that would squeeze the curve against the x axis.
fn typical_bands(work: &DrawnCurves<'_>) -> Vec<ChartBand> {
    let curve = &work.law.typical;
    if work.is_contradicted() || work.is_limited_far_below_law(curve) { Vec::new() } else { bands(curve) }
}

/// Returns true if a panel draws Gunther's fit or prediction.
pub(super) fn shows_gunther(panel: &ChartPanel) -> bool {
    panel.lines.iter().any(|line| matches!(line.stroke, Stroke::Fitted | Stroke::Diamonds))
}

/// Builds a panel for Gunther's law, on the typical curve or else on the first one for which the screen quotes it.
pub(super) fn gunther_on_any_curve(work: &DrawnCurves<'_>) -> Option<ChartPanel> {
    let mut curves = [&*work.law.typical].into_iter().chain(&work.all);
    let (curve, gunther) = curves.find_map(|curve| Some((curve, work.quoted_gunther(curve)?)))?;

    let mut panel = work.empty_panel("Amdahl's and Gunther's laws");
    panel.subtitle = conditions::chart_label(&work.settings(curve));
    panel.lines = work.guides(curve);
    panel.lines.retain(|line| line.stroke.is_bound());
    panel.lines.extend([gunther, simulated(work, curve)]);
    Some(panel)
}

/// Repeats what the screen says about Gunther's law, for a chart that has no line for it.
pub(super) fn why_gunther_is_missing(work: &DrawnCurves<'_>) -> Option<String> {
    let verdict = work.verdict(&work.law.typical).filter(|verdict| verdict.is_telling())?;
    let claim = finding_words(work.summary).gunther_claim(verdict)?;
    Some(match verdict.binding_capacity() {
        Some(limit) if verdict.is_kept_flat() => {
            format!("The curve is flat because of {}, so {GUNTHER} is not drawn.", causes::name(limit))
        }
        _ => format!("{GUNTHER} is not drawn. {claim}."),
    })
}

/// Returns true if a panel has a limit, or bands that are wide enough to read. Otherwise it would only repeat one curve
/// of a comparison.
pub(super) fn explains_a_gap(panel: &ChartPanel) -> bool {
    /// All bands together must somewhere take this share of the panel's highest value.
    const MIN_GAP_SHARE: f64 = 0.05;

    let highest = panel.marks().map(|mark| mark.y).fold(0.0, f64::max);
    let has_wide_bands = panel.bands.first().zip(panel.bands.last()).is_some_and(|(top, bottom)| {
        let mut sections = top.edges.iter().zip(&bottom.edges);
        sections.any(|((_, upper, _), (.., lower))| upper - lower >= MIN_GAP_SHARE * highest)
    });
    has_wide_bands || panel.lines.iter().any(|line| line.stroke == Stroke::Limit)
}

/// Returns the sentences of the caption on the typical curve: how it was chosen, and what holds it back.
pub(super) fn notes_on_typical_curve(work: &DrawnCurves<'_>) -> Caption {
    let summary = work.summary;
    let curve = &work.law.typical;

    let has_bands = !typical_bands(work).is_empty();
    let mut notes = Caption::default();
    if work.all.is_empty() && work.law.curves > 1 {
        let curves = plural(number::count(summary.verdicts.curves.len() as u64), "curve");
        let note =
            format!("Of the {curves}, a typical one has the best kind of team and the median of each condition.");
        notes.add(CaptionPriority::Required, [note]);
    }
    if curve.stack().is_some_and(|stack| stack.sizes.len() < curve.teams.len()) && has_bands {
        notes.add(CaptionPriority::Required, ["Bands are interpolated at some sizes.".to_owned()]);
    }
    // Like the screen, the chart compares several curves at their largest teams.
    let is_only_curve = summary.verdicts.curves.len() == 1;
    if !work.is_contradicted()
        && let Some(verdict) = work.verdict(curve)
        && let Some(losses) = if is_only_curve { summary.main_losses(verdict) } else { summary.shown_losses(verdict) }
        && let Some(clause) = ranking::clause(&losses.ranking, finding_words(summary).terms)
    {
        let name = conditions::chart_label(&work.settings(curve));
        let scope = if name.is_empty() { name } else { format!("with {name}, ") };
        // The gain from removing a cause differs from its share of the gap, so it would seem to contradict the bands.
        let priority = if has_bands { CaptionPriority::DescriptionOnly } else { CaptionPriority::Detail };
        notes.add(priority, [conditions::capitalised(&format!("{scope}{clause}."))]);
    }
    if curve.has_lead {
        notes.add(CaptionPriority::Required, ["The laws do not count the lead.".to_owned()]);
    }
    notes
}

/// Returns the line of a curve's speedups, for a panel that has no other curve.
fn simulated(work: &DrawnCurves<'_>, curve: &ShownCurve) -> ChartLine {
    let speedup = finding_words(work.summary).speedup(curve.largest().speedup.estimate);
    work.speedups(curve, format!("simulated {speedup}"))
}

/// Returns the speedups of the fixed job as a grey line, for the panel of the growing job.
pub(super) fn fixed_job_for_comparison(fixed: &DrawnCurves<'_>) -> ChartLine {
    let curve = &fixed.law.typical;
    let speedup = finding_words(fixed.summary).speedup(curve.largest().speedup.estimate);
    let points = curve.teams.iter().map(|team| (f64::from(team.agents), team.speedup.estimate));
    ChartLine::new(format!("fixed job {speedup}"), Stroke::Thin, points.collect())
}

/// Returns the panel of a curve that falls, and the description's words on Gunther's law. A single curve that rises
/// gets only one sentence, and only if the law was tested on it.
pub(super) fn gunther(work: &DrawnCurves<'_>) -> (Option<ChartPanel>, Option<String>) {
    let words = finding_words(work.summary);
    let Some((curve, peak)) = falling_curve(work) else {
        let verdict = work
            .verdict(&work.law.typical)
            .filter(|verdict| work.law.curves == 1 && verdict.is_telling() && verdict.quoted_prediction().is_some());
        let claim = verdict.and_then(|verdict| words.gunther_claim(verdict));
        return (None, claim.map(|claim| format!("{GUNTHER}: {claim}.")));
    };

    let mut guides = work.guides(curve);
    guides.retain(|line| !line.stroke.is_bound());
    let sentence =
        if guides.is_empty() { None } else { work.verdict(curve).and_then(|verdict| words.gunther(verdict)) };

    let mut line = simulated(work, curve);
    if guides.iter().any(|guide| guide.stroke == Stroke::Fitted) {
        // A line through the symbols would hide the fit.
        line.stroke = Stroke::Dots;
    }
    for (mark, team) in line.marks.iter_mut().zip(&curve.teams) {
        mark.is_ringed = false;
        mark.is_peak = team.agents == peak;
        if mark.is_peak {
            mark.label = format!("peak at {peak}");
        }
    }

    let title = if guides.is_empty() { "More agents can be slower" } else { "Gunther: more agents can be slower" };
    let mut panel = work.empty_panel(title);
    let mut subtitle = vec![conditions::chart_label(&work.settings(curve))];
    if line.stroke == Stroke::Dots
        && let Some(fit) = work.verdict(curve).and_then(drawn_fit)
    {
        subtitle.push(format!("contention σ {}", parameter(fit.sigma)));
        subtitle.extend(coherency(fit).map(|kappa| format!("coherency κ {kappa}")));
    }
    subtitle.retain(|part| !part.is_empty());
    panel.subtitle = subtitle.join(", ");
    panel.lines = guides;
    panel.lines.push(line);
    let scope = if work.law.curves > 1 { " on the falling curve" } else { "" };
    (Some(panel), sentence.map(|sentence| format!("{GUNTHER}{scope}: {sentence}")))
}

/// Returns the curve that falls most with the size of its fastest team, if a finding reports that fall.
fn falling_curve<'a>(work: &DrawnCurves<'a>) -> Option<(&'a ShownCurve, u32)> {
    let (curve, peak) = work.law.falling.as_ref()?;
    // A lead can make every team slower than one agent. That step is no decline with size, and the fit leaves it out.
    let mut led_teams = curve.teams.iter().filter(|team| team.agents > 1);
    if curve.has_lead && *peak == 1 && led_teams.all(|team| team.speedup.estimate <= curve.largest().speedup.high()) {
        return None;
    }

    // A curve that falls from the start has no peak to show, and the comparison already draws it.
    if *peak == 1 && !work.all.is_empty() {
        return None;
    }

    let is_reported = of_sweep(work.summary, None)
        .iter()
        .any(|finding| matches!(finding.claim, Claim::Slower { .. }) && finding.rows[0] == row_of(curve));
    is_reported.then_some((&**curve, *peak))
}
