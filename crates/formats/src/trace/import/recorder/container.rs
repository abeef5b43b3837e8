//! Finds the rows of a recording. Another program may have saved them again, as one JSON array or with `1.0` for `1`.

use serde::Deserialize;
use serde_json::Value;

use super::row::as_whole;
use crate::table::json::{document, lines, without_nan};
use crate::table::{ImportContext, SourceFile};

/// Returns true if the first row has a version of the format. `start` may end anywhere after that row.
pub(super) fn is_recording(start: &[u8]) -> bool {
    if memchr::memmem::find(start, b"\"recorder\"").is_none() {
        return false;
    }
    let start = start.trim_ascii_start();
    let rows = start.strip_prefix(b"[").unwrap_or(start);
    let sanitized = without_nan(rows);
    let mut parser = serde_json::Deserializer::from_slice(sanitized.as_deref().unwrap_or(rows));
    Value::deserialize(&mut parser).is_ok_and(|row| as_whole(&row["recorder"]).is_some())
}

/// Calls `each` for every row, with the number of its line, or else with its position in the array.
pub(super) fn rows(
    file: &SourceFile,
    context: &mut ImportContext,
    mut each: impl FnMut(usize, Value, &mut ImportContext),
) {
    if !file.bytes.trim_ascii_start().starts_with(b"[") {
        return lines(file, context, each);
    }
    if let Some(Value::Array(rows)) = document(file, context) {
        for (index, row) in rows.into_iter().enumerate() {
            each(index + 1, row, context);
        }
    }
}
