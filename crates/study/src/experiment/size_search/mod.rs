//! The search for the best team size, which `sweep` and `optimal` share. docs/model/advice.md describes it for users.
//!
//! The search starts from the *grid*, the sizes that `agents: auto` stands for. It doubles the largest team while that
//! is worthwhile, and then halves each *gap* between two tried sizes that could hide a better team. A curve is *open* if
//! nothing in the job sets its size. It then gets a trade-off instead.
//!
//! `driver.rs` is the search, `steps.rs` compares the tried teams, and `curve_limits.rs` bounds larger ones. `in_sweep.rs`
//! simulates the teams as points of a sweep, and `optimal/search.rs` as candidates of a selection.

mod curve_limits;
mod driver;
mod in_sweep;
mod steps;
mod trade_off;
mod within_limits;

pub(crate) use curve_limits::CurveLimits;
pub(crate) use driver::{Growth, SizeSearch, Trials};
pub use in_sweep::{OpenContest, SearchOutcome, SearchedSweep};
pub(crate) use steps::{TriedSize, TriedTeams};
pub use trade_off::{AgentDemand, LongCalls, ShownSize, StatedCapacity, TradeOff};
pub(crate) use trade_off::{OPEN_SAVING, SMALLER_SHOWN};
pub use within_limits::{LimitStanding, LimitedContest, question_within};
