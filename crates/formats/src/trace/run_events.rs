//! Writes and reads the messages (`x.messages`) and incidents (`x.incidents`) of a simulated run that are not tied to
//! the end of a step.
//!
//! Such an event is stored in the next step of its agent, or in the header if the agent has no further step. The
//! *harness* is the program that runs the agents. Its events are stored in the step that ends next.

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::record::{ALL_INCIDENTS, Entry, Facts, Incident, IncidentKind, Message, Observer};
use crate::team::AgentId;
use crate::trace::model::{Extra, Header, Trace, TraceStep};
use crate::workload::TaskId;

/// Key of the messages.
const MESSAGES_KEY: &str = "x.messages";
/// Key of the incidents.
pub(super) const INCIDENTS_KEY: &str = "x.incidents";
/// Name of the harness, which is a member of the team without being an agent of the header.
const HARNESS: &str = "harness";

/// Expected form of [`MESSAGES_KEY`], for errors.
const MESSAGES_FORM: &str = "a list of messages, each with deliveries and at_us; agent and to are agents of the header";
/// Expected form of [`INCIDENTS_KEY`], for errors.
const INCIDENTS_FORM: &str = "a list of incidents, each with incident (a name of `brooks list metrics`) and at_us; agent \
                             and other are agents of the header, task is one of its tasks";

/// Messages and incidents of a member of the team since its last step.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct RunEvents {
    pub(super) messages: Vec<Message>,
    pub(super) incidents: Vec<Incident>,
}

impl RunEvents {
    /// Adds the events of another member.
    pub(super) fn append(&mut self, mut other: RunEvents) {
        self.messages.append(&mut other.messages);
        self.incidents.append(&mut other.incidents);
    }

    /// Writes the keys of a step of `owner`, or of the header for `None`. `agents` is the number of agents in the
    /// header.
    pub(super) fn write(&self, (facts, agents): (&Facts, usize), owner: Option<AgentId>, extra: &mut Extra) {
        let writer = EventWriter { facts, agents, owner };
        if !self.messages.is_empty() {
            extra.set(MESSAGES_KEY, self.messages.iter().map(|message| writer.message(message)).collect::<Value>());
        }
        if !self.incidents.is_empty() {
            extra
                .set(INCIDENTS_KEY, self.incidents.iter().map(|incident| writer.incident(incident)).collect::<Value>());
        }
    }
}

/// Converts the events of one step, or of the header, to JSON.
struct EventWriter<'a> {
    facts: &'a Facts,
    /// Number of agents in the header. Any higher id is the harness.
    agents: usize,
    /// The agent of the step, whose name the events leave out.
    owner: Option<AgentId>,
}

impl EventWriter<'_> {
    fn member(&self, id: AgentId) -> Value {
        Value::from(if id.index() < self.agents { self.facts.agent(id) } else { HARNESS })
    }

    /// Returns the keys that messages and incidents share.
    fn common_keys(&self, agent: AgentId, at: Time) -> Map<String, Value> {
        let mut object = Map::new();
        if Some(agent) != self.owner {
            object.insert("agent".to_owned(), self.member(agent));
        }
        object.insert("at_us".to_owned(), at.as_us().into());
        object
    }

    fn message(&self, message: &Message) -> Value {
        let mut object = self.common_keys(message.from, message.at);
        if let Some(to) = message.to {
            object.insert("to".to_owned(), self.member(to));
        }
        object.insert("deliveries".to_owned(), message.deliveries.into());
        Value::from(object)
    }

    fn incident(&self, incident: &Incident) -> Value {
        let mut object = self.common_keys(incident.agent, incident.at);
        object.insert("incident".to_owned(), incident.kind.row().name.into());

        if let Some(task) = incident.task {
            object.insert("task".to_owned(), self.facts.task(task).into());
        }
        if let Some(other) = incident.other {
            object.insert("other".to_owned(), self.member(other));
        }
        if incident.number > 0 {
            object.insert(number_key(incident.kind).to_owned(), incident.number.into());
        }
        Value::from(object)
    }
}

/// Reports the malformed messages and incidents of a step or of the header.
pub(super) fn check(extra: &Extra, header: &Header, mut bad: impl FnMut(&str, String, &str)) {
    let present = |key: &str| extra.get(key).filter(|value| !value.is_null());
    // Only the form is checked, so any agent will do as the owner.
    let anybody = Some(AgentId::default());
    if let Some(value) = present(MESSAGES_KEY).filter(|value| parse_messages(value, anybody, header).is_none()) {
        bad(MESSAGES_KEY, value.to_string(), MESSAGES_FORM);
    }
    if let Some(value) = present(INCIDENTS_KEY).filter(|value| parse_incidents(value, anybody, header).is_none()) {
        bad(INCIDENTS_KEY, value.to_string(), INCIDENTS_FORM);
    }
}

