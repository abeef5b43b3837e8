//! Extracts keys and values from a line of a plain text log: its time stamp, and *labelled* values such as `tokens=5`
//! or `Input tokens: 5`.

use serde_json::{Map, Value};

use crate::table::commas::ungrouped;
use crate::table::timestamp;
use crate::trace::import::literal::literal;

/// Key of the time stamp that a logger wrote before a record.
pub(in crate::trace::import) const STAMP_KEY: &str = "logged_at";
/// Key of the text of a record.
pub(super) const LINE_KEY: &str = "line";
/// Key of the list of all numbers in that text.
pub(super) const NUMBERS_KEY: &str = "numbers";
/// Length of a time stamp in whole seconds.
pub(in crate::trace::import) const STAMP_LENGTH: usize = "2026-01-31 09:00:00".len();
/// A logger writes at most this many bytes, such as a level and its name, before the time stamp.
const MAX_STAMP_OFFSET: usize = 32;
/// Most words of a label before a colon, as in `Cached input tokens: 5`.
const MAX_LABEL_WORDS: usize = 3;
/// Most values that are kept for one label in a record.
const MAX_VALUES_PER_LABEL: usize = 9;
/// Log levels, which are never part of a label.
const LEVELS: [&str; 6] = ["TRACE", "DEBUG", "INFO", "WARN", "WARNING", "ERROR"];

/// Returns the time stamp at the start of a line, which may be in brackets and have a decimal comma.
pub(in crate::trace::import) fn leading_stamp(line: &str) -> Option<String> {
    stamp_at(line.strip_prefix('[').unwrap_or(line)).map(|(stamp, _)| stamp)
}

/// Returns the time stamp near the start of a line, and the text after it.
pub(super) fn stamp(line: &str) -> Option<(String, &str)> {
    // A stamp begins with its year, and the years 2000 to 2099 begin with `20`.
    let (offset, _) = line.match_indices("20").find(|(offset, _)| *offset <= MAX_STAMP_OFFSET)?;
    // The stamp in a line of an indented object is a value of that object.
    if line[..offset].contains(['{', '"', '\'']) {
        return None;
    }
    stamp_at(&line[offset..])
}

/// Returns the time stamp with which `text` starts, and the text after it. The stamp is normalized:
/// `2026/01/31 09:00:00,5` becomes `2026-01-31 09:00:00.5`.
fn stamp_at(text: &str) -> Option<(String, &str)> {
    let (date_and_time, rest) = text.split_at_checked(STAMP_LENGTH)?;

    // The suffix is the fraction of a second and the time zone, without the punctuation that follows them.
    let ends_suffix = |character: char| !character.is_ascii_digit() && !".,:+-Z".contains(character);
    let length = rest.find(ends_suffix).unwrap_or(rest.len());
    let suffix = rest[..length].trim_end_matches(['.', ',', ':', '+', '-']);

    let stamp = format!("{}{}", date_and_time.replace('/', "-"), suffix.replace(',', "."));
    timestamp::parse(&stamp)?;
    Some((stamp, &rest[suffix.len()..]))
}

/// Returns the object or the list in a text, or else its labelled values.
pub(super) fn structure(text: &str) -> Value {
    let text = text.trim();
    if text.starts_with('[')
        && let Some(list) = literal(text)
    {
        return list;
    }
    if let Some(object) = embedded_object(text) {
        return Value::Object(object);
    }

    let mut values = Map::new();
    add_labelled(text, &mut values);
    add_numbers(text, &mut values);
    Value::Object(values)
}

/// Returns the object from the first brace of a text to its last, in JSON or as Python prints it.
pub(super) fn embedded_object(text: &str) -> Option<Map<String, Value>> {
    let braced = text.get(text.find('{')?..=text.rfind('}')?)?;
    match literal(braced)? {
        Value::Object(object) => Some(object),
        _ => None,
    }
}

/// Adds the labelled values of a text. A repeated label gets a number: `input`, `input_2`, up to `input_9`.
pub(super) fn add_labelled(text: &str, values: &mut Map<String, Value>) {
    // The offset after the previous separator, or after the previous value if that was accepted. The next label cannot
    // start earlier.
    let mut label_from = 0;

    for (separator_at, separator) in text.match_indices(['=', ':']) {
        // A separator inside the previous value, as in `at=10:30`, starts no new value.
        if separator_at < label_from {
            continue;
        }
        let before = &text[label_from..separator_at];
        let after = text[separator_at + 1..].trim_start_matches([' ', '\t', '"', '\'']);
        label_from = separator_at + 1;

        let is_colon = separator == ":";
        let max_words = if is_colon { MAX_LABEL_WORDS } else { 1 };
        let label = label_at_end(before, max_words);
        let value = value_at_start(after);
        if label.is_empty() || value.is_empty() {
            continue;
        }

        // In `app.llm: Sending`, the word before the colon is the name of a logger.
        let is_logger = is_colon && !number_or_text(value).is_number() && last_word(before).contains('.');
        // In `Usage: input=5`, the word after the colon is the next label.
        let after_value = &after[value.len()..];
        if is_logger || starts_label(value, after_value, is_colon) {
            continue;
        }

        label_from = text.len() - after_value.len();
        if let Some(key) = unused_key(&label, values) {
            values.insert(key, number_or_text(value));
        }
    }
}

