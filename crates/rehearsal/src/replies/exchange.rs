//! Collects the replies that the hooks of `brooks record --replies` send.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Result as IoResult, Write};

use serde::Deserialize;
use serde_json::Value;

use super::chains::{Chains, History, Link};
use super::file::{Header, Reply, Run, VERSION};
use super::hash::short_digest;
use super::pace::{Pace, rounded};
use super::prompt_cache::{Prefixes, PromptCache, RecordedCache};
use super::request::Request;
use super::steps::collector::{RecordedRequest, StepCollector};
use super::steps::recorded::StepPlace;
use super::tools::{ToolExchange, ToolReply, Tools};
use super::{body, dialect, errors, ids, masking, shape, unanswered};
use crate::calls::{Usage, UsageReader};
use crate::recorder::{CallPlace, Frame, RecordedTotals};
use crate::secrets::Secrets;

/// Whether a call meets a rate limit depends on the size, so the stand-in decides that anew.
const RATE_LIMITED: u16 = 429;

/// What a hook sends after each call. It only passes to the command that embeds the hook, so it may change.
#[derive(Deserialize)]
struct Message {
    start: f64,
    duration_s: f64,
    first_byte_s: f64,
    /// The seconds at which the headers and each chunk arrived, with the bytes of the chunk.
    #[serde(default)]
    arrivals: Vec<(f64, usize)>,
    /// As in the recording: an HTTP status, or a word for a failure.
    status: Value,
    path: String,
    #[serde(default)]
    code: Vec<Frame>,
    content_type: String,
    request: String,
    reply: String,
    /// Those on retries and rate limits.
    #[serde(default)]
    reply_headers: BTreeMap<String, String>,
    /// The address and the headers of the request, which hold its credentials.
    #[serde(default)]
    address: String,
    #[serde(default)]
    headers: Vec<(String, String)>,
    /// The program may have loaded its keys from a file, so its environment can differ from that of brooks.
    environment: BTreeMap<String, String>,
}

impl Message {
    fn kept_headers(&self) -> BTreeMap<String, String> {
        let mut kept = errors::retry_headers(&self.reply_headers, self.start + self.duration_s);
        let limits = self.reply_headers.iter().filter(|(name, _)| dialect::names_period(name));
        kept.extend(limits.map(|(name, value)| (name.clone(), value.clone())));
        kept
    }

    fn secrets(&self, request: &Value) -> Secrets {
        let mut secrets = Secrets::default();
        secrets.add_address(&self.address);
        for (name, value) in &self.headers {
            secrets.add_field(name, value);
        }
        for (name, value) in &self.environment {
            secrets.add_variable(name, value);
        }
        // The definition of an MCP server holds its credentials.
        for (name, value) in shape::definitions(request).into_iter().flat_map(shape::objects).flatten() {
            secrets.add_field(name, value.as_str().unwrap_or_default());
        }
        secrets
    }
}

/// A call that got a reply. The text of its request is already gone.
pub struct Exchange {
    start: f64,
    /// Before it is rounded. With the start, it identifies the call.
    duration_s: f64,
    request: RecordedRequest,
    link: Link,
    prefixes: Prefixes,
    reply: Reply,
    /// True if the program has given up the call, or lost its connection.
    is_unanswered: bool,
    /// The names of the environment variables that may hold a key.
    variables: Vec<String>,
    secrets: Secrets,
}

