//! Computes the *self time* of steps: the time that counts for a step and for no other step of the same agent.
//!
//! The steps of an agent can overlap or contain each other. Each instant belongs to the step that started last, so the
//! self times add up to the busy time of the agent.

use std::collections::BTreeSet;

use crate::engine::Time;
use crate::trace::check::StepIndex;
use crate::trace::model::Trace;

/// The start or the end of a step. Edges are sorted by time, and at equal times ends come first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Edge {
    at: Time,
    is_start: bool,
    step_index: usize,
}

/// Returns the self time of every step, by index. Containers and waits have none.
pub(crate) fn self_times(trace: &Trace) -> Vec<Time> {
    let mut times = vec![Time::ZERO; trace.steps.len()];
    let waits = waits_for_others(trace);

    let mut edges_by_agent: Vec<Vec<Edge>> = vec![Vec::new(); trace.header.agents.len()];
    for (step_index, step) in trace.steps.iter().enumerate() {
        let is_work = step.end > step.start && !waits[step_index];
        if is_work && let Some(edges) = edges_by_agent.get_mut(step.agent.index()) {
            edges.push(Edge { at: step.start, is_start: true, step_index });
            edges.push(Edge { at: step.end, is_start: false, step_index });
        }
    }

    for mut edges in edges_by_agent {
        edges.sort_unstable();
        // Steps are numbered in order of their starts, so the highest index in this set started last.
        let mut in_progress: BTreeSet<usize> = BTreeSet::new();
        let mut since = Time::ZERO;
        for Edge { at, is_start, step_index } in edges {
            if let Some(&latest) = in_progress.last() {
                times[latest] += at - since;
            }
            since = at;
            if is_start {
                in_progress.insert(step_index);
            } else {
                in_progress.remove(&step_index);
            }
        }
    }
    times
}

/// Returns for each step whether its agent only waits in it. That is true of containers, waits, and tools in which
/// another agent works.
fn waits_for_others(trace: &Trace) -> Vec<bool> {
    let index = StepIndex::new(trace);
    let mut waits: Vec<bool> =
        trace.steps.iter().map(|step| step.operation.is_container() || step.operation.is_wait()).collect();
    for step in &trace.steps {
        let parent = step.more().parent.as_deref().and_then(|id| index.find(id));
        if let Some(parent) = parent.filter(|&parent| trace.steps[parent].agent != step.agent) {
            waits[parent] = true;
        }
    }
    waits
}
