//! Gives a verdict on each metric of two runs. Arrays of two values are `[before, now]`.

use super::comparison::{CostBasis, ModelChange, RunComparison, RunDoubt, RunMetric, RunMetricKind, models_only_in};
use super::estimate::{Amount, PairedTasks};
use super::queueing::Queueing;
use super::record::{NANODOLLARS_PER_DOLLAR, RunRecord};
use super::{outside_calls, quotes};
use crate::engine::math;
use crate::experiment::baseline::outcome::{CheckVerdict, DEFAULT_TOLERANCE, FAILING_SLOWDOWN};
use crate::experiment::baseline::requests::{Shift, Tolerances, shift_of_share};
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::program_steps::StepComparison;
use crate::trace::series::ProgramEnding;

/// The one-sided levels of a clear loss, a clear gain and a suspected loss. With these, under 1 % of the harmless pairs
/// of tests/accuracy/reruns fail.
const WORSE_P: f64 = 0.001;
const BETTER_P: f64 = 0.0001;
const SUSPECTED_P: f64 = 0.01;
/// Runs whose numbers of tasks differ by more than this share are different jobs.
const MOST_TASK_GROWTH: f64 = 0.25;
/// Two runs have the same calls if their number and their total time have grown by at most this factor.
const SAME_CALLS: f64 = 1.1;
/// A conversation can go on for twice as long by chance, but hardly for this many times as long.
const BEYOND_CHANCE: f64 = 2.5;
/// Three standard deviations of the logarithm of the ratio of two calls' tokens, if each varies by 70 %.
const LARGEST_CALL_NOISE: f64 = 3.0;
/// If the share of calls with token counts changes by more than this, the sums of the tokens are not comparable.
const MOST_COUNTED_CHANGE: f64 = 0.1;
/// A smaller loss comes from rounding the stored times and costs.
const ROUNDING: f64 = 1e-6;
const SECONDS_PER_MICROSECOND: f64 = 1e-6;

impl RunComparison {
    /// The default tolerance of a rehearsal's time. Repeats usually differ by 1 %, but by up to 11 % on a busy machine.
    pub const REHEARSAL_TOLERANCE: f64 = 0.15;
    /// The time of a rehearsal may always change by this many seconds, because a short run is mostly overhead.
    pub const REHEARSAL_SLACK_S: f64 = 0.25;

    /// Compares two logged runs. Returns `None` if they have the same tasks, so that their simulations can decide.
    pub fn new(runs: [&RunRecord; 2], tolerances: &Tolerances) -> Option<RunComparison> {
        let [before, now] = runs;
        let is_rehearsal = false;
        let comparison = RunComparison::between(runs, tolerances, is_rehearsal);
        // A simulation has no cost if any call lacks a price, so it would miss a rise in the other calls.
        let misses_cost = comparison.omits_unpriced_calls || comparison.model_change.is_some();
        // It also knows nothing but the calls.
        let has_longer_outside_time = comparison
            .metric(RunMetricKind::OutsideCalls)
            .is_some_and(|time| time.verdict == Some(CheckVerdict::Worse));
        let needs_comparison =
            misses_cost || has_longer_outside_time || comparison.metric(RunMetricKind::Ending).is_some();
        (!before.has_same_tasks(now) || needs_comparison).then_some(comparison)
    }

    pub(in crate::experiment::baseline) fn between(
        runs: [&RunRecord; 2],
        tolerances: &Tolerances,
        is_rehearsal: bool,
    ) -> RunComparison {
        let [before, now] = runs;
        let pairs = PairedTasks::new(runs);
        let tasks = runs.map(|run| run.task_count().div_ceil(run.runs));
        let has_ids = runs.map(RunRecord::has_ids);
        let is_regrouped = before.numbered && now.numbered && are_other_sizes(tasks);
        let is_priced = before.has_cost() && now.priced;
        let counts_all_calls = has_ids == [false; 2] || is_regrouped || is_rehearsal;
        let scale = if counts_all_calls { 1.0 } else { tasks[0] as f64 / tasks[1] as f64 };

        let facts = RunComparison {
            metrics: Vec::new(),
            endings: runs.map(|run| run.ending),
            seconds_before: before.seconds(),
            lacks_earlier_outside_time: before.outside_us.is_none() && now.outside_us.is_some(),
            tasks,
            partners: pairs.partners(),
            failed: runs.map(|run| run.failed_tasks().div_ceil(run.runs)),
            refusals: runs.map(|run| run.refusals.div_ceil(run.runs as u64)),
            workers: runs.map(|run| run.workers),
            has_ids,
            counts_all_calls,
            is_mock: pairs.is_mock || is_rehearsal,
            has_jitter: pairs.has_jitter,
            cost_basis: if is_priced { basis_in_dollars(runs) } else { CostBasis::Tokens },
            omits_unpriced_calls: false,
            uncounted_share: RunRecord::uncounted_shares(runs),
            model_change: ModelChange::find(runs),
            is_from_recorder: now.numbered,
            is_rehearsal,
            queueing: [Queueing::default(); 2],
            steps: StepComparison { steps: runs.map(|run| run.steps.clone()), scale },
        };
        // A rehearsal is compared by its totals, from which no task can be left out.
        let counted_pairs = if is_rehearsal { None } else { pairs.with_token_counts() };
        Judge { comparison: facts, pairs, counted_pairs, runs, tolerances }.finish()
    }
}

