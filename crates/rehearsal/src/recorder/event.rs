//! The events that the hooks write. They only pass from a hook to the command that embeds it, so they may change.

use std::collections::BTreeMap;
use std::path::PathBuf;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::de::{Error, IgnoredAny};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// One line of a hook's file, such as `{"loaded": "python"}`.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Event {
    /// A process has loaded its hook.
    Loaded(IgnoredAny),
    /// The named library could not be hooked.
    Unhooked(String),
    /// The hook has swallowed an error of its own.
    Failed(String),
    /// A request went to the address of a model, but the model is unknown.
    Skipped(IgnoredAny),
    /// A rehearsal has refused a connection to the named host.
    Refused(String),
    /// A connection to the named host has failed.
    Unreachable(String),
    /// A rehearsal has refused a write to this path.
    RefusedWrite(PathBuf),
    /// The program has used this client, whose model calls the hooks cannot see.
    Unseen(String),
    /// While replies were recorded, a request that is not for a model went to this host, which may have a port.
    Called(String),
    /// A connection to this port of the same machine was accepted.
    OpenPort(u32),
    ClosedPort(u32),
    Serving(ServedPort),
    Unrecorded(UnrecordedApi),
    Call(Box<CallEvent>),
}

/// A port on which a recorded process listens.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(super) struct ServedPort {
    pub(super) port: u32,
    pub(super) process: u64,
}

/// A way of using a model that the hooks notice, but cannot record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum UnrecordedApi {
    WebSocket,
    Batch,
    /// A response or an interaction that the server computes after the request has returned.
    Background,
    /// Anthropic's advisor tool, whose tokens belong to another model than the call does.
    Advisor,
    /// A compaction, a decision, an image or speech.
    Other,
}

impl Event {
    pub(super) fn parse(line: &[u8]) -> Option<Event> {
        serde_json::from_slice(line).ok()
    }
}

/// One HTTP attempt.
#[derive(Deserialize)]
pub(super) struct CallEvent {
    pub(super) process: u64,
    pub(super) thread: u64,
    /// The asyncio task, the function of a pool or the item of a queue, numbered within the process.
    pub(super) job: Option<u64>,
    /// In Node, which has no jobs, the calls that the program may have awaited one after another share this number.
    pub(super) flow: Option<u64>,
    /// Seconds since 1970.
    pub(super) start: f64,
    pub(super) duration_s: f64,
    pub(super) status: Status,
    pub(super) model: String,
    /// The model that the reply names.
    pub(super) response_model: Option<String>,
    pub(super) is_embedding: bool,
    /// The numbers in the reply's usage object, under the provider's keys.
    pub(super) usage: Value,
    pub(super) tier: Option<String>,
    pub(super) server: Server,
    /// The port of the server, if it is on the same machine.
    pub(super) local_port: Option<u32>,
    /// The headers on rate limits, with names in lower case.
    pub(super) limits: BTreeMap<String, String>,
    pub(super) rehearsed: Option<ReplyMatch>,
    /// The number of the group in which the stand-in of a rehearsal has put the call.
    pub(super) stand_in_group: Option<usize>,
    pub(super) site: Option<Site>,
    /// A framework's name for the agent or the node that made the call.
    pub(super) agent: Option<String>,
    /// The first name of a tool or a schema in the request.
    pub(super) tool: Option<String>,
    /// The thread, task or job of a pool that made the call, numbered in the order in which the process created them.
    #[serde(default)]
    pub(super) launch: u64,
    /// A hash of the model and the body.
    pub(super) body: i64,
    pub(super) request: Hashes,
    pub(super) reply: Hashes,
}

/// What the step of a call depends on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(super) struct Site {
    /// The call path: the frames of the program's own code, innermost first.
    pub(super) code: Vec<Frame>,
    /// A hash of the model, the tools and the schema.
    pub(super) shape: i64,
    /// The hashes of the first long words of the system prompt.
    pub(super) opening: Vec<i64>,
}

/// A line of the program's own code. The hooks write it as an array.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub struct Frame {
    /// Without its folder.
    pub file: String,
    /// In angle brackets if the code has no name.
    pub function: String,
    pub line: u32,
}

impl Frame {
    /// Returns true if the name of the function says what it does.
    pub(super) fn is_named(&self) -> bool {
        !self.function.starts_with('<') && self.function != "main"
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(untagged)]
pub(super) enum Status {
    Http(u16),
    Failure(Failure),
}

impl Status {
    pub(super) fn is_success(self) -> bool {
        matches!(self, Status::Http(200..300))
    }
}

/// How a call ended without a complete reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub(super) enum Failure {
    /// The connection failed or timed out.
    #[serde(rename = "error")]
    Connection,
    #[serde(rename = "error_cancelled")]
    Cancelled,
    /// The status was 200, but the body reports an error, or the stream ends before its last event.
    #[serde(rename = "error_in_stream")]
    InStream,
}

/// How the stand-in of a rehearsal chose a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReplyMatch {
    /// The recorded request had the same prompt.
    Exact,
    /// The reply belongs to another request of the same step.
    Similar,
    /// The reply was used before, or belongs to another step.
    Borrowed,
}

impl ReplyMatch {
    pub fn name(self) -> &'static str {
        match self {
            ReplyMatch::Exact => "exact",
            ReplyMatch::Similar => "similar",
            ReplyMatch::Borrowed => "borrowed",
        }
    }
}

/// Who answered, as far as the period of a limit depends on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Server {
    Openai,
    Groq,
    /// A server on the same machine, such as a gateway.
    Local,
    Other,
}

/// The salted hashes of a request or a reply.
#[derive(Deserialize)]
pub(super) struct Hashes {
    /// The fingerprints of the text. A text that quotes another has all of its fingerprints.
    #[serde(deserialize_with = "unpack")]
    pub(super) text: Vec<u64>,
    /// The ids of tool calls and of replies.
    #[serde(deserialize_with = "unpack")]
    pub(super) ids: Vec<u64>,
}

/// Reads hashes of eight bytes each from Base64.
fn unpack<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u64>, D::Error> {
    let bytes = STANDARD.decode(<&str>::deserialize(deserializer)?).map_err(D::Error::custom)?;
    let (hashes, _) = bytes.as_chunks();
    Ok(hashes.iter().copied().map(u64::from_le_bytes).collect())
}
