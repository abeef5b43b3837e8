//! Presents a diagnosis in words, as JSON, and as a picture. Every command that names a cause uses this module.
//!
//! A diagnosis reruns a team with one cause of loss removed at a time, such as conflicts, and measures the effect. A
//! remedy is a change of settings that wins back some of a loss.

use serde_json::{Value, json};

use crate::experiment::causes::{
    Cause, CauseFinding, Diagnosis, NO_CHANGE, NOTABLE, NOTABLE_SAVING, PairedEffect, Remedy, RemedyGoal,
};
use crate::experiment::summary::findings::{Claim, DiagnosedTeam, Finding, Loss, of_diagnosis};
use crate::problem::{one_line, plural};
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::number::{self, whole_percent as percent};
use crate::report::render::shell::shell_words;
use crate::report::wording::conditions::capitalised;
use crate::scaling::Interval;
use crate::scenario::TEAM_SIZE;

/// The heading above the picture.
pub(crate) const HEADING: &str = "What holds the team back";
/// A sentence names at most this many causes after the first.
const RUNNERS_UP: usize = 2;
/// A sentence names at most this many roles.
const MOST_ROLES: usize = 4;
/// A picture has at most this many bars.
const MOST_BARS: usize = 8;
/// If all bars are below this share, their axis needs fractions of a percent.
const SMALL_BAR: f64 = 0.05;
/// The highest value that a hint suggests for `diagnosis.runs`.
const MOST_SUGGESTED_RUNS: usize = 1000;

/// Names a cause, with the same words in sentences, tables and charts.
pub(crate) fn name(cause: &Cause) -> String {
    with_details(cause.kind.name, cause)
}

/// Names a cause without an article, for the label of a band.
pub(crate) fn label(cause: &Cause) -> String {
    with_details(cause.kind.label, cause)
}

/// Appends to `name` the resource that the cause concerns, or a note that the cause is a tuned value.
fn with_details(name: &str, cause: &Cause) -> String {
    let key = cause.kind.key;
    if let Some(resource) = &cause.resource {
        if key == "resource" {
            return format!("{name} \"{}\"", one_line(resource));
        }
        // A resource that is named like its cause would add nothing.
        if matches!(key, "review" | "tests") && resource != key {
            return format!("{name} ({})", one_line(resource));
        }
    }
    if cause.is_tuned { format!("{name} (a tuned value)") } else { name.to_owned() }
}

/// Returns any warning on a stream, the findings of a diagnosis, and the ranking of a workflow's roles, one per line.
pub(crate) fn lines(diagnosis: &Diagnosis) -> Vec<String> {
    let findings = of_diagnosis(diagnosis, &[]);
    // Without prices, an extra cost is only a number of tokens. It is left out if no remedy can lower it.
    let shown = findings.iter().filter(|finding| diagnosis.has_prices || !is_inherent_cost(finding, diagnosis));

    let mut lines = Vec::from_iter(diagnosis.stream.as_ref().map(|note| note.text().to_owned()));
    lines.extend(shown.map(|finding| text(finding, "", &name)));
    lines.extend(roles(diagnosis));
    lines
}

/// Returns true if the finding is about an extra cost that is inherent in having a team, and that no remedy lowers.
pub(crate) fn is_inherent_cost(finding: &Finding, diagnosis: &Diagnosis) -> bool {
    let Claim::Loss(Loss { goal: RemedyGoal::Cost, causes, .. }) = &finding.claim else { return false };
    let (cause, _) = &causes[0];
    cause.is_inherent() && diagnosis.findings.iter().all(|other| other.cause != *cause || other.remedies.is_empty())
}

/// Returns the sentence that ranks the roles and tools of a workflow.
pub(crate) fn roles(diagnosis: &Diagnosis) -> Option<String> {
    roles_at(diagnosis, "")
}

/// Ranks the [`roles`] at one point of a sweep: "Halving the time of A saves 30 % (B 12 %, C 5 %)." The words `place`
/// name the point, and follow the first saving.
pub(crate) fn roles_at(diagnosis: &Diagnosis, place: &str) -> Option<String> {
    let ((top_role, effect), others) = diagnosis.roles.split_first()?;
    if time_saved_percent(effect) == percent(0.0) {
        return None;
    }

    let others: Vec<_> = others.iter().filter(|(_, effect)| time_saved_percent(effect) != percent(0.0)).collect();
    let mut named: Vec<_> = others
        .iter()
        .take(MOST_ROLES - 1)
        .map(|(role, effect)| format!("{role} {}", time_saved_percent(effect)))
        .collect();
    if others.len() >= MOST_ROLES {
        named.push("others less".to_owned());
    }
    let others = if named.is_empty() { String::new() } else { format!(" ({})", named.join(", ")) };
    Some(format!("Halving the time of {top_role} saves {}{place}{others}.", time_saved_percent(effect)))
}

