//! Errors, hints and notes on a scenario.

pub(super) mod axis_notes;
pub(super) mod check;
pub(super) mod hints;
pub(super) mod mechanism_checks;
pub(super) mod recording_notes;
pub(super) mod team_checks;
pub(super) mod unused_keys;
