//! Gives each span of a trace its kind, and removes duplicates. A span of the kind `Other` will not become a step.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::group::{Remarks, SpanGroup};
use super::kind::SpanKind;
use super::span::{Span, SpanCounts};
use super::tree::Tree;
use super::{agents, cached, calls, claude_code, clocks, event_spans, instant_replies, nested_calls, tools};
use crate::table::{ImportContext, SourceFile};
use crate::trace::ledger::Removal;

/// The format, the producer and the files that spans were read from.
pub(super) struct SpanSource<'a> {
    pub(super) format: &'a str,
    pub(super) producer: &'a str,
    /// True if a service name in the spans takes the place of `producer`.
    pub(super) prefers_service_name: bool,
    pub(super) files: &'a [SourceFile],
}

impl SpanSource<'_> {
    /// Returns the path of the file of a span.
    pub(super) fn file(&self, span: &Span) -> &str {
        self.files.get(span.file).map_or("", |file| file.path.as_str())
    }
}

/// Removes the duplicates among the spans of a trace, gives each span its kind, and builds their tree.
pub(super) fn classify(
    source: &SpanSource<'_>,
    spans: Vec<Span>,
    counts: &mut SpanCounts,
    context: &mut ImportContext,
) -> SpanGroup {
    let mut spans = without_copies(source, spans, counts);
    claude_code::translate(&mut spans);

    for span in &mut spans {
        span.kind = initial_kind(span);
        reject_negative_duration(span, source, context);
    }

    event_spans::merge(&mut spans);
    agents::adopt_orphans(&mut spans);
    agents::adopt_siblings(&mut spans);
    let mut tree = Tree::new(&spans, |span| {
        let path = format!("span {}", span.id);
        context.bad(source.file(span), span.line, &path, "it contains itself", "parents without a cycle");
    });

    if nested_calls::lift(&mut spans, &tree) {
        // Any cycles of parents were reported above.
        tree = Tree::new(&spans, |_| {});
    }

    let mut remarks = Remarks::default();
    clocks::align(&mut spans, &tree, &mut remarks);
    tools::from_lookups(&mut spans, &tree);
    calls::keep_innermost(&mut spans, &tree);
    calls::merge_fragments(&mut spans);
    calls::merge_sendings(&mut spans);
    cached::leave_out(&mut spans, &mut remarks);
    instant_replies::extend(&mut spans, &tree, &mut remarks);
    SpanGroup { spans, tree, remarks }
}

/// Returns the kind of a span, judged without looking at other spans.
fn initial_kind(span: &Span) -> SpanKind {
    let was_added_on_export = span.facts.get(SpanField::BrooksMade).is_some();
    let kind = if was_added_on_export { SpanKind::Other } else { span.infer_kind() };

    // An exported step must become a step again. It gets the kind `Wait` as a placeholder, because no later pass drops
    // a wait. `to_step` then restores the real operation.
    let may_be_dropped = matches!(kind, SpanKind::Other | SpanKind::Lookup | SpanKind::Embedding);
    if span.is_own() && may_be_dropped { SpanKind::Wait } else { kind }
}

/// Reports a span that ends before it starts, and keeps that span from becoming a step.
fn reject_negative_duration(span: &mut Span, source: &SpanSource<'_>, context: &mut ImportContext) {
    if let Some(end) = span.end
        && end.at < span.start.at
    {
        let message = format!("it ends {} us before it starts", (span.start.at - end.at).as_us());
        context.bad(source.file(span), span.line, &format!("span {}", span.id), message, "an end after the start");
        span.remove(Removal::Damaged);
        span.end = None;
    }
}

/// Merges the records that have the same span id, because some exporters write a span both at its start and at its end.
/// The record that ends last is kept.
fn without_copies(source: &SpanSource<'_>, spans: Vec<Span>, counts: &mut SpanCounts) -> Vec<Span> {
    let mut index_of: BTreeMap<String, usize> = BTreeMap::new();
    let mut kept: Vec<Span> = Vec::with_capacity(spans.len());
    for mut span in spans {
        if let Some(known) = index_of.get(&span.id).and_then(|&index| kept.get_mut(index)) {
            counts.removed.add(Removal::Duplicate, 1, source.file(&span), span.line);
            if span.end.map(|end| end.at) > known.end.map(|end| end.at) {
                std::mem::swap(known, &mut span);
            }
            known.facts.complete(span.facts);
            known.texts.complete(span.texts);
        } else {
            index_of.insert(span.id.clone(), kept.len());
            kept.push(span);
        }
    }
    kept
}
