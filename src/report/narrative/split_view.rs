//! What agents can know while an available board is split.
//!
//! A log books a task that two sides complete as one completion and one lost claim, at once. The narration holds that
//! news back until the sides meet.

use crate::engine::Time;
use crate::record::log::SideChange;
use crate::record::{Entry, Log, TaskEvent, TaskEventKind};
use crate::team::AgentId;
use crate::workload::TaskId;

/// A task that `agent` has completed after `winner` did so on another side.
pub(in crate::report) struct Duplicate {
    pub(in crate::report) task: TaskId,
    pub(in crate::report) agent: AgentId,
    pub(in crate::report) winner: AgentId,
}

pub(in crate::report) struct SplitView<'a> {
    log: &'a Log,
    current: Option<&'a SideChange>,
    future: &'a [SideChange],
    unnoticed: Vec<Duplicate>,
}

impl<'a> SplitView<'a> {
    pub(in crate::report) fn new(log: &'a Log) -> SplitView<'a> {
        SplitView { log, current: None, future: log.splits(), unnoticed: Vec::new() }
    }

    /// Moves on to the entry with this index. Returns the duplicates that have come to light, each with the time.
    pub(in crate::report) fn advance(&mut self, index: usize) -> Vec<(Time, Duplicate)> {
        let mut noticed = Vec::new();
        while let Some((split, rest)) = self.future.split_first().filter(|(split, _)| split.entries <= index) {
            (self.current, self.future) = (Some(split), rest);
            let met = self.unnoticed.extract_if(.., |it| !split.divides(it.agent, it.winner));
            noticed.extend(met.map(|duplicate| (split.at, duplicate)));
        }
        noticed
    }

    pub(in crate::report) fn divides(&self, one: AgentId, other: AgentId) -> bool {
        self.current.is_some_and(|split| split.divides(one, other))
    }

    pub(in crate::report) fn note_duplicate(&mut self, lost: &TaskEvent, winner: AgentId) {
        self.unnoticed.push(Duplicate { task: lost.task, agent: lost.agent, winner });
    }

    /// Returns true if the agent of a revoked claim loses it to a reply on another side.
    pub(in crate::report) fn is_overtaken(&self, index: usize, revoked: &TaskEvent) -> bool {
        let is_same_instant = |entry: &&Entry| entry.time().is_none_or(|at| at <= revoked.at);
        let mut following = self.log.entries[index + 1..].iter().take_while(is_same_instant);
        self.current.is_some()
            && following.any(|entry| {
                matches!(entry, Entry::Task(it) if (it.task, it.kind) == (revoked.task, TaskEventKind::Claimed)
                    && self.divides(it.agent, revoked.agent))
            })
    }
}