fn time_saved_percent(effect: &PairedEffect) -> String {
    percent(effect.time.estimate.max(0.0))
}

/// Describes a finding of a diagnosis. `team_phrase`, such as " with 8 agents", names the team if it is not obvious
/// which one is meant. `describe` names the largest cause.
pub(crate) fn text(finding: &Finding, team_phrase: &str, describe: &dyn Fn(&Cause) -> String) -> String {
    match &finding.claim {
        Claim::Loss(loss) => loss_text(loss, team_phrase, describe),
        Claim::Remedy { .. } => format!("Try {}", remedy_for(finding, team_phrase).unwrap_or_default()),
        Claim::Split { task, effect, team } => {
            let outcome = describe_effect(*team, effect);
            format!("Split \"{}\" into two parallel halves:{} {outcome}.", one_line(task), with_comma(team_phrase))
        }
        _ => String::new(),
    }
}

/// The cause or pair of causes that a sentence on a loss is about.
struct LossSubject<'a> {
    name: String,
    /// The effect of removing the subject.
    effect: &'a PairedEffect,
    /// The words for removing the subject, such as "without both".
    removal: &'a str,
    /// The number of causes that `name` covers.
    cause_count: usize,
}

/// Picks the largest cause of a loss. Two causes are picked together if they hide each other, which means that removing
/// only one of them gains little while the other remains.
fn loss_subject<'a>(loss: &'a Loss, describe: &dyn Fn(&Cause) -> String) -> LossSubject<'a> {
    let (first, first_effect) = &loss.causes[0];
    if let Some(joint_effect) = &loss.together
        && let Some((second, _)) = loss.causes.get(1)
    {
        let name = format!("{} and {}, which hide each other", describe(first), describe(second));
        return LossSubject { name, effect: joint_effect, removal: "without both", cause_count: 2 };
    }
    LossSubject { name: describe(first), effect: first_effect, removal: first.kind.off, cause_count: 1 }
}

/// Describes the largest cause of a loss, and what removing it would gain. For example: "Bottleneck: conflicts. The job
/// would take 30 % less time without ..."
fn loss_text(loss: &Loss, team: &str, describe: &dyn Fn(&Cause) -> String) -> String {
    let title = match loss.goal {
        RemedyGoal::Cost => "Largest extra cost",
        RemedyGoal::Quality => "Largest loss of quality",
        RemedyGoal::Completion | RemedyGoal::Time => "Bottleneck",
    };
    format!("{title}{team}: {}", cause_and_gain(loss, describe))
}

/// Describes a loss beside a label that gives its kind.
pub(crate) fn loss_sentences(loss: &Loss) -> String {
    capitalised(&cause_and_gain(loss, &name))
}

fn cause_and_gain(loss: &Loss, describe: &dyn Fn(&Cause) -> String) -> String {
    let LossSubject { name: subject, effect, removal, cause_count } = loss_subject(loss, describe);
    let gain = match loss.goal {
        RemedyGoal::Cost => format!("The job would {}", cost_saving_clause(loss.team, effect)),
        RemedyGoal::Quality => format!("Quality would be {} higher", points(effect.quality.estimate)),
        RemedyGoal::Completion => {
            let DiagnosedTeam { completed, runs, .. } = loss.team;
            format!("{completed} of {runs} runs finish; {} would", completed_after(loss.team, effect))
        }
        RemedyGoal::Time if loss.team.is_overloaded => return format!("{subject}."),
        RemedyGoal::Time => time_saving_clause(loss.team, effect),
    };

    let others = loss.causes[cause_count..].iter().map(|(cause, effect)| (cause, effect.on(loss.goal).estimate));
    format!("{subject}. {gain} {removal}.{}", runners_up(others))
}

/// Returns a clause such as "The job would take 30 % less time and cost 20 % less".
fn time_saving_clause(team: DiagnosedTeam, effect: &PairedEffect) -> String {
    let subject = if !team.has_arrivals {
        "The job"
    } else if team.is_workflow {
        "The slowest requests"
    } else {
        "Tasks"
    };
    let cost = if team.has_stated_spending && effect.improves(RemedyGoal::Cost, NOTABLE_SAVING) {
        format!(" and {}", cost_saving_clause(team, effect))
    } else {
        String::new()
    };
    format!("{subject} would take {} less time{cost}", percent(effect.time.estimate))
}

