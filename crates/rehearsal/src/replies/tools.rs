//! The exchanges of a program with its tools, which `record --tool` keeps, and how a rehearsal answers from them.
//!
//! A request that counts the tokens of a prompt is kept in the same way, because it is not a model call either.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::dialect::Headers;
use super::hash::{digest, hex};
use super::masking;
use super::pace::rounded;
use super::size::{BYTES_PER_TOKEN, InputSize};
use crate::secrets::Secrets;

/// What a rehearsal puts in the place of a key.
pub(crate) const DUMMY_KEY: &str = "brooks-rehearsal";
/// What the hooks call the tool that counts tokens.
const TOKEN_COUNTER: &str = "count_tokens";
/// A variable with one of these in its name holds a tool's key, if a request to the tool has its value.
const KEY_WORDS: [&str; 4] = ["KEY", "PASSWORD", "SECRET", "TOKEN"];
/// A shorter value may be in a request by chance.
const MIN_KEY_BYTES: usize = 6;

/// What the header of a file says about its tools.
#[derive(Default, Deserialize, Serialize)]
pub(crate) struct Tools {
    /// As the user has named them.
    pub(crate) hosts: BTreeSet<String>,
    /// The names of the variables with their keys.
    pub(crate) variables: BTreeSet<String>,
    /// The number of their replies, which follow those of the models.
    pub(super) replies: usize,
}

impl Tools {
    pub(super) fn is_empty(&self) -> bool {
        self.replies == 0
    }

    pub(super) fn add(&mut self, exchange: &ToolExchange) {
        self.replies += 1;
        if let Some(host) = exchange.host() {
            self.hosts.insert(host.to_owned());
            self.variables.extend(exchange.variables.iter().cloned());
        }
    }
}

/// One recorded reply, with the hashes of its request.
#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct ToolReply {
    pub(super) tool: String,
    /// A hash of the method, the address and the body.
    #[serde(with = "hex")]
    pub(super) exact: u64,
    /// A hash of the method and the path.
    #[serde(with = "hex")]
    pub(super) route: u64,
    pub(crate) status: u16,
    pub(crate) duration_s: f64,
    /// The content type, and the target of a redirect.
    pub(super) headers: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_base64: bool,
    /// Empty in a file that has been read.
    pub(super) body: String,
    #[serde(skip)]
    pub(crate) line: Range<u64>,
}

impl ToolReply {
    pub(super) fn mask(&mut self, secrets: &Secrets) {
        if self.is_base64 {
            let bytes = STANDARD.decode(&self.body).unwrap_or_default();
            if let Some(text) = secrets.blanked(&String::from_utf8_lossy(&bytes)) {
                self.body = text;
                self.is_base64 = false;
            }
        } else if let Some(masked) = masking::masked(&self.body, secrets) {
            self.body = masked;
        }

        let body = (!self.is_base64).then_some(&mut self.body);
        for text in self.headers.values_mut().chain(body) {
            if let Some(blanked) = secrets.blanked(text) {
                *text = blanked;
            }
        }
    }

    /// Reads the headers and the body from the reply's line. Returns `None` if the file has changed.
    pub(crate) fn content(&self, line: &[u8]) -> Option<(Headers, Vec<u8>)> {
        let stored = serde_json::from_slice::<ToolReply>(line).ok().filter(|stored| stored.exact == self.exact)?;
        let body = if stored.is_base64 { STANDARD.decode(stored.body).ok()? } else { stored.body.into_bytes() };
        // The file may have been edited.
        let headers =
            stored.headers.into_iter().filter(|(name, value)| !format!("{name}{value}").contains(char::is_control));
        Some((headers.collect(), body))
    }
}

/// The hashes of a request to a tool.
pub(crate) struct ToolRequest {
    pub(crate) exact: u64,
    route: u64,
}

impl ToolRequest {
    /// `target` is the path with its query. The `keys` are hashed as the dummy that a rehearsal puts in their place.
    pub(crate) fn new(salt: &str, [tool, method, target]: [&str; 3], body: &[u8], keys: &[&str]) -> ToolRequest {
        // Clients differ in how they write the same JSON, and in which characters they escape.
        let body = match serde_json::from_slice::<Value>(body) {
            Ok(mut value) => {
                value.sort_all_objects();
                value.to_string()
            }
            Err(_) => String::from_utf8_lossy(body).into_owned(),
        };
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let [path, query, body] = [path.trim_start_matches('/'), query, &body].map(|text| {
            let text = percent_decode_str(text).decode_utf8_lossy().into_owned();
            keys.iter().fold(text, |text, key| text.replace(key, DUMMY_KEY))
        });

        let method = method.to_ascii_uppercase();
        ToolRequest {
            exact: digest(&[salt, tool, &method, &path, &query, &body]),
            route: digest(&[salt, tool, &method, &path]),
        }
    }
}

/// What a hook sends after a request to a tool.
#[derive(Deserialize)]
struct Message {
    tool: String,
    method: String,
    /// It may be only a path and a query.
    address: String,
    start: f64,
    duration_s: f64,
    status: u16,
    headers: Vec<(String, String)>,
    request: String,
    reply_headers: BTreeMap<String, String>,
    reply_base64: String,
    environment: BTreeMap<String, String>,
}

/// A request to a tool that got a reply. The text of the request is already gone.
pub struct ToolExchange {
    pub(super) start: f64,
    pub(super) reply: ToolReply,
    variables: Vec<String>,
    pub(super) secrets: Secrets,
}

