//! Expands the name of an architecture into its definition.
//!
//! A scenario can define the parameters of an architecture, either under its key `architecture` or on an axis of its
//! sweep. The bare name then stands for that definition. Any other name stands for the architecture with its default
//! parameters.

use crate::architecture::{self, ARCHITECTURES};
use crate::experiment::variant;
use crate::scenario::{Node, ScenarioFile};

/// In a list of architectures, this word stands for those that suit any job of tasks.
const ALL: &str = "all";
pub(crate) const GENERAL_ARCHITECTURES: [&str; 4] = ["self_claim", "preassigned", "lead_dynamic", "hierarchical"];

/// Replaces the word `all` in a list by the general architectures that the list lacks. If a program has registered an
/// architecture of that name, the word stays.
pub fn expand_all<'a>(file: &ScenarioFile, names: &[&'a str]) -> Vec<&'a str> {
    let mut expanded = Vec::new();
    for &name in names {
        if name.trim() != ALL || file.knows_architecture(ALL) {
            expanded.push(name);
            continue;
        }
        for general in GENERAL_ARCHITECTURES {
            if !names.iter().chain(&expanded).any(|other| file.architecture_meant(other.trim()) == general) {
                expanded.push(general);
            }
        }
    }
    expanded
}

/// Returns the named architectures, as the scenario or its axis defines them. If `names` is empty, returns those on the
/// axis, or all architectures if the axis has fewer than two.
pub fn all(file: &ScenarioFile, names: &[&str]) -> Vec<Node> {
    let architecture_axes = file.axes().iter().filter(|axis| axis.path == "architecture");
    let axis_values: Vec<Node> = architecture_axes.flat_map(|axis| &axis.values).cloned().collect();
    if names.is_empty() && axis_values.len() > 1 {
        return axis_values;
    }

    // A definition that is also on the axis is taken from there.
    let configured = file.root().key("architecture").filter(|configured| !axis_values.contains(configured));
    let built_in_names: Vec<&str> = ARCHITECTURES.iter().map(|row| row.name).collect();
    let wanted_names = if names.is_empty() { built_in_names } else { expand_all(file, names) };

    let mut chosen = Vec::new();
    for name in wanted_names {
        let on_axis: Vec<&Node> = axis_values.iter().filter(|node| is_called(node, name)).collect();
        if !on_axis.is_empty() {
            chosen.extend(on_axis.into_iter().cloned());
        } else if let Some(configured) = configured
            && is_called(configured, name)
        {
            chosen.push(configured.clone());
        } else {
            chosen.push(Node::from(name));
        }
    }
    chosen
}

/// Expands the name of an architecture into a value for the key `architecture`. The scenario's definition takes
/// precedence over the first one on its axis. A text that has parameters or an unknown name is returned unchanged.
pub fn value(file: &ScenarioFile, text: &str) -> String {
    let Some(definitions) = definitions_named(file, text) else { return text.to_owned() };
    let configured = file.root().key("architecture").filter(|configured| definitions.contains(configured));
    configured.or(definitions.first()).map_or_else(|| text.to_owned(), ToString::to_string)
}

/// Expands a list of names into the text of an axis, with the definitions separated by commas. In a text that
/// has parameters or an unknown name, only the word `all` is expanded.
pub fn axis(file: &ScenarioFile, text: &str) -> String {
    let items = variant::split(text);
    let expanded = expand_all(file, &items);
    let text = if expanded == items { text.to_owned() } else { expanded.join(",") };

    let Some(definitions) = definitions_named(file, &text) else { return text };
    definitions.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// Returns true if `node` is the bare `name`, or a mapping from `name` to parameters.
fn is_called(node: &Node, name: &str) -> bool {
    match node.entries() {
        [(key, _)] => key.name == name,
        _ => node.text() == Some(name),
    }
}

/// Returns the architectures that `text` names, or `None` if it is not a list of known names.
fn definitions_named(file: &ScenarioFile, text: &str) -> Option<Vec<Node>> {
    let names: Vec<&str> = text.split(',').map(|name| file.architecture_meant(name.trim())).collect();
    names.iter().all(|name| architecture::protocol(name).is_some()).then(|| all(file, &names))
}
