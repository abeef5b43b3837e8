//! Joins the runs that a table was imported as into the one trace of a pool.

use std::sync::Arc;

use super::stages::WorkerPool;
use super::table_ids::{IdPlace, StampSide, TableIds};
use crate::engine::Time;
use crate::problem::Note;
use crate::table::timestamp;
use crate::trace::builder::Builder;
use crate::trace::ledger::{ReadSummary, RemovedRows, Stamps};
use crate::trace::model::{Operation, Quality, Trace, TraceStep};

/// The agent of all calls in a log that names no workers.
const UNNAMED_WORKER: &str = "worker";
/// The codes of the importer's notes on how calls form requests, and on the side of their time stamps.
const NOTES_ON_REQUESTS: [&str; 3] = ["one-request-assumed", "unknown-agents", "stamps-fit-as-ends"];
const NOTES_ON_SIDE: [&str; 2] = ["times-read-as-ends", "unclear-stamps"];

/// A recording that was recognised as a pool.
#[doc(hidden)]
pub struct PoolLog {
    /// Holds one trace, in the form that a scenario shares.
    joined: Arc<[Trace]>,
    pub pool: WorkerPool,
    /// `None` if the recording had been joined before.
    task_column: Option<String>,
    /// The side of its calls that the time stamps mark, if the importer had guessed the other one.
    corrected_side: Option<StampSide>,
}

/// A table of requests that would be a pool if their ids were those of tasks.
#[derive(Clone)]
#[doc(hidden)]
pub struct PooledRequests {
    pub column: String,
    pub slots: usize,
}

impl PoolLog {
    /// Returns the pool that these runs form. They must be all runs of one table.
    pub fn find(runs: &[Trace]) -> Option<PoolLog> {
        if let [trace] = runs
            && trace.header.is_pool()
        {
            let pool = WorkerPool::find(trace)?;
            return Some(PoolLog { joined: Arc::from(runs), pool, task_column: None, corrected_side: None });
        }
        let ids = runs.first()?.header.table_ids()?;
        match ids.place {
            IdPlace::Requests => None,
            // Requests that pass through several roles are a workflow, whose advice is about those roles.
            IdPlace::Runs | IdPlace::Agents => PoolLog::on_better_side(runs, &ids, true),
            IdPlace::Tasks => PoolLog::despite_roles(runs, &ids),
        }
    }

    /// Takes the agents for workers, or else ignores them if they may be roles.
    fn despite_roles(runs: &[Trace], ids: &TableIds) -> Option<PoolLog> {
        let with_agents = PoolLog::on_better_side(runs, ids, true);
        if with_agents.is_none() && ids.has_roles { PoolLog::on_better_side(runs, ids, false) } else { with_agents }
    }

    /// If stamps are read on the wrong side of their calls, the calls of one slot overlap, and so need more slots.
    fn on_better_side(runs: &[Trace], ids: &TableIds, keeps_agents: bool) -> Option<PoolLog> {
        let as_imported = PoolLog::join(runs, ids, None, keeps_agents);
        let other_side = match ids.guessed_side {
            Some(StampSide::Start) => StampSide::End,
            Some(StampSide::End) => StampSide::Start,
            None => return as_imported,
        };
        let corrected = PoolLog::join(runs, ids, Some(other_side), keeps_agents);
        as_imported.into_iter().chain(corrected).min_by_key(|log| log.pool.workers)
    }

    fn join(runs: &[Trace], ids: &TableIds, corrected_side: Option<StampSide>, keeps_agents: bool) -> Option<PoolLog> {
        if runs.len() != ids.runs {
            return None;
        }
        let first = &runs.first()?.header;
        let mut builder = Builder::new(if runs.len() == 1 { &first.trace } else { "pool" }, "", "");
        builder.header().source = first.source.clone();
        builder.header().set_pool(first);

        // A clock that does not count from 1970 is moved, so that a corrected start cannot fall before zero.
        let is_dated = timestamp::parse(&first.origin).is_some();
        let longest_call = runs.iter().flat_map(|run| &run.steps).map(|step| step.end - step.start).max()?;
        let margin = if is_dated { Time::ZERO } else { longest_call };

        let mut removed = RemovedRows::default();
        for run in runs {
            let origin = margin + if runs.len() == 1 && !is_dated { Time::ZERO } else { run.header.table_start()? };
            for step in &run.steps {
                let mut call = copy_call(run, step, ids.place, keeps_agents, &mut builder)?;
                move_call(&mut call, origin, corrected_side);
                builder.push(call);
            }
            for (field, quality) in &run.header.quality {
                builder.quality(field, *quality);
            }
            removed.add_all(&RemovedRows::stored_in(run));
        }
        if corrected_side.is_none()
            && let Some(stamps) = runs.iter().filter_map(|run| run.header.stamps()).reduce(Stamps::combined_with)
        {
            builder.header().set_stamps(stamps);
        }

        let mut trace = builder.finish(is_dated);
        removed.move_to(std::slice::from_mut(&mut trace));
        let pool = WorkerPool::find(&trace)?;
        Some(PoolLog { joined: Arc::from([trace]), pool, task_column: Some(ids.column.clone()), corrected_side })
    }

