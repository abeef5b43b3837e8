//! Parses the rows of a table of measurements, and reports those that are invalid or left out.

use std::collections::BTreeSet;

use crate::problem::plural;
use crate::problem::quantity::duration;
use crate::table::benchmarks::jmh::JmhColumns;
use crate::table::cells::CellValue;
use crate::table::measurements::model::MeasuredRow;
use crate::table::measurements::reader::{CurveReader, MEASURE_CELLS, SIZE_CELLS, WEIGHT_CELLS};
use crate::table::source::ImportContext;
use crate::table::unit_column::{self, Scales};

/// If at least this many rows have a size and a result, the other rows are left out instead of being errors.
const ENOUGH_ROWS: usize = 4;
/// The accepted range of a measurement or a weight.
const VALID_VALUES: std::ops::RangeInclusive<f64> = 1e-50..=1e50;
/// The maximum number of left-out rows that a note lists.
const MAX_LISTED_GAPS: usize = 3;
/// The largest accepted team size.
const MAX_SIZE: f64 = 1e9;

/// A row whose size, measurement and weight are valid.
pub(in crate::table) struct ValidRow {
    pub(in crate::table) row: MeasuredRow,
    pub(super) weight: f64,
    /// True if the value was converted by a unit in its cell or in a column of units.
    pub(in crate::table) is_in_seconds: bool,
}

/// The number in a cell of the measured column.
struct ParsedValue {
    /// In seconds if `has_unit` is true.
    number: f64,
    /// True if the cell has a unit of time, as in `1m30s`.
    has_unit: bool,
}

/// The cells of a row, before a column of units is applied.
struct ParsedRow {
    size: f64,
    value: ParsedValue,
    weight: f64,
}

impl ParsedRow {
    /// Converts the value to seconds if `scales` has a unit for `line`. Counts in `tally` whether the row has a unit.
    fn apply_unit(self, line: u32, scales: &Scales, tally: &mut RowTally) -> ValidRow {
        // A unit in the cell wins over the column of units.
        let seconds_per_unit = if self.value.has_unit { None } else { scales.get(&line).copied() };
        let is_in_seconds = self.value.has_unit || seconds_per_unit.is_some();
        if is_in_seconds {
            tally.with_unit += 1;
        } else {
            tally.without_unit += 1;
        }
        let value = self.value.number * seconds_per_unit.unwrap_or(1.0);
        ValidRow { row: MeasuredRow { line: line as usize, n: self.size, value }, weight: self.weight, is_in_seconds }
    }
}

/// Counts of the rows of a table, for the notes and problems that concern all rows together.
#[derive(Default)]
struct RowTally {
    /// Rows whose measured cell is empty.
    empty: usize,
    /// Rows whose amount, such as a number of tokens, is 0.
    zero_amounts: usize,
    /// A description of each row that is left out because it lacks a size or a result.
    gaps: Vec<String>,
    /// The size of each row that is left out because that size is negative.
    negative_sizes: Vec<f64>,
    /// A description of each row that is left out because a remark sets it apart from the others of its size.
    variants: Vec<String>,
    with_unit: usize,
    without_unit: usize,
}

