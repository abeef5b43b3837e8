//! One agent's copy of a replicated log, as it is shown.

/// An entry of a replicated log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaEntry {
    /// The term of the lead that appended the entry.
    pub term: u32,
    pub text: String,
}

/// One agent's copy of a replicated log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaLog {
    pub entries: Vec<ReplicaEntry>,
    /// The number of entries that this agent has declared committed as the lead; 0 for any other agent.
    pub committed: usize,
}
