//! The section `run` of a baseline.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::table_settings::TableSettings;
use crate::experiment::program_steps::ProgramSteps;
use crate::trace::series::ProgramEnding;

pub(super) const NANODOLLARS_PER_DOLLAR: f64 = 1e9;

/// One logged run of a pool or a team.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct RunRecord {
    /// `None` if the log does not show how many workers there were.
    pub workers: Option<usize>,
    /// Set if the log is a table, whose columns and kind may have been guessed.
    pub reading: Option<TableSettings>,
    /// True if the recorder numbered the tasks. Numbers follow the order of the starts, so they identify no task in
    /// another run, and are not stored.
    #[serde(default)]
    pub(in crate::experiment::baseline) numbered: bool,
    /// False if a call with tokens has no price.
    pub(in crate::experiment::baseline) priced: bool,
    /// The tokens of the calls without a price. A baseline may lack this field and the next two.
    #[serde(default)]
    pub(in crate::experiment::baseline) unpriced_tokens: u64,
    /// The number of calls that succeeded, but lack a token count.
    #[serde(default)]
    pub(in crate::experiment::baseline) uncounted_calls: Option<u64>,
    /// The models that replied, each with true if any of its calls has a known cost.
    #[serde(default)]
    pub(in crate::experiment::baseline) models: BTreeMap<String, bool>,
    /// All refusals, including those without a task id.
    pub(in crate::experiment::baseline) refusals: u64,
    /// How the program ended, if the log says so.
    #[serde(default)]
    pub ending: Option<ProgramEnding>,
    /// The time before the first call and after the last, if the log has it.
    #[serde(default)]
    pub(in crate::experiment::baseline) outside_us: Option<u64>,
    /// The processor time of the whole program, if the log has it.
    #[serde(default)]
    pub(in crate::experiment::baseline) cpu_us: Option<u64>,
    /// The input tokens that repeat the replies of other tasks, if they were counted.
    #[serde(default)]
    pub(in crate::experiment::baseline) quoted_tokens: Option<u64>,
    /// Empty unless `brooks record` has named the steps.
    #[serde(default)]
    pub(in crate::experiment::baseline) steps: ProgramSteps,
    /// Sorted by id. Tasks without an id come first, in the order of the log.
    pub(in crate::experiment::baseline) tasks: Vec<TaskRecord>,
    /// The number of runs that the tasks come from. A baseline stores each run separately.
    #[serde(skip, default = "single_run")]
    pub(in crate::experiment::baseline) runs: usize,
}

fn single_run() -> usize {
    1
}

/// The sums over the calls of one task. Failed attempts are calls, but refusals are not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "TaskRow", from = "TaskRow")]
pub(in crate::experiment::baseline) struct TaskRecord {
    /// The hash of the id. A call without an id is a task of its own.
    pub(super) id: Option<u64>,
    pub(super) calls: u64,
    pub(super) refusals: u64,
    pub(super) input_tokens: u64,
    pub(super) output_tokens: u64,
    pub(super) nanodollars: u64,
    /// What the calls would have cost without the prompt cache.
    pub(super) uncached_nanodollars: u64,
    /// The duration of the calls.
    pub(super) work_us: u64,
    /// The task's share of the run. Running calls share each moment equally, and a pause belongs to the next call.
    pub(super) clock_us: u64,
    /// True if the last attempt failed.
    pub(super) failed: bool,
    /// True if a call succeeded, but lacks a token count.
    pub(super) has_uncounted_call: bool,
}

impl TaskRecord {
    /// Returns true if the task's tokens, and so its cost, are too low or missing.
    pub(super) fn lacks_token_counts(&self) -> bool {
        self.has_uncounted_call || calls_if_without_tokens(self) > 0
    }
}

/// A task as it is stored: an array without keys, which keeps the baseline of a large run small.
#[derive(Serialize, Deserialize)]
struct TaskRow(
    Option<u64>,
    u64,
    u64,
    u64,
    u64,
    u64,
    u64,
    u64,
    u64,
    bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")] bool,
);

impl From<TaskRecord> for TaskRow {
    fn from(task: TaskRecord) -> TaskRow {
        TaskRow(
            task.id,
            task.calls,
            task.refusals,
            task.input_tokens,
            task.output_tokens,
            task.nanodollars,
            task.uncached_nanodollars,
            task.work_us,
            task.clock_us,
            task.failed,
            task.has_uncounted_call,
        )
    }
}

impl From<TaskRow> for TaskRecord {
    fn from(row: TaskRow) -> TaskRecord {
        TaskRecord {
            id: row.0,
            calls: row.1,
            refusals: row.2,
            input_tokens: row.3,
            output_tokens: row.4,
            nanodollars: row.5,
            uncached_nanodollars: row.6,
            work_us: row.7,
            clock_us: row.8,
            failed: row.9,
            has_uncounted_call: row.10,
        }
    }
}

impl RunRecord {
    /// With fewer tasks than this, their spread is too uncertain for a check to pass.
    pub const FEWEST_TASKS: usize = 20;

    pub fn task_count(&self) -> usize {
        self.tasks.len()
    }

    pub fn failed_tasks(&self) -> usize {
        self.tasks.iter().filter(|task| task.failed).count()
    }

    /// Returns true if the log names the task of any call.
    pub fn has_ids(&self) -> bool {
        self.numbered || self.tasks.iter().any(|task| task.id.is_some())
    }