impl CurveReader<'_> {
    /// Returns true if a column has one value in each curve.
    fn is_constant_in_curves(&self, column: usize) -> bool {
        let values = &self.plan.curves.survey.columns[column].values.of_row;
        self.plan.curves.rows.iter().all(|rows| rows.iter().all(|row| values[*row] == values[rows[0]]))
    }

    /// Returns the seconds per unit of each row, if another column gives the units of the measurements.
    fn unit_scales(&self, import: &mut ImportContext) -> Scales {
        let survey = self.plan.curves.survey;
        let used: Vec<usize> =
            self.plan.by.iter().map(|(column, _)| *column).chain([self.plan.curves.x, self.plan.y]).collect();
        let is_jmh = JmhColumns::find(survey).is_some();

        let mut candidates = Vec::new();
        for (index, column) in survey.columns.iter().enumerate() {
            // Each of JMH's modes has a different unit, which needs no conversion.
            let is_unit_of_mode = is_jmh && self.is_constant_in_curves(index);
            if !used.contains(&index) && !column.is_numeric && !is_unit_of_mode {
                candidates.push(column.title.clone());
            }
        }

        if candidates.is_empty() || self.spread.is_some() {
            return Scales::new();
        }
        unit_column::scales(self.file, &candidates, self.y, self.is_time(), &mut import.notes)
    }

    /// Returns true if a row lacks its size or its result.
    fn has_gap(&self, row: usize) -> bool {
        is_gap(&self.cells[SIZE_CELLS][row]) || is_gap(&self.cells[MEASURE_CELLS][row])
    }

    /// Returns the size of a row if it is a negative whole number. Many tools take -1 for "all cores".
    fn negative_size(&self, row: usize) -> Option<f64> {
        self.cells[SIZE_CELLS][row].number().filter(|size| *size < 0.0 && size.fract() == 0.0)
    }

    /// Returns the rows such as `1 (sequential)` whose curve also has that size without a remark. They measure another
    /// program or setup, so they are not further runs of the size.
    fn variant_rows(&self) -> BTreeSet<usize> {
        let curves = &self.plan.curves;
        let size = |row: usize| self.cells[SIZE_CELLS][row].number().map(f64::to_bits);
        let mut variants = BTreeSet::new();
        for rows in &curves.rows {
            let (remarked, plain): (Vec<usize>, Vec<usize>) =
                rows.iter().partition(|&&row| curves.survey.has_remark(row, curves.x));
            let plain_sizes: BTreeSet<u64> = plain.into_iter().filter_map(size).collect();
            variants
                .extend(remarked.into_iter().filter(|&row| size(row).is_some_and(|size| plain_sizes.contains(&size))));
        }
        variants
    }

    /// Parses every row. A row that is left out or reported gives `None`.
    ///
    /// A check passes which rows are marked as `failed`. They are not parsed, and any number of rows may lack a result.
    pub(super) fn parse_rows(&self, failed: Option<&[bool]>, import: &mut ImportContext) -> Vec<Option<ValidRow>> {
        let survey = self.plan.curves.survey;
        let scales = self.unit_scales(import);
        let usable_rows =
            (0..survey.table.rows()).filter(|&row| !self.has_gap(row) && self.negative_size(row).is_none());
        let has_enough_rows = failed.is_some() || usable_rows.count() >= ENOUGH_ROWS;
        let is_amount = survey.columns[self.plan.y].name.is_amount();

        let variants = self.variant_rows();

        let mut tally = RowTally::default();
        let mut valid_rows = Vec::new();
        for (row, &line) in survey.table.positions.iter().enumerate() {
            if failed.is_some_and(|failed| failed[row]) {
                valid_rows.push(None);
                continue;
            }

            let cell = &self.cells[MEASURE_CELLS][row];
            // Zeros at the start of a table are left out even if the table is short.
            let earlier_row_count = row;
            let follows_only_gaps = tally.gaps.len() == earlier_row_count;
            let is_leading_zero = is_zero(cell) && follows_only_gaps;

            let mut valid_row = None;
            if cell.is_nothing() {
                tally.empty += 1;
            } else if variants.contains(&row) {
                tally.variants.push(self.describe_gap(row, line));
            } else if is_amount && is_zero(cell) {
                tally.zero_amounts += 1;
            } else if is_leading_zero || (has_enough_rows && self.has_gap(row)) {
                tally.gaps.push(self.describe_gap(row, line));
            } else if has_enough_rows && let Some(size) = self.negative_size(row) {
                tally.negative_sizes.push(size);
            } else if let Some(parsed) = self.parse_row(row, line as usize, import) {
                valid_row = Some(parsed.apply_unit(line, &scales, &mut tally));
            }
            valid_rows.push(valid_row);
        }

        self.report_tally(&tally, import);
        valid_rows
    }

    /// Describes a row that is left out, as in `line 7 (threads = 64, time = OOM)`.
    fn describe_gap(&self, row: usize, line: u32) -> String {
        let survey = self.plan.curves.survey;
        let y = self.y;
        format!(
            "line {line} ({} = {}, {y} = {})",
            self.x,
            survey.text(row, self.plan.curves.x),
            survey.text(row, self.plan.y)
        )
    }

    /// Reports a mixture of values with and without units, and adds notes on the rows that are left out.
    fn report_tally(&self, tally: &RowTally, import: &mut ImportContext) {
        let RowTally {
            empty: empty_count,
            zero_amounts,
            ref gaps,
            ref negative_sizes,
            ref variants,
            with_unit,
            without_unit,
        } = *tally;
        let y = self.y;
        if without_unit > 0 && with_unit > 0 {
            let message = format!("{with_unit} values have a unit of time and {without_unit} have no unit");
            import.bad(&self.file.path, 0, y, message, "one unit for all: 45m, 90s, or plain numbers");
        }
        if empty_count > 0 {
            import.leave_out(format!("skipped {} without a value of {y}", plural(empty_count, "row")));
        }
        if zero_amounts > 0 {
            import
                .leave_out(format!("left out: {} where {y} is 0, which no power reaches", plural(zero_amounts, "row")));
        }
        if !negative_sizes.is_empty() {
            import.leave_out(describe_negative_sizes(self.x, negative_sizes));
        }
        for (rows, reason) in
            [(gaps, "without a size or a result"), (variants, "whose size also appears without a remark")]
        {
            if !rows.is_empty() {
                let count = plural(rows.len(), "row");
                let listed = rows[..rows.len().min(MAX_LISTED_GAPS)].join(", ");
                let ellipsis = if rows.len() > MAX_LISTED_GAPS { ", .." } else { "" };
                import.leave_out(format!("left out {count} {reason}: {listed}{ellipsis}"));
            }
        }
    }

    /// Parses a row. All three cells are parsed even if one is invalid, so that every problem is reported.
    fn parse_row(&self, row: usize, line: usize, import: &mut ImportContext) -> Option<ParsedRow> {
        let size = self.parse_size(row, line, import);
        let value = self.parse_value(row, line, import);
        let weight = self.parse_weight(row, line, import);
        Some(ParsedRow { size: size?, value: value?, weight: weight? })
    }

    fn parse_size(&self, row: usize, line: usize, import: &mut ImportContext) -> Option<f64> {
        let cell = &self.cells[SIZE_CELLS][row];
        let size = cell.number().filter(|size| (1.0..=MAX_SIZE).contains(size));
        if size.is_none() {
            import.bad(&self.file.path, line, self.x, describe_cell(cell), "a team size from 1 to 1e9");
        }
        size
    }

    /// Parses the weight of a row, which is 1 if the rows are not weighted.
    fn parse_weight(&self, row: usize, line: usize, import: &mut ImportContext) -> Option<f64> {
        let (Some(cells), Some(column)) = (self.cells.get(WEIGHT_CELLS), self.plan.weight) else { return Some(1.0) };
        let weight = cells[row].number().filter(|weight| VALID_VALUES.contains(weight));
        if weight.is_none() {
            let title = &self.plan.curves.survey.columns[column].title;
            import.bad(&self.file.path, line, title, describe_cell(&cells[row]), "a weight above 0");
        }
        weight
    }

    /// Parses the measurement of a row. Only a time may have a unit.
    fn parse_value(&self, row: usize, line: usize, import: &mut ImportContext) -> Option<ParsedValue> {
        let cell = &self.cells[MEASURE_CELLS][row];
        let is_time = self.is_time();
        let value = if let Some(number) = cell.number() {
            Some(ParsedValue { number, has_unit: false })
        } else if is_time && let CellValue::Text(text) = cell {
            duration(text).ok().map(|seconds| ParsedValue { number: seconds, has_unit: true })
        } else {
            None
        };
        let value = value.filter(|value| VALID_VALUES.contains(&value.number));

        if value.is_none() {
            let expected = if is_time { "a time above 0: 12.5, or with a unit: 1m30s" } else { "a number above 0" };
            // For a time that is written with colons, the error of the parser is shown instead of the cell.
            let clock = cell.text().filter(|text| is_time && text.contains(':'));
            let message = clock.and_then(|text| duration(&text).err()).unwrap_or_else(|| describe_cell(cell));
            import.bad(&self.file.path, line, self.y, message, expected);
        }
        value
    }
}

/// Says which rows were left out for their negative `sizes`, and how to include them. `x` is the column of sizes.
fn describe_negative_sizes(x: &str, sizes: &[f64]) -> String {
    let rows = plural(sizes.len(), "row");
    let first = sizes[0];
    let others = if sizes.iter().all(|size| size.total_cmp(&first).is_eq()) { "" } else { " or another negative size" };
    format!("left out {rows} with {x} = {first}{others}; if that means all cores, replace it with their number")
}

fn is_zero(cell: &CellValue) -> bool {
    cell.number() == Some(0.0)
}

/// Returns true for a cell that is empty, is zero or has no digit.
fn is_gap(cell: &CellValue) -> bool {
    is_zero(cell) || cell.text().is_none_or(|text| !text.contains(char::is_numeric))
}

fn describe_cell(cell: &CellValue) -> String {
    cell.text().map_or("no value".to_owned(), |text| format!("\"{text}\""))
}
