//! Adds hints to messages that advise an option of `brooks import`.
//!
//! A message may say "use --columns", although a scenario or a Python program has no such option. The hint tells the
//! user where to give the value instead.

use crate::problem::{Note, Problems};

/// The option that takes a mapping. This name is also the key of every note that advises the option.
pub(super) const COLUMNS: &str = "--columns";

/// The kind of caller that reads a recording, which determines the text of the hints.
#[derive(Clone, Copy)]
pub enum ImportCaller {
    /// A Rust program, or a command that lacks the options of `brooks import`.
    WithoutOptions,
    /// A scenario file that names a recording as its workload.
    Scenario,
    /// The Python package.
    Python,
}

impl ImportCaller {
    /// Returns a sentence that tells this caller's user where to give `option`.
    pub fn hint(self, option: &str) -> String {
        match (self, option) {
            (ImportCaller::Scenario, COLUMNS) => "in a scenario, workload.columns takes the value of --columns".into(),
            (ImportCaller::Python, COLUMNS) => "in Python, columns= takes the value of --columns".into(),
            _ => format!("give {option} in `brooks import auto FILE -o NEW.steps.jsonl`, whose output works here"),
        }
    }

    /// Adds a hint to the note if it advises a mapping.
    pub fn hint_note(self, note: Note) -> Note {
        if note.key() == Some(COLUMNS) { note.with_hint(&self.hint(COLUMNS)) } else { note }
    }

    /// Adds a hint to each problem that advises an option.
    pub fn hint_problems(self, problems: Problems) -> Problems {
        problems.with_hints(&|option| self.hint(option))
    }
}
