//! The keys `workload.workflow` and `roles`: the calls and tools of an agent framework as tasks. See
//! docs/mechanisms/workflows.md.

mod reader;
pub(super) mod runs;
mod source;
mod steps;

pub(crate) use reader::ResolvedWorkflow;
pub(super) use reader::{add_defaults, known_runs};
pub(crate) use runs::RecordedRuns;
pub(crate) use source::role_key;
