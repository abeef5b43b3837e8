//! Adds the notes of a command to its Markdown, its page and its JSON.

use serde_json::Value;

use crate::problem::{Note, one_line, plural};
use crate::report::document::blocks::Document;

const HEADING: &str = "Notes";
/// A folder of logs can have a note for each file, so a document shows only this many. Warnings come first.
const MOST_SHOWN: usize = 30;

impl Document {
    /// Adds a section with the notes, unless there are none.
    pub(crate) fn notes(&mut self, notes: &[Note]) -> &mut Document {
        if notes.is_empty() { self } else { self.heading(HEADING).list("", &lines(notes)) }
    }
}

/// Adds the notes to a JSON object, or to each object of a JSON array.
pub(crate) fn add_to_json(document: Value, notes: &[Note]) -> Value {
    match document {
        Value::Array(documents) => documents.into_iter().map(|document| add_to_json(document, notes)).collect(),
        Value::Object(mut keys) => {
            // Some documents already have strings under `notes`.
            let key = if keys.contains_key("notes") { "note_details" } else { "notes" };
            keys.insert(key.to_owned(), notes.iter().map(Note::to_json).collect());
            Value::Object(keys)
        }
        other => other,
    }
}

fn lines(notes: &[Note]) -> Vec<String> {
    let mut ordered: Vec<&Note> = notes.iter().collect();
    ordered.sort_by_key(|note| !note.is_warning());

    let shown = ordered.iter().take(MOST_SHOWN);
    let mut lines: Vec<String> = shown.map(|note| one_line(&note.to_string()).into_owned()).collect();
    if notes.len() > MOST_SHOWN {
        lines.push(format!("and {}, which JSON lists", plural(notes.len() - MOST_SHOWN, "more note")));
    }
    lines
}
