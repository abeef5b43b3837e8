//! Writes and reads the waits (`x.waits`) and services (`x.services`) of a simulated run in a native trace.
//!
//! A service is a period in which a shared resource works for an agent. Both are stored in the agent's next step, or in
//! the header if the agent has no further step.
//!
//! The module also handles the breakdown of a call's input tokens (`x.input_tokens`).

use serde_json::{Map, Value, json};

use crate::engine::Time;
use crate::record::{Facts, InputParts, Service, Wait, WaitCause};
use crate::team::AgentId;
use crate::trace::model::{Extra, Trace};

/// Key of the waits of an agent since its last step.
pub(super) const WAITS: &str = "x.waits";
/// Key of the mark on a header whose agents are the roles or the requests of a workflow.
pub(super) const WORKFLOW_LANES: &str = "x.workflow_lanes";
/// Key of the quality of a workflow's run. The steps show neither which loops reached their cap, nor which steps are
/// program code, and the quality depends on both.
pub(super) const WORKFLOW_QUALITY: &str = "x.workflow_quality";
/// Key of the services of an agent since its last step.
pub(super) const SERVICES: &str = "x.services";
/// Key of the names of the resources.
pub(super) const RESOURCES: &str = "x.resources";
/// Key of the breakdown of a call's input tokens into reading, briefing, messages and history.
pub(super) const INPUT_PARTS: &str = "x.input_tokens";
/// Key of the time for which shared resources served a step, in microseconds.
pub(super) const SERVICE_US: &str = "x.service_us";

/// Causes of waiting by name, apart from queues.
const CAUSES: [(&str, WaitCause); 9] = [
    ("dependencies", WaitCause::Dependencies),
    ("lead", WaitCause::Lead),
    ("lock", WaitCause::Lock),
    ("barrier", WaitCause::Barrier),
    ("messages", WaitCause::Messages),
    ("backoff", WaitCause::Backoff),
    ("quota", WaitCause::Quota),
    ("down", WaitCause::Down),
    ("none", WaitCause::Nothing),
];
const QUEUE: &str = "queue";

/// Expected form of [`WAITS`], for errors.
const WAITS_FORM: &str = "a list of waits, each with cause, start_us and end_us, and in a queue its resource";
/// Expected form of [`SERVICES`], for errors.
const SERVICES_FORM: &str = "a list of services, each with resource, start_us, end_us and held";
/// What is expected of the agent of a wait or a service in the header, for errors.
const LISTED_AGENT: &str = "one of the header's agents. An export of a workflow with overlapping requests \
                            may be incomplete; export the run again";

/// Returns the name under which the cause of a wait is stored.
pub(super) fn cause_name(wait: &Wait) -> &'static str {
    CAUSES.iter().find(|(_, cause)| *cause == wait.cause).map_or(QUEUE, |(name, _)| name)
}

/// Waits, services and input parts of an agent between two of its steps.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct RunTimes {
    pub(super) waits: Vec<Wait>,
    pub(super) services: Vec<Service>,
    pub(super) parts: InputParts,
}

impl RunTimes {
    /// Writes the keys of a step.
    pub(super) fn write(&self, facts: &Facts, extra: &mut Map<String, Value>) {
        if !self.waits.is_empty() {
            let waits = self.waits.iter().map(|wait| wait_json(wait, facts));
            extra.insert(WAITS.to_owned(), waits.collect());
        }
        if !self.services.is_empty() {
            let services = self.services.iter().map(|service| service_json(service, facts));
            extra.insert(SERVICES.to_owned(), services.collect());
        }

        let mut parts = Map::new();
        for (name, tokens_of) in PARTS {
            let tokens = tokens_of(&self.parts);
            if tokens > 0 {
                parts.insert(name.to_owned(), tokens.into());
            }
        }
        if !parts.is_empty() {
            extra.insert(INPUT_PARTS.to_owned(), parts.into());
        }
    }
}

/// Finds the agent of a wait or a service.
pub(super) type AgentOf<'a> = dyn Fn(&Value) -> Option<AgentId> + 'a;
type PartGetter = fn(&InputParts) -> u32;

/// The names of the parts of the input. Tokens written to the cache are not listed, because the usage has a key for
/// them.
const PARTS: [(&str, PartGetter); 4] = [
    ("reading", |parts| parts.reading),
    ("briefing", |parts| parts.briefing),
    ("messages", |parts| parts.messages),
    ("history", |parts| parts.history),
];

fn wait_json(wait: &Wait, facts: &Facts) -> Value {
    let mut document = json!({ "cause": cause_name(wait) });
    if let WaitCause::Queue(resource) = wait.cause {
        document["resource"] = resource_json(resource, facts);
    }
    document["start_us"] = wait.start.as_us().into();
    document["end_us"] = wait.end.as_us().into();
    document
}

