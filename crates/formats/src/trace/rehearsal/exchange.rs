//! Collects the replies that the hooks of `brooks record --replies` send.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use serde_json::Value;

use super::body;
use super::file::{Header, MAX_PHRASES, Reply, ReplyFile, Run, VERSION};
use super::request::Request;
use crate::trace::model::Usage;
use crate::trace::recorder::RecordedTotals;

/// All phrases are held until the recording ends, so a very long request keeps only those at its start and its end.
const HEAD_PHRASES: usize = 2_500;
const TAIL_PHRASES: usize = 7_500;
/// Whether a call meets a rate limit depends on the size, so the stand-in decides that anew.
const RATE_LIMITED: u16 = 429;

/// What a hook sends after each call. It only passes to the command that embeds the hook, so it may change.
#[derive(Deserialize)]
struct Message {
    start: f64,
    duration_s: f64,
    first_byte_s: f64,
    /// As in the recording: an HTTP status, or a word for a failure.
    status: Value,
    path: String,
    content_type: String,
    request: String,
    reply: String,
    /// The names of the program's environment variables that may hold a key.
    variables: Vec<String>,
}

/// A call that got a reply. The text of its request is already gone.
pub struct Exchange {
    start: f64,
    /// It has all phrases of the request.
    reply: Reply,
    variables: Vec<String>,
}

impl Exchange {
    /// Reads the message of a hook. Returns `None` if there is no reply to keep, or the request cannot be read.
    pub fn parse(salt: &str, message: &[u8]) -> Option<Exchange> {
        let message: Message = serde_json::from_slice(message).ok()?;
        let is_error_in_stream = message.status == "error_in_stream";
        let status = if is_error_in_stream { 200 } else { u16::try_from(message.status.as_u64()?).ok()? };
        if status == RATE_LIMITED || !matches!(status, 200..300 | 400..600) {
            return None;
        }

        let request = Request::new(salt, &message.path, message.request.as_bytes())?;
        let mut phrases = request.phrases;
        if phrases.len() > HEAD_PHRASES + TAIL_PHRASES {
            phrases.drain(HEAD_PHRASES..phrases.len() - TAIL_PHRASES);
        }
        phrases.sort_unstable();
        phrases.dedup();
        phrases.shrink_to_fit();

        let is_error = status >= 400;
        let (body, usage) = if is_error {
            (body::failure(&message.reply), Usage::default())
        } else {
            body::without_echo(&message.reply)
        };
        let content_type = if is_error { "application/json" } else { &message.content_type };
        let duration_s = rounded(message.duration_s);
        let reply = Reply {
            model: request.model,
            exact: request.exact,
            form: request.form,
            turn: request.turn,
            phrases,
            request_bytes: request.bytes,
            status,
            failed: is_error || is_error_in_stream,
            content_type: content_type.replace(char::is_control, " "),
            first_byte_s: rounded(message.first_byte_s).min(duration_s),
            duration_s,
            input_tokens: usage.input.unwrap_or(0),
            cached_tokens: usage.cache_read.unwrap_or(0),
            output_tokens: usage.output.unwrap_or(0),
            body,
            line: 0..0,
        };
        Some(Exchange { start: message.start, reply, variables: message.variables })
    }

    pub fn is_success(&self) -> bool {
        !self.reply.failed
    }
}

/// Rounds to a tenth of a millisecond.
fn rounded(seconds: f64) -> f64 {
    (seconds.max(0.0) * 1e4).round() / 1e4
}

/// Builds a file from the exchanges of one or more runs.
pub struct ReplyCollector(ReplyFile);

impl ReplyCollector {
    pub fn new(salt: String) -> ReplyCollector {
        let header =
            Header { version: VERSION, salt, runs: Vec::new(), variables: BTreeSet::new(), limits: BTreeMap::new() };
        ReplyCollector(ReplyFile { header, replies: Vec::new() })
    }

    pub fn salt(&self) -> &str {
        self.0.salt()
    }

    pub fn add_run(&mut self, size: Option<u32>, totals: &RecordedTotals, mut exchanges: Vec<Exchange>) {
        let ReplyFile { header, replies } = &mut self.0;
        header.runs.push(Run { size, peak: totals.peak as u32, replies: exchanges.len() });
        header.limits.extend(totals.limits.clone());

        exchanges.sort_by(|one, other| one.start.total_cmp(&other.start));
        for exchange in exchanges {
            header.variables.extend(exchange.variables);
            replies.push(exchange.reply);
        }
    }

    /// Returns the file, which names only those of the `known_variables` that were set.
    pub fn finish(self, known_variables: &[&str]) -> ReplyFile {
        let mut file = self.0;
        file.header.variables.retain(|name| known_variables.contains(&name.as_str()));
        keep_rarest_phrases(&mut file.replies);
        file
    }
}

/// The phrases of a template are in every request, and would not tell the requests apart.
fn keep_rarest_phrases(replies: &mut [Reply]) {
    let mut all: Vec<u32> = replies.iter().flat_map(|reply| &reply.phrases).copied().collect();
    all.sort_unstable();
    let repeated: Vec<(u32, usize)> =
        all.chunk_by(u32::eq).filter(|same| same.len() > 1).map(|same| (same[0], same.len())).collect();
    drop(all);

    for reply in replies {
        reply.phrases.sort_by_cached_key(|phrase| {
            repeated.binary_search_by_key(phrase, |(other, _)| *other).map_or(1, |found| repeated[found].1)
        });
        reply.phrases.truncate(MAX_PHRASES);
    }
}
