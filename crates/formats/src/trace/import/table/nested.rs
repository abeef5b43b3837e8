//! Converts calls that are not plain rows to JSON lines: lists inside a document, and objects written as text in a
//! cell.

use serde_json::{Map, Value};

use super::guesses::Guesses;
use super::map::{self, StepField};
use crate::table::json_tokens::{JsonToken, json_tokens};
use crate::table::{self, ImportContext, SourceFile, TableFormat};
use crate::trace::import::literal::literal;
use crate::trace::import::spans::key_words::{has_any, words};
use crate::trace::import::spans::position::values;

/// Levels of objects and lists that are searched for a list of calls.
const MAX_DEPTH: usize = 6;
/// Number of elements that are examined to decide whether a list contains calls.
const MAX_EXAMINED: usize = 20;
/// Words of the columns that can hold an object with tokens or a model.
const OBJECT_COLUMN_WORDS: &str =
    "usage tokens metadata meta metrics properties details data payload extra message msg";
/// Words of the columns that hold a reply. A reply is expanded only if it contains the usage.
const REPLY_COLUMN_WORDS: &str = "response result output raw body";
/// Keys of the id of a request, in the object around its calls.
const REQUEST_IDS: [&str; 6] = ["request_id", "requestId", "run_id", "runId", "trace_id", "id"];

/// The fields that a table seems to have, judging only by the names of its columns.
pub(super) struct ColumnHints {
    /// The columns that have common names.
    matched: map::Map,
    pub(super) guesses: Guesses,
}

impl ColumnHints {
    pub(super) fn new(names: &[String]) -> ColumnHints {
        let matched = map::match_names(names);
        let guesses = Guesses::new(names, &matched);
        ColumnHints { matched, guesses }
    }

    fn has(&self, field: StepField) -> bool {
        self.matched.contains_key(&field) || !self.guesses.of(field).is_empty()
    }

    /// Returns true if there are at least two of start, end and duration.
    pub(super) fn has_step_times(&self) -> bool {
        [StepField::Start, StepField::End, StepField::Duration].into_iter().filter(|field| self.has(*field)).count()
            >= 2
    }

    /// Like `has_step_times`, but a time stamp and an event name suffice too, because the events at the start and the
    /// end of a step can be paired.
    pub(super) fn has_step_or_event_times(&self) -> bool {
        self.has_step_times() || (self.has(StepField::Start) && self.has(StepField::Kind))
    }
}

/// Tells by the keys of an object whether it is a call.
type CallTest = fn(&[String]) -> bool;

/// Returns true if the keys give the times of a call, and a model or tokens.
pub(super) fn is_timed_call(names: &[String]) -> bool {
    let columns = ColumnHints::new(names);
    columns.has_step_times() && columns.guesses.has_model_or_tokens()
}

/// Returns true if the keys suffice to price a call.
pub(super) fn is_priced_call(names: &[String]) -> bool {
    ColumnHints::new(names).guesses.can_price()
}

/// Returns true if the keys suffice to price a call, and include a duration.
pub(super) fn is_priced_call_with_duration(names: &[String]) -> bool {
    let guesses = ColumnHints::new(names).guesses;
    guesses.can_price() && !guesses.of(StepField::Duration).is_empty()
}

/// Returns the calls in the lists of a JSON file, which may be cut off; `None` if it has no such list.
pub(super) fn from_lists(file: &SourceFile, is_call: CallTest, context: &mut ImportContext) -> Option<SourceFile> {
    if TableFormat::infer(&file.bytes) != TableFormat::Json || !file.bytes.contains(&b'[') {
        return None;
    }

    let mut collector = CallCollector { is_call, run_count: 0, rows: Vec::new() };
    let mut scratch = ImportContext::default();
    values(file, &mut scratch, |line, value, _| {
        // A line of JSON lines counts as a request even if it has no id. A single document has the line number 0.
        let request = if line > 0 { EnclosingRequest::Unnamed } else { EnclosingRequest::None };
        collector.collect(value, &request, 0);
    });
    let rows = collector.rows;
    if rows.is_empty() {
        return None;
    }

    for problem in scratch.problems.list() {
        context.problems.push(problem.clone());
    }
    context.take_notes(&mut scratch);
    Some(as_lines(file, (1..).zip(rows.into_iter().map(expand_objects))))
}

