//! How many votes of which model or mix to use, according to a pilot.
//!
//! `estimate` predicts the accuracy of each vote, and `policy` chooses among them.

mod estimate;
mod policy;
mod sweep;

pub use estimate::{RESAMPLES, VoteRow};
pub use policy::{POINT, VoteAdvice};
pub use sweep::PilotSweep;
