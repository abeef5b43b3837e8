//! Advice for an empty file, of which nothing tells whether it was to be a plan or a recording.

/// Returns what an empty file with this extension is missing, if it may be a recording.
pub(crate) fn advice(extension: &str) -> &'static str {
    if !matches!(extension, "json" | "jsonl" | "ndjson") {
        return "";
    }
    "; to record spans, call `trace.set_tracer_provider(provider)` first (Pydantic AI: also `Agent.instrument_all()`), as \
     examples/recorder.py does"
}
