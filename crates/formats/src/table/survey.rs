//! All columns of a table of measurements, with the facts inferred from their names and values.
//!
//! A `Survey` is read before any column is chosen, so that the choice can compare all of them. A *label* column holds
//! names, and *affixes* are the text that all cells of a column have around their numbers, as in `threads=4` or
//! `12 req/s`.

use std::collections::BTreeMap;

use crate::problem::quantity::duration;
use crate::table::cells::{CellValue, DataTable, MAX_CELLS};
use crate::table::column_name::{ColumnName, Measure};
use crate::table::commas::{Commas, DecimalMark, has_decimals};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::{format, totals, units};

/// At most this many columns are examined.
pub(super) const MAX_COLUMNS: usize = 256;
/// The table of a sweep has over 500 columns, and must be read whole.
const MAX_READ_COLUMNS: usize = 1_024;

/// The rows of a table, without its totals.
pub(super) struct Survey {
    pub(super) table: DataTable,
    pub(super) columns: Vec<SurveyedColumn>,
}

/// The facts about one column.
pub(super) struct SurveyedColumn {
    pub(super) title: String,
    /// The words of the title, and of the text that all cells have beside their numbers.
    pub(super) name: ColumnName,
    /// The number or the seconds in each row.
    pub(super) numbers: Vec<Option<f64>>,
    /// The partition of the rows in which rows with the same text in this column share a class.
    pub(super) values: Classes,
    /// True if most cells are numbers, perhaps with a unit.
    pub(super) is_numeric: bool,
    /// `None` if the cells have no common text around their numbers.
    affixes: Option<Affixes>,
}

/// The text that all cells of a column have around their numbers.
struct Affixes {
    /// For example `threads=` in `threads=4`.
    prefix: String,
    /// For example `req/s` in `12 req/s`.
    suffix: String,
}

/// A partition of rows. Classes are numbered from 0, in the order of their first rows.
#[derive(Clone, Debug, Default)]
pub(super) struct Classes {
    pub(super) of_row: Vec<usize>,
    pub(super) count: usize,
}

impl Classes {
    /// Puts rows with equal keys in one class.
    pub(super) fn new<K: Ord>(keys: impl Iterator<Item = K>) -> Classes {
        let mut known = BTreeMap::new();
        let mut of_row = Vec::new();
        for key in keys {
            let next = known.len();
            of_row.push(*known.entry(key).or_insert(next));
        }
        Classes { of_row, count: known.len() }
    }

    /// Returns the intersection of two partitions: rows share a class only if they do so in both partitions.
    pub(super) fn and(&self, other: &Classes) -> Classes {
        Classes::new(self.of_row.iter().zip(&other.of_row))
    }

    /// Returns true if rows of one class never differ in `other`.
    pub(super) fn determines(&self, other: &Classes) -> bool {
        other.count <= self.count && self.and(other).count == self.count
    }

    /// Returns the rows of each class.
    pub(super) fn rows(&self) -> Vec<Vec<usize>> {
        let mut rows = vec![Vec::new(); self.count];
        for (row, class) in self.of_row.iter().enumerate() {
            rows[*class].push(row);
        }
        rows
    }
}

impl Survey {
    /// Reads the columns `titles`. If the limit on cells does not allow all of them, only the first ones are read.
    pub(super) fn read(
        file: &SourceFile,
        titles: &[String],
        decimal: Option<DecimalMark>,
        context: &mut ImportContext,
    ) -> Survey {
        // The number of lines serves as an estimate of the number of rows.
        let lines = memchr::memchr_iter(b'\n', &file.bytes).count() + 1;
        let max_columns = (MAX_CELLS / lines).clamp(2, MAX_READ_COLUMNS);
        let titles = &titles[..titles.len().min(max_columns)];
        let mut table = format::read(file, titles, context);

        let total_lines = totals::single(&table.totals);
        if !total_lines.is_empty() {
            context.remark("total-rows", totals::left_out(&total_lines));
            table.remove_lines(&total_lines);
        }
        Survey::of_table(titles, table, decimal)
    }

    pub(super) fn of_table(titles: &[String], table: DataTable, decimal: Option<DecimalMark>) -> Survey {
        let columns =
            titles.iter().enumerate().map(|(index, title)| SurveyedColumn::new(title, &table, index, decimal));
        let mut columns: Vec<SurveyedColumn> = columns.collect();
        relate_rates_to_counts(&mut columns);
        Survey { table, columns }
    }

