//! Decides what a recording is. Every command takes its answer from here, so that they all describe the same job.

use std::sync::Arc;

use crate::problem::Note;
use crate::trace::ledger::ReadSummary;
use crate::trace::pool::PoolLog;
use crate::trace::read::RunKind;
use crate::trace::{ReadingRules, Trace};
use crate::workload::MAX_TASKS;

/// Why a recording is opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(hidden)]
pub enum Purpose {
    /// To simulate the recorded work with other sizes or settings.
    #[default]
    Prediction,
    /// To show the recording or to learn a profile from it, without a scenario.
    Description,
    /// To record or check a baseline, by the rules of the release that wrote it.
    Baseline(ReadingRules),
}

/// What the runs of a recording are taken for.
#[derive(Clone)]
#[doc(hidden)]
pub enum Reading {
    /// One job, whose tasks were shared among the workers of a pool.
    Pool(Arc<PoolLog>),
    /// A pool whose tasks a baseline simulates and compares as requests, besides comparing the whole run.
    TasksAsRequests(Arc<PoolLog>),
    /// The requests of an application.
    Requests,
    /// A coding session or a task board.
    Team,
}

impl Reading {
    /// Returns the reading of runs that belong together: one session, or all runs of a table or an application.
    pub fn of(runs: &[Trace], purpose: Purpose) -> Reading {
        let imported = Reading::as_imported(runs);
        if matches!(purpose, Purpose::Baseline(rules) if !rules.is_since_model_13()) {
            return imported;
        }

        if purpose == Purpose::Prediction && runs.len() > 1 && !fits_one_run(runs) {
            return imported;
        }

        let Some(log) = PoolLog::find(runs) else { return imported };
        match (purpose, imported) {
            // Baselines of brooks 0.12 also kept a pool that was imported as a single request.
            (Purpose::Baseline(rules), Reading::Requests)
                if !log.was_joined() && (runs.len() > 1 || !rules.is_current()) =>
            {
                Reading::TasksAsRequests(Arc::new(log))
            }
            _ => Reading::Pool(Arc::new(log)),
        }
    }

    /// Returns the reading that leaves the runs as their importer made them.
    pub(super) fn as_imported(runs: &[Trace]) -> Reading {
        let are_requests = runs.first().is_some_and(|run| RunKind::of(run) == RunKind::Request);
        if are_requests { Reading::Requests } else { Reading::Team }
    }

    /// Returns a note if the runs could be a pool, and the answer for this reading does not say so itself.
    pub(super) fn note_on_unused_pool(&self, runs: &[Trace]) -> Option<Note> {
        let text = match self {
            Reading::Team if runs.first()?.header.has_doubted_pool() => {
                "the log is read as the work of a team; if its tasks are independent and all wait from the start, add \
                 --columns as=pool"
            }
            Reading::Requests if runs.first()?.header.may_begin_pool() && !fits_one_run(runs) => {
                "this log has too many calls to simulate as a worker pool, so each task is read as a request; to size \
                 the pool, sweep a part of the log"
            }
            Reading::Requests if runs.len() > 1 && runs.iter().any(|run| run.header.begins_decided_pool()) => {
                "only the whole log of one run is read as a worker pool, so these calls keep their recorded order"
            }
            _ => return None,
        };
        Some(Note::new("not-as-pool", text))
    }

    pub fn pool(&self) -> Option<&PoolLog> {
        match self {
            Reading::Pool(log) => Some(log),
            _ => None,
        }
    }

    /// Makes the importer's summary describe this reading.
    pub fn revise_summary(&self, summary: &mut ReadSummary) {
        if let Some(log) = self.pool() {
            log.revise_summary(summary);
        }
    }

    /// Replaces the importer's notes that do not hold for this reading.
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
