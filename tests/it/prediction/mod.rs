//! Tests of `crates/study/src/prediction`.

mod applications;
mod shared_servers;
mod subagents;
mod workflow_sweeps;
