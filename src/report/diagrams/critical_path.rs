//! The critical path of a run: the chain of steps that determined when it ended.
//!
//! Shortening a step on the path a little shortens the run, and shortening another step does not. A log shows such a
//! chain only if each step began at the moment at which the previous one ended. If a timer, a queue or a message took
//! time in between, the log does not say which step caused that delay, so the run gets no path. If several chains are
//! equally long, the path is one of them.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::record::{Ending, Entry, Facts, Incident, IncidentKind, Log, Step, StepKind};
use crate::record::{TaskEventKind, WaitCause};
use crate::team::AgentId;
use crate::workload::TaskId;

/// Returns the steps of the critical path in order of time, or `None` if the log does not show one.
pub(super) fn find<'a>(facts: &'a Facts, log: &'a Log) -> Option<Vec<&'a Step>> {
    let Some(&Entry::End(Ending::Completed, end)) = log.entries.last() else { return None };
    let search = PathSearch::new(facts, log);

    let mut current = *search.finished_at(end).last()?;
    let mut path = Vec::new();
    loop {
        if has_waited_inside(current) {
            return None;
        }
        path.push(current);
        if search.is_first(current) {
            break;
        }
        current = search.predecessor(current)?;
    }

    path.reverse();
    Some(path)
}

/// Returns true if a step has waited for something else, such as a lock, a rate limit or the steps nested in it.
fn has_waited_inside(step: &Step) -> bool {
    step.waited > Time::ZERO || step.spent.total() + step.service < step.end - step.start
}

/// How an earlier step can have held up a later one. Of steps that ended together, the strongest link counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Link {
    /// The log shows no link, but the step may have freed a slot.
    Unknown,
    /// The step handed out tasks, reviewed one, or sent messages.
    Coordination,
    /// The step belongs to an earlier round.
    Barrier,
    SameAgent,
    /// The step worked on the same task, or on a dependency.
    Task,
}

/// What the search for the path looks up in a log.
struct PathSearch<'a> {
    facts: &'a Facts,
    /// The steps that took time and were not cut off by the end of the run or by a crash, sorted by their end.
    steps: Vec<&'a Step>,
    /// The moments of events that can start or stop a step without another step ending, such as a timer.
    outside_events: BTreeSet<Time>,
    /// The agent and the end of each wait.
    wait_ends: BTreeSet<(AgentId, Time)>,
    /// The task that each review or additional answer is about, by the agent and the start of that step.
    subjects: BTreeMap<(AgentId, Time), TaskId>,
}

impl<'a> PathSearch<'a> {
    fn new(facts: &'a Facts, log: &'a Log) -> PathSearch<'a> {
        let mut crashes: BTreeSet<(AgentId, Time)> =
            log.injected_faults().iter().map(|&(_, at, agent, _)| (agent, at)).collect();
        let mut wait_ends = BTreeSet::new();
        let mut subjects = BTreeMap::new();
        for entry in &log.entries {
            match entry {
                Entry::Wait(wait) => {
                    wait_ends.insert((wait.agent, wait.end));
                    // A replayed run shows a crash only by the time offline.
                    if wait.cause == WaitCause::Down {
                        crashes.insert((wait.agent, wait.start));
                    }
                }
                Entry::Start(start) => subjects.extend(start.about.map(|task| ((start.agent, start.at), task))),
                _ => {}
            }
        }

        let mut steps: Vec<&Step> = log
            .steps()
            .filter(|step| step.kind != StepKind::Wait && step.end > step.start)
            .filter(|step| !step.is_cut && !crashes.contains(&(step.agent, step.end)))
            .collect();
        steps.sort_by_key(|step| step.end);

