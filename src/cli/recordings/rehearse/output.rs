//! The file of a rehearsal. It replaces only a rehearsal, and an earlier one is never taken for the current one.

use std::fs::File;
use std::io::{BufRead, BufReader, ErrorKind, Result as IoResult};
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::cli::atomic_file::{self, AtomicFile};
use crate::cli::recordings::record::output::shown;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::recorder::{RecordedProgram, starts_recording};
use crate::report::sweeps::measured_series::MissingRun;
use crate::runner::{Combination, FinishedRuns};

/// The file is written whole, so it is saved again only once it has grown by this factor. All saves together then take
/// about ten times as long as the last one, however many runs there are.
const GROWTH_BETWEEN_SAVES: f64 = 1.1;

pub(super) struct Output<'a> {
    path: &'a Path,
    /// Where the earlier rehearsal is kept until this one has a result.
    stale: PathBuf,
    has_moved: bool,
    pub(super) runs: FinishedRuns,
    pub(super) missing: Vec<MissingRun>,
    saved_calls: usize,
    is_saved: bool,
}

impl Output<'_> {
    /// Moves an earlier rehearsal aside. However this one ends, `check` cannot then pass on the earlier file.
    pub(super) fn claim(path: &Path) -> Result<Output<'_>, Failure> {
        if path == Path::new("-") {
            return Err(Failure::Usage("-o -: this cannot go to standard output; name a file".to_owned()));
        }
        refuse_other_file(path)?;
        // Find out now whether the folder can be written, and not after the first run.
        drop(AtomicFile::create(path.to_owned())?);

        // A link stays, and its target is moved.
        let io_failure = |error| Failure::Io { path: path.to_owned(), error };
        let earlier = if path.is_symlink() { dunce::canonicalize(path).ok() } else { None };
        let earlier = earlier.as_deref().unwrap_or(path);
        let stale = earlier.with_added_extension("stale");
        let has_moved = path.metadata().is_ok_and(|metadata| metadata.len() > 0);
        if has_moved {
            refuse_other_file(&stale)?;
            atomic_file::rename(earlier, &stale).map_err(io_failure)?;
        }
        Ok(Output {
            path,
            stale,
            has_moved,
            runs: FinishedRuns::default(),
            missing: Vec::new(),
            saved_calls: 0,
            is_saved: true,
        })
    }

    /// Adds a finished run. The latest ones may be in the file only after [`Output::save`].
    pub(super) fn add(&mut self, combination: &Combination, run: RecordedProgram) -> CommandResult {
        self.runs.add(combination, run);
        self.is_saved = false;
        if self.runs.calls() as f64 >= GROWTH_BETWEEN_SAVES * self.saved_calls as f64 { self.save() } else { Ok(()) }
    }

    /// Removes the finished runs, also from the file.
    pub(super) fn discard_runs(&mut self) -> CommandResult {
        self.runs = FinishedRuns::default();
        self.missing.clear();
        self.is_saved = self.saved_calls == 0;
        self.save()
    }

    pub(super) fn save(&mut self) -> CommandResult {
        if self.is_saved {
            return Ok(());
        }
        // The program may have written a file of this name.
        refuse_other_file(self.path)?;
        let mut file = AtomicFile::create(self.path.to_owned())?;
        self.runs.write(&mut file).map_err(|error| Failure::Io { path: self.path.to_owned(), error })?;
        file.keep()?;
        self.saved_calls = self.runs.calls();
        self.is_saved = true;

        if let Some(stale) = self.earlier_rehearsal() {
            std::fs::remove_file(stale).map_err(|error| Failure::Io { path: stale.to_owned(), error })?;
        }
        Ok(())
    }

    /// Returns where this command has moved the earlier rehearsal, if no result has replaced it.
    pub(super) fn moved_rehearsal(&self) -> Option<&Path> {
        self.earlier_rehearsal().filter(|_| self.has_moved)
    }

    /// Returns the earlier rehearsal, which an earlier command may have moved aside.
    fn earlier_rehearsal(&self) -> Option<&Path> {
        let is_kept = self.stale.exists() && is_replaceable(&self.stale).unwrap_or(false);
        is_kept.then_some(&self.stale)
    }
}

fn refuse_other_file(path: &Path) -> CommandResult {
    if is_replaceable(path).map_err(|error| Failure::Io { path: path.to_owned(), error })? {
        return Ok(());
    }
    Err(Failure::Usage(format!("{} exists and is not a rehearsal; choose another file with -o", shown(path))))
}

/// Returns true if the file is missing, empty, or a rehearsal.
fn is_replaceable(path: &Path) -> IoResult<bool> {
    match path.metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(true),
        Err(error) => Err(error),
        Ok(metadata) if !metadata.is_file() => Ok(false),
        Ok(metadata) if metadata.len() == 0 => Ok(true),
        Ok(_) => is_rehearsal(BufReader::new(File::open(path)?)),
    }
}

/// Reads all rows, because a refused call is not marked as rehearsed, and a user may have appended a real run.
fn is_rehearsal(mut reader: BufReader<File>) -> IoResult<bool> {
    if !starts_recording(reader.fill_buf()?) {
        return Ok(false);
    }

    let mut has_rehearsed_call = false;
    for line in reader.split(b'\n') {
        let row: Value = serde_json::from_slice(&line?).unwrap_or_default();
        let is_rehearsed = row["rehearsed"].is_string();
        let is_success = matches!(row["status"].as_u64(), Some(200..300));
        if is_success && !is_rehearsed {
            return Ok(false);
        }
        has_rehearsed_call |= is_rehearsed;
    }
    Ok(has_rehearsed_call)
}
