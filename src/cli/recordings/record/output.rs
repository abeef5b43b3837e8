//! The output files. Calls and replies have cost money, so saving them destroys nothing: an earlier file of the same
//! kind is kept under a number, and any other file stays where it is.

use std::fs::File;
use std::io::{BufReader, Error, ErrorKind, Read, Result as IoResult, Write};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crate::cli::atomic_file::{self, AtomicFile, UNFINISHED};
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::problem::{one_line, plural};
use crate::recorder::starts_recording;
use crate::replies::{ReplyFile, starts_replies};
use crate::stand_in::local_server::random_name;

/// The first row of a recording quotes no other, so it is much shorter than this.
const HEAD_BYTES: u64 = 4096;

/// What a file holds.
pub(super) struct Kind {
    flag: &'static str,
    content: &'static str,
    description: &'static str,
    extension: &'static str,
    has_head: fn(&[u8]) -> bool,
    /// True if only the owner may read the file.
    is_private: bool,
}

pub(super) const CALLS: Kind = Kind {
    flag: "-o",
    content: "calls",
    description: "a recording",
    extension: "jsonl",
    has_head: starts_recording,
    is_private: false,
};
pub(super) const REPLIES: Kind = Kind {
    flag: "--replies",
    content: "replies",
    description: "a file of replies",
    extension: "replies",
    has_head: starts_replies,
    is_private: true,
};

/// Writes the whole content of a file.
type Content<'a> = &'a dyn Fn(&mut dyn Write) -> IoResult<()>;

/// A file that a command saves once, or again after each run.
pub(super) struct OutputFile {
    pub(super) path: PathBuf,
    kind: &'static Kind,
    /// The size and the time of the version that this command has saved last. Only that version is overwritten.
    saved: Option<(u64, Option<SystemTime>)>,
    /// The new names of the files that were at this path.
    pub(super) earlier: Vec<PathBuf>,
}

impl OutputFile {
    pub(super) fn new(path: PathBuf, kind: &'static Kind) -> OutputFile {
        OutputFile { path, kind, saved: None, earlier: Vec::new() }
    }

    /// Refuses a file that could not be saved, before the program spends time and money.
    pub(super) fn check(&self) -> CommandResult {
        let Kind { flag, description, .. } = self.kind;
        if self.path == Path::new("-") {
            return Err(Failure::Usage(format!("{flag} -: this cannot go to standard output; name a file")));
        }
        if !self.is_replaceable().map_err(|error| self.failure(error))? {
            let name = shown(&self.path);
            return Err(Failure::Usage(format!(
                "{name} exists and is not {description}; choose another file with {flag}"
            )));
        }

        // An `AtomicFile` would install a handler of signals, which must not start before the program.
        let folder = atomic_file::folder(&self.path);
        let prefix = format!("{}{UNFINISHED}", self.path.file_name().unwrap_or_default().display());
        let probe = std::fs::create_dir_all(folder)
            .and_then(|()| tempfile::Builder::new().prefix(&prefix).make_in(folder, |path| File::create_new(path)));
        probe.map(drop).map_err(|error| self.failure(error))
    }

    /// Saves the file. If that fails, the content is saved elsewhere, and the failure says where.
    pub(super) fn save(&mut self, content: Content<'_>) -> CommandResult {
        let error = match self.is_replaceable() {
            Ok(true) => match self.replace(content) {
                Ok(()) => return Ok(()),
                Err(error) => error,
            },
            Ok(false) => {
                return Err(Failure::Usage(format!(
                    "{} exists and is not {}, so {}",
                    shown(&self.path),
                    self.kind.description,
                    self.rescue(content)
                )));
            }
            Err(error) => error,
        };
        Err(self.failure(Error::new(error.kind(), format!("{error}; {}", self.rescue(content)))))
    }

    fn replace(&mut self, content: Content<'_>) -> IoResult<()> {
        let file = self.write(&self.path, content)?;
        self.move_earlier_file()?;
        file.keep().map_err(|failure| failure.error)?;
        self.saved = version(&self.path);
        Ok(())
    }

    /// Keeps an earlier file under a number, although this command may have nothing to save in its place.
    pub(super) fn set_aside(&mut self) -> IoResult<()> {
        if self.is_replaceable()? { self.move_earlier_file() } else { Ok(()) }
    }

    fn move_earlier_file(&mut self) -> IoResult<()> {
        let present = version(&self.path);
        if present != self.saved && present.is_some_and(|(size, _)| size > 0) {
            self.earlier.push(move_to_free_number(&self.path)?);
        }
        Ok(())
    }

