//! The *facts* of a span: the values of its fields, which `SpanAttributes` collects from the keys of any dialect.
//!
//! Importers *offer* every key they meet. A table in `dialects` says which field the key sets, and with which rank. If
//! several keys set the same field, the lowest rank wins.

use std::borrow::Cow;
use std::collections::BTreeMap;

use compact_str::format_compact;
use serde_json::Value;

use super::dialects::{ATTRIBUTE_TABLE, KeyTable, SpanField, key_of};
use super::kind::SpanKind;
use crate::table::json;
use crate::trace::import::literal::literal;
use crate::trace::import::usage_details::UsageDetails;

/// Number of elements that are kept from a list of words.
const MAX_WORDS: usize = 16;
/// Longest name, in characters.
const MAX_NAME_CHARS: usize = 100;
const USAGE_FIELDS: [SpanField; 10] = [
    SpanField::Input,
    SpanField::Output,
    SpanField::Total,
    SpanField::CacheRead,
    SpanField::CacheWrite,
    SpanField::CacheWriteHour,
    SpanField::Reasoning,
    SpanField::OtherInput,
    SpanField::AudioInput,
    SpanField::AudioOutput,
];

/// Attributes of a span: the value of each field, from the key with the best (lowest) rank.
#[derive(Clone, Debug, Default)]
pub(in crate::trace) struct SpanAttributes {
    fields: BTreeMap<SpanField, (Rank, Value)>,
    pub(super) details: UsageDetails,
}

/// The priority of a key. The lowest rank wins.
type Rank = u32;

impl SpanAttributes {
    /// Sets the field that `table` has for `key`. The keys inside an object, or its JSON text, are offered too.
    pub(in crate::trace) fn offer(&mut self, table: &KeyTable, key: &str, value: &Value) {
        let Some(meaning) = table.meaning(key) else { return };
        if let Some((field, rank)) = meaning.field {
            self.put(field, rank, value);
        }
        if !meaning.has_nested_keys {
            return;
        }

        // The recursion ends, because it only enters an object whose path is a prefix of a known key.
        inside(value, |inner, value| self.offer(table, &format_compact!("{key}.{inner}"), value));
        // Monocle numbers its entities from 1, and its server returns them as a list.
        if key == "entity"
            && let Value::Array(entities) = value
        {
            for (number, entity) in (1..).zip(entities) {
                self.offer(table, &format_compact!("entity.{number}"), entity);
            }
        }
        if matches!(key, "usageDetails" | "usage_details" | "langfuse.observation.usage_details") {
            self.offer_buckets(value);
        }
    }

    /// Offers the attributes whose keys pass `is_wanted`, after putting `prefix` before each key. The attributes can be
    /// an object, its JSON text, or a list of keys and values as in OTLP and Jaeger.
    pub(in crate::trace) fn offer_attributes(&mut self, prefix: &str, attributes: &Value, is_wanted: fn(&str) -> bool) {
        let Value::Array(list) = attributes else {
            inside(attributes, |key, value| self.offer_attribute(prefix, key, value, is_wanted));
            return;
        };

        for entry in list {
            if let Some(key) = entry.get("key").and_then(Value::as_str)
                && let Some(value) = entry.get("value")
            {
                self.offer_attribute(prefix, key, &unwrap_otlp_value(value), is_wanted);
            }
        }
    }

    fn offer_attribute(&mut self, prefix: &str, key: &str, value: &Value, is_wanted: fn(&str) -> bool) {
        let key = if prefix.is_empty() { Cow::Borrowed(key) } else { Cow::Owned(format!("{prefix}{key}")) };
        if is_wanted(&key) {
            self.offer(&ATTRIBUTE_TABLE, &key, value);
        }
    }

    /// Offers the attributes of a list of events, each under the key `event.NAME.KEY`.
    pub(in crate::trace) fn offer_events(&mut self, events: &Value) {
        for event in events.as_array().into_iter().flatten() {
            let Some(attributes) = event.get("attributes") else { continue };
            // An event without a name is read as an exception.
            let name = json::text(event, "name").or(json::text(event, "event_name")).unwrap_or("exception");
            let prefix = format!("event.{name}.");
            self.offer_attributes(&prefix, attributes, |_| true);
        }
    }

