//! The result of comparing two runs. Arrays of two values are `[before, now]`.

use super::queueing::Queueing;
use super::record::RunRecord;
use crate::engine::math;
use crate::experiment::baseline::outcome::{COMPLETED, CheckVerdict, Overall};
use crate::experiment::baseline::timings::TimingTolerances;
use crate::experiment::program_steps::{StepCause, StepComparison, StepFigure};
use crate::team::model_name;
use crate::trace::series::ProgramEnding;

/// A cause, such as more calls, leads the report if its loss is at least this share of the largest one. The margin keeps
/// it ahead of the cost and the time that grow along with it.
const NEARLY_LARGEST: f64 = 0.8;

/// A metric of a run. Calls, cost, tokens and time are per task, except in a rehearsal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunMetricKind {
    /// The exit code of the program.
    Ending,
    Completed,
    Calls,
    Concurrency,
    Cost,
    InputTokens,
    OutputTokens,
    Time,
    CallTime,
    /// The time of a run before its first call and after its last.
    OutsideCalls,
}

impl RunMetricKind {
    /// All metrics of the tasks. A change in one can cause changes in later ones, so of two equal losses, a report
    /// names the first.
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
            RunMetricKind::Ending => "exit_code",
            RunMetricKind::Completed => COMPLETED,
            RunMetricKind::Calls => "llm_calls",
            RunMetricKind::Concurrency => TimingTolerances::SPEEDUP,
            RunMetricKind::Cost => "cost",
            RunMetricKind::InputTokens => "input_tokens",
            RunMetricKind::OutputTokens => "output_tokens",
            RunMetricKind::Time => TimingTolerances::TIME,
            RunMetricKind::CallTime => "call_s",
            RunMetricKind::OutsideCalls => "outside_calls_s",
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
    /// The program did not succeed, and the baseline does not say whether its own run did.
    UnknownEnding,
    /// Only one of the logs has task ids.
    OtherIds,
    OtherSize,
    /// The new log lacks tasks, and nothing shows that it is complete.
    LostTasks,
    /// The new log has no token counts.
    LostTokens,
    /// The share of calls without token counts has changed.
    OtherCounts,
    /// A model whose cost is unknown has come or gone. The tokens of different models do not stand for their cost.
    OtherModel,
    FewTasks,
    /// The loss is beyond the tolerance, but may be chance.
    Suspected,
    /// The interval allows a loss that a pass must rule out.
    Noisy,
    /// The rehearsed program has waited for a core for long enough to explain the loss.
    BusyMachine,
    /// The baseline's rehearsal has waited for a core for long enough to explain a gain, or to hide a loss.
    BusyBaseline,
}

/// The comparison of one metric.
#[derive(Clone, Copy, Debug)]
pub struct RunMetric {
    pub figure: RunMetricKind,
    pub values: [f64; 2],
    /// False for a value that is 0 only because its log has no token counts.
    pub is_known: [bool; 2],
    /// The relative change, or the difference for [`RunMetricKind::Completed`].
    pub change: f64,
    /// The 90 % interval of `change`.
    pub interval: Option<[f64; 2]>,
    /// `None` if the metric is not judged.
    pub tolerance: Option<f64>,
    pub verdict: Option<CheckVerdict>,
    pub doubt: Option<RunDoubt>,
}

impl RunMetric {
    pub fn known_values(&self) -> [Option<f64>; 2] {
        [0, 1].map(|side| self.is_known[side].then_some(self.values[side]))
    }

    /// Returns true if the calls have clearly become fewer. That fails a check, because tasks that die before their
    /// call look the same as a saving.
    pub fn may_be_lost_work(&self) -> bool {
        self.figure == RunMetricKind::Calls && self.verdict == Some(CheckVerdict::Worse) && self.change < 0.0
    }

    pub fn known_change(&self) -> Option<f64> {
        (self.is_known == [true; 2] && self.figure != RunMetricKind::Ending).then_some(self.change)
    }
}

