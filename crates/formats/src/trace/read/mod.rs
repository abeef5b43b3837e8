//! The one reader of recordings, for the command line, `Job`, scenarios and the playground. It does no I/O: files come from
//! a [`Source`].
//!
//! | step | file |
//! |---|---|
//! | tell a recording from other files | `evidence.rs`, by the bytes in `file_ends.rs` |
//! | find the files that belong together | `discover.rs` |
//! | turn them into checked traces | `import.rs` |
//! | count copied history once, and gather notes and problems | `collect.rs` |
//! | sort the runs into requests and sessions | `kind.rs` |
//!
//! [`runs`] takes these steps in turn. The command line takes them itself, to import on several threads.

mod collect;
mod discover;
mod error;
mod evidence;
mod file_ends;
mod import;
mod kind;
mod source;

use std::path::PathBuf;

#[doc(hidden)]
pub use collect::{Collector, Intake};
#[doc(hidden)]
pub use discover::unpacked_size;
#[doc(hidden)]
pub use discover::{TraceInput, discover};
#[doc(hidden)]
pub use error::{ReadError, with_import_hint};
#[doc(hidden)]
pub use evidence::Evidence;
#[doc(hidden)]
pub use file_ends::FileEnds;
#[doc(hidden)]
pub use import::{ImportOptions, import, native_runs};
#[doc(hidden)]
pub use kind::{ApplicationRuns, RunCounts, RunKind, lacks_durations, require_durations};
#[doc(hidden)]
pub use source::CallerFiles;
#[doc(hidden)]
pub use source::{Entry, Memory, Source};

use crate::problem::Problems;
use crate::trace::model::Trace;

/// The runs of a recording, with what the user should know about them.
#[doc(hidden)]
pub struct Runs {
    pub traces: Vec<Trace>,
    pub notes: Vec<String>,
}

/// Reads the file or folder `name`.
#[doc(hidden)]
pub fn runs(source: &dyn Source, name: &str) -> Result<Runs, Problems> {
    let inputs = discover(source, &[PathBuf::from(name)], &ImportOptions::default());
    inputs.and_then(|inputs| runs_of(source, inputs)).map_err(|error| error.into_problems(name))
}

/// Reads the files that were discovered.
#[doc(hidden)]
pub fn runs_of(source: &dyn Source, inputs: discover::TraceInputs) -> Result<Runs, ReadError> {
    let (mut collector, mut traces) = (Collector::new(&inputs, false), Vec::new());
    for input in inputs.files {
        match input {
            TraceInput::Native(path) => {
                traces.extend(native_runs(source, &path)?.filter_map(|trace| collector.admit(trace)));
            }
            TraceInput::Foreign(importer, unit) => {
                traces.extend(collector.admit_imported(import(source, importer, &unit, &ImportOptions::default())?));
            }
        }
    }
    let Intake { notes, .. } = collector.finish()?;
    Ok(Runs { traces, notes: notes.iter().map(|note| with_import_hint(note)).collect() })
}
