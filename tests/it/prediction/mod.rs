//! Tests of `src/prediction`.

mod applications;
mod shared_servers;
mod workflow_sweeps;
