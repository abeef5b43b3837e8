//! Fills lines with words. The callers decide which words belong together, such as a number and its unit.

use textwrap::core::Fragment;
use textwrap::wrap_algorithms::wrap_first_fit;
use unicode_width::UnicodeWidthStr;

/// A part of a line that is never broken.
#[derive(Debug)]
pub(super) struct Piece {
    pub(super) text: String,
    /// The number of spaces after it, unless it ends a line.
    pub(super) gap: usize,
}

impl Fragment for Piece {
    fn width(&self) -> f64 {
        self.text.width() as f64
    }

    fn whitespace_width(&self) -> f64 {
        self.gap as f64
    }

    fn penalty_width(&self) -> f64 {
        0.0
    }
}

/// Joins words with spaces into at least one line. The first line has `first` columns, and the others have `rest`.
pub(crate) fn fill(words: impl IntoIterator<Item: Into<String>>, first: usize, rest: usize) -> Vec<String> {
    let mut pieces: Vec<Piece> = Vec::new();
    for word in words {
        let text: String = word.into();
        match pieces.last_mut() {
            // Splitting a text at a double space gives an empty word.
            Some(previous) if text.is_empty() => previous.gap += 1,
            _ => pieces.push(Piece { text, gap: 1 }),
        }
    }
    fill_pieces(&pieces, first, rest)
}

/// Like [`fill`], with a gap of its own after each piece.
pub(super) fn fill_pieces(pieces: &[Piece], first: usize, rest: usize) -> Vec<String> {
    wrap_first_fit(pieces, &[first as f64, rest as f64]).into_iter().map(join).collect()
}

fn join(pieces: &[Piece]) -> String {
    let mut line = String::new();
    let mut gap = 0;
    for piece in pieces {
        line.push_str(&" ".repeat(gap));
        line.push_str(&piece.text);
        gap = piece.gap;
    }
    line
}
