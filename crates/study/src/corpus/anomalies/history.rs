//! Puts the steps and task events of a trace into the order that the anomaly detectors need.
//!
//! A step commits when its result takes effect, usually at its end. The position of a step is its index in the order of
//! commits. The board is the shared list on which agents claim and complete tasks.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::engine::Time;
use crate::record::{Ending, Entry, Observer, Start, StepKind, TaskEvent, TaskEventKind, Wait, Write};
use crate::team::AgentId;
use crate::trace::replay::{event_kind, replay};
use crate::trace::{Quality, Trace, TraceStep};
use crate::workload::{ArtifactId, TaskId};

/// What a single-agent run lacks for anomalies between agents to be judged.
pub(super) const TWO_AGENTS: &str = "two agents";

/// The field of a task event that holds the event's own time, in microseconds.
const EVENT_TIME_FIELD: &str = "x.at_us";

/// Place in a history: the time, then the position in the order of commits.
pub(super) type Place = (Time, usize);

/// Steps and events of a run.
pub(super) struct History<'t> {
    pub(super) trace: &'t Trace,
    /// Steps, in order of their commits: by round, then by time.
    pub(super) steps: Vec<HistoryStep<'t>>,
    /// Task events, in order of their times.
    pub(super) events: Vec<HistoryEvent>,
    /// Writes, as a replay emits them and the metrics count them.
    pub(super) writes: Vec<Write>,
    /// Waits, with their causes.
    pub(super) waits: Vec<Wait>,
    /// Ending of the run, if known.
    pub(super) ending: Option<Ending>,
    /// Time of the last commit.
    pub(super) end: Time,
    /// True for a run of the simulator, which records everything.
    pub(super) is_simulated: bool,
}

/// Step with the time of its commit.
pub(super) struct HistoryStep<'t> {
    pub(super) step: &'t TraceStep,
    pub(super) at: Time,
}

/// Task event with the position of its step.
#[derive(Clone, Copy)]
pub(super) struct HistoryEvent {
    pub(super) position: usize,
    pub(super) agent: AgentId,
    pub(super) task: Option<TaskId>,
    pub(super) at: Time,
    pub(super) kind: TaskEventKind,
}

/// Observer that keeps writes and waits.
#[derive(Default)]
struct WritesAndWaits {
    writes: Vec<Write>,
    waits: Vec<Wait>,
}

impl Observer for WritesAndWaits {
    fn write(&mut self, write: &Write) {
        self.writes.push(*write);
    }
    fn wait(&mut self, wait: &Wait) {
        self.waits.push(*wait);
    }
}

