//! Findings on the scaling laws, in words.
//!
//! A law either holds, is beaten by a team, or is a ceiling that the teams fall short of. A further finding reports
//! that larger teams are slower, which Gunther's law describes. A curve is a set of rows that differ only in team size.
//!
//! The sentences give the size of a team in agents, as in "8 agents". For a workflow, they give its concurrency.

use crate::experiment::causes::{Cause, DeclineCauses};
use crate::experiment::summary::findings::{Ceiling, Finding, MainCause, SerialLaw, TestedSizes};
use crate::problem::plural;
use crate::report::listed;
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
/// A speedup counts as equal to the limit of a shared resource if the two are within this factor of each other.
const RESOURCE_TOLERANCE: f64 = 1.05;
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
    let reason = reason.map_or(String::new(), |cause| format!(", as {}", gain_reason(cause)));

    let clause = format!(
        "{}'s law predicts {} for {}, but {} {}, {} above it{reason}.",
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

/// States the ceiling on the speedup, what the teams reach, and the main cause of the gap. For example: "Amdahl's law
/// caps 8 agents at 4.7x, and they reach 3.1x. Without conflicts, that would be 4.4x."
pub(super) fn ceiling(words: &FindingWords<'_>, finding: &Finding, ceiling: &Ceiling) -> String {
    let curves = NamedCurves::new(words, finding, ceiling);
    let limit = lowest_limit(words, finding, ceiling, curves.is_selection);
    let reach = reach_clause(words, ceiling, &curves, &limit);
    let cause = cause_clause(ceiling, &curves, &limit);
    under(&curves.common_settings, &format!("{}{reach}{cause}", limit.text))
}

/// The curves that a sentence on a ceiling names.
struct NamedCurves {
    /// True if the sweep has further curves. The first named curve is then a typical one, and the second is the best.
    is_selection: bool,
    /// The settings that all curves share. They open the sentence.
    common_settings: Vec<String>,
    /// The remaining settings of each curve.
    own_settings: Vec<Vec<String>>,
    /// The formatted speedup of each curve.
    speedups: Vec<String>,
}

impl NamedCurves {
    fn new(words: &FindingWords<'_>, finding: &Finding, ceiling: &Ceiling) -> NamedCurves {
        let is_selection = ceiling.curves > finding.rows.len();
        let mut own_settings: Vec<Vec<String>> =
            finding.rows.iter().map(|&row| words.summary.curve_settings(row)).collect();

        let mut common_settings = if is_selection { Vec::new() } else { own_settings[0].clone() };
        common_settings.retain(|setting| own_settings.iter().all(|settings| settings.contains(setting)));
        for settings in &mut own_settings {
            settings.retain(|setting| !common_settings.contains(setting));
        }

        let speedups = ceiling.reached.iter().map(|&speedup| times(speedup, ceiling.predicted)).collect();
        NamedCurves { is_selection, common_settings, own_settings, speedups }
    }

    fn settings_phrase(&self, index: usize) -> String {
        conditions::phrase(&self.own_settings[index])
    }

    /// Returns a phrase such as `3.1x with 8 % conflicts`.
    fn speedup_with_settings(&self, index: usize) -> String {
        format!("{} with {}", self.speedups[index], self.settings_phrase(index))
    }

    /// Refers back to the speedup of the first curve, in as few words as are unambiguous.
    fn first_speedup_reference(&self) -> String {
        let first = &self.speedups[0];
        let others = &self.speedups[1..];
        if others.is_empty() {
            "that".to_owned()
        } else if others.contains(first) {
            format!("the {}", self.speedup_with_settings(0))
        } else {
            format!("the {first}")
        }
    }
}

/// States what the teams reach. The text follows the limit, so it starts with punctuation: ", and they reach 3.1x".
fn reach_clause(words: &FindingWords<'_>, ceiling: &Ceiling, curves: &NamedCurves, limit: &Limit<'_>) -> String {
    let reach_phrase = reach_phrase(words);
    if curves.speedups.len() == 1 {
        return if limit.includes_simulated_speedup {
            String::new()
        } else {
            single_curve_reach_clause(words, ceiling, curves)
        };
    }

    if curves.is_selection {
        let describe = |index: usize| format!("{} ({})", curves.speedups[index], curves.settings_phrase(index));
        let typical = describe(0);
        let best = describe(1);
        return format!(". At best {reach_phrase} {best}, and in a typical case {typical}");
    }
    let speedups: Vec<String> = (0..curves.speedups.len()).map(|index| curves.speedup_with_settings(index)).collect();
    format!("; {reach_phrase} {}", listed(&speedups))
}

/// Returns the `reach_clause` of a sentence that names only one curve.
fn single_curve_reach_clause(words: &FindingWords<'_>, ceiling: &Ceiling, curves: &NamedCurves) -> String {
    let reach_phrase = reach_phrase(words);
    if curves.is_selection {
        return format!(". {} {}", conditions::capitalised(reach_phrase), curves.speedup_with_settings(0));
    }

    // A bare speedup above the prediction would seem to contradict the ceiling, so it is called "about that".
    let speedup = &curves.speedups[0];
    let is_above_law = !bounds::is_within(ceiling.reached[0], ceiling.predicted);
    if is_above_law {
        format!(", and {reach_phrase} about that ({speedup})")
    } else {
        format!(", and {reach_phrase} {speedup}")
    }
}

/// Ends the sentence with the main cause of the gap: ", mainly because of conflicts.", or just a full stop.
fn cause_clause(ceiling: &Ceiling, curves: &NamedCurves, limit: &Limit<'_>) -> String {
    match &ceiling.cause {
        None => ".".to_owned(),
        Some(MainCause::Inherent { cause, is_most }) => {
            let because = format!("{} because of {}", if *is_most { "mainly" } else { "partly" }, causes::name(cause));
            if curves.speedups.len() == 1 {
                format!(", {because}.")
            } else {
                format!(". {} falls short {because}.", conditions::capitalised(&curves.first_speedup_reference()))
            }
        }
        Some(MainCause::Removable(cause, speedup)) => {
            let is_already_named = limit.resource == Some(cause);
            let opening =
                if is_already_named { "Without it".to_owned() } else { conditions::capitalised(&without(cause)) };
            let improved = times_distinct_from(*speedup, ceiling.reached[0], ceiling.predicted);
            format!(". {opening}, {} would be {improved}.", curves.first_speedup_reference())
        }
    }
}

/// The lowest ceiling on the speedup, in words.
struct Limit<'a> {
    text: String,
    /// True if the finding has a single curve, and the text already says which speedup that curve reaches.
    includes_simulated_speedup: bool,
    /// The shared resource that sets the limit, if one does.
    resource: Option<&'a Cause>,
}

