//! Writes every output file. A file under its final name is always complete, and an input is never replaced.
//!
//! Bytes go to a temporary file beside the target. [`AtomicFile::keep`] flushes it to the disk, renames it and flushes
//! the folder. An earlier file of the same name survives until then, and after every error. A symbolic link stays, and
//! its target is replaced. A pipe or a device is written directly.

use std::fs::File;
use std::io::{BufWriter, Error, ErrorKind, Result as IoResult, Write};
use std::path::{Path, PathBuf};

use tempfile::TempPath;

use crate::cli::input::regular_file;
use crate::cli::terminal::interrupt;

/// Part of the name of every temporary file.
pub(super) const UNFINISHED: &str = ".tmp-";
/// The longest chain of symbolic links, as in Linux.
const MAX_LINKS: usize = 40;
/// Names of open descriptors. The file behind one is already being written, so it must not be replaced.
const DESCRIPTORS: [&str; 4] = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];

/// Error of a write, with the file that was asked for.
#[derive(Debug)]
pub(super) struct WriteError {
    pub(super) path: PathBuf,
    pub(super) error: Error,
}

#[derive(Debug, thiserror::Error)]
#[error("this would overwrite an input of the command; choose another name")]
pub(super) struct ReplacesInput;

/// A file that is being written under a temporary name. It is removed if dropped before [`AtomicFile::keep`].
pub(super) struct AtomicFile {
    path: PathBuf,
    /// None for a pipe or a device.
    pending: Option<PendingRename>,
    file: BufWriter<File>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Readers {
    /// Those of the file that is replaced, or else those of any new file.
    Usual,
    Owner,
}

struct PendingRename {
    temporary: TempPath,
    target: PathBuf,
    _removal: RemovalOnSignal,
}

/// A signal ends the process without dropping anything, so its handler removes this file until this is dropped.
struct RemovalOnSignal(PathBuf);

impl Drop for RemovalOnSignal {
    fn drop(&mut self) {
        interrupt::unfinished_files().remove(&self.0);
    }
}

impl AtomicFile {
    /// Creates the temporary file, and the folder of the target if it is missing.
    pub(super) fn create(path: PathBuf) -> Result<AtomicFile, WriteError> {
        AtomicFile::create_for(path, Readers::Usual)
    }

    /// Like [`create`](Self::create), for a file that only its owner may read.
    pub(super) fn create_private(path: PathBuf) -> Result<AtomicFile, WriteError> {
        AtomicFile::create_for(path, Readers::Owner)
    }

    fn create_for(path: PathBuf, readers: Readers) -> Result<AtomicFile, WriteError> {
        refuse_input(&path)?;
        match open(&path, readers) {
            Ok((pending, file)) => Ok(AtomicFile { path, pending, file: BufWriter::with_capacity(1 << 16, file) }),
            Err(error) => Err(WriteError { path, error }),
        }
    }

    pub(super) fn add(&mut self, bytes: &[u8]) -> Result<(), WriteError> {
        self.file.write_all(bytes).map_err(|error| WriteError { path: self.path.clone(), error })
    }

    /// Flushes the file, renames it to its final name, and returns that path.
    pub(super) fn keep(mut self) -> Result<PathBuf, WriteError> {
        // The command may have read more inputs since the file was created.
        refuse_input(&self.path)?;
        match self.commit() {
            Ok(()) => Ok(self.path),
            Err(error) => Err(WriteError { path: self.path, error }),
        }
    }

