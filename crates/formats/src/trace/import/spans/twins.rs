//! Merges *twins*: spans in which different instrumentation libraries recorded the same call or tool.
//!
//! Twins lie side by side, or in different traces. They are recognised by nearly equal times together with other
//! evidence, such as equal tokens or response ids.

use std::collections::BTreeMap;

use super::calls::SHORTEST_RANDOM_ID;
use super::dialects::SpanField;
use super::group::SpanGroup;
use super::roles::names_call;
use super::span::Span;
use super::usage;
use crate::engine::Time;
use crate::trace::ledger::Removal;

/// Allowance for rounded times.
const SLACK: Time = Time::from_us(2000);
/// Time that an outer instrumentation may always add at each end of a call.
const MARGIN: Time = Time::from_us(50_000);
/// Limit on the later spans that each span is compared with, which keeps the search linear.
const MAX_COMPARED: usize = 128;

/// The span of a call or a tool that may have a twin, with the properties that are cheap to compare.
struct PossibleTwin {
    /// Index of the group that holds the span.
    group: usize,
    /// Index of the span in the group.
    span_index: usize,
    start: Time,
    end: Time,
    /// Number of the span's ancestors.
    depth: usize,
    dialect: Dialect,
    /// Input and output tokens of a call.
    tokens: Option<(u32, u32)>,
}

impl PossibleTwin {
    fn new(group: usize, span_index: usize, span: &Span, depth: usize) -> PossibleTwin {
        let usage = usage::tokens(&span.facts);
        let tokens = usage.input.zip(usage.output);
        PossibleTwin {
            group,
            span_index,
            start: span.start.at,
            end: span.until(),
            depth,
            dialect: dialect(span),
            tokens,
        }
    }

    fn span<'a>(&self, groups: &'a [SpanGroup]) -> &'a Span {
        &groups[self.group].spans[self.span_index]
    }
}

/// Identifies an instrumentation library by the attribute keys that it uses. Each field holds the rank of the key that
/// set the span field of the same name.
#[derive(PartialEq, Eq)]
struct Dialect {
    operation: Option<u32>,
    standard_kind: Option<u32>,
    kind: Option<u32>,
    model: Option<u32>,
    /// Set only if no key states the kind, because a failed call of the same library has no tokens.
    input: Option<u32>,
}

fn dialect(span: &Span) -> Dialect {
    let operation = span.facts.rank(SpanField::Operation);
    let standard_kind = span.facts.rank(SpanField::StandardKind);
    let kind = span.facts.rank(SpanField::Kind);
    let has_kind = operation.is_some() || standard_kind.is_some() || kind.is_some();
    let input = if has_kind { None } else { span.facts.rank(SpanField::Input) };
    Dialect { operation, standard_kind, kind, model: span.facts.rank(SpanField::Model), input }
}

/// Returns true for a failed call of a library that uses the keys of `other` and states no kinds, as in `LiteLLM`'s log.
/// brooks has assumed the kind of such a call, so that kind does not point to a second library.
fn is_failure_in_dialect(span: &Span, other: &Dialect) -> bool {
    let is_failure = span.is_assumed_call() && span.facts.get(SpanField::Failed).is_some();
    is_failure && *other == Dialect { kind: None, input: other.input, ..dialect(span) }
}

/// Keeps the most deeply nested span of each set of twins.
pub(super) fn merge(groups: &mut [SpanGroup]) {
    let mut candidates: Vec<PossibleTwin> =
        groups.iter().enumerate().flat_map(|(index, group)| candidates_in(index, group)).collect();
    candidates.sort_by_key(|candidate| (candidate.start, std::cmp::Reverse(candidate.end)));

    let mut is_matched = vec![false; candidates.len()];
    for (index, first) in candidates.iter().enumerate() {
        if is_matched[index] {
            continue;
        }
        let twins = match_twins(&candidates, index, &mut is_matched, groups);

        // Among equally deep spans, `rev` makes the first one win.
        let kept = twins.iter().copied().rev().max_by_key(|twin| twin.depth).unwrap_or(first);
        for twin in twins {
            if !std::ptr::eq(twin, kept) {
                merge_into(kept, twin, groups);
            }
        }
    }
}

