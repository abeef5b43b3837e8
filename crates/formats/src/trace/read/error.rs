//! Errors that say why a recording cannot be read.
//!
//! A message may *advise* the option `--columns`. Callers that lack this option, such as scenarios, then add a *hint*
//! that says where to give the mapping instead.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use crate::problem::{Note, Problem, Problems, one_line, plural};
use crate::trace::read::hint::{COLUMNS, ImportCaller};

/// The reason why a recording cannot be read.
pub enum ReadError {
    /// A file or a folder cannot be opened or read.
    Io { path: PathBuf, error: io::Error },
    /// The input is not a recording in any supported format.
    Refused(Refusal),
    /// The recording or the mapping has invalid content.
    Invalid(Problems),
}

impl ReadError {
    pub(crate) fn io(path: impl AsRef<Path>, error: io::Error) -> ReadError {
        ReadError::Io { path: path.as_ref().to_owned(), error }
    }

    /// Converts the error for a caller that has no command-line options. `name` is the recording that was asked for.
    pub fn into_problems(self, name: &str) -> Problems {
        self.into_problems_for(ImportCaller::WithoutOptions, name)
    }

    pub(super) fn into_problems_for(self, caller: ImportCaller, name: &str) -> Problems {
        match self {
            ReadError::Invalid(problems) => caller.hint_problems(problems.grouped()),
            ReadError::Refused(refusal) => caller.hint_problems(refusal.into_one_line(name)),
            ReadError::Io { path, error } => {
                Problems::one(Problem::new("io", &path.to_string_lossy(), 0, "", error.to_string(), ""))
            }
        }
    }
}

/// Where the text of a refusal advises `--columns`. The line matters because a problem may show only the first line,
/// and must not get a hint about advice that it does not show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MappingAdvice {
    Nowhere,
    FirstLine,
    LaterLine,
}

/// Explains why an input is not a recording that brooks can read.
#[derive(Debug)]
pub struct Refusal {
    file: String,
    /// One or more lines.
    reason: String,
    advice: MappingAdvice,
    /// The draft of a mapping that might make the file readable.
    draft: Option<String>,
}

impl Refusal {
    pub(super) fn new(file: impl fmt::Display, reason: impl Into<String>) -> Refusal {
        Refusal { file: file.to_string(), reason: reason.into(), advice: MappingAdvice::Nowhere, draft: None }
    }

    pub(super) fn with_advice(self, advice: MappingAdvice) -> Refusal {
        Refusal { advice, ..self }
    }

    pub(super) fn with_line(mut self, line: &str) -> Refusal {
        self.reason.extend(["\n  ", line]);
        self
    }

    pub(super) fn with_draft(self, draft: String) -> Refusal {
        Refusal { draft: Some(draft), ..self }
    }

    /// Appends notes that may explain the refusal, one per line. Notes beyond `MAX_NOTES` are only counted.
    pub(super) fn with_notes(mut self, notes: &[Note]) -> Refusal {
        const MAX_NOTES: usize = 6;

        for note in notes.iter().take(MAX_NOTES) {
            self.reason.extend(["\n  ", &one_line(&note.line())]);
            if note.key() == Some(COLUMNS) {
                self.advice = MappingAdvice::LaterLine;
            }
        }
        if notes.len() > MAX_NOTES {
            self.reason.extend(["\n  and ", &plural(notes.len() - MAX_NOTES, "more note")]);
        }
        self
    }

    /// Returns the whole text. If the text advises or drafts a mapping, a hint for `caller` follows.
    pub fn hinted_text(&self, caller: ImportCaller) -> String {
        if self.advice == MappingAdvice::Nowhere && self.draft.is_none() {
            return self.to_string();
        }
        format!("{self} ({})", caller.hint(COLUMNS))
    }

    /// Marks the last of `problems` as advising `--columns`, if the first line of this refusal does so. That problem
    /// must be the one that shows this line.
    pub fn advise_in(&self, problems: &mut Problems) {
        if self.advice == MappingAdvice::FirstLine {
            problems.advise(COLUMNS);
        }
    }

    /// Converts the refusal to a problem of the recording `name`, which may be the folder of the refused file.
    fn into_one_line(self, name: &str) -> Problems {
        let text = if self.file == name { self.reason } else { format!("{}: {}", self.file, self.reason) };
        let message = text.lines().map(str::trim).collect::<Vec<_>>().join("; ");

        let mut problems = Problems::one(Problem::new("trace", name, 0, "", message, ""));
        if self.advice != MappingAdvice::Nowhere {
            problems.advise(COLUMNS);
        }
        problems.with_details(self.draft.unwrap_or_default())
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.file, self.reason)?;
        match &self.draft {
            Some(draft) => write!(formatter, "\n{draft}"),
            None => Ok(()),
        }
    }
}
