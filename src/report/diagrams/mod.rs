//! Pictures of one run or one workload.

pub(crate) mod call_lanes;
pub(crate) mod call_timeline;
mod critical_path;
mod lane_paint;
mod lanes;
pub(super) mod natural_order;
pub(crate) mod race;
pub(super) mod space_time;
mod step_tasks;
pub mod task_graph;
pub(crate) mod text_timeline;
pub mod timeline;
mod timeline_faults;
mod timeline_legend;
pub(super) mod timeline_marks;
