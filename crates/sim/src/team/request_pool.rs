//! Requests that run a workflow side by side.

use std::sync::Arc;

use crate::team::Agent;

/// The concurrency of each request, and the agents that all requests share.
///
/// The scenario's team is the team of one request. The kernel gets enough agents for all requests, and wakes an agent
/// only when the others are busy.
#[derive(Clone, Debug)]
pub struct RequestPool {
    /// The number of agents that one request may use at a time.
    pub slots: u32,
    /// The agents of all requests together.
    pub agents: Arc<[Agent]>,
    /// The mean seconds between two arrivals, for reports. The graph holds the arrivals.
    pub interarrival: f64,
}

impl PartialEq for RequestPool {
    fn eq(&self, other: &RequestPool) -> bool {
        (self.slots, self.agents.len()) == (other.slots, other.agents.len())
    }
}
