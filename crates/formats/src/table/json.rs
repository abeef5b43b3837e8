//! Reads the JSON that other programs write: JSON Lines, sequences of documents, values by path, and numbers as text.

use std::borrow::Cow;

use memchr::{memchr_iter, memmem};
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::table::encoding::SAVE_AS_UTF8;
use crate::table::json_tokens::{JsonToken, json_tokens};
use crate::table::source::{ImportContext, SourceFile};

/// The maximum length of a line in bytes.
pub const MAX_LINE: usize = 64 << 20;
/// The length of an escape such as `\ud83d`.
const ESCAPE_LEN: usize = 6;

/// Calls `each` for every line of a JSON lines file with the number of the line. Reports invalid lines and skips them.
/// A half-written last line and broken characters only give a note.
pub fn lines(file: &SourceFile, context: &mut ImportContext, mut each: impl FnMut(usize, Value, &mut ImportContext)) {
    let text = text_of(file, context);
    parse_lines(&file.path, &text, context, &mut |number, line, context| {
        value_of(line.as_bytes()).map(|value| each(number, value, context)).is_ok()
    });
}

/// Calls `parse` with the number and the text of every line that is not blank. A line for which `parse` returns false
/// is reported as invalid.
pub(crate) fn parse_lines<'a>(
    path: &str,
    text: &'a str,
    context: &mut ImportContext,
    parse: &mut dyn FnMut(usize, &'a str, &mut ImportContext) -> bool,
) {
    let is_terminated = text.ends_with('\n');
    // A crash can leave zeros at the end of a file.
    let text = text.trim_end_matches(|c: char| c == '\0' || c.is_ascii_whitespace());

    let mut start = 0;
    for (number, end) in (1..).zip(memchr_iter(b'\n', text.as_bytes()).chain([text.len()])) {
        let line = text[start..end].trim_ascii();
        start = end + 1;
        if line.len() > MAX_LINE {
            context.bad(path, number, "", "the line exceeds 64 MiB", "lines of at most 64 MiB");
        } else if !line.is_empty() && !parse(number, line, context) {
            let is_last = end == text.len();
            // A file of one line that ends in a line break was not cut off while it was written.
            let may_be_incomplete = is_last && line.starts_with('{') && (number > 1 || !is_terminated);
            report_invalid_line(path, number, line, may_be_incomplete, context);
        }
    }
}

/// Reports a line as a problem, or only adds a note if it `may_be_incomplete` and ends in the middle of a value.
fn report_invalid_line(path: &str, number: usize, line: &str, may_be_incomplete: bool, context: &mut ImportContext) {
    let message = match value_of(line.as_bytes()) {
        Err(error) if may_be_incomplete && error.is_eof() => return note_incomplete_line(path, number, context),
        Err(error) => message_of(&error),
        Ok(_) => "not JSON".to_owned(),
    };
    context.bad(path, number, "", message, "a JSON object a line");
}

fn note_incomplete_line(path: &str, line: usize, context: &mut ImportContext) {
    context.remark(
        "incomplete-line",
        format!("{path}:{line}: skipped the incomplete last line; the log was cut off or is still being written"),
    );
}

/// Returns the text of a file, with a note if it had broken characters.
pub(crate) fn text_of<'a>(file: &'a SourceFile, context: &mut ImportContext) -> Cow<'a, str> {
    let text = repair(&file.bytes);
    if matches!(text, Cow::Owned(_)) {
        let advice = format!("if the text is in another encoding, {SAVE_AS_UTF8}");
        let message = format!("{}: replaced broken characters, such as half an emoji; {advice}", file.path);
        context.remark("broken-characters", message);
    }
    text
}

/// Replaces invalid UTF-8 and unpaired surrogate escapes with U+FFFD. Programs write them when they truncate text.
pub(crate) fn repair(bytes: &[u8]) -> Cow<'_, str> {
    let mut text = std::str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed);

    let mut unpaired = Vec::new();
    let mut pair_end = 0;
    for start in memmem::find_iter(text.as_bytes(), b"\\u") {
        // After an odd number of backslashes, this backslash is itself escaped, and starts no `\u` escape.
        let is_escaped = text[..start].bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 1;
        if is_escaped || start < pair_end {
            continue;
        }
        match escaped_unit(&text, start) {
            // A high surrogate that a low one follows.
            Some(0xd800..=0xdbff) if matches!(escaped_unit(&text, start + ESCAPE_LEN), Some(0xdc00..=0xdfff)) => {
                pair_end = start + 2 * ESCAPE_LEN;
            }
            Some(0xd800..=0xdfff) => unpaired.push(start),
            _ => {}
        }
    }

    for start in unpaired {
        text.to_mut().replace_range(start..start + ESCAPE_LEN, "\\ufffd");
    }
    text
}

/// Returns the UTF-16 unit of the `\u` escape at `start`, if there is one.
fn escaped_unit(text: &str, start: usize) -> Option<u16> {
    let digits = text.get(start..start + ESCAPE_LEN)?.strip_prefix("\\u")?;
    u16::from_str_radix(digits, 16).ok()
}

/// Parses the file as one JSON document; reports a problem if it is invalid.
pub fn document(file: &SourceFile, context: &mut ImportContext) -> Option<Value> {
    match value_of(text_of(file, context).as_bytes()) {
        Ok(value) => Some(value),
        Err(error) => {
            context.bad(&file.path, error.line(), "", message_of(&error), "one JSON document");
            None
        }
    }
}

