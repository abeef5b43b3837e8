//! The metrics of a request, and the load that requests put on what they share. Each task of a stream is a request.
//!
//! | file | job |
//! |---|---|
//! | `metric` | the names of the metrics, and a value with its interval |
//! | `exact` | which metrics follow from the probabilities of a handwritten workflow |
//! | `histogram` | the times of all requests, in bounded memory |
//! | `sample` | the requests of many runs, and the metrics that are pooled from them |
//! | `known_work` | the correction of sampled times by the exact mean work |
//! | `step_use` | what the steps of a workflow use, as written or as simulated |
//! | `demand` | the requests a minute that each pool, tool, server and rate limit sustains |
//! | `load` | the use of the tightest of them, and whether the times have settled, as the row of a sweep stores them |
//! | `point` | the load and the overload of a stream or a workflow at one point |
//! | `run_length` | how long the runs of work that keeps arriving must be |
//! | `long_runs` | the budget of those runs, and how many are made |
//! | `steady` | the metrics of a row in the steady state, and the warning on a stated count |
//! | `search` | the fewest workers or agents that meet a response time |

mod demand;
mod exact;
mod histogram;
mod known_work;
mod load;
mod long_runs;
mod metric;
mod point;
mod run_length;
mod sample;
mod search;
mod steady;
mod step_use;

pub use demand::{Bottleneck, Demand, LimitUse, PoolTime};
pub(crate) use exact::exact_work;
pub use exact::{exact, needed_runs, undersampled_step};
pub use histogram::BATCHES;
pub(crate) use known_work::KnownWork;
pub(crate) use load::CLEAR_EXCESS;
pub use load::{LOAD_COLUMNS, Load, MAX_FAILED_SHARE, STEADY_COLUMN, Steadiness};
pub use long_runs::FIRST_LONG_RUNS;
pub(crate) use long_runs::{LongRunBudget, with_warm_up};
pub use metric::{Estimate, RequestMetric};
pub(crate) use point::RequestPoint;
pub use point::open_ended_kind;
pub(crate) use run_length::RunLength;
pub use sample::RequestSample;
pub use search::{ResponseGoal, ResponseSearch, SearchedSizes, SizeOutcome, TriedSize};
pub(crate) use steady::{LongRuns, RunState, is_steady_metric};
