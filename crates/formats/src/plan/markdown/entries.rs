//! Turns the chosen nodes into entries: id, title, status, size, files and container.

use std::collections::{BTreeMap, BTreeSet};

use crate::plan::draft::{Draft, EntryState, PlanEntry};
use crate::plan::format::{PlanEstimates, PlanFormat, Reading};
use crate::plan::markdown::names::NodeNames;
use crate::plan::markdown::status::{self, StatusReader};
use crate::plan::markdown::{Outline, OutlineKind, OutlineNode, TextLine, candidates, files, label, markers, words};
use crate::plan::size_notes::{self, SizeNote};
use crate::plan::tree::key_of;
use crate::plan::{fields, file_names, task_table};

const SEVERAL_SIZES: &str = "a task states several sizes; the last one is used";
const UNUSED_SIZE: &str = "a possible task size is not used; write an agent's time as (time: 20 min)";
/// The maximum number of annotations that are removed from the end of a title.
const MAX_ANNOTATIONS: usize = 8;

/// The text of a task, split into the id that the plan gives it and the remainder.
struct SplitText<'t> {
    /// Empty if the plan gives no id.
    id: &'t str,
    rest: &'t str,
}

/// Returns the id of each task. An id written in the plan is used if it is unique or has the form `T001`. Any other
/// task is named after its position or its line.
pub(in crate::plan) fn ids(outline: &Outline<'_>, tasks: &[usize]) -> Vec<String> {
    let written: Vec<&str> = tasks.iter().map(|&task| split_id(outline, task).id).collect();
    let mut use_counts: BTreeMap<&str, usize> = BTreeMap::new();
    for id in &written {
        *use_counts.entry(id).or_default() += 1;
    }
    let has_numbers = use_counts.keys().any(|id| id.starts_with(|c: char| c.is_ascii_digit()));

    let mut ids = Vec::new();
    for (position, (&task, id)) in tasks.iter().zip(&written).enumerate() {
        let node = &outline.nodes[task];
        // A repeated word such as "Test:" is a category, but a repeated T001 is a mistake that `resolve` reports.
        let is_unique = !id.is_empty() && use_counts[id] == 1;
        if is_unique || node.label.is_some_and(|label| label.is_t_number()) {
            ids.push((*id).to_owned());
        } else if has_numbers {
            // A position could collide with a written number.
            ids.push(format!("line-{}", node.line));
        } else {
            ids.push((position + 1).to_string());
        }
    }
    ids
}

/// Splits the text of a task into its id, which may be empty, and the rest.
fn split_id<'o>(outline: &'o Outline<'_>, task: usize) -> SplitText<'o> {
    if let Some(id) = id_cell(outline, task) {
        return SplitText { id, rest: "" };
    }

    // A name is a first word with a colon, as in `api-2: Add routes`.
    let node = &outline.nodes[task];
    let name_and_rest = label::name(node.text);
    let Some(label) = node.label else {
        let (id, rest) = name_and_rest.unwrap_or(("", node.text));
        return SplitText { id, rest };
    };

    if let Some((name, rest)) = name_and_rest {
        // A name that contains the label's number and more is the complete id.
        let is_label_in_text = label.rest != node.text;
        let extends_label = is_label_in_text && name != label.id && name.contains(label.number);
        // In `1. api-2: Add routes`, the name is a better id than the position in the list.
        let is_id_in_numbered_list =
            node.kind == OutlineKind::Numbered && name.contains(char::is_numeric) && name.contains('-');
        if extends_label || is_id_in_numbered_list {
            return SplitText { id: name, rest };
        }
    }
    SplitText { id: label.id, rest: label.rest }
}

