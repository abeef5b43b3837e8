//! Tables and JSON lists with one task per row.

use std::collections::BTreeSet;

use crate::plan::draft::Draft;
use crate::plan::format::PlanFormat;
use crate::plan::input::{PlanContent, PlanInput};
use crate::plan::issue_text::IssueAddress;
use crate::plan::tree::{Tree, key_of};
use crate::plan::{fields, issue_body};
use crate::problem::one_line;
use crate::table::column_vocabulary::{self, ColumnRole, NameScope};

/// The maximum number of keys that a message lists.
const MAX_KEYS: usize = 8;

/// What a file must be if no reader recognises it.
pub(super) const EXPECTED: &str = "a Markdown plan, a table or JSON list with an id column, or the files of a planning tool; see docs/annex/plan-formats.md";

/// Returns true if a table has a column for the id of a task.
pub(super) fn has_id(header: &[String]) -> bool {
    header.iter().any(|name| fields::ID.contains(&key_of(name).as_str()))
}

pub(super) fn record(header: &[String], line: u32, cells: Vec<String>) -> Tree {
    Tree::row(header, line, cells)
}

/// Returns true if a file looks like a table or a list of tasks.
pub(super) fn matches(input: &PlanInput<'_>) -> bool {
    if let PlanContent::Sheet(header, _) = &input.content {
        return has_id(header);
    }
    if is_other_data(input.records()) {
        return false;
    }
    !input.records().is_empty() || matches!(input.root(), Some(Tree::List(_)))
}

/// Returns true for records that are not tasks, such as the executions of another program. Such records have no
/// dependencies, and they either lack names, hold the usage of a model, or have nested data but no title.
fn is_other_data(records: &[Tree]) -> bool {
    let mut all_fields = records.iter().flat_map(Tree::fields);
    if all_fields.clone().any(fields::looks_like_dependency) {
        return false;
    }

    let is_titled = records.iter().any(|record| !record.text_of(fields::TITLE).is_empty());
    let is_nameless = !is_titled && records.iter().all(|record| record.text_of(fields::ID).is_empty());
    all_fields.any(|field| is_nameless || has_usage(&field.value) || (!is_titled && has_nested_map(&field.value)))
}

fn is_usage_key(key: &str) -> bool {
    ColumnRole::USAGE.iter().any(|&role| column_vocabulary::names(role, NameScope::LogKey).contains(&key))
}

/// Returns true if a tree has a key such as `input_tokens` at any depth.
fn has_usage(tree: &Tree) -> bool {
    tree.fields().iter().any(|field| is_usage_key(&field.key) || has_usage(&field.value))
        || tree.items().iter().any(has_usage)
}

fn has_nested_map(tree: &Tree) -> bool {
    tree.fields().iter().any(|field| !field.value.fields().is_empty())
}

/// Returns the error message for JSON that no reader recognises. The message lists the first keys.
pub(super) fn found(documents: &[Tree]) -> String {
    let first = documents.first().map(|root| root.items().first().unwrap_or(root));
    let keys: Vec<_> = first.map_or(&[][..], Tree::fields).iter().map(|field| one_line(&field.name)).collect();
    let ellipsis = if keys.len() > MAX_KEYS { ", .." } else { "" };
    match &keys[..keys.len().min(MAX_KEYS)] {
        [] => "no list of tasks found".to_owned(),
        keys => format!(
            "no list of tasks found, and no known trace format: the file has the keys {}{ellipsis}",
            keys.join(", ")
        ),
    }
}

pub(super) fn read_input(draft: &mut Draft, input: &PlanInput<'_>) {
    warn_of_outer_keys(draft, input);
    read(draft, input.path, input.records());
}

/// Warns about keys beside the list of tasks that may order them, such as `edges`.
pub(super) fn warn_of_outer_keys(draft: &mut Draft, input: &PlanInput<'_>) {
    let Some(root) = input.root() else { return };
    let root_is_task = input.records().first().is_some_and(|first| std::ptr::eq(root, first));
    if root_is_task {
        return;
    }

    for field in root.fields() {
        fields::warn_if_dependency(draft, input.path, field);
    }
}

fn is_empty_row(record: &Tree) -> bool {
    !record.fields().is_empty() && record.fields().iter().all(|field| field.value.is_empty())
}

/// Adds an entry for each record, with the dependencies that its description states.
pub(super) fn read(draft: &mut Draft, file: &str, records: &[Tree]) {
    let first_entry = draft.entries.len();
    let mut bodies = Vec::new();
    for record in records.iter().filter(|record| !is_empty_row(record)) {
        let mut entry = fields::entry(draft, file, record);
        // The older to-do lists of Claude Code have no ids.
        if entry.id.is_empty() && draft.format == PlanFormat::ClaudeCode {
            entry.id = (draft.entries.len() + 1).to_string();
        }
        draft.entries.push(entry);
        bodies.push(record.text_of(&["body", "description"]));
    }

    if draft.format != PlanFormat::ClaudeCode && bodies.iter().any(|body| !body.is_empty()) {
        let entries = &mut draft.entries[first_entry..];
        let ids: BTreeSet<String> = entries.iter().map(|entry| entry.id.clone()).collect();
        issue_body::add_links(entries, &bodies, &ids, &mut |_, reference: String| local_id(reference));
    }
}

/// Reduces a reference to a numbered issue to the number alone. Any other reference is returned unchanged.
fn local_id(reference: String) -> String {
    match IssueAddress::parse(&reference) {
        Some(IssueAddress::Numbered { number, .. }) => number.to_owned(),
        _ => reference,
    }
}
