//! Tables of measurements: team size and time, throughput or speedup, found by the usual names of columns.

use std::collections::BTreeMap;

use crate::engine::math::ln;
use crate::problem::quantity::duration;
use crate::problem::{Problems, plural};
use crate::scaling::sample::SizeGroup;
use crate::scaling::{MeasurementKind, Sample};
use crate::table::cells::{CellValue, DataTable};
use crate::table::commas::{Commas, SETTLED_BY};
use crate::table::format;
use crate::table::hidden_curves::{self, MIN_EXPLAINED, MIN_EXPLAINED_OF_AMOUNTS, MeasuredLog};
use crate::table::hyperfine;
pub use crate::table::measurement_columns::Columns;
pub(crate) use crate::table::measurement_columns::amount_columns;
use crate::table::measurement_columns::{ChosenColumns, choose, is_amount, is_condition};
use crate::table::source::{ImportContext, SourceFile};
use crate::table::totals;
use crate::table::unit_column::{self, Scales};

/// Curves of a table.
#[derive(Clone, Debug)]
pub struct Measurements {
    /// Column of team sizes.
    pub x: String,
    /// Column of measurements.
    pub y: String,
    /// Kind of the measurements.
    pub kind: MeasurementKind,
    /// Curves with their labels, in the order of their first rows.
    pub curves: Vec<(String, Sample)>,
    /// Single measurements of each curve; none where a row is a mean or has a weight.
    pub rows: Vec<Vec<MeasuredRow>>,
    /// Notes for the user on the interpretation of the table.
    pub notes: Vec<String>,
}

/// A single measurement.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MeasuredRow {
    /// Line or number of the row in the file.
    pub line: usize,
    /// Team size.
    pub n: f64,
    /// Measured value.
    pub value: f64,
}

/// Most curves of a table; more indicate a column that does not identify curves.
const MAX_CURVES: usize = 200;

impl Measurements {
    /// Reads a table.
    ///
    /// # Errors
    ///
    /// All problems of the table, each with its line and a remedy.
    pub fn read(file: &SourceFile, wanted: &Columns) -> Result<Measurements, Problems> {
        Measurements::read_in(file, wanted).map_err(|mut problems| {
            problems.set_code("table");
            problems
        })
    }

    fn read_in(file: &SourceFile, wanted: &Columns) -> Result<Measurements, Problems> {
        let Some(runs) = hyperfine::runs(file) else { return Measurements::read_table(file, wanted, false) };
        let mut wanted = wanted.clone();
        wanted.x = wanted.x.or(runs.parameter);
        wanted.y = wanted.y.or_else(|| Some(hyperfine::TIME.to_owned()));
        let mut measurements = Measurements::read_table(&runs.file, &wanted, true)?;
        if runs.failed > 0 {
            let failed = plural(runs.failed, "run");
            measurements.notes.push(format!("{failed} with an exit code other than 0 left out"));
        }
        Ok(measurements)
    }

    fn read_table(file: &SourceFile, wanted: &Columns, is_hyperfine: bool) -> Result<Measurements, Problems> {
        let mut reading = ImportContext::default();
        let Some(names) = format::names(file, &mut reading) else { return Err(reading.problems) };
        let mut wanted = wanted.clone();
        if let Some(means) = hyperfine::means(&names).filter(|_| wanted.y.is_none()) {
            wanted.y = Some(means.to_owned());
            wanted.kind = wanted.kind.or(Some(MeasurementKind::Time));
        }
        let wanted = &wanted;
        if names.is_empty() {
            // Reading the table reports values that are not objects.
            format::read(file, &[], &mut reading);
            reading.bad(&file.path, 0, "", "the table has no columns", "a row or an object for each measurement");
            return Err(reading.problems);
        }
        let Some(mut chosen) = choose(file, &names, wanted, &mut reading) else { return Err(reading.problems) };
        let mut table = if is_hyperfine || hyperfine::means(&names).is_some() {
            chosen.read_by_command(file, &mut reading)
        } else {
            format::read(file, &chosen.all(), &mut reading)
        };
        chosen.notes.append(&mut reading.notes);
        if !chosen.settle_numbers(file, &mut table, &mut reading) {
            return Err(reading.problems);
        }
        let scales = chosen.scales(file, &names);
        let (curves, rows): (Vec<(String, Sample)>, Vec<Vec<MeasuredRow>>) =
            chosen.curves(file, &table, &scales, &mut reading).into_iter().unzip();
        if reading.problems.is_empty() && curves.is_empty() {
            reading.bad(&file.path, 0, "", "the table has no measurements", "a row for each team size");
        }
        if !reading.problems.is_empty() {
            return Err(reading.problems);
        }
        chosen.notes.extend(chosen.hidden_curves(file, &names, &rows));
        let ChosenColumns { x, y, kind, notes, .. } = chosen;
        Ok(Measurements { x, y, kind, curves, rows, notes })
    }
}

