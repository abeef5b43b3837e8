//! Turns a recorded step into the entries that an observer sees in a simulation.
//!
//! A step emits entries at its start, and again when it *lands*, which is when its effects are committed. A trace of a
//! simulated run has further details under keys that begin with `x.`. Other traces lack these keys, so each key has a
//! fallback. The *self time* of a step is the part of its duration that counts for no other step of its agent.

use serde_json::Value;

use crate::engine::Time;
use crate::record::{
    self, Message, Observer, Start, StepKind, TaskEvent, TaskEventKind, TestRun, TimeSplit, Wait, WaitCause, Write,
};
use crate::team::AgentId;
use crate::trace::model::{Class, Operation, PERSON_TASK, TaskNote, TaskNoteKind, Trace, TraceStep};
use crate::trace::run_times;
use crate::trace::vocabulary::CALL_KINDS;
use crate::workload::{ArtifactId, TaskId};

/// The exit codes of pytest that mean a failure or an interruption. The codes 4 and 5 mean that no test ran.
const FAILING_EXIT_CODES: std::ops::RangeInclusive<i64> = 1..=3;

/// The times of a step in the replay, from its start until it lands.
#[derive(Clone, Copy, Debug)]
pub(super) struct Landing {
    pub(super) start: Time,
    /// Arrival of the answer.
    pub(super) arrived: Time,
    /// The time at which the answer is taken up for processing. It is later than `arrived` if the tests of an earlier
    /// answer block all agents.
    pub(super) taken_up: Time,
    /// Commit of all effects.
    pub(super) end: Time,
}

/// Emits the arrivals of the tasks that were not there from the start.
pub(super) fn arrivals<O: Observer>(trace: &Trace, observer: &mut O) {
    for (index, task) in trace.header.tasks.iter().enumerate().filter(|(_, task)| task.release() > Time::ZERO) {
        let arrival = task.release();
        let kind = TaskEventKind::Released { arrival };
        observer.task(&TaskEvent { task: TaskId::at(index), agent: AgentId::default(), at: arrival, kind });
    }
}

/// Emits the waits that precede a step, and the start of the step at the replayed time `at`.
pub(super) fn start<O: Observer>(trace: &Trace, step: &TraceStep, at: Time, observer: &mut O) {
    for wait in recorded_waits(trace, step).filter(|wait| wait.end <= step.start) {
        observer.wait(&wait);
    }
    observer.start(&Start { agent: step.agent, kind: step_kind(trace, step), task: step.task, about: None, at });
}

/// Emits the effects of a step: writes, task events, tests, messages, and its end.
pub(super) fn land<O: Observer>(trace: &Trace, step: &TraceStep, landing: Landing, self_time: Time, observer: &mut O) {
    emit_writes_and_task_events(step, landing, observer);
    emit_tests(step, landing, observer);
    for to in recipients(trace, step) {
        // A broadcast reaches every agent but the sender.
        let deliveries = if to.is_some() { 1 } else { trace.header.agents.len().saturating_sub(1) as u32 };
        observer.message(&Message { from: step.agent, to, deliveries, at: landing.end });
    }

    emit_waits_and_services(trace, step, landing, step.waited(), observer);
    if let Some(parts) = run_times::input_parts(&step.more().extra, step.usage.cache_write) {
        observer.input(step.agent, &parts);
    }
    observer.step(&step_entry(trace, step, landing, self_time));
}

fn emit_writes_and_task_events<O: Observer>(step: &TraceStep, landing: Landing, observer: &mut O) {
    for file in step.writes.iter().filter(|file| file.ok != Some(false)) {
        let artifact = ArtifactId::at(file.path.index());
        observer.write(&Write {
            artifact,
            agent: step.agent,
            start: landing.start,
            at: landing.end,
            round: step.round,
        });
    }
    for note in &step.events {
        let agent = note.agent.unwrap_or(step.agent);
        let task = note.task.unwrap_or(TaskId::MAX);
        // A task is complete only once its review, vote, merge or person is done with it. Its commit may then reopen
        // other tasks.
        let follows_commit = matches!(note.event, TaskNoteKind::Complete | TaskNoteKind::Reopen);
        let delay = if follows_commit { step.delay_of(note) } else { Time::ZERO };
        observer.task(&TaskEvent { task, agent, at: landing.end + delay, kind: event_kind(note) });
    }
}

