//! Tables as text, Markdown, CSV and JSON.
//!
//! A column has a title for people and a key for programs. Likewise, a cell has a `shown` text for the terminal and
//! Markdown, and an unrounded `raw` text for CSV and JSON.

use anstyle::{AnsiColor, Style};
use serde_json::Value;
use unicode_width::UnicodeWidthStr;

use crate::architecture::ArchitectureLabel;
use crate::problem::one_line;
use crate::report::json_number;
use crate::report::render::fold::{is_duration, is_option};
use crate::report::render::number;
use crate::report::render::shell::{QUOTES, has_open_quote};
use crate::report::render::wrap::fill;
use crate::scaling::Interval;
use crate::table::csv_cell;

/// Greatest width of a table on a terminal, unless every column is asked for.
pub const TERMINAL_WIDTH: usize = 110;

/// Wrapping does not make a text column narrower than this.
const MIN_TEXT_WIDTH: usize = 20;

/// [`Table::fit`] keeps this many of the most important columns.
const ESSENTIAL_COLUMNS: usize = 3;

/// The least width of a column in Markdown, which leaves room for the rule `--:` below the title.
const MIN_MARKDOWN_WIDTH: usize = 3;
/// Columns and rows. Every row has one cell per column.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Table {
    columns: Vec<Column>,
    rows: Vec<Vec<Cell>>,
}

/// Column of a table.
#[derive(Clone, Debug, PartialEq)]
pub struct Column {
    /// Name in files.
    pub key: String,
    /// Printed title; with the unit, if the cells have none.
    pub title: String,
    /// Alignment of the cells.
    pub align: Align,
}

/// Alignment of cells.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Align {
    /// Text.
    Left,
    /// Numbers.
    Right,
}

/// A value in two forms: as it is printed, and as it is written to files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    /// Printed text.
    pub shown: String,
    /// Text in files.
    pub raw: String,
    /// Colour on a terminal.
    pub tint: Tint,
}

/// The meaning of a cell's colour. Colour is never the only cue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Tint {
    /// No colour.
    #[default]
    Plain,
    /// The best of its kind.
    Good,
    /// Something to look at.
    Bad,
    /// Less important, and printed dimly.
    Faint,
}

impl Column {
    /// Returns a column of text.
    pub fn text(key: &str, title: &str) -> Column {
        Column { key: key.to_owned(), title: title.to_owned(), align: Align::Left }
    }

    /// Returns a column of numbers.
    pub fn number(key: &str, title: &str) -> Column {
        Column { key: key.to_owned(), title: title.to_owned(), align: Align::Right }
    }
}

impl Cell {
    /// Returns a cell of text.
    pub fn text(text: impl Into<String>) -> Cell {
        let shown = text.into();
        Cell { raw: shown.clone(), shown, tint: Tint::Plain }
    }

    /// Returns a cell of a number printed as `shown`; in files with all digits, empty if it is not finite.
    pub fn number(value: f64, shown: String) -> Cell {
        let raw = if value.is_finite() { value.to_string() } else { String::new() };
        Cell { shown, raw, tint: Tint::Plain }
    }

    /// Returns a cell of a count.
    pub fn count(value: u64) -> Cell {
        Cell { shown: number::count(value), raw: value.to_string(), tint: Tint::Plain }
    }

    /// Returns a cell without a value: printed as a dash, empty in files.
    pub fn none() -> Cell {
        Cell { shown: number::NONE.to_owned(), raw: String::new(), tint: Tint::Faint }
    }

    /// Returns the cell of a value, [`Cell::none`] without one.
    pub fn optional<T>(value: Option<T>, cell: impl FnOnce(T) -> Cell) -> Cell {
        value.map_or_else(Cell::none, cell)
    }

    /// Returns the cell of a number, [`Cell::none`] without one.
    pub fn shown(value: Option<f64>, show: impl FnOnce(f64) -> String) -> Cell {
        Cell::optional(value, |value| Cell::number(value, show(value)))
    }

