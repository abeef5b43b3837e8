//! Crashes, and ways to limit their damage. Detecting them takes messages, so the detector is part of `coordination`.

mod breaker;
mod checkpoints;
mod crashes;
mod hedging;

pub(super) use breaker::Breaker;
pub(super) use checkpoints::Checkpoints;
pub(super) use crashes::Crashes;
pub(super) use hedging::Hedging;
