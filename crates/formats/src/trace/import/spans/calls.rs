//! Decides which model spans count as calls.
//!
//! A framework, a client library and a gateway can each write a span for the same call. The innermost span is kept as
//! the call. The outer ones are left out, so that their tokens are not counted again.
//!
//! A *sending* is a record that a request went out, in a log that records the reply separately.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use super::usage;
use crate::engine::Time;
use crate::trace::import::repeats::CallPhase;
use crate::trace::ledger::Removal;

/// Shorter response ids can be the constant of a mock model.
pub(super) const SHORTEST_RANDOM_ID: usize = 20;
/// The number of unanswered sendings, from the latest backwards, among which the sending of a reply is searched.
const MAX_UNANSWERED: usize = 64;
/// The fragments of one streamed turn end within this time of each other.
const MAX_END_GAP: Time = Time::from_us(100_000);

/// Keeps the innermost of nested model spans, and the outermost of nested spans of the same tool. Also merges calls
/// with the same response id.
pub(super) fn keep_innermost(spans: &mut [Span], tree: &Tree) {
    leave_out_wrappers(spans, tree);
    leave_out_nested_tools(spans, tree);
    merge_same_response(spans);
}

/// Returns true for a model call that was recorded by a program other than brooks.
fn is_foreign_call(span: &Span) -> bool {
    span.kind.is_call() && !span.is_own()
}

fn is_foreign_tool(span: &Span) -> bool {
    span.kind == SpanKind::Tool && !span.is_own()
}

/// Leaves out the span `duplicate`, after the span `kept` has taken the facts and texts that it lacks.
fn merge_into(spans: &mut [Span], kept: usize, duplicate: usize, reason: Removal) {
    let facts = spans[duplicate].facts.clone();
    let texts = std::mem::take(&mut spans[duplicate].texts);
    spans[kept].fill_missing_from(&facts, texts);
    spans[duplicate].remove(reason);
}

/// What a span contains, summed over its descendants.
#[derive(Clone, Copy)]
struct Contents {
    /// The calls, except those inside a tool, an agent or a workflow.
    calls: InnerCalls,
    /// True if there is a call at any depth.
    has_call: bool,
    /// The tokens of the calls, except those inside a tool.
    tokens: Tokens,
}

/// Leaves out the model spans that only wrap calls or add up their tokens.
fn leave_out_wrappers(spans: &mut [Span], tree: &Tree) {
    let empty = Contents { calls: InnerCalls::None, has_call: false, tokens: Tokens::default() };
    let mut contents = vec![empty; spans.len()];

    // Children are visited before their parents.
    for &index in tree.order.iter().rev() {
        let inner = contents[index];
        let was_call = spans[index].kind.is_call();
        if is_wrapper(&spans[index], inner) {
            match inner.calls {
                InnerCalls::One(call) => merge_into(spans, call, index, Removal::Wrapper),
                InnerCalls::None | InnerCalls::Several => spans[index].remove(Removal::Wrapper),
            }
        }

        // Pass the calls and tokens of this span up to its parent. A span that was left out passes on its contents.
        let Some(parent) = tree.parent[index] else { continue };
        let (passed_calls, passed_tokens) = match spans[index].kind {
            SpanKind::Call | SpanKind::Plan => (InnerCalls::One(index), tokens(&spans[index])),
            SpanKind::Tool => (InnerCalls::None, Tokens::default()),
            SpanKind::Agent | SpanKind::Workflow => (InnerCalls::None, inner.tokens),
            _ => (inner.calls, inner.tokens),
        };
        let outer = &mut contents[parent];
        outer.calls = outer.calls.combine(passed_calls);
        outer.has_call |= inner.has_call || was_call;
        outer.tokens.input += passed_tokens.input;
        outer.tokens.output += passed_tokens.output;
    }
}