/// Explains why a diagnosis names no bottleneck. This is not a finding, so it appears only in the details.
/// `team_phrase`, such as " with 8 agents", names the team if there are several.
pub(crate) fn without_bottleneck(diagnosis: &Diagnosis, team_phrase: &str) -> Option<String> {
    if diagnosis.main_causes().next().is_some() || !diagnosis.roles.is_empty() {
        return None;
    }
    if diagnosis.runs == 0 {
        return Some(
            "The bottleneck is not studied for a job of this size; --set diagnosis.runs=2 studies it.".to_owned(),
        );
    }
    if diagnosis.goal() == RemedyGoal::Time {
        return Some(format!("No overhead takes {} of the time{team_phrase}.", percent(NOTABLE)));
    }

    let finish = format!("{} of {} runs finish", diagnosis.completed, diagnosis.runs);
    let more = format!("--set diagnosis.runs={} adds runs", diagnosis.runs.min(MOST_SUGGESTED_RUNS));
    if diagnosis.fails_regardless {
        return Some(format!("{finish}, and removing any one cause does not change that."));
    }
    Some(match &diagnosis.likely_failure {
        Some(cause) => format!("{finish}, possibly because of {}. That is too few to be sure; {more}.", name(cause)),
        None => format!("{finish}, and these runs are too few to tell why; {more}."),
    })
}

/// Names the causes that follow the main cause: " Also: errors (12 %).", with a leading space. The text is empty if
/// there are none.
pub(crate) fn runners_up<'a>(causes: impl Iterator<Item = (&'a Cause, f64)>) -> String {
    let named: Vec<_> =
        causes.take(RUNNERS_UP).map(|(cause, share)| format!("{} ({})", name(cause), percent(share))).collect();
    if named.is_empty() { String::new() } else { format!(" Also: {}.", named.join(", ")) }
}

/// Returns the options of a remedy and what they gain, as the words after "try"; `None` for another finding.
pub(crate) fn remedy(finding: &Finding) -> Option<String> {
    remedy_for(finding, "")
}

fn remedy_for(finding: &Finding, team_phrase: &str) -> Option<String> {
    let Claim::Remedy { goal, set, arguments, effect, team } = &finding.claim else { return None };

    let outcome = remedy_outcome(*goal, *team, effect);
    // A remedy that sets the size is about another team than the diagnosed one.
    let team_phrase = if set.iter().any(|setting| setting.starts_with(TEAM_SIZE)) { "" } else { team_phrase };
    Some(format!("{}:{} {outcome}.", shell_words(arguments), with_comma(team_phrase)))
}

/// Words a remedy that only changes the size of the team, as in "Try 12 agents (-n 12): 15 % less time."
pub(crate) fn resizing(finding: &Finding) -> Option<String> {
    let Claim::Remedy { goal, set, effect, team, .. } = &finding.claim else { return None };
    let [setting] = set.as_slice() else { return None };
    let (TEAM_SIZE, size) = setting.split_once('=')? else { return None };
    Some(format!("Try {} (-n {size}): {}.", plural(size, "agent"), remedy_outcome(*goal, *team, effect)))
}

fn remedy_outcome(goal: RemedyGoal, team: DiagnosedTeam, effect: &PairedEffect) -> String {
    if goal != RemedyGoal::Completion {
        return describe_effect(team, effect);
    }
    let gain = format!("{} of {} runs finish", completed_after(team, effect), team.runs);
    Changes { gains: vec![gain], ..list_changes(team, effect) }.to_text()
}

fn with_comma(phrase: &str) -> String {
    if phrase.is_empty() { String::new() } else { format!("{phrase},") }
}

/// Returns the number of runs that would complete with this effect.
fn completed_after(team: DiagnosedTeam, effect: &PairedEffect) -> f64 {
    let runs = team.runs as f64;
    (team.completed as f64 + effect.completion.estimate * runs).round().min(runs)
}

fn cost_saving_clause(team: DiagnosedTeam, effect: &PairedEffect) -> String {
    let share = percent(effect.cost.estimate);
    if team.has_prices { format!("cost {share} less") } else { format!("use {share} fewer tokens") }
}

/// Describes an effect: "20 % less time, but 5 % higher cost".
fn describe_effect(team: DiagnosedTeam, effect: &PairedEffect) -> String {
    list_changes(team, effect).to_text()
}

/// The words for a metric that is better the lower it is.
struct MetricWords {
    name: &'static str,
    decrease: &'static str,
    increase: &'static str,
}

