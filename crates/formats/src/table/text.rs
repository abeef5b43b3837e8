//! Reads tables in CSV and JSON as people and programs write them: with comments or a title above the header, or
//! with Python's `NaN`.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::de::{Deserializer, Error, SeqAccess, Visitor};
use serde_json::{Map, Value};

use super::cells::{CellValue, DataTable, MAX_COLUMNS};
use crate::table::cells::with_plain_spaces;
use crate::table::encoding::{SAVE_AS_UTF8, UTF8_MARK, unmarked};
use crate::table::json::{MAX_LINE, first_whole_line, message_of, value_of, without_nan};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::totals::{self, TotalRow};

/// Number of objects from which the names of the columns are collected.
const ROWS_FOR_NAMES: usize = 1000;
/// A table that is read as text may have at most this many cells.
const MAX_TEXT_CELLS: usize = 2_000_000;
/// Nesting depth to which fields of inner objects are columns: `usage.input_tokens`. Usage is read at any depth.
const MAX_NESTING: usize = 4;
/// Longest name of a column, bytes; longer ones are skipped.
const MAX_NAME: usize = 200;
/// Last line of a table that was copied from a chat or a Markdown file.
const CODE_FENCE: &[u8] = b"```";
/// At most this many lines may precede the names of the columns.
const MAX_PREAMBLE: usize = 1000;

/// Returns the names of the columns of a CSV file.
pub(super) fn csv_names(bytes: &[u8]) -> Result<Vec<String>, String> {
    let text = CsvText::new(bytes);
    let mut reader = text.reader();
    let names = reader.byte_headers().map_err(|error| format!("not CSV: {error}"))?;
    if names.len() > MAX_COLUMNS {
        return Err("more than 10,000 columns, which is the limit".to_owned());
    }
    if names.iter().all(<[u8]>::is_empty) {
        return Err("the file is empty".to_owned());
    }
    Ok(names.iter().map(|name| with_plain_spaces(String::from_utf8_lossy(name).trim()).into_owned()).collect())
}

/// CSV text in UTF-8, with the position of its header (the line with the names of the columns).
struct CsvText<'a> {
    text: Cow<'a, [u8]>,
    /// Byte offset of the header.
    start: usize,
    /// Number of lines before the header.
    skipped: usize,
    separator: u8,
}

impl CsvText<'_> {
    /// Finds the header. It may follow comments, which begin with `#`, a line such as `sep=;`, which spreadsheets
    /// write, and a title.
    fn new(bytes: &[u8]) -> CsvText<'_> {
        let text = with_line_feeds(bytes);

        let mut start = 0;
        let mut skipped = 0;
        let mut declared_separator = None;
        let lines: Vec<&[u8]> = text.split(|&byte| byte == b'\n').take(MAX_PREAMBLE).collect();
        for (index, line) in lines.iter().enumerate() {
            let next_filled_line =
                lines.iter().skip(index + 1).copied().find(|line| !FilledCells::in_line(line).is_empty());
            if let Some(separator) = parse_separator_declaration(line) {
                declared_separator = Some(separator);
            } else if !is_comment(line, next_filled_line) && !is_blank_or_title(line, next_filled_line) {
                break;
            }
            start += line.len() + 1;
            skipped += 1;
        }

        let separator = declared_separator.unwrap_or_else(|| separator_of(first_nonblank_line(&text, start)));
        CsvText { start: start.min(text.len()), text, skipped, separator }
    }

    /// Returns the number of the line in the file at which a row starts.
    fn line_of(&self, row: &csv::ByteRecord) -> usize {
        let Some(position) = row.position() else { return 0 };
        // The position that the reader reports lies before any line breaks that precede the row.
        let rest = self.text.get(self.start + position.byte() as usize..).unwrap_or_default();
        let breaks = rest.iter().take_while(|byte| b"\r\n".contains(byte)).filter(|byte| **byte == b'\n').count();
        self.skipped + position.line() as usize + breaks
    }

    fn reader(&self) -> csv::Reader<&[u8]> {
        let text = self.text.get(self.start..).unwrap_or_default();
        csv::ReaderBuilder::new().delimiter(self.separator).flexible(true).from_reader(text)
    }
}

