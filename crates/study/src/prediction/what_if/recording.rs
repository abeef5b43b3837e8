//! Builds the scenario that every what-if question starts from, out of the runs in a recording.
//!
//! A recording is either a workflow, whose runs are the requests of an application and are all used, or a session of
//! coding agents or a task board, of which only one run is used: the median of real runs in rounds, or else the run
//! with the most work. The log of a worker pool may have been imported as either, and becomes one run of a workflow.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::engine::Time;
use crate::experiment::advice::{RealRun, RunEvidence, Subject};
use crate::experiment::anchor::Anchor;
use crate::prediction::rates;
use crate::prediction::what_if::as_workload::error;
use crate::prediction::what_if::recorded_scenario::{FILE, scenario_name};
use crate::prediction::what_if::recording_kind::{LearnedRates, Purpose, RecordingKind};
use crate::prediction::what_if::{Reproduction, WhatIf, real_run};
use crate::problem::{Note, Problem, Problems, one_line, plural, yaml};
use crate::scenario::library::Files;
use crate::scenario::{BuiltIns, Node, PriceFile, RecordedRuns, ScenarioFile, TEAM_SIZE, minutes_at_stated_limits};
use crate::trace::attempts::AttemptLog;
use crate::trace::ledger::{Ledger, RemovedRows};
use crate::trace::pool::{PoolLog, WorkerPool};
use crate::trace::read::{RunCounts, RunKind, require_durations};
use crate::trace::{Trace, TraceStep, native, work_of};

/// The code of the notes on how a recording became a scenario.
const NOTE_CODE: &str = "recording";
/// A sweep of a session goes up to this team size, and includes the recorded one.
const LARGEST_TEAM: u32 = 8;
/// A sweep of a workflow doubles the concurrency up to here, or until more cannot help.
const HIGHEST_CONCURRENCY: u32 = 128;
/// A sweep of a pool doubles its size up to here, or up to twice the recorded size.
const LARGEST_POOL: u32 = 64;
/// It goes on to the size that reaches a stated rate limit, unless that needs more workers than this.
const LARGEST_LIMITED_POOL: f64 = 1024.0;

const DIVIDED_TOKENS: &str =
    "only the run's total tokens are recorded, so they are divided among its calls: input equally, output by duration";
const TASK_LIST_HINT: &str = "; import the run again with the folder tasks/ beside it";

/// The scenario of a recording, with the team as it was recorded.
#[derive(Clone)]
pub struct Recording {
    pub file: ScenarioFile,
    /// `None` for a workflow, whose scenario holds its runs.
    pub session: Option<Arc<RecordedSession>>,
    pub notes: Vec<Note>,
    pub kind: RecordingKind,
    /// Set if the reading has rearranged the runs.
    pub origin: Option<Arc<ImportedRuns>>,
}

/// The runs of a log as they were imported, for the questions that its reading cannot answer.
pub struct ImportedRuns {
    runs: RunPicker,
    name: String,
    prices: Option<PriceFile>,
}

impl ImportedRuns {
    /// Builds the scenario that repeats the recorded attempts, with a note that `cause` has asked for that.
    ///
    /// # Errors
    ///
    /// As for [`RunPicker::into_recording`].
    pub fn without_rates(&self, log: &AttemptLog, cause: &str) -> Result<Recording, Problems> {
        let kind = log.pool.clone().map_or_else(|| RecordingKind::as_imported(self.runs.picked()), RecordingKind::Pool);
        let mut recording = self.runs.clone().build(kind, &self.name, self.prices.as_ref())?;
        let text = format!(
            "{} does not apply to learned rates, so the recorded work is repeated, and conflicts do not grow with the team",
            one_line(cause)
        );
        recording.notes.push(Note::new("not-as-attempts", text));
        Ok(recording)
    }

    /// Builds the scenario of the runs as a team or as requests, with a note that `cause` has asked for that.
    ///
    /// # Errors
    ///
    /// As for [`RunPicker::into_recording`].
    pub fn as_imported(&self, cause: &str) -> Result<Recording, Problems> {
        let imported = RecordingKind::as_imported(self.runs.picked());
        let mut recording = self.runs.clone().build(imported, &self.name, self.prices.as_ref())?;
        let kind = if recording.session.is_some() {
            "the work of a team, which leaves out retries, rate limits and serial stages"
        } else {
            "requests whose calls keep their recorded order"
        };
        let text = format!("{} does not apply to a worker pool, so the log is read as {kind}", one_line(cause));
        recording.notes.push(Note::new("not-as-pool", text));
        Ok(recording)
    }
}

