//! Gives a verdict on each metric of two runs. Arrays of two values are `[before, now]`.

use super::estimate::{Amount, PairedTasks};
use super::record::RunRecord;
use super::tally::NANODOLLARS_PER_DOLLAR;
use crate::engine::math;
use crate::experiment::baseline::outcome::{COMPLETED, CheckVerdict, DEFAULT_TOLERANCE, FAILING_SLOWDOWN, Overall};
use crate::experiment::baseline::requests::{Shift, Tolerances, shift_of_share};
use crate::experiment::baseline::timings::TimingTolerances;

/// The one-sided levels of a clear loss, a clear gain and a suspected loss. With these, under 1 % of the harmless pairs
/// of tests/accuracy/reruns fail.
const WORSE_P: f64 = 0.001;
const BETTER_P: f64 = 0.0001;
const SUSPECTED_P: f64 = 0.01;
/// Runs whose numbers of tasks differ by more than this share are different jobs.
const MOST_TASK_GROWTH: f64 = 0.25;
/// Two runs have the same calls if their number and their total time have grown by at most this factor.
const SAME_CALLS: f64 = 1.1;
/// A smaller loss comes from rounding the stored times and costs.
const ROUNDING: f64 = 1e-6;
const SECONDS_PER_MICROSECOND: f64 = 1e-6;

/// A metric of a run. Calls, cost, tokens and time are per task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunMetricKind {
    Completed,
    Calls,
    Concurrency,
    Cost,
    InputTokens,
    OutputTokens,
    Time,
    CallTime,
}

impl RunMetricKind {
    /// All metrics. A change in one can cause changes in later ones, so a report names the first.
    pub const ALL: [RunMetricKind; 8] = [
        RunMetricKind::Completed,
        RunMetricKind::Calls,
        RunMetricKind::Concurrency,
        RunMetricKind::Cost,
        RunMetricKind::InputTokens,
        RunMetricKind::OutputTokens,
        RunMetricKind::Time,
        RunMetricKind::CallTime,
    ];

    /// Returns the name in files and in `--tolerance`.
    pub fn key(self) -> &'static str {
        match self {
            RunMetricKind::Completed => COMPLETED,
            RunMetricKind::Calls => "llm_calls",
            RunMetricKind::Concurrency => TimingTolerances::SPEEDUP,
            RunMetricKind::Cost => "cost",
            RunMetricKind::InputTokens => "input_tokens",
            RunMetricKind::OutputTokens => "output_tokens",
            RunMetricKind::Time => TimingTolerances::TIME,
            RunMetricKind::CallTime => "call_s",
        }
    }
}

/// What the metric [`RunMetricKind::Cost`] measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CostBasis {
    Billed,
    /// Inputs that are sent again hit the prompt cache more often. Both runs then get the baseline's discount.
    BaselineCache,
    /// A model has no price.
    Tokens,
}

/// Why a metric or a run is inconclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RunDoubt {
    /// Only one of the logs has task ids.
    OtherIds,
    OtherSize,
    /// The new log has no token counts.
    LostTokens,
    FewTasks,
    /// The loss is beyond the tolerance, but may be chance.
    Suspected,
    /// The interval allows a loss that a pass must rule out.
    Noisy,
}

/// The comparison of one metric.
#[derive(Clone, Copy, Debug)]
pub struct RunMetric {
    pub figure: RunMetricKind,
    pub values: [f64; 2],
    /// The relative change, or the difference for [`RunMetricKind::Completed`].
    pub change: f64,
    /// The 90 % interval of `change`.
    pub interval: Option<[f64; 2]>,
    /// `None` if the metric is not judged.
    pub tolerance: Option<f64>,
    pub verdict: Option<CheckVerdict>,
    pub doubt: Option<RunDoubt>,
}

/// The comparison of two runs whose tasks differ.
#[derive(Clone, Debug)]
pub struct RunComparison {
    /// In the order of [`RunMetricKind::ALL`], without the metrics that the baseline lacks.
    pub metrics: Vec<RunMetric>,
    pub tasks: [usize; 2],
    /// The number of tasks that are in both runs.
    pub partners: usize,
    pub failed: [usize; 2],
    pub refusals: [u64; 2],
    pub workers: [Option<usize>; 2],
    /// Without ids, each call is a task.
    pub has_ids: [bool; 2],
    /// True if [`RunMetricKind::Calls`] counts the calls of the whole run, because nothing identifies the inputs: the
    /// logs have no ids, or the recorder has found another number of tasks.
    pub counts_all_calls: bool,
    /// True if the replies and their times repeat. A mock has no slow days, so the time is judged too.
    pub is_mock: bool,
    /// True if the replies repeat, but their times vary too much to be compared one by one.
    pub has_jitter: bool,
    pub cost_basis: CostBasis,
}

