//! The process and its terminal: arguments, output, progress and signals.

pub(super) mod arguments;
pub(super) mod console;
pub(super) mod interrupt;
pub(super) mod note_log;
pub(super) mod progress;
pub(super) mod safe_output;
pub(super) mod status_line;
