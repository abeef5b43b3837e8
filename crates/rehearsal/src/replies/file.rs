//! The file of replies, which docs/reference/FORMATS.md describes: a line of JSON as its header, and one for each reply.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, Error as IoError, Read};
use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::body;
use super::request::Request;
use crate::trace::recorder::{LimitKind, starts_recording};

/// The version of the format.
pub(super) const VERSION: u64 = 1;
/// A reply keeps this many phrases of its request.
pub(super) const MAX_PHRASES: usize = 64;
/// The header is much shorter. This bounds what is read of a file of another kind.
const MAX_HEADER_BYTES: u64 = 1 << 22;
/// No call takes longer than a day.
const MAX_SECONDS: f64 = 86_400.0;

/// Returns true if a file that starts with these bytes was written by `brooks record --replies`.
pub fn starts_replies(head: &[u8]) -> bool {
    head.starts_with(b"{\"replies\":")
}

#[derive(Deserialize, Serialize)]
pub(super) struct Header {
    #[serde(rename = "replies")]
    pub(super) version: u64,
    pub(super) salt: String,
    /// The replies follow in this order.
    pub(super) runs: Vec<Run>,
    /// The names of the providers' keys that were set.
    pub(super) variables: BTreeSet<String>,
    /// The stated limits per minute, by model.
    pub(super) limits: BTreeMap<String, BTreeMap<LimitKind, u64>>,
}

#[derive(Deserialize, Serialize)]
pub(super) struct Run {
    pub(super) size: Option<u32>,
    /// The greatest number of calls that ran at once.
    pub(super) peak: u32,
    pub(super) replies: usize,
}

impl Run {
    /// Returns the stated size, or else the best guess.
    pub(super) fn likely_size(&self) -> u32 {
        self.size.unwrap_or(self.peak)
    }
}

/// One recorded reply, with the hashes of its request.
#[derive(Clone, Deserialize, Serialize)]
pub struct Reply {
    pub(super) model: String,
    #[serde(with = "hex")]
    pub(super) exact: u64,
    #[serde(with = "hex")]
    pub(super) form: u64,
    #[serde(default)]
    pub(super) turn: u32,
    pub(super) phrases: Vec<u32>,
    pub(super) request_bytes: usize,
    pub status: u16,
    /// True for the status of an error, and for an error within a stream.
    pub(super) failed: bool,
    pub content_type: String,
    pub first_byte_s: f64,
    pub duration_s: f64,
    pub(super) input_tokens: u32,
    pub(super) cached_tokens: u32,
    pub(super) output_tokens: u32,
    /// Empty in a file that has been read, because the bodies may not fit in memory.
    pub(super) body: String,
    /// The bytes of the reply's line in the file.
    #[serde(skip)]
    pub line: Range<u64>,
}

impl Reply {
    /// Returns how many times as long a request is as the recorded one.
    pub(super) fn scale(&self, request: &Request) -> f64 {
        if request.exact == self.exact { 1.0 } else { request.bytes as f64 / self.request_bytes as f64 }
    }

    /// Returns the body with which to answer a request, given the reply's line. Returns `None` if the file has changed.
    pub fn body_for(&self, request: &Request, line: &[u8]) -> Option<String> {
        let stored = serde_json::from_slice::<Reply>(line).ok().filter(|stored| stored.exact == self.exact)?;
        if request.exact == self.exact {
            return Some(stored.body);
        }
        Some(body::fitted(&stored.body, self.scale(request), request.batch))
    }

    fn check(&self) -> Result<(), &'static str> {
        if !(0.0..=MAX_SECONDS).contains(&self.duration_s) || !(0.0..=self.duration_s).contains(&self.first_byte_s) {
            return Err("the times are impossible");
        }
        if !(200..600).contains(&self.status) {
            return Err("status is not an HTTP status");
        }
        if self.content_type.contains(char::is_control) {
            return Err("content_type has a control character");
        }
        if self.request_bytes == 0 || self.phrases.len() > MAX_PHRASES {
            return Err("request_bytes or phrases is impossible");
        }
        Ok(())
    }
}

/// Why a file of replies cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ReplyFileError {
    #[error(transparent)]
    Io(#[from] IoError),
    #[error("this is not a file of replies")]
    OtherKind,
    #[error("this recording has times and tokens, but no replies")]
    Recording,
    #[error("a newer brooks wrote these replies, in version {0} of the format; upgrade brooks")]
    Newer(u64),
    #[error("line {line} is damaged: {reason}")]
    Damaged { line: usize, reason: String },
    #[error("the file is damaged: it has {found} replies instead of {expected}")]
    Incomplete { found: usize, expected: usize },
}

