//! What a verdict says about the scaling laws, in words. The lines of a screen and the findings in JSON share them.
//!
//! Amdahl's and Gustafson's laws are bounds, so a team reaches a share of them. Gunther's law is a prediction: it is
//! fitted to the smaller teams, and tested on the larger ones. Each text follows the name of its law, and a line of a
//! screen starts with the verdict of `verdicts.csv`.

use crate::experiment::causes::{Cause, DeclineCauses};
use crate::experiment::summary::findings::{Finding, SerialLaw};
use crate::experiment::summary::law_test::LawOutcome;
use crate::experiment::summary::verdict::{
    BoundKind, Follows, GuntherFit, GuntherParameter, GuntherPrediction, LawVerdict,
};
use crate::report::render::number::{self, whole_percent};
use crate::report::wording::findings::names::FindingWords;
use crate::report::wording::{causes, conditions, explanations, job};

pub(crate) const GUNTHER: &str = "Gunther's law";

/// For each cause that can lift a team above a law, the words that explain how it does so.
const GAINS: [(&str, &str); 4] = [
    ("hedging", "spare agents hedge slow calls with second attempts"),
    ("fast_member", "other members are faster than the baseline agent"),
    ("beside_serial", "the parallel tasks start before the serial ones have ended"),
    ("context_growth", "each agent's context stays smaller"),
];
/// Speedups get a second decimal if the law predicts less than this.
const SMALL_LAW_SPEEDUP: f64 = 2.0;
/// A speedup below this gets a second decimal, because it rounds to less than 0.10.
const TINY_SPEEDUP: f64 = 0.095;
/// The height of Gunther's fit is mentioned if it is further than this from 1.
const NOTABLE_SCALE: f64 = 0.05;

pub(crate) fn law_name(law: SerialLaw) -> &'static str {
    match law {
        SerialLaw::Amdahl => "Amdahl",
        SerialLaw::Gustafson => "Gustafson",
    }
}

/// Names the law that bounds a growing job, or a fixed one.
pub(crate) fn bounding_law(is_scaled: bool) -> &'static str {
    if is_scaled { "Gustafson's law" } else { "Amdahl's law" }
}

/// Names the line of Amdahl's or Gustafson's law on a chart. Without serial work, both are just the number of workers.
pub(crate) fn bound_line_name(curve: &LawVerdict) -> &'static str {
    if curve.serial_share == Some(0.0) { "linear speedup" } else { bounding_law(curve.is_scaled) }
}

/// Returns Gunther's fit if a chart draws it: the screen gives its parameters, and it does not lie on Amdahl's law.
pub(crate) fn drawn_fit(curve: &LawVerdict) -> Option<&GuntherFit> {
    let is_tested = curve.prediction.is_some() && !curve.is_scaled;
    if is_tested && !reaches_law(curve) { curve.shown_fit() } else { None }
}

/// Names the line of Gunther's fit, so that it is not taken for the prediction.
pub(crate) fn fit_label(fit: &GuntherFit) -> String {
    format!("Gunther's fit to all sizes, within {}", at_most(fit.error.abs()))
}

/// Returns the word with which a line on a law starts.
pub(crate) fn verdict(outcome: LawOutcome) -> &'static str {
    match outcome {
        LawOutcome::Holds => "Holds",
        LawOutcome::Undecided => "Undecided",
        LawOutcome::Misses => "Misses",
    }
}

/// Puts the verdict of Amdahl's or Gustafson's law on a curve before a `fact`.
pub(super) fn with_bound_verdict(curve: &LawVerdict, fact: &str) -> Option<String> {
    Some(format!("{}. {fact}", verdict(curve.serial?.outcome)))
}

/// Formats a speedup, such as `3.1x`. Small speedups get two decimals.
///
/// `highest` only selects the precision, so that all speedups of one comparison look alike.
pub(crate) fn times(speedup: f64, highest: f64) -> String {
    let decimals = if highest < SMALL_LAW_SPEEDUP || speedup < TINY_SPEEDUP { 2 } else { 1 };
    number::speedup(speedup, decimals)
}

