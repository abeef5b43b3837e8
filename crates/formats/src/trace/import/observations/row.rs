//! Finds the records of spans anywhere in a JSON document, and converts them whatever their columns are called.
//!
//! The search descends through lists, objects and JSON inside strings, and collects what the enclosing objects reveal
//! in a [`RowContext`]. Some logs write a span as two records; the second one, a *patch*, is merged in at the end.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};

use super::{columns, durations};
use crate::problem::{TimeUnit, plural};
use crate::table::{ImportContext, SourceFile, json};
use crate::trace::import::mapping::parts::{FieldPart, Mapping};
use crate::trace::import::mapping::{fields, path};
use crate::trace::import::spans::dialects::{COLUMN_TABLE, SpanField, folded};
use crate::trace::import::spans::facts::SpanAttributes;
use crate::trace::import::spans::moment::{self, Moment, NumberUnit};
use crate::trace::import::spans::position::{DocumentPosition, shown};
use crate::trace::import::spans::{self, Span};

/// Keys of the lists of spans in a trace or a response. An object with such a list is not a span, even if it has times,
/// unless it also has a key such as `span_id`.
const SPAN_LIST_KEYS: [&str; 5] = ["observations", "spans", "data", "runs", "calls"];
/// Most levels of JSON text inside JSON text.
const MAX_STRING_DEPTH: usize = 2;
/// Rank of the trace's name as the name of the service. The lowest rank wins, so this is only a fallback.
const TRACE_NAME_RANK: u32 = 5000;
/// Rank of a column that the user has mapped, which wins against every column that is recognized by its name.
const MAPPED_RANK: u32 = 0;
const TIME_FORM: &str = "a time: RFC 3339, or a number since 1970";

type JsonRow = Map<String, Value>;

/// Reader of the rows of a file.
pub(super) struct ObservationRows<'a> {
    file: &'a SourceFile,
    mapped: Vec<MappedField>,
    spans: Vec<Span>,
    patches: Vec<Patch>,
    unitless_durations: Vec<durations::UnitlessDuration>,
    contradiction: Option<Contradiction>,
    /// Number of rows that are not spans, such as log records.
    other_rows: usize,
}

/// Durations that disagree with the start and the end of their spans.
struct Contradiction {
    /// The column of the first such duration.
    column: String,
    /// The number of rows with such a duration.
    rows: usize,
}

/// A field that the user has mapped to a column.
struct MappedField {
    field: SpanField,
    source: FieldPart,
    /// True once some row has had the column.
    is_present: bool,
}

/// A record that completes the span with the same id.
struct Patch {
    facts: SpanAttributes,
    output: Option<Value>,
    line: usize,
}

/// The part of its span that a row records.
#[derive(Clone, Copy, PartialEq)]
enum RowExtent {
    /// The row is not a start or end event.
    Whole,
    /// The row is an event such as `span_start`.
    StartEvent,
    /// The row is an event such as `span_end`.
    EndEvent,
}

/// Facts about a row from the objects around it.
#[derive(Clone, Copy, Default)]
struct RowContext<'a> {
    /// Trace id that `MLflow` states beside the list of spans, which has priority over a column of the row.
    trace: Option<&'a str>,
    /// Trace id to use if the row has none.
    fallback_trace: Option<&'a str>,
    /// Name of the enclosing trace.
    name: Option<&'a str>,
    resource: Option<&'a Value>,
    /// Id of the span that lists the row as a child.
    parent: Option<&'a str>,
    /// True where a span is expected, so that anything else is reported.
    expects_span: bool,
    /// Number of JSON strings that enclose the row.
    string_depth: usize,
}

/// What an object in a document turns out to be.
enum RowRole {
    /// A span, possibly a damaged one that will be reported.
    Span,
    /// A record that completes the span with the same id.
    Patch,
    Other,
}