/// A recording that is not a workflow: a coding session or a task board.
pub struct RecordedSession {
    pub trace: Trace,
    pub what_if: WhatIf,
    /// `None` if no simulated run of the recorded team completes.
    pub reproduction: Option<Reproduction>,
    /// Set for a real run of a team in rounds.
    pub real_run: Option<RealRun>,
    /// The rows of the whole recording, in which the other runs are left out.
    pub ledger: Ledger,
}

impl RecordedSession {
    /// Simulates the recorded team under each of the `architectures` that a question names, and returns the result that
    /// is closest to the recording.
    ///
    /// The architecture makes no difference to an agent that worked alone, so such a session is not simulated again.
    /// The exception is the architecture `subagents`, if the agent started a subagent.
    pub fn reproduction_under<'a>(&self, architectures: impl Iterator<Item = &'a Node>) -> Option<Reproduction> {
        let original = self.reproduction?;
        if !self.what_if.has_tool_loops() {
            return Some(original);
        }

        let is_team = original.agents > 1 || self.what_if.is_delegated(&self.trace);
        let has_subagents = self.trace.header.agents.iter().any(|agent| agent.spawned_by.is_some());
        let recorded = self.what_if.file.root().key("architecture");
        let reproductions = architectures.filter_map(|architecture| {
            let starts_subagents = has_subagents && architecture.text() == Some("subagents");
            let may_differ = is_team || starts_subagents;
            let is_recorded = recorded.is_some_and(|recorded| recorded.to_string() == architecture.to_string());
            if may_differ && !is_recorded { self.what_if.reproduce(architecture, original) } else { Some(original) }
        });
        let closest = reproductions.min_by(|a, b| error(a.seconds).total_cmp(&error(b.seconds)));
        Some(closest.unwrap_or(original))
    }

    /// Returns the closest reproduction under the architectures that a scenario sets or sweeps.
    pub fn reproduction_in(&self, file: &ScenarioFile) -> Option<Reproduction> {
        self.reproduction_under(architectures_in(file).into_iter())
    }

    /// Returns the subject of a question about `file`, which is this session's scenario with any changes.
    pub fn subject_in(&self, file: &ScenarioFile, reproduction: Option<Reproduction>) -> Subject {
        self.subject(reproduction, self.leaves_policy(file))
    }

    /// Returns the subject of a comparison of `architectures`. It can advise as long as the recorded one competes.
    pub fn subject_among(&self, architectures: &[&Node]) -> Subject {
        let reproduction = self.reproduction_under(architectures.iter().copied());
        let is_outside_policy = architectures.iter().all(|node| real_run::is_outside_policy(&self.what_if, node));
        self.subject(reproduction, is_outside_policy).with_changed_team()
    }

    /// Returns the subject of a question about this session. It notes a `reproduction` that is far from the recording.
    fn subject(&self, reproduction: Option<Reproduction>, is_outside_policy: bool) -> Subject {
        let mismatch = reproduction.filter(Reproduction::misses).map(|missed| missed.as_mismatch());
        let mut subject = self.what_if.subject(mismatch);
        if let Subject::Session { real_run, .. } = &mut subject {
            *real_run = self.real_run.map(|run| RealRun { is_outside_policy, ..run });
        }
        subject
    }

    /// Returns true if `file` sets or sweeps an architecture that the learned policy does not know.
    fn leaves_policy(&self, file: &ScenarioFile) -> bool {
        architectures_in(file).iter().any(|node| real_run::is_outside_policy(&self.what_if, node))
    }

    /// Returns the real run in rounds, if this is one, as a sweep of `file` treats it.
    pub fn real_run_in(&self, file: &ScenarioFile) -> Option<RealRun> {
        let run = self.real_run?;
        let is_changed = !real_run::is_as_recorded(file, &self.what_if);
        let is_repeated = run.evidence != RunEvidence::Assigned && !is_changed;
        Some(RealRun { is_repeated, is_changed, is_outside_policy: self.leaves_policy(file), ..run })
    }

    /// Returns the anchor for a sweep of `file`, if this is a real run in rounds. This simulates the recorded team.
    pub fn anchor(&self, file: &ScenarioFile, replications: u64) -> Option<Anchor> {
        real_run::anchor(&self.trace, &self.what_if, self.real_run_in(file)?, file, replications)
    }

    /// Returns Amdahl's p according to the task list, if this is a real run in rounds and `file` keeps its tasks.
    pub fn listed_parallel_fraction(&self, file: &ScenarioFile) -> Option<f64> {
        self.real_run.and_then(|_| real_run::listed_parallel_fraction(&self.trace, &self.what_if, file))
    }

    /// Prepares a real run in rounds, and adds the notes on what it lacks.
    fn of_real_run(
        trace: Trace,
        ledger: Ledger,
        prices: &PriceFile,
        notes: &mut Vec<String>,
    ) -> Result<RecordedSession, Problems> {
        let divided = real_run::with_divided_tokens(&trace);
        let with_tokens = divided.as_ref().unwrap_or(&trace);
        let (what_if, reproduction) = WhatIf::of_real_run(with_tokens, &prices.bill(with_tokens), LARGEST_TEAM)?;

        if divided.is_some() {
            notes.push(DIVIDED_TOKENS.to_owned());
        }
        if !real_run::has_task_list(&trace) {
            let hint = if trace.header.source_format().names_unlisted_tasks { TASK_LIST_HINT } else { "" };
            notes.push(format!("the task list is missing, so the tasks and their order are guessed{hint}"));
        }
        let real_run = Some(real_run::classify(&trace, &what_if));
        Ok(RecordedSession { trace, what_if, reproduction, real_run, ledger })
    }
}

