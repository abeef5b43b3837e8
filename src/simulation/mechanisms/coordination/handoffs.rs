//! Assignments and reports that have not arrived.
//!
//! The board records both at once, but a worker starts a task only when it has the assignment, and a lead believes a
//! worker to be busy until it has the report. A message that is lost for good is awaited for ever.

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};

use crate::engine::IdVec;
use crate::simulation::api::Context;
use crate::simulation::mechanisms::coordination::knowledge::follower_of;
use crate::team::{AgentId, Board, ProtocolMessage, Status, Topic};
use crate::workload::TaskId;

/// Identifies an assignment message: its recipient and its first task.
type Assignment = (AgentId, TaskId);

#[derive(Clone, Debug, Default)]
pub(super) struct Handoffs {
    assignments: BTreeSet<Assignment>,
    /// The latest assignment that named each task.
    named_in: IdVec<TaskId, Option<Assignment>>,
    unreported: BTreeSet<TaskId>,
    /// The board without the unreported changes; made when a report is first late.
    lead_board: Option<Box<Board>>,
}

impl Handoffs {
    pub(super) fn reset(&mut self) {
        self.assignments.clear();
        self.named_in.fill(None);
        self.forget_reports();
    }

    /// A new lead reads the board instead of waiting for its predecessor's mail.
    pub(super) fn forget_reports(&mut self) {
        self.unreported.clear();
        self.lead_board = None;
    }

    pub(super) fn expect_assignment(&mut self, to: AgentId, tasks: &[TaskId]) {
        self.assignments.insert((to, tasks[0]));
        for &task in tasks {
            *self.named_in.entry(task) = Some((to, tasks[0]));
        }
    }

    /// Returns true if a task is assigned to an agent that has not been told.
    pub(super) fn is_untold(&self, board: &Board, agent: AgentId, task: TaskId) -> bool {
        self.under_way(task).is_some_and(|(to, _)| to == agent) && board.is_owned(task, agent)
    }

    fn under_way(&self, task: TaskId) -> Option<Assignment> {
        self.named_in.get(task.index())?.filter(|assignment| self.assignments.contains(assignment))
    }

    /// Hides from the lead that a worker is through with a task.
    pub(super) fn expect_report(&mut self, board: &mut Board, worker: AgentId, task: TaskId) {
        board.keep_journal(true);
        self.unreported.insert(task);
        let copy = self.lead_board.get_or_insert_with(|| Box::new(follower_of(board)));
        copy.learn(task, &board.cell(task).with_status(Status::Assigned(worker)));
    }

    /// Returns the board as the lead sees it, if that is not the true one.
    pub(super) fn lead_board(&self) -> Option<&Board> {
        self.lead_board.as_deref().filter(|_| !self.unreported.is_empty())
    }

    pub(super) fn follow(&mut self, board: &Board, changes: &[TaskId]) {
        let Some(copy) = &mut self.lead_board else { return };
        copy.follow_found(board);
        for &task in changes {
            copy.follow_bar(board, task);
            if !self.unreported.contains(&task) {
                copy.learn(task, &board.cell(task));
            }
        }
    }

    pub(super) fn receive(&mut self, cx: &mut Context<'_>, to: AgentId, message: &ProtocolMessage) {
        match (message.topic, message.task) {
            (Topic::Assignment, Some(task)) if self.assignments.remove(&(to, task)) => {}
            (Topic::Report, Some(task)) if self.unreported.remove(&task) => self.follow(&cx.world.team.board, &[task]),
            _ => return,
        }
        cx.world.wait_sets.ask_again(to);
        cx.world.causes_changed = true;
    }

    pub(super) fn fingerprint(&self, key: &mut impl Hasher) {
        for task in TaskId::all(self.named_in.len()) {
            self.under_way(task).iter().for_each(|assignment| (task, assignment).hash(key));
        }
        self.unreported.hash(key);
        if let Some(board) = self.lead_board() {
            self.unreported.iter().for_each(|&task| board.status(task).holder().hash(key));
        }
    }
}