impl<'a> ObservationRows<'a> {
    pub(super) fn new(file: &'a SourceFile, import: &mut ImportContext) -> ObservationRows<'a> {
        ObservationRows {
            file,
            mapped: mapped_fields(&file.path, import),
            spans: Vec::new(),
            patches: Vec::new(),
            unitless_durations: Vec::new(),
            contradiction: None,
            other_rows: 0,
        }
    }

    /// Adds the spans of a document: a row, or anything that has rows inside it.
    pub(super) fn document(&mut self, value: &Value, position: &mut DocumentPosition<'_>) {
        self.search(value, &RowContext { expects_span: true, ..RowContext::default() }, position);
    }

    /// Adds the spans anywhere inside `value`.
    fn search(&mut self, value: &Value, context: &RowContext<'_>, position: &mut DocumentPosition<'_>) {
        match value {
            Value::Array(list) => {
                for element in list {
                    self.search(element, context, position);
                }
            }
            Value::Object(row) => self.search_object(value, row, context, position),
            Value::String(text) if context.string_depth < MAX_STRING_DEPTH && may_hold_spans(text) => {
                match json::value_of(text.as_bytes()) {
                    Ok(inner) => {
                        self.search(
                            &inner,
                            &RowContext { string_depth: context.string_depth + 1, ..*context },
                            position,
                        );
                    }
                    Err(_) if context.expects_span => {
                        position.bad("spans", "the text is not a JSON list", "a list of spans");
                    }
                    Err(_) => {}
                }
            }
            other if context.expects_span => position.bad("", shown(other), "an object for each span"),
            _ => {}
        }
    }

    /// Adds an object as a span, or else searches it for spans.
    fn search_object(
        &mut self,
        value: &Value,
        row: &JsonRow,
        context: &RowContext<'_>,
        position: &mut DocumentPosition<'_>,
    ) {
        let has_list = row.iter().any(|(key, inner)| is_span_list(key, inner));
        // An object with a list of spans is a trace or a response, unless it has a span id of its own.
        let is_container = has_list && !row.keys().any(|key| folded(key) == "spanid");
        if !is_container && !wraps_span(row) {
            let is_record = self.add_record(row, context, position);
            if is_record {
                return;
            }
        }

        let inner_context = context.inside(value, has_list);
        let found_before = self.record_count();
        for (key, inner) in row {
            let is_list = is_span_list(key, inner);
            // Beside a list of spans, other keys hold inputs, scores or a second copy.
            if has_list && !is_list {
                continue;
            }
            // A list under a general key, such as `data`, may hold other things than spans.
            let expects_span = is_list && matches!(key.as_str(), "spans" | "observations");
            self.search(inner, &RowContext { expects_span, ..inner_context }, position);
        }

        // Count an object that stands where a span is expected, but neither is a span nor contains any.
        let contains_spans = has_list || self.record_count() != found_before;
        if context.expects_span && !contains_spans {
            self.other_rows += 1;
        }
    }

    /// Returns the number of spans and patches so far.
    fn record_count(&self) -> usize {
        self.spans.len() + self.patches.len()
    }

    /// Returns the fields of a row that the user has mapped, and notes which of their columns are present.
    fn mapped_facts(&mut self, row: &JsonRow) -> SpanAttributes {
        let mut facts = SpanAttributes::default();
        for MappedField { field, source, is_present } in &mut self.mapped {
            if let Some(value) = source.value(&|wanted| path::find_in(row, wanted)) {
                facts.put(*field, MAPPED_RANK, &value);
                // An object is a usable value only as the description of an error.
                if !value.is_object() || *field == SpanField::Failed {
                    *is_present = true;
                }
            }

            // Errors and parents may be null in every row, so their key alone is enough.
            let may_be_null = matches!(field, SpanField::Failed | SpanField::ErrorType | SpanField::Parent);
            if may_be_null && source.path().is_some_and(|wanted| path::find_in(row, wanted).is_some()) {
                *is_present = true;
            }
        }
        facts
    }

    /// Adds a row that is a span or a patch of one, and its children. Returns false for any other object.
    fn add_record(&mut self, row: &JsonRow, context: &RowContext<'_>, position: &mut DocumentPosition<'_>) -> bool {
        let mut facts = self.mapped_facts(row);
        let may_have_span_fields = !self.mapped.is_empty() || row.keys().any(|key| COLUMN_TABLE.wants(key));
        if !may_have_span_fields {
            return false;
        }

        columns::read(row, &mut facts);
        let extent = read_extent(row, &mut facts);
        match classify_row(row, &facts, context, extent) {
            RowRole::Span => self.add_span(row, facts, context, position),
            RowRole::Patch => self.add_patch(row, facts, position.line),
            RowRole::Other => return false,
        }
        true
    }

    /// Stores a patch until all spans of the file are known.
    fn add_patch(&mut self, row: &JsonRow, mut facts: SpanAttributes, line: usize) {
        facts.discover(row.iter().map(|(key, value)| (key.as_str(), value)));
        let output = payload(row, "output", "outputs").cloned();
        self.patches.push(Patch { facts, output, line });
    }

    /// Adds the span of a row, and the spans that the row lists as its children. Reports an invalid span instead.
    fn add_span(
        &mut self,
        row: &JsonRow,
        mut facts: SpanAttributes,
        context: &RowContext<'_>,
        position: &mut DocumentPosition<'_>,
    ) {
        facts.discover(row.iter().map(|(key, value)| (key.as_str(), value)));
        if let Some(resource) = context.resource {
            facts.offer_attributes("", &resource["attributes"], |key| key == "service.name");
        }
        facts.put(SpanField::Service, TRACE_NAME_RANK, &json!(context.name));

        let Some(mut span) = build_span(facts, context, position) else { return };
        self.apply_duration(&mut span, row);
        let id = span.id.clone();
        let trace = span.trace.clone();

        // The span keeps only fingerprints of its input and output.
        let input = payload(row, "input", "inputs");
        let output = payload(row, "output", "outputs");
        self.spans.push(span.without_texts(input, output));

        let context = RowContext { parent: Some(&id), fallback_trace: Some(&trace), expects_span: false, ..*context };
        for (_, children) in row.iter().filter(|(key, _)| lists_children(key)) {
            self.search(children, &context, position);
        }
    }

    /// Checks the row's duration against start and end, or uses the duration to end a span that has no end. `span` must
    /// be the next span that is added to `self.spans`.
    fn apply_duration(&mut self, span: &mut Span, row: &JsonRow) {
        if let Some(column) = durations::find_contradicting_column(span, row) {
            let contradiction =
                self.contradiction.get_or_insert_with(|| Contradiction { column: column.to_owned(), rows: 0 });
            contradiction.rows += 1;
        } else if span.end.is_none() {
            match durations::from_row(&span.facts, row) {
                durations::RowDuration::Known(time) => span.end = durations::end_after(span.start, time),
                durations::RowDuration::Unitless(number) => {
                    self.unitless_durations.push(durations::UnitlessDuration { span_index: self.spans.len(), number });
                }
                durations::RowDuration::Missing => {}
            }
        }
    }

    /// Merges each patch into the span with the same id. If there is no such span, the patch becomes a span of its own.
    fn apply_patches(&mut self, import: &mut ImportContext) {
        let index_of: BTreeMap<String, usize> =
            self.spans.iter().enumerate().map(|(index, span)| (span.id.clone(), index)).collect();

        for patch in std::mem::take(&mut self.patches) {
            let mut position = DocumentPosition { file: &self.file.path, line: patch.line, context: import };
            let index = patch.facts.id(SpanField::Id).and_then(|id| index_of.get(&spans::id(&id)).copied());
            if let Some(index) = index {
                let original = &self.spans[index];
                if let Some(patched) = patch.merge_with(original, Some(&original.trace), &mut position) {
                    self.spans[index] = patched;
                }
            } else if let Some(span) = patch.merge_with(&Span::default(), None, &mut position) {
                self.spans.push(span);
            }
        }
    }

    /// Returns the spans of all documents.
    pub(super) fn finish(mut self, import: &mut ImportContext) -> Vec<Span> {
        let path = &self.file.path;
        for mapped in self.mapped.iter().filter(|mapped| !mapped.is_present) {
            let column = mapped.source.path().unwrap_or_default();
            import.bad(path, 0, column, "no row has this column", "a column of the file");
        }

        self.complete_times(import);
        if !self.patches.is_empty() {
            self.apply_patches(import);
        }
        self.report_other_rows(import);

        group_by_request(&mut self.spans);
        // Spans that still have no trace id form a trace that is named after the file.
        let file_name = path.rsplit(['/', '\\']).next().unwrap_or_default();
        let stem = file_name.split('.').next().unwrap_or_default();
        for span in self.spans.iter_mut().filter(|span| span.trace.is_empty()) {
            stem.clone_into(&mut span.trace);
        }
        self.spans
    }

    /// Makes the decisions about times that need all rows of the file, and reports them.
    fn complete_times(&mut self, import: &mut ImportContext) {
        let path = &self.file.path;
        if let Some(unit) = durations::apply_guessed_unit(&mut self.spans, &self.unitless_durations) {
            let mut unitless_spans = self.unitless_durations.iter().map(|duration| &self.spans[duration.span_index]);
            let has_duration_column = unitless_spans.any(|span| span.facts.get(SpanField::Duration).is_some());
            let column = if has_duration_column { "duration" } else { "latency" };
            import.warn("unit-guessed", format!("{path}: the column {column} has no unit, and is read as {unit}"));
        }

        if durations::shift_if_stamps_are_ends(&mut self.spans) {
            import.remark(
                "times-read-as-ends",
                format!("{path}: time stamps are read as the ends of spans, which then fit into their parents"),
            );
        }

        if let Some(Contradiction { column, rows }) = &self.contradiction {
            import.tell(durations::contradiction(path, column, *rows));
        }
    }

    /// Reports the rows that are not spans. They are an error only if the file has no span at all.
    fn report_other_rows(&self, import: &mut ImportContext) {
        if self.other_rows == 0 {
            return;
        }

        let path = &self.file.path;
        let records = plural(self.other_rows, "record");
        if self.spans.is_empty() {
            let message = format!("none of its {records} has an id and a start");
            import.bad(path, 0, "", message, "spans with id, parent and times, or a map of --columns");
            import.problems.advise("--columns");
        } else {
            import.remark("records-without-span", format!("{path}: left out {records} without an id and a start"));
        }
    }
}

impl Patch {
    /// Returns the span with the fields of the patch, completed by those of `original`. `trace` overrides the trace id
    /// in the patch. Reports an invalid result, and returns `None` for it.
    fn merge_with(self, original: &Span, trace: Option<&str>, position: &mut DocumentPosition<'_>) -> Option<Span> {
        let mut facts = self.facts;
        facts.complete(original.facts.clone());
        let context = RowContext { trace, parent: Some(&original.parent), ..RowContext::default() };
        let span = build_span(facts, &context, position)?;
        Some(Span { texts: original.texts.clone(), ..span }.without_texts(None, self.output.as_ref()))
    }
}

impl<'a> RowContext<'a> {
    /// Returns the context of the values inside an object. `has_list` is true if the object has a list of spans.
    fn inside(&self, object: &'a Value, has_list: bool) -> RowContext<'a> {
        // MLflow states the trace id under `info`, or next to the key `spans`.
        let mut trace = first_text(object, &["info.trace_id", "info.request_id"]);
        if object.get("spans").is_some() {
            trace = trace.or(first_text(object, &["trace_id", "request_id"]));
        }

        let mut fallback_trace = first_text(object, &["trace_id", "traceId", "traceID"]);
        let mut name = None;
        if has_list {
            // The object is a trace, so its id and name are those of the trace.
            fallback_trace = fallback_trace.or(json::text(object, "id"));
            name = first_text(object, &["trace.name", "name"]);
        }

        RowContext {
            trace: trace.or(self.trace),
            fallback_trace: fallback_trace.or(self.fallback_trace),
            name: name.or(self.name),
            resource: object.get("resource").or(self.resource),
            ..*self
        }
    }
}

fn first_text<'a>(object: &'a Value, paths: &[&str]) -> Option<&'a str> {
    paths.iter().find_map(|path| json::text(object, path))
}

