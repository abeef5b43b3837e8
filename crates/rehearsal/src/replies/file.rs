//! The file of replies, which docs/reference/FORMATS.md describes: a line of JSON as its header, and one for each reply.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, Error as IoError, Read};
use std::ops::Range;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::first_format::Hashes;
use super::hash::{hex, short_digest};
use super::output::Output;
use super::pace::Pace;
use super::prompt_cache::RecordedCache;
use super::size::InputSize;
use super::steps::recorded::{Step, StepPlace};
use super::tools::{ToolReply, Tools};
use crate::recorder::{LimitKind, starts_recording};

/// The version of the format.
pub(super) const VERSION: u64 = 3;
/// An editor may put this before the first line.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// The header is much shorter. This bounds what is read of a file of another kind.
const MAX_HEADER_BYTES: u64 = 1 << 26;
/// No call takes longer than a day.
const MAX_SECONDS: f64 = 86_400.0;

/// The line of a tool's reply starts with this.
const TOOL_LINE: &[u8] = b"{\"tool\":";
/// Git writes these at the start of a line.
const CONFLICT_MARKER: &[u8] = b"<<<<<<< ";
const LFS_POINTER: &[u8] = b"version https://git-lfs.github.com/";

/// Returns true if a file that starts with these bytes was written by `brooks record --replies`.
pub fn starts_replies(head: &[u8]) -> bool {
    without_mark(head).starts_with(b"{\"replies\":")
}

fn without_mark(line: &[u8]) -> &[u8] {
    line.strip_prefix(BYTE_ORDER_MARK).unwrap_or(line)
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
    /// Short hashes of the hosts that the recorded program could not reach.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) unreachable: BTreeSet<u16>,
    /// Short hashes of the hosts, other than those of models, to which it has sent requests.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) called: BTreeSet<u16>,
    /// The ports of its machine to which its model calls went.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) local_ports: BTreeSet<u32>,
    /// The clients whose model calls are missing.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) unseen: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "Tools::is_empty")]
    pub(super) tools: Tools,
    /// The small numbers among the arguments of the recorded command. One of them may be its size.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) numbers: Vec<u32>,
    /// Empty in format 1.
    #[serde(default)]
    pub(super) steps: Vec<Step>,
}

/// One run of the recorded program.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Run {
    pub size: Option<u32>,
    /// The greatest number of calls that ran at once.
    pub peak: u32,
    pub replies: usize,
    /// From the start of the first call to the end of the last. Format 1 lacks it.
    pub span_s: Option<f64>,
}

impl Run {
    /// Returns the stated size, or else the best guess.
    pub(crate) fn likely_size(&self) -> u32 {
        self.size.unwrap_or(self.peak)
    }
}

/// One recorded reply, with the hashes of its request.
#[derive(Clone, Deserialize, Serialize)]
pub struct Reply {
    pub(super) model: String,
    #[serde(with = "hex")]
    pub(super) exact: u64,
    #[serde(default)]
    pub(super) turn: u32,
    /// Empty in format 1.
    #[serde(default)]
    pub(super) place: StepPlace,
    pub(super) request_bytes: usize,
    /// Format 1 lacks it.
    pub(super) size: Option<InputSize>,
    pub status: u16,
    /// True for the status of an error, for an error within a stream, and for a call that the program has given up.
    pub(super) failed: bool,
    pub content_type: String,
    pub first_byte_s: f64,
    pub duration_s: f64,
    /// Format 1 lacks it. Like the headers and the body, it is read again when the reply is sent.
    pub(super) pace: Option<Pace>,
    /// The headers on retries and rate limits that the stand-in cannot compute.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) headers: BTreeMap<String, String>,
    pub(super) input_tokens: u32,
    pub(super) cached_tokens: u32,
    /// Format 1 lacks it, and so does a run in which no call has used a cache.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) cache: Option<RecordedCache>,
    pub(super) output_tokens: u32,
    /// Empty in a file that has been read, because the bodies may not fit in memory.
    pub(super) body: String,
    /// The bytes of the reply's line in the file.
    #[serde(skip)]
    pub line: Range<u64>,
}

