//! Checks the imported calls against the content of the spans, so that an unknown dialect is not silently misread.

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::kind::SpanKind;
use super::span::Span;
use super::tree::Tree;
use super::usage;

/// Warns of tokens that were seen but not read, of calls that may be wrappers, and of calls that may have been missed.
pub(super) fn check(SpanGroup { spans, tree, remarks }: &mut SpanGroup) {
    let calls = spans.iter().filter(|span| span.kind.is_call() && !span.is_own());

    let mut without_tokens = calls.clone().filter(|call| lacks_tokens(call));
    if let Some(key) = without_tokens.find_map(|call| call.facts.name(SpanField::UnreadTokens)) {
        remarks.warnings.push(format!(
            "{key} gave no input or output tokens, so tokens and costs are too low; record whole numbers in \
             gen_ai.usage.input_tokens and gen_ai.usage.output_tokens"
        ));
    }

    if let Some(key) = calls.clone().find_map(|call| call.facts.model_key())
        && let Some(possible_wrapper) = calls.clone().find(|call| lacks_model_and_tokens(call))
    {
        let example = such_as(possible_wrapper);
        remarks.warnings.push(format!(
            "there are more calls than spans that name a model in {key}: spans without a model and tokens{example} \
             count as calls, but may be wrappers"
        ));
    }

    if let Some(missed) = missed_call(spans, tree) {
        let example = such_as(missed);
        remarks.warnings.push(format!(
            "spans with tokens but without gen_ai.operation.name{example} are not counted as calls, so calls and \
             costs may be too low"
        ));
    }
}

/// Returns a clause such as `, such as summarize,` for a warning, or an empty string if the span's name is not safe to
/// show.
fn such_as(span: &Span) -> String {
    super::roles::short_name(span).map_or_default(|name| format!(", such as {name},"))
}

/// Returns true for a successful call that has neither a model nor input tokens.
fn lacks_model_and_tokens(call: &Span) -> bool {
    call.facts.model().is_none() && usage::tokens(&call.facts).input.is_none() && !call.has_failed()
}

/// Returns a span with output tokens that is neither a call, nor inside or around one.
fn missed_call<'a>(spans: &'a [Span], tree: &Tree) -> Option<&'a Span> {
    let mut has_call: Vec<bool> = spans.iter().map(|span| span.infer_kind().is_call()).collect();
    let call_above = tree.nearest(|index| has_call[index] || spans[index].kind == SpanKind::Embedding);

    // From here on, `has_call` is also true for the spans around a call.
    for &index in tree.order.iter().rev() {
        if let Some(parent) = tree.parent[index] {
            has_call[parent] |= has_call[index];
        }
    }

    let is_apart_from_calls = |index: &usize| !has_call[*index] && call_above[*index].is_none();
    let has_output = |span: &Span| span.facts.tokens(SpanField::Output).is_some_and(|tokens| tokens > 0);
    let mut candidates = (0..spans.len()).filter(is_apart_from_calls).map(|index| &spans[index]);
    candidates.find(|span| span.may_be_call() && has_output(span))
}

/// Returns true if a call lacks its input count or its output count. A call whose input equals its stated total has no
/// output, so it needs no output count.
fn lacks_tokens(call: &Span) -> bool {
    let usage = usage::tokens(&call.facts);
    let is_all_input = usage.input.is_some() && usage.input == call.facts.tokens(SpanField::Total);
    usage.input.is_none() || (usage.output.is_none() && !is_all_input)
}
