//! The figures of a workflow that its entries do not show.

use crate::engine::Time;
use crate::workload::Embeddings;

/// The cost and the requests of one run of a workflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WorkflowTotals {
    /// The cost, as the bits of an `f64`. A float itself would keep logs from implementing `Eq`.
    pub(crate) cost_bits: u64,
    /// The embeddings that are billed, but are not steps.
    pub(crate) embeddings: Embeddings,
    /// The number of requests.
    pub requests: u32,
    /// The number of requests that failed.
    pub(crate) failed: u32,
    /// The number of correct steps done by program code. Code makes no errors, so the quality ignores these steps.
    pub(crate) unjudged: u32,
    /// The number of requests that were answered, but in which a loop was stopped by its limit on iterations.
    pub(crate) cut_off: u32,
    /// The number of requests that were answered with every step correct and no loop stopped by its limit.
    pub successful: u32,
    /// The mean duration of a request, from its arrival to its answer or failure.
    pub mean: Time,
    /// The mean duration of a request without its initial wait, when the limit on concurrent requests is reached.
    pub under_way: Time,
    /// The median duration of a request, from its arrival to its answer or failure.
    pub p50: Time,
    /// The 95th percentile of the duration of a request.
    pub p95: Time,
    /// The 99th percentile of the duration of a request.
    pub(crate) p99: Time,
}
