//! Removes control characters from output, so that text from an input file cannot send commands to the terminal.
//!
//! The renderers of a document clean each of its texts, and only they add colours. Everything else that is printed
//! loses all its escape sequences here.

use std::borrow::Cow;
use std::fmt::Write as _;

use crate::problem::is_obeyed;

/// Parameters of the colours and weights that reports use.
const STYLES: [&str; 9] = ["0", "1", "2", "31", "32", "33", "34", "35", "36"];

/// Returns text that neither a terminal nor a CI server obeys. It keeps its line breaks and tabs.
pub(in crate::cli) fn plain(text: &str) -> String {
    without_workflow_commands(&text.replace(is_unsafe_in_text, " "))
}

/// Puts a backslash before the `::` with which a line would be a command to GitHub Actions.
pub(in crate::cli) fn without_workflow_commands(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let (indent, rest) = line.split_at(line.len() - line.trim_start().len());
        safe.extend([indent, if rest.starts_with("::") { "\\" } else { "" }, rest]);
    }
    safe
}

/// Replaces characters that a terminal obeys by spaces, except line breaks, tabs and the colours of reports.
pub(in crate::cli) fn for_terminal(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unsafe_in_text) {
        return Cow::Borrowed(text);
    }

    let mut safe = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(c) = rest.chars().next() {
        let mut length = c.len_utf8();
        if !is_unsafe_in_text(c) {
            safe.push(c);
        } else if let Some(sequence) = leading_style(rest) {
            safe.push_str(sequence);
            length = sequence.len();
        } else {
            safe.push(' ');
        }
        rest = &rest[length..];
    }
    Cow::Owned(safe)
}

fn is_unsafe_in_text(c: char) -> bool {
    is_obeyed(c) && c != '\n' && c != '\t'
}

/// Returns the escape sequence at the start of `text`, such as `\x1b[31m`, if it selects one of the `STYLES`.
fn leading_style(text: &str) -> Option<&str> {
    let (parameter, rest) = text.strip_prefix("\x1b[")?.split_once('m')?;
    let sequence = &text[..text.len() - rest.len()];
    STYLES.contains(&parameter).then_some(sequence)
}

/// Escapes the characters of a JSON document that a terminal obeys. The document's values stay the same.
pub(in crate::cli) fn json(text: &str) -> Cow<'_, str> {
    let is_unsafe = |c: char| is_obeyed(c) && c != '\n';
    if !text.contains(is_unsafe) {
        return Cow::Borrowed(text);
    }

    let mut safe = String::with_capacity(text.len());
    for c in text.chars() {
        if is_unsafe(c) {
            // All of them are below U+FFFF. Writing to a string does not fail.
            let _ = write!(safe, "\\u{:04x}", u32::from(c));
        } else {
            safe.push(c);
        }
    }
    Cow::Owned(safe)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn for_terminal_keeps_only_line_breaks_and_colours() {
        assert_eq!(for_terminal("a\n\tb é"), "a\n\tb é");
        assert_eq!(
            for_terminal("\x1b[32mgood\x1b[0m\x1b[2J\x1b]0;title\x07\r\u{9b}8m"),
            "\x1b[32mgood\x1b[0m [2J ]0;title   8m"
        );
        assert_eq!(for_terminal("\x1b[8mhidden\u{202e}txt\x1b"), " [8mhidden txt ");
    }

    #[test]
    fn json_escaping_preserves_values() {
        let value = serde_json::json!({ "name": "a\u{202e}\u{9b}\u{7f}\n\x1b[2Jb" });
        let text = format!("{value:#}");
        let safe = json(&text);
        assert!(safe.is_ascii() && text != safe, "{safe}");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&safe).expect("a document"), value);
    }
}