    /// Returns the cell of an estimate with its interval, [`Cell::none`] without one.
    pub fn interval(interval: Option<Interval>, show: fn(f64, f64) -> String) -> Cell {
        Cell::optional(interval, |i| Cell::number(i.estimate, show(i.estimate, i.half_width)))
    }

    /// Returns the cell of a ratio with two decimals, [`Cell::none`] without one.
    pub fn ratio(value: Option<f64>) -> Cell {
        Cell::shown(value, |value| format!("{value:.2}"))
    }

    /// Returns the cell of a speedup, [`Cell::none`] without one.
    pub(crate) fn speedup(value: Option<f64>) -> Cell {
        Cell::shown(value, number::precise_speedup)
    }

    /// Sets the colour.
    pub fn tinted(mut self, tint: Tint) -> Cell {
        self.tint = tint;
        self
    }
}

impl Table {
    /// Creates an empty table.
    pub fn new(columns: Vec<Column>) -> Table {
        Table { columns, rows: Vec::new() }
    }

    /// Adds a row; missing cells are empty, surplus ones dropped.
    pub fn push(&mut self, mut row: Vec<Cell>) {
        row.resize(self.columns.len(), Cell::default());
        self.rows.push(row);
    }

    /// Adds a last column; missing cells are empty.
    pub(crate) fn push_column(&mut self, column: Column, cells: impl IntoIterator<Item = Cell>) {
        self.columns.push(column);
        let mut cells = cells.into_iter();
        for row in &mut self.rows {
            row.push(cells.next().unwrap_or_default());
        }
    }

    /// Returns the columns.
    pub fn columns(&self) -> &[Column] {
        &self.columns
    }

    /// Returns the rows.
    pub fn rows(&self) -> &[Vec<Cell>] {
        &self.rows
    }

    /// Keeps at most `max_rows` rows, in their order. The `wanted` rows are chosen first, then the last row, then the
    /// other rows from the top.
    pub(crate) fn thin_out(&mut self, max_rows: usize, wanted: &[usize]) {
        let count = self.rows.len();
        let mut remaining = max_rows;
        let mut is_kept = vec![false; count];
        let last_row = count.checked_sub(1);
        let rows_by_priority = wanted.iter().copied().chain(last_row).chain(0..count);
        for row in rows_by_priority {
            if remaining > 0 && !is_kept[row] {
                is_kept[row] = true;
                remaining -= 1;
            }
        }

        retain_flagged(&mut self.rows, &is_kept);
    }

    /// Keeps the first rows.
    pub(crate) fn truncate(&mut self, rows: usize) {
        self.rows.truncate(rows);
    }

    /// Changes the printed title of the column with this key.
    pub(crate) fn set_title(&mut self, key: &str, title: &str) {
        for column in self.columns.iter_mut().filter(|column| column.key == key) {
            title.clone_into(&mut column.title);
        }
    }

    /// Keeps the columns for which `keep` is true, given a column and its cells.
    pub fn retain(&mut self, keep: impl Fn(&Column, &[&Cell]) -> bool) {
        let mut is_kept = Vec::new();
        for (index, column) in self.columns.iter().enumerate() {
            let cells: Vec<&Cell> = self.rows.iter().map(|row| &row[index]).collect();
            is_kept.push(keep(column, &cells));
        }

        retain_flagged(&mut self.columns, &is_kept);
        for row in &mut self.rows {
            retain_flagged(row, &is_kept);
        }
    }

    /// Returns a table of the columns at these positions.
    pub(crate) fn with_columns(&self, positions: &[usize]) -> Table {
        let mut table = Table::new(positions.iter().map(|&index| self.columns[index].clone()).collect());
        for row in &self.rows {
            table.push(positions.iter().map(|&index| row[index].clone()).collect());
        }
        table
    }

