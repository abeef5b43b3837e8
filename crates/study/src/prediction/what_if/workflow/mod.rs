//! Interprets the sweep of a workflow: the concurrency to use, other changes to try, the questions that the recording
//! leaves open, and the highest possible load.
//!
//! A workflow is an application whose requests each make several model calls. Its team size is its concurrency: the
//! number of steps of a request that may run at once. Under load, many requests arrive over time in one run.
//!
//! A point is one combination of the sweep's values, and a row is the result of a point. A curve is a set of rows that
//! differ only in concurrency. Each curve has a best row. That row is also the advised row, unless too many of its
//! requests fail or the recording is too uncertain for any advice.

mod alternative;
mod capacity;
mod graph_warnings;
mod open_pool;
mod overload;
mod question;
mod ranges;
mod recorded;
mod recovery;
mod row;
mod sampling;
mod servers;
mod slots;
mod slow_requests;
mod stamps;
mod suggestions;

pub use alternative::AlternativeAnswer;
pub use capacity::{Capacity, LoadTrial, TOLERATED_FAILURES};
pub use overload::Overload;
pub use question::{RANGED, RequestStats};
pub use ranges::{Doubt, TimeRanges};
pub use recorded::RecordedWorkflow;
pub use recovery::{MAX_ADVISED_FAILURES, RecoveryChoice};
pub use row::WorkflowRow;
pub use sampling::{FEWEST_FOR_INTERVAL, NARROW};
pub use slots::{SlotAdvice, SlotFindings};
pub use slow_requests::{SlowRequests, SlowStep};
pub use suggestions::{Suggestion, Suggestions, WorkflowChange};

use self::graph_warnings::GraphWarnings;
use self::question::Question;
use self::servers::ServerFindings;
use self::stamps::StampErrors;
use crate::experiment::advice::{AdviceGoal, Candidate, Contest, QUALITY_TOLERANCE, choose};
use crate::experiment::causes::Diagnosis;
use crate::experiment::program_steps::ProgramSteps;
use crate::experiment::replication::runner;
use crate::experiment::result::is_agents;
use crate::experiment::{PointResult, Sweep, SweepResult};
use crate::prediction::what_if::Reproduction;
use crate::problem::Problems;
use crate::scaling::proportion::MAJORITY;
use crate::scenario::{Baseline, NamedStep, Node, RecordedRuns, ResolvedWorkflow, ScenarioFile, StepTotals, TEAM_SIZE};
use crate::trace::BillCheck;
use crate::trace::ledger::Ledger;
use crate::trace::pool::{FittedLimit, WorkerPool};
use crate::trace::series::ProgramEnding;
use crate::trace::workflow::Workflow;
use std::sync::Arc;

/// Relative differences below this read as "the same".
const SAME_TOLERANCE: f64 = 0.005;
/// There is no advice on a pool whose simulation misses the recorded time by more than this share. On recordings of
/// real tools, this limit blocked no right answer.
const MAX_POOL_ERROR: f64 = 0.15;