/// Returns the architectures that a scenario sweeps, or else the one that it sets.
fn architectures_in(file: &ScenarioFile) -> Vec<&Node> {
    match file.axes().iter().find(|axis| axis.path == "architecture") {
        Some(axis) => axis.values.iter().collect(),
        None => file.root().key("architecture").into_iter().collect(),
    }
}

/// A run that is a session, with its place in the recording.
#[derive(Clone)]
struct PickedSession {
    /// The recorded time of all its tasks.
    work: Time,
    /// The number of the run, from 1.
    number: usize,
    trace: Trace,
}

/// Takes the runs of a recording one by one. It keeps all runs of a workflow, and the sessions that it may pick.
#[derive(Clone, Default)]
pub struct RunPicker {
    workflows: Vec<Trace>,
    /// Of the sessions that are not in `real_runs`, the one with the most work so far.
    session: Option<PickedSession>,
    /// The real runs in rounds.
    real_runs: Vec<PickedSession>,
    /// The number of the last run in `workflows`, from 1.
    job_number: usize,
    /// True if other files of `brooks record` were dropped in favour of that run.
    has_other_jobs: bool,
    purpose: Purpose,
    rates: LearnedRates,
    /// The rows of the runs that can no longer be picked.
    other_rows: Ledger,
    counts: RunCounts,
    built_ins: BuiltIns,
}

impl RunPicker {
    /// Returns a picker that bills a session at the list prices in `built_ins`, such as the prices of a stored result.
    ///
    /// A baseline compares unscaled simulations, and stored ones must keep their run and their scenario. So the rules
    /// for real runs in rounds do not apply.
    pub fn for_baseline(built_ins: BuiltIns) -> RunPicker {
        RunPicker { built_ins, purpose: Purpose::Baseline, ..RunPicker::default() }
    }

    /// Sets when rates are learned from the attempts in a log. The rerun of a baseline must be read as the baseline was.
    #[must_use]
    pub fn learning(self, rates: LearnedRates) -> RunPicker {
        RunPicker { rates, ..self }
    }

    fn is_for_baseline(&self) -> bool {
        self.purpose == Purpose::Baseline
    }

    pub fn add(&mut self, trace: Trace) {
        if self.counts.add(&trace) == RunKind::Request {
            return self.add_request(trace);
        }

        let work: Time = work_of(&trace).tasks.iter().filter_map(|task| task.recorded).map(|cost| cost.time).sum();
        let most_work = self.session.as_ref().map_or(Time::ZERO, |session| session.work);
        let is_real_run = !self.is_for_baseline() && real_run::is_real_run(&trace);
        let session = PickedSession { work, number: self.counts.all, trace };
        if is_real_run && work > Time::ZERO {
            self.real_runs.push(session);
            return;
        }
        let unused = if work > most_work { self.session.replace(session) } else { Some(session) };
        if let Some(unused) = unused {
            self.other_rows.leave_out(&unused.trace);
        }
    }

