//! Renders the summary of a sweep: one screen of text or Markdown, JSON, and pictures.

mod json;
mod pictures;
mod sentences;
mod tables;

use std::fmt::Write as _;

use crate::experiment::summary::SweepSummary;
use crate::report::render::table::{broken, markdown};

pub(crate) use json::to_json;
pub(crate) use pictures::{main_picture, sections};
pub(crate) use sentences::{headline, scope};
pub(in crate::report) use sentences::{law_lines, law_rows_in_words};
pub(in crate::report) use tables::{CaptionedTable, grid_table, law_tables};

/// Most rows on the laws in a terminal.
const SCREEN_ROWS: usize = 12;

fn table_as_text(CaptionedTable { caption, table }: &CaptionedTable, color: bool, width: usize) -> String {
    format!("{}{}\n", paragraphs(std::slice::from_ref(caption), width), table.wrapped(width).to_text(color))
}

fn table_as_markdown(CaptionedTable { caption, table }: &CaptionedTable) -> String {
    format!("{}\n\n{}\n", markdown(caption), table.to_markdown())
}

fn paragraphs(lines: &[String], width: usize) -> String {
    lines.iter().flat_map(|line| broken(line, width)).map(|line| line + "\n").collect()
}

/// Returns the tables on the laws for a terminal.
pub(in crate::report) fn laws_as_text(summary: &SweepSummary, color: bool, width: usize) -> String {
    law_tables(summary, SCREEN_ROWS).iter().map(|table| table_as_text(table, color, width)).collect()
}

/// Returns the tables on the laws as Markdown, with the sentences on them.
pub(in crate::report) fn laws_as_markdown(summary: &SweepSummary) -> String {
    let mut text: String = law_tables(summary, usize::MAX).iter().map(table_as_markdown).collect();
    text.extend(law_lines(summary).iter().map(|line| markdown(line) + "\n\n"));
    text
}

/// Returns the screen of a large sweep, which ends with `notes`.
pub(crate) fn to_text(
    summary: &SweepSummary,
    headline: &[String],
    notes: &[String],
    color: bool,
    width: usize,
) -> String {
    let mut text = paragraphs(headline, width) + "\n";
    text.extend(grid_table(summary, width).map(|grid| table_as_text(&grid, color, width)));
    text + &laws_as_text(summary, color, width) + &paragraphs(&[&law_lines(summary)[..], notes].concat(), width)
}

/// Returns the screen of a large sweep as Markdown.
pub(crate) fn to_markdown(summary: &SweepSummary, headline: &[String], notes: &[String]) -> String {
    let mut text = String::new();
    for (index, line) in headline.iter().enumerate() {
        let bold = if index == 0 { "**" } else { "" };
        let _ = writeln!(text, "{bold}{}{bold}\n", markdown(line));
    }
    text.extend(grid_table(summary, usize::MAX).map(|grid| table_as_markdown(&grid)));
    text.push_str(&laws_as_markdown(summary));
    text.extend(notes.iter().map(|line| markdown(line) + "\n\n"));
    text
}
