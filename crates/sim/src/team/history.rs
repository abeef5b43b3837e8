//! Histories of reads and writes, and the consistency models that they can satisfy.

use std::collections::BTreeSet;

use crate::engine::cycles::first_cycle;
use crate::team::agent::AgentId;

/// The reads and writes of one shared value, as a single observer saw them begin and end.
///
/// ```
/// use brooks_sim::team::{AgentId, History};
///
/// let mut history = History::new("open");
/// history.begin_write(AgentId::new(0), "done");
/// history.end_write(AgentId::new(0));
/// history.begin_read(AgentId::new(1));
/// history.end_read(AgentId::new(1), "open");
///
/// assert!(history.reads_own_writes());
/// assert!(!history.is_linearizable());
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct History {
    initial: String,
    operations: Vec<Operation>,
    /// The number of beginnings and ends so far, which serves as the clock.
    moments: u32,
}

/// A read or a write in a [`History`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    pub agent: AgentId,
    pub is_write: bool,
    /// The value written or returned. A read has none until it ends.
    pub value: Option<String>,
    pub begin: u32,
    pub end: Option<u32>,
}

impl Operation {
    /// Returns true if this operation ended before `other` began.
    fn precedes(&self, other: &Operation) -> bool {
        self.end.is_some_and(|end| end < other.begin)
    }
}

impl History {
    /// Starts a history with the value that a read returns before any write.
    pub fn new(initial: &str) -> History {
        History { initial: initial.to_owned(), operations: Vec::new(), moments: 0 }
    }

    /// Records that an agent begins to write `value`.
    ///
    /// # Panics
    ///
    /// If the agent's previous operation has not ended.
    pub fn begin_write(&mut self, agent: AgentId, value: &str) {
        self.begin(agent, Some(value.to_owned()));
    }

    /// Records that an agent begins to read.
    ///
    /// # Panics
    ///
    /// If the agent's previous operation has not ended.
    pub fn begin_read(&mut self, agent: AgentId) {
        self.begin(agent, None);
    }

    /// Records that an agent's write is acknowledged.
    ///
    /// # Panics
    ///
    /// If the agent is not writing.
    pub fn end_write(&mut self, agent: AgentId) {
        self.end(agent, true);
    }

    /// Records that an agent's read returns `value`.
    ///
    /// # Panics
    ///
    /// If the agent is not reading.
    pub fn end_read(&mut self, agent: AgentId, value: &str) {
        self.end(agent, false).value = Some(value.to_owned());
    }

    /// Returns true if every operation could have taken effect at one instant between its beginning and its end.
    ///
    /// A write that has not ended may have taken effect or not. The time grows exponentially with the number of
    /// operations that overlap.
    pub fn is_linearizable(&self) -> bool {
        let mut placed = vec![false; self.operations.len()];
        self.can_place_rest(&mut placed, &self.initial, &mut BTreeSet::new())
    }

    /// Returns true if no read returns something older than the reader's own latest write.
    ///
    /// All agents must agree on the order of the writes, and a write that ended before another began is the older one.
    ///
    /// # Panics
    ///
    /// If a value is written twice or equals the initial one, because a read could then stem from either write.
    pub fn reads_own_writes(&self) -> bool {
        let writes: Vec<&Operation> = self.operations.iter().filter(|operation| operation.is_write).collect();
        let index_of_write = |value: &str| writes.iter().position(|write| write.value.as_deref() == Some(value));

        // Collect constraints on the order of the writes, as pairs of the indices of an older and a newer write. An
        // order that satisfies them exists unless they form a cycle.
        let mut constraints = Vec::new();
        for (index, write) in writes.iter().enumerate() {
            let value = write.value.as_deref().unwrap_or_default();
            assert!(value != self.initial && index_of_write(value) == Some(index), "the value {value:?} is not unique");

            for (other_index, other) in writes.iter().enumerate() {
                if write.precedes(other) {
                    constraints.push((index, other_index));
                }
            }
        }

        for read in self.operations.iter().filter(|operation| !operation.is_write) {
            let Some(value) = &read.value else { continue };
            let latest_own_write = writes.iter().rposition(|write| write.agent == read.agent && write.precedes(read));

            let Some(seen_write) = index_of_write(value) else {
                // A value that nobody wrote must be the initial value, and the reader must not have overwritten it.
                if *value == self.initial && latest_own_write.is_none() {
                    continue;
                }
                return false;
            };
            if read.precedes(writes[seen_write]) {
                return false;
            }
            // The reader saw another write than its own latest write, so the other write must be the newer one.
            if let Some(own_write) = latest_own_write
                && own_write != seen_write
            {
                constraints.push((own_write, seen_write));
            }
        }

        !has_cycle(&constraints)
    }

