//! The records of a file as JSON values, whatever its format: JSON, a table, or a log in text.
//!
//! A log in text is read entry by entry. An *entry* is one line, or several lines if a JSON object spans them. A record
//! of such a log consists of one or more entries.

use serde_json::{Map, Value};

use super::blocks::Blocks;
use super::{headerless, text};
use crate::table::{self, CellValue, ImportContext, SourceFile, TableFormat, json};
use crate::trace::import::spans::position::values;

/// Number of lines that are examined to distinguish a text log from a table.
const MAX_EXAMINED_LINES: usize = 50;
/// Number of bytes at the start of a file from which those lines are taken.
const HEAD_BYTES: usize = 64 << 10;
/// Lines of titles and comments that may precede the header of a table.
const MAX_TITLE_LINES: usize = 10;
/// Characters that are typical of the lines of a log, and unusual in the header of a table.
const LOG_PUNCTUATION: [char; 3] = [':', '=', '{'];

/// A top-level value of a file. If the whole file is one list, each element is a record.
pub(in crate::trace::import) struct Record {
    /// Its line, or its number if the format has no lines.
    pub(super) line: u32,
    pub(super) value: Value,
}

/// The records of a file.
#[derive(Default)]
pub(in crate::trace::import) struct Records {
    pub(in crate::trace::import) list: Vec<Record>,
    /// The separator of a CSV file, on which the meaning of a decimal comma depends.
    pub(in crate::trace::import) separator: Option<u8>,
}

/// Reads the records of a file. `paths` are the paths that the caller will look up in the records.
pub(in crate::trace::import) fn read(file: &SourceFile, paths: &[&str], context: &mut ImportContext) -> Records {
    let head = String::from_utf8_lossy(&file.bytes[..file.bytes.len().min(HEAD_BYTES)]);
    let list = match TableFormat::infer(&file.bytes) {
        TableFormat::Json if !starts_with_tag(&head) => from_json(file, context),
        TableFormat::Json => from_text(&json::text_of(file, context)),
        TableFormat::Csv if is_text_log(&head) && !headerless::is_meant(&head, paths) => {
            from_text(&json::text_of(file, context))
        }
        TableFormat::Csv | TableFormat::Parquet => return from_table(file, paths, context).unwrap_or_default(),
    };
    Records { list, separator: None }
}

/// Returns the whole lines in the first megabytes of a file with one record per line. Returns `None` for a file that
/// is smaller than the sample or has another form.
pub(in crate::trace::import) fn sample(file: &SourceFile) -> Option<SourceFile> {
    const SAMPLE_BYTES: usize = 4 << 20;
    let start = file.bytes.get(..SAMPLE_BYTES)?;
    let has_lines = match TableFormat::infer(start) {
        TableFormat::Json => json::first_whole_line(start).is_some(),
        // Workbooks and UTF-16 tables contain NUL bytes, and cannot be cut at a line feed.
        TableFormat::Csv => !start.contains(&0),
        TableFormat::Parquet => false,
    };

    let length = memchr::memrchr(b'\n', start)?;
    has_lines.then(|| SourceFile { path: file.path.clone(), bytes: start[..=length].to_vec() })
}

/// Returns true for JSON lines among which a logger has written lines with its time stamp.
pub(in crate::trace::import) fn has_logger_lines(bytes: &[u8]) -> bool {
    bytes.trim_ascii_start().starts_with(b"{") && bytes.split(|&byte| byte == b'\n').any(is_logger_line)
}

fn is_logger_line(line: &[u8]) -> bool {
    !line.starts_with(b"{") && text::stamp(&String::from_utf8_lossy(line)).is_some()
}

/// Returns true for a text that starts like `[INFO]` or `[2026-03-02 ..]`, and not like a list in JSON.
fn starts_with_tag(head: &str) -> bool {
    head.trim_start().strip_prefix('[').is_some_and(|rest| rest.starts_with(char::is_alphanumeric))
}

/// Returns true for text that is not a table with a header.
fn is_text_log(head: &str) -> bool {
    // Workbooks and UTF-16 tables contain NUL bytes.
    if head.contains('\0') {
        return false;
    }

    let lines: Vec<&str> =
        head.split(['\n', '\r']).filter(|line| !line.trim().is_empty()).take(MAX_EXAMINED_LINES).collect();
    let Some(first_line) = lines.first() else { return false };
    if text::stamp(first_line).is_some() {
        return true;
    }

    let is_table = [',', ';', '\t'].into_iter().any(|separator| has_header(&lines, separator));
    !is_table && lines.iter().any(|line| line.contains(LOG_PUNCTUATION))
}