/// A curve with its label, and its single measurements.
type ReadCurve = ((String, Sample), Vec<MeasuredRow>);

impl ChosenColumns {
    fn all(&self) -> Vec<String> {
        let mut all = vec![self.x.clone(), self.y.clone()];
        all.extend(self.means.iter().flat_map(|(sd, runs)| [sd.clone(), runs.clone()]));
        all.extend(self.weight.clone());
        all.extend(self.by.iter().cloned());
        all
    }

    /// Reads the results of hyperfine, where different commands never share a curve.
    fn read_by_command(&mut self, file: &SourceFile, reading: &mut ImportContext) -> DataTable {
        let command = hyperfine::COMMAND.to_owned();
        let others = self.by.iter().filter(|name| **name != command);
        let columns: Vec<String> = [&command, &self.x].into_iter().chain(others).cloned().collect();
        let commands = format::read(file, &columns, &mut ImportContext::default());
        if !self.by.contains(&command) && hyperfine::mixes_commands(&commands, columns.len()) {
            self.notes.push("the file has several commands; each gets its own curve, as with --by command".to_owned());
            self.by.push(command.clone());
        }
        let (all, templates) = (self.all(), hyperfine::templates(&commands));
        let mut table = format::read(file, &all, reading);
        if let Some(column) = all.iter().position(|name| *name == command) {
            let template = |cell: &CellValue| Some(CellValue::Text(templates.get(&cell.text()?)?.as_str().into()));
            table.replace(column, |cell| template(cell).unwrap_or_default());
        }
        table
    }

    /// Returns the seconds per unit of each row, if another column gives different units of time.
    fn scales(&mut self, file: &SourceFile, names: &[String]) -> Scales {
        let used = self.all();
        let others: Vec<String> = names.iter().filter(|name| !used.contains(name)).cloned().collect();
        if others.is_empty() || self.means.is_some() {
            return Scales::new();
        }
        let is_time = matches!(self.kind, MeasurementKind::Time | MeasurementKind::Response);
        unit_column::scales(file, &others, &self.y, is_time, &mut self.notes)
    }

