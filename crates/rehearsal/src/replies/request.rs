//! A call to a model, as the stand-in and the collector of replies see it.

use serde_json::Value;

use super::chains::{Link, previous_reply};
use super::hash::digest;
use super::ids;
use super::lenient::Document;
use super::prompt::Prompt;
use super::prompt_cache::Prefixes;
use super::shape::{self, Shape};
use super::size::InputSize;
use crate::recorder::Frame;

/// A call to a model. It has the whole text of the request, and so is never stored.
pub struct Request {
    /// The end of the path, such as `chat/completions`.
    pub endpoint: String,
    /// Empty if the request names none.
    pub model: String,
    /// The frames of the program's own code, innermost first.
    pub code: Vec<Frame>,
    pub(super) body: Value,
    /// A hash of the endpoint and the whole body.
    pub(super) exact: u64,
    pub(super) shape: Shape,
    pub(super) prompt: Prompt,
    pub(super) prefixes: Prefixes,
    /// The most tokens that the reply may have.
    pub(super) cap: Option<u32>,
    /// The number of the model's earlier turns in the conversation.
    pub(super) turn: u32,
    pub(super) link: Link,
    pub(super) bytes: usize,
    pub(super) size: InputSize,
    /// The number of texts, if this is a request for embeddings.
    pub(super) batch: usize,
}

impl Request {
    /// Returns `None` unless the body is a JSON object.
    pub fn new(salt: &str, path: &str, body: &[u8]) -> Option<Request> {
        let document = Document::parse(&String::from_utf8_lossy(body))?;
        let mut value = Some(document.value).filter(Value::is_object)?;
        let endpoint = endpoint(path);
        let link = Link::new(endpoint, &value);
        ids::restore(&mut value);
        value.sort_all_objects();

        let model = value["model"].as_str().or_else(|| model_in(path)).unwrap_or_default();
        Some(Request {
            endpoint: endpoint.to_owned(),
            model: model.to_owned(),
            code: Vec::new(),
            exact: digest(&[salt, endpoint, model, &value.to_string()]),
            shape: Shape::new(salt, endpoint, model, &value),
            prompt: Prompt::new(salt, &value),
            prefixes: Prefixes::new(model, &value),
            cap: shape::cap(&value),
            turn: turn(&value),
            link,
            bytes: body.len(),
            size: InputSize::new(&value),
            batch: batch_size(&value),
            body: value,
        })
    }
}

/// Leaves out the start of the path, which differs between gateways.
fn endpoint(path: &str) -> &str {
    let path = path.trim_end_matches('/');
    if path.ends_with("/chat/completions") {
        return "chat/completions";
    }
    path.rsplit(['/', ':']).next().unwrap_or(path)
}

fn model_in(path: &str) -> Option<&str> {
    let (_, rest) = path.split_once("/models/").or_else(|| path.split_once("/deployments/"))?;
    rest.split(['/', ':']).next()
}

/// Counts the model's earlier turns. A history that the provider keeps counts as one, until `Chains` knows better.
fn turn(body: &Value) -> u32 {
    let history = ["messages", "contents", "input"].into_iter().find_map(|key| body[key].as_array());
    let mut turns = u32::from(previous_reply(body).is_some());
    let mut follows_model = false;
    for item in history.into_iter().flatten() {
        // The Responses API has an item without a role for each thought and each tool call of a turn.
        let kind = item["type"].as_str().unwrap_or_default();
        let is_from_model = matches!(item["role"].as_str(), Some("assistant" | "model"))
            || matches!(kind, "reasoning" | "item_reference")
            || kind.ends_with("_call");
        turns += u32::from(is_from_model && !follows_model);
        follows_model = is_from_model;
    }
    turns
}

fn batch_size(body: &Value) -> usize {
    match body["input"].as_array().or_else(|| body["requests"].as_array()) {
        // A list of numbers is the tokens of one text.
        Some(texts) if !texts.first().is_some_and(Value::is_number) => texts.len(),
        _ => 1,
    }
}
