//! What the model wrote in a reply, as far as the choice of a reply depends on it.

use serde_json::Value;

use super::body::edit_events;
use super::prompt::words;

/// The keys of a reply's text, and of a tool's arguments, in all APIs.
const TEXT_KEYS: [&str; 4] = ["content", "text", "delta", "response"];
const ARGUMENT_KEYS: [&str; 4] = ["arguments", "partial_json", "input", "args"];
const ID_KEYS: [&str; 2] = ["id", "call_id"];
const STOP_KEYS: [&str; 5] = ["finish_reason", "finishReason", "stop_reason", "done_reason", "reason"];
/// A reply that stops for one of these reasons has reached its cap.
const CAP_REASONS: [&str; 3] = ["length", "max_tokens", "max_output_tokens"];
/// Long lists of numbers or tokens.
const SKIPPED_KEYS: [&str; 3] = ["embedding", "embeddings", "logprobs"];
/// A longer text is prose, and not the choice of an agent or a label.
const MAX_CHOICE_BYTES: usize = 100;

#[derive(Clone, Default)]
pub(super) struct Output {
    /// The hashes of the words in the text and the arguments.
    pub(super) words: Vec<u32>,
    /// The whole text, if it is short.
    pub(super) short_text: Option<String>,
    /// The short values of a structured reply and of the arguments, each with its key.
    pub(super) fields: Vec<(String, Value)>,
    /// The tools that it calls.
    pub(super) tools: Vec<String>,
    /// The ids of the reply and its tool calls.
    pub(super) ids: Vec<String>,
    pub(super) has_reached_cap: bool,
}

impl Output {
    pub(super) fn new(body: &str) -> Output {
        let mut reader = Reader::default();
        edit_events(body, &mut |event| {
            // The last event of OpenAI's Responses API repeats the whole reply.
            if event["type"] == "response.completed" || event["type"] == "response.incomplete" {
                reader = Reader::default();
            }
            reader.read("", event);
        });

        let Reader { text, arguments, mut output } = reader;
        for document in [without_fence(&text), &arguments] {
            for value in serde_json::Deserializer::from_str(document).into_iter().map_while(Result::ok) {
                add_fields("", &value, &mut output.fields);
            }
        }
        output.words = words(&format!("{text}\n{arguments}").replace("\\n", "\n"));
        let is_short = text.len() <= MAX_CHOICE_BYTES && output.fields.iter().all(|(key, _)| key.is_empty());
        output.short_text = is_short.then_some(text);
        output.ids.sort();
        output.ids.dedup();
        output
    }
}

#[derive(Default)]
struct Reader {
    text: String,
    arguments: String,
    output: Output,
}

impl Reader {
    /// The texts of a stream are parts of words, so nothing separates them.
    fn read(&mut self, key: &str, value: &Value) {
        match value {
            Value::String(piece) if TEXT_KEYS.contains(&key) => self.text.push_str(piece),
            Value::String(piece) if ARGUMENT_KEYS.contains(&key) => self.arguments.push_str(piece),
            Value::String(name) if key == "name" => self.output.tools.push(name.clone()),
            Value::String(id) if ID_KEYS.contains(&key) => self.output.ids.push(id.clone()),
            Value::String(reason) if STOP_KEYS.contains(&key) => {
                self.output.has_reached_cap |= CAP_REASONS.contains(&reason.to_ascii_lowercase().as_str());
            }
            Value::Object(_) if ARGUMENT_KEYS.contains(&key) => self.arguments.push_str(&value.to_string()),
            Value::Object(fields) => {
                for (key, inner) in fields.iter().filter(|(key, _)| !SKIPPED_KEYS.contains(&key.as_str())) {
                    self.read(key, inner);
                }
            }
            Value::Array(items) => {
                for item in items {
                    self.read("", item);
                }
            }
            _ => {}
        }
    }
}

/// Without a schema, a model often puts its JSON into a block of Markdown.
fn without_fence(text: &str) -> &str {
    let text = text.trim_start();
    text.strip_prefix("```json").or(text.strip_prefix("```")).unwrap_or(text)
}

fn add_fields(key: &str, value: &Value, fields: &mut Vec<(String, Value)>) {
    match value {
        Value::Object(inner) => {
            for (key, value) in inner {
                add_fields(key, value, fields);
            }
        }
        Value::Array(items) => {
            for item in items {
                add_fields(key, item, fields);
            }
        }
        Value::String(text) if text.len() > MAX_CHOICE_BYTES => {}
        Value::Null => {}
        _ => fields.push((key.to_owned(), value.clone())),
    }
}
