//! The folder of a running sweep. It holds `plan.json`, which identifies the sweep, and *parts*: files of finished
//! points, from which an interrupted sweep is resumed.
//!
//! A part covers a contiguous range of the points of this folder. Its file name contains the first and the last number,
//! but only for people to read: the code uses the numbers inside the part.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::cli::atomic_file;
use crate::cli::stored::earlier_sweep::EarlierSweep;
use crate::cli::stored::folder_lock::FolderLock;
use crate::cli::stored::listing::{check_no_work_is_lost, entries, parts};
use crate::cli::stored::own_files;
use crate::cli::stored::plan::PlanFile;
use crate::cli::terminal::console::Failure;
use crate::experiment::sweep::Finished;
use crate::experiment::sweep::part::encode;

/// The maximum number of points in a part.
const MAX_POINTS: usize = 4096;
/// A merge holds one part of each shard in memory. With more shards than this, the parts are made smaller.
const FULL_PARTS_IN_MERGE: usize = 16;
/// The smallest limit on the points in a part, however many shards there are.
const MIN_POINT_LIMIT: usize = MAX_POINTS / 16;
/// The maximum number of single runs in a part.
const MAX_RUNS: usize = 1 << 18;

/// Folder of a sweep or of one shard.
pub(in crate::cli) struct Folder {
    path: PathBuf,
    plan: PlanFile,
    /// Points saved before this process started, in order.
    covered: Vec<RangeInclusive<usize>>,
    /// The time between saves.
    interval: Duration,
    unsaved: Vec<Finished>,
    /// The number of single runs in `unsaved`.
    runs: usize,
    saved_at: Instant,
    _lock: FolderLock,
}

impl Folder {
    /// Starts a sweep in a folder, or resumes the one in it.
    pub(in crate::cli) fn open(
        path: PathBuf,
        plan: PlanFile,
        resume: bool,
        interval: Duration,
    ) -> Result<Folder, Failure> {
        let lock = FolderLock::take(&path)?;
        let mut folder = Folder {
            path,
            plan,
            covered: Vec::new(),
            interval,
            unsaved: Vec::new(),
            runs: 0,
            saved_at: Instant::now(),
            _lock: lock,
        };
        folder.remove_unfinished()?;

        let parts = parts(&folder.path)?;
        let saved = PlanFile::read(&folder.path)?;
        if let Some(saved) = &saved {
            folder.check_model_version(saved, resume)?;
            if resume {
                folder.check_same_sweep(saved)?;
            } else {
                check_no_work_is_lost(&folder.path, saved, &parts)?;
            }
        }

        let earlier = EarlierSweep::find(&folder.path, Some(&folder.plan))?;
        if resume && saved.is_some() {
            folder.covered = parts.into_iter().map(|(range, _)| range).collect();
        } else {
            // Start afresh: delete any parts of an earlier sweep.
            for (_, part) in parts {
                std::fs::remove_file(&part).map_err(|error| Failure::Io { path: part, error })?;
            }
        }
        earlier.remove()?;

        folder.save_plan(false)?;
        Ok(folder)
    }

    /// Fails if the saved sweep comes from another model version, unless it is complete and is being replaced.
    fn check_model_version(&self, saved: &PlanFile, resume: bool) -> Result<(), Failure> {
        let replaces_complete_sweep = saved.complete && !resume;
        if saved.model_version == self.plan.model_version || replaces_complete_sweep {
            return Ok(());
        }

        let path = self.path.display();
        let note = saved.model_note().unwrap_or_default();
        Err(Failure::Usage(format!(
            "{path}: {note}. Read them with brooks report {path}, or run the sweep in another folder"
        )))
    }

    /// Fails if the saved sweep or shard is not the one to resume.
    fn check_same_sweep(&self, saved: &PlanFile) -> Result<(), Failure> {
        let differences = match self.plan.differs(saved) {
            Some(differences) => differences,
            None if self.plan.shard != saved.shard => "another shard".to_owned(),
            None => return Ok(()),
        };
        let path = self.path.display();
        Err(Failure::Usage(format!(
            "--resume: {path} contains another sweep ({differences}); expected the same sweep, or another folder"
        )))
    }

