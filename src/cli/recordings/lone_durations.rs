//! Reads a table whose calls have durations but no time stamps, for the commands that need not know their order.

use crate::cli::args::TraceArgs;
use crate::cli::input::traces;
use crate::trace::read::{FileEnds, ImportOutcome};

/// The code of the note on an unused column of durations, whose key is that column.
const LONE_DURATION: &str = "lone-duration";

/// Returns arguments that also read a column of durations, if the importer left it out for want of time stamps. The
/// user's own mapping is kept.
pub(super) fn with_lone_duration(files: &TraceArgs, outcome: &ImportOutcome) -> Option<TraceArgs> {
    with_duration(files, outcome.notes.iter().find(|note| note.code() == LONE_DURATION)?.key()?)
}

/// Returns the arguments with which to read a table that has only the durations and the tokens of its calls.
pub(super) fn as_bare_log(files: &TraceArgs) -> Option<TraceArgs> {
    let path = files.traces.first()?;
    let ends = FileEnds::read(&traces::Disk::default(), path).ok()?;
    with_duration(files, &ends.lone_duration(&path.to_string_lossy())?)
}

fn with_duration(files: &TraceArgs, column: &str) -> Option<TraceArgs> {
    files.columns.is_none().then(|| TraceArgs { columns: Some(format!("duration={column}")), ..files.clone() })
}
