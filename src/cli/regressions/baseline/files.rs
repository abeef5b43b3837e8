//! Finds, reads and parses the files of baselines.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use super::command_lines::guess_record_command;
use crate::cli::input::regular_file;
use crate::cli::secrets;
use crate::cli::terminal::console::Failure;
use crate::experiment::baseline::{RecordedBaseline, file};

/// Reads a file, or returns `None` if it does not exist.
pub(in crate::cli) fn read(path: &Path) -> Result<Option<Vec<u8>>, Failure> {
    match std::fs::metadata(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Ok(metadata) if metadata.is_dir() => {
            return Err(Failure::Usage(format!("{}: a folder; expected a baseline file", path.display())));
        }
        _ => {}
    }

    let fail = |error| Failure::Io { path: path.to_owned(), error };
    let mut bytes = Vec::new();
    // One byte beyond the limit shows that the file is too large.
    let limit = file::MAX_BYTES as u64 + 1;
    regular_file::open(path).map_err(fail)?.take(limit).read_to_end(&mut bytes).map_err(fail)?;
    Ok(Some(bytes))
}

/// Parses a baseline; errors name the command that records it.
pub(in crate::cli) fn parse(path: &Path, bytes: &[u8]) -> Result<RecordedBaseline, Failure> {
    let name = path.display().to_string();
    if let Ok(mut stored) = file::read(&name, bytes, "") {
        // A label that was stored with its secret must match the masked label of the present run.
        secrets::mask_requests(&mut stored.details.requests);
        if let Some(timings) = &mut stored.details.timings {
            timings.mask_secrets(&secrets::in_environment());
        }
        return Ok(stored);
    }

    // The file is invalid. Work out how it was recorded, then read it again to get an error with that command.
    let record = guess_record_command(path, bytes);
    Ok(file::read(&name, bytes, &record)?)
}

/// Returns the files and subfolders of a folder whose names have this ending, sorted by name.
pub(in crate::cli) fn list_folder(folder: &Path, ending: &str) -> Result<Vec<PathBuf>, Failure> {
    let entries = match std::fs::read_dir(folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(Failure::Io { path: folder.to_owned(), error }),
    };
    let paths = entries.filter_map(Result::ok).map(|entry| entry.path());
    let mut paths: Vec<PathBuf> = paths.filter(|path| path.to_string_lossy().ends_with(ending)).collect();
    paths.sort();
    Ok(paths)
}

/// Returns the files with this ending in a folder and in its subfolders. It follows no link to a folder.
pub(in crate::cli) fn list_tree(folder: &Path, ending: &str) -> Result<Vec<PathBuf>, Failure> {
    let mut files = list_folder(folder, ending)?;
    for subfolder in list_folder(folder, "")?.into_iter().filter(|path| path.is_dir() && !path.is_symlink()) {
        files.extend(list_tree(&subfolder, ending)?);
    }
    Ok(files)
}
