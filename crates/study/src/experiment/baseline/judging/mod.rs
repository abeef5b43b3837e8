//! Decides a check: what can be compared with the baseline, and whether the result passes.
//!
//! A [`Case`] is an input with its baseline. [`Case::judge`] simulates it, and returns a [`Verdict`]. The terms are:
//!
//! - The *curve* of a scenario is its simulated results at the points of its sweep.
//! - Its *claims* are its assertions. Its assertions and tolerances together are its *terms*, or its *contract*.
//! - A *recording* of an application holds requests, which consist of *steps* such as model calls. Two different
//!   recordings are compared step by step. That comparison then decides the check, and the curve is only shown.
//! - The recording of a pool or a team is a *run*. Two different runs are compared by their tasks, which also decide.
//! - The *model* of a baseline is the version of brooks's simulation model, not a language model.

mod case;
mod claims;
mod evasions;
mod gaps;
mod input;
mod judge;
mod leading;
mod refusal;
mod verdict;
mod widenings;

pub use case::Case;
pub use claims::Overrides;
pub use evasions::{Evasion, EvasiveEdit};
pub use input::{CheckedInput, InputOrigin, compare_recordings, price_lookup, prices_in, tolerances_of};
pub use judge::Judgement;
pub use refusal::Refusal;
pub use verdict::{Allowed, Reservation, Verdict, overall_of};
pub use widenings::{Widening, Widenings};