    pub(super) fn titles(&self) -> Vec<String> {
        self.columns.iter().map(|column| column.title.clone()).collect()
    }

    /// Returns the column of this name, in any case and with any separators between its words.
    pub(super) fn find(&self, name: &str) -> Option<usize> {
        let exact = self.columns.iter().position(|column| column.title == name);
        exact.or_else(|| self.columns.iter().position(|column| plain(&column.title) == plain(name)))
    }

    /// Returns the cells of a column without the text that they all have beside their numbers.
    pub(super) fn bare_cells(&self, column: usize) -> Vec<CellValue> {
        bare_cells(self.table.column(column), self.columns[column].affixes.is_some())
    }

    /// Settles an unclear comma by the column `y` and the numeric columns. Beside a column with 99.8, the comma of
    /// 1,597 separates thousands. Beside a column with 99,8, it is a decimal separator.
    pub(super) fn settle(&self, notation: Commas, y: usize) -> Commas {
        if notation != Commas::Unclear {
            return notation;
        }
        match (self.uses_decimal_mark(y, '.'), self.uses_decimal_mark(y, ',')) {
            (true, false) => Commas::Thousands,
            (false, true) => Commas::Decimal,
            _ => Commas::Unclear,
        }
    }

    /// Returns true if the column `y` or any numeric column has decimals after `mark`.
    fn uses_decimal_mark(&self, y: usize, mark: char) -> bool {
        let mut numeric = (0..self.columns.len()).filter(|&column| column == y || !self.columns[column].is_label());
        numeric.any(|column| has_decimals(self.table.column(column), mark))
    }

    /// Returns the share of runs that failed according to a cell, from 0 to 1. For example, `timeout` in a column
    /// `status` gives 1, and `27/30` in a column `success` gives 0.1.
    pub(super) fn outcome(&self, row: usize, column: usize) -> Option<f64> {
        let text = self.table.cell(row, column).text()?.to_lowercase();
        // Words for an outcome are clear by themselves. The meaning of a flag or a fraction depends on the title.
        let share = match text.as_str() {
            "ok" | "success" | "succeeded" | "completed" | "done" => return Some(0.0),
            "fail" | "failed" | "failure" | "error" | "timeout" | "oom" | "crashed" => return Some(1.0),
            "true" | "yes" => 1.0,
            "false" | "no" => 0.0,
            _ => {
                let (part, total) = text.split_once('/')?;
                leading_number(part)? / leading_number(total)?
            }
        };
        Some(if self.columns[column].name.is_failures() { share } else { 1.0 - share })
    }

    /// Returns true if a remark follows the number in a cell, as in `1 (serial)`.
    pub(super) fn has_remark(&self, row: usize, column: usize) -> bool {
        matches!(self.table.cell(row, column), CellValue::Text(text) if length_before_remark(text) < text.len())
    }

    /// Returns the text of a cell, or `?` if it is empty.
    pub(super) fn text(&self, row: usize, column: usize) -> String {
        self.table.cell(row, column).text().unwrap_or_else(|| "?".to_owned())
    }
}

impl SurveyedColumn {
    fn new(title: &str, table: &DataTable, index: usize, decimal: Option<DecimalMark>) -> SurveyedColumn {
        let cells = table.column(index);
        let affixes = common_affixes(cells);
        let bare = bare_cells(cells, affixes.is_some());
        let notation = match Commas::infer(&bare, table.separator, decimal) {
            // The user settles this if the column is chosen.
            Commas::Unclear => Commas::Thousands,
            notation => notation,
        };
        let numbers: Vec<Option<f64>> = bare.iter().map(|cell| number_in(cell, notation)).collect();

        let filled_cells = cells.iter().filter(|cell| !cell.is_nothing() && !cell.is_word_for_nothing()).count();
        let numeric_cells = numbers.iter().flatten().count();
        let is_mostly_numeric = 2 * numeric_cells > filled_cells;
        let words = match &affixes {
            Some(Affixes { prefix, suffix }) => format!("{title} {prefix} {suffix}"),
            None => title.to_owned(),
        };
        SurveyedColumn {
            title: title.to_owned(),
            name: ColumnName::new(&words),
            is_numeric: is_mostly_numeric,
            numbers,
            values: Classes::new(cells.iter().map(CellValue::text)),
            affixes,
        }
    }

    /// Returns true if the cells are names, even if they contain a number.
    pub(super) fn is_label(&self) -> bool {
        !self.is_numeric || self.affixes.as_ref().is_some_and(|affixes| !affixes.prefix.is_empty())
    }