        PathSearch { facts, steps, outside_events: outside_events(facts, log), wait_ends, subjects }
    }

    /// Returns the steps that ran to their own end at `time`.
    ///
    /// A step without any result may have been stopped, like the loser of a race. Its length then says nothing about
    /// its end, so it counts only if nothing else happened at that moment.
    fn finished_at(&self, time: Time) -> Vec<&'a Step> {
        let first = self.steps.partition_point(|step| step.end < time);
        let ended = self.steps[first..].iter().copied().take_while(|step| step.end == time);
        let (lost, mut with_result): (Vec<&Step>, Vec<&Step>) = ended.partition(|step| is_wholly_lost(step));

        // The answer that decides a vote also stops the call of the task's owner.
        if with_result.iter().any(|step| step.kind == StepKind::Answer) {
            with_result.retain(|step| step.kind != StepKind::Work);
        }
        if with_result.is_empty() && !self.outside_events.contains(&time) { lost } else { with_result }
    }

    /// Returns the step that ended last, at `time` or earlier.
    fn last_ended_by(&self, time: Time) -> Option<&'a Step> {
        let count = self.steps.partition_point(|step| step.end <= time);
        self.steps[..count].last().copied()
    }

    /// Returns true if `step` began with the run.
    fn is_first(&self, step: &Step) -> bool {
        step.start == Time::ZERO || (self.follows_recorded_gap(step) && self.last_ended_by(step.start).is_none())
    }

    /// Returns true for a step in a recorded round, which begins a moment after the barrier. A simulated agent has no
    /// such gap: all of its time between two steps is a wait.
    fn follows_recorded_gap(&self, step: &Step) -> bool {
        step.round > 0 && !self.wait_ends.contains(&(step.agent, step.start))
    }

    /// Returns the step whose end let `step` begin.
    fn predecessor(&self, step: &Step) -> Option<&'a Step> {
        let candidates = self.finished_at(step.start);
        if let Some(earlier) = candidates.into_iter().max_by_key(|earlier| self.link(earlier, step)) {
            // With round numbers, a timer often fires just as an unrelated step ends.
            let may_be_coincidence =
                self.link(earlier, step) < Link::Barrier && self.outside_events.contains(&step.start);
            return if may_be_coincidence { None } else { Some(earlier) };
        }

        let last = self.last_ended_by(step.start)?;
        let is_after_barrier = last.end < step.start && last.round < step.round && self.follows_recorded_gap(step);
        is_after_barrier.then_some(last)
    }

    fn link(&self, earlier: &Step, later: &Step) -> Link {
        if self.is_on_needed_task(earlier, later) {
            Link::Task
        } else if earlier.agent == later.agent {
            Link::SameAgent
        } else if earlier.round < later.round {
            Link::Barrier
        } else if matches!(earlier.kind, StepKind::Work | StepKind::Tool | StepKind::Idle) {
            Link::Unknown
        } else {
            Link::Coordination
        }
    }

    /// Returns the task that a step worked on, reviewed or answered.
    fn task_of(&self, step: &Step) -> Option<TaskId> {
        step.task.or_else(|| self.subjects.get(&(step.agent, step.start)).copied())
    }

    /// Returns true if `earlier` worked on the task of `later`, or on one of its dependencies.
    fn is_on_needed_task(&self, earlier: &Step, later: &Step) -> bool {
        let (Some(earlier_task), Some(task)) = (self.task_of(earlier), self.task_of(later)) else { return false };
        earlier_task == task
            || self.facts.tasks.get(task.index()).is_some_and(|task| task.depends_on.contains(&earlier_task))
    }
}

fn is_wholly_lost(step: &Step) -> bool {
    step.spent.lost > Time::ZERO && step.spent.lost == step.spent.total()
}

/// Returns the moments at which a task or a delayed message arrived, a timer fired, or a service or a partition ended.
fn outside_events(facts: &Facts, log: &Log) -> BTreeSet<Time> {
    let mut moments: BTreeSet<Time> = facts.tasks.iter().map(|task| task.release).collect();
    moments.extend(log.outages().iter().filter_map(|outage| outage.to));

    for (_, transmission) in log.transmissions() {
        if transmission.at > transmission.sent {
            moments.insert(transmission.at);
        }
    }

    moments.extend(log.entries.iter().filter_map(|entry| match entry {
        Entry::Service(service) if !service.is_held => Some(service.end),
        Entry::Wait(wait) if wait.cause.is_backoff() || wait.cause == WaitCause::Down => Some(wait.end),
        Entry::Task(event) if event.kind == TaskEventKind::Reclaimed => Some(event.at),
        Entry::Incident(incident) if is_outside_event(incident) => Some(incident.at),
        _ => None,
    }));
    moments
}

/// Returns true for an incident that comes from a timer or from the provider.
fn is_outside_event(incident: &Incident) -> bool {
    matches!(
        incident.kind,
        IncidentKind::Suspicion
            | IncidentKind::FalseSuspicion
            | IncidentKind::Rehabilitation
            | IncidentKind::Reassignment
            | IncidentKind::Failover
            | IncidentKind::Hedge
            | IncidentKind::LeaseExpired
            | IncidentKind::CallFailed
            | IncidentKind::RetriesExhausted
            | IncidentKind::StepTimedOut
    )
}