/// Returns true for a list of spans, which may be JSON in a string. An empty list only counts under `observations`,
/// the key of the spans in a trace of Langfuse.
fn is_span_list(key: &str, value: &Value) -> bool {
    match value {
        Value::Array(list) if list.is_empty() => key == "observations",
        Value::Array(list) => SPAN_LIST_KEYS.contains(&key) && list.iter().any(Value::is_object),
        Value::String(_) => key == "spans",
        _ => false,
    }
}

/// Reads the time of a row that is a start or end event into `facts`, and returns the part of the span that it records.
fn read_extent(row: &JsonRow, facts: &mut SpanAttributes) -> RowExtent {
    // `read_phase` stores the time of a start event as the start, so a new start reveals such an event.
    let had_start = facts.get(SpanField::Start).is_some();
    let is_end_event = columns::read_phase(row, facts);
    if is_end_event {
        RowExtent::EndEvent
    } else if !had_start && facts.get(SpanField::Start).is_some() {
        RowExtent::StartEvent
    } else {
        RowExtent::Whole
    }
}

/// Decides whether a row is a span, a patch or something else.
fn classify_row(row: &JsonRow, facts: &SpanAttributes, context: &RowContext<'_>, extent: RowExtent) -> RowRole {
    let row_parts = SpanParts { facts, context };
    let has_id = row_parts.has(SpanField::Id);

    let is_marked_patch = row.get("operation").is_some_and(|word| word == "patch");
    let has_only_end = !row_parts.has_start() && row_parts.has(SpanField::End);
    let completes_span = is_marked_patch || has_only_end || extent == RowExtent::EndEvent;
    if completes_span && has_id && (row_parts.belongs_to_trace() || context.expects_span) {
        return RowRole::Patch;
    }

    // An event such as `trace_start` has no id of a span.
    if !has_id && extent != RowExtent::Whole {
        return RowRole::Other;
    }

    if row_parts.is_valid_span() || row_parts.is_damaged_span() { RowRole::Span } else { RowRole::Other }
}

