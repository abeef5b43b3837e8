//! Files that a command reads. They are remembered, so that no output replaces one. A named pipe is refused: opening
//! it waits for a writer, perhaps for ever.

use std::collections::BTreeSet;
use std::fs::{File, Metadata};
use std::io::{Error, ErrorKind, Read, Result as IoResult};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

struct Inputs {
    /// Canonical paths.
    paths: BTreeSet<PathBuf>,
    /// Calls of [`scoped`] in progress.
    scopes: usize,
}

fn inputs() -> MutexGuard<'static, Inputs> {
    static INPUTS: Mutex<Inputs> = Mutex::new(Inputs { paths: BTreeSet::new(), scopes: 0 });
    INPUTS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a command in a process that may run many, such as Python. The remembered inputs are forgotten once no command
/// is running.
pub(in crate::cli) fn scoped<T>(command: impl FnOnce() -> T) -> T {
    inputs().scopes += 1;
    let result = command();
    let mut inputs = inputs();
    inputs.scopes -= 1;
    if inputs.scopes == 0 {
        inputs.paths.clear();
    }
    result
}

/// Returns true during a call of [`scoped`].
pub(in crate::cli) fn is_scoped() -> bool {
    inputs().scopes > 0
}

/// Returns true if the command has opened this file, however its path is spelt.
pub(in crate::cli) fn is_input(path: &Path) -> bool {
    path.canonicalize().is_ok_and(|path| inputs().paths.contains(&path))
}

/// Allows an output to replace this input, for a command whose purpose is to update it.
pub(in crate::cli) fn allow_update(path: &Path) {
    if let Ok(path) = path.canonicalize() {
        inputs().paths.remove(&path);
    }
}

/// Opens an input.
///
/// # Errors
///
/// If the file cannot be opened, or is a named pipe or a socket.
pub(in crate::cli) fn open(path: &Path) -> IoResult<File> {
    let file = peek(path)?;
    if let Ok(canonical_path) = path.canonicalize() {
        inputs().paths.insert(canonical_path);
    }
    Ok(file)
}

/// Opens a file that does not count as an input: one whose format is being guessed, or the command's own earlier
/// output.
///
/// # Errors
///
/// The same as for [`open`].
pub(in crate::cli) fn peek(path: &Path) -> IoResult<File> {
    if is_pipe(&std::fs::metadata(path)?) {
        return Err(Error::new(ErrorKind::InvalidInput, "a pipe; expected a file with the output of its writer"));
    }
    File::open(path)
}

/// The most bytes of a plan, a scenario, or a file that a scenario names. Some formats have lower limits of their own.
const MAX_INPUT_BYTES: u64 = 64 << 20;

/// Reads a source to its end.
///
/// # Errors
///
/// If reading fails, or the source has more than [`MAX_INPUT_BYTES`].
pub(in crate::cli) fn read_all(source: impl Read) -> IoResult<Vec<u8>> {
    let mut bytes = Vec::new();
    // One byte beyond the limit shows that the source is too large.
    let bytes_read = source.take(MAX_INPUT_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes_read as u64 > MAX_INPUT_BYTES {
        let message = format!("more than {} MiB, which is the limit", MAX_INPUT_BYTES >> 20);
        return Err(Error::new(ErrorKind::InvalidInput, message));
    }
    Ok(bytes)
}

/// Returns true for named pipes and sockets.
#[cfg(unix)]
pub(in crate::cli) fn is_pipe(metadata: &Metadata) -> bool {
    use std::os::unix::fs::FileTypeExt;
    metadata.file_type().is_fifo() || metadata.file_type().is_socket()
}

/// Returns false: other systems have no pipes in folders.
#[cfg(not(unix))]
pub(in crate::cli) fn is_pipe(_metadata: &Metadata) -> bool {
    false
}
