//! Finds the calls in a text log whose lines end in a JSON object, and converts them to JSON lines.
//!
//! ```text
//! 2026-02-25 10:00:00 INFO {"model": "gpt-4o", "input_tokens": 812}
//! ```

use serde_json::Value;

use super::nested;
use crate::problem::plural;
use crate::table::{ImportContext, SourceFile};
use crate::trace::import::literal::literal;
use crate::trace::import::mapping::text::{STAMP_KEY, STAMP_LENGTH, leading_stamp};
use crate::trace::ledger::{Removal, RemovedRows};

/// Returns the objects at the ends of the lines, or `None` unless the log starts with a time stamp and has such a line.
/// The other lines are added to `removed`.
pub(super) fn objects(
    path: &str,
    bytes: &[u8],
    removed: &mut RemovedRows,
    context: &mut ImportContext,
) -> Option<SourceFile> {
    let head = String::from_utf8_lossy(bytes.get(..=STAMP_LENGTH)?);
    leading_stamp(&head)?;

    let mut rows = Vec::new();
    let mut skipped = RemovedRows::default();
    for (number, line) in (1_u32..).zip(String::from_utf8_lossy(bytes).lines()) {
        if line.trim().is_empty() {
            continue;
        }
        let object = line.find('{').and_then(|at| literal(line[at..].trim_end()));
        if let Some(Value::Object(mut row)) = object {
            if let Some(stamp) = leading_stamp(line) {
                row.entry(STAMP_KEY).or_insert(stamp.into());
            }
            rows.push((number, row));
        } else if line.contains("tokens") {
            skipped.add(Removal::Damaged, 1, path, number as usize);
        } else {
            skipped.add(Removal::NotACall, 1, path, number as usize);
        }
    }
    if rows.is_empty() {
        return None;
    }

    removed.add_all(&skipped);
    let broken_lines = skipped.count(Removal::Damaged);
    let other_lines = skipped.count(Removal::NotACall);
    if broken_lines > 0 {
        let lines = plural(broken_lines, "line");
        context.warn(
            "broken-lines",
            format!("{path}: left out {lines} with tokens but no whole JSON object, so calls may be missing"),
        );
    }
    if other_lines > 0 {
        let lines = plural(other_lines, "line");
        context.remark("lines-without-json", format!("{path}: left out {lines} without a JSON object"));
    }
    Some(nested::as_lines(&SourceFile { path: path.to_owned(), bytes: Vec::new() }, rows.into_iter()))
}
