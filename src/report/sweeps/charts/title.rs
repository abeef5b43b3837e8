//! The title of a sweep's chart. It states what the labels of the first panels show.

use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::shown_curve::{ShownCurve, ShownTeam};
use crate::experiment::summary::verdict::LawVerdict;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::charts::curves::{DrawnCurves, finding_words, row_of};
use crate::report::sweeps::charts::guides;
use crate::report::sweeps::sweep_summary::serial_law;
use crate::report::wording::conditions;
use crate::report::wording::findings::gain_reason;
use crate::report::wording::findings::laws::{allows, bound_name, reaches_law};
use crate::report::wording::job::unusual_baseline;

/// States a team's speedup and its tightest bound: "8 agents are 3.1x as fast as one, 66 % of Amdahl's 4.7x".
pub(super) fn of_curve(summary: &SweepSummary, curve: &ShownCurve) -> String {
    let verdict = summary.verdicts.of_row(row_of(curve));
    let judged = verdict.and_then(|verdict| verdict.above_law.or(verdict.largest().copied()));
    let team = judged.and_then(|judged| curve.teams.iter().find(|team| team.point == judged.point));
    let team = team.unwrap_or(curve.largest());

    let reached = finding_words(summary).speedup(team.speedup.estimate);
    let mut claim = speedup_claim(summary, curve, team.agents, &reached);
    // A limit holds for a whole plateau, whereas a law has another value at each size.
    if !summary.is_workflow
        && verdict.is_some_and(|verdict| verdict.above_law.is_none() && guides::TighterLimit::new(verdict).is_some())
        && let Some(start) = start_of_plateau(summary, curve, team)
    {
        claim = format!("{} to {claim}", number::count(start.into()));
    }
    let bound =
        verdict.filter(|verdict| verdict.is_telling()).and_then(|verdict| against_bound(summary, verdict, team));
    let scope = if summary.curve_settings(team.point).is_empty() { "" } else { "on a typical curve, " };
    conditions::capitalised(&format!("{scope}{claim}{}", bound.unwrap_or_default()))
}

/// Names the advised team of a single curve: "Use 8 agents: 3.1x as fast as one, 66 % of Amdahl's 4.7x".
pub(in crate::report) fn of_advice(summary: &SweepSummary, row: usize) -> Option<String> {
    let curve = &summary.highlights.laws.first()?.typical;
    let team = curve.teams.iter().find(|team| team.point == row)?;
    let member = if summary.is_pool { "worker" } else { "agent" };
    if team.agents == 1 {
        return Some(format!("Use 1 {member}: {}", of_curve(summary, curve)));
    }

    let words = finding_words(summary);
    let verdict = summary.verdicts.of_row(row).filter(|verdict| verdict.is_telling());
    let comparison = verdict.and_then(|verdict| match verdict.largest() {
        _ if verdict.above_law.is_some() && team.speedup.estimate <= team.law => None,
        Some(largest) if verdict.above_law.is_none() && has_peak(verdict) => {
            Some(format!("; {} {member}s fall to {}", largest.agents, words.speedup(largest.speedup.estimate)))
        }
        _ => against_bound(summary, verdict, team),
    });

    let size = plural(number::count(team.agents.into()), member);
    let speedup = words.speedup(team.speedup.estimate);
    let gain = if curve.is_scaled { "as much work per hour as" } else { "as fast as" };
    let baseline = unusual_baseline(summary).unwrap_or("one");
    Some(format!("Use {size}: {speedup} {gain} {baseline}{}", comparison.unwrap_or_default()))
}

fn has_peak(verdict: &LawVerdict) -> bool {
    !verdict.is_scaled && verdict.fit.is_some_and(|fit| fit.peak.is_some())
}

