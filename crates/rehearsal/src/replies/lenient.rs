//! Reads and writes the JSON that Python and JavaScript accept, but `serde_json` does not: half of a surrogate pair, as
//! when a stream cuts an emoji in two, and numbers such as `-Infinity`. Private characters stand in for both.

use std::fmt::Write as _;

use serde_json::Value;

const FIRST_SURROGATE: u32 = 0xD800;
const FIRST_LOW_SURROGATE: u32 = 0xDC00;
const END_OF_SURROGATES: u32 = 0xE000;
/// The last 2,048 characters of Unicode stand for the surrogates.
const FIRST_PLACEHOLDER: u32 = 0x10_F800;
/// A string that starts with this character stands for one of `SPECIAL_NUMBERS`.
const NUMBER_MARK: char = '\u{10F7FF}';
const SPECIAL_NUMBERS: [&str; 3] = ["NaN", "Infinity", "-Infinity"];
/// The length of `\uD83D`.
const ESCAPE_BYTES: usize = 6;

/// A JSON document that can be edited and written again.
pub(super) struct Document {
    pub(super) value: Value,
    has_placeholders: bool,
    is_indented: bool,
}

impl Document {
    pub(super) fn parse(text: &str) -> Option<Document> {
        let is_indented = text.contains('\n');
        if let Ok(value) = serde_json::from_str(text) {
            return Some(Document { value, has_placeholders: false, is_indented });
        }
        if !text.trim_start().starts_with(['{', '[']) {
            return None;
        }
        let value = serde_json::from_str(&with_placeholders(text)).ok()?;
        Some(Document { value, has_placeholders: true, is_indented })
    }

    pub(super) fn to_text(&self) -> String {
        let text = if self.is_indented { format!("{:#}", self.value) } else { self.value.to_string() };
        if self.has_placeholders { without_placeholders(text) } else { text }
    }
}

fn with_placeholders(mut text: &str) -> String {
    let mut strict = String::with_capacity(text.len());
    let mut is_in_string = false;
    while let Some(first) = text.chars().next() {
        let mut length = first.len_utf8();
        if let Some(code) = surrogate(text) {
            let is_pair = code < FIRST_LOW_SURROGATE
                && surrogate(&text[ESCAPE_BYTES..]).is_some_and(|next| next >= FIRST_LOW_SURROGATE);
            if is_pair {
                length = 2 * ESCAPE_BYTES;
                strict.push_str(&text[..length]);
            } else {
                length = ESCAPE_BYTES;
                strict.extend(char::from_u32(code - FIRST_SURROGATE + FIRST_PLACEHOLDER));
            }
        } else if !is_in_string && let Some(number) = SPECIAL_NUMBERS.iter().find(|number| text.starts_with(*number)) {
            length = number.len();
            let _ = write!(strict, "\"{NUMBER_MARK}{number}\"");
        } else {
            if text.starts_with("\\\\") || text.starts_with("\\\"") {
                length = 2;
            }
            is_in_string ^= first == '"';
            strict.push_str(&text[..length]);
        }
        text = &text[length..];
    }
    strict
}

/// Returns the surrogate whose escape starts a text.
fn surrogate(text: &str) -> Option<u32> {
    let code = u32::from_str_radix(text.strip_prefix("\\u")?.get(..4)?, 16).ok()?;
    (FIRST_SURROGATE..END_OF_SURROGATES).contains(&code).then_some(code)
}

fn without_placeholders(mut text: String) -> String {
    for number in SPECIAL_NUMBERS {
        text = text.replace(&format!("\"{NUMBER_MARK}{number}\""), number);
    }

    let mut original = String::with_capacity(text.len());
    for letter in text.chars() {
        if let Some(offset) = u32::from(letter).checked_sub(FIRST_PLACEHOLDER) {
            let _ = write!(original, "\\u{:x}", FIRST_SURROGATE + offset);
        } else {
            original.push(letter);
        }
    }
    original
}
