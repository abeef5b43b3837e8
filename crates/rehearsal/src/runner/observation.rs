//! What a search for weaknesses needs to know about a run: how it ended, its calls, its output and its files.

use std::collections::BTreeMap;
use std::fs::{DirEntry, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Instant, SystemTime};

use super::distrust::Distrust;
use super::process::{MAX_KEPT_BYTES, Transcript};
use crate::clock::{Place, QuietLimit};
use crate::replies::{CallLog, Trial};

/// A faulty run hangs once it has made no call for this long, plus the time of the clean run.
const QUIET_SECONDS: f64 = 30.0 * 60.0;
/// One long timeout and the pause before the retry are not a hang, so this many timers must have fired too.
const QUIET_TIMERS: u64 = 20;
/// A faulty run is stopped after this much real time, plus a multiple of the clean run's time.
const REAL_SECONDS: f64 = 120.0;
const REAL_FACTOR: f64 = 3.0;
/// A program keeps no results in these folders.
const SKIPPED_FOLDERS: [&str; 5] = [".git", "__pycache__", "node_modules", "site-packages", ".pytest_cache"];

#[derive(Clone, Debug, PartialEq)]
pub enum Ending {
    Exited(i32),
    /// As in [`Distrust::Stalled`].
    Stalled {
        quiet_seconds: Option<f64>,
        places: BTreeMap<Place, usize>,
    },
    EndlessRetries,
    /// It was stopped after this much real time.
    TimeLimit(f64),
}

/// A file that the program has created or changed.
#[derive(Clone, Debug)]
pub struct ChangedFile {
    /// Relative to the project.
    pub path: PathBuf,
    /// `None` if it is not text, or is too large.
    pub text: Option<String>,
}

#[derive(Clone, Debug)]
pub struct Observation {
    pub ending: Ending,
    /// The time on the program's clock.
    pub seconds: f64,
    pub log: CallLog,
    pub stdout: String,
    pub stderr: String,
    pub files: Vec<ChangedFile>,
}

/// Watches one command of a trial.
pub(super) struct Observer {
    pub(super) transcript: Transcript,
    /// The program's files are in this folder.
    copy: Option<PathBuf>,
    /// By the clock of the file system, which may lag behind the real one.
    start_date: SystemTime,
    started: Instant,
    /// `None` in a clean run, which has the limits of any rehearsal.
    clean_seconds: Option<f64>,
}

impl Observer {
    /// `new_folder` has just been created.
    pub(super) fn new(trial: &Trial, command: &Command, new_folder: &Path) -> Observer {
        let copy = command.get_envs().find(|(name, _)| *name == "BROOKS_COPY").and_then(|(_, folder)| folder);
        Observer {
            transcript: Transcript::default(),
            copy: copy.map(PathBuf::from),
            start_date: new_folder.metadata().and_then(|data| data.modified()).unwrap_or_else(|_| SystemTime::now()),
            started: Instant::now(),
            clean_seconds: trial.fault.is_some().then_some(trial.clean_seconds),
        }
    }

    pub(super) fn quiet_limit(&self) -> QuietLimit {
        self.clean_seconds.map_or_default(|clean| QuietLimit { seconds: QUIET_SECONDS + clean, timers: QUIET_TIMERS })
    }

    /// Returns the limit on real time if the run has exceeded it.
    pub(super) fn exceeded_limit(&self) -> Option<f64> {
        let limit = REAL_SECONDS + REAL_FACTOR * self.clean_seconds?;
        (self.started.elapsed().as_secs_f64() > limit).then_some(limit)
    }

    /// Returns how the run has ended, or `None` if it cannot be trusted. Under a fault, a program may fail or stall.
    pub(super) fn ending(&self, code: Option<i32>, distrust: Option<&Distrust>, log: &CallLog) -> Option<Ending> {
        match distrust {
            None => Some(Ending::Exited(0)),
            Some(_) if self.clean_seconds.is_none() => None,
            Some(Distrust::Stopped(_)) if log.has_endless_retries => Some(Ending::EndlessRetries),
            Some(Distrust::Stalled { quiet_seconds, places }) => {
                Some(Ending::Stalled { quiet_seconds: *quiet_seconds, places: places.clone() })
            }
            Some(Distrust::ProgramFailed { code, .. }) => Some(Ending::Exited(*code)),
            Some(Distrust::NoCalls | Distrust::FewCalls { .. }) => {
                code.map(Ending::Exited).or_else(|| self.exceeded_limit().map(Ending::TimeLimit))
            }
            Some(_) => None,
        }
    }

    /// Call this once all processes have ended.
    pub(super) fn finish(self, ending: Ending, seconds: f64, log: CallLog) -> Observation {
        let folder = self.copy.as_deref().unwrap_or(Path::new("."));
        let mut changed = Vec::new();
        find_changes(folder, self.start_date, &mut changed);
        changed.sort();

        let mut allowance = MAX_KEPT_BYTES;
        let mut files = Vec::new();
        for path in changed {
            let text = read_text(&path, &mut allowance).map(|text| self.without_copy(text));
            files.push(ChangedFile { path: path.strip_prefix(folder).unwrap_or(&path).to_owned(), text });
        }
        let [stdout, stderr] = self.transcript.texts().map(|text| self.without_copy(text));
        Observation { ending, seconds, log, stdout, stderr, files }
    }

    /// The path of the copy differs in each run.
    fn without_copy(&self, text: String) -> String {
        let Some(copy) = &self.copy else { return text };
        text.replace(&*copy.to_string_lossy(), ".")
    }
}

/// Follows no links. The copy has kept the times of the original files.
fn find_changes(folder: &Path, since: SystemTime, changed: &mut Vec<PathBuf>) {
    for entry in folder.read_dir().into_iter().flatten().flatten() {
        let Ok(metadata) = entry.metadata() else { continue };
        if metadata.is_dir() && !is_skipped(&entry) {
            find_changes(&entry.path(), since, changed);
        } else if metadata.is_file() && metadata.modified().is_ok_and(|date| date > since) {
            changed.push(entry.path());
        }
    }
}

fn is_skipped(folder: &DirEntry) -> bool {
    SKIPPED_FOLDERS.iter().any(|name| folder.file_name() == *name)
}

fn read_text(path: &Path, allowance: &mut usize) -> Option<String> {
    let mut text = String::new();
    File::open(path).ok()?.take(*allowance as u64 + 1).read_to_string(&mut text).ok()?;
    *allowance = allowance.checked_sub(text.len())?;
    (!text.contains('\0')).then_some(text)
}
