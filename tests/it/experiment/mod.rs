//! Tests of `crates/study/src/experiment`.

mod causes;
mod decisions;
mod grounds;
mod optimal;
mod pilots;
mod remedies;
mod retries;
mod serial_share;
mod streams;
mod sweeps;
