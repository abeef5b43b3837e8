//! Turns a [`Plan`](crate::plan::Plan) into a scenario for coding agents.

mod document;
mod quota;
pub(crate) mod rewrite;
mod settings;
mod task_size;
pub(super) mod workload_file;

pub(crate) use document::{PlanScenario, SETUPS, team_sizes};
pub use quota::Quota;
pub(crate) use settings::{CI, REVIEW};
pub use settings::{MinuteLimits, PlanSettings, SharedFiles};
pub(crate) use task_size::median_share;
