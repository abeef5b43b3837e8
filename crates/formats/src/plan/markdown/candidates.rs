//! Decides which sets of nodes could be the tasks of a plan.
//!
//! A node's *prefix* is the word before its number, such as "Task" in "Task 3". A *title of work* announces things to
//! do, such as "Implementation". A *background* title is typical of a design document, such as "Overview".

use std::collections::BTreeSet;

use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, markers, words};

/// Words in the header of a table that name a column of tasks.
const TASK_NAMES: &str = "task|tasks|title|step|story|ticket|work|action|aufgabe|tarea|задача|任务|步骤|タスク|작업";
/// Words in the header of a table that lists something else.
const OTHER_NAMES: &str = "risk|mitigation|requirement|question|decision|scenario|expected|default";
/// A lead-in can be the title of a list of work if it has fewer bytes than this.
const WORK_LEAD_IN_BYTES: usize = 32;

/// Why a set could be the tasks. A weaker reason comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reason {
    /// A numbered list or a table stands under a title of work, or its items are instructions.
    Context,
    /// The items have checkboxes or are numbered like phases, or the plan calls them its tasks.
    Marks,
    /// The items have the ids of tasks: `T001`, `Task 3`, or `1.2` after a checkbox.
    TaskIds,
}

/// Returns true for a checkbox that is work. A checkbox with a task id is work in any section.
pub(super) fn is_work_checkbox(node: &OutlineNode<'_>) -> bool {
    node.kind == OutlineKind::Checkbox && (node.aside.is_none() || has_task_id(node))
}

pub(super) fn has_task_id(node: &OutlineNode<'_>) -> bool {
    node.label.is_some_and(|label| label.is_task_id())
}

/// Returns true if more than half of the nodes pass a test.
pub(super) fn most(outline: &Outline<'_>, nodes: &[usize], test: impl Fn(&OutlineNode<'_>) -> bool) -> bool {
    2 * nodes.iter().filter(|&&node| test(&outline.nodes[node])).count() > nodes.len()
}

/// Returns why `nodes` could be the tasks, or `None` if nobody would take them for tasks.
pub(super) fn reason(outline: &Outline<'_>, nodes: &[usize]) -> Option<Reason> {
    let first = &outline.nodes[nodes[0]];
    if is_work_checkbox(first) {
        return Some(if most(outline, nodes, has_task_id) { Reason::TaskIds } else { Reason::Marks });
    }
    if let Some(aside) = first.aside {
        let is_overview = tracks_work(outline, nodes[0]) && words::is_preamble(outline.nodes[aside].text);
        return is_overview.then_some(Reason::Context);
    }
    if matches!(first.kind, OutlineKind::Row(_)) {
        return reason_for_table(outline, nodes);
    }
    if !reads_as_tasks(outline, nodes) {
        return None;
    }

    let prefix = first.prefix();
    if words::is_task_prefix(prefix) {
        return Some(if first.is_heading() { Reason::TaskIds } else { Reason::Marks });
    }
    let is_announced = first.section != outline.title && words::is_task_list(outline.nodes[first.section].text);
    if first.label.is_some() && (is_announced || (first.is_heading() && !prefix.is_empty())) {
        return Some(Reason::Marks);
    }
    has_context_of_work(outline, nodes).then_some(Reason::Context)
}

/// Returns true if the place or the wording of headings or list items suggests work.
fn has_context_of_work(outline: &Outline<'_>, nodes: &[usize]) -> bool {
    let first = &outline.nodes[nodes[0]];
    let are_instructions = most(outline, nodes, |node| words::is_imperative(node.title()));
    let is_under_work = [first.parent, first.section].iter().any(|&above| is_title_of_work(&outline.nodes[above]));
    let is_top_level = first.section == 0 || first.section == outline.title;
    if first.label.is_none() {
        // Unnumbered headings below the title are the document's own sections, whatever that title says.
        let is_called_tasks = first.section != outline.title && words::names_tasks(outline.nodes[first.section].text);
        return is_under_work && (are_instructions || is_called_tasks);
    }
    if first.is_heading() {
        let is_within_work = outline.ancestors(nodes[0]).any(|above| is_title_of_work(&outline.nodes[above]));
        // The chapters of a design document include some such as "Goals".
        let are_chapters = nodes.iter().any(|&node| words::is_background(outline.nodes[node].title()));
        return are_instructions || (is_within_work && !(are_chapters && is_top_level));
    }
    let is_stage = words::is_stage_prefix(first.prefix()) || words::is_phase_prefix(first.prefix());
    is_under_work || (are_instructions && (is_top_level || is_stage))
}

