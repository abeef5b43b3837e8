//! Divides a logged run into lanes, which the terminal and the picture both draw.
//!
//! Each agent has a lane, and a further one for each call that it made while another was open. Together the lanes cover
//! the whole run: time in which no agent exists goes to the agent that starts next, or else to the one that ended last.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};

use super::backoff;
use super::spending::working_time;
use super::streams::with_true_activities;
use crate::engine::Time;
use crate::report::diagrams::natural_order::natural_order;
use crate::report::render::chart::svg::cut;
use crate::trace::workflow::time_around_steps;
use crate::trace::{AgentActivity, AgentLifetime, Trace, time_split};

/// The maximum length of the name of an agent, and of that name before the number of a further lane.
const MAX_NAME: usize = 24;
const MAX_NUMBERED_NAME: usize = 16;
/// The last part of a call, one in this many, may overlap the next call without a further lane. Clocks are not exact.
const OVERLAP_DIVISOR: u64 = 50;

type Span = (Time, Time, AgentActivity);

pub(super) struct LogLane {
    pub(super) name: String,
    /// The index of the agent in the trace.
    pub(super) agent: usize,
    pub(super) spans: Vec<Span>,
    /// The pauses after refused calls, which are not among the spans.
    pub(super) backoffs: Vec<(Time, Time)>,
}

impl LogLane {
    pub(super) fn total(&self, activity: AgentActivity) -> Time {
        self.spans.iter().filter(|span| span.2 == activity).map(|&(start, end, _)| end - start).sum()
    }
}

/// The lanes of a run. Their times count from the start of its outermost span.
pub(super) struct LogLanes {
    pub(super) lanes: Vec<LogLane>,
    /// What the agents together did, from the start of the run to its end.
    pub(super) working: AgentLifetime,
    /// The time before the clock of the trace starts.
    pub(super) offset: Time,
}

impl LogLanes {
    pub(super) fn new(trace: &Trace) -> LogLanes {
        let (offset, tail) = time_around_steps(trace);
        let trace = with_true_activities(trace);
        let mut agents = time_split(&trace);
        let mut working = working_time(&agents);
        let mut backoffs = backoff::take_pauses(&trace, &mut agents);
        let mut calls = calls_by_agent(&trace);
        let names = agent_labels(&trace);

        let mut lanes = Vec::new();
        let mut first_lanes = vec![0; agents.len()];
        for agent in natural_order(&names) {
            first_lanes[agent] = lanes.len();
            let spans = std::mem::take(&mut agents[agent].spans);
            for (number, mut spans) in (1..).zip(split_parallel_calls(spans, std::mem::take(&mut calls[agent]))) {
                let name = &names[agent];
                let name =
                    if number == 1 { name.clone() } else { format!("{} ({number})", cut(name, MAX_NUMBERED_NAME)) };
                delay(&mut spans, offset);
                let pauses = backoffs[agent].drain(..).map(|(start, end)| (start + offset, end + offset));
                lanes.push(LogLane { name, agent, spans, backoffs: pauses.collect() });
            }
        }

        for (agent, start, end) in times_without_agents(&agents, offset, tail) {
            lanes[first_lanes[agent]].spans.push((start, end, AgentActivity::Other));
        }
        for lane in &mut lanes {
            lane.spans.sort_unstable();
        }

        delay(&mut working.spans, offset);
        working.spans.push((Time::ZERO, offset + working.end + tail, AgentActivity::Other));
        LogLanes { lanes, working: AgentLifetime::from_intervals(&working.spans), offset }
    }

    /// Returns the index of the first lane of each agent.
    pub(super) fn first_lanes(&self) -> Vec<usize> {
        let mut first_lanes = vec![0; self.lanes.len()];
        for (index, lane) in self.lanes.iter().enumerate().rev() {
            first_lanes[lane.agent] = index;
        }
        first_lanes
    }
}

/// Returns the label of each agent: its kind, if the log records one, and its name.
pub(super) fn agent_labels(trace: &Trace) -> Vec<String> {
    let labels =
        trace.header.agents.iter().map(|agent| match agent.extra.get("x.kind").and_then(|kind| kind.as_str()) {
            Some(kind) => cut(&format!("{kind} {}", agent.name), MAX_NAME),
            None => cut(&agent.name, MAX_NAME),
        });
    labels.collect()
}

fn delay(spans: &mut [Span], by: Time) {
    for (start, end, _) in spans {
        *start += by;
        *end += by;
    }
}

fn is_call(activity: AgentActivity) -> bool {
    matches!(activity, AgentActivity::Model | AgentActivity::FailedCall | AgentActivity::Compaction)
}

fn calls_by_agent(trace: &Trace) -> Vec<Vec<Span>> {
    let mut calls = vec![Vec::new(); trace.header.agents.len()];
    for step in &trace.steps {
        let activity = step.activity(&trace.names);
        if is_call(activity)
            && step.start < step.end
            && let Some(own) = calls.get_mut(step.agent.index())
        {
            own.push((step.start, step.end, activity));
        }
    }
    calls
}

/// Returns the spans of each lane of an agent. A call takes the first free lane, and all else stays in the first lane.
fn split_parallel_calls(mut spans: Vec<Span>, mut calls: Vec<Span>) -> Vec<Vec<Span>> {
    calls.sort_unstable();
    let mut lanes: Vec<Vec<Span>> = Vec::new();
    let mut busy_until = BinaryHeap::new();
    let mut free = BTreeSet::new();

    for (start, end, activity) in calls {
        while let Some(&Reverse((time, lane))) = busy_until.peek()
            && time <= start
        {
            busy_until.pop();
            free.insert(lane);
        }
        let lane = free.pop_first().unwrap_or(lanes.len());
        if lane == lanes.len() {
            lanes.push(Vec::new());
        }

        // A call that lies within the tolerated overlap adds nothing to its lane.
        let previous_end = lanes[lane].last().map_or(start, |previous| previous.1);
        lanes[lane].push((start.max(previous_end), end.max(previous_end), activity));
        let tolerance = Time::from_us((end - start).as_us() / OVERLAP_DIVISOR);
        busy_until.push(Reverse((end - tolerance, lane)));
    }

    if lanes.len() <= 1 {
        return vec![spans];
    }
    spans.retain(|span| !is_call(span.2));
    lanes[0].append(&mut spans);
    lanes
}

/// Returns the intervals in which no agent exists, each with the agent in whose lane it is drawn. `offset` and `tail`
/// are the times before and after all steps.
fn times_without_agents(agents: &[AgentLifetime], offset: Time, tail: Time) -> Vec<(usize, Time, Time)> {
    let mut lifetimes: Vec<(Time, Time, usize)> =
        agents.iter().enumerate().map(|(index, agent)| (agent.start + offset, agent.end + offset, index)).collect();
    lifetimes.sort_unstable();

    let mut gaps = Vec::new();
    let mut covered = Time::ZERO;
    let mut last_to_end = None;
    // An agent without steps lives from zero to zero.
    for (start, end, agent) in lifetimes.into_iter().filter(|&(_, end, _)| end > offset) {
        if start > covered {
            gaps.push((agent, covered, start));
        }
        if end > covered {
            covered = end;
            last_to_end = Some(agent);
        }
    }

    if tail > Time::ZERO
        && let Some(agent) = last_to_end
    {
        gaps.push((agent, covered, covered + tail));
    }
    gaps
}