/// Returns a clause that explains how a cause lifts a team above a law: "each agent's context stays smaller".
pub(crate) fn gain_reason(cause: &Cause) -> String {
    match GAINS.iter().find(|(key, _)| *key == cause.kind.key) {
        Some((_, reason)) => (*reason).to_owned(),
        None => format!("one agent loses more to {} than a team", causes::name(cause)),
    }
}

/// Formats an error as a whole percentage. It is rounded up, since it is quoted as a bound: 0.021 becomes `3 %`.
pub(crate) fn at_most(error: f64) -> String {
    // The small offset keeps floating-point noise from adding a whole percent. The result is at least 1 %.
    whole_percent((100.0 * error - 1e-6).ceil().max(1.0) / 100.0)
}

/// Names what sets a bound, with its article.
pub(crate) fn bound_name(kind: &BoundKind) -> String {
    match kind {
        BoundKind::TeamSize => "the size of the team".to_owned(),
        BoundKind::SerialShare => "the serial work".to_owned(),
        BoundKind::CriticalPath => "the critical path".to_owned(),
        BoundKind::Capacity(cause) => causes::name(cause),
    }
}

/// Like `bound_name`, without the article.
pub(crate) fn bound_label(kind: &BoundKind) -> String {
    match kind {
        BoundKind::TeamSize => "team size".to_owned(),
        BoundKind::SerialShare => "serial work".to_owned(),
        BoundKind::CriticalPath => "critical path".to_owned(),
        BoundKind::Capacity(cause) => causes::label(cause),
    }
}

/// Returns "allows", or "allow" after a bound whose name is a plural.
pub(crate) fn allows(kind: &BoundKind) -> &'static str {
    if matches!(kind, BoundKind::Capacity(cause) if cause.kind.key == "tests") { "allow" } else { "allows" }
}

/// Formats sigma or kappa with two significant digits.
pub(crate) fn parameter(parameter: GuntherParameter) -> String {
    const MOST_DECIMALS: usize = 12;
    let estimate = parameter.value.estimate;
    if parameter.is_negligible {
        return "0".to_owned();
    }

    // Rounding first keeps 0.0999 from getting a third digit.
    let rounded: f64 = format!("{estimate:.1e}").parse().unwrap_or(estimate);
    let first_digit = format!("{rounded:.MOST_DECIMALS$}").find(|c| c != '0' && c != '.');
    number::fixed(rounded, first_digit.unwrap_or(0).max(1))
}

/// Formats kappa if it is positive. A kappa of 0 would read as a promise that larger teams are never slower.
pub(crate) fn coherency(fit: &GuntherFit) -> Option<String> {
    (!fit.kappa.is_negligible).then(|| parameter(fit.kappa))
}

/// Returns true if the fit starts clearly above or below 1x, as with a lead, so that sigma and kappa alone would not
/// give its speedups.
pub(crate) fn has_notable_height(fit: &GuntherFit) -> bool {
    (fit.law.lambda - 1.0).abs() > NOTABLE_SCALE
}

/// Says that the teams of some curves reach their law. `error` is the largest relative distance from it.
pub(crate) fn within_law(words: &FindingWords<'_>, curves: &[&LawVerdict], error: f64) -> String {
    let subject = words.terms.words().group;
    let all_finish = curves.iter().all(|curve| curve.teams.len() == curve.points.len());
    let finishing = if all_finish { "" } else { " that finishes" };
    let about = if all_hold(curves) { "" } else { "about " };
    let whole_tasks =
        if curves.iter().any(|curve| curve.needs_whole_tasks()) { ", allowing for whole tasks" } else { "" };
    let limits = amdahl_limits(words, curves);
    format!("Every {subject}{finishing} is within {about}{} of the law{whole_tasks}.{limits}", at_most(error))
}

