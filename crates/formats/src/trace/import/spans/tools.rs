//! Turns spans that do the work of a tool into tool steps: look-ups (retrievers, rerankers and embeddings), and nodes
//! of a graph in which nothing else is traced.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use crate::engine::Time;

/// A graph node that is shorter than this only routes or updates the state, and does not become a tool.
const SHORTEST_NODE: Time = Time::from_us(50_000);

fn is_lookup(span: &Span) -> bool {
    matches!(span.kind, SpanKind::Lookup | SpanKind::Embedding)
}

fn input_tokens(span: &Span) -> u32 {
    span.facts.tokens(SpanField::Input).or(span.facts.tokens(SpanField::Total)).unwrap_or(0)
}

/// Sets `embedded` to the input tokens in each embedding span, unless an enclosing embedding span has tokens too.
fn count_embedded(spans: &mut [Span], tree: &Tree) {
    let outer_embeddings =
        tree.nearest(|index| spans[index].kind == SpanKind::Embedding && input_tokens(&spans[index]) > 0);
    for (span, outer) in spans.iter_mut().zip(outer_embeddings) {
        if span.kind == SpanKind::Embedding && outer.is_none() {
            span.embedded = input_tokens(span);
        }
    }
}

/// Turns look-ups and embeddings into tools, unless they are part of a tool already.
pub(super) fn from_lookups(spans: &mut [Span], tree: &Tree) {
    count_embedded(spans, tree);

    let new_kinds = classify_lookups(spans, tree);
    for (index, new_kind) in new_kinds {
        let span = &mut spans[index];
        let generic_name = if span.kind == SpanKind::Embedding { "embedding" } else { "retriever" };
        span.kind = new_kind;
        // A name of several words may be the text of the query, so it is replaced.
        if span.tool().is_some_and(|name| name.contains(' ')) {
            span.name = String::from(generic_name);
        }
    }
}

/// Returns the new kind of each look-up by span index: `Tool`, or `Other` if another span stands for the same work.
fn classify_lookups(spans: &[Span], tree: &Tree) -> Vec<(usize, SpanKind)> {
    let enclosing_step = tree.nearest(|index| spans[index].kind != SpanKind::Other);

    // A look-up is only a wrapper if a real tool span is inside it.
    let mut wraps_tool = vec![false; spans.len()];
    for (span, outer) in spans.iter().zip(&enclosing_step) {
        if span.kind == SpanKind::Tool
            && let Some(outer) = *outer
            && is_lookup(&spans[outer])
        {
            wraps_tool[outer] = true;
        }
    }

    let acts_as_tool =
        |index: usize| spans[index].kind == SpanKind::Tool || (is_lookup(&spans[index]) && !wraps_tool[index]);
    let mut new_kinds = Vec::new();
    for index in (0..spans.len()).filter(|&index| is_lookup(&spans[index])) {
        let is_inside_tool = enclosing_step[index].is_some_and(acts_as_tool);
        let kind = if wraps_tool[index] || is_inside_tool { SpanKind::Other } else { SpanKind::Tool };
        new_kinds.push((index, kind));
    }
    new_kinds
}

/// Groups the spans with embedded tokens by the index of the tool span that they belong to. `enclosing_step` holds the
/// nearest enclosing step of each span.
pub(super) fn embeddings<'a>(spans: &'a [Span], enclosing_step: &[Option<usize>]) -> BTreeMap<usize, Vec<&'a Span>> {
    let mut by_tool: BTreeMap<usize, Vec<&Span>> = BTreeMap::new();
    for (index, span) in spans.iter().enumerate().filter(|(_, span)| span.embedded > 0) {
        if span.kind == SpanKind::Tool {
            by_tool.entry(index).or_default().push(span);
        } else if let Some(outer) = enclosing_step[index]
            && spans[outer].kind == SpanKind::Tool
        {
            by_tool.entry(outer).or_default().push(span);
        }
    }
    by_tool
}

/// Creates a tool from each innermost `LangGraph` node that takes time and contains no step, if the run has a model
/// call.
pub(super) fn from_empty_nodes(spans: &mut [Span], tree: &Tree) {
    if !spans.iter().any(|span| span.kind.is_call()) {
        return;
    }

    let enclosing_work = tree.nearest(|index| spans[index].kind.is_work());
    // A call that was dropped as a duplicate is not a step, but it still accounts for the time of its node.
    let mut contains_step: Vec<bool> =
        spans.iter().map(|span| span.kind != SpanKind::Other || span.infer_kind().is_work()).collect();

    // Children come before their parents here.
    for &index in tree.order.iter().rev() {
        let span = &mut spans[index];
        let name = span.facts.name(SpanField::Entity).unwrap_or(&span.name);
        // Names such as `__start__` belong to the framework's own nodes.
        let is_node = span.facts.text(SpanField::Node) == Some(name) && !name.starts_with("__");
        let is_untraced = !contains_step[index] && enclosing_work[index].is_none();
        if is_node && is_untraced && span.duration() >= SHORTEST_NODE {
            span.kind = SpanKind::Tool;
            contains_step[index] = true;
        }
        if let Some(parent) = tree.parent[index] {
            contains_step[parent] |= contains_step[index];
        }
    }
}
