//! The hashes that format 1 keeps of a request. They must never change.

use serde::Deserialize;
use serde_json::Value;

use crate::replies::hash::{FNV_PRIME, digest, hex, mix};
use crate::replies::request::Request;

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
/// A reply keeps this many phrases of its request.
const MAX_PHRASES: usize = 64;

#[derive(Deserialize)]
pub(in crate::replies) struct Hashes {
    /// A hash of everything that a reply must fit.
    #[serde(with = "hex")]
    pub(super) form: u64,
    /// A hash of each run of three words. A file has only the rarest.
    pub(in crate::replies) phrases: Vec<u32>,
}

impl Hashes {
    pub(in crate::replies) fn new(salt: &str, request: &Request) -> Hashes {
        let mut words = Words { seed: digest(&[salt]), hashes: Vec::new() };
        words.add_all(&request.body);
        let form = digest(&[salt, &request.endpoint, &request.model, &form(&request.body)]);
        Hashes { form, phrases: words.into_phrases() }
    }

    pub(in crate::replies) fn is_possible(&self) -> bool {
        self.phrases.len() <= MAX_PHRASES
    }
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
