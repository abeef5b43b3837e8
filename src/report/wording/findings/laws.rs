//! Findings on the scaling laws, in words.
//!
//! A law either holds, is beaten by a team, or is a ceiling that the teams fall short of. A further finding reports
//! that larger teams are slower, which Gunther's law describes. A curve is a set of rows that differ only in team size.
//!
//! The sentences give the size of a team in agents, as in "8 agents". For a workflow, they give its concurrency.

use crate::experiment::causes::{Cause, DeclineCauses};
use crate::experiment::summary::findings::{Ceiling, Finding, MainCause, SerialLaw, TestedSizes};
use crate::problem::plural;
use crate::report::render::number::{self, significant, whole_percent};
use crate::report::wording::findings::names::{FindingWords, under};
use crate::report::wording::{causes, conditions, grounds};
use crate::scaling::bounds;

/// For each cause that can lift a team above a law, the words that explain how it does so.
const GAINS: [(&str, &str); 4] = [
    ("hedging", "spare agents hedge slow calls with second attempts"),
    ("fast_member", "other members are faster than the baseline agent"),
    ("beside_serial", "tasks run beside the serial ones"),
    ("context_growth", "each agent's context stays smaller"),
];
/// Causes that cannot be removed from a simulation. To measure the effect of such a cause, the simulation is repeated
/// with the cause taking no time, so the text says "without waiting for".
const MADE_INSTANT: [&str; 10] = [
    "checkpoints",
    "escalation",
    "lead",
    "locks",
    "merge_queue",
    "messages",
    "resource",
    "review",
    "tests",
    "verification",
];
/// Speedups get a second decimal if the law predicts less than this.
const SMALL_LAW_SPEEDUP: f64 = 2.0;
/// A speedup below this gets a second decimal, because it rounds to less than 0.10.
const TINY_SPEEDUP: f64 = 0.095;

pub(crate) fn law_name(law: SerialLaw) -> &'static str {
    match law {
        SerialLaw::Amdahl => "Amdahl",
        SerialLaw::Gustafson => "Gustafson",
    }
}

/// Formats a speedup, such as `3.1x`. Small speedups get two decimals.
///
/// `predicted` is the law's speedup. It only selects the precision, so that all speedups of one comparison look alike.
pub(crate) fn times(speedup: f64, predicted: f64) -> String {
    let decimals = if predicted < SMALL_LAW_SPEEDUP || speedup < TINY_SPEEDUP { 2 } else { 1 };
    number::speedup(speedup, decimals)
}

/// Formats the speedup that a law predicts.
fn format_prediction(predicted: f64) -> String {
    times(predicted, predicted)
}

/// Formats `speedup` like `times`, but with two decimals if it would otherwise look equal to the speedup `other`.
fn times_distinct_from(speedup: f64, other: f64, predicted: f64) -> String {
    let shown = times(speedup, predicted);
    if shown == times(other, predicted) { number::speedup(speedup, 2) } else { shown }
}

/// Returns the phrase for a simulation from which a cause is removed: `without conflicts`.
pub(crate) fn without(cause: &Cause) -> String {
    let waiting = if MADE_INSTANT.contains(&cause.kind.key) { "waiting for " } else { "" };
    format!("without {waiting}{}", causes::name(cause))
}

/// Returns a clause that explains how a cause lifts a team above a law: "tasks run beside the serial ones".
pub(crate) fn gain_reason(cause: &Cause) -> String {
    match GAINS.iter().find(|(key, _)| *key == cause.kind.key) {
        Some((_, reason)) => (*reason).to_owned(),
        None => format!("one agent loses more to {} than a team", causes::name(cause)),
    }
}

/// Names the setting that keeps a team from beating its law because of this cause, if there is one.
pub(crate) fn remedy_for_gain(cause: &Cause) -> Option<&'static str> {
    (cause.kind.key == "beside_serial").then_some("With free: after, the other tasks wait for the serial ones.")
}

/// Formats an error as a whole percentage. It is rounded up, since it is quoted as a bound: 0.021 becomes `3 %`.
pub(crate) fn at_most(error: f64) -> String {
    // The small offset keeps floating-point noise from adding a whole percent. The result is at least 1 %.
    whole_percent((100.0 * error - 1e-6).ceil().max(1.0) / 100.0)
}

