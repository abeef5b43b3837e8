//! The runs in one file that is already in memory.

use crate::problem::{Problem, Problems};
use crate::table::encoding::unmarked_file;
use crate::table::{Head, ImportContext, SourceFile};
use crate::trace::import::decompress::decompress;
use crate::trace::import::importer::Importer;
use crate::trace::model::Trace;
use crate::trace::{check, native};

/// The most bytes of a file after decompression.
const MAX_BYTES: usize = 1 << 30;
/// Bytes at both ends of a file from which its format is inferred. The second size gets past a long first prompt.
const HEADS: [usize; 2] = [64 << 10, 4 << 20];

/// Reads a native trace, or a file that one of the `importers` recognises. It may be compressed.
pub(super) fn read(importers: &[&Importer], path: &str, bytes: Vec<u8>) -> Result<Vec<Trace>, Problems> {
    let problem = |message: String| {
        Problems::one(Problem::new("trace", path, 0, "", message, "a recording that `brooks import` reads"))
    };
    let bytes = unmarked_file(decompress(path, bytes, MAX_BYTES).map_err(problem)?);
    let first_line = bytes.trim_ascii_start().split(|&byte| byte == b'\n').next().unwrap_or_default();
    if path.contains(".steps.jsonl") || first_line.starts_with(b"{\"record\":") {
        return native::read(path, bytes.as_slice()).collect();
    }
    let detect = |size: usize| {
        let size = size.min(bytes.len());
        let head = Head { path, start: &bytes[..size], end: &bytes[bytes.len() - size..] };
        importers.iter().find(|importer| (importer.sniff)(&head).is_some())
    };
    let importer = HEADS.into_iter().find_map(detect).ok_or_else(|| problem("unknown format".to_owned()))?;
    let mut context = ImportContext::default();
    let traces = (importer.read)(&[SourceFile { path: path.to_owned(), bytes }], &mut context);
    for trace in &traces {
        check::check(trace, |fault| context.problems.push(Problem { file: path.to_owned(), ..fault.problem }));
    }
    context.problems.or(traces)
}
