//! Errors, hints and notes on a scenario.

pub(super) mod axis_notes;
pub(super) mod check;
pub(super) mod concepts;
pub(super) mod given_keys;
pub(super) mod hints;
pub(super) mod idle_mechanisms;
pub(super) mod job_kinds;
pub(super) mod lost_settings;
pub(super) mod mechanism_checks;
mod named_models;
pub(super) mod partial_profiles;
pub(super) mod recording_notes;
pub(super) mod scaled_output;
pub(super) mod team_checks;
pub(super) mod unused_keys;
