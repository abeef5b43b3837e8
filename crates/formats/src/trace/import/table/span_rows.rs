//! Recognises tables of spans, as tracing back ends export them, and converts them to JSON lines.
//!
//! A span is a timed operation with an id and a parent. In such a table, a column of kinds tells whether a row is an
//! agent, a model call or a tool.

use serde_json::Value;

use super::map::{self, StepField, TablePreset};
use super::nested;
use crate::table::commas::Commas;
use crate::table::{self, CellValue, ImportContext, MAX_CELL_TEXT, SourceFile, TableFormat};
use crate::trace::import::literal::literal;
use crate::trace::import::observations;
use crate::trace::import::spans::dialects::{COLUMN_TABLE, SpanField};
use crate::trace::import::spans::key_words::counts_tokens;
use crate::trace::import::spans::kind::SpanKind;

/// The key in a span for each field of a step.
const SPAN_KEYS: [(StepField, &str); 9] = [
    (StepField::Id, "id"),
    (StepField::Run, "trace_id"),
    (StepField::Parent, "parent_id"),
    (StepField::Start, "start_time"),
    (StepField::End, "end_time"),
    (StepField::Agent, "agent_name"),
    (StepField::InputTokens, "input_tokens"),
    (StepField::OutputTokens, "output_tokens"),
    (StepField::CachedTokens, "cache_read_tokens"),
];
/// Names of columns of kinds, in lower-case letters.
const KIND_COLUMN_NAMES: [&str; 7] =
    ["type", "kind", "spankind", "spantype", "runtype", "observationtype", "operation"];

/// Returns true if the columns have the names that a tracing back end gives to the id, the parent and the times of a
/// span.
fn have_span_fields(names: &[String]) -> bool {
    has_field(names, |field| field == SpanField::Id)
        && has_field(names, |field| field == SpanField::Parent)
        && has_field(names, |field| matches!(field, SpanField::Start | SpanField::Timestamp))
        && has_field(names, SpanField::ends_span)
}

fn has_field(names: &[String], is_wanted: fn(SpanField) -> bool) -> bool {
    names.iter().any(|name| COLUMN_TABLE.field(name).is_some_and(is_wanted))
}

/// Returns the column that holds the list of spans, in a table with one row per trace.
fn list_of_spans(names: &[String]) -> Option<&String> {
    let has_id = names.iter().any(|name| matches!(&*map::plain(name), "traceid" | "requestid"));
    names.iter().find(|name| has_id && name.eq_ignore_ascii_case("spans"))
}

/// Returns true if the columns certainly describe spans. Ids, parents and times alone do not prove it, because the
/// tasks of a plan have them too.
pub(super) fn are_surely_of_spans(names: &[String]) -> bool {
    (have_span_fields(names) && names.iter().any(|name| mentions_tracing(name))) || list_of_spans(names).is_some()
}

fn mentions_tracing(name: &str) -> bool {
    ["span", "trace", "operation"].iter().any(|word| name.to_lowercase().contains(word))
}

/// Converts a table of spans to JSON lines, keeping the line numbers, and returns them with the name of the column of
/// kinds. Returns `None` for other tables.
pub(super) fn to_span_lines(
    file: &SourceFile,
    names: &[String],
    context: &mut ImportContext,
) -> Option<(SourceFile, String)> {
    let map = map::match_names(names);
    let is_csv = TableFormat::infer(&file.bytes) == TableFormat::Csv;
    let list_column = if is_csv { list_of_spans(names) } else { None };
    let has_parents_and_times = [StepField::Id, StepField::Parent, StepField::Start, StepField::End]
        .iter()
        .all(|field| map.contains_key(field));
    let has_spans = has_parents_and_times || have_span_fields(names) || list_column.is_some();
    if TablePreset::find(names).is_some() || !has_spans {
        return None;
    }

    let (column_names, span_keys) = select_columns(&map, names, is_csv);

    // Problems are reported only once the table is known to hold spans.
    let mut scratch = ImportContext { decimal: context.decimal, ..ImportContext::default() };
    let mut rows = read_rows(file, &column_names, is_csv, &mut scratch);
    if rows.is_empty() {
        return None;
    }
    let kind_column_name = list_column.or_else(|| kind_column(&column_names, &rows))?.clone();

    if is_csv {
        remove_thousands_separators(file, &column_names, &mut rows, &mut scratch);
    }
    for problem in scratch.problems.list() {
        context.problems.push(problem.clone());
    }
    context.take_notes(&mut scratch);

    let spans = rows.into_iter().map(|(line, cells)| {
        let span = span_keys.iter().cloned().zip(cells).filter(|(_, cell)| !cell.is_null()).collect();
        (line, span)
    });
    Some((nested::as_lines(file, spans), kind_column_name))
}

/// Returns the names of the columns that are read, and the key that each of them gets in a span.
fn select_columns(map: &map::Map, names: &[String], is_csv: bool) -> (Vec<String>, Vec<String>) {
    let mut column_names = Vec::new();
    let mut span_keys = Vec::new();
    for name in names {
        if let Some(key) = span_key(map, name, is_csv) {
            column_names.push(name.clone());
            span_keys.push(key);
        }
    }
    (column_names, span_keys)
}