    /// Keeps a request. Each file of `brooks record` is a whole job, so a prediction keeps only the one with most calls.
    fn add_request(&mut self, mut trace: Trace) {
        let is_job = self.purpose == Purpose::Prediction && is_recorded_job(&trace);
        match &mut self.workflows[..] {
            [kept] if is_job && is_recorded_job(kept) => {
                if trace.steps.len() > kept.steps.len() {
                    std::mem::swap(kept, &mut trace);
                    self.job_number = self.counts.all;
                }
                self.other_rows.leave_out(&trace);
                self.has_other_jobs = true;
            }
            _ => {
                self.job_number = self.counts.all;
                self.workflows.push(trace);
            }
        }
    }

    /// Counts the rows of a run that must not be picked.
    pub(in crate::prediction) fn leave_out(&mut self, trace: &Trace) {
        self.other_rows.leave_out(trace);
    }

    /// Adds removed rows that none of the runs lists.
    pub fn add_removed(&mut self, rows: &RemovedRows) {
        self.other_rows.removed.add_all(rows);
    }

    /// Returns the index of the median among the real runs in rounds, unless another session has more work than it.
    fn picked_real_run(&self) -> Option<usize> {
        let traces: Vec<&Trace> = self.real_runs.iter().map(|run| &run.trace).collect();
        let median = real_run::median_run(&traces)?;
        self.session.as_ref().is_none_or(|other| other.work <= self.real_runs[median].work).then_some(median)
    }

    /// Says which of several real runs is used, and whether they differ in their teams.
    fn describe_median(&self, median: usize) -> String {
        let PickedSession { number, trace, .. } = &self.real_runs[median];
        let kind = if real_run::is_finished(trace) { "completed run" } else { "run" };
        let is_same_team = |other: &PickedSession| {
            let header = &other.trace.header;
            header.agents.len() == trace.header.agents.len() && header.architecture == trace.header.architecture
        };
        let hint = if self.real_runs.iter().all(is_same_team) {
            ""
        } else {
            ". The runs have different teams, which brooks analyze compares"
        };
        format!(
            "using run {number} of {}, the {kind} of median time ({}); pass FILE#N for another{hint}",
            self.counts.all,
            one_line(&trace.header.trace)
        )
    }

    /// Returns the runs that [`RunPicker::into_recording`] will use.
    pub fn picked(&self) -> &[Trace] {
        // A recording counts as an application if at least half of its runs are requests.
        let median = self.picked_real_run().map(|index| &self.real_runs[index]);
        match median.or(self.session.as_ref()) {
            Some(session) if !self.counts.is_application() => std::slice::from_ref(&session.trace),
            _ => &self.workflows,
        }
    }

    /// Builds the scenario. `prices` replace the built-in list prices.
    ///
    /// # Errors
    ///
    /// If the runs have no successful model calls or no durations, or if their scenario is invalid.
    pub fn into_recording(self, name: &str, prices: Option<&PriceFile>) -> Result<Recording, Problems> {
        self.counts.require_calls(name)?;
        require_durations(name, self.picked())?;

        let runs = self.picked();
        let kind = match self.rates {
            LearnedRates::IfConflicts => RecordingKind::of(runs, self.purpose),
            LearnedRates::Always => RecordingKind::of(runs, self.purpose).keeping_rates(runs),
            LearnedRates::Never => RecordingKind::without_rates(runs, self.purpose),
        };
        let note = kind.warning_on_conflicts(self.picked()).or_else(|| kind.note_on_unused_pool(self.picked()));

        // Inferring the order of so many steps takes long, so the limit is tested first. The pauses between the calls
        // count as steps too, so a somewhat smaller log can still fail afterwards.
        let (calls, limit) = kind.size_and_limit(self.picked());
        if calls as u64 >= limit {
            return Err(too_large(name, calls));
        }
        // A baseline keeps the built-in prices that it was recorded with.
        let prices = prices.map(|table| table.rebased(self.built_ins.prices()));
        let mut recording = self.build(kind, name, prices.as_ref()).map_err(|problems| {
            let is_too_large = problems.list().iter().any(|problem| problem.code == "workload-limit");
            if is_too_large { too_large(name, calls) } else { problems }
        })?;
        recording.notes.extend(note);
        Ok(recording)
    }

