//! A diagnosis in words, as JSON, and as a picture. Every command that names a cause uses these.

use serde_json::{Value, json};

use crate::experiment::causes::{Cause, Diagnosis, Effect, Finding, Goal, NOTABLE, Remedy};
use crate::problem::one_line;
use crate::report::render::chart::axis::ChartAxis;
use crate::report::render::chart::bars::{BarChart, ValueBar};
use crate::report::render::number;
use crate::report::render::shell::shell_word;
use crate::scaling::Interval;

/// The heading above the picture.
pub(crate) const HEADING: &str = "What holds the team back";
/// Most causes that follow the first in a sentence.
const RUNNERS_UP: usize = 2;
/// Most bars in a picture.
const MOST_BARS: usize = 8;
/// A smaller change is reported as none.
const NEGLIGIBLE: f64 = 0.015;

/// Names a cause in a sentence.
pub(crate) fn name(cause: &Cause) -> String {
    match &cause.resource {
        Some(resource) if cause.kind.key == "resource" => format!("the resource \"{}\"", one_line(resource)),
        Some(resource) if ["review", "tests"].contains(&cause.kind.key) && resource != cause.kind.key => {
            format!("{} ({})", cause.kind.name, one_line(resource))
        }
        _ => cause.kind.name.to_owned(),
    }
}

/// Names a cause in a table or a chart.
pub(crate) fn label(cause: &Cause) -> String {
    match &cause.resource {
        Some(resource) => one_line(resource).into_owned(),
        None => cause.kind.key.replace('_', " "),
    }
}

/// Returns the bottleneck, the remedies, and the largest causes of cost and of lost quality, a line each. `team` follows
/// the word "Bottleneck" if the reader would not know which team is meant.
pub(crate) fn lines(diagnosis: &Diagnosis, team: &str) -> Vec<String> {
    [vec![bottleneck(diagnosis, team, &name)], consequences(diagnosis, true)].concat()
}

/// Returns the sentences on the largest cause, which `describe` names.
pub(crate) fn bottleneck(diagnosis: &Diagnosis, team: &str, describe: &dyn Fn(&Cause) -> String) -> String {
    if diagnosis.runs == 0 {
        return format!("Bottleneck{team}: not studied for a job of this size; --set diagnosis.runs=2 studies it.");
    }
    let (goal, mut causes) = (diagnosis.goal(), diagnosis.main_causes().map(|(_, finding)| finding));
    let finish = format!("{} of {} runs finish", diagnosis.completed, diagnosis.runs);
    let Some(first) = causes.next() else {
        return if goal == Goal::Completion {
            format!("Bottleneck{team}: unknown. {finish}, and removing any one cause does not change that.")
        } else {
            format!("Bottleneck{team}: only the work itself. No overhead takes {} of the time.", percent(NOTABLE))
        };
    };
    let (what, effect, off) = match &diagnosis.joint {
        Some(joint) => {
            causes.next();
            let [first, second] = joint.causes.each_ref().map(describe);
            (format!("{first} and {second}, which hide each other"), &joint.effect, "without both")
        }
        None => (describe(&first.cause), &first.effect, first.cause.kind.off),
    };
    let gain = if goal == Goal::Completion {
        format!("{finish}; {} would", completed_after(diagnosis, effect))
    } else {
        let subject = if diagnosis.has_arrivals { "Tasks" } else { "The job" };
        let is_dearest = diagnosis.largest(Goal::Cost).is_some_and(|(_, dearest)| dearest.cause == first.cause);
        let cost = if is_dearest { format!(" and {}", costs_less(diagnosis, effect)) } else { String::new() };
        format!("{subject} would take {} less time{cost}", percent(effect.time.estimate))
    };
    let next = |finding: &Finding| format!("{} ({})", name(&finding.cause), percent(finding.effect.on(goal).estimate));
    let next: Vec<String> = causes.take(RUNNERS_UP).map(next).collect();
    let next = if next.is_empty() { String::new() } else { format!(" Next: {}.", next.join(", ")) };
    format!("Bottleneck{team}: {what}. {gain} {off}.{next}")
}

/// Returns the lines that follow the bottleneck. The largest cause of cost is left out unless it `names_cost`.
pub(crate) fn consequences(diagnosis: &Diagnosis, names_cost: bool) -> Vec<String> {
    let mut lines = Vec::from_iter(remedy(diagnosis, diagnosis.goal()));
    if let Some((task, effect)) = &diagnosis.split {
        lines.push(format!("Split \"{}\" into two parallel halves: {}.", one_line(task), gains(diagnosis, effect)));
    }
    let first = diagnosis.main_causes().next().map(|(index, _)| index).filter(|_| diagnosis.goal() == Goal::Time);
    if let Some((_, Finding { cause, effect, .. })) =
        diagnosis.largest(Goal::Cost).filter(|it| names_cost && Some(it.0) != first)
    {
        let less = costs_less(diagnosis, effect);
        lines.push(format!("Largest cost: {}. The job would {less} {}.", name(cause), cause.kind.off));
    }
    lines.extend(remedy(diagnosis, Goal::Cost));
    if let Some((_, Finding { cause, effect, .. })) = diagnosis.largest(Goal::Quality) {
        let (cause, gain, off) = (name(cause), points(effect.quality.estimate), cause.kind.off);
        lines.push(format!("Largest loss of quality: {cause}. It would be {gain} higher {off}."));
    }
    lines.extend(remedy(diagnosis, Goal::Quality));
    lines
}

