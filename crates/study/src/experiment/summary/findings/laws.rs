//! The findings that restate the verdicts: a law holds, is beaten, or is a ceiling that a team stays below.
//!
//! A curve's law is Amdahl's for fixed work, and Gustafson's for work that grows with the team. The main curve is the
//! curve that the report's chart shows as typical. This file also reports a decline: a curve on which more agents are
//! slower.

use crate::experiment::causes::{Cause, StackSize};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::findings::claim::{Ceiling, Claim, Finding, Gap, SerialLaw};
use crate::experiment::summary::findings::comparison::Points;
use crate::experiment::summary::law_test::LawOutcome;
use crate::experiment::summary::verdict::{BoundKind, FEW_CURVES, FEWEST_SIZES, JudgedTeam, LawVerdict};
use crate::scaling::{Proportion, Ranged, bounds};

/// A law with three parameters fits four speedups too easily, so a finding on Gunther's law needs this many.
const FEWEST_GUNTHER_SIZES: usize = 5;

/// Returns the findings on the curves of fixed work, and then on those of scaled work.
pub(super) fn verdicts(points: &Points<'_>) -> Vec<Finding> {
    points.summary.parts.iter().flat_map(|part| verdicts_on(points, part.is_scaled)).collect()
}

fn verdicts_on(points: &Points<'_>, is_scaled: bool) -> Vec<Finding> {
    let summary = points.summary;
    let law = if is_scaled { SerialLaw::Gustafson } else { SerialLaw::Amdahl };
    let of_work = summary.verdicts.curves.iter().filter(|curve| curve.is_scaled == is_scaled);
    let mut curves: Vec<&LawVerdict> = of_work.filter(|curve| curve.points.len() >= FEWEST_SIZES).collect();
    let mut findings = Vec::from_iter(curves.iter().find_map(|curve| missing_baseline(points, &curve.points, law)));

    let curve_count = curves.len();
    curves.retain(|curve| curve.has_known_noise && curve.serial.is_some());
    // `false` sorts first.
    curves.sort_by_key(|curve| !is_main_curve(summary, curve));
    if let Some(finding) = law_holds(points, &curves, law, curves.len() == curve_count) {
        findings.push(finding);
        // The curves that this finding covers need no ceiling.
        curves.retain(|curve| !holds(curve));
    }

    let beaten = law_beaten(summary, &curves, law);
    let is_few = summary.verdicts.are_few();
    for curve in curves.iter().filter(|curve| is_few || has_panel(summary, curve)) {
        findings.extend(ceiling(curve, law, beaten.is_some()));
    }
    findings.extend(beaten);
    findings
}

fn holds(curve: &LawVerdict) -> bool {
    curve.serial.is_some_and(|test| test.outcome == LawOutcome::Holds) && curve.teams.len() >= FEWEST_SIZES
}

fn is_main_curve(summary: &SweepSummary, curve: &LawVerdict) -> bool {
    summary.highlights.laws.iter().any(|law| curve.points.contains(&law.typical.largest().point))
}

/// Returns true for the main curve, and for the curves that stand for other serial shares.
fn has_panel(summary: &SweepSummary, curve: &LawVerdict) -> bool {
    let mut others = summary.highlights.laws.iter().flat_map(|law| &law.other_fractions);
    is_main_curve(summary, curve) || others.any(|other| curve.points.contains(&other.largest().point))
}

/// Reports that one agent finishes too rarely, if larger teams of the curve do finish.
fn missing_baseline(points: &Points<'_>, curve: &[usize], law: SerialLaw) -> Option<Finding> {
    let store = points.store;
    let smallest = &store.points[curve[0]];
    // If no team of the curve finishes, the baseline is not the problem.
    let largest_finishing_row = curve.iter().copied().rfind(|&point| points.finishes(point))?;
    let largest_finishing = &store.points[largest_finishing_row];

    let (row, finished) = if smallest.agents == 1 && !points.finishes(curve[0]) {
        (curve[0], Proportion::new(smallest.completed.into(), smallest.runs.into()))
    } else if largest_finishing.speedup.is_none() && largest_finishing.predicted.is_some() {
        // The single agent has no row in the sweep. But this team finishes and still has no speedup, which shows that
        // the single agent never finished.
        (largest_finishing_row, Proportion::new(0, largest_finishing.runs.into()))
    } else {
        return None;
    };
    let figure = Ranged { estimate: finished.estimate(), low: finished.low, high: finished.high };
    Some(Finding { claim: Claim::NoBaseline { law }, rows: vec![row], figure })
}

/// Returns one finding for all curves on which the law holds. Returns `None` if there is no such curve, or if the
/// curves are many and no common settings single out those that hold.
fn law_holds(points: &Points<'_>, curves: &[&LawVerdict], law: SerialLaw, are_all_judged: bool) -> Option<Finding> {
    let (holding, others): (Vec<&LawVerdict>, Vec<&LawVerdict>) =
        curves.iter().copied().partition(|curve| holds(curve));
    let rows: Vec<usize> = holding.iter().filter_map(|curve| Some(curve.largest()?.point)).collect();

    // Find the settings that these curves share. They describe the curves exactly if no other curve has them too.
    let common_settings = common_settings(points, &rows)?;
    let is_shared_by_others = others.iter().any(|curve| {
        let settings = points.summary.curve_settings(curve.last_point());
        common_settings.iter().all(|setting| settings.contains(setting))
    });
    // An empty list of settings stands for all curves, which would wrongly include those that were not judged.
    let includes_unjudged = common_settings.is_empty() && !are_all_judged;
    let settings_identify_curves = !is_shared_by_others && !includes_unjudged;
    if !settings_identify_curves && curves.len() > FEW_CURVES {
        return None;
    }

    let error = holding.iter().filter_map(|curve| curve.serial_error()).max_by(|a, b| a.high().total_cmp(&b.high()))?;

    let claim = Claim::LawHolds { law, settings: settings_identify_curves.then_some(common_settings) };
    Some(Finding { claim, rows, figure: error.into() })
}

