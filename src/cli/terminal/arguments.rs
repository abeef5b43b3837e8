//! The arguments of this process, which reports quote so that a result can be repeated.

use std::ffi::OsString;
use std::sync::OnceLock;

static ARGUMENTS: OnceLock<Vec<OsString>> = OnceLock::new();

/// Sets the arguments, program name first. Returns false if they were set before.
pub(in crate::cli) fn set(arguments: Vec<OsString>) -> bool {
    ARGUMENTS.set(arguments).is_ok()
}

/// Returns the arguments, program name first.
pub(in crate::cli) fn all() -> impl Iterator<Item = OsString> {
    ARGUMENTS.get_or_init(|| std::env::args_os().collect()).iter().cloned()
}