/// Returns " Its limit is 10.0x.", or the range of the limits of several curves. It is empty if some curve has none.
fn amdahl_limits(words: &FindingWords<'_>, curves: &[&LawVerdict]) -> String {
    let limits: Option<Vec<f64>> = curves.iter().map(|curve| curve.amdahl_limit()).collect();
    let Some(limits) = limits else { return String::new() };

    let lowest = words.speedup(limits.iter().copied().fold(f64::INFINITY, f64::min));
    let highest = words.speedup(limits.iter().copied().fold(0.0, f64::max));
    if lowest == highest {
        format!(" Its limit is {lowest}.")
    } else {
        format!(" Its limits are {lowest} to {highest}.")
    }
}

/// Returns true if Amdahl's or Gustafson's law holds on all these curves.
pub(crate) fn all_hold(curves: &[&LawVerdict]) -> bool {
    curves.iter().all(|curve| curve.serial.is_some_and(|test| test.outcome == LawOutcome::Holds))
}

/// Returns true if every mean speedup of a curve is close to Amdahl's or Gustafson's law.
pub(crate) fn reaches_law(curve: &LawVerdict) -> bool {
    matches!(curve.follows, Follows::Amdahl | Follows::Gustafson) && curve.above_law.is_none()
}

/// Returns true if Gunther's law misses a curve that follows Amdahl's law with whole tasks.
pub(crate) fn misses_only_whole_tasks(curve: &LawVerdict) -> bool {
    let misses = curve.prediction.is_some_and(|prediction| prediction.test.outcome == LawOutcome::Misses);
    misses && reaches_law(curve) && curve.needs_whole_tasks()
}

