//! Closed forms against which the simulator is tested.

pub(crate) mod error_propagation;
pub(crate) mod order_statistics;
pub(crate) mod queueing;
pub(crate) mod voting;
