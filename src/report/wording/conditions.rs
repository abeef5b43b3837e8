//! Puts the axes of a sweep and their values into words: `conflict_probability 0.08` becomes `conflict probability 8 %`
//! or `8 % conflicts`. A *setting* is the name of an axis and a value, separated by a space.

use std::collections::BTreeSet;

use crate::experiment::{SweepResult, value_names};
use crate::problem::{one_line, plural, quantity};
use crate::report::listed;
use crate::report::render::number;

/// This axis is shown as the serial share, which is what `--serial` takes and what the line on the job states.
pub(in crate::report) const PARALLEL_FRACTION: &str = "parallel_fraction";
/// This axis is shown as a percentage, under the name of the flag `--spread`.
const SPREAD: &str = "latency.cv";
/// Axes whose key does not say what they are.
const NAMES: [(&str, &str); 10] = [
    ("agreement.of", "votes per task"),
    ("easy", "share of easy tasks"),
    ("propagation", "error propagation"),
    ("escalation.after", "escalation threshold"),
    (PARALLEL_FRACTION, "serial share"),
    ("latency.task", "task time"),
    (SPREAD, "spread"),
    ("latency.idle", "time of an idle call"),
    ("system", "system prompt tokens"),
    ("per_message", "tokens per message"),
];
/// Axes whose values are probabilities, each with the name of its events.
const PROBABILITY_AXES: [(&str, &str); 3] =
    [("error_rate", "errors"), ("conflict_probability", "conflicts"), ("crash_rate", "crashes")];

/// Returns the name of the events on an axis of probabilities; `None` for any other axis.
fn event_name(axis: &str) -> Option<&'static str> {
    PROBABILITY_AXES.iter().find(|(key, _)| *key == axis).map(|(_, events)| *events)
}

/// Returns true for an axis whose values are shown as percentages.
pub(in crate::report) fn is_percentage(axis: &str) -> bool {
    event_name(axis).is_some() || axis == SPREAD
}

/// Returns the name of an axis in words.
pub(in crate::report) fn name(axis: &str) -> String {
    match NAMES.iter().find(|(key, _)| *key == axis) {
        Some((_, name)) => (*name).to_owned(),
        None => one_line(&axis.replace(['_', '.'], " ")).into_owned(),
    }
}

/// Returns the title of an axis in a table. That is its key, unless the values are shown in other terms.
pub(in crate::report) fn title(axis: &str) -> String {
    if matches!(axis, PARALLEL_FRACTION | SPREAD) { name(axis) } else { one_line(axis).into_owned() }
}

/// Formats a parallel fraction as the share that is serial.
pub(in crate::report) fn serial_share(parallel_fraction: f64) -> String {
    number::percent_of(1.0 - parallel_fraction)
}

/// Formats a value on an axis. A probability or a spread becomes a percentage.
pub(in crate::report) fn value(axis: &str, value: &str) -> String {
    if axis == PARALLEL_FRACTION {
        // The values of a sampled axis are ranges: `0.5 to 0.7`.
        let fractions = value.split_whitespace().rev().filter_map(|word| quantity::fraction(word).ok());
        return fractions.map(serial_share).collect::<Vec<_>>().join(" to ");
    }
    match value.parse() {
        Ok(share) if is_percentage(axis) => number::percent_of(share),
        _ => one_line(value).into_owned(),
    }
}

/// Returns the value of a row on an axis. A map, such as a profile, gets its short name.
pub(in crate::report) fn value_name(sweep: &SweepResult, row: usize, axis: usize) -> String {
    let label = sweep.rows[row].axes.get(axis).map_or("", String::as_str);
    if !label.starts_with('{') {
        return label.to_owned();
    }

    let labels: BTreeSet<&str> = sweep.rows.iter().filter_map(|row| row.axes.get(axis)).map(String::as_str).collect();
    let labels = Vec::from_iter(labels);
    let position = labels.partition_point(|other| *other < label);
    value_names(&labels).swap_remove(position)
}

/// Returns true if a value is a keyword that would not read as English after the name of its axis, as in "pick random".
/// The name of a model or a profile does.
fn is_keyword(axis: &str, text: &str) -> bool {
    let reads_as_words = axis == "architecture" || is_singular_noun(axis) || rate_limit_unit(axis).is_some();
    text.starts_with(char::is_alphabetic) && !reads_as_words
}

/// Returns a condition with its value: `error rate 5 %`, `8 slots` or `board=quorum`.
pub(in crate::report) fn labelled(axis: &str, text: &str) -> String {
    if is_keyword(axis, text) {
        format!("{}={}", title(axis), value(axis, text))
    } else if axis == "slots" {
        plural(value(axis, text), "slot")
    } else {
        format!("{} {}", name(axis), value(axis, text))
    }
}

/// Formats a setting that the user chooses, given as `axis value`. It keeps its key, as in `pick=random`
/// or `timeout 20s`, unless it counts votes.
pub(in crate::report) fn choice(setting: &str) -> String {
    match setting.split_once(' ') {
        Some((axis, text)) if is_keyword(axis, text) => format!("{axis}={text}"),
        Some(("agreement.of", _)) => setting_in_words(setting, ' '),
        _ => setting.to_owned(),
    }
}

/// Formats each setting with [`choice`].
pub(in crate::report) fn choices(settings: &[String]) -> Vec<String> {
    settings.iter().map(|setting| choice(setting)).collect()
}