fn time_words(team: DiagnosedTeam) -> MetricWords {
    if !team.has_arrivals {
        MetricWords { name: "time", decrease: "less time", increase: "more time" }
    } else if team.is_workflow {
        MetricWords { name: "p95 latency", decrease: "lower p95 latency", increase: "higher p95 latency" }
    } else {
        MetricWords { name: "response time", decrease: "shorter response time", increase: "longer response time" }
    }
}

fn spending_words(team: DiagnosedTeam) -> MetricWords {
    if team.has_prices {
        MetricWords { name: "cost", decrease: "lower cost", increase: "higher cost" }
    } else {
        MetricWords { name: "number of tokens", decrease: "fewer tokens", increase: "more tokens" }
    }
}

/// Phrases on how an effect changes the figures of a team.
#[derive(Default)]
struct Changes {
    /// The figures that improve or stay the same.
    gains: Vec<String>,
    /// The figures that get worse.
    losses: Vec<String>,
}

impl Changes {
    /// Adds the phrase for a figure that falls by the share `saving`. A negative saving is an increase.
    fn add_saving(&mut self, saving: f64, words: &MetricWords) {
        if saving.abs() < NO_CHANGE {
            self.gains.push(format!("the same {}", words.name));
        } else if saving > 0.0 {
            self.gains.push(format!("{} {}", percent(saving), words.decrease));
        } else {
            self.losses.push(format!("{} {}", percent(-saving), words.increase));
        }
    }

    /// Adds the phrase for a change in quality, unless the change is negligible.
    fn add_quality_gain(&mut self, gain: f64) {
        if gain.abs() < NO_CHANGE {
            return;
        }
        if gain > 0.0 {
            self.gains.push(format!("quality {} higher", points(gain)));
        } else {
            self.losses.push(format!("quality {} lower", points(-gain)));
        }
    }

    fn to_text(&self) -> String {
        let parts = [self.gains.join(", "), self.losses.join(" and ")];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", but ")
    }
}

fn list_changes(team: DiagnosedTeam, effect: &PairedEffect) -> Changes {
    let mut changes = Changes::default();
    if team.is_overloaded && effect.time.estimate >= NO_CHANGE {
        changes.gains.push(time_words(team).decrease.to_owned());
    } else {
        changes.add_saving(effect.time.estimate, &time_words(team));
    }
    if team.has_stated_spending {
        changes.add_saving(effect.cost.estimate, &spending_words(team));
    }
    if team.has_arrivals && effect.makespan.estimate <= -NO_CHANGE {
        changes.losses.push(format!("the whole job takes {} longer", percent(-effect.makespan.estimate)));
    }

    changes.add_quality_gain(effect.quality.estimate);
    if effect.completion.estimate <= -NO_CHANGE {
        changes.losses.push(format!("{} fewer runs finish", percent(-effect.completion.estimate)));
    }
    changes
}

/// Formats a share as percentage points.
fn points(share: f64) -> String {
    format!("{:.0} points", 100.0 * share)
}

/// Returns the value of the key `causes`; null if the team was not studied.
pub(crate) fn to_json(diagnosis: Option<&Diagnosis>) -> Value {
    let Some(diagnosis) = diagnosis.filter(|diagnosis| diagnosis.runs > 0) else { return Value::Null };

    let mut entries: Vec<Value> = diagnosis.findings.iter().map(finding_json).collect();
    if let Some(joint) = &diagnosis.joint
        && let Some(first) = entries.first_mut()
    {
        first["together_with"] = effect_json(json!({ "cause": joint.causes[1].kind.key }), &joint.effect);
    }

    if let Some((task, effect)) = &diagnosis.split
        && let Some(index) = diagnosis.findings.iter().position(|finding| finding.cause.is_about_tasks())
    {
        entries[index]["split"] = effect_json(json!({ "task": task }), effect);
    }

    insert_role_entries(&mut entries, diagnosis);
    entries.into()
}

/// Adds an entry for each role or tool of a workflow, with the effect of halving its time.
fn insert_role_entries(entries: &mut Vec<Value>, diagnosis: &Diagnosis) {
    for (role, effect) in &diagnosis.roles {
        // The value of "cause" is also the key under which the entry holds the name.
        let entry = effect_json(
            json!({ "cause": role.key(), role.key(): role.name, "time_factor": 0.5, "remedy": null }),
            effect,
        );
        // If the entries are ranked by time, the role goes before the first entry that saves less.
        let place = if diagnosis.goal() == RemedyGoal::Time {
            entries.iter().position(|other| other["time_saved"].as_f64() < entry["time_saved"].as_f64())
        } else {
            None
        };
        entries.insert(place.unwrap_or(entries.len()), entry);
    }
}

