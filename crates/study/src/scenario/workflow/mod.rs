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
#[doc(hidden)]
pub use names::NamedStep;
pub(super) use reader::{add_defaults, known_runs};
pub(crate) use resolved::MAX_LOAD_STEPS;
#[doc(hidden)]
pub use resolved::ResolvedWorkflow;
pub(crate) use resolved::SharedSteps;
#[doc(hidden)]
pub use runs::RecordedRuns;
#[doc(hidden)]
pub use sample_size::RareStep;
pub(crate) use sample_size::SampleSize;
#[doc(hidden)]
pub use sharing::ModelSharing;
pub(crate) use sharing::is_hosted;
#[doc(hidden)]
pub use totals::{PromptJump, StepTotal, StepTotals};