/// The rows of a sweep of a workflow with the conclusions from them.
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the sweep")]
pub struct WorkflowSweep {
    pub result: SweepResult,
    /// In the order of the result's rows.
    pub rows: Vec<WorkflowRow>,
    /// A pair for each curve: the indices of its rows by rising concurrency, and the index of its advised row. Every
    /// output takes its advice from here.
    pub curves: Vec<(Vec<usize>, Option<usize>)>,
    /// The best row of each curve, even if it is not advised. `None` if no run of the curve completed.
    pub best: Vec<Option<usize>>,
    /// The recorded requests beside their simulation. `None` for a handwritten workflow.
    pub recorded: Option<RecordedWorkflow>,
    pub workflow: ResolvedWorkflow,
    pub roles: Vec<String>,
    /// The most steps of a request that can run at once, over all points of the sweep.
    pub widest: usize,
    /// The highest concurrency of a row that can be compared with a measurement. The report fills this in.
    pub widest_measured: Option<u32>,
    /// The sizes of a pool that were added to its default sizes in order to meet a deadline.
    pub searched_sizes: Vec<u32>,
    pub gustafson: Option<GustafsonCheck>,
    /// The reason for the advice, if `impose` replaced the advised row to meet the user's own goal.
    pub reason: Option<String>,
    /// True if no size meets that goal, which the `reason` then says.
    pub misses_goal: bool,
    /// True if the scenario changes roles, tools or prices, so that no row is the recording.
    pub is_changed: bool,
    /// True if the scenario changes a model or cuts a loop short, which can change the answers.
    pub affects_quality: bool,
    /// The models that a role is moved to or from, and of which no call was recorded.
    pub unknown_speeds: Vec<String>,
    /// The diagnosis of the [`WorkflowSweep::focus_row`].
    pub diagnosis: Option<Diagnosis>,
    /// What to try on the [`WorkflowSweep::current_row`].
    pub suggestions: Option<Suggestions>,
    pub slow_requests: Option<SlowRequests>,
    /// The time and cost of each step, if only the concurrency varies.
    pub steps: Option<StepTotals>,
    /// The steps of a program of `brooks record`, as they were recorded.
    pub program_steps: ProgramSteps,
    /// The warnings about the assumptions that were made to turn the recording into a graph of steps.
    pub graph_warnings: GraphWarnings,
    pub servers: ServerFindings,
    pub slots: SlotFindings,
    /// True for each row whose cost is unknown, because some of its calls have no price.
    pub is_unpriced: Vec<bool>,
    /// The reasons to doubt the recorded cost.
    pub bill: BillCheck,
    /// `None` for a handwritten workflow.
    pub ledger: Option<Ledger>,
    /// True if the scenario sets or sweeps `rate_limits`.
    pub states_limits: bool,
    pub alternative: Option<AlternativeAnswer>,
    /// The logged rate of a pool whose client may have retried refused calls. No larger pool is then advised.
    pub hidden_limit: Option<FittedLimit>,
}

/// The time of a request for two numbers of items, each with a concurrency equal to its items. Gustafson's law assumes
/// that the two times are equal.
pub struct GustafsonCheck {
    pub items: [u32; 2],
    pub seconds: [f64; 2],
}

/// The time of a job whose threads may either take independent tasks or follow chains.
pub struct BothAnswers {
    /// The best number of workers if the calls are independent.
    pub workers: u32,
    pub independent_s: f64,
    pub chained_s: f64,
}

impl WorkflowSweep {
    /// Interprets the result of a sweep, with a few more simulations. Returns `None` if the scenario is not a workflow.
    ///
    /// # Errors
    ///
    /// If the scenario of a row or of the recording is invalid.
    pub fn new(
        file: &ScenarioFile,
        sweep: &Sweep<'_>,
        result: &SweepResult,
    ) -> Result<Option<WorkflowSweep>, Problems> {
        let Some(workflow) = file.workflow() else { return Ok(None) };
        let question = Question { file, sweep };
        let recording = workflow.recording();
        let result = &question.with_percentiles(result);

        let mut rows = interpret_rows(question, result, recording.map(Arc::as_ref))?;
        let servers = ServerFindings::new(question, recording.map(Arc::as_ref), &mut rows);
        let ledger = file.ledger();
        if let Some((runs, ledger)) = recording.zip(ledger.as_ref()) {
            add_stamp_ranges(runs, ledger, result, &mut rows);
        }

        let CurveChoices { curves, best } = choose_rows(question, result, &rows);
        let slots = SlotFindings::new(question, result, &rows, &best);

        let widest = rows.iter().map(|row| row.widest).fold(workflow.widest, usize::max);
        let replications = result.rows.iter().map(|row| row.runs).min().unwrap_or(1);
        let varies_only_concurrency = result.axes.iter().all(|path| is_agents(path));
        let recorded_items = recording.and_then(|runs| runs.likely().find_map(Workflow::items));
        let mut answer = WorkflowSweep {
            result: result.clone(),
            rows,
            curves,
            best,
            recorded: recording.map(|runs| RecordedWorkflow::new(file.name(), runs, replications)).transpose()?,
            workflow: workflow.clone(),
            roles: workflow.roles(),
            widest,
            widest_measured: None,
            searched_sizes: Vec::new(),
            gustafson: GustafsonCheck::new(question, recorded_items),
            reason: None,
            misses_goal: false,
            is_unpriced: unpriced_rows(workflow, result),
            is_changed: ["roles", "tools", "prices"].into_iter().any(|key| is_set_or_swept(question, key)),
            affects_quality: question.changes_roles(&["model", "max_rounds"]),
            unknown_speeds: workflow.unknown_speeds(file.root(), sweep.axes()),
            diagnosis: None,
            suggestions: None,
            states_limits: is_set_or_swept(question, "rate_limits"),
            alternative: if question.has_load() {
                None
            } else {
                recording.and_then(|runs| AlternativeAnswer::find(runs, &result.rows))
            },
            hidden_limit: hidden_limit(question),
            bill: file.check_bill(),
            ledger,
            steps: if varies_only_concurrency { workflow.totals() } else { None },
            program_steps: recording.map_or_default(|runs| ProgramSteps::new(&runs.traces, &file.recording_prices())),
            graph_warnings: recording.map_or_default(|runs| GraphWarnings::new(question, runs)),
            servers,
            slots,
            slow_requests: recording.and_then(|runs| SlowRequests::of(runs)),
        };

        if file.baseline() == Baseline::Own {
            let baseline = if workflow.pool().is_some() { "self: one worker" } else { "self: a concurrency of 1" };
            baseline.clone_into(&mut answer.result.baseline);
        }
        if workflow.pool().is_some() {
            answer.mark_larger_pools(question);
        }
        answer.finish_advice(question);
        Ok(Some(answer))
    }

