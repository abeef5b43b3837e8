//! Reads the tokens and the cost that spans state.
//!
//! OpenTelemetry counts cached tokens as part of the input; other conventions do not. The stated total, or the size
//! of the counts, shows which convention applies.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::dialects::SpanField;
use super::facts::SpanAttributes;
use super::kind::SpanKind;
use super::reply;
use super::span::Span;
use super::tree::Tree;
use crate::trace::import::reported_usage::{ReportedUsage, sum};
use crate::trace::model::Usage;
use crate::trace::stated::StatedUsage;
use crate::trace::usage::BillingDetails;

/// Returns the tokens of a span. The input count includes the cached tokens.
pub(super) fn tokens(facts: &SpanAttributes) -> Usage {
    let input = facts.tokens(SpanField::Input).filter(|&tokens| tokens > 0);
    let mut usage = Usage {
        input,
        output: facts.tokens(SpanField::Output),
        cache_read: facts.tokens(SpanField::CacheRead),
        cache_write: facts.tokens(SpanField::CacheWrite),
    };
    if facts.is_own() {
        return Usage { input: facts.tokens(SpanField::Input), ..usage };
    }

    let cached = usage.cache_read.unwrap_or(0).saturating_add(usage.cache_write.unwrap_or(0));
    if usage.input.is_none() && cached == 0 && !facts.details.provider.has_input() {
        // Zeros mean unknown, since no call has an empty prompt.
        usage.output = usage.output.filter(|&tokens| tokens > 0);
        return usage;
    }

    let excludes_cache = facts.get(SpanField::Disjoint).is_some();
    let excludes_reasoning = facts.get(SpanField::DisjointReasoning).is_some();
    let reasoning = facts.tokens(SpanField::Reasoning);
    let total = facts.tokens(SpanField::Total);
    // Other input tokens are added, unless the stated total shows that the input count is already complete.
    if total != sum(usage.input, usage.output) {
        usage.input = sum(usage.input, facts.tokens(SpanField::OtherInput));
    }
    let reported = ReportedUsage { usage, reasoning, total, excludes_cache, excludes_reasoning };
    facts.details.complete(reported)
}

/// Returns the tokens in the `usage` object of a response of `model`, and the parts that have their own prices.
pub fn response_usage(usage: &Value, model: &str) -> (Usage, BillingDetails) {
    let mut facts = SpanAttributes::default();
    reply::read(&json!({ "usage": usage }), &mut facts);
    facts.discover(std::iter::once(("usage", usage)));

    let mut counts = tokens(&facts);
    stated(&facts).add_thinking(&mut counts, model);

    let mut billing = facts.details.billing();
    billing.audio_input = facts.tokens(SpanField::AudioInput).unwrap_or(billing.audio_input);
    billing.audio_output = facts.tokens(SpanField::AudioOutput).unwrap_or(billing.audio_output);
    billing.reasoning = facts.tokens(SpanField::Reasoning).unwrap_or(0);
    (counts, billing)
}

/// Returns the cost and the total that a span states.
pub(super) fn stated(facts: &SpanAttributes) -> StatedUsage {
    StatedUsage {
        cost: facts
            .number(SpanField::Cost)
            .or_else(|| Some(facts.number(SpanField::InputCost)? + facts.number(SpanField::OutputCost)?)),
        total: facts.tokens(SpanField::Total),
        reasoning: facts.tokens(SpanField::Reasoning),
    }
}

/// Returns the cost and the total that the only root of a run states, if they are comparable to the sum of its calls.
pub(super) fn stated_for_run(spans: &[Span], tree: &Tree) -> Option<StatedUsage> {
    let mut roots = spans.iter().zip(&tree.parent).filter(|(_, parent)| parent.is_none());
    let (root, _) = roots.next()?;
    if roots.next().is_some() {
        return None;
    }

    let stated = stated(&root.facts);
    let states_nothing = stated.cost.is_none() && stated.total.is_none();
    // The figures of an agent can include earlier turns.
    if states_nothing || root.infer_kind() == SpanKind::Agent {
        return None;
    }

    let encloses_calls = !root.kind.is_call() && spans.iter().any(|span| span.kind.is_call());
    let is_comparable = encloses_calls && !spans.iter().any(is_left_out);
    is_comparable.then_some(stated)
}

/// Returns true for a span with tokens that the calls of the run do not include: an embedding, or a call that was left
/// out.
fn is_left_out(span: &Span) -> bool {
    span.embedded > 0 || (span.infer_kind().is_call() && !span.kind.is_call())
}

fn is_call_with_input(span: &Span) -> bool {
    span.kind.is_call() && tokens(&span.facts).input.is_some()
}

/// The counts of a `Usage`, with zero for an unknown count.
#[derive(Clone, Copy, Default)]
struct TokenCounts {
    input: u32,
    output: u32,
    cache_read: u32,
    cache_write: u32,
}

impl TokenCounts {
    fn from_usage(usage: &Usage) -> TokenCounts {
        TokenCounts {
            input: usage.input.unwrap_or(0),
            output: usage.output.unwrap_or(0),
            cache_read: usage.cache_read.unwrap_or(0),
            cache_write: usage.cache_write.unwrap_or(0),
        }
    }

    /// Applies `operation` to each count and the corresponding count of `other`.
    fn combine(self, other: TokenCounts, operation: fn(u32, u32) -> u32) -> TokenCounts {
        TokenCounts {
            input: operation(self.input, other.input),
            output: operation(self.output, other.output),
            cache_read: operation(self.cache_read, other.cache_read),
            cache_write: operation(self.cache_write, other.cache_write),
        }
    }

    /// Converts the counts, and limits the cached tokens to the input that they are part of.
    fn to_usage(self) -> Usage {
        let cache_read = self.cache_read.min(self.input);
        let cache_write = self.cache_write.min(self.input - cache_read);
        Usage {
            input: Some(self.input),
            output: Some(self.output),
            cache_read: (cache_read > 0).then_some(cache_read),
            cache_write: (cache_write > 0).then_some(cache_write),
        }
    }
}

/// Returns the agent spans that report more tokens than the spans inside them, each with the difference. An agent that
/// has calls itself has no remainder, because its count can include earlier turns. `agents` has the agent of each span.
pub(super) fn remainders(spans: &[Span], tree: &Tree, agents: &[String]) -> Vec<(usize, Usage)> {
    let agents_with_calls: BTreeSet<&String> =
        spans.iter().zip(agents).filter(|(span, _)| is_call_with_input(span)).map(|(_, agent)| agent).collect();

    // The tokens of the calls and remainders in each span's subtree. Children are visited before their parents.
    let mut subtree_tokens = vec![TokenCounts::default(); spans.len()];
    let mut remainders = Vec::new();
    for &index in tree.order.iter().rev() {
        let span = &spans[index];
        let reported = TokenCounts::from_usage(&tokens(&span.facts));
        let mut accounted = subtree_tokens[index];
        if span.kind.is_call() {
            accounted = accounted.combine(reported, u32::saturating_add);
        } else if span.kind == SpanKind::Agent && !agents_with_calls.contains(&agents[index]) {
            let remainder = reported.combine(accounted, u32::saturating_sub);
            // A call that was not exported has a prompt. Surplus output alone is not evidence of such a call.
            if remainder.input > 0 {
                remainders.push((index, remainder.to_usage()));
                accounted = accounted.combine(remainder, u32::saturating_add);
            }
        }

        if let Some(parent) = tree.parent[index] {
            subtree_tokens[parent] = subtree_tokens[parent].combine(accounted, u32::saturating_add);
        }
    }
    remainders
}
