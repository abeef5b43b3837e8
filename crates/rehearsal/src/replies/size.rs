//! Measures the parts of a request that decide its input tokens.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

/// The usual ratio for English text.
pub(super) const BYTES_PER_TOKEN: u32 = 4;
/// The types of the parts of a message that are images, sound, video or files.
const MEDIA_TYPES: [&str; 13] = [
    "image",
    "image_url",
    "input_image",
    "computer_screenshot",
    "audio",
    "audio_url",
    "input_audio",
    "video",
    "video_url",
    "file",
    "input_file",
    "document",
    "document_url",
];
/// Gemini marks such a part by one of these keys.
const MEDIA_KEYS: [&str; 4] = ["inlineData", "inline_data", "fileData", "file_data"];
/// These hold encrypted reasoning, whose length says little about its tokens.
const OPAQUE_KEYS: [&str; 4] = ["signature", "thoughtSignature", "thought_signature", "encrypted_content"];

/// The size of a request's input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default)]
pub(super) struct InputSize {
    pub(super) text_bytes: u32,
    /// The number of images and files.
    #[serde(skip_serializing_if = "is_zero")]
    pub(super) media: u32,
    /// The tokens of the earlier turns that the provider keeps, if the request continues a known conversation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) history_tokens: Option<u32>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl InputSize {
    pub(super) fn new(body: &Value) -> InputSize {
        let mut size = InputSize::default();
        size.add(body);
        size
    }

    fn add(&mut self, value: &Value) {
        match value {
            Value::String(text) if is_data_url(text) => self.media += 1,
            Value::String(text) => self.add_bytes(text.len()),
            // A text to embed may be a list of tokens.
            Value::Number(_) => self.add_bytes(BYTES_PER_TOKEN as usize),
            Value::Array(items) => {
                for item in items {
                    self.add(item);
                }
            }
            Value::Object(_) if is_media(value) => self.media += 1,
            Value::Object(_) if value["type"] == "redacted_thinking" => {}
            Value::Object(fields) => self.add_fields(fields),
            Value::Null | Value::Bool(_) => {}
        }
    }

    /// The keys count too. They are text in a schema, and about as long as the tokens that separate two messages.
    fn add_fields(&mut self, fields: &Map<String, Value>) {
        for (key, value) in fields {
            match (key.as_str(), value) {
                // Ollama lists the images of a message as Base64.
                ("images", Value::Array(images)) => self.media += images.len() as u32,
                (key, _) if OPAQUE_KEYS.contains(&key) => {}
                _ => {
                    self.add_bytes(key.len());
                    self.add(value);
                }
            }
        }
    }

    fn add_bytes(&mut self, bytes: usize) {
        self.text_bytes = self.text_bytes.saturating_add(u32::try_from(bytes).unwrap_or(u32::MAX));
    }
}

fn is_data_url(text: &str) -> bool {
    text.starts_with("data:") && text.split_once(',').is_some_and(|(head, _)| head.ends_with(";base64"))
}

fn is_media(part: &Value) -> bool {
    // Anthropic's documents may be plain text.
    let is_text = matches!(part["source"]["type"].as_str(), Some("text" | "content"));
    let has_media_type = part["type"].as_str().is_some_and(|kind| MEDIA_TYPES.contains(&kind));
    (has_media_type && !is_text) || MEDIA_KEYS.iter().any(|key| part[key].is_object())
}
