//! Tests of `src/experiment`.

mod causes;
mod decisions;
mod optimal;
mod pilots;
mod remedies;
mod sweeps;
