//! Distinguishes the checklists of Spec Kit, Kiro and `OpenSpec` from plain ones.

use crate::plan::draft::{Draft, PlanSource};
use crate::plan::format::PlanFormat;
use crate::plan::markdown::label::Label;
use crate::plan::markdown::stated::StatedOrder;
use crate::plan::markdown::{Outline, OutlineKind, choice, entries, status};
use crate::plan::size_notes::SizeNote;

/// In a Spec Kit plan, the top-level tasks outnumber the ids such as `T001` by less than this factor.
const MAX_TASKS_PER_T_NUMBER: usize = 10;

/// What the numbers of the tasks reveal about the tool that wrote them.
struct Numbering {
    /// The number of checkboxes with a number such as `1` or `1.2`.
    plain_count: usize,
    /// The number of tasks with an id such as `T001`.
    t_number_count: usize,
    /// The number of tasks that are not nested in a checkbox.
    top_level_count: usize,
    /// Kiro numbers parent tasks too (`1`, then `1.1`), while `OpenSpec` numbers only their items (`1.1`).
    has_parent_numbers: bool,
}

impl Numbering {
    fn new(outline: &Outline<'_>, tasks: &[usize]) -> Numbering {
        let nodes = || tasks.iter().map(|&task| &outline.nodes[task]);
        let boxes = nodes().filter(|node| node.kind == OutlineKind::Checkbox);
        let plain_numbers: Vec<Label<'_>> =
            boxes.filter_map(|node| node.label).filter(Label::is_plain_number).collect();
        Numbering {
            plain_count: plain_numbers.len(),
            t_number_count: nodes().filter_map(|node| node.label).filter(Label::is_t_number).count(),
            top_level_count: nodes().filter(|node| outline.nodes[node.parent].kind != OutlineKind::Checkbox).count(),
            has_parent_numbers: plain_numbers
                .iter()
                .any(|label| !label.number.contains('.') || label.number.ends_with(".0")),
        }
    }

    fn is_like_spec_kit(&self) -> bool {
        self.t_number_count > self.plain_count && self.t_number_count > self.top_level_count / MAX_TASKS_PER_T_NUMBER
    }

    fn is_like_open_spec(&self) -> bool {
        let is_mostly_numbered = 2 * self.plain_count > self.top_level_count;
        is_mostly_numbered && !self.has_parent_numbers
    }
}

/// Detects the format from the path, the numbering of the tasks and the marks that each tool writes.
pub(in crate::plan) fn detect(
    file: &PlanSource,
    outline: &Outline<'_>,
    tasks: &[usize],
    stated: &StatedOrder,
) -> PlanFormat {
    let nodes = tasks.iter().map(|&task| &outline.nodes[task]);
    if nodes.clone().all(|node| matches!(node.kind, OutlineKind::Row(_))) {
        return PlanFormat::Table;
    }

    let numbering = Numbering::new(outline, tasks);
    let has_boxes = nodes.clone().any(|node| node.kind == OutlineKind::Checkbox);

    let has_kiro_marks = ["_Requirements", " (P) ", "\"waves\""].iter().any(|mark| file.text.contains(mark));
    let has_tool_marks = has_kiro_marks
        || ["specs", "openspec", "kiro"].into_iter().any(|folder| is_in(file, folder))
        || nodes.clone().any(|node| node.text.contains("[P]") || node.text.contains("[US"));

    // A plan that states dependencies or sizes, and has no marks of a tool, is a plain checklist.
    if !has_tool_marks && is_annotated(outline, tasks, stated) {
        PlanFormat::Checklist
    } else if numbering.is_like_spec_kit() && (has_tool_marks || has_boxes) {
        PlanFormat::SpecKit
    } else if is_in(file, "openspec") {
        PlanFormat::OpenSpec
    } else if numbering.plain_count > 0 && (is_in(file, "kiro") || has_kiro_marks) {
        PlanFormat::Kiro
    } else if numbering.is_like_open_spec() {
        PlanFormat::OpenSpec
    } else {
        PlanFormat::Checklist
    }
}

/// Returns true if the path of a file has this folder, with or without a leading dot.
fn is_in(file: &PlanSource, folder: &str) -> bool {
    file.path.split(['/', '\\']).any(|part| part.trim_start_matches('.') == folder)
}

/// Returns true if some task states a dependency or a size.
fn is_annotated(outline: &Outline<'_>, tasks: &[usize], stated: &StatedOrder) -> bool {
    let mut sizes = tasks.iter().flat_map(|&task| entries::sizes(outline, task));
    stated.list.iter().any(|statement| tasks.binary_search(&statement.later).is_ok())
        || sizes.any(|(_, note)| !matches!(note, SizeNote::Doubtful))
}

/// Keeps only the numbered tasks of a Spec Kit or Kiro plan. Their other checkboxes are steps or review lists,
/// unless the user has chosen them.
pub(in crate::plan) fn numbered_tasks(draft: &mut Draft, outline: &Outline<'_>, tasks: &[usize]) -> Vec<usize> {
    if draft.options.tasks_at.is_some() {
        return tasks.to_vec();
    }
    let is_task = match draft.format {
        PlanFormat::SpecKit => Label::is_t_number,
        PlanFormat::Kiro => Label::is_plain_number,
        _ => return tasks.to_vec(),
    };

    let (numbered, unnumbered): (Vec<usize>, Vec<usize>) =
        tasks.iter().partition(|&&task| outline.nodes[task].label.as_ref().is_some_and(is_task));

    let is_open = |node: usize| !status::of_mark(outline.nodes[node].mark).unwrap_or(false);
    let other_work = unnumbered.into_iter().find(|&node| {
        let is_step = outline.ancestors(node).any(|above| numbered.binary_search(&above).is_ok() && is_open(above));
        outline.nodes[node].kind == OutlineKind::Checkbox && !is_step && is_open(node)
    });
    if let Some(other) = other_work
        && !numbered.is_empty()
    {
        choice::add_left_out_boxes(draft, outline, &numbered, other);
    }
    numbered
}
