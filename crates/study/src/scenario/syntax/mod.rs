//! The text of a scenario: its YAML tree, the paths into it, and the notations of values.

pub(super) mod backoff;
pub(super) mod commas;
pub(super) mod digit_groups;
pub(super) mod distribution;
pub(super) mod node;
pub(super) mod path;
pub(super) mod read;
pub(super) mod serial_share;
pub(super) mod short_paths;
pub(super) mod shorthands;
pub(super) mod step_paths;
pub(super) mod typed_numbers;
pub(super) mod write;