    fn build(self, kind: RecordingKind, name: &str, prices: Option<&PriceFile>) -> Result<Recording, Problems> {
        match kind {
            RecordingKind::Attempts(log) => self.into_rates(name, prices, log),
            RecordingKind::Pool(log) if !log.was_joined() => self.into_pool(name, prices, log),
            RecordingKind::Pool(_)
            | RecordingKind::TasksAsRequests(_)
            | RecordingKind::Requests
            | RecordingKind::Team => self.into_imported(kind, name, prices),
        }
    }

    /// Builds the scenario of the recorded tasks with the learned rates.
    fn into_rates(self, name: &str, prices: Option<&PriceFile>, log: Arc<AttemptLog>) -> Result<Recording, Problems> {
        let (mut ledger, notes) = self.unpicked_runs();
        let table = prices.unwrap_or(self.built_ins.prices());
        table.add_to_ledger(log.trace(), prices.is_some(), &mut ledger);

        // A log finds its stored baseline by this name, whether or not it has conflicts.
        let title = (!self.counts.is_application()).then(|| scenario_name(&self.picked()[0]));
        let file = rates::scenario(name, title, &log, &table.bill(log.trace()), ledger)?;
        let notes = [Note::from_texts(NOTE_CODE, &notes), rates::notes(&file)].concat();

        let origin = ImportedRuns { runs: self, name: name.to_owned(), prices: prices.cloned() };
        Ok(Recording { file, session: None, notes, kind: RecordingKind::Attempts(log), origin: Some(Arc::new(origin)) })
    }

    /// Returns the rows of the runs that are not picked, and a note on them.
    fn unpicked_runs(&self) -> (Ledger, Vec<String>) {
        let mut rows = self.other_rows.clone();
        let sessions = self.session.iter().chain(&self.real_runs).map(|session| &session.trace);
        let picked = self.picked().as_ptr_range();
        for other in sessions.chain(&self.workflows).filter(|run| !picked.contains(&std::ptr::from_ref(*run))) {
            rows.leave_out(other);
        }

        let count = self.counts.all;
        let notes = match &self.session {
            _ if self.picked().len() == count => Vec::new(),
            Some(session) if !self.counts.is_application() => {
                vec![describe_largest(session.number, count, &session.trace)]
            }
            _ if self.has_other_jobs => vec![describe_largest(self.job_number, count, &self.workflows[0])],
            _ => vec![describe_left_out(self.picked().len(), count)],
        };
        (rows, notes)
    }

    /// Builds the scenario of the pool that the picked runs form.
    fn into_pool(self, name: &str, prices: Option<&PriceFile>, log: Arc<PoolLog>) -> Result<Recording, Problems> {
        let mut runs = RecordedRuns::new(FILE, log.as_runs()).ok_or_else(|| self.explain_missing_work(name, true))?;
        let (other_rows, notes) = self.unpicked_runs();
        runs.other_rows = other_rows;
        let mut file = workflow_scenario(name, &Arc::new(runs), prices)?;
        if self.is_for_baseline() && !self.counts.is_application() {
            // A log finds its stored baseline by this name, whether or not it is read as a pool.
            let quoted_name = yaml::quoted(&scenario_name(&self.picked()[0]));
            file = file.with(&[("name".to_owned(), quoted_name)])?;
        }

        let origin = ImportedRuns { runs: self, name: name.to_owned(), prices: prices.cloned() };
        Ok(Recording {
            file,
            session: None,
            notes: Note::from_texts(NOTE_CODE, &notes),
            kind: RecordingKind::Pool(log),
            origin: Some(Arc::new(origin)),
        })
    }

