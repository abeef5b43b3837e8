//! A dropped table of timings gets the answer of `brooks fit`.

use brooks::internal::experiment::measured_curves;
use brooks::internal::report::laws::fit_screen;
use brooks::internal::scaling::study::StudyOptions;
use brooks::internal::table::SourceFile;
use serde_json::{Value, json};

use crate::command::path_argument;
use crate::failure::Failure;

/// Fits the laws to a table. The `others` are the dropped files before it.
pub(crate) fn answer(table: &SourceFile, others: &[SourceFile]) -> Result<Value, Failure> {
    let options = StudyOptions {
        laws: measured_curves::laws(&["all".to_owned()])?,
        judge_all: false,
        seed: measured_curves::SEED,
        resamples: measured_curves::RESAMPLES,
    };
    let command = format!("brooks fit {}", path_argument(&table.path));
    let screen = fit_screen::to_json(table, &options, &command)?;

    let unused: Vec<&str> = others.iter().map(|file| file.path.as_str()).collect();
    Ok(json!({ "plan": null, "input": table.path, "unused": unused, "options": [], "graph": "", "screen": screen }))
}
