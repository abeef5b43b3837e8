//! Discovers attributes in places and spellings that no known dialect uses: under `labels`, with underscores for dots,
//! or with custom names such as `tokens_in`.
//!
//! Every value has a rank, and the lowest rank wins. Discovered values rank after those from known keys.

use serde_json::Value;

use super::dialects::{SpanField, match_standard_key};
use super::facts::{SpanAttributes, inside, unwrap_otlp_value};
use super::key_words::{counts_tokens, has_any, names_cost, names_model, token_field, words};
use super::kind::SpanKind;
use crate::table::json;

/// Rank of a value that was recognized by the words in its key. It loses to known keys, and beats values from a reply.
pub(super) const DISCOVERED_RANK: u32 = 2500;
/// Limit on what the length of a key adds to [`DISCOVERED_RANK`], so that the value still beats one from a reply.
const MAX_LENGTH_PENALTY: usize = 400;
/// Rank of a value that brooks assumed because no key states it, such as the kind or the model of a span.
pub(super) const ASSUMED_RANK: u32 = 6000;
/// Levels of objects that are searched.
const MAX_DEPTH: usize = 5;
/// A key is examined only if it contains one of these fragments. `odel` matches both `model` and `Model`.
const HINTS: [&str; 10] =
    ["cost", "Cost", "tok", "Tok", "usage", "odel", "gen_ai", "llm", "openinference", "eval_count"];
/// Fields that a call may lack although its input and output are known. Each field comes with fragments of the keys
/// that may hold it.
const DETAILS: [(SpanField, &[&str]); 4] = [
    (SpanField::CacheRead, &["cache", "Cache"]),
    (SpanField::CacheWrite, &["cache_creation", "cacheCreation", "cache_write", "cacheWrite"]),
    (SpanField::Reasoning, &["thoughts", "thinking_tokens", "reasoning_tokens", "reasoningTokens"]),
    (SpanField::Cost, &["cost", "Cost"]),
];
/// Words in the keys of objects that can repeat the usage of other spans, and are therefore not searched.
const CONTENT_WORDS: &str =
    "input inputs prompt messages state history args arguments summary serialized children spans";
/// Words in the keys of objects that hold a call's own usage, but in any other span repeat the usage of its calls.
const RESULT_WORDS: &str = "output outputs result response";

impl SpanAttributes {
    /// Returns the kind that a key states.
    pub(super) fn stated_kind(&self) -> Option<SpanKind> {
        let fields = [SpanField::Operation, SpanField::StandardKind, SpanField::Kind];
        fields.into_iter().find_map(|field| self.text(field).and_then(SpanKind::from_word))
    }

    /// Searches a record or its attributes for the fields of a call that the known keys did not provide.
    pub(in crate::trace) fn discover<'a>(&mut self, entries: impl Iterator<Item = (&'a str, &'a Value)>) {
        let cannot_use_model = self.stated_kind().is_some_and(|kind| !kind.is_call() && kind != SpanKind::Embedding);
        if cannot_use_model || self.is_own() {
            return;
        }

        let entries: Vec<(&str, &Value)> = entries.collect();
        for &(key, value) in &entries {
            self.read_usage_details(key, value);
        }

        let has_input = self.tokens(SpanField::Input).is_some_and(|tokens| tokens > 0);
        let is_complete_call = has_input && self.tokens(SpanField::Output).is_some() && self.model().is_some();
        if is_complete_call {
            self.discover_details(entries.into_iter());
            return;
        }

        // A trace store that does not know the dialect fills its own token columns with zeros.
        for field in [SpanField::Input, SpanField::Output, SpanField::Total] {
            if !has_input && self.tokens(field) == Some(0) {
                self.take(field);
            }
        }

