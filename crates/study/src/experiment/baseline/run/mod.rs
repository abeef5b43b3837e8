//! Compares two logged runs of one pool or team by their tasks. The rules are in tests/accuracy/details.md.
//!
//! The time of a run is tasks × calls per task × time of a call / mean concurrency. The time of a call belongs to the
//! provider, and the other factors to the program, so they are judged separately.
//!
//! | step | file |
//! |---|---|
//! | decide whether a log without ids is one run | `bare_log` |
//! | read a table as that of the baseline was read | `table_settings` |
//! | sum up the calls of each task | `tally`, into the types of `record` |
//! | count the input that repeats the replies of other tasks | `quotes` |
//! | pair the tasks that have no ids | `pairing` |
//! | estimate the change in each metric, and its noise | `estimate` |
//! | give each metric a verdict | `judge`, into the types of `comparison` |
//! | judge how a program ended, and its time before and after the calls | `outside_calls` |
//! | do so for each size of a series | `series_record`, `series` |

mod bare_log;
mod busy_machine;
mod comparison;
mod estimate;
mod judge;
mod outside_calls;
mod pairing;
mod queueing;
mod quotes;
mod record;
mod series;
mod series_record;
mod table_settings;
mod tally;

pub use bare_log::{holds_batch, looks_like_one_job};
pub use comparison::{CostBasis, ModelChange, RunComparison, RunDoubt, RunMetric, RunMetricKind};
pub use queueing::Queueing;
pub use record::RunRecord;
pub use series::{SeriesComparison, SizeComparison};
pub use series_record::{SeriesPoint, SeriesRecord, SizeRecord};
pub use table_settings::TableSettings;
