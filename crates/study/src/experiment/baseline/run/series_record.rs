//! The section `series` of a baseline: the runs of a program that was recorded or rehearsed at several sizes.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::queueing::Queueing;
use super::record::RunRecord;
use crate::experiment::baseline::requests::PriceOf;
use crate::experiment::program_steps::ProgramSteps;
use crate::trace::series::{Axes, Series};

/// The runs of a series, summed up by task.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SeriesRecord {
    /// True if the replies came from a file.
    pub rehearsed: bool,
    /// Curve by curve, each in ascending order.
    pub sizes: Vec<SizeRecord>,
}

/// A size on one curve of a series.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SeriesPoint {
    pub axes: Axes,
    pub size: u32,
}

/// The runs at one size of one curve.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SizeRecord {
    pub size: u32,
    #[serde(default)]
    pub axes: Axes,
    /// The number of rehearsed calls whose reply had been used before, or belongs to an unrelated request.
    pub borrowed: u64,
    /// True if all runs are exact rehearsals, whose spans leave out the program's computing.
    #[serde(default, rename = "exact")]
    pub is_exact: bool,
    #[serde(default)]
    pub queued: Queueing,
    pub runs: Vec<RunRecord>,
}

impl SeriesRecord {
    /// Sums up each run by task.
    ///
    /// # Errors
    ///
    /// The size of a run in which no call has a duration.
    pub fn new(curves: &[Series], prices_of: PriceOf<'_>) -> Result<SeriesRecord, u32> {
        let mut sizes = Vec::new();
        for (series, at_size) in curves.iter().flat_map(|series| series.sizes().iter().map(move |size| (series, size)))
        {
            let runs = at_size.runs.iter().map(|run| RunRecord::new(std::slice::from_ref(run), prices_of));
            let runs = runs.collect::<Option<_>>().ok_or(at_size.size)?;
            let launches: Vec<_> = at_size.runs.iter().map(|run| run.header.launch()).collect();
            sizes.push(SizeRecord {
                size: at_size.size,
                axes: series.axes.clone(),
                borrowed: at_size.replies().borrowed,
                is_exact: launches.iter().all(|launch| launch.is_exact),
                queued: Queueing::mean(&launches),
                runs,
            });
        }
        Ok(SeriesRecord { rehearsed: curves.iter().any(Series::is_rehearsed), sizes })
    }

    /// Returns the number of runs at the size that has the fewest.
    pub fn fewest_runs(&self) -> u64 {
        self.sizes.iter().map(|size| size.runs.len() as u64).min().unwrap_or(0)
    }

    pub(in crate::experiment::baseline) fn is_valid(&self) -> bool {
        let has_valid_runs = |size: &SizeRecord| !size.runs.is_empty() && size.runs.iter().all(RunRecord::is_valid);
        let points: BTreeSet<SeriesPoint> = self.sizes.iter().map(SizeRecord::point).collect();
        !self.sizes.is_empty()
            && points.len() == self.sizes.len()
            && self.sizes.is_sorted_by(|a, b| a.axes != b.axes || a.size < b.size)
            && self.sizes.iter().all(has_valid_runs)
    }

    pub(super) fn at(&self, point: &SeriesPoint) -> Option<&SizeRecord> {
        self.sizes.iter().find(|record| record.size == point.size && record.axes == point.axes)
    }
}

impl SizeRecord {
    pub fn point(&self) -> SeriesPoint {
        SeriesPoint { axes: self.axes.clone(), size: self.size }
    }

    /// Returns the number of tasks in all runs together.
    pub fn task_count(&self) -> usize {
        self.runs.iter().map(RunRecord::task_count).sum()
    }

    pub(super) fn is_repeated_by(&self, now: &SizeRecord) -> bool {
        self.borrowed == now.borrowed
            && self.runs.len() == now.runs.len()
            && self.runs.iter().zip(&now.runs).all(|(old, new)| old.is_repeated_by(new))
    }

    pub(super) fn has_same_totals(&self, now: &SizeRecord) -> bool {
        self.runs.len() == now.runs.len() && self.runs.iter().zip(&now.runs).all(|(old, new)| old.has_same_totals(new))
    }

    /// Returns one record with the tasks and the sums of all runs.
    pub(super) fn joined(&self) -> RunRecord {
        let mut joined = self.runs[0].clone();
        for run in &self.runs[1..] {
            joined.priced &= run.priced;
            joined.unpriced_tokens = joined.unpriced_tokens.saturating_add(run.unpriced_tokens);
            joined.uncounted_calls = sum_if_known(joined.uncounted_calls, run.uncounted_calls);
            joined.outside_us = sum_if_known(joined.outside_us, run.outside_us);
            joined.cpu_us = sum_if_known(joined.cpu_us, run.cpu_us);
            joined.quoted_tokens = sum_if_known(joined.quoted_tokens, run.quoted_tokens);
            for (model, is_billed) in &run.models {
                *joined.models.entry(model.clone()).or_default() |= is_billed;
            }
            joined.refusals = joined.refusals.saturating_add(run.refusals);
            joined.tasks.extend_from_slice(&run.tasks);
            joined.runs += 1;
        }
        joined.steps = ProgramSteps::mean(&self.runs.iter().map(|run| run.steps.clone()).collect::<Vec<_>>());
        joined.sort_tasks();
        joined
    }
}

fn sum_if_known(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    Some(one?.saturating_add(other?))
}
