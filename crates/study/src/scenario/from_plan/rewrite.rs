//! Edits the YAML of a plan's scenario, and keeps the comments of the parts that do not change.

use std::fmt::Write as _;

use crate::problem::{one_line, yaml};
use crate::scenario::syntax::node::{Node, NodeKind};

pub(super) fn printable(text: &str) -> String {
    one_line(text).replace(yaml::UNPRINTABLE, "")
}

/// Quotes a text of a plan for YAML, with spaces in place of line breaks and other control characters.
pub(super) fn quoted(text: &str) -> String {
    yaml::quoted(&one_line(text))
}

/// Returns each line with the top-level key that it belongs to.
fn sections(yaml: &str) -> impl Iterator<Item = (&str, &str)> {
    yaml.lines().scan("", |section, line| {
        if !line.starts_with(' ') {
            *section = line.split(':').next().unwrap_or_default();
        }
        Some((*section, line))
    })
}

/// Returns the scenario with another team size and architecture. The sweep is not changed.
pub(crate) fn with_team(yaml: &str, agents: u32, architecture: &str) -> String {
    let lines = sections(yaml).map(|(section, line)| match (section, line.split_once(": ")) {
        // One agent works alone under any architecture, and `solo` would rule out `-n 2`.
        (_, Some(("architecture", _))) if agents > 1 => format!("architecture: {architecture}\n"),
        ("team", Some(("  agents", _))) => format!("  agents: {agents}\n"),
        _ => format!("{line}\n"),
    });
    lines.collect()
}

/// Rewrites the top-level keys of `yaml`, which parses as `before`, whose values differ in `after`.
pub(crate) fn with_changes(yaml: &str, before: &Node, after: &Node) -> String {
    let mut text = String::new();
    for (key, value) in after.entries() {
        if before.key(&key.name) == Some(value) {
            for (_, line) in sections(yaml).filter(|(section, _)| *section == key.name) {
                let _ = writeln!(text, "{line}");
            }
        } else if value.entries().is_empty() {
            let _ = writeln!(text, "{}: {}", key.name, to_flow_style(value));
        } else {
            let _ = writeln!(text, "{}:", key.name);
            for (key, value) in value.entries() {
                let _ = writeln!(text, "  {}: {}", yaml::scalar(&one_line(&key.name)), to_flow_style(value));
            }
        }
    }
    text
}

/// Returns a value in YAML's one-line flow style, such as `{ a: [1, 2] }`.
fn to_flow_style(node: &Node) -> String {
    match &node.kind {
        NodeKind::Text(text) => quoted(text),
        NodeKind::List(items) => format!("[{}]", items.iter().map(to_flow_style).collect::<Vec<_>>().join(", ")),
        NodeKind::Map(entries) => {
            let entries = entries
                .iter()
                .map(|(key, value)| format!("{}: {}", yaml::scalar(&one_line(&key.name)), to_flow_style(value)));
            format!("{{ {} }}", entries.collect::<Vec<_>>().join(", "))
        }
        scalar => scalar.to_string(),
    }
}
