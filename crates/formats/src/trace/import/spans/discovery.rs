//! Attributes in places and spellings that no known dialect has: under `labels`, with underscores for dots, or with
//! names of their own such as `tokens_in`.

use serde_json::Value;

use super::dialects::{SpanField, respelled};
use super::facts::{SpanAttributes, inside, untyped};
use super::key_words::{counts_tokens, has_any, names_cost, names_model, token_field, words};
use super::kind::SpanKind;
use crate::table::json;

/// Rank of values that were found by the words of their key: behind the known keys, and before a reply.
pub(super) const DISCOVERED: u32 = 2500;
/// Rank of a kind that no key states.
pub(super) const ASSUMED: u32 = 6000;
/// Levels of objects that are searched.
const MAX_DEPTH: usize = 5;
/// Parts of every key that is worth a closer look.
const HINTS: [&str; 10] =
    ["cost", "Cost", "tok", "Tok", "usage", "odel", "gen_ai", "llm", "openinference", "eval_count"];
/// Fields that a call can lack although it has its input and output, each with parts of the keys that may hold it.
const DETAILS: [(SpanField, &[&str]); 4] = [
    (SpanField::CacheRead, &["cache", "Cache"]),
    (SpanField::CacheWrite, &["cache_creation", "cacheCreation", "cache_write", "cacheWrite"]),
    (SpanField::Reasoning, &["thoughts", "thinking_tokens", "reasoning_tokens", "reasoningTokens"]),
    (SpanField::Cost, &["cost", "Cost"]),
];
/// Objects that can repeat the usage of other spans.
const CONTENTS: &str = "input inputs prompt messages state history args arguments summary serialized children spans";
/// Objects that hold the usage of a call, or repeat that of the calls in another span.
const RESULTS: &str = "output outputs result response";

impl SpanAttributes {
    /// Returns the kind that a key states.
    pub(super) fn stated_kind(&self) -> Option<SpanKind> {
        let word = |field| self.text(field).and_then(SpanKind::from_word);
        [SpanField::Operation, SpanField::StandardKind, SpanField::Kind].into_iter().find_map(word)
    }

