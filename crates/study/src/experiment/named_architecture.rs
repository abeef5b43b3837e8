//! Architectures by name: a name means the variant that the scenario or its axis defines, else the default one.

use crate::architecture::{self, ARCHITECTURES};
use crate::scenario::{Node, ScenarioFile};

/// Returns the architectures of these names as the scenario or its axis defines them; without names those on its axis, or all.
pub fn all(file: &ScenarioFile, names: &[&str]) -> Vec<Node> {
    let axis = file.axes().iter().filter(|axis| axis.path == "architecture").flat_map(|axis| &axis.values);
    let axis: Vec<Node> = axis.cloned().collect();
    if names.is_empty() && axis.len() > 1 {
        return axis;
    }
    let is_called = |node: &Node, name: &str| match node.entries() {
        [(key, _)] => key.name == name,
        _ => node.text() == Some(name),
    };
    let own = file.root().key("architecture").filter(|own| !axis.contains(own));
    let all: Vec<&str> = ARCHITECTURES.iter().map(|row| row.name).collect();
    let mut chosen = Vec::new();
    for name in if names.is_empty() { &all } else { names } {
        let on_axis: Vec<&Node> = axis.iter().filter(|node| is_called(node, name)).collect();
        match own.filter(|own| on_axis.is_empty() && is_called(own, name)) {
            Some(own) => chosen.push(own.clone()),
            None if on_axis.is_empty() => chosen.push(Node::from(*name)),
            None => chosen.extend(on_axis.into_iter().cloned()),
        }
    }
    chosen
}

/// Returns the text of one architecture for `architecture`: that of this name as the scenario defines it, else the first of
/// its axis. A text with parameters of its own, or with an unknown name, stays as it is.
pub fn value(file: &ScenarioFile, text: &str) -> String {
    let Some(known) = defined(file, text) else { return text.to_owned() };
    let own = file.root().key("architecture").filter(|own| known.contains(own));
    own.or(known.first()).map_or_else(|| text.to_owned(), ToString::to_string)
}

/// Returns the text of an axis of architectures, separated by commas, by the rule of [`value`].
pub fn axis(file: &ScenarioFile, text: &str) -> String {
    let known = defined(file, text);
    known.map_or_else(|| text.to_owned(), |known| known.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}

/// Returns the architectures of these names; none if the text is no list of known names.
fn defined(file: &ScenarioFile, text: &str) -> Option<Vec<Node>> {
    let names: Vec<&str> = text.split(',').map(|name| file.architecture_meant(name.trim())).collect();
    names.iter().all(|name| architecture::protocol(name).is_some()).then(|| all(file, &names))
}
