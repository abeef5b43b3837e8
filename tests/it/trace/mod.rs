//! Tests of `src/trace`.

mod faults;
mod inspect_answers;
mod spans;
mod workflow;