fn service_json(service: &Service, facts: &Facts) -> Value {
    json!({
        "resource": resource_json(service.resource, facts), "start_us": service.start.as_us(),
        "end_us": service.end.as_us(), "held": service.is_held,
    })
}

/// Returns the name of a resource, or its number if it has no name.
fn resource_json(resource: u32, facts: &Facts) -> Value {
    facts.resource(resource).map_or_else(|| resource.into(), Value::from)
}

/// Adds the name of the agent to a wait or a service.
fn with_agent(mut document: Value, agent: AgentId, facts: &Facts) -> Value {
    document["agent"] = facts.agent(agent).into();
    document
}

/// Returns the header keys of a simulated run: the names of its resources, and the waits and services after the last
/// step of each agent.
pub(super) fn header(facts: &Facts, final_times: &[RunTimes]) -> Extra {
    let mut waits = Vec::new();
    let mut services = Vec::new();
    for times in final_times {
        for wait in &times.waits {
            waits.push(with_agent(wait_json(wait, facts), wait.agent, facts));
        }
        for service in &times.services {
            services.push(with_agent(service_json(service, facts), service.agent, facts));
        }
    }

    let mut extra = Map::new();
    if !facts.resources.is_empty() {
        extra.insert(RESOURCES.to_owned(), facts.resources.clone().into());
    }
    // This key is written even if the list is empty, because `Trace::has_waits` tests for its presence.
    extra.insert(WAITS.to_owned(), waits.into());
    if !services.is_empty() {
        extra.insert(SERVICES.to_owned(), services.into());
    }
    Extra::of(extra)
}

impl Trace {
    /// Names of the shared resources of a simulated run; empty in other recordings.
    pub fn resources(&self) -> Vec<String> {
        resources(&self.header.extra)
    }

    /// Returns true for a simulated workflow, whose agents are lanes for its roles or its requests.
    #[doc(hidden)]
    pub fn has_workflow_lanes(&self) -> bool {
        self.header.extra.get(WORKFLOW_LANES).is_some()
    }

    /// Returns true if the causes of waiting are recorded, as in simulated runs.
    #[doc(hidden)]
    pub fn has_waits(&self) -> bool {
        self.header.extra.get(WAITS).is_some()
    }
}

/// Names of the shared resources, from the keys of a header.
pub(super) fn resources(header: &Extra) -> Vec<String> {
    let names = header.get(RESOURCES).and_then(Value::as_array);
    names.into_iter().flatten().filter_map(|name| Some(name.as_str()?.to_owned())).collect()
}

/// Returns the agent that a wait or a service in the header names.
pub(super) fn named_agent(value: &Value, names: &[&str]) -> Option<AgentId> {
    let name = value.get("agent")?.as_str()?;
    names.iter().position(|known| *known == name).map(AgentId::at)
}

/// Returns the quality that the header of a workflow's trace states, unless it is missing or malformed.
pub(super) fn workflow_quality(header: &Extra) -> Option<f64> {
    header.get(WORKFLOW_QUALITY)?.as_f64().filter(|quality| (0.0..=1.0).contains(quality))
}

/// Reports the malformed quality, waits and services of a header.
pub(super) fn check_header(header: &Extra, names: &[&str], mut bad: impl FnMut(&str, String, &str)) {
    if let Some(value) = header.get(WORKFLOW_QUALITY).filter(|value| !value.is_null())
        && workflow_quality(header).is_none()
    {
        bad(WORKFLOW_QUALITY, value.to_string(), "a number from 0 to 1");
    }

    for key in [WAITS, SERVICES] {
        let entries = header.get(key).and_then(Value::as_array).into_iter().flatten();
        let mut agents = entries.filter_map(|entry| entry.get("agent")?.as_str());
        if let Some(unknown) = agents.find(|name| !names.contains(name)) {
            return bad(key, format!("the agent {unknown:?} is unknown"), LISTED_AGENT);
        }
    }

    check(header, &|value| named_agent(value, names), &resources(header), bad);
}

/// Reports the malformed waits and services of a step.
pub(super) fn check_step(step: &Extra, resources: &[String], bad: impl FnMut(&str, String, &str)) {
    // Only the form is checked, so any agent will do.
    check(step, &|_| Some(AgentId::default()), resources, bad);
}

/// Calls `bad` with the key, the value and the expected form of each malformed list.
fn check(extra: &Extra, agent: &AgentOf<'_>, resources: &[String], mut bad: impl FnMut(&str, String, &str)) {
    let present = |key: &str| extra.get(key).filter(|value| !value.is_null());
    if let Some(value) = present(WAITS).filter(|value| waits(value, agent, resources).is_none()) {
        bad(WAITS, value.to_string(), WAITS_FORM);
    }
    if let Some(value) = present(SERVICES).filter(|value| services(value, agent, resources).is_none()) {
        bad(SERVICES, value.to_string(), SERVICES_FORM);
    }
}