impl RunComparison {
    /// Compares two runs. Returns `None` if they have the same tasks.
    pub fn new(runs: [&RunRecord; 2], tolerances: &Tolerances) -> Option<RunComparison> {
        let [before, now] = runs;
        if before.has_same_tasks(now) {
            return None;
        }

        let pairs = PairedTasks::new(runs);
        let tasks = runs.map(RunRecord::task_count);
        let has_ids = runs.map(RunRecord::has_ids);
        let is_regrouped = before.numbered && now.numbered && are_other_sizes(tasks);
        let mut comparison = RunComparison {
            metrics: Vec::new(),
            tasks,
            partners: pairs.partners(),
            failed: runs.map(RunRecord::failed_tasks),
            refusals: runs.map(|run| run.refusals),
            workers: runs.map(|run| run.workers),
            has_ids,
            counts_all_calls: has_ids == [false; 2] || is_regrouped,
            is_mock: pairs.is_mock,
            has_jitter: pairs.has_jitter,
            cost_basis: cost_basis(before, now),
        };
        let judge = Judge { comparison: &comparison, pairs, runs, tolerances };
        comparison.metrics = RunMetricKind::ALL.into_iter().filter_map(|kind| judge.compare(kind)).collect();
        Some(comparison)
    }

    /// Returns true if the times repeat so closely that the simulations of both runs can be compared.
    pub fn has_exact_times(&self) -> bool {
        self.is_mock && !self.has_jitter
    }

    pub fn metric(&self, kind: RunMetricKind) -> Option<&RunMetric> {
        self.metrics.iter().find(|metric| metric.figure == kind)
    }

    /// Returns the metric that decides the verdict, or `None` if the run passes.
    pub fn decisive(&self, allows_better: bool) -> Option<&RunMetric> {
        let better = if allows_better { None } else { self.first_with(CheckVerdict::Better) };
        let doubtful = self.metrics.iter().filter(|metric| metric.doubt.is_some()).min_by_key(|metric| metric.doubt);
        self.first_with(CheckVerdict::Worse).or(better).or(doubtful)
    }

    pub fn first_with(&self, verdict: CheckVerdict) -> Option<&RunMetric> {
        self.metrics.iter().find(|metric| metric.verdict == Some(verdict))
    }

    pub fn verdict(&self, allows_better: bool) -> CheckVerdict {
        self.decisive(allows_better).and_then(|metric| metric.verdict).unwrap_or(CheckVerdict::Equivalent)
    }

    pub fn overall(&self, allows_better: bool) -> Overall {
        let strict = false;
        Overall::new(self.verdict(allows_better), strict)
    }

    /// Returns true if the refusals have risen by over two standard deviations of the difference of two counts.
    pub fn has_more_refusals(&self) -> bool {
        let [before, now] = self.refusals.map(|count| count as f64);
        now - before > 2.0 * (before + now).sqrt()
    }

    /// Returns the rise in the time of a call, if it is clear and accounts for most of a rise in the time per task.
    pub fn slower_calls(&self) -> Option<f64> {
        let call = self.metric(RunMetricKind::CallTime)?;
        let time = self.metric(RunMetricKind::Time)?;
        let [lowest, _] = call.interval?;
        (lowest > 0.0 && 2.0 * math::ln_1p(call.change) > math::ln_1p(time.change)).then_some(call.change)
    }
}

fn are_other_sizes([before, now]: [usize; 2]) -> bool {
    before.max(now) as f64 > (1.0 + MOST_TASK_GROWTH) * before.min(now) as f64
}

fn cost_basis(before: &RunRecord, now: &RunRecord) -> CostBasis {
    if [before, now].iter().any(|run| !run.priced) || before.sum(|task| task.nanodollars) == 0.0 {
        CostBasis::Tokens
    } else if paid_share(now) < paid_share(before) {
        CostBasis::BaselineCache
    } else {
        CostBasis::Billed
    }
}

/// Returns the cost of a run as a share of its cost without the prompt cache.
fn paid_share(run: &RunRecord) -> f64 {
    run.sum(|task| task.nanodollars) / run.sum(|task| task.uncached_nanodollars)
}