    /// Makes the text at most `limit` wide, and returns a note on what changed, or `None` if nothing did.
    ///
    /// First, the parameters of architectures move from the cells to the note. Then columns are dropped: those whose
    /// cells are all equal, then those that are not in `important`, then the important ones from the end. The first
    /// three of `important` stay if their cells differ.
    pub fn fit(&mut self, limit: usize, important: &[&str]) -> Option<String> {
        if self.width() <= limit {
            return None;
        }

        let mut notes: Vec<String> = self.shorten_architectures("architecture").into_iter().collect();
        let before = self.columns.len();
        while self.width() > limit {
            let Some(index) = self.least_important(important) else { break };
            self.columns.remove(index);
            for row in &mut self.rows {
                row.remove(index);
            }
        }

        let dropped = before - self.columns.len();
        if dropped > 0 {
            let columns = if dropped == 1 { "column is" } else { "columns are" };
            notes.push(format!("{dropped} more {columns} shown with --wide"));
        }
        (!notes.is_empty()).then(|| notes.join("; "))
    }

    /// Returns the column that [`Table::fit`] drops next.
    fn least_important(&self, important: &[&str]) -> Option<usize> {
        let mut candidates = Vec::new();
        for (index, column) in self.columns.iter().enumerate() {
            let is_constant =
                self.rows.len() > 1 && self.rows.iter().all(|row| row[index].shown == self.rows[0][index].shown);
            let rank = important.iter().position(|key| *key == column.key).unwrap_or(usize::MAX);
            if is_constant || rank >= ESSENTIAL_COLUMNS {
                candidates.push(DropCandidate { is_constant, rank, index });
            }
        }
        candidates.into_iter().max().map(|candidate| candidate.index)
    }

    /// Wraps the cells of wide text columns, so that the table is at most `limit` wide if possible. One row can become
    /// several, so the result is only suitable for printing.
    pub fn wrapped(&self, limit: usize) -> Table {
        let excess = self.width().saturating_sub(limit);
        if excess == 0 {
            return self.clone();
        }

        let widths = self.narrowed_widths(excess);
        let mut table = Table::new(self.columns.clone());
        for row in &self.rows {
            table.push_wrapped(row, &widths);
        }
        table
    }

    /// Returns the widths of the columns after taking up to `excess` characters from the text columns. The widest text
    /// column shrinks first, by one character at a time.
    fn narrowed_widths(&self, excess: usize) -> Vec<usize> {
        let mut widths = self.widths();
        for _ in 0..excess {
            let text_columns = (0..self.columns.len()).filter(|&index| self.columns[index].align == Align::Left);
            match text_columns.max_by_key(|&index| widths[index]) {
                Some(widest) if widths[widest] > MIN_TEXT_WIDTH => widths[widest] -= 1,
                _ => break,
            }
        }
        widths
    }

    /// Breaks the cells of `row` to the given widths, and adds one row for each line. Only the first of these rows
    /// keeps the raw texts and the colours.
    fn push_wrapped(&mut self, row: &[Cell], widths: &[usize]) {
        // A cell that fits keeps its spaces, which may indent it.
        let lines_by_cell: Vec<Vec<String>> = (row.iter().zip(widths))
            .map(
                |(cell, &room)| {
                    if cell.shown.width() <= room { vec![cell.shown.clone()] } else { broken(&cell.shown, room) }
                },
            )
            .collect();
        let line_count = lines_by_cell.iter().map(Vec::len).max().unwrap_or(0);

        for line in 0..line_count {
            let mut cells = Vec::new();
            for (cell, lines) in row.iter().zip(&lines_by_cell) {
                let base = if line == 0 { cell.clone() } else { Cell::default() };
                cells.push(Cell { shown: lines.get(line).cloned().unwrap_or_default(), ..base });
            }
            self.push(cells);
        }
    }

    /// Drops the parameters from the architecture names in a column, except from names that differ only in their
    /// parameters. Returns a note with the full form of the shortened names.
    fn shorten_architectures(&mut self, key: &str) -> Option<String> {
        let index = self.columns.iter().position(|column| column.key == key)?;
        let mut full_names: Vec<String> = Vec::new();
        for row in &self.rows {
            if !full_names.contains(&row[index].shown) {
                full_names.push(row[index].shown.clone());
            }
        }

        let is_distinct = |name: &str| {
            full_names.iter().filter(|other| without_parameters(other) == without_parameters(name)).count() == 1
        };
        let shortened: Vec<String> =
            full_names.iter().filter(|name| without_parameters(name) != **name && is_distinct(name)).cloned().collect();
        for row in &mut self.rows {
            if shortened.contains(&row[index].shown) {
                row[index].shown = without_parameters(&row[index].shown);
            }
        }
        (!shortened.is_empty()).then(|| format!("in full: {}", shortened.join(", ")))
    }