/// Returns the first line from the byte offset `start` on that is not blank, or an empty line if there is none.
fn first_nonblank_line(text: &[u8], start: usize) -> &[u8] {
    let mut lines = text.get(start..).unwrap_or_default().split(|&byte| byte == b'\n');
    lines.find(|line| !line.trim_ascii().is_empty()).unwrap_or_default()
}

/// Returns text in UTF-8 whose lines end in line feeds.
pub(super) fn with_line_feeds(bytes: &[u8]) -> Cow<'_, [u8]> {
    let mut text = unmarked(bytes);
    if !text.contains(&b'\n') && text.contains(&b'\r') {
        // Old Macintosh programs end their lines with a carriage return alone.
        for byte in text.to_mut().iter_mut().filter(|byte| **byte == b'\r') {
            *byte = b'\n';
        }
    }
    text
}

/// Returns the separator that a line such as `sep=;` declares.
fn parse_separator_declaration(line: &[u8]) -> Option<u8> {
    match unquoted(line.trim_ascii()).strip_prefix(b"sep=")? {
        // A declared tab was trimmed away with the other white space.
        [] => Some(b'\t'),
        [separator] => Some(*separator),
        _ => None,
    }
}

/// Returns true if a line starts with `#` and is not a header. A header has several cells, as many as the `next` line.
fn is_comment(line: &[u8], next: Option<&[u8]>) -> bool {
    let separator = separator_of(line);
    let separators = count_separators(line, separator);
    let is_header = separators > 0 && next.is_some_and(|next| count_separators(next, separator) == separators);
    line.trim_ascii().starts_with(b"#") && !is_header
}

/// Returns true for a line without content, and for a title. A title fills only the first cell, while the `next` line
/// fills a later cell.
fn is_blank_or_title(line: &[u8], next: Option<&[u8]>) -> bool {
    let filled = FilledCells::in_line(line);
    let fills_only_first = filled.first && !filled.any_later;
    let next_fills_later = next.is_some_and(|next| FilledCells::in_line(next).any_later);
    filled.is_empty() || (fills_only_first && next_fills_later)
}

/// Which cells of a line have content.
struct FilledCells {
    first: bool,
    any_later: bool,
}

impl FilledCells {
    fn in_line(line: &[u8]) -> FilledCells {
        let separator = separator_of(line);
        let mut is_quoted = false;
        let mut cells = line.split(|&byte| {
            if byte == b'"' {
                is_quoted = !is_quoted;
            }
            byte == separator && !is_quoted
        });

        let is_filled = |cell: &[u8]| !unquoted(cell.trim_ascii()).trim_ascii().is_empty();
        let first = cells.next().is_some_and(is_filled);
        FilledCells { first, any_later: cells.any(is_filled) }
    }

    fn is_empty(&self) -> bool {
        !self.first && !self.any_later
    }
}

fn unquoted(text: &[u8]) -> &[u8] {
    text.strip_prefix(b"\"").and_then(|text| text.strip_suffix(b"\"")).unwrap_or(text)
}

fn count_separators(line: &[u8], separator: u8) -> usize {
    line.split(|&byte| byte == separator).count() - 1
}

/// Returns the separator that occurs most often in a line.
pub(super) fn separator_of(line: &[u8]) -> u8 {
    // `max_by_key` returns the last of equal counts, which is the comma.
    b"\t;,".iter().copied().max_by_key(|&separator| count_separators(line, separator)).unwrap_or(b',')
}

