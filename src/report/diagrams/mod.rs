//! Pictures of one run or one workload.

pub(super) mod space_time;
pub mod task_graph;
pub mod timeline;
pub(super) mod timeline_marks;