/// Merges the spans in which two libraries recorded one response, however much their times and inputs differ.
pub(super) fn merge_by_response_id(groups: &mut [SpanGroup]) {
    let mut calls_by_id: BTreeMap<String, Vec<PossibleTwin>> = BTreeMap::new();
    for (index, group) in groups.iter().enumerate() {
        for candidate in candidates_in(index, group) {
            let span = candidate.span(groups);
            let id = span.facts.text(SpanField::IdInReply).or_else(|| span.facts.text(SpanField::ResponseId));
            if let Some(id) = id
                && span.kind.is_call()
            {
                calls_by_id.entry(id.to_owned()).or_default().push(candidate);
            }
        }
    }

    for mut calls in calls_by_id.into_values() {
        calls.sort_by_key(|call| call.end - call.start);
        // Mocks and caches repeat an id many times, or in the spans of one library, or after the first call has ended.
        let [inner, outer] = &calls[..] else { continue };
        let is_other_library = inner.dialect != outer.dialect || inner.span(groups).name != outer.span(groups).name;
        let overlap = inner.start < outer.end && outer.start < inner.end;
        let outputs_agree = inner.tokens.zip(outer.tokens).is_none_or(|((_, one), (_, other))| one == other);
        if !is_other_library || !overlap || !outputs_agree {
            continue;
        }

        if inner.depth >= outer.depth {
            merge_into(inner, outer, groups);
            continue;
        }
        // The framework's span has its place in the request, but the client's span has the provider's own counts.
        if inner.tokens.is_some() {
            let facts = inner.span(groups).facts.clone();
            groups[outer.group].spans[outer.span_index].facts.replace_tokens_from(&facts);
        }
        merge_into(outer, inner, groups);
    }
}

/// Returns the candidate at `first_index` and its twins among the later candidates, and marks those twins as matched.
fn match_twins<'a>(
    candidates: &'a [PossibleTwin],
    first_index: usize,
    is_matched: &mut [bool],
    groups: &[SpanGroup],
) -> Vec<&'a PossibleTwin> {
    let first = &candidates[first_index];
    // Twins may differ at each end by a fifth of the duration, or by `MARGIN` if that is more.
    let margin = MARGIN.max(Time::from_us((first.end - first.start).as_us() / 5));

    let mut twins = vec![first];
    for (index, other) in candidates.iter().enumerate().skip(first_index + 1).take(MAX_COMPARED) {
        if other.start - first.start > margin {
            break;
        }
        if is_matched[index] {
            continue;
        }
        // Parallel calls can be alike in everything. Comparing with all twins admits only one from each library.
        if twins.iter().all(|known| coincide(known, other, margin) && are_twins(known, other, groups)) {
            is_matched[index] = true;
            twins.push(other);
        }
    }
    twins
}

/// Leaves out the span of `twin`, and passes its attributes and texts to the span of `kept`.
fn merge_into(kept: &PossibleTwin, twin: &PossibleTwin, groups: &mut [SpanGroup]) {
    let span = &mut groups[twin.group].spans[twin.span_index];
    span.remove(Removal::Duplicate);
    let facts = span.facts.clone();
    let texts = std::mem::take(&mut span.texts);
    groups[kept.group].spans[kept.span_index].fill_missing_from(&facts, texts);
}

/// Returns the calls and tools of a group that have an end and that brooks did not write.
fn candidates_in(group_index: usize, group: &SpanGroup) -> Vec<PossibleTwin> {
    let mut depths = vec![0; group.spans.len()];
    for &span_index in &group.tree.order {
        depths[span_index] = group.tree.parent[span_index].map_or(0, |parent| depths[parent] + 1);
    }

    let work =
        group.spans.iter().enumerate().filter(|(_, span)| span.kind.is_work() && span.end.is_some() && !span.is_own());
    work.map(|(span_index, span)| PossibleTwin::new(group_index, span_index, span, depths[span_index])).collect()
}

