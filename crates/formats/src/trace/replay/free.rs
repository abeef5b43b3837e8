//! Replays runs in which agents work freely, without rounds.
//!
//! A step is *ready* once its predecessors and the previous step of its agent have ended, and the step that contains
//! it has started. Its *lag* is the time from becoming ready to starting. Each step keeps its recorded lag.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::engine::Time;
use crate::record::Observer;
use crate::trace::check::StepIndex;
use crate::trace::model::{Operation, Trace, TraceStep};
use crate::trace::replay::effects::{self, Landing};
use crate::trace::replay::result::{AgentTime, Replay};
use crate::trace::replay::self_time::self_times;
use crate::trace::run_events::PendingEvents;

/// The two events of a step. At equal times ends precede starts, because an end can enable a start.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Edge {
    End,
    Start,
}

/// The start or the end of a step in the queue. Events are processed in the order of these fields.
///
/// Events at equal times follow the recorded order of commits, or else the order in the file. They do not follow the
/// order of scheduling, because a simulated step with a shared resource can commit after a step that was decided later.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StepEvent {
    at: Time,
    /// The kind of event that this event is sorted as. It differs from `edge` only for a step of zero duration.
    sorted_as: Edge,
    commit_order: u32,
    step_index: usize,
    edge: Edge,
}

impl StepEvent {
    fn new(trace: &Trace, at: Time, edge: Edge, step_index: usize) -> StepEvent {
        let step = &trace.steps[step_index];
        let commit_order = step.landing_order();
        // A step of zero duration starts only when its turn to commit comes, so its start is sorted among the ends.
        let sorted_as = if commit_order > 0 && step.end == step.start { Edge::End } else { edge };
        StepEvent { at, sorted_as, commit_order, step_index, edge }
    }
}

/// Dependencies and dependents of a step.
#[derive(Clone, Default)]
struct StepDependencies {
    /// Number of ends and starts of other steps that this step still waits for.
    unmet: u32,
    /// Time of the latest of those ends and starts so far.
    ready: Time,
    /// Recorded time from `ready` to the start of the step. Without dependencies, it counts from the start of the run.
    lag: Time,
    /// Indices of the steps that wait for this step to end.
    after_end: Vec<usize>,
    /// Indices of the steps that wait for this step to start.
    after_start: Vec<usize>,
    /// Start of the step in the replay.
    start: Time,
}

/// Replays all steps, adds the times of the agents to `replay`, and returns the end of the run.
pub(super) fn replay<O: Observer>(
    trace: &Trace,
    pending: &mut PendingEvents,
    observer: &mut O,
    replay: &mut Replay,
) -> Time {
    // An agent is present from its first step to its last.
    let absent = AgentTime { from: Time::MAX, ..AgentTime::default() };
    replay.agents = vec![absent; trace.header.agents.len()];
    let self_times = self_times(trace);
    let mut nodes = dependency_graph(trace, &mut replay.contradictions);

    let mut queue = BinaryHeap::new();
    for (index, node) in nodes.iter().enumerate() {
        if node.unmet == 0 {
            queue.push(Reverse(StepEvent::new(trace, node.lag, Edge::Start, index)));
        }
    }

    let mut run_end = Time::ZERO;
    while let Some(Reverse(StepEvent { at: now, step_index, edge, .. })) = queue.pop() {
        let step = &trace.steps[step_index];
        let node = &mut nodes[step_index];

        let waiting_steps = match edge {
            Edge::Start => {
                node.start = now;
                pending.emit_until(now, observer);
                effects::start(trace, step, now, observer);
                queue.push(Reverse(StepEvent::new(trace, now + (step.end - step.start), Edge::End, step_index)));
                std::mem::take(&mut node.after_start)
            }
            Edge::End => {
                let self_time = self_times[step_index];
                let landing = Landing { start: node.start, arrived: now, taken_up: now, end: now };
                pending.emit_before_end(step, now, observer);
                effects::land(trace, step, landing, self_time, observer);
                if let Some(agent) = replay.agents.get_mut(step.agent.index()) {
                    add_step_time(agent, step, landing, self_time);
                }
                run_end = run_end.max(now + step.commit_delay());
                std::mem::take(&mut node.after_end)
            }
        };

        for index in waiting_steps {
            let waiting = &mut nodes[index];
            waiting.unmet -= 1;
            waiting.ready = waiting.ready.max(now);
            if waiting.unmet == 0 {
                queue.push(Reverse(StepEvent::new(trace, waiting.ready + waiting.lag, Edge::Start, index)));
            }
        }
    }
    run_end
}

