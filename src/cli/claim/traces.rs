//! Finds out whether the traces in an existing file can be made again.

use std::collections::BTreeSet;
use std::io::{BufRead as _, BufReader, Read, Result as IoResult};
use std::path::Path;

use serde_json::{Map, Value};

use crate::cli::input::regular_file;
use crate::experiment::sweep::fingerprint::sha256;
use crate::trace::export::chrome;
use crate::trace::{Trace, native};

/// brooks starts every trace with these bytes.
const HEADER_START: &[u8] = br#"{"record":"header""#;
/// An export for a viewer names brooks within this many bytes.
const HEAD_BYTES: u64 = 4096;

/// The checksums of the traces that a command writes.
#[derive(Default)]
pub(in crate::cli) struct NewTraces(BTreeSet<String>);

impl NewTraces {
    pub(in crate::cli) fn add(&mut self, trace: &Trace) {
        let mut lines = native::lines(trace);
        let Some(mut text) = lines.next().and_then(|header| TraceText::new(header.as_bytes())) else { return };
        for line in lines {
            text.push(line.as_bytes());
        }
        self.0.insert(sha256(&text.bytes));
    }
}

/// The lines of a trace without its `source`, which names the release and the paths of the logs.
struct TraceText {
    bytes: Vec<u8>,
    is_simulated: bool,
}

impl TraceText {
    fn new(header: &[u8]) -> Option<TraceText> {
        let mut header: Map<String, Value> = serde_json::from_slice(header).ok()?;
        let is_simulated = header.remove("source")?["format"] == "simulation";
        Some(TraceText { bytes: Value::from(header).to_string().into_bytes(), is_simulated })
    }

    /// Git may change the line ends, so they do not count.
    fn push(&mut self, line: &[u8]) {
        self.bytes.extend_from_slice(line.trim_ascii());
    }

    fn is_among(&self, new: &NewTraces) -> bool {
        new.0.contains(&sha256(&self.bytes))
    }
}

/// Returns true if every trace in the file is written again as it is.
pub(super) fn are_written_again(path: &Path, new: &NewTraces) -> IoResult<bool> {
    has_only(path, &|trace| trace.is_among(new))
}

/// Like [`are_written_again`], but also true for simulated runs, and for the exports of brooks for Perfetto and
/// OpenTelemetry.
pub(super) fn are_derived(path: &Path, new: &NewTraces) -> IoResult<bool> {
    let mut head = Vec::new();
    regular_file::peek(path)?.take(HEAD_BYTES).read_to_end(&mut head)?;
    let head = String::from_utf8_lossy(&head);
    let is_export = chrome::is_own(&head) || head.contains(r#"{"key":"brooks.trace","#);

    Ok(is_export || has_only(path, &|trace| trace.is_simulated || trace.is_among(new))?)
}

/// Returns true if the file holds nothing but traces that pass a test.
fn has_only(path: &Path, passes: &dyn Fn(&TraceText) -> bool) -> IoResult<bool> {
    let file = regular_file::peek(path)?;
    if file.metadata()?.len() == 0 {
        return Ok(true);
    }
    let is_compressed = path.extension().is_some_and(|ending| ending == "zst");
    let text: Box<dyn Read> = if is_compressed { Box::new(zstd::Decoder::new(file)?) } else { Box::new(file) };

    let mut current: Option<TraceText> = None;
    for line in BufReader::new(text).split(b'\n') {
        // brooks did not write a file that cannot be unpacked.
        let Ok(line) = line else { return Ok(false) };
        if line.starts_with(HEADER_START) {
            let Some(next) = TraceText::new(&line) else { return Ok(false) };
            if current.replace(next).is_some_and(|finished| !passes(&finished)) {
                return Ok(false);
            }
        } else if let Some(trace) = &mut current {
            trace.push(&line);
        } else {
            return Ok(false);
        }
    }
    Ok(current.is_none_or(|last| passes(&last)))
}
