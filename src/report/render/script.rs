//! The script of a page, with its data. The page's content security policy allows this script and no other.

use std::fmt::Write as _;

use crate::experiment::sweep::fingerprint::sha256;
use crate::problem::is_obeyed;

/// The parts that a script adds to a page.
#[derive(Clone, Debug)]
pub(crate) struct PageScript {
    /// The directive of the content security policy, after a semicolon.
    pub(super) policy: String,
    /// Further rules for the style sheet.
    pub(super) style: &'static str,
    /// The elements at the end of the body.
    pub(super) elements: String,
}

impl PageScript {
    /// `code` and `style` are trusted. `json` may hold any text, and the code finds it in the element `sweep`.
    pub(crate) fn new(code: &str, style: &'static str, json: &str) -> PageScript {
        let json = escaped_json(json);
        PageScript {
            policy: format!("; script-src 'sha256-{}'", hex_to_base64(&sha256(code.as_bytes()))),
            style,
            elements: format!(
                "<script type=\"application/json\" id=\"sweep\">{json}</script>\n<script type=\"module\">{code}</script>\n"
            ),
        }
    }
}

/// Escapes the characters that could end a script element or disturb an editor. In compact JSON, they occur only in
/// strings.
fn escaped_json(json: &str) -> String {
    let mut text = String::with_capacity(json.len());
    for c in json.chars() {
        if matches!(c, '<' | '>' | '&' | '\u{fffe}' | '\u{ffff}') || is_obeyed(c) {
            // Writing to a string does not fail.
            let _ = write!(text, "\\u{:04x}", u32::from(c));
        } else {
            text.push(c);
        }
    }
    text
}

fn hex_to_base64(hex: &str) -> String {
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    // Three hexadecimal digits hold twelve bits, as do two characters of Base64.
    let digits: Vec<usize> = hex.chars().filter_map(|c| c.to_digit(16)).map(|digit| digit as usize).collect();
    let mut text = String::new();
    for group in digits.chunks(3) {
        let bits = (0..3).fold(0, |bits, place| 16 * bits + group.get(place).copied().unwrap_or(0));
        text.push(char::from(ALPHABET[bits / 64]));
        if group.len() > 1 {
            text.push(char::from(ALPHABET[bits % 64]));
        }
    }
    while !text.len().is_multiple_of(4) {
        text.push('=');
    }
    text
}