fn are_other_sizes([before, now]: [usize; 2]) -> bool {
    before.max(now) as f64 > (1.0 + MOST_TASK_GROWTH) * before.min(now) as f64
}

fn basis_in_dollars([before, now]: [&RunRecord; 2]) -> CostBasis {
    if paid_share(now) < paid_share(before) { CostBasis::BaselineCache } else { CostBasis::Billed }
}

/// Returns the cost of a run as a share of its cost without the prompt cache.
fn paid_share(run: &RunRecord) -> f64 {
    run.sum(|task| task.nanodollars) / run.sum(|task| task.uncached_nanodollars)
}

fn needs_token_counts(kind: RunMetricKind) -> bool {
    matches!(kind, RunMetricKind::Cost | RunMetricKind::InputTokens | RunMetricKind::OutputTokens)
}

struct Judge<'a> {
    /// The facts about the runs, still without metrics.
    comparison: RunComparison,
    pairs: PairedTasks<'a>,
    /// The tasks whose tokens and cost are compared, if some are left out.
    counted_pairs: Option<PairedTasks<'a>>,
    runs: [&'a RunRecord; 2],
    tolerances: &'a Tolerances,
}

impl Judge<'_> {
    fn finish(mut self) -> RunComparison {
        self.prefer_risen_cost_to_tokens();
        let mut metrics = Vec::from_iter(outside_calls::compare_endings(self.runs));
        metrics.extend(RunMetricKind::ALL.into_iter().filter_map(|kind| self.compare(kind)));
        metrics.extend(outside_calls::compare_times(self.runs, self.tolerances));
        self.comparison.metrics = metrics;
        self.comparison
    }

    /// If some calls have no price, tokens stand in for the cost, unless the cost of the other calls has risen. A fall
    /// proves nothing, because the expensive calls may be those that have lost their price.
    fn prefer_risen_cost_to_tokens(&mut self) {
        let has_priced_calls = self.runs.iter().all(|run| run.priced_share() > 0.0);
        if self.comparison.cost_basis != CostBasis::Tokens || !has_priced_calls {
            return;
        }
        let in_tokens = self.compare(RunMetricKind::Cost).and_then(|metric| metric.verdict);

        self.comparison.cost_basis = basis_in_dollars(self.runs);
        self.comparison.omits_unpriced_calls = true;
        let has_risen = self.compare(RunMetricKind::Cost).is_some_and(|cost| {
            let is_only_suspected = cost.doubt == Some(RunDoubt::Suspected) && in_tokens != Some(CheckVerdict::Worse);
            cost.verdict == Some(CheckVerdict::Worse) || is_only_suspected
        });
        if !has_risen {
            self.comparison.cost_basis = CostBasis::Tokens;
            self.comparison.omits_unpriced_calls = false;
        }
    }

    /// Returns `None` for a metric that the baseline lacks, and for tokens without a tolerance.
    fn compare(&self, figure: RunMetricKind) -> Option<RunMetric> {
        let RunComparison { counts_all_calls, is_rehearsal, .. } = self.comparison;
        if figure == RunMetricKind::Calls && counts_all_calls && !is_rehearsal {
            return Some(self.compare_call_counts());
        }
        let tolerance = self.tolerance(figure);
        if tolerance.is_none() && matches!(figure, RunMetricKind::InputTokens | RunMetricKind::OutputTokens) {
            return None;
        }
        let (values @ [before, now], mut shift) = self.measure(figure);
        let is_share = figure == RunMetricKind::Completed;
        if before == 0.0 && !is_share {
            let has_other_model = figure == RunMetricKind::Cost && self.comparison.model_change.is_some();
            return has_other_model.then_some(RunMetric {
                figure,
                values,
                is_known: [false, now > 0.0],
                change: 0.0,
                interval: None,
                tolerance,
                verdict: Some(CheckVerdict::Inconclusive),
                doubt: Some(RunDoubt::OtherModel),
            });
        }
        if is_rehearsal && let Some(shift) = &mut shift {
            shift.error = 0.0;
        }

        let change = if is_share { now - before } else { now / before - 1.0 };
        let mut interval = None;
        if let Some(shift) = shift
            && self.shows_noise()
        {
            let ends = [shift.difference() - shift.half_width(), shift.difference() + shift.half_width()];
            interval = Some(if is_share { ends } else { ends.map(|end| math::exp(end) - 1.0) });
        }
        let outcome = tolerance.map(|tolerance| self.decide(figure, shift, tolerance));
        let verdict = outcome.map(|outcome| outcome.unwrap_or(CheckVerdict::Inconclusive));
        let is_lost = needs_token_counts(figure) && now == 0.0 && self.comparison.uncounted_share[1] > 0.0;
        let doubt = outcome.and_then(Result::err);
        Some(RunMetric { figure, values, is_known: [true, !is_lost], change, interval, tolerance, verdict, doubt })
    }

    fn fewer_tasks(&self) -> usize {
        self.runs[0].task_count().min(self.runs[1].task_count())
    }

    /// Returns true if the differences between the tasks give an interval.
    fn shows_noise(&self) -> bool {
        !self.comparison.is_rehearsal && self.fewer_tasks() > 1
    }

    /// Compares the calls of the whole runs. Nothing shows their noise, so only a large rise fails.
    fn compare_call_counts(&self) -> RunMetric {
        let figure = RunMetricKind::Calls;
        let values @ [before, now] = self.runs.map(|run| run.per_run(|task| task.calls));
        let change = now / before - 1.0;
        let tolerance = self.tolerances.user_tolerance(figure.key()).unwrap_or(MOST_TASK_GROWTH);
        let verdict = Some(if change > tolerance { CheckVerdict::Worse } else { CheckVerdict::Equivalent });
        RunMetric {
            figure,
            values,
            is_known: [true; 2],
            change,
            interval: None,
            tolerance: Some(tolerance),
            verdict,
            doubt: None,
        }
    }

    fn tolerance(&self, kind: RunMetricKind) -> Option<f64> {
        let RunComparison { is_mock, is_rehearsal, .. } = self.comparison;
        let default = match kind {
            // The time of a rehearsal already shows any lost concurrency.
            RunMetricKind::Concurrency if is_rehearsal => None,
            RunMetricKind::Concurrency => Some(TimingTolerances::new(&[]).of_speedup()),
            RunMetricKind::Completed | RunMetricKind::Calls | RunMetricKind::Cost => Some(DEFAULT_TOLERANCE),
            RunMetricKind::Time if is_rehearsal => Some(RunComparison::REHEARSAL_TOLERANCE),
            RunMetricKind::Time => is_mock.then_some(DEFAULT_TOLERANCE),
            RunMetricKind::InputTokens => self.default_tolerance_of_input(),
            _ => None,
        };
        self.tolerances.user_tolerance(kind.key()).or(default)
    }

    /// The input hardly varies by chance, so it shows a rise that the noise of the replies hides in the cost. It has
    /// the tolerance of the cost. A rehearsal has no such noise, and another model counts its tokens differently.
    fn default_tolerance_of_input(&self) -> Option<f64> {
        let [before, now] = self.runs;
        let has_other_model = !before.models.is_empty() && !models_only_in(now, before).is_empty();
        if self.comparison.is_rehearsal || has_other_model {
            return None;
        }
        let of_cost = self.tolerance(RunMetricKind::Cost)?;
        Some(if self.comparison.is_mock { of_cost } else { of_cost + quotes::explained_share(self.runs) })
    }

    /// Returns the values of a metric, and the shift of the share or of the logarithm.
    fn measure(&self, kind: RunMetricKind) -> ([f64; 2], Option<Shift>) {
        let (numerator, unit): (Amount, f64) = match kind {
            RunMetricKind::Completed => {
                let tasks = self.runs.map(RunRecord::task_count);
                let finished = self.runs.map(|run| run.task_count() - run.failed_tasks());
                let shares = [0, 1].map(|side| finished[side] as f64 / tasks[side] as f64);
                return (shares, shift_of_share(finished, tasks));
            }
            RunMetricKind::Calls => (|task| task.calls, 1.0),
            RunMetricKind::Concurrency => (|task| task.work_us, 1.0),
            RunMetricKind::Cost => match self.comparison.cost_basis {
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
            RunMetricKind::Ending | RunMetricKind::OutsideCalls => unreachable!("these are not metrics of the tasks"),
        };

        let (values, shift) = match kind {
            RunMetricKind::Concurrency => self.pairs.ratio(numerator, |task| task.clock_us),
            RunMetricKind::CallTime => self.pairs.ratio(numerator, |task| task.calls),
            // The recorder may group the same calls into other tasks, which does not change the totals.
            _ if self.comparison.is_rehearsal => self.pairs.totals(numerator),
            _ if needs_token_counts(kind) => self.counted_pairs.as_ref().unwrap_or(&self.pairs).ratio(numerator, |_| 1),
            _ => self.pairs.ratio(numerator, |_| 1),
        };
        (values.map(|value| value * unit), shift)
    }

    /// Returns the verdict on a metric, or the reason why it is inconclusive.
    fn decide(&self, kind: RunMetricKind, shift: Option<Shift>, tolerance: f64) -> Result<CheckVerdict, RunDoubt> {
        self.require_same_job(kind)?;
        let shift = shift.ok_or(RunDoubt::LostTokens)?;

        let (loss, limit) = self.loss_and_limit(kind, shift, tolerance);
        let limit = limit + ROUNDING;
        let is_mock = self.comparison.is_mock;
        let is_small = self.fewer_tasks() < RunRecord::FEWEST_TASKS && !is_mock;
        // The input of a conversation grows with the square of its length, so chance can explain a large factor.
        let p = if is_small && kind != RunMetricKind::InputTokens && self.is_beyond_chance(loss) {
            0.0
        } else if self.shows_noise() || is_mock {
            shift.p() / 2.0
        } else {
            1.0
        };

        // Calls that gain a token count or a price raise the sums, and calls that lose one lower them.
        let coverage_gain = self.coverage_gain(kind);
        let is_loss = loss > limit + coverage_gain.max(0.0);
        let is_gain = loss < -limit && coverage_gain >= 0.0;
        let [uncounted_before, uncounted_now] = self.comparison.uncounted_share;
        let has_other_counts =
            needs_token_counts(kind) && (uncounted_now - uncounted_before).abs() > MOST_COUNTED_CHANGE;

        let is_stated = kind != RunMetricKind::Completed && self.tolerances.user_tolerance(kind.key()).is_some();
        let to_rule_out = if is_stated { limit + coverage_gain } else { std::f64::consts::LN_2.max(limit) };
        let is_evident =
            kind == RunMetricKind::Concurrency && self.shows_noise() && self.is_much_longer_with_same_calls();
        if is_loss && (p < WORSE_P || is_evident) {
            Ok(CheckVerdict::Worse)
        } else if self.may_have_lost_tasks() {
            Err(RunDoubt::LostTasks)
        } else if has_other_counts {
            Err(RunDoubt::OtherCounts)
        } else if kind == RunMetricKind::Cost && self.comparison.model_change.is_some() {
            Err(RunDoubt::OtherModel)
        } else if is_gain && p < BETTER_P {
            // See `RunMetric::may_be_lost_work`.
            Ok(if kind == RunMetricKind::Calls { CheckVerdict::Worse } else { CheckVerdict::Better })
        } else if is_small {
            Err(RunDoubt::FewTasks)
        } else if is_loss && p < SUSPECTED_P {
            Err(RunDoubt::Suspected)
        } else if loss + shift.half_width() > to_rule_out {
            // A single task cannot vary, even if a mock has repeated its replies.
            Err(if self.fewer_tasks() == 1 { RunDoubt::FewTasks } else { RunDoubt::Noisy })
        } else {
            Ok(CheckVerdict::Equivalent)
        }
    }

    /// Returns the reason why the tasks of the two runs cannot be compared by a metric, if there is one.
    fn require_same_job(&self, kind: RunMetricKind) -> Result<(), RunDoubt> {
        let RunComparison { tasks, has_ids: [had_ids, has_ids], counts_all_calls, is_rehearsal, .. } = self.comparison;
        if is_rehearsal {
            return Ok(());
        }
        if had_ids != has_ids {
            return Err(RunDoubt::OtherIds);
        }

        // If the recorder has grouped the calls differently, no metric per task can be compared.
        let is_regrouped = has_ids && counts_all_calls;
        let depends_on_size = is_regrouped || matches!(kind, RunMetricKind::Concurrency | RunMetricKind::Time);
        if depends_on_size && are_other_sizes(tasks) { Err(RunDoubt::OtherSize) } else { Ok(()) }
    }

    /// Returns true if the new log may be a run that crashed, or a file that lost its last rows. It then has fewer
    /// tasks and calls, no new id, and no record of a successful end.
    fn may_have_lost_tasks(&self) -> bool {
        let RunComparison { tasks: [tasks_before, tasks_now], has_ids, partners, is_rehearsal, .. } = self.comparison;
        let now = self.runs[1];
        let [calls_before, calls_now] = self.runs.map(|run| run.per_run(|task| task.calls));
        let has_new_ids = !now.numbered && partners < now.task_count();
        let may_be_cut = !is_rehearsal && now.ending != Some(ProgramEnding::SUCCESS);
        has_ids == [true; 2] && tasks_now < tasks_before && calls_now < calls_before && !has_new_ids && may_be_cut
    }

    /// Returns true if a change, given as a logarithm, is clear even though too few tasks show the noise. That takes a
    /// factor of 2.5 with 11 or more calls, of 4.5 with 4 calls, and of 20 with a single call.
    fn is_beyond_chance(&self, change: f64) -> bool {
        let [before, now] = self.runs.map(|run| run.sum(|task| task.calls));
        change.abs() > math::ln(BEYOND_CHANCE).max(LARGEST_CALL_NOISE / before.min(now).sqrt())
    }

    /// Returns the logarithm of the growth in the share of the calls that a metric covers.
    fn coverage_gain(&self, kind: RunMetricKind) -> f64 {
        if !needs_token_counts(kind) {
            return 0.0;
        }
        let mut shares = self.comparison.uncounted_share.map(|uncounted| 1.0 - uncounted);
        // Partners are left out together, so the same tasks remain in both runs.
        if self.counted_pairs.as_ref().is_some_and(|counted| counted.partners() > 0) {
            shares = [1.0; 2];
        }
        if kind == RunMetricKind::Cost && self.comparison.omits_unpriced_calls {
            shares = [0, 1].map(|side| shares[side] * self.runs[side].priced_share());
        }
        // All calls can lack one of their two counts.
        let [before, now] = shares.map(|share| share.max(ROUNDING));
        math::ln(now / before)
    }

    /// Returns true if neither the calls nor the provider explain a much longer run. This needs no test, which would
    /// take a few long pauses for noise.
    fn is_much_longer_with_same_calls(&self) -> bool {
        let [before, now] = self.runs;
        let amounts: [Amount; 2] = [|task| task.calls, |task| task.work_us];
        let has_same_calls =
            amounts.into_iter().all(|amount| now.per_run(amount) <= SAME_CALLS * before.per_run(amount));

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
        let RunComparison { failed: [failed_before, failed_now], is_rehearsal, .. } = self.comparison;
        match kind {
            RunMetricKind::Completed if is_rehearsal && failed_before == failed_now => (0.0, tolerance),
            RunMetricKind::Completed => (-shift.difference(), tolerance),
            RunMetricKind::Concurrency => {
                // Under a rate limit, faster calls lower the concurrency and do no harm. So a change counts only as far
                // as the time follows it.
                let ([before, now], _) = self.measure(RunMetricKind::Time);
                let slowdown = math::ln(now / before);
                let fall = -shift.difference();
                (fall.clamp(slowdown.min(0.0), slowdown.max(0.0)), -math::ln_1p(-tolerance))
            }
            RunMetricKind::Time if is_rehearsal => {
                let [before, now] = self.runs.map(RunRecord::seconds);
                let slack = RunComparison::REHEARSAL_SLACK_S / before.min(now);
                (shift.difference(), math::ln_1p(tolerance.max(slack)))
            }
            _ => (shift.difference(), math::ln_1p(tolerance)),
        }
    }
}