impl Exchange {
    /// Reads the message of a hook. Returns `None` if there is no reply to keep, or the request cannot be read.
    pub fn parse(salt: &str, message: &[u8], read_usage: UsageReader) -> Option<Exchange> {
        let message: Message = serde_json::from_slice(message).ok()?;
        let is_error_in_stream = message.status == "error_in_stream";
        let is_unanswered = message.status.is_string() && !is_error_in_stream;
        let status = match message.status.as_u64() {
            Some(status) => u16::try_from(status).ok()?,
            None if is_error_in_stream => 200,
            None if message.duration_s >= unanswered::MIN_WAIT_S => unanswered::GATEWAY_TIMEOUT,
            None => return None,
        };
        if status == RATE_LIMITED || !matches!(status, 200..300 | 400..600) {
            return None;
        }

        let mut request = Request::new(salt, &message.path, message.request.as_bytes())?;
        request.code.clone_from(&message.code);

        let is_error = status >= 400;
        let (mut body, usage) = if is_error {
            (errors::failure(&message.reply), Usage::default())
        } else {
            body::without_echo(&message.reply, read_usage)
        };
        if request.body["echo"] == true {
            let prompt = &request.body["prompt"];
            let prompts = prompt.as_array().map_or(std::slice::from_ref(prompt), Vec::as_slice);
            body = body::without_prompt(&body, &prompts.iter().filter_map(Value::as_str).collect::<Vec<_>>());
        }
        let content_type = if is_error { "application/json" } else { &message.content_type };
        let duration_s =
            rounded(if is_unanswered { unanswered::due_after(message.duration_s) } else { message.duration_s });
        let arrivals = if is_unanswered { &[][..] } else { &message.arrivals };
        let reply = Reply {
            model: request.model.clone(),
            exact: request.exact,
            turn: request.turn,
            place: StepPlace::default(),
            request_bytes: request.bytes,
            size: Some(request.size),
            status,
            failed: is_error || is_error_in_stream,
            content_type: content_type.replace(char::is_control, " "),
            first_byte_s: rounded(message.first_byte_s).min(duration_s),
            duration_s,
            pace: Some(Pace::from_arrivals(arrivals, &message.reply, duration_s)),
            headers: message.kept_headers(),
            input_tokens: usage.input.unwrap_or(0),
            cached_tokens: usage.cache_read.unwrap_or(0),
            cache: Some(RecordedCache { written_tokens: usage.cache_write.unwrap_or(0), known_bytes: 0 }),
            output_tokens: usage.output.unwrap_or(0),
            body,
            line: 0..0,
        };
        let secrets = message.secrets(&request.body);
        let variables =
            message.environment.into_keys().filter(|name| name.ends_with("_KEY") || name.ends_with("_TOKEN"));
        let link = request.link.clone();
        let prefixes = std::mem::take(&mut request.prefixes);
        let request = RecordedRequest::new(salt, request, &reply.body);
        Some(Exchange {
            start: message.start,
            duration_s: message.duration_s,
            request,
            link,
            prefixes,
            reply,
            is_unanswered,
            variables: variables.collect(),
            secrets,
        })
    }

    pub fn is_success(&self) -> bool {
        !self.reply.failed
    }

    /// Gives the reply its place in a conversation that the provider keeps. The earlier calls must have been added.
    fn add_to_chain(&mut self, chains: &mut Chains) {
        let reply = &mut self.reply;
        if let Some(size) = &mut reply.size {
            chains.follow(&self.link, &mut reply.turn, size);
        }
        if self.link.can_be_continued()
            && let Some(id) = body::first_of(&reply.body, ids::reply_id)
        {
            let history = History { turn: reply.turn, tokens: reply.input_tokens.saturating_add(reply.output_tokens) };
            chains.add(&self.link, &id, history);
        }
    }
}

/// Gives each unanswered call a reply of its step, if possible from the same turn. `first` is the position of the first
/// reply in the file.
fn fill_unanswered(exchanges: &mut [Exchange], places: &[CallPlace], first: usize) {
    let step_of = |exchange: &Exchange| place_of(places, exchange.start, exchange.duration_s).map(|place| &place.step);
    let mut answers = BTreeMap::new();
    for (position, exchange) in exchanges.iter().enumerate().filter(|(_, exchange)| exchange.is_success()) {
        for turn in [Some(exchange.reply.turn), None] {
            answers.entry((step_of(exchange), exchange.reply.model.clone(), turn)).or_insert(position);
        }
    }

    for position in 0..exchanges.len() {
        let exchange = &exchanges[position];
        let answer = |turn| answers.get(&(step_of(exchange), exchange.reply.model.clone(), turn));
        if exchange.is_unanswered
            && let Some(&other) = answer(Some(exchange.reply.turn)).or_else(|| answer(None))
        {
            let other = exchanges[other].reply.clone();
            unanswered::fill(&mut exchanges[position].reply, &other, first + position);
        }
    }
}

/// Notes how much of each prompt the earlier calls had sent. The `exchanges` are in order of start.
fn note_known_prefixes(exchanges: &mut [Exchange]) {
    let uses_cache = exchanges.iter().any(|Exchange { reply, .. }| {
        reply.cached_tokens > 0 || reply.cache.is_some_and(|cache| cache.written_tokens > 0)
    });
    let mut cache = PromptCache::default();
    for Exchange { reply, prefixes, start, .. } in exchanges {
        reply.cache.take_if(|_| !uses_cache || reply.failed);
        if let Some(recorded) = &mut reply.cache {
            recorded.known_bytes = cache.known_bytes(prefixes, *start);
            cache.add(prefixes, *start + reply.first_byte_s);
        }
    }
}

