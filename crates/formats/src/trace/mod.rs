//! Recorded runs. Every recording and every simulated run becomes a [`Trace`].
//!
//! | to | look in |
//! |---|---|
//! | replay a recorded run through the engine | [`replay`] |
//! | turn a framework's recording into a graph of calls | `workflow` |
//! | recognise the log of a worker pool | `pool` |
//! | count the attempts, failures and conflicts of a run | `attempts` |
//! | read and write the native format | [`native`] |
//! | read a recording of any format | `read` |
//! | turn the events of `brooks record` into its file | `recorder` |
//! | group the runs of a program by their stated sizes | `series` |
//! | account for every row of a recording | `ledger` |
//! | import other formats | [`import`]: one importer per file or folder, and the registry [`IMPORTERS`](import::IMPORTERS) |
//! | write other formats | [`export`] |

mod activity;
pub mod attempts;
pub mod bill;
mod billed_calls;
pub mod builder;
pub mod call_totals;
pub mod check;
mod embeddings;
pub mod export;
mod formats;
mod from_run;
mod hints;
pub mod import;
mod leads;
pub mod ledger;
pub mod model;
mod names;
pub mod native;
mod person_time;
pub mod pool;
mod quota_sample;
pub mod read;
mod rejection;
pub mod replay;
mod run_classes;
mod run_events;
mod run_files;
mod run_start;
mod run_steps;
mod run_times;
pub mod series;
mod span_tree;
mod stated;
pub mod summary;
pub(crate) mod usage;
mod vocabulary;
mod work;
pub mod workflow;

pub use crate::calls::maker;
pub use activity::{AgentActivity, AgentLifetime, time_split};
pub use bill::Bill;
pub use billed_calls::{BillCheck, BilledCalls, ModelUse};
pub use builder::Builder;
pub use formats::{Format, records_coding_agent};
pub use from_run::RunFacts;
pub use leads::Leadership;
pub use model::{
    Class, Extra, FileUse, Header, Name, Names, Operation, Outcome, Quality, TaskNote, TaskNoteKind, Trace, TraceAgent,
    TraceSource, TraceStep, TraceTask, TraceTest, Usage,
};
pub use person_time::time_for_persons;
pub use quota_sample::QuotaSample;
pub use rejection::{Rejection, has_conflicts};
pub use run_start::SharedStart;
pub use stated::{StatedAndRead, StatedRest};
pub use summary::TraceSummary;
pub use usage::{ServiceTier, TokenUsage, tier_factor};
pub use work::{RecordedWork, work_of};