pub(super) fn finding_json(finding: &CauseFinding) -> Value {
    let mut entry = effect_json(json!({ "cause": finding.cause.kind.key }), &finding.effect);
    if let Some(resource) = &finding.cause.resource {
        entry["resource"] = resource.as_str().into();
    }
    if finding.cause.is_tuned {
        entry["tuned"] = true.into();
    }

    entry["remedy"] = Value::Null;
    for Remedy { goal, set, effect, .. } in &finding.remedies {
        let key = match goal {
            RemedyGoal::Completion | RemedyGoal::Time => "remedy",
            RemedyGoal::Cost => "cost_remedy",
            RemedyGoal::Quality => "quality_remedy",
        };
        entry[key] = effect_json(json!({ "set": set }), effect);
    }
    entry
}

/// Adds the figures of an effect to a JSON object, rounded to four decimals.
pub(super) fn effect_json(mut object: Value, effect: &PairedEffect) -> Value {
    let PairedEffect { time, cost, makespan, quality, completion } = *effect;
    let figures = [
        ("time_saved", time),
        ("cost_saved", cost),
        ("quality_gained", quality),
        ("completion_gained", completion),
        ("makespan_saved", makespan),
    ];
    for (key, figure) in figures {
        // Adding zero turns -0.0 into 0.0.
        object[key] = ((figure.estimate * 1e4).round() / 1e4 + 0.0).into();
    }
    object
}

/// Draws what removing each cause would save, for a page: the time, and the cost.
pub(crate) fn picture(diagnosis: &Diagnosis) -> Option<String> {
    picture_at(diagnosis, "", Vec::new())
}

/// Draws the [`picture`] at one point of a sweep, which the words `place` name below each title. `steps` has the share
/// of the time that halving each step saves at that point. If it is empty, the shares of the diagnosis are drawn.
pub(crate) fn picture_at(diagnosis: &Diagnosis, place: &str, mut steps: Vec<(String, Interval)>) -> Option<String> {
    if steps.is_empty() {
        steps.extend(diagnosis.roles.iter().map(|(role, effect)| (role.to_string(), effect.time)));
    }
    let main_title = if diagnosis.goal() == RemedyGoal::Time { "Time saved" } else { "More runs that finish" };
    let cost = if diagnosis.has_prices { "Cost saved" } else { "Tokens saved" };

    let mut charts = String::new();
    for (goal, title) in [(diagnosis.goal(), main_title), (RemedyGoal::Cost, cost)] {
        let shown = diagnosis.findings.iter().filter(|finding| finding.effect.improves(goal, NO_CHANGE));
        let effects = shown.map(|finding| (name(&finding.cause), finding.effect.on(goal)));
        charts.extend(bars(&format!("{title} without each cause"), place, effects));
    }
    charts.extend(bars("Time saved by halving each step", place, steps.into_iter()));
    (!charts.is_empty()).then(|| format!("<div class=\"grid\">{charts}</div>"))
}

/// Draws a bar for each share. The effects of causes overlap, so the bars are never stacked.
fn bars(title: &str, place: &str, effects: impl Iterator<Item = (String, Interval)>) -> Option<String> {
    let mut bars: Vec<ValueBar> = effects.map(|(name, value)| ValueBar::new(name, 0, value)).collect();
    bars.sort_by(|a, b| b.value.estimate.total_cmp(&a.value.estimate));
    bars.truncate(MOST_BARS);
    let point = if place.is_empty() { String::new() } else { format!("Simulated{place}. ") };
    let subtitle = format!("{point}Each is a separate experiment, so the bars do not add up.");
    let is_small = bars.iter().all(|bar| bar.value.estimate.abs() < SMALL_BAR);
    let axis = ChartAxis::new("", if is_small { small_percent } else { number::percent });
    BarChart { title: title.to_owned(), subtitle, axis, bars, is_narrow: true }.to_svg(false)
}

/// Formats a share to a hundredth of a percent at most.
fn small_percent(share: f64) -> String {
    number::percent_of((share * 10_000.0).round() / 10_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_savings_have_an_axis_in_fractions_of_a_percent() {
        let saving = Interval { estimate: 0.008, half_width: 0.012 };

        let svg = bars("Time saved", "", [("lookup".to_owned(), saving)].into_iter()).expect("a chart");

        assert!(svg.contains(">0.8 %<") && svg.contains(">1.5 %<") && !svg.contains("-0 %"), "{svg}");
    }
}