impl ToolExchange {
    /// Returns `None` for any other message of a hook.
    pub(crate) fn parse(salt: &str, message: &[u8]) -> Option<ToolExchange> {
        let message: Message = serde_json::from_slice(message).ok()?;
        let mut secrets = Secrets::default();
        secrets.add_address(&message.address);
        for (name, value) in &message.headers {
            secrets.add_field(name, value);
        }
        let body: Value = serde_json::from_str(&message.request).unwrap_or_default();
        for (name, value) in body.as_object().into_iter().flatten() {
            secrets.add_field(name, value.as_str().unwrap_or_default());
        }

        let mut variables = Vec::new();
        let mut keys = Vec::new();
        for (name, value) in &message.environment {
            secrets.add_variable(name, value);
            if message.has_key(name, value) {
                secrets.add_field(name, value);
                variables.push(name.clone());
                keys.push(value.as_str());
            }
        }

        let request = [&message.tool, &message.method, target(&message.address)];
        let ToolRequest { exact, route } = ToolRequest::new(salt, request, message.request.as_bytes(), &keys);
        let text = String::from_utf8(STANDARD.decode(&message.reply_base64).ok()?).ok();
        let reply = ToolReply {
            tool: message.tool,
            exact,
            route,
            status: Some(message.status).filter(|status| (200..600).contains(status))?,
            duration_s: rounded(message.duration_s),
            headers: message.reply_headers,
            is_base64: text.is_none(),
            body: text.unwrap_or(message.reply_base64),
            line: 0..0,
        };
        // The user has not asked for the counter's replies, and its errors may quote the prompt.
        let is_wanted = reply.tool != TOKEN_COUNTER || reply.status == 200;
        is_wanted.then_some(ToolExchange { start: message.start, reply, variables, secrets })
    }

    /// Returns the host that the user has named with `--tool`.
    pub fn host(&self) -> Option<&str> {
        (self.reply.tool != TOKEN_COUNTER).then_some(&self.reply.tool)
    }
}

impl Message {
    fn has_key(&self, name: &str, value: &str) -> bool {
        let mut texts = self.headers.iter().map(|(_, text)| text).chain([&self.address, &self.request]);
        let is_key = KEY_WORDS.iter().any(|word| name.to_ascii_uppercase().contains(word));
        is_key && value.len() >= MIN_KEY_BYTES && texts.any(|text| text.contains(value))
    }
}

/// Returns the path and the query of an address.
fn target(address: &str) -> &str {
    let address = address.split('#').next().unwrap_or(address);
    match address.split_once("://") {
        Some((_, rest)) if !address.starts_with('/') => &rest[rest.find(['/', '?']).unwrap_or(rest.len())..],
        _ => address,
    }
}

/// Chooses the replies of the tools in one run.
#[derive(Default)]
pub(crate) struct ToolChooser {
    /// How often each request has been answered.
    asked: BTreeMap<u64, usize>,
}

impl ToolChooser {
    /// Returns the reply, and whether it is the request's own. A request that was recorded several times gets those
    /// replies in order, and then the last again. A new request borrows by its hash, so that no race decides.
    pub(crate) fn choose<'a>(
        &mut self,
        replies: &'a [ToolReply],
        request: &ToolRequest,
    ) -> Option<(&'a ToolReply, bool)> {
        let asked = self.asked.entry(request.exact).or_default();
        *asked += 1;
        let own = replies.iter().filter(|reply| reply.exact == request.exact);
        if let Some(reply) = own.take(*asked).last() {
            return Some((reply, true));
        }

        let mut others: Vec<&ToolReply> = replies.iter().filter(|reply| reply.route == request.route).collect();
        if others.iter().any(|reply| reply.status < 400) {
            others.retain(|reply| reply.status < 400);
        }
        Some((others[request.exact.checked_rem(others.len() as u64)? as usize], false))
    }
}

/// Returns the reply to a new request for the tokens of a prompt, under the keys of all providers. Returns `None` for a
/// request to another tool.
pub(crate) fn estimated_count(tool: &str, body: &[u8]) -> Option<Vec<u8>> {
    if tool != TOKEN_COUNTER {
        return None;
    }
    let size = InputSize::new(&serde_json::from_slice(body).unwrap_or_default());
    let tokens = size.text_bytes.div_ceil(BYTES_PER_TOKEN);
    Some(json!({ "input_tokens": tokens, "totalTokens": tokens }).to_string().into_bytes())
}

#[cfg(test)]
mod tests {
    use super::{ToolRequest, target};

    fn hashes(address: &str, body: &str, keys: &[&str]) -> (u64, u64) {
        let request = ToolRequest::new("salt", ["search.test", "POST", target(address)], body.as_bytes(), keys);
        (request.exact, request.route)
    }

    #[test]
    fn spelling_and_keys_do_not_change_a_request() {
        let recorded = hashes("https://search.test/v1/find?q=a%20b&key=real-key", r#"{"b": 1, "a": 2}"#, &["real-key"]);
        assert_eq!(recorded, hashes("/v1/find?q=a b&key=brooks-rehearsal", r#"{"a":2,"b":1}"#, &[]));
    }

    #[test]
    fn other_query_has_the_same_route() {
        let [one, other] = ["/find?q=http://a", "/find?q=http://b"].map(|address| hashes(address, "", &[]));
        assert!(one.0 != other.0 && one.1 == other.1);
    }
}