    /// Removes the advice if the recording cannot support it. Adds the diagnosis and the suggestions if the simulation
    /// reproduces the recording.
    fn finish_advice(&mut self, question: Question<'_>) {
        if self.is_unreliable() {
            self.withhold_advice();
            return;
        }

        if self.is_unreproduced() || self.depends_on_unknown_sharing() || self.both_answers().is_some() {
            self.withhold_advice();
        }
        self.suggestions = self.suggest(question);
        self.diagnosis = self.diagnose(question.sweep);
    }

    /// Returns true if the advice depends on whether calls share a server, which the recording leaves open. For a pool,
    /// a doubt about sizes below the best one does not count.
    pub fn depends_on_unknown_sharing(&self) -> bool {
        if self.servers.open.is_none() {
            return false;
        }
        let best_size = self.best_rows().map(|row| self.result.rows[row].agents).min().unwrap_or(0);
        let mut rows = self.rows.iter().zip(&self.result.rows);
        self.pool().is_none() || rows.any(|(row, point)| point.agents >= best_size && row.range().is_some())
    }

    /// Returns both answers if the advice depends on whether the calls of a thread form a chain.
    pub fn both_answers(&self) -> Option<BothAnswers> {
        let (runs, other) = self.workflow.recording().zip(self.alternative)?;
        let size = |row: usize| self.result.rows[row].agents;
        let best = self.best_rows().find(|&row| runs.relies_on_independence(size(row)));
        if self.pool().is_some() {
            let independent_s = self.result.rows[best?].makespan()?.mean;
            return Some(BothAnswers { workers: size(best?), independent_s, chained_s: other.seconds });
        }

        let may_be_pool = self.graph_warnings.may_have_pools && runs.relies_on_independence(other.workers);
        let is_open = !self.graph_warnings.is_order_stated && (best.is_some() || may_be_pool);
        let chained_s = self.recorded.as_ref()?.stats.mean()?;
        is_open.then_some(BothAnswers { workers: other.workers, independent_s: other.seconds, chained_s })
    }

    /// Marks the sizes beyond the log of a pool. Only the rows of a sweep come with that mark.
    fn mark_larger_pools(&mut self, question: Question<'_>) {
        for (number, row) in self.result.rows.iter_mut().enumerate() {
            let Some(team) = question.file.logged_team_at(&question.sweep.point(number)) else { continue };
            row.is_extrapolated = team.is_extrapolated();
        }
    }

    /// Studies what holds back the focus row. If the suggestions are for that row, they say what halving a step saves.
    fn diagnose(&self, sweep: &Sweep<'_>) -> Option<Diagnosis> {
        let result = &self.result;
        let runs_of_sweep = result.rows.iter().map(|row| row.runs as u64).sum();
        let number = self.focus_row()?;
        let row = &result.rows[number];

        let suggestions = self.suggestions.as_ref().filter(|suggestions| suggestions.row == number);
        let halved_steps = suggestions.map(|suggestions| suggestions.halved_steps.as_slice());
        sweep.focus().source.study((&result.axes, &row.axes), runs_of_sweep, |team| {
            team.diagnose_with_steps(row.runs as u64, halved_steps)
        })
    }

