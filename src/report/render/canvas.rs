//! The grid of characters on which terminal plots are drawn.

use anstyle::AnsiColor;

/// The marks that curves take in turn. They can be told apart without colour.
pub(super) const MARKS: [char; 6] = ['●', '○', '▲', '△', '■', '□'];
/// ANSI colours of the curves, in turn.
pub(super) const COLORS: [AnsiColor; 6] =
    [AnsiColor::Blue, AnsiColor::Yellow, AnsiColor::Green, AnsiColor::Magenta, AnsiColor::Cyan, AnsiColor::Red];

/// A grid of characters. Rows count from the top.
pub(super) struct Canvas {
    /// Character and index into [`COLORS`], by row and column. A cell without a colour is background.
    cells: Vec<Vec<(char, Option<usize>)>>,
}

impl Canvas {
    pub(super) fn new(rows: usize, columns: usize) -> Canvas {
        Canvas { cells: vec![vec![(' ', None); columns]; rows] }
    }

    /// Overwrites a cell. Without a `tint`, the cell stays free for the mark of a curve.
    pub(super) fn put(&mut self, row: usize, column: usize, mark: char, tint: Option<usize>) {
        self.cells[row][column] = (mark, tint);
    }

    /// Returns the first free column among the `room` columns from `column` on, so that coinciding marks end up side by
    /// side.
    pub(super) fn free_column(&self, row: usize, column: usize, room: usize) -> Option<usize> {
        let offset = self.cells[row].iter().skip(column).take(room).position(|(_, tint)| tint.is_none())?;
        Some(column + offset)
    }

    /// Returns a row as text, with ANSI colours if `color`.
    pub(super) fn line(&self, row: usize, color: bool) -> String {
        self.cells[row].iter().map(|&(mark, tint)| painted(mark, tint, color)).collect()
    }
}

/// Returns a mark as text, with its ANSI colour if `color`.
pub(super) fn painted(mark: char, tint: Option<usize>, color: bool) -> String {
    match tint {
        Some(tint) if color => format!("{style}{mark}{style:#}", style = COLORS[tint].on_default()),
        _ => mark.to_string(),
    }
}
