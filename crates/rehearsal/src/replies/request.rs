//! Reduces a request to what a reply is chosen by. Files of replies store these hashes, so they must never change.

use serde_json::Value;
use sha2::{Digest, Sha256};

/// The settings that change the structure, the length or the price of a reply, as JSON pointers.
const FORM_SETTINGS: [&str; 31] = [
    "/stream",
    "/tools",
    "/functions",
    "/tool_choice",
    "/response_format",
    "/text",
    "/format",
    "/output_config",
    "/output_format",
    "/reasoning_effort",
    "/reasoning",
    "/thinking",
    "/think",
    "/verbosity",
    "/max_tokens",
    "/max_completion_tokens",
    "/max_output_tokens",
    "/n",
    "/service_tier",
    "/speed",
    "/modalities",
    "/dimensions",
    "/encoding_format",
    "/options/num_predict",
    "/generationConfig/maxOutputTokens",
    "/generationConfig/candidateCount",
    "/generationConfig/thinkingConfig",
    "/generationConfig/responseMimeType",
    "/generationConfig/responseSchema",
    "/generationConfig/responseJsonSchema",
    "/serviceTier",
];
/// Definitions, labels and binary data say nothing about the subject of a request.
const KEYS_WITHOUT_PHRASES: [&str; 8] =
    ["tools", "model", "role", "type", "data", "image_url", "signature", "encrypted_content"];
/// From here on, Unicode has scripts without spaces, in which each character counts as a word.
const FIRST_IDEOGRAPH: char = '\u{2e80}';
const FNV_PRIME: u64 = 0x0100_0000_01b3;

/// A call to a model, without its text.
pub struct Request {
    /// The end of the path, such as `chat/completions`.
    pub endpoint: String,
    /// Empty if the request names none.
    pub model: String,
    /// A hash of the endpoint and the whole body.
    pub(super) exact: u64,
    /// A hash of everything that a reply must fit.
    pub(super) form: u64,
    /// The number of the model's earlier turns in the conversation.
    pub(super) turn: u32,
    /// True if it offers tools or continues a conversation. Its reply may then decide whether a loop goes on.
    pub(super) may_loop: bool,
    pub(super) bytes: usize,
    /// A hash of each run of three words, in order.
    pub(super) phrases: Vec<u32>,
    /// The number of texts, if this is a request for embeddings.
    pub(super) batch: usize,
}

impl Request {
    /// Returns `None` unless the body is a JSON object.
    pub fn new(salt: &str, path: &str, body: &[u8]) -> Option<Request> {
        let mut value: Value = serde_json::from_str(&String::from_utf8_lossy(body)).ok().filter(Value::is_object)?;
        value.sort_all_objects();

        let endpoint = endpoint(path);
        let model = value["model"].as_str().or_else(|| model_in(path)).unwrap_or_default();
        let mut words = Words { seed: digest(&[salt]), hashes: Vec::new() };
        words.add_all(&value);
        let turn = turn(&value);

        Some(Request {
            endpoint: endpoint.to_owned(),
            model: model.to_owned(),
            exact: digest(&[salt, endpoint, model, &value.to_string()]),
            form: digest(&[salt, endpoint, model, &form(&value)]),
            turn,
            may_loop: turn > 0 || !value["tools"][0].is_null() || !value["functions"][0].is_null(),
            bytes: body.len(),
            phrases: words.into_phrases(),
            batch: batch_size(&value),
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

fn digest(parts: &[&str]) -> u64 {
    let mut hasher = Sha256::new();
    for part in parts {
        hasher.update(part.as_bytes());
        hasher.update([0]);
    }
    hasher.finalize().iter().take(8).fold(0, |hash, &byte| (hash << 8) | u64::from(byte))
}

fn form(body: &Value) -> String {
    let mut parts = Vec::new();
    for setting in FORM_SETTINGS {
        if let Some(value) = body.pointer(setting) {
            add_outline(setting, value, &mut parts);
        }
    }
    parts.sort();
    parts.join("\n")
}

/// Adds the values of a setting. Of a tool or a schema, only the name counts, or else the names of its fields, so that
/// its description can be edited.
fn add_outline(place: &str, value: &Value, parts: &mut Vec<String>) {
    match value {
        // This is the default of most settings, but Ollama thinks unless it is told not to.
        Value::Bool(false) if place != "/think" => {}
        Value::Null => {}
        Value::Array(items) => {
            for item in items {
                add_outline(place, item, parts);
            }
        }
        Value::Object(fields) => {
            if let Some(name) = value["name"].as_str() {
                parts.push(format!("{place}={name}"));
            } else if let Some(properties) = value["properties"].as_object() {
                parts.extend(properties.keys().map(|name| format!("{place}.{name}")));
            } else if fields.is_empty() {
                parts.push(place.to_owned());
            } else {
                for (key, inner) in fields.iter().filter(|(key, _)| *key != "description") {
                    add_outline(&format!("{place}/{key}"), inner, parts);
                }
            }
        }
        _ => parts.push(format!("{place}={value}")),
    }
}

/// Counts the model's earlier turns. A history that the provider keeps counts as one.
fn turn(body: &Value) -> u32 {
    let history = ["messages", "contents", "input"].into_iter().find_map(|key| body[key].as_array());
    let mut turns = u32::from(body["previous_response_id"].is_string() || body["previous_interaction_id"].is_string());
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

/// The salted FNV-1a hashes of the words in a request, in lower case.
struct Words {
    seed: u64,
    hashes: Vec<u64>,
}

impl Words {
    fn add_all(&mut self, value: &Value) {
        match value {
            Value::String(text) => self.add_text(text),
            Value::Array(items) => {
                for item in items {
                    self.add_all(item);
                }
            }
            Value::Object(fields) => {
                for (_, inner) in fields.iter().filter(|(key, _)| !KEYS_WITHOUT_PHRASES.contains(&key.as_str())) {
                    self.add_all(inner);
                }
            }
            _ => {}
        }
    }

    /// Only ASCII has punctuation and case here, so that no hash depends on the version of Unicode.
    fn add_text(&mut self, text: &str) {
        let mut word = None;
        for letter in text.chars() {
            let is_separator = letter.is_ascii() && !letter.is_ascii_alphanumeric();
            if !is_separator {
                let code = u64::from(letter.to_ascii_lowercase());
                word = Some((word.unwrap_or(self.seed) ^ code).wrapping_mul(FNV_PRIME));
            }
            if is_separator || letter >= FIRST_IDEOGRAPH {
                self.hashes.extend(word.take());
            }
        }
        self.hashes.extend(word);
    }

    fn into_phrases(mut self) -> Vec<u32> {
        // The last two words also start a phrase, so that even a single word has one.
        self.hashes.extend([0, 0]);
        self.hashes.windows(3).map(|words| (words.iter().copied().fold(self.seed, mix) >> 32) as u32).collect()
    }
}

/// Adds a word to a hash, with the finaliser of `SplitMix64`.
fn mix(hash: u64, word: u64) -> u64 {
    let mut hash = hash ^ word;
    hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ (hash >> 31)
}
