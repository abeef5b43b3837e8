//! Votes and retries on tasks of unequal difficulty.

#[doc(hidden)]
pub mod shared_difficulty;
#[doc(hidden)]
pub mod vote_mixture;
