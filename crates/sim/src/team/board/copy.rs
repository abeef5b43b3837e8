//! Copies of the board. An agent's knowledge of the board is itself a `Board`. A copy learns the state of a task from
//! another board, and updates everything that follows from it, such as the set of startable tasks.

use std::sync::OnceLock;

use crate::team::board::Board;
use crate::team::task_entry::{NOBODY, Status};
use crate::team::{AgentId, LocalState};
use crate::workload::TaskId;

/// The state of a task on a board, in the form in which a copy learns it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct TaskCell {
    status: Status,
    version: u32,
    owner: AgentId,
    rejected: AgentId,
    is_visible: bool,
}

/// Local state of agents under a protocol without handlers.
pub(crate) static NO_STATE: LocalState =
    LocalState { term: 0, round: 0, leader: None, vote: None, value: 0, value_term: 0, set: 0, numbers: [0; 4] };

impl TaskCell {
    pub(crate) fn status(self) -> Status {
        self.status
    }

    /// Returns the cell as it looks to somebody who believes the task to have another status.
    pub(crate) fn with_status(self, status: Status) -> TaskCell {
        let owner = match status {
            Status::Assigned(agent) => agent,
            Status::Claimed(agent) if agent == self.owner => agent,
            _ => NOBODY,
        };
        TaskCell { status, owner, ..self }
    }
}

impl Board {
    /// Starts or stops recording which tasks change.
    pub(crate) fn keep_journal(&mut self, keep: bool) {
        if !keep {
            self.journal = None;
        } else if self.journal.is_none() {
            self.journal = Some(Vec::new());
        }
    }

    /// Moves the tasks that may have changed since the last call to `changes`. A task may occur more than once.
    pub(crate) fn take_changes(&mut self, changes: &mut Vec<TaskId>) {
        if let Some(journal) = &mut self.journal {
            changes.append(journal);
        }
    }

    /// Bars or unbars a task, so that it is barred exactly if it is barred on the `other` board.
    pub(crate) fn follow_bar(&mut self, other: &Board, task: TaskId) {
        if self.is_barred(task) == other.is_barred(task) {
            return;
        }
        if other.is_barred(task) {
            self.bar(task);
        } else {
            self.unbar(task);
        }
    }

    /// Adds the late dependencies that another board has found since the last call.
    pub(crate) fn follow_found(&mut self, other: &Board) {
        for &(dependency, dependent) in &other.found[self.found.len()..] {
            self.find_dependency(dependent, dependency);
        }
    }

    /// Returns the state of a task.
    pub fn cell(&self, task: TaskId) -> TaskCell {
        let entry = &self.tasks[task];
        TaskCell {
            status: entry.status,
            version: entry.version,
            owner: entry.owner,
            rejected: entry.rejected,
            is_visible: self.visible.contains(task),
        }
    }

    /// Adopts the state of a task from another board.
    pub fn learn(&mut self, task: TaskId, cell: &TaskCell) {
        if cell.is_visible && !self.visible.contains(task) {
            self.publish(task);
        }

        let entry = &mut self.tasks[task];
        let old_status = entry.status;
        let old_owner = entry.owner;
        entry.status = cell.status;
        entry.version = cell.version;
        entry.owner = cell.owner;
        entry.rejected = cell.rejected;

        self.remove_from_sets(task, old_status, old_owner);
        self.insert_into_sets(task, cell.status, cell.owner);
        self.learn_completion(task, old_status == Status::Done, cell.status == Status::Done);
    }

    /// Takes a task out of the sets and counts to which it belonged with this status and owner.
    #[inline]
    fn remove_from_sets(&mut self, task: TaskId, status: Status, owner: AgentId) {
        if owner != NOBODY {
            self.owned.remove(owner, task);
        }
        if status == Status::Pending {
            if self.visible.contains(task) {
                self.pending -= 1;
            }
            self.ready_set_for(task).remove(task);
        }
    }

    /// Puts a task into the sets and counts to which it belongs with this status and owner.
    #[inline]
    fn insert_into_sets(&mut self, task: TaskId, status: Status, owner: AgentId) {
        if owner != NOBODY {
            self.owned.insert(owner, task);
            self.no_backlog = OnceLock::new();
        }
        if status == Status::Pending {
            if self.visible.contains(task) {
                self.pending += 1;
            }
            if self.tasks[task].waits_for == 0 {
                self.ready_set_for(task).insert(task);
            }
        }
    }

    /// Updates the dependents of a task that has just become done, or has stopped being done.
    fn learn_completion(&mut self, task: TaskId, was_done: bool, is_done: bool) {
        if was_done == is_done {
            return;
        }
        let (start, end) = self.tasks[task].dependents;
        if is_done {
            self.done += 1;
            self.open_dependents(start..end);
            self.open_found(task);
        } else {
            self.done -= 1;
            self.close_dependents(start..end);
            self.close_found(task);
        }
    }

    /// Takes a task away from its owner, or from an agent that works on it. Returns false if nobody had it.
    pub fn revoke(&mut self, task: TaskId) -> bool {
        let Some(agent) = self.status(task).holder() else { return false };
        self.owned.remove(agent, task);
        let entry = &mut self.tasks[task];
        entry.version += 1;
        entry.owner = NOBODY;
        self.give_back(task, None);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workload::{TaskGraph, TaskSpec};

    fn task(id: &str, dependencies: &[&str]) -> TaskSpec {
        TaskSpec { depends_on: dependencies.iter().map(|&id| id.to_owned()).collect(), ..TaskSpec::new(id, 1.0) }
    }

    fn sets(board: &Board) -> (u64, u64, u32, u32) {
        (board.ready().word(0), board.startable().word(0), board.pending(), board.done())
    }

    #[test]
    fn a_copy_of_the_board_equals_the_original_once_every_cell_is_updated() {
        let graph = TaskGraph::new(&[task("a", &[]), task("b", &["a"]), task("c", &["a", "b"])]).expect("a graph");
        let [a, b, c] = [0, 1, 2].map(TaskId::new);
        let [ann, bo] = [0, 1].map(AgentId::new);
        let mut board = Board::new(&graph, 2, true);
        let mut copy = board.clone();

        let steps: [&dyn Fn(&mut Board); 8] = [
            &|board| assert!(board.assign(b, bo)),
            &|board| assert_eq!(board.claim(a, ann, 0, true), crate::team::ClaimOutcome::Granted),
            &|board| assert!(board.complete(a, ann)),
            &|board| assert!(board.revoke(b)),
            &|board| assert_eq!(board.claim(b, ann, 1, true), crate::team::ClaimOutcome::Granted),
            &|board| assert!(board.complete(b, ann)),
            &|board| board.reopen(a, None),
            &|board| assert!(board.assign(c, bo)),
        ];

        for (index, step) in steps.iter().enumerate() {
            step(&mut board);
            // In any order, and repeatedly.
            for task in [c, a, b, a] {
                copy.learn(task, &board.cell(task));
            }
            for task in [a, b, c] {
                assert_eq!(copy.cell(task), board.cell(task), "{index}");
                assert_eq!(copy.is_startable(task), board.is_startable(task), "{index} {task:?}");
            }
            assert_eq!(sets(&copy), sets(&board), "{index}");
            for agent in [ann, bo] {
                assert_eq!(copy.owned(agent).first, board.owned(agent).first, "{index}");
            }
        }
    }
}