/// Compares a measured speedup with the simulated one: "Measured: 8 agents are 2.5x as fast as one, not the simulated
/// 4.4x". The team is the largest, or the one that contradicts the simulation most.
pub(super) fn of_measurements(work: &DrawnCurves<'_>) -> Option<String> {
    let teams = work.drawn().flat_map(|curve| work.measured_teams(curve).into_iter().map(move |team| (curve, team)));
    let teams = teams.filter(|(_, team)| team.agents > 1);
    let (curve, team) = if work.is_contradicted() {
        teams.max_by(|(_, a), (_, b)| a.error_factor().total_cmp(&b.error_factor()))?
    } else {
        teams.max_by_key(|(_, team)| team.agents)?
    };

    let [measured, simulated] = [team.measured, team.simulated].map(|value| finding_words(work.summary).speedup(value));
    let claim = speedup_claim(work.summary, curve, team.agents, &measured);
    let settings = conditions::chart_label(&work.settings(curve));
    let scope = if settings.is_empty() { settings } else { format!(" with {settings}") };
    Some(if work.is_contradicted() {
        format!("Measured{scope}: {claim}, not the simulated {simulated}")
    } else {
        format!("Measured{scope}: {claim} (simulated: {simulated})")
    })
}

/// Returns the smallest size from which all teams up to `last` have its speedup, as far as the title shows it.
fn start_of_plateau(summary: &SweepSummary, curve: &ShownCurve, last: &ShownTeam) -> Option<u32> {
    let shown = |team: &ShownTeam| finding_words(summary).speedup(team.speedup.estimate);
    let smaller = curve.teams.iter().rev().filter(|team| (2..last.agents).contains(&team.agents));
    smaller.take_while(|team| shown(team) == shown(last)).map(|team| team.agents).min()
}

/// Formats the ends of a range of times in one style: "50.0 s" and "3.1 min", instead of "3m 08s".
fn time_range([shortest, longest]: [f64; 2]) -> [String; 2] {
    let minutes = |seconds: f64| seconds / 60.0;
    if minutes(shortest) < 1.0 && minutes(longest) >= 1.0 {
        [number::seconds(shortest), format!("{:.1} min", minutes(longest))]
    } else {
        [shortest, longest].map(number::seconds)
    }
}

/// States the speedups of the largest team on a fixed and on a growing job.
pub(super) fn of_both_jobs(summary: &SweepSummary, fixed: &ShownCurve, growing: &ShownCurve) -> String {
    let [fixed_speedup, growing_speedup] =
        [fixed, growing].map(|curve| finding_words(summary).speedup(curve.largest().speedup.estimate));
    let claim = speedup_claim(summary, fixed, fixed.largest().agents, &fixed_speedup);
    conditions::capitalised(&format!("{claim} on a fixed job, and {growing_speedup} on a growing one"))
}

/// States the range of the curves: "64 agents are 3.2x to 12.7x as fast as one, depending on the rate limit".
/// Architectures are compared at the advised size, as on the screen, and other curves at the largest size.
pub(super) fn of_comparison(work: &DrawnCurves<'_>, shows_times: bool) -> String {
    let summary = work.summary;
    let words = finding_words(summary);
    let axes = summary.curve_axes();
    let compares_architectures = axes.len() == 1 && summary.architectures.len() > 1;
    let advised = if compares_architectures { advised_size(work) } else { None };
    let agents = advised.or_else(|| work.all.iter().map(|curve| curve.largest().agents).max()).unwrap_or(0);

    let value = |team: &ShownTeam| {
        let speedup = team.speedup.estimate;
        if shows_times { summary.baseline_seconds(team.point) / speedup } else { speedup }
    };
    let mut teams = teams_of_size(work, agents);
    teams.sort_by(|(_, a), (_, b)| value(b).total_cmp(&value(a)));
    let [(highest_curve, highest), .., (lowest_curve, lowest)] = teams[..] else {
        return of_curve(summary, &work.law.typical);
    };

    let show = |ends: [f64; 2]| if shows_times { time_range(ends) } else { ends.map(|speedup| words.speedup(speedup)) };
    let claim = |figure: &str| {
        if shows_times {
            let takes = if summary.is_workflow { "takes" } else { "take" };
            format!("{} {takes} {figure}", words.terms.in_words(agents, ""))
        } else {
            speedup_claim(summary, highest_curve, agents, figure)
        }
    };
    let [low, high] = show([value(lowest), value(highest)]);
    // The speedups of a growing job can differ although its times do not.
    let changes_value = |axis| work.changes_times(axis) || (!shows_times && work.changes_speedups(axis));
    let named = (0..axes.len()).filter(|&axis| low == high || changes_value(axis));
    let names = conditions::chart_names(named.map(|axis| axes[axis].name.as_str()));

    conditions::capitalised(&if low == high {
        format!("{}, whatever the {names}", claim(&low))
    } else if compares_architectures {
        // The advised team comes first, and is set against the end of the range that is further from it.
        let (curve, team) = teams.iter().copied().find(|(_, team)| team.is_advised).unwrap_or(teams[0]);
        let (other_curve, figure, other_figure) = if value(team) - value(lowest) >= value(highest) - value(team) {
            let [low, figure] = show([value(lowest), value(team)]);
            (lowest_curve, figure, low)
        } else {
            let [figure, high] = show([value(team), value(highest)]);
            (highest_curve, figure, high)
        };
        format!("{} with {}, and {other_figure} with {}", claim(&figure), work.label(curve), work.label(other_curve))
    } else {
        format!("{}, depending on the {names}", claim(&format!("{low} to {high}")))
    })
}

