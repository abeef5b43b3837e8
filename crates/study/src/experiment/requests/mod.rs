//! The figures of a request, and the load that requests put on what they share. Each task of a stream is a request.
//!
//! | file | job |
//! |---|---|
//! | `figure` | the names of the figures, and a value with its interval |
//! | `exact` | which figures follow from the probabilities of a handwritten workflow |
//! | `histogram` | the times of all requests, in bounded memory |
//! | `sample` | the requests of many runs, and the figures that are pooled from them |
//! | `known_work` | the correction of sampled times by the exact mean work |
//! | `step_use` | what the steps of a workflow use, as written or as simulated |
//! | `demand` | the requests a minute that each pool, tool, server and rate limit sustains |
//! | `load` | the use of the tightest of them, as the row of a sweep stores it |

mod demand;
mod exact;
mod figure;
mod histogram;
mod known_work;
mod load;
mod sample;
mod step_use;

pub use demand::{Bottleneck, Demand, LimitUse, PoolTime};
pub(crate) use exact::exact_work;
pub use exact::{exact, needed_runs, undersampled_step};
pub use figure::{Estimate, RequestFigure};
pub use histogram::BATCHES;
pub(crate) use known_work::KnownWork;
pub(crate) use load::CLEAR_EXCESS;
pub use load::{LOAD_COLUMNS, Load, MAX_FAILED_SHARE};
pub use sample::RequestSample;
