//! Detects requests that have no enclosing span, so that each of their agents has a separate trace.
//!
//! The sign is a regular *handover*: a trace of one agent starts just as a trace of another agent ends.

use std::collections::{BTreeMap, BTreeSet};

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::kind::SpanKind;
use crate::engine::Time;
use crate::trace::hints;

/// Longest pauses that count as a handover, tried in this order. A program starts its next agent within 0.1 s, or
/// within 0.4 s if it must first create the agent and a client.
const MAX_PAUSES: [Time; 2] = [Time::from_us(100_000), Time::from_us(400_000)];
/// Allowance for rounded times.
const SLACK: Time = Time::from_us(2000);
/// Handovers between two agents are regular if they involve at least this share of the rarer agent's traces.
const MIN_REGULAR_SHARE: f64 = 0.8;
/// Limit on the traces that are examined as possible followers of one trace.
const MAX_FOLLOWERS: usize = 64;
/// A single handover can be chance.
const MIN_HANDOVERS: i32 = 2;
/// An agent must hand over to the other agent more than this many times as often as to itself.
const SELF_HANDOVER_FACTOR: i32 = 2;

/// A trace that consists of the run of one agent or chain.
struct AgentTrace<'a> {
    agent: &'a str,
    start: Time,
    end: Time,
}

/// Warns if the trace of one agent regularly starts just as the trace of another ends.
pub(super) fn warn(groups: &mut [SpanGroup]) {
    let mut traces: Vec<AgentTrace<'_>> = groups.iter().filter_map(agent_trace).collect();
    traces.sort_by_key(|trace| trace.start);
    let Some((first, second)) = MAX_PAUSES.into_iter().find_map(|pause| find_regular_handover(&traces, pause)) else {
        return;
    };

    let warning = format!(
        "{second} repeatedly starts just as {first} ends, but each has its own trace and counts as a request; if they serve \
         one request, put it inside {}",
        hints::REQUEST_SPAN
    );
    for group in groups.iter_mut().filter(|group| agent_trace(group).is_some()) {
        group.remarks.warnings.push(warning.clone());
    }
}

/// Returns the agent and the times of a trace, or `None` if the trace is not the run of one agent or chain.
fn agent_trace(group: &SpanGroup) -> Option<AgentTrace<'_>> {
    let root = group.main_root()?;
    if root.infer_kind().is_work() || !group.spans.iter().any(|span| span.kind.is_call()) {
        return None;
    }

    // A span without a kind is one that the author put around a whole request, unless Google ADK added it.
    if root.has_no_kind() && root.name != "invocation" {
        return None;
    }

    // Frameworks give their roots a constant or a random name, so the agent's name is sought in the other spans too.
    let mut outer_first = group.tree.order.iter().map(|&at| &group.spans[at]);
    let agent_span = outer_first.find(|span| span.kind == SpanKind::Agent && span.names_agent()).unwrap_or(root);
    let first_node = if root.name == "LangGraph" { first_node(group) } else { None };
    let agent = agent_span.facts.name(SpanField::Agent).or(first_node).or_else(|| agent_span.agent())?;
    Some(AgentTrace { agent, start: root.start.at, end: root.until() })
}

/// Returns the name of the graph node that starts first.
fn first_node(group: &SpanGroup) -> Option<&str> {
    let nodes = group.spans.iter().filter_map(|span| Some((span.start.at, span.facts.name(SpanField::Node)?)));
    nodes.min().map(|(_, node)| node)
}

/// Counts the handovers for each pair of an ending and a starting agent, beyond those expected by chance.
///
/// Under heavy traffic, as many traces start just before an end as just after it. Each start just before an end
/// therefore cancels one handover, and a count can be negative.
fn count_handovers<'a>(traces: &[AgentTrace<'a>], max_pause: Time) -> BTreeMap<(&'a str, &'a str), i32> {
    let mut handovers = BTreeMap::new();
    for trace in traces {
        for follower in followers(traces, trace, max_pause) {
            *handovers.entry((trace.agent, follower)).or_default() += 1;
        }

        let shortly_before_end = (trace.end - max_pause).max(trace.start + SLACK);
        for other in agents_starting_between(traces, shortly_before_end, trace.end - SLACK) {
            *handovers.entry((trace.agent, other)).or_default() -= 1;
        }
    }
    handovers
}

/// Returns the earliest pair of agents in which the first regularly hands over to the second. `traces` is sorted by
/// start.
fn find_regular_handover<'a>(traces: &[AgentTrace<'a>], max_pause: Time) -> Option<(&'a str, &'a str)> {
    let handovers = count_handovers(traces, max_pause);
    let mut trace_counts: BTreeMap<&str, i32> = BTreeMap::new();
    let mut earliest_start: BTreeMap<&str, Time> = BTreeMap::new();
    for trace in traces {
        earliest_start.entry(trace.agent).or_insert(trace.start);
        *trace_counts.entry(trace.agent).or_default() += 1;
    }
    let traces_of = |agent: &'a str| trace_counts.get(agent).copied().unwrap_or(0);

    for trace in traces {
        let first = trace.agent;
        let handovers_to_itself = handovers.get(&(first, first)).copied().unwrap_or(0);
        for second in followers(traces, trace, max_pause) {
            // An agent that was already serving requests back to back is not a later stage of `first`.
            let second_follows_itself = handovers.get(&(second, second)).is_some_and(|&count| count > 0);
            let second_began_earlier = earliest_start.get(second) < earliest_start.get(first);
            if second_follows_itself && second_began_earlier {
                continue;
            }

            let count = handovers.get(&(first, second)).copied().unwrap_or(0);
            let max_possible = traces_of(first).min(traces_of(second));
            let is_regular = count >= MIN_HANDOVERS && f64::from(count) >= MIN_REGULAR_SHARE * f64::from(max_possible);
            if is_regular && count > SELF_HANDOVER_FACTOR * handovers_to_itself {
                return Some((first, second));
            }
        }
    }
    None
}

/// Returns the agents whose traces start within `max_pause` after the end of `trace`.
fn followers<'a>(traces: &[AgentTrace<'a>], trace: &AgentTrace<'_>, max_pause: Time) -> BTreeSet<&'a str> {
    agents_starting_between(traces, trace.end - SLACK, trace.end + max_pause)
}

/// Returns the agents whose traces start between two times.
fn agents_starting_between<'a>(traces: &[AgentTrace<'a>], from: Time, until: Time) -> BTreeSet<&'a str> {
    let later = &traces[traces.partition_point(|trace| trace.start < from)..];
    later.iter().take(MAX_FOLLOWERS).take_while(|trace| trace.start < until).map(|trace| trace.agent).collect()
}
