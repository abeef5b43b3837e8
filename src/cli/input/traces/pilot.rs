//! Reads logs of the Inspect evaluation framework in place of a scenario, as in
//! `brooks sweep log.eval --axis agreement.of=1,3,5`. The logs become a *pilot*: a table of repeated answers to the
//! same questions.
//!
//! An input that is already such a table needs no code here, because the scenario reader recognises it.

use std::path::{Path, PathBuf};

use crate::cli::args::TypedChange;
use crate::cli::input::table_file;
use crate::cli::input::traces::disk::Disk;
use crate::cli::terminal::console::Failure;
use crate::commands::InspectAnswers;
use crate::scenario::ScenarioFile;
use crate::scenario::library::Files;
use crate::trace::read::FileEnds;

/// Returns true if one of these changes is about votes.
pub(in crate::cli) fn asks_for_votes<'a>(mut changes: impl Iterator<Item = &'a TypedChange>) -> bool {
    changes.any(|change| change.path.split('.').next() == Some("agreement"))
}

/// Opens an Inspect log, or a folder of them, as a pilot. Returns `None` unless some log has several epochs.
pub(in crate::cli) fn of_inspect_logs(name: &str, files: &Files) -> Result<Option<ScenarioFile>, Failure> {
    let path = Path::new(name);
    // The candidates are the entries of `path` if it is a folder, and `path` itself.
    let mut logs: Vec<PathBuf> = match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().map(|entry| entry.path()).collect(),
        Err(_) => Vec::new(),
    };
    logs.push(path.to_owned());
    logs.retain(|log| log.is_file() && is_inspect_log(log));
    logs.sort();

    let mut answers = InspectAnswers::default();
    for log in &logs {
        answers.add(&table_file::read(log)?);
    }
    Ok(answers.into_pilot(name.trim_end_matches('/'), files)?)
}

fn is_inspect_log(path: &Path) -> bool {
    FileEnds::read(&Disk::default(), path).is_ok_and(|ends| ends.has_format(&path.to_string_lossy(), "inspect"))
}