impl FindingWords<'_> {
    /// Formats a speedup with the precision of the table of points.
    pub(crate) fn speedup(&self, speedup: f64) -> String {
        let best = self.summary.verdicts.judged().filter_map(LawVerdict::best);
        times(speedup, best.map(|team| team.speedup.estimate).fold(0.0, f64::max))
    }

    /// Returns `8 agents reach`, or `a concurrency of 8 reaches`.
    fn team_reaches(&self, agents: u32) -> String {
        let verb = if self.terms.is_workflow || agents == 1 { "reaches" } else { "reach" };
        format!("{} {verb}", self.terms.in_words(agents, ""))
    }

    /// Gives the verdict of Amdahl's or Gustafson's law on a curve, and the fact behind it. Returns `None` if the
    /// baseline is not one agent.
    pub(crate) fn against_bound(&self, curve: &LawVerdict) -> Option<String> {
        if curve.above_law.is_some() {
            return with_bound_verdict(curve, &self.excess(curve)?);
        }

        let fact = if reaches_law(curve) {
            within_law(self, &[curve], curve.serial?.error().abs())
        } else {
            self.dip(curve).or_else(|| self.reached_limit(curve)).or_else(|| self.share_of_bound(curve))?
        };
        let lead = if curve.has_lead { " The law does not count the lead." } else { "" };
        with_bound_verdict(curve, &(fact + lead))
    }

    /// Says that one shared capacity explains a curve, if it does. This takes the place of the verdicts on the laws.
    pub(crate) fn explaining_limit(&self, curve: &LawVerdict) -> Option<String> {
        curve.explaining_capacity()?;
        Some(format!("{} That alone explains the curve.", self.reached_limit(curve)?))
    }

    /// Like `share_of_bound`, followed by a tighter bound or a smaller team that falls short, if there is one.
    pub(super) fn share_and_tighter_bound(&self, curve: &LawVerdict) -> Option<String> {
        let mut sentences = vec![self.share_of_bound(curve)?];
        sentences.extend(self.tighter_bound(curve).or_else(|| self.dip(curve)));
        Some(sentences.join(" "))
    }

    /// Returns "64 agents reach 7.3x of the law's 8.8x (83 %). Its limit is 10.0x."
    fn share_of_bound(&self, curve: &LawVerdict) -> Option<String> {
        let team = curve.largest()?;
        let law = team.law?;
        let share = team.speedup.estimate / law;

        let reached = self.speedup(team.speedup.estimate);
        // Without serial work, the law is just the number of workers.
        let is_all_parallel = curve.serial_share == Some(0.0);
        let bound = if is_all_parallel { format!("{law:.0}x") } else { self.speedup(law) };
        let is_bound = curve.above_law.is_none() && !curve.has_tasks_beside_serial;
        let team_reaches = conditions::capitalised(&self.team_reaches(team.agents));
        let percent = number::percent(share);
        let first = if share > 1.0 && reached != self.speedup(law) {
            format!("{team_reaches} {reached}, about the law's {bound}.")
        } else {
            let whose = if is_bound && is_all_parallel { "an ideal" } else { "the law's" };
            format!("{team_reaches} {reached} of {whose} {bound} ({percent}).")
        };

        let mut sentences = vec![first + &amdahl_limits(self, &[curve])];
        if team.point != curve.last_point() {
            sentences.push("Beyond that, too few runs finish.".to_owned());
        }
        Some(sentences.join(" "))
    }

    /// Names the capacity or the critical path that holds a curve below the law.
    fn reached_limit(&self, curve: &LawVerdict) -> Option<String> {
        let is_missed = curve.serial?.outcome == LawOutcome::Misses;
        let bound = curve.ceiling_below_law();
        let is_approached = bound.zip(curve.approached_limit()).is_some_and(|(bound, limit)| bound.kind == limit.kind);
        let is_capacity = bound.is_some_and(|bound| matches!(bound.kind, BoundKind::Capacity(_)));
        if is_missed && (is_approached || (is_capacity && curve.binding_capacity().is_some())) {
            return self.tighter_bound(curve);
        }
        if !curve.is_kept_flat() {
            return None;
        }
        let speedup = self.speedup(curve.best()?.speedup.estimate);
        Some(format!("Under {}, the speedup stops at {speedup}.", causes::name(curve.binding_capacity()?)))
    }

    /// Names the capacity or the critical path that allows less than the law.
    fn tighter_bound(&self, curve: &LawVerdict) -> Option<String> {
        let ceiling = curve.ceiling_below_law()?;
        let verb = allows(&ceiling.kind);
        let subject = conditions::capitalised(&bound_name(&ceiling.kind));
        let scope = self.scope_of_bound(&ceiling.kind);

        let limit = curve.approached_limit().filter(|limit| limit.kind == ceiling.kind);
        Some(match limit.map(|limit| self.speedup(limit.speedup.estimate)) {
            Some(limit) if self.terms.is_workflow => format!("{subject} {verb} no more than {limit}."),
            Some(limit) => format!("{subject} {verb} no team more than {limit}{scope}."),
            None => format!("{subject} {verb} no more than {} at that size.", self.speedup(ceiling.speedup)),
        })
    }

    /// Returns the words that follow the value of a bound. Work that is redone uses up a capacity too, so that bound
    /// is higher without conflicts.
    pub(crate) fn scope_of_bound(&self, kind: &BoundKind) -> &'static str {
        let conflicts = self.summary.agent_outline().and_then(|agents| agents.conflict_probability);
        let counts_rework = matches!(kind, BoundKind::Capacity(_)) && conflicts.is_some_and(|rate| rate > 0.0);
        if counts_rework { " with these conflicts" } else { "" }
    }

    /// Names a smaller team that clearly falls short of the law, although the largest team reaches it.
    fn dip(&self, curve: &LawVerdict) -> Option<String> {
        let test = curve.dip_below_law()?;
        let share = whole_percent(1.0 + test.error());
        let team_reaches = conditions::capitalised(&self.team_reaches(test.agents));
        Some(format!("{team_reaches} only {share} of what the law allows at that size."))
    }

    /// Says why the law is no bound for a curve, and gives the team that exceeds it most.
    pub(super) fn excess(&self, curve: &LawVerdict) -> Option<String> {
        let team = curve.above_law?;
        let reason = match self.summary.reason_above_law(curve) {
            Some(cause) if cause.kind.key == "fast_member" => {
                let baseline = job::first_agent(curve.has_lead);
                format!(", because speedups are relative to {baseline}, and other agents are faster")
            }
            Some(cause) => format!(", because {}", gain_reason(&cause)),
            None => " here".to_owned(),
        };

        let reached = self.speedup(team.speedup.estimate);
        let law = self.speedup(team.law?);
        Some(format!("It does not apply{reason}: {} {reached}, above its {law}.", self.team_reaches(team.agents)))
    }

    /// Gives the verdict of Gunther's law on a fixed job, and the fact behind it. Returns `None` for a growing job, and
    /// if there are too few sizes to test the law.
    pub(crate) fn gunther(&self, curve: &LawVerdict) -> Option<String> {
        let fact = self.gunther_fact(curve)?;
        Some(format!("{}. {fact}", verdict(curve.prediction?.test.outcome)))
    }

    /// Says how well Gunther's law predicts a fixed job, with its parameters if they describe the curve.
    pub(crate) fn gunther_fact(&self, curve: &LawVerdict) -> Option<String> {
        let claim = self.gunther_claim(curve)?;
        let is_missed = curve.prediction?.test.outcome == LawOutcome::Misses;
        let fit = if is_missed || curve.is_kept_flat() { None } else { curve.shown_fit() };
        let Some(fit) = fit else { return Some(claim + ".") };

        let sigma = parameter(fit.sigma);
        let kappa = coherency(fit).map_or(String::new(), |kappa| format!(", coherency κ {kappa}"));
        let lambda = number::speedup(fit.law.lambda, 2);
        let height = if has_notable_height(fit) { format!(", from {lambda} for one worker") } else { String::new() };
        Some(format!("{claim} (contention σ {sigma}{kappa}{height})."))
    }

    /// Returns that sentence without its parameters and its full stop.
    pub(crate) fn gunther_claim(&self, curve: &LawVerdict) -> Option<String> {
        let prediction = curve.prediction.as_ref().filter(|_| !curve.is_scaled)?;
        let do_both_hold = reaches_law(curve) && prediction.test.outcome == LawOutcome::Holds;
        if misses_only_whole_tasks(curve) {
            let sizes = self.fitted_sizes(prediction);
            let error = whole_percent(prediction.test.error().abs());
            let agents = prediction.test.agents;
            return Some(format!("Fitted to {sizes}, it is {error} off at {agents}. It ignores whole tasks"));
        }
        if !do_both_hold || curve.quoted_prediction().is_some() {
            return Some(format!("Fitted to {}, {}", self.fitted_sizes(prediction), outcome(self, curve, prediction)));
        }

        let has_coherency = curve.shown_fit().is_some_and(|fit| !fit.kappa.is_negligible);
        Some(format!("It is {} Amdahl's law at these sizes", if has_coherency { "close to" } else { "the same as" }))
    }

    /// Names the sizes behind Gunther's prediction: `1 to 24 agents`.
    pub(crate) fn fitted_sizes(&self, prediction: &GuntherPrediction) -> String {
        let range = format!("{} to {}", prediction.from, prediction.up_to);
        self.terms.range(&range)
    }

    /// Compares the fastest team of a curve with the largest, if Gunther's law has found a peak between them.
    pub(crate) fn fall_after_peak(&self, curve: &LawVerdict) -> Option<String> {
        curve.fit?.peak?;
        let best = curve.best()?;
        let largest = curve.largest()?;

        let size = conditions::capitalised(&self.terms.in_words(best.agents, ""));
        let was = if self.terms.is_workflow || best.agents == 1 { "was" } else { "were" };
        let takes = if self.terms.is_workflow { "takes" } else { "take" };
        let longer = whole_percent(best.speedup.estimate / largest.speedup.estimate - 1.0);
        Some(format!("{size} {was} fastest, and {} {takes} {longer} longer.", largest.agents))
    }
}

