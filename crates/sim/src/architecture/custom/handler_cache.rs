//! A cache of the results of handlers and invariants during one exploration.
//!
//! The explorer brings an agent to the same state and event many times. Looking the answer up is faster than running
//! the handler, and guarantees that a path which is followed again leads to the same state.

#![expect(clippy::disallowed_types, reason = "the hash tables are never iterated")]

use std::collections::{HashMap, HashSet};

use crate::team::{AgentId, LocalState, ProtocolCommand, ProtocolMessage};

/// The number of inputs, from the start of the search, on which a handler is checked thoroughly for determinism.
const THOROUGH_INPUTS: usize = 100;
/// How often a handler runs on each of those first inputs.
const THOROUGH_TRIALS: usize = 16;
/// How often a handler runs on each later input.
const QUICK_TRIALS: usize = 2;

/// Everything that a handler's answer may depend on.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct HandlerInput {
    pub(super) agent: AgentId,
    pub(super) local: LocalState,
    /// The message or timer to handle; `None` for the start of the run or the completion of a task.
    pub(super) message: Option<ProtocolMessage>,
    /// The tasks that are done, one bit per task.
    pub(super) done: u64,
}

/// The result of a handler: the agent's next state, and the commands that the handler has issued.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct HandlerOutput {
    pub(super) local: LocalState,
    pub(super) commands: Vec<ProtocolCommand>,
}

/// An event whose handler waits for the outcome of a random draw.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct PendingEvent {
    /// The message or timer to handle; `None` for the start of the run or the completion of a task.
    pub(super) message: Option<ProtocolMessage>,
    /// The outcomes that the explorer has chosen for the handler's earlier draws.
    pub(super) outcomes: Vec<u32>,
}

/// The cached results of one exploration.
#[derive(Default)]
pub(super) struct HandlerCache {
    /// The answer to each input that a handler has seen so far.
    pub(super) by_input: HashMap<HandlerInput, HandlerOutput>,
    /// The combinations of states that satisfy the invariant. Each combination lists the state number of every agent.
    pub(super) valid_combinations: HashSet<Vec<u64>>,
}

impl HandlerCache {
    /// Returns how often to run a handler on a new input, to see whether the answer is always the same.
    pub(super) fn trials(&self) -> usize {
        if self.by_input.len() < THOROUGH_INPUTS { THOROUGH_TRIALS } else { QUICK_TRIALS }
    }
}
