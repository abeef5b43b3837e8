//! Breaks lines that are wider than the terminal, without losing a word.

use unicode_width::UnicodeWidthStr;

use crate::report::render::shell::{QUOTES, quoted_words};
use crate::report::render::wrap::{Piece, fill_pieces};

/// The further lines of a folded line are indented by this much more than the first.
const HANGING_INDENT: &str = "  ";
/// Two or more spaces separate the phrases of a line, as in `useful  42 %`.
const PHRASE_GAP: &str = "  ";

/// Folds each line of a text that is wider than `columns`. Lines with colours belong to plots, and stay as they are.
///
/// An option stays with its value, and a command stays whole so that it can be copied. A line with a long command or a
/// long word can therefore remain too wide.
pub(crate) fn folded(text: &str, columns: usize) -> String {
    let mut lines = Vec::new();
    for line in text.split('\n') {
        if line.width() <= columns || line.contains('\x1b') {
            lines.push(line.to_owned());
        } else {
            lines.push(fold_line(line, columns));
        }
    }
    lines.join("\n")
}

fn fold_line(line: &str, columns: usize) -> String {
    let text = line.trim_start_matches(' ');
    let indent = &line[..line.len() - text.len()];
    let first_room = columns.saturating_sub(indent.len());
    let room = first_room.saturating_sub(HANGING_INDENT.len());

    let lines = fill_pieces(&pieces(text.trim_end(), room), first_room, room);
    indent.to_owned() + &lines.join(&format!("\n{indent}{HANGING_INDENT}"))
}

/// Cuts a text into its phrases, and the phrases that are wider than `room` into words.
fn pieces(text: &str, room: usize) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let (phrase, after) = rest.split_at(rest.find(PHRASE_GAP).unwrap_or(rest.len()));
        rest = after.trim_start_matches(' ');

        let mut parts = if phrase.width() <= room { vec![phrase.to_owned()] } else { word_groups(phrase, room) };
        let last = parts.pop().unwrap_or_default();
        pieces.extend(parts.into_iter().map(|text| Piece { text, gap: 1 }));
        pieces.push(Piece { text: last, gap: after.len() - rest.len() });
    }
    pieces
}

/// Cuts a phrase into the groups of words that belong on one line.
fn word_groups(phrase: &str, room: usize) -> Vec<String> {
    let words: Vec<&str> = phrase.split(' ').collect();
    let mut groups = Vec::new();
    let mut start = 0;
    while start < words.len() {
        let rest = &words[start..];
        let may_be_command = start == 0 || words[start - 1].ends_with(':');
        let command = if may_be_command { command_length(rest, room) } else { None };
        let length = command.unwrap_or_else(|| group_length(rest));
        groups.push(rest[..length].join(" "));
        start += length;
    }
    groups
}

/// Returns the number of words in the command that starts `words`. A command lasts to the end of its clause. A long
/// clause without any option is taken to be a sentence about brooks.
fn command_length(words: &[&str], room: usize) -> Option<usize> {
    let ["brooks", name, ..] = words else { return None };
    let length = words.iter().position(|word| word.ends_with(';')).map_or(words.len(), |last| last + 1);
    let command = &words[..length];
    let is_command = command.iter().copied().any(is_option) || command.join(" ").width() <= room;
    let is_version = name.starts_with(char::is_numeric);
    (is_command && !is_version).then_some(length)
}

/// Returns how many words at the start stay together: an option with its value, which may be quoted, or a number with
/// its unit.
fn group_length(words: &[&str]) -> usize {
    match words {
        [option, value, ..] if is_option(option) && value.starts_with(QUOTES) => {
            1 + quoted_words(&words[1..].join(" "))[0].split(' ').count()
        }
        [first, second, ..] if is_option(first) || second.starts_with('%') || is_duration(first, second) => 2,
        _ => 1,
    }
}

/// Returns true for `-n` and `--set`, but not for `-3`, `->` or an option that ends a sentence.
pub(super) fn is_option(word: &str) -> bool {
    let name = word.trim_start_matches('-');
    name.len() < word.len() && name.starts_with(char::is_alphabetic) && name.ends_with(char::is_alphanumeric)
}

/// Returns true if two words are one duration, such as `8m 40s` or `40.3 s`.
pub(super) fn is_duration(first: &str, second: &str) -> bool {
    let second = second.trim_end_matches(|c: char| c.is_ascii_punctuation());
    match first.strip_suffix(['h', 'm']) {
        Some(count) => {
            count.ends_with(char::is_numeric) && second.starts_with(char::is_numeric) && second.ends_with(['m', 's'])
        }
        None => first.ends_with(char::is_numeric) && matches!(second, "s" | "ms"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folding_keeps_the_indent_and_breaks_between_phrases() {
        assert_eq!(folded("short\n\n", 10), "short\n\n");
        assert_eq!(folded("  calls 27    work 39 %    rework 6 %\n", 30), "  calls 27    work 39 %\n    rework 6 %\n");
        assert_eq!(folded("it takes about 39 % less time", 18), "it takes about\n  39 % less time");
    }

    #[test]
    fn folding_keeps_options_and_commands_whole() {
        assert_eq!(
            folded("Then try --set 'size=9 tokens': faster", 26),
            "Then try\n  --set 'size=9 tokens':\n  faster"
        );
        assert_eq!(folded(r#"Then try --set "name=it's a b" too"#, 20), "Then try\n  --set \"name=it's a b\"\n  too");
        assert_eq!(folded("repeat: brooks sweep hello --seed 42", 20), "repeat:\n  brooks sweep hello --seed 42");
    }
}
