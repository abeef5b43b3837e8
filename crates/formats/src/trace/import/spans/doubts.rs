//! Checks of a reading against what the spans contain, so that an unknown dialect is not misread in silence.

use super::dialects::SpanField;
use super::group::SpanGroup;
use super::kind::SpanKind;
use super::span::Span;
use super::usage;

/// Warns of tokens that were seen but not read, and of calls that may be none.
pub(super) fn check(SpanGroup { spans, tree, remarks }: &mut SpanGroup) {
    let calls = || spans.iter().filter(|span| span.kind.is_call() && !span.is_own());
    if let Some(key) =
        calls().filter(|call| lacks_tokens(call)).find_map(|call| call.facts.name(SpanField::UnreadTokens))
    {
        remarks.warnings.push(format!(
            "{key} gave no input or output tokens, so tokens and costs are too low; record whole numbers in \
             gen_ai.usage.input_tokens and gen_ai.usage.output_tokens"
        ));
    }
    let is_bare =
        |call: &&Span| call.facts.model().is_none() && usage::tokens(&call.facts).input.is_none() && !call.has_failed();
    let named = calls().find_map(|call| call.facts.model_key());
    if let Some((bare, key)) = calls().find(is_bare).zip(named) {
        let name = super::roles::short_name(bare).map(|name| format!(", such as {name},")).unwrap_or_default();
        remarks.warnings.push(format!(
            "there are more calls than spans that name a model in {key}: spans without a model and tokens{name} count \
             as calls, but may be wrappers"
        ));
    }
    let mut is_near_call: Vec<bool> = spans.iter().map(|span| span.infer_kind().is_call()).collect();
    let above = tree.nearest(|at| is_near_call[at] || spans[at].kind == SpanKind::Embedding);
    for &at in tree.order.iter().rev() {
        if let Some(parent) = tree.parent[at] {
            is_near_call[parent] |= is_near_call[at];
        }
    }
    let mut others = (0..spans.len()).filter(|&at| !is_near_call[at] && above[at].is_none()).map(|at| &spans[at]);
    let is_missed = |span: &&Span| span.may_be_call() && span.facts.tokens(SpanField::Output).is_some_and(|it| it > 0);
    if let Some(missed) = others.find(is_missed) {
        let name = super::roles::short_name(missed).map(|name| format!(", such as {name},")).unwrap_or_default();
        remarks.warnings.push(format!(
            "spans with tokens but without gen_ai.operation.name{name} are not counted as calls, so calls and costs may \
             be too low"
        ));
    }
}

fn lacks_tokens(call: &Span) -> bool {
    let usage = usage::tokens(&call.facts);
    let is_all_input = usage.input.is_some() && usage.input == call.facts.tokens(SpanField::Total);
    usage.input.is_none() || usage.output.is_none() && !is_all_input
}
