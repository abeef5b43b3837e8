//! A run as timed spans and events, which the Watch view animates. Times are in seconds, or count the events of
//! a run without a clock.

use std::collections::BTreeSet;
use std::fmt::Debug;

use brooks::internal::engine::Time;
use brooks::internal::experiment::LoggedRun;
use brooks::internal::record::{
    Entry, Flight, IncidentKind, Log, RunLanes, RunSpan, Snapshot, StatusChange, TaskEventKind, TaskSnapshot,
};
use brooks::internal::report::narrative::narrate;
use brooks::internal::simulation::Scenario;
use brooks::internal::team::{AgentId, History, ReplicaLog};
use brooks::internal::workload::TaskId;
use serde_json::{Value, json};

/// Converts a time of the log to one of the scene.
type Unit = fn(Time) -> f64;

/// Returns the scene of a run. `events` is the number of events if the run has no clock.
pub(crate) fn scene(scenario: &Scenario, run: &LoggedRun, events: Option<usize>) -> Value {
    let unit: Unit = if events.is_some() { |time| time.as_us() as f64 } else { Time::as_secs };
    let LoggedRun { facts, log, .. } = run;

    let agents = facts.agents.iter().map(|agent| json!({ "name": agent.name, "lead": agent.is_lead }));
    let tasks = facts.tasks.iter().zip(task_states(scenario, log, unit)).map(|(task, states)| {
        let after: Value = task.depends_on.iter().map(|id| id.index()).collect();
        json!({ "name": task.name, "after": after, "states": states })
    });
    let story = narrate::timed(facts, log).into_iter().map(|(at, text)| json!({ "at": unit(at), "text": text }));
    let outages = log.outages().iter().map(|outage| {
        json!({
            "start": unit(outage.from), "end": outage.to.map(unit), "groups": outage.groups, "cut": outage.is_cut,
        })
    });
    let end = log.entries.last().and_then(Entry::time).unwrap_or_default().as_secs();

    json!({
        "end": events.map_or(end, |count| count as f64),
        "untimed": events.is_some(),
        "workflow": log.workflow_lanes().is_some(),
        "aborted": log.has_discarded_change(),
        "agents": agents.collect::<Value>(),
        "tasks": tasks.collect::<Value>(),
        "spans": log.entries.iter().filter_map(|entry| span(entry, unit)).collect::<Value>(),
        "lanes": if events.is_some() { json!([]) } else { classified_lanes(&RunLanes::new(log)) },
        "leaders": log.entries.iter().filter_map(|entry| new_leader(entry, unit)).collect::<Value>(),
        "flights": flights(run, unit),
        "outages": outages.collect::<Value>(),
        "statuses": log.statuses().iter().map(|change| status(run, change, unit)).collect::<Value>(),
        "story": story.collect::<Value>(),
    })
}

/// Returns the spans of each agent with their classes.
pub(crate) fn classified_lanes(lanes: &RunLanes) -> Value {
    let describe = |span: &RunSpan| {
        json!({
            "start": span.start.as_secs(), "end": span.end.as_secs(), "class": span.class.name(),
            "step": span.step, "cause": span.cause.map(|cause| variant_name(&cause)),
            "lost": lanes.is_lost_unnoticed(span), "name": lanes.name(span),
        })
    };
    lanes.lanes.iter().map(|lane| lane.iter().map(describe).collect::<Value>()).collect()
}

