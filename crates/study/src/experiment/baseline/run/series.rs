//! The baseline of a program that was recorded or rehearsed at several sizes. Each size is compared as one logged run.

use serde::Deserialize;

use super::comparison::RunComparison;
use super::record::RunRecord;
use crate::engine::math;
use crate::experiment::baseline::outcome::{CheckVerdict, Overall};
use crate::experiment::baseline::requests::{PriceOf, Tolerances};
use crate::trace::series::Series;

/// The section `series` of a baseline.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[doc(hidden)]
pub struct SeriesRecord {
    /// True if the replies came from a file.
    pub rehearsed: bool,
    /// In ascending order.
    pub sizes: Vec<SizeRecord>,
}

/// The runs at one size.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[doc(hidden)]
pub struct SizeRecord {
    pub size: u32,
    pub runs: Vec<RunRecord>,
}

impl SeriesRecord {
    /// Sums up each run by task.
    ///
    /// # Errors
    ///
    /// The size of a run in which no call has a duration.
    pub fn new(series: &Series, prices_of: PriceOf<'_>) -> Result<SeriesRecord, u32> {
        let mut sizes = Vec::new();
        for at_size in series.sizes() {
            let runs = at_size.runs.iter().map(|run| RunRecord::new(std::slice::from_ref(run), prices_of));
            sizes.push(SizeRecord { size: at_size.size, runs: runs.collect::<Option<_>>().ok_or(at_size.size)? });
        }
        Ok(SeriesRecord { rehearsed: series.is_rehearsed(), sizes })
    }

    /// Returns the number of runs at the size that has the fewest.
    pub fn fewest_runs(&self) -> u64 {
        self.sizes.iter().map(|size| size.runs.len() as u64).min().unwrap_or(0)
    }

    pub(in crate::experiment::baseline) fn is_valid(&self) -> bool {
        let has_valid_runs = |size: &SizeRecord| !size.runs.is_empty() && size.runs.iter().all(RunRecord::is_valid);
        !self.sizes.is_empty()
            && self.sizes.is_sorted_by(|a, b| a.size < b.size)
            && self.sizes.iter().all(has_valid_runs)
    }

    fn at(&self, size: u32) -> Option<&SizeRecord> {
        self.sizes.iter().find(|record| record.size == size)
    }
}

impl SizeRecord {
    /// Returns the number of tasks in all runs together.
    pub fn task_count(&self) -> usize {
        self.runs.iter().map(RunRecord::task_count).sum()
    }

    /// Returns one record with the tasks of all runs.
    fn joined(&self) -> RunRecord {
        let mut joined = self.runs[0].clone();
        for run in &self.runs[1..] {
            joined.priced &= run.priced;
            joined.unpriced_tokens = joined.unpriced_tokens.saturating_add(run.unpriced_tokens);
            joined.uncounted_calls = joined.uncounted_calls.zip(run.uncounted_calls).map(|(a, b)| a.saturating_add(b));
            joined.refusals = joined.refusals.saturating_add(run.refusals);
            joined.tasks.extend_from_slice(&run.tasks);
            joined.runs += 1;
        }
        joined.sort_tasks();
        joined
    }
}

/// The comparison of two series.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct SeriesComparison {
    pub is_rehearsal: bool,
    /// The sizes that both series have, in ascending order.
    pub sizes: Vec<SizeComparison>,
    /// The sizes that only the baseline has.
    pub missing_sizes: Vec<u32>,
    /// The sizes that the baseline lacks.
    pub new_sizes: Vec<u32>,
}

/// The comparison of one size. Arrays of two values are `[before, now]`.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct SizeComparison {
    pub size: u32,
    pub runs: [usize; 2],
    /// The mean time of a run.
    pub seconds: [f64; 2],
    /// The mean number of calls in a run, without refusals.
    pub calls: [f64; 2],
    /// The mean cost of a run, if all its calls have a price and token counts.
    pub cost: [Option<f64>; 2],
    pub is_identical: bool,
    pub run: RunComparison,
}

impl SeriesComparison {
    /// Compares two series. Either both are rehearsals, or neither is.
    pub fn new([before, now]: [&SeriesRecord; 2], tolerances: &Tolerances) -> SeriesComparison {
        let is_rehearsal = before.rehearsed;
        let mut sizes = Vec::new();
        let mut missing_sizes = Vec::new();
        for old in &before.sizes {
            let Some(new) = now.at(old.size) else {
                missing_sizes.push(old.size);
                continue;
            };
            let joined = [old.joined(), new.joined()];
            let runs = joined.each_ref();
            sizes.push(SizeComparison {
                size: old.size,
                runs: runs.map(|run| run.runs),
                seconds: runs.map(RunRecord::seconds),
                calls: runs.map(|run| run.per_run(|task| task.calls)),
                cost: runs.map(RunRecord::complete_cost),
                is_identical: old == new,
                run: RunComparison::between(runs, tolerances, is_rehearsal),
            });
        }

        let new_sizes = now.sizes.iter().map(|new| new.size).filter(|size| before.at(*size).is_none()).collect();
        SeriesComparison { is_rehearsal, sizes, missing_sizes, new_sizes }
    }

    /// Returns true if every size of the baseline has exactly the recorded runs.
    pub fn is_identical(&self) -> bool {
        self.missing_sizes.is_empty() && self.sizes.iter().all(|size| size.is_identical)
    }

    /// Returns the size with the gravest verdict. Among several, it is the one that has changed most.
    pub fn worst(&self, allows_better: bool) -> Option<&SizeComparison> {
        self.sizes.iter().max_by(|a, b| {
            let [verdicts_a, verdicts_b] = [a, b].map(|size| (size.verdict(allows_better), size.verdict(false)));
            verdicts_a.cmp(&verdicts_b).then(a.extent(allows_better).total_cmp(&b.extent(allows_better)))
        })
    }

    pub fn overall(&self, allows_better: bool, strict: bool) -> Overall {
        let missing = self.missing_sizes.iter().map(|_| CheckVerdict::Inconclusive);
        let verdicts = self.sizes.iter().map(|size| size.verdict(allows_better)).chain(missing);
        Overall::new(verdicts.max().unwrap_or(CheckVerdict::Inconclusive), strict)
    }
}

impl SizeComparison {
    pub fn verdict(&self, allows_better: bool) -> CheckVerdict {
        if self.is_identical { CheckVerdict::Identical } else { self.run.verdict(allows_better) }
    }

    /// Returns the logarithm of the largest change with the size's verdict, or that of the slowdown if the size passes.
    fn extent(&self, allows_better: bool) -> f64 {
        let Some(decisive) = self.run.decisive(allows_better).or(self.run.decisive(false)) else {
            let [before, now] = self.seconds;
            return math::ln(now / before);
        };
        let alike = self.run.metrics.iter().filter(|metric| metric.verdict == decisive.verdict);
        alike.map(|metric| math::ln_1p(metric.change).abs()).fold(0.0, f64::max)
    }
}
