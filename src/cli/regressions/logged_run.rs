//! Finds the run of a pool or a team in the input of a baseline, and sums it up by task.

use std::borrow::Cow;

use crate::cli::input::recording::Recording;
use crate::experiment::baseline::requests::PriceOf;
use crate::experiment::baseline::run::{RunRecord, TableSettings, holds_batch, looks_like_one_job};
use crate::prediction::what_if::{Purpose, RecordingKind};
use crate::scenario::{Node, ScenarioFile};
use crate::trace::ledger::ReadSummary;
use crate::trace::pool::PoolLog;
use crate::trace::{Trace, native};

/// Returns the run in a recording. With `is_expected`, the baseline has a run, so requests count as its tasks.
pub(super) fn in_recording(recording: &Recording, is_expected: bool, prices_of: PriceOf<'_>) -> Option<RunRecord> {
    // Without the times at which its calls ran, a log says nothing about their concurrency.
    if !is_expected && recording.notes().iter().any(|note| note.code() == "order-assumed") {
        return None;
    }

    let opened = &recording.scenario;
    let mut run = match &opened.session {
        Some(session) => of_team(&session.trace, prices_of),
        None if let Some(log) = opened.kind.attempts() => match &log.pool {
            Some(pool) => of_pool(pool, prices_of),
            None => of_team(log.trace(), prices_of),
        },
        None => of_workflow(&opened.file, &opened.kind, recording.summary(), is_expected, prices_of),
    }?;
    run.reading = table_settings(recording);
    Some(run)
}

/// Like [`in_recording`], for the recording that a scenario names as its workflow.
pub(super) fn in_scenario(file: &ScenarioFile, is_expected: bool, prices_of: PriceOf<'_>) -> Option<RunRecord> {
    let runs = file.recording()?;
    let kind = RecordingKind::of(&runs.traces, Purpose::Baseline);
    of_workflow(file, &kind, runs.summary.as_ref(), is_expected, prices_of)
}

/// Reads the run that a scenario names as `workload.trace`. The scenario has already reported any error in it.
pub(super) fn named_trace(file: &ScenarioFile) -> Option<Trace> {
    let name = file.root().get("workload.trace").and_then(Node::text)?;
    let bytes = file.files()(name).ok()?;
    native::read(name, bytes.as_slice()).next()?.ok()
}

pub(super) fn of_team(trace: &Trace, prices_of: PriceOf<'_>) -> Option<RunRecord> {
    let mut run = RunRecord::new(std::slice::from_ref(trace), prices_of)?;
    // A log that names no workers has one agent too.
    run.workers = Some(trace.header.agents.len()).filter(|agents| *agents > 1);
    Some(run)
}

fn of_pool(log: &PoolLog, prices_of: PriceOf<'_>) -> Option<RunRecord> {
    let mut trace = Cow::Borrowed(log.trace());
    if !log.has_item_ids() {
        // Made-up ids would pair calls that have nothing in common.
        for call in &mut trace.to_mut().steps {
            call.task = None;
        }
    }

    let mut run = RunRecord::new(std::slice::from_ref(&*trace), prices_of)?;
    run.workers = Some(log.pool.workers);
    Some(run)
}

fn of_workflow(
    file: &ScenarioFile,
    kind: &RecordingKind,
    summary: Option<&ReadSummary>,
    is_expected: bool,
    prices_of: PriceOf<'_>,
) -> Option<RunRecord> {
    if let RecordingKind::TasksAsRequests(log) = kind {
        return of_pool(log, prices_of);
    }
    if let Some(log) = kind.pool() {
        return of_pool(log, prices_of);
    }

    let is_team = matches!(kind, RecordingKind::Team | RecordingKind::Attempts(_));
    let lacks_request_ids = summary.is_some_and(|summary| summary.tables.iter().any(|table| table.lacks_request_ids));
    let is_one_job = if lacks_request_ids { looks_like_one_job } else { holds_batch };
    match &file.recording()?.traces[..] {
        [trace] if is_expected || is_team || is_one_job(trace) => of_team(trace, prices_of),
        requests if is_expected => RunRecord::new(requests, prices_of),
        _ => None,
    }
}

/// Returns how the run was read, if the recording is one table.
pub(super) fn table_settings(recording: &Recording) -> Option<TableSettings> {
    let mut summary = recording.summary()?.clone();
    let kind = match &recording.scenario.kind {
        RecordingKind::Pool(log) | RecordingKind::TasksAsRequests(log) => {
            log.revise_summary(&mut summary);
            "pool"
        }
        RecordingKind::Attempts(log) if let Some(pool) = &log.pool => {
            pool.revise_summary(&mut summary);
            "pool"
        }
        RecordingKind::Requests => "requests",
        RecordingKind::Team | RecordingKind::Attempts(_) => "team",
    };
    let [table] = &summary.tables[..] else { return None };
    let has_rates = recording.scenario.kind.attempts().is_some();
    Some(TableSettings { columns: table.mapping.clone(), kind: kind.to_owned(), has_rates })
}