/// Reads columns of a CSV file. Reports rows with a wrong number of values and skips them.
pub(super) fn read_csv(file: &SourceFile, wanted: &[String], context: &mut ImportContext) -> DataTable {
    let mut table = DataTable::new(wanted.len());
    let Ok(names) = csv_names(&file.bytes) else { return table };
    let text = CsvText::new(&file.bytes);
    table.separator = Some(text.separator);
    let columns: Vec<Option<usize>> =
        wanted.iter().map(|wanted| names.iter().position(|name| name == wanted)).collect();

    let mut reader = text.reader();
    let mut row = csv::ByteRecord::new();
    loop {
        match reader.read_byte_record(&mut row) {
            Ok(true) => {}
            Ok(false) => return table,
            Err(error) => {
                context.bad(&file.path, 0, "", format!("not CSV: {error}"), "a table in CSV");
                return table;
            }
        }
        if row.iter().all(|cell| cell.trim_ascii().is_empty()) {
            // An empty line, whatever spaces and separators it has.
            continue;
        }

        let line = text.line_of(&row);
        if row.len() != names.len() {
            // A row with the right number of values is data, even if it starts with `#`.
            let is_comment_or_fence = row.get(0).is_some_and(|cell| cell.starts_with(b"#") || cell == CODE_FENCE);
            if is_comment_or_fence {
                continue;
            }
            let message = format!("{} values for {} columns", row.len(), names.len());
            context.bad(&file.path, line, "", message, "one value for each name in the first line");
            continue;
        }

        if let Some(label) = totals::label(row.iter().filter_map(|cell| std::str::from_utf8(cell).ok())) {
            table.totals.push(TotalRow { line: line as u32, label });
        }
        let cells = columns.iter().map(|column| match column.and_then(|column| row.get(column)) {
            Some(cell) => CellValue::from_any_text(&String::from_utf8_lossy(cell)),
            None => CellValue::Nothing,
        });
        if let Err(message) = table.push_row(line, cells) {
            context.bad(&file.path, line, "", message, "a smaller table");
            return table;
        }
    }
}

/// The line number of a row in the file, and the texts of the row's cells.
pub(crate) type TextRow = (u32, Vec<String>);

/// Reads the rows of a CSV file as `width` texts each.
pub(super) fn csv_rows(file: &SourceFile, width: usize, context: &mut ImportContext) -> Vec<TextRow> {
    let text = CsvText::new(&file.bytes);
    let mut rows: Vec<TextRow> = Vec::new();
    // A flexible reader of bytes in memory has no errors.
    for row in text.reader().byte_records().flatten() {
        let line = text.line_of(&row);
        if rows.len() * width + row.len() > MAX_TEXT_CELLS {
            context.bad(&file.path, line, "", "more than 2 million cells, which is the limit", "a smaller table");
            break;
        }

        let mut cells: Vec<String> = row.iter().map(|cell| String::from_utf8_lossy(cell).trim().to_owned()).collect();
        // Short rows are valid here, so a comment needs a space after the `#`. A row that starts with `#12` is data.
        let is_comment = row.len() != width && row.as_slice().starts_with(b"# ");
        if is_comment || row.as_slice() == CODE_FENCE || cells.iter().all(String::is_empty) {
            continue;
        }

        if cells.iter().skip(width).any(|cell| !cell.is_empty()) {
            let message = format!("{} values for {width} columns", cells.len());
            context.bad(&file.path, line, "", message, "quotes around a value that contains the separator");
        } else {
            cells.resize(width, String::new());
            rows.push((line as u32, cells));
        }
    }

    // Drop the rows of totals at the end of the table.
    while let Some((line, _)) = rows.pop_if(|(_, cells)| totals::is_label_and_figures(cells)) {
        context.remark("total-rows", format!("{}: {}", file.path, totals::left_out(&[line])));
    }
    rows
}

/// Returns the names of the columns of a JSON file, in the order of the first rows.
pub(super) fn json_names(bytes: &[u8]) -> Vec<String> {
    let mut names = Vec::new();
    let mut known = BTreeSet::new();
    let mut rows = 0;
    each_row(bytes, &mut |_, row| {
        flatten(row.as_ref().unwrap_or(&Value::Null), &mut String::new(), 0, &mut |name, _| {
            if names.len() < MAX_COLUMNS && known.insert(name.to_owned()) {
                names.push(name.to_owned());
            }
        });
        rows += 1;
        // Continue until enough rows have been seen.
        rows < ROWS_FOR_NAMES
    });
    names
}

