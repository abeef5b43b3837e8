//! A document as text for a terminal.

use unicode_width::UnicodeWidthStr;

use crate::problem::one_line;
use crate::report::document::blocks::{Block, Document, ListStyle, TableFit};
use crate::report::document::report::Detail;
use crate::report::render::fold::folded;
use crate::report::render::split;
use crate::report::render::table::{TERMINAL_WIDTH, Table, broken, with_units};
use crate::report::render::wrap::fill;

/// The maximum number of lines on a default screen.
const SCREEN_LINES: usize = 24;
/// The maximum number of words on a default screen.
const SCREEN_WORDS: usize = 240;
/// Words that are reserved for the footer, so that the rest of a screen does not depend on how the command was spelled.
const FOOTER_WORDS: usize = 24;
/// The maximum number of lines in a verbose answer.
const VERBOSE_LINES: usize = 199;
/// No block of a verbose answer is shortened to fewer lines than this.
const MIN_BLOCK_LINES: usize = 12;

impl Document {
    /// Leaves out the middle of the longest blocks, and if necessary the last blocks, to stay under 200 lines.
    pub(crate) fn shortened(mut self, color: bool, detail: Detail) -> Document {
        // Lines are counted as in a pipe, so that a narrow terminal loses no further blocks.
        let piped = Detail::terminal(detail.width);
        let lengths: Vec<usize> =
            self.blocks.iter().map(|block| block_text(block, color, piped).lines().count()).collect();
        // The footer takes a line, and so may the notice of omitted blocks.
        let room = VERBOSE_LINES - 2;
        let max_block_lines = block_limit(&lengths, room);

        let mut used_lines = 0;
        for (index, &length) in lengths.iter().enumerate() {
            used_lines += length.min(max_block_lines);
            if used_lines > room {
                self.blocks.truncate(index);
                self.blocks.push(Block::Verbatim(omission_notice(lengths[index..].iter().sum())));
                break;
            }
            if length > max_block_lines {
                let text = block_text(&self.blocks[index], color, detail);
                self.blocks[index] = Block::Verbatim(omit_middle(&text, max_block_lines));
            }
        }
        self
    }

    /// Returns true if the text is short enough for a default screen.
    pub(crate) fn fits_screen(&self, width: usize) -> bool {
        let text = self.to_text(false, width);
        let body = word_count(&text) - self.footer.as_deref().map_or(0, word_count);
        text.lines().count() <= SCREEN_LINES && body <= SCREEN_WORDS - FOOTER_WORDS
    }

    /// Returns the first layout whose document fits a screen of the usual width, or else the last one. List the layouts
    /// from the fullest to the shortest.
    pub(crate) fn fullest<L: Copy>(layouts: &[L], build: impl Fn(L) -> Document) -> L {
        let fitting = layouts.iter().find(|layout| build(**layout).fits_screen(TERMINAL_WIDTH));
        *fitting.unwrap_or(&layouts[layouts.len() - 1])
    }

    /// Returns text whose paragraphs and tables are at most `width` wide where possible.
    pub(crate) fn to_text(&self, color: bool, width: usize) -> String {
        self.to_fitted_text(color, Detail::terminal(width))
    }

    /// Returns the content of [`to_text`](Self::to_text), with lines and tables broken to fit `detail.columns`.
    pub(crate) fn to_fitted_text(&self, color: bool, detail: Detail) -> String {
        let table_width = self.max_width.map_or(detail.width, |max_width| max_width.min(detail.width));
        let width = table_width.min(detail.columns);
        let mut out = String::new();
        for block in &self.blocks {
            match block {
                Block::Text { text, is_wrapped: true, .. } => push_lines(&mut out, broken(&one_line(text), width)),
                Block::Heading(text) | Block::Text { text, .. } => push_lines(&mut out, [text]),
                Block::List { items, style: ListStyle::Lines } => push_lines(&mut out, items),
                Block::List { items, style: ListStyle::Labelled(label) } => push_list(&mut out, label, items, width),
                Block::List { items, style: ListStyle::Bullets } => {
                    for item in items {
                        push_list(&mut out, "", &[format!("- {item}")], width);
                    }
                }
                Block::Labelled(lines) => push_labelled(&mut out, lines, width),
                Block::Table { table, caption, fit } => {
                    if !caption.is_empty() {
                        push_lines(&mut out, broken(&one_line(caption), width));
                    }
                    out.push_str(&table_text(table, fit, color, table_width, detail.columns));
                }
                Block::Lanes(chart) => out.push_str(&chart.to_text(color, width)),
                Block::Figure(_) => {}
                Block::Verbatim(text) => out.extend(text.lines().flat_map(|line| [line, "\n"])),
                Block::Gap => out.push('\n'),
            }
        }
        push_lines(&mut out, &self.footer);
        if detail.columns == usize::MAX { out } else { folded(&out, detail.columns) }
    }
}