/// Returns the name of an enum's variant without its fields.
pub(crate) fn variant_name(variant: &dyn Debug) -> String {
    format!("{variant:?}").chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// Returns what an agent does or waits for during a step or a wait.
fn span(entry: &Entry, unit: Unit) -> Option<Value> {
    let (agent, start, end, kind, task) = match entry {
        Entry::Step(step) => (step.agent, step.start, step.end, variant_name(&step.kind), step.task),
        Entry::Wait(wait) => (wait.agent, wait.start, wait.end, variant_name(&wait.cause), None),
        _ => return None,
    };
    Some(json!({
        "agent": agent.index(), "start": unit(start), "end": unit(end),
        "kind": kind, "task": task.map(TaskId::index),
    }))
}

fn new_leader(entry: &Entry, unit: Unit) -> Option<Value> {
    let Entry::Incident(incident) = entry else { return None };
    matches!(incident.kind, IncidentKind::Failover | IncidentKind::Elected)
        .then(|| json!({ "at": unit(incident.at), "agent": incident.agent.index() }))
}

/// Returns the successive states of each task.
fn task_states(scenario: &Scenario, log: &Log, unit: Unit) -> Vec<Vec<Value>> {
    let state = |at: Time, task: &TaskSnapshot, is_overwritten: bool| {
        json!({
            "at": unit(at), "stage": format!("{:?}", task.stage),
            "owner": task.owner.map(AgentId::index), "overwritten": is_overwritten,
        })
    };

    let mut snapshot = Snapshot::after(log, 0, scenario.team_prices());
    let mut states: Vec<_> = snapshot.tasks.iter().map(|task| vec![state(Time::ZERO, task, false)]).collect();
    for entry in &log.entries {
        entry.replay(&mut snapshot);
        let task = match entry {
            Entry::Task(event) => Some(event.task),
            Entry::Start(start) => start.task,
            _ => None,
        };
        if let Some((task, at)) = task.zip(entry.time()) {
            let is_overwritten =
                matches!(entry, Entry::Task(event) if matches!(event.kind, TaskEventKind::Overwritten { .. }));
            states[task.index()].push(state(at, &snapshot.tasks[task.index()], is_overwritten));
        }
    }
    states
}

fn flights(LoggedRun { facts, log, .. }: &LoggedRun, unit: Unit) -> Vec<Value> {
    let row = |from: AgentId, to: AgentId, label: &str, sent: Time, end: Option<Time>, lost: bool| {
        json!({
            "from": from.index(), "to": to.index(), "label": label,
            "start": unit(sent), "end": end.map(unit), "lost": lost,
        })
    };

    let all = Flight::all(facts, log);
    let mut rows: Vec<Value> = all
        .iter()
        .map(|flight| {
            let end = flight.arrived.or(flight.lost);
            row(flight.from, flight.to, &flight.label, flight.sent, end, flight.lost.is_some())
        })
        .collect();

    // Messages that the network does not carry are logged without a flight.
    let carried: BTreeSet<_> = all.iter().map(|flight| (flight.from, flight.sent)).collect();
    for entry in &log.entries {
        if let Entry::Message(message) = entry
            && !carried.contains(&(message.from, message.at))
        {
            let recipients =
                AgentId::all(log.agents()).filter(|&id| message.to.map_or(id != message.from, |to| to == id));
            rows.extend(recipients.map(|to| row(message.from, to, "", message.at, Some(message.at), false)));
        }
    }
    rows
}

fn status(LoggedRun { facts, log, .. }: &LoggedRun, change: &StatusChange, unit: Unit) -> Value {
    let status = &change.status;
    // A broken invariant ends the run, so only a status from its last moment can be the cause.
    let is_broken =
        log.protocol_violation().is_some() && log.statuses().last().is_some_and(|last| last.at == change.at);
    let timers = status.timers.iter().map(|(label, at)| json!({ "label": label, "at": unit(*at) }));
    json!({
        "agent": change.agent.index(), "at": unit(change.at),
        "fields": status.protocol, "leader": status.leader.map(AgentId::index), "timers": timers.collect::<Value>(),
        "holds": status.holds.iter().map(|&lock| facts.artifact(lock)).collect::<Value>(),
        "awaits": status.awaits.map(|(lock, holder)| json!({ "lock": facts.artifact(lock), "holder": holder.index() })),
        "step": status.step.map(|kind| format!("{kind:?}")), "crashed": status.is_crashed,
        "log": status.replica_log.as_ref().map(|copy| log_entries(log, copy, unit)),
        "history": status.history.as_ref().map(|history| operations(history, is_broken)),
    })
}

/// Returns an agent's copy of a replicated log, with the time at which each entry is committed.
fn log_entries(log: &Log, copy: &ReplicaLog, unit: Unit) -> Value {
    let mut entries = Vec::new();
    for (position, entry) in copy.entries.iter().enumerate() {
        let committed = log.commit_time(position, entry.term).map(unit);
        entries.push(json!({ "term": entry.term, "text": entry.text, "committed": committed }));
    }
    entries.into()
}

/// Returns a history of reads and writes. If it breaks the invariant, the operation that ended last is to blame.
fn operations(history: &History, is_broken: bool) -> Value {
    let last_end = history.operations().iter().filter_map(|operation| operation.end).max();
    let mut rows = Vec::new();
    for operation in history.operations() {
        let fails = is_broken && operation.end.is_some() && operation.end == last_end;
        rows.push(json!({
            "agent": operation.agent.index(), "write": operation.is_write, "value": operation.value,
            "begin": operation.begin, "end": operation.end, "fails": fails,
        }));
    }
    json!({ "initial": history.initial(), "moments": history.moments(), "operations": rows })
}