    /// Returns the row to which [`WorkflowSweep::saving`] applies. It is that of the suggestions, so that both agree.
    pub fn row_of_savings(&self) -> Option<usize> {
        self.suggestions.as_ref().map(|suggestions| suggestions.row).or_else(|| self.focus_row())
    }

    /// Returns the share of a request's time that halving a step saves, if that was simulated.
    pub fn saving(&self, step: &NamedStep) -> Option<f64> {
        let effects = match &self.suggestions {
            Some(suggestions) => &suggestions.halved_steps,
            None => &self.diagnosis.as_ref()?.roles,
        };
        let (_, effect) = effects.iter().find(|(other, _)| other == step)?;
        Some(effect.time.estimate.max(0.0))
    }

    /// Tries single changes on the current row. A higher concurrency is among them only if no row's time is in doubt.
    fn suggest(&self, question: Question<'_>) -> Option<Suggestions> {
        let row = self.current_row().filter(|&row| !self.rows[row].has_growing_queue())?;
        let has_doubts = self.rows.iter().any(|row| row.range().is_some());
        // The table of a pool already shows its larger sizes.
        let offers_none = has_doubts || self.pool().is_some() || self.both_answers().is_some();
        let higher_concurrency = if offers_none { None } else { self.concurrency_above(row) };
        Suggestions::new(question, (row, &self.rows[row]), &self.result.rows[row], higher_concurrency)
    }

    /// Returns a concurrency higher than that of `row`: a best row's, or else the most steps that can run at once.
    fn concurrency_above(&self, row: usize) -> Option<u32> {
        let concurrency = |row: usize| self.result.rows[row].agents;
        let mut candidates = self.best_rows().map(concurrency).chain([self.widest as u32]);
        candidates.find(|&candidate| candidate > concurrency(row))
    }

    /// Returns the worker pool that was recorded, if the recording is one.
    pub fn pool(&self) -> Option<&WorkerPool> {
        self.workflow.pool()
    }

    /// Removes the advice from every output.
    pub(crate) fn withhold_advice(&mut self) {
        for (_, advised) in &mut self.curves {
            *advised = None;
        }
        self.slots.advice.clear();
    }

    /// Makes the row with this concurrency the best row, and also the advised row unless the advice is withheld.
    ///
    /// Returns false and changes nothing if there is not exactly one curve, if the curve has no such row, or if the row
    /// is under load. Under load, a row is judged by the time of a request and not by the time of the whole run.
    pub fn impose(&mut self, concurrency: u32, reason: String) -> bool {
        let [(curve, advised)] = &mut self.curves[..] else { return false };
        let row = curve.iter().copied().find(|&row| self.result.rows[row].agents == concurrency);
        let Some(row) = row.filter(|&row| self.rows[row].rate.is_none()) else { return false };

        if advised.is_some() {
            *advised = Some(row);
        }
        self.best[0] = Some(row);
        self.reason = Some(reason);
        true
    }

    /// Withdraws all advice, because no size meets the user's own goal. The `reason` says so.
    pub fn refuse(&mut self, reason: String) {
        for (_, advised) in &mut self.curves {
            *advised = None;
        }
        self.misses_goal = true;
        self.reason = Some(reason);
    }

    /// Returns the advised row of each curve that has one.
    pub fn advised(&self) -> impl Iterator<Item = usize> + Clone {
        self.curves.iter().filter_map(|(_, advised)| *advised)
    }

    /// Returns the best row of each curve that has one, advised or not.
    pub fn best_rows(&self) -> impl Iterator<Item = usize> + Clone {
        self.best.iter().flatten().copied()
    }

    /// Returns the row to diagnose: the middle one in the list of the rows with the advised number of slots, or else in
    /// the list of the best rows.
    pub fn focus_row(&self) -> Option<usize> {
        let mut candidates: Vec<usize> = self.slots.advice.iter().filter_map(|advice| advice.advised).collect();
        if candidates.is_empty() {
            // The times of a row with a growing queue explain nothing.
            candidates = self.best_rows().filter(|&row| !self.rows[row].has_growing_queue()).collect();
        }
        candidates.get(candidates.len() / 2).copied()
    }

