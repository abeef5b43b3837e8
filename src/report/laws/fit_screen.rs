//! The screen of `brooks fit` as data, for a front end with its own layout.

use serde_json::{Value, json};

use crate::experiment::measured_curves::{FittedTable, MeasuredCurves};
use crate::problem::Note;
use crate::report::document::{Detail, Report};
use crate::report::laws::fit::{FitReport, PrintedFit};
use crate::report::laws::fit_picture;

/// Returns the screen with its chart and notes. The `seed` is that of the bootstrap.
pub fn to_json(table: FittedTable, seed: u64) -> Value {
    let MeasuredCurves { x, y, curves, .. } = table.measured;
    let answer = PrintedFit { fit: &FitReport { x, y, curves, predict: Vec::new() }, layout: &table.layout };

    let mut screen = answer.document(Detail::FRONT_END).to_front_end();
    if let Some(chart) = fit_picture::of_answer(&answer, seed, false) {
        screen["chart"] = chart.to_html().into();
    }
    screen["notes"] = table.layout.notes.iter().map(Note::text).collect();
    for key in ["assumed", "warnings", "pictures"] {
        screen[key] = json!([]);
    }
    screen
}
