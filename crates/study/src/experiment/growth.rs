//! Fits power laws to amounts in a table of measurements, such as tokens or messages, to show how they grow with the
//! team size.

use crate::experiment::measured_curves::{TableProblem, table_problems};
use crate::problem::{Note, Problems};
use crate::scaling::MeasurementKind;
use crate::scaling::shapes::power_law::PowerLaw;
use crate::table::SourceFile;
use crate::table::measurements::{Columns, MeasuredTable, Measurements};

/// The power laws that were fitted to a table.
pub struct Growth {
    /// The column of team sizes.
    pub x: String,
    pub curves: Vec<GrowthCurve>,
    pub notes: Vec<Note>,
}

/// The power law of one column, for one group of rows that differ only in team size.
pub struct GrowthCurve {
    /// The column of values.
    pub y: String,
    /// Empty if the table has one curve.
    pub label: String,
    pub law: PowerLaw,
}

/// Fits a power law to each curve of the columns `amounts`. Returns `None` if there are no curves. A curve with too few
/// team sizes is left out with a note, and is an error if no other curve can be fitted.
pub fn fit(file: &SourceFile, columns: &Columns, amounts: &[String]) -> Result<Option<Growth>, Problems> {
    let mut growth = Growth { x: String::new(), curves: Vec::new(), notes: Vec::new() };
    let mut unfitted_curves = Vec::new();
    for amount in amounts {
        let table = read_amount(file, columns, amount)?;
        unfitted_curves.extend(growth.add_curves(table));
    }

    if growth.curves.is_empty() {
        return if unfitted_curves.is_empty() { Ok(None) } else { Err(table_problems(&file.path, unfitted_curves)) };
    }
    for TableProblem { label, message, .. } in unfitted_curves {
        // An empty label would leave a space at the start.
        let text = format!("{label} is left out: {message}").trim().to_owned();
        growth.notes.push(Note::warning("rows-left-out", text));
    }
    Ok(Some(growth))
}

/// Reads the table with the column `amount` as its measurements.
fn read_amount(file: &SourceFile, columns: &Columns, amount: &str) -> Result<MeasuredTable, Problems> {
    // The reader needs a kind of measurement. An amount is read as a throughput, because both are plain numbers.
    let kind = Some(MeasurementKind::Throughput);
    let amount_columns = Columns { y: Some(amount.to_owned()), kind, ..columns.clone() };
    MeasuredTable::read(file, &amount_columns).map_err(|unread| unread.problems)
}

impl Growth {
    /// Fits and adds the curves of one amount. Returns a problem for each curve that has too few team sizes.
    fn add_curves(&mut self, table: MeasuredTable) -> Vec<TableProblem> {
        let Measurements { x, y, curves, rows, .. } = table.measurements;
        self.add_notes(table.notes);

        let mut unfitted_curves = Vec::new();
        for (index, (full_label, sample)) in curves.into_iter().enumerate() {
            let context = &table.contexts[index];
            self.add_notes(Note::from_texts("general", &context.doubts));
            // If a single column of words identifies the curves, the label omits the column's title: `billing` is clear
            // without it, but a number would not be.
            let is_named_by_word = table.by.len() == 1 && context.name.starts_with(char::is_alphabetic);
            let label = if is_named_by_word { context.name.clone() } else { full_label };

            let mut sizes_and_amounts: Vec<(f64, f64)> = rows[index].iter().map(|row| (row.n, row.value)).collect();
            // A table of means or of weighted rows has no single measurements.
            if sizes_and_amounts.is_empty() {
                sizes_and_amounts.extend(sample.groups.iter().map(|group| (group.n, group.mean)));
                let text = "the power is fitted to the mean of each team size, without weights";
                self.add_notes(vec![Note::new("general", text)]);
            }

            match PowerLaw::fit(&sizes_and_amounts) {
                Some(law) => self.curves.push(GrowthCurve { y: y.clone(), label, law }),
                None => unfitted_curves.push(TableProblem {
                    label,
                    message: format!("fewer than 3 different {x} have {y} above 0"),
                    expected: "at least 3 team sizes".to_owned(),
                }),
            }
        }
        self.x = x;
        unfitted_curves
    }

    /// Adds the notes that are not there yet.
    fn add_notes(&mut self, notes: Vec<Note>) {
        for note in notes {
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
    }
}
