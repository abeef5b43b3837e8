//! Records which agent led the team at which time. The periods are stored under `x.leads` in the header of a trace.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::engine::Time;
use crate::record::{Entry, Facts, Incident, IncidentKind, Log};
use crate::team::AgentId;
use crate::trace::model::Trace;

/// Key of the periods of leadership.
pub(super) const LEADS: &str = "x.leads";
/// Expected form of [`LEADS`], for errors.
pub(super) const LEADS_FORM: &str =
    "a list of periods, each with agent (one of the header's), term, start_us and end_us";

/// Period in which an agent considered itself the lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// The agent that led.
    pub agent: AgentId,
    /// Term: the number of the election.
    pub term: u64,
    /// Start of the period.
    pub start: Time,
    /// End of the period.
    pub end: Time,
}

impl Trace {
    /// Returns the periods of leadership, in order; `None` if they are not recorded.
    pub fn leads(&self) -> Option<Vec<Leadership>> {
        let names: Vec<&str> = self.header.agents.iter().map(|agent| agent.name.as_str()).collect();
        leads(self.header.extra.get(LEADS)?, &names)
    }
}

/// Returns the periods of leadership of a simulated run; `None` if the lead was never replaced.
pub(super) fn of_run(facts: &Facts, log: &Log) -> Option<Value> {
    let run_end = log.steps().map(|step| step.end).max().unwrap_or_default();
    let mut periods = Vec::<Leadership>::new();
    // The agents that are currently suspected of having failed.
    let mut suspects = BTreeSet::new();

    for entry in &log.entries {
        let &Entry::Incident(Incident { kind, agent, other: Some(other), number, at, .. }) = entry else { continue };
        match kind {
            IncidentKind::Suspicion | IncidentKind::FalseSuspicion => {
                suspects.insert(other);
            }
            IncidentKind::Rehabilitation => {
                suspects.remove(&other);
            }
            IncidentKind::Failover => {
                // `agent` takes over from `other`. At the first failover, `other` has led since the start of the run.
                if periods.is_empty() {
                    let term = number.saturating_sub(1).into();
                    periods.push(Leadership { agent: other, term, start: Time::ZERO, end: run_end });
                }

                let mut term = number.into();
                if let Some(old) = periods.iter_mut().rfind(|period| period.agent == other) {
                    if suspects.contains(&other) {
                        old.end = at;
                    } else {
                        // A lead that nobody suspects is cut off by a network partition, and keeps leading its side.
                        term = old.term;
                    }
                }
                periods.push(Leadership { agent, term, start: at, end: run_end.max(at) });
            }
            _ => {}
        }
    }

    if periods.is_empty() {
        return None;
    }
    Some(periods.into_iter().map(|period| period_to_json(period, facts)).collect())
}

fn period_to_json(Leadership { agent, term, start, end }: Leadership, facts: &Facts) -> Value {
    json!({ "agent": facts.agent(agent), "term": term, "start_us": start.as_us(), "end_us": end.as_us() })
}

/// Reads periods of leadership. Returns `None` if one is malformed.
pub(super) fn leads(value: &Value, names: &[&str]) -> Option<Vec<Leadership>> {
    value.as_array()?.iter().map(|period| parse_period(period, names)).collect()
}

fn parse_period(period: &Value, names: &[&str]) -> Option<Leadership> {
    let name = period.get("agent")?.as_str()?;
    let agent = AgentId::at(names.iter().position(|known| *known == name)?);
    let term = period.get("term")?.as_u64()?;
    let start = Time::from_us(period.get("start_us")?.as_u64()?);
    let end = Time::from_us(period.get("end_us")?.as_u64()?);
    (start <= end).then_some(Leadership { agent, term, start, end })
}