    /// Reads the curves with their labels, in the order of their first rows.
    fn curves(
        &mut self,
        file: &SourceFile,
        table: &DataTable,
        scales: &Scales,
        reading: &mut ImportContext,
    ) -> Vec<ReadCurve> {
        let mut order: Vec<String> = Vec::new();
        let mut rows: BTreeMap<String, Vec<(MeasuredRow, f64)>> = BTreeMap::new();
        let mut groups: BTreeMap<String, Vec<SizeGroup>> = BTreeMap::new();
        let (mut empty, mut zeros, mut units) = (0, 0, [0_usize; 2]);
        let may_be_zero = is_amount(&self.y);
        let totals = totals::single(&table.totals);
        if !totals.is_empty() {
            self.notes.push(totals::left_out(&totals));
        }
        for (row, &line) in table.positions.iter().enumerate().filter(|(_, line)| !totals.contains(line)) {
            if table.cell(row, 1).is_nothing() {
                empty += 1;
                continue;
            }
            if may_be_zero && table.cell(row, 1).number() == Some(0.0) {
                zeros += 1;
                continue;
            }
            let numbers = self.numbers(file, table, (row, line as usize), reading);
            let Some((n, (has_unit, value), weight)) = numbers else { continue };
            let (has_unit, value) = match scales.get(&line) {
                Some(scale) if !has_unit => (true, value * scale),
                _ => (has_unit, value),
            };
            units[usize::from(has_unit)] += 1;
            let label = self.label(table, row);
            if !order.contains(&label) {
                if order.len() >= MAX_CURVES {
                    reading.bad(&file.path, line as usize, "", "more than 200 curves", "--by with fewer columns");
                    return Vec::new();
                }
                order.push(label.clone());
            }
            if self.means.is_some() {
                let sd = table.cell(row, 2).number().filter(|sd| *sd >= 0.0).unwrap_or(0.0);
                let runs = table.cell(row, 3).number().unwrap_or(1.0).max(1.0) as usize;
                groups.entry(label).or_default().push(SizeGroup { n, mean: value, sd, runs, values: Vec::new() });
            } else {
                let row = MeasuredRow { line: line as usize, n, value };
                rows.entry(label).or_default().push((row, weight));
            }
        }
        if units[0] > 0 && units[1] > 0 {
            let message = format!("{} values have a unit of time and {} have no unit", units[1], units[0]);
            reading.bad(&file.path, 0, &self.y, message, "one unit for all: 45m, 90s, or plain numbers");
        }
        if empty > 0 {
            self.notes.push(format!("{empty} rows without a value of {} are skipped", self.y));
        }
        if zeros > 0 {
            self.notes.push(format!(
                "left out: {} where {} is 0, which no power reaches",
                plural(zeros, "row"),
                self.y
            ));
        }
        let sample = |label: String| {
            let rows = rows.remove(&label).unwrap_or_default();
            let weighted = || rows.iter().map(|(row, weight)| (row.n, row.value, *weight)).collect::<Vec<_>>();
            match groups.remove(&label) {
                Some(groups) => ((label, Sample::from_groups_with_power(self.kind, groups, self.power)), Vec::new()),
                None if self.weight.is_some() => ((label, Sample::weighted(self.kind, &weighted())), Vec::new()),
                None => {
                    let rows: Vec<MeasuredRow> = rows.into_iter().map(|(row, _)| row).collect();
                    let pairs: Vec<(f64, f64)> = rows.iter().map(|row| (row.n, row.value)).collect();
                    ((label, Sample::from_rows_with_power(self.kind, &pairs, self.power)), rows)
                }
            }
        };
        order.into_iter().map(sample).collect()
    }

    /// Parses team size, measurement and weight of a row; reports every one that is invalid.
    fn numbers(
        &self,
        file: &SourceFile,
        table: &DataTable,
        (row, line): (usize, usize),
        reading: &mut ImportContext,
    ) -> Option<(f64, (bool, f64), f64)> {
        let size = table.cell(row, 0);
        let n = size.number().filter(|n| (1.0..=1e9).contains(n));
        if n.is_none() {
            reading.bad(&file.path, line, &self.x, shown(size), "a team size from 1 to 1e9");
        }
        let value = self.value(file, line, table.cell(row, 1), reading);
        let Some(name) = &self.weight else { return Some((n?, value?, 1.0)) };
        let cell = table.cell(row, 2);
        let weight = cell.number().filter(|weight| (1e-50..=1e50).contains(weight));
        if weight.is_none() {
            reading.bad(&file.path, line, name, shown(cell), "a weight above 0");
        }
        Some((n?, value?, weight?))
    }

    /// Returns the label of the curve of a row.
    fn label(&self, table: &DataTable, row: usize) -> String {
        let first = 2 + if self.means.is_some() { 2 } else { 0 } + usize::from(self.weight.is_some());
        let labels = self.by.iter().enumerate().map(|(index, name)| {
            let text = table.cell(row, first + index).text().unwrap_or_else(|| "?".to_owned());
            if name == "architecture" { text } else { format!("{name} {text}") }
        });
        labels.collect::<Vec<_>>().join(", ")
    }