/// The request that a value in a JSON document belongs to.
enum EnclosingRequest {
    /// The value is not part of a request.
    None,
    /// The value is a line of a file or an element of a list, which counts as a request, but no id is known yet.
    Unnamed,
    /// The id of the request.
    Named(Value),
}

/// Searches JSON values for lists of calls.
struct CallCollector {
    is_call: CallTest,
    /// Number of objects so far that began a request. A request without an id is named after this number, as `run 3`.
    run_count: usize,
    /// The calls that were found, each with the id of its request in `run_id`.
    rows: Vec<Map<String, Value>>,
}

impl CallCollector {
    fn collect(&mut self, value: Value, request: &EnclosingRequest, depth: usize) {
        if depth > MAX_DEPTH {
            return;
        }
        match value {
            Value::Array(list) if has_calls(&list, self.is_call) => self.add_calls(list, request),
            Value::Array(list) => {
                let request = match request {
                    EnclosingRequest::None => &EnclosingRequest::Unnamed,
                    known => known,
                };
                for inner in list {
                    self.collect(inner, request, depth + 1);
                }
            }
            Value::Object(object) => {
                let request = self.enter_object(&object, request);
                for (_, inner) in object {
                    self.collect(inner, &request, depth + 1);
                }
            }
            _ => {}
        }
    }

    /// Returns the request that the values inside an object belong to. An id in the object itself takes precedence.
    fn enter_object(&mut self, object: &Map<String, Value>, outer: &EnclosingRequest) -> EnclosingRequest {
        if matches!(outer, EnclosingRequest::Unnamed) {
            self.run_count += 1;
        }
        let own_id = REQUEST_IDS.iter().find_map(|key| object.get(*key).filter(|id| id.is_string() || id.is_number()));
        if let Some(id) = own_id {
            return EnclosingRequest::Named(id.clone());
        }

        match outer {
            EnclosingRequest::None => EnclosingRequest::None,
            EnclosingRequest::Unnamed => EnclosingRequest::Named(format!("run {}", self.run_count).into()),
            EnclosingRequest::Named(id) => EnclosingRequest::Named(id.clone()),
        }
    }

    fn add_calls(&mut self, list: Vec<Value>, request: &EnclosingRequest) {
        let run_id = match request {
            EnclosingRequest::None => None,
            EnclosingRequest::Unnamed => Some(&Value::Null),
            EnclosingRequest::Named(id) => Some(id),
        };
        for mut row in list.into_iter().filter_map(into_object) {
            if let Some(run_id) = run_id {
                row.entry("run_id").or_insert_with(|| run_id.clone());
            }
            self.rows.push(row);
        }
    }
}

fn has_calls(list: &[Value], is_call: CallTest) -> bool {
    list.iter().take(MAX_EXAMINED).filter_map(Value::as_object).any(|row| is_call(&keys(row)))
}

fn into_object(value: Value) -> Option<Map<String, Value>> {
    if let Value::Object(object) = value { Some(object) } else { None }
}

/// Returns the keys of a row, with those of nested objects written as `outer.inner`.
fn keys(row: &Map<String, Value>) -> Vec<String> {
    let mut names = Vec::new();
    for (key, value) in row {
        match value.as_object() {
            Some(inner) => names.extend(inner.keys().map(|inner| format!("{key}.{inner}"))),
            None => names.push(key.clone()),
        }
    }
    names
}

