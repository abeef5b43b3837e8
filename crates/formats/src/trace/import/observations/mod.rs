//! Tables of spans: a row or an object for each span, with id, parent, kind, times, model and tokens. Column names are
//! those of Langfuse, Phoenix, `LangSmith`, Weave or `MLflow`, or are mapped with `--columns`.

mod columns;
pub(super) mod durations;
mod row;
mod search;

pub(super) use self::columns::is_read;
pub(super) use self::row::mlflow;
use super::spans::dialects::{COLUMN_TABLE, SpanField};
use super::spans::position::{DocumentPosition, values};
use super::spans::{self, KeyShape, Span};
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::formats::OBSERVATIONS;
use crate::trace::model::Trace;

/// Number of bytes at the start of a file from which its product is recognized.
const HEAD_BYTES: usize = 1 << 16;
pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    if let Some((_product, evidence)) = detect_product(&KeyShape::new(head.start)) {
        return Some(evidence);
    }
    search::has_span(head.start).then_some("records with the ids and times of spans")
}

/// Returns the name of the product that writes rows of this shape, and a phrase that tells the user how it was
/// recognized.
fn detect_product(shape: &KeyShape) -> Option<(&'static str, &'static str)> {
    if is_langfuse(shape) {
        Some(("langfuse", "observations, as in Langfuse"))
    } else if is_phoenix(shape) {
        Some(("phoenix", "spans with context and span_kind, as in Phoenix"))
    } else if is_langsmith(shape) {
        Some(("langsmith", "runs with run_type, as in LangSmith"))
    } else if shape.has_all(&["op_name", "started_at"]) {
        Some(("weave", "calls with op_name, as in Weave"))
    } else if is_mlflow(shape) {
        Some(("mlflow", "rows with spans, as in tables of MLflow"))
    } else if is_trace_with_spans(shape) {
        Some(("spans", "traces with a list of spans"))
    } else if is_span_row(shape) {
        Some(("spans", "spans with start_time and parent"))
    } else {
        None
    }
}

/// Returns true for one of the four forms that Langfuse exports. Langfuse calls a span an observation.
fn is_langfuse(shape: &KeyShape) -> bool {
    let parent_keys = ["parentObservationId", "parent_observation_id"];
    let has_inner_parent = parent_keys.iter().any(|key| shape.has_inner(key));
    let has_inner_langfuse = ["bookmarked", "observations", "projectId"].iter().any(|key| shape.has_inner(key));

    // {"parentObservationId": ..}
    let is_observation = shape.has_any(&parent_keys);
    // {"data": [{"parentObservationId": ..}]}
    let is_list = shape.has_any(&["data", "observations"]) && has_inner_parent;
    // {"trace": {"projectId": ..}}, but not {"trace": {"trace_id": ..}}
    let is_wrapped_trace =
        shape.has("trace") && (shape.has("observations") || has_inner_langfuse) && !shape.has_inner("trace_id");
    // {"projectId": .., "observations": [..]}
    let is_trace = shape.has("observations") && shape.has_any(&["projectId", "bookmarked"]);
    is_observation || is_list || is_wrapped_trace || is_trace
}

fn is_phoenix(shape: &KeyShape) -> bool {
    shape.has_all(&["context.span_id", "start_time"])
        || shape.has_all(&["context", "span_kind"])
        || (shape.has("data") && shape.has_inner("context") && shape.has_inner("span_kind"))
}

fn is_langsmith(shape: &KeyShape) -> bool {
    shape.has_all(&["run_type", "start_time"]) || (shape.has("runs") && shape.has_inner("run_type"))
}

fn is_mlflow(shape: &KeyShape) -> bool {
    let keys = ["request_id", "request_time", "execution_duration", "trace_metadata", "assessments", "state"];
    is_trace_with_spans(shape) && shape.has_any(&keys)
}

/// Returns true for a trace with an id and a list of spans. Steps without ids belong to the importer of tables.
fn is_trace_with_spans(shape: &KeyShape) -> bool {
    let has_ends = shape.inner().any(|key| COLUMN_TABLE.field(key).is_some_and(SpanField::ends_span));
    let lists_steps_without_ids = has_ends && !shape.inner().any(holds_id);
    let is_trace = shape.has("spans") && shape.has_any(&["trace_id", "request_id"]);
    is_trace && !lists_steps_without_ids
}

/// Returns true for the key of a span's id, or of a context that contains it, such as `spanContext`.
fn holds_id(key: &str) -> bool {
    // Without its first letter, the word matches both `context` and `Context`.
    COLUMN_TABLE.field(key) == Some(SpanField::Id) || key.ends_with("ontext")
}

/// Returns true for a row with a start and a parent or context, in snake case or camel case.
fn is_span_row(shape: &KeyShape) -> bool {
    (shape.has("start_time") && shape.has_any(&["parent_id", "parent_span_id", "context"]))
        || (shape.has("startTime") && shape.has_any(&["parentSpanId", "spanContext", "_spanContext"]))
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let start = files.first().map_or(&[][..], |file| &file.bytes);
    let start = start.get(..start.len().min(HEAD_BYTES)).unwrap_or_default();
    let producer = detect_product(&KeyShape::new(start)).map_or("spans", |(producer, _)| producer);

    let mut spans = Vec::new();
    for (index, file) in files.iter().enumerate() {
        let mut rows = row::ObservationRows::new(file, context);
        values(file, context, |line, value, context| {
            rows.document(&value, &mut DocumentPosition { file: &file.path, line, context });
        });
        spans.extend(rows.finish(context).into_iter().map(|span| Span { file: index, ..span }));
    }
    spans::traces(OBSERVATIONS.name, producer, files, spans, context)
}
