//! Rows of totals, which spreadsheets add to a table.

use std::collections::BTreeMap;

/// The words that label a row of totals, in English, German, French and Spanish.
#[rustfmt::skip]
const LABELS: &[&str] = &[
    "total", "totals", "grand total", "subtotal", "sum", "average", "avg", "mean", "median", "overall", "summe", "gesamt",
    "gesamtergebnis", "mittelwert", "durchschnitt", "somme", "moyenne", "suma", "media",
];

/// A row of totals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TotalRow {
    /// Line or number of the row in the file.
    pub line: u32,
    /// Label in lower case.
    pub label: String,
}

/// Returns the label, such as `total`, if the cells are a row of totals. The label must precede the first number.
pub(super) fn label<'a>(cells: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut texts = cells.map(str::trim).take_while(|cell| !starts_like_number(cell));
    texts.find_map(|cell| {
        let text = cell.trim_end_matches(':');
        LABELS
            .iter()
            .find(|label| label.len() == text.len() && label.eq_ignore_ascii_case(text))
            .map(|&label| label.to_owned())
    })
}

fn starts_like_number(cell: &str) -> bool {
    cell.starts_with(|first: char| first.is_ascii_digit() || "+-.".contains(first))
}

/// Returns true for a row that has the label of a total and no other words.
pub(super) fn is_label_and_figures(cells: &[String]) -> bool {
    let words = cells.iter().filter(|cell| cell.starts_with(char::is_alphabetic));
    words.count() == 1 && label(cells.iter().map(String::as_str)).is_some()
}

/// Returns the line numbers of the rows whose label occurs only once. Only these rows are taken as totals, because a
/// repeated label may be a name, such as a benchmark called `sum`.
pub(super) fn single(rows: &[TotalRow]) -> Vec<u32> {
    let mut count: BTreeMap<&str, usize> = BTreeMap::new();
    for row in rows {
        *count.entry(&row.label).or_default() += 1;
    }
    rows.iter().filter(|row| count.get(row.label.as_str()) == Some(&1)).map(|row| row.line).collect()
}

/// Returns a note for the user, such as `line 9 has totals and is left out`.
pub fn left_out(lines: &[u32]) -> String {
    if let [line] = lines {
        return format!("line {line} has totals and is left out");
    }
    let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
    format!("lines {} have totals and are left out", lines.join(", "))
}
