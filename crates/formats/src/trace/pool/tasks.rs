//! Groups the calls of a pool into tasks.

use std::collections::BTreeMap;

use super::limit::names_refusal;
use super::slots::{Slots, TaskSpan};
use super::stored::PoolForm;
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};

/// Fewer tasks than this can follow each other closely by chance.
pub(in crate::trace) const FEWEST_TASKS: usize = 20;

#[derive(Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the call")]
pub struct PoolCall {
    /// The index among the steps of the trace.
    pub step: usize,
    pub start: Time,
    pub end: Time,
    /// The time until the next call of its slot: a backoff, or the worker's own work.
    pub pause: Time,
    pub is_refusal: bool,
    pub has_failed: bool,
    /// True if the work was rejected in a table with conflicts, so that the item may have gone back to the queue.
    is_rejected: bool,
    has_estimated_end: bool,
}

impl PoolCall {
    pub(in crate::trace) fn new(trace: &Trace, step: &TraceStep, index: usize, origin: Time) -> PoolCall {
        PoolCall {
            step: index,
            start: origin + step.start,
            end: origin + step.end,
            pause: Time::ZERO,
            is_refusal: is_refusal(trace, step),
            has_failed: step.more().error.is_some() || step.rejection().is_some(),
            is_rejected: step.rejection().is_some() && !is_refusal(trace, step),
            has_estimated_end: step.is_untimed(),
        }
    }

    pub(super) fn span(&self) -> TaskSpan {
        let certain_end = if self.has_estimated_end { self.start } else { self.end };
        TaskSpan { start: self.start, end: self.end, certain_end, worker: None }
    }
}

/// Returns the calls of a trace that hold a worker.
pub(super) fn calls_of_workers(trace: &Trace, has_side_embeddings: bool) -> Vec<PoolCall> {
    let steps = trace.steps.iter().enumerate().filter(|(_, step)| !(has_side_embeddings && step.is_embedding_call()));
    steps.map(|(index, step)| PoolCall::new(trace, step, index, Time::ZERO)).collect()
}

/// Returns the most calls that ran at once.
pub(super) fn peak_of(calls: &[PoolCall], slack: Time) -> usize {
    let spans: Vec<TaskSpan> = calls.iter().map(PoolCall::span).collect();
    Slots::fewest(&spans, slack).count()
}

/// The calls that a worker made for one item, without turning to another. There is at least one.
#[derive(Clone, Debug)]
pub struct PoolTask {
    pub calls: Vec<PoolCall>,
    pub item: usize,
    /// The slot within the task's stage.
    pub slot: usize,
    /// The number of earlier tasks of the item that ended in an answer.
    pub(super) station: usize,
    worker: Option<usize>,
}

impl PoolTask {
    pub(super) fn last_call(&self) -> &PoolCall {
        &self.calls[self.calls.len() - 1]
    }

    pub(super) fn span(&self) -> TaskSpan {
        TaskSpan { start: self.calls[0].start, worker: self.worker, ..self.last_call().span() }
    }

    /// Records that the next call in this task's slot starts at `next_start`.
    pub(super) fn hold_until(&mut self, next_start: Time) {
        let Some(call) = self.calls.last_mut() else { return };
        if call.has_estimated_end {
            call.end = call.end.min(next_start).max(call.start);
        }
        call.pause = next_start - call.end;
    }

    pub(super) fn set_pause(&mut self, pause: Time) {
        if let Some(call) = self.calls.last_mut() {
            call.pause = pause;
        }
    }
}

pub(super) fn spans_of(tasks: &[PoolTask]) -> Vec<TaskSpan> {
    tasks.iter().map(PoolTask::span).collect()
}

/// Returns the indices of the tasks at each station of a pipeline, with their spans.
pub(super) fn stations(tasks: &[PoolTask]) -> Vec<(Vec<usize>, Vec<TaskSpan>)> {
    let mut stations: BTreeMap<usize, (Vec<usize>, Vec<TaskSpan>)> = BTreeMap::new();
    for (index, task) in tasks.iter().enumerate() {
        let (indices, spans) = stations.entry(task.station).or_default();
        indices.push(index);
        spans.push(TaskSpan { worker: None, ..task.span() });
    }
    stations.into_values().collect()
}

/// Returns true for an attempt that failed with 429 or the like.
pub fn is_refusal(trace: &Trace, step: &TraceStep) -> bool {
    !step.is_call() && step.more().error.is_some_and(|error| names_refusal(trace.name(error)))
}

pub(in crate::trace) fn is_independent_call(step: &TraceStep) -> bool {
    let is_call = step.is_call() || step.is_failed_attempt();
    is_call && step.round == 0 && step.after.is_empty() && step.more().parent.is_none()
}

/// Calls in the order of their starts, with their labels. The lists of labels are indexed by `PoolCall::step`.
#[derive(Clone, Copy)]
pub(super) struct LabelledCalls<'a> {
    pub(super) calls: &'a [PoolCall],
    pub(super) items: &'a [usize],
    pub(super) workers: Option<&'a [usize]>,
    pub(super) slack: Time,
}

impl LabelledCalls<'_> {
    /// Returns the tasks in the order of their starts, or `None` if the calls of one worker or of one item overlap.
    pub(super) fn tasks(&self, form: PoolForm) -> Option<Vec<PoolTask>> {
        let mut tasks: Vec<PoolTask> = Vec::new();
        let mut latest_by_worker: BTreeMap<usize, usize> = BTreeMap::new();
        let mut latest_by_item: Vec<Option<usize>> = vec![None; self.items.iter().max()? + 1];
        for &call in self.calls {
            let item = self.items[call.step];
            let worker = self.workers.map(|workers| workers[call.step]);
            let same_item = latest_by_item[item];
            let same_worker = worker.map_or(same_item, |worker| latest_by_worker.get(&worker).copied());
            let mut predecessors = same_item.into_iter().chain(same_worker);
            if predecessors.any(|task| call.start + self.slack < tasks[task].span().certain_end) {
                return None;
            }

            let follows_answer = same_item.is_some_and(|task| !tasks[task].last_call().has_failed);
            let previous = same_item.map(|task| tasks[task].last_call());
            let is_requeued =
                worker.is_none() && previous.is_some_and(|last| last.is_rejected && last.end + self.slack < call.start);
            let has_left_slot = same_item != same_worker || is_requeued || (form.is_per_call() && follows_answer);
            let current = match same_item {
                Some(task) if !has_left_slot => {
                    tasks[task].hold_until(call.start);
                    tasks[task].calls.push(call);
                    task
                }
                _ => {
                    let station = same_item.map_or(0, |task| tasks[task].station + usize::from(follows_answer));
                    tasks.push(PoolTask { calls: vec![call], item, slot: 0, station, worker });
                    tasks.len() - 1
                }
            };
            latest_by_item[item] = Some(current);
            latest_by_worker.extend(worker.map(|worker| (worker, current)));
        }
        Some(tasks)
    }
}
