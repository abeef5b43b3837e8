//! Files and folders that tests read or create.

use std::fs;
use std::path::{Path, PathBuf};

use brooks::internal::table::SourceFile;
use tempfile::TempDir;

/// Returns the root of the repository.
pub(crate) fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the folder of recorded samples in `BROOKS_DATA`.
pub(crate) fn samples() -> PathBuf {
    crate::data("samples")
}

/// Returns the folder of recordings and tables that are easy to misread.
pub(crate) fn faults() -> PathBuf {
    root().join("tests/accuracy/faults")
}

/// Returns a file in memory, as an importer takes it.
pub(crate) fn file(path: &str, bytes: impl Into<Vec<u8>>) -> SourceFile {
    SourceFile { path: path.to_owned(), bytes: bytes.into() }
}

/// Returns the sorted names of the entries in a folder.
pub(crate) fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let mut names: Vec<_> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

/// Creates a temporary folder with these files, each given as a path and its text.
pub(crate) fn project(files: &[(&str, &str)]) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a parent")).and_then(|()| fs::write(path, text)).expect("written");
    }
    folder
}