    /// Returns true if the cells say in words how each run ended.
    pub(super) fn is_outcome(&self) -> bool {
        !self.is_numeric && (self.name.is_successes() || self.name.is_failures() || plain(&self.title) == "status")
    }

    /// Returns the smallest number in the column, or 0 if there is none.
    pub(super) fn least(&self) -> f64 {
        self.numbers.iter().flatten().copied().reduce(f64::min).unwrap_or(0.0)
    }

    /// Returns the partition by number, in which `4` and `4.0` are equal.
    pub(super) fn by_number(&self) -> Classes {
        Classes::new(self.numbers.iter().map(|number| number.map(f64::to_bits)))
    }

    /// Returns how many different team sizes the column could hold: the number of its different values from 1 up.
    /// Returns `None` unless the column holds whole numbers.
    pub(super) fn sizes(&self) -> Option<usize> {
        let numbers = || self.numbers.iter().flatten();
        let has_whole_numbers = self.is_numeric && numbers().all(|number| number.fract() == 0.0);
        if !has_whole_numbers {
            return None;
        }
        let possible_sizes = numbers().filter(|number| **number >= 1.0);
        Some(Classes::new(possible_sizes.map(|size| size.to_bits())).count)
    }
}

/// Parses the first word of a text as a number, ignoring commas.
fn leading_number(text: &str) -> Option<f64> {
    text.split_whitespace().next()?.replace(',', "").parse().ok()
}

/// Returns the number in a cell, or its duration in seconds.
fn number_in(cell: &CellValue, notation: Commas) -> Option<f64> {
    if notation == Commas::Absent
        && let Some(number) = cell.number()
    {
        return Some(number);
    }
    let cell = notation.plain(cell);
    cell.number().or_else(|| duration(&cell.text()?).ok())
}

fn is_rate_per_unit(column: &SurveyedColumn) -> bool {
    column.name.has("per") && column.name.measure() == Some(Measure::Rate)
}

/// Returns true for a column of whole numbers that vary, and whose name suggests a setting rather than a result.
fn is_varying_count(column: &SurveyedColumn) -> bool {
    !column.name.is_figure() && column.sizes().is_some_and(|distinct_values| distinct_values > 1)
}

/// Marks the rates that are per unit of another column, whatever that unit is called.
fn relate_rates_to_counts(columns: &mut [SurveyedColumn]) {
    if !columns.iter().any(is_rate_per_unit) {
        return;
    }

    let counts = columns.iter().filter(|column| is_varying_count(column));
    let counts: Vec<ColumnName> = counts.map(|column| column.name.clone()).collect();
    for column in columns {
        for count in &counts {
            column.name.relate_to_count(count);
        }
    }
}

/// Normalises a name for comparison: lower case, one space between words. `Wall_Time` becomes `wall time`.
pub(super) fn plain(name: &str) -> String {
    let spaced: String = name.chars().map(|c| if "_-.[]".contains(c) { ' ' } else { c }).collect();
    spaced.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

/// The text of a cell, split around its first number.
struct NumberInText<'a> {
    prefix: &'a str,
    number: &'a str,
    suffix: &'a str,
}

impl NumberInText<'_> {
    /// Returns true for a text such as `269–290 img/s`.
    fn is_range(&self) -> bool {
        let upper_end = self.suffix.strip_prefix(['-', '–', '—']).map(str::trim_start);
        self.prefix.is_empty() && upper_end.is_some_and(|text| text.starts_with(|c: char| c.is_ascii_digit()))
    }
}

/// Splits a cell around its first number: `threads=4` has the prefix `threads=`, and `12 req/s` the suffix `req/s`.
///
/// A leading `~` or `$` is dropped, and so is a remark such as `± 0.2` or `(baseline)`. Returns `None` if there is no
/// number, or if the prefix does not start with a letter.
fn split_at_number(text: &str) -> Option<NumberInText<'_>> {
    let start = text.find(|c: char| c.is_ascii_digit())?;
    let end = start + length_before_remark(&text[start..]);
    let (prefix, rest) = text[..end].trim_end().split_at(start);

    let prefix = prefix.trim_start_matches(['~', '≈', '$']);
    if !prefix.is_empty() && !prefix.starts_with(char::is_alphabetic) {
        return None;
    }
    let (number, suffix) = rest.split_at(number_length(rest));
    Some(NumberInText { prefix, number: number.trim_end(), suffix: suffix.trim() })
}