    /// Returns the operations in the order of their beginnings.
    #[doc(hidden)]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// Returns the value before any write.
    #[doc(hidden)]
    pub fn initial(&self) -> &str {
        &self.initial
    }

    /// Returns the number of beginnings and ends.
    #[doc(hidden)]
    pub fn moments(&self) -> u32 {
        self.moments
    }

    /// Returns the index of the operation that an agent has begun and not ended.
    fn open_operation(&self, agent: AgentId) -> Option<usize> {
        self.operations.iter().position(|operation| operation.agent == agent && operation.end.is_none())
    }

    /// Begins a write of `value`, or a read if there is no value.
    fn begin(&mut self, agent: AgentId, value: Option<String>) {
        assert!(self.open_operation(agent).is_none(), "agent {} has not ended its operation", agent.get() + 1);

        self.operations.push(Operation { agent, is_write: value.is_some(), value, begin: self.moments, end: None });
        self.moments += 1;
    }

    /// Ends the agent's open operation, which must be a write if `is_write` is set and a read otherwise.
    fn end(&mut self, agent: AgentId, is_write: bool) -> &mut Operation {
        let index = self.open_operation(agent).filter(|&index| self.operations[index].is_write == is_write);
        let Some(index) = index else { panic!("agent {} has not begun such an operation", agent.get() + 1) };

        let operation = &mut self.operations[index];
        operation.end = Some(self.moments);
        self.moments += 1;
        operation
    }

    /// Searches by backtracking for a sequential order of the operations that are not `placed` yet, in which every read
    /// returns the latest value. `current_value` is the value after the placed operations.
    ///
    /// Many orders lead to the same placed operations and the same value, so `tried` remembers these dead ends.
    fn can_place_rest<'a>(
        &'a self,
        placed: &mut [bool],
        current_value: &'a str,
        tried: &mut BTreeSet<(Vec<bool>, &'a str)>,
    ) -> bool {
        let unplaced = self.operations.iter().zip(placed.iter()).filter(|(_, is_placed)| !**is_placed);
        let Some(earliest_end) = unplaced.filter_map(|(operation, _)| operation.end).min() else {
            // Only operations without an end are left, and such operations need not take effect.
            return true;
        };
        if !tried.insert((placed.to_vec(), current_value)) {
            return false;
        }

        for (index, operation) in self.operations.iter().enumerate() {
            let Some(value) = operation.value.as_deref() else { continue };
            // An operation can be next only if it began before every unplaced operation ended.
            let may_be_next = !placed[index] && operation.begin < earliest_end;
            let fits_current_value = operation.is_write || value == current_value;
            if !may_be_next || !fits_current_value {
                continue;
            }

            placed[index] = true;
            if self.can_place_rest(placed, value, tried) {
                return true;
            }
            placed[index] = false;
        }
        false
    }
}

/// Returns true if a directed graph has a cycle. Each edge is a pair `(from, to)`.
fn has_cycle(edges: &[(usize, usize)]) -> bool {
    let count = edges.iter().map(|&(from, to)| from.max(to) + 1).max().unwrap_or(0);
    let successors = |node: usize| edges.iter().filter(move |edge| edge.0 == node).map(|edge| edge.1);
    first_cycle(count, successors).is_some()
}
