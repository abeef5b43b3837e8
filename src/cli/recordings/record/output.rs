//! The output file. It replaces only an earlier recording.

use std::fs::File;
use std::io::{ErrorKind, Read, Result as IoResult};
use std::path::{Path, PathBuf};

use super::hook_folder::random_name;
use crate::cli::atomic_file::{AtomicFile, UNFINISHED};
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::problem::one_line;
use crate::trace::recorder::{RecordedProgram, starts_recording};

/// The first row of a recording quotes no other, so it is much shorter than this.
const HEAD_BYTES: u64 = 4096;

/// Refuses an output that could not be saved, before the program spends time and money.
pub(super) fn check(path: &Path) -> CommandResult {
    if path == Path::new("-") {
        return Err(Failure::Usage("-o -: standard output belongs to the recorded program; name a file".to_owned()));
    }
    if !is_replaceable(path).map_err(|error| Failure::Io { path: path.to_owned(), error })? {
        let name = shown(path);
        return Err(Failure::Usage(format!("{name} exists and is not a recording; choose another file with -o")));
    }

    // An `AtomicFile` would install a handler of signals, which must not start before the program.
    let probe = with_suffix(path, &format!("{UNFINISHED}{}", random_name()));
    let probed =
        probe.parent().map_or(Ok(()), std::fs::create_dir_all).and_then(|()| File::create_new(&probe).map(drop));
    probed.and_then(|()| std::fs::remove_file(&probe)).map_err(|error| Failure::Io { path: path.to_owned(), error })
}

/// Writes the file. If the program has written a file of that name meanwhile, the calls are saved beside it.
pub(super) fn save(path: &Path, recorded: &RecordedProgram) -> CommandResult {
    if is_replaceable(path).unwrap_or(false) {
        return write(path, recorded);
    }

    let other = with_suffix(&path.with_extension(""), &format!("-{}.jsonl", random_name()));
    write(&other, recorded)?;
    Err(Failure::Usage(format!(
        "{} was written while the program ran and is not a recording, so the calls were saved to {}",
        shown(path),
        shown(&other)
    )))
}

fn write(path: &Path, recorded: &RecordedProgram) -> CommandResult {
    let mut file = AtomicFile::create(path.to_owned())?;
    recorded.write(&mut file).map_err(|error| Failure::Io { path: path.to_owned(), error })?;
    file.keep()?;
    Ok(())
}

/// Returns true if the file is missing, empty, or an earlier recording.
fn is_replaceable(path: &Path) -> IoResult<bool> {
    match path.metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(true),
        Err(error) => return Err(error),
        Ok(metadata) if !metadata.is_file() => return Ok(false),
        Ok(_) => {}
    }

    let mut head = Vec::new();
    File::open(path)?.take(HEAD_BYTES).read_to_end(&mut head)?;
    Ok(head.is_empty() || starts_recording(&head))
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

/// Returns a path as it appears in a message.
pub(super) fn shown(path: &Path) -> String {
    one_line(&path.display().to_string()).into_owned()
}