/// A change of models that has an unknown effect on the cost.
#[derive(Clone, Debug)]
pub struct ModelChange {
    pub removed: Vec<String>,
    pub added: Vec<String>,
}

impl ModelChange {
    /// Returns `None` if a run names no models, or if every model that only one run uses has a known cost. A date
    /// in a name does not make another model.
    pub(super) fn find([before, now]: [&RunRecord; 2]) -> Option<ModelChange> {
        if before.models.is_empty() || now.models.is_empty() {
            return None;
        }
        let removed = models_only_in(before, now);
        let added = models_only_in(now, before);
        let has_unknown_cost =
            removed.iter().any(|model| !before.models[model]) || added.iter().any(|model| !now.models[model]);
        has_unknown_cost.then_some(ModelChange { removed, added })
    }
}

/// Returns the models of a run that the other run does not use.
pub(super) fn models_only_in(run: &RunRecord, other: &RunRecord) -> Vec<String> {
    let is_shared =
        |model: &str| other.models.keys().any(|name| model_name::undated(name) == model_name::undated(model));
    run.models.keys().filter(|model| !is_shared(model)).cloned().collect()
}

/// The comparison of two runs.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct RunComparison {
    /// In the order of [`RunMetricKind`], without the metrics that the baseline lacks, except for the cost after a
    /// `model_change`. The ending is present only if it does not pass.
    pub metrics: Vec<RunMetric>,
    pub endings: [Option<ProgramEnding>; 2],
    /// The time of the baseline's run from its first call to the end of its last.
    pub(super) seconds_before: f64,
    /// True if only the new log has the time outside its calls.
    pub lacks_earlier_outside_time: bool,
    /// The tasks of one run. Like `failed` and `refusals`, this is a mean if a size of a series was repeated.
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
    /// True if [`RunMetricKind::Cost`] leaves out the calls that have no price.
    pub omits_unpriced_calls: bool,
    /// The share of the calls that succeeded, but have no token counts.
    pub uncounted_share: [f64; 2],
    pub model_change: Option<ModelChange>,
    /// True if `brooks record` wrote the new log, so that the user does not choose its columns.
    pub is_from_recorder: bool,
    /// True if both runs got their replies from a file. Nothing is then left to chance, so the totals are compared.
    pub is_rehearsal: bool,
    pub queueing: [Queueing; 2],
    pub steps: StepComparison,
}

impl RunComparison {
    /// Returns true if the times repeat so closely that the simulations of both runs can be compared.
    pub fn has_exact_times(&self) -> bool {
        self.is_mock && !self.has_jitter
    }

    /// Returns true if the runs have too few tasks for a pass.
    pub fn is_small(&self) -> bool {
        !self.is_mock && self.tasks[0].min(self.tasks[1]) < RunRecord::FEWEST_TASKS
    }

    pub fn metric(&self, kind: RunMetricKind) -> Option<&RunMetric> {
        self.metrics.iter().find(|metric| metric.figure == kind)
    }

    /// Returns the metric that decides the verdict, or `None` if the run passes.
    pub fn decisive(&self, allows_better: bool) -> Option<&RunMetric> {
        let better = if allows_better { None } else { self.first_with(CheckVerdict::Better) };
        let doubtful = self.metrics.iter().filter(|metric| metric.doubt.is_some()).min_by_key(|metric| metric.doubt);
        self.largest_loss().or(better).or(doubtful)
    }

    /// Returns the worse metric that has lost most. A program that fails or may have lost work comes before any other.
    fn largest_loss(&self) -> Option<&RunMetric> {
        let mut losses: Vec<&RunMetric> =
            self.metrics.iter().filter(|metric| metric.verdict == Some(CheckVerdict::Worse)).collect();
        let failure = losses.iter().find(|metric| {
            matches!(metric.figure, RunMetricKind::Ending | RunMetricKind::Completed) || metric.may_be_lost_work()
        });
        if let Some(&failure) = failure {
            return Some(failure);
        }

        // Tokens only matter by what they cost.
        if losses.iter().any(|metric| metric.figure == RunMetricKind::Cost) {
            losses.retain(|metric| !matches!(metric.figure, RunMetricKind::InputTokens | RunMetricKind::OutputTokens));
        }
        let largest = losses.iter().map(|metric| self.extent(metric)).fold(0.0, f64::max);
        losses.into_iter().find(|metric| self.extent(metric) >= NEARLY_LARGEST * largest)
    }