/// Reads messages, which are from `owner` unless they name an agent. Returns `None` if one is malformed.
fn parse_messages(value: &Value, owner: Option<AgentId>, header: &Header) -> Option<Vec<Message>> {
    value.as_array()?.iter().map(|message| parse_message(message, owner, header)).collect()
}

fn parse_message(message: &Value, owner: Option<AgentId>, header: &Header) -> Option<Message> {
    let named_sender = parse_member(message, "agent", header)?;
    Some(Message {
        from: named_sender.or(owner)?,
        to: parse_member(message, "to", header)?,
        deliveries: parse_number(message, "deliveries")?,
        at: Time::from_us(message.get("at_us")?.as_u64()?),
    })
}

/// Reads incidents, which belong to `owner` unless they name an agent. Returns `None` if one is malformed.
fn parse_incidents(value: &Value, owner: Option<AgentId>, header: &Header) -> Option<Vec<Incident>> {
    value.as_array()?.iter().map(|incident| parse_incident(incident, owner, header)).collect()
}

fn parse_incident(incident: &Value, owner: Option<AgentId>, header: &Header) -> Option<Incident> {
    let task = match incident.get("task") {
        Some(id) => Some(parse_task(id, header)?),
        None => None,
    };
    let named_agent = parse_member(incident, "agent", header)?;
    let agent = named_agent.or(owner)?;
    let at = Time::from_us(incident.get("at_us")?.as_u64()?);

    let kind = parse_kind(incident)?;
    let other = parse_member(incident, "other", header)?;
    let number = parse_optional_number(incident, number_key(kind))?;
    Some(Incident { kind, agent, at, task, other, number })
}

fn parse_kind(incident: &Value) -> Option<IncidentKind> {
    let name = incident.get("incident")?.as_str()?;
    Some(ALL_INCIDENTS.iter().find(|row| row.name == name)?.kind)
}

/// Returns the key under which the number of an incident is stored.
fn number_key(kind: IncidentKind) -> &'static str {
    if kind == IncidentKind::QuotaStall { "seconds" } else { "number" }
}

/// Looks up a task by its id. Returns `None` if the header has no such task.
fn parse_task(id: &Value, header: &Header) -> Option<TaskId> {
    let id = id.as_str()?;
    header.tasks.iter().position(|task| task.id == id).map(TaskId::at)
}

/// Reads the team member that a key names. Returns `Some(None)` if the key is missing, and `None` for an unknown name.
#[expect(clippy::option_option, reason = "a missing name differs from an unknown one")]
fn parse_member(value: &Value, key: &str, header: &Header) -> Option<Option<AgentId>> {
    let Some(name) = value.get(key) else { return Some(None) };
    let name = name.as_str()?;
    let index = match header.agents.iter().position(|agent| agent.name == name) {
        Some(index) => index,
        // The harness has the number after the last agent.
        None if name == HARNESS => header.agents.len(),
        None => return None,
    };
    Some(Some(AgentId::at(index)))
}

fn parse_number(value: &Value, key: &str) -> Option<u32> {
    u32::try_from(value.get(key)?.as_u64()?).ok()
}

/// Like [`parse_number`], but a missing key counts as zero.
fn parse_optional_number(value: &Value, key: &str) -> Option<u32> {
    if value.get(key).is_some() { parse_number(value, key) } else { Some(0) }
}

/// Messages and incidents of a trace, which wait for their time in a replay.
pub(super) struct PendingEvents {
    entries: std::iter::Peekable<std::vec::IntoIter<(Time, Entry)>>,
}

impl Trace {
    /// Returns the incidents of a simulated run, in order of time. The harness has the number after the last agent.
    pub fn incidents(&self) -> Vec<Incident> {
        let PendingEvents { entries } = PendingEvents::new(self);
        entries
            .filter_map(|(_, entry)| if let Entry::Incident(incident) = entry { Some(incident) } else { None })
            .collect()
    }
}

impl TraceStep {
    /// Returns the kinds of the incidents that a simulated step holds.
    pub(super) fn incident_kinds(&self) -> impl Iterator<Item = IncidentKind> {
        let incidents = self.more().extra.get(INCIDENTS_KEY).and_then(Value::as_array).into_iter().flatten();
        incidents.filter_map(parse_kind)
    }
}

