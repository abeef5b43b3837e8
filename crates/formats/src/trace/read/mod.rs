//! Reads recordings of any format. The command line, `Job`, scenarios and the playground all use this module. It does
//! no I/O itself, because files come from a [`Source`].
//!
//! | step | file |
//! |---|---|
//! | tell a recording from other files | `evidence.rs`, by the bytes in `file_ends.rs` |
//! | find the files that belong together | `discover.rs` |
//! | read the user's mapping, and find the files that it fits | `columns.rs`, `mapping_trial.rs` |
//! | turn the files into checked traces | `import.rs`, after `banner.rs` |
//! | notice what the traces lack | `completeness.rs` |
//! | drop calls that a run copied from an earlier run, and gather notes and problems | `collect.rs` |
//! | sort the runs into requests and sessions | `kind.rs` |
//!
//! [`runs`] finds, imports and collects the files. The command line calls these steps itself, to import on several
//! threads.

mod banner;
mod collect;
mod columns;
mod completeness;
mod discover;
mod error;
mod evidence;
mod file_ends;
mod hint;
mod import;
mod kind;
mod mapping_trial;
mod source;
mod split_requests;

use std::path::PathBuf;

pub use collect::{Collector, DAMAGED_ROWS, ESTIMATED_OUTPUT, ImportOutcome, STORED_WARNING};
pub use columns::{columns, mapping_file};
pub use discover::unpacked_size;
pub use discover::{TraceInput, discover};
pub use error::{ReadError, Refusal};
pub use evidence::Evidence;
pub use file_ends::FileEnds;
pub use hint::ImportCaller;
pub use import::{ImportOptions, draft_for_measured_rows, import, native_runs};
pub use kind::{ApplicationRuns, RunCounts, RunKind, lacks_durations, missing_durations, require_durations};
pub use source::CallerFiles;
pub use source::{Entry, Memory, Source};

pub use crate::trace::hints::RECORDER as RECORDER_HINT;

use crate::problem::{Note, Problems};
use crate::trace::ledger::ReadSummary;
use crate::trace::model::Trace;

/// The runs of a recording, with what the user should know about them.
pub struct Runs {
    pub traces: Vec<Trace>,
    pub notes: Vec<Note>,
    /// The draft of a mapping, if the calls lack their times, tokens or model.
    pub draft: Option<String>,
    pub summary: ReadSummary,
}

/// Reads all runs of the file or folder `name`, with the default options.
pub fn runs(source: &dyn Source, name: &str) -> Result<Runs, Problems> {
    let inputs = discover(source, &[PathBuf::from(name)], &ImportOptions::default());
    inputs.and_then(|inputs| runs_of(source, inputs)).map_err(|error| error.into_problems(name))
}

/// Like [`runs`], but each run has the checksums of its files.
pub fn runs_with_checksums(source: &dyn Source, name: &str, checksum: fn(&[u8]) -> String) -> Result<Runs, Problems> {
    let options = ImportOptions { checksum: Some(checksum), ..ImportOptions::default() };
    let inputs = discover(source, &[PathBuf::from(name)], &options);
    let runs = inputs.and_then(|inputs| collect_runs(source, inputs, &options, ImportCaller::WithoutOptions));
    runs.map_err(|error| error.into_problems(name))
}

/// Reads the recording that a scenario names. `mapping` is the value of `workload.columns`.
pub fn runs_of_scenario(source: &dyn Source, name: &str, mapping: Option<&str>) -> Result<Runs, Problems> {
    read_mapped(source, name, mapping).map_err(|error| error.into_problems_for(ImportCaller::Scenario, name))
}

fn read_mapped(source: &dyn Source, name: &str, mapping: Option<&str>) -> Result<Runs, ReadError> {
    let columns = match mapping {
        Some(value) => columns(source, value)?,
        None => crate::table::ColumnMap::default(),
    };
    let options = ImportOptions { columns, ..ImportOptions::default() };
    let inputs = discover(source, &[PathBuf::from(name)], &options)?;
    collect_runs(source, inputs, &options, ImportCaller::Scenario)
}

/// Reads all runs of the files that `discover` has found, with the default options.
pub fn runs_of(source: &dyn Source, inputs: discover::TraceInputs) -> Result<Runs, ReadError> {
    collect_runs(source, inputs, &ImportOptions::default(), ImportCaller::WithoutOptions)
}

fn collect_runs(
    source: &dyn Source,
    inputs: discover::TraceInputs,
    options: &ImportOptions,
    caller: ImportCaller,
) -> Result<Runs, ReadError> {
    let mut collector = Collector::new(&inputs, false);
    let mut traces = Vec::new();

    for input in inputs.files {
        match input {
            TraceInput::Native(path) => {
                traces.extend(native_runs(source, &path)?.filter_map(|trace| collector.admit(trace)));
            }
            TraceInput::Foreign(importer, unit) => {
                traces.extend(collector.admit_imported(import(source, importer, &unit, options)?));
            }
        }
    }

    let ImportOutcome { notes, draft, mut removed, summary, .. } = collector.finish()?;
    removed.move_to(&mut traces);
    Ok(Runs { traces, notes: notes.into_iter().map(|note| caller.hint_note(note)).collect(), draft, summary })
}