/// Returns the length in bytes of a text without its remark, as in `1 (serial)`, `4 - default` or `8*`.
fn length_before_remark(text: &str) -> usize {
    let certain = ["±", "+/-", "+-", " (", " ["].into_iter().filter_map(|mark| text.find(mark));
    // Before a digit, these marks belong to the value, as in the range `4 - 8`.
    let before_words = ["(", "—", "–", " - ", " -- ", "←", "<-"].into_iter().filter_map(|mark| {
        let (value, remark) = text.split_once(mark)?;
        remark.trim_start().starts_with(char::is_alphabetic).then_some(value.len())
    });
    certain.chain(before_words).min().unwrap_or_else(|| text.trim_end_matches(['*', '†']).len())
}

/// Returns the length in bytes of the number or duration at the start of a text.
fn number_length(text: &str) -> usize {
    let is_all_number = CellValue::from_text(&text.replace(',', ".")).number().is_some() || duration(text).is_ok();
    if is_all_number {
        return text.len();
    }

    let is_part_of_number = |c: char| c.is_ascii_digit() || c.is_whitespace() || ".,".contains(c);
    let digits_end = text.find(|c: char| !is_part_of_number(c)).unwrap_or(text.len());
    // In `12k req/s` the letter belongs to the number.
    let has_multiplier = text[digits_end..].starts_with("k ") || text[digits_end..].starts_with("M ");
    if has_multiplier { digits_end + 1 } else { digits_end }
}

/// Returns the text around the numbers of a column. Returns `None` if that text differs between cells, or if all cells
/// are plain numbers.
fn common_affixes(cells: &[CellValue]) -> Option<Affixes> {
    let has_digit = |text: &str| text.contains(|c: char| c.is_ascii_digit());
    let mut common = None;
    let mut has_extra_text = false;

    for cell in cells {
        let CellValue::Text(text) = cell else { continue };
        // Zero needs no unit.
        if !has_digit(text) || &**text == "0" {
            continue;
        }

        let is_plain_number = text.parse::<f64>().is_ok();
        let parts = if is_plain_number {
            NumberInText { prefix: "", number: text, suffix: "" }
        } else {
            split_at_number(text)?
        };
        // A range stays text, so that it is reported instead of all other cells.
        if parts.is_range() {
            continue;
        }
        let (prefix, suffix) = common.unwrap_or((parts.prefix, parts.suffix));
        // `1 thread` and `2 threads` have the same unit.
        if prefix != parts.prefix || suffix.trim_end_matches('s') != parts.suffix.trim_end_matches('s') {
            return None;
        }
        // Keep the plural, which sorts after the singular.
        common = Some((prefix, suffix.max(parts.suffix)));
        has_extra_text |= parts.number.len() < text.len();
    }

    let (prefix, suffix) = common?;
    // A suffix with a digit, such as the `/30` of `28/30`, is part of the value and not a unit.
    if !has_extra_text || has_digit(suffix) {
        return None;
    }
    Some(Affixes { prefix: prefix.to_owned(), suffix: suffix.to_owned() })
}

/// Reduces each cell to its number if the column `has_affixes`. Otherwise the cells are only copied.
fn bare_cells(cells: &[CellValue], has_affixes: bool) -> Vec<CellValue> {
    if has_affixes { cells.iter().map(without_affixes).collect() } else { cells.to_vec() }
}

fn without_affixes(cell: &CellValue) -> CellValue {
    if let CellValue::Text(text) = cell
        && text.parse::<f64>().is_err()
        && let Some(parts) = split_at_number(text)
        && !parts.is_range()
    {
        match unit_after_margin(text) {
            Some(unit) if parts.suffix.is_empty() && !parts.number.ends_with(char::is_alphabetic) => {
                CellValue::from_text(&format!("{} {unit}", parts.number))
            }
            _ => CellValue::from_text(parts.number),
        }
    } else {
        cell.clone()
    }
}

/// Returns the unit of time that follows a margin of error, as `ms` does in `850 ± 12 ms`.
fn unit_after_margin(text: &str) -> Option<&str> {
    let (_, margin) = ["±", "+/-", "+-"].into_iter().find_map(|mark| text.split_once(mark))?;
    let unit = margin.trim_start_matches(|c: char| c.is_ascii_digit() || " .,".contains(c)).trim_end();
    (unit == "min" || units::unambiguous(unit).is_some()).then_some(unit)
}
