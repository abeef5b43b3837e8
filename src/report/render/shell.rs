//! Words of a command for a POSIX shell.

use std::ffi::OsStr;
use std::fmt::Write as _;

use crate::problem::is_obeyed;

pub(crate) const QUOTES: [char; 2] = ['\'', '"'];

/// Quotes a word for a POSIX shell. The result is always one line.
///
/// A word that has line breaks or other control characters, or that is not UTF-8, gets the `$'..'` quotes of POSIX
/// 2024. Older shells read those as a different but harmless word.
pub fn shell_word(word: &str) -> String {
    shell_os_word(OsStr::new(word))
}

/// Quotes a word that may not be UTF-8, as [`shell_word`] does.
pub fn shell_os_word(word: &OsStr) -> String {
    match word.to_str() {
        // shlex would also quote `10%`, `1,2,4` and `key=value`.
        Some(text) if !text.is_empty() && text.chars().all(is_plain) => text.to_owned(),
        Some(text) if !text.contains(is_obeyed) => shlex::try_quote(text).map_or_else(|_| escaped(word), Into::into),
        _ => escaped(word),
    }
}

/// Writes a word as `$'..'` with octal escapes. shlex would leave control characters as they are.
fn escaped(word: &OsStr) -> String {
    let mut quoted = "$'".to_owned();
    for &byte in word.as_encoded_bytes() {
        if byte.is_ascii_graphic() && !b"'\\".contains(&byte) {
            quoted.push(char::from(byte));
        } else {
            // Writing to a string does not fail.
            let _ = write!(quoted, "\\{byte:03o}");
        }
    }
    quoted + "'"
}

/// Returns true for a character that needs no quotes.
fn is_plain(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_=./:,%+@".contains(c)
}

/// Joins the arguments of a command, each quoted if necessary.
pub(crate) fn shell_words(words: &[String]) -> String {
    words.iter().map(|word| shell_word(word)).collect::<Vec<_>>().join(" ")
}

/// Splits a command at the spaces outside quotes. The words keep their quotes, unlike those of `shlex::split`.
pub(crate) fn quoted_words(command: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut end = 0;
    let mut is_open = false;
    for part in command.split(' ') {
        end += part.len();
        if part.contains(QUOTES) {
            is_open = has_open_quote(&command[start..end]);
        }
        if !is_open || end == command.len() {
            words.push(&command[start..end]);
            start = end + 1;
        }
        end += 1;
    }
    words
}

pub(super) fn has_open_quote(text: &str) -> bool {
    shlex::split(text).is_none()
}

#[cfg(test)]
mod tests {
    use super::{quoted_words, shell_word};

    #[test]
    fn special_characters_are_quoted() {
        assert_eq!(shell_word("team.agents=8"), "team.agents=8");
        assert_eq!(shell_word("latency=exponential(mean=4s)"), "'latency=exponential(mean=4s)'");
        assert_eq!(shell_word("it's"), r#""it's""#);
        assert_eq!(shell_word(""), "''");
        assert_eq!(shell_word("a b\n'; rm\u{202e}"), r"$'a\040b\012\047;\040rm\342\200\256'");
    }

    #[test]
    fn splitting_keeps_each_quoted_word_whole() {
        let words = ["brooks", "a b", "it's $5 a day", r"C:\my files\", "x ^ \"y\" z", "a\nb c", ""].map(shell_word);

        assert_eq!(quoted_words(&words.join(" ")), words);
    }
}