/// Returns the sentence on the remedy for a goal, if one helped.
pub(crate) fn remedy(diagnosis: &Diagnosis, goal: Goal) -> Option<String> {
    let remedy = diagnosis.findings.iter().flat_map(|finding| &finding.remedies).find(|remedy| remedy.goal == goal)?;
    let options: Vec<String> = remedy.set.iter().map(|setting| format!("--set {}", shell_word(setting))).collect();
    let effect = if goal == Goal::Completion {
        format!("{} of {} runs finish", completed_after(diagnosis, &remedy.effect), diagnosis.runs)
    } else {
        gains(diagnosis, &remedy.effect)
    };
    Some(format!("Try {}: {effect}.", options.join(" ")))
}

fn completed_after(diagnosis: &Diagnosis, effect: &Effect) -> f64 {
    let runs = diagnosis.runs as f64;
    (diagnosis.completed as f64 + effect.completion.estimate * runs).round().min(runs)
}

fn costs_less(diagnosis: &Diagnosis, effect: &Effect) -> String {
    let share = percent(effect.cost.estimate);
    if diagnosis.has_prices { format!("cost {share} less") } else { format!("use {share} fewer tokens") }
}

/// Describes an effect on time, cost and, if it changes, quality.
fn gains(diagnosis: &Diagnosis, effect: &Effect) -> String {
    let change = |saved: Interval, noun: &str, [less, more]: [&str; 2]| match saved.estimate {
        gain if gain.abs() < NEGLIGIBLE => format!("the same {noun}"),
        gain => format!("{} {} {noun}", percent(gain.abs()), if gain > 0.0 { less } else { more }),
    };
    let time = change(effect.time, "time", ["less", "more"]);
    let cost = change(effect.cost, if diagnosis.has_prices { "cost" } else { "token use" }, ["lower", "higher"]);
    match effect.quality.estimate {
        gain if gain.abs() < NEGLIGIBLE => format!("{time}, {cost}"),
        gain => {
            format!("{time}, {cost}, quality {} {}", points(gain.abs()), if gain > 0.0 { "higher" } else { "lower" })
        }
    }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", 100.0 * share)
}

fn points(share: f64) -> String {
    format!("{:.0} points", 100.0 * share)
}

/// Returns the value of the key `causes`; null if the team was not studied.
pub(crate) fn to_json(diagnosis: Option<&Diagnosis>) -> Value {
    let Some(diagnosis) = diagnosis.filter(|diagnosis| diagnosis.runs > 0) else { return Value::Null };
    let entry = |finding: &Finding| {
        let mut entry = effect_json(json!({ "cause": finding.cause.kind.key }), &finding.effect);
        if let Some(resource) = &finding.cause.resource {
            entry["resource"] = resource.as_str().into();
        }
        entry["remedy"] = Value::Null;
        for Remedy { goal, set, effect } in &finding.remedies {
            let key = match goal {
                Goal::Completion | Goal::Time => "remedy",
                Goal::Cost => "cost_remedy",
                Goal::Quality => "quality_remedy",
            };
            entry[key] = effect_json(json!({ "set": set }), effect);
        }
        entry
    };
    let mut entries: Vec<Value> = diagnosis.findings.iter().map(entry).collect();
    if let Some((first, joint)) = entries.first_mut().zip(diagnosis.joint.as_ref()) {
        first["together_with"] = effect_json(json!({ "cause": joint.causes[1].kind.key }), &joint.effect);
    }
    let about_tasks = diagnosis.findings.iter().position(|finding| finding.cause.is_about_tasks());
    if let Some((index, (task, effect))) = about_tasks.zip(diagnosis.split.as_ref()) {
        entries[index]["split"] = effect_json(json!({ "task": task }), effect);
    }
    entries.into()
}

fn effect_json(mut object: Value, effect: &Effect) -> Value {
    let Effect { time, cost, quality, completion } = *effect;
    let figures =
        [("time_saved", time), ("cost_saved", cost), ("quality_gained", quality), ("completion_gained", completion)];
    for (key, figure) in figures {
        // Adding zero turns -0.0 into 0.0.
        object[key] = ((figure.estimate * 1e4).round() / 1e4 + 0.0).into();
    }
    object
}

/// Draws what removing each cause would save, for a page: the time, and the cost.
pub(crate) fn picture(diagnosis: &Diagnosis) -> Option<String> {
    let first = if diagnosis.goal() == Goal::Time { "Time saved" } else { "More runs that finish" };
    let cost = if diagnosis.has_prices { "Cost saved" } else { "Tokens saved" };
    let picture = |(goal, what): (Goal, &str)| {
        let shown = diagnosis.findings.iter().filter(|finding| finding.effect.improves(goal, NEGLIGIBLE));
        bars(&format!("{what} without each cause"), shown.map(|it| (&it.cause, it.effect.on(goal))), number::percent)
    };
    let charts: String = [(diagnosis.goal(), first), (Goal::Cost, cost)].into_iter().filter_map(picture).collect();
    (!charts.is_empty()).then(|| format!("<div class=\"grid\">{charts}</div>"))
}

/// Draws a bar for each cause. Their effects overlap, so the bars are never stacked.
pub(crate) fn bars<'a>(
    title: &str,
    effects: impl Iterator<Item = (&'a Cause, Interval)>,
    shown: fn(f64) -> String,
) -> Option<String> {
    let bar = |(cause, value)| ValueBar { name: label(cause), style: 0, value, is_advised: false, is_pale: false };
    let mut bars: Vec<ValueBar> = effects.map(bar).collect();
    bars.sort_by(|a, b| b.value.estimate.total_cmp(&a.value.estimate));
    bars.truncate(MOST_BARS);
    let subtitle = "Each is removed by itself, so the bars do not add up.".to_owned();
    BarChart { title: title.to_owned(), subtitle, axis: ChartAxis::new("", shown), bars }.to_svg(false)
}