    /// Reads the usage details of Langfuse. They divide the tokens into *buckets* that do not overlap, such as `input`
    /// and `input_cache_read`.
    fn offer_buckets(&mut self, details: &Value) {
        /// Rank of a bucket, which loses to the keys in the tables of dialects.
        const RANK: u32 = 4000;
        let mut sums: BTreeMap<SpanField, f64> = BTreeMap::new();
        inside(details, |name, count| {
            for &field in bucket_fields(name) {
                *sums.entry(field).or_default() += json::as_number(count).unwrap_or(0.0);
            }
            if name.contains("audio") && !name.contains("cache") {
                let field = if name.contains("output") { SpanField::AudioOutput } else { SpanField::AudioInput };
                self.put(field, RANK, count);
            }
        });

        for (field, sum) in sums.into_iter().filter(|(_, sum)| *sum > 0.0) {
            self.put(field, RANK, &sum.into());
            self.put(SpanField::Disjoint, RANK, &Value::Bool(true));
            if field == SpanField::Reasoning {
                self.put(SpanField::DisjointReasoning, RANK, &Value::Bool(true));
            }
        }
    }

    /// Sets the value of a field, unless a key with a better rank has set it.
    pub(in crate::trace) fn put(&mut self, field: SpanField, rank: u32, value: &Value) {
        // The parts of a prompt or a reply accumulate instead of competing.
        if matches!(field, SpanField::PromptParts | SpanField::ReplyParts) {
            if let (_, Value::Array(parts)) = self.fields.entry(field).or_insert((rank, Value::Array(Vec::new()))) {
                parts.push(value.clone());
            }
            return;
        }

        if field == SpanField::Model {
            self.put(SpanField::NamedModel, rank, value);
        }

        let best_rank = self.rank(field).unwrap_or(u32::MAX);
        if rank < best_rank
            && let Some(value) = stored_form(field, value)
            && !is_unknown_word(field, &value)
        {
            self.fields.insert(field, (rank, value));
        }
    }

    /// Returns the value of a field.
    pub(in crate::trace) fn get(&self, field: SpanField) -> Option<&Value> {
        self.fields.get(&field).map(|(_, value)| value)
    }

    /// Removes a field and returns its value.
    pub(super) fn take(&mut self, field: SpanField) -> Option<Value> {
        self.fields.remove(&field).map(|(_, value)| value)
    }

    /// Returns the rank of the key that set a field, which tells dialects apart.
    pub(super) fn rank(&self, field: SpanField) -> Option<u32> {
        self.fields.get(&field).map(|(rank, _)| *rank)
    }

    /// Adds the fields that are missing here from an earlier record of the same span.
    pub(in crate::trace) fn complete(&mut self, earlier: SpanAttributes) {
        self.details.merge(&earlier.details);
        for (field, value) in earlier.fields {
            self.fields.entry(field).or_insert(value);
        }
    }

    /// Returns the model that answered, or else the one that was requested. A column that the user mapped has priority.
    pub(super) fn model(&self) -> Option<&str> {
        // Only a column that the user mapped has rank 0.
        let is_mapped = self.rank(SpanField::Model) == Some(0);
        if is_mapped {
            self.name(SpanField::Model)
        } else {
            self.name(SpanField::ResponseModel).or_else(|| self.name(SpanField::Model))
        }
    }

    /// Replaces a model that is missing, or is a placeholder, with the name that another key gives.
    pub(super) fn prefer_named_model(&mut self) {
        if self.text(SpanField::Model).is_none_or(is_placeholder)
            && let Some((rank, name)) = self.fields.get(&SpanField::NamedModel).cloned()
        {
            // The rank of the placeholder stays, because it tells the dialect of the span.
            self.fields.insert(SpanField::Model, (self.rank(SpanField::Model).unwrap_or(rank), name));
        }
    }

