//! The values of a span's fields, from the keys of any dialect.

use std::borrow::Cow;

use compact_str::format_compact;
use serde_json::Value;

use super::dialects::{ATTRIBUTE_TABLE, KeyTable, SpanField, key_of};
use super::kind::SpanKind;
use crate::engine::SortedMap;
use crate::table::json;
use crate::trace::import::literal::literal;

/// Attributes of a span: the value of each field, from the key with the best rank.
#[derive(Clone, Debug, Default)]
pub(in crate::trace) struct SpanAttributes(SortedMap<SpanField, (u32, Value)>);

impl SpanAttributes {
    /// Takes the fields of a key and its value, which can be an object or the JSON text of one.
    pub(in crate::trace) fn offer(&mut self, table: &KeyTable, key: &str, value: &Value) {
        let Some(meaning) = table.meaning(key) else { return };
        if let Some((field, rank)) = meaning.field {
            self.put(field, rank, value);
        }
        // The path of an entered object is a prefix of a known key, which bounds the depth.
        if meaning.has_below {
            inside(value, |inner, value| self.offer(table, &format_compact!("{key}.{inner}"), value));
            // Monocle numbers its entities from 1, and its server returns them as a list.
            for (number, entity) in (1..).zip(value.as_array().filter(|_| key == "entity").into_iter().flatten()) {
                self.offer(table, &format_compact!("entity.{number}"), entity);
            }
            if matches!(key, "usageDetails" | "usage_details" | "langfuse.observation.usage_details") {
                self.offer_buckets(value);
            }
        }
    }

    /// Takes the attributes whose keys pass a test, after a prefix. They can be an object, its JSON text, or a list of keys
    /// and values as in OTLP and Jaeger.
    pub(in crate::trace) fn offer_attributes(&mut self, prefix: &str, attributes: &Value, is_wanted: fn(&str) -> bool) {
        let mut offer = |key: &str, value: &Value| {
            let prefixed = (!prefix.is_empty()).then(|| format!("{prefix}{key}"));
            let key = prefixed.as_deref().unwrap_or(key);
            if is_wanted(key) {
                self.offer(&ATTRIBUTE_TABLE, key, value);
            }
        };
        let Value::Array(list) = attributes else { return inside(attributes, offer) };
        for (key, value) in list.iter().filter_map(|entry| Some((entry.get("key")?.as_str()?, entry.get("value")?))) {
            offer(key, &untyped(value));
        }
    }

    /// Takes the attributes of a list of events.
    pub(in crate::trace) fn offer_events(&mut self, events: &Value) {
        for event in events.as_array().into_iter().flatten() {
            let Some(attributes) = event.get("attributes") else { continue };
            let prefix = format!(
                "event.{}.",
                json::text(event, "name").or(json::text(event, "event_name")).unwrap_or("exception")
            );
            self.offer_attributes(&prefix, attributes, |_| true);
        }
    }

    /// Takes the usage details of Langfuse: disjoint buckets, whose names contain `input` or `output`.
    fn offer_buckets(&mut self, details: &Value) {
        /// Behind the keys of the tables.
        const RANK: u32 = 4000;
        let mut sums: SortedMap<SpanField, f64> = SortedMap::new();
        inside(details, |name, count| {
            let has = |part: &str| name.contains(part);
            let fields: &[SpanField] = match name {
                "input" | "input_tokens" | "output" | "output_tokens" => &[],
                _ if has("total") => &[],
                _ if has("1h") => &[SpanField::CacheWrite, SpanField::CacheWriteHour],
                _ if has("5m") || has("cache") && (has("creation") || has("write")) => &[SpanField::CacheWrite],
                _ if has("cache") => &[SpanField::CacheRead],
                _ if has("output") || has("reasoning") || has("thought") => &[SpanField::Reasoning],
                _ if has("input") => &[SpanField::OtherInput],
                _ => &[],
            };
            for &field in fields {
                *sums.entry(field).or_default() += json::as_number(count).unwrap_or(0.0);
            }
            if has("audio") && !has("cache") {
                self.put(if has("output") { SpanField::AudioOutput } else { SpanField::AudioInput }, RANK, count);
            }
        });
        for (field, sum) in sums.into_iter().filter(|(_, sum)| *sum > 0.0) {
            self.put(field, RANK, &sum.into());
            self.put(SpanField::Disjoint, RANK, &Value::Bool(true));
        }
    }

    /// Sets the value of a field, unless a key with a better rank has set it.
    pub(in crate::trace) fn put(&mut self, field: SpanField, rank: u32, value: &Value) {
        if matches!(field, SpanField::PromptParts | SpanField::ReplyParts) {
            if let (_, Value::Array(parts)) = self.0.entry(field).or_insert((rank, Value::Array(Vec::new()))) {
                parts.push(value.clone());
            }
            return;
        }
        let known = self.0.get(&field).map_or(u32::MAX, |(rank, _)| *rank);
        if rank >= known {
            return;
        }
        let value = match value {
            Value::String(text) if text.is_empty() => return,
            Value::Null => return,
            text if matches!(field, SpanField::Prompt | SpanField::Reply) => text.clone(),
            // MLflow writes every attribute as JSON text.
            Value::String(text) if text.starts_with('"') => match serde_json::from_str::<Value>(text) {
                Ok(Value::String(inner)) if !inner.is_empty() => Value::String(inner),
                _ => return,
            },
            Value::Array(pair) if matches!(field, SpanField::Start | SpanField::End) => {
                Value::Array(pair.iter().take(2).cloned().collect())
            }
            Value::Array(list) => {
                Value::Array(list.iter().filter(|value| value.is_string()).take(16).cloned().collect())
            }
            Value::Object(_) if field == SpanField::Failed => Value::Bool(true),
            // Only the presence of an error is kept, not its text.
            Value::String(text) if field == SpanField::Failed && text != "false" => Value::Bool(true),
            Value::Object(_) => return,
            plain => plain.clone(),
        };
        let is_unknown_word = match field {
            SpanField::StandardKind | SpanField::Kind | SpanField::Operation => {
                value.as_str().and_then(SpanKind::from_word).is_none()
            }
            SpanField::ResponseModel => matches!(value.as_str(), Some("unknown" | "None" | "none" | "null")),
            _ => false,
        };
        if !is_unknown_word {
            self.0.insert(field, (rank, value));
        }
    }