    pub fn has_tokens(&self) -> bool {
        self.tasks.iter().any(|task| task.input_tokens > 0 || task.output_tokens > 0)
    }

    /// Returns true if a check can compare the cost in dollars.
    pub fn has_cost(&self) -> bool {
        self.priced && self.sum(|task| task.nanodollars) > 0.0
    }

    /// Returns the time from the start of the first call to the end of the last.
    pub fn seconds(&self) -> f64 {
        // The shares of the tasks are rounded, so their sum is not exact to the microsecond.
        (self.per_run(|task| task.clock_us) / 1e3).round() / 1e3
    }

    /// Returns true if the run has timed calls, and its ids are in order.
    pub(in crate::experiment::baseline) fn is_valid(&self) -> bool {
        let is_timed = self.tasks.iter().any(|task| task.calls > 0 && task.work_us > 0 && task.clock_us > 0);
        is_timed && self.tasks.is_sorted_by_key(|task| task.id)
    }

    /// Returns true if both runs have the same tasks. Costs are ignored, because they also depend on the prices.
    pub fn has_same_tasks(&self, other: &RunRecord) -> bool {
        let [own, others] = [self, other].map(|run| run.tasks_by_tokens().into_iter().map(without_cost));
        own.eq(others)
    }

    /// Returns true if `now` has the same tasks and costs, and agrees with all other facts that this record holds.
    pub(super) fn is_repeated_by(&self, now: &RunRecord) -> bool {
        let held = RunRecord {
            ending: self.ending.and(now.ending),
            outside_us: self.outside_us.and(now.outside_us),
            cpu_us: self.cpu_us.and(now.cpu_us),
            quoted_tokens: self.quoted_tokens.and(now.quoted_tokens),
            steps: self.steps.clone(),
            tasks: self.tasks.clone(),
            ..now.clone()
        };
        *self == held && self.tasks_by_tokens() == now.tasks_by_tokens()
    }

    /// Returns true if both runs have the same calls, tokens, cost and span.
    pub(super) fn has_same_totals(&self, other: &RunRecord) -> bool {
        let amounts: [fn(&TaskRecord) -> u64; 4] =
            [|task| task.calls, |task| task.input_tokens, |task| task.output_tokens, |task| task.work_us];
        let difference = |amount| (self.sum(amount) - other.sum(amount)).abs();
        // The cost and the share of the span are rounded for each task, and the calls may form other tasks.
        let rounding = self.tasks.len().max(other.tasks.len()) as f64;

        self.refusals == other.refusals
            && self.models == other.models
            && amounts.into_iter().all(|amount| difference(amount) == 0.0)
            && difference(|task| task.nanodollars) <= rounding
            && difference(|task| task.clock_us) <= rounding
    }

    /// Returns the tasks in an order that does not depend on when they ran.
    pub(super) fn tasks_by_tokens(&self) -> Vec<&TaskRecord> {
        let mut tasks: Vec<&TaskRecord> = self.tasks.iter().collect();
        tasks.sort_by_key(|task| (task.id, task.output_tokens, task.input_tokens));
        tasks
    }

    pub(super) fn sum(&self, amount: fn(&TaskRecord) -> u64) -> f64 {
        self.tasks.iter().map(|task| amount(task) as f64).sum()
    }

    pub(super) fn per_run(&self, amount: fn(&TaskRecord) -> u64) -> f64 {
        self.sum(amount) / self.runs as f64
    }

    pub(super) fn sort_tasks(&mut self) {
        self.tasks.sort_by_key(|task| task.id);
    }

    /// Returns the cost of a run in dollars, unless a call lacks a price or a token count.
    pub(super) fn complete_cost(&self) -> Option<f64> {
        let is_complete = self.priced && self.uncounted_calls == Some(0);
        is_complete.then(|| self.per_run(|task| task.nanodollars) / NANODOLLARS_PER_DOLLAR)
    }

    /// Returns the share of the tokens that are known to have a price.
    pub(super) fn priced_share(&self) -> f64 {
        let is_unknown = !self.priced && self.unpriced_tokens == 0;
        if is_unknown || self.sum(|task| task.nanodollars) == 0.0 {
            return 0.0;
        }
        let tokens = self.sum(|task| task.input_tokens.saturating_add(task.output_tokens));
        1.0 - self.unpriced_tokens as f64 / tokens
    }

    /// Returns the share of each run's calls that succeeded, but lack a token count. If a run does not state their
    /// number, only the tasks without any tokens count, in both runs.
    pub(super) fn uncounted_shares(runs: [&RunRecord; 2]) -> [f64; 2] {
        let counts = match runs.map(|run| run.uncounted_calls) {
            [Some(before), Some(now)] => [before as f64, now as f64],
            _ => runs.map(|run| run.sum(calls_if_without_tokens)),
        };
        [0, 1].map(|side| counts[side] / runs[side].sum(|task| task.calls))
    }
}

fn calls_if_without_tokens(task: &TaskRecord) -> u64 {
    if task.failed || task.input_tokens > 0 || task.output_tokens > 0 { 0 } else { task.calls }
}

fn without_cost(task: &TaskRecord) -> TaskRecord {
    TaskRecord { nanodollars: 0, uncached_nanodollars: 0, has_uncounted_call: false, ..*task }
}
