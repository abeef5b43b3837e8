//! Files that a command reads. A named pipe is refused: opening it waits for a writer, perhaps for ever.

use std::fs::{File, Metadata};
use std::io::{Error, ErrorKind, Read, Result as IoResult};
use std::path::Path;

/// Opens a file for reading.
///
/// # Errors
///
/// Those of the system, and a named pipe.
pub(super) fn open(path: &Path) -> IoResult<File> {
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
/// Those of the system, and more than [`MAX_INPUT_BYTES`].
pub(super) fn read_all(source: impl Read) -> IoResult<Vec<u8>> {
    let mut bytes = Vec::new();
    if source.take(MAX_INPUT_BYTES + 1).read_to_end(&mut bytes)? as u64 > MAX_INPUT_BYTES {
        let message = format!("more than {} MiB, which is the limit", MAX_INPUT_BYTES >> 20);
        return Err(Error::new(ErrorKind::InvalidInput, message));
    }
    Ok(bytes)
}

/// Returns true for named pipes and sockets.
#[cfg(unix)]
pub(super) fn is_pipe(about: &Metadata) -> bool {
    use std::os::unix::fs::FileTypeExt;
    about.file_type().is_fifo() || about.file_type().is_socket()
}

/// Returns false: other systems have no pipes in folders.
#[cfg(not(unix))]
pub(super) fn is_pipe(_about: &Metadata) -> bool {
    false
}
