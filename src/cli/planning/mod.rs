//! The commands that plan a coding job.

pub(super) mod forecast;
pub(super) mod git_history;
pub(super) mod plan;
