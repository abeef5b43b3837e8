//! One run. A valid scenario goes in and entries come out. A run always ends with an
//! [`Ending`](crate::record::Ending), never with an error or a panic.
//!
//! One step reads top down: `run` fires an event, `pacing` says who may decide, `start` turns a decision into an
//! attempt, `lifecycle` moves it along and finishes it, and `commit` accepts or rejects its tasks. Everything optional
//! is in `mechanisms`. docs/reference/ARCHITECTURE.md explains the design.

#![expect(clippy::inline_always, reason = "one step passes through many small functions")]

mod api;
mod attempt;
mod billing;
mod commit;
mod compiled_profile;
mod context;
mod difficulty;
mod event;
pub mod explorer;
mod fingerprint;
mod inspection;
mod invariants;
mod lifecycle;
mod mechanisms;
mod model;
mod pacing;
mod packed_tasks;
mod progress;
mod run;
pub mod scenario;
mod sizing;
mod slab;
mod start;
mod wait_sets;
mod waits;
mod world;

pub use inspection::inspect;
pub use progress::FUTILE_ATTEMPTS;
pub use run::Simulator;
pub use scenario::{DependencyCheck, GraphSource, Limits, Pacing, Scenario};

use crate::record::{Metrics, Stats};

/// Runs one replication of a scenario under its own architecture and returns its metrics.
pub fn simulate(scenario: &Scenario, replication: u64) -> Metrics {
    let scenario = &*scenario.of_replication(replication);
    Simulator::new(scenario).measure(replication, &mut Stats::new(scenario.team_prices()), &|| false)
}
