//! What is kept of an error: the codes and the headers by which a client decides what to do. Its message may quote the
//! request or the key.

use std::collections::BTreeMap;

use jiff::fmt::rfc2822::DateTimeParser;
use serde_json::{Map, Value, json};

use super::lenient::Document;

const MESSAGE: &str = "This call failed when it was recorded.";
/// Some errors have no code of their own, so clients look for these words in the message.
const KNOWN_PHRASES: [&str; 8] = [
    "prompt is too long",
    "maximum context length",
    "exceed context limit",
    "exceeds the context window",
    "exceeds the maximum number of tokens allowed",
    "credit balance is too low",
    "content management policy",
    "overloaded",
];
/// The keys of codes, in the errors of OpenAI, Anthropic, Google, Azure, Mistral and vLLM.
const CODE_KEYS: [&str; 10] =
    ["type", "code", "status", "status_code", "param", "object", "error_code", "reason", "@type", "retryDelay"];
/// These hold a message, or further errors.
const INNER_KEYS: [&str; 7] = ["error", "errors", "message", "detail", "details", "innererror", "inner_error"];
/// A longer code may be a message.
const MAX_CODE_BYTES: usize = 64;

/// Returns the body to keep for a reply with the status of an error.
pub(super) fn failure(body: &str) -> String {
    let reply = Document::parse(body).map(|document| document.value).filter(has_content);
    codes(&reply.unwrap_or_else(|| json!({ "error": { "message": body } }))).to_string()
}

/// Removes the message of an error within a successful reply, or within one of its events.
pub(super) fn blank_messages(part: &mut Value) {
    // Some servers send an empty `error` with a successful reply.
    if let Some(error) = part.get_mut("error").filter(|error| has_content(error)) {
        *error = codes(error);
    }
    if part["type"] == "error" && part["message"].is_string() {
        part["message"] = codes(&part["message"]);
    }
}

fn has_content(error: &Value) -> bool {
    match error {
        Value::Object(fields) => !fields.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::String(text) => !text.is_empty(),
        _ => false,
    }
}

/// Returns an error in its own structure, with its codes and with a fixed text for each message.
fn codes(error: &Value) -> Value {
    match error {
        Value::String(message) => neutral_message(message).into(),
        Value::Array(errors) => errors.iter().map(codes).collect(),
        Value::Object(fields) => {
            let mut kept = Map::new();
            for (key, value) in fields {
                if INNER_KEYS.contains(&key.as_str()) {
                    kept.insert(key.clone(), codes(value));
                } else if CODE_KEYS.contains(&key.as_str()) && is_code(value) {
                    kept.insert(key.clone(), value.clone());
                }
            }
            kept.into()
        }
        _ => Value::Null,
    }
}

fn neutral_message(message: &str) -> String {
    let message = message.to_lowercase();
    match KNOWN_PHRASES.iter().find(|phrase| message.contains(*phrase)) {
        Some(phrase) => format!("{MESSAGE} ({phrase})"),
        None => MESSAGE.to_owned(),
    }
}

fn is_code(value: &Value) -> bool {
    let Some(text) = value.as_str() else { return value.is_number() || value.is_null() };
    text.len() <= MAX_CODE_BYTES && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-./[]".contains(&byte))
}

/// Returns the headers that tell a client whether and when to try again. A date becomes the seconds after `sent_at`,
/// which is in seconds since 1970.
pub(super) fn retry_headers(headers: &BTreeMap<String, String>, sent_at: f64) -> BTreeMap<String, String> {
    let mut kept = BTreeMap::new();
    for (name, value) in headers {
        let is_number = value.parse::<f64>().is_ok();
        let value = match name.as_str() {
            "x-should-retry" if matches!(value.as_str(), "true" | "false") => value.clone(),
            "retry-after" | "retry-after-ms" if is_number => value.clone(),
            "retry-after" if let Ok(date) = DateTimeParser::new().parse_timestamp(value) => {
                (date.as_second() as f64 - sent_at).round().max(0.0).to_string()
            }
            _ => continue,
        };
        kept.insert(name.clone(), value);
    }
    kept
}