    /// Removes temporary files that a killed process left.
    fn remove_unfinished(&self) -> Result<(), Failure> {
        for folder in [self.path.clone(), self.path.join("parts")] {
            for path in entries(&folder)? {
                if own_files::is_unfinished(&path) {
                    std::fs::remove_file(&path).map_err(|error| Failure::Io { path, error })?;
                }
            }
        }
        Ok(())
    }

    pub(in crate::cli) fn save_plan(&mut self, complete: bool) -> Result<(), Failure> {
        self.plan.complete = complete;
        Ok(atomic_file::write(self.path.join("plan.json"), self.plan.to_text().as_bytes())?)
    }

    pub(in crate::cli) fn path(&self) -> &Path {
        &self.path
    }

    pub(in crate::cli) fn plan(&self) -> &PlanFile {
        &self.plan
    }

    /// Returns true if a point was saved before this process started.
    pub(in crate::cli) fn has(&self, number: usize) -> bool {
        has(&self.covered, number)
    }

    /// Returns the points saved before this process started, in order.
    pub(in crate::cli) fn covered(&self) -> &[RangeInclusive<usize>] {
        &self.covered
    }

    /// Returns how many of these points are saved, including the points that this process has saved.
    pub(in crate::cli) fn count(&self, numbers: impl Iterator<Item = usize>) -> Result<usize, Failure> {
        let covered: Vec<_> = parts(&self.path)?.into_iter().map(|(range, _)| range).collect();
        Ok(numbers.filter(|&number| has(&covered, number)).count())
    }

    /// Adds finished points, which must be in ascending order. Saves a part when it is full, or when `interval` has
    /// passed.
    pub(in crate::cli) fn add(&mut self, points: Vec<Finished>) -> Result<(), Failure> {
        for point in points {
            let is_full = self.unsaved.len() >= self.max_points() || self.runs >= MAX_RUNS;
            if is_full || self.would_skip_saved_points(point.number) {
                self.save()?;
            }
            self.runs += point.runs.len();
            self.unsaved.push(point);
        }
        if self.saved_at.elapsed() >= self.interval { self.save() } else { Ok(()) }
    }

    /// Returns true if an earlier process saved points between the last unsaved point and point `number`. The current
    /// part must then end, because parts are contiguous.
    fn would_skip_saved_points(&self, number: usize) -> bool {
        let Some(last) = self.unsaved.last() else { return false };
        let next_saved = self.covered.partition_point(|range| *range.start() <= last.number);
        self.covered.get(next_saved).is_some_and(|range| *range.start() < number)
    }

    /// Returns how many points a part of this sweep may hold.
    fn max_points(&self) -> usize {
        let shards = self.plan.shard.of as usize;
        (FULL_PARTS_IN_MERGE * MAX_POINTS / shards).clamp(MIN_POINT_LIMIT, MAX_POINTS)
    }

    /// Saves the unsaved points.
    pub(in crate::cli) fn save(&mut self) -> Result<(), Failure> {
        self.saved_at = Instant::now();
        let points = std::mem::take(&mut self.unsaved);
        self.runs = 0;
        let (Some(first), Some(last)) = (points.first(), points.last()) else { return Ok(()) };

        let first = first.number;
        let last = last.number;
        let path = self.path.join("parts").join(format!("{first:010}-{last:010}.part"));
        let bytes = encode(&self.plan.plan, points)
            .map_err(|why| Failure::Io { path: path.clone(), error: std::io::Error::other(why) })?;
        Ok(atomic_file::write(path, &bytes)?)
    }
}

/// Returns true if a point is in one of these sorted ranges.
pub(in crate::cli) fn has(covered: &[RangeInclusive<usize>], number: usize) -> bool {
    let after = covered.partition_point(|range| *range.start() <= number);
    after > 0 && covered.get(after - 1).is_some_and(|range| range.contains(&number))
}

/// Returns true if a folder contains the assembled result of this sweep and no parts.
pub(in crate::cli) fn is_finished(plan: &PlanFile, folder: &Path) -> Result<bool, Failure> {
    let is_complete = PlanFile::read(folder)?.is_some_and(|saved| saved.complete && plan.differs(&saved).is_none());
    Ok(is_complete && folder.join("sweep.csv").is_file() && parts(folder)?.is_empty())
}