/// The replies of a recorded program.
pub struct ReplyFile {
    pub(super) header: Header,
    pub(super) replies: Vec<Reply>,
}

impl ReplyFile {
    /// Reads and checks a whole file, but keeps only the place of each body.
    ///
    /// # Errors
    ///
    /// A file that is unreadable, damaged, newer, or of another kind.
    pub fn read(source: &mut dyn BufRead) -> Result<ReplyFile, ReplyFileError> {
        let mut line = Vec::new();
        let mut position = source.take(MAX_HEADER_BYTES).read_until(b'\n', &mut line)? as u64;
        let header = read_header(&line)?;

        let mut replies = Vec::new();
        for number in 2.. {
            line.clear();
            let start = position;
            position += source.read_until(b'\n', &mut line)? as u64;
            if line.is_empty() {
                break;
            }
            if !line.trim_ascii().is_empty() {
                let reply: Reply = serde_json::from_slice(&line).map_err(|error| damaged(number, &error))?;
                reply.check().map_err(|reason| ReplyFileError::Damaged { line: number, reason: reason.to_owned() })?;
                replies.push(Reply { body: String::new(), line: start..position, ..reply });
            }
        }

        let expected = header.runs.iter().fold(0, |total: usize, run| total.saturating_add(run.replies));
        if replies.len() != expected {
            return Err(ReplyFileError::Incomplete { found: replies.len(), expected });
        }
        Ok(ReplyFile { header, replies })
    }

    pub fn salt(&self) -> &str {
        &self.header.salt
    }

    pub fn replies(&self) -> &[Reply] {
        &self.replies
    }

    pub fn has_successful_reply(&self) -> bool {
        self.replies.iter().any(|reply| !reply.failed)
    }

    /// Returns true if this variable held a provider's key during the recording.
    pub fn had_variable(&self, name: &str) -> bool {
        self.header.variables.contains(name)
    }

    pub fn has_model(&self, model: &str) -> bool {
        self.replies.iter().any(|reply| reply.model == model)
    }

    /// Returns the most calls that ran at once in the recording, unless this very size was recorded.
    pub fn peak_of_other_sizes(&self, size: u32) -> Option<u32> {
        let runs = &self.header.runs;
        if runs.iter().any(|run| run.size == Some(size)) { None } else { runs.iter().map(|run| run.peak).max() }
    }

    /// Returns the fewest calls of any run that was no larger than `size`.
    pub fn fewest_calls_up_to(&self, size: u32) -> Option<usize> {
        self.header.runs.iter().filter(|run| run.likely_size() <= size).map(|run| run.replies).min()
    }
}

fn read_header(line: &[u8]) -> Result<Header, ReplyFileError> {
    let version = serde_json::from_slice::<Value>(line).ok().and_then(|header| header["replies"].as_u64());
    match version {
        Some(version) if version > VERSION => return Err(ReplyFileError::Newer(version)),
        None if starts_recording(line) => return Err(ReplyFileError::Recording),
        None if !starts_replies(line) => return Err(ReplyFileError::OtherKind),
        _ => {}
    }

    let header: Header = serde_json::from_slice(line).map_err(|error| damaged(1, &error))?;
    let has_zero_limit = header.limits.values().flat_map(BTreeMap::values).any(|&limit| limit == 0);
    if header.version != VERSION || has_zero_limit || header.runs.iter().all(|run| run.replies == 0) {
        let reason = "the version, a limit or the number of replies is zero".to_owned();
        return Err(ReplyFileError::Damaged { line: 1, reason });
    }
    Ok(header)
}

fn damaged(line: usize, error: &serde_json::Error) -> ReplyFileError {
    let reason = if error.is_eof() {
        "it is cut off".to_owned()
    } else {
        format!("a value is missing or invalid near column {}", error.column())
    };
    ReplyFileError::Damaged { line, reason }
}

/// Writes a hash as text, because many JSON tools round numbers to 53 bits.
mod hex {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serializer};

    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    pub(super) fn serialize<S: Serializer>(hash: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{hash:016x}"))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        u64::from_str_radix(<&str>::deserialize(deserializer)?, 16).map_err(D::Error::custom)
    }
}
