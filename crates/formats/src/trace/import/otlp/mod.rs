//! OpenTelemetry spans, as written by collectors and tracing back ends: OTLP JSON and JSON lines, exports of Grafana
//! Tempo, Jaeger UI JSON, and traces of `MLflow`.

mod jaeger;
mod otel;

use serde_json::Value;

use super::observations;
use super::spans::position::{DocumentPosition, values};
use super::spans::{self, KeyShape, Span};
use crate::table::{Head, ImportContext, SourceFile, json};
use crate::trace::formats::OTLP;
use crate::trace::model::Trace;

pub(super) fn sniff(head: &Head<'_>) -> Option<&'static str> {
    let shape = KeyShape::new(head.start);
    let spans = ["resourceSpans", "resource_spans"];
    if is_protobuf(head.start) {
        Some("a resource in protobuf, as in OTLP")
    } else if shape.has_any(&spans) || (shape.has("trace") && spans.iter().any(|key| shape.has_inner(key))) {
        Some("resourceSpans, as in OTLP")
    } else if shape.has_any(&otel::SCOPES) {
        Some("spans by scope, as in OTLP")
    } else if shape.has("batches") && shape.has_inner("resource") {
        Some("batches of spans with a resource, as in Tempo")
    } else if (shape.has("data") && shape.has_inner("traceID")) || shape.has_all(&["traceID", "spanID"]) {
        Some("a traceID, as in Jaeger")
    } else if shape.has_all(&["traceID", "spans"]) {
        Some("a traceID and spans, as in Jaeger")
    } else if shape.has_all(&["info", "data"]) && (shape.has_inner("trace_id") || shape.has_inner("request_id")) {
        Some("info and data, as in a trace of MLflow")
    } else {
        None
    }
}

/// Returns true if the bytes contain the attribute `service.name` in the binary encoding: field 1 with its length, then
/// the start of field 2. Every SDK sets it, and JSON cannot contain these control characters.
fn is_protobuf(bytes: &[u8]) -> bool {
    const SEARCHED_BYTES: usize = 4096;
    let start = &bytes[..bytes.len().min(SEARCHED_BYTES)];
    memchr::memmem::find(start, b"\x0a\x0cservice.name\x12").is_some()
}

pub(super) fn read(files: &[SourceFile], context: &mut ImportContext) -> Vec<Trace> {
    let mut spans = Vec::new();
    let mut product = "opentelemetry";
    for (index, file) in files.iter().enumerate() {
        if is_protobuf(&file.bytes) {
            let expected = "OTLP JSON: set `format: json` in the collector's file exporter, or write spans from the program \
                            with ConsoleSpanExporter(out=open(\"spans.json\", \"w\"))";
            context.bad(&file.path, 0, "", "the file is OTLP in protobuf, which brooks does not read", expected);
            continue;
        }

        let earlier_spans = spans.len();
        values(file, context, |line, value, context| {
            let mut position = DocumentPosition { file: &file.path, line, context };
            if let Some(identified) = add_document(&value, &mut position, &mut spans) {
                product = identified;
            }
        });
        for span in spans.iter_mut().skip(earlier_spans) {
            span.file = index;
        }
    }
    spans::traces(OTLP.name, product, files, spans, context)
}

/// Adds the spans of a document of OTLP, Tempo, `MLflow` or Jaeger, or of a list of such documents. Returns the product
/// that wrote the document, if its form identifies one.
fn add_document(value: &Value, position: &mut DocumentPosition<'_>, spans: &mut Vec<Span>) -> Option<&'static str> {
    if let Value::Array(list) = value {
        let mut product = None;
        for document in list {
            if let Some(identified) = add_document(document, position, spans) {
                product = Some(identified);
            }
        }
        return product;
    }

    if let Some(batches) = otel::batches(value).or_else(|| otel::batches(value.get("trace")?)) {
        for batch in batches {
            otel::add_batch(batch, position, spans);
        }
        return None;
    }
    if otel::SCOPES.iter().any(|key| value.get(key).is_some()) {
        otel::add_batch(value, position, spans);
        return None;
    }

    if json::at(value, "data.spans").is_some() {
        observations::mlflow(value, position, spans);
        return Some("mlflow");
    }

    if let Some(Value::Array(list)) = value.get("data") {
        for trace in list {
            jaeger::add_trace(trace, position, spans);
        }
    } else if value.get("traceID").is_some() {
        jaeger::add_trace(value, position, spans);
    } else {
        let expected = "resourceSpans (OTLP), batches (Tempo), data with traces (Jaeger), or info and data (MLflow)";
        position.bad("", "the document has no spans", expected);
        return None;
    }
    Some("jaeger")
}
