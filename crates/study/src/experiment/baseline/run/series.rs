//! Compares two series. Each size of each curve is compared as one logged run.

use super::busy_machine;
use super::comparison::{RunComparison, RunMetricKind};
use super::record::RunRecord;
use super::series_record::{SeriesPoint, SeriesRecord, SizeRecord};
use crate::engine::math;
use crate::experiment::baseline::outcome::{CheckVerdict, Overall};
use crate::experiment::baseline::requests::Tolerances;

/// The default tolerance of a rehearsal's calls and cost if replies were borrowed. Which call gets which of them can
/// depend on the order of the threads, so that the costs of unchanged rehearsals of a debate differ by up to 4 %.
const BORROWED_TOLERANCE: f64 = 0.1;

/// The comparison of two series.
#[derive(Clone, Debug)]
pub struct SeriesComparison {
    pub is_rehearsal: bool,
    /// The sizes that both series have, in the order of the baseline.
    pub sizes: Vec<SizeComparison>,
    /// The sizes that only the baseline has.
    pub missing_sizes: Vec<SeriesPoint>,
    /// The sizes that the baseline lacks.
    pub new_sizes: Vec<SeriesPoint>,
}

/// The comparison of one size. Arrays of two values are `[before, now]`.
#[derive(Clone, Debug)]
pub struct SizeComparison {
    pub point: SeriesPoint,
    pub runs: [usize; 2],
    /// The mean time of a run.
    pub seconds: [f64; 2],
    /// The mean number of calls in a run, without refusals.
    pub calls: [f64; 2],
    /// The mean cost of a run, if all its calls have a price and token counts.
    pub cost: [Option<f64>; 2],
    /// True if the runs are those of the baseline in every detail, as if the program had not run again.
    pub is_copy: bool,
    /// True for a copy, and for a rehearsal with the same calls, tokens, cost and span, unless its start-up fails.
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
            let Some(new) = now.at(&old.point()) else {
                missing_sizes.push(old.point());
                continue;
            };
            let joined = [old.joined(), new.joined()];
            let runs = joined.each_ref();
            let mut run = RunComparison::between(runs, &with_defaults([old, new], tolerances), is_rehearsal);
            busy_machine::allow_for_computing(&mut run, [old.is_exact, new.is_exact]);
            busy_machine::doubt_times(&mut run, [old.queued, new.queued]);
            let is_copy = old.is_repeated_by(new);
            let allows_better = false;
            let is_unchanged = run.verdict(allows_better) == CheckVerdict::Equivalent;
            sizes.push(SizeComparison {
                point: old.point(),
                runs: runs.map(|run| run.runs),
                seconds: runs.map(RunRecord::seconds),
                calls: runs.map(|run| run.per_run(|task| task.calls)),
                cost: runs.map(RunRecord::complete_cost),
                is_copy,
                is_identical: is_copy || (is_rehearsal && is_unchanged && old.has_same_totals(new)),
                run,
            });
        }

        let new_sizes = now.sizes.iter().map(SizeRecord::point).filter(|point| before.at(point).is_none()).collect();
        SeriesComparison { is_rehearsal, sizes, missing_sizes, new_sizes }
    }

    /// Returns true if every size of the baseline has exactly the recorded runs.
    pub fn is_copy(&self) -> bool {
        self.missing_sizes.is_empty() && self.sizes.iter().all(|size| size.is_copy)
    }

    /// Returns true if every size of the baseline is there, and identical.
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

/// Returns the tolerances at one size. The user's own come last, and so take precedence.
fn with_defaults(sizes: [&SizeRecord; 2], given: &Tolerances) -> Tolerances {
    let mut tolerances = Vec::new();
    if sizes.iter().any(|size| size.borrowed > 0) {
        let varying = [RunMetricKind::Calls, RunMetricKind::Cost];
        tolerances.extend(varying.map(|kind| (kind.key().to_owned(), BORROWED_TOLERANCE)));
    }
    tolerances.extend_from_slice(&given.0);
    Tolerances(tolerances)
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
        alike.map(|metric| self.run.extent(metric)).fold(0.0, f64::max)
    }
}