/// Builds a file from the exchanges of one or more runs.
pub struct ReplyCollector {
    header: Header,
    replies: Vec<Reply>,
    tool_replies: Vec<ToolReply>,
    steps: StepCollector,
    /// The only variables that the file may name.
    known_variables: &'static [&'static str],
    secrets: Secrets,
}

impl ReplyCollector {
    /// `secrets` are masked besides those of the program's requests and environment.
    pub fn new(salt: String, known_variables: &'static [&'static str], secrets: Secrets) -> ReplyCollector {
        let header = Header {
            version: VERSION,
            salt,
            runs: Vec::new(),
            variables: BTreeSet::new(),
            limits: BTreeMap::new(),
            unreachable: BTreeSet::new(),
            called: BTreeSet::new(),
            local_ports: BTreeSet::new(),
            unseen: BTreeSet::new(),
            tools: Tools::default(),
            numbers: Vec::new(),
            steps: Vec::new(),
        };
        ReplyCollector {
            header,
            replies: Vec::new(),
            tool_replies: Vec::new(),
            steps: StepCollector::default(),
            known_variables,
            secrets,
        }
    }

    /// Notes the small numbers among the arguments of the command.
    pub fn set_numbers(&mut self, numbers: Vec<u32>) {
        self.header.numbers = numbers;
    }

    pub fn reply_count(&self) -> usize {
        self.replies.len()
    }

    /// Adds the exchanges of a run with its tools. Add the run itself afterwards, which masks their secrets.
    pub fn add_tools(&mut self, mut exchanges: Vec<ToolExchange>) {
        exchanges.sort_by(|one, other| one.start.total_cmp(&other.start));
        for exchange in exchanges {
            self.header.tools.add(&exchange);
            self.secrets.add_all(exchange.secrets);
            self.tool_replies.push(exchange.reply);
        }
    }

    /// `places` has the calls of the run, in order of start.
    pub fn add_run(
        &mut self,
        size: Option<u32>,
        totals: &RecordedTotals,
        places: &[CallPlace],
        mut exchanges: Vec<Exchange>,
    ) {
        exchanges.retain(|exchange| {
            let is_hop = totals.hop_starts.binary_search_by(|start| start.total_cmp(&exchange.start)).is_ok();
            !is_hop || place_of(places, exchange.start, exchange.duration_s).is_some()
        });

        let span_s = Some(rounded(totals.seconds));
        self.header.runs.push(Run { size, peak: totals.peak as u32, replies: exchanges.len(), span_s });
        self.header.limits.extend(totals.limits.clone());
        self.header.unreachable.extend(totals.unreachable.iter().map(|host| short_digest(&self.header.salt, host)));

        let called = totals.called.iter().map(|server| server.rsplit_once(':').map_or(&**server, |(host, _)| host));
        self.header.called.extend(called.map(|host| short_digest(&self.header.salt, &host)));
        self.header.local_ports.extend(&totals.local_ports);
        self.header.unseen.extend(totals.unseen.iter().cloned());

        exchanges.sort_by(|one, other| one.start.total_cmp(&other.start));
        fill_unanswered(&mut exchanges, places, self.replies.len());
        note_known_prefixes(&mut exchanges);
        let mut requests = Vec::new();
        let mut chains = Chains::default();
        for mut exchange in exchanges {
            exchange.add_to_chain(&mut chains);
            requests.push((exchange.request, place_of(places, exchange.start, exchange.duration_s)));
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
        for reply in &mut self.tool_replies {
            reply.mask(&self.secrets);
        }
        self.steps.add_run(&mut self.replies, requests);
        for reply in &mut self.replies {
            reply.place.names.retain(|name| self.secrets.blanked(name).is_none());
        }
        self.header.steps = self.steps.finish(&self.header.salt, &self.replies);
    }

    /// Writes the file with the runs so far.
    ///
    /// # Errors
    ///
    /// Those of `out`.
    pub fn write(&self, out: &mut dyn Write) -> IoResult<()> {
        writeln!(out, "{}", serde_json::to_string(&self.header)?)?;
        for reply in &self.replies {
            writeln!(out, "{}", serde_json::to_string(reply)?)?;
        }
        for reply in &self.tool_replies {
            writeln!(out, "{}", serde_json::to_string(reply)?)?;
        }
        Ok(())
    }
}

/// A call has no place if the hook could not write its event.
fn place_of(places: &[CallPlace], start: f64, duration_s: f64) -> Option<&CallPlace> {
    let first = places.partition_point(|place| place.start < start);
    let mut candidates = places[first..].iter().take_while(|place| place.start <= start);
    candidates.find(|place| place.duration_s.total_cmp(&duration_s.max(0.0)).is_eq())
}