    /// Returns the key that named the model, to be shown in a warning.
    pub(super) fn model_key(&self) -> Option<&'static str> {
        let rank = self.rank(SpanField::Model).or_else(|| self.rank(SpanField::ResponseModel))?;
        Some(key_of(rank).unwrap_or("a key such as model"))
    }

    /// Returns a field as text.
    pub(in crate::trace) fn text(&self, field: SpanField) -> Option<&str> {
        self.get(field)?.as_str()
    }

    /// Returns a field as an id: text or a number.
    pub(in crate::trace) fn id(&self, field: SpanField) -> Option<String> {
        match self.get(field)? {
            Value::String(text) => Some(text.clone()),
            Value::Number(number) => Some(number.to_string()),
            _ => None,
        }
    }

    /// Returns a field as a name: a short line of text, or `None` for prose.
    pub(in crate::trace) fn name(&self, field: SpanField) -> Option<&str> {
        let text = self.text(field)?;
        if self.is_own() { Some(text) } else { as_name(text) }
    }

    /// Returns true for a span that brooks exported. Its names come from a trace, so they need no check.
    pub(in crate::trace) fn is_own(&self) -> bool {
        self.fields.contains_key(&SpanField::BrooksId)
    }

    /// Returns a field as a word: a name without spaces, such as the type of an error.
    pub(in crate::trace) fn word(&self, field: SpanField) -> Option<&str> {
        self.name(field).filter(|text| self.is_own() || as_word(text).is_some())
    }

    /// Returns a field as a number.
    pub(in crate::trace) fn number(&self, field: SpanField) -> Option<f64> {
        json::as_number(self.get(field)?)
    }

    /// Returns a field as a number of tokens.
    pub(in crate::trace) fn tokens(&self, field: SpanField) -> Option<u32> {
        json::as_tokens(self.number(field)?)
    }

    /// Returns a field as words: a list, a list as JSON text, or a single word.
    pub(in crate::trace) fn words(&self, field: SpanField) -> Vec<String> {
        let parsed;
        let list = match self.get(field) {
            Some(Value::Array(list)) => list.as_slice(),
            Some(Value::String(text)) if text.starts_with('[') => {
                parsed = serde_json::from_str::<Vec<Value>>(text).unwrap_or_default();
                parsed.as_slice()
            }
            Some(value @ Value::String(_)) => std::slice::from_ref(value),
            _ => &[],
        };

        let words = list.iter().filter_map(Value::as_str);
        words.filter(|word| self.is_own() || as_word(word).is_some()).take(MAX_WORDS).map(str::to_owned).collect()
    }

    /// Copies missing fields from another span of the same call.
    pub(in crate::trace) fn fill_missing_from(&mut self, other: &SpanAttributes) {
        let is_same_input = self.tokens(SpanField::Input).is_some()
            && self.tokens(SpanField::Input) == other.tokens(SpanField::Input)
            && other.get(SpanField::Disjoint).is_none();

        // Token counts are copied as a group, so that counts from different spans are not mixed.
        self.copy_if_all_missing(other, &USAGE_FIELDS);
        self.details.merge(&other.details);
        // Of two spans that count the same input, only one may know its cached part.
        if is_same_input {
            self.copy_if_all_missing(other, &[SpanField::CacheRead, SpanField::CacheWrite]);
        }

        for field in [
            SpanField::Model,
            SpanField::ResponseModel,
            SpanField::Finish,
            SpanField::MaxTokens,
            SpanField::CacheHit,
            SpanField::Tier,
            SpanField::RequestedTier,
            SpanField::Provider,
            SpanField::Cost,
            SpanField::InputCost,
            SpanField::OutputCost,
        ] {
            self.copy_if_all_missing(other, &[field]);
        }
    }

    /// Takes all counts of tokens from another span of the same call.
    pub(super) fn replace_tokens_from(&mut self, other: &SpanAttributes) {
        for field in USAGE_FIELDS.into_iter().chain([SpanField::Disjoint, SpanField::DisjointReasoning]) {
            self.take(field);
            self.copy_if_all_missing(other, &[field]);
        }
    }

    /// Copies a group of fields from another span, unless this span has any of them.
    fn copy_if_all_missing(&mut self, other: &SpanAttributes, fields: &[SpanField]) {
        if fields.iter().any(|field| self.fields.contains_key(field)) {
            return;
        }
        for field in fields {
            if let Some(ranked_value) = other.fields.get(field) {
                self.fields.insert(*field, ranked_value.clone());
            }
        }
    }
}

/// Returns the fields to which a bucket in the usage details of Langfuse adds its tokens.
fn bucket_fields(name: &str) -> &'static [SpanField] {
    let has = |part: &str| name.contains(part);
    let is_plain_count = matches!(name, "input" | "input_tokens" | "output" | "output_tokens") || has("total");
    let is_cache_write = has("5m") || (has("cache") && (has("creation") || has("write")));

    if is_plain_count {
        &[]
    } else if has("1h") {
        &[SpanField::CacheWrite, SpanField::CacheWriteHour]
    } else if is_cache_write {
        &[SpanField::CacheWrite]
    } else if has("cache") {
        &[SpanField::CacheRead]
    } else if has("output") || has("reasoning") || has("thought") {
        // Other kinds of output are counted as reasoning, the only field for output beside the plain count.
        &[SpanField::Reasoning]
    } else if has("input") {
        &[SpanField::OtherInput]
    } else {
        &[]
    }
}

