//! Words of a command for a POSIX shell.

use std::ffi::OsStr;
use std::fmt::Write as _;

use crate::problem::is_obeyed;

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
        Some(text) if !text.is_empty() && text.chars().all(is_plain) => text.to_owned(),
        Some(text) if !text.contains(is_obeyed) => format!("'{}'", text.replace('\'', r"'\''")),
        _ => {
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
    }
}

/// Returns true for a character that needs no quotes.
fn is_plain(c: char) -> bool {
    c.is_ascii_alphanumeric() || "-_=./:,%+@".contains(c)
}

/// Joins the arguments of a command, each quoted if necessary.
pub(crate) fn shell_words(words: &[String]) -> String {
    words.iter().map(|word| shell_word(word)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::shell_word;

    #[test]
    fn special_characters_are_quoted() {
        assert_eq!(shell_word("team.agents=8"), "team.agents=8");
        assert_eq!(shell_word("latency=exponential(mean=4s)"), "'latency=exponential(mean=4s)'");
        assert_eq!(shell_word("it's"), r"'it'\''s'");
        assert_eq!(shell_word(""), "''");
        assert_eq!(shell_word("a b\n'; rm\u{202e}"), r"$'a\040b\012\047;\040rm\342\200\256'");
    }
}
