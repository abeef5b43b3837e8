//! Worker pools: logs in which a fixed number of workers, possibly one, work through independent items. The rules are
//! in docs/how-to/calls.md and docs/model/pools.md.
//!
//! An *item* is a unit of the job, such as a document. A *slot* is one worker's capacity, and a *task* is the calls for
//! which an item holds a slot. A *stage* is a set of tasks that waits for the stage before it. A *refusal* is a call
//! that failed with 429 or the like.
//!
//! | step | file |
//! |---|---|
//! | the importer asks once whether a table is a pool | `decision` |
//! | the values of its columns give the items and the workers | `labels` |
//! | its times give the form and the slots | `forms`, with `tasks`, `slots` and `barriers` |
//! | its tokens may show that tasks depend on each other | `prompts` |
//! | the decision is kept in the header of the first run | `stored` |
//! | the runs are joined into one trace | `joining`, for `log` |
//! | that trace is divided into stages and slots | `stages` |
//! | its calls may show a limit of the provider | `limit` |
//! | an older trace lacks the decision | `migration` |
//!
//! A file of `brooks record` states its items and threads, so `recorded` takes the place of `decision`. Such a file also
//! has `links` between its calls, `stated_limits`, and perhaps a `stated_size`.

mod barriers;
mod decision;
mod forms;
mod joining;
mod labels;
mod limit;
mod links;
mod log;
mod migration;
mod prompts;
mod recorded;
mod slots;
mod stages;
mod stated_limits;
mod stated_size;
mod stored;
mod tasks;

pub(in crate::trace) use decision::{CallTable, Decision};
pub(in crate::trace) use labels::{LabelColumn, LabelUse, may_hold_labels};
pub use limit::FittedLimit;
pub(in crate::trace) use limit::names_refusal;
pub(in crate::trace) use links::Links;
pub use log::PoolLog;
pub(in crate::trace) use recorded::{RecordedProgram, store_recorded_pool};
pub use stages::{PoolStage, WorkerPool};
pub use stated_limits::{LimitUnit, StatedLimit};
pub use stated_size::SlotsPerWorker;
pub(in crate::trace) use stored::{Joining, LabelSource, RECORDER_FORMAT, StampSide, StatedKind, TablePool};
pub use stored::{PoolDoubt, PoolForm, RecordedFacts, TaskOrder};
pub(in crate::trace) use tasks::{FEWEST_TASKS, is_independent_call};
pub use tasks::{PoolCall, PoolTask, is_refusal};