/// A limit on the speedup that is tighter than the law.
struct TighterLimit<'a> {
    speedup: f64,
    /// The shared resource that sets the limit, or `None` if the critical path does.
    resource: Option<&'a Cause>,
}

/// Describes the tightest limit on the speedup: a shared resource, the critical path, or else the law itself.
/// `is_selection` is true if the sweep has more curves than the sentence names.
fn lowest_limit<'a>(
    words: &FindingWords<'_>,
    finding: &Finding,
    ceiling: &'a Ceiling,
    is_selection: bool,
) -> Limit<'a> {
    let team = limited_team(words, finding.rows[0], ceiling);
    match tighter_limit(words, finding, ceiling, is_selection) {
        Some(tighter) => describe_tighter_limit(words, ceiling, &team, &tighter),
        None => Limit {
            text: describe_law_limit(words, ceiling, &team, is_selection),
            includes_simulated_speedup: false,
            resource: None,
        },
    }
}

/// Compares the law with a tighter limit: "Amdahl's law allows 8 agents 4.7x, but the critical path only 3.0x".
fn describe_tighter_limit<'a>(
    words: &FindingWords<'_>,
    ceiling: &Ceiling,
    team: &str,
    tighter: &TighterLimit<'a>,
) -> Limit<'a> {
    let TighterLimit { speedup, resource } = *tighter;
    let allowance = allowance_clause(words, ceiling, team);
    let name = resource.map_or_else(|| "the critical path".to_owned(), causes::name);
    let tighter_speedup = times_distinct_from(speedup, ceiling.predicted, ceiling.predicted);

    // A single curve has reached the limit if both speedups are printed as the same number.
    let is_at_limit =
        ceiling.curves == 1 && times(speedup, ceiling.predicted) == times(highest_reached(ceiling), ceiling.predicted);
    let text = if is_at_limit {
        format!("{allowance}, but {} {tighter_speedup}, the limit of {name}", reach_phrase(words))
    } else {
        format!("{allowance}, but {name} only {tighter_speedup}")
    };
    Limit { text, includes_simulated_speedup: is_at_limit, resource }
}

