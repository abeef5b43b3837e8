//! Describes sets of outline nodes for messages.

use crate::plan::markdown::{Outline, OutlineKind, words};
use crate::problem::{one_line, plural};

/// A quoted heading is cut after this many characters.
const MAX_QUOTED: usize = 40;

/// Returns a phrase on the nodes that are the tasks, and up to two on the checkboxes that are not. `leaves` are the
/// positions in `tasks` of the tasks that contain no others.
///
/// ```text
/// 6 headings (lines 9-80); 14 checkboxes within them not counted; 3 checkboxes under "Review" left out
/// ```
pub(in crate::plan) fn summary(outline: &Outline<'_>, tasks: &[usize], leaves: &[usize]) -> Vec<String> {
    // There are no leaves if the ids of the tasks contain each other; then all tasks are described.
    let leaf_nodes: Vec<usize> =
        if leaves.is_empty() { tasks.to_vec() } else { leaves.iter().map(|&leaf| tasks[leaf]).collect() };
    let others = outline.checkboxes.iter().copied().filter(|node| tasks.binary_search(node).is_err());
    let (steps, left_out): (Vec<usize>, Vec<usize>) = others.partition(|&node| outline.is_covered(&leaf_nodes, node));

    let mut parts = vec![describe(outline, &leaf_nodes)];
    if !steps.is_empty() {
        parts.push(format!("{} within them not counted", count_with_noun(OutlineKind::Checkbox, steps.len())));
    }
    if let Some(&first) = left_out.first() {
        let section = enclosing_section(outline, first);
        let elsewhere = if left_out.iter().all(|&node| enclosing_section(outline, node) == section) {
            ""
        } else {
            " and elsewhere"
        };
        let boxes = count_with_noun(OutlineKind::Checkbox, left_out.len());
        parts.push(format!("{boxes}{}{elsewhere} left out", under_heading(outline, section)));
    }
    parts
}

/// Returns the ancestor that marks a node as not work, or else the node's section.
fn enclosing_section(outline: &Outline<'_>, node: usize) -> usize {
    outline.nodes[node].aside.unwrap_or(outline.nodes[node].section)
}

/// Returns a phrase such as `6 headings under "Units" (lines 40-180)`.
pub(super) fn describe(outline: &Outline<'_>, nodes: &[usize]) -> String {
    let first = nodes[0];
    let last = nodes[nodes.len() - 1];

    let section =
        outline.ancestors(first).find(|&above| outline.nodes[above].is_heading() && outline.nodes[above].end > last);
    // The heading above "Task 1" may be unrelated to the tasks, so it is quoted only if it names work.
    let is_self_explanatory = outline.nodes[first].is_heading() && words::is_task_prefix(outline.nodes[first].prefix());
    let section = section.filter(|&section| !is_self_explanatory || words::is_work(outline.nodes[section].text));

    let from = outline.nodes[first].line;
    let to = outline.lines_in(last).last().map_or(0, |line| line.number);
    let lines = if from < to { format!("lines {from}-{to}") } else { format!("line {from}") };
    format!("{}{} ({lines})", count_by_kind(outline, nodes), under_heading(outline, section.unwrap_or(0)))
}

/// Returns a phrase such as `2 headings and 5 checkboxes`.
fn count_by_kind(outline: &Outline<'_>, nodes: &[usize]) -> String {
    let mut kinds: Vec<(OutlineKind, usize)> = Vec::new();
    for kind in nodes.iter().map(|&node| outline.nodes[node].kind) {
        match kinds.iter_mut().find(|(known, _)| noun(*known) == noun(kind)) {
            Some((_, members)) => *members += 1,
            None => kinds.push((kind, 1)),
        }
    }
    let counts: Vec<String> = kinds.into_iter().map(|(kind, members)| count_with_noun(kind, members)).collect();
    counts.join(" and ")
}

/// Returns ` under "Heading"`, or an empty string for the root and the document's title.
fn under_heading(outline: &Outline<'_>, section: usize) -> String {
    if section == 0 || section == outline.title {
        return String::new();
    }
    format!(" under \"{}\"", shortened(outline.nodes[section].text.trim_matches(['*', ':', ' ']), MAX_QUOTED))
}

/// Returns a text of the plan on one line, cut after `max_chars` characters.
pub(super) fn shortened(text: &str, max_chars: usize) -> String {
    let text = one_line(text);
    let dots = if text.chars().count() > max_chars { ".." } else { "" };
    format!("{}{dots}", text.chars().take(max_chars).collect::<String>())
}

fn noun(kind: OutlineKind) -> &'static str {
    match kind {
        OutlineKind::Checkbox => "checkbox",
        OutlineKind::Heading(_) => "heading",
        OutlineKind::Row(_) => "table row",
        _ => "list item",
    }
}

fn count_with_noun(kind: OutlineKind, members: usize) -> String {
    if kind == OutlineKind::Checkbox && members != 1 {
        format!("{members} checkboxes")
    } else {
        plural(members, noun(kind))
    }
}
