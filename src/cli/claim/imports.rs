//! Finds out whether an earlier import can be made again from the logs that are being imported.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Read, Result as IoResult};
use std::path::Path;

use serde_json::Value;

use crate::cli::input::regular_file;
use crate::experiment::sweep::fingerprint::sha256;
use crate::trace::{Trace, native};

/// brooks starts every trace with these bytes.
const HEADER_START: &[u8] = br#"{"record":"header""#;

/// The checksums of the logs that traces come from. A trace without a log, such as a simulated one, is identified by its
/// header.
#[derive(Default)]
pub(in crate::cli) struct Sources(BTreeSet<String>);

impl Sources {
    pub(in crate::cli) fn add(&mut self, trace: &Trace) {
        if let Some(header) = native::lines(trace).next() {
            self.0.extend(sources_in(header.as_bytes()));
        }
    }
}

fn sources_in(header: &[u8]) -> Vec<String> {
    let parsed: Value = serde_json::from_slice(header).unwrap_or_default();
    let files = parsed["source"]["files"].as_array().into_iter().flatten();
    let checksums: Option<Vec<String>> = files.map(|file| Some(file["sha256"].as_str()?.to_owned())).collect();
    match checksums {
        Some(checksums) if !checksums.is_empty() => checksums,
        _ => vec![sha256(header.trim_ascii())],
    }
}

/// Returns true if the file holds only traces, and all of them come from `sources`.
pub(super) fn can_be_made_again(path: &Path, sources: &Sources) -> IoResult<bool> {
    let file = regular_file::peek(path)?;
    if file.metadata()?.len() == 0 {
        return Ok(true);
    }
    let is_compressed = path.extension().is_some_and(|ending| ending == "zst");
    let text: Box<dyn Read> = if is_compressed { Box::new(zstd::Decoder::new(file)?) } else { Box::new(file) };

    for (index, line) in BufReader::new(text).split(b'\n').enumerate() {
        // A file that cannot be unpacked is not an import.
        let Ok(line) = line else { return Ok(false) };
        let is_header = line.starts_with(HEADER_START);
        let is_known = if is_header { sources_in(&line).iter().all(|sum| sources.0.contains(sum)) } else { index > 0 };
        if !is_known {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the name of the first trace in an uncompressed file.
pub(in crate::cli) fn first_trace_name(path: &Path) -> Option<String> {
    let header = BufReader::new(regular_file::peek(path).ok()?).lines().next()?.ok()?;
    let header: Value = serde_json::from_str(&header).ok()?;
    Some(header["trace"].as_str()?.to_owned())
}