fn reason_for_table(outline: &Outline<'_>, rows: &[usize]) -> Option<Reason> {
    let header = header_of(outline, rows[0]);
    let first = &outline.nodes[rows[0]];
    let section = &outline.nodes[first.section];
    // A table under "Dependency matrix" refers to the tasks.
    if has_column(header, OTHER_NAMES) || words::mentions("matrix", section.text) {
        return None;
    }

    let tracks_progress = has_column(header, "status|done|time|estimate|effort|files|priority");
    let is_top_level = first.section == 0 || first.section == outline.title;
    let names_work = is_task_table(outline, rows[0]) || has_column(header, "phase|stage|milestone");
    if names_work && (tracks_progress || has_dependencies(header)) {
        return Some(Reason::Marks);
    }
    let is_placed_as_work = is_top_level || is_title_of_work(section);
    // Numbered rows under a heading such as "Stage index" are the stages, whatever the columns are called.
    let is_index = first.label.is_some()
        && section.label.is_none()
        && words::mentions("stage|stages|phase|phases|milestone|milestones", section.text);
    (names_work || is_index || (is_placed_as_work && tracks_progress)).then_some(Reason::Context)
}

/// Returns true for a heading or lead-in such as "Implementation" or "Tasks:".
fn is_title_of_work(node: &OutlineNode<'_>) -> bool {
    let is_plain_heading = node.is_heading() && node.prefix().is_empty();
    let is_short_lead_in = node.kind == OutlineKind::LeadIn && node.text.len() < WORK_LEAD_IN_BYTES;
    (is_plain_heading || is_short_lead_in) && words::is_work(node.text)
}

/// Returns false for notes, questions, requirements, risks, or the same steps over and over.
pub(super) fn reads_as_tasks(outline: &Outline<'_>, nodes: &[usize]) -> bool {
    let texts: BTreeSet<&str> = nodes.iter().map(|&node| outline.nodes[node].text).collect();
    2 * texts.len() >= nodes.len() && !most(outline, nodes, is_non_task)
}

/// Returns true for a requirement, a question, background, notes, or a counter such as `Phase 2: 0/4`.
fn is_non_task(node: &OutlineNode<'_>) -> bool {
    let title = words::without_remark(node.title()).trim();
    let is_counter = title.contains('/') && !title.contains(char::is_alphabetic);
    if words::is_other_prefix(node.prefix()) || title.ends_with(['?', '？']) || is_counter {
        return true;
    }
    if title.is_empty() || words::is_imperative(title) {
        return false;
    }
    let topic = words::split(title).last().unwrap_or_default();
    let is_report = node.is_heading() && words::is_listed("notes|summary|results|retrospective", &topic);
    words::is_background(title) || is_report
}

fn header_of<'o>(outline: &'o Outline<'_>, row: usize) -> &'o [String] {
    outline.cells(row).map_or(&[], |(header, _)| header)
}

fn has_column(header: &[String], names: &str) -> bool {
    header.iter().any(|name| words::mentions(names, name))
}

fn has_dependencies(header: &[String]) -> bool {
    header.iter().any(|name| markers::column_direction(name).is_some())
}

/// Returns true for a row of a table that has a column of tasks or of dependencies.
pub(super) fn is_task_table(outline: &Outline<'_>, row: usize) -> bool {
    let header = header_of(outline, row);
    (has_column(header, TASK_NAMES) || has_dependencies(header)) && !has_column(header, OTHER_NAMES)
}

/// Returns true for a row of a table that has columns of dependencies and of statuses.
pub(super) fn tracks_work(outline: &Outline<'_>, row: usize) -> bool {
    let header = header_of(outline, row);
    has_dependencies(header) && has_column(header, "status|state|done")
}