/// States that a law holds, with its error: "Amdahl's law holds within 3 % up to 8 agents with no conflicts."
/// `settings` are the settings that the curves share. If it is `None`, the settings of each curve are listed.
pub(super) fn holds(
    words: &FindingWords<'_>,
    finding: &Finding,
    law: SerialLaw,
    sizes: TestedSizes,
    settings: Option<&[String]>,
    has_lead: bool,
) -> String {
    let rows = finding.rows.iter().copied();
    // Each row is the largest team of one curve. The claim covers all curves only up to the smallest of these teams.
    let smallest = rows.clone().min_by_key(|&row| words.summary.agents(row)).unwrap_or_default();
    let curve = |row: usize| format!("with {}", conditions::phrase(&words.summary.curve_settings(row)));
    let settings_clause = match settings {
        Some([]) => String::new(),
        Some(settings) => format!(" with {}", conditions::phrase(settings)),
        None => format!(" {}", rows.map(curve).collect::<Vec<_>>().join(", and ")),
    };

    let lead = if has_lead { ", not counting a lead" } else { "" };
    let error = at_most(finding.figure.high);
    let noun = if words.terms.is_workflow { "concurrencies" } else { "sizes" };
    let extent = match sizes {
        TestedSizes::Every => format!("up to {}", words.size(smallest)),
        TestedSizes::Tried => format!("at the {noun} tried"),
        TestedSizes::Finishing => format!("at the {noun} tried whose runs finish"),
    };
    format!("{}'s law holds within {error} {extent}{settings_clause}{lead}.", law_name(law))
}

/// States that a team exceeds the `predicted` speedup, and the reason if it is known.
pub(super) fn beaten(
    words: &FindingWords<'_>,
    finding: &Finding,
    law: SerialLaw,
    predicted: f64,
    reason: Option<&Cause>,
) -> String {
    let row = finding.rows[0];
    let reached = finding.figure.estimate;
    let remedy = reason.and_then(remedy_for_gain).map_or(String::new(), |remedy| format!(" {remedy}"));
    let reason = reason.map_or(String::new(), |cause| format!(", as {}", gain_reason(cause)));

    let clause = format!(
        "{}'s law predicts {} for {}, but {} {}, {} above it{reason}.{remedy}",
        law_name(law),
        format_prediction(predicted),
        words.size(row),
        reach_phrase(words),
        times(reached, predicted),
        whole_percent(reached / predicted - 1.0)
    );
    under(&words.summary.curve_settings(row), &clause)
}

