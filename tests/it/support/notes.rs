//! Asserts on notes by their code, so that a test does not depend on their wording.

use std::fmt;

use brooks::Note;
use brooks::internal::table::ImportContext;
use serde_json::Value;

/// The notes of an import or of a JSON document.
pub(crate) struct Notes(Vec<Note>);

impl Notes {
    pub(crate) fn from_import(context: &ImportContext) -> Notes {
        Notes(context.note_values("import"))
    }

    #[track_caller]
    pub(crate) fn from_json(document: &Value) -> Notes {
        let notes = document.get("note_details").unwrap_or(&document["notes"]).as_array().expect("notes");
        Notes(notes.iter().map(|note| Note::from_json(note).expect("a note")).collect())
    }

    /// Returns the only note with this code whose text has all the `facts`, such as names and counts.
    #[track_caller]
    pub(crate) fn assert_has(&self, code: &str, facts: &[&str]) -> &Note {
        let with_code = self.0.iter().filter(|note| note.code() == code);
        let found: Vec<&Note> = with_code.filter(|note| facts.iter().all(|fact| note.text().contains(fact))).collect();
        assert_eq!(found.len(), 1, "notes with the code {code} and {facts:?} in\n{self}");
        found[0]
    }

    /// Like [`Notes::assert_has`], for a note that must be a warning.
    #[track_caller]
    pub(crate) fn assert_warns(&self, code: &str, facts: &[&str]) {
        assert!(self.assert_has(code, facts).is_warning(), "{code} is not a warning in\n{self}");
    }

    pub(crate) fn has_warning(&self) -> bool {
        self.0.iter().any(Note::is_warning)
    }

    /// Returns true if the text of any note contains `part`, whatever its code.
    pub(crate) fn mention(&self, part: &str) -> bool {
        self.0.iter().any(|note| note.text().contains(part))
    }
}

impl fmt::Display for Notes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|note| writeln!(formatter, "[{}] {}", note.code(), note.line()))
    }
}
