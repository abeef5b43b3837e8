//! Values by path in one line of a session.
//!
//! A folder of logs can hold gigabytes. A line is therefore parsed into values that borrow its keys and strings, which
//! is about twice as fast as `serde_json::Value`.

use serde_json_borrow::Value;

use crate::table::json::as_tokens;

/// A line, or a value in it.
#[derive(Clone, Copy)]
pub(super) struct Json<'a>(pub(super) &'a Value<'a>);

impl<'a> Json<'a> {
    /// Returns the value at a path such as `message.usage`, or `None` if it is missing or null.
    pub(super) fn at(self, path: &str) -> Option<Json<'a>> {
        let value = path.split('.').try_fold(self.0, |value, key| value.as_object()?.get(key))?;
        (!value.is_null()).then_some(Json(value))
    }

    /// Returns the elements of the array at a path.
    pub(super) fn list(self, path: &str) -> impl Iterator<Item = Json<'a>> + use<'a> {
        self.at(path).and_then(|list| list.0.as_array()).unwrap_or_default().iter().map(Json)
    }

    pub(super) fn text(self, path: &str) -> Option<&'a str> {
        self.at(path)?.0.as_str()
    }

    /// Counts the characters of the string at a path.
    pub(super) fn chars(self, path: &str) -> Option<u64> {
        Some(self.text(path)?.chars().count() as u64)
    }

    pub(super) fn flag(self, path: &str) -> Option<bool> {
        self.at(path)?.0.as_bool()
    }

    /// Returns the number at a path, which may be quoted.
    pub(super) fn number(self, path: &str) -> Option<f64> {
        let Json(value) = self.at(path)?;
        let number = value.as_f64().or_else(|| value.as_str()?.trim().parse().ok())?;
        number.is_finite().then_some(number)
    }

    pub(super) fn tokens(self, path: &str) -> Option<u32> {
        as_tokens(self.number(path)?)
    }

    /// Counts the characters of the value as compact JSON.
    pub(super) fn compact_length(self) -> u64 {
        serde_json::to_string(self.0).map_or(0, |json| json.chars().count() as u64)
    }
}
