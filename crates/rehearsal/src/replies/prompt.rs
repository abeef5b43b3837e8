//! The words of a request. They stay in memory, and a file has only hashes of whole lists of them.

use serde_json::Value;

use super::hash::{digest, word_hash};
use super::shape::{self, masked};

/// The keys of the system prompt, and of the conversation, in all APIs.
const SYSTEM_KEYS: [&str; 4] = ["system", "instructions", "systemInstruction", "system_instruction"];
const MESSAGE_KEYS: [&str; 6] = ["messages", "input", "contents", "content", "prompt", "requests"];
/// Labels and binary data.
const KEYS_WITHOUT_TEXT: [&str; 9] =
    ["role", "type", "data", "url", "image_url", "file_data", "signature", "encrypted_content", "cache_control"];
/// The opening of a system prompt is this many words of this length or more. Shorter words are mostly grammar.
const OPENING_WORDS: usize = 12;
const MIN_OPENING_LETTERS: usize = 4;
/// All words are held until a recording ends, so a very long text keeps only those at its start and its end.
const HEAD_WORDS: usize = 2_500;
const TAIL_WORDS: usize = 7_500;
/// From here on, Unicode has scripts without spaces, in which each character counts as a word.
const FIRST_IDEOGRAPH: char = '\u{2e80}';

pub(super) struct Prompt {
    /// A salted hash of the system prompt and all messages.
    pub(super) whole: u64,
    /// The first long words of the system prompt, sorted.
    pub(super) opening: Vec<u32>,
    /// What the program has written: the words of the system prompt with the tools' descriptions, and of the user.
    pub(super) parts: [Vec<u32>; 2],
    /// The text of the system prompt and of all messages, also those of the model and the tools.
    pub(super) text: String,
}

impl Prompt {
    pub(super) fn new(salt: &str, body: &Value) -> Prompt {
        let mut system = String::new();
        let mut user = String::new();
        let mut history = String::new();
        for key in SYSTEM_KEYS {
            add_text(&body[key], &mut system);
        }
        for key in MESSAGE_KEYS {
            for message in body[key].as_array().map_or(std::slice::from_ref(&body[key]), Vec::as_slice) {
                let text = match message["role"].as_str() {
                    Some("system" | "developer") => &mut system,
                    Some("user") if !is_tool_result(message) => &mut user,
                    None if message.get("type").is_none_or(|kind| kind == "text") => &mut user,
                    _ => &mut history,
                };
                add_text(message, text);
            }
        }
        add_text(&body["previous_response_id"], &mut history);

        let long_words = split_words(&system).filter(|word| word.chars().count() >= MIN_OPENING_LETTERS);
        let opening = sorted(long_words.take(OPENING_WORDS).map(|word| word_hash(&word.to_lowercase())).collect());
        let text = format!("{system}{user}{history}");
        system.push_str(&descriptions(body));
        Prompt { whole: digest(&[salt, &whole_text(body)]), opening, parts: [words(&system), words(&user)], text }
    }

    /// Returns the sorted hashes of the names in the text.
    pub(super) fn names(&self) -> Vec<u32> {
        sorted(split_names(&self.text).map(word_hash).collect())
    }

    /// Returns true if the text has this name, and not only as a part of a longer one.
    pub(super) fn has_name(&self, name: &str) -> bool {
        self.text.match_indices(name).any(|(start, _)| {
            !self.text[..start].ends_with(is_name_letter)
                && !self.text[start + name.len()..].starts_with(is_name_letter)
        })
    }
}

/// Returns the system prompt and all messages as JSON, which [`Prompt::whole`] hashes.
pub(super) fn whole_text(body: &Value) -> String {
    let whole: Vec<&Value> = SYSTEM_KEYS.iter().chain(&MESSAGE_KEYS).map(|&key| &body[key]).collect();
    serde_json::to_string(&whole).unwrap_or_default()
}

/// Anthropic and Google send the result of a tool as a message of the user.
fn is_tool_result(message: &Value) -> bool {
    let part = &message["parts"][0];
    message["content"][0]["type"] == "tool_result"
        || part.get("functionResponse").or(part.get("function_response")).is_some()
}

fn add_text(value: &Value, text: &mut String) {
    match value {
        Value::String(piece) => {
            // The arguments of a tool are JSON within a string.
            text.push_str(&piece.replace("\\n", "\n"));
            text.push('\n');
        }
        Value::Array(items) => {
            for item in items {
                add_text(item, text);
            }
        }
        Value::Object(fields) => {
            for (_, inner) in fields.iter().filter(|(key, _)| !KEYS_WITHOUT_TEXT.contains(&key.as_str())) {
                add_text(inner, text);
            }
        }
        _ => {}
    }
}

/// Returns the descriptions in the tools and the schema. Those that differ only in their numbers count once.
fn descriptions(body: &Value) -> String {
    let objects = shape::definitions(body).into_iter().flat_map(shape::objects);
    sorted(objects.filter_map(|object| object.get("description")?.as_str()).map(masked).collect()).join("\n")
}

pub(super) fn sorted<T: Ord>(mut items: Vec<T>) -> Vec<T> {
    items.sort_unstable();
    items.dedup();
    items.shrink_to_fit();
    items
}

/// Returns the hashes of the words in a text, in order. Numbers and the case of letters do not count.
pub(super) fn words(text: &str) -> Vec<u32> {
    let text = text.to_lowercase();
    let pieces = split_words(&text).flat_map(|word| word.split_inclusive(|letter| letter >= FIRST_IDEOGRAPH));
    let mut hashes: Vec<u32> = pieces.map(word_hash).collect();
    if hashes.len() > HEAD_WORDS + TAIL_WORDS {
        hashes.drain(HEAD_WORDS..hashes.len() - TAIL_WORDS);
    }
    hashes.shrink_to_fit();
    hashes
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty())
}

/// Splits a text into words that keep their digits, such as `critic_3` and `doc-17`.
pub(super) fn split_names(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter| !is_name_letter(letter)).filter(|name| !name.is_empty())
}

fn is_name_letter(letter: char) -> bool {
    (letter.is_alphanumeric() && letter < FIRST_IDEOGRAPH) || matches!(letter, '_' | '-')
}