/// Returns the part of a value that is stored for a field, or `None` if the value is empty or has the wrong type.
fn stored_form(field: SpanField, value: &Value) -> Option<Value> {
    if value.is_null() || value.as_str() == Some("") {
        return None;
    }
    if matches!(field, SpanField::Prompt | SpanField::Reply) {
        return Some(value.clone());
    }

    match value {
        // MLflow writes every attribute as JSON text.
        Value::String(text) if text.starts_with('"') => match serde_json::from_str::<Value>(text) {
            Ok(Value::String(inner)) if !inner.is_empty() => Some(Value::String(inner)),
            _ => None,
        },
        // A time can be a pair of seconds and nanoseconds.
        Value::Array(pair) if matches!(field, SpanField::Start | SpanField::End) => {
            Some(pair.iter().take(2).cloned().collect())
        }
        Value::Array(list) => Some(list.iter().filter(|value| value.is_string()).take(MAX_WORDS).cloned().collect()),
        // Only the presence of an error is kept, not its text.
        Value::Object(_) if field == SpanField::Failed => Some(Value::Bool(true)),
        Value::String(text) if field == SpanField::Failed && text != "false" => Some(Value::Bool(true)),
        Value::Object(_) => None,
        plain => Some(plain.clone()),
    }
}

/// Returns true for an unknown kind, or for a placeholder instead of a model. Such a word must not displace a useful
/// value.
fn is_unknown_word(field: SpanField, value: &Value) -> bool {
    match field {
        SpanField::StandardKind | SpanField::Kind | SpanField::Operation => {
            value.as_str().and_then(SpanKind::from_word).is_none()
        }
        SpanField::ResponseModel => matches!(value.as_str(), Some("unknown" | "None" | "none" | "null")),
        SpanField::NamedModel => value.as_str().is_none_or(is_placeholder),
        _ => false,
    }
}

fn is_placeholder(model: &str) -> bool {
    let placeholders = ["unknown", "unknown_model", "unknown-model", "none", "null", "undefined", "n/a"];
    placeholders.iter().any(|word| model.trim().eq_ignore_ascii_case(word))
}

/// Unwraps a typed value of OTLP: `{"stringValue": "x"}` becomes `"x"`.
pub(super) fn unwrap_otlp_value(value: &Value) -> Cow<'_, Value> {
    let Some((kind, inner)) = value.as_object().and_then(|map| map.iter().next()) else { return Cow::Borrowed(value) };
    match kind.as_str() {
        "arrayValue" | "array_value" => {
            Cow::Owned(json::list(inner, "values").iter().map(|item| unwrap_otlp_value(item).into_owned()).collect())
        }
        "kvlistValue" | "kvlist_value" => {
            Cow::Owned(Value::Object(json::list(inner, "values").iter().filter_map(unwrap_otlp_entry).collect()))
        }
        _ => Cow::Borrowed(inner),
    }
}

fn unwrap_otlp_entry(entry: &Value) -> Option<(String, Value)> {
    let key = json::text(entry, "key")?;
    Some((key.to_owned(), unwrap_otlp_value(entry.get("value")?).into_owned()))
}

/// Calls `each` with the keys and values of an object, or of its text in JSON or as Python prints it.
pub(in crate::trace) fn inside(value: &Value, mut each: impl FnMut(&str, &Value)) {
    let parsed;
    let object = match value {
        Value::String(text) if text.trim_start().starts_with('{') => {
            parsed = if text.starts_with("{'") { literal(text) } else { serde_json::from_str(text).ok() };
            parsed.as_ref().and_then(Value::as_object)
        }
        other => other.as_object(),
    };

    for (key, value) in object.into_iter().flatten() {
        each(key, value);
    }
}

/// Returns trimmed text that can be a name.
pub(in crate::trace) fn as_name(text: &str) -> Option<&str> {
    let text = text.trim();
    let is_name = !text.is_empty() && text.chars().count() <= MAX_NAME_CHARS && !text.contains(char::is_control);
    is_name.then_some(text)
}

fn as_word(text: &str) -> Option<&str> {
    as_name(text).filter(|text| !text.contains(char::is_whitespace))
}