/// Returns the key that a column gets in a span, or `None` if the column is not read.
fn span_key(map: &map::Map, name: &str, is_csv: bool) -> Option<String> {
    // A spreadsheet may have changed the case of the names of attributes.
    let known = [name.to_owned(), name.to_lowercase()].into_iter().find(|name| observations::is_read(name));
    if known.is_some() {
        return known;
    }
    if let Some(key) = mapped_key(map, name) {
        return Some(key.to_owned());
    }
    // Any column of a CSV file is kept, because its cells may hold attributes or spans as text.
    (is_csv || counts_tokens(name)).then(|| name.to_owned())
}

/// Returns the first column with the kinds of spans, or else the first with their attributes.
fn kind_column<'a>(names: &'a [String], rows: &[SpanRow]) -> Option<&'a String> {
    let mut columns = 0..names.len();
    let with_kinds = columns.clone().find(|&column| has_kinds(&names[column], column, rows));
    let column = with_kinds.or_else(|| columns.find(|&column| has_attributes(&names[column], column, rows)))?;
    Some(&names[column])
}

/// Returns true if a column has a name such as `type`, and one of its cells names a kind of span.
fn has_kinds(name: &str, column: usize, rows: &[SpanRow]) -> bool {
    let mut texts = rows.iter().filter_map(|(_, row)| row[column].as_str());
    KIND_COLUMN_NAMES.contains(&&*map::plain(name))
        && texts.any(|word| SpanKind::from_word(word.trim_matches('"')).is_some())
}

/// Returns true if a column holds span attributes, judging by its name or by the keys of the objects in its cells.
fn has_attributes(name: &str, column: usize, rows: &[SpanRow]) -> bool {
    let mut keys = rows.iter().filter_map(|(_, row)| row[column].as_object()).flat_map(|object| object.keys());
    name.to_lowercase().contains("attributes")
        || is_standard_attribute(name)
        || keys.any(|key| is_standard_attribute(key))
}

fn is_standard_attribute(name: &str) -> bool {
    ["gen_ai", "llm.", "openinference"].iter().any(|prefix| name.contains(prefix))
}

/// The line and the cells of a row.
type SpanRow = (u32, Vec<Value>);

/// Returns the wanted cells of each row. A CSV cell can hold attributes or spans, in JSON or Python notation.
fn read_rows(file: &SourceFile, wanted: &[String], is_csv: bool, context: &mut ImportContext) -> Vec<SpanRow> {
    if !is_csv {
        let table = table::read(file, wanted, context);
        let cells = |row| (0..wanted.len()).map(|column| cell_value(table.cell(row, column))).collect();
        return table.positions.iter().enumerate().map(|(row, &line)| (line, cells(row))).collect();
    }

    let Some((names, rows)) = table::text_rows(file, context) else { return Vec::new() };
    let columns: Vec<usize> = wanted.iter().filter_map(|name| names.iter().position(|other| other == name)).collect();
    rows.into_iter()
        .map(|(line, cells)| (line, columns.iter().map(|&column| text_value(&cells[column])).collect()))
        .collect()
}

fn cell_value(cell: &CellValue) -> Value {
    if cell.is_word_for_nothing() { Value::Null } else { cell.text().map_or(Value::Null, Value::from) }
}

/// Returns the value of a CSV cell, with an object or a list parsed.
fn text_value(text: &str) -> Value {
    if text.starts_with(['{', '['])
        && let Some(inner) = literal(text)
    {
        inner
    } else if text.len() > MAX_CELL_TEXT {
        // `CellValue::from_text` would drop a text of this length.
        text.into()
    } else {
        cell_value(&CellValue::from_text(text))
    }
}

/// Removes the thousands separators from columns of tokens. Counts are whole, so `2.500` and `2,500` are both 2500.
fn remove_thousands_separators(file: &SourceFile, names: &[String], rows: &mut [SpanRow], context: &mut ImportContext) {
    for (column_index, name) in names.iter().enumerate().filter(|(_, name)| counts_tokens(name)) {
        let cells: Vec<CellValue> = rows.iter().map(|(_, row)| number_cell(&row[column_index])).collect();
        let notation = Commas::infer(&cells, None, context.decimal).of_counts(&cells).or_thousands();
        if let Some(message) = notation.in_words(name) {
            context.remark("number-notation", format!("{}: {message}", file.path));
        }

        for ((_, row), cell) in rows.iter_mut().zip(&cells) {
            if let Some(text) = notation.plain(cell).text() {
                row[column_index] = text.into();
            }
        }
    }
}

/// Returns a text that starts with a digit as a cell, and an empty cell for any other value.
fn number_cell(value: &Value) -> CellValue {
    let text = value.as_str().filter(|text| text.starts_with(|c: char| c.is_ascii_digit()));
    text.map_or(CellValue::Nothing, CellValue::from_text)
}

/// Returns the key in a span for the field that a column is mapped to.
fn mapped_key(map: &map::Map, name: &str) -> Option<&'static str> {
    let (field, _) = map.iter().find(|(_, column)| column.name == name)?;
    SPAN_KEYS.iter().find(|(known, _)| known == field).map(|(_, key)| *key)
}