/// Returns true if one of the first lines is the header of a table. A title may precede the header.
fn has_header(lines: &[&str], separator: char) -> bool {
    lines.windows(2).take(MAX_TITLE_LINES).any(|pair| is_header(pair[0], pair[1], separator))
}

/// Returns true if `line` looks like the header of a table whose first row is `next`.
fn is_header(line: &str, next: &str, separator: char) -> bool {
    let separators = line.matches(separator).count();
    if separators == 0 || line.contains(LOG_PUNCTUATION) {
        return false;
    }

    // A row with a quoted cell may continue on further lines, so its separators cannot be counted.
    next.matches(separator).count() >= separators || next.contains('"')
}

/// Reads a JSON document or JSON lines. Problems are held back until it is clear that the file is not a text log.
fn from_json(file: &SourceFile, context: &mut ImportContext) -> Vec<Record> {
    let mut records = Vec::new();
    let mut tentative = ImportContext::default();
    values(file, &mut tentative, |line, value, _| match value {
        // Line 0 means that the file is a single document.
        Value::Array(list) if line == 0 => records.extend((1..).zip(list).map(|(line, value)| Record { line, value })),
        value => records.push(Record { line: line.max(1) as u32, value }),
    });

    // Programs print other text or Python dictionaries between their JSON records; such a file is read as a text log.
    // An invalid line that looks like JSON means that the file is damaged, and is reported.
    let content = json::repair(&file.bytes);
    let lines: Vec<&str> = content.lines().collect();
    let problems = tentative.problems.list();
    if !problems.is_empty() && problems.iter().all(|problem| is_plain_line(&lines, problem.line)) {
        return from_text(&content);
    }

    context.problems.append(tentative.problems);
    context.notes.append(&mut tentative.notes);
    records
}

/// Returns true if the line with this number, counted from 1, is not meant as JSON.
fn is_plain_line(lines: &[&str], number: u32) -> bool {
    let Some(line) = (number as usize).checked_sub(1).and_then(|index| lines.get(index)) else { return false };
    let is_python_dictionary = line.starts_with("{'");
    is_python_dictionary || !line.trim_start().starts_with(['{', '}', '[', ']', '"'])
}

/// Reads a CSV or Parquet table. Each row becomes an object whose keys are the names of the columns.
fn from_table(file: &SourceFile, paths: &[&str], context: &mut ImportContext) -> Option<Records> {
    let names = table::names(file, context)?;
    let mut tentative = ImportContext::default();
    let table = table::read(file, &names, &mut tentative);
    let separator = table.separator;
    if headerless::is_headerless(file, &names) {
        let list = headerless::rows(file, context).into_iter().map(|(line, value)| Record { line, value }).collect();
        return Some(Records { list, separator });
    }

    // The table reader drops long cells. If they are needed, a valid CSV file is read a second time.
    let needs_second_pass = needs_long_cells(paths, &names) && TableFormat::infer(&file.bytes) == TableFormat::Csv;
    if needs_second_pass
        && tentative.problems.is_empty()
        && let Some(list) = from_whole_cells(file)
    {
        return Some(Records { list, separator });
    }

    context.problems.append(tentative.problems);
    Some(Records { list: rows_as_records(&table, &names), separator })
}

/// Returns true if the caller may look inside a long cell: it has named no paths, or a path that is not a column.
fn needs_long_cells(paths: &[&str], column_names: &[String]) -> bool {
    let is_column = |path: &&str| column_names.iter().any(|name| name == path);
    paths.is_empty() || !paths.iter().all(is_column)
}

/// Converts each row of a table to an object whose keys are `names`.
fn rows_as_records(table: &table::DataTable, names: &[String]) -> Vec<Record> {
    let mut records = Vec::new();
    for (row, &line) in table.positions.iter().enumerate() {
        let cells = names.iter().enumerate().map(|(column, name)| (name.clone(), value_of(table.cell(row, column))));
        records.push(Record { line, value: Value::Object(cells.collect()) });
    }
    records
}

/// Reads CSV with cells of any length. Returns `None` if that fails, for example because the file is too large.
fn from_whole_cells(file: &SourceFile) -> Option<Vec<Record>> {
    let mut tentative = ImportContext::default();
    let (names, rows) = table::text_rows(file, &mut tentative)?;

    let mut list = Vec::new();
    for (line, cells) in rows {
        let cells = names.iter().cloned().zip(cells.into_iter().map(Value::from));
        list.push(Record { line, value: Value::Object(cells.collect()) });
    }
    tentative.problems.is_empty().then_some(list)
}

fn value_of(cell: &CellValue) -> Value {
    match cell {
        CellValue::Int(number) => (*number).into(),
        CellValue::Number(number) => (*number).into(),
        other => other.text().into(),
    }
}

