//! Typed access to the keys of a JSON object.
//!
//! Each accessor removes its key from the object. A value of the wrong type is reported as a problem and treated as
//! missing. The keys that nobody has taken are kept as the object's `Extra`.

use serde_json::{Map, Value};

use crate::engine::Time;
use crate::problem::{Problem, Problems};
use crate::trace::model::Extra;

/// Position of an object, and the problems found so far.
pub(super) struct ObjectPosition<'a> {
    pub(super) file: &'a str,
    pub(super) line: usize,
    pub(super) problems: &'a mut Problems,
}

impl ObjectPosition<'_> {
    /// Reports a problem with the key at `path` in the current line.
    pub(super) fn bad(&mut self, path: &str, message: impl Into<String>, expected: &str) {
        self.problems.push(Problem::new("trace", self.file, self.line as u32, path, message, expected));
    }
}

/// An object that is being read.
pub(super) struct Fields {
    map: Map<String, Value>,
    path: String,
}

impl Fields {
    /// Starts reading the object at `path`. Any other kind of value is reported, and read as an empty object.
    pub(super) fn new(value: Value, path: &str, position: &mut ObjectPosition<'_>) -> Fields {
        let map = match value {
            Value::Object(map) => map,
            other => {
                position.bad(path, format!("{} is not an object", format_for_message(&other)), "an object in braces");
                Map::new()
            }
        };
        Fields { map, path: path.to_owned() }
    }

    fn path(&self, key: &str) -> String {
        if self.path.is_empty() { key.to_owned() } else { format!("{}.{key}", self.path) }
    }

    /// Returns true if a key has a value other than null.
    pub(super) fn has(&self, key: &str) -> bool {
        self.map.get(key).is_some_and(|value| !value.is_null())
    }

    /// Takes the value of a key; null counts as missing.
    pub(super) fn take(&mut self, key: &str) -> Option<Value> {
        // Removing by shifting keeps the remaining keys in file order.
        self.map.shift_remove(key).filter(|value| !value.is_null())
    }

    /// Reports that the value of a key is not what was expected, and returns `None`.
    fn bad<T>(&self, key: &str, value: &Value, expected: &str, position: &mut ObjectPosition<'_>) -> Option<T> {
        position.bad(&self.path(key), format_for_message(value), expected);
        None
    }

    pub(super) fn text(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<String> {
        match self.take(key)? {
            Value::String(text) => Some(text),
            other => self.bad(key, &other, "text", position),
        }
    }

    /// Takes a required text. A missing key is reported, and gives an empty text.
    pub(super) fn needed_text(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> String {
        if !self.has(key) {
            position.bad(&self.path(key), "it is missing", "text");
        }
        self.text(key, position).unwrap_or_default()
    }

    pub(super) fn flag(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<bool> {
        match self.take(key)? {
            Value::Bool(flag) => Some(flag),
            other => self.bad(key, &other, "true or false", position),
        }
    }

    /// Takes any number.
    pub(super) fn real(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<f64> {
        let value = self.take(key)?;
        value.as_f64().or_else(|| self.bad(key, &value, "a number", position))
    }

    pub(super) fn count(&mut self, key: &str, max: u64, position: &mut ObjectPosition<'_>) -> Option<u64> {
        let value = self.take(key)?;
        match value.as_u64().filter(|&count| count <= max) {
            Some(count) => Some(count),
            None => self.bad(key, &value, &format!("a whole number from 0 to {max}"), position),
        }
    }

    /// Takes a count that fits in 32 bits, such as a number of tokens.
    pub(super) fn count_u32(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<u32> {
        self.count(key, u64::from(u32::MAX), position).map(|count| count as u32)
    }

    /// Takes an integer, which may be negative.
    pub(super) fn whole(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<i64> {
        let value = self.take(key)?;
        value.as_i64().or_else(|| self.bad(key, &value, "a whole number", position))
    }

    /// Takes a required time.
    pub(super) fn time(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Time {
        if !self.has(key) {
            position.bad(&self.path(key), "it is missing", "whole microseconds");
        }
        Time::from_us(self.count(key, MAX_TIME, position).unwrap_or_default())
    }

    /// Takes a list; a missing one is empty.
    pub(super) fn list(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Vec<Value> {
        match self.take(key) {
            None => Vec::new(),
            Some(Value::Array(list)) => list,
            Some(other) => self.bad(key, &other, "a list in brackets", position).unwrap_or_default(),
        }
    }

    pub(super) fn texts(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Vec<String> {
        let list = self.list(key, position);
        let mut texts = Vec::with_capacity(list.len());
        for value in list {
            match value {
                Value::String(text) => texts.push(text),
                other => position.bad(&self.path(key), format_for_message(&other), "a list of texts"),
            }
        }
        texts
    }

    /// Takes the objects of a list.
    pub(super) fn objects(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Vec<Fields> {
        let list = self.list(key, position).into_iter().enumerate();
        let path = self.path(key);
        list.map(|(index, value)| Fields::new(value, &format!("{path}[{index}]"), position)).collect()
    }

    pub(super) fn object(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Option<Fields> {
        let value = self.take(key)?;
        Some(Fields::new(value, &self.path(key), position))
    }

    /// Takes an object with all its keys; a missing object is empty.
    pub(super) fn map(&mut self, key: &str, position: &mut ObjectPosition<'_>) -> Map<String, Value> {
        self.object(key, position).map_or_default(|fields| fields.map)
    }

    /// Takes one of a closed set of words.
    pub(super) fn word<T>(
        &mut self,
        key: &str,
        parse: fn(&str) -> Option<T>,
        names: &[&str],
        position: &mut ObjectPosition<'_>,
    ) -> Option<T> {
        let value = self.take(key)?;
        let parsed = value.as_str().and_then(parse);
        parsed.or_else(|| self.bad(key, &value, &format!("one of {}", names.join(", ")), position))
    }

    /// Returns the keys that were not taken.
    pub(super) fn rest(self) -> Extra {
        Extra::of(self.map)
    }
}

/// Largest valid time, in microseconds.
const MAX_TIME: u64 = crate::table::timestamp::LATEST.as_us();

/// Limit on the characters of a value that a message quotes.
const MAX_SHOWN: usize = 60;

/// Formats a value for messages.
fn format_for_message(value: &Value) -> String {
    let text = value.to_string();
    if text.chars().count() <= MAX_SHOWN { text } else { text.chars().take(MAX_SHOWN).collect::<String>() + "…" }
}
