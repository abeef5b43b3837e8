//! Decides which spans are *containers*, which are the agents and workflows that enclose other steps, and estimates
//! the ends that spans lack.

use std::collections::{BTreeMap, BTreeSet};

use super::attribution::Attribution;
use super::dialects::SpanField;
use super::kind::SpanKind;
use super::moment::Moment;
use super::span::Span;
use super::tree::Tree;
use super::usage;
use crate::engine::Time;
use crate::trace::ledger::Removal;

fn lacks_end(span: &Span) -> bool {
    span.is_open || span.end.is_none()
}

/// Returns true if the recording has no end for a span, even if the span has an estimated one by now.
pub(super) fn is_unended(span: &Span) -> bool {
    lacks_end(span) || span.has_estimated_end
}

fn is_container(kind: SpanKind) -> bool {
    matches!(kind, SpanKind::Agent | SpanKind::Workflow)
}

/// Returns true for a step other than an agent or a workflow, such as a call, a tool or a wait.
fn is_plain_step(span: &Span) -> bool {
    span.kind != SpanKind::Other && !is_container(span.kind)
}

fn agent_name(span: &Span) -> Option<&str> {
    span.facts.name(SpanField::Agent).or_else(|| span.agent())
}

/// Decides which agent and workflow spans become steps, and of which kind.
pub(super) fn classify_containers(spans: &mut [Span], tree: &Tree) {
    // For each container, whether plain steps or agents are directly inside it.
    let enclosing = tree.nearest(|index| is_container(spans[index].kind));
    let mut has_steps = vec![false; spans.len()];
    let mut has_agents = vec![false; spans.len()];
    for index in 0..spans.len() {
        if let Some(container) = enclosing[index] {
            has_steps[container] |= is_plain_step(&spans[index]);
            has_agents[container] |= spans[index].kind == SpanKind::Agent;
        }
    }

    // A nameless agent span that only contains other agents is really a workflow.
    for index in 0..spans.len() {
        let span = &mut spans[index];
        let has_only_agents = has_agents[index] && !has_steps[index];
        if span.kind == SpanKind::Agent && has_only_agents && !span.names_agent() && !span.is_own() {
            span.kind = SpanKind::Workflow;
        }
    }

    if spans.iter().any(is_plain_step) {
        drop_empty_containers(spans, tree, has_steps);
    }
}

/// Drops the containers without a step, such as the client side of a remote call. `has_steps` tells for each container
/// whether a plain step is directly inside it.
fn drop_empty_containers(spans: &mut [Span], tree: &Tree, has_steps: Vec<bool>) {
    let with_steps = spans.iter().zip(&has_steps).filter(|(_, has_steps)| **has_steps);
    let agents_with_steps: BTreeSet<_> = with_steps.map(|(span, _)| agent_name(span)).collect();

    // An agent whose calls were not exported is kept for its tokens, unless another span of that agent has the calls.
    let mut is_kept = has_steps;
    for (index, span) in spans.iter().enumerate() {
        let is_agent_with_tokens = span.kind == SpanKind::Agent && usage::tokens(&span.facts).input.is_some();
        if is_agent_with_tokens && !agents_with_steps.contains(&agent_name(span)) {
            is_kept[index] = true;
        }
    }

    // Children come before their parents here, so all ancestors of a kept span are kept too.
    for &index in tree.order.iter().rev() {
        if is_kept[index]
            && let Some(parent) = tree.parent[index]
        {
            is_kept[parent] = true;
        }
    }

    for (span, is_kept) in spans.iter_mut().zip(is_kept) {
        if is_container(span.kind) && !is_kept && !span.is_own() {
            span.remove(Removal::NotACall);
        }
    }
}

/// Returns the ends of spans. A span without an end lasts until the last end inside it.
pub(super) fn span_ends(spans: &[Span], tree: &Tree) -> Vec<Moment> {
    let mut ends: Vec<Moment> = spans.iter().map(|span| span.end.unwrap_or(span.start)).collect();
    for &index in tree.order.iter().rev() {
        ends[index].is_inexact |= spans[index].end.is_none();
        if let Some(parent) = tree.parent[index].filter(|&parent| spans[parent].end.is_none()) {
            ends[parent].at = ends[index].at.max(ends[parent].at);
        }
    }
    ends
}

/// Estimates the missing ends of calls and tools. Such a span ends when its agent's next step starts, or at the latest
/// when the enclosing span ends.
pub(super) fn close_open_ends(spans: &[Span], tree: &Tree, attribution: &Attribution, ends: &mut [Moment]) {
    let ancestor_with_end = tree.nearest(|index| spans[index].end.is_some());
    let mut latest_first: Vec<usize> = (0..spans.len()).filter(|&index| spans[index].kind.is_work()).collect();
    latest_first.sort_by_key(|&index| std::cmp::Reverse((spans[index].start.at, index)));

    let mut next_start_by_agent: BTreeMap<&str, Time> = BTreeMap::new();
    for index in latest_first {
        let agent = attribution.agents[index].as_str();
        let span = &spans[index];
        if lacks_end(span) {
            let (earliest, latest) = if span.end.is_some() {
                // The span is marked as open, so its recorded end is only an upper limit.
                (span.start.at, ends[index].at)
            } else {
                // The span ends after everything inside it, and before the span around it.
                let outer = ancestor_with_end[index].unwrap_or(index);
                (ends[index].at, ends[outer].at)
            };
            let next_start = next_start_by_agent.get(agent).copied().unwrap_or(latest);
            let end = next_start.min(latest).max(earliest);
            ends[index] = Moment { at: end, lacks_zone: false, is_inexact: true };
        }
        next_start_by_agent.insert(agent, span.start.at);
    }
}

/// Gives each workflow that names no agent the agent of the earliest step inside it, because every step needs an agent.
pub(super) fn assign_agents_to_workflows(spans: &[Span], tree: &Tree, attribution: &mut Attribution) {
    // For each span, the index of the earliest step inside it.
    let mut earliest_inside: Vec<Option<usize>> = vec![None; spans.len()];
    for &index in tree.order.iter().rev() {
        let is_step = !matches!(spans[index].kind, SpanKind::Other | SpanKind::Workflow);
        let first_step = if is_step { Some(index) } else { earliest_inside[index] };
        if let (Some(first_step), Some(parent)) = (first_step, tree.parent[index])
            && earliest_inside[parent].is_none_or(|known| starts_before(&spans[first_step], &spans[known]))
        {
            earliest_inside[parent] = Some(first_step);
        }
    }

    for index in 0..spans.len() {
        let needs_agent = !spans[index].is_own() && spans[index].facts.name(SpanField::Agent).is_none();
        if spans[index].kind == SpanKind::Workflow
            && needs_agent
            && let Some(first_step) = earliest_inside[index]
        {
            let agent = attribution.agents[first_step].clone();
            attribution.agents[index] = agent;
        }
    }
}

/// Orders spans by their start, and by their id in a tie.
fn starts_before(one: &Span, other: &Span) -> bool {
    (one.start.at, &one.id) < (other.start.at, &other.id)
}