    /// Converts the numbers to one notation and notes it. Returns false after a problem that the user must settle.
    fn settle_numbers(&mut self, file: &SourceFile, table: &mut DataTable, reading: &mut ImportContext) -> bool {
        let names: Vec<&String> = [&self.x, &self.y].into_iter().chain(&self.weight).collect();
        let cells: Vec<&[CellValue]> = (0..names.len()).map(|column| table.column(column)).collect();
        let mut notations = Commas::infer_all(&cells, table.separator, self.decimal);
        if let ([sizes, ..], [notation, ..], None) = (&cells[..], &mut notations[..], self.decimal) {
            *notation = notation.of_whole_numbers(sizes, table.separator);
        }
        let (mut notes, is_settled) = (Vec::new(), !notations.iter().any(|notation| notation.is_unclear()));
        for (column, (name, notation)) in names.into_iter().zip(notations).enumerate() {
            match notation.in_words(name) {
                Some(message) if notation.is_unclear() => reading.bad(&file.path, 0, name, message, SETTLED_BY),
                Some(meaning) => notes.push(meaning),
                None => {}
            }
            table.replace(column, |cell| notation.plain(cell));
        }
        self.notes.extend(notes);
        is_settled
    }

    /// Returns a note if another column separates the rows into different curves.
    fn hidden_curves(&self, file: &SourceFile, names: &[String], rows: &[Vec<MeasuredRow>]) -> Option<String> {
        let is_other = |name: &&String| {
            **name != self.x && **name != self.y && self.weight.as_ref() != Some(name) && !self.by.contains(name)
        };
        let others: Vec<String> = names.iter().filter(is_other).filter(|name| is_condition(name)).cloned().collect();
        let logs = rows.iter().enumerate().flat_map(|(curve, rows)| {
            let log = move |row: &MeasuredRow| MeasuredLog {
                line: row.line,
                size: (curve, row.n.to_bits()),
                log: ln(row.value),
            };
            rows.iter().map(log)
        });
        let least = if is_amount(&self.y) { MIN_EXPLAINED_OF_AMOUNTS } else { MIN_EXPLAINED };
        let column = hidden_curves::column(file, &others, &logs.collect::<Vec<_>>(), least)?;
        let by: Vec<&str> = self.by.iter().chain([&column]).map(String::as_str).collect();
        let (x, by) = (&self.x, by.join(","));
        let by = if by.contains(char::is_whitespace) { format!("{by:?}") } else { by };
        Some(format!("rows with the same {x} differ by {column}; --by {by} fits a curve for each"))
    }

    /// Parses a measurement: true if it has a unit of time, and its number. Reports a problem if it is invalid.
    fn value(
        &self,
        file: &SourceFile,
        line: usize,
        cell: &CellValue,
        reading: &mut ImportContext,
    ) -> Option<(bool, f64)> {
        let is_time = matches!(self.kind, MeasurementKind::Time | MeasurementKind::Response);
        let with_unit = || match cell {
            CellValue::Text(text) if is_time => duration(text).ok(),
            _ => None,
        };
        let number = cell.number().map(|number| (false, number));
        let value = number.or_else(|| Some((true, with_unit()?))).filter(|(_, value)| (1e-50..=1e50).contains(value));
        if value.is_none() {
            let expected = if is_time { "a time above 0: 12.5, or with a unit: 1m30s" } else { "a number above 0" };
            let clock = cell.text().filter(|text| is_time && text.contains(':'));
            let message = clock.and_then(|text| duration(&text).err()).unwrap_or_else(|| shown(cell));
            reading.bad(&file.path, line, &self.y, message, expected);
        }
        value
    }
}

fn shown(cell: &CellValue) -> String {
    cell.text().map_or("no value".to_owned(), |text| format!("\"{text}\""))
}