    /// Builds the scenario of the requests, or of the picked session.
    fn into_imported(
        mut self,
        kind: RecordingKind,
        name: &str,
        prices: Option<&PriceFile>,
    ) -> Result<Recording, Problems> {
        let mut notes = Vec::new();
        let count = self.counts.all;
        let has_only_workflows = self.session.is_none() && self.real_runs.is_empty() && !self.workflows.is_empty();
        let is_of_workflows = self.counts.is_application() || has_only_workflows;
        let has_replies = self.workflows.iter().flat_map(|run| &run.steps).any(TraceStep::is_call);
        if is_of_workflows && let Some(mut runs) = RecordedRuns::new(FILE, std::mem::take(&mut self.workflows).into()) {
            if runs.traces.len() < count {
                notes.push(describe_left_out(runs.traces.len(), count));
            }
            runs.other_rows = self.take_unused_rows();
            let file = workflow_scenario(name, &Arc::new(runs), prices)?;
            return Ok(Recording {
                file,
                session: None,
                notes: Note::from_texts(NOTE_CODE, &notes),
                kind,
                origin: None,
            });
        }

        if let Some(median) = self.picked_real_run() {
            if count > 1 {
                notes.push(self.describe_median(median));
            }
            let trace = self.real_runs.swap_remove(median).trace;
            let ledger = self.ledger_of_session(&trace, prices);
            let table = prices.unwrap_or(self.built_ins.prices());
            let session = RecordedSession::of_real_run(trace, ledger, table, &mut notes)?;
            return Ok(Recording::of_session(session, &notes));
        }

        let Some(PickedSession { number, trace, .. }) = self.session.take() else {
            return Err(self.explain_missing_work(name, is_of_workflows && !has_replies));
        };

        if count > 1 {
            notes.push(describe_largest(number, count, &trace));
        }

        let bill = prices.unwrap_or(self.built_ins.prices()).bill(&trace);
        let (what_if, reproduction) = WhatIf::as_workload(&trace, &bill)?;
        let ledger = self.ledger_of_session(&trace, prices);
        Ok(Recording::of_session(RecordedSession { trace, what_if, reproduction, real_run: None, ledger }, &notes))
    }

    /// Returns the rows of all runs that have not been taken out of the picker.
    fn take_unused_rows(&mut self) -> Ledger {
        let sessions = self.session.iter().chain(&self.real_runs).map(|session| &session.trace);
        for trace in sessions.chain(&self.workflows) {
            self.other_rows.leave_out(trace);
        }
        std::mem::take(&mut self.other_rows)
    }

    /// Returns the ledger for a session that has been taken out of the picker.
    fn ledger_of_session(&mut self, trace: &Trace, prices: Option<&PriceFile>) -> Ledger {
        let mut ledger = self.take_unused_rows();
        prices.unwrap_or(self.built_ins.prices()).add_to_ledger(trace, prices.is_some(), &mut ledger);
        ledger
    }

    /// Returns the error for a recording in which no run can be simulated.
    fn explain_missing_work(&self, name: &str, have_all_failed: bool) -> Problems {
        let untimed = "no step has a recorded duration, so there is no work to simulate";
        let (message, expected) = if have_all_failed {
            ("every model call failed", "at least one reply")
        } else if self.counts.has_calls() {
            (untimed, "the times of calls; `brooks replay` counts and prices them without")
        } else {
            (untimed, "an export with the model calls inside each trace")
        };
        Problems::one(Problem::new("trace", name, 0, "", message, expected))
    }
}

fn too_large(name: &str, calls: usize) -> Problems {
    let message = format!("this log has {calls} calls in one run, which are too many to simulate one by one");
    let remedy = format!(
        "Sweep a part of the log, or learn a profile from all of it:\n  brooks calibrate {} -o agent.yaml\n  brooks \
         sweep --tasks 1000 --profile agent.yaml",
        one_line(name)
    );
    Problems::one(Problem::new("workload-limit", name, 0, "", message, "")).with_details(remedy)
}

fn is_recorded_job(trace: &Trace) -> bool {
    trace.header.is_from_recorder() && trace.header.begins_decided_pool()
}

fn describe_left_out(used: usize, count: usize) -> String {
    format!("left out {} of {count} with no model call, or of a coding agent", plural(count - used, "run"))
}

fn describe_largest(number: usize, count: usize, trace: &Trace) -> String {
    let run = one_line(&trace.header.trace);
    format!("using run {number} of {count}, the one with the most work ({run}); pass FILE#N for another")
}