/// Returns true for a model span that only repeats the calls inside it.
fn is_wrapper(span: &Span, inner: Contents) -> bool {
    let wraps_calls = inner.calls != InnerCalls::None;
    // If the span was merely assumed to be a call, its tokens are the sum of all calls below it, at any depth.
    let is_sum = span.is_assumed_call() && inner.has_call;
    let repeats_usage = inner.tokens.input > 0 && inner.tokens == tokens(span);
    is_foreign_call(span) && (wraps_calls || is_sum || repeats_usage)
}

/// Leaves out each tool span directly inside another span of the same tool.
fn leave_out_nested_tools(spans: &mut [Span], tree: &Tree) {
    let enclosing = tree.nearest(|index| spans[index].kind != SpanKind::Other);
    let nested: Vec<usize> = (0..spans.len())
        .filter(|&index| enclosing[index].is_some_and(|outer| are_same_tool(&spans[outer], &spans[index])))
        .collect();

    for index in nested {
        spans[index].remove(Removal::Wrapper);
    }
}

fn are_same_tool(outer: &Span, inner: &Span) -> bool {
    is_foreign_tool(inner) && is_foreign_tool(outer) && outer.tool() == inner.tool()
}

/// Merges calls with the same response id into the first one, since two instrumentations can record a call side by
/// side. The calls must also overlap and agree on their output, because caches and mocks repeat ids.
fn merge_same_response(spans: &mut [Span]) {
    let mut calls: Vec<usize> = (0..spans.len()).filter(|&index| is_foreign_call(&spans[index])).collect();
    calls.sort_by_key(|&index| spans[index].start.at);

    let mut kept_by_id: BTreeMap<String, usize> = BTreeMap::new();
    for index in calls {
        let Some(id) = spans[index].facts.id(SpanField::ResponseId) else { continue };
        let is_random = id.len() >= SHORTEST_RANDOM_ID;
        let Some(&kept_index) = kept_by_id.get(&id) else {
            kept_by_id.insert(id, index);
            continue;
        };

        let kept = &spans[kept_index];
        let span = &spans[index];
        // A short id may be a constant, so it counts only between spans with different names.
        let is_twin = (is_random || kept.name != span.name) && outputs_agree(kept, span);
        let overlaps = kept.end.is_some_and(|end| span.start.at < end.at);
        if is_twin && overlaps {
            merge_into(spans, kept_index, index, Removal::Duplicate);
        } else {
            kept_by_id.insert(id, index);
        }
    }
}

/// Returns true unless both spans count their output and the counts differ.
fn outputs_agree(one: &Span, other: &Span) -> bool {
    match (one.facts.tokens(SpanField::Output), other.facts.tokens(SpanField::Output)) {
        (Some(one), Some(other)) => one == other,
        _ => true,
    }
}

/// Merges the fragments of a streamed turn: overlapping siblings with one name and one prompt, of which the later
/// starts after a tool that ran during the earlier.
pub(super) fn merge_fragments(spans: &mut [Span]) {
    let mut order: Vec<usize> =
        (0..spans.len()).filter(|&index| spans[index].kind.is_work() && !spans[index].is_own()).collect();
    order.sort_by_key(|&index| (&spans[index].parent, spans[index].start.at));

    let mut latest_call: Option<usize> = None;
    let mut tool_since_call: Option<usize> = None;
    for index in order {
        if spans[index].kind == SpanKind::Tool {
            tool_since_call = Some(index);
            continue;
        }

        let earlier_call = latest_call.replace(index);
        let tool_between = tool_since_call.take();
        if let Some(earlier) = earlier_call
            && let Some(tool) = tool_between
            && are_fragments(&spans[earlier], &spans[tool], &spans[index])
        {
            spans[earlier].remove(Removal::StreamFrame);
        }
    }
}

/// Returns true if the calls `first` and `second`, between whose starts `tool` ran, are parts of one streamed turn.
fn are_fragments(first: &Span, tool: &Span, second: &Span) -> bool {
    let input = usage::tokens(&first.facts).input;
    let is_same_prompt = input.is_some() && input == usage::tokens(&second.facts).input;
    let is_same_turn = first.parent == second.parent && first.name == second.name && is_same_prompt;

    let end_gap = first.until().max(second.until()) - first.until().min(second.until());
    let end_together = end_gap <= MAX_END_GAP;
    let resumes_after_tool = tool.until() <= second.start.at && second.start.at < first.until();
    is_same_turn && end_together && resumes_after_tool
}

