//! Workloads: tasks, task graphs, their measures, generators and task files.
//!
//! "L1" is this module's layer in the project: a module only builds on the layers below its own.

pub mod contention;
mod control;
pub mod discovery;
pub mod drawn;
pub mod generate;
pub mod graph;
pub mod limits;
pub mod measure;
pub mod order;
pub mod potential;
mod script;
pub mod serial;
mod shapes;
pub mod task;
pub mod unfolding;

pub use control::{PromptPrefix, Scope, ScriptPolicy, StepAction, StepControl, StepTimeout};
pub use discovery::Discovery;
pub use drawn::DrawnWork;
pub use generate::{CompiledGenerator, Generator};
pub use graph::builder::ScriptBuilder;
pub use graph::{GraphError, TaskGraph};
pub use limits::{GeneratorError, MAX_EDGES, MAX_TASKS};
pub use measure::{Count, Measure, Overlap};
pub use order::{TaskOrder, upward_ranks};
pub use potential::{ListedTask, PotentialWork, Repetition, Split};
pub(crate) use script::ScriptRequest;
pub use script::{Embeddings, ExpectedRequest, ExpectedStep, Script, ScriptOrigin, ScriptSlots, ScriptStep};
pub use shapes::{Direction, Free, drawn_size};
pub use task::{ArtifactId, RecordedCost, Task, TaskId, TaskSpec};
pub use unfolding::{BaseWork, Unfolding, UnfoldingWork};
