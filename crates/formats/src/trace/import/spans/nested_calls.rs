//! Finds model spans that are separate calls although one is the parent of the other.
//!
//! Concurrent calls that share a trace context are recorded that way: each becomes the child of the call that started
//! before it. Such a child is made a sibling, so that its parent is not taken for a wrapper.

use std::collections::BTreeMap;

use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use super::twins::comparable_response_ids;
use super::usage;
use crate::trace::ledger::JITTER;

/// Moves the separate calls out of the calls around them. Returns true if any span moved, which outdates `tree`.
pub(super) fn lift(spans: &mut [Span], tree: &Tree) -> bool {
    let enclosing_step = tree.nearest(|index| spans[index].kind != SpanKind::Other);
    let mut inner_calls: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (index, outer) in enclosing_step.into_iter().enumerate() {
        if let Some(outer) = outer
            && is_stated_call(&spans[outer])
            && is_stated_call(&spans[index])
        {
            inner_calls.entry(outer).or_default().push(index);
        }
    }

    let mut has_moved = false;
    // Parents come first, so the calls of a chain all end up beside its first call.
    for &outer in &tree.order {
        let Some(inner) = inner_calls.get(&outer) else { continue };
        if is_sum(spans, outer, inner) {
            continue;
        }
        // A call that the outer span wraps stays inside it, and so does any call without tokens.
        for &index in inner {
            if are_separate(&spans[outer], &spans[index]) {
                let parent = spans[outer].parent.clone();
                spans[index].parent = parent;
                has_moved = true;
            }
        }
    }
    has_moved
}

/// Returns true for a span that another program has marked as a call. A span that is only assumed to be a call may hold
/// the totals of all calls below it.
fn is_stated_call(span: &Span) -> bool {
    span.kind.is_call() && !span.is_own() && !span.is_assumed_call()
}

/// Returns the input and the output tokens of a span, with zero for a missing count.
fn tokens(span: &Span) -> [u64; 2] {
    let usage = usage::tokens(&span.facts);
    [usage.input, usage.output].map(|count| count.unwrap_or(0).into())
}

/// Returns true if `outer` sums up several calls inside it, or repeats one of them as the last of several steps.
fn is_sum(spans: &[Span], outer: usize, inner: &[usize]) -> bool {
    if inner.len() < 2 {
        return false;
    }
    let [input, output] = tokens(&spans[outer]);
    let parts = inner.iter().map(|&index| tokens(&spans[index]));
    let sums_input = parts.clone().map(|[input, _]| input).sum::<u64>() == input;
    let sums_output = output > 0 && parts.clone().map(|[_, output]| output).sum::<u64>() == output;
    let lacks_tokens = parts.clone().any(|[input, _]| input == 0);
    let repeats_a_call = inner.iter().any(|&index| !are_separate(&spans[outer], &spans[index]));
    let has_own_id = inner.iter().all(|&index| has_other_id(&spans[outer], &spans[index]));
    (sums_input && sums_output) || (!has_own_id && (sums_input || sums_output || lacks_tokens || repeats_a_call))
}

fn has_other_id(outer: &Span, inner: &Span) -> bool {
    comparable_response_ids(outer, inner).is_some_and(|(one, other)| one != other)
}

/// Returns true if a call inside another one has a response of its own.
fn are_separate(outer: &Span, inner: &Span) -> bool {
    let [outer_input, outer_output] = tokens(outer);
    let [inner_input, inner_output] = tokens(inner);
    if outer_input == 0 || inner_input == 0 {
        return false;
    }

    // Two libraries can count the input of one call differently, because of the cache, but they agree on the output.
    let outputs_differ = outer_output != inner_output;
    if let Some((one, other)) = comparable_response_ids(outer, inner) {
        // A gateway gives the call an id of its own, but its span has another name.
        return one != other && (outputs_differ || outer.name == inner.name);
    }

    let counts_differ = outputs_differ && outer_input != inner_input && outer_output > 0 && inner_output > 0;
    counts_differ && !may_wrap(outer, inner)
}

/// Returns true if `outer` may be another library's span around the call `inner`. Its tokens can then be estimates.
fn may_wrap(outer: &Span, inner: &Span) -> bool {
    let has_other_operation = outer.name.split(' ').next() != inner.name.split(' ').next();
    has_other_operation && inner.until() <= outer.until() + JITTER
}