    /// Returns the width of the table on a terminal, with two blanks before each column.
    pub(crate) fn width(&self) -> usize {
        self.widths().iter().map(|width| width + 2).sum()
    }

    /// Returns text for a terminal: indented by two, columns two apart. Colours are ANSI codes, only if asked for.
    pub fn to_text(&self, color: bool) -> String {
        let widths = self.widths();
        let mut text = String::new();
        let head = self.columns.iter().map(|column| (column.title.as_str(), Style::new().bold()));
        self.write_line(&mut text, &widths, head, color);
        for row in &self.rows {
            let cells = row.iter().map(|cell| (cell.shown.as_str(), terminal_style(cell.tint)));
            self.write_line(&mut text, &widths, cells, color);
        }
        text
    }

    /// Appends one line of the table to `text`. Each cell comes with its style.
    fn write_line<'a>(
        &self,
        text: &mut String,
        widths: &[usize],
        cells: impl Iterator<Item = (&'a str, Style)>,
        color: bool,
    ) {
        let start = text.len();
        for ((cell, style), (column, width)) in cells.zip(self.columns.iter().zip(widths)) {
            let cell = one_line(cell);
            let blank = " ".repeat(width - cell.width());
            let painted = if color { format!("{style}{cell}{style:#}") } else { cell.into_owned() };
            text.push_str("  ");
            match column.align {
                Align::Left => text.extend([painted, blank]),
                Align::Right => text.extend([blank, painted]),
            }
        }
        text.truncate(start + text[start..].trim_end().len());
        text.push('\n');
    }

    /// Returns a Markdown table, padded so that it reads well as it is.
    pub fn to_markdown(&self) -> String {
        let mut lines: Vec<Vec<String>> = vec![self.columns.iter().map(|column| markdown(&column.title)).collect()];
        lines.extend(self.rows.iter().map(|row| row.iter().map(|cell| markdown(&cell.shown)).collect()));

        let widths: Vec<usize> = (0..self.columns.len())
            .map(|index| lines.iter().map(|line| line[index].width()).max().unwrap_or(0).max(MIN_MARKDOWN_WIDTH))
            .collect();
        let rule = self.columns.iter().zip(&widths).map(|(column, width)| match column.align {
            Align::Left => "-".repeat(*width),
            Align::Right => format!("{}:", "-".repeat(width - 1)),
        });
        lines.insert(1, rule.collect());

        let mut text = String::new();
        for line in &lines {
            for ((cell, column), width) in line.iter().zip(&self.columns).zip(&widths) {
                let blank = " ".repeat(width - cell.width());
                match column.align {
                    Align::Left => text.extend(["| ", cell, &blank, " "]),
                    Align::Right => text.extend(["| ", &blank, cell, " "]),
                }
            }
            text.push_str("|\n");
        }
        text
    }

    /// Replaces the cells of a column with cells without a value, which are printed as dashes.
    pub(crate) fn clear_column(&mut self, key: &str) {
        let Some(index) = self.columns.iter().position(|column| column.key == key) else { return };
        for row in &mut self.rows {
            row[index] = Cell::none();
        }
    }

    /// Returns CSV (RFC 4180, but with line feeds): keys as the head, and values as they are, unrounded.
    pub fn to_csv(&self) -> String {
        let head = self.columns.iter().map(|column| column.key.as_str()).collect();
        let rows = self.rows.iter().map(|row| row.iter().map(|cell| cell.raw.as_str()).collect());
        csv(std::iter::once(head).chain(rows))
    }

