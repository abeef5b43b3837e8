//! Finds the level of the tasks among nested sets, such as steps in phases in milestones.

use std::collections::BTreeSet;

use crate::plan::markdown::candidates::{self, has_task_id, most};
use crate::plan::markdown::lists::{self, ListRole};
use crate::plan::markdown::sets::TaskSet;
use crate::plan::markdown::{Outline, OutlineKind, parallel, words};

/// The maximum length of a chain of nested sets, including the innermost. Steps in phases in milestones make three.
const MAX_NESTING: usize = 8;

/// Goes out to the phases around `start`, and then descends to the level of the tasks.
pub(super) fn tasks_around(outline: &Outline<'_>, sets: &[TaskSet], start: &TaskSet) -> Vec<usize> {
    descend_to_tasks(outline, sets, outermost_phases(outline, sets, start))
}

fn may_be_work(outline: &Outline<'_>, set: &TaskSet) -> bool {
    set.reason.is_some() || (set.first(outline).aside.is_none() && candidates::reads_as_tasks(outline, &set.nodes))
}

/// Returns the outermost set of phases around `start`, or `start` itself if no phases enclose it.
fn outermost_phases<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], start: &'s TaskSet) -> &'s TaskSet {
    let mut outermost = start;
    for _ in 1..MAX_NESTING {
        let Some(phases) = enclosing_phases(outline, sets, outermost) else { break };
        outermost = phases;
    }
    outermost
}

/// Returns the first set of numbered headings, such as `Phase N`, that holds most members of `inner`.
fn enclosing_phases<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], inner: &TaskSet) -> Option<&'s TaskSet> {
    // A few checkboxes in one of many numbered sections are details of that section, unless its title announces work.
    let section = outline.nodes[inner.first(outline).section].text;
    let may_be_details = inner.first(outline).kind == OutlineKind::Checkbox
        && !words::is_work(section)
        && !words::mentions("checklist", section);

    for outer in sets.iter().filter(|set| set.first(outline).is_heading()) {
        let first = outer.first(outline);
        let are_phases = if first.prefix().is_empty() {
            let outnumbers_details = may_be_details && inner.nodes.len() < outer.nodes.len();
            outnumbers_details && first.label.is_some() && outer.reason.is_some()
        } else {
            outer.reason.is_some()
        };
        if are_phases && holds_most_of(outline, outer, inner) {
            return Some(outer);
        }
    }
    None
}

/// Returns true if more than half of the members of `inner` lie below a member of `outer`.
fn holds_most_of(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    let count_below: usize = outer.nodes.iter().map(|&node| outline.below(node, &inner.nodes).len()).sum();
    2 * count_below > inner.nodes.len()
}

/// Descends from phases to their tasks. A phase that contains no tasks remains a task itself.
fn descend_to_tasks<'s>(outline: &Outline<'_>, sets: &'s [TaskSet], outermost: &'s TaskSet) -> Vec<usize> {
    let mut tasks = Vec::new();
    let mut level = outermost;
    while level.first(outline).is_heading() {
        let candidates =
            sets.iter().filter(|inner| may_be_work(outline, inner) && are_tasks_within(outline, level, inner));
        let Some(inner) = candidates.max_by_key(|inner| rank_as_tasks(outline, inner)) else { break };

        // A heading without any of the inner tasks stays a task if it has a prefix such as "Phase", or if the inner
        // tasks are headings too.
        let keeps_empty_phases = !level.first(outline).prefix().is_empty() || inner.first(outline).is_heading();
        if keeps_empty_phases {
            tasks.extend(level.nodes.iter().filter(|&&node| outline.below(node, &inner.nodes).is_empty()));
        }
        level = inner;
    }

    if level.first(outline).is_heading()
        && let Some(listed) = listed_tasks(outline, level)
    {
        tasks.extend(listed);
    } else {
        tasks.extend(&level.nodes);
    }
    tasks.sort_unstable();
    tasks.dedup();
    tasks
}

/// Returns a sort key for the sets that could be the tasks of some phases; the greatest wins. Headings such as `Task 1`
/// come first, then other headings and checkboxes. Among equals, the larger set wins. A checkbox adds only half to the
/// size, so checkboxes beat headings only if they are about twice as many.
fn rank_as_tasks(outline: &Outline<'_>, set: &TaskSet) -> (bool, bool, usize) {
    let first = set.first(outline);
    let is_task_heading = first.is_heading() && words::is_task_prefix(first.prefix());
    let is_heading_or_checkbox = first.is_heading() || first.kind == OutlineKind::Checkbox;
    let size = if first.kind == OutlineKind::Checkbox { set.nodes.len() / 2 } else { set.nodes.len() };
    (is_task_heading, is_heading_or_checkbox, size)
}

