//! Traces exported from the user interface of Jaeger: microseconds, tags, references, and a table of processes.

use serde_json::Value;

use crate::table::json;
use crate::trace::import::spans::dialects::SpanField;
use crate::trace::import::spans::facts::SpanAttributes;
use crate::trace::import::spans::moment::{self, Moment, NumberUnit};
use crate::trace::import::spans::position::{DocumentPosition, shown};
use crate::trace::import::spans::{self, Span};

/// Rank of the name of the process as the name of the service. Of several values for a field, the lowest rank wins.
const SERVICE_RANK: u32 = 1;
/// Adds the spans of a trace, or a single span of a file with one span on each line.
pub(super) fn add_trace(trace: &Value, position: &mut DocumentPosition<'_>, spans: &mut Vec<Span>) {
    let nothing = Value::Null;
    let trace_id = json::text(trace, "traceID").unwrap_or_default();
    match trace.get("spans").and_then(Value::as_array) {
        Some(list) => {
            for value in list {
                let process_id = value.get("processID").and_then(Value::as_str);
                let process = process_id.and_then(|id| trace.get("processes")?.get(id)).unwrap_or(&nothing);
                spans.extend(parse_span(value, trace_id, process, position));
            }
        }
        None => spans.extend(parse_span(trace, trace_id, trace.get("process").unwrap_or(&nothing), position)),
    }
}

/// Converts a span that `process` wrote. Reports a span without an id or a start, and returns `None` for it.
fn parse_span(value: &Value, trace_id: &str, process: &Value, position: &mut DocumentPosition<'_>) -> Option<Span> {
    let id = json::text(value, "spanID").map_or_default(spans::id);
    if id.is_empty() {
        position.bad("spanID", "it is missing", "the id of the span");
        return None;
    }

    let start = read_time(value, &id, "startTime", position)?;
    let duration = read_time(value, &id, "duration", position);
    let end = duration.map(|length| Moment {
        at: start.at + length.at,
        is_inexact: start.is_inexact || length.is_inexact,
        ..start
    });
    let end = end.filter(|end| end.at.as_us() < moment::LATEST);

    let mut facts = SpanAttributes::default();
    facts.offer_attributes("", &value["tags"], |_| true);
    for log in json::list(value, "logs") {
        facts.offer_attributes("", &log["fields"], |key| key == "exception.type");
    }
    if let Some(service) = process.get("serviceName") {
        facts.put(SpanField::Service, SERVICE_RANK, service);
    }
    facts.offer_attributes("", &process["tags"], |key| key.starts_with("brooks."));
    // Search the remaining attributes for fields of a call that no known key has provided.
    facts.discover(std::iter::once(("", &value["tags"])));

    let (parent, links) = references(value, trace_id);
    let span = Span {
        trace: spans::id(json::text(value, "traceID").unwrap_or(trace_id)),
        id,
        parent,
        name: json::text(value, "operationName").unwrap_or_default().to_owned(),
        start,
        end,
        facts,
        links,
        line: position.line,
        ..Span::default()
    };
    // Jaeger has the input and the output only among the tags, so there are no separate texts to pass.
    Some(span.without_texts(None, None))
}

/// Reads the microseconds at `key` of the span `id`, and reports an invalid value.
fn read_time(span: &Value, id: &str, key: &str, position: &mut DocumentPosition<'_>) -> Option<Moment> {
    let number = span.get(key).unwrap_or(&Value::Null);
    let time = moment::read(number, NumberUnit::Micros);
    if time.is_none() {
        position.bad(&format!("span {id}.{key}"), shown(number), "microseconds");
    }
    time
}

/// Returns the parent of a span, and the spans that it is linked to.
fn references(value: &Value, trace_id: &str) -> (String, Vec<String>) {
    let mut parent = json::text(value, "parentSpanID").map_or_default(spans::id);
    let mut links = Vec::new();
    for reference in value.get("references").and_then(Value::as_array).into_iter().flatten() {
        let Some(other) = json::text(reference, "spanID").map(spans::id) else { continue };
        let is_same_trace =
            json::text(reference, "traceID").is_none_or(|trace| spans::id(trace) == spans::id(trace_id));
        if json::text(reference, "refType") == Some("CHILD_OF") && is_same_trace {
            parent = other;
        } else {
            links.push(other);
        }
    }
    (parent, links)
}
