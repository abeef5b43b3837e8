//! Dependencies that are found during a run, when a task is first tried.

use crate::team::Status;
use crate::team::board::Board;
use crate::workload::TaskId;

impl Board {
    /// Records that `task` turned out to depend on `on`. Returns false if that was known already.
    pub fn find_dependency(&mut self, task: TaskId, on: TaskId) -> bool {
        let is_new = !self.found.contains(&(on, task));
        if is_new {
            self.found.push((on, task));
            if self.status(on) != Status::Done {
                self.waits_for_one_more(task);
            }
        }
        is_new
    }

    /// Updates the tasks that were found to depend on a completed task. Returns true if one of them became startable.
    pub fn open_found(&mut self, done: TaskId) -> bool {
        let mut any_startable = false;
        for index in 0..self.found.len() {
            let (on, dependent) = self.found[index];
            if on == done {
                any_startable |= self.waits_for_one_less(dependent);
            }
        }
        any_startable
    }

    /// Makes the tasks that were found to depend on a reopened task wait again.
    pub fn close_found(&mut self, reopened: TaskId) {
        for index in 0..self.found.len() {
            let (on, dependent) = self.found[index];
            if on == reopened {
                self.waits_for_one_more(dependent);
            }
        }
    }
}