/// Tells which parts of a span a row has.
struct SpanParts<'a> {
    facts: &'a SpanAttributes,
    context: &'a RowContext<'a>,
}

impl SpanParts<'_> {
    fn has(&self, field: SpanField) -> bool {
        self.facts.get(field).is_some()
    }

    /// Returns true if the row has an end or a duration.
    fn has_end(&self) -> bool {
        self.has(SpanField::End)
            || self.has(SpanField::Duration)
            || TimeUnit::ALL.into_iter().any(|unit| self.has(SpanField::DurationIn(unit)))
    }

    /// Returns true if the row has a start, or a time stamp together with an end or a duration.
    fn has_start(&self) -> bool {
        self.has(SpanField::Start) || (self.has(SpanField::Timestamp) && self.has_end())
    }

    /// Returns true if the row names a trace or a parent, or if a span lists the row as a child.
    fn belongs_to_trace(&self) -> bool {
        self.has(SpanField::Trace) || self.has(SpanField::Parent) || self.context.parent.is_some()
    }

    /// Returns true if the row has an id, a start, and one further sign of being a span.
    fn is_valid_span(&self) -> bool {
        let has_further_sign = self.belongs_to_trace() || self.has_end() || self.context.expects_span;
        self.has(SpanField::Id) && self.has_start() && has_further_sign
    }

    /// Returns true if the row is evidently meant as a span, even if its id or its start is missing. Such a row is
    /// reported rather than skipped.
    fn is_damaged_span(&self) -> bool {
        let has_start_in_trace = self.has_start() && self.belongs_to_trace();
        let has_id_and_parent = self.has(SpanField::Id) && self.has(SpanField::Parent);
        let has_times_and_parent = self.has_start() && self.has_end() && self.has(SpanField::Parent);
        has_times_and_parent || (self.context.expects_span && (has_start_in_trace || has_id_and_parent))
    }
}