impl PendingEvents {
    /// Collects the events of a trace in order of time.
    pub(super) fn new(trace: &Trace) -> PendingEvents {
        let header = &trace.header;
        let steps = trace.steps.iter().map(|step| (Some(step.agent), &step.more().extra));

        let mut events: Vec<(Time, Entry)> = Vec::new();
        for (owner, extra) in steps.chain([(None, &header.extra)]) {
            let messages = extra.get(MESSAGES_KEY).and_then(|value| parse_messages(value, owner, header));
            events.extend(messages.into_iter().flatten().map(|message| (message.at, Entry::Message(message))));
            let incidents = extra.get(INCIDENTS_KEY).and_then(|value| parse_incidents(value, owner, header));
            events.extend(incidents.into_iter().flatten().map(|incident| (incident.at, Entry::Incident(incident))));
        }

        events.sort_by_key(|(at, _)| *at);
        PendingEvents { entries: events.into_iter().peekable() }
    }

    /// Emits the events before a time.
    pub(super) fn emit_before<O: Observer>(&mut self, time: Time, observer: &mut O) {
        while let Some((_, entry)) = self.entries.next_if(|(at, _)| *at < time) {
            match entry {
                Entry::Message(message) => observer.message(&message),
                Entry::Incident(incident) => observer.incident(&incident),
                _ => {}
            }
        }
    }

    /// Emits the events that come before the end of `step`. As in a simulation, these include the failure that ends it.
    pub(super) fn emit_before_end<O: Observer>(&mut self, step: &TraceStep, end: Time, observer: &mut O) {
        if step.incident_kinds().any(IncidentKind::fails_step) {
            self.emit_until(end, observer);
        } else {
            self.emit_before(end, observer);
        }
    }

    /// Emits the events up to and including a time.
    pub(super) fn emit_until<O: Observer>(&mut self, time: Time, observer: &mut O) {
        self.emit_before(time + Time::from_us(1), observer);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::record::{IncidentKind, fixture};
    use crate::trace::model::{TraceAgent, TraceTask};

    fn header() -> Header {
        let agent = |name: &str| TraceAgent { name: name.to_owned(), ..TraceAgent::default() };
        let tasks = vec![TraceTask { id: "parse".to_owned(), ..TraceTask::default() }];
        Header { agents: vec![agent("ann"), agent("bo")], tasks, ..Header::default() }
    }

    #[test]
    fn events_survive_a_round_trip() {
        let ann = AgentId::new(0);
        let harness = AgentId::new(2);
        let us = Time::from_us;
        let incidents = ALL_INCIDENTS.iter().flat_map(|row| {
            let plain = Incident::new(row.kind, ann, us(3));
            [plain, Incident { task: Some(TaskId::new(0)), other: Some(harness), number: 7, agent: harness, ..plain }]
        });
        let message = Message { from: ann, to: None, deliveries: 1, at: us(4) };
        let written = RunEvents {
            messages: vec![message, Message { from: harness, to: Some(AgentId::new(1)), ..message }],
            incidents: incidents.collect(),
        };

        let mut facts = fixture::facts();
        facts.agents[1].name = "bo".to_owned();
        for owner in [None, Some(ann)] {
            let mut extra = Extra::default();
            written.write((&facts, 2), owner, &mut extra);
            let list = |key: &str| extra.get(key).expect("a list").clone();
            assert_eq!(parse_messages(&list(MESSAGES_KEY), owner, &header()).as_ref(), Some(&written.messages));
            assert_eq!(parse_incidents(&list(INCIDENTS_KEY), owner, &header()).as_ref(), Some(&written.incidents));
        }
    }

    #[test]
    fn check_reports_malformed_events() {
        let lost = IncidentKind::MessageLost.row().name;
        for (key, wrong) in [
            (MESSAGES_KEY, json!([{ "deliveries": 1 }])),
            (MESSAGES_KEY, json!([{ "deliveries": 1, "at_us": 4, "to": "cy" }])),
            (INCIDENTS_KEY, json!([{ "incident": "boredom", "at_us": 4 }])),
            (INCIDENTS_KEY, json!([{ "incident": lost }])),
            (INCIDENTS_KEY, json!([{ "incident": lost, "at_us": 4, "task": "lint" }])),
            (INCIDENTS_KEY, json!({ "incident": lost })),
        ] {
            let mut extra = Extra::default();
            extra.set(key, wrong.clone());
            let mut reported = Vec::new();
            check(&extra, &header(), |key, _, _| reported.push(key.to_owned()));
            assert_eq!(reported, [key], "{wrong}");
        }
    }
}