fn emit_tests<O: Observer>(step: &TraceStep, landing: Landing, observer: &mut O) {
    for test in &step.more().tests {
        // The test keeps its recorded offset from the end of the step. The offset is positive in a recording, where
        // tests follow the step. It is negative for a simulated step, which includes its tests.
        let start = landing.taken_up + test.start - step.end;
        let has_failed = FAILING_EXIT_CODES.contains(&test.returncode);
        observer.test(&TestRun { agent: step.agent, start, end: start + (test.end - test.start), has_failed });
    }
}

/// Returns the entry that reports the end of a step.
fn step_entry(trace: &Trace, step: &TraceStep, landing: Landing, self_time: Time) -> record::Step {
    let recorded_wait = step.waited();
    let wait_for_tests = landing.taken_up - landing.arrived;
    let service = step.extra_time(run_times::SERVICE_US).unwrap_or(Time::ZERO);
    let task_count = match step.more().extra.get("x.tasks").and_then(Value::as_u64) {
        Some(count) => count as u32,
        None => u32::from(step.task.is_some()),
    };
    let input_tokens = step.usage.input.unwrap_or(0);

    record::Step {
        agent: step.agent,
        kind: step_kind(trace, step),
        task: step.task,
        tasks: task_count,
        round: step.round,
        start: landing.start,
        read: step.read_again().unwrap_or(landing.start),
        end: landing.end,
        latency: step.extra_time("x.latency_us").unwrap_or(step.end - step.start - recorded_wait - service),
        waited: recorded_wait + wait_for_tests,
        service,
        spent: spent(step, self_time - recorded_wait - service),
        input_tokens,
        cached_tokens: step.usage.cache_read.unwrap_or(0).min(input_tokens),
        output_tokens: step.usage.output.unwrap_or(0),
        is_cut: step.is_cut(),
    }
}

/// Emits the waits and services of a step. If the trace records no causes of waiting, the step's recorded wait and its
/// wait for the tests of other agents are emitted as time in a queue.
fn emit_waits_and_services<O: Observer>(
    trace: &Trace,
    step: &TraceStep,
    landing: Landing,
    recorded_wait: Time,
    observer: &mut O,
) {
    for wait in recorded_waits(trace, step).filter(|wait| wait.end > step.start) {
        observer.wait(&wait);
    }

    let services = step.more().extra.get(run_times::SERVICES);
    let services = services.and_then(|list| run_times::services(list, &|_| Some(step.agent), &trace.resources()));
    for service in services.into_iter().flatten() {
        observer.service(&service);
    }

    if trace.has_waits() {
        return;
    }
    let queue = WaitCause::Queue(0);
    let before_answer = (landing.arrived - recorded_wait, landing.arrived);
    let during_other_tests = (landing.arrived, landing.taken_up);
    for (start, end) in [before_answer, during_other_tests] {
        if end > start {
            observer.wait(&Wait { agent: step.agent, cause: queue, start, end });
        }
    }
}

/// Returns the waits that a step records for its agent, which cover the time since the agent's previous step.
fn recorded_waits(trace: &Trace, step: &TraceStep) -> impl Iterator<Item = Wait> {
    let waits = step.more().extra.get(run_times::WAITS);
    let waits = waits.and_then(|list| run_times::waits(list, &|_| Some(step.agent), &trace.resources()));
    waits.into_iter().flatten()
}

/// Emits the waits and services after the last steps of the agents, and returns the end of the last wait.
pub(super) fn emit_final_waits_and_services<O: Observer>(trace: &Trace, observer: &mut O) -> Time {
    let names: Vec<&str> = trace.header.agents.iter().map(|agent| agent.name.as_str()).collect();
    let agent = |value: &Value| run_times::named_agent(value, &names);
    let extra = &trace.header.extra;
    let resources = trace.resources();

    let waits = extra.get(run_times::WAITS).and_then(|list| run_times::waits(list, &agent, &resources));
    let mut last_end = Time::ZERO;
    for wait in waits.into_iter().flatten() {
        observer.wait(&wait);
        last_end = last_end.max(wait.end);
    }
    let services = extra.get(run_times::SERVICES).and_then(|list| run_times::services(list, &agent, &resources));
    for service in services.into_iter().flatten() {
        observer.service(&service);
    }
    last_end
}

/// Returns the recipients of the messages of a step; `None` is a broadcast.
fn recipients(trace: &Trace, step: &TraceStep) -> Vec<Option<AgentId>> {
    let Some(list) = step.more().extra.get("x.sent_to").and_then(Value::as_array) else { return Vec::new() };
    list.iter().map(|name| agent_named(trace, name.as_str()?)).collect()
}

