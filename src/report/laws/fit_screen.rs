//! The screen of `brooks fit` as data, for a front end with its own layout.

use serde_json::{Value, json};

use crate::experiment::growth;
use crate::experiment::measured_curves::{self, FittedTable, MeasuredCurves};
use crate::problem::{Note, Problems};
use crate::report::document::{Detail, Report};
use crate::report::laws::fit::{FitReport, PrintedFit};
use crate::report::laws::fit_overview::warnings_of;
use crate::report::laws::fit_picture;
use crate::report::laws::growth::GrowthReport;
use crate::report::laws::infer_p::{TwoSizes, TwoTimes};
use crate::scaling::study::StudyOptions;
use crate::table::SourceFile;
use crate::table::measurements::{Columns, MeasuredTable};

/// Fits a table, and returns the screen with its chart, its notes and the `command` that repeats it.
///
/// # Errors
///
/// If the table cannot be read, or none of its curves can be fitted.
pub fn to_json(file: &SourceFile, options: &StudyOptions, command: &str) -> Result<Value, Problems> {
    let columns = Columns::default();
    let table = MeasuredTable::read(file, &columns).map_err(|unread| unread.problems)?;

    let mut screen = if let Some(growth) = growth::fit(file, &columns, &table.amounts)? {
        let report = GrowthReport { growth: &growth, predict: &[], command };
        let mut screen = screen_of(&report, &growth.notes);
        screen["chart"] = report.to_svg().into();
        screen
    } else if let Some(times) = TwoTimes::from_table(&table) {
        let column = &table.measurements.x;
        let mut screen = screen_of(&TwoSizes { times, column, predict: &[] }, &table.notes);
        screen["warnings"] = table.contexts.iter().flat_map(|context| warnings_of(context, column)).collect();
        screen
    } else {
        screen_of_laws(measured_curves::fit_read(&file.path, table, columns.power, options, false)?, options.seed)
    };
    screen["command"] = command.into();
    Ok(screen)
}

/// The `seed` is that of the bootstrap.
fn screen_of_laws(table: FittedTable, seed: u64) -> Value {
    let MeasuredCurves { x, y, curves, .. } = table.measured;
    let answer = PrintedFit { fit: &FitReport { x, y, curves, predict: Vec::new() }, layout: &table.layout };

    let mut screen = screen_of(&answer, &table.layout.notes);
    if let Some(chart) = fit_picture::of_answer(&answer, seed, false) {
        screen["chart"] = chart.to_html().into();
    }
    screen
}

fn screen_of(report: &dyn Report, notes: &[Note]) -> Value {
    let mut screen = report.document(Detail::FRONT_END).to_front_end();
    screen["notes"] = notes.iter().map(Note::text).collect();
    for key in ["assumed", "warnings", "pictures"] {
        screen[key] = json!([]);
    }
    screen
}
