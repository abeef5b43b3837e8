//! Why a recording cannot be read.

use std::io;
use std::path::{Path, PathBuf};

use crate::problem::{Problem, Problems, one_line, plural};

/// The options that messages of importers advise.
const OPTIONS: [&str; 4] = ["--columns", "--decimal", "--from", "--skip-bad"];

#[doc(hidden)]
pub enum ReadError {
    Io {
        path: PathBuf,
        error: io::Error,
    },
    /// The input is no recording that brooks reads. The message names the file.
    Refused(String),
    /// A refusal with the draft of a mapping that might make the file readable.
    Drafted {
        message: String,
        draft: String,
    },
    Invalid(Problems),
}

impl ReadError {
    pub(crate) fn io(path: impl AsRef<Path>, error: io::Error) -> ReadError {
        ReadError::Io { path: path.as_ref().to_owned(), error }
    }

    /// Returns a refusal with the first notes on its cause, so that it fits into ten lines.
    pub(super) fn with_notes(mut message: String, notes: &[String]) -> ReadError {
        const MAX_NOTES: usize = 6;
        message.extend(notes.iter().take(MAX_NOTES).map(|note| format!("\n  {}", one_line(note))));
        if notes.len() > MAX_NOTES {
            message.extend(["\n  and ", &plural(notes.len() - MAX_NOTES, "more note")]);
        }
        ReadError::Refused(message)
    }

    /// Converts the error for the library, which has no options. `name` is the recording that was asked for.
    #[doc(hidden)]
    pub fn into_problems(self, name: &str) -> Problems {
        self.into_hinted_problems(name, with_import_hint)
    }

    /// Converts the error. `hint` tells the caller's user where to give an option that the error advises.
    pub(super) fn into_hinted_problems(self, name: &str, hint: fn(&str) -> String) -> Problems {
        let (code, file, message) = match self {
            ReadError::Invalid(problems) => return problems.grouped().map_advice(hint),
            ReadError::Drafted { message, draft } => {
                return ReadError::Refused(message).into_hinted_problems(name, hint).with_details(draft);
            }
            ReadError::Io { path, error } => ("io", path.to_string_lossy().into_owned(), error.to_string()),
            ReadError::Refused(message) => {
                let rest = message.strip_prefix(name).and_then(|rest| rest.strip_prefix(": ")).unwrap_or(&message);
                ("trace", name.to_owned(), hint(rest).lines().map(str::trim).collect::<Vec<_>>().join("; "))
            }
        };
        Problems::one(Problem::new(code, &file, 0, "", message, ""))
    }
}

/// Like [`with_import_hint`], for a scenario, which has a key for `--columns`.
#[doc(hidden)]
pub fn with_scenario_hint(message: &str) -> String {
    if message.contains("--columns") {
        return format!("{message} (in a scenario, workload.columns takes the value of --columns)");
    }
    with_import_hint(message)
}

/// Says where the option that a message advises can be given, for a caller that does not have it.
#[doc(hidden)]
pub fn with_import_hint(message: &str) -> String {
    const HINT: &str = "in `brooks import auto FILE -o NEW.steps.jsonl`, whose output works here";
    match OPTIONS.iter().find(|option| message.contains(**option) && !message.contains(HINT)) {
        Some(option) => format!("{message} (give {option} {HINT})"),
        None => message.to_owned(),
    }
}
