//! Notes as Python values.

use brooks::Note;
use pyo3::prelude::*;
use pyo3::types::{PyDict, PyList};

/// Returns a list of dicts with the keys that a note has in JSON.
pub(crate) fn to_dicts<'py>(py: Python<'py>, notes: &[Note]) -> PyResult<Bound<'py, PyAny>> {
    let list = PyList::empty(py);
    for note in notes {
        let dict = PyDict::new(py);
        dict.set_item("level", note.level().name())?;
        dict.set_item("code", note.code())?;
        dict.set_item("key", note.key())?;
        dict.set_item("text", note.text())?;
        list.append(dict)?;
    }
    Ok(list.into_any())
}
