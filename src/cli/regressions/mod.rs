//! The commands that catch regressions in CI.

pub(super) mod baseline;
pub(super) mod baseline_input;
pub(super) mod check;
mod logged_run;
mod series_input;
mod timings_detection;
mod timings_input;
mod unrecorded;