    /// Returns JSON with one object per row, keyed by column. Empty cells are null.
    pub fn to_json(&self) -> Value {
        let objects = self.rows.iter().map(|row| {
            let fields =
                self.columns.iter().zip(row).map(|(column, cell)| (column.key.clone(), cell_json(column, cell)));
            fields.collect::<Value>()
        });
        objects.collect()
    }

    /// Returns the width of each column, which fits the title and the widest cell.
    pub(super) fn widths(&self) -> Vec<usize> {
        let mut widths: Vec<usize> = self.columns.iter().map(|column| one_line(&column.title).width()).collect();
        for row in &self.rows {
            for (width, cell) in widths.iter_mut().zip(row) {
                *width = one_line(&cell.shown).width().max(*width);
            }
        }
        widths
    }
}

/// A column that may be dropped. The fields are compared in order, and the greatest candidate is dropped first: a
/// constant column, then the least important one, then the rightmost one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct DropCandidate {
    is_constant: bool,
    /// The position in the list of important columns, or `usize::MAX` for a column that is not listed.
    rank: usize,
    index: usize,
}

/// Keeps the items whose flag in `is_kept` is true.
fn retain_flagged<T>(items: &mut Vec<T>, is_kept: &[bool]) {
    let mut flags = is_kept.iter();
    items.retain(|_| flags.next() == Some(&true));
}

fn without_parameters(architecture: &str) -> String {
    ArchitectureLabel::parse(architecture).name.to_owned()
}

fn cell_json(column: &Column, cell: &Cell) -> Value {
    if column.align == Align::Right
        && let Ok(number) = cell.raw.parse::<f64>()
    {
        return json_number(number);
    }
    if cell.raw.is_empty() { Value::Null } else { cell.raw.as_str().into() }
}

/// Joins each percent sign to the word before it, so that no line break separates them: `10` and `%` become `10 %`.
/// Gunther's σ and κ likewise stay with their values, and so does an option with its `key=value`, which may be quoted.
pub(crate) fn with_units<'a>(words: impl Iterator<Item = &'a str>) -> impl Iterator<Item = String> {
    let mut words = words.peekable();
    std::iter::from_fn(move || {
        let word = words.next()?;
        if let Some(value) = words.next_if(|next| is_option(word) && next.contains('=')) {
            let mut setting = format!("{word} {value}");
            let mut is_in_quotes = value.starts_with(QUOTES) && has_open_quote(value);
            while is_in_quotes && let Some(next) = words.next() {
                setting.extend([" ", next]);
                is_in_quotes = !next.contains(QUOTES) || has_open_quote(&setting);
            }
            return Some(setting);
        }

        match words.next_if(|next| next.starts_with('%') || word.ends_with(['σ', 'κ']) || is_duration(word, next)) {
            Some(unit) => Some(format!("{word} {unit}")),
            None => Some(word.to_owned()),
        }
    })
}

/// Breaks a text at blanks into lines of at most `room` characters; longer words stay whole, and so does `10 %`.
pub(crate) fn broken(text: &str, room: usize) -> Vec<String> {
    fill(with_units(text.trim_start_matches(' ').split(' ')), room, room)
}

/// Returns lines of CSV.
pub(crate) fn csv<'a>(lines: impl Iterator<Item = Vec<&'a str>>) -> String {
    let mut writer = csv::Writer::from_writer(Vec::new());
    for line in lines {
        // Writing to memory does not fail; all lines have the same number of cells.
        let _ = writer.write_record(line.into_iter().map(|text| csv_cell::cell(text).into_owned()));
    }
    String::from_utf8(writer.into_inner().unwrap_or_default()).unwrap_or_default()
}

