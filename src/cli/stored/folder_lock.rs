//! Lock of an output folder: one process at a time writes a sweep there.

use std::fs::{File, OpenOptions, TryLockError};
use std::path::{Path, PathBuf};

use crate::cli::terminal::console::Failure;

/// Name of the locked file. It stays in the folder, empty: removing it would let two processes lock two files of this
/// name.
const NAME: &str = ".lock";

/// Lock that is held until it is dropped. The system releases it when the process ends, in whatever way.
pub(in crate::cli) struct FolderLock {
    _file: File,
}

impl FolderLock {
    /// Locks a folder, and creates it if it is missing.
    ///
    /// # Errors
    ///
    /// Another process writes there, or the folder is not writable.
    pub(in crate::cli) fn take(folder: &Path) -> Result<FolderLock, Failure> {
        let file = open_lock_file(folder).map_err(|error| Failure::Io { path: folder.to_owned(), error })?;
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => Err(Failure::Usage(format!(
                "{}: another process writes a sweep there; expected its end, or another folder",
                folder.display()
            ))),
            // Some network file systems have no locks.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(FolderLock { _file: file }),
        }
    }

    /// Like [`take`](Self::take), but waits until no other process writes there.
    pub(super) fn wait(folder: &Path) -> Result<FolderLock, Failure> {
        let file = open_lock_file(folder).map_err(|error| Failure::Io { path: folder.to_owned(), error })?;
        // Some network file systems have no locks.
        let _ = file.lock();
        Ok(FolderLock { _file: file })
    }

    pub(super) fn path(folder: &Path) -> PathBuf {
        folder.join(NAME)
    }
}

fn open_lock_file(folder: &Path) -> std::io::Result<File> {
    std::fs::create_dir_all(folder)?;
    OpenOptions::new().create(true).truncate(false).write(true).open(FolderLock::path(folder))
}
