//! Restores a run that brooks exported from the native records in its spans.

use std::collections::BTreeMap;

use super::dialects::SpanField;
use super::span::Span;
use crate::trace::model::{Trace, TraceStep};
use crate::trace::native;

/// Returns the trace that was exported as `spans`. `from_spans` is the trace that their other attributes describe. It
/// is returned instead if the spans hold no records, or if they were edited, filtered or truncated since.
pub(super) fn restore(spans: &[Span], mut from_spans: Trace) -> Trace {
    let records: BTreeMap<u32, &str> = spans.iter().filter_map(record).collect();
    if records.is_empty() {
        return from_spans;
    }

    let text = records.values().copied().collect::<Vec<_>>().join("\n");
    if let Some(Ok(exported)) = native::read("", text.as_bytes()).next()
        && has_same_steps(&exported, &from_spans)
    {
        return exported;
    }
    let warning = "the spans have changed since brooks exported them, so dependencies, arrivals and waits are lost";
    from_spans.header.add_warning(warning);
    from_spans
}

fn record(span: &Span) -> Option<(u32, &str)> {
    Some((span.facts.tokens(SpanField::BrooksIndex)?, span.facts.text(SpanField::BrooksRecord)?))
}

/// Returns true if two traces have the same steps, with the same times, tokens and models.
fn has_same_steps(one: &Trace, other: &Trace) -> bool {
    let other_steps: BTreeMap<&str, &TraceStep> = other.steps.iter().map(|step| (&*step.id, step)).collect();
    let is_in_other = |step: &TraceStep| {
        other_steps.get(&*step.id).is_some_and(|twin| {
            (step.start, step.end) == (twin.start, twin.end)
                && (step.usage.input, step.usage.output) == (twin.usage.input, twin.usage.output)
                && step.model.map(|model| one.name(model)) == twin.model.map(|model| other.name(model))
        })
    };
    one.steps.len() == other.steps.len() && one.steps.iter().all(is_in_other)
}