/// Adds a step that has ended to the times of its agent.
fn add_step_time(agent: &mut AgentTime, step: &TraceStep, landing: Landing, self_time: Time) {
    agent.busy += self_time - step.waited();
    if step.operation == Operation::HumanWait {
        agent.for_person += step.end - step.start;
    }
    agent.from = agent.from.min(landing.start);
    agent.to = agent.to.max(landing.end);
}

/// Builds the dependency graph. Only steps earlier in time are dependencies, which rules out cycles. Recorded
/// dependencies that contradict the times are counted in `contradictions`.
fn dependency_graph(trace: &Trace, contradictions: &mut usize) -> Vec<StepDependencies> {
    let steps = &trace.steps;
    let ids = StepIndex::new(trace);
    let ends_by_agent = step_ends_by_agent(trace);
    let mut nodes = vec![StepDependencies::default(); steps.len()];

    for (current, step) in steps.iter().enumerate() {
        let has_ended = |other: usize| other < current && steps[other].end <= step.start;
        let has_started = |other: usize| other < current && steps[other].start <= step.start;

        // The steps that must have ended, and the steps that must have started.
        let mut must_end: Vec<usize> = Vec::new();
        let mut must_start: Vec<usize> = Vec::new();
        for id in &step.after {
            match ids.find(id) {
                Some(other) if has_ended(other) => must_end.push(other),
                // The other step was still in progress, as when a tool is called before the answer is complete.
                Some(other) if has_started(other) => must_start.push(other),
                _ => *contradictions += 1,
            }
        }
        if let Some(agent_ends) = ends_by_agent.get(step.agent.index())
            && let Some(previous) = previous_step(agent_ends, current, step.start)
        {
            must_end.push(previous);
        }
        if let Some(container) = step.more().parent.as_deref().and_then(|id| ids.find(id))
            && has_started(container)
        {
            must_start.push(container);
        }
        must_end.sort_unstable();
        must_end.dedup();
        must_start.sort_unstable();
        must_start.dedup();

        link_step(&mut nodes, steps, current, &must_end, &must_start);
    }
    nodes
}

/// Makes the step `current` wait for the ends of the steps `must_end` and the starts of the steps `must_start`, and
/// records its lag.
fn link_step(
    nodes: &mut [StepDependencies],
    steps: &[TraceStep],
    current: usize,
    must_end: &[usize],
    must_start: &[usize],
) {
    let ends = must_end.iter().map(|&other| steps[other].end);
    let starts = must_start.iter().map(|&other| steps[other].start);
    let recorded_ready = ends.chain(starts).max().unwrap_or(Time::ZERO);
    nodes[current].lag = steps[current].start - recorded_ready;
    nodes[current].unmet = (must_end.len() + must_start.len()) as u32;

    for &other in must_end {
        nodes[other].after_end.push(current);
    }
    for &other in must_start {
        nodes[other].after_start.push(current);
    }
}

/// Returns for each agent the end and the index of each of its steps, sorted by end. Containers are left out.
fn step_ends_by_agent(trace: &Trace) -> Vec<Vec<(Time, usize)>> {
    let mut ends_by_agent = vec![Vec::new(); trace.header.agents.len()];
    for (index, step) in trace.steps.iter().enumerate() {
        if !step.operation.is_container()
            && let Some(ends) = ends_by_agent.get_mut(step.agent.index())
        {
            ends.push((step.end, index));
        }
    }
    for ends in &mut ends_by_agent {
        ends.sort_unstable();
    }
    ends_by_agent
}

/// Returns the index of the agent's step that ended last by `start`, among the steps before the step `current`.
fn previous_step(agent_ends: &[(Time, usize)], current: usize, start: Time) -> Option<usize> {
    let ended_count = agent_ends.partition_point(|&(end, _)| end <= start);
    agent_ends[..ended_count].iter().rev().map(|&(_, index)| index).find(|&index| index < current)
}
