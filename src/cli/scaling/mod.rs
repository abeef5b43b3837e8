//! The commands that sweep teams and compare them with the scaling laws.

pub(super) mod fit;
pub(super) mod infer_p;
pub(super) mod merge;
pub(super) mod new;
pub(super) mod new_job;
pub(super) mod report;
pub(super) mod sweep;