/// Merges the record of a call's sending into that of its reply, if they are siblings with the same usage. A sending
/// may lack the output.
pub(super) fn merge_sendings(spans: &mut [Span]) {
    // The calls, grouped by their parent and their input tokens.
    let mut groups: BTreeMap<(&str, u64), Vec<usize>> = BTreeMap::new();
    for (index, span) in spans.iter().enumerate().filter(|(_, span)| is_foreign_call(span)) {
        groups.entry((&span.parent, tokens(span).input)).or_default().push(index);
    }

    let mut exchanges = Vec::new();
    for ((_, input_tokens), calls) in groups {
        if input_tokens > 0 && calls.len() > 1 {
            exchanges.extend(match_replies(spans, calls));
        }
    }

    for exchange in &exchanges {
        let sending = spans[exchange.sending].clone();
        let reply = &mut spans[exchange.reply];
        // The merged call lasts from the start of the sending to the later of the two ends.
        if sending.until() > reply.until() {
            reply.end = sending.end;
        } else if reply.end.is_none() {
            reply.end = Some(reply.start);
        }
        reply.start = sending.start;
        reply.fill_missing_from(&sending.facts, sending.texts);
        spans[exchange.sending].remove(Removal::Pair);
    }
}

/// The indices of the two spans that record one call.
struct Exchange {
    sending: usize,
    reply: usize,
}

/// Pairs each reply among `calls` with the latest unanswered sending that it may answer.
fn match_replies(spans: &[Span], calls: Vec<usize>) -> Vec<Exchange> {
    let mut records: Vec<(usize, CallPhase)> =
        calls.into_iter().filter_map(|index| Some((index, phase(&spans[index])?))).collect();
    // At equal times, sendings come before replies.
    records.sort_by_key(|&(index, phase)| (spans[index].start.at, phase == CallPhase::Reply));

    let mut exchanges = Vec::new();
    let mut unanswered: Vec<usize> = Vec::new();
    for (index, phase) in records {
        if phase == CallPhase::Sending {
            unanswered.push(index);
            continue;
        }

        let mut latest_first = (0..unanswered.len()).rev().take(MAX_UNANSWERED);
        if let Some(position) = latest_first.find(|&position| may_answer(&spans[index], &spans[unanswered[position]])) {
            exchanges.push(Exchange { sending: unanswered.remove(position), reply: index });
        }
    }
    exchanges
}

/// Returns true if the record of a sending has no output tokens, or as many as the reply.
fn may_answer(reply: &Span, sending: &Span) -> bool {
    let sent_output = tokens(sending).output;
    sent_output == 0 || sent_output == tokens(reply).output
}

/// Returns whether a span records a sending or a reply, judged by its phase column or else by its name.
fn phase(span: &Span) -> Option<CallPhase> {
    span.facts.text(SpanField::Phase).and_then(CallPhase::of).or_else(|| CallPhase::of(&span.name))
}

/// Counts of tokens, with zero for a missing count.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Tokens {
    input: u64,
    output: u64,
}

fn tokens(span: &Span) -> Tokens {
    let usage = usage::tokens(&span.facts);
    Tokens { input: usage.input.map_or(0, u64::from), output: usage.output.map_or(0, u64::from) }
}

/// Calls inside a span.
#[derive(Clone, Copy, PartialEq, Eq)]
enum InnerCalls {
    None,
    One(usize),
    Several,
}

impl InnerCalls {
    fn combine(self, other: InnerCalls) -> InnerCalls {
        match (self, other) {
            (InnerCalls::None, one) | (one, InnerCalls::None) => one,
            _ => InnerCalls::Several,
        }
    }
}