/// Returns the names of the columns of the first object, from the start of a file.
pub(super) fn json_names_of_head(start: &[u8]) -> Vec<String> {
    let trimmed = start.strip_prefix(UTF8_MARK).unwrap_or(start).trim_ascii_start();
    let repaired = without_nan(trimmed);
    let json = repaired.as_deref().unwrap_or(trimmed);
    let objects = json.strip_prefix(b"[").unwrap_or(json);
    match serde_json::Deserializer::from_slice(objects).into_iter::<Value>().next() {
        Some(Ok(first_object)) => field_names(&first_object),
        _ => first_whole_line(json).and_then(|line| value_of(line).ok()).map_or_else(Vec::new, |row| field_names(&row)),
    }
}

/// Returns the names of the columns of one object.
pub(super) fn field_names(row: &Value) -> Vec<String> {
    let mut names = Vec::new();
    flatten(row, &mut String::new(), 0, &mut |name, _| {
        if names.len() < MAX_COLUMNS {
            names.push(name.to_owned());
        }
    });
    names
}

/// Reads columns of a JSON file: a list of objects, or a sequence of objects. Reports other values and skips them.
pub(super) fn read_json(file: &SourceFile, wanted: &[String], context: &mut ImportContext) -> DataTable {
    let indices: BTreeMap<&str, usize> =
        wanted.iter().enumerate().map(|(index, name)| (name.as_str(), index)).collect();
    let mut table = DataTable::new(wanted.len());
    each_row(&file.bytes, &mut |position, row| {
        // An invalid row is skipped. Only a full table stops the reading.
        let mut is_full = false;
        match row {
            Ok(object @ Value::Object(_)) => {
                if let Err(message) = push_object(&mut table, position, &object, &indices, wanted.len()) {
                    context.bad(&file.path, position, "", message, "a smaller table");
                    is_full = true;
                }
            }
            Ok(_) => context.bad(&file.path, position, "", "not an object", "an object a row"),
            Err(message) => context.bad(&file.path, position, "", message, "an object a row"),
        }
        !is_full
    });
    table
}

/// Adds a JSON object as a row to a table of `width` columns. `indices` maps the paths of fields to their columns.
/// Fails if the table is full.
fn push_object(
    table: &mut DataTable,
    position: usize,
    object: &Value,
    indices: &BTreeMap<&str, usize>,
    width: usize,
) -> Result<(), String> {
    let texts = object.as_object().into_iter().flat_map(Map::values).filter_map(Value::as_str);
    if let Some(label) = totals::label(texts) {
        table.totals.push(TotalRow { line: position as u32, label });
    }

    let mut cells = vec![CellValue::Nothing; width];
    flatten(object, &mut String::new(), 0, &mut |name, value| {
        if let Some(cell) = indices.get(name).and_then(|&index| cells.get_mut(index)) {
            *cell = match value {
                Value::Array(entries) if name.contains("usage") => cell_of_usage_list(entries),
                _ => cell_of(value),
            };
        }
    });
    table.push_row(position, cells)
}

/// Keeps a list in a usage object as JSON text, because it holds counts. Anthropic's iterations of the type `message`
/// only repeat the usage, and would make the text too long for a cell.
fn cell_of_usage_list(entries: &[Value]) -> CellValue {
    let kept: Vec<Value> = entries.iter().filter(|entry| entry["type"] != "message").cloned().collect();
    if kept.is_empty() { CellValue::Nothing } else { CellValue::from_any_text(&Value::Array(kept).to_string()) }
}

fn cell_of(value: &Value) -> CellValue {
    match value {
        Value::Bool(flag) => CellValue::Int(i64::from(*flag)),
        Value::Number(number) => match number.as_i64() {
            Some(whole) => CellValue::Int(whole),
            None => number.as_f64().map_or(CellValue::Nothing, CellValue::from_number),
        },
        Value::String(text) => CellValue::from_any_text(text),
        // A list with content becomes a hash, so that equal lists give equal cells.
        Value::Array(items) if items.iter().any(|item| !cell_of(item).is_nothing()) => {
            CellValue::stand_in(&value.to_string())
        }
        Value::Null | Value::Array(_) | Value::Object(_) => CellValue::Nothing,
    }
}

