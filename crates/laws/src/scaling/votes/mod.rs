//! Votes and retries on tasks of unequal difficulty.

pub mod shared_difficulty;
pub mod vote_mixture;