/// States the limit that the law itself sets: "Amdahl's law caps 8 agents at 4.7x", or "Gustafson's law allows 8 agents
/// 7.3x the work per hour on a growing job".
fn describe_law_limit(words: &FindingWords<'_>, ceiling: &Ceiling, team: &str, is_selection: bool) -> String {
    let law = law_name(ceiling.law);
    let predicted = format_prediction(ceiling.predicted);
    match ceiling.law {
        SerialLaw::Gustafson => {
            format!("{} the work per hour on a growing job", allowance_clause(words, ceiling, team))
        }
        // The law is no strict maximum for this job, or a simulated team exceeds it.
        SerialLaw::Amdahl if !ceiling.is_cap => format!("{law}'s law predicts {predicted} for {team}"),
        SerialLaw::Amdahl if is_selection => {
            format!("{law}'s law caps {team} at {predicted}, and no team beats that")
        }
        SerialLaw::Amdahl => format!("{law}'s law caps {team} at {predicted}"),
    }
}

/// Returns a clause such as "Amdahl's law allows 8 agents 4.7x".
fn allowance_clause(words: &FindingWords<'_>, ceiling: &Ceiling, team: &str) -> String {
    let law = law_name(ceiling.law);
    let predicted = format_prediction(ceiling.predicted);
    if words.terms.is_workflow {
        // For a workflow, `team` ends in a number. The speedup comes first, because two numbers in a row read as one.
        format!("{law}'s law allows {predicted} at {team}")
    } else {
        format!("{law}'s law allows {team} {predicted}")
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

fn highest_reached(ceiling: &Ceiling) -> f64 {
    ceiling.reached.iter().copied().fold(0.0, f64::max)
}

/// Returns the limit of a shared resource if it applies to all named curves, or else the limit of the critical path.
fn tighter_limit<'a>(
    words: &FindingWords<'_>,
    finding: &Finding,
    ceiling: &'a Ceiling,
    is_selection: bool,
) -> Option<TighterLimit<'a>> {
    let highest = highest_reached(ceiling);
    if let Some((cause, allowed_speedup)) = &ceiling.resource
        && !is_selection
        && highest <= RESOURCE_TOLERANCE * allowed_speedup
        && applies_to_all_rows(words, finding, cause)
    {
        // The limit of a resource is itself measured, so a team close to that limit counts as having reached it.
        let is_close_to_limit = RESOURCE_TOLERANCE * highest >= *allowed_speedup;
        let speedup = if is_close_to_limit { highest } else { *allowed_speedup };
        return Some(TighterLimit { speedup, resource: Some(cause) });
    }
    ceiling.critical_path.map(|speedup| TighterLimit { speedup, resource: None })
}

/// Returns true if the limit of a resource, which was measured for the first row, holds for all rows of the finding.
fn applies_to_all_rows(words: &FindingWords<'_>, finding: &Finding, resource: &Cause) -> bool {
    let conditions = words.summary.conditions(finding.rows[0]);
    let has_same_conditions = finding.rows.iter().all(|&row| words.summary.conditions(row) == conditions);
    // Some architectures bring their own resource, such as a merge queue, which does not limit the other architectures.
    let is_used_by_all =
        finding.rows.len() == 1 || words.summary.job().is_some_and(|job| job.shared.contains(resource));
    has_same_conditions && is_used_by_all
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
    let subject = if words.terms.is_workflow { "A higher concurrency is" } else { "More agents are" };
    let why = causes.and_then(grounds::reason).map_or(String::new(), |reason| format!(" because {reason}"));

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