impl Reply {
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
        if self.request_bytes == 0 {
            return Err("request_bytes is impossible");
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
    #[error(
        "line {line} starts a second file of replies, and joined files cannot be read, because each has its own \
         hashes. Use one of them, or keep several sizes in one file with record -n"
    )]
    Joined { line: usize },
    #[error("line {0} is the marker of a merge conflict. Replies cannot be merged, so keep one version whole")]
    Conflict(usize),
    #[error("this is a pointer of Git LFS, and not the replies. Fetch them with `git lfs pull`")]
    LfsPointer,
    #[error("the file is damaged: it has {found} replies instead of {expected}")]
    Incomplete { found: usize, expected: usize },
}

/// The replies of a recorded program.
pub struct ReplyFile {
    pub(super) header: Header,
    pub(super) replies: Vec<Reply>,
    pub(super) matching: Matching,
    pub(super) tool_replies: Vec<ToolReply>,
}

/// What is known of each reply in order to choose one.
pub(super) enum Matching {
    Phrases(Vec<Hashes>),
    Steps(Vec<Output>),
}

impl Matching {
    fn add(&mut self, header: &Header, reply: &Reply, line: &[u8]) -> Result<(), &'static str> {
        match self {
            Matching::Phrases(hashes) => {
                let parsed = serde_json::from_slice(line).ok().filter(Hashes::is_possible);
                hashes.push(parsed.ok_or("form or phrases is missing or invalid")?);
            }
            Matching::Steps(outputs) => {
                if reply.place.step >= header.steps.len() {
                    return Err("its step is not in the header");
                }
                outputs.push(Output::new(&reply.body));
            }
        }
        Ok(())
    }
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
        let header = read_header(without_mark(&line))?;
        let mut matching =
            if header.version == 1 { Matching::Phrases(Vec::new()) } else { Matching::Steps(Vec::new()) };

        let mut replies = Vec::new();
        let mut tool_replies = Vec::new();
        for number in 2.. {
            line.clear();
            let start = position;
            position += source.read_until(b'\n', &mut line)? as u64;
            if line.is_empty() {
                break;
            }
            if line.starts_with(TOOL_LINE) {
                tool_replies.push(read_tool_reply(number, &line, start..position)?);
            } else if !line.trim_ascii().is_empty() {
                let reply = read_reply(number, &line)?;
                let checked = reply.check().and_then(|()| matching.add(&header, &reply, &line));
                checked.map_err(|reason| ReplyFileError::Damaged { line: number, reason: reason.to_owned() })?;
                replies.push(Reply {
                    pace: None,
                    headers: BTreeMap::new(),
                    body: String::new(),
                    line: start..position,
                    ..reply
                });
            }
        }

        let expected = header.runs.iter().fold(0, |total: usize, run| total.saturating_add(run.replies));
        if replies.len() != expected {
            return Err(ReplyFileError::Incomplete { found: replies.len(), expected });
        }
        if tool_replies.len() != header.tools.replies {
            let expected = expected.saturating_add(header.tools.replies);
            return Err(ReplyFileError::Incomplete { found: replies.len() + tool_replies.len(), expected });
        }
        Ok(ReplyFile { header, replies, matching, tool_replies })
    }

    /// Returns true for format 1, from whose hashes a prompt can be read back.
    pub fn reveals_prompts(&self) -> bool {
        matches!(self.matching, Matching::Phrases(_))
    }

    pub fn runs(&self) -> &[Run] {
        &self.header.runs
    }

    /// Returns the small numbers among the arguments of the recorded command.
    pub(crate) fn numbers(&self) -> &[u32] {
        &self.header.numbers
    }

    /// Returns the stated sizes, or else the guesses, best first.
    pub(crate) fn possible_sizes(&self) -> Vec<u32> {
        let mut sizes: Vec<u32> = self.runs().iter().filter_map(|run| run.size).collect();
        if sizes.is_empty() {
            sizes.extend(self.runs().iter().map(|run| run.peak).chain(self.numbers().iter().copied()));
        }
        let mut seen = BTreeSet::from([0]);
        sizes.retain(|&size| seen.insert(size));
        sizes
    }

    /// Returns the name of a step. Format 1 has none.
    pub(crate) fn step_name(&self, step: usize) -> Option<String> {
        Some(self.header.steps.get(step)?.name.clone())
    }

    /// Returns the recorded times in ascending order, each multiplied by `factor`.
    pub fn call_seconds(&self, factor: f64) -> Vec<f64> {
        let mut seconds: Vec<f64> = self.replies.iter().map(|reply| reply.duration_s * factor).collect();
        seconds.sort_by(f64::total_cmp);
        seconds
    }

    /// Returns the position of each reply's run.
    pub(super) fn run_of_each_reply(&self) -> Vec<usize> {
        self.header.runs.iter().enumerate().flat_map(|(run, Run { replies, .. })| vec![run; *replies]).collect()
    }

    /// Returns the name of a reply's step. Format 1 has no steps, so all its replies share one name.
    pub fn step_of(&self, reply: &Reply) -> &str {
        self.header.steps.get(reply.place.step).map_or("step 1", |step| &step.name)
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

    /// Returns true if a connection to this host failed during the recording.
    pub fn was_unreachable(&self, host: &str) -> bool {
        self.header.unreachable.contains(&short_digest(self.salt(), &host))
    }

    /// Returns true if the recorded program has reached a server that cannot be reached now, or may have. The port of a
    /// local server can differ from run to run, so that one counts unless the recording has failed on it too.
    pub(crate) fn has_lost(&self, server: &str) -> bool {
        let was_called = self.header.called.contains(&short_digest(self.salt(), &server));
        let is_local = server.starts_with("localhost:") && self.version() >= 3;
        (was_called || is_local) && !self.was_unreachable(server)
    }

    pub(crate) fn version(&self) -> u64 {
        self.header.version
    }

    pub(crate) fn local_ports(&self) -> &BTreeSet<u32> {
        &self.header.local_ports
    }

    pub(crate) fn unseen_clients(&self) -> &BTreeSet<String> {
        &self.header.unseen
    }

    pub(crate) fn tool_replies(&self) -> &[ToolReply] {
        &self.tool_replies
    }

    pub(crate) fn tools(&self) -> &Tools {
        &self.header.tools
    }

    /// Returns true if this variable held a provider's key during the recording.
    pub fn had_variable(&self, name: &str) -> bool {
        self.header.variables.contains(name)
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
        None if line.starts_with(CONFLICT_MARKER) => return Err(ReplyFileError::Conflict(1)),
        None if line.starts_with(LFS_POINTER) => return Err(ReplyFileError::LfsPointer),
        None if starts_recording(line) => return Err(ReplyFileError::Recording),
        None if !starts_replies(line) => return Err(ReplyFileError::OtherKind),
        _ => {}
    }

    let header: Header = serde_json::from_slice(line).map_err(|error| damaged(1, &error))?;
    let has_zero_limit = header.limits.values().flat_map(BTreeMap::values).any(|&limit| limit == 0);
    if header.version == 0 || has_zero_limit || header.runs.iter().all(|run| run.replies == 0) {
        let reason = "the version, a limit or the number of replies is zero".to_owned();
        return Err(ReplyFileError::Damaged { line: 1, reason });
    }
    Ok(header)
}