    /// Returns the row that represents the workflow as it runs today: the row with the recorded concurrency, or else
    /// the best one. Returns `None` unless there is exactly one curve.
    pub fn current_row(&self) -> Option<usize> {
        let [(curve, _)] = &self.curves[..] else { return None };
        let recorded_concurrency = self.recorded.as_ref().map(|recorded| recorded.reproduction.agents);
        let mut timed = curve.iter().copied().filter(|&row| self.rows[row].seconds.is_some());
        timed.find(|&row| Some(self.result.rows[row].agents) == recorded_concurrency).or(self.best[0])
    }

    /// Returns the recorded figures to show beside a row. Returns `None` if the row equals the unchanged simulation but
    /// not the recording, because that difference is an error of the simulation and not the effect of a change.
    pub fn recorded_beside(&self, row: usize) -> Option<RequestStats> {
        let recorded = self.recorded.as_ref()?;
        let row = &self.rows[row];
        let is_simulation_error = has_stats(row, &recorded.unchanged) && !has_stats(row, &recorded.compared);
        if is_simulation_error { None } else { Some(recorded.compared) }
    }

    /// Returns true if the simulation misses the recorded time at the recorded concurrency.
    pub fn is_unreliable(&self) -> bool {
        self.reproduction_of_calls().is_some_and(|reproduction| reproduction.misses())
    }

    /// Compares the recording with its simulation, without the time outside the calls, which is copied and never wrong.
    fn reproduction_of_calls(&self) -> Option<Reproduction> {
        let whole = &self.recorded.as_ref()?.reproduction;
        let outside = self.workflow.seconds_outside_calls();
        let (recorded, simulated) = whole.seconds;
        Some(Reproduction { seconds: (recorded - outside, simulated - outside), ..*whole })
    }

    /// Returns how a recorded program ended, unless it succeeded.
    pub fn unfinished_ending(&self) -> Option<ProgramEnding> {
        let traces = self.workflow.recording()?.traces.iter();
        traces.filter_map(|trace| trace.header.launch().ending).find(|ending| *ending != ProgramEnding::SUCCESS)
    }

    /// Returns true if there is no advice, because the simulation misses the recorded time. The limit for a pool is
    /// stricter than that of [`Self::is_unreliable`], which also marks the rows.
    pub fn is_unreproduced(&self) -> bool {
        let Some((recorded, simulated)) = self.reproduction_of_calls().map(|reproduction| reproduction.seconds) else {
            return false;
        };
        self.is_unreliable() || (self.pool().is_some() && (simulated - recorded).abs() > MAX_POOL_ERROR * recorded)
    }

    /// Returns true if each of the best rows is overloaded, or fails most of its requests.
    pub fn mostly_fails(&self) -> bool {
        let mut best = self.best_rows().map(|row| &self.rows[row]);
        best.all(|row| row.is_overloaded() || row.stats.failed_share > MAJORITY)
    }
}

/// Applies only the rules that advise a concurrency and slots. Returns the rows that compete and the advised row, for
/// each curve or, if slots are swept, for each combination of the other axes.
///
/// The rows may come from an earlier version of the scenario. Each is therefore overloaded only if it says so itself.
pub(crate) fn advise_rows(file: &ScenarioFile, sweep: &Sweep<'_>, result: &SweepResult) -> Option<Vec<Contest>> {
    let recording = file.workflow()?.recording();
    let question = Question { file, sweep };
    let mut rows = interpret_rows(question, result, recording.map(Arc::as_ref)).ok()?;
    for (row, point) in rows.iter_mut().zip(&result.rows) {
        let is_overloaded = point.load.is_some_and(|load| load.is_overloaded);
        for demand in &mut row.demands {
            demand.is_overloaded = is_overloaded;
        }
    }

    let CurveChoices { curves, best } = choose_rows(question, result, &rows);
    let by_slots = SlotFindings::new(question, result, &rows, &best).advice;
    if by_slots.is_empty() {
        return Some(curves);
    }
    Some(by_slots.into_iter().map(|advice| (advice.rows, advice.advised)).collect())
}

/// Interprets each row of a result in terms of its requests.
fn interpret_rows(
    question: Question<'_>,
    result: &SweepResult,
    recording: Option<&RecordedRuns>,
) -> Result<Vec<WorkflowRow>, Problems> {
    let numbers: Vec<usize> = (0..result.rows.len()).collect();
    let rows = runner::map(&numbers, |&number| WorkflowRow::new(question, number, &result.rows[number], recording));
    rows.into_iter().collect()
}

