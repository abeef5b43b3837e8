//! Whether a scenario states how many requests or tasks arrive in a run.

use crate::scenario::syntax::node::Node;

/// The number of requests or tasks in a run, if the scenario states none.
pub(crate) const SHORT_RUN: usize = 100;

/// The two kinds of work that can keep arriving.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArrivalKind {
    /// The requests of a workflow.
    Load,
    /// The tasks of a generated stream.
    Stream,
}

impl ArrivalKind {
    /// Returns the key that sets the number of requests in a run.
    pub fn count_key(self) -> &'static str {
        match self {
            ArrivalKind::Load => "workload.requests.count",
            ArrivalKind::Stream => "workload.stream.tasks",
        }
    }

    /// Returns what the user calls a request.
    pub fn noun(self) -> &'static str {
        match self {
            ArrivalKind::Load => "request",
            ArrivalKind::Stream => "task",
        }
    }
}

/// What a document says about its arriving work.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StatedArrivals {
    pub(crate) kind: ArrivalKind,
    pub(crate) has_count: bool,
    /// True if all replications have the same arrivals.
    pub(crate) is_drawn_once: bool,
}

impl StatedArrivals {
    /// Returns `None` unless the document has a load or a generated stream.
    pub(in crate::scenario) fn in_document(root: &Node) -> Option<StatedArrivals> {
        let kind = if root.get("workload.requests").is_some() {
            ArrivalKind::Load
        } else if root.get("workload.stream").is_some() {
            ArrivalKind::Stream
        } else {
            return None;
        };
        Some(StatedArrivals {
            kind,
            has_count: root.get(kind.count_key()).and_then(Node::whole).is_some(),
            is_drawn_once: root.get("workload.draw").and_then(Node::text) == Some("once"),
        })
    }
}
