//! Orders the requests that arrive at one instant by their content, because their order of arrival is chance.

use super::request::Request;

/// A whole number with this many digits is a timestamp or a random id, and not the number of an agent.
const ID_DIGITS: usize = 10;
/// A date, a time of day and a UUID have at least this many digits.
const DATE_DIGITS: usize = 6;
/// A random id has at least this many hexadecimal digits, or this many letters and digits.
const HEX_ID_LENGTH: usize = 8;
const MIXED_ID_LENGTH: usize = 16;

/// The place of a request among those of its instant. The fields are compared in this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestOrder {
    /// A recorded prompt goes first, so that no other request takes its reply.
    is_new: bool,
    text: Vec<u8>,
    model: String,
    /// Only requests that differ in a setting, a date or an id get this far.
    exact: u64,
}

impl RequestOrder {
    /// The requests to tools go first, by their hashes.
    pub(crate) fn for_tool(exact: u64) -> RequestOrder {
        RequestOrder { is_new: false, text: Vec::new(), model: String::new(), exact }
    }

    pub(crate) fn new(request: &Request, is_recorded: bool) -> RequestOrder {
        RequestOrder {
            is_new: !is_recorded,
            text: sort_key(&request.prompt.text),
            model: request.model.clone(),
            exact: request.exact,
        }
    }
}

/// Returns the words without dates and ids. Each number starts with its length, so that 9 comes before 10.
pub(super) fn sort_key(text: &str) -> Vec<u8> {
    let mut key = Vec::with_capacity(text.len());
    for word in stable_words(text) {
        for part in word.chunk_by(|one, other| one.is_ascii_digit() == other.is_ascii_digit()) {
            if part[0].is_ascii_digit() {
                key.push(part.len() as u8);
            }
            key.extend_from_slice(part);
        }
        key.push(0);
    }
    key
}

/// Returns the words that are the same in every run, which leaves out dates and ids.
pub(super) fn stable_words(text: &str) -> impl Iterator<Item = &[u8]> {
    let words = text.as_bytes().split(|&byte| !is_in_word(byte));
    let words = words.map(|word| word.strip_suffix(b".").or(word.strip_suffix(b":")).unwrap_or(word));
    words.filter(|word| !word.is_empty() && !is_date_or_id(word))
}

fn is_in_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || !byte.is_ascii() || matches!(byte, b'-' | b':' | b'.' | b'_')
}

pub(crate) fn is_date_or_id(word: &[u8]) -> bool {
    let digits = word.iter().filter(|byte| byte.is_ascii_digit()).count();
    if digits == word.len() {
        return digits >= ID_DIGITS;
    }
    digits >= DATE_DIGITS || (word.len() >= HEX_ID_LENGTH && word.split(u8::is_ascii_punctuation).any(is_id))
}

fn is_id(part: &[u8]) -> bool {
    let is_hex = part.len() >= HEX_ID_LENGTH && part.iter().all(u8::is_ascii_hexdigit);
    is_hex || (part.len() >= MIXED_ID_LENGTH && part.iter().any(u8::is_ascii_digit))
}

#[cfg(test)]
mod tests {
    use super::sort_key;

    #[test]
    fn numbers_are_compared_by_value() {
        for [first, second] in [["You are agent 9.", "You are agent 10."], ["doc_2 of 30", "doc_11 of 30"]] {
            assert!(sort_key(first) < sort_key(second), "{first}");
        }
        assert!(sort_key("Order 99999.") < sort_key("Order 100234."));
    }

    #[test]
    fn dates_and_ids_do_not_count() {
        for noise in [
            "2027-01-10",
            "2027-01-10T09:30:00.123",
            "1799547123",
            "1799547123.25",
            "3f2a9c1e-77b0-4c55-9d0e-aa41f0c2b7de",
            "run_fa3bcdea",
            "call_Ab3dEfGhIjKlMnOpQr",
        ] {
            assert_eq!(sort_key(&format!("[{noise}] Agent 2")), sort_key("Agent 2"), "{noise}");
        }
    }
}