/// Reads a log in text. If its records start with a time stamp, a line without one continues the record above it.
fn from_text(content: &str) -> Vec<Record> {
    // With the line ends of old Macs, the whole log would be one record.
    if content.contains('\r') && !content.contains('\n') {
        return from_text(&content.replace('\r', "\n"));
    }

    let mut log = TextLog { records: Vec::new(), blocks: Blocks::detect(content) };
    let mut rest = content;
    let mut line_number = 1;
    while !rest.is_empty() {
        let (entry, object) = next_entry(rest);
        log.add(entry, object, line_number);
        line_number += entry.matches('\n').count() as u32;
        rest = &rest[entry.len()..];
    }
    log.records.into_iter().map(|record| Record { line: record.line, value: Value::Object(record.keys) }).collect()
}

/// A record of a text log, to which further entries may be added.
struct TextRecord {
    /// The line on which the record starts.
    line: u32,
    keys: Map<String, Value>,
}

/// Groups the entries of a text log into records.
struct TextLog<'a> {
    records: Vec<TextRecord>,
    /// Finds the starts of records if the log consists of blocks, whose time stamp is not on their first line.
    blocks: Option<Blocks<'a>>,
}

impl<'a> TextLog<'a> {
    /// Adds an entry to the latest record, or starts a new record with it. `object` is the object in the entry.
    fn add(&mut self, entry: &'a str, object: Option<Map<String, Value>>, line: u32) {
        let stamp = text::stamp(entry);
        // Blank entries are passed on too, because the search for blocks must see every entry.
        let continues_record = self.advance_to(entry, stamp.is_some());
        if entry.trim().is_empty() {
            return;
        }

        // A line of JSON always starts a new record.
        let is_json_line = entry.starts_with('{') && entry.trim_end().lines().count() == 1;
        if is_json_line || !continues_record {
            self.records.push(TextRecord { line, keys: reserved_keys() });
        }
        if let Some(record) = self.records.last_mut() {
            add_entry(entry, stamp, object, &mut record.keys);
        }
    }

    /// Passes the next entry to the search for blocks, if there is one. Returns true if the entry continues the latest
    /// record.
    fn advance_to(&mut self, entry: &'a str, is_stamped: bool) -> bool {
        if let Some(blocks) = &mut self.blocks {
            let starts_block = blocks.starts_block(entry, is_stamped);
            return !starts_block && !self.records.is_empty();
        }
        let follows_stamped_record =
            self.records.last().is_some_and(|record| record.keys.contains_key(text::STAMP_KEY));
        follows_stamped_record && !is_stamped
    }
}

/// Returns the keys that every record of a text log has. They are inserted first, so that a labelled value in the text,
/// such as `line=5`, cannot take their names.
fn reserved_keys() -> Map<String, Value> {
    let mut keys = Map::new();
    keys.insert(text::LINE_KEY.to_owned(), "".into());
    keys.insert(text::NUMBERS_KEY.to_owned(), Value::Array(Vec::new()));
    keys
}

/// Returns the offset just after the first line feed at or after `from`, or else the length of `text`.
fn end_of_line(text: &str, from: usize) -> usize {
    text[from..].find('\n').map_or(text.len(), |at| from + at + 1)
}

/// Returns the entry with which `text` starts, and the object in that entry if there is one.
fn next_entry(text: &str) -> (&str, Option<Map<String, Value>>) {
    let line = &text[..end_of_line(text, 0)];
    let Some(brace) = line.find('{') else { return (line, None) };

    let mut stream = serde_json::Deserializer::from_str(&text[brace..]).into_iter::<Map<String, Value>>();
    match stream.next() {
        Some(Ok(object)) => (&text[..end_of_line(text, brace + stream.byte_offset())], Some(object)),
        _ => (line, text::embedded_object(line)),
    }
}

/// Adds the time stamp, the object and the labelled values of an entry to the keys of its record.
fn add_entry(
    entry: &str,
    stamp: Option<(String, &str)>,
    object: Option<Map<String, Value>>,
    keys: &mut Map<String, Value>,
) {
    let mut message = entry;
    if let Some((stamp, rest)) = stamp {
        keys.insert(text::STAMP_KEY.to_owned(), stamp.into());
        message = rest;
    }

    if let Some(object) = object {
        // The object supplies its own keys, so labels are only searched for in the text before it.
        message = message.split('{').next().unwrap_or_default();
        for (key, value) in object {
            keys.entry(key).or_insert(value);
        }
    } else {
        text::add_numbers(message, keys);
    }
    text::add_labelled(message, keys);

    if let Some(Value::String(line)) = keys.get_mut(text::LINE_KEY) {
        line.push_str(entry);
    }
}