/// Gives each row the ranges that follow from uncertain time stamps, if the recording has such.
fn add_stamp_ranges(runs: &RecordedRuns, ledger: &Ledger, result: &SweepResult, rows: &mut [WorkflowRow]) {
    let Some(stamps) = ledger.stamps.filter(|stamps| stamps.is_uncertain()) else { return };
    let errors = StampErrors::new(runs, stamps);
    for (row, point) in rows.iter_mut().zip(&result.rows) {
        errors.apply_to(row, point.agents);
    }
}

/// The values for the fields of `WorkflowSweep` with the same names.
struct CurveChoices {
    curves: Vec<(Vec<usize>, Option<usize>)>,
    best: Vec<Option<usize>>,
}

/// Finds the best row of each curve, and advises that row unless it is overloaded.
fn choose_rows(question: Question<'_>, result: &SweepResult, rows: &[WorkflowRow]) -> CurveChoices {
    let recorded_concurrency = question.file.recording().map_or(1, |runs| runs.width());
    let largest_advised = if hidden_limit(question).is_some() { recorded_concurrency } else { u32::MAX };

    let shared_seconds = question.file.seconds_outside_calls();

    let mut curves = Vec::new();
    let mut best = Vec::new();
    for curve in result.curves() {
        let indices: Vec<usize> = curve.rows.into_iter().filter_map(|row| index_of(result, row)).collect();
        let allowed = indices.iter().skip(1).take_while(|&&row| result.rows[row].agents <= largest_advised).count() + 1;
        let best_of_curve = best_row(&indices[..allowed.min(indices.len())], rows, shared_seconds, |row| {
            result.rows[row].agents >= recorded_concurrency
        });
        let advised =
            best_of_curve.filter(|&row| !rows[row].is_overloaded() && result.rows[row].agents <= largest_advised);
        curves.push((indices, advised));
        best.push(best_of_curve);
    }
    CurveChoices { curves, best }
}

/// Returns the limit that a pool's log may hide, unless the user has described the provider.
fn hidden_limit(question: Question<'_>) -> Option<FittedLimit> {
    let has_servers = question.file.root().key("servers").is_some_and(|servers| !servers.items().is_empty());
    if has_servers || is_set_or_swept(question, "rate_limits") {
        None
    } else {
        question.file.recording()?.hidden_limit()
    }
}

fn index_of(result: &SweepResult, row: &PointResult) -> Option<usize> {
    result.rows.iter().position(|other| std::ptr::eq(other, row))
}

fn is_set_or_swept(question: Question<'_>, key: &str) -> bool {
    question.file.root().key(key).is_some() || question.sweep.axes().iter().any(|axis| axis.path.starts_with(key))
}

/// Returns for each row whether its cost is unknown. An axis of prices or models can supply the missing prices.
fn unpriced_rows(workflow: &ResolvedWorkflow, result: &SweepResult) -> Vec<bool> {
    let is_unpriced = |row: &PointResult| workflow.has_partial_cost && !row.is_priced_by_axis(&result.axes);
    result.rows.iter().map(is_unpriced).collect()
}

/// Returns true if a row has the same cost as `other`, and the same percentiles or, without percentiles, the same mean.
fn has_stats(row: &WorkflowRow, other: &RequestStats) -> bool {
    let agree = |a: Option<f64>, b: Option<f64>| is_same(a.unwrap_or(0.0), b.unwrap_or(0.0));
    let own = &row.stats;
    let has_same_times = if row.has_percentiles {
        agree(own.p50(), other.p50()) && agree(own.p95(), other.p95())
    } else {
        agree(own.mean(), other.mean())
    };
    has_same_times && agree(own.cost, other.cost)
}

/// Returns true if two figures differ so little that they read as the same.
pub fn is_same(one: f64, other: f64) -> bool {
    (one - other).abs() <= SAME_TOLERANCE * one.max(other)
}