/// Returns the input or the output of a row, under either of two keys or inside `span_data`.
fn payload<'a>(row: &'a JsonRow, key: &str, plural_key: &str) -> Option<&'a Value> {
    let in_row = row.get(key).or_else(|| row.get(plural_key));
    in_row.or_else(|| row.get("span_data")?.get(key)).filter(|value| !value.is_null())
}

/// Returns the span fields that the user has mapped to columns. A field that is mapped to a constant is left out.
fn mapped_fields(file: &str, import: &mut ImportContext) -> Vec<MappedField> {
    let mapping = match Mapping::parse(&import.columns) {
        Ok(mapping) => mapping,
        Err(problem) => {
            import.problems.push(problem);
            Mapping::default()
        }
    };
    if mapping.changes_rows() {
        import.bad(file, 0, "--columns", "spans cannot be selected or paired", "--from table");
        import.problems.advise("--from");
    }

    let mut mapped = Vec::new();
    for part in mapping.fields {
        let field = if part.fits_spans() { fields::in_spans(&part.name, &part.notation) } else { None };
        match field {
            Some(field) if part.path().is_some() => mapped.push(MappedField { field, source: part, is_present: false }),
            Some(_) => {}
            None => import.bad(
                file,
                0,
                &part.written(),
                "unknown field of spans",
                "a field that docs/how-to/calls.md lists",
            ),
        }
    }
    mapped
}

/// Returns true for an event that wraps a complete span under the key `span`. The inner object is the one to read.
fn wraps_span(row: &JsonRow) -> bool {
    row.get("span").and_then(Value::as_object).is_some_and(|span| {
        let has = |field| span.keys().any(|key| COLUMN_TABLE.field(key) == Some(field));
        has(SpanField::Id) && has(SpanField::Trace) && has(SpanField::Start)
    })
}

