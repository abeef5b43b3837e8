//! OTLP JSON in its variants: names in camel or snake case, ids in hex or base64, times as text or number, enums as
//! numbers or words. Names of scopes from before 2022 are also read.

use serde_json::Value;

use crate::trace::import::spans::dialects::SpanField;
use crate::trace::import::spans::facts::SpanAttributes;
use crate::trace::import::spans::moment::{self, Moment, NumberUnit};
use crate::trace::import::spans::position::{DocumentPosition, shown};
use crate::trace::import::spans::{self, Span};

/// Rank of the code in a span's `status`. Of several values for a field, the lowest rank wins.
const STATUS_RANK: u32 = 1;

/// Returns the value of the first of these keys that is present, or `None` if that value is null.
fn first_present<'a>(value: &'a Value, keys: &[&str]) -> Option<&'a Value> {
    keys.iter().find_map(|key| value.get(key)).filter(|value| !value.is_null())
}

fn list<'a>(value: &'a Value, keys: &[&str]) -> &'a [Value] {
    first_present(value, keys).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

/// Keys of the list of scopes in a batch. A scope holds the spans that one instrumentation library wrote.
pub(super) const SCOPES: [&str; 4] = ["scopeSpans", "scope_spans", "instrumentationLibrarySpans", "ilSpans"];

/// Returns the batches of a document. A batch holds the spans of one resource, such as a service.
pub(super) fn batches(value: &Value) -> Option<&Vec<Value>> {
    first_present(value, &["resourceSpans", "resource_spans", "batches"])?.as_array()
}

/// Adds the spans of a batch to `spans`.
pub(super) fn add_batch(batch: &Value, position: &mut DocumentPosition<'_>, spans: &mut Vec<Span>) {
    let nothing = Value::Null;
    let resource = batch.get("resource").unwrap_or(&nothing);
    for scope in list(batch, &SCOPES) {
        for value in list(scope, &["spans"]) {
            spans.extend(parse_span(value, resource, position));
        }
    }
}

/// Returns the normalized id at the first of these keys, or an empty string.
fn id_at(value: &Value, keys: &[&str]) -> String {
    first_present(value, keys).and_then(Value::as_str).map_or_default(spans::id)
}

/// Reads the start of the span `id`, and reports a start that is missing, invalid or unknown.
fn read_start(span: &Value, id: &str, is_from_brooks: bool, position: &mut DocumentPosition<'_>) -> Option<Moment> {
    let number = first_present(span, &["startTimeUnixNano", "start_time_unix_nano"]);
    let time = number.and_then(|number| moment::read(number, NumberUnit::Nanos));
    let start = time.filter(|time| is_known(time, is_from_brooks));
    if start.is_none() {
        let message = number.map_or("it is missing".to_owned(), shown);
        position.bad(&format!("span {id}.startTimeUnixNano"), message, "nanoseconds since 1970");
    }
    start
}

/// Reads the end of the span `id`, and reports an invalid end. A missing or unknown end is no error.
fn read_end(span: &Value, id: &str, is_from_brooks: bool, position: &mut DocumentPosition<'_>) -> Option<Moment> {
    let number = first_present(span, &["endTimeUnixNano", "end_time_unix_nano"])?;
    let time = moment::read(number, NumberUnit::Nanos);
    if time.is_none() {
        position.bad(&format!("span {id}.endTimeUnixNano"), shown(number), "nanoseconds since 1970");
    }
    time.filter(|time| is_known(time, is_from_brooks))
}

/// A time of zero means unknown, except in spans that brooks wrote, since its clock can begin at zero.
fn is_known(time: &Moment, is_from_brooks: bool) -> bool {
    is_from_brooks || time.at.as_us() > 0
}

/// Converts a span of `resource`. Reports a span without an id or a start, and returns `None` for it.
fn parse_span(value: &Value, resource: &Value, position: &mut DocumentPosition<'_>) -> Option<Span> {
    let id = id_at(value, &["spanId", "span_id"]);
    if id.is_empty() {
        position.bad("spanId", "it is missing", "the id of the span");
        return None;
    }

    let mut facts = SpanAttributes::default();
    facts.offer_attributes("", &value["attributes"], |_| true);
    facts.offer_attributes("", &resource["attributes"], |key| key == "service.name" || key.starts_with("brooks."));

    let is_from_brooks = facts.get(SpanField::BrooksId).is_some() || facts.get(SpanField::BrooksMade).is_some();
    let start = read_start(value, &id, is_from_brooks, position)?;
    let end = read_end(value, &id, is_from_brooks, position);

    if let Some(code) = value.get("status").and_then(|status| status.get("code")) {
        facts.put(SpanField::Status, STATUS_RANK, code);
    }
    facts.offer_events(&value["events"]);
    // Search the remaining attributes for fields of a call that no known key has provided.
    facts.discover(std::iter::once(("", &value["attributes"])));

    let linked =
        list(value, &["links"]).iter().filter_map(|link| first_present(link, &["spanId", "span_id"])?.as_str());
    let span = Span {
        trace: id_at(value, &["traceId", "trace_id"]),
        id,
        parent: id_at(value, &["parentSpanId", "parent_span_id"]),
        name: value.get("name").and_then(Value::as_str).unwrap_or_default().to_owned(),
        start,
        end,
        facts,
        links: linked.map(spans::id).collect(),
        line: position.line,
        ..Span::default()
    };
    // OTLP has the input and the output only among attributes and events, so there are no separate texts to pass.
    Some(span.without_texts(None, None))
}