fn block_text(block: &Block, color: bool, detail: Detail) -> String {
    Document { blocks: vec![block.clone()], ..Document::default() }.to_fitted_text(color, detail)
}

/// Shortens a longer text to `max_lines`. The start of the text fills two thirds of these lines, and a one-line notice
/// and the end of the text fill the rest.
fn omit_middle(text: &str, max_lines: usize) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    if lines.len() <= max_lines {
        return text.to_owned();
    }
    let omitted = lines.len() - max_lines + 1;
    let start = max_lines * 2 / 3;
    let notice = omission_notice(omitted);
    lines.splice(start..start + omitted, [notice.as_str()]);
    lines.join("\n")
}

/// Returns the largest number of lines per block at which blocks of these `lengths` fit into `room` lines, but at least
/// [`MIN_BLOCK_LINES`].
fn block_limit(lengths: &[usize], room: usize) -> usize {
    (MIN_BLOCK_LINES..=VERBOSE_LINES)
        .rev()
        .find(|&most| lengths.iter().map(|&length| length.min(most)).sum::<usize>() <= room)
        .unwrap_or(MIN_BLOCK_LINES)
}

fn omission_notice(lines: usize) -> String {
    format!("  .. {lines} more lines; --wide prints all")
}

fn word_count(text: &str) -> usize {
    text.split_whitespace().count()
}

/// Adds lines of plain text, in which no character has an effect on the terminal.
fn push_lines(out: &mut String, lines: impl IntoIterator<Item: AsRef<str>>) {
    for line in lines {
        out.push_str(&one_line(line.as_ref()));
        out.push('\n');
    }
}

/// Aligns the items after the label, and indents their further lines by two more columns.
fn push_list(out: &mut String, label: &str, items: &[String], width: usize) {
    let indent = if label.is_empty() { 0 } else { label.width() + 1 };
    for (index, item) in items.iter().enumerate() {
        let room = width.saturating_sub(indent);
        let lines = fill(with_units(item.split_whitespace()), room, room.saturating_sub(2));
        let text = lines.join(&format!("\n{:indent$}  ", ""));
        push_lines(out, format!("{:indent$}{text}", if index == 0 { label } else { "" }).trim_end().split('\n'));
    }
}

/// Puts the labels in one column and the wrapped texts in another. A text without a label is a command, and stays whole.
fn push_labelled(out: &mut String, lines: &[(&str, String)], width: usize) {
    let indent = lines.iter().map(|(label, _)| label.width()).max().unwrap_or(0) + 2;
    for (label, text) in lines {
        let room = if label.is_empty() { usize::MAX } else { width.saturating_sub(indent) };
        for (index, part) in text.split('\n').flat_map(|line| broken(line, room)).enumerate() {
            let line = format!("{:indent$}{part}", if index == 0 { label } else { "" });
            push_lines(out, [line.trim_end()]);
        }
    }
}

/// Returns the text of a table. It is narrowed to `width` in the way that `fit` asks for, and then split if it is still
/// wider than the terminal's `columns`.
fn table_text(table: &Table, fit: &TableFit, color: bool, width: usize, columns: usize) -> String {
    let mut table = table.clone();
    let note = match fit {
        TableFit::Drop(important) => table.fit(width, important),
        TableFit::DropQuietly(important) => {
            table.fit(width, important);
            None
        }
        TableFit::Whole | TableFit::Wrap => None,
    };

    let piped = if matches!(fit, TableFit::Wrap) { table.wrapped(width) } else { table.clone() };
    let parts = if piped.width() <= columns { vec![piped] } else { split::parts(&table, columns) };
    let mut text = parts.iter().map(|part| part.to_text(color)).collect::<Vec<_>>().join("\n");
    let note_lines = note.iter().flat_map(|note| broken(note, width.saturating_sub(2)));
    push_lines(&mut text, note_lines.map(|line| format!("  {line}")));
    text
}