/// Returns the row with the lowest concurrency that meets three conditions:
///
/// - Its requests fail about as rarely as those of any row of the curve. Such rows are the candidates.
/// - It is nearly as fast as the fastest candidate.
/// - It is no slower than the candidate that stands for the recording. That is the first candidate for which
///   `reaches_recorded` holds, or else the last candidate.
///
/// The `shared_seconds` are part of every row's time, and do not count.
fn best_row(
    curve: &[usize],
    rows: &[WorkflowRow],
    shared_seconds: f64,
    reaches_recorded: impl Fn(usize) -> bool,
) -> Option<usize> {
    let candidates = most_reliable_rows(curve, rows)?;
    let recorded_row = *candidates.iter().find(|&&row| reaches_recorded(row)).or(candidates.last())?;

    // The 95th percentile can belong to a path without parallel steps, so without load the mean time must be fast
    // enough too.
    let by_judged_time = first_fast_enough(&candidates, rows, recorded_row, |row| Some(row.seconds? - shared_seconds));
    let by_mean =
        first_fast_enough(&candidates, rows, recorded_row, |row| Some(mean_without_load(row)? - shared_seconds));

    // The later position is the higher concurrency, and `None` is less than any position.
    let position = by_judged_time.max(by_mean)?;
    Some(candidates[position])
}

/// Returns the rows of a curve whose share of failed requests is within `QUALITY_TOLERANCE` of the lowest share. Rows
/// without a completed run are left out, and so are rows beyond their capacity unless all are. Returns `None` if no
/// run of the curve completed.
fn most_reliable_rows(curve: &[usize], rows: &[WorkflowRow]) -> Option<Vec<usize>> {
    let mut completed: Vec<usize> = curve.iter().copied().filter(|&row| rows[row].seconds.is_some()).collect();
    if completed.iter().any(|&row| !rows[row].exceeds_capacity()) {
        completed.retain(|&row| !rows[row].exceeds_capacity());
    }

    let failed_share = |row: usize| rows[row].stats.failed_share;
    let lowest_failed_share = completed.iter().copied().map(failed_share).reduce(f64::min)?;
    Some(completed.into_iter().filter(|&row| failed_share(row) <= lowest_failed_share + QUALITY_TOLERANCE).collect())
}

/// Returns the position in `candidates` of the first row that is nearly as fast as the fastest candidate, and no slower
/// than `recorded_row`. `time` selects the time to compare.
fn first_fast_enough(
    candidates: &[usize],
    rows: &[WorkflowRow],
    recorded_row: usize,
    time: impl Fn(&WorkflowRow) -> Option<f64>,
) -> Option<usize> {
    let as_recorded = time(&rows[recorded_row])? * (1.0 + SAME_TOLERANCE);

    // The rows are in the order of their concurrency, and a higher one makes the same calls, so costs do not count.
    let mut teams = Vec::new();
    for (position, &row) in (0..).zip(candidates) {
        let seconds = time(&rows[row]).unwrap_or(f64::INFINITY);
        let mut team = Candidate::new(position, seconds, seconds, 0.0);
        team.is_eligible = seconds <= as_recorded;
        teams.push(team);
    }
    Some(choose(&teams, &AdviceGoal::default())?.team)
}

/// Returns the mean time of a request, or `None` under load.
fn mean_without_load(row: &WorkflowRow) -> Option<f64> {
    if row.rate.is_none() { row.stats.mean() } else { None }
}

impl GustafsonCheck {
    /// Compares the highest number of items in the sweep with the lowest number in the sweep or the recording. Returns
    /// `None` unless the two numbers differ.
    fn new(question: Question<'_>, recorded_items: Option<usize>) -> Option<GustafsonCheck> {
        let sweep = question.sweep;
        let mut item_counts = Vec::new();
        for number in 0..sweep.points() {
            if let Some(count) = question.value(&sweep.point(number), "workload.items").and_then(Node::whole) {
                item_counts.push(count as u32);
            }
        }

        let most = *item_counts.iter().max()?;
        if let Some(count) = recorded_items {
            item_counts.push(count as u32);
        }
        let fewest = *item_counts.iter().min()?;
        if fewest == most {
            return None;
        }

        let time = |items: u32| {
            let settings = [("workload.items", Node::from(items)), (TEAM_SIZE, Node::from(items))];
            let stats = question.simulate(&sweep.point(0), &settings)?;
            if question.has_load() { stats.p50() } else { stats.mean() }
        };
        Some(GustafsonCheck { items: [fewest, most], seconds: [time(fewest)?, time(most)?] })
    }
}