/// Returns the tasks of phases that list them under "Tasks", or that number them consecutively across phases.
fn listed_tasks(outline: &Outline<'_>, phases: &TaskSet) -> Option<Vec<usize>> {
    if words::is_task_prefix(phases.first(outline).prefix()) {
        return None;
    }
    let lists = lists::in_phases(outline, &phases.nodes);
    lists.iter().find(|list| is_task_list(outline, phases, list)).map(lists::PhaseList::tasks)
}

/// Returns true if a list is work, at least half of the phases have it, few of their subsections lack it, and it is
/// labelled as tasks, assigns the work of waves to agents, or is numbered consecutively across the phases.
fn is_task_list(outline: &Outline<'_>, phases: &TaskSet, list: &lists::PhaseList) -> bool {
    let phases_without_items = list.bare.len();
    let phases_with_items = phases.nodes.len() - phases_without_items;
    let is_work = !matches!(list.role, ListRole::Detail(_)) && !outline.nodes[list.items[0]].is_heading();
    let leaves_out_much = list.bare_subsections.len() > phases_with_items;
    if !is_work || phases_with_items < phases_without_items || leaves_out_much {
        return false;
    }

    let assigns_work = outline.cells(list.items[0]).is_some_and(|(header, _)| words::is_assignment_table(header));
    list.role == ListRole::Tasks
        || (assigns_work && parallel::is_wave(phases.first(outline)))
        || (phases_with_items > 1 && outline.are_numbered_consecutively(&list.items))
}

/// Returns true if the members of `inner` are the tasks within the headings `outer`, and not their steps or details.
fn are_tasks_within(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> bool {
    if !has_form_of_tasks(outline, inner) {
        return false;
    }

    let first = inner.first(outline);
    let headings_with_members = count_containing_headings(outline, outer, inner);

    // Items that are clearly marked as tasks, and at least as many as the headings, need not be spread evenly.
    let is_named_task = first.kind != OutlineKind::Checkbox && words::is_task_prefix(first.prefix());
    let is_checkbox_with_id = first.kind == OutlineKind::Checkbox && most(outline, &inner.nodes, has_task_id);
    if (is_named_task || is_checkbox_with_id) && inner.nodes.len() >= outer.nodes.len() {
        return headings_with_members > 0;
    }

    // Headings such as "Task 2" are the tasks themselves, so the items within them are steps.
    let are_headings_tasks = words::is_task_prefix(outer.first(outline).prefix());
    let restarts_like_steps = !is_named_task && restarts_numbering(outline, inner);
    let are_steps = are_headings_tasks || restarts_like_steps || repeats_titles(outline, inner);
    let fills_half_of_headings = 2 * headings_with_members >= outer.nodes.len();
    fills_half_of_headings && !are_steps
}

/// Returns true for checkboxes, numbered headings, rows of a table of tasks, and list items that are marked as tasks.
fn has_form_of_tasks(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let first = set.first(outline);
    match first.kind {
        OutlineKind::Checkbox => true,
        OutlineKind::Heading(_) => first.label.is_some(),
        OutlineKind::Row(_) => candidates::is_task_table(outline, set.nodes[0]),
        _ => most(outline, &set.nodes, has_task_id) || words::is_task_prefix(first.prefix()),
    }
}

/// Counts the members of `outer` that contain a member of `inner`.
fn count_containing_headings(outline: &Outline<'_>, outer: &TaskSet, inner: &TaskSet) -> usize {
    let heading_above = |node: usize| outline.ancestors(node).find(|above| outer.nodes.binary_search(above).is_ok());
    let headings: BTreeSet<usize> = inner.nodes.iter().copied().filter_map(heading_above).collect();
    headings.len()
}

/// Returns true if a set has at most half as many distinct titles as members.
fn repeats_titles(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let is_table = matches!(set.first(outline).kind, OutlineKind::Row(_));
    let nodes = set.nodes.iter().map(|&node| &outline.nodes[node]);
    let titles: BTreeSet<&str> =
        nodes.map(|node| if is_table { outline.lines[node.first_line].text } else { node.title() }).collect();
    2 * titles.len() <= set.nodes.len()
}

/// Returns true if most members have a label such as `Step 1`, and at most two thirds of these labels are distinct.
fn restarts_numbering(outline: &Outline<'_>, set: &TaskSet) -> bool {
    let labels: Vec<_> = set
        .nodes
        .iter()
        .filter_map(|&node| outline.nodes[node].label)
        // `P1` is a priority.
        .filter(|label| !["", "P"].contains(&label.prefix))
        .collect();
    let numbers: BTreeSet<_> = labels.iter().map(|label| (label.prefix, label.number)).collect();
    let most_have_labels = 2 * labels.len() > set.nodes.len();
    let numbers_repeat = 3 * numbers.len() <= 2 * labels.len();
    most_have_labels && numbers_repeat
}
