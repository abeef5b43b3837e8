//! The command line's handling of files, for language bindings.

use std::path::PathBuf;

use crate::cli::args::TraceArgs;
use crate::cli::console::Console;
use crate::cli::{input, regular_file, traces};
use crate::problem::Problems;
use crate::trace::native;

/// Runs in the native format, and the notes of their importers.
type ImportedRuns = (Vec<u8>, Vec<String>);

/// Imports a file or folder if `brooks sweep` would take it as a recording, and otherwise returns `None`.
///
/// # Errors
///
/// If it is a recording that cannot be read.
pub fn recorded_runs(name: &str) -> Result<Option<ImportedRuns>, Problems> {
    regular_file::scoped(|| {
        if !input::is_recording(name) {
            return Ok(None);
        }
        let (args, mut runs) = (TraceArgs { traces: vec![PathBuf::from(name)], ..TraceArgs::default() }, String::new());
        let intake = traces::each(&Console::silent(), &args, |trace| {
            runs += &native::write(&trace);
            Ok(())
        });
        Ok(Some((runs.into_bytes(), intake.map_err(|failure| failure.into_problems(name))?.notes)))
    })
}
