//! The figures of a workflow that its entries do not show.

use crate::engine::Time;

/// The cost and the requests of one run of a workflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WorkflowTotals {
    /// The bits of an `f64`, since logs implement `Eq`.
    pub(crate) cost_bits: u64,
    pub(crate) requests: u32,
    pub(crate) failed: u32,
    /// The right steps that do not count toward the quality.
    pub(crate) unjudged: u32,
    /// The median and the 95th percentile of the time from an arrival to the answer or the failure.
    #[doc(hidden)]
    pub p50: Time,
    #[doc(hidden)]
    pub p95: Time,
}
