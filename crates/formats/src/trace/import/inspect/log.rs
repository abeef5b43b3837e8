//! Container of an Inspect log: a zip file with a JSON entry for each sample, or one JSON document.

use std::collections::BTreeSet;
use std::io::{Cursor, Read};
use std::sync::LazyLock;

use serde_json::Value;

use crate::table::json::at;
use crate::table::{ImportContext, SourceFile};
use crate::trace::import::{decompress, prune};

/// Limit of the uncompressed size of all entries that are read, in bytes.
const MAX_UNPACKED: usize = 512 << 20;
/// The entry with the header of a finished evaluation.
const FINAL_HEADER: &str = "header.json";
/// The entry with the header as of the start, which an interrupted evaluation has instead.
const INITIAL_HEADER: &str = "_journal/start.json";

/// A log without its samples.
pub(super) struct EvalLog {
    /// Task, model, status and results; null if unreadable.
    pub(super) header: Value,
    /// Number of samples.
    pub(super) samples: usize,
}

/// Keys to read; message texts are left out.
static KEYS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    "agent agent_span_id cache choices completed epoch error eval event events failed function id \
     input_tokens input_tokens_cache_read input_tokens_cache_write inspect_ai metrics model model_usage \
     name output output_tokens packages parent_id pending reasoning_tokens results retries samples scores span_id stats \
     status stop_reason task time timestamp total_samples total_tokens type usage uuid value working_time"
        .split(' ')
        .collect()
});

/// Returns true if a trace needs the value of `key` in an object that is stored under the key `parent`.
pub(super) fn is_trace_key(parent: &str, key: &str) -> bool {
    match parent {
        "model_usage" | "usage" | "cache_creation" => true,
        "metrics" => matches!(key, "accuracy" | "mean"),
        "call" => matches!(key, "request" | "response"),
        "config" => key == "extra_body",
        "request" | "model_args" | "extra_body" => key == "service_tier",
        "response" => matches!(key, "service_tier" | "usage"),
        _ => matches!(key, "call" | "config" | "model_args") || KEYS.contains(key),
    }
}

/// Reads a log, and calls `on_sample` with the entry name and the content of every sample.
pub(super) fn read(
    file: &SourceFile,
    keep: prune::Keep,
    context: &mut ImportContext,
    on_sample: impl FnMut(&str, &Value, &mut ImportContext),
) -> EvalLog {
    // Every zip file begins with these two bytes.
    if file.bytes.starts_with(b"PK") {
        read_zip(file, keep, context, on_sample)
    } else {
        read_json(file, keep, context, on_sample)
    }
}

fn read_json(
    file: &SourceFile,
    keep: prune::Keep,
    context: &mut ImportContext,
    mut on_sample: impl FnMut(&str, &Value, &mut ImportContext),
) -> EvalLog {
    let header = prune::document(&file.bytes, keep).unwrap_or_else(|error| {
        context.bad(&file.path, error.line(), "", format!("not JSON: {error}"), "an Inspect log");
        Value::Null
    });

    let samples = at(&header, "samples").and_then(Value::as_array).map_or(&[][..], |list| list);
    for (index, sample) in samples.iter().enumerate() {
        on_sample(&format!("samples[{index}]"), sample, context);
    }

    if !header.is_null() && samples.is_empty() {
        report_no_samples(file, context);
    }
    EvalLog { samples: samples.len(), header }
}

fn read_zip(
    file: &SourceFile,
    keep: prune::Keep,
    context: &mut ImportContext,
    mut on_sample: impl FnMut(&str, &Value, &mut ImportContext),
) -> EvalLog {
    let mut log = EvalLog { header: Value::Null, samples: 0 };
    let mut zip = match zip::ZipArchive::new(Cursor::new(&file.bytes[..])) {
        Ok(zip) => zip,
        Err(error) => {
            context.bad(&file.path, 0, "", format!("a damaged zip file: {error}"), "a whole .eval file");
            return log;
        }
    };

    let mut names: Vec<String> = Vec::new();
    for name in zip.file_names() {
        match name {
            Ok(name) => names.push(name.into_owned()),
            Err(error) => context.bad(&file.path, 0, "", format!("a damaged entry: {error}"), "a whole .eval file"),
        }
    }

    let mut bytes_left = MAX_UNPACKED;
    if let Some(name) = find_header_entry(file, &names, context) {
        match read_entry(&mut zip, name, keep, &mut bytes_left) {
            Ok(header) => log.header = header,
            Err(message) => context.bad(&file.path, 0, name, message, "a whole .eval file"),
        }
    }
    for name in names.iter().filter(|name| name.starts_with("samples/") && !name.ends_with('/')) {
        log.samples += 1;
        match read_entry(&mut zip, name, keep, &mut bytes_left) {
            Ok(sample) => on_sample(name, &sample, context),
            Err(message) => {
                context.bad(&file.path, 0, name, message, "a whole .eval file");
                if bytes_left == 0 {
                    return log;
                }
            }
        }
    }

    if log.samples == 0 {
        report_no_samples(file, context);
    }
    log
}

/// Returns the name of the entry that holds the header, and reports a missing final header.
fn find_header_entry(file: &SourceFile, names: &[String], context: &mut ImportContext) -> Option<&'static str> {
    let has_entry = |wanted: &str| names.iter().any(|name| name == wanted);
    if has_entry(FINAL_HEADER) {
        Some(FINAL_HEADER)
    } else if has_entry(INITIAL_HEADER) {
        let note = format!("{}: {FINAL_HEADER} is missing, so the evaluation was interrupted", file.path);
        context.remark("interrupted-evaluation", note);
        Some(INITIAL_HEADER)
    } else {
        context.bad(&file.path, 0, FINAL_HEADER, "this entry is missing", "a whole .eval file");
        None
    }
}

fn report_no_samples(file: &SourceFile, context: &mut ImportContext) {
    context.bad(&file.path, 0, "samples", "the log has no samples", "an Inspect log that was written with its samples");
}

/// Reads an entry as JSON. Subtracts its size from `bytes_left`, which becomes 0 if the entry is larger.
fn read_entry(
    zip: &mut zip::ZipArchive<Cursor<&[u8]>>,
    name: &str,
    keep: prune::Keep,
    bytes_left: &mut usize,
) -> Result<Value, String> {
    let mut source = zip.by_name(name).map_err(|error| format!("a damaged entry: {error}"))?;
    // Reading one byte more than is allowed shows whether the entry exceeds the limit.
    let mut limited = source.by_ref().take(*bytes_left as u64 + 1);
    let bytes = match decompress::read("zip", &mut limited, *bytes_left) {
        Ok(bytes) => bytes,
        Err(message) => {
            let exceeds_limit = message.contains("limit");
            if exceeds_limit {
                *bytes_left = 0;
            }
            return Err(message);
        }
    };
    *bytes_left -= bytes.len();
    prune::document(&bytes, keep).map_err(|error| format!("not JSON: {error}"))
}