/// Joins CSV tables, each given as its name and its text, under one header. A last column called `key` has the name of
/// each row's table. A column that a table lacks is empty in its rows.
pub(crate) fn joined_csv(key: &str, tables: &[(String, String)]) -> String {
    let mut columns = Vec::<String>::new();
    let mut rows = Vec::new();
    for (name, text) in tables {
        let mut reader = csv::Reader::from_reader(text.as_bytes());
        let head = reader.headers().cloned().unwrap_or_default();
        let new_columns: Vec<String> =
            head.iter().map(str::to_owned).filter(|column| !columns.contains(column)).collect();
        columns.extend(new_columns);
        for row in reader.records().flatten() {
            rows.push((csv_cell::cell(name), head.clone(), row));
        }
    }

    // The cells are escaped already, and writing to memory does not fail.
    let mut writer = csv::Writer::from_writer(Vec::new());
    let _ = writer.write_record(columns.iter().map(String::as_str).chain([key]));
    for (name, head, row) in &rows {
        let cells = columns.iter().map(|column| field_in_column(head, row, column));
        let _ = writer.write_record(cells.chain([name.as_ref()]));
    }
    String::from_utf8(writer.into_inner().unwrap_or_default()).unwrap_or_default()
}

/// Returns the field of a CSV row in the named column, or an empty text if the header `head` has no such column.
fn field_in_column<'a>(head: &csv::StringRecord, row: &'a csv::StringRecord, column: &str) -> &'a str {
    let index = head.iter().position(|key| key == column);
    index.and_then(|index| row.get(index)).unwrap_or("")
}