/// Returns the cell in the id column, if the task is a row of a table that has such a column.
fn id_cell<'o>(outline: &'o Outline<'_>, task: usize) -> Option<&'o str> {
    let (header, cells) = outline.cells(task)?;
    let id_column = fields::ID.iter().find_map(|key| header.iter().position(|name| key_of(name) == *key));
    // The dependencies in a table refer to its first column, whatever that is called.
    let column = id_column.or(candidates::tracks_work(outline, task).then_some(0))?;
    let cell = cells.get(column)?.trim();

    // If the cell that names the row starts with a label, as in `T1 Add routes`, the id is only the label. A single
    // word such as `fix-v4-login` stays whole.
    let node = &outline.nodes[task];
    let names_row = column == 0 || words::normalized(cell) == words::normalized(node.text);
    let has_own_label = node.label.is_some_and(|label| label.rest.is_empty() || cell.contains(' '));
    if names_row && has_own_label { None } else { Some(cell) }
}

/// Adds an entry for each task, so that entry `i` is `tasks[i]`.
pub(in crate::plan) fn add(
    draft: &mut Draft,
    file: &str,
    outline: &Outline<'_>,
    tasks: &[usize],
    ids: &[String],
    names: &NodeNames,
) {
    let mut status = StatusReader::new(outline).with_tables(names);

    for (&task, id) in tasks.iter().zip(ids) {
        let node = &outline.nodes[task];
        let mut entry = match outline.cells(task) {
            Some((header, cells)) => row_entry(draft, file, node, id, header, cells),
            None => text_entry(draft, file, outline, tasks, task, id, &mut status),
        };
        let is_open_row = outline.cells(task).is_some() && entry.state == EntryState::Open;
        if is_open_row && status.is_finished(task) {
            entry.state = EntryState::Finished;
        }

        if entry.state == EntryState::Open && !draft.options.all && status.is_future(task) {
            entry.state = EntryState::NoWork;
            let message = "this task and any other that is marked as future work is left out; --all includes them";
            draft.warn_once(file, node.line, message.to_owned());
        }

        entry.id.clone_from(id);
        entry.section = outline.nodes[node.section].line;
        if draft.options.reading == Reading::Lanes {
            entry.words = words_of(outline, tasks, task);
        }
        if let Some(container) = container_position(draft.format, outline, tasks, task) {
            entry.parent = Some(ids[container].clone());
        }

        warn_of_doubtful_status(draft, file, outline, task, &entry, &status);
        draft.entries.push(entry);
    }

    if nests_by_id(draft.format, outline, tasks) {
        draft.nest_dotted_ids();
    }
    file_names::complete_paths(&mut draft.entries);
    report_open_containers(draft, file);

    let first_open = draft.entries.iter().find(|entry| entry.state == EntryState::Open).map(|entry| entry.line);
    if let Some(line) = first_open
        && !draft.options.all
        && status.is_document_finished()
    {
        let message = "the plan's status says that it is finished, but this and any other open task is counted";
        draft.warn(file, line, message.to_owned());
    }
}

/// Returns the position in `tasks` of the nearest task that contains `task`. In Spec Kit, every numbered item is a
/// task of its own, however it is indented.
fn container_position(format: PlanFormat, outline: &Outline<'_>, tasks: &[usize], task: usize) -> Option<usize> {
    if format == PlanFormat::SpecKit {
        return None;
    }
    outline.ancestors(task).find_map(|above| tasks.binary_search(&above).ok())
}

/// Returns true if `4.1` is a subtask of `4` even without indentation. That holds for the checkboxes of plain
/// checklists and of Kiro, which number parent tasks too.
fn nests_by_id(format: PlanFormat, outline: &Outline<'_>, tasks: &[usize]) -> bool {
    let are_checkboxes = tasks.iter().all(|&task| outline.nodes[task].kind == OutlineKind::Checkbox);
    are_checkboxes && matches!(format, PlanFormat::Checklist | PlanFormat::Kiro)
}

/// Warns about a checkbox with an unknown mark, and about a finished task that contains an open checkbox.
fn warn_of_doubtful_status(
    draft: &mut Draft,
    file: &str,
    outline: &Outline<'_>,
    task: usize,
    entry: &PlanEntry,
    status: &StatusReader<'_, '_>,
) {
    let node = &outline.nodes[task];
    if node.kind == OutlineKind::Checkbox {
        if status::of_mark(node.mark).is_none() {
            draft.warn_once(file, node.line, format!("unknown checkbox mark [{}] counts as open", node.mark));
        }
    } else if entry.state == EntryState::Finished && !draft.counts(entry) && status.has_open_step(task) {
        let id = &entry.id;
        draft.warn(file, node.line, format!("\"{id}\" is marked as finished but has an open checkbox; it is left out"));
    }
}