/// Reads the waits of a step or of the header. `agent` finds the agent of each wait. Returns `None` if a wait is
/// malformed.
pub(super) fn waits(value: &Value, agent: &AgentOf<'_>, resources: &[String]) -> Option<Vec<Wait>> {
    value.as_array()?.iter().map(|wait| parse_wait(wait, agent, resources)).collect()
}

fn parse_wait(wait: &Value, agent: &AgentOf<'_>, resources: &[String]) -> Option<Wait> {
    let name = wait.get("cause")?.as_str()?;
    let cause = match CAUSES.iter().find(|(known, _)| *known == name) {
        Some((_, cause)) => *cause,
        None if name == QUEUE => WaitCause::Queue(resource(wait, resources)?),
        None => return None,
    };
    let (start, end) = parse_interval(wait)?;
    Some(Wait { agent: agent(wait)?, cause, start, end })
}

/// Reads the services of a step or of the header. Returns `None` if one is malformed.
pub(super) fn services(value: &Value, agent: &AgentOf<'_>, resources: &[String]) -> Option<Vec<Service>> {
    value.as_array()?.iter().map(|service| parse_service(service, agent, resources)).collect()
}

fn parse_service(service: &Value, agent: &AgentOf<'_>, resources: &[String]) -> Option<Service> {
    let (start, end) = parse_interval(service)?;
    let resource = resource(service, resources)?;
    let is_held = service.get("held")?.as_bool()?;
    Some(Service { agent: agent(service)?, resource, start, end, is_held })
}

/// Reads the parts of the input of a step; `None` if no part is recorded.
pub(super) fn input_parts(extra: &Extra, cache_write: Option<u32>) -> Option<InputParts> {
    let named = extra.get(INPUT_PARTS);
    let part = |name: &str| named.and_then(|parts| parts.get(name)?.as_u64()).unwrap_or(0) as u32;
    let parts = InputParts {
        reading: part("reading"),
        briefing: part("briefing"),
        messages: part("messages"),
        history: part("history"),
        cache_write: cache_write.unwrap_or(0),
    };
    (parts != InputParts::default()).then_some(parts)
}

fn parse_interval(value: &Value) -> Option<(Time, Time)> {
    let start = value.get("start_us")?.as_u64()?;
    let end = value.get("end_us")?.as_u64()?;
    (start <= end).then(|| (Time::from_us(start), Time::from_us(end)))
}

/// Reads the index of the resource of a wait or a service. The resource is stored by its name or by its number.
fn resource(value: &Value, resources: &[String]) -> Option<u32> {
    match value.get("resource")? {
        Value::String(name) => Some(resources.iter().position(|known| known == name)? as u32),
        number => number.as_u64().map(|number| number as u32),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::fixture;

    #[test]
    fn times_survive_a_round_trip() {
        let facts = Facts { resources: vec!["tests".to_owned()], ..fixture::facts() };
        let agent = AgentId::new(1);
        let us = Time::from_us;
        let causes = CAUSES.iter().map(|(_, cause)| *cause).chain([WaitCause::Queue(0), WaitCause::Queue(7)]);
        let times = RunTimes {
            waits: causes.zip(1..).map(|(cause, at)| Wait { agent, cause, start: us(at), end: us(at + 1) }).collect(),
            services: vec![Service { agent, resource: 0, start: us(3), end: us(9), is_held: false }],
            parts: InputParts { reading: 4, history: 5, cache_write: 6, ..InputParts::default() },
        };

        let mut extra = Map::new();
        times.write(&facts, &mut extra);
        let agent_of = |_: &Value| Some(agent);
        assert_eq!(waits(&extra[WAITS], &agent_of, &facts.resources), Some(times.waits));
        assert_eq!(services(&extra[SERVICES], &agent_of, &facts.resources), Some(times.services));
        assert_eq!(input_parts(&Extra::of(extra), Some(6)), Some(times.parts));
    }

    #[test]
    fn malformed_times_are_rejected() {
        let agent_of = |_: &Value| Some(AgentId::new(0));
        for wrong in [
            json!({ "cause": "lead" }),
            json!([{ "cause": "boredom", "start_us": 1, "end_us": 2 }]),
            json!([{ "cause": "lead", "start_us": 3, "end_us": 2 }]),
            json!([{ "cause": "lead", "start_us": 1.5, "end_us": 2 }]),
            json!([{ "cause": "queue", "start_us": 1, "end_us": 2 }]),
            json!([{ "cause": "queue", "resource": "nobody's", "start_us": 1, "end_us": 2 }]),
        ] {
            assert_eq!(waits(&wrong, &agent_of, &[]), None, "{wrong}");
        }
        assert_eq!(services(&json!([{ "resource": 0, "start_us": 1, "end_us": 2 }]), &agent_of, &[]), None);
        assert_eq!(input_parts(&Extra::NONE, None), None);
    }
}
