//! Builds a timeline, called a lane, for each agent. A lane is a sequence of spans, and each span has one class of
//! time, such as useful work, coordination or waiting.

use crate::engine::Time;
use crate::record::entry::{Entry, Step, WaitCause};
use crate::record::log::Log;
use crate::record::spans::class::{ClassTimes, SpanClass};
use crate::record::spans::outcomes::{ConflictEffect, StepOutcome, step_outcomes};
use crate::team::AgentId;

/// The log has only the total time of each class in a step, so the parts of a step are laid out in this order.
const ORDER_IN_STEP: [SpanClass; 6] = [
    SpanClass::Coordination,
    SpanClass::Useful,
    SpanClass::Overwritten,
    SpanClass::Wrong,
    SpanClass::Duplicated,
    SpanClass::Interrupted,
];

/// An interval of an agent's time that has one class.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunSpan {
    pub start: Time,
    pub end: Time,
    pub class: SpanClass,
    /// The index in [`RunLanes::steps`]. Waits and services have none.
    pub step: Option<usize>,
    /// The cause of a wait, unless a recording leaves it out.
    pub cause: Option<WaitCause>,
    /// The shared resource of a service or a queue.
    pub resource: Option<u32>,
}

impl RunSpan {
    fn new(start: Time, end: Time, class: SpanClass) -> RunSpan {
        RunSpan { start, end, class, step: None, cause: None, resource: None }
    }
}

/// The time of every agent from the start of a run to its end.
#[derive(Clone, Debug)]
pub struct RunLanes {
    /// The spans of each agent, by start. They overlap only where a recorded agent did several things at once.
    pub lanes: Vec<Vec<RunSpan>>,
    pub steps: Vec<(Step, StepOutcome)>,
    pub end: Time,
}

impl RunLanes {
    pub fn new(log: &Log) -> RunLanes {
        let steps: Vec<(Step, StepOutcome)> = log.steps().copied().zip(step_outcomes(log)).collect();
        let end = match log.entries.last() {
            Some(Entry::End(_, at)) => *at,
            _ => log.steps().map(|step| step.end).max().unwrap_or_default(),
        };

        let held_by_agent = waits_and_services(log);
        let mut lanes = held_by_agent.clone();
        for (index, (step, outcome)) in steps.iter().enumerate() {
            if let Some(lane) = lanes.get_mut(step.agent.index()) {
                lay_out_step(lane, index, step, &outcome.times, &held_by_agent[step.agent.index()]);
            }
        }

        for lane in &mut lanes {
            fill_gaps(lane, end);
        }
        RunLanes { lanes, steps, end }
    }

    /// Returns the spans of an agent.
    pub fn lane(&self, agent: AgentId) -> &[RunSpan] {
        self.lanes.get(agent.index()).map_or(&[], Vec::as_slice)
    }

    /// Returns true for useful time whose result was overwritten without anybody noticing.
    pub fn is_lost_unnoticed(&self, span: &RunSpan) -> bool {
        let Some(step_index) = span.step else { return false };
        if span.class != SpanClass::Useful {
            return false;
        }
        let (_, outcome) = &self.steps[step_index];
        outcome.is_lost_unnoticed
    }

    /// Returns what a conflict has done to a span, or `None` if the span is of another class.
    pub fn conflict(&self, span: &RunSpan) -> Option<ConflictEffect> {
        if span.class != SpanClass::Overwritten {
            return None;
        }
        let (_, outcome) = &self.steps[span.step?];
        Some(outcome.conflict)
    }

    /// Returns the name of a span's class, or of its kind of conflict.
    pub fn name(&self, span: &RunSpan) -> &'static str {
        self.conflict(span).map_or(span.class.name(), ConflictEffect::name)
    }

    /// Returns the time of all agents in each class.
    pub fn totals(&self) -> ClassTimes {
        let mut totals = ClassTimes::default();
        for span in self.lanes.iter().flatten() {
            totals.add(span.class, span.end - span.start);
        }
        totals
    }
}

/// Returns, for each agent, the spans in which it waits or is held up by a service, sorted by start.
fn waits_and_services(log: &Log) -> Vec<Vec<RunSpan>> {
    let mut lanes: Vec<Vec<RunSpan>> = vec![Vec::new(); log.agents()];
    for entry in &log.entries {
        let (agent, span) = match entry {
            Entry::Wait(wait) => {
                let resource = if let WaitCause::Queue(resource) = wait.cause { Some(resource) } else { None };
                let span = RunSpan::new(wait.start, wait.end, SpanClass::Waiting);
                (wait.agent, RunSpan { cause: Some(wait.cause), resource, ..span })
            }
            Entry::Service(service) if service.is_held => {
                let span = RunSpan::new(service.start, service.end, SpanClass::Service);
                (service.agent, RunSpan { resource: Some(service.resource), ..span })
            }
            _ => continue,
        };
        if let Some(lane) = lanes.get_mut(agent.index())
            && span.end > span.start
        {
            lane.push(span);
        }
    }

    for lane in &mut lanes {
        lane.sort_by_key(|span| span.start);
    }
    lanes
}

/// Adds the busy time of a step to `lane`, around the spans in `held`, in which the agent waits or is served.
///
/// For example, a step from 0 s to 10 s with 8 s of useful time and a wait from 3 s to 5 s gets two useful spans: from
/// 0 s to 3 s, and from 5 s to 10 s.
fn lay_out_step(lane: &mut Vec<RunSpan>, step_index: usize, step: &Step, times: &ClassTimes, held: &[RunSpan]) {
    let first_held = held.partition_point(|span| span.start < step.start);
    let mut held_in_step = held[first_held..].iter().take_while(|span| span.end <= step.end).peekable();
    let mut from = step.start;

    // A back-off in the middle of a step follows a failed call, so the interrupted time comes first instead of last.
    let mut order = ORDER_IN_STEP;
    if held_in_step.clone().any(|span| span.cause.is_some_and(WaitCause::is_backoff) && span.start > step.start) {
        order.rotate_right(1);
    }

    for class in order {
        let mut time_left = times.get(class);
        while time_left > Time::ZERO {
            // Skip the waits and services that have begun by `from`.
            while let Some(passed) = held_in_step.next_if(|span| span.start <= from) {
                from = from.max(passed.end);
            }

            // The span lasts until the class has no time left, or until the agent is next held up.
            let mut to = from + time_left;
            if let Some(next_held) = held_in_step.peek() {
                to = to.min(next_held.start);
            }

            lane.push(RunSpan { step: Some(step_index), ..RunSpan::new(from, to, class) });
            time_left = time_left - (to - from);
            from = to;
        }
    }
}

/// Sorts a lane, and counts the time that no entry accounts for as waiting.
fn fill_gaps(lane: &mut Vec<RunSpan>, end: Time) {
    lane.sort_by_key(|span| span.start);

    let mut filled = Vec::with_capacity(lane.len());
    let mut reached = Time::ZERO;
    for &span in &*lane {
        if span.start > reached {
            filled.push(RunSpan::new(reached, span.start, SpanClass::Waiting));
        }
        filled.push(span);
        reached = reached.max(span.end);
    }
    if reached < end {
        filled.push(RunSpan::new(reached, end, SpanClass::Waiting));
    }

    *lane = filled;
}
