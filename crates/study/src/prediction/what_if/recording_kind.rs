//! Decides what a recording is. Every command takes its answer from here, so that they all describe the same job.

use std::sync::Arc;

use crate::experiment::named_architecture::GENERAL_ARCHITECTURES;
use crate::problem::{Note, one_line};
use crate::scenario::MAX_LOAD_STEPS;
use crate::trace::attempts::{AttemptLog, NotAttempts};
use crate::trace::ledger::ReadSummary;
use crate::trace::pool::PoolLog;
use crate::trace::read::RunKind;
use crate::trace::{Trace, has_conflicts};
use crate::workload::MAX_TASKS;

/// Why a recording is opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purpose {
    /// To simulate the recorded work with other sizes or settings.
    #[default]
    Prediction,
    /// To show the recording or to learn a profile from it, without a scenario.
    Description,
    /// To record or check a baseline.
    Baseline,
}

/// When a log is read as attempts, from which rates are learned.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LearnedRates {
    /// If it has conflicts, or lists the attempts of a team.
    #[default]
    IfConflicts,
    /// Also for a table without conflicts.
    Always,
    /// Its calls are repeated instead.
    Never,
}

/// What the runs of a recording are taken for.
#[derive(Clone)]
pub enum RecordingKind {
    /// Attempts at tasks, from which the rates of the core model are learned.
    Attempts(Arc<AttemptLog>),
    /// One job, whose tasks were shared among the workers of a pool.
    Pool(Arc<PoolLog>),
    /// A pool whose tasks a baseline simulates and compares as requests, besides comparing the whole run.
    TasksAsRequests(Arc<PoolLog>),
    /// The requests of an application.
    Requests,
    /// A coding session or a task board.
    Team,
}

impl RecordingKind {
    /// Classifies runs that belong together: one session, or all runs of a table or an application.
    pub fn of(runs: &[Trace], purpose: Purpose) -> RecordingKind {
        let repeated = RecordingKind::without_rates(runs, purpose);
        match runs {
            [trace] if RecordingKind::may_list_attempts(trace) => {
                AttemptLog::from_task_list(trace).map_or(repeated, |log| RecordingKind::Attempts(Arc::new(log)))
            }
            _ if has_conflicts(runs) => repeated.into_attempts(runs),
            _ => repeated,
        }
    }

    /// Returns true for a run of a team that the core model can describe, if its steps agree.
    pub fn may_list_attempts(trace: &Trace) -> bool {
        let architecture = trace.header.architecture.as_deref();
        !trace.header.barrier && architecture.is_some_and(|name| GENERAL_ARCHITECTURES.contains(&name))
    }

    /// Reads the `runs` of a table as attempts if they can be, even without conflicts, unless the user has stated `as=`.
    #[must_use]
    pub fn into_attempts(self, runs: &[Trace]) -> RecordingKind {
        match self.attempts_in_table(runs) {
            Some(Ok(log)) => RecordingKind::Attempts(Arc::new(log)),
            _ => self,
        }
    }

    /// Reads a pool as attempts because its baseline was read that way, whatever the table or its mapping says now.
    pub(super) fn keeping_rates(self, runs: &[Trace]) -> RecordingKind {
        let RecordingKind::Pool(pool) = &self else { return self };
        AttemptLog::from_table(runs, Some(Arc::clone(pool))).map_or(self, |log| RecordingKind::Attempts(Arc::new(log)))
    }

    fn attempts_in_table(&self, runs: &[Trace]) -> Option<Result<AttemptLog, NotAttempts>> {
        let header = &runs.first()?.header;
        if header.has_stated_kind() || header.architecture.is_some() {
            return None;
        }
        match self {
            RecordingKind::Attempts(_) | RecordingKind::TasksAsRequests(_) => None,
            RecordingKind::Pool(log) => Some(AttemptLog::from_table(runs, Some(Arc::clone(log)))),
            RecordingKind::Requests | RecordingKind::Team => Some(AttemptLog::from_table(runs, None)),
        }
    }

