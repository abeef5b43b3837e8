//! Estimates how a ratio of sums over tasks has changed between two runs.

use std::cmp::Ordering;

use super::pairing;
use super::record::{RunRecord, TaskRecord};
use crate::engine::math;
use crate::experiment::baseline::requests::{Shift, have_scatter, scatter_exceeds};

/// Above this median deviation, single calls move by more than the default tolerance of 2 %.
const JITTER: f64 = 0.004;

pub(super) type Amount = fn(&TaskRecord) -> u64;

/// Without token counts, only the times can show a mock. One factor and one delay explain any change in fewer tasks.
const FEWEST_TASKS_TO_SHOW_MOCK: usize = 3;

/// The tasks of two runs, each beside its partner if it has one.
pub(super) struct PairedTasks<'a> {
    runs: [&'a RunRecord; 2],
    pairs: Vec<[Option<&'a TaskRecord>; 2]>,
    /// True if every task got the same replies, in times that differ by one factor or one delay.
    pub(super) is_mock: bool,
    pub(super) has_jitter: bool,
}

impl<'a> PairedTasks<'a> {
    pub(super) fn new(runs: [&'a RunRecord; 2]) -> PairedTasks<'a> {
        let tasks = runs.map(RunRecord::tasks_by_tokens);
        let times = times_of_same_replies(&tasks);
        let is_mock = times.as_ref().is_some_and(|times| !have_scatter(times));
        let has_jitter = times.is_some_and(|times| scatter_exceeds(&times, JITTER));

        // The replies of a mock identify even the calls without an id.
        let by_inputs = if is_mock { None } else { pairing::by_inputs(runs) };
        let is_in_paired_order = is_mock || by_inputs.is_some();
        let [mut before, mut now] = by_inputs.unwrap_or(tasks).map(|tasks| tasks.into_iter().peekable());
        let mut pairs = Vec::new();
        while let (Some(old), Some(new)) = (before.peek(), now.peek()) {
            pairs.push(match old.id.cmp(&new.id) {
                Ordering::Equal if old.id.is_some() || is_in_paired_order => [before.next(), now.next()],
                Ordering::Equal | Ordering::Less => [before.next(), None],
                Ordering::Greater => [None, now.next()],
            });
        }
        pairs.extend(before.map(|old| [Some(old), None]));
        pairs.extend(now.map(|new| [None, Some(new)]));
        PairedTasks { runs, pairs, is_mock, has_jitter }
    }

    /// Returns the number of tasks that are in both runs.
    pub(super) fn partners(&self) -> usize {
        self.pairs.iter().filter(|pair| pair.iter().all(Option::is_some)).count()
    }

    /// Leaves out the tasks that lack a token count, together with their partners. Returns `None` if there are no such
    /// tasks, or if the others are too few to stand for their run.
    pub(super) fn with_token_counts(&self) -> Option<PairedTasks<'a>> {
        let mut pairs = self.pairs.clone();
        pairs.retain(|pair| !pair.iter().flatten().any(|task| task.lacks_token_counts()));
        let counted = PairedTasks { pairs, ..*self };

        let has_enough = |side: usize| counted.tasks(side).count() >= self.runs[side].task_count().div_ceil(2).max(2);
        (counted.pairs.len() < self.pairs.len() && has_enough(0) && has_enough(1)).then_some(counted)
    }

    fn tasks(&self, side: usize) -> impl Iterator<Item = &'a TaskRecord> {
        self.pairs.iter().filter_map(move |pair| pair[side])
    }

    /// Returns the ratio of two sums in each run, and the shift of its logarithm. There is no shift if a sum is zero.
    ///
    /// A task moves the logarithm of A / B by its influence, a/A − b/B. The squared changes of the influences add up to
    /// about the variance that resampling the tasks would give.
    pub(super) fn ratio(&self, numerator: Amount, denominator: Amount) -> ([f64; 2], Option<Shift>) {
        let sums = [0, 1].map(|side| {
            [numerator, denominator].map(|amount| self.tasks(side).map(|task| amount(task) as f64).sum::<f64>())
        });
        let values = sums.map(|[above, below]| above / below);
        if sums.as_flattened().contains(&0.0) {
            return (values, None);
        }

        let mut squares = 0.0;
        for pair in &self.pairs {
            let [before, now] = [0, 1].map(|side| {
                let [above, below] = sums[side];
                pair[side].map_or(0.0, |task| numerator(task) as f64 / above - denominator(task) as f64 / below)
            });
            squares += (now - before) * (now - before);
        }

        let [old_count, new_count] = [0, 1].map(|side| self.tasks(side).count());
        let count = old_count.min(new_count).max(2) as f64;
        let df = count - 1.0;
        (values, Some(Shift { means: values.map(math::ln), error: (squares * count / df).sqrt(), df }))
    }

    /// Like [`PairedTasks::ratio`], for the total of a run, which is taken as exact.
    pub(super) fn totals(&self, amount: Amount) -> ([f64; 2], Option<Shift>) {
        let values = self.runs.map(|run| run.per_run(amount));
        (values, (!values.contains(&0.0)).then(|| Shift { means: values.map(math::ln), error: 0.0, df: 1.0 }))
    }
}

/// Returns the seconds of each task in both runs, if all got the same replies.
fn times_of_same_replies([before, now]: &[Vec<&TaskRecord>; 2]) -> Option<Vec<[f64; 2]>> {
    if !before.iter().copied().map(replies).eq(now.iter().copied().map(replies)) {
        return None;
    }
    let pairs = before.iter().zip(now);
    let lacks_counts = before.iter().all(|task| task.output_tokens == 0);
    let has_other_times = pairs.clone().any(|(old, new)| old.work_us != new.work_us);
    if lacks_counts && has_other_times && before.len() < FEWEST_TASKS_TO_SHOW_MOCK {
        return None;
    }
    Some(pairs.map(|(old, new)| [old, new].map(|task| task.work_us as f64 / 1e6)).collect())
}

/// Returns what a mock repeats exactly.
fn replies(task: &TaskRecord) -> (Option<u64>, [u64; 3]) {
    (task.id, [task.calls, task.refusals, task.output_tokens])
}
