//! Turns the chosen nodes into entries: id, title, status, size, files and container.

use crate::engine::{SortedMap, SortedSet};
use crate::plan::draft::{Draft, EntryState, PlanEntry};
use crate::plan::format::{PlanEstimates, PlanFormat, Reading};
use crate::plan::markdown::names::NodeNames;
use crate::plan::markdown::status::{self, StatusReader};
use crate::plan::markdown::{Outline, OutlineKind, TextLine, files, label, markers, words};
use crate::plan::size_notes::{self, SizeNote};
use crate::plan::tree::key_of;
use crate::plan::{fields, file_names, task_table};

const SEVERAL_SIZES: &str = "a task states several sizes; the last one is used";

/// Returns the id of each task: its own if that is unique, else its position or line.
pub(in crate::plan) fn ids(outline: &Outline<'_>, tasks: &[usize]) -> Vec<String> {
    let own: Vec<&str> = tasks.iter().map(|&task| own_id(outline, task).0).collect();
    let mut uses: SortedMap<&str, usize> = SortedMap::new();
    for id in &own {
        *uses.entry(id).or_default() += 1;
    }
    let has_numbers = uses.keys().any(|id| id.starts_with(|c: char| c.is_ascii_digit()));
    let id = |(position, (&task, id)): (usize, (&usize, &&str))| {
        let node = &outline.nodes[task];
        // A repeated word such as "Test:" is a category, but a repeated T001 is a mistake that `resolve` reports.
        if !id.is_empty() && uses[id] == 1 || node.label.is_some_and(|label| label.is_t_number()) {
            (*id).to_owned()
        } else if has_numbers {
            format!("line-{}", node.line)
        } else {
            (position + 1).to_string()
        }
    };
    tasks.iter().zip(&own).enumerate().map(id).collect()
}

/// Splits the text of a task into its id, which may be empty, and the rest.
fn own_id<'o>(outline: &'o Outline<'_>, task: usize) -> (&'o str, &'o str) {
    let node = &outline.nodes[task];
    if let Some((header, cells)) = outline.cells(task) {
        let column = fields::ID.iter().find_map(|key| header.iter().position(|name| key_of(name) == *key));
        if let Some(cell) =
            column.and_then(|column| cells.get(column)).filter(|_| node.label.is_none() || column != Some(0))
        {
            return (cell.trim(), "");
        }
    }
    match (node.label, label::name(node.text)) {
        (Some(label), Some((name, rest)))
            if label.id != name && label.rest != node.text && name.contains(label.number)
                || node.kind == OutlineKind::Numbered && name.contains(char::is_numeric) && name.contains('-') =>
        {
            (name, rest)
        }
        (Some(label), _) => (label.id, label.rest),
        (None, name) => name.unwrap_or(("", node.text)),
    }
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
        let mut entry = if let Some((header, cells)) = outline.cells(task) {
            let mut entry = fields::entry(draft, file, &task_table::record(header, node.line, cells.to_vec()));
            // `statements` reads these columns, and also knows the phases.
            let is_read = header.iter().any(|name| markers::column_direction(name).is_some());
            entry.depends_on.retain(|_| !is_read);
            entry.blocks.retain(|_| !is_read);
            if entry.title.is_empty() {
                let is_text = |cell: &&String| *cell != id && cell.contains(char::is_alphabetic);
                let own = Some(title(node.title())).filter(|own| !own.is_empty());
                entry.title = own.or_else(|| cells.iter().find(is_text).cloned()).unwrap_or_default();
            }
            if entry.state == EntryState::Open && status.is_finished(task) {
                entry.state = EntryState::Finished;
            }
            entry
        } else {
            let (own, rest) = own_id(outline, task);
            let mut entry = PlanEntry {
                title: title(if own == id { rest } else { node.text }),
                file: file.to_owned(),
                line: node.line,
                state: if status.is_finished(task) { EntryState::Finished } else { EntryState::Open },
                files: files::written(outline, task, own_lines(outline, tasks, task)),
                ..PlanEntry::default()
            };
            set_sizes(draft, &mut entry, outline, task);
            entry
        };
        entry.id.clone_from(id);
        entry.section = outline.nodes[node.section].line;
        if draft.options.reading == Reading::Lanes {
            entry.words = words_of(outline, tasks, task);
        }
        let container = outline.ancestors(task).find_map(|above| tasks.binary_search(&above).ok());
        if let Some(container) = container.filter(|_| draft.format != PlanFormat::SpecKit) {
            entry.parent = Some(ids[container].clone());
        }
        if node.kind == OutlineKind::Checkbox && status::of_mark(node.mark).is_none() {
            draft.warn_once(file, node.line, format!("unknown checkbox mark [{}] counts as open", node.mark));
        }
        if node.kind != OutlineKind::Checkbox && !draft.counts(&entry) && status.has_open_step(task) {
            draft.warn(
                file,
                node.line,
                format!("\"{id}\" is marked as finished but has an open checkbox; it is left out"),
            );
        }
        draft.entries.push(entry);
    }
    let is_checklist = tasks.iter().all(|&task| outline.nodes[task].kind == OutlineKind::Checkbox);
    if is_checklist && matches!(draft.format, PlanFormat::Checklist | PlanFormat::Kiro) {
        draft.nest_dotted_ids();
    }
    file_names::complete_paths(&mut draft.entries);
    report_open_containers(draft, file);
}

