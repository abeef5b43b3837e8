//! Writes values in the notation of Rust's `Debug`, without depending on the `Debug` of any type of brooks.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::engine::Time;

/// The texts of the values that count as not set.
const UNSET: [&str; 7] = ["None", "false", "0", "0.0", "-0.0", "0us", "[]"];

/// A value with a text that never changes.
pub(super) trait HashedText {
    fn text(&self) -> String;
}

/// A text that is already written.
pub(super) struct Verbatim(pub(super) String);

impl HashedText for Verbatim {
    fn text(&self) -> String {
        self.0.clone()
    }
}

/// The text of a struct or a variant: `Name { field: value }`, or `Name` if no field is written.
pub(super) struct Record {
    name: String,
    fields: Vec<String>,
}

impl Record {
    pub(super) fn new(name: &str) -> Record {
        Record { name: name.to_owned(), fields: Vec::new() }
    }

    /// Adds the only value of a tuple struct or a variant: `Name(value)`.
    pub(super) fn wrapping(self, value: &impl HashedText) -> Record {
        Record { name: format!("{}({})", self.name, value.text()), ..self }
    }

    pub(super) fn field(self, name: &str, value: &impl HashedText) -> Record {
        self.field_unless(name, value, &[])
    }

    /// Adds a field unless it is `None`, false, zero or empty. Such a field leaves the stored hashes valid.
    pub(super) fn field_if_set(self, name: &str, value: &impl HashedText) -> Record {
        self.field_unless(name, value, &UNSET)
    }

    /// Adds a field unless it has one of the `omitted` texts.
    pub(super) fn field_unless(mut self, name: &str, value: &impl HashedText, omitted: &[&str]) -> Record {
        let text = value.text();
        if !omitted.contains(&text.as_str()) {
            self.fields.push(format!("{name}: {text}"));
        }
        self
    }

    /// Removes the fields that are among these texts, such as `output: 430.0`.
    pub(super) fn without(mut self, fields: &[&str]) -> Record {
        self.fields.retain(|field| !fields.contains(&field.as_str()));
        self
    }

    pub(super) fn is_empty(&self) -> bool {
        self.fields.is_empty()
    }
}

impl HashedText for Record {
    fn text(&self) -> String {
        if self.is_empty() { self.name.clone() } else { format!("{} {{ {} }}", self.name, self.fields.join(", ")) }
    }
}

/// The standard library writes these types, and a real number to its last digit.
macro_rules! standard_types {
    ($($type:ty),*) => {$(
        impl HashedText for $type {
            fn text(&self) -> String {
                format!("{self:?}")
            }
        }
    )*};
}

standard_types!(bool, u16, u32, u64, usize, f64, String);

impl HashedText for Time {
    fn text(&self) -> String {
        format!("{}us", self.as_us())
    }
}

impl<T: HashedText> HashedText for Option<T> {
    fn text(&self) -> String {
        self.as_ref().map_or_else(|| "None".to_owned(), |value| format!("Some({})", value.text()))
    }
}

impl<T: HashedText> HashedText for Arc<T> {
    fn text(&self) -> String {
        T::text(self)
    }
}

impl<T: HashedText> HashedText for [T] {
    fn text(&self) -> String {
        let items: Vec<String> = self.iter().map(T::text).collect();
        format!("[{}]", items.join(", "))
    }
}

impl<T: HashedText> HashedText for Vec<T> {
    fn text(&self) -> String {
        self.as_slice().text()
    }
}

impl<T: HashedText, const N: usize> HashedText for [T; N] {
    fn text(&self) -> String {
        self.as_slice().text()
    }
}

impl<K: HashedText, V: HashedText> HashedText for BTreeMap<K, V> {
    fn text(&self) -> String {
        let entries: Vec<String> =
            self.iter().map(|(key, value)| format!("{}: {}", key.text(), value.text())).collect();
        format!("{{{}}}", entries.join(", "))
    }
}

impl<A: HashedText, B: HashedText> HashedText for (A, B) {
    fn text(&self) -> String {
        format!("({}, {})", self.0.text(), self.1.text())
    }
}

impl<A: HashedText, B: HashedText, C: HashedText> HashedText for (A, B, C) {
    fn text(&self) -> String {
        format!("({}, {}, {})", self.0.text(), self.1.text(), self.2.text())
    }
}