    /// Searches a record or its attributes, if the known keys left the kind or the tokens of a call open.
    pub(in crate::trace) fn discover<'a>(&mut self, entries: impl Iterator<Item = (&'a str, &'a Value)>) {
        let has_input = self.tokens(SpanField::Input).is_some_and(|tokens| tokens > 0);
        let is_whole = has_input && self.tokens(SpanField::Output).is_some() && self.model().is_some();
        let is_other = self.stated_kind().is_some_and(|kind| !kind.is_call() && kind != SpanKind::Embedding);
        if is_other || self.is_own() {
            return;
        }
        if is_whole {
            return self.discover_details(entries);
        }
        // Stores fill their own columns with zeros if they do not know the dialect.
        for field in [SpanField::Input, SpanField::Output, SpanField::Total] {
            if !has_input && self.tokens(field) == Some(0) {
                self.take(field);
            }
        }
        let mut path = String::new();
        entries.for_each(|(key, value)| self.search(&mut path, key, value, 0));
    }

    /// Searches for the [`DETAILS`] that the known keys did not give.
    fn discover_details<'a>(&mut self, entries: impl Iterator<Item = (&'a str, &'a Value)>) {
        if self.get(SpanField::Disjoint).is_some() {
            return;
        }
        let missing: Vec<_> = DETAILS.iter().filter(|(field, _)| self.get(*field).is_none()).collect();
        let hints: Vec<&str> = missing.iter().flat_map(|(_, hints)| hints.iter().copied()).collect();
        let mut found = SpanAttributes::default();
        found.put(SpanField::Kind, ASSUMED, &"chat".into());
        for (key, value) in entries.filter(|(key, value)| mentions(key, value, &hints)) {
            found.search(&mut String::new(), key, value, 0);
        }
        for &(field, _) in missing {
            if let Some(number) = found.number(field).filter(|&number| number > 0.0) {
                self.put(field, DISCOVERED, &number.into());
            }
        }
    }

    fn search(&mut self, path: &mut String, key: &str, value: &Value, depth: usize) {
        let length = path.len();
        path.push_str(key);
        let has_hint = |text: &str| HINTS.iter().any(|hint| text.contains(hint));
        let is_object = value.is_object() || value.as_str().is_some_and(|text| text.starts_with('{'));
        if let Value::Array(list) = value {
            path.extend((!key.is_empty()).then_some('.'));
            for (key, value) in pairs(list).filter(|_| depth < MAX_DEPTH) {
                self.search(path, key, &untyped(value), depth + 1);
            }
            // Of several events with tokens, each may have only a part.
            let mut billed =
                list.iter().take_while(|_| depth == 0 && key == "events").map(|event| &event["attributes"]).filter(
                    |it| it.as_object().is_some_and(|map| map.keys().any(|key| has_hint(key) && counts_tokens(key))),
                );
            if let (Some(attributes), None) = (billed.next(), billed.next()) {
                self.search(path, "attributes", attributes, 1);
            }
        } else if !is_object {
            if has_hint(path) {
                self.found(path, value);
            }
        } else if depth < MAX_DEPTH
            && self.is_searched(key)
            && value.as_str().is_none_or(|it| has_hint(path) || has_hint(it))
        {
            path.extend((!key.is_empty()).then_some('.'));
            inside(value, |key, value| self.search(path, key, value, depth + 1));
        }
        path.truncate(length);
    }

    fn is_searched(&self, key: &str) -> bool {
        let words = words(key);
        let is_repeated = has_any(&words, RESULTS) && !self.stated_kind().is_some_and(SpanKind::is_call);
        has_any(&words, "token tokens usage") || !has_any(&words, CONTENTS) && !is_repeated
    }

    fn found(&mut self, key: &str, value: &Value) {
        let by_words = || token_field(key).or_else(|| names_model(key).then_some(SpanField::Model));
        if names_cost(key) {
            return self.put(SpanField::Cost, DISCOVERED + key.len().min(400) as u32, value);
        }
        let known = respelled(key).or_else(|| Some((by_words()?, DISCOVERED + key.len().min(400) as u32)));
        let number = json::as_number(value);
        let is_count = counts_tokens(key);
        if let Some((field, rank)) = known.filter(|_| !is_count || number.is_some()) {
            self.put(field, rank, value);
        }
        let is_unread = match number {
            Some(number) => number > 0.0 && known.is_none_or(|(field, _)| field == SpanField::Total) || number < 0.0,
            None => known.is_some() && value.as_str().is_some_and(|text| text.contains(|c: char| c.is_ascii_digit())),
        };
        if is_count && is_unread {
            self.put(SpanField::UnreadTokens, DISCOVERED, &key.into());
        }
    }
}

/// Returns true if a key, or one inside its value, may contain a hint. This is far cheaper than a search.
fn mentions(key: &str, value: &Value, hints: &[&str]) -> bool {
    let has_hint = |text: &str| hints.iter().any(|hint| text.contains(hint));
    has_hint(key)
        || match value {
            Value::Object(map) => map.iter().any(|(key, value)| mentions(key, value, hints)),
            Value::Array(list) => pairs(list).any(|(key, value)| mentions(key, value, hints)),
            Value::String(text) => text.starts_with('{') && text.contains("oken") && has_hint(text),
            _ => false,
        }
}

/// Returns the entries of a list of keys and values, as in OTLP and Jaeger.
fn pairs(list: &[Value]) -> impl Iterator<Item = (&str, &Value)> {
    list.iter().map_while(|entry| Some((entry.get("key")?.as_str()?, entry.get("value").unwrap_or(&Value::Null))))
}