/// Escapes text for Markdown and its tables. Characters that cannot start markup where they stand stay as they are.
pub(crate) fn markdown(text: &str) -> String {
    let text = one_line(text);
    let mut escaped = String::with_capacity(text.len());
    let mut copied = 0;
    for (index, c) in text.char_indices() {
        if index < copied {
            continue;
        }
        if let Some(word) = github_markup_at(&text, index) {
            escaped.extend(["`", word, "`"]);
            copied = index + word.len();
            continue;
        }

        let before = &text[..index];
        let after = &text[index + c.len_utf8()..];
        let is_markup = match c {
            '\\' | '`' | '*' | '|' | '<' | '~' => true,
            // An underscore inside a word is not emphasis.
            '_' => !(before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric)),
            // An entity, such as `&amp;`.
            '&' => after.starts_with(|next: char| next == '#' || next.is_ascii_alphabetic()),
            // The target of a link, as in `[text](url)`.
            '(' => before.ends_with(']'),
            // The definition of a link, as in `[name]: url`.
            '[' => before.trim_start().is_empty() && after.contains("]:"),
            '#' | '>' | '=' => before.trim_start().is_empty(),
            '-' | '+' => before.trim_start().is_empty() && after.starts_with([' ', '-']),
            // An item of a numbered list, as in `1. text`.
            '.' | ')' => after.starts_with(' ') && before.trim_start().parse::<u32>().is_ok(),
            _ => false,
        };
        if is_markup {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

/// Returns the word that starts at `start`, if GitHub would turn it into a mention (`@name`), a link to an issue (`#12`)
/// or a formula (`$x$`). GitHub finds those after it has removed backslashes, so only a code span prevents them.
fn github_markup_at(text: &str, start: usize) -> Option<&str> {
    let is_in_word = |c: char| c.is_alphanumeric() || "@#$_-/^{}".contains(c);
    if text[..start].ends_with(is_in_word) {
        return None;
    }

    let word = text[start..].split(|c| !is_in_word(c)).next()?;
    let has_markup = word.match_indices(['@', '#', '$']).any(|(offset, sign)| {
        let before = &text[..start + offset];
        let after = &word[offset + 1..];
        match sign {
            "@" => !before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric),
            "#" => after.starts_with(|c: char| c.is_ascii_digit()),
            // This is the end of a formula, which a price such as `$5` cannot be.
            _ => before.contains('$') && !before.ends_with(' ') && !after.starts_with(char::is_alphanumeric),
        }
    });
    has_markup.then_some(word)
}

fn terminal_style(tint: Tint) -> Style {
    match tint {
        Tint::Plain => Style::new(),
        Tint::Good => AnsiColor::Green.on_default(),
        Tint::Bad => AnsiColor::Yellow.on_default(),
        Tint::Faint => Style::new().dimmed(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table() -> Table {
        let mut table = Table::new(vec![Column::text("task", "task"), Column::number("makespan_s", "makespan")]);
        table.push(vec![Cell::text("a, \"b\" | <c>"), Cell::number(38.25, "38 s".to_owned()).tinted(Tint::Good)]);
        table.push(vec![Cell::text("読む\n"), Cell::none()]);
        table.push(vec![Cell::text("ok"), Cell::count(1234)]);
        table
    }

    #[test]
    fn architecture_keeps_its_parameters_if_another_row_has_the_bare_name() {
        let mut table = Table::new(vec![Column::text("architecture", "architecture")]);
        for name in ["self_claim", "self_claim (claims: at_decision)"] {
            table.push(vec![Cell::text(name)]);
        }
        assert_eq!(table.shorten_architectures("architecture"), None);
        assert_eq!(table.rows[1][0].shown, "self_claim (claims: at_decision)");
    }

    #[test]
    fn text_columns_align_with_wide_characters() {
        let expected = "  task          makespan\n  a, \"b\" | <c>      38 s\n  読む                 –\n  ok               1,234\n";
        assert_eq!(table().to_text(false), expected);
        let colored = table().to_text(true);
        assert!(colored.contains("\x1b[32m38 s\x1b[0m"));
        assert_eq!(
            colored.replace("\x1b[32m", "").replace("\x1b[2m", "").replace("\x1b[1m", "").replace("\x1b[0m", ""),
            expected
        );
    }

    #[test]
    fn markdown_and_csv_hold_the_same_cells() {
        let markdown = "\
| task           | makespan |
| -------------- | -------: |
| a, \"b\" \\| \\<c> |     38 s |
| 読む           |        – |
| ok             |    1,234 |
";
        assert_eq!(table().to_markdown(), markdown);
        assert_eq!(table().to_csv(), "task,makespan_s\n\"a, \"\"b\"\" | <c>\",38.25\n\"読む\n\",\nok,1234\n");
    }

    #[test]
    fn wrapping_a_table_breaks_long_cells_into_several_lines() {
        let mut table = Table::new(vec![Column::text("name", "name"), Column::text("about", "about")]);
        table.push(["a", "one two three four five six seven eight nine ten"].map(Cell::text).to_vec());
        let shown = "  name  about\n  a     one two three four five six\n        seven eight nine ten\n";
        assert_eq!(table.wrapped(40).to_text(false), shown);
        assert_eq!(table.wrapped(110), table);
    }

    #[test]
    fn fitting_a_table_to_a_width_drops_the_least_important_columns() {
        let columns = ["agents", "architecture", "makespan_s", "calls", "cost"].map(|key| Column::text(key, key));
        let mut wide = Table::new(columns.to_vec());
        wide.push(["4", "self_claim (claims: at_decision)", "1m 30s", "26", "$1"].map(Cell::text).to_vec());
        wide.push(["4", "preassigned", "1m 20s", "27", "$2"].map(Cell::text).to_vec());
        let important = ["architecture", "makespan_s", "cost"];
        let mut table = wide.clone();
        assert_eq!(table.fit(110, &important), None);
        assert_eq!(table, wide);
        assert_eq!(table.fit(50, &important).as_deref(), Some("in full: self_claim (claims: at_decision)"));
        let note = "in full: self_claim (claims: at_decision); 2 more columns are shown with --wide";
        assert_eq!(wide.fit(35, &important).as_deref(), Some(note));
        assert_eq!(
            wide.to_text(false),
            "  architecture  makespan_s  cost\n  self_claim    1m 30s      $1\n  preassigned   1m 20s      $2\n"
        );
        assert!(wide.to_csv().contains("self_claim (claims: at_decision)"), "files have the full names");
        assert_eq!(wide.fit(5, &important), None, "what matters most stays");
    }

    #[test]
    fn filtering_a_table_drops_the_columns_that_fail_the_predicate() {
        let mut table = table();
        table.retain(|column, cells| column.key != "task" && cells.len() == 3);
        assert_eq!(table.to_csv(), "makespan_s\n38.25\n\"\"\n1234\n");
    }
}
