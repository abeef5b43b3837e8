//! Decides whether the provider's prompt cache would know the start of a prompt.
//!
//! A provider can read only what an earlier call has sent, once that call's reply has begun.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hasher};

use serde::{Deserialize, Serialize};
use serde_json::Value;

const BLOCK_BYTES: usize = 128;
/// The parts of a request in the order in which providers cache them.
const PARTS: [&str; 8] =
    ["tools", "system", "systemInstruction", "system_instruction", "instructions", "messages", "contents", "input"];
/// A program may move its breakpoints from turn to turn, which also changes how a message is written.
const MARKUP_KEYS: [&str; 2] = ["cache_control", "type"];

/// A hash of each beginning of a prompt that ends with a block. These are never stored.
#[derive(Clone, Default)]
pub(super) struct Prefixes(Vec<u64>);

impl Prefixes {
    pub(super) fn new(model: &str, body: &Value) -> Prefixes {
        let mut text = Vec::new();
        for part in PARTS {
            append_text(&body[part], &mut text);
        }

        let mut hasher = DefaultHasher::new();
        hasher.write(model.as_bytes());
        let hashes = text.as_chunks::<BLOCK_BYTES>().0.iter().map(|block| {
            hasher.write(block);
            hasher.finish()
        });
        Prefixes(hashes.collect())
    }
}

fn append_text(value: &Value, text: &mut Vec<u8>) {
    match value {
        Value::String(part) => text.extend(part.as_bytes()),
        Value::Array(items) => {
            for item in items {
                append_text(item, text);
            }
        }
        Value::Object(fields) => {
            for (_, field) in fields.iter().filter(|(key, _)| !MARKUP_KEYS.contains(&key.as_str())) {
                append_text(field, text);
            }
        }
        _ => {}
    }
}

/// The time from which each prefix can be read.
#[derive(Default)]
pub(super) struct PromptCache(BTreeMap<u64, f64>);

impl PromptCache {
    /// Returns the length of the longest prefix that can be read.
    pub(super) fn known_bytes(&self, prefixes: &Prefixes, now_s: f64) -> u32 {
        let blocks = prefixes.0.partition_point(|hash| self.0.get(hash).is_some_and(|&ready_s| ready_s <= now_s));
        (blocks * BLOCK_BYTES) as u32
    }

    pub(super) fn add(&mut self, prefixes: &Prefixes, ready_s: f64) {
        for &hash in &prefixes.0 {
            let known_from = self.0.entry(hash).or_insert(ready_s);
            *known_from = known_from.min(ready_s);
        }
    }
}

/// What a recording shows of a call's use of the cache, besides the tokens that it has read.
#[derive(Clone, Copy, Default, Deserialize, Serialize)]
pub(super) struct RecordedCache {
    pub(super) written_tokens: u32,
    /// The length of the prefix that earlier calls of the run had sent.
    pub(super) known_bytes: u32,
}

/// The tokens that a call reads from the cache, and those that it writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CacheUse {
    pub(super) read: u32,
    pub(super) written: u32,
}