        let mut path = String::new();
        for (key, value) in entries {
            self.search(&mut path, key, value, 0);
        }
    }

    fn read_usage_details(&mut self, key: &str, value: &Value) {
        let Value::Array(list) = value else { return self.details.read(key, value) };
        for (key, value) in key_value_pairs(list) {
            self.details.read(key, &unwrap_otlp_value(value));
        }
    }

    /// Searches for the [`DETAILS`] that the known keys did not give.
    fn discover_details<'a>(&mut self, entries: impl Iterator<Item = (&'a str, &'a Value)>) {
        // A discovered count may be a part of the input. Beside disjoint counts, it would be added to the input again.
        if self.get(SpanField::Disjoint).is_some() {
            return;
        }

        let missing: Vec<_> = DETAILS.iter().filter(|(field, _)| self.get(*field).is_none()).collect();
        let hints: Vec<&str> = missing.iter().flat_map(|(_, hints)| hints.iter().copied()).collect();
        let mut details = SpanAttributes::default();
        // The scratch attributes are marked as a call, so that `is_searched` also enters results and responses.
        details.put(SpanField::Kind, ASSUMED_RANK, &"chat".into());
        for (key, value) in entries.filter(|(key, value)| mentions(key, value, &hints)) {
            details.search(&mut String::new(), key, value, 0);
        }

        for &(field, _) in missing {
            if let Some(number) = details.number(field).filter(|&number| number > 0.0) {
                self.put(field, DISCOVERED_RANK, &number.into());
            }
        }
    }

    /// Searches the value of `key`. `path` holds the keys around it, and is restored on return.
    fn search(&mut self, path: &mut String, key: &str, value: &Value, depth: usize) {
        let length = path.len();
        path.push_str(key);

        let is_object = value.is_object() || value.as_str().is_some_and(|text| text.starts_with('{'));
        if let Value::Array(list) = value {
            self.search_list(path, key, list, depth);
        } else if is_object {
            self.search_object(path, key, value, depth);
        } else if contains_any(path, &HINTS) {
            self.read_plain_value(path, value);
        }

        path.truncate(length);
    }

    /// Searches a list of keys and values, or the list of a span's events.
    fn search_list(&mut self, path: &mut String, key: &str, list: &[Value], depth: usize) {
        if !key.is_empty() {
            path.push('.');
        }
        if depth < MAX_DEPTH {
            for (key, value) in key_value_pairs(list) {
                self.search(path, key, &unwrap_otlp_value(value), depth + 1);
            }
        }

        // Events are read only if exactly one has tokens. If several do, each may hold only a part of the count.
        if depth == 0 && key == "events" {
            let event_attributes = list.iter().map(|event| &event["attributes"]);
            let with_tokens: Vec<&Value> = event_attributes.filter(|attributes| has_token_key(attributes)).collect();
            if let [attributes] = with_tokens[..] {
                self.search(path, "attributes", attributes, 1);
            }
        }
    }

    /// Searches an object, or the text of one.
    fn search_object(&mut self, path: &mut String, key: &str, object: &Value, depth: usize) {
        if depth >= MAX_DEPTH || !self.is_searched(key) {
            return;
        }
        // Text is parsed only if there is a hint of something to find.
        if object.as_str().is_some_and(|text| !contains_any(path, &HINTS) && !contains_any(text, &HINTS)) {
            return;
        }

        if !key.is_empty() {
            path.push('.');
        }
        inside(object, |key, value| self.search(path, key, value, depth + 1));
    }

    /// Returns false for the key of an object that may repeat the usage of other spans.
    fn is_searched(&self, key: &str) -> bool {
        let words = words(key);
        let is_call = self.stated_kind().is_some_and(SpanKind::is_call);
        let may_repeat_usage = has_any(&words, CONTENT_WORDS) || (has_any(&words, RESULT_WORDS) && !is_call);
        let names_usage = has_any(&words, "token tokens usage");
        names_usage || !may_repeat_usage
    }

    /// Takes a plain value if its key names a field, and notes counts of tokens that cannot be read.
    fn read_plain_value(&mut self, key: &str, value: &Value) {
        // Of two discovered keys, the shorter one wins.
        let rank_by_length = DISCOVERED_RANK + key.len().min(MAX_LENGTH_PENALTY) as u32;
        if names_cost(key) {
            self.put(SpanField::Cost, rank_by_length, value);
            return;
        }

        let field_and_rank =
            match_standard_key(key).or_else(|| field_by_words(key).map(|field| (field, rank_by_length)));
        let is_count = counts_tokens(key);
        let is_usable = !is_count || json::as_number(value).is_some();
        if is_usable && let Some((field, rank)) = field_and_rank {
            self.put(field, rank, value);
        }

        let field = field_and_rank.map(|(field, _)| field);
        if is_count && is_unread_count(value, field) {
            self.put(SpanField::UnreadTokens, DISCOVERED_RANK, &key.into());
        }
    }
}

fn field_by_words(key: &str) -> Option<SpanField> {
    token_field(key).or_else(|| names_model(key).then_some(SpanField::Model))
}

/// Returns true for a count of tokens that cannot be used. `field` is the field that the count's key names.
fn is_unread_count(value: &Value, field: Option<SpanField>) -> bool {
    let Some(number) = json::as_number(value) else {
        // The value has digits but is not a number.
        let has_digits = value.as_str().is_some_and(|text| text.contains(|c: char| c.is_ascii_digit()));
        return field.is_some() && has_digits;
    };

    // A total, or a count of an unknown kind, cannot be split into input and output.
    let is_unspecific = matches!(field, None | Some(SpanField::Total));
    number < 0.0 || (number > 0.0 && is_unspecific)
}

fn has_token_key(attributes: &Value) -> bool {
    attributes.as_object().is_some_and(|map| map.keys().any(|key| contains_any(key, &HINTS) && counts_tokens(key)))
}

fn contains_any(text: &str, hints: &[&str]) -> bool {
    hints.iter().any(|hint| text.contains(hint))
}

/// Returns true if a key, or one inside its value, may contain a hint. This is far cheaper than a search.
fn mentions(key: &str, value: &Value, hints: &[&str]) -> bool {
    if contains_any(key, hints) {
        return true;
    }
    match value {
        Value::Object(map) => map.iter().any(|(key, value)| mentions(key, value, hints)),
        Value::Array(list) => key_value_pairs(list).any(|(key, value)| mentions(key, value, hints)),
        // `oken` matches both `token` and `Token`.
        Value::String(text) => text.starts_with('{') && text.contains("oken") && contains_any(text, hints),
        _ => false,
    }
}

/// Returns the entries of a list of keys and values, as in OTLP and Jaeger.
fn key_value_pairs(list: &[Value]) -> impl Iterator<Item = (&str, &Value)> {
    list.iter().map_while(|entry| Some((entry.get("key")?.as_str()?, entry.get("value").unwrap_or(&Value::Null))))
}