/// Returns the rows of a table with the objects in their cells expanded, or `None` if that adds no column.
pub(super) fn from_cells(file: &SourceFile, names: &[String], context: &mut ImportContext) -> Option<SourceFile> {
    if !names.iter().any(|name| may_hold_object(name)) || !has_quoted_object(&file.bytes) {
        return None;
    }

    let mut rows = Vec::new();
    let mut scratch = ImportContext::default();
    if TableFormat::infer(&file.bytes) == TableFormat::Json {
        values(file, &mut scratch, |line, value, _| {
            let list = if let Value::Array(list) = value { list } else { vec![value] };
            rows.extend(list.into_iter().filter_map(into_object).map(|row| (line as u32, row)));
        });
    } else {
        let (_, text_rows) = table::text_rows(file, &mut scratch)?;
        for (line, cells) in text_rows {
            let row = names.iter().cloned().zip(cells.into_iter().map(Value::from)).collect();
            rows.push((line, row));
        }
    }

    let lines = as_lines(file, rows.into_iter().map(|(line, row)| (line, expand_objects(row))));
    let has_new_columns = table::names(&lines, &mut scratch)?.iter().any(|name| !names.contains(name));
    if !has_new_columns || !scratch.problems.is_empty() {
        return None;
    }
    context.take_notes(&mut scratch);
    Some(lines)
}

fn may_hold_object(column: &str) -> bool {
    !column.contains('.') && [OBJECT_COLUMN_WORDS, REPLY_COLUMN_WORDS].iter().any(|list| has_any(&words(column), list))
}

/// Returns true if a quoted text in the file starts with a brace.
fn has_quoted_object(bytes: &[u8]) -> bool {
    let marks = [&b"\"{"[..], b"\": \"{", b"\":\"{"];
    marks.iter().any(|mark| memchr::memmem::find(bytes, mark).is_some())
}

/// Returns true if the text in the column `key` is an object that may hold tokens or a model.
fn should_expand(key: &str, text: &str) -> bool {
    if !text.starts_with('{') {
        return false;
    }
    let key_words = words(key);
    has_any(&key_words, OBJECT_COLUMN_WORDS) || (has_any(&key_words, REPLY_COLUMN_WORDS) && text.contains("usage"))
}

/// Parses the cells that hold an object as text.
pub(super) fn expand_objects(mut row: Map<String, Value>) -> Map<String, Value> {
    for (key, value) in &mut row {
        if let Some(inner) = value.as_str().filter(|text| should_expand(key, text)).and_then(literal) {
            *value = inner;
        }
    }
    row
}

/// Writes rows as JSON lines. Blank lines keep each row at its original line number, where possible.
pub(super) fn as_lines(file: &SourceFile, rows: impl Iterator<Item = (u32, Map<String, Value>)>) -> SourceFile {
    let mut bytes = Vec::new();
    let mut line = 1;
    for (position, row) in rows {
        bytes.extend(std::iter::repeat_n(b'\n', position.saturating_sub(line) as usize));
        bytes.extend(Value::Object(row).to_string().into_bytes());
        bytes.push(b'\n');
        line = line.max(position) + 1;
    }
    SourceFile { path: file.path.clone(), bytes }
}

/// Turns the first bytes of a JSON file into valid JSON. Cuts the bytes after the last whole object or list, and closes
/// the brackets that are still open there: `[{"a":1},{"a` becomes `[{"a":1}]`.
pub(super) fn close_json(start: &[u8]) -> Vec<u8> {
    let mut closing_brackets = Vec::new();
    // The end of the last whole object or list, and the closing brackets that are missing there.
    let mut last_whole = (0, Vec::new());

    for (index, token) in json_tokens(start) {
        match token {
            JsonToken::Byte(b'{') => closing_brackets.push(b'}'),
            JsonToken::Byte(b'[') => closing_brackets.push(b']'),
            JsonToken::Byte(b'}' | b']') => {
                let was_open = closing_brackets.pop().is_some();
                // Calls are not searched below `MAX_DEPTH`, and the limit keeps the copy of the brackets small.
                if was_open && closing_brackets.len() <= MAX_DEPTH {
                    last_whole = (index + 1, closing_brackets.clone());
                }
            }
            _ => {}
        }
    }

    let (end, missing) = last_whole;
    start[..end].iter().chain(missing.iter().rev()).copied().collect()
}
