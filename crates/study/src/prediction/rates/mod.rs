//! Learns the latency, the error rate and the conflict probability from recordings of attempts, and simulates the core
//! model with them. See docs/model/attempts.md.
//!
//! | step | file |
//! |---|---|
//! | estimate a probability with its interval | `probability` |
//! | count the attempts | `estimate` |
//! | find the prices | `prices` |
//! | build the scenario, and check it against the recording | `job` |
//! | give each simulated time a likely range | `ranges` |

mod estimate;
mod job;
mod prices;
mod probability;
mod ranges;

pub(crate) use estimate::learn;
pub use estimate::three_digits;
pub(crate) use job::{check_profile, notes, scenario};
pub(crate) use prices::fit_stated_costs;
pub use ranges::chance_of_being_faster;
pub(crate) use ranges::likely_times;
