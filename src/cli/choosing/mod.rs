//! The commands that choose between teams.

pub(super) mod compare;
pub(super) mod compare_args;
pub(super) mod compare_designs;
pub(super) mod compare_timeline;
pub(super) mod diff;
pub(super) mod optimal;
pub(super) mod optimal_args;
