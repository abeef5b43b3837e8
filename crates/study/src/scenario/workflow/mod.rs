//! The keys `workload.workflow`, `roles` and `tools`: the calls and tools of an agent framework as tasks. See
//! docs/annex/workflows.md.

mod changes;
mod design;
pub(super) mod known_graph;
mod names;
mod prices;
mod reader;
mod resolved;
mod roles;
pub(super) mod runs;
mod sample_size;
mod sharing;
mod slots;
mod source;
mod totals;

pub(crate) use changes::role_key;
pub use names::NamedStep;
pub(super) use prices::price_table;
pub(super) use reader::{add_defaults, known_runs};
pub(crate) use resolved::MAX_LOAD_STEPS;
pub use resolved::ResolvedWorkflow;
pub(crate) use resolved::SharedSteps;
pub use runs::RecordedRuns;
pub use sample_size::RareStep;
pub(crate) use sample_size::SampleSize;
pub use sharing::ModelSharing;
pub(crate) use sharing::is_hosted;
pub use totals::{PromptJump, StepTotal, StepTotals};
