//! Calls that a cache of the client answered.

use super::dialects::SpanField;
use super::group::Remarks;
use super::span::Span;
use crate::engine::Time;
use crate::problem::plural;
use crate::trace::ledger::Removal;

/// A reply from a cache takes less time than this.
pub(in crate::trace::import) const SLOWEST_CACHE: Time = Time::from_us(500_000);
/// No hosted model writes more tokens in a second.
const FASTEST_MODEL: f64 = 10_000.0;
/// Shorter durations count as this many seconds when the speed of a call is judged.
const MIN_SECONDS: f64 = 0.005;

/// Leaves out the calls that a cache of the client answered. Warns of unmarked calls that are too fast for a model.
pub(super) fn leave_out(spans: &mut [Span], remarks: &mut Remarks) {
    let mut too_fast_calls = 0;
    let mut has_slow_call = false;
    for span in spans.iter_mut().filter(|span| span.kind.is_call() && !span.is_own() && span.end.is_some()) {
        if span.duration() >= SLOWEST_CACHE {
            has_slow_call = true;
        } else if is_marked_as_cached(span) {
            span.remove(Removal::CacheHit);
        } else if is_faster_than_any_model(span.facts.tokens(SpanField::Output).unwrap_or(0).into(), span.duration()) {
            too_fast_calls += 1;
        }
    }

    // If all calls are fast, the model may be a mock, so only a mix of fast and slow calls points to a cache.
    if too_fast_calls > 0 && has_slow_call {
        remarks.warnings.push(format!(
            "{} returned faster than a model can write; if a cache of the client answered, the cost is too high",
            plural(too_fast_calls, "call")
        ));
    }
}

fn is_marked_as_cached(span: &Span) -> bool {
    let Some(mark) = span.facts.get(SpanField::CacheHit) else { return false };
    *mark == true || matches!(mark.as_str(), Some("true" | "True"))
}

pub(in crate::trace::import) fn is_faster_than_any_model(output_tokens: u64, duration: Time) -> bool {
    duration > Time::ZERO && output_tokens as f64 > FASTEST_MODEL * duration.as_secs().max(MIN_SECONDS)
}