/// Calls `each` for the fields of an object and of its inner objects, with paths such as `usage.input_tokens`. `path`
/// and `depth` locate `value` in the outermost object, so callers pass an empty string and 0.
pub(super) fn flatten(value: &Value, path: &mut String, depth: usize, each: &mut dyn FnMut(&str, &Value)) {
    let Value::Object(map) = value else { return };
    for (key, value) in map {
        let length = path.len();
        if length + key.len() > MAX_NAME {
            continue;
        }
        path.push_str(key);
        if value.is_object() && (depth + 1 < MAX_NESTING || path.contains("usage") || holds_usage(value)) {
            path.push('.');
            flatten(value, path, depth + 1, each);
        } else {
            each(path, value);
        }
        path.truncate(length);
    }
}

fn holds_usage(value: &Value) -> bool {
    let mut objects = value.as_object().into_iter().flatten().filter(|(_, inner)| inner.is_object());
    objects.any(|(key, inner)| key.contains("usage") || holds_usage(inner))
}

/// Calls `each` for the rows of a JSON file with their positions, until it returns false. Rows are lines, elements of a
/// list, or objects of several lines.
fn each_row(bytes: &[u8], each: &mut dyn FnMut(usize, Result<Value, String>) -> bool) {
    let bytes = bytes.strip_prefix(UTF8_MARK).unwrap_or(bytes);
    let repaired = without_nan(bytes);
    let bytes = repaired.as_deref().unwrap_or(bytes);

    if bytes.trim_ascii_start().starts_with(b"[") {
        each_element(bytes, each);
    } else if is_json_lines(bytes) {
        each_line(bytes, each);
    } else {
        each_multiline_value(bytes, each);
    }
}

/// Adds advice to the message of the JSON parser if the text is in another encoding.
fn advised(message: String, text: &[u8]) -> String {
    let is_other_encoding = str::from_utf8(text).is_err_and(|error| error.error_len().is_some());
    if is_other_encoding { format!("{message}; {SAVE_AS_UTF8}") } else { message }
}

/// Returns true if each line is a record, or if there is only one line. Otherwise, objects may span several lines.
fn is_json_lines(bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty());
    first_whole_line(bytes).is_some() || lines.nth(1).is_none()
}

/// Calls `each` for the value on every line that is not blank.
fn each_line(bytes: &[u8], each: &mut dyn FnMut(usize, Result<Value, String>) -> bool) {
    for (index, line) in bytes.split(|&byte| byte == b'\n').enumerate() {
        if line.trim_ascii().is_empty() {
            continue;
        }
        let row = if line.len() > MAX_LINE {
            Err("a line longer than 64 MiB, which is the limit".to_owned())
        } else {
            value_of(line).map_err(|error| advised(message_of(&error), line))
        };
        if !each(index + 1, row) {
            return;
        }
    }
}

/// Calls `each` for the values of a sequence in which line breaks have no meaning.
fn each_multiline_value(bytes: &[u8], each: &mut dyn FnMut(usize, Result<Value, String>) -> bool) {
    for (index, row) in serde_json::Deserializer::from_slice(bytes).into_iter::<Value>().enumerate() {
        if !each(index + 1, row.map_err(|error| advised(error.to_string(), bytes))) {
            return;
        }
    }
}

/// Calls `each` for the elements of a list without holding the whole list in memory.
fn each_element(bytes: &[u8], each: &mut dyn FnMut(usize, Result<Value, String>) -> bool) {
    let mut count = 0;
    let mut has_stopped = false;
    let mut count_and_call = |value| {
        count += 1;
        has_stopped = !each(count, Ok(value));
        !has_stopped
    };

    let mut source = serde_json::Deserializer::from_slice(bytes);
    let read = source.deserialize_seq(Elements(&mut count_and_call)).and_then(|()| source.end());
    if let Err(error) = read
        && !has_stopped
    {
        each(count + 1, Err(advised(format!("not JSON: {error}"), bytes)));
    }
}

/// Passes each element of a JSON list to a function, until that returns false.
struct Elements<'a>(&'a mut dyn FnMut(Value) -> bool);

impl<'de> Visitor<'de> for Elements<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of objects")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<(), A::Error> {
        while let Some(element) = elements.next_element()? {
            if !(self.0)(element) {
                // An error is the only way to stop the parser early. `each_element` does not report it.
                return Err(A::Error::custom("enough"));
            }
        }
        Ok(())
    }
}
