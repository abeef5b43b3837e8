//! Merges the *frames* of a streamed reply: spans with one response id and one input, whose output grows.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::span::Span;
use super::usage;
use crate::trace::ledger::Removal;

/// Keeps the last frame of each stream, and lets it start with the first frame.
pub(super) fn merge(groups: &mut [SpanGroup]) {
    // The index of the group and of the span of each call, by response id.
    let mut calls_by_id: BTreeMap<String, Vec<(usize, usize)>> = BTreeMap::new();
    for (group_index, group) in groups.iter().enumerate() {
        for (index, span) in group.spans.iter().enumerate().filter(|(_, span)| span.kind.is_call() && !span.is_own()) {
            if let Some(id) = span.facts.id(SpanField::ResponseId) {
                calls_by_id.entry(id).or_default().push((group_index, index));
            }
        }
    }

    for calls in calls_by_id.into_values().filter(|calls| calls.len() > 1) {
        // An id in several traces is the constant of a mock, or comes from a cache.
        let (group_index, _) = calls[0];
        if calls.iter().any(|&(other_group, _)| other_group != group_index) {
            continue;
        }

        let spans = &mut groups[group_index].spans;
        let mut frames: Vec<usize> = calls.into_iter().map(|(_, index)| index).collect();
        frames.sort_by_key(|&index| (spans[index].until(), output(&spans[index])));
        let Some((&last, earlier)) = frames.split_last() else { continue };
        if !is_stream(spans, &frames) {
            continue;
        }
        for &frame in earlier {
            if spans[frame].start.at < spans[last].start.at {
                spans[last].start = spans[frame].start;
            }
            spans[frame].remove(Removal::StreamFrame);
        }
    }
}

fn output(span: &Span) -> u32 {
    usage::tokens(&span.facts).output.unwrap_or(0)
}

/// Returns true if spans, which are sorted by end, have one input and a growing output.
fn is_stream(spans: &[Span], frames: &[usize]) -> bool {
    let continues = |pair: &[usize]| {
        let earlier = &spans[pair[0]];
        let later = &spans[pair[1]];
        let input = usage::tokens(&earlier.facts).input;
        let has_same_input = input.is_some() && input == usage::tokens(&later.facts).input;
        has_same_input && earlier.parent == later.parent && !earlier.has_failed() && output(earlier) <= output(later)
    };
    frames.windows(2).all(continues) && output(&spans[frames[0]]) < output(&spans[frames[frames.len() - 1]])
}
