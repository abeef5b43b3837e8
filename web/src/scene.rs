//! A run as timed spans and events, which the Watch view animates. Times are in seconds.

use std::collections::BTreeSet;

use brooks::engine::Time;
use brooks::experiment::LoggedRun;
use brooks::problem::quantity;
use brooks::record::{Entry, Flight, IncidentKind, Log, Snapshot, TaskSnapshot};
use brooks::report::narrate;
use brooks::scenario::{Node, ScenarioFile};
use brooks::simulation::Scenario;
use brooks::team::AgentId;
use brooks::workload::TaskId;
use serde_json::{Value, json};

pub(crate) fn scene(file: &ScenarioFile, scenario: &Scenario, run: &LoggedRun) -> Value {
    let LoggedRun { facts, log, .. } = run;
    let agents = facts.agents.iter().map(|agent| json!({ "name": agent.name, "lead": agent.is_lead }));
    let tasks = facts.tasks.iter().zip(task_states(scenario, log)).map(|(task, states)| {
        let after: Value = task.depends_on.iter().map(|id| id.index()).collect();
        json!({ "name": task.name, "after": after, "states": states })
    });
    let story = narrate::timed(facts, log).into_iter().map(|(at, text)| json!({ "at": at.as_secs(), "text": text }));
    let partitions = scenario.mechanisms.network.partitions.iter();
    let partitions =
        partitions.map(|it| json!({ "start": it.from.as_secs(), "end": it.to.as_secs(), "groups": it.groups }));
    json!({
        "end": log.entries.last().and_then(Entry::time).unwrap_or_default().as_secs(),
        "agents": agents.collect::<Value>(),
        "tasks": tasks.collect::<Value>(),
        "spans": log.entries.iter().filter_map(span).collect::<Value>(),
        "leaders": log.entries.iter().filter_map(new_leader).collect::<Value>(),
        "flights": flights(run),
        "cuts": file.root().get("network.cuts").map_or(&[][..], Node::items).iter().map(cut).collect::<Value>(),
        "partitions": partitions.collect::<Value>(),
        "story": story.collect::<Value>(),
    })
}

/// Returns what an agent does or waits for during a step or a wait.
fn span(entry: &Entry) -> Option<Value> {
    let (agent, start, end, kind, task) = match entry {
        Entry::Step(step) => (step.agent, step.start, step.end, format!("{:?}", step.kind), step.task),
        Entry::Wait(wait) => (wait.agent, wait.start, wait.end, format!("{:?}", wait.cause), None),
        _ => return None,
    };
    Some(json!({
        "agent": agent.index(), "start": start.as_secs(), "end": end.as_secs(),
        "kind": kind.split('(').next(), "task": task.map(TaskId::index),
    }))
}

fn new_leader(entry: &Entry) -> Option<Value> {
    let Entry::Incident(it) = entry else { return None };
    matches!(it.kind, IncidentKind::Failover | IncidentKind::Elected)
        .then(|| json!({ "at": it.at.as_secs(), "agent": it.agent.index() }))
}

/// Returns the successive states of each task.
fn task_states(scenario: &Scenario, log: &Log) -> Vec<Vec<Value>> {
    let state = |at: Time, task: &TaskSnapshot| json!({ "at": at.as_secs(), "stage": format!("{:?}", task.stage), "owner": task.owner.map(AgentId::index) });
    let mut snapshot = Snapshot::after(log, 0, scenario.team_prices());
    let mut states: Vec<_> = snapshot.tasks.iter().map(|task| vec![state(Time::ZERO, task)]).collect();
    for entry in &log.entries {
        entry.replay(&mut snapshot);
        let task = match entry {
            Entry::Task(event) => Some(event.task),
            Entry::Start(start) => start.task,
            _ => None,
        };
        if let Some((task, at)) = task.zip(entry.time()) {
            states[task.index()].push(state(at, &snapshot.tasks[task.index()]));
        }
    }
    states
}

fn flights(LoggedRun { facts, log, .. }: &LoggedRun) -> Vec<Value> {
    let row = |from: AgentId, to: AgentId, label: &str, sent: Time, end: Option<Time>, lost: bool| {
        json!({
            "from": from.index(), "to": to.index(), "label": label,
            "start": sent.as_secs(), "end": end.map(Time::as_secs), "lost": lost,
        })
    };
    let all = Flight::all(facts, log);
    let mut rows: Vec<Value> = all
        .iter()
        .map(|it| row(it.from, it.to, &it.label, it.sent, it.arrived.or(it.lost), it.lost.is_some()))
        .collect();
    // Messages that the network does not carry are logged without a flight.
    let carried: BTreeSet<_> = all.iter().map(|it| (it.from, it.sent)).collect();
    for entry in &log.entries {
        if let Entry::Message(it) = entry
            && !carried.contains(&(it.from, it.at))
        {
            let recipients = AgentId::all(log.agents()).filter(|&id| it.to.map_or(id != it.from, |to| to == id));
            rows.extend(recipients.map(|to| row(it.from, to, "", it.at, Some(it.at), false)));
        }
    }
    rows
}

fn cut(node: &Node) -> Value {
    let time = |key| node.key(key).and_then(|it| it.number().or_else(|| quantity::duration(it.text()?).ok()));
    let between: Value = node.key("between").map_or(&[][..], Node::items).iter().map(Node::number).collect();
    json!({ "between": between, "start": time("from").unwrap_or(0.0), "end": time("to") })
}