/// Returns the scenario of a workflow. Its runs become text only if somebody asks for the file.
fn workflow_scenario(
    name: &str,
    runs: &Arc<RecordedRuns>,
    prices: Option<&PriceFile>,
) -> Result<ScenarioFile, Problems> {
    let traces = Arc::clone(&runs.traces);
    let models = traces.iter().flat_map(|trace| trace.steps.iter().filter_map(|step| trace.model_of(step)));
    let embedders = runs.all().flat_map(|run| &run.embeddings).map(|(model, _)| model.as_str());
    let prices = prices.map(|table| table.excerpt(models.chain(embedders).collect::<BTreeSet<_>>().into_iter()));

    let files: Files = Arc::new(move |wanted: &str| {
        if wanted == FILE {
            Ok(traces.iter().map(native::write).collect::<String>().into_bytes())
        } else {
            Err("there is no other file".to_owned())
        }
    });
    let file = ScenarioFile::of_workflow(name, runs, &files)?;
    match prices {
        Some(prices) => file.with(&[("workload.prices".to_owned(), prices)]),
        None => Ok(file),
    }
}

/// Returns the default sizes of a pool in ascending order. At most `widest` of its tasks can run at once.
pub(super) fn pool_sizes(recorded: u32, widest: usize) -> Vec<u32> {
    let largest = LARGEST_POOL.max(2 * recorded).min(widest.max(1) as u32);
    let powers_of_two = (0..=largest.ilog2()).map(|power| 1 << power);
    (1..=LARGEST_TEAM).chain(powers_of_two).chain([recorded, largest]).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Like [`pool_sizes`], but goes on to the size at which a limit that the provider stated holds the pool back.
pub(super) fn sizes_of_pool(pool: &WorkerPool, widest: usize) -> Vec<u32> {
    let sizes = pool_sizes(pool.workers as u32, widest);
    let Some(at_limit) = size_at_stated_limit(pool).filter(|size| sizes.last().is_some_and(|last| last < size)) else {
        return sizes;
    };

    // One size beyond the limit shows that the curve has levelled off.
    let powers_of_two = (0..=at_limit.ilog2() + 1).map(|power| 1 << power);
    let further = powers_of_two.chain([at_limit]).map(|size: u32| size.min(widest.max(1) as u32));
    sizes.into_iter().chain(further).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Returns the workers that finish the recorded work just as fast as the tightest stated limit allows.
fn size_at_stated_limit(pool: &WorkerPool) -> Option<u32> {
    // The allowance of the first minute is there from the start.
    let shortest_seconds = 60.0 * (minutes_at_stated_limits(pool)? - 1.0);
    let size = (pool.workers as f64 * pool.duration.as_secs() / shortest_seconds).ceil();
    (1.0..=LARGEST_LIMITED_POOL).contains(&size).then_some(size as u32)
}

impl Recording {
    fn of_session(session: RecordedSession, notes: &[String]) -> Recording {
        let notes = Note::from_texts(NOTE_CODE, notes);
        Recording {
            file: session.what_if.file.clone(),
            session: Some(Arc::new(session)),
            notes,
            kind: RecordingKind::Team,
            origin: None,
        }
    }

    /// Returns the scenario with an axis of team sizes that includes the recorded one.
    ///
    /// # Errors
    ///
    /// If the scenario rejects one of the sizes.
    pub fn with_sizes(&self) -> Result<ScenarioFile, Problems> {
        let mut sizes: Vec<u32> = match self.file.workflow() {
            None if let Some(rates) = self.file.rates() => {
                pool_sizes(rates.job.agents, rates.job.tasks - rates.job.serial_tasks)
            }
            None => (1..=LARGEST_TEAM).collect(),
            Some(workflow) if let Some(pool) = workflow.pool() => sizes_of_pool(pool, workflow.widest),
            Some(workflow) => {
                // Try a concurrency of 2 if any interpretation of the recorded order lets two steps run at once.
                // If chains may be a pool, try its full width, because only there the two differ.
                let min_concurrency = match workflow.recording() {
                    Some(runs) if runs.may_have_pools() => runs.widest(),
                    Some(runs) => runs.widest().min(2),
                    None => 1,
                };
                let most_parallel_steps = workflow.widest.max(min_concurrency) as u32;
                let max_concurrency = most_parallel_steps.min(HIGHEST_CONCURRENCY);
                let powers_of_two = (0..=max_concurrency.ilog2()).map(|power| 1 << power);
                powers_of_two.chain([max_concurrency]).collect()
            }
        };

        if let Some(recorded_size) = self.file.root().get(TEAM_SIZE).and_then(Node::whole) {
            sizes.push(recorded_size as u32);
        }
        sizes.sort_unstable();
        sizes.dedup();
        self.file.with_axis("agents", &sizes.iter().map(u32::to_string).collect::<Vec<_>>().join(","))
    }
}