    /// Returns the value of a field.
    pub(in crate::trace) fn get(&self, field: SpanField) -> Option<&Value> {
        self.0.get(&field).map(|(_, value)| value)
    }

    /// Removes a field and returns its value.
    pub(super) fn take(&mut self, field: SpanField) -> Option<Value> {
        self.0.remove(&field).map(|(_, value)| value)
    }

    /// Returns the rank of the key that set a field, which tells dialects apart.
    pub(super) fn rank(&self, field: SpanField) -> Option<u32> {
        self.0.get(&field).map(|(rank, _)| *rank)
    }

    /// Adds the fields that are missing here from an earlier record of the same span.
    pub(in crate::trace) fn complete(&mut self, earlier: SpanAttributes) {
        for (field, value) in earlier.0 {
            self.0.entry(field).or_insert(value);
        }
    }

    /// Returns the model that answered, or else the one that was requested. A column that the user mapped has priority.
    pub(super) fn model(&self) -> Option<&str> {
        let answered = self.name(SpanField::ResponseModel).filter(|_| self.rank(SpanField::Model) != Some(0));
        answered.or_else(|| self.name(SpanField::Model))
    }

    /// Returns the key that named the model, for messages.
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

    /// Returns a field as a name: a short line of text; none for prose.
    pub(in crate::trace) fn name(&self, field: SpanField) -> Option<&str> {
        let text = self.text(field)?;
        if self.is_own() { Some(text) } else { as_name(text) }
    }

    /// Returns true for a span that brooks wrote, whose names are those of a trace.
    pub(in crate::trace) fn is_own(&self) -> bool {
        self.0.contains_key(&SpanField::BrooksId)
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
        words.filter(|word| self.is_own() || as_word(word).is_some()).take(16).map(str::to_owned).collect()
    }

    /// Copies missing fields from another span of the same call.
    pub(in crate::trace) fn borrow(&mut self, other: &SpanAttributes) {
        let usage = [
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
        let is_same_input = self.tokens(SpanField::Input).is_some()
            && self.tokens(SpanField::Input) == other.tokens(SpanField::Input)
            && other.get(SpanField::Disjoint).is_none();
        let mut lend = |fields: &[SpanField]| {
            if fields.iter().all(|field| !self.0.contains_key(field)) {
                let lent = fields.iter().filter_map(|field| Some((*field, other.0.get(field)?.clone())));
                self.0.extend(lent);
            }
        };
        lend(&usage);
        // Of two spans that count the same input, only one may know its cached part.
        if is_same_input {
            lend(&[SpanField::CacheRead, SpanField::CacheWrite]);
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
            lend(&[field]);
        }
    }
}

/// Returns the value inside a typed one of OTLP.
pub(super) fn untyped(value: &Value) -> Cow<'_, Value> {
    let Some((kind, inner)) = value.as_object().and_then(|map| map.iter().next()) else { return Cow::Borrowed(value) };
    let items = || json::list(inner, "values").iter();
    match kind.as_str() {
        "arrayValue" | "array_value" => Cow::Owned(items().map(|item| untyped(item).into_owned()).collect()),
        "kvlistValue" | "kvlist_value" => {
            let pair =
                |entry: &Value| Some((json::text(entry, "key")?.to_owned(), untyped(entry.get("value")?).into_owned()));
            Cow::Owned(Value::Object(items().filter_map(pair).collect()))
        }
        _ => Cow::Borrowed(inner),
    }
}

/// Calls `each` with the keys and values of an object, or of its text in JSON or as Python prints it.
pub(in crate::trace) fn inside(value: &Value, mut each: impl FnMut(&str, &Value)) {
    match value {
        Value::Object(map) => map.iter().for_each(|(key, value)| each(key, value)),
        Value::String(text) if text.trim_start().starts_with('{') => {
            let parsed = if text.starts_with("{'") { literal(text) } else { serde_json::from_str(text).ok() };
            if let Some(Value::Object(map)) = parsed {
                map.iter().for_each(|(key, value)| each(key, value));
            }
        }
        _ => {}
    }
}

/// Returns trimmed text that can be a name.
pub(in crate::trace) fn as_name(text: &str) -> Option<&str> {
    let text = text.trim();
    let is_name = !text.is_empty() && text.chars().count() <= 100 && !text.contains(char::is_control);
    is_name.then_some(text)
}

fn as_word(text: &str) -> Option<&str> {
    as_name(text).filter(|text| !text.contains(char::is_whitespace))
}
