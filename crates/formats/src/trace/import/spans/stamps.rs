//! Applies the repair of times to spans. Only the innermost calls and tools are repaired. The spans around them follow.

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::span::Span;
use super::usage;
use crate::engine::Time;
use crate::trace::import::times::{self, WrittenRequest, WrittenStep, role_key};
use crate::trace::ledger::Stamps;

/// Repairs the times of all runs, and returns for each run what its trace should store about them.
pub(super) fn repair(runs: &mut [SpanGroup]) -> Vec<Option<Stamps>> {
    let leaves: Vec<Vec<usize>> = runs.iter().map(innermost_work).collect();
    let mut requests: Vec<WrittenRequest> =
        runs.iter().zip(&leaves).map(|(run, leaves)| written(run, leaves)).collect();
    let has_both_stamps = true;
    let results = times::repair(&mut requests, has_both_stamps);

    for (index, run) in runs.iter_mut().enumerate() {
        if let Some(stamps) = results[index] {
            move_spans(run, &leaves[index], &requests[index].steps, stamps);
        }
    }
    results
}

/// Returns the indices of the calls and tools that contain no others. A run has none if brooks wrote it, or if the end
/// of one is unknown.
fn innermost_work(run: &SpanGroup) -> Vec<usize> {
    let is_unfit = |span: &Span| span.is_own() || (span.kind.is_work() && (span.end.is_none() || span.is_open));
    if run.spans.iter().any(is_unfit) {
        return Vec::new();
    }

    let mut contains_work = vec![false; run.spans.len()];
    for &index in run.tree.order.iter().rev() {
        if let Some(parent) = run.tree.parent[index] {
            contains_work[parent] |= contains_work[index] || run.spans[index].kind.is_work();
        }
    }
    (0..run.spans.len()).filter(|&index| run.spans[index].kind.is_work() && !contains_work[index]).collect()
}

fn own_role(span: &Span) -> Option<&str> {
    span.facts.name(SpanField::Node).or_else(|| span.facts.name(SpanField::Agent))
}

fn written(run: &SpanGroup, leaves: &[usize]) -> WrittenRequest {
    let mut steps = Vec::with_capacity(leaves.len());
    for &index in leaves {
        let span = &run.spans[index];
        let is_call = span.kind.is_call();
        let parent = run.tree.parent[index].map(|parent| &run.spans[parent]);
        let role_of_parent = parent.map(|parent| own_role(parent).unwrap_or(&parent.name));
        let role = span.tool().or_else(|| own_role(span)).or(role_of_parent).unwrap_or(&span.name);
        let usage = usage::tokens(&span.facts);
        steps.push(WrittenStep {
            role: role_key(role, is_call),
            start: span.start.at,
            end: span.until(),
            is_stamped_at_end: false,
            position: index,
            tokens: [usage.input, usage.output].map(|count| count.unwrap_or(0).into()),
            is_call,
            has_failed: is_call && span.has_failed(),
            is_untimed: false,
        });
    }

    let is_nested = leaves.windows(2).any(|pair| run.tree.parent[pair[0]] != run.tree.parent[pair[1]]);
    WrittenRequest { steps, is_nested }
}

/// The first start and the last end of the spans inside a span.
#[derive(Clone, Copy)]
struct Extent {
    written: (Time, Time),
    repaired: (Time, Time),
}

fn cover((start, end): (Time, Time), (other_start, other_end): (Time, Time)) -> (Time, Time) {
    (start.min(other_start), end.max(other_end))
}

/// Gives the `leaves` the times of `steps`. Each span around them keeps the time that it lasts before and after them.
fn move_spans(run: &mut SpanGroup, leaves: &[usize], steps: &[WrittenStep], stamps: Stamps) {
    let mut extents: Vec<Option<Extent>> = vec![None; run.spans.len()];
    for (&index, step) in leaves.iter().zip(steps) {
        let span = &run.spans[index];
        extents[index] = Some(Extent { written: (span.start.at, span.until()), repaired: (step.start, step.end) });
    }

    // If the calls have moved, a short time before or after them is as uncertain as their stamps were.
    let noise = if stamps.moved_calls > 0 { stamps.margin() } else { Time::ZERO };
    let real = |time: Time| if time > noise { time } else { Time::ZERO };
    for &index in run.tree.order.iter().rev() {
        let Some(inside) = extents[index] else { continue };
        let span = &mut run.spans[index];
        let written = (span.start.at, span.until());
        let start = inside.repaired.0 - real(inside.written.0 - written.0);
        let end = inside.repaired.1 + real(written.1 - inside.written.1);

        span.start.at = start;
        span.start.is_inexact |= stamps.moved_calls > 0;
        if let Some(moment) = &mut span.end {
            moment.at = end;
        }
        if let Some(parent) = run.tree.parent[index] {
            let known = extents[parent].unwrap_or(Extent { written, repaired: (start, end) });
            extents[parent] =
                Some(Extent { written: cover(known.written, written), repaired: cover(known.repaired, (start, end)) });
        }
    }
}