/// Reads a task that is a heading, a checkbox or a list item.
fn text_entry(
    draft: &mut Draft,
    file: &str,
    outline: &Outline<'_>,
    tasks: &[usize],
    task: usize,
    id: &str,
    status: &mut StatusReader<'_, '_>,
) -> PlanEntry {
    let node = &outline.nodes[task];
    let written = split_id(outline, task);
    let mut entry = PlanEntry {
        title: clean_title(if written.id == id { written.rest } else { node.text }),
        file: file.to_owned(),
        line: node.line,
        state: if status.is_finished(task) { EntryState::Finished } else { EntryState::Open },
        files: files::written(outline, task, lines_without_subtasks(outline, tasks, task)),
        ..PlanEntry::default()
    };
    set_sizes(draft, &mut entry, outline, task);
    entry
}

/// Reads a task that is a row of a table.
fn row_entry(
    draft: &mut Draft,
    file: &str,
    node: &OutlineNode<'_>,
    id: &str,
    header: &[String],
    cells: &[String],
) -> PlanEntry {
    let mut entry = fields::entry(draft, file, &task_table::record(header, node.line, cells.to_vec()));

    // Columns of dependencies are left to `statements`, which also resolves references to phases.
    if header.iter().any(|name| markers::column_direction(name).is_some()) {
        entry.depends_on.clear();
        entry.blocks.clear();
    }

    if entry.title.is_empty() {
        entry.title = clean_title(node.title());
    }
    if entry.title.is_empty()
        && let Some(cell) = cells.iter().find(|cell| *cell != id && cell.contains(char::is_alphabetic))
    {
        entry.title.clone_from(cell);
    }
    entry
}

/// Returns the entries that contain no others.
pub(in crate::plan) fn leaves(draft: &Draft) -> Vec<usize> {
    let parents: BTreeSet<&str> = draft.entries.iter().filter_map(|entry| entry.parent.as_deref()).collect();
    (0..draft.entries.len()).filter(|&entry| !parents.contains(draft.entries[entry].id.as_str())).collect()
}

/// Warns about an open task whose subtasks are all finished, since it may involve further work.
fn report_open_containers(draft: &mut Draft, file: &str) {
    // For the id of each container, whether any of its subtasks is still to be forecast.
    let mut has_work: BTreeMap<&str, bool> = BTreeMap::new();
    for entry in &draft.entries {
        if let Some(parent) = &entry.parent {
            *has_work.entry(parent).or_default() |= draft.counts(entry);
        }
    }

    let is_container_without_work = |id: &str| has_work.get(id) == Some(&false);
    let open_without_work: Vec<(u32, String)> = draft
        .entries
        .iter()
        .filter(|entry| entry.state == EntryState::Open && is_container_without_work(&entry.id))
        .map(|entry| (entry.line, entry.id.clone()))
        .collect();
    for (line, id) in open_without_work {
        draft.warn(file, line, format!("\"{id}\" is open but left out, because all its subtasks are finished"));
    }
}

/// Returns the lines of a task up to its first subtask.
fn lines_without_subtasks<'o, 'a>(outline: &'o Outline<'a>, tasks: &[usize], task: usize) -> &'o [TextLine<'a>] {
    let first_subtask = outline.below(task, tasks).first().copied();
    outline.lines_between(task, first_subtask.unwrap_or(outline.nodes[task].end))
}

/// Returns the words in the text and the code blocks of a task.
fn words_of(outline: &Outline<'_>, tasks: &[usize], task: usize) -> BTreeSet<String> {
    let node = &outline.nodes[task];
    let end = outline.nodes.get(node.end).map_or(u32::MAX, |next| next.line);
    let first_block = outline.code.partition_point(|(line, _)| *line < node.line);
    let end_block = outline.code.partition_point(|(line, _)| *line < end);
    let code = outline.code[first_block..end_block].iter().map(|(_, code)| code.as_str());
    lines_without_subtasks(outline, tasks, task)
        .iter()
        .map(|line| line.text)
        .chain(code)
        .flat_map(words::split)
        .collect()
}

