//! The readers of `workload`.

pub(super) mod graph_errors;
pub(super) mod recorded_work;
pub(super) mod stated_times;
pub(super) mod task_names;
pub(super) mod task_times;
pub(super) mod unfolding;
pub(super) mod workload;
