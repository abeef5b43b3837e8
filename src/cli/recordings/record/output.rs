//! The output files. Each replaces only an earlier file of its kind.

use std::fs::File;
use std::io::{Error, ErrorKind, Read, Result as IoResult};
use std::path::{Path, PathBuf};

use super::hook_folder::random_name;
use crate::cli::atomic_file::{AtomicFile, UNFINISHED};
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::problem::{one_line, plural};
use crate::trace::recorder::{RecordedProgram, starts_recording};
use crate::trace::rehearsal::{ReplyFile, starts_replies};

/// The first row of a recording quotes no other, so it is much shorter than this.
const HEAD_BYTES: u64 = 4096;

/// Refuses an output that could not be saved, before the program spends time and money.
pub(in crate::cli) fn check(path: &Path) -> CommandResult {
    check_file(path, "-o", "a recording", starts_recording)
}

/// Like [`check`], for the file of replies.
pub(super) fn check_replies(path: &Path, recording: &Path) -> CommandResult {
    check_file(path, "--replies", "a file of replies", starts_replies)?;
    if [recording, &cut_path(recording)].iter().any(|other| resolved(other) == resolved(path)) {
        let name = shown(path);
        return Err(Failure::Usage(format!("--replies {name}: the calls are saved there; choose another file")));
    }
    Ok(())
}

/// Returns the path without links and dots. The folder must exist, but the file need not.
fn resolved(path: &Path) -> Option<PathBuf> {
    let path = path.canonicalize().or_else(|_| std::path::absolute(path)).ok()?;
    Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?))
}

fn check_file(path: &Path, flag: &str, kind: &str, has_kind: fn(&[u8]) -> bool) -> CommandResult {
    if path == Path::new("-") {
        return Err(Failure::Usage(format!("{flag} -: this cannot go to standard output; name a file")));
    }
    if !is_replaceable(path, has_kind).map_err(|error| Failure::Io { path: path.to_owned(), error })? {
        let name = shown(path);
        return Err(Failure::Usage(format!("{name} exists and is not {kind}; choose another file with {flag}")));
    }

    // An `AtomicFile` would install a handler of signals, which must not start before the program.
    let probe = with_suffix(path, &format!("{UNFINISHED}{}", random_name()));
    let probed =
        probe.parent().map_or(Ok(()), std::fs::create_dir_all).and_then(|()| File::create_new(&probe).map(drop));
    probed.and_then(|()| std::fs::remove_file(&probe)).map_err(|error| Failure::Io { path: path.to_owned(), error })
}

/// Writes the file. If the program has written a file of that name meanwhile, the calls are saved beside it.
pub(in crate::cli) fn save(path: &Path, runs: &[RecordedProgram]) -> CommandResult {
    let target = free_name(path, starts_recording, "jsonl");
    write_somewhere(&target, "calls", &|target| {
        let mut file = AtomicFile::create(target.to_owned())?;
        for run in runs {
            run.write(&mut file).map_err(|error| Failure::Io { path: target.to_owned(), error })?;
        }
        file.keep()?;
        Ok(())
    })?;
    report_other_name(path, &target, "a recording, so the calls")
}

/// Like [`save`], for the file of replies, which only its owner may read.
pub(super) fn save_replies(path: &Path, replies: &ReplyFile) -> CommandResult {
    let target = free_name(path, starts_replies, "replies");
    write_somewhere(&target, "replies", &|target| {
        let mut file = AtomicFile::create_private(target.to_owned())?;
        replies.write(&mut file).map_err(|error| Failure::Io { path: target.to_owned(), error })?;
        file.keep()?;
        Ok(())
    })?;
    report_other_name(path, &target, "a file of replies, so they")
}

/// Writes a file. If that fails, its content goes to the first other folder that takes it, because the run has cost
/// money. The failure then says where.
fn write_somewhere(target: &Path, content: &str, write: &dyn Fn(&Path) -> CommandResult) -> CommandResult {
    let (path, error) = match write(target) {
        Err(Failure::Io { path, error }) => (path, error),
        result => return result,
    };

    let name =
        Path::new(&format!("{content}-{}", random_name())).with_extension(target.extension().unwrap_or_default());
    let folders = [Some(std::env::temp_dir()), std::env::current_dir().ok(), std::env::home_dir()];
    let saved = folders.into_iter().flatten().map(|folder| folder.join(&name)).find(|other| write(other).is_ok());
    let outcome = match saved {
        Some(other) => format!("the {content} were saved to {}", shown(&other)),
        None => format!("no other folder could take the {content} either, so they are lost"),
    };
    Err(Failure::Io { path, error: Error::new(error.kind(), format!("{error}; {outcome}")) })
}

/// Returns the path itself if it may be replaced, and otherwise a new name beside it.
fn free_name(path: &Path, has_kind: fn(&[u8]) -> bool, extension: &str) -> PathBuf {
    if is_replaceable(path, has_kind).unwrap_or(false) {
        return path.to_owned();
    }
    with_suffix(&path.with_extension(""), &format!("-{}.{extension}", random_name()))
}

fn report_other_name(path: &Path, target: &Path, kind_and_subject: &str) -> CommandResult {
    if path == target {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "{} was written while the program ran and is not {kind_and_subject} were saved to {}",
        shown(path),
        shown(target)
    )))
}

/// Returns the file for the calls of a run that did not finish.
pub(super) fn cut_path(series: &Path) -> PathBuf {
    with_suffix(&series.with_extension(""), "-cut.jsonl")
}

/// Says what a file holds after a series has ended early.
pub(in crate::cli) fn what_is_kept(path: &Path, finished_runs: usize) -> String {
    match finished_runs {
        0 if path.exists() => format!("{} is unchanged.", shown(path)),
        0 => format!("{} was not written.", shown(path)),
        runs => format!("{} has {}.", shown(path), plural(runs, "finished run")),
    }
}

/// Returns true if the file is missing, empty, or an earlier one of its kind.
fn is_replaceable(path: &Path, has_kind: fn(&[u8]) -> bool) -> IoResult<bool> {
    match path.metadata() {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(true),
        Err(error) => return Err(error),
        Ok(metadata) if !metadata.is_file() => return Ok(false),
        Ok(_) => {}
    }

    let mut head = Vec::new();
    File::open(path)?.take(HEAD_BYTES).read_to_end(&mut head)?;
    Ok(head.is_empty() || has_kind(&head))
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

/// Returns a path as it appears in a message.
pub(in crate::cli) fn shown(path: &Path) -> String {
    one_line(&path.display().to_string()).into_owned()
}
