//! Column titles that contain a team size, such as `8 threads` or `8 clients (QPS)`.

use crate::table::column_name::{ColumnName, RANK_PLAIN_WORKERS};

/// The characters that may stand between the parts of a title.
const SEPARATORS: [char; 11] = [' ', '_', '-', '=', '@', ',', ':', '(', ')', '[', ']'];

/// A column title that contains one whole number.
pub(super) struct SizedTitle {
    pub(super) size: u32,
    /// What the number counts, such as `threads`. It is empty for a bare number.
    pub(super) word: String,
    /// What the cells measure, such as `QPS`. It is empty if the title does not say.
    pub(super) measure: String,
}

impl SizedTitle {
    /// Returns `None` unless the title has exactly one whole number.
    pub(super) fn parse(title: &str) -> Option<SizedTitle> {
        let title = title.strip_suffix(".0").unwrap_or(title);
        let (before, rest) = title.split_at(title.find(|c: char| c.is_ascii_digit())?);
        let after = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        let size = rest[..rest.len() - after.len()].parse().ok()?;
        if after.contains(|c: char| c.is_ascii_digit()) {
            return None;
        }

        if let Some((word, measure)) = word_and_measure(before, after) {
            return Some(SizedTitle { size, word: word.to_owned(), measure });
        }
        let word = format!("{before}{after}").replace('=', "");
        Some(SizedTitle { size, word: word.trim_matches([' ', '_', '-']).to_owned(), measure: String::new() })
    }
}

/// Divides the text `before` and `after` a number into the word for a size, which must touch the number, and the name
/// of a measure. Returns `None` if the text names no measure.
fn word_and_measure<'a>(before: &'a str, after: &'a str) -> Option<(&'a str, String)> {
    let leading = before.trim_end_matches(SEPARATORS);
    let (start, word_before) = leading.split_at(leading.trim_end_matches(char::is_alphabetic).len());
    let trailing = after.trim_start_matches(SEPARATORS);
    let end = trailing.trim_start_matches(char::is_alphabetic);
    let word_after = &trailing[..trailing.len() - end.len()];

    // A single letter is a size in `c=4 (ms)`, but not in `p95 (ms)`.
    let is_assigned = before.trim_end().ends_with('=') && ColumnName::new(word_before).size_rank().is_some();
    let (word, rest) = if is_clear_size(word_after) {
        (word_after, [before, end])
    } else if is_clear_size(word_before) || is_assigned {
        (word_before, [start, after])
    } else if before.is_empty() && after.trim_start().starts_with(['(', '[']) {
        ("", ["", after])
    } else {
        return None;
    };

    let measure = rest.map(|part| part.trim_matches(SEPARATORS)).join(" ").trim().to_owned();
    ColumnName::new(&measure).measure().map(|_| (word, measure))
}

fn is_clear_size(word: &str) -> bool {
    ColumnName::new(word).size_rank().is_some_and(|rank| rank <= RANK_PLAIN_WORKERS)
}
