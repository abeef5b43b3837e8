//! Scans JSON that cannot be parsed, because it is cut off or not quite valid.

use memchr::memchr2;

/// A piece of JSON. Strings have no quotes, and their escapes are not decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JsonToken<'a> {
    /// A string that a colon follows.
    Key(&'a [u8]),
    /// Any other string. The last one may be cut off.
    Text(&'a [u8]),
    /// A byte outside strings, such as a bracket, a digit or a space.
    Byte(u8),
}

/// Returns the tokens of the bytes, each with the offset at which it starts.
pub(crate) fn json_tokens(bytes: &[u8]) -> impl Iterator<Item = (usize, JsonToken<'_>)> {
    let mut offset = 0;
    std::iter::from_fn(move || {
        let start = offset;
        let byte = *bytes.get(start)?;
        offset += 1;
        if byte != b'"' {
            return Some((start, JsonToken::Byte(byte)));
        }

        let text = string_at(&bytes[offset..]);
        offset += text.len() + 1;
        let is_key = bytes.get(offset..).is_some_and(|rest| rest.trim_ascii_start().starts_with(b":"));
        Some((start, if is_key { JsonToken::Key(text) } else { JsonToken::Text(text) }))
    })
}

/// Returns a JSON string up to its closing quote, or to the end of the bytes.
fn string_at(bytes: &[u8]) -> &[u8] {
    let mut offset = 0;
    while let Some(found) = bytes.get(offset..).and_then(|rest| memchr2(b'"', b'\\', rest)) {
        if bytes[offset + found] == b'"' {
            return &bytes[..offset + found];
        }
        // Skip the backslash and the byte that it escapes.
        offset += found + 2;
    }
    bytes
}

#[cfg(test)]
mod tests {
    use super::JsonToken::{Byte, Key, Text};
    use super::json_tokens;

    #[test]
    fn tokens_tell_keys_from_values_and_end_inside_a_string() {
        let tokens: Vec<_> = json_tokens(br#"{"a" :"\"}","b\"#).collect();
        let expected = [
            (0, Byte(b'{')),
            (1, Key(b"a")),
            (4, Byte(b' ')),
            (5, Byte(b':')),
            (6, Text(br#"\"}"#)),
            (11, Byte(b',')),
            (12, Text(br"b\")),
        ];
        assert_eq!(tokens, expected);
    }
}