struct Judge<'a> {
    /// The facts about the runs, still without metrics.
    comparison: &'a RunComparison,
    pairs: PairedTasks<'a>,
    runs: [&'a RunRecord; 2],
    tolerances: &'a Tolerances,
}

impl Judge<'_> {
    /// Returns `None` for a metric that the baseline lacks, and for tokens without a tolerance.
    fn compare(&self, figure: RunMetricKind) -> Option<RunMetric> {
        if figure == RunMetricKind::Calls && self.comparison.counts_all_calls {
            return Some(self.compare_call_counts());
        }
        let tolerance = self.tolerance(figure);
        if tolerance.is_none() && matches!(figure, RunMetricKind::InputTokens | RunMetricKind::OutputTokens) {
            return None;
        }
        let (values @ [before, now], shift) = self.measure(figure);
        let is_share = figure == RunMetricKind::Completed;
        if before == 0.0 && !is_share {
            return None;
        }

        let change = if is_share { now - before } else { now / before - 1.0 };
        let interval = shift.map(|shift| {
            let ends = [shift.difference() - shift.half_width(), shift.difference() + shift.half_width()];
            if is_share { ends } else { ends.map(|end| math::exp(end) - 1.0) }
        });
        let outcome = tolerance.map(|tolerance| self.decide(figure, shift, tolerance));
        let verdict = outcome.map(|outcome| outcome.unwrap_or(CheckVerdict::Inconclusive));
        Some(RunMetric { figure, values, change, interval, tolerance, verdict, doubt: outcome.and_then(Result::err) })
    }

    /// Compares the calls of the whole runs. Nothing shows their noise, so only a large rise fails.
    fn compare_call_counts(&self) -> RunMetric {
        let figure = RunMetricKind::Calls;
        let values @ [before, now] = self.runs.map(|run| run.sum(|task| task.calls));
        let change = now / before - 1.0;
        let tolerance = self.tolerances.user_tolerance(figure.key()).unwrap_or(MOST_TASK_GROWTH);
        let verdict = Some(if change > tolerance { CheckVerdict::Worse } else { CheckVerdict::Equivalent });
        RunMetric { figure, values, change, interval: None, tolerance: Some(tolerance), verdict, doubt: None }
    }

    fn tolerance(&self, kind: RunMetricKind) -> Option<f64> {
        let default = match kind {
            RunMetricKind::Concurrency => Some(TimingTolerances::new(&[]).of_speedup()),
            RunMetricKind::Completed | RunMetricKind::Calls | RunMetricKind::Cost => Some(DEFAULT_TOLERANCE),
            RunMetricKind::Time => self.comparison.is_mock.then_some(DEFAULT_TOLERANCE),
            RunMetricKind::InputTokens | RunMetricKind::OutputTokens | RunMetricKind::CallTime => None,
        };
        self.tolerances.user_tolerance(kind.key()).or(default)
    }

    /// Returns the values of a metric, and the shift of the share or of the logarithm.
    fn measure(&self, kind: RunMetricKind) -> ([f64; 2], Option<Shift>) {
        let RunComparison { tasks, failed, cost_basis, .. } = self.comparison;
        let (numerator, unit): (Amount, f64) = match kind {
            RunMetricKind::Completed => {
                let finished = [0, 1].map(|side| tasks[side] - failed[side]);
                let shares = [0, 1].map(|side| finished[side] as f64 / tasks[side] as f64);
                return (shares, shift_of_share(finished, *tasks));
            }
            RunMetricKind::Calls => (|task| task.calls, 1.0),
            RunMetricKind::Concurrency => (|task| task.work_us, 1.0),
            RunMetricKind::Cost => match cost_basis {
                CostBasis::Billed => (|task| task.nanodollars, 1.0 / NANODOLLARS_PER_DOLLAR),
                CostBasis::BaselineCache => {
                    (|task| task.uncached_nanodollars, paid_share(self.runs[0]) / NANODOLLARS_PER_DOLLAR)
                }
                CostBasis::Tokens => (|task| task.input_tokens.saturating_add(task.output_tokens), 1.0),
            },
            RunMetricKind::InputTokens => (|task| task.input_tokens, 1.0),
            RunMetricKind::OutputTokens => (|task| task.output_tokens, 1.0),
            RunMetricKind::Time => (|task| task.clock_us, SECONDS_PER_MICROSECOND),
            RunMetricKind::CallTime => (|task| task.work_us, SECONDS_PER_MICROSECOND),
        };
        let denominator: Amount = match kind {
            RunMetricKind::Concurrency => |task| task.clock_us,
            RunMetricKind::CallTime => |task| task.calls,
            _ => |_| 1,
        };

        let (values, shift) = self.pairs.ratio(numerator, denominator);
        (values.map(|value| value * unit), shift)
    }

    /// Returns the verdict on a metric, or the reason why it is inconclusive.
    fn decide(&self, kind: RunMetricKind, shift: Option<Shift>, tolerance: f64) -> Result<CheckVerdict, RunDoubt> {
        let RunComparison { tasks: [before, now], has_ids: [had_ids, has_ids], is_mock, .. } = *self.comparison;
        let fewer = before.min(now);
        if had_ids != has_ids {
            return Err(RunDoubt::OtherIds);
        }
        // If the recorder has grouped the calls differently, no metric per task can be compared.
        let is_regrouped = has_ids && self.comparison.counts_all_calls;
        let depends_on_size = is_regrouped || matches!(kind, RunMetricKind::Concurrency | RunMetricKind::Time);
        if depends_on_size && are_other_sizes([before, now]) {
            return Err(RunDoubt::OtherSize);
        }
        let shift = shift.ok_or(RunDoubt::LostTokens)?;
        // One task shows no noise at all.
        if fewer == 1 && !is_mock {
            return Err(RunDoubt::FewTasks);
        }

        let (loss, limit) = self.loss_and_limit(kind, shift, tolerance);
        let is_stated = kind != RunMetricKind::Completed && self.tolerances.user_tolerance(kind.key()).is_some();
        let limit = limit + ROUNDING;
        let to_rule_out = if is_stated { limit } else { std::f64::consts::LN_2 };
        let p = shift.p() / 2.0;

        let is_evident = kind == RunMetricKind::Concurrency && self.is_much_longer_with_same_calls();
        if loss > limit && (p < WORSE_P || is_evident) {
            Ok(CheckVerdict::Worse)
        } else if loss < -limit && p < BETTER_P {
            Ok(CheckVerdict::Better)
        } else if fewer < RunRecord::FEWEST_TASKS && !is_mock {
            Err(RunDoubt::FewTasks)
        } else if loss > limit && p < SUSPECTED_P {
            Err(RunDoubt::Suspected)
        } else if loss + shift.half_width() > to_rule_out {
            Err(RunDoubt::Noisy)
        } else {
            Ok(CheckVerdict::Equivalent)
        }
    }

    /// Returns true if neither the calls nor the provider explain a much longer run. This needs no test, which would
    /// take a few long pauses for noise.
    fn is_much_longer_with_same_calls(&self) -> bool {
        let [before, now] = self.runs;
        let amounts: [Amount; 2] = [|task| task.calls, |task| task.work_us];
        let has_same_calls = amounts.into_iter().all(|amount| now.sum(amount) <= SAME_CALLS * before.sum(amount));

        // The longest task can hold up the end of a run by chance, unless a mock repeats its time.
        let [longest_before, longest_now] =
            self.runs.map(|run| run.tasks.iter().map(|task| task.work_us).max().unwrap_or(0));
        let tail = if self.comparison.is_mock { longest_now.saturating_sub(longest_before) } else { longest_now };
        let is_much_longer =
            now.seconds() - tail as f64 * SECONDS_PER_MICROSECOND > FAILING_SLOWDOWN * before.seconds();
        is_much_longer && has_same_calls && !self.comparison.has_more_refusals()
    }

    /// Returns how much worse a metric has become, and the tolerance on the same scale.
    fn loss_and_limit(&self, kind: RunMetricKind, shift: Shift, tolerance: f64) -> (f64, f64) {
        match kind {
            RunMetricKind::Completed => (-shift.difference(), tolerance),
            RunMetricKind::Concurrency => {
                // Under a rate limit, faster calls lower the concurrency and do no harm. So a change counts only as far
                // as the time follows it.
                let ([before, now], _) = self.measure(RunMetricKind::Time);
                let slowdown = math::ln(now / before);
                let fall = -shift.difference();
                (fall.clamp(slowdown.min(0.0), slowdown.max(0.0)), -math::ln_1p(-tolerance))
            }
            _ => (shift.difference(), math::ln_1p(tolerance)),
        }
    }
}