/// Says how well a prediction did: "it predicts 32 and 48 within 1 %".
fn outcome(words: &FindingWords<'_>, curve: &LawVerdict, prediction: &GuntherPrediction) -> String {
    let test = prediction.test;
    let error = test.error().abs();
    let mut predicted: Vec<u32> = curve.teams.iter().map(|team| team.agents).collect();
    predicted.retain(|agents| *agents > prediction.up_to);
    let off = format!("it is {} off at {}", whole_percent(error), test.agents);

    match (test.outcome, &predicted[..]) {
        (LawOutcome::Holds, [first, last]) => format!("it predicts {first} and {last} within {}", at_most(error)),
        (LawOutcome::Holds, [first, .., last]) => format!("it predicts {first} to {last} within {}", at_most(error)),
        (LawOutcome::Holds, _) => off,
        _ if curve.is_kept_flat() => off,
        _ => both_speedups(words, curve, prediction).unwrap_or(off),
    }
}

/// Returns "it predicts 16.5x at 40, where the team reaches 19.0x", for the size that a prediction misses most.
fn both_speedups(words: &FindingWords<'_>, curve: &LawVerdict, prediction: &GuntherPrediction) -> Option<String> {
    let agents = prediction.test.agents;
    let predicted = words.speedup(prediction.speedup(agents)?);
    let reached = words.speedup(curve.team(agents)?.speedup.estimate);
    let team = if words.terms.serves_requests() { "workflow" } else { words.terms.words().group };
    let about = if prediction.test.outcome == LawOutcome::Undecided { "about " } else { "" };
    Some(format!("it predicts {predicted} at {agents}, where the {team} reaches {about}{reached}"))
}