fn read_reply(number: usize, line: &[u8]) -> Result<Reply, ReplyFileError> {
    serde_json::from_slice(line).map_err(|error| {
        // The first file may lack its last line break.
        let rest = line.get(error.column().saturating_sub(1)..).unwrap_or_default();
        if line.starts_with(CONFLICT_MARKER) {
            ReplyFileError::Conflict(number)
        } else if starts_replies(line) || starts_replies(rest) {
            ReplyFileError::Joined { line: number }
        } else {
            damaged(number, &error)
        }
    })
}

fn read_tool_reply(number: usize, line: &[u8], bytes: Range<u64>) -> Result<ToolReply, ReplyFileError> {
    let reply: ToolReply = serde_json::from_slice(line).map_err(|error| damaged(number, &error))?;
    if !(0.0..=MAX_SECONDS).contains(&reply.duration_s) || !(200..600).contains(&reply.status) {
        return Err(ReplyFileError::Damaged {
            line: number,
            reason: "the time or the status is impossible".to_owned(),
        });
    }
    Ok(ToolReply { body: String::new(), line: bytes, ..reply })
}

fn damaged(line: usize, error: &serde_json::Error) -> ReplyFileError {
    let reason = if error.is_eof() {
        "it is cut off".to_owned()
    } else {
        format!("a value is missing or invalid near column {}", error.column())
    };
    ReplyFileError::Damaged { line, reason }
}
