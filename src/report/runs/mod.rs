//! One run: its verdict, figures and limits, and the difference between two teams.

pub(crate) mod attribution;
pub(super) mod budget;
pub(crate) mod counts;
pub(crate) mod delay;
pub(super) mod diagnosed_run;
pub(super) mod law_line;
pub(super) mod losses;
mod opening;
pub(super) mod reached_limit;
pub(crate) mod run;
pub(super) mod run_verdict;
pub(crate) mod setting;
pub(super) mod token_parts;
pub mod witness;
