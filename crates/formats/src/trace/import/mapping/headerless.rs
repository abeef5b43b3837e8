//! Tables whose first line is a row and not a header. Their keys are `column_1`, `column_2` and so on.

use serde_json::Value;

use crate::table::{self, CellValue, ImportContext, SourceFile, TableFormat, timestamp};

/// Rows that are compared with the first line.
const MAX_COMPARED: usize = 20;
/// The start of the key of every column.
const KEY_PREFIX: &str = "column_";

/// Returns true if a text with time stamps is a table without a header, and not a log in text. The `paths` of a mapping
/// decide. Without any, the first lines of `head` must have equally many cells, and no labels or sentences.
pub(super) fn is_meant(head: &str, paths: &[&str]) -> bool {
    if !paths.is_empty() {
        return paths.iter().any(|path| path.starts_with(KEY_PREFIX));
    }
    let lines: Vec<&str> = head.lines().filter(|line| !line.trim().is_empty()).take(MAX_COMPARED).collect();
    [',', ';', '\t'].into_iter().any(|separator| has_plain_cells(&lines, separator))
}

fn has_plain_cells(lines: &[&str], separator: char) -> bool {
    let widths = lines.iter().map(|line| line.split(separator).count());
    let is_rectangle = widths.clone().min() == widths.clone().max() && widths.min() > Some(2);
    let mut cells = lines.iter().flat_map(|line| line.split(separator)).map(|cell| cell.trim().trim_matches('"'));
    is_rectangle && cells.all(|cell| is_value(cell) || !cell.contains([' ', '=', ':', '{']))
}

/// Returns true if `names`, the cells of the first line, are values like those below them.
pub(in crate::trace::import) fn is_headerless(file: &SourceFile, names: &[String]) -> bool {
    // A first line without numbers and times is a header. So is `0,1,2`, since pandas numbers unnamed columns from 0.
    let values = names.iter().filter(|name| is_value(name));
    let has_data = values.enumerate().any(|(index, name)| name.parse::<usize>() != Ok(index));
    if !has_data || TableFormat::infer(&file.bytes) != TableFormat::Csv {
        return false;
    }

    // A header may have numbers too, as in `seconds,50,95`, but then a word stands above some values.
    let Some((_, rows)) = table::text_rows(file, &mut ImportContext::default()) else { return false };
    !rows.iter().take(MAX_COMPARED).any(|(_, cells)| has_named_value(names, cells))
}

/// Returns true if a number or a time in `cells` is below a word in `names`.
fn has_named_value(names: &[String], cells: &[String]) -> bool {
    names.iter().zip(cells).any(|(name, cell)| is_word(name) && is_value(cell))
}

/// Returns the line and the object of every row, including the first line.
pub(super) fn rows(file: &SourceFile, context: &mut ImportContext) -> Vec<(u32, Value)> {
    let Some((first, rest)) = table::text_rows(file, context) else { return Vec::new() };
    // The reader gives no line number for the first row, so that row is taken to be directly above the second.
    let first_line = rest.first().map_or(1, |(line, _)| line.saturating_sub(1).max(1));

    let mut list = vec![(first_line, object(first))];
    list.extend(rest.into_iter().map(|(line, cells)| (line, object(cells))));
    list
}

fn object(cells: Vec<String>) -> Value {
    let keys =
        cells.into_iter().enumerate().map(|(index, cell)| (format!("{KEY_PREFIX}{}", index + 1), Value::from(cell)));
    Value::Object(keys.collect())
}

/// Returns true for a time or a number, which may have a decimal comma.
fn is_value(cell: &str) -> bool {
    cell.replace(',', ".").parse::<f64>().is_ok_and(f64::is_finite) || timestamp::parse(cell).is_some()
}

/// Returns true for a text that could be the name of a column.
fn is_word(cell: &str) -> bool {
    !cell.is_empty() && !is_value(cell) && !CellValue::from_text(cell).is_word_for_nothing()
}
