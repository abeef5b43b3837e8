//! Recordings of attempts: runs in which each call tries one task, and is accepted, fails or conflicts. The rules are in
//! docs/model/attempts.md.
//!
//! `table` reads the log of a team, `native` reads a trace with a task list, and `log` holds what both find.

mod log;
mod native;
mod table;

pub use log::{AttemptLog, AttemptedTask, TaskAttempt};
pub use table::NotAttempts;
