//! Reads who a section or a task is assigned to: `Owner: Alice`, `(@alice)`, or a column `Assignee`.

use crate::plan::markdown::{Outline, words};

/// The labels and column names that introduce an owner.
const LABELS: &str = "owner|assignee|assigned to|owned by";
/// Values that name no single owner.
const NOBODY: &str = "tbd|todo|none|n a|unassigned|any|anyone|all|both|everyone|shared";
/// A section or a task names its owner within this many lines, counting its title.
const MAX_LINES: usize = 6;

pub(super) struct Owner {
    /// The name in lower case.
    pub(super) name: String,
    pub(super) line: u32,
    /// The words that name the owner, for messages.
    pub(super) statement: String,
}

/// Returns the owner that a node names before the first of the `tasks` or headings inside it.
pub(super) fn owner(outline: &Outline<'_>, tasks: &[usize], node: usize) -> Option<Owner> {
    if let Some((header, cells)) = outline.cells(node) {
        let (label, cell) = header.iter().zip(cells).find(|(label, _)| is_label(label))?;
        let statement = format!("{}: {}", label.trim(), cell.trim());
        return Some(Owner { name: single_name(cell)?, line: outline.nodes[node].line, statement });
    }

    for line in outline.lines_in(node).iter().take(MAX_LINES) {
        let is_inner_part = outline.nodes[line.node].is_heading() || tasks.binary_search(&line.node).is_ok();
        if line.node != node && is_inner_part {
            break;
        }
        if let Some(name) = labelled_name(line.text).or_else(|| handle(line.text)) {
            return Some(Owner { name, line: line.number, statement: line.text.to_owned() });
        }
    }
    None
}

fn is_label(text: &str) -> bool {
    words::is_listed(LABELS, &words::normalized(text))
}

/// Reads `**Owner:** Alice` and `Backend (owner: Alice)`. In "Add the column owner: text", the label is part of a
/// sentence, and does not count.
fn labelled_name(text: &str) -> Option<String> {
    let clauses = text.split(['(', ')', '[', ']', '|', ';', '—', '–', '·']).flat_map(|clause| clause.split(" - "));
    let (_, value) = clauses.filter_map(|clause| clause.split_once(':')).find(|(label, _)| is_label(label))?;
    single_name(value)
}

/// Reads `(@alice)`. A package such as `(@types/node)` is not a person.
fn handle(text: &str) -> Option<String> {
    let (_, rest) = text.split_once("(@")?;
    let (name, _) = rest.split_once(')')?;
    if name.chars().all(|c| c.is_alphanumeric() || "-_".contains(c)) { single_name(name) } else { None }
}

fn single_name(text: &str) -> Option<String> {
    let name = words::normalized(text);
    let is_list = text.contains([',', '&', '+', '/']) || words::mentions("and|or", text);
    (!name.is_empty() && !is_list && !words::is_listed(NOBODY, &name)).then_some(name)
}
