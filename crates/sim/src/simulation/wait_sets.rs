//! Tracks which idle agents the simulator must ask next. To ask an agent is to let it decide on its next attempt.
//!
//! An agent is due to be asked when it has just become free, or when the event that it waits for has happened. An agent
//! waits for a message, for a ready task, or for any change. A signal is a flag that records such an event.
//!
//! The same groups also record whose cause of waiting is up to date, so that `waits` need not visit the whole team.
//!
//! The sets are bit masks. Agents are split into groups of 64: agent 70 is bit 6 of group 1. An id's method `word`
//! returns the group, and its method `bit` returns the bit.

use std::ops::Range;

use crate::engine::Id;
use crate::record::WaitCause;
use crate::team::{AgentId, WaitFor};

/// The number of agents in a group: one agent for each bit of a `u64`.
const GROUP_SIZE: usize = 64;

/// The idle agents, grouped by the event that they wait for.
#[derive(Clone, Debug, Default)]
pub(crate) struct WaitSets {
    /// The first 64 agents, which are nearly always the whole team.
    first: Group,
    /// The groups after the first.
    others: Vec<Group>,
    /// No agent outside this part of `others` can be due. In a large team that is busy, it is a single group.
    candidates: Range<usize>,
    /// No agent outside this part of `others` is unexplained.
    unexplained: Range<usize>,
    /// The size of the team.
    agents: usize,
    /// The agents whose index is below this number take part. The rest sleep: they are in no set, and cost no time.
    awake: usize,
    /// The value of `awake` at the start of a run.
    awake_at_start: usize,
    /// The agent that is asked after all others, as its attempt was just rejected.
    pub(crate) last: Option<AgentId>,
    /// Set if a task may have become ready since agents were last asked.
    pub(crate) ready_signalled: bool,
    /// Set if anything has changed since agents were last asked.
    pub(crate) change_signalled: bool,
    /// Set if a task that becomes ready concerns only its owner, so that other idle agents need not be asked.
    pub(crate) wakes_only_owners: bool,
    /// The cause for which the agents in `Group::shares_cause` wait.
    shared_cause: Option<WaitCause>,
}

/// The sets of up to 64 agents, one bit per agent. An agent is in at most one of the first four sets, and a busy agent
/// is in none of them.
#[derive(Clone, Copy, Debug, Default)]
struct Group {
    /// The agents that are free and have not been asked yet.
    fresh: u64,
    /// The agents that wait for a message.
    message: u64,
    /// The agents that wait for a ready task.
    ready: u64,
    /// The agents that wait for any change.
    change: u64,
    /// The agents whose cause of waiting is up to date: they are busy, down, or wait for the shared cause.
    explained: u64,
    /// The agents that are explained only until the shared cause changes.
    shares_cause: u64,
}

impl Group {
    /// Takes the agents in the mask `agents` out of all sets.
    #[inline]
    fn remove(&mut self, agents: u64) {
        for set in [&mut self.fresh, &mut self.message, &mut self.ready, &mut self.change] {
            *set &= !agents;
        }
    }

    /// Returns true if an agent is due to be asked, or would be after a signal.
    #[inline]
    fn may_be_due(&self) -> bool {
        (self.fresh | self.ready | self.change) != 0
    }

    /// Returns the mask of the agents that wait for anything.
    #[inline]
    fn waiting(&self) -> u64 {
        self.message | self.ready | self.change
    }
}

/// The changes since agents were last asked. Each mask is all ones or all zeros, so `&` selects a whole set or nothing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Signals {
    ready: u64,
    change: u64,
}

impl WaitSets {
    pub(crate) fn new(agents: usize, awake_at_start: usize) -> WaitSets {
        let others = vec![Group::default(); agents.div_ceil(GROUP_SIZE) - 1];
        WaitSets { others, agents, awake_at_start, ..WaitSets::default() }
    }

