//! Finds the lists within or above the chosen tasks that a person might take for the tasks instead.

use crate::plan::markdown::box_label::BoxLabel;
use crate::plan::markdown::candidates::{self, has_task_id, is_work_checkbox};
use crate::plan::markdown::lists::{self, ListRole, PhaseList};
use crate::plan::markdown::status::StatusReader;
use crate::plan::markdown::{Outline, OutlineKind, words};

/// In sections that are not phases, a list must average more than this many items per section to be a rival, unless it
/// is labelled as tasks.
const ITEMS_PER_SECTION: usize = 4;
/// A list within the phases is a rival if it has more than this many items for each phase.
const ITEMS_PER_PHASE: usize = 2;
/// Words of a statement about a result, such as "The build passes".
const ASSERTIONS: &str = "passes|pass|exists|exist|works|succeeds|returns|is|are|can|has|have|should|must|shows|\
    displays|loads|renders|contains|no";
/// Titles of lists that hold either the work of a phase or its results.
const RESULTS: &str = "deliverables|outputs|output";

/// Returns a node of each such list.
pub(super) fn find(outline: &Outline<'_>, tasks: &[usize]) -> Vec<usize> {
    finer_list(outline, tasks).into_iter().chain(coarser_list(outline, tasks)).collect()
}

/// If most tasks are headings, returns the first item of the list within them that could be the real tasks.
fn finer_list(outline: &Outline<'_>, tasks: &[usize]) -> Option<usize> {
    let nodes = &outline.nodes;
    let phases: Vec<usize> = tasks.iter().copied().filter(|&task| nodes[task].is_heading()).collect();
    if 2 * phases.len() <= tasks.len() {
        return None;
    }
    // A list in `Task 2` only holds its details, but a story may list its tasks.
    let prefix = nodes[phases[0]].prefix();
    if words::is_task_prefix(prefix) {
        let mut within = phases.iter().flat_map(|&phase| phase + 1..nodes[phase].end);
        let is_listed =
            |node: usize| !phases.contains(&nodes[node].parent) && words::names_tasks(nodes[nodes[node].parent].text);
        return within.find(|&node| words::is_story_prefix(prefix) && is_listed(node));
    }

    let mut boxes = phases.iter().flat_map(|&phase| outline.below(phase, &outline.checkboxes)).copied();
    if let Some(checkbox) = boxes.find(|&node| is_work_checkbox(&nodes[node])) {
        return Some(checkbox);
    }
    let lists = lists::in_phases(outline, &phases).into_iter().filter(|list| is_work_list(outline, &phases, list));
    // A list under a title such as "Tasks" or "Steps" is preferred, and then the longer list.
    lists.max_by_key(|list| (list.role != ListRole::Plain, list.items.len())).map(|list| list.items[0])
}

/// Returns true if a list within the headings `phases` could be tasks.
fn is_work_list(outline: &Outline<'_>, phases: &[usize], list: &PhaseList) -> bool {
    let first = &outline.nodes[list.items[0]];
    let most_phases_lack_list = 2 * list.bare.len() > phases.len();
    let is_long = list.items.len() > ITEMS_PER_PHASE * phases.len() || (first.is_heading() && first.label.is_some());
    if most_phases_lack_list || !is_long || matches!(list.role, ListRole::Detail(_)) {
        return false;
    }
    if !candidates::reads_as_tasks(outline, &list.items) {
        return false;
    }
    if list.role == ListRole::Tasks {
        return true;
    }

    // Within a heading such as `Phase 2`, any list will do, except for a table whose rows are not numbered.
    if words::is_phase_prefix(outline.nodes[phases[0]].prefix()) {
        return !matches!(first.kind, OutlineKind::Row(_)) || first.label.is_some();
    }
    list.items.len() > ITEMS_PER_SECTION * phases.len()
        && candidates::most(outline, &list.items, |item| words::is_imperative(item.title()))
}

/// Returns the first of the items above the tasks, if most tasks are checkboxes that may only be their checks or steps.
fn coarser_list(outline: &Outline<'_>, tasks: &[usize]) -> Option<usize> {
    let mut status = StatusReader::new(outline);
    let leaves = outline.leaves(tasks);
    let mut owners = Vec::new();
    for &leaf in &leaves {
        let node = &outline.nodes[leaf];
        if node.kind == OutlineKind::Checkbox && !has_task_id(node) {
            owners.extend(owner_if_check(outline, &mut status, leaf).or_else(|| owner_if_step(outline, leaf)));
        }
    }
    (2 * owners.len() > leaves.len()).then(|| owners[0])
}

/// Returns the heading above a checkbox, if the plan calls that heading a task: "Task 2", or "2. Add routes" under
/// "Tasks".
fn owner_if_step(outline: &Outline<'_>, checkbox: usize) -> Option<usize> {
    outline.ancestors(checkbox).find(|&above| {
        let node = &outline.nodes[above];
        let is_listed_as_task = node.label.is_some_and(|label| label.prefix.is_empty())
            && node.parent != outline.title
            && words::names_tasks(outline.nodes[node.parent].text);
        node.is_heading() && above != outline.title && (words::is_task_prefix(node.prefix()) || is_listed_as_task)
    })
}

/// Returns the checkbox or numbered heading that `checkbox` belongs to, if it could be one of its checks.
fn owner_if_check(outline: &Outline<'_>, status: &mut StatusReader<'_, '_>, checkbox: usize) -> Option<usize> {
    let node = &outline.nodes[checkbox];
    let owner = outline.ancestors(checkbox).filter(|&above| above != outline.title).find(|&above| {
        let above = &outline.nodes[above];
        above.kind == OutlineKind::Checkbox || (above.is_heading() && above.label.is_some())
    })?;

    let is_open_below_tick = outline.nodes[owner].kind == OutlineKind::Checkbox
        && status.is_finished(owner)
        && !status.is_finished(checkbox);
    let has_unclear_label = node.box_label == Some(BoxLabel::Unclear)
        || (node.parent != owner && words::mentions(RESULTS, outline.nodes[node.parent].text));
    let is_assertion = !words::is_imperative(node.title()) && words::mentions(ASSERTIONS, node.title());
    (is_open_below_tick || has_unclear_label || is_assertion).then_some(owner)
}