/// Lists settings, each given as `axis value`, by the name and the value of each: `task time 30s and error rate 5 %`.
pub(in crate::report) fn settings(settings: &[String]) -> String {
    let in_words = settings.iter().map(|setting| match setting.split_once(' ') {
        Some((axis, text)) => labelled(axis, text),
        None => setting.clone(),
    });
    listed(&in_words.collect::<Vec<_>>())
}

/// Lists settings, each given as `axis value`, as the words after "with": `30s tasks and no conflicts`.
pub(in crate::report) fn phrase(settings: &[String]) -> String {
    listed(&settings.iter().map(|setting| setting_in_words(setting, ' ')).collect::<Vec<_>>())
}

/// Lists settings for a chart. Non-breaking spaces keep `no conflicts` and `8 % conflicts` on one line.
pub(in crate::report) fn chart_label(settings: &[String]) -> String {
    let labels = settings.iter().map(|setting| match setting.split_once(' ') {
        Some((axis, "none")) if rate_limit_unit(axis).is_some() => "no limit".to_owned(),
        // "2m tasks" could be two million.
        Some(("latency.task" | "latency", time)) if let Some(minutes) = time.strip_suffix('m') => {
            format!("{}min tasks", one_line(minutes))
        }
        Some(("tasks", count)) => plural(one_line(count), "task"),
        Some(("model" | "prices.model", model)) => one_line(model).into_owned(),
        _ => setting_in_words(setting, '\u{a0}'),
    });
    labels.collect::<Vec<_>>().join(", ")
}

/// Lists axes for the title of a chart: `serial share and rate limit`.
pub(in crate::report) fn chart_names<'a>(axes: impl Iterator<Item = &'a str>) -> String {
    let names = axes.map(|axis| match axis {
        "tasks" => "number of tasks".to_owned(),
        _ if rate_limit_unit(axis).is_some() => "rate limit".to_owned(),
        _ => name(axis),
    });
    listed(&names.collect::<Vec<_>>())
}

/// Returns what a rate limit counts, with its period; `None` for any other axis.
fn rate_limit_unit(axis: &str) -> Option<&'static str> {
    match axis {
        "requests_per_minute" => Some("requests a minute"),
        "tokens_per_minute" => Some("tokens a minute"),
        "requests_per_hour" => Some("requests an hour"),
        "tokens_per_hour" => Some("tokens an hour"),
        "requests_per_day" => Some("requests a day"),
        "tokens_per_day" => Some("tokens a day"),
        _ => None,
    }
}

/// Puts a setting into words. `space` joins the words of a probability.
fn setting_in_words(setting: &str, space: char) -> String {
    let Some((axis, text)) = setting.split_once(' ') else { return setting.to_owned() };
    if let Some(events) = event_name(axis) {
        let share = if text == "0" { "no".to_owned() } else { value(axis, text).replace(' ', &space.to_string()) };
        return format!("{share}{space}{events}");
    }

    match axis {
        "architecture" => value(axis, text),
        PARALLEL_FRACTION => format!("{} serial work", value(axis, text)),
        "agreement.of" => format!("{} per task", plural(one_line(text), "vote")),
        _ if text == "none" && rate_limit_unit(axis).is_some() => "no rate limit".to_owned(),
        _ if let Some(unit) = rate_limit_unit(axis) => format!("{} {unit}", one_line(text)),
        SPREAD if text == "0" => format!("no{space}spread"),
        SPREAD => format!("{}{space}spread", value(axis, text).replace(' ', &space.to_string())),
        "latency.task" | "latency" if quantity::duration(text).is_ok() => format!("{text} tasks"),
        _ => labelled(axis, text),
    }
}

/// Returns true if the name of an axis is known to read well after "every". Many keys, such as `escalation.after` or
/// `slots`, do not.
pub(in crate::report) fn is_singular_noun(axis: &str) -> bool {
    const NOUNS: [&str; 13] = [
        "capacity",
        "cost",
        "delay",
        "latency",
        "model",
        "probability",
        "profile",
        "rate",
        "share",
        "size",
        "spread",
        "threshold",
        "time",
    ];
    name(axis).rsplit(' ').next().is_some_and(|word| NOUNS.contains(&word))
}

/// Names one end of a numeric axis, as the words after "with": `shorter tasks`, `more conflicts`.
pub(in crate::report) fn direction(axis: &str, is_up: bool) -> String {
    let pick = |up, down| if is_up { up } else { down };
    if let Some(events) = event_name(axis) {
        format!("{} {events}", pick("more", "fewer"))
    } else if axis == PARALLEL_FRACTION {
        format!("{} serial work", pick("less", "more"))
    } else if matches!(axis, "latency.task" | "latency") {
        format!("{} tasks", pick("longer", "shorter"))
    } else if has_plural_name(axis) {
        format!("{} {}", pick("more", "fewer"), name(axis))
    } else {
        format!("a {} {}", pick("higher", "lower"), name(axis))
    }
}

/// Returns true if an axis is named by a plural, as in "slots", "tokens per message" or "requests per minute".
fn has_plural_name(axis: &str) -> bool {
    axis.ends_with('s') || axis == "per_message" || axis.contains("s_per_") || axis.contains("s.per_")
}

/// Makes a clause the start of a sentence.
pub(in crate::report) fn capitalised(clause: &str) -> String {
    let mut letters = clause.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

/// Gives a clause a capital and a full stop.
pub(in crate::report) fn sentence(clause: &str) -> String {
    capitalised(clause) + "."
}

/// Names the points that share a figure: `A or B`, or `A, and 2 other points`.
pub(crate) fn tied_points(names: &[String]) -> String {
    match names {
        [first, others @ ..] if others.len() > 1 => format!("{first}, and {} other points", others.len()),
        _ => names.join(" or "),
    }
}
