//! Worker pools: logs in which a fixed number of workers take independent tasks from a queue. The rules are in
//! docs/mechanisms/pools.md.
//!
//! A *slot* is one worker's capacity to run a task. A *stage* is a set of independent tasks, which waits for the stage
//! before it. A *refusal* is a call that failed with 429 or the like.
//!
//! | step | file |
//! |---|---|
//! | the importer of tables notes where the task ids are | `table_ids` |
//! | the runs of such a table are joined into one trace | `log` |
//! | its calls form tasks, stages and slots, or are not a pool | `stages` |
//! | its refusals may show a rate limit | `limit` |

mod limit;
mod log;
mod stages;
mod table_ids;

pub use limit::FittedLimit;
pub(in crate::trace) use limit::names_refusal;
pub use log::{PoolLog, PooledRequests};
pub(in crate::trace) use stages::FEWEST_TASKS;
pub use stages::{PoolCall, PoolStage, PoolTask, WorkerPool};
pub(in crate::trace) use table_ids::{IdPlace, StampSide, TableIds};
