//! The commands that read real runs.

pub(super) mod analyze;
pub(super) mod calibrate;
pub(super) mod calibrate_summary;
pub(super) mod import;
mod lone_durations;
pub(super) mod record;
pub(super) mod rehearse;
pub(super) mod replay;
pub(super) mod trace_format;
pub(super) mod validate;