/// Uses `run_id` or `request_id` as the trace id in a log without trace ids. Every span must have such an id and share
/// it with its parent, and the ids must not merely repeat the span ids.
fn group_by_request(spans: &mut [Span]) {
    if spans.iter().any(|span| !span.trace.is_empty()) {
        return;
    }
    let requests: Option<Vec<String>> = spans.iter().map(|span| span.facts.id(SpanField::Request)).collect();
    let Some(requests) = requests else { return };

    let differs_from_ids = spans.iter().zip(&requests).any(|(span, request)| span.id != *request);
    if differs_from_ids && shares_requests_with_parents(spans, &requests) {
        for (span, request) in spans.iter_mut().zip(requests) {
            span.trace = request;
        }
    }
}

/// Returns true if every span whose parent is present has the same request id as that parent. `requests` has the
/// request id of each span.
fn shares_requests_with_parents(spans: &[Span], requests: &[String]) -> bool {
    let span_ids: BTreeSet<_> = spans.iter().map(|span| &span.id).collect();
    let ids_with_requests: BTreeSet<_> = spans.iter().map(|span| &span.id).zip(requests).collect();
    let mut children = spans.iter().zip(requests).filter(|(span, _)| span_ids.contains(&span.parent));
    children.all(|(child, request)| ids_with_requests.contains(&(&child.parent, request)))
}

/// Returns true for the keys of the spans inside a span, such as `child_runs` and `llmSpans`.
fn lists_children(key: &str) -> bool {
    let key = folded(key);
    key == "children" || key == "childruns" || key.ends_with("spans")
}

/// Returns true for JSON text that mentions a start or a time stamp, and for `[]`, which is an empty list of spans.
fn may_hold_spans(text: &str) -> bool {
    let is_json = text.trim_start().starts_with(['{', '[']);
    // Without its first letter, the key matches both `timestamp` and `Timestamp`.
    is_json && (text.contains("\"start") || text.contains("imestamp\"") || text.trim() == "[]")
}

/// Reads the start or the end of the span `id`, and reports an invalid time.
fn read_time(value: &Value, id: &str, key: &str, position: &mut DocumentPosition<'_>) -> Option<Moment> {
    let time = moment::read(value, NumberUnit::BySize);
    if time.is_none() {
        position.bad(&format!("span {id}.{key}"), shown(value), TIME_FORM);
    }
    time
}

/// Builds the span with these facts. Reports a missing id or an invalid start, and returns `None` for such a span.
fn build_span(facts: SpanAttributes, context: &RowContext<'_>, position: &mut DocumentPosition<'_>) -> Option<Span> {
    let id = facts.id(SpanField::Id).map_or_default(|id| spans::id(&id));
    if id.is_empty() {
        let expected = "the id of the span: id, span_id, spanId or context.span_id, or a mapped column";
        position.bad("id", "it is missing", expected);
        return None;
    }

    let start = facts.get(SpanField::Start).or(facts.get(SpanField::Timestamp)).unwrap_or(&Value::Null);
    let start = read_time(start, &id, "start", position)?;
    let end = facts.get(SpanField::End).and_then(|value| read_time(value, &id, "end", position));

    let stated_trace = facts.id(SpanField::Trace);
    let stated_parent = facts.id(SpanField::Parent);
    let trace = context.trace.or(stated_trace.as_deref()).or(context.fallback_trace);
    let parent = stated_parent.as_deref().or(context.parent);
    Some(Span {
        trace: trace.map_or_default(spans::id),
        parent: parent.map_or_default(spans::id),
        id,
        name: columns::operation_name(facts.text(SpanField::Name).unwrap_or_default()).to_owned(),
        start,
        end,
        facts,
        line: position.line,
        ..Span::default()
    })
}

/// Adds to `spans` the spans of a trace that `MLflow` exported, which is an object with the keys `info` and `data`.
pub(in crate::trace::import) fn mlflow(value: &Value, position: &mut DocumentPosition<'_>, spans: &mut Vec<Span>) {
    let file = SourceFile { path: position.file.to_owned(), bytes: Vec::new() };
    let mut rows = ObservationRows::new(&file, &mut ImportContext::default());
    rows.document(value, position);
    spans.extend(rows.finish(position.context));
}
