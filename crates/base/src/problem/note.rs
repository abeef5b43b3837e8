//! Notes: what the user should know about an input or an answer, although it is not an error.

use std::borrow::Cow;
use std::fmt;

use serde_json::{Value, json};

/// Marks a warning when a note is returned as a plain string; see `Note::line`.
const WARNING_PREFIX: &str = "warning: ";

/// How much attention a [`Note`] needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum NoteLevel {
    /// The note helps to interpret the answer.
    Note,
    /// The figures may be wrong, or may not be the ones that were asked for.
    Warning,
}

impl NoteLevel {
    /// Returns `note` or `warning`.
    pub fn name(self) -> &'static str {
        match self {
            NoteLevel::Note => "note",
            NoteLevel::Warning => "warning",
        }
    }
}

/// A remark on an input or an answer. Programs should rely on its level, code and key, because its text may change.
///
/// ```
/// use brooks_base::problem::Note;
///
/// let note = Note::new("no-effect", "nobody crashes").with_key("failure.checkpoint");
/// assert_eq!(note.key(), Some("failure.checkpoint"));
/// assert_eq!(note.to_string(), "note: nobody crashes");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Note {
    level: NoteLevel,
    code: Cow<'static, str>,
    key: Option<String>,
    text: String,
    /// The figure that a doubt concerns: `time`, `quality` or `capacity`.
    affects: Option<&'static str>,
}

impl Note {
    /// Creates a note of the level [`NoteLevel::Note`].
    pub fn new(code: &'static str, text: impl Into<String>) -> Note {
        Note { level: NoteLevel::Note, code: code.into(), key: None, text: text.into(), affects: None }
    }

    /// Creates a note of the level [`NoteLevel::Warning`].
    pub fn warning(code: &'static str, text: impl Into<String>) -> Note {
        Note { level: NoteLevel::Warning, ..Note::new(code, text) }
    }

    /// Creates a *doubt*, which is a reason to distrust the figure that it `affects`. An answer shows its doubts below
    /// the advice, and not among its other notes.
    #[doc(hidden)]
    pub fn doubt(code: &'static str, affects: &'static str, text: impl Into<String>) -> Note {
        Note { affects: Some(affects), ..Note::warning(code, text) }
    }

    /// Returns a doubt as an entry of the key `doubts`.
    #[doc(hidden)]
    pub fn doubt_json(&self) -> Value {
        json!({ "kind": self.code(), "affects": self.affects, "text": self.text() })
    }

    /// Creates a note whose text starts with its key.
    #[doc(hidden)]
    pub fn about(code: &'static str, key: &str, remark: impl fmt::Display) -> Note {
        Note::new(code, format!("{key}: {remark}")).with_key(key)
    }

    /// Names the scenario key, column or flag that the note is about.
    #[must_use]
    pub fn with_key(self, key: impl Into<String>) -> Note {
        Note { key: Some(key.into()), ..self }
    }

    /// Appends a hint in parentheses.
    #[doc(hidden)]
    #[must_use]
    pub fn with_hint(self, hint: &str) -> Note {
        Note { text: format!("{} ({hint})", self.text), ..self }
    }

    /// Creates a note of the level [`NoteLevel::Note`] for each text.
    #[doc(hidden)]
    pub fn from_texts(code: &'static str, texts: &[String]) -> Vec<Note> {
        texts.iter().map(|text| Note::new(code, text)).collect()
    }

    /// Reverses [`Note::to_json`].
    #[doc(hidden)]
    pub fn from_json(value: &Value) -> Option<Note> {
        let level = if value["level"] == NoteLevel::Warning.name() { NoteLevel::Warning } else { NoteLevel::Note };
        Some(Note {
            level,
            code: value["code"].as_str()?.to_owned().into(),
            key: value["key"].as_str().map(str::to_owned),
            text: value["text"].as_str()?.to_owned(),
            affects: None,
        })
    }

    /// Returns the level.
    pub fn level(&self) -> NoteLevel {
        self.level
    }

    /// Returns true if the level is [`NoteLevel::Warning`].
    pub fn is_warning(&self) -> bool {
        self.level == NoteLevel::Warning
    }

    /// Returns the kind of note, such as `no-effect`.
    pub fn code(&self) -> &str {
        &self.code
    }

    /// Returns the scenario key, column or flag that the note is about.
    pub fn key(&self) -> Option<&str> {
        self.key.as_deref()
    }

    /// Returns the sentence, without the level.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the note as a plain string: the text, preceded by `warning: ` for a warning.
    pub fn line(&self) -> String {
        let prefix = if self.is_warning() { WARNING_PREFIX } else { "" };
        format!("{prefix}{}", self.text)
    }

    /// Returns an object with the keys `level`, `code`, `key` and `text`.
    pub fn to_json(&self) -> Value {
        json!({ "level": self.level.name(), "code": self.code(), "key": self.key(), "text": self.text() })
    }
}

impl fmt::Display for Note {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.level.name(), self.text)
    }
}
