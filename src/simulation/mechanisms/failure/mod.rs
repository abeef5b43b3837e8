//! Ways to limit the damage of failures. Detecting them takes messages, so the detector is part of `coordination`.

mod breaker;
mod checkpoints;
mod hedging;

pub(super) use breaker::Breaker;
pub(super) use checkpoints::Checkpoints;
pub(super) use hedging::Hedging;
