//! A table in memory, with the cells of the requested columns.

use std::borrow::Cow;

use crate::engine::{Digest, Time};
use crate::problem::quantity;
use crate::table::timestamp;
use crate::table::totals::TotalRow;

/// Magic number at the start and the end of a Parquet file.
pub(super) const PARQUET: &[u8] = b"PAR1";
/// The maximum number of cells in a table.
pub const MAX_CELLS: usize = 40_000_000;
/// The maximum number of bytes of text in a table.
pub const MAX_TEXT: usize = 1 << 30;
/// The maximum length of a cell's text in bytes. Longer text is prose, not a name, a number or a time.
pub const MAX_CELL_TEXT: usize = 512;
/// The maximum number of columns in a table.
pub const MAX_COLUMNS: usize = 10_000;
/// The first character of a stand-in: a digest that replaces prose or a list, so that such cells can still be compared.
const STAND_IN: char = '\0';

/// Value of a cell.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum CellValue {
    /// No value, or a value that is not a name, a number or a time.
    #[default]
    Nothing,
    /// Whole number.
    Int(i64),
    /// Other number; always finite.
    Number(f64),
    /// Text of at most [`MAX_CELL_TEXT`] bytes; never empty.
    Text(Box<str>),
    /// Time since 1970.
    Time(Time),
}

/// Requested columns of a table.
#[derive(Clone, Debug, Default)]
pub struct DataTable {
    /// Position of each row in the file: its line, or its number from 1 if the format has no lines.
    pub positions: Vec<u32>,
    /// Separator of the cells in a text file.
    pub separator: Option<u8>,
    /// Rows of totals, in the order of the file; they are rows of the table too.
    pub totals: Vec<TotalRow>,
    /// Columns in the order of the request, each as long as there are rows.
    columns: Vec<Vec<CellValue>>,
    /// Bytes of text so far.
    text: usize,
}

/// Replaces the no-break spaces that spreadsheets and web pages leave in a text.
pub(crate) fn with_plain_spaces(text: &str) -> Cow<'_, str> {
    const NO_BREAK_SPACES: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];
    if text.is_ascii() { Cow::Borrowed(text) } else { Cow::Owned(text.replace(NO_BREAK_SPACES, " ")) }
}

impl CellValue {
    /// Returns a cell with the trimmed text, or [`CellValue::Nothing`] if the text is empty or too long.
    pub fn from_text(text: &str) -> CellValue {
        let text = text.trim();
        if text.is_empty() || text.len() > MAX_CELL_TEXT {
            return CellValue::Nothing;
        }
        CellValue::Text(with_plain_spaces(text).into())
    }

    /// Like [`CellValue::from_text`], but a long text becomes a stand-in.
    pub(super) fn from_any_text(text: &str) -> CellValue {
        if text.trim().len() > MAX_CELL_TEXT { CellValue::stand_in(text) } else { CellValue::from_text(text) }
    }

    /// Returns a cell that is equal for equal texts, and says nothing else about them.
    pub(super) fn stand_in(text: &str) -> CellValue {
        let mut digest = Digest::default();
        digest.add_text(text.trim());
        CellValue::Text(format!("{STAND_IN}{digest}").into())
    }

    pub(crate) fn is_stand_in(&self) -> bool {
        matches!(self, CellValue::Text(text) if text.starts_with(STAND_IN))
    }

    /// Returns a number as a cell; [`CellValue::Nothing`] if it is not finite.
    pub fn from_number(number: f64) -> CellValue {
        if number.is_finite() { CellValue::Number(number) } else { CellValue::Nothing }
    }

    /// Returns true if the cell has no value.
    pub fn is_nothing(&self) -> bool {
        *self == CellValue::Nothing
    }

    /// Returns true for a text that programs write for no value.
    pub fn is_word_for_nothing(&self) -> bool {
        let words =
            ["none", "null", "nan", "nil", "na", "n/a", "#n/a", "<na>", "undefined", "-", "--", "\u{2013}", "\u{2014}"];
        let CellValue::Text(text) = self else { return false };
        // Every cell is asked many times, and most differ from all the words in their first byte. Dashes start with 0xe2.
        let may_match = matches!(text.as_bytes(), [b'n' | b'N' | b'u' | b'U' | b'#' | b'<' | b'-' | 0xe2, ..]);
        may_match && words.iter().any(|word| text.eq_ignore_ascii_case(word))
    }

    /// Returns the number of a numeric cell, or of text that is a number.
    pub fn number(&self) -> Option<f64> {
        match self {
            CellValue::Int(number) => Some(*number as f64),
            CellValue::Number(number) => Some(*number),
            CellValue::Text(text) => match text.parse::<f64>() {
                Ok(number) if number.is_finite() => Some(number),
                // The meaning of a comma depends on the rest of the column.
                _ if text.contains([',', ':']) => None,
                _ => quantity::number(text).ok(),
            },
            CellValue::Nothing | CellValue::Time(_) => None,
        }
    }

