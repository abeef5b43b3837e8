//! Files that a scenario names, kept in memory: a pickled scenario contains them.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use brooks::internal::experiment::sweep::fingerprint::sha256;
use brooks::internal::problem::{Note, Problems};
use brooks::internal::scenario::library::Files;

/// Maximum bytes of a file. Task files and observations may be larger than scenarios.
const MAX_BYTES: u64 = 64 << 20;

/// Key of the runs of a recording. They are kept in the native format, which omits the text of messages.
const RECORDING: &str = "<recording>";

/// Runs in the native format, and the notes of their importers.
type RecordedRuns = (Vec<u8>, Vec<Note>);

/// Contents of the files read so far, by name.
pub(crate) type Kept = BTreeMap<String, Vec<u8>>;

/// Files by their names in the scenario.
pub(crate) struct Shelf {
    /// Name of the scenario, which is read at its given path and not relative to the folder.
    scenario: String,
    /// Folder of the files; `None` for an unpickled scenario, which contains its files.
    folder: Option<PathBuf>,
    /// The mapping with which a recording is read.
    pub(crate) columns: Option<String>,
    kept: Mutex<Kept>,
}

impl Shelf {
    pub(crate) fn new(scenario: &str, folder: Option<PathBuf>, columns: Option<String>, kept: Kept) -> Arc<Shelf> {
        Arc::new(Shelf { scenario: scenario.to_owned(), folder, columns, kept: Mutex::new(kept) })
    }

    /// Returns the file reader for the library, which does no IO itself.
    pub(crate) fn files(self: &Arc<Shelf>) -> Files {
        let shelf = self.clone();
        Arc::new(move |name| shelf.read(name))
    }

    /// Returns the recorded runs if the scenario's name refers to a recording, and `None` otherwise.
    pub(crate) fn recording(&self) -> Result<Option<RecordedRuns>, Problems> {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if self.folder.is_none() || !kept.is_empty() {
            return Ok(kept.get(RECORDING).map(|runs| (runs.clone(), Vec::new())));
        }

        let recorded = brooks::internal::cli::mapped_runs(&self.scenario, self.columns.as_deref())?;
        kept.extend(recorded.as_ref().map(|(runs, _)| (RECORDING.to_owned(), runs.clone())));
        Ok(recorded)
    }

    /// Returns all files read so far.
    pub(crate) fn kept(&self) -> Kept {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the files named by the scenario so far, sorted by name, with the SHA-256 of their contents.
    pub(crate) fn named(&self) -> Vec<(String, String)> {
        let kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        let named = kept.iter().filter(|(name, _)| **name != self.scenario);
        named.map(|(name, bytes)| (name.clone(), sha256(bytes))).collect()
    }

    fn read(&self, name: &str) -> Result<Vec<u8>, String> {
        let mut kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(bytes) = kept.get(name) {
            return Ok(bytes.clone());
        }

        let Some(folder) = &self.folder else { return Err("not included in the pickled scenario".to_owned()) };
        // The files of a plan folder are requested by their full paths.
        let is_full_path = Path::new(name).starts_with(&self.scenario);
        let path = if is_full_path { PathBuf::from(name) } else { folder.join(name) };
        let bytes = if name.ends_with('/') { listing(&path) } else { read_file(&path, MAX_BYTES) };
        let bytes = bytes.map_err(|error| error.to_string())?;
        kept.insert(name.to_owned(), bytes.clone());
        Ok(bytes)
    }
}

/// Lists a folder as `brooks::internal::plan::ReadFile` describes, sorted so that the fingerprint of a sweep is stable.
fn listing(folder: &Path) -> std::io::Result<Vec<u8>> {
    let mut names = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        names.push(format!("{}{}", entry.file_name().display(), if entry.path().is_dir() { "/" } else { "" }));
    }
    names.sort();
    Ok(names.join("\n").into_bytes())
}

/// Reads a file, and fails if it has more than `limit` bytes.
pub(crate) fn read_file(path: &Path, limit: u64) -> std::io::Result<Vec<u8>> {
    let file = File::open(path)?;
    if file.metadata()?.is_dir() {
        return Err(std::io::Error::other("is a folder"));
    }
    let mut bytes = Vec::new();
    if file.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
        return Err(std::io::Error::other(format!("more than {} MiB, which is the limit", limit >> 20)));
    }
    Ok(bytes)
}