    /// Writes the content to a temporary file, which becomes `path` when it is kept.
    fn write(&self, path: &Path, content: Content<'_>) -> IoResult<AtomicFile> {
        let create = if self.kind.is_private { AtomicFile::create_private } else { AtomicFile::create };
        let mut file = create(path.to_owned()).map_err(|failure| failure.error)?;
        content(&mut file)?;
        file.flush()?;
        Ok(file)
    }

    /// Saves the content under a new name in the first folder that takes it, and says where.
    fn rescue(&self, content: Content<'_>) -> String {
        let mut name = self.path.file_stem().unwrap_or_default().to_owned();
        name.push(format!("-{}.{}", random_name(), self.kind.extension));

        let beside = self.path.parent().map(Path::to_owned);
        let folders = [beside, Some(std::env::temp_dir()), std::env::current_dir().ok(), std::env::home_dir()];
        for path in folders.into_iter().flatten().map(|folder| folder.join(&name)) {
            if self.write(&path, content).is_ok_and(|file| file.keep().is_ok()) {
                return format!("the {} were saved to {}", self.kind.content, shown(&path));
            }
        }
        format!("no other folder could take the {} either, so they are lost", self.kind.content)
    }

    /// Returns true if the file is missing, empty, or an earlier one of its kind.
    fn is_replaceable(&self) -> IoResult<bool> {
        match self.path.metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(true),
            Err(error) => return Err(error),
            Ok(metadata) if !metadata.is_file() => return Ok(false),
            Ok(_) => {}
        }

        let mut head = Vec::new();
        File::open(&self.path)?.take(HEAD_BYTES).read_to_end(&mut head)?;
        Ok(head.is_empty() || (self.kind.has_head)(&head))
    }

    fn failure(&self, error: Error) -> Failure {
        Failure::Io { path: self.path.clone(), error }
    }
}

fn version(path: &Path) -> Option<(u64, Option<SystemTime>)> {
    path.metadata().ok().map(|metadata| (metadata.len(), metadata.modified().ok()))
}

/// Renames `run.jsonl` to `run.jsonl.1`, or to the next free number. A symbolic link stays, and its target is renamed.
fn move_to_free_number(path: &Path) -> IoResult<PathBuf> {
    let file = if path.is_symlink() { path.canonicalize()? } else { path.to_owned() };
    let mut number = 1_u64;
    loop {
        let numbered = file.with_added_extension(number.to_string());
        // Creating the file claims its name against other processes.
        match File::create_new(&numbered).map(drop) {
            Ok(()) => return atomic_file::rename(&file, &numbered).map(|()| numbered),
            Err(_) if numbered.symlink_metadata().is_ok() => number += 1,
            Err(error) => return Err(error),
        }
    }
}

/// Refuses replies that would be saved to the same file as the calls.
pub(super) fn refuse_same_file(replies: &Path, recording: &Path) -> CommandResult {
    if [recording, &cut_path(recording, &CALLS)].iter().any(|other| resolved(other) == resolved(replies)) {
        let name = shown(replies);
        return Err(Failure::Usage(format!("--replies {name}: the calls are saved there; choose another file")));
    }
    Ok(())
}

/// Returns the path without links and dots. The folder must exist, but the file need not.
fn resolved(path: &Path) -> Option<PathBuf> {
    let path = path.canonicalize().or_else(|_| std::path::absolute(path)).ok()?;
    Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?))
}

/// Returns true if a rehearsal could answer a call successfully from this file.
pub(super) fn has_good_replies(path: &Path) -> bool {
    let Ok(file) = File::open(path) else { return false };
    ReplyFile::read(&mut BufReader::new(file)).is_ok_and(|replies| replies.has_successful_reply())
}

/// Returns the file for a run that did not finish: `run-cut.jsonl` for `run.jsonl`.
pub(super) fn cut_path(path: &Path, kind: &Kind) -> PathBuf {
    let mut name = path.file_stem().unwrap_or_default().to_owned();
    name.push(format!("-cut.{}", kind.extension));
    path.with_file_name(name)
}

/// Says what a file holds after a series has ended early.
pub(in crate::cli) fn what_is_kept(path: &Path, finished_runs: usize) -> String {
    match finished_runs {
        0 if path.exists() => format!("{} is unchanged.", shown(path)),
        0 => format!("{} was not written.", shown(path)),
        runs => format!("{} has {}.", shown(path), plural(runs, "finished run")),
    }
}

/// Returns a path as it appears in a message.
pub(in crate::cli) fn shown(path: &Path) -> String {
    one_line(&path.display().to_string()).into_owned()
}