fn agent_named(trace: &Trace, name: &str) -> Option<AgentId> {
    trace.header.agents.iter().position(|agent| agent.name == name).map(AgentId::at)
}

/// Returns the kind that a simulated step states, or else infers the kind from the step's operation and class.
fn step_kind(trace: &Trace, step: &TraceStep) -> StepKind {
    let stated_kind = step.more().extra.get("x.kind").and_then(Value::as_str);
    if let Some((_, kind)) = CALL_KINDS.iter().find(|(name, _)| Some(*name) == stated_kind) {
        return *kind;
    }
    if is_work_of_person(trace, step) {
        return StepKind::Work;
    }

    match step.operation {
        Operation::Chat | Operation::Plan if step.class == Some(Class::Coordinate) => {
            let assigns_tasks = step.events.iter().any(|note| note.event == TaskNoteKind::Assign);
            if assigns_tasks { StepKind::Assign } else { StepKind::Monitor }
        }
        Operation::Chat | Operation::Plan => StepKind::Work,
        operation if operation.is_wait() || operation.is_container() => StepKind::Wait,
        Operation::Other(name) if trace.name(name).is_empty() => StepKind::Wait,
        _ => StepKind::Tool,
    }
}

/// Returns true for a person's task that is replayed as in its simulation: as work, with an incident that deducts it
/// from the calls. A step that was exported to OTLP has lost its task events and incidents.
pub(super) fn is_work_of_person(trace: &Trace, step: &TraceStep) -> bool {
    matches!(step.operation, Operation::Other(name) if trace.name(name) == PERSON_TASK) && !step.events.is_empty()
}

/// Splits the self time of a step into categories: as recorded, or by the class of the step.
pub(crate) fn spent(step: &TraceStep, self_time: Time) -> TimeSplit {
    if let Some(parts) = step.more().extra.get("x.spent_us").filter(|parts| parts.is_object()) {
        let part = |name: &str| Time::from_us(parts.get(name).and_then(Value::as_u64).unwrap_or(0));
        return TimeSplit {
            work: part("work"),
            coordination: part("coordination"),
            lost: part("lost"),
            rework: part("rework"),
        };
    }

    let nothing = TimeSplit::default();
    match step.class {
        None | Some(Class::Work | Class::Verify) => TimeSplit { work: self_time, ..nothing },
        Some(Class::Coordinate) => TimeSplit { coordination: self_time, ..nothing },
        Some(Class::Rework) => TimeSplit { rework: self_time, ..nothing },
        Some(Class::Wait) => TimeSplit { lost: self_time, ..nothing },
    }
}

/// Returns the kind of a task event, with the details of a simulated one.
pub fn event_kind(note: &TaskNote) -> TaskEventKind {
    let reason = note.extra.get("x.reason").and_then(Value::as_str);
    // `right` says whether the output of the task is correct.
    let right = note.extra.get("x.right").and_then(Value::as_bool).unwrap_or(true);
    match (note.event, reason) {
        (TaskNoteKind::Claim, _) => TaskEventKind::Claimed,
        (TaskNoteKind::Lost, _) => TaskEventKind::LostClaim,
        (TaskNoteKind::Blocked, _) => TaskEventKind::BlockedClaim,
        (TaskNoteKind::Complete, Some("restored")) => TaskEventKind::Restored { right },
        (TaskNoteKind::Complete, _) => TaskEventKind::Completed { right },
        (TaskNoteKind::Fail, Some("conflict")) => TaskEventKind::Conflicted,
        (TaskNoteKind::Fail, Some("conflict missed")) => TaskEventKind::ConflictMissed,
        (TaskNoteKind::Fail, Some("overwritten")) => {
            let noticed = note.extra.get("x.noticed").and_then(Value::as_bool).unwrap_or(false);
            TaskEventKind::Overwritten { right, noticed }
        }
        (TaskNoteKind::Fail, Some("forgotten")) => TaskEventKind::Orphaned,
        (TaskNoteKind::Fail, _) => TaskEventKind::Rejected,
        (TaskNoteKind::Assign, _) => TaskEventKind::Assigned,
        (TaskNoteKind::Reopen, Some("lease ran out")) => TaskEventKind::Reclaimed,
        (TaskNoteKind::Reopen, _) => {
            let spent = note.extra.get("x.spent_us").and_then(Value::as_u64).unwrap_or(0);
            TaskEventKind::Reopened { spent: Time::from_us(spent), right }
        }
    }
}