/// Returns the size of the advised team, unless that is one agent or no other curve has this size.
fn advised_size(work: &DrawnCurves<'_>) -> Option<u32> {
    let agents = work.all.iter().flat_map(|curve| &curve.teams).find(|team| team.is_advised)?.agents;
    (agents > 1 && teams_of_size(work, agents).len() > 1).then_some(agents)
}

/// Returns each curve that has a team of this size, with that team.
fn teams_of_size<'a>(work: &'a DrawnCurves<'_>, agents: u32) -> Vec<(&'a ShownCurve, &'a ShownTeam)> {
    let teams = work.all.iter().flat_map(|curve| curve.teams.iter().map(move |team| (curve, team)));
    teams.filter(|(_, team)| team.agents == agents).collect()
}

fn speedup_claim(summary: &SweepSummary, curve: &ShownCurve, agents: u32, speedup: &str) -> String {
    let baseline = unusual_baseline(summary).unwrap_or("one");
    let team = plural(number::count(agents.into()), "agent");
    if summary.is_pool {
        format!("{agents} workers are {speedup} as fast as one")
    } else if summary.is_workflow {
        format!("a concurrency of {agents} is {speedup} as fast as 1")
    } else if curve.is_scaled {
        format!("{team} do {speedup} as much work per hour as {baseline}")
    } else {
        format!("{team} are {speedup} as fast as {baseline}")
    }
}

/// Compares a team with the peak of its curve, or else with its tightest bound.
fn against_bound(summary: &SweepSummary, verdict: &LawVerdict, team: &ShownTeam) -> Option<String> {
    let words = finding_words(summary);
    let name = serial_law(verdict.is_scaled);
    let law = words.speedup(team.law);
    let is_linear = verdict.serial_share == Some(0.0);
    let bound = if is_linear { "linear speedup".to_owned() } else { format!("{name}'s {law}") };
    let speedup = team.speedup.estimate;

    if verdict.above_law.is_some() {
        let reason = summary.reason_above_law(verdict).map(|cause| format!(": {}", gain_reason(&cause)));
        Some(format!(", above {bound}{}", reason.unwrap_or_default()))
    } else if has_peak(verdict) {
        let best = verdict.best()?;
        Some(format!(", down from {} at {}", words.speedup(best.speedup.estimate), best.agents))
    } else if let Some(limit) = guides::TighterLimit::new(verdict) {
        Some(format!(
            "; {} {} no more than {}",
            bound_name(limit.kind),
            allows(limit.kind),
            words.speedup(limit.speedup)
        ))
    } else if reaches_law(verdict) && words.speedup(speedup) == law {
        Some(if is_linear { ", a linear speedup".to_owned() } else { format!(", as much as {name}'s law allows") })
    } else {
        (speedup < team.law).then(|| format!(", {} of {bound}", number::percent(speedup / team.law)))
    }
}
