//! Requests whose span disagrees with their calls: the span ends before the calls do, or fails without any call.

use std::collections::BTreeSet;

use super::group::SpanGroup;
use super::span::Span;
use crate::engine::Time;
use crate::problem::plural;

/// A call may outlast its request by this time, or by a tenth of the request, without a warning.
const SLACK: Time = Time::from_us(100_000);

/// Warns where the times or failures of the runs differ from those of the requests.
pub(super) fn warn(groups: &mut [SpanGroup]) {
    let overrun_warning = overrun_warning(groups);
    let failed = early_failures(groups);
    if failed > 0
        && let Some(first) = groups.iter_mut().find(|group| has_call(group))
    {
        first.remarks.notes.push((
            "failed-requests",
            format!(
                "{} failed before any model call; predicted times and failures cover only the others",
                plural(failed, "request")
            ),
        ));
    }

    if let Some(warning) = overrun_warning {
        for group in groups.iter_mut().filter(|group| has_call(group)) {
            group.remarks.warnings.push(warning.clone());
        }
    }
}

/// Returns the warning about the requests whose calls outlast them, if there are any.
fn overrun_warning(groups: &[SpanGroup]) -> Option<String> {
    let overruns: Vec<Time> = groups.iter().filter_map(overrun).collect();
    let longest = overruns.iter().max()?;
    Some(format!(
        "in {}, calls go on for up to {:.1} s after the request's span ends, and that time is counted; if nobody \
         waits for them, record them as requests of their own",
        plural(overruns.len(), "request"),
        longest.as_secs()
    ))
}

fn has_call(group: &SpanGroup) -> bool {
    group.spans.iter().any(|span| span.infer_kind().is_call())
}

/// Returns the span around a whole run, if it was recorded to its end.
fn request_span(group: &SpanGroup) -> Option<&Span> {
    let mut roots = group.roots();
    let root = roots.next()?;
    let is_whole = roots.next().is_none() && root.parent.is_empty() && root.end.is_some() && !root.is_open;
    (is_whole && !root.is_own()).then_some(root)
}

/// Returns how long calls outlast the application's own span. They may be background work, or a streamed reply.
fn overrun(group: &SpanGroup) -> Option<Time> {
    // A root without a kind is a span that the application itself put around the request.
    let root = request_span(group).filter(|root| root.has_no_kind() && !root.has_failed())?;
    let ends = group.spans.iter().filter(|span| span.kind.is_call() && !span.is_open).map(Span::until);
    // If no call ended inside the request's span, that span only started the work.
    let has_answer = ends.clone().any(|end| end <= root.until());
    let overrun = ends.max()? - root.until();
    let tenth_of_request_us = root.duration().as_us() / 10;
    let is_large = overrun > SLACK && overrun.as_us() > tenth_of_request_us;
    (has_answer && is_large).then_some(overrun)
}

/// Counts the requests that failed without a call. Only those named like a request with calls count, which excludes
/// other traffic such as health checks.
fn early_failures(groups: &[SpanGroup]) -> usize {
    let with_calls = groups.iter().filter(|group| has_call(group)).filter_map(request_span);
    let names: BTreeSet<&str> = with_calls.map(|root| root.name.as_str()).collect();
    let others = groups.iter().filter(|group| !has_call(group)).filter_map(request_span);
    others.filter(|root| root.has_failed() && !root.is_interrupt() && names.contains(&root.name.as_str())).count()
}
