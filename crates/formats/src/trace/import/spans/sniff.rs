//! The keys at the top of a JSON file, read from its first bytes to detect the format. In `{"a": [{"b": 1}]}`, `a` is
//! an outer key and `b` an inner one.

use std::collections::BTreeSet;

use crate::table::json_tokens::{JsonToken, json_tokens};

/// Keys of the first value of a file, and of the values directly inside it.
#[derive(Debug, Default)]
pub(in crate::trace) struct KeyShape {
    outer: BTreeSet<String>,
    inner: BTreeSet<String>,
}

impl KeyShape {
    /// Reads the shape from the first bytes, which can end anywhere. Lists do not count as a level.
    pub(in crate::trace) fn new(start: &[u8]) -> KeyShape {
        let mut shape = KeyShape::default();
        let mut open_objects = 0_usize;
        let mut open_lists = 0_usize;
        let start = start.strip_prefix(b"\xef\xbb\xbf").unwrap_or(start);

        for (_, token) in json_tokens(start) {
            match token {
                JsonToken::Key(text) => shape.add_key(open_objects, text),
                JsonToken::Byte(b'{') => open_objects += 1,
                JsonToken::Byte(b'[') => open_lists += 1,
                JsonToken::Byte(b'}') => open_objects = open_objects.saturating_sub(1),
                JsonToken::Byte(b']') => open_lists = open_lists.saturating_sub(1),
                // The file is not JSON if it has text outside any object or list.
                JsonToken::Byte(byte) if open_objects == 0 && open_lists == 0 && !byte.is_ascii_whitespace() => break,
                _ => {}
            }

            let is_first_value_closed = open_objects == 0 && matches!(token, JsonToken::Byte(b'}' | b']'));
            if is_first_value_closed {
                break;
            }
        }
        shape
    }

    /// Records a key that lies inside `depth` objects. Keys below the second level are ignored.
    fn add_key(&mut self, depth: usize, text: &[u8]) {
        let Ok(key) = std::str::from_utf8(text) else { return };
        if depth == 1 {
            self.outer.insert(key.to_owned());
        } else if depth == 2 {
            self.inner.insert(key.to_owned());
        }
    }

    /// Returns true if the value has a key.
    pub(in crate::trace) fn has(&self, key: &str) -> bool {
        self.outer.contains(key)
    }

    /// Returns true if the value has all of these keys.
    pub(in crate::trace) fn has_all(&self, keys: &[&str]) -> bool {
        keys.iter().all(|key| self.has(key))
    }

    /// Returns true if the value has any of these keys.
    pub(in crate::trace) fn has_any(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.has(key))
    }

    /// Returns the keys of the values directly inside.
    pub(in crate::trace) fn inner(&self) -> impl Iterator<Item = &str> {
        self.inner.iter().map(String::as_str)
    }

    /// Returns true if a value directly inside has a key.
    pub(in crate::trace) fn has_inner(&self, key: &str) -> bool {
        self.inner.contains(key)
    }
}

#[cfg(test)]
mod tests {
    use super::KeyShape;

    #[test]
    fn sniffing_tells_top_level_keys_from_nested_keys_and_string_contents() {
        let shape = KeyShape::new(br#" [{"a" : "\"b\": {", "c":[{"d":{"e":1}}], "f":tru"#);
        assert!(shape.has_all(&["a", "c", "f"]) && shape.has_inner("d"));
        assert!(!shape.has_any(&["b", "d", "e"]) && !shape.has_inner("e"));
        // Only the first of several values counts.
        assert!(!KeyShape::new(b"{\"a\":1}\n{\"b\":2}").has("b"));
        assert!(!KeyShape::new(b"name,\"a\":1").has("a"));
    }
}
