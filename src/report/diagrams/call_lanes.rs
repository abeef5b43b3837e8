//! Puts the calls of a recorded program into lanes, and finds the chain of calls that sets its time.
//!
//! A *request* is a call together with the failed attempts before it. It keeps its lane while it waits to retry.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use crate::engine::Time;
use crate::trace::pool::is_refusal;
use crate::trace::{Trace, TraceStep};
use crate::workload::TaskId;

/// The recorder rounds its times, so a call may seem to start this much before the previous one has ended.
const ROUNDING: Time = Time::from_us(1_000);
/// A call that starts this soon after another has ended was waiting for it. In real time, a program needs a moment.
const HANDOVER: Time = Time::from_us(50_000);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AttemptOutcome {
    Answered,
    Refused,
    Failed,
}

pub(super) struct Attempt {
    pub(super) start: Time,
    pub(super) end: Time,
    pub(super) outcome: AttemptOutcome,
}

pub(super) struct Request {
    /// The name of the program's step; empty if the recording names none.
    pub(super) step: String,
    pub(super) lane: usize,
    /// In order of time. There is at least one.
    pub(super) attempts: Vec<Attempt>,
    /// The indices of its own task, and of the tasks whose replies it quotes.
    task: Option<usize>,
    quoted_tasks: Vec<usize>,
}

impl Request {
    pub(super) fn start(&self) -> Time {
        self.attempts[0].start
    }

    pub(super) fn end(&self) -> Time {
        self.attempts[self.attempts.len() - 1].end
    }
}

/// The requests of one run. All times count from the start of the program.
pub(crate) struct CallLanes {
    /// In the order of their starts.
    pub(super) requests: Vec<Request>,
    pub(super) lane_count: usize,
    pub(super) end: Time,
}

impl CallLanes {
    pub(crate) fn new(run: &Trace) -> CallLanes {
        let [before, after] = run.time_outside_calls().unwrap_or_default();
        let mut requests = find_requests(run, before);
        let lane_count = assign_lanes(&mut requests);
        let end = requests.iter().map(Request::end).max().unwrap_or_default() + after;
        CallLanes { requests, lane_count, end }
    }

    /// Returns the stretches of time in which no request is open.
    pub(super) fn pauses(&self) -> Vec<(Time, Time)> {
        let mut pauses = Vec::new();
        let mut covered = Time::ZERO;
        for request in &self.requests {
            if request.start() > covered + HANDOVER {
                pauses.push((covered, request.start()));
            }
            covered = covered.max(request.end());
        }

        if self.end > covered + HANDOVER {
            pauses.push((covered, self.end));
        }
        pauses
    }

    /// Returns the chain that leads to the request that ends last, in order of time.
    pub(super) fn chain(&self) -> Vec<&Request> {
        let mut by_end: Vec<&Request> = self.requests.iter().collect();
        by_end.sort_by_key(|request| request.end());

        let mut chain = Vec::new();
        let mut next = by_end.len().checked_sub(1);
        while let Some(position) = next {
            chain.push(by_end[position]);
            next = predecessor(&by_end, position);
        }
        chain.reverse();
        chain
    }
}

/// Returns the position of the request that the one at `position` has waited for. `by_end` is sorted by the ends.
///
/// That is the last request to end before its start. If some time lies between them while other requests are open, the
/// order may be chance, so a request of the same task or of a quoted one is preferred.
fn predecessor(by_end: &[&Request], position: usize) -> Option<usize> {
    let request = by_end[position];
    let ended = by_end[..position].partition_point(|other| other.end() <= request.start() + ROUNDING);
    let latest = ended.checked_sub(1)?;

    let freed_at = by_end[latest].end();
    if request.start() <= freed_at + HANDOVER || by_end[ended..].iter().all(|other| other.start() >= freed_at) {
        return Some(latest);
    }
    let linked = by_end[..ended].iter().rposition(|other| {
        other.task.is_some_and(|task| request.task == Some(task) || request.quoted_tasks.contains(&task))
    });
    Some(linked.unwrap_or(latest))
}

/// Joins each failed attempt with the next attempt of its task. `offset` is the time before the first call.
fn find_requests(run: &Trace, offset: Time) -> Vec<Request> {
    let steps = run.program_steps();
    let mut step_names: BTreeMap<&str, &str> = BTreeMap::new();
    for step in &steps {
        step_names.extend(step.calls.iter().map(|call| (call.id.as_str(), step.name.as_str())));
    }
    let task_indices: BTreeMap<&str, usize> =
        run.header.tasks.iter().enumerate().map(|(index, task)| (task.id.as_str(), index)).collect();

    let mut calls: Vec<&TraceStep> = run.steps.iter().collect();
    calls.sort_by_key(|call| call.start);

    let mut requests: Vec<Request> = Vec::new();
    // For a task whose last attempt has failed, the index of that request.
    let mut unanswered: BTreeMap<usize, usize> = BTreeMap::new();
    for call in calls {
        let attempt = Attempt { start: call.start + offset, end: call.end + offset, outcome: outcome(run, call) };
        let task = call.task.map(TaskId::index);
        let earlier = task.and_then(|task| unanswered.remove(&task));
        let retried = earlier.filter(|&index| requests[index].end() <= attempt.start + ROUNDING);
        let index = retried.unwrap_or(requests.len());

        if retried.is_none() {
            let step = step_names.get(call.id.as_str()).copied().unwrap_or_default().to_owned();
            let quoted_tasks = call.quoted_tasks().filter_map(|id| task_indices.get(id).copied()).collect();
            requests.push(Request { step, lane: 0, attempts: Vec::new(), task, quoted_tasks });
        }
        if attempt.outcome != AttemptOutcome::Answered {
            unanswered.extend(task.map(|task| (task, index)));
        }
        requests[index].attempts.push(attempt);
    }
    requests
}

fn outcome(run: &Trace, call: &TraceStep) -> AttemptOutcome {
    if is_refusal(run, call) {
        AttemptOutcome::Refused
    } else if call.more().error.is_some() {
        AttemptOutcome::Failed
    } else {
        AttemptOutcome::Answered
    }
}

/// Gives each request the first lane that is free at its start. Returns the number of lanes.
fn assign_lanes(requests: &mut [Request]) -> usize {
    let mut lane_count = 0;
    let mut busy_until: BinaryHeap<Reverse<(Time, usize)>> = BinaryHeap::new();
    let mut free: BTreeSet<usize> = BTreeSet::new();
    for request in requests {
        while let Some(&Reverse((end, lane))) = busy_until.peek()
            && end <= request.start() + ROUNDING
        {
            busy_until.pop();
            free.insert(lane);
        }

        request.lane = free.pop_first().unwrap_or(lane_count);
        lane_count = lane_count.max(request.lane + 1);
        busy_until.push(Reverse((request.end(), request.lane)));
    }
    lane_count
}
