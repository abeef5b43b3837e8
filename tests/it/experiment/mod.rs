//! Tests of `crates/study/src/experiment`.

mod assumptions;
mod causes;
mod decisions;
mod grounds;
mod measured;
mod measured_advice;
mod named_teams;
mod optimal;
mod paper;
mod pilots;
mod recorded_sizes;
mod remedies;
mod response_time;
mod retries;
mod serial_share;
mod stacks;
mod streams;
mod sweeps;