/// Removes tags such as `[P] [US1]`, emphasis, and trailing annotations. The text of a code span stays as it is.
fn clean_title(text: &str) -> String {
    let title = without_emphasis(without_annotations(without_tags(text)));
    let title = title.trim();
    // A title that is in italics as a whole loses its asterisks too.
    title.strip_prefix('*').and_then(|inner| inner.strip_suffix('*')).unwrap_or(title).to_owned()
}

/// Removes the leading tags of Kiro and Spec Kit: `(P)`, `[P]` and `[US1]`.
fn without_tags(text: &str) -> &str {
    let mut text = text.trim_start_matches("(P)").trim_start_matches([' ', '-', ':']);
    while let Some((tag, rest)) = text.strip_prefix('[').and_then(|tag| tag.split_once("] "))
        && (tag == "P" || tag.starts_with("US"))
    {
        text = rest;
    }
    text
}

/// Removes sizes and dependencies in brackets, such as `(time: 20 min)`, from the end of a title.
fn without_annotations(mut text: &str) -> &str {
    for _ in 0..MAX_ANNOTATIONS {
        let trimmed = text.trim_end_matches([' ', '*', '_', '.']);
        let Some(bracket) = trimmed.rfind(['(', '[']) else { break };
        if !trimmed.ends_with([')', ']']) || !is_annotation(&trimmed[bracket..]) {
            break;
        }
        text = &text[..bracket];
    }
    text
}

/// Removes backticks, and removes `**` outside of code spans.
fn without_emphasis(text: &str) -> String {
    let mut plain = String::new();
    for (index, part) in text.split('`').enumerate() {
        let is_code_span = index % 2 == 1;
        if is_code_span {
            plain.push_str(part);
        } else {
            plain.push_str(&part.replace("**", ""));
        }
    }
    plain
}

/// Returns true if the bracket at the start of `text` holds a size or a dependency.
fn is_annotation(text: &str) -> bool {
    let note = text.split_inclusive([')', ']']).next().unwrap_or(text);
    size_notes::in_brackets(note).next().is_some() || markers::starts_with_marker(note)
}

/// Returns the sizes that a task states, with their lines.
pub(super) fn sizes(outline: &Outline<'_>, task: usize) -> Vec<(u32, SizeNote)> {
    let node = &outline.nodes[task];
    let later_lines = outline.introduction(task).iter().skip(1);
    let in_body = later_lines.filter_map(|line| Some((line.number, size_notes::on_line(line.text)?)));
    let in_title = size_notes::in_brackets(node.text).map(|note| (node.line, note));
    in_title.chain(in_body).collect()
}

/// Stores the sizes that a task states in `entry`. Warns about sizes that are replaced or not used.
fn set_sizes(draft: &mut Draft, entry: &mut PlanEntry, outline: &Outline<'_>, task: usize) {
    for (line, note) in sizes(outline, task) {
        let replaces_earlier_size = match note {
            SizeNote::Explicit(size) => entry.set_size(size),
            SizeNote::Likely(size) if draft.format == PlanFormat::Checklist => entry.set_bare_size(size),
            // In a tool's plan, an unlabelled size may be meant for a person, so it needs `--estimates agent`.
            SizeNote::Likely(size) if draft.options.estimates == PlanEstimates::Agent => entry.set_size(size),
            _ => {
                warn_if_counted(draft, entry, line, UNUSED_SIZE);
                continue;
            }
        };
        if replaces_earlier_size {
            warn_if_counted(draft, entry, line, SEVERAL_SIZES);
        }
    }
}

/// Warns once, unless the entry is left out of the forecast anyway.
fn warn_if_counted(draft: &mut Draft, entry: &PlanEntry, line: u32, warning: &str) {
    if draft.counts(entry) {
        draft.warn_once(&entry.file, line, warning.to_owned());
    }
}
