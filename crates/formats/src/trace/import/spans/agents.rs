//! Handles agents that some frameworks record unusually: beside their calls instead of around them, or as nodes of a
//! graph. Spans that brooks itself exported (`is_own`) are not treated as such agents.

use std::collections::{BTreeMap, BTreeSet};

use super::dialects::SpanField;
use super::enclosing::Enclosing;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use crate::engine::Time;

/// Rank of a value that overrides the recorded one. Of several values for a field, the lowest rank wins.
const OVERRIDE_RANK: u32 = 0;
/// Turns an agent span that is only named after its model into a wrapper of calls. The AI SDK writes such a span for
/// each `generateText`, and as an agent it would hide the name of the step around it.
pub(super) fn unnamed_as_call(span: &mut Span) {
    let Some(name) = span.name.strip_prefix("invoke_agent ") else { return };
    let is_named_after_model = span.facts.name(SpanField::Model) == Some(name) && !span.names_agent();
    if is_named_after_model && !span.is_own() {
        span.facts.put(SpanField::Operation, OVERRIDE_RANK, &"chat".into());
    }
}

fn is_root_agent(span: &Span) -> bool {
    span.kind == SpanKind::Agent && span.parent.is_empty() && !span.is_own()
}

/// Moves each call or tool whose parent is missing into the root agent that encloses it in time, if there is exactly
/// one.
pub(super) fn adopt_orphans(spans: &mut [Span]) {
    let root_agents = Enclosing::new(spans.iter().enumerate().filter(|(_, span)| is_root_agent(span)));
    let ids: BTreeSet<&str> = spans.iter().map(|span| span.id.as_str()).collect();

    let mut adopted = Vec::new();
    for (index, span) in spans.iter().enumerate() {
        let is_orphan = span.kind.is_work() && !span.parent.is_empty() && !ids.contains(span.parent.as_str());
        if is_orphan && let Some(root_agent) = root_agents.around(span).only() {
            adopted.push((index, root_agent));
        }
    }
    for (index, root_agent) in adopted {
        let id = spans[root_agent].id.clone();
        spans[index].parent = id;
    }
}

/// Puts calls and tools into the agent beside them: Microsoft Agent Framework writes them as siblings when it streams.
/// Such an agent contains nothing, and the span around both is not an agent.
pub(super) fn adopt_siblings(spans: &mut [Span]) {
    let parents: BTreeSet<&str> = spans.iter().map(|span| span.parent.as_str()).collect();
    let agent_ids: BTreeSet<&str> =
        spans.iter().filter(|span| span.kind == SpanKind::Agent).map(|span| span.id.as_str()).collect();
    let mut empty_agents: BTreeMap<&str, Vec<&Span>> = BTreeMap::new();
    for span in spans.iter().filter(|span| span.kind == SpanKind::Agent && !span.is_own()) {
        let has_children = parents.contains(span.id.as_str());
        let is_inside_agent = agent_ids.contains(span.parent.as_str());
        if !has_children && !is_inside_agent {
            empty_agents.entry(&span.parent).or_default().push(span);
        }
    }

    let adopted: Vec<Option<String>> = spans.iter().map(|span| sibling_agent(span, &empty_agents)).collect();
    for (span, agent) in spans.iter_mut().zip(adopted) {
        if let Some(agent) = agent {
            span.parent = agent;
        }
    }
}

/// Returns the id of the agent that a call or tool belongs to: the latest of its siblings that is running when it
/// starts. `empty_agents` lists the agent spans without children, by their parent.
fn sibling_agent(span: &Span, empty_agents: &BTreeMap<&str, Vec<&Span>>) -> Option<String> {
    if !span.kind.is_work() {
        return None;
    }
    let running = empty_agents.get(span.parent.as_str())?.iter().filter(|agent| is_running_at(agent, span.start.at));
    running.max_by_key(|agent| (agent.start.at, &agent.id)).map(|agent| agent.id.clone())
}

/// Returns true if an agent has started by `time` and not ended before. An agent without a duration never runs.
fn is_running_at(agent: &Span, time: Time) -> bool {
    agent.start.at <= time && agent.end.is_none_or(|end| time <= end.at && end.at > agent.start.at)
}

/// Returns true for the span of a `LangGraph` node itself, as opposed to a span inside the node.
fn is_node(span: &Span) -> bool {
    span.kind == SpanKind::Other && span.facts.text(SpanField::Node).is_some_and(|node| node == span.name)
}

/// Turns the outermost nodes of a `LangGraph` graph that call models into agents, if there are several and no span
/// names its agent.
pub(super) fn nodes_as_agents(spans: &mut [Span], tree: &Tree) {
    if spans.iter().any(|span| span.facts.name(SpanField::Agent).is_some()) || !spans.iter().any(is_node) {
        return;
    }

    // Outermost node around each span, or the span itself.
    let mut nodes: Vec<Option<usize>> = vec![None; spans.len()];
    for &index in &tree.order {
        let outer = tree.parent[index].and_then(|parent| nodes[parent]);
        nodes[index] = outer.or_else(|| is_node(&spans[index]).then_some(index));
    }

    let calls = (0..spans.len()).filter(|&index| spans[index].kind.is_call());
    let calling_nodes: BTreeSet<usize> = calls.filter_map(|index| nodes[index]).collect();
    let names: BTreeSet<&str> = calling_nodes.iter().map(|&index| spans[index].name.as_str()).collect();
    let has_several_agents = names.len() > 1;
    if !has_several_agents {
        return;
    }

    for index in calling_nodes {
        spans[index].kind = SpanKind::Agent;
    }
}