/// Calls `each` for every document of a file, with the line at which the document begins, or 0 if it is the only one.
/// Reports the first invalid document and stops.
pub fn documents(
    file: &SourceFile,
    context: &mut ImportContext,
    mut each: impl FnMut(usize, Value, &mut ImportContext),
) {
    let text = text_of(file, context);
    let original = text.trim_start_matches('\u{feff}').as_bytes();
    let sanitized = without_nan(original);
    let bytes = sanitized.as_deref().unwrap_or(original);

    let mut source = serde_json::Deserializer::from_slice(bytes).into_iter::<Value>();
    let mut line = 1;
    let mut document_start = 0;
    while let Some(value) = source.next() {
        let is_first = document_start == 0;
        let document_end = source.byte_offset();
        let document_text = bytes.get(document_start..document_end).unwrap_or_default();
        match value {
            Ok(value) => {
                let is_last = bytes.get(document_end..).is_none_or(|rest| rest.trim_ascii().is_empty());
                let leading_blank_lines =
                    count_line_breaks(document_text) - count_line_breaks(document_text.trim_ascii_start());
                let first_line = if is_first && is_last { 0 } else { line + leading_blank_lines };
                each(first_line, value, context);
            }
            Err(error) if error.is_eof() && !is_first => {
                return note_incomplete_line(&file.path, error.line(), context);
            }
            Err(error) => {
                let expected = if is_first { "one JSON document" } else { "JSON documents one after another" };
                return context.bad(&file.path, error.line(), "", message_of(&error), expected);
            }
        }

        line += count_line_breaks(document_text);
        document_start = document_end;
    }

    if document_start == 0 {
        context.bad(&file.path, 0, "", "the file is empty", "one JSON document");
    }
}

fn count_line_breaks(text: &[u8]) -> usize {
    text.split(|&byte| byte == b'\n').count() - 1
}

/// Returns true if the text is one JSON value.
pub fn is_value(text: &[u8]) -> bool {
    is_strict_json(text) || without_nan(text).is_some_and(|text| is_strict_json(&text))
}

/// Returns the first whole line of JSON Lines, or `None` if the text has another form.
///
/// The first lines may be damaged. They differ from the start of a value of several lines in that every line opens an
/// object.
pub(crate) fn first_whole_line(text: &[u8]) -> Option<&[u8]> {
    const EXAMINED_LINES: usize = 20;
    let mut lines = text.split(|&byte| byte == b'\n').filter(|line| !line.trim_ascii().is_empty()).take(EXAMINED_LINES);
    let first_line = lines.clone().next()?;
    if is_value(first_line) {
        return Some(first_line);
    }
    if lines.clone().all(|line| line.starts_with(b"{")) { lines.find(|line| is_value(line)) } else { None }
}

fn is_strict_json(text: &[u8]) -> bool {
    serde_json::from_slice::<IgnoredAny>(text).is_ok()
}

/// Parses a JSON value, also with the `NaN` and `Infinity` of Python, which become null.
///
/// # Errors
///
/// The error of the parser for the text as it is.
pub fn value_of(text: &[u8]) -> Result<Value, serde_json::Error> {
    serde_json::from_slice(text)
        .or_else(|error| without_nan(text).map_or(Err(error), |text| serde_json::from_slice(&text)))
}

/// Replaces `NaN`, `Infinity` and `-Infinity`, which Python writes, by null. Returns `None` if the text has none of
/// them.
pub fn without_nan(text: &[u8]) -> Option<Vec<u8>> {
    const WORDS: [&[u8]; 3] = [b"NaN", b"Infinity", b"-Infinity"];
    if memmem::find(text, b"NaN").is_none() && memmem::find(text, b"Infinity").is_none() {
        return None;
    }

    let mut sanitized = Vec::with_capacity(text.len());
    let mut copied = 0;
    for (offset, token) in json_tokens(text) {
        // The offset is behind `copied` in the rest of a word that has been replaced.
        if offset >= copied
            && matches!(token, JsonToken::Byte(_))
            && let Some(word) = WORDS.iter().find(|word| text[offset..].starts_with(word))
        {
            sanitized.extend_from_slice(&text[copied..offset]);
            sanitized.extend_from_slice(b"null");
            copied = offset + word.len();
        }
    }
    sanitized.extend_from_slice(&text[copied..]);
    (copied > 0).then_some(sanitized)
}

/// Returns the message of the parser without the line number, because a `Problem` shows the line separately.
pub(crate) fn message_of(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let text = text.rsplit_once(" at line ").map_or(text.as_str(), |(text, _)| text);
    format!("not JSON: {text}, column {}", error.column())
}

/// Returns the value at a path of keys such as `message.usage`, or `None` if it is missing or null.
pub fn at<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    let value = path.split('.').try_fold(value, |value, key| value.get(key))?;
    (!value.is_null()).then_some(value)
}

/// Returns the text at a path.
pub fn text<'a>(value: &'a Value, path: &str) -> Option<&'a str> {
    at(value, path)?.as_str()
}

/// Returns the number at a path, also in text form.
pub fn number(value: &Value, path: &str) -> Option<f64> {
    as_number(at(value, path)?)
}

/// Returns a number, also in text form.
pub fn as_number(value: &Value) -> Option<f64> {
    let number = value.as_f64().or_else(|| value.as_str()?.trim().parse().ok())?;
    number.is_finite().then_some(number)
}

/// Returns the count of tokens at a path, or `None` if it is negative or not a number.
pub fn tokens(value: &Value, path: &str) -> Option<u32> {
    as_tokens(number(value, path)?)
}

/// Returns a number as a count of tokens, or `None` if it is negative or too large.
pub fn as_tokens(number: f64) -> Option<u32> {
    (number >= 0.0 && number <= f64::from(u32::MAX)).then_some(number.round() as u32)
}

/// Returns the elements of the array at a path; empty if there is none.
pub(crate) fn list<'a>(value: &'a Value, path: &str) -> &'a [Value] {
    at(value, path).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}
