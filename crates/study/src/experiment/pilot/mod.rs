//! How many votes of which model or mix to use, according to a pilot.
//!
//! `estimate` predicts the accuracy of each vote, and `policy` chooses among them.

mod estimate;
mod policy;
mod sweep;

#[doc(hidden)]
pub use estimate::{RESAMPLES, VoteRow};
#[doc(hidden)]
pub use policy::{POINT, VoteAdvice};
#[doc(hidden)]
pub use sweep::PilotSweep;
