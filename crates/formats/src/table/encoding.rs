//! Turns the bytes of a file into UTF-8. A file is UTF-8, or UTF-16 with a byte order mark. Nothing else is guessed.

use std::borrow::Cow;
use std::io::{self, Cursor, Read};

use crate::problem::{Problem, Problems};

/// Byte order mark of UTF-8.
pub(crate) const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";
/// What to do about a file in another encoding.
pub(crate) const SAVE_AS_UTF8: &str = "save the file as UTF-8";
/// Bytes of UTF-16 that are converted at a time.
const CHUNK: u64 = 64 << 10;

/// Order of the two bytes of a unit of UTF-16.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ByteOrder {
    Little,
    Big,
}

impl ByteOrder {
    /// Returns the byte order of text that begins with the mark of UTF-16, or `None` for any other text.
    pub(crate) fn marked(text: &[u8]) -> Option<ByteOrder> {
        match text {
            [0xff, 0xfe, ..] => Some(ByteOrder::Little),
            [0xfe, 0xff, ..] => Some(ByteOrder::Big),
            _ => None,
        }
    }

    fn unit(self, bytes: [u8; 2]) -> u16 {
        match self {
            ByteOrder::Little => u16::from_le_bytes(bytes),
            ByteOrder::Big => u16::from_be_bytes(bytes),
        }
    }

    /// Converts UTF-16 to UTF-8 without a mark.
    pub(crate) fn to_utf8(self, text: &[u8]) -> Vec<u8> {
        let (pairs, _) = text.as_chunks();
        let units: Vec<u16> = pairs.iter().map(|pair| self.unit(*pair)).collect();
        String::from_utf16_lossy(units.strip_prefix(&[0xfeff]).unwrap_or(&units)).into_bytes()
    }
}

/// Removes the byte order mark of a file, and converts UTF-16. A file without a mark stays as it is, so it may be
/// binary.
pub fn unmarked(text: &[u8]) -> Cow<'_, [u8]> {
    match ByteOrder::marked(text) {
        Some(order) => Cow::Owned(order.to_utf8(text)),
        None => Cow::Borrowed(text.strip_prefix(UTF8_MARK).unwrap_or(text)),
    }
}

/// Returns the content of a file as [`unmarked`] does, without a copy if it has no mark.
pub fn unmarked_file(bytes: Vec<u8>) -> Vec<u8> {
    match unmarked(&bytes) {
        Cow::Borrowed(text) if text.len() == bytes.len() => bytes,
        text => text.into_owned(),
    }
}

/// Returns the text of a file. If the file was cut off inside its last character, that character is replaced.
///
/// # Errors
///
/// The file is neither UTF-8 nor marked UTF-16. The problem has the line of the first invalid byte.
pub fn decode<'a>(path: &str, bytes: &'a [u8]) -> Result<Cow<'a, str>, Problems> {
    let bytes = match unmarked(bytes) {
        Cow::Borrowed(bytes) => bytes,
        Cow::Owned(converted) => return Ok(Cow::Owned(String::from_utf8_lossy(&converted).into_owned())),
    };

    // UTF-16 without a mark is often valid UTF-8, in which every other byte is zero.
    let offset = match (bytes.iter().take(2).position(|byte| *byte == 0), str::from_utf8(bytes)) {
        (Some(zero), _) => zero,
        (None, Ok(text)) => return Ok(Cow::Borrowed(text)),
        (None, Err(error)) if error.error_len().is_none() => return Ok(String::from_utf8_lossy(bytes)),
        (None, Err(error)) => error.valid_up_to(),
    };
    let line = 1 + memchr::memchr_iter(b'\n', &bytes[..offset]).count() as u32;
    let message = format!("byte {offset} is not UTF-8 text; {SAVE_AS_UTF8}");
    Err(Problems::one(Problem::new("not-utf8", path, line, "", message, "")))
}

/// Source of UTF-16 that is read as UTF-8, a part at a time.
pub(crate) struct Utf16Source<R> {
    source: R,
    order: ByteOrder,
    /// The converted text of the current part.
    text: Cursor<Vec<u8>>,
}

impl<R: Read> Utf16Source<R> {
    pub(crate) fn new(source: R, order: ByteOrder) -> Utf16Source<R> {
        Utf16Source { source, order, text: Cursor::default() }
    }
}

impl<R: Read> Read for Utf16Source<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.text.position() == self.text.get_ref().len() as u64 {
            let mut part = Vec::new();
            self.source.by_ref().take(CHUNK).read_to_end(&mut part)?;
            // A part must not end in the first half of a surrogate pair.
            if part.last_chunk().is_some_and(|last| (0xd800..0xdc00).contains(&self.order.unit(*last))) {
                self.source.by_ref().take(2).read_to_end(&mut part)?;
            }
            self.text = Cursor::new(self.order.to_utf8(&part));
        }
        self.text.read(into)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_utf16_text_is_converted_without_breaking_surrogate_pairs() {
        // Surrogate pairs cross the borders between parts, at odd and even offsets.
        let text = format!("\u{feff}a{}z", "\u{1f980}é\u{1f980}".repeat(20_000));
        let plain = text.trim_start_matches('\u{feff}').as_bytes();
        for (order, bytes) in
            [(ByteOrder::Little, u16::to_le_bytes as fn(u16) -> _), (ByteOrder::Big, u16::to_be_bytes)]
        {
            let encoded: Vec<u8> = text.encode_utf16().flat_map(bytes).collect();
            assert_eq!(ByteOrder::marked(&encoded), Some(order));
            let mut read = Vec::new();
            Utf16Source::new(&encoded[..], order).read_to_end(&mut read).expect("memory");
            assert!(read == plain && unmarked(&encoded) == plain && unmarked_file(encoded) == plain);
        }
        assert_eq!(unmarked_file(b"\xef\xbb\xbf{}".to_vec()), b"{}");
    }
}