/// Returns the first of `label`, `label_2`, `label_3` and so on that is not yet a key of `values`.
fn unused_key(label: &str, values: &Map<String, Value>) -> Option<String> {
    if !values.contains_key(label) {
        return Some(label.to_owned());
    }
    (2..=MAX_VALUES_PER_LABEL).map(|number| format!("{label}_{number}")).find(|key| !values.contains_key(key))
}

fn last_word(text: &str) -> &str {
    text.rsplit(char::is_whitespace).next().unwrap_or_default()
}

/// Returns the last words of a text as a key: `input_tokens` for `INFO - Input tokens`.
fn label_at_end(before: &str, max_words: usize) -> String {
    let before = before.trim_end_matches([' ', '"', '\'']);
    let phrase = before.rsplit(|character| !is_label_character(character)).next().unwrap_or_default();

    let last_words = phrase.split_whitespace().rev().take(max_words);
    let mut words: Vec<&str> = last_words.take_while(|word| is_label_word(word)).collect();
    words.reverse();
    words.join("_").to_lowercase()
}

fn is_label_character(character: char) -> bool {
    character.is_alphanumeric() || character == '_' || character == ' '
}

fn is_label_word(word: &str) -> bool {
    word.starts_with(char::is_alphabetic) && !LEVELS.contains(&word)
}

/// Returns true if the character at the byte offset `at` ends a value. A comma does so unless a digit follows.
fn ends_value(text: &str, at: usize, character: char) -> bool {
    match character {
        ',' => !text[at + 1..].starts_with(|next: char| next.is_ascii_digit()),
        _ => character.is_whitespace() || ";|()[]{}\"'=".contains(character),
    }
}

/// Returns the value with which a text starts.
fn value_at_start(text: &str) -> &str {
    let end = text.char_indices().find(|&(at, character)| ends_value(text, at, character));
    let length = end.map_or(text.len(), |(at, _)| at);
    text[..length].trim_end_matches('.')
}

/// Returns true if `word`, which is followed by `rest`, starts a label and so is not a value. If `may_be_phrase` is
/// true, a word before `tokens:` also starts a label, as `Input` does in `Usage: Input tokens: 5`.
fn starts_label(word: &str, rest: &str, may_be_phrase: bool) -> bool {
    if rest.starts_with('=') || word.ends_with(':') {
        return true;
    }
    let is_first_word = may_be_phrase && word.chars().all(char::is_alphabetic) && rest.starts_with(' ');
    is_first_word && rest.split_whitespace().next().is_some_and(|next| next.eq_ignore_ascii_case("tokens:"))
}

/// Parses a number such as `$0.25`, `~300` or `1,200`. Any other value is returned as a string.
fn number_or_text(value: &str) -> Value {
    let number = value.trim_start_matches(['~', '≈', '$']);
    ungrouped(number, ',').parse::<serde_json::Number>().map_or_else(|_| value.into(), Value::Number)
}

/// Adds the numbers of a text in their order, for a line such as `used 120 + 45 tokens` that has no labels.
pub(super) fn add_numbers(text: &str, values: &mut Map<String, Value>) {
    let mut numbers = Vec::new();
    for word in text.split(|character: char| character.is_whitespace() || "=:;|/()[]".contains(character)) {
        // Commas separate either thousands, as in `1,200`, or cells, as in `12,7`.
        let word = word.trim_end_matches([',', '.']);
        let cells = if number_or_text(word).is_number() { vec![word] } else { word.split(',').collect() };

        for cell in cells {
            let without_unit = cell.trim_end_matches(char::is_alphabetic);
            let value = number_or_text(without_unit);
            if value.is_number() {
                numbers.push(value);
            }
        }
    }

    if let Value::Array(list) = values.entry(NUMBERS_KEY).or_insert_with(|| Value::Array(Vec::new())) {
        list.extend(numbers);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn labelled(text: &str) -> Value {
        let mut values = Map::new();
        add_labelled(text, &mut values);
        Value::Object(values)
    }

    #[test]
    fn labelled_values_in_a_log_line_become_json_fields() {
        assert_eq!(labelled("INFO usage: in=5, out=7 took=1.5s"), json!({ "in": 5, "out": 7, "took": "1.5s" }));
        assert_eq!(labelled("Usage: Input tokens: 1,544 | Cost: $0.5"), json!({ "input_tokens": 1544, "cost": 0.5 }));
        assert_eq!(labelled("app.llm: Sending n=1"), json!({ "n": 1 }));
        assert_eq!(labelled("model=qwen2.5:7b model='o3'"), json!({ "model": "qwen2.5:7b", "model_2": "o3" }));
    }

    #[test]
    fn a_timestamp_is_found_after_a_log_level() {
        let found = stamp("[INFO] 2026/03/02 09:00:00,250 - done");
        assert_eq!(found, Some(("2026-03-02 09:00:00.250".to_owned(), " - done")));
        assert_eq!(stamp(r#"  "ts": "2026-03-02 09:00:00","#), None);
    }
}