impl<'t> History<'t> {
    pub(super) fn new(trace: &'t Trace) -> History<'t> {
        let mut steps: Vec<HistoryStep<'t>> =
            trace.steps.iter().map(|step| HistoryStep { step, at: committed_at(step) }).collect();
        // The landing order is the recorded order of the steps that end at the same time.
        steps.sort_by_key(|committed| (committed.step.round, committed.at, committed.step.landing_order()));

        let mut events: Vec<HistoryEvent> = Vec::new();
        for (position, HistoryStep { step, at }) in steps.iter().enumerate() {
            events.extend(step.events.iter().map(|event| HistoryEvent {
                position,
                agent: event.agent.unwrap_or(step.agent),
                task: event.task,
                at: time_of(event.extra.get(EVENT_TIME_FIELD)).unwrap_or(*at),
                kind: event_kind(event),
            }));
        }
        events.sort_by_key(|event| (event.at, event.position));

        let mut observer = WritesAndWaits::default();
        replay(trace, &mut observer);

        History {
            trace,
            end: steps.iter().map(|committed| committed.at).max().unwrap_or_default(),
            steps,
            events,
            writes: observer.writes,
            waits: observer.waits,
            ending: ending(trace),
            is_simulated: trace.header.source.format == "simulation",
        }
    }

    /// Returns true if a recording distinguishes agents, and shows fewer than two. Always false for a simulated run,
    /// which is judged on every anomaly.
    pub(super) fn is_alone(&self) -> bool {
        if self.is_simulated {
            return false;
        }
        let agents: BTreeSet<AgentId> = self.steps.iter().map(|committed| committed.step.agent).collect();
        let lacks_agent_names = self.trace.quality("gen_ai.agent.name") == Some(Quality::Absent);
        agents.len() < 2 && !lacks_agent_names
    }

    /// Returns true if written files are recorded.
    pub(super) fn has_writes(&self) -> bool {
        let is_known = matches!(self.trace.quality("files.write"), Some(Quality::Recorded | Quality::Inferred));
        is_known || self.is_simulated || self.steps.iter().any(|committed| !committed.step.writes.is_empty())
    }

    /// Returns true if the files that agents read are recorded.
    pub(super) fn has_reads(&self) -> bool {
        self.is_simulated || self.steps.iter().any(|committed| !committed.step.more().reads.is_empty())
    }

    /// Returns true if claims and completions on a shared board are recorded. Session importers infer one task per
    /// agent from the agent's first and last step; such tasks do not count as a board.
    pub(super) fn has_board(&self) -> bool {
        if self.is_simulated {
            return true;
        }
        let header = &self.trace.header;
        let is_inferred = self.trace.quality("task.events") == Some(Quality::Inferred);
        let has_rounds = header.barrier;
        let is_coordinated = has_rounds || header.architecture.is_some();
        let is_plain_session = is_inferred && !is_coordinated;
        !self.events.is_empty() && !is_plain_session
    }

    /// Returns true if the events on the board name their tasks.
    pub(super) fn has_tasks(&self) -> bool {
        self.is_simulated || (self.has_board() && self.events.iter().any(|event| event.task.is_some()))
    }

    /// Returns the log entry for the start of the step at `position`.
    pub(super) fn start(&self, position: usize) -> Entry {
        let step = self.steps[position].step;
        Entry::Start(Start { agent: step.agent, kind: StepKind::Work, task: step.task, about: None, at: step.start })
    }

    /// Returns the log entry for the write of `artifact` by the step at `position`.
    pub(super) fn write(&self, position: usize, artifact: ArtifactId) -> Entry {
        let HistoryStep { step, at } = self.steps[position];
        Entry::Write(Write { artifact, agent: step.agent, start: step.start, at, round: step.round })
    }
}

impl HistoryEvent {
    /// Entry for the event, or `None` if the event names no task.
    pub(super) fn entry(&self) -> Option<Entry> {
        let HistoryEvent { agent, at, kind, .. } = *self;
        Some(Entry::Task(TaskEvent { task: self.task?, agent, at, kind }))
    }
}

/// Returns entries in order of their times.
pub(super) fn in_order(entries: impl IntoIterator<Item = Entry>) -> Vec<Entry> {
    let mut entries: Vec<Entry> = entries.into_iter().collect();
    entries.sort_by_key(|entry| match entry {
        Entry::Start(start) => start.at,
        Entry::Task(event) => event.at,
        Entry::Write(write) => write.at,
        Entry::Wait(wait) => wait.end,
        Entry::Incident(incident) => incident.at,
        _ => Time::MAX,
    });
    entries
}

/// Returns true if the event is the result of work on a task, rather than a change of the task's holder or a reopening.
fn is_outcome(kind: TaskEventKind) -> bool {
    !matches!(
        kind,
        TaskEventKind::Assigned | TaskEventKind::Claimed | TaskEventKind::Reclaimed | TaskEventKind::Reopened { .. }
    )
}

/// Returns the time at which a step commits. This is the end of the step, unless the agent moved on while the result
/// was still being processed; then it is the time of the outcome.
fn committed_at(step: &TraceStep) -> Time {
    // An event that names no agent belongs to the step's own agent.
    let outcomes = step.events.iter().filter(|event| event.agent.is_none() && is_outcome(event_kind(event)));
    outcomes.filter_map(|event| time_of(event.extra.get(EVENT_TIME_FIELD))).fold(step.end, Time::max)
}

/// Reads a time from a JSON number of microseconds.
fn time_of(value: Option<&Value>) -> Option<Time> {
    value.and_then(Value::as_u64).map(Time::from_us)
}

/// Returns how the run ended. A harness with rounds keeps going until its limit, so a failure there means out of time.
fn ending(trace: &Trace) -> Option<Ending> {
    let outcome = trace.header.outcome.as_ref()?;
    match (outcome.reason.as_deref(), outcome.success) {
        (Some("stalled"), _) => Some(Ending::Stalled),
        (Some("out_of_time"), _) => Some(Ending::OutOfTime),
        (Some("completed"), _) | (_, Some(true)) => Some(Ending::Completed),
        (_, Some(false)) if trace.header.barrier => Some(Ending::OutOfTime),
        _ => None,
    }
}
