//! The `brooks` command that the wheel installs.

use std::ffi::OsString;
use std::io::Write as _;

use pyo3::prelude::*;

/// Runs a command line, program name first, and returns its exit code. A process can call it once.
#[pyfunction]
pub(crate) fn run_command(py: Python<'_>, arguments: Vec<OsString>) -> u8 {
    let code = py.detach(|| brooks::internal::cli::main_with(arguments));
    // Python does not flush Rust's buffer when it exits. The command has already reported write errors.
    let _ = std::io::stdout().flush();
    code
}
