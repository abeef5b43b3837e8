//! Applies the paths, constants and filters of a mapping. The result is a flat table in JSON lines.
//!
//! A mapping is what the user passes with `--columns`. It consists of parts, such as `rows=KEY` or `unique=KEY`, which
//! select the rows of a log and say where each field of a step is found.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use super::nested;
use crate::problem::{Note, plural, suggest};
use crate::table::{ImportContext, MAX_CELL_TEXT, SourceFile};
use crate::trace::import::mapping::parts::{self, Condition, Mapping};
use crate::trace::import::mapping::path;
use crate::trace::import::mapping::records::Records;
use crate::trace::import::mapping::rows::{self, Row};
use crate::trace::import::mapping::survey::KeySurvey;
use crate::trace::import::spans::key_words::{has_any, words};
use crate::trace::ledger::Removal;

/// Column with the id that the rows of a call share.
pub(super) const PAIR: &str = "(pair)";
/// Column that is true in the row with which a call starts.
pub(super) const FIRST: &str = "(first)";
/// Column that names the running total to which a row belongs, if a log has several.
pub(super) const COUNTER: &str = "(counter)";

/// The rows of a file that a mapping selects.
pub(super) struct Selection<'a> {
    /// The path of the rows, as given or guessed.
    pub(super) path: String,
    /// The rows before the filters.
    pub(super) all: Vec<Row<'a>>,
    /// The rows that pass the filters `keep`, `drop` and `unique`.
    pub(super) kept: Vec<Row<'a>>,
    /// The reason and the line of each of the other rows.
    pub(super) removed: Vec<(Removal, u32)>,
}

/// A part of a mapping that matches no row.
struct Fault {
    /// The part as the user wrote it, such as `pair=id`.
    part: String,
    message: String,
}

impl<'a> Selection<'a> {
    pub(super) fn new(records: &'a Records, mapping: &Mapping) -> Selection<'a> {
        let path = mapping.rows.clone().unwrap_or_else(|| rows::guess(&records.list, &mapping.paths()));
        let all = rows::at(&records.list, &path);
        let mut seen = BTreeSet::new();
        let mut kept = Vec::new();
        let mut removed = Vec::new();
        for row in &all {
            if !is_kept(row, mapping) {
                removed.push((Removal::Filtered, row.line));
            } else if unique_value(row, mapping).is_some_and(|value| !seen.insert(value)) {
                removed.push((Removal::Duplicate, row.line));
            } else {
                kept.push(row.clone());
            }
        }
        Selection { path, all, kept, removed }
    }

    /// Reports the parts of the mapping that match no row. Returns true if every part matches.
    pub(super) fn check(&self, file: &str, mapping: &Mapping, context: &mut ImportContext) -> bool {
        if self.all.is_empty() {
            match &mapping.rows {
                Some(path) => context.bad(file, 0, &format!("rows={path}"), "no objects are at this path", "a list"),
                None => context.bad(file, 0, "", "the table has no rows", "one row per call"),
            }
            return false;
        }

        let mut faults = self.filter_faults(mapping);
        if faults.is_empty() {
            faults = self.key_faults(mapping);
        }
        for fault in &faults {
            context.bad(file, 0, &fault.part, &fault.message, "");
        }
        faults.is_empty()
    }

    /// Returns the conditions that match no row, or a single fault if the filters together leave no row.
    fn filter_faults(&self, mapping: &Mapping) -> Vec<Fault> {
        let mut faults = Vec::new();
        for condition in mapping.conditions() {
            if let Some(message) = self.condition_fault(condition) {
                faults.push(Fault { part: condition.written(), message });
            }
        }
        if faults.is_empty() && self.kept.is_empty() {
            faults.push(Fault { part: String::new(), message: "no row passes all of keep and drop".to_owned() });
        }
        faults
    }

    /// Returns the parts that name a key which no kept row has.
    fn key_faults(&self, mapping: &Mapping) -> Vec<Fault> {
        let mut faults = Vec::new();
        for part in &mapping.fields {
            if let Some(path) = part.path()
                && let Some(message) = self.path_fault(path)
            {
                faults.push(Fault { part: part.written(), message });
            }
        }
        for (name, path) in [("unique", &mapping.unique), ("pair", &mapping.pair), ("counter", &mapping.counter)] {
            if let Some(path) = path
                && let Some(message) = self.path_fault(path)
            {
                faults.push(Fault { part: format!("{name}={path}"), message });
            }
        }
        faults
    }

    /// Returns a message if no row has the key of a condition, or one of the values that it asks for.
    fn condition_fault(&self, condition: &Condition) -> Option<String> {
        if !has_path(&self.all, &condition.path) {
            return Some(self.missing_key_message(&condition.path));
        }
        let unmatched = condition.patterns.iter().find(|pattern| !has_value(&self.all, &condition.path, pattern))?;
        Some(format!("no row has the value {unmatched:?} in {}", condition.path))
    }

    /// Returns a message if no kept row has a key that a path expression needs.
    fn path_fault(&self, expression: &str) -> Option<String> {
        if has_path(&self.kept, expression) {
            return None;
        }
        let term = path::terms(expression).find(|term| !has_path(&self.kept, term))?;
        if has_path(&self.all, term) {
            return Some(format!("only rows that keep or drop leaves out have the key {term}"));
        }
        Some(self.missing_key_message(term))
    }

    fn missing_key_message(&self, path: &str) -> String {
        let survey = KeySurvey::new(&self.all);
        let suggestion = suggest::suggestion(path, survey.keys.iter().map(|key| key.path.as_str()));
        format!("no row has the key {path}{suggestion}")
    }

    /// Reports which rows are read, unless they are all the records of the file.
    pub(super) fn describe(&self, file: &str, mapping: &Mapping, context: &mut ImportContext) {
        if mapping.rows.is_none() && !self.path.is_empty() {
            let message = format!("{file}: the rows are those in {}; change them with --columns rows=KEY", self.path);
            context.tell(Note::new("rows-chosen", message).with_key("--columns"));
        }
        if mapping.has_filters() || mapping.unique.is_some() {
            let rows = plural(self.all.len(), "row");
            context.remark("rows-filtered", format!("{file}: the mapping keeps {} of {rows}", self.kept.len()));
        }
    }

    /// Returns the kept rows with a column for each part of the mapping.
    pub(super) fn to_lines(&self, file: &str, mapping: &Mapping) -> SourceFile {
        let ignored_labels = stray_labels(&self.kept);
        let rows = self.kept.iter().map(|row| (row.line, flat_row(row, mapping, &ignored_labels)));
        nested::as_lines(&SourceFile { path: file.to_owned(), bytes: Vec::new() }, rows)
    }
}

fn has_path(rows: &[Row<'_>], path: &str) -> bool {
    rows.iter().any(|row| row.find(path).is_some())
}

fn has_value(rows: &[Row<'_>], path: &str, pattern: &str) -> bool {
    rows.iter().any(|row| parts::fits(pattern, row.find(path).as_ref()))
}

fn is_kept(row: &Row<'_>, mapping: &Mapping) -> bool {
    let holds = |condition: &Condition| condition.holds(&|path| row.find(path));
    mapping.keep.iter().all(holds) && !mapping.drop.iter().any(holds)
}

/// Returns the value of a row that the part `unique` allows only once, if there is one.
fn unique_value(row: &Row<'_>, mapping: &Mapping) -> Option<String> {
    let value = path::evaluate(mapping.unique.as_ref()?, false, &|path| row.find(path))?;
    Some(path::text_of(&value))
}

/// Returns the rare labels of a plain-text log. They usually come from a quoted prompt, so no field is guessed from
/// them.
fn stray_labels<'a>(rows: &[Row<'a>]) -> BTreeSet<&'a str> {
    /// A label is rare if fewer than one in this many rows has it.
    const RARE_LABEL_RATIO: usize = 10;
    const CALL_WORDS: &str = "token tokens model latency duration elapsed cost";

    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for labels in rows.iter().filter(|row| row.is_text()).filter_map(|row| row.value.as_object()) {
        for label in labels.keys() {
            *counts.entry(label.as_str()).or_default() += 1;
        }
    }

