//! The process and its terminal: arguments, output, progress and signals.
//!
//! `progress` draws the bars, and `status_line` the spinner before and after them. `safe_output` escapes what is printed.

pub(super) mod arguments;
pub(super) mod console;
pub(super) mod interrupt;
pub(super) mod long_wait;
pub(super) mod note_log;
pub(super) mod progress;
pub(super) mod safe_output;
pub(super) mod status_line;
