//! Lets the trace reader find and read recordings on the local disk.

use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use crate::cli::atomic_file::UNFINISHED;
use crate::cli::input::{examples, regular_file};
use crate::recorder::starts_recording;
use crate::trace::read::{Entry, Source};

/// The files of this machine, and the built-in examples.
#[derive(Default)]
pub(in crate::cli) struct Disk {
    /// Where the command writes, so that its own output is not read as an input.
    output: Option<Output>,
}

/// The file or folder that a command writes.
struct Output {
    /// The absolute path, if it can be resolved.
    path: PathBuf,
    is_folder: bool,
}

impl Disk {
    /// Returns the disk for a command whose output may lie in a folder that it reads.
    pub(super) fn with_output(path: &Path) -> Disk {
        let is_folder = path.is_dir();
        // An output file may not exist yet, so only its folder is resolved.
        let absolute = match (path.parent(), path.file_name()) {
            (Some(folder), Some(name)) if !is_folder => {
                let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
                folder.canonicalize().map(|folder| folder.join(name))
            }
            _ => path.canonicalize(),
        };
        let path = absolute.unwrap_or_else(|_| path.to_owned());
        Disk { output: Some(Output { path, is_folder }) }
    }
}

impl Source for Disk {
    fn entry(&self, path: &Path) -> io::Result<Entry> {
        if let Some(example) = examples::find(path) {
            return Ok(Entry::File(example.len() as u64));
        }
        Ok(match std::fs::metadata(path)? {
            metadata if metadata.is_dir() => Entry::Folder,
            metadata if metadata.is_file() => Entry::File(metadata.len()),
            _ => Entry::Other,
        })
    }

    fn list(&self, folder: &Path) -> io::Result<Vec<(PathBuf, Entry)>> {
        let mut listed = Vec::new();
        for entry in std::fs::read_dir(folder)?.flatten() {
            let is_being_written = entry.file_name().to_string_lossy().contains(UNFINISHED);
            if is_being_written || is_replaced_recording(&entry.path()) {
                continue;
            }

            let path = entry.path();
            let kind = if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                Entry::Folder
            } else if path.is_file() {
                // A listing does not look up file sizes.
                Entry::File(0)
            } else {
                Entry::Other
            };
            listed.push((path, kind));
        }
        Ok(listed)
    }

    fn peek(&self, path: &Path, offset: u64) -> io::Result<Box<dyn Read + '_>> {
        if let Some(example) = examples::find(path) {
            return Ok(Box::new(example.get(offset as usize..).unwrap_or_default()));
        }
        let mut file = regular_file::peek(path)?;
        if offset > 0 {
            file.seek(SeekFrom::Start(offset))?;
        }
        Ok(Box::new(file))
    }

    fn open(&self, path: &Path) -> io::Result<Box<dyn Read + '_>> {
        if examples::find(path).is_some() { self.peek(path, 0) } else { Ok(Box::new(regular_file::open(path)?)) }
    }

    /// Returns true for the output, and for every trace in an output folder.
    fn is_output(&self, file: &Path) -> bool {
        let Some(output) = &self.output else { return false };
        let Ok(file) = file.canonicalize() else { return false };
        if !output.is_folder {
            return file == output.path;
        }
        let is_trace = file.file_name().is_some_and(|name| name.to_string_lossy().contains(".steps.jsonl"));
        is_trace && file.parent() == Some(&output.path)
    }
}

/// Returns true for a file such as `run.jsonl.1`, which `brooks record` has kept when it replaced `run.jsonl`. It may be
/// from another version of the program, so it is read only if it is named.
fn is_replaced_recording(path: &Path) -> bool {
    /// The first row of a recording is much shorter.
    const MAX_ROW_BYTES: u64 = 4096;

    let is_numbered = path.extension().and_then(|ending| ending.to_str()?.parse::<u64>().ok()).is_some();
    if !is_numbered || !path.with_extension("").exists() {
        return false;
    }
    let mut row = Vec::new();
    let read =
        regular_file::peek(path).and_then(|file| BufReader::new(file.take(MAX_ROW_BYTES)).read_until(b'\n', &mut row));
    read.is_ok() && starts_recording(&row)
}