    /// Returns the size of a change, as the logarithm of its factor. The time outside the calls counts by its effect on
    /// the whole run.
    pub(super) fn extent(&self, metric: &RunMetric) -> f64 {
        let [before, now] = metric.values;
        let is_outside = metric.figure == RunMetricKind::OutsideCalls;
        let change = if is_outside { (now - before) / (self.seconds_before + before) } else { metric.change };
        math::ln_1p(change).abs()
    }

    /// Returns the steps of a recorded program that account for the change which decides the verdict.
    pub fn steps_behind_verdict(&self, allows_better: bool) -> Vec<StepCause> {
        let decisive =
            self.decisive(allows_better).filter(|metric| metric.verdict.is_some_and(CheckVerdict::is_change));
        let Some(metric) = decisive else { return Vec::new() };
        let figure = match metric.figure {
            RunMetricKind::Calls => StepFigure::Calls,
            RunMetricKind::Cost => StepFigure::Cost,
            RunMetricKind::InputTokens => StepFigure::InputTokens,
            RunMetricKind::OutputTokens => StepFigure::OutputTokens,
            RunMetricKind::Concurrency | RunMetricKind::Time | RunMetricKind::CallTime => StepFigure::Time,
            RunMetricKind::Ending | RunMetricKind::Completed | RunMetricKind::OutsideCalls => return Vec::new(),
        };
        let has_risen = metric.verdict == Some(CheckVerdict::Worse) && !metric.may_be_lost_work();
        let causes = self.steps.causes(figure, has_risen);
        if has_risen { self.with_added_calls(causes) } else { causes }
    }

    /// Names the calls of each step that accounts for a clear rise in the calls, because they explain its other losses.
    fn with_added_calls(&self, mut causes: Vec<StepCause>) -> Vec<StepCause> {
        let calls = self.metric(RunMetricKind::Calls);
        if !calls.is_some_and(|calls| calls.verdict == Some(CheckVerdict::Worse) && calls.change > 0.0) {
            return causes;
        }

        let is_rise = true;
        for added in self.steps.causes(StepFigure::Calls, is_rise) {
            if let Some(cause) = causes.iter_mut().find(|cause| cause.name == added.name) {
                *cause = added;
            }
        }
        causes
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

    /// Returns the concurrency, if it is not judged itself, but accounts for most of a clear change in the time.
    pub fn concurrency_behind_time(&self) -> Option<&RunMetric> {
        let time = self.metric(RunMetricKind::Time).filter(|time| time.verdict.is_some_and(CheckVerdict::is_change))?;
        let concurrency = self.metric(RunMetricKind::Concurrency).filter(|metric| metric.verdict.is_none())?;
        let explained_share = -math::ln_1p(concurrency.change) / math::ln_1p(time.change);
        (explained_share > 0.5).then_some(concurrency)
    }

    /// Returns the time of a call, if it accounts for most of a clear change in the time.
    pub fn call_time_behind_time(&self) -> Option<&RunMetric> {
        let time = self.metric(RunMetricKind::Time).filter(|time| time.verdict.is_some_and(CheckVerdict::is_change))?;
        let call = self.metric(RunMetricKind::CallTime)?;
        (math::ln_1p(call.change) / math::ln_1p(time.change) > 0.5).then_some(call)
    }

    /// Returns the rise in the time of a call, if it is clear and accounts for most of a rise in the time per task.
    pub fn slower_calls(&self) -> Option<f64> {
        let call = self.metric(RunMetricKind::CallTime)?;
        let time = self.metric(RunMetricKind::Time)?;
        let [lowest, _] = call.interval?;
        (lowest > 0.0 && 2.0 * math::ln_1p(call.change) > math::ln_1p(time.change)).then_some(call.change)
    }
}
