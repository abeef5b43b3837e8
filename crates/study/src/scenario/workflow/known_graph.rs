//! A graph of a workflow that was built earlier. Under load it can take tens of megabytes, so its variants share it.

use crate::workload::TaskGraph;

/// The key of the number of workers. It changes no step.
pub(in crate::scenario) const POOL: &str = "workload.requests.slots";

/// The first graph of another version of the workflow.
#[derive(Clone, Copy)]
pub(in crate::scenario) enum KnownGraph<'a> {
    /// The versions differ only in the number of workers.
    OtherPool(&'a TaskGraph),
    /// The versions may turn out to have equal tasks.
    Similar(&'a TaskGraph),
}