    /// Starts a run: all agents that are awake are free.
    pub(crate) fn begin(&mut self) {
        self.awake = self.awake_at_start;
        let mut unplaced = self.awake;
        for group in std::iter::once(&mut self.first).chain(&mut self.others) {
            let members = unplaced.min(GROUP_SIZE);
            *group = Group { fresh: first_agents(members), ..Group::default() };
            unplaced -= members;
        }
        self.candidates = 0..self.others.len();
        self.unexplained = 0..self.others.len();
        self.last = None;
        self.ready_signalled = false;
        self.change_signalled = false;
    }

    /// Makes the agents that wait for a task or for any change due to be asked.
    pub(crate) fn signal_all(&mut self) {
        self.ready_signalled = true;
        self.change_signalled = true;
    }

    /// Makes the agents that may now start a task due to be asked. `owner` is the task's owner, if it has one.
    #[inline]
    pub(crate) fn signal_task(&mut self, owner: Option<AgentId>) {
        if !self.wakes_only_owners {
            self.ready_signalled = true;
        } else if let Some(owner) = owner {
            let group = self.group(owner.word());
            group.fresh |= group.ready & bit(owner);
            group.ready &= !bit(owner);
        }
    }

    /// Empties all sets.
    pub(crate) fn clear(&mut self) {
        self.first = Group::default();
        self.last = None;
        self.others.fill(Group::default());
        self.unexplained = 0..self.others.len();
    }

    /// Returns the mask of the agents in a group that have just become free, and empties that set.
    pub(crate) fn take_fresh(&mut self, group: usize) -> u64 {
        std::mem::take(&mut self.group(group).fresh)
    }

    /// Returns the sets of the first 64 agents, and the agent that is asked last. The explorer compares these numbers
    /// to recognise a state that it has visited before.
    pub(crate) fn key(&self) -> [u64; 5] {
        let Group { fresh, message, ready, change, .. } = self.first;
        [fresh, message, ready, change, self.last.map_or(u64::MAX, u64::from)]
    }

    /// Number of groups of 64 agents that have an agent awake.
    pub(crate) fn groups(&self) -> usize {
        self.awake.div_ceil(GROUP_SIZE)
    }

    /// Returns the number of agents that are awake.
    pub(crate) fn awake(&self) -> usize {
        self.awake
    }

    #[inline]
    pub(crate) fn has_sleepers(&self) -> bool {
        self.awake < self.agents
    }

    /// Wakes the first sleeping agent. The caller must ask it.
    pub(crate) fn wake(&mut self) -> AgentId {
        let agent = AgentId::at(self.awake);
        self.awake += 1;
        self.mark_unexplained(agent);
        agent
    }

    #[inline]
    fn group(&mut self, number: usize) -> &mut Group {
        if number == 0 {
            &mut self.first
        } else {
            std::hint::cold_path();
            // The caller may add an agent to any set.
            widen(&mut self.candidates, number - 1);
            &mut self.others[number - 1]
        }
    }

    /// Returns a group in order to change which of its agents are explained. That makes no agent due.
    #[inline]
    fn group_to_explain(&mut self, number: usize) -> &mut Group {
        if number == 0 {
            &mut self.first
        } else {
            std::hint::cold_path();
            widen(&mut self.unexplained, number - 1);
            &mut self.others[number - 1]
        }
    }

    /// Returns the numbers of the groups after the first that may have unexplained agents. The caller must pass each of
    /// them to `mark_explained`.
    #[inline]
    pub(crate) fn take_unexplained_groups(&mut self) -> Range<usize> {
        let Range { start, end } = std::mem::take(&mut self.unexplained);
        start + 1..self.groups().min(end + 1)
    }

    /// Returns the changes since the last call, and clears them.
    #[inline]
    pub(crate) fn take_signals(&mut self) -> Signals {
        Signals { ready: take_mask(&mut self.ready_signalled), change: take_mask(&mut self.change_signalled) }
    }

