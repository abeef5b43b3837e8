//! Warns if the checkboxes that were read as tasks may only be the checks or steps of the items above them.

use crate::plan::draft::{Draft, RivalList};
use crate::plan::format::PlanFormat;
use crate::plan::markdown::box_label::BoxLabel;
use crate::plan::markdown::describe::describe;
use crate::plan::markdown::status::StatusReader;
use crate::plan::markdown::{Outline, OutlineKind, sets, words};

/// Words of a statement about a result, such as "The build passes".
const ASSERTIONS: &str = "passes|pass|exists|exist|works|succeeds|returns|is|are|can|has|have|should|must|shows|\
    displays|loads|renders|contains|no";
/// Titles of lists that hold either the work of a phase or its results.
const RESULTS: &str = "deliverables|outputs|output";

/// Offers the items above the checkboxes as the tasks, with both counts, if most checkboxes could be checks
/// or steps.
pub(in crate::plan) fn report_possible_checks(draft: &mut Draft, file: &str, outline: &Outline<'_>, tasks: &[usize]) {
    if draft.options.tasks_at.is_some() {
        return;
    }

    let mut status = StatusReader::new(outline);
    let leaves: Vec<usize> = tasks.iter().copied().filter(|&task| outline.below(task, tasks).is_empty()).collect();
    let mut owners: Vec<usize> = leaves.iter().filter_map(|&leaf| owner_if_check(outline, &mut status, leaf)).collect();
    let may_be_checks = 2 * owners.len() > leaves.len();
    if !may_be_checks {
        owners = leaves.iter().filter_map(|&leaf| owner_if_step(outline, draft.format, leaf)).collect();
    }
    if 2 * owners.len() <= leaves.len() {
        return;
    }

    let line = outline.nodes[owners[0]].line;
    let Some(outer_tasks) = sets::at_line(outline, &sets::list(outline), line) else { return };
    if outer_tasks.len() >= leaves.len() {
        return;
    }

    if draft.options.all || outer_tasks.iter().any(|&task| !status.is_finished(task)) {
        draft.rivals.insert(0, RivalList { line, boxes_below: Some(leaves.len()), is_close: may_be_checks });
    } else {
        let description = format!("{} in place of the {} below them", describe(outline, &outer_tasks), leaves.len());
        draft.warn(file, line, format!("the tasks may be the {description}; then the plan is finished"));
    }
}

/// Returns the heading above a checkbox, if the plan calls that heading a task: "Task 2", or "2. Add routes" under
/// "Tasks".
fn owner_if_step(outline: &Outline<'_>, format: PlanFormat, task: usize) -> Option<usize> {
    if outline.nodes[task].kind != OutlineKind::Checkbox || format == PlanFormat::SpecKit {
        return None;
    }

    outline.ancestors(task).find(|&above| {
        let node = &outline.nodes[above];
        let is_listed_as_task = format == PlanFormat::Checklist
            && node.label.is_some_and(|label| label.prefix.is_empty())
            && node.parent != outline.title
            && words::names_tasks(outline.nodes[node.parent].text);
        node.is_heading() && above != outline.title && (words::is_task_prefix(node.prefix()) || is_listed_as_task)
    })
}

/// Returns the checkbox or numbered heading that `task` belongs to, if `task` could be one of its checks.
fn owner_if_check(outline: &Outline<'_>, status: &mut StatusReader<'_, '_>, task: usize) -> Option<usize> {
    let node = &outline.nodes[task];
    let has_task_id = node.label.is_some_and(|label| label.is_task_id());
    if node.kind != OutlineKind::Checkbox || has_task_id {
        return None;
    }

    let owner = outline.ancestors(task).filter(|&above| above != outline.title).find(|&above| {
        let above = &outline.nodes[above];
        above.kind == OutlineKind::Checkbox || (above.is_heading() && above.label.is_some())
    })?;

    let is_open_below_tick =
        outline.nodes[owner].kind == OutlineKind::Checkbox && status.is_finished(owner) && !status.is_finished(task);
    let has_unclear_label = node.box_label == Some(BoxLabel::Unclear)
        || (node.parent != owner && words::mentions(RESULTS, outline.nodes[node.parent].text));
    let is_assertion = !words::is_imperative(node.title()) && words::mentions(ASSERTIONS, node.title());
    (is_open_below_tick || has_unclear_label || is_assertion).then_some(owner)
}
