//! Dependencies that are found during a run, when a task is first tried.

use crate::team::Status;
use crate::team::board::Board;
use crate::workload::TaskId;

impl Board {
    /// Returns true if a pending task would be ready if these were done.
    pub fn waits_only_for(&self, tasks: &(impl Iterator<Item = TaskId> + Clone)) -> bool {
        let dependents = |task: TaskId| {
            let (first, last) = self.tasks[task].dependents;
            &self.dependents[first as usize..last as usize]
        };
        tasks.clone().flat_map(dependents).any(|dependent| {
            let entry = &self.tasks[*dependent];
            let among = tasks.clone().filter(|&task| dependents(task).contains(dependent)).count();
            entry.status == Status::Pending && entry.waits_for as usize == among
        })
    }

    /// Notes that a task depends on another one, which nobody knew; returns false if that was known already.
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

    /// A task is done: what was found to depend on it waits for one less. Says whether that made a task startable.
    pub fn open_found(&mut self, done: TaskId) -> bool {
        let mut woke = false;
        for index in 0..self.found.len() {
            let (on, dependent) = self.found[index];
            woke |= on == done && self.waits_for_one_less(dependent);
        }
        woke
    }

    /// A task is no longer done: what was found to depend on it waits again.
    pub fn close_found(&mut self, reopened: TaskId) {
        for index in 0..self.found.len() {
            let (on, dependent) = self.found[index];
            if on == reopened {
                self.waits_for_one_more(dependent);
            }
        }
    }
}