    /// Takes the agents of a group that are due to be asked out of their sets. Returns two masks: all of these agents,
    /// and the subset that was waiting for a ready task.
    #[inline]
    pub(crate) fn take_due_in_group(&mut self, group: usize, signals: Signals) -> (u64, u64) {
        let sets = self.group(group);
        let due_for_task = sets.ready & signals.ready;
        let due_otherwise = sets.fresh | (sets.change & signals.change);

        sets.fresh = 0;
        sets.ready &= !due_for_task;
        sets.change &= !due_otherwise;
        (due_otherwise | due_for_task, due_for_task)
    }

    /// Returns the first group after `previous` in which an agent is due to be asked. Agents that wait for a ready task
    /// count only if `may_find_task` is true.
    #[inline(always)]
    pub(crate) fn next_due_group(&self, previous: usize, signals: Signals, may_find_task: bool) -> Option<usize> {
        let ready = if may_find_task { signals.ready } else { 0 };
        // `others` starts with group 1.
        let start = previous.max(self.candidates.start);
        let end = self.candidates.end.min(self.groups() - 1);
        let mut later_groups = self.others.get(start..end)?.iter();
        let skipped =
            later_groups.position(|sets| (sets.fresh | (sets.ready & ready) | (sets.change & signals.change)) != 0)?;
        Some(start + 1 + skipped)
    }

    /// Lets `next_due_group` skip the first groups as long as all their agents are busy or wait for a message.
    #[inline(always)]
    pub(crate) fn skip_busy_groups(&mut self) {
        while !self.candidates.is_empty() && !self.others[self.candidates.start].may_be_due() {
            self.candidates.start += 1;
        }
    }

    /// Takes an agent out of its set if it is due to be asked. Returns false if it is not due.
    pub(crate) fn take_due(&mut self, agent: AgentId, signals: Signals) -> bool {
        let group = self.group(agent.word());
        let all_due = group.fresh | (group.ready & signals.ready) | (group.change & signals.change);
        let agent_if_due = all_due & bit(agent);
        group.remove(agent_if_due);
        agent_if_due != 0
    }

    /// Puts the agents in the mask `agents` back into the set that waits for a ready task.
    #[inline]
    pub(crate) fn wait_for_task_again(&mut self, group: usize, agents: u64) {
        self.group(group).ready |= agents;
    }

    /// Makes an agent wait, after it was asked and had nothing to do.
    #[inline(always)]
    pub(crate) fn wait(&mut self, agent: AgentId, until: WaitFor) {
        let group = self.group(agent.word());
        match until {
            WaitFor::Ready => group.ready |= bit(agent),
            WaitFor::Message => group.message |= bit(agent),
            WaitFor::Change => group.change |= bit(agent),
        }
    }

    /// Marks an agent as free again.
    #[inline]
    pub(crate) fn free(&mut self, agent: AgentId) {
        self.group(agent.word()).fresh |= bit(agent);
        self.mark_unexplained(agent);
    }

    /// Notes that the cause of an agent's wait must be determined again.
    #[inline(always)]
    pub(crate) fn mark_unexplained(&mut self, agent: AgentId) {
        self.group_to_explain(agent.word()).explained &= !bit(agent);
    }

    /// Marks two masks of agents in a group as explained.
    #[inline]
    pub(crate) fn mark_explained(&mut self, group: usize, busy_or_down: u64, shares_cause: u64) {
        let sets = if group == 0 { &mut self.first } else { &mut self.others[group - 1] };
        sets.explained |= busy_or_down | shares_cause;
        sets.shares_cause = (sets.shares_cause & !busy_or_down) | shares_cause;
        if group > 0 && self.unexplained(group) != 0 {
            widen(&mut self.unexplained, group - 1);
        }
    }

    /// Sets the cause for which interchangeable idle agents wait. If it is new, they are no longer explained.
    #[inline]
    pub(crate) fn set_shared_cause(&mut self, cause: Option<WaitCause>) {
        if cause == self.shared_cause {
            return;
        }
        self.shared_cause = cause;
        for number in 0..self.groups() {
            let group = self.group_to_explain(number);
            group.explained &= !group.shares_cause;
        }
    }

