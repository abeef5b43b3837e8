//! Merges the finished points of several folders into one sequence, in order of their numbers and without duplicates.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};

use crate::cli::stored::plan::PlanFile;
use crate::cli::stored::{listing, part};
use crate::cli::terminal::console::Failure;
use crate::experiment::sweep::Finished;

/// Points of one folder, in order. Only one part is in memory.
struct FolderPoints {
    plan: PlanFile,
    parts: VecDeque<PathBuf>,
    /// The points of the current part that have not been taken yet.
    pending: VecDeque<Finished>,
    /// Points below this number have been returned and are skipped. Two processes in one folder may save a point twice.
    skip_below: usize,
}

impl FolderPoints {
    fn new(folder: &Path, plan: &PlanFile) -> Result<FolderPoints, Failure> {
        let parts = listing::parts(folder)?.into_iter().map(|(_, path)| path).collect();
        Ok(FolderPoints { plan: plan.clone(), parts, pending: VecDeque::new(), skip_below: 0 })
    }

    /// Returns the number of the next point without taking it. Reads the next part if needed.
    fn peek_number(&mut self) -> Result<Option<usize>, Failure> {
        while self.pending.is_empty() {
            let Some(path) = self.parts.pop_front() else { return Ok(None) };
            let points = part::read(&self.plan, &path)?;
            self.pending = points.into_iter().filter(|point| point.number >= self.skip_below).collect();
        }
        Ok(self.pending.front().map(|point| point.number))
    }

    /// Takes the next point of the current part, if that point has this number.
    fn take_if_numbered(&mut self, number: usize) -> Option<Finished> {
        if self.pending.front()?.number != number {
            return None;
        }
        self.skip_below = number + 1;
        self.pending.pop_front()
    }
}

/// Points of all folders in order, each once.
pub(in crate::cli) struct MergedPoints {
    folders: Vec<FolderPoints>,
    /// The number that the next point has if none is missing.
    expected: usize,
    /// How many points below `expected` were in no folder.
    missing: usize,
    /// Points that exist more than once, with equal contents.
    pub(in crate::cli) duplicates: usize,
    counts_abandoned_calls: bool,
}

impl MergedPoints {
    pub(in crate::cli) fn new(folders: &[PathBuf], plan: &PlanFile) -> Result<MergedPoints, Failure> {
        let folders = folders.iter().map(|folder| FolderPoints::new(folder, plan)).collect::<Result<_, _>>()?;
        Ok(MergedPoints {
            folders,
            expected: 0,
            missing: 0,
            duplicates: 0,
            counts_abandoned_calls: plan.counts_abandoned_calls(),
        })
    }

    /// Returns the next point.
    ///
    /// # Errors
    ///
    /// A damaged or unreadable part, or a point that exists twice with different contents.
    pub(in crate::cli) fn next(&mut self) -> Result<Option<Finished>, Failure> {
        let Some(number) = self.lowest_number()? else { return Ok(None) };

        // Take every copy of that point, and check that the copies agree.
        let mut point = None;
        let mut copies = 0;
        for folder in &mut self.folders {
            while let Some(copy) = folder.take_if_numbered(number) {
                let first_copy = point.get_or_insert_with(|| copy.clone());
                check_equal(first_copy, &copy)?;
                copies += 1;
            }
        }

        self.duplicates += copies - 1;
        self.missing += number - self.expected;
        self.expected = number + 1;
        if let Some(point) = &mut point {
            point.row.counts_abandoned_calls = self.counts_abandoned_calls;
        }
        Ok(point)
    }

    /// Returns the lowest number of a point that has not been taken yet.
    fn lowest_number(&mut self) -> Result<Option<usize>, Failure> {
        let mut lowest = None;
        for folder in &mut self.folders {
            let Some(number) = folder.peek_number()? else { continue };
            if lowest.is_none_or(|lowest| number < lowest) {
                lowest = Some(number);
            }
        }
        Ok(lowest)
    }

    /// Returns how many of `points` points are in no folder. Call it after the last point has been read.
    pub(in crate::cli) fn missing(&self, points: usize) -> usize {
        self.missing + points.saturating_sub(self.expected)
    }
}

fn check_equal(first: &Finished, next: &Finished) -> Result<(), Failure> {
    if first.row == next.row && first.runs == next.runs {
        return Ok(());
    }
    let number = first.number;
    let a = first.row.digest;
    let b = next.row.digest;
    Err(Failure::Finding(format!("point {number} exists twice with different results: digests {a} and {b}")))
}
