//! The log of a pool: the joined trace of a table, with its stages and slots.

use std::sync::Arc;

use super::migration;
use super::stages::WorkerPool;
use super::stored::{Joining, PoolDoubt, PoolShape};
use crate::problem::Note;
use crate::team::AgentId;
use crate::trace::ledger::ReadSummary;
use crate::trace::model::{Trace, TraceAgent};

/// A recording that was recognised as a pool.
pub struct PoolLog {
    /// Holds one trace, in the form that a scenario shares.
    joined: Arc<[Trace]>,
    pub pool: WorkerPool,
    /// `None` if the recording had been joined before.
    joining: Option<Joining>,
}

impl PoolLog {
    /// Returns the pool that these runs form. They must be all runs of one table.
    pub fn find(runs: &[Trace]) -> Option<PoolLog> {
        let first = runs.first()?;
        if runs.len() == 1 && first.header.is_pool() {
            return Some(PoolLog { pool: WorkerPool::find(first)?, joined: Arc::from(runs), joining: None });
        }
        match first.header.table_pool() {
            Some(table) if table.doubt.is_some() => None,
            Some(table) => PoolLog::join(runs, table.joining, Some(&table.shape)),
            None => migration::joinings(runs)?.into_iter().find_map(|alternatives| {
                let logs = alternatives.into_iter().filter_map(|joining| PoolLog::join(runs, joining, None));
                logs.min_by_key(|log| log.pool.workers)
            }),
        }
    }

    /// Returns the pool that `as=pool` would make of these runs, and the reason why they are not read that way.
    pub fn doubted(runs: &[Trace]) -> Option<(PoolLog, PoolDoubt)> {
        let table = runs.first()?.header.table_pool()?;
        let doubt = table.doubt?;
        Some((PoolLog::join(runs, table.joining, Some(&table.shape))?, doubt))
    }

    fn join(runs: &[Trace], joining: Joining, shape: Option<&PoolShape>) -> Option<PoolLog> {
        let mut trace = joining.join(runs)?;
        if let Some(shape) = shape {
            trace.header.set_pool_shape(shape);
        }
        let pool = WorkerPool::find(&trace)?;
        Some(PoolLog { joined: Arc::from([trace]), pool, joining: Some(joining) })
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
        self.joining.is_none()
    }

    /// Returns the trace with an agent for each slot, and then one for any embeddings beside them. The workers of a
    /// table keep their names.
    pub fn by_slot(&self) -> Trace {
        let mut trace = self.trace().clone();
        if trace.header.agents.len() > 1 && self.pool.recorded.is_none() {
            return trace;
        }

        let mut slots = 0;
        for task in self.pool.stages.iter().flat_map(|stage| &stage.tasks) {
            slots = slots.max(task.slot + 1);
            for call in &task.calls {
                trace.steps[call.step].agent = AgentId::at(task.slot);
            }
        }
        trace.header.agents =
            (1..=slots).map(|slot| TraceAgent { name: format!("worker {slot}"), ..TraceAgent::default() }).collect();

        if self.pool.side_embeddings > 0 {
            for step in trace.steps.iter_mut().filter(|step| step.is_embedding_call()) {
                step.agent = AgentId::at(slots);
            }
            trace.header.agents.push(TraceAgent { name: "embeddings".to_owned(), ..TraceAgent::default() });
        }
        trace
    }

    /// Returns false if each call is an item, so that the ids of the tasks are made up.
    pub fn has_item_ids(&self) -> bool {
        self.joining.as_ref().is_none_or(|joining| joining.item_column.is_some())
    }

    pub fn revise_summary(&self, summary: &mut ReadSummary) {
        if self.pool.recorded.is_some() {
            summary.count_as_pool(self.pool.workers);
        } else if let Some(joining) = &self.joining {
            joining.revise_summary(self.pool.workers, summary);
        }
    }

    pub fn revise_notes(&self, notes: &mut Vec<Note>) {
        if let Some(joining) = &self.joining {
            joining.revise_notes(notes);
        }
    }
}
