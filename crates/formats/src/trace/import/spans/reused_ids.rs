//! Detects separate recordings that use the same trace ids. This happens if a program takes its ids from a counter or
//! from a seeded random generator. Also cuts a trace whose id comes back much later.

use std::collections::{BTreeMap, BTreeSet};

use crate::engine::Time;
use crate::table::{ImportContext, SourceFile};
use crate::trace::import::spans::dialects::SpanField;
use crate::trace::import::spans::span::Span;

/// After a longer time without any span, a trace id may belong to a new request.
const LONGEST_PAUSE: Time = Time::from_us(600_000_000);

/// Cuts the spans of each trace where the trace starts again after a long pause, and warns of that.
pub(super) fn split_at_restarts(
    traces: Vec<Vec<Span>>,
    files: &[SourceFile],
    context: &mut ImportContext,
) -> Vec<Vec<Span>> {
    let mut requests = Vec::with_capacity(traces.len());
    for spans in traces {
        let restarts = restarts(&spans);
        if restarts.is_empty() {
            requests.push(spans);
            continue;
        }

        let file = files.get(spans[0].file).map_or("", |file| file.path.as_str());
        let text = format!("{file}: a trace id starts again after ten idle minutes; each time counts as a new request");
        context.warn("reused-run-id", text);

        let mut parts: Vec<Vec<Span>> = vec![Vec::new(); restarts.len() + 1];
        for span in spans {
            parts[restarts.partition_point(|&restart| restart <= span.start.at)].push(span);
        }
        requests.extend(parts);
    }
    requests
}

/// Returns the times at which a span like the first span of a trace starts after a long pause.
fn restarts(spans: &[Span]) -> Vec<Time> {
    let first_start = spans.iter().map(|span| span.start.at).min().unwrap_or_default();
    if spans.iter().all(|span| span.start.at - first_start <= LONGEST_PAUSE) || spans.iter().any(Span::is_own) {
        return Vec::new();
    }

    let mut by_start: Vec<&Span> = spans.iter().collect();
    by_start.sort_by_key(|span| (span.start.at, std::cmp::Reverse(span.until())));
    let first = by_start[0];
    let mut restarts = Vec::new();
    let mut busy_until = first.start.at;
    for span in by_start {
        let is_like_first = span.parent == first.parent
            && span.name == first.name
            && span.facts.name(SpanField::Agent) == first.facts.name(SpanField::Agent);
        if is_like_first && span.start.at - busy_until > LONGEST_PAUSE {
            restarts.push(span.start.at);
        }
        busy_until = busy_until.max(span.until());
    }
    restarts
}

/// Returns true if the files share trace ids but are separate recordings. A trace that is spread over several files has
/// only one root in total. In separate recordings, each shared trace id has a root in every file in which it occurs.
pub(super) fn are_separate_recordings(spans: &[Span]) -> bool {
    if spans.iter().all(|span| span.file == spans[0].file) {
        return false;
    }
    let mut traces = BTreeMap::<&str, BTreeMap<usize, Vec<&Span>>>::default();
    for span in spans {
        traces.entry(&span.trace).or_default().entry(span.file).or_default().push(span);
    }

    let mut shared = traces.values().filter(|files| files.len() > 1).peekable();
    shared.peek().is_some() && shared.all(has_own_root_in_each)
}

/// Returns true if each file has its own root for one trace id, and all these roots have the same name. `files` holds
/// the spans with that trace id, by file index.
fn has_own_root_in_each(files: &BTreeMap<usize, Vec<&Span>>) -> bool {
    let Some(roots) = files.values().map(|spans| only_root(spans)).collect::<Option<Vec<&Span>>>() else {
        return false;
    };
    // Roots with the same id and times show that one file is a copy of another, and not a separate recording.
    let distinct: BTreeSet<_> = roots.iter().map(|root| (&root.id, root.start.at, root.until())).collect();

    distinct.len() == roots.len() && roots.iter().all(|root| root.name == roots[0].name)
}

/// Returns the root among `spans`, if there is exactly one and it has children.
fn only_root<'a>(spans: &[&'a Span]) -> Option<&'a Span> {
    let mut roots = spans.iter().copied().filter(|span| span.parent.is_empty());
    let root = roots.next()?;
    let has_children = spans.iter().any(|span| span.parent == root.id);

    (has_children && roots.next().is_none()).then_some(root)
}
