//! Writes a scenario's tree as YAML that reads back to the same values.

use std::fmt::Write as _;

use crate::problem::yaml::scalar;
use crate::scenario::syntax::node::{Node, NodeKind};

/// Longest map or list that shares a line with its key.
const MAX_INLINE: usize = 80;

/// Returns a document with one line for each short value and for each item of a long list.
pub fn to_yaml(root: &Node) -> String {
    let mut text = String::new();
    block(root, "", &mut text);
    text
}

/// Writes the entries of a map one per line, and spreads long maps and lists over further lines.
fn block(map: &Node, indent: &str, text: &mut String) {
    for (key, value) in map.entries() {
        let key = scalar(&key.name);
        let line = inline(value);
        match &value.kind {
            NodeKind::Map(_) if line.len() > MAX_INLINE => {
                let _ = writeln!(text, "{indent}{key}:");
                block(value, &format!("{indent}  "), text);
            }
            NodeKind::List(items) if line.len() > MAX_INLINE => {
                let _ = writeln!(text, "{indent}{key}:");
                for item in items {
                    let _ = writeln!(text, "{indent}  - {}", inline(item));
                }
            }
            _ => _ = writeln!(text, "{indent}{key}: {line}"),
        }
    }
}

/// Returns a value as YAML on one line.
fn inline(node: &Node) -> String {
    match &node.kind {
        NodeKind::Text(text) => scalar(text),
        NodeKind::Float(value) if value.is_infinite() => if *value > 0.0 { ".inf" } else { "-.inf" }.to_owned(),
        NodeKind::List(items) => format!("[{}]", items.iter().map(inline).collect::<Vec<_>>().join(", ")),
        NodeKind::Map(entries) if !entries.is_empty() => {
            let entries = entries.iter().map(|(key, value)| format!("{}: {}", scalar(&key.name), inline(value)));
            format!("{{ {} }}", entries.collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}