/// Returns the text of a finding on one curve: the `law`, the curve's settings, and the line that `describe` words.
pub(super) fn about_curve(
    words: &FindingWords<'_>,
    finding: &Finding,
    law: &str,
    describe: impl Fn(&LawVerdict) -> Option<String>,
) -> String {
    let row = finding.rows[0];
    let text = words.summary.verdicts.of_row(row).and_then(describe).unwrap_or_default();
    format!("{law}{}: {text}", with_settings(&words.summary.curve_settings(row)))
}

/// Returns the text of the finding that some curves reach their law. `settings` are the settings that single them out.
/// If it is `None`, the settings of each curve are listed.
pub(super) fn holds(words: &FindingWords<'_>, finding: &Finding, settings: Option<&[String]>) -> String {
    let summary = words.summary;
    let curves: Vec<&LawVerdict> = finding.rows.iter().filter_map(|&row| summary.verdicts.of_row(row)).collect();
    let scope = if let Some(settings) = settings {
        with_settings(settings)
    } else {
        let each: Vec<String> = finding.rows.iter().map(|&row| with_settings(&summary.curve_settings(row))).collect();
        each.join(", and")
    };

    let law = bounding_law(summary.is_scaled(finding.rows[0]));
    let error = curves.iter().filter_map(|curve| curve.serial).map(|test| test.error().abs()).fold(0.0, f64::max);
    let outcome = if all_hold(&curves) { LawOutcome::Holds } else { LawOutcome::Undecided };
    format!("{law}{scope}: {}. {}", verdict(outcome), within_law(words, &curves, error))
}

fn with_settings(settings: &[String]) -> String {
    if settings.is_empty() { String::new() } else { format!(" with {}", conditions::phrase(settings)) }
}

/// States that the largest team is slower than a smaller team, and why: "More agents are slower because of conflicts:
/// 8 agents take 20 % longer than 4."
pub(super) fn slower(
    words: &FindingWords<'_>,
    finding: &Finding,
    is_scaled: bool,
    causes: Option<&DeclineCauses>,
) -> String {
    let largest = finding.rows[0];
    let fastest = finding.rows[1];
    let subject = words.terms.words().more_are;
    let why = causes.and_then(explanations::reason).map_or(String::new(), |reason| format!(" because {reason}"));

    let settings = words.summary.curve_settings(largest);
    let settings_clause =
        if settings.is_empty() { String::new() } else { format!("with {}, ", conditions::phrase(&settings)) };
    let sometimes = if settings.is_empty() { "" } else { "sometimes " };
    let per_task = if is_scaled { " per task" } else { "" };
    let takes = if words.terms.is_workflow { "takes" } else { "take" };

    format!(
        "{subject} {sometimes}slower{why}: {settings_clause}{} {takes} {} longer{per_task} than {}.",
        words.size(largest),
        whole_percent(finding.figure.estimate),
        words.summary.agents(fastest)
    )
}
