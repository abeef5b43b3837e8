//! Values of a file with their positions, for error messages.

use serde_json::Value;

use crate::table::{ImportContext, SourceFile, json};

/// Position of a document, for error messages.
pub(in crate::trace) struct DocumentPosition<'a> {
    pub(in crate::trace) file: &'a str,
    pub(in crate::trace) line: usize,
    /// The import that collects the problems.
    pub(in crate::trace) context: &'a mut ImportContext,
}

impl DocumentPosition<'_> {
    /// Reports an invalid value at `path` in this document, and says what was `expected` instead.
    pub(in crate::trace) fn bad(&mut self, path: &str, message: impl Into<String>, expected: &str) {
        self.context.bad(self.file, self.line, path, message, expected);
    }
}

/// Number of lines that are searched for a whole object, if a file does not begin with valid JSON.
const MAX_TRIED: usize = 20;
/// Most characters of a value that a message shows.
const MAX_SHOWN: usize = 40;

/// Calls `each` with the values of a file: JSON lines, or documents of several lines, one after another. The line is 0
/// for a single document.
pub(in crate::trace) fn values(
    file: &SourceFile,
    context: &mut ImportContext,
    each: impl FnMut(usize, Value, &mut ImportContext),
) {
    if is_json_lines(&file.bytes) {
        json::lines(file, context, each);
    } else {
        json::documents(file, context, each);
    }
}

/// Returns true for a file with one object on each of several lines.
fn is_json_lines(bytes: &[u8]) -> bool {
    let lines = || bytes.split(|&byte| byte == b'\n').map(<[u8]>::trim_ascii).filter(|line| !line.is_empty());
    let has_several_lines = lines().nth(1).is_some();
    if !has_several_lines {
        return false;
    }
    if lines().next().is_some_and(is_whole_object) {
        return true;
    }

    // The file also has JSON lines if its first line is damaged: no document begins there, but later lines are whole.
    let first_value = serde_json::Deserializer::from_slice(bytes).into_iter::<serde::de::IgnoredAny>().next();
    let starts_with_document = matches!(first_value, Some(Ok(_)));
    !starts_with_document && lines().take(MAX_TRIED).any(is_whole_object)
}

fn is_whole_object(line: &[u8]) -> bool {
    line.starts_with(b"{") && json::is_value(line)
}

/// Describes a value for an error message: the beginning of a plain value, or a phrase such as "it is a list".
pub(in crate::trace) fn shown(value: &Value) -> String {
    let text = match value {
        Value::Null => return "it is missing".to_owned(),
        Value::Object(_) => return "it is an object".to_owned(),
        Value::Array(_) => return "it is a list".to_owned(),
        plain => plain.to_string(),
    };
    if text.chars().count() <= MAX_SHOWN { text } else { text.chars().take(MAX_SHOWN).collect::<String>() + "…" }
}
