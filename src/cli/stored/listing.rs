//! Lists the parts and the shards in the folder of a sweep.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use crate::cli::stored::part;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::{CommandResult, Failure};

/// Lists a folder in sorted order. A missing folder counts as empty.
pub(super) fn entries(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let fail = |error| Failure::Io { path: folder.to_owned(), error };
    match std::fs::read_dir(folder) {
        Ok(entries) => {
            let paths: Result<Vec<PathBuf>, _> = entries.map(|entry| entry.map(|entry| entry.path())).collect();
            let mut paths = paths.map_err(fail)?;
            paths.sort();
            Ok(paths)
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(fail(error)),
    }
}

/// Returns the parts of a folder in order of their points.
///
/// # Errors
///
/// An unreadable part.
pub(in crate::cli) fn parts(folder: &Path) -> Result<Vec<(RangeInclusive<usize>, PathBuf)>, Failure> {
    let mut parts = Vec::new();
    for path in entries(&folder.join("parts"))? {
        if path.extension().is_some_and(|ending| ending == "part") {
            parts.push((part::range(&path)?, path));
        }
    }
    parts.sort_by_key(|(range, _)| *range.start());
    Ok(parts)
}

/// Returns the `shard-*` subfolders of a folder. If there are none, returns the folder itself, provided that it has a
/// plan.
pub(in crate::cli) fn shards(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let mut shards: Vec<PathBuf> = Vec::new();
    for path in entries(folder)? {
        let is_shard = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with("shard-"));
        if is_shard && path.join("plan.json").is_file() {
            shards.push(path);
        }
    }
    if shards.is_empty() && folder.join("plan.json").is_file() {
        shards.push(folder.to_owned());
    }
    Ok(shards)
}

/// Fails if these are the parts of an unfinished sweep, which a new sweep must not delete.
pub(super) fn check_no_work_is_lost(
    folder: &Path,
    saved: &PlanFile,
    parts: &[(RangeInclusive<usize>, PathBuf)],
) -> CommandResult {
    if saved.complete || parts.is_empty() {
        return Ok(());
    }

    let points: usize = parts.iter().map(|(range, _)| range.end() - range.start() + 1).sum();
    Err(Failure::Usage(format!(
        "{} contains up to {points} points of an unfinished sweep of {}; expected --resume to continue it, or another \
         folder",
        folder.display(),
        saved.scenario
    )))
}
