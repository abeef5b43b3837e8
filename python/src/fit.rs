//! `brooks fit` on a table in memory or in a file.

use std::path::PathBuf;

use brooks::Note;
use brooks::internal::experiment::measured_curves;
use brooks::internal::report;
use brooks::internal::report::laws::fit::table_json_and_notes;
use brooks::internal::scaling::MeasurementKind;
use brooks::internal::scaling::study::StudyOptions;
use brooks::internal::table::measurements::Columns;
use pyo3::exceptions::{PyOSError, PyValueError};
use pyo3::prelude::*;

use crate::errors::{InputKind, raise};
use crate::shelf::read_file;
use crate::work;

/// Parses the argument `kind`.
fn measurement_kind(kind: &str) -> PyResult<MeasurementKind> {
    let kinds =
        [MeasurementKind::Time, MeasurementKind::Throughput, MeasurementKind::Speedup, MeasurementKind::Response];
    let found = kinds.into_iter().find(|known| known.name() == kind);
    found.ok_or_else(|| PyValueError::new_err(format!("kind={kind}: expected time, throughput, speedup or response")))
}

/// Returns the JSON document of `brooks fit --format json`.
///
/// `rows` is JSON Lines; without it the file `name` is read.
#[pyfunction]
#[expect(clippy::too_many_arguments, reason = "the options of the command")]
pub(crate) fn fit(
    py: Python<'_>,
    name: String,
    rows: Option<Vec<u8>>,
    x: Option<String>,
    y: Option<String>,
    kind: Option<&str>,
    by: Vec<String>,
    weight: Option<String>,
    error: Option<&str>,
    law: Vec<String>,
    predict: Vec<f64>,
    seed: u64,
    resamples: u32,
    command: String,
) -> PyResult<String> {
    let power = match error {
        None => None,
        Some("same") => Some(0.0),
        Some("share") => Some(1.0),
        Some(other) => return Err(PyValueError::new_err(format!("error={other}: expected same or share"))),
    };

    if let Some(size) = predict.iter().find(|size| !(1.0..=1e9).contains(*size)) {
        return Err(PyValueError::new_err(format!("predict={size}: expected a team size from 1 to 1e9")));
    }
    let columns = Columns { x, y, kind: kind.map(measurement_kind).transpose()?, by, weight, power, decimal: None };
    let laws = measured_curves::laws(&law).map_err(|why| PyValueError::new_err(format!("law={why}")))?;
    let judge_all = !law.iter().any(|name| name.trim() == "all");
    let plan = StudyOptions { laws, judge_all, seed, resamples };

    let bytes = match rows {
        Some(bytes) => bytes,
        None => py
            .detach(|| read_file(&PathBuf::from(&name), measured_curves::MAX_BYTES as u64 + 1))
            .map_err(|error| PyOSError::new_err(format!("{name}: {error}")))?,
    };

    let fitted = work::run(py, 1, None, |_| {
        let file = measured_curves::unpacked(name, bytes)?;
        measured_curves::fit_table(&file, &columns, &plan, false)
    })?;
    let (fitted, notes) =
        table_json_and_notes(fitted.map_err(|problems| raise(py, &problems, InputKind::Table))?, predict);

    let mut document = report::document(Some(seed), &command);
    if let Some(document) = document.as_object_mut() {
        document.extend(fitted);
    }
    document["notes"] = notes.iter().map(Note::to_json).collect();
    Ok(document.to_string())
}
