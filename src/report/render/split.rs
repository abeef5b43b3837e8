//! Splits a table that is wider than the terminal into narrower ones, without losing a row or a column.

use std::collections::BTreeSet;

use crate::report::render::fold::{folded, is_option};
use crate::report::render::table::{Cell, Table};
use crate::report::render::wrap::{Piece, fill_pieces};

/// The spaces before each column.
const COLUMN_GAP: usize = 2;

/// Returns tables of at most `limit` columns of text, unless a single word of a cell is too long for that.
///
/// Long cells or labels are broken if that is enough. Otherwise the columns continue in further tables, each of which
/// repeats the labels of the rows.
pub(crate) fn parts(table: &Table, limit: usize) -> Vec<Table> {
    // Wrapping would lose the indent of a nested label, and separate an option from its value.
    let wrapped = table.wrapped(limit);
    let label_width = table.widths().first().copied().unwrap_or(0);
    let is_nested = table.rows().iter().filter_map(|row| row.first()).any(|label| label.shown.starts_with(' '));
    let harms_labels = is_nested && wrapped.widths().first() != Some(&label_width);
    let has_options = table.rows().iter().flatten().any(|cell| cell.shown.split(' ').next().is_some_and(is_option));
    if wrapped.width() <= limit && !harms_labels && !has_options {
        return vec![wrapped];
    }

    // Labels keep at least a third of the width, and leave at least a third to the figures.
    let room_for_labels = limit.saturating_sub(table.width() - label_width);
    let narrowed = if room_for_labels >= limit / 3 {
        with_narrow_labels(table, room_for_labels)
    } else if label_width > limit * 2 / 3 {
        with_narrow_labels(table, limit / 2)
    } else {
        table.clone()
    };
    split(&narrowed, limit).iter().map(|part| part.wrapped(limit)).collect()
}

/// Breaks the cells of the first column to `width`. The further lines of a label get rows of their own.
fn with_narrow_labels(table: &Table, width: usize) -> Table {
    let mut narrow = Table::new(table.columns().to_vec());
    for row in table.rows() {
        let Some((label, figures)) = row.split_first() else { continue };
        let text = folded(&label.shown, width);
        for (index, line) in text.split('\n').flat_map(|line| chopped(line, width)).enumerate() {
            let rest = if index == 0 { figures } else { &[] };
            narrow.push(std::iter::once(Cell { shown: line, ..label.clone() }).chain(rest.iter().cloned()).collect());
        }
    }
    narrow
}

/// Cuts a line that has no blank to break at, such as a path, into pieces of at most `width`.
fn chopped(line: &str, width: usize) -> Vec<String> {
    let characters: Vec<Piece> = line.chars().map(|character| Piece { text: character.into(), gap: 0 }).collect();
    fill_pieces(&characters, width, width)
}

fn split(table: &Table, limit: usize) -> Vec<Table> {
    let widths: Vec<usize> = table.widths().iter().map(|width| width + COLUMN_GAP).collect();
    let labels = label_count(table, &widths, limit / 2);
    if table.width() <= limit || labels >= widths.len() {
        return vec![table.clone()];
    }

    let room = limit.saturating_sub(widths[..labels].iter().sum());
    let mut parts = Vec::new();
    let mut start = labels;
    while start < widths.len() {
        let end = start + fitting_count(&widths[start..], room);
        parts.push(table.with_columns(&(0..labels).chain(start..end).collect::<Vec<_>>()));
        start = end;
    }
    parts
}

/// Returns how many of the leading `widths` fit into `room`, but at least one.
pub(crate) fn fitting_count(widths: &[usize], room: usize) -> usize {
    (2..=widths.len()).take_while(|&count| widths[..count].iter().sum::<usize>() <= room).last().unwrap_or(1)
}

/// Returns how many leading columns tell the rows apart, as far as they fit into `room`.
fn label_count(table: &Table, widths: &[usize], room: usize) -> usize {
    let most = fitting_count(widths, room);
    (1..most).find(|&count| are_distinct(table.rows(), count)).unwrap_or(most)
}

/// Returns true if no two rows have the same text in their first `count` cells.
fn are_distinct(rows: &[Vec<Cell>], count: usize) -> bool {
    let mut seen = BTreeSet::new();
    rows.iter()
        .all(|row| seen.insert(row[..count].iter().map(|cell| cell.shown.as_str()).collect::<Vec<_>>().join("\n")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::table::Column;

    #[test]
    fn each_part_repeats_the_columns_that_tell_the_rows_apart() {
        let mut table = Table::new(["n", "a", "time", "speedup", "cost"].map(|key| Column::number(key, key)).to_vec());
        table.push(["2", "x", "9 s", "1.5x", "$1"].map(Cell::text).to_vec());
        table.push(["2", "y", "8 s", "1.7x", "$2"].map(Cell::text).to_vec());

        let texts: Vec<String> = parts(&table, 24).iter().map(|part| part.to_text(false)).collect();

        let first = "  n  a  time  speedup\n  2  x   9 s     1.5x\n  2  y   8 s     1.7x\n";
        assert_eq!(texts, [first, "  n  a  cost\n  2  x    $1\n  2  y    $2\n"]);
        assert_eq!(parts(&table, 80), [table]);
    }
}