/// Returns the subject and the verb that introduce a simulated speedup.
fn reach_phrase(words: &FindingWords<'_>) -> &'static str {
    if words.terms.is_workflow { "it reaches" } else { "they reach" }
}

/// States the ceiling on the speedup, what the team reaches, and the main cause of the gap. For example: "Amdahl's law
/// caps 8 agents at 4.7x, and they reach 3.1x. Without conflicts, that would be 4.4x."
pub(super) fn ceiling(words: &FindingWords<'_>, finding: &Finding, ceiling: &Ceiling) -> String {
    let row = finding.rows[0];
    let team = limited_team(words, row, ceiling);
    let reached = finding.figure.estimate;
    let shown = times(reached, lowest_bound(ceiling));

    let statement = match bounds_clause(words, ceiling, &team) {
        // A bare speedup above the prediction would seem to contradict the ceiling.
        Some(bounds) if !bounds::is_within(reached, ceiling.predicted) => {
            format!("{bounds}, and {} about that ({shown})", reach_phrase(words))
        }
        Some(bounds) => format!("{bounds}, and {} {shown}", reach_phrase(words)),
        None => format!("{team} {} {shown}", if words.terms.is_workflow { "reaches" } else { "reach" }),
    };
    under(&words.summary.curve_settings(row), &format!("{statement}{}", cause_clause(ceiling, reached)))
}

/// Returns the bound that a speedup is compared with. It has the same precision as in the table of laws.
fn lowest_bound(ceiling: &Ceiling) -> f64 {
    let resource = ceiling.resource.as_ref().map(|(_, speedup)| *speedup);
    resource.or(ceiling.critical_path).unwrap_or(ceiling.predicted)
}

/// States the law's bound and any tighter one: "Amdahl's law allows 8 agents 4.7x, but the critical path only 3.0x".
/// The law is left out if it only repeats the number of workers.
fn bounds_clause(words: &FindingWords<'_>, ceiling: &Ceiling, team: &str) -> Option<String> {
    let law = format!("{}'s law", law_name(ceiling.law));
    let predicted = format_prediction(ceiling.predicted);
    let resource = ceiling.resource.as_ref().map(|(cause, speedup)| (causes::name(cause), *speedup));
    let tighter = resource.or_else(|| ceiling.critical_path.map(|speedup| ("the critical path".to_owned(), speedup)));

    if let Some((name, speedup)) = tighter {
        let speedup = times_distinct_from(speedup, ceiling.predicted, speedup);
        return Some(if ceiling.has_serial_part {
            format!("{law} allows {}, but {name} only {speedup}", allowance(words, team, &predicted))
        } else {
            format!("{name} can give {}", allowance(words, team, &speedup))
        });
    }
    ceiling.has_serial_part.then(|| match ceiling.law {
        SerialLaw::Gustafson => {
            format!("{law} allows {} the work per hour on a growing job", allowance(words, team, &predicted))
        }
        SerialLaw::Amdahl if ceiling.is_cap => format!("{law} caps {team} at {predicted}"),
        // The law is no strict maximum for this job, or a simulated team exceeds it.
        SerialLaw::Amdahl => format!("{law} predicts {predicted} for {team}"),
    })
}

/// Returns `8 agents 4.7x`. For a workflow the speedup comes first, because two numbers in a row read as one.
fn allowance(words: &FindingWords<'_>, team: &str, speedup: &str) -> String {
    if words.terms.is_workflow { format!("{speedup} at {team}") } else { format!("{team} {speedup}") }
}

/// Ends the sentence with the main cause of the gap: ", mainly because of conflicts.", or just a full stop.
fn cause_clause(ceiling: &Ceiling, reached: f64) -> String {
    match &ceiling.cause {
        None => ".".to_owned(),
        Some(MainCause::Inherent { cause, is_most }) => {
            format!(", {} because of {}.", if *is_most { "mainly" } else { "partly" }, causes::name(cause))
        }
        Some(MainCause::Removable(cause, speedup)) => {
            let is_already_named = ceiling.resource.as_ref().is_some_and(|(resource, _)| resource == cause);
            let opening =
                if is_already_named { "Without it".to_owned() } else { conditions::capitalised(&without(cause)) };
            format!(". {opening}, that would be {}.", times_distinct_from(*speedup, reached, ceiling.predicted))
        }
    }
}

/// Names the team that the ceiling is stated for: `8 agents`, or `a lead and 7 workers (the most that finish)`.
fn limited_team(words: &FindingWords<'_>, row: usize, ceiling: &Ceiling) -> String {
    let agents = words.summary.agents(row);
    let team = if ceiling.has_lead { format!("a lead and {}", plural(agents - 1, "worker")) } else { words.size(row) };
    let tried_larger_team = words.summary.largest_team.is_some_and(|largest| largest > agents);
    // A dip is a size at which a curve stays far below its limit, although the largest team reaches its own limit.
    // A team in a dip is therefore not the largest team that finishes.
    if tried_larger_team && !ceiling.is_dip { team + " (the most that finish)" } else { team }
}

/// States that the largest team is slower than a smaller team, and why: "More agents are slower because of conflicts:
/// 8 agents take 20 % longer than 4." A `place`, such as "on the falling curve", replaces the curve's settings.
pub(super) fn slower(
    words: &FindingWords<'_>,
    finding: &Finding,
    is_scaled: bool,
    causes: Option<&DeclineCauses>,
    place: Option<&str>,
) -> String {
    let largest = finding.rows[0];
    let fastest = finding.rows[1];
    let subject = if words.terms.is_workflow { "A higher concurrency is" } else { "More agents are" };
    let why = causes.and_then(grounds::reason).map_or(String::new(), |reason| format!(" because {reason}"));

    let settings = words.summary.curve_settings(largest);
    let settings_clause = match place {
        Some(place) => format!("{place}, "),
        None if settings.is_empty() => String::new(),
        None => format!("with {}, ", conditions::phrase(&settings)),
    };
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

/// States how well Gunther's law fits a falling curve, and where the fit peaks.
pub(super) fn gunther(words: &FindingWords<'_>, finding: &Finding, parameters: [f64; 2], error: f64) -> String {
    let [sigma, kappa] = parameters;
    format!(
        "Gunther's law matches each speedup of that curve within {}; the fit peaks at {} (σ {sigma:.2}, κ {}).",
        at_most(error),
        words.terms.in_words(finding.figure.estimate as u32, ""),
        significant(kappa)
    )
}