    /// Returns all calls, with their tasks and their recorded times.
    pub fn trace(&self) -> &Trace {
        &self.joined[0]
    }

    /// Returns the trace as the only run of a workflow.
    pub fn as_runs(&self) -> Arc<[Trace]> {
        Arc::clone(&self.joined)
    }

    /// Returns true if the recording was already the trace of a pool, as beside a saved scenario.
    pub fn was_joined(&self) -> bool {
        self.task_column.is_none()
    }

    pub fn revise_summary(&self, summary: &mut ReadSummary) {
        if let Some(column) = &self.task_column {
            summary.read_as_pool(column, self.corrected_side.is_some());
        }
    }

    /// Removes the importer's notes that do not hold for the pool, and notes a corrected side of the stamps.
    pub fn revise_notes(&self, notes: &mut Vec<Note>) {
        notes.retain(|note| !NOTES_ON_REQUESTS.contains(&note.code()));

        let side = match self.corrected_side {
            Some(StampSide::Start) => "start",
            Some(StampSide::End) => "end",
            None => return,
        };
        notes.retain(|note| !NOTES_ON_SIDE.contains(&note.code()));
        let text =
            format!("each time stamp is read as the {side} of its call, because the tasks then follow each other");
        notes.push(Note::new("pool-stamps", text));
    }
}

impl PooledRequests {
    pub fn find(runs: &[Trace]) -> Option<PooledRequests> {
        let ids = runs.first()?.header.table_ids()?;
        let stays_requests = ids.place == IdPlace::Requests || (ids.place == IdPlace::Runs && ids.has_roles);
        if !stays_requests {
            return None;
        }
        let slots = PoolLog::despite_roles(runs, &ids)?.pool.workers;
        Some(PooledRequests { column: ids.column, slots })
    }
}

/// Copies a call of `run` for the trace in `builder`. Returns `None` if it has no task.
fn copy_call(
    run: &Trace,
    step: &TraceStep,
    place: IdPlace,
    keeps_agents: bool,
    builder: &mut Builder,
) -> Option<TraceStep> {
    let agent = &run.header.agents.get(step.agent.index())?.name;
    let task = match place {
        IdPlace::Tasks => &run.header.tasks.get(step.task?.index())?.id,
        IdPlace::Agents => agent,
        IdPlace::Runs | IdPlace::Requests => &run.header.trace,
    };
    let has_workers =
        keeps_agents && place != IdPlace::Agents && run.quality("gen_ai.agent.name") == Some(Quality::Recorded);

    let mut call = step.clone();
    call.id = format!("call-{}", builder.steps().len() + 1).into();
    call.task = Some(builder.task(task));
    call.agent = builder.agent(if has_workers { agent } else { UNNAMED_WORKER });

    // Each trace numbers its own names.
    call.model = run.model_of(step).map(|model| builder.name(model));
    if let Operation::Other(name) = &mut call.operation {
        *name = builder.name(run.name(*name));
    }
    if let Some(more) = call.more.as_deref_mut() {
        for name in more.error.iter_mut().chain(&mut more.est).chain(&mut more.finish_reasons) {
            *name = builder.name(run.name(*name));
        }
    }
    Some(call)
}

/// Puts a call on the clock of its table, on which its run starts at `origin`.
fn move_call(call: &mut TraceStep, origin: Time, corrected_side: Option<StampSide>) {
    let duration = call.end - call.start;
    call.start = match corrected_side {
        None => origin + call.start,
        Some(StampSide::Start) => origin + call.end,
        Some(StampSide::End) => origin + call.start - duration,
    };
    call.end = call.start + duration;
}