    /// Returns the value as a non-negative integer, without the rounding of `f64`.
    pub fn whole(&self) -> Option<u64> {
        match self {
            CellValue::Int(number) => u64::try_from(*number).ok(),
            CellValue::Text(text) => text.parse().ok(),
            CellValue::Number(_) | CellValue::Nothing | CellValue::Time(_) => None,
        }
    }

    /// Returns the time of a time cell, or of text that is a timestamp. A plain number has no unit, and gives `None`.
    pub fn instant(&self) -> Option<timestamp::Instant> {
        match self {
            CellValue::Time(at) => Some(timestamp::Instant { at: *at, has_zone: true }),
            CellValue::Text(text) if text.parse::<f64>().is_err() => timestamp::parse(text),
            CellValue::Text(_) | CellValue::Int(_) | CellValue::Number(_) | CellValue::Nothing => None,
        }
    }

    /// Returns the value as text, or `None` if the cell has no value.
    pub fn text(&self) -> Option<String> {
        match self {
            CellValue::Nothing => None,
            CellValue::Int(number) => Some(number.to_string()),
            CellValue::Number(number) => Some(number.to_string()),
            CellValue::Text(text) => Some(text.to_string()),
            CellValue::Time(at) => Some(timestamp::rfc3339(*at)),
        }
    }
}

impl DataTable {
    /// Returns a table with this number of columns and no rows.
    pub(super) fn new(columns: usize) -> DataTable {
        DataTable { columns: vec![Vec::new(); columns], ..DataTable::default() }
    }

    /// Returns the number of rows.
    pub fn rows(&self) -> usize {
        self.positions.len()
    }

    /// Returns true for a row of totals.
    pub fn is_total(&self, row: usize) -> bool {
        let line = self.positions.get(row);
        line.is_some_and(|line| self.totals.binary_search_by_key(line, |total| total.line).is_ok())
    }

    /// Returns the cell of a row in a column; [`CellValue::Nothing`] outside of the table.
    pub fn cell(&self, row: usize, column: usize) -> &CellValue {
        static NOTHING: CellValue = CellValue::Nothing;
        self.columns.get(column).and_then(|cells| cells.get(row)).unwrap_or(&NOTHING)
    }

    /// Returns the cells of a column.
    pub fn column(&self, column: usize) -> &[CellValue] {
        self.columns.get(column).map_or(&[], |cells| cells)
    }

    /// Replaces the cells of a column.
    pub fn replace(&mut self, column: usize, with: impl Fn(&CellValue) -> CellValue) {
        for cell in self.columns.get_mut(column).into_iter().flatten() {
            *cell = with(cell);
        }
    }

    /// Empties the cells that stand in for prose and lists.
    pub(crate) fn without_stand_ins(mut self) -> DataTable {
        for cell in self.columns.iter_mut().flatten().filter(|cell| cell.is_stand_in()) {
            *cell = CellValue::Nothing;
        }
        self
    }

    /// Replaces one cell.
    pub(crate) fn set(&mut self, row: usize, column: usize, value: CellValue) {
        if let Some(cell) = self.columns.get_mut(column).and_then(|cells| cells.get_mut(row)) {
            *cell = value;
        }
    }

    /// Removes the rows whose entries in `positions` are among `lines`, which must be sorted.
    pub(crate) fn remove_lines(&mut self, lines: &[u32]) {
        let is_kept = |line: &u32| lines.binary_search(line).is_err();
        for cells in &mut self.columns {
            let mut positions = self.positions.iter();
            cells.retain(|_| positions.next().is_some_and(is_kept));
        }
        self.positions.retain(is_kept);
    }

    /// Appends a cell to a column. The error names the limit that the table would exceed.
    pub(super) fn push(&mut self, column: usize, cell: CellValue) -> Result<(), String> {
        if let CellValue::Text(text) = &cell {
            self.text += text.len();
        }
        if self.text > MAX_TEXT {
            return Err("more than 1 GiB of text in the requested columns, which is the limit".to_owned());
        }

        let max_rows = MAX_CELLS / self.columns.len().max(1);
        let Some(cells) = self.columns.get_mut(column) else { return Ok(()) };
        if cells.len() >= max_rows {
            let limit = "the limit of 40 million cells";
            return Err(format!("more than {max_rows} rows of {} columns: {limit}", self.columns.len()));
        }
        cells.push(cell);
        Ok(())
    }

    /// Appends a row; `position` is its line or number in the file.
    pub(super) fn push_row(
        &mut self,
        position: usize,
        cells: impl IntoIterator<Item = CellValue>,
    ) -> Result<(), String> {
        for (column, cell) in cells.into_iter().enumerate() {
            self.push(column, cell)?;
        }
        self.positions.push(position as u32);
        Ok(())
    }
}
