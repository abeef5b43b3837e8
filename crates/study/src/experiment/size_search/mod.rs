//! The search for the best team size, which `sweep` and `optimal` share. docs/model/advice.md describes it for users.
//!
//! The search starts from the *grid*, the sizes that `agents: auto` stands for. It doubles the largest team while that
//! is worthwhile, and then halves each *gap* between two tried sizes that could hide a better team.
//!
//! `steps.rs` decides which teams to try next, and simulates nothing. `in_sweep.rs` follows those steps for a sweep, and
//! `optimal/search.rs` does so for a selection.

mod in_sweep;
mod steps;

pub use in_sweep::SearchedSweep;
pub(crate) use steps::{Growth, SizeContest, TriedSize};
