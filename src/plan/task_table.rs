//! Tables and JSON lists with one task per row, including Claude Code's task lists.

use crate::plan::draft::Draft;
use crate::plan::fields;
use crate::plan::format::PlanFormat;
use crate::plan::tree::{Tree, TreeField, key_of};
use crate::table::{self, ImportContext, SourceFile};

/// What a file must be if no reader recognises it.
pub(super) const EXPECTED: &str = "a Markdown checklist, a table or JSON list with an id column, or a Beads, Task Master, \
    GSD, Backlog.md, Ralph or Claude Code plan";

pub(super) fn has_id(header: &[String]) -> bool {
    header.iter().any(|name| fields::ID.contains(&key_of(name).as_str()))
}

pub(super) fn record(header: &[String], line: u32, cells: Vec<String>) -> Tree {
    Tree::Map(header.iter().zip(cells).map(|(name, cell)| TreeField::new(name, line, Tree::Text(cell))).collect())
}

/// Reads a CSV file or a spreadsheet.
pub(super) fn read_sheet(draft: &mut Draft, file: &SourceFile) {
    let mut context = ImportContext::default();
    if let Some((header, rows)) = table::text_rows(file, &mut context) {
        if !has_id(&header) {
            return draft.error(&file.path, 1, "not a plan: no tasks and no id column".to_owned(), EXPECTED);
        }
        let records: Vec<Tree> = rows.into_iter().map(|(line, cells)| record(&header, line, cells)).collect();
        read(draft, &file.path, &records);
    }
    context.problems.set_code("plan-file");
    draft.errors.append(context.problems);
    for note in context.notes {
        draft.warn(&file.path, 0, note);
    }
}

pub(super) fn read(draft: &mut Draft, file: &str, records: &[Tree]) {
    let is_claude = |task: &Tree| task.get("activeform").or(task.get("subject").and(task.get("blockedby"))).is_some();
    if records.iter().any(is_claude) {
        draft.format = PlanFormat::ClaudeCode;
    }
    for record in records {
        let is_empty_row = !record.fields().is_empty() && record.fields().iter().all(|field| field.value.is_empty());
        if is_empty_row {
            continue;
        }
        let mut entry = fields::entry(draft, file, record);
        // The older to-do lists of Claude Code have no ids.
        if entry.id.is_empty() && draft.format == PlanFormat::ClaudeCode {
            entry.id = (draft.entries.len() + 1).to_string();
        }
        draft.entries.push(entry);
    }
}
