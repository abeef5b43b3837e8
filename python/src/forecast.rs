//! `brooks.forecast`: runs the code of the command in this process.

use std::ffi::OsString;

use pyo3::exceptions::{PyOSError, PyValueError};
use pyo3::prelude::*;

use crate::errors::{InputKind, raise};

/// Returns the JSON document of `brooks forecast` with these arguments. `text` is a plan that is not in a file.
#[pyfunction]
pub(crate) fn forecast(py: Python<'_>, arguments: Vec<OsString>, text: Option<String>) -> PyResult<String> {
    let document = py.detach(|| brooks::internal::cli::forecast_with(&arguments, text.as_deref().map(str::as_bytes)));
    document.map(|document| document.to_string()).map_err(|problems| match problems.list() {
        [problem] if problem.code == "usage" => PyValueError::new_err(problem.message.clone()),
        [problem] if problem.code == "io" => PyOSError::new_err(problem.to_string()),
        _ => raise(py, &problems, InputKind::Scenario { lines: true }),
    })
}