/// Returns the entries that contain no others.
pub(in crate::plan) fn leaves(draft: &Draft) -> Vec<usize> {
    let parents: SortedSet<&str> = draft.entries.iter().filter_map(|entry| entry.parent.as_deref()).collect();
    (0..draft.entries.len()).filter(|&entry| !parents.contains(draft.entries[entry].id.as_str())).collect()
}

/// Warns about an open checkbox whose subtasks are all finished, since it may have work of its own.
fn report_open_containers(draft: &mut Draft, file: &str) {
    let mut has_work: SortedMap<&str, bool> = SortedMap::new();
    for entry in &draft.entries {
        if let Some(parent) = &entry.parent {
            *has_work.entry(parent).or_default() |= draft.counts(entry);
        }
    }
    let is_idle =
        |entry: &&PlanEntry| entry.state == EntryState::Open && has_work.get(entry.id.as_str()) == Some(&false);
    let idle: Vec<(u32, String)> =
        draft.entries.iter().filter(is_idle).map(|entry| (entry.line, entry.id.clone())).collect();
    for (line, id) in idle {
        draft.warn(file, line, format!("\"{id}\" is open but left out, because all its subtasks are finished"));
    }
}

/// Returns the lines of a task without those of its subtasks.
fn own_lines<'o, 'a>(outline: &'o Outline<'a>, tasks: &[usize], task: usize) -> &'o [TextLine<'a>] {
    outline.lines_between(task, outline.below(task, tasks).first().copied().unwrap_or(outline.nodes[task].end))
}

/// Returns the words in the text and the code blocks of a task.
fn words_of(outline: &Outline<'_>, tasks: &[usize], task: usize) -> SortedSet<String> {
    let node = &outline.nodes[task];
    let end = outline.nodes.get(node.end).map_or(u32::MAX, |next| next.line);
    let position = |line: u32| outline.code.partition_point(|(start, _)| *start < line);
    let code = outline.code[position(node.line)..position(end)].iter().map(|(_, code)| code.as_str());
    own_lines(outline, tasks, task).iter().map(|line| line.text).chain(code).flat_map(words::split).collect()
}

/// Removes tags such as `[P] [US1]`, emphasis, and trailing annotations. The text of a code span stays as it is.
fn title(text: &str) -> String {
    let mut text = text.trim_start_matches("(P)").trim_start_matches([' ', '-', ':']);
    let is_tag = |tag: &str| tag == "P" || tag.starts_with("US");
    while let Some((_, rest)) =
        text.strip_prefix('[').and_then(|tag| tag.split_once("] ")).filter(|(tag, _)| is_tag(tag))
    {
        text = rest;
    }
    let is_annotation = |rest: &str| {
        let note = rest.split_inclusive([')', ']']).next().unwrap_or(rest);
        size_notes::in_brackets(note).next().is_some() || markers::starts_with_marker(note)
    };
    // Only the annotations at the end go.
    for _ in 0..8 {
        let trimmed = text.trim_end_matches([' ', '*', '_', '.']);
        match trimmed.rfind(['(', '[']).filter(|&at| trimmed.ends_with([')', ']']) && is_annotation(&trimmed[at..])) {
            Some(at) => text = &text[..at],
            None => break,
        }
    }
    let part = |(index, part): (usize, &str)| if index % 2 == 1 { part.to_owned() } else { part.replace("**", "") };
    let plain: String = text.split('`').enumerate().map(part).collect();
    let plain = plain.trim();
    plain.strip_prefix('*').and_then(|inner| inner.strip_suffix('*')).unwrap_or(plain).to_owned()
}

/// Returns the sizes that a task states, with their lines.
pub(super) fn sizes(outline: &Outline<'_>, task: usize) -> Vec<(u32, SizeNote)> {
    let node = &outline.nodes[task];
    let below = outline.introduction(task).iter().skip(1);
    let below = below.filter_map(|line| Some((line.number, size_notes::on_line(line.text)?)));
    size_notes::in_brackets(node.text).map(|note| (node.line, note)).chain(below).collect()
}

fn set_sizes(draft: &mut Draft, entry: &mut PlanEntry, outline: &Outline<'_>, task: usize) {
    for (line, note) in sizes(outline, task) {
        let warning = match (note, draft.format) {
            (SizeNote::Explicit(size), _) => entry.set_size(size).then_some(SEVERAL_SIZES),
            (SizeNote::Likely(size), PlanFormat::Checklist) => entry.set_bare_size(size).then_some(SEVERAL_SIZES),
            (SizeNote::Likely(size), _) if draft.options.estimates == PlanEstimates::Agent => {
                entry.set_size(size).then_some(SEVERAL_SIZES)
            }
            _ => Some("a possible task size is not used; write an agent's time as (time: 20 min)"),
        };
        if let Some(warning) = warning.filter(|_| draft.counts(entry)) {
            draft.warn_once(&entry.file, line, warning.to_owned());
        }
    }
}
