//! The command that reruns one condition of a sweep.
//!
//! It is the command of the sweep without the options that define the conditions, followed by an `--axis` with a
//! single value for each of them. Appending would not be enough, because a flag with a list beats `--axis`.

use crate::experiment::sweep::label;
use crate::problem::yaml;
use crate::report::render::shell::{quoted_words, shell_word};
use crate::report::sweeps::sweep_answer::explorer::data::Rerun;
use crate::report::sweeps::sweep_answer::explorer::grid::Grid;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::scenario::{Node, NodeKind};

/// The flags that make an axis, each with the path of that axis.
const AXIS_FLAGS: [(&str, &str); 8] = [
    ("--model", "prices.model"),
    ("--input-tokens", "team.profile.tokens.system"),
    ("--output-tokens", "team.profile.tokens.output"),
    ("--rate-limit", "requests_per_minute"),
    ("--latency", "team.profile.latency.task"),
    ("--spread", "team.profile.latency.cv"),
    ("--error-rate", "team.profile.error_rate"),
    ("--conflict-probability", "team.profile.conflict_probability"),
];
const AXIS_OPTION: &str = "--axis";

pub(super) struct RerunCommand {
    command: String,
    note: &'static str,
    /// For each axis of conditions, the option that selects each of its values.
    options: Vec<Vec<String>>,
}

impl RerunCommand {
    /// Returns `None` if `command` is not `brooks sweep`, or if some value cannot be written as an option.
    pub(super) fn new(view: &SweepView<'_>, grid: &Grid, command: &str) -> Option<RerunCommand> {
        let words = quoted_words(command);
        if words.first() != Some(&"brooks") || !words.contains(&"sweep") {
            return None;
        }

        let mut paths = Vec::new();
        let mut options = Vec::new();
        for levels in &grid.axes {
            let axis = levels.axes[0];
            let path = view.sweep.axes[axis].as_str();
            let values = levels.examples.iter().map(|&row| option(view, path, &view.sweep.rows[row].axes[axis]));
            options.push(values.collect::<Option<Vec<String>>>()?);
            paths.push(path);
        }

        let note = if paths.is_empty() {
            ""
        } else if view.is_adaptive {
            "This sweep is adaptive. Alone, a condition may get more runs, which changes its figures a little."
        } else if words.contains(&"--independent") {
            "Each point has its own random numbers, so the figures of a rerun may differ a little."
        } else {
            ""
        };
        Some(RerunCommand { command: without_axes(&words, &paths).join(" "), note, options })
    }

    /// Returns the options for a condition, given the index of its value on each axis.
    pub(super) fn options(&self, at: &[usize]) -> String {
        self.options.iter().zip(at).map(|(options, &value)| options[value].as_str()).collect()
    }

    pub(super) fn into_data(self) -> Rerun {
        let title = if self.options.is_empty() { "Rerun this sweep" } else { "Rerun this condition" };
        Rerun { title, command: self.command, note: self.note }
    }
}

/// Removes the options that make an axis over one of the `paths`.
fn without_axes<'a>(words: &[&'a str], paths: &[&str]) -> Vec<&'a str> {
    let mut kept = Vec::new();
    let mut rest = words.iter().copied().peekable();
    while let Some(word) = rest.next() {
        // The value follows an equals sign, or is the next word.
        let (name, attached_value) = split_at_equals(word);
        let key = if name == AXIS_OPTION {
            attached_value.or(rest.peek().copied()).map(|value| split_at_equals(value).0)
        } else {
            AXIS_FLAGS.iter().find(|(flag, _)| *flag == name).map(|(_, path)| *path)
        };

        // A key may leave out the start of its path.
        let is_swept = |key: &str| paths.iter().any(|path| format!(".{path}").ends_with(&format!(".{key}")));
        if !key.is_some_and(is_swept) {
            kept.push(word);
        } else if attached_value.is_none() {
            rest.next();
        }
    }
    kept
}

/// Splits a word at its first equals sign, and drops an opening quote.
fn split_at_equals(word: &str) -> (&str, Option<&str>) {
    let word = word.trim_start_matches(['$', '\'', '"']);
    word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)))
}

/// Returns the option that sets an axis to the value with this label, after a space.
fn option(view: &SweepView<'_>, path: &str, value_label: &str) -> Option<String> {
    let axes = view.findings.focus.source.scenario().map_or(&[][..], |file| file.axes());
    let mut values = axes.iter().filter(|axis| axis.label == path).flat_map(|axis| &axis.values);
    let value = match values.find(|value| label(value) == value_label) {
        Some(value) => to_yaml(value),
        // A folder may lack the scenario. A simple label is then its own value.
        None if is_plain(value_label) => value_label.to_owned(),
        None => return None,
    };
    Some(format!(" {AXIS_OPTION} {}", shell_word(&format!("{path}={value}"))))
}

/// Returns true for a text that needs no quotes on an axis.
fn is_plain(text: &str) -> bool {
    let is_range = text.contains("..");
    text.starts_with(char::is_alphanumeric)
        && !is_range
        && text.chars().all(|c| c.is_alphanumeric() || "._-%".contains(c))
}

fn to_yaml(value: &Node) -> String {
    match &value.kind {
        NodeKind::Text(text) => scalar(text),
        NodeKind::List(items) => format!("[{}]", items.iter().map(to_yaml).collect::<Vec<_>>().join(", ")),
        NodeKind::Map(entries) => {
            let entries = entries.iter().map(|(key, value)| format!("{}: {}", scalar(&key.name), to_yaml(value)));
            format!("{{{}}}", entries.collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

fn scalar(text: &str) -> String {
    let is_other_type = text.parse::<f64>().is_ok() || matches!(text, "true" | "false" | "null");
    if is_plain(text) && !is_other_type { text.to_owned() } else { yaml::quoted(text) }
}