    /// Returns a warning if the `runs` have conflicts from which this kind learns nothing.
    pub fn warning_on_conflicts(&self, runs: &[Trace]) -> Option<Note> {
        if !has_conflicts(runs) {
            return None;
        }
        let reason = match self.attempts_in_table(runs)?.err()? {
            NotAttempts::WithoutTasks => {
                "its rows are not the tasks of one job (--columns task=NAME names them)".to_owned()
            }
            NotAttempts::NotPlainCalls => "it has tools, rounds or nested calls, or lacks durations".to_owned(),
            NotAttempts::ContinuedTask(id) => {
                format!("task {} goes on after a success, so a row is not one attempt", one_line(&id))
            }
            NotAttempts::NoRetries => "no task is tried again after a conflict, or none succeeds".to_owned(),
            NotAttempts::TooManyTasks => "it has more tasks than a scenario can hold".to_owned(),
        };
        let text = format!(
            "the log has conflicts, but their probability is not learned, because {reason}; larger teams may be much \
             slower than predicted"
        );
        Some(Note::warning("conflicts-not-learned", text))
    }

    pub fn attempts(&self) -> Option<&AttemptLog> {
        match self {
            RecordingKind::Attempts(log) => Some(log),
            _ => None,
        }
    }

    /// Returns the kind that repeats the recorded calls instead of learning rates from them.
    pub(super) fn without_rates(runs: &[Trace], purpose: Purpose) -> RecordingKind {
        let imported = RecordingKind::as_imported(runs);

        if purpose == Purpose::Prediction && runs.len() > 1 && !fits_one_run(runs) {
            return imported;
        }

        let Some(log) = PoolLog::find(runs) else { return imported };
        match (purpose, imported) {
            (Purpose::Baseline, RecordingKind::Requests) if !log.was_joined() && runs.len() > 1 => {
                RecordingKind::TasksAsRequests(Arc::new(log))
            }
            _ => RecordingKind::Pool(Arc::new(log)),
        }
    }

    /// Returns the kind that leaves the runs as their importer made them.
    pub(super) fn as_imported(runs: &[Trace]) -> RecordingKind {
        let are_requests = runs.first().is_some_and(|run| RunKind::of(run) == RunKind::Request);
        if are_requests { RecordingKind::Requests } else { RecordingKind::Team }
    }

    /// Returns a note if the runs could be a pool, and the answer for this kind does not say so itself.
    pub(super) fn note_on_unused_pool(&self, runs: &[Trace]) -> Option<Note> {
        let text = match self {
            RecordingKind::Team if runs.first()?.header.has_doubted_pool() => {
                "the log is read as the work of a team; if its tasks are independent and all wait from the start, add \
                 --columns as=pool"
            }
            RecordingKind::Requests if runs.first()?.header.may_begin_pool() && !fits_one_run(runs) => {
                "this log has too many calls to simulate as a worker pool, so each task is read as a request; to size \
                 the pool, sweep a part of the log"
            }
            RecordingKind::Requests if runs.len() > 1 && runs.iter().any(|run| run.header.begins_decided_pool()) => {
                "only the whole log of one run is read as a worker pool, so these calls keep their recorded order"
            }
            _ => return None,
        };
        Some(Note::new("not-as-pool", text))
    }

    /// Returns the most model calls that one simulated run would repeat, and the number at which it surely cannot.
    pub(super) fn size_and_limit(&self, runs: &[Trace]) -> (usize, u64) {
        let count_calls = |run: &Trace| run.steps.iter().filter(|step| step.is_call()).count();
        let largest_run = runs.iter().map(count_calls).max().unwrap_or(0);
        match self {
            RecordingKind::Pool(log) => (count_calls(log.trace()), MAX_LOAD_STEPS),
            RecordingKind::Requests | RecordingKind::TasksAsRequests(_) => (largest_run, MAX_TASKS),
            // Here, one simulated task can stand for many calls.
            RecordingKind::Attempts(_) | RecordingKind::Team => (largest_run, u64::MAX),
        }
    }

    /// Returns the pool that made the calls. The attempts of a table have one too.
    pub fn pool(&self) -> Option<&PoolLog> {
        match self {
            RecordingKind::Attempts(log) => log.pool.as_deref(),
            RecordingKind::Pool(log) => Some(log),
            _ => None,
        }
    }

    /// Makes the importer's summary describe this kind.
    pub fn revise_summary(&self, summary: &mut ReadSummary) {
        if let Some(log) = self.pool() {
            log.revise_summary(summary);
        }
    }

    /// Replaces the importer's notes that do not hold for this kind.
    pub fn revise_notes(&self, notes: &mut Vec<Note>) {
        if let Some(log) = self.pool() {
            log.revise_notes(notes);
        }
    }
}

/// Returns true if one simulated run can hold all steps of these runs.
pub(super) fn fits_one_run(runs: &[Trace]) -> bool {
    runs.iter().map(|run| run.steps.len() as u64).sum::<u64>() < MAX_TASKS
}
