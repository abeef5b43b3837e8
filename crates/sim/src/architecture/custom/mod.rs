//! Protocols with their own state, messages and invariants.

mod context;
mod handler_cache;
mod hosted;
mod parameters;
mod protocol;
mod random;
mod tables;

pub use context::AgentContext;
pub use hosted::Hosted;
pub use parameters::Parameters;
pub use protocol::{AgentEvent, Protocol, ProtocolResult};
pub use random::AgentRandom;
