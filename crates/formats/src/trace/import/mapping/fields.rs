//! The names of the fields of a call. Tables and spans accept the same ones.

use crate::problem::TimeUnit;
use crate::trace::import::spans::dialects::SpanField;

/// Other spellings, each with the documented name.
const SPELLINGS: [(&str, &str); 18] = [
    ("trace", "run"),
    ("start_us", "start"),
    ("end_us", "end"),
    ("operation", "kind"),
    ("cache_read", "cached_tokens"),
    ("cache_read_tokens", "cached_tokens"),
    ("cache_write", "cache_write_tokens"),
    ("prompt_tokens", "input_tokens"),
    ("completion_tokens", "output_tokens"),
    ("gen_ai.operation.name", "kind"),
    ("gen_ai.agent.name", "agent"),
    ("gen_ai.tool.name", "tool"),
    ("gen_ai.request.model", "model"),
    ("gen_ai.usage.input_tokens", "input_tokens"),
    ("gen_ai.usage.output_tokens", "output_tokens"),
    ("gen_ai.usage.cache_read.input_tokens", "cached_tokens"),
    ("gen_ai.usage.cache_write.input_tokens", "cache_write_tokens"),
    ("gen_ai.response.time_to_first_chunk", "first_chunk"),
];

/// The fields that spans have. Each row has a documented name, a notation (the `ms` of `duration:ms=..`, or nothing),
/// and the field that the two select.
const SPAN_FIELDS: [(&str, &str, SpanField); 26] = [
    ("id", "", SpanField::Id),
    ("run", "", SpanField::Trace),
    ("parent", "", SpanField::Parent),
    ("name", "", SpanField::Name),
    ("start", "", SpanField::Start),
    ("end", "", SpanField::End),
    ("duration", "", SpanField::Duration),
    ("kind", "", SpanField::Operation),
    ("agent", "", SpanField::Agent),
    ("tool", "", SpanField::Tool),
    ("model", "", SpanField::Model),
    ("input_tokens", "", SpanField::Input),
    ("output_tokens", "", SpanField::Output),
    ("cached_tokens", "", SpanField::CacheRead),
    ("cache_write_tokens", "", SpanField::CacheWrite),
    ("reasoning_tokens", "", SpanField::Reasoning),
    ("total_tokens", "", SpanField::Total),
    ("audio_input_tokens", "", SpanField::AudioInput),
    ("audio_output_tokens", "", SpanField::AudioOutput),
    ("cost", "", SpanField::Cost),
    ("service_tier", "", SpanField::Tier),
    ("provider", "", SpanField::Provider),
    ("first_chunk", "", SpanField::FirstChunk),
    ("first_chunk", "ms", SpanField::FirstChunkMillis),
    ("error", "", SpanField::Failed),
    ("error.type", "", SpanField::ErrorType),
];

/// Returns the documented name of a field.
pub(super) fn documented(name: &str) -> &str {
    let spelling = SPELLINGS.iter().find(|(other, _)| *other == name);
    spelling.map_or(name, |(_, documented)| documented)
}

/// Returns the name of a field in a table, which has one column where a span has two.
pub(in crate::trace::import) fn in_tables(name: &str) -> &str {
    match name {
        "name" => "agent",
        "error.type" => "error",
        other => other,
    }
}

/// Returns the field of a span for a documented name and a notation.
pub(in crate::trace::import) fn in_spans(name: &str, notation: &str) -> Option<SpanField> {
    let unit = TimeUnit::from_word(notation);
    if name == "duration" && unit.is_some() {
        return unit.map(SpanField::DurationIn);
    }

    let notation = if let Some(unit) = unit { unit.symbol() } else { notation };
    let row = SPAN_FIELDS.iter().find(|(row_name, row_notation, _)| *row_name == name && *row_notation == notation);
    row.map(|(_, _, field)| *field)
}

/// Returns true for a field whose values can be added up.
pub(super) fn is_amount(name: &str) -> bool {
    name.ends_with("_tokens") || name == "cost" || name == "duration"
}
