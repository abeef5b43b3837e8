//! Writes a text as a YAML scalar that reads back as the same text.

use std::fmt::Write as _;

use crate::problem::one_line::is_obeyed;

/// Characters that YAML allows only as escapes, besides control characters.
pub const UNPRINTABLE: [char; 3] = ['\u{feff}', '\u{fffe}', '\u{ffff}'];
/// Words that some YAML parsers do not read as text.
const RESERVED: [&str; 12] = ["true", "false", "null", "yes", "no", "on", "off", "y", "n", "nan", "inf", "infinity"];

/// Returns a text in double quotes, on one line. The result is also a JSON string, and is safe to print.
pub fn quoted(text: &str) -> String {
    let json = serde_json::Value::from(text).to_string();

    // JSON escapes fewer characters than YAML and terminals need.
    let mut yaml = String::with_capacity(json.len());
    for c in json.chars() {
        if is_obeyed(c) || UNPRINTABLE.contains(&c) {
            // All of them fit in four digits. Writing to a string does not fail.
            let _ = write!(yaml, "\\u{:04x}", u32::from(c));
        } else {
            yaml.push(c);
        }
    }
    yaml
}

/// Quotes a text unless it is a simple word.
pub fn scalar(text: &str) -> String {
    let is_word = text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "_-./".contains(c));
    if is_word && !RESERVED.contains(&text.to_lowercase().as_str()) { text.to_owned() } else { quoted(text) }
}