/// Returns true if one span contains the other, and their ends differ by at most `margin`. `later` must not start
/// before `first`. Subtracting times stops at zero.
fn coincide(first: &PossibleTwin, later: &PossibleTwin, margin: Time) -> bool {
    let is_inside = later.end <= first.end + SLACK && first.end - later.end <= margin;
    let is_around = later.start <= first.start + SLACK && later.end - first.end <= margin && first.end <= later.end;
    (is_inside || is_around) && later.start < first.end
}

/// Returns true if two spans that coincide in time record the same call or tool. `other` must not start before `one`.
fn are_twins(one: &PossibleTwin, other: &PossibleTwin, groups: &[SpanGroup]) -> bool {
    let one_span = one.span(groups);
    let other_span = other.span(groups);
    let is_same_library =
        is_failure_in_dialect(one_span, &other.dialect) || is_failure_in_dialect(other_span, &one.dialect);
    let dialects_differ = one.dialect != other.dialect && !is_same_library;
    if !one_span.kind.is_call() || !other_span.kind.is_call() {
        return dialects_differ && one_span.tool().is_some() && one_span.tool() == other_span.tool();
    }

    if let Some((id, other_id)) = comparable_response_ids(one_span, other_span) {
        if id != other_id {
            return false;
        }
        let is_unique_id = id.len() >= SHORTEST_RANDOM_ID;
        if is_unique_id && one_span.name != other_span.name && one.tokens == other.tokens {
            return true;
        }
    }

    let is_other_library = dialects_differ || are_library_names(&one_span.name, &other_span.name);
    let has_evidence = if one.tokens.is_some() && other.tokens.is_some() {
        one.tokens == other.tokens && is_other_library
    } else {
        // Without tokens, the times must agree closely, and names only count if both are typical of calls.
        let is_close = other.start - one.start <= MARGIN && one.end - other.end <= MARGIN;
        let names_show_twins = is_other_library && names_call(&one_span.name) && names_call(&other_span.name);
        is_close && (dialects_differ || names_show_twins)
    };
    has_evidence && agree_in_model(one_span, other_span)
}

/// Returns the response ids of both spans if they have the same prefix, and so belong to the same scheme.
pub(super) fn comparable_response_ids<'a>(a: &'a Span, b: &'a Span) -> Option<(&'a str, &'a str)> {
    const PREFIX_LENGTH: usize = 4;
    let one = a.facts.text(SpanField::ResponseId)?;
    let other = b.facts.text(SpanField::ResponseId)?;
    (one.get(..PREFIX_LENGTH) == other.get(..PREFIX_LENGTH)).then_some((one, other))
}

/// Returns the first word of a name, without a number at its end.
fn first_word(name: &str) -> &str {
    name.split([' ', '_', '-']).next().unwrap_or_default().trim_end_matches(char::is_numeric)
}

/// Returns true if two libraries named the spans, as with `generation` and `ChatCompletion`, but not `llm_a` and
/// `llm_b`.
fn are_library_names(a: &str, b: &str) -> bool {
    a != b && (names_call(a) || names_call(b)) && first_word(a) != first_word(b)
}

/// Returns the models that a span names: the requested one and the one that answered.
fn models(span: &Span) -> impl Iterator<Item = &str> {
    [SpanField::Model, SpanField::ResponseModel].into_iter().filter_map(|field| span.facts.name(field))
}

/// Returns true if a span names no model, or if both name the same one, apart from a prefix or a version.
fn agree_in_model(a: &Span, b: &Span) -> bool {
    if models(a).next().is_none() || models(b).next().is_none() {
        return true;
    }
    models(a).any(|one| models(b).any(|other| one.contains(other) || other.contains(one)))
}