    let rare = counts.into_iter().filter(|(_, count)| RARE_LABEL_RATIO * count < rows.len()).map(|(label, _)| label);
    rare.filter(|label| !has_any(&words(label), CALL_WORDS)).collect()
}

/// Returns the cells of a row: its own keys, and a column for each part of the mapping.
fn flat_row(row: &Row<'_>, mapping: &Mapping, ignored_labels: &BTreeSet<&str>) -> Map<String, Value> {
    let find = |path: &str| row.find(path);

    // The row's own keys stay, for the fields that the mapping leaves to be guessed.
    let mut flat = nested::expand_objects(row.value.as_object().cloned().unwrap_or_default());
    flat.retain(|key, _| !ignored_labels.contains(key.as_str()));
    drop_lists_and_long_texts(&mut flat);
    if let Some(group) = row.group {
        flat.entry("run_id").or_insert_with(|| format!("run {group}").into());
    }

    for part in &mapping.fields {
        if let Some(column) = part.column() {
            flat.insert(column, part.value(&find).unwrap_or_default());
        }
    }
    for (column, expression) in [(PAIR, &mapping.pair), (COUNTER, &mapping.counter)] {
        if let Some(value) = expression.as_ref().and_then(|expression| path::evaluate(expression, false, &find)) {
            flat.insert(column.to_owned(), value);
        }
    }
    if let Some(first) = &mapping.first {
        flat.insert(FIRST.to_owned(), first.holds(&find).into());
    }
    flat
}

/// Removes the values that cannot be the cell of a table.
fn drop_lists_and_long_texts(object: &mut Map<String, Value>) {
    object.retain(|_, value| match value {
        Value::Array(_) => false,
        Value::String(text) => text.len() <= MAX_CELL_TEXT,
        Value::Object(inner) => {
            drop_lists_and_long_texts(inner);
            true
        }
        _ => true,
    });
}
