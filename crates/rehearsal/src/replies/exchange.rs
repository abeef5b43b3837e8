//! Collects the replies that the hooks of `brooks record --replies` send.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Result as IoResult, Write};

use serde::Deserialize;
use serde_json::Value;

use super::file::{Header, MAX_PHRASES, Reply, Run, VERSION};
use super::request::Request;
use super::{body, masking};
use crate::trace::model::Usage;
use crate::trace::recorder::RecordedTotals;
use crate::trace::secrets::Secrets;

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
    /// The address and the headers of the request, which hold its credentials.
    #[serde(default)]
    address: String,
    #[serde(default)]
    headers: Vec<(String, String)>,
    /// The program may have loaded its keys from a file, so its environment can differ from that of brooks.
    environment: BTreeMap<String, String>,
}

impl Message {
    fn secrets(&self) -> Secrets {
        let mut secrets = Secrets::default();
        secrets.add_address(&self.address);
        for (name, value) in &self.headers {
            secrets.add_field(name, value);
        }
        for (name, value) in &self.environment {
            secrets.add_variable(name, value);
        }
        secrets
    }
}

/// A call that got a reply. The text of its request is already gone.
pub struct Exchange {
    start: f64,
    /// It has all phrases of the request.
    reply: Reply,
    /// The names of the environment variables that may hold a key.
    variables: Vec<String>,
    secrets: Secrets,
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
        let secrets = message.secrets();
        let variables =
            message.environment.into_keys().filter(|name| name.ends_with("_KEY") || name.ends_with("_TOKEN"));
        Some(Exchange { start: message.start, reply, variables: variables.collect(), secrets })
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
pub struct ReplyCollector {
    header: Header,
    replies: Vec<Reply>,
    /// The only variables that the file may name.
    known_variables: &'static [&'static str],
    secrets: Secrets,
}

impl ReplyCollector {
    /// `secrets` are masked besides those of the program's requests and environment.
    pub fn new(salt: String, known_variables: &'static [&'static str], secrets: Secrets) -> ReplyCollector {
        let header =
            Header { version: VERSION, salt, runs: Vec::new(), variables: BTreeSet::new(), limits: BTreeMap::new() };
        ReplyCollector { header, replies: Vec::new(), known_variables, secrets }
    }

    pub fn reply_count(&self) -> usize {
        self.replies.len()
    }

    pub fn add_run(&mut self, size: Option<u32>, totals: &RecordedTotals, mut exchanges: Vec<Exchange>) {
        self.header.runs.push(Run { size, peak: totals.peak as u32, replies: exchanges.len() });
        self.header.limits.extend(totals.limits.clone());

        exchanges.sort_by(|one, other| one.start.total_cmp(&other.start));
        for exchange in exchanges {
            let known = exchange.variables.into_iter().filter(|name| self.known_variables.contains(&name.as_str()));
            self.header.variables.extend(known);
            self.secrets.add_all(exchange.secrets);
            self.replies.push(exchange.reply);
        }

        // A reply may repeat the key of a later request.
        for reply in &mut self.replies {
            if let Some(masked) = masking::masked(&reply.body, &self.secrets) {
                reply.body = masked;
            }
        }
    }

    /// Writes the file with the runs so far.
    ///
    /// # Errors
    ///
    /// Those of `out`.
    pub fn write(&self, out: &mut dyn Write) -> IoResult<()> {
        writeln!(out, "{}", serde_json::to_string(&self.header)?)?;

        // The phrases of a template are in every request, and would not tell the requests apart.
        let repeated = repeated_phrases(&self.replies);
        for reply in &self.replies {
            let mut reply = reply.clone();
            reply.phrases.sort_by_cached_key(|phrase| {
                repeated.binary_search_by_key(phrase, |(other, _)| *other).map_or(1, |found| repeated[found].1)
            });
            reply.phrases.truncate(MAX_PHRASES);
            writeln!(out, "{}", serde_json::to_string(&reply)?)?;
        }
        Ok(())
    }
}

/// Returns the phrases that are in several requests, in ascending order, each with the number of these requests.
fn repeated_phrases(replies: &[Reply]) -> Vec<(u32, usize)> {
    let mut all: Vec<u32> = replies.iter().flat_map(|reply| &reply.phrases).copied().collect();
    all.sort_unstable();
    all.chunk_by(u32::eq).filter(|same| same.len() > 1).map(|same| (same[0], same.len())).collect()
}