    /// Flushes the buffer. A temporary file is then synced to the disk and renamed.
    fn commit(&mut self) -> IoResult<()> {
        self.file.flush()?;
        if let Some(pending) = self.pending.take() {
            self.file.get_ref().sync_all()?;
            pending.temporary.persist(&pending.target)?;
            sync_folder_of(&pending.target)?;
        }
        Ok(())
    }
}

impl Write for AtomicFile {
    fn write(&mut self, bytes: &[u8]) -> IoResult<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> IoResult<()> {
        self.file.flush()
    }
}

/// Writes a complete file.
pub(super) fn write(path: PathBuf, bytes: &[u8]) -> Result<(), WriteError> {
    let mut file = AtomicFile::create(path)?;
    file.add(bytes)?;
    file.keep().map(drop)
}

/// Refuses an output that is an input of the command. A command that runs for long can call this early.
pub(super) fn refuse_input(path: &Path) -> Result<(), WriteError> {
    if regular_file::is_input(path) {
        return Err(WriteError { path: path.to_owned(), error: Error::other(ReplacesInput) });
    }
    Ok(())
}

/// Opens a temporary file and returns it with the rename that will complete it. A pipe, a device or an open descriptor
/// is opened directly, without a rename.
fn open(path: &Path, readers: Readers) -> IoResult<(Option<PendingRename>, File)> {
    let existing = std::fs::metadata(path).ok();
    let is_special = existing.as_ref().is_some_and(|metadata| !metadata.is_file() && !metadata.is_dir());
    let target = match follow_links(path)? {
        Some(target) if !is_special => target,
        _ => return Ok((None, File::options().append(true).open(path)?)),
    };
    let (pending, file) = create_temporary(target, readers)?;
    if readers == Readers::Usual
        && let Some(metadata) = existing.filter(std::fs::Metadata::is_file)
    {
        // Some file systems have no permissions.
        let _ = file.set_permissions(metadata.permissions());
    }
    Ok((Some(pending), file))
}

/// Returns the end of a chain of links, which need not exist, or `None` if the chain leads to an open descriptor.
fn follow_links(path: &Path) -> IoResult<Option<PathBuf>> {
    let mut path = path.to_owned();
    for _ in 0..MAX_LINKS {
        if DESCRIPTORS.iter().any(|name| path.starts_with(name)) {
            return Ok(None);
        }
        match std::fs::read_link(&path) {
            Ok(target) => path = folder(&path).join(target),
            Err(_) => return Ok(Some(path)),
        }
    }
    Err(Error::new(ErrorKind::InvalidInput, "too many levels of symbolic links"))
}

/// Renames a complete file.
pub(super) fn rename(from: &Path, to: &Path) -> IoResult<()> {
    std::fs::rename(from, to)?;
    sync_folder_of(to)
}

/// Flushes the folder of a renamed file, without which a crash may undo the rename.
fn sync_folder_of(path: &Path) -> IoResult<()> {
    // On systems other than Unix, a folder cannot be opened as a file, and the system flushes it by itself.
    if cfg!(unix) { File::open(folder(path))?.sync_all() } else { Ok(()) }
}

pub(super) fn folder(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Creates a file of an unused name beside `target`.
fn create_temporary(target: PathBuf, readers: Readers) -> IoResult<(PendingRename, File)> {
    let Some(name) = target.file_name() else { return Err(Error::new(ErrorKind::InvalidInput, "it names no file")) };
    let mut prefix = name.to_owned();
    prefix.push(UNFINISHED);
    std::fs::create_dir_all(folder(&target))?;

    // Without these options, tempfile would make every file private.
    let mut options = File::options();
    options.read(true).write(true).create_new(true);
    if readers == Readers::Owner {
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }

    let mut unfinished = interrupt::unfinished_files();
    let created = tempfile::Builder::new().prefix(&prefix).make_in(folder(&target), |path| options.open(path))?;
    let (file, temporary) = created.into_parts();
    unfinished.insert(temporary.to_path_buf());
    let removal = RemovalOnSignal(temporary.to_path_buf());
    Ok((PendingRename { temporary, target, _removal: removal }, file))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(folder: &Path) -> Vec<String> {
        let entries = std::fs::read_dir(folder).expect("a folder");
        let mut names: Vec<String> =
            entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    #[test]
    fn an_earlier_file_survives_until_the_new_one_is_complete() {
        let scratch = tempfile::tempdir().expect("a folder");
        let path = scratch.path().join("deep/result.csv");
        write(path.clone(), b"earlier").expect("it is written, with its folder");
        let mut first = AtomicFile::create(path.clone()).expect("it is created");
        let mut second = AtomicFile::create(path.clone()).expect("the temporary names differ");
        first.add(b"given up").and_then(|()| first.add("x".repeat(1 << 17).as_bytes())).expect("it is written");
        second.add(b"complete").expect("it is written");
        assert_eq!(std::fs::read(&path).expect("it is there"), b"earlier");
        assert_eq!(names(path.parent().expect("a folder")).len(), 3);
        drop(first);
        assert_eq!(std::fs::read(&path).expect("it is there"), b"earlier");
        assert_eq!(second.keep().expect("it is kept"), path);
        assert_eq!(std::fs::read(&path).expect("it is there"), b"complete");
        assert_eq!(names(path.parent().expect("a folder")), ["result.csv"]);
    }

    #[test]
    fn a_failed_write_leaves_nothing_behind() {
        let scratch = tempfile::tempdir().expect("a folder");
        // A folder in the way: everything works up to the rename.
        let taken = scratch.path().join("taken");
        std::fs::create_dir_all(taken.join("full")).expect("a folder");
        let error = write(taken.clone(), b"text").expect_err("the name is taken");
        assert_eq!(error.path, taken);
        let file = scratch.path().join("file");
        write(file.clone(), b"text").expect("it is written");
        for path in [file.join("below"), PathBuf::from("/"), scratch.path().join("..")] {
            assert_eq!(write(path.clone(), b"more").expect_err("no such file").path, path);
        }
        assert_eq!(names(scratch.path()), ["file", "taken"]);
        assert_eq!(std::fs::read(&file).expect("it is there"), b"text");
    }
}
