//! Reads the agent logs among the files that the user dropped.

use brooks::internal::commands::SortedFiles;
use brooks::internal::problem::{Note, Problems};
use brooks::internal::table::SourceFile;
use brooks::internal::table::encoding::unmarked_file;
use brooks::internal::trace::Trace;
use brooks::internal::trace::import::decompress::decompress;

use crate::failure::Failure;

/// The largest file after decompression.
const MAX_BYTES: usize = 256 << 20;

/// Takes files of these paths and lengths from the front of `bytes`.
pub(crate) fn attached_files(listed: &[(String, usize)], bytes: &mut &[u8]) -> Result<Vec<SourceFile>, Failure> {
    let mut files = Vec::new();
    for (path, length) in listed {
        let contents = bytes.split_off(..*length).ok_or_else(|| Failure::in_file(path, "the file is incomplete"))?;
        let contents =
            decompress(path, contents.to_vec(), MAX_BYTES).map_err(|error| Failure::in_file(path, &error))?;
        files.push(SourceFile { path: path.clone(), bytes: unmarked_file(contents) });
    }
    Ok(files)
}

/// The dropped files, split into logs and the rest.
pub(crate) struct Logs {
    pub(crate) traces: Vec<Trace>,
    /// The dropped files and folders that hold logs.
    pub(crate) roots: Vec<String>,
    pub(crate) notes: Vec<Note>,
    pub(crate) other_files: Vec<SourceFile>,
}

impl Logs {
    pub(crate) fn read(files: Vec<SourceFile>) -> Result<Logs, Problems> {
        let paths: Vec<String> = files.iter().map(|file| file.path.clone()).collect();
        let SortedFiles { traces, note_values: notes, other_files, .. } = SortedFiles::read(files)?;

        let mut roots: Vec<String> = Vec::new();
        for path in paths.iter().filter(|path| other_files.iter().all(|other| other.path != **path)) {
            let root = path.split('/').next().unwrap_or_default();
            if roots.iter().all(|known| known != root) {
                roots.push(root.to_owned());
            }
        }
        Ok(Logs { traces, roots, notes, other_files })
    }
}