    /// Returns the mask of the agents in a group that are awake and not explained.
    #[inline]
    pub(crate) fn unexplained(&self, group: usize) -> u64 {
        let sets = if group == 0 { &self.first } else { &self.others[group - 1] };
        first_agents(self.awake - group * GROUP_SIZE) & !sets.explained
    }

    /// Takes an agent out of all sets.
    #[inline]
    pub(crate) fn remove(&mut self, agent: AgentId) {
        self.group(agent.word()).remove(bit(agent));
    }

    /// Makes an agent due to be asked if it is waiting, whatever it waits for. An id outside the team is ignored.
    #[inline]
    pub(crate) fn ask_again(&mut self, agent: AgentId) {
        if agent.index() < self.agents {
            let group = self.group(agent.word());
            let agent_if_waiting = group.waiting() & bit(agent);
            group.remove(agent_if_waiting);
            group.fresh |= agent_if_waiting;
        }
    }

    /// Makes all waiting agents due to be asked.
    pub(crate) fn ask_all_again(&mut self) {
        for group in std::iter::once(&mut self.first).chain(&mut self.others) {
            let fresh = group.fresh | group.waiting();
            *group = Group { fresh, ..Group::default() };
        }
        self.candidates = 0..self.others.len();
        self.unexplained = 0..self.others.len();
    }

    /// Returns true if an agent waits for a message.
    #[inline]
    pub(crate) fn awaits_message(&self, agent: AgentId) -> bool {
        let number = agent.word();
        let group = if number == 0 { &self.first } else { &self.others[number - 1] };
        group.message & bit(agent) != 0
    }

    /// Makes an agent due to be asked if it waits for a message.
    #[inline(always)]
    pub(crate) fn signal_message(&mut self, agent: AgentId) {
        let group = self.group(agent.word());
        group.fresh |= group.message & bit(agent);
        group.message &= !bit(agent);
    }
}

/// Extends a range so that it includes `index`.
#[inline]
fn widen(range: &mut Range<usize>, index: usize) {
    let Range { start, end } = *range;
    *range = if start < end { start.min(index)..end.max(index + 1) } else { index..index + 1 };
}

/// Clears a signal. Returns all ones if it was set, and zero otherwise.
#[inline]
fn take_mask(signal: &mut bool) -> u64 {
    if std::mem::take(signal) { u64::MAX } else { 0 }
}

/// Returns the mask of the first `count` agents of a group, or of the whole group if `count` is larger.
#[inline]
fn first_agents(count: usize) -> u64 {
    u64::MAX.unbounded_shr(GROUP_SIZE.saturating_sub(count) as u32)
}

/// Returns the mask of an agent within its group.
fn bit(agent: AgentId) -> u64 {
    1 << agent.bit()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Keys, Purpose};

    #[test]
    fn groups_that_are_skipped_have_no_unexplained_agent() {
        let mut random = Keys::new(1, 1).stream(Purpose::Choice, 0);
        let mut sets = WaitSets::new(300, 200);
        sets.begin();

        let mut skipped_groups = 0;
        for _ in 0..5_000 {
            let agent = AgentId::new(random.below(sets.awake() as u32));
            match random.below(40) {
                0 => sets.ask_all_again(),
                1 => sets.clear(),
                2 => sets.set_shared_cause([None, Some(WaitCause::Lead)][random.below(2) as usize]),
                3 if sets.has_sleepers() => _ = sets.wake(),
                4..20 => sets.free(agent),
                _ => sets.mark_unexplained(agent),
            }

            let visited = sets.take_unexplained_groups();
            for group in 1..sets.groups() {
                if visited.contains(&group) {
                    // Now and then an agent stays unexplained, like one that owns a task.
                    let stays = u64::from(random.below(4) == 0);
                    sets.mark_explained(group, 0, sets.unexplained(group) & !stays);
                } else {
                    assert_eq!(sets.unexplained(group), 0, "group {group}");
                    skipped_groups += 1;
                }
            }
        }
        assert!(skipped_groups > 5_000, "{skipped_groups}");
    }
}
