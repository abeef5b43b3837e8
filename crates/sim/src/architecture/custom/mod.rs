//! Protocols with their own state, messages and invariants.

mod answers;
mod context;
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
