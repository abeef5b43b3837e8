//! Agents that frameworks write in their own ways: beside their calls instead of around them, or as nodes of a graph.

use super::dialects::SpanField;
use super::enclosing::Enclosing;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use crate::engine::{SortedMap, SortedSet};

/// Reads an agent that only has the name of its model as a wrapper of calls. The AI SDK writes one for each `generateText`,
/// which would hide the name of the step around it.
pub(super) fn unnamed_as_call(span: &mut Span) {
    let Some(name) = span.name.strip_prefix("invoke_agent ") else { return };
    if span.facts.name(SpanField::Model) == Some(name) && !span.names_agent() && !span.is_own() {
        span.facts.put(SpanField::Operation, 0, &"chat".into());
    }
}

/// Puts calls and tools whose parent is missing into the only root that is an agent and lasts as long as they do.
pub(super) fn adopt_orphans(spans: &mut [Span]) {
    let is_host = |span: &Span| span.kind == SpanKind::Agent && span.parent.is_empty() && !span.is_own();
    let hosts = Enclosing::new(spans.iter().enumerate().filter(|(_, span)| is_host(span)));
    let ids: SortedSet<&str> = spans.iter().map(|span| span.id.as_str()).collect();
    let is_orphan = |span: &Span| span.kind.is_work() && !span.parent.is_empty() && !ids.contains(span.parent.as_str());
    let orphans = (0..spans.len()).filter(|&at| is_orphan(&spans[at]));
    let adopted: Vec<_> = orphans.filter_map(|at| Some((at, hosts.around(&spans[at]).only()?))).collect();
    for (at, host) in adopted {
        let id = spans[host].id.clone();
        spans[at].parent = id;
    }
}

/// Puts calls and tools into the agent beside them: Microsoft Agent Framework writes them as siblings when it streams. Such
/// an agent contains nothing, and the span around both is no agent.
pub(super) fn adopt_siblings(spans: &mut [Span]) {
    let parents: SortedSet<&str> = spans.iter().map(|span| span.parent.as_str()).collect();
    let around: SortedSet<&str> =
        spans.iter().filter(|span| span.kind == SpanKind::Agent).map(|span| span.id.as_str()).collect();
    let mut beside: SortedMap<&str, Vec<&Span>> = SortedMap::new();
    for span in spans.iter().filter(|span| span.kind == SpanKind::Agent && !span.is_own()) {
        if !parents.contains(span.id.as_str()) && !around.contains(span.parent.as_str()) {
            beside.entry(&span.parent).or_default().push(span);
        }
    }
    let agent_of = |span: &Span| {
        let is_within = |agent: &&&Span| {
            agent.start.at <= span.start.at
                && agent.end.is_none_or(|end| span.start.at <= end.at && end.at > agent.start.at)
        };
        let agents = beside.get(span.parent.as_str())?;
        agents.iter().filter(is_within).max_by_key(|agent| (agent.start.at, &agent.id)).map(|agent| agent.id.clone())
    };
    let is_work = |span: &Span| span.kind.is_call() || span.kind == SpanKind::Tool;
    let adopted: Vec<Option<String>> =
        spans.iter().map(|span| if is_work(span) { agent_of(span) } else { None }).collect();
    for (span, agent) in spans.iter_mut().zip(adopted) {
        if let Some(agent) = agent {
            span.parent = agent;
        }
    }
}

/// Makes agents of the outermost nodes of a `LangGraph` graph that call models, if there are several and no span names its
/// agent.
pub(super) fn nodes_as_agents(spans: &mut [Span], tree: &Tree) {
    let is_node = |span: &Span| {
        let node = span.facts.text(SpanField::Node);
        span.kind == SpanKind::Other && node.is_some_and(|node| node == span.name)
    };
    if spans.iter().any(|span| span.facts.name(SpanField::Agent).is_some()) || !spans.iter().any(is_node) {
        return;
    }
    // Outermost node around each span, or the span itself.
    let mut nodes: Vec<Option<usize>> = vec![None; spans.len()];
    for &at in &tree.order {
        let around = tree.parent[at].and_then(|parent| nodes[parent]);
        nodes[at] = around.or_else(|| is_node(&spans[at]).then_some(at));
    }
    let calls = (0..spans.len()).filter(|&at| spans[at].kind.is_call());
    let busy: SortedSet<usize> = calls.filter_map(|at| nodes[at]).collect();
    let names: SortedSet<&str> = busy.iter().map(|&at| spans[at].name.as_str()).collect();
    if names.len() < 2 {
        return;
    }
    for at in busy {
        spans[at].kind = SpanKind::Agent;
    }
}
