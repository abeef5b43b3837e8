//! The script of a page, with its data. The page's content security policy allows each script by its hash.

use std::fmt::Write as _;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use sha2::{Digest as _, Sha256};

use crate::problem::is_obeyed;

/// The parts that a script adds to a page.
#[derive(Clone, Debug)]
pub(crate) struct PageScript {
    /// The script's source in the content security policy.
    pub(super) source: String,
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
            source: source(code),
            style,
            elements: format!(
                "<script type=\"application/json\" id=\"sweep\">{json}</script>\n<script type=\"module\">{code}</script>\n"
            ),
        }
    }
}

/// Returns the source that allows this code in a content security policy.
pub(super) fn source(code: &str) -> String {
    format!("'sha256-{}'", BASE64_STANDARD.encode(Sha256::digest(code.as_bytes())))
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
