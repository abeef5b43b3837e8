//! Commas inside a distribution, which YAML takes for separators within `[ ]` and `{ }`.

use crate::problem::yaml;
use crate::scenario::syntax::distribution::FAMILIES;
use crate::scenario::syntax::node::{Node, NodeKind};

/// Joins the pieces of unquoted distributions. YAML reads `{ a: gamma(mean=4s, cv=1) }` as the value `gamma(mean=4s`
/// and a key `cv=1)` without a value.
pub(in crate::scenario) fn rejoin(node: &mut Node) {
    match &mut node.kind {
        NodeKind::List(items) => {
            // `dedup_by` passes each item with the one before it, and removes the item if the closure returns true.
            items.dedup_by(|item, previous| item.text().is_some_and(|piece| continue_distribution(previous, piece)));
            items.iter_mut().for_each(rejoin);
        }
        NodeKind::Map(entries) => {
            entries.dedup_by(|(key, value), (_, previous)| {
                value.kind == NodeKind::Null && continue_distribution(previous, &key.name)
            });
            for (_, node) in &mut *entries {
                rejoin(node);
            }
        }
        _ => {}
    }
}

/// Appends `piece` if `node` is a distribution that lacks its closing parenthesis. Returns true if it did.
fn continue_distribution(node: &mut Node, piece: &str) -> bool {
    let NodeKind::Text(text) = &mut node.kind else { return false };
    if !is_distribution(text) || text.ends_with(')') {
        return false;
    }
    text.push_str(", ");
    text.push_str(piece);
    true
}

fn is_distribution(text: &str) -> bool {
    FAMILIES.iter().any(|family| text.strip_prefix(family.name).is_some_and(|rest| rest.starts_with('(')))
}

/// Turns values that are separated by commas into a YAML list. Distributions are quoted, as they may contain brackets.
pub(in crate::scenario) fn as_list(values: &str) -> String {
    let items: Vec<String> = split_values(values).into_iter().map(quote_distribution).collect();
    format!("[{}]", items.join(","))
}

/// Splits a text at the commas that are outside of all brackets.
pub(in crate::scenario) fn split_values(values: &str) -> Vec<&str> {
    let mut depth = 0_i32;
    let is_separator = |character: char| {
        match character {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            _ => {}
        }
        character == ',' && depth == 0
    };
    values.split(is_separator).collect()
}

/// Quotes a complete distribution, and leaves any other item as it is.
fn quote_distribution(item: &str) -> String {
    let is_whole = is_distribution(item.trim()) && item.trim().ends_with(')');
    if is_whole { yaml::quoted(item.trim()) } else { item.to_owned() }
}
