//! Tests of `crates/sim/src/simulation`.

mod conflict_window;
mod habits;
mod hard_tasks;
mod job_kinds;
mod loads;
mod panels;
mod servers;
mod waking;
