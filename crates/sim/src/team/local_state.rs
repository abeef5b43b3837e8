//! Memory of an agent within a protocol: a few words, which narration and observers can show.

use crate::team::AgentId;

/// Local state of an agent. A protocol uses the words that it needs; all are empty at the start of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct LocalState {
    /// Current term or ballot.
    pub term: u32,
    /// Current round or phase.
    pub round: u32,
    /// Lead whom the agent follows.
    pub leader: Option<AgentId>,
    /// Agent for whom it has voted in the current term.
    pub vote: Option<AgentId>,
    /// Value that it holds, proposes or has accepted.
    pub value: u64,
    /// Term or ballot of that value.
    pub value_term: u32,
    /// Set of agents or tasks, one bit each: votes that have arrived, peers that are suspected.
    pub set: u64,
    /// Further numbers of a protocol.
    pub numbers: [u32; 4],
}
