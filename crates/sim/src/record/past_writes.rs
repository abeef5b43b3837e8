//! Remembers who wrote an artifact and when, in order to count concurrent writes.

use crate::engine::Time;
use crate::team::AgentId;

/// A write that has been committed.
#[derive(Clone, Copy, Debug)]
pub(super) struct PastWrite {
    pub(super) at: Time,
    pub(super) agent: AgentId,
}

/// One list of writes for each artifact that was rewritten, oldest first. The lists are reused from run to run.
#[derive(Clone, Debug, Default)]
pub(super) struct PastWrites {
    lists: Vec<Vec<PastWrite>>,
    /// The number of lists that this run uses.
    used: usize,
}

impl PastWrites {
    pub(super) fn clear(&mut self) {
        self.used = 0;
    }

    /// Starts an empty list, and returns its number.
    pub(super) fn new_list(&mut self) -> u32 {
        match self.lists.get_mut(self.used) {
            Some(list) => list.clear(),
            None => self.lists.push(Vec::new()),
        }
        self.used += 1;
        self.used as u32 - 1
    }

    pub(super) fn push(&mut self, list: u32, write: PastWrite) {
        self.lists[list as usize].push(write);
    }

    /// Counts the writes in a list that agents other than `agent` made after `start`.
    pub(super) fn count_by_others(&self, list: u32, agent: AgentId, start: Time) -> u32 {
        let writes = &self.lists[list as usize];
        let first = writes.partition_point(|write| write.at <= start);
        writes[first..].iter().map(|write| u32::from(write.agent != agent)).sum()
    }
}
