//! Reads stdin and the files that a scenario names, and keeps the checksums of those files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use crate::cli::input::{examples, regular_file};
use crate::cli::terminal::console::Failure;
use crate::experiment::sweep::fingerprint::sha256;
use crate::scenario::library::Files;

/// The SHA-256 sums of files by name. Clones share one map, because a scenario keeps its reader, and a later setting
/// can make it read another file.
#[derive(Clone, Default)]
pub(super) struct FileHashes(Arc<Mutex<BTreeMap<String, String>>>);

impl FileHashes {
    pub(super) fn add(&self, name: &str, contents: &[u8]) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(name.to_owned(), sha256(contents));
    }

    pub(super) fn list(&self) -> Vec<(String, String)> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone().into_iter().collect()
    }

    /// Like [`files`], and records the sum of each file that is read, except for the scenario itself and folders.
    pub(super) fn reader(&self, folder: PathBuf, scenario: &str) -> Files {
        let read = files(folder, scenario);
        let hashes = self.clone();
        let scenario = scenario.to_owned();
        Arc::new(move |name| {
            let bytes = read(name)?;
            if name != scenario && !name.ends_with('/') {
                hashes.add(name, &bytes);
            }
            Ok(bytes)
        })
    }
}

pub(in crate::cli) fn stdin() -> Result<Vec<u8>, Failure> {
    regular_file::read_all(std::io::stdin().lock()).map_err(|error| Failure::Io { path: "stdin".into(), error })
}

/// Returns a function that reads a file by name. The name `scenario` is read as given, and any other name is relative
/// to `folder`. A name that ends in `/` yields the listing of that folder.
pub(in crate::cli) fn files(folder: PathBuf, scenario: &str) -> Files {
    let scenario = scenario.to_owned();
    Arc::new(move |name| {
        let path = if name == scenario { PathBuf::from(name) } else { folder.join(name) };
        let contents = if name.ends_with('/') { listing(&path) } else { read_file(&path) };
        contents.map_err(|error| error.to_string())
    })
}

fn read_file(path: &Path) -> std::io::Result<Vec<u8>> {
    if let Some(example) = examples::find(path) {
        return Ok(example.to_vec());
    }

    let file = regular_file::open(path)?;
    if file.metadata()?.is_dir() {
        return Err(std::io::Error::other("it is a folder"));
    }
    regular_file::read_all(file)
}

/// Lists a folder as [`crate::plan::ReadFile`] describes.
fn listing(folder: &Path) -> std::io::Result<Vec<u8>> {
    let mut names = String::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        names.push_str(&entry.file_name().to_string_lossy());
        names.push_str(if entry.path().is_dir() { "/\n" } else { "\n" });
    }
    Ok(names.into_bytes())
}
