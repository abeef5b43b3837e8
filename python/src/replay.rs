//! `brooks.replay`: runs the code of the command in this process.

use std::path::PathBuf;

use brooks::internal::cli::TraceArgs;
use pyo3::exceptions::PyOSError;
use pyo3::prelude::*;

use crate::errors::{InputKind, raise};

/// Returns the JSON document of `brooks replay` for a file or folder. `command` repeats it.
#[pyfunction]
pub(crate) fn replay(
    py: Python<'_>,
    path: PathBuf,
    columns: Option<String>,
    format: Option<String>,
    skip_bad: bool,
    prices: Option<PathBuf>,
    command: &str,
) -> PyResult<String> {
    let args = TraceArgs { traces: vec![path], from: format, skip_bad, columns, ..TraceArgs::default() };
    let document = py.detach(|| brooks::internal::cli::replayed(&args, prices, command));

    document.map(|document| document.to_string()).map_err(|problems| match problems.list() {
        [problem] if problem.code == "io" => PyOSError::new_err(problem.to_string()),
        _ => raise(py, &problems, InputKind::Scenario { lines: true }),
    })
}
