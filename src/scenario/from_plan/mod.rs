//! Turns a [`Plan`](crate::plan::Plan) into a scenario for coding agents.

mod document;
mod settings;
pub(super) mod workload_file;

pub(crate) use document::{PlanScenario, SETUPS, team_sizes};
pub use settings::{MinuteLimits, PlanSettings};
