//! Turns a [`Plan`](crate::plan::Plan) into a scenario for coding agents.

mod document;
mod minute_limits;
mod quota;
pub(crate) mod rewrite;
mod settings;
mod task_size;
pub(super) mod workload_file;

pub(crate) use document::{PlanScenario, SETUPS, team_sizes};
pub use minute_limits::MinuteLimits;
pub use quota::Quota;
pub(crate) use settings::{CI, REVIEW};
pub use settings::{PlanSettings, SharedFiles};
pub(crate) use task_size::median_share;
