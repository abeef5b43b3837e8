//! Skips the half-written last line of a log in JSON Lines.

use serde::de::IgnoredAny;

use crate::table::{ImportContext, SourceFile, json};
use crate::trace::ledger::{Removal, RemovedRows};

/// Returns the file without its last line, if that line is an object that breaks off, and each line is a record.
pub(super) fn cut_off(file: &SourceFile, removed: &mut RemovedRows, context: &mut ImportContext) -> Option<SourceFile> {
    let (complete, last_line) = file.bytes.split_at(memchr::memrchr(b'\n', &file.bytes)? + 1);
    let breaks_off = last_line.starts_with(b"{")
        && serde_json::from_slice::<IgnoredAny>(last_line).is_err_and(|error| error.is_eof());
    if !breaks_off || json::first_whole_line(complete).is_none() {
        return None;
    }

    let path = &file.path;
    let line = memchr::memchr_iter(b'\n', complete).count() + 1;
    removed.add(Removal::Damaged, 1, path, line);
    context.warn(
        "incomplete-line",
        format!("{path}:{line}: skipped the incomplete last line; the log was cut off or is still being written"),
    );
    Some(SourceFile { path: path.clone(), bytes: complete.to_vec() })
}