/// Returns the settings that the curves of all these rows share, or `None` if there are no rows.
fn common_settings(points: &Points<'_>, rows: &[usize]) -> Option<Vec<String>> {
    let (&first, others) = rows.split_first()?;
    let mut common = points.summary.curve_settings(first);
    for &row in others {
        let settings = points.summary.curve_settings(row);
        common.retain(|setting| settings.contains(setting));
    }
    Some(common)
}

/// Reports the team that beats the law by most.
fn law_beaten(summary: &SweepSummary, curves: &[&LawVerdict], law: SerialLaw) -> Option<Finding> {
    let above = curves.iter().filter_map(|curve| Some((*curve, curve.above_law?)));
    let share_of_law = |team: &JudgedTeam| team.law.map_or(0.0, |law| team.speedup.low() / law);
    let (curve, team) = above.max_by(|(_, a), (_, b)| share_of_law(a).total_cmp(&share_of_law(b)))?;

    let claim = Claim::LawBeaten { law, predicted: team.law?, reason: summary.reason_above_law(curve) };
    Some(Finding { claim, rows: vec![team.point], figure: team.speedup.into() })
}

/// Reports the bounds on the largest team of a curve, unless that team beats the law. `is_beaten` says that some team
/// of the sweep does.
fn ceiling(curve: &LawVerdict, law: SerialLaw, is_beaten: bool) -> Option<Finding> {
    let team = curve.largest()?;
    let predicted = team.law?;
    if curve.above_law.is_some() && team.speedup.low() > predicted {
        return None;
    }

    let tighter = curve.ceiling_below_law();
    let (critical_path, resource) = match tighter.map(|bound| (&bound.kind, bound.speedup)) {
        Some((BoundKind::CriticalPath, speedup)) => (Some(speedup), None),
        Some((BoundKind::Capacity(cause), speedup)) => (None, Some((cause.clone(), speedup))),
        _ => (None, None),
    };
    let ceiling = Ceiling {
        law,
        predicted,
        is_cap: bounds::is_within(team.speedup.estimate, predicted) && !is_beaten && !curve.has_tasks_beside_serial,
        critical_path,
        resource,
        cause: curve.loss().cloned(),
        without_cause: curve.speedup_without_loss(),
    };
    Some(Finding { claim: Claim::Ceiling(ceiling), rows: vec![team.point], figure: team.speedup.into() })
}

impl SweepSummary {
    /// Returns the cause that lifts a curve above its law, if that is known.
    pub fn reason_above_law(&self, curve: &LawVerdict) -> Option<Cause> {
        let team = curve.above_law?;
        if curve.has_tasks_beside_serial {
            return Some(Cause::beside_serial());
        }
        let (cause, _) = self.highlights.stack_at(team.point).and_then(StackSize::main_gain)?;
        Some(cause.clone())
    }
}

/// Returns the finding that more agents are slower. It prefers the curve in the report's chart to the steepest curve.
/// Adds a finding on Gunther's law if that law describes the curve.
pub(super) fn decline(points: &Points<'_>) -> Vec<Finding> {
    let summary = points.summary;
    let charted = summary.highlights.laws.first().and_then(|law| law.falling.as_ref());
    let is_charted = |last: usize| charted.is_some_and(|(curve, _)| curve.largest().point == last);
    let mut declines: Vec<_> = summary.declines.steepest.iter().collect();
    // `false` sorts first, so the charted curve moves to the front.
    declines.sort_by_key(|decline| !is_charted(decline.last_point));

    for decline in declines {
        let last = decline.last_point;
        let peak = decline.peak_point;
        let Some(extra_time) = points.time_gap(last, peak) else { continue };
        if !points.finishes(last) || !points.finishes(peak) || Gap::of(extra_time) != Gap::Higher {
            continue;
        }

        let is_scaled = points.store.points[last].is_scaled;
        let claim = Claim::Slower { is_scaled, causes: summary.declines.causes_at(last).cloned() };
        let mut findings = vec![Finding { claim, rows: vec![last, peak], figure: extra_time.into() }];
        findings.extend(summary.verdicts.of_row(last).and_then(gunther_finding));
        return findings;
    }
    Vec::new()
}

/// Returns the finding that Gunther's law describes a curve, with the range of sizes at which the fit peaks.
fn gunther_finding(curve: &LawVerdict) -> Option<Finding> {
    let fit = curve.fit.filter(|_| curve.teams.len() >= FEWEST_GUNTHER_SIZES)?;
    let peak = fit.peak?;
    Some(Finding {
        claim: Claim::Gunther { sigma: fit.law.sigma, kappa: fit.law.kappa, error: fit.error.abs() },
        rows: curve.teams.iter().map(|team| team.point).collect(),
        figure: Ranged { estimate: fit.peak_agents()?.into(), low: peak.low.floor(), high: peak.high.ceil() },
    })
}
