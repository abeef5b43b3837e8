//! Estimates the end of a call that has a reply but no end, if no span around the call limits it.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::moment::Moment;
use super::span::Span;
use crate::engine::Time;
use crate::problem::plural;
use crate::table::ImportContext;
use crate::table::timestamp::LATEST;
use crate::trace::import::times::Pace;

/// A step that starts within this share of a call's duration from its estimated end is taken to follow the call.
const ESTIMATE_ERROR: f64 = 1.0 / 3.0;

/// The name of a span, and its model. Calls that agree in both are taken to be equally fast.
type CallKind = (String, Option<String>);

fn kind_of(call: &Span) -> CallKind {
    (call.name.clone(), call.facts.model().map(str::to_owned))
}

fn output_tokens(call: &Span) -> u64 {
    call.facts.tokens(SpanField::Output).unwrap_or(0).into()
}

fn is_untimed_reply(span: &Span) -> bool {
    span.kind.is_call() && span.end.is_none() && !span.is_own() && output_tokens(span) > 0
}

/// Gives each such call the time that similar calls need for its output, and warns of that.
pub(super) fn estimate(file: &str, runs: &mut [SpanGroup], context: &mut ImportContext) {
    if !runs.iter().flat_map(|run| &run.spans).any(is_untimed_reply) {
        return;
    }

    let mut overall = Pace::default();
    let mut by_kind: BTreeMap<CallKind, Pace> = BTreeMap::new();
    for call in runs.iter().flat_map(|run| &run.spans).filter(|span| span.kind.is_call()) {
        if call.duration() > Time::ZERO && !call.is_open && !call.has_failed() {
            let seconds = call.duration().as_secs();
            overall.add(seconds, output_tokens(call));
            by_kind.entry(kind_of(call)).or_default().add(seconds, output_tokens(call));
        }
    }
    if !overall.is_known() {
        return;
    }

    let mut untimed_calls = 0;
    for run in runs {
        let ancestors_with_end = run.tree.nearest(|index| run.spans[index].end.is_some());
        let mut starts: Vec<Time> = run.spans.iter().map(|span| span.start.at).collect();
        starts.sort_unstable();

        for (call, ancestor) in run.spans.iter_mut().zip(ancestors_with_end) {
            if ancestor.is_none() && is_untimed_reply(call) {
                let duration = by_kind.get(&kind_of(call)).unwrap_or(&overall).duration(output_tokens(call));
                let at = likely_end(call.start.at, duration.min(LATEST), &starts).min(LATEST);
                call.end = Some(Moment { at, is_inexact: true, ..call.start });
                call.has_estimated_end = true;
                untimed_calls += 1;
            }
        }
    }

    if untimed_calls > 0 {
        let calls = plural(untimed_calls, "call");
        let treatment = "their times are estimated from the seconds per token of other calls";
        context.warn("untimed-calls", format!("{file}: billed {calls} without an end; {treatment}"));
    }
}

/// Returns the first of the sorted `starts` that is near the estimated end, or else that end. An estimate that overlaps
/// the next step would add a slot.
fn likely_end(start: Time, duration: Time, starts: &[Time]) -> Time {
    let end = start + duration;
    let error = Time::from_secs(ESTIMATE_ERROR * duration.as_secs());
    let next = starts.get(starts.partition_point(|&other| other < end - error));
    next.copied().filter(|&next| next <= end + error).unwrap_or(end)
}
