//! Splits output into words, and finds those that come from the model's replies.

use std::collections::BTreeSet;

use crate::replies::{is_date_or_id, word_hash};

/// Output quotes a reply where they share this many words in a row.
const QUOTE_WORDS: usize = 3;
/// A reply is in the output if this share of its phrases is. A program may keep only one field of it.
const KEPT_SHARE: f64 = 0.2;
const TIME_UNITS: [&str; 10] = ["ms", "s", "sec", "secs", "second", "seconds", "m", "min", "minute", "minutes"];
/// From here on, Unicode has scripts without spaces, in which each character counts as a word.
const FIRST_IDEOGRAPH: char = '\u{2e80}';
/// The borders of panels and tables.
const BOX_DRAWING: std::ops::RangeInclusive<char> = '\u{2500}'..='\u{259f}';

/// A hash.
pub(super) type Word = u32;

/// Returns the words of a text without dates, times, decimals and long ids. Whole numbers stay, because they often
/// label the results. So do symbols such as a red cross.
pub(super) fn words(text: &str) -> Vec<Word> {
    split(text).iter().map(|word| word_hash(word)).collect()
}

fn split(text: &str) -> Vec<String> {
    let text = without_escapes(text);
    let mut words: Vec<String> = Vec::new();
    for term in text.split(|letter| !is_in_term(letter)) {
        let term = term.trim_matches(|letter: char| letter.is_ascii_punctuation());
        let ends_duration = TIME_UNITS.contains(&term) && words.pop_if(|last| is_number(last)).is_some();
        if ends_duration || term.is_empty() || varies(term) {
            continue;
        }

        for part in term.split(|letter: char| letter.is_ascii_punctuation()) {
            let letters: Vec<char> = part.chars().collect();
            let runs = letters.chunk_by(|&one, &other| is_in_word(one) && is_in_word(other));
            words.extend(runs.map(String::from_iter));
        }
    }
    words
}

/// Removes the colours of a terminal, and the line breaks within JSON strings.
fn without_escapes(text: &str) -> String {
    let mut pieces = text.split("\x1b[");
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        plain.push_str(piece.split_once(|letter: char| letter.is_ascii_alphabetic()).map_or("", |(_, rest)| rest));
    }
    plain.replace("\\n", " ")
}

fn is_in_term(letter: char) -> bool {
    let is_symbol = !letter.is_ascii() && !letter.is_whitespace() && !BOX_DRAWING.contains(&letter);
    letter.is_ascii_alphanumeric() || matches!(letter, '-' | ':' | '.' | '_') || is_symbol
}

fn is_in_word(letter: char) -> bool {
    letter.is_alphanumeric() && letter < FIRST_IDEOGRAPH
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns true for a term that may differ between two equal runs.
fn varies(term: &str) -> bool {
    let is_decimal_or_time =
        term.as_bytes().windows(3).any(|bytes| matches!(bytes, [b'0'..=b'9', b'.' | b':', b'0'..=b'9']));
    let unit = term.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let is_duration = unit.len() < term.len() && TIME_UNITS.contains(&unit);
    term.is_ascii() && (is_decimal_or_time || is_duration || is_date_or_id(term.as_bytes()))
}

/// The short runs of words in some texts.
#[derive(Default)]
pub(super) struct Phrases(BTreeSet<Vec<Word>>);

impl Phrases {
    /// A shorter reply is a phrase as a whole, unless it is a number, which could be anything in the output.
    pub(super) fn from_replies<'a>(replies: impl Iterator<Item = &'a str>) -> Phrases {
        let mut phrases = BTreeSet::new();
        for reply in replies.collect::<BTreeSet<_>>() {
            if reply.contains(char::is_alphabetic) {
                phrases.extend(phrases_of(&words(reply)).map(<[Word]>::to_vec));
            }
        }
        Phrases(phrases)
    }

    pub(super) fn add_output(&mut self, words: &[Word]) {
        for length in 1..=QUOTE_WORDS {
            self.0.extend(words.windows(length).map(<[Word]>::to_vec));
        }
    }

    /// Returns for each word whether it is a part of a phrase.
    pub(super) fn cover(&self, words: &[Word]) -> Vec<bool> {
        let mut is_covered = vec![false; words.len()];
        for length in 1..=QUOTE_WORDS {
            for (start, _) in words.windows(length).enumerate().filter(|(_, phrase)| self.0.contains(*phrase)) {
                is_covered[start..start + length].fill(true);
            }
        }
        is_covered
    }

    /// A reply without words, such as an embedding, cannot be missed.
    pub(super) fn has_reply(&self, reply: &str) -> bool {
        let words = words(reply);
        let found = phrases_of(&words).filter(|phrase| self.0.contains(*phrase)).count();
        found as f64 >= KEPT_SHARE * phrases_of(&words).count() as f64
    }
}

fn phrases_of(words: &[Word]) -> impl Iterator<Item = &[Word]> {
    words.windows(words.len().clamp(1, QUOTE_WORDS))
}
