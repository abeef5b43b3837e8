//! Finds the open work that has the form of the chosen tasks, but is not among them.

use std::collections::BTreeSet;

use crate::plan::markdown::candidates::{most, reads_as_tasks};
use crate::plan::markdown::sets::TaskSet;
use crate::plan::markdown::status::StatusReader;
use crate::plan::markdown::{Outline, OutlineKind, words};

/// Returns true if each of the `nodes` is one of the `tasks`, lies within one, or contains one.
pub(super) fn is_accounted_for(outline: &Outline<'_>, tasks: &[usize], nodes: &[usize]) -> bool {
    nodes.iter().all(|&node| outline.is_covered(tasks, node) || !outline.below(node, tasks).is_empty())
}

/// Returns a line of each such list.
pub(super) fn find(outline: &Outline<'_>, sets: &[TaskSet], tasks: &[usize]) -> Vec<u32> {
    let leaves = outline.leaves(tasks);
    let mut status = StatusReader::new(outline);
    let mut lines = Vec::new();
    for set in sets.iter().filter(|set| is_like_tasks(outline, &leaves, set)) {
        if !is_accounted_for(outline, tasks, &set.nodes) && set.nodes.iter().any(|&node| !status.is_finished(node)) {
            lines.push(set.first(outline).line);
        }
    }
    lines
}

fn is_like_tasks(outline: &Outline<'_>, tasks: &[usize], set: &TaskSet) -> bool {
    let first = set.first(outline);
    let typical = tasks[tasks.len() / 2];
    let has_same_kind = first.kind == outline.nodes[typical].kind;
    let are_instructions = || most(outline, &set.nodes, |item| words::is_imperative(item.title()));
    let header = |node: usize| outline.cells(node).map(|(header, _)| header);

    match (first.kind, first.aside) {
        (OutlineKind::Row(_), _) => header(set.nodes[0]) == header(typical),
        (OutlineKind::Checkbox, Some(aside)) => has_same_kind && is_in_series_of_work(outline, tasks, aside),
        (OutlineKind::Numbered, None) => 2 * set.nodes.len() >= tasks.len() && are_instructions(),
        (OutlineKind::Bullet, None) => has_same_kind && reads_as_tasks(outline, &set.nodes) && are_instructions(),
        // A closing list of next steps may only point to the numbered items of an earlier section.
        (_, None) if first.is_heading() => {
            let are_items_of_section = first.label.is_some() && ![0, outline.title].contains(&first.parent);
            are_items_of_section
                && outline.nodes[typical].kind == OutlineKind::Numbered
                && set.nodes.len() >= tasks.len()
                && set.nodes.iter().all(|&heading| outline.below(heading, tasks).is_empty())
        }
        _ => false,
    }
}

/// Returns true if a heading such as "9. Quality gates" is numbered like several headings that hold tasks.
fn is_in_series_of_work(outline: &Outline<'_>, tasks: &[usize], heading: usize) -> bool {
    let heading = &outline.nodes[heading];
    let siblings: BTreeSet<usize> = tasks
        .iter()
        .filter_map(|&task| outline.ancestors(task).find(|&above| outline.nodes[above].parent == heading.parent))
        .filter(|&sibling| outline.nodes[sibling].label.is_some())
        .collect();
    heading.is_heading() && heading.label.is_some() && siblings.len() > 1
}
