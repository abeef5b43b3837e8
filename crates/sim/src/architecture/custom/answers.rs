//! What handlers and invariants have answered during one exploration.
//!
//! The explorer brings an agent to the same state and event many times. Looking the answer up is faster than running
//! the handler, and guarantees that a path which is followed again leads to the same state.

#![expect(clippy::disallowed_types, reason = "the hash tables are never iterated")]

use std::collections::{HashMap, HashSet};

use crate::team::{AgentId, LocalState, ProtocolCommand, ProtocolMessage};

/// How often the handlers run on each of the first new questions, and how many those are. Later ones run twice.
const THOROUGH: (usize, usize) = (16, 100);

/// Everything that a handler's answer may depend on.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct HandlerInput {
    pub(super) agent: AgentId,
    pub(super) local: LocalState,
    pub(super) message: Option<ProtocolMessage>,
    /// The tasks that are done, a bit each.
    pub(super) done: u64,
}

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Answer {
    pub(super) local: LocalState,
    pub(super) commands: Vec<ProtocolCommand>,
}

/// An event whose handler waits for the outcome of a random draw.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct OpenEvent {
    pub(super) message: Option<ProtocolMessage>,
    pub(super) outcomes: Vec<u32>,
}

#[derive(Default)]
pub(super) struct Answers {
    pub(super) known: HashMap<HandlerInput, Answer>,
    /// The numbers of all agents' states, for each combination that satisfies the invariant.
    pub(super) valid: HashSet<Vec<u64>>,
}

impl Answers {
    /// Returns how often to ask a new question, to see whether the answer is always the same.
    pub(super) fn trials(&self) -> usize {
        if self.known.len() < THOROUGH.1 { THOROUGH.0 } else { 2 }
    }
}
