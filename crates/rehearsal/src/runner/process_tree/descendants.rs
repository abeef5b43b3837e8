//! Finds the processes of a run on Linux, including daemons that have a session of their own and no parent left.
//!
//! brooks adopts the orphans of all its runs. It tells them apart by their process groups. An orphan that has left its
//! group could belong to any run, so each of them waits for it, and only the last to end kills it.

use std::collections::BTreeSet;
use std::io::Result as IoResult;
use std::sync::{Mutex, MutexGuard, PoisonError};

use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, WaitStatus, waitid, waitpid};
use nix::unistd::{Pid, getpgid};
use procfs::process::{Process, Stat};

/// A shell adds the number of a fatal signal to this.
const SIGNAL_EXIT_CODE: i32 = 128;

/// What the runs that are under way have in common.
struct Runs {
    groups: BTreeSet<Pid>,
    /// The children of brooks before the first of them. A shell passes its background jobs on to the command that it
    /// executes last.
    bystanders: BTreeSet<Pid>,
}

fn runs() -> MutexGuard<'static, Runs> {
    static RUNS: Mutex<Runs> = Mutex::new(Runs { groups: BTreeSet::new(), bystanders: BTreeSet::new() });
    RUNS.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(super) struct Descendants {
    group: Pid,
}

impl Descendants {
    /// Makes brooks adopt the orphans of its children. The leader of the group does not count as a descendant.
    pub(super) fn new(group: Pid) -> IoResult<Descendants> {
        nix::sys::prctl::set_child_subreaper(true)?;
        let mut runs = runs();
        if runs.groups.is_empty() {
            runs.bystanders = adopted().into_iter().collect();
        }
        runs.groups.insert(group);
        Ok(Descendants { group })
    }

    /// Returns the command, the orphans, and all their descendants that have not ended.
    pub(super) fn list(&self, command: Option<Pid>) -> Vec<Pid> {
        let mut found = orphans(self.group);
        if runs().groups.len() > 1 {
            found.retain(|&id| getpgid(Some(id)) == Ok(self.group));
        }
        found.extend(command);

        let mut others = all_processes();
        let ended: Vec<i32> = others.iter().filter(|stat| has_ended(stat)).map(|stat| stat.pid).collect();
        let mut next = 0;
        while let Some(&parent) = found.get(next) {
            let children = others.extract_if(.., |stat| stat.ppid == parent.as_raw());
            found.extend(children.map(|stat| Pid::from_raw(stat.pid)));
            next += 1;
        }
        found.retain(|id| !ended.contains(&id.as_raw()));
        found
    }

    /// Signals the descendants that a signal to the group does not reach.
    pub(super) fn send_outside_group(&self, command: Option<Pid>, signal: Signal) {
        for id in self.list(command) {
            if getpgid(Some(id)).is_ok_and(|group| group != self.group) {
                let _ = kill(id, signal);
            }
        }
    }

    /// Collects the orphans that have ended. A script that waits for their end would otherwise still see them.
    pub(super) fn reap_all_but(&self, command: Option<Pid>) {
        for id in orphans(self.group).into_iter().filter(|&id| Some(id) != command) {
            let _ = waitpid(id, Some(WaitPidFlag::WNOHANG));
        }
    }
}

impl Drop for Descendants {
    fn drop(&mut self) {
        runs().groups.remove(&self.group);
    }
}

/// Returns the processes that brooks has adopted, and that may belong to the run with this group.
pub(super) fn orphans(group: Pid) -> Vec<Pid> {
    let mut found = adopted();
    let runs = runs();
    found.retain(|id| {
        let is_of_other_run = getpgid(Some(*id)).is_ok_and(|other| other != group && runs.groups.contains(&other));
        *id != group && !is_of_other_run && !runs.bystanders.contains(id)
    });
    found
}

/// Returns the exit code of a child that has ended. The child stays in `/proc`, where its CPU time can be read.
pub(super) fn exit_code(child: Pid) -> IoResult<Option<i32>> {
    Ok(match waitid(Id::Pid(child), WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT)? {
        WaitStatus::Exited(_, code) => Some(code),
        WaitStatus::Signaled(_, signal, _) => Some(SIGNAL_EXIT_CODE + signal as i32),
        _ => None,
    })
}

/// A process whose first thread has ended is shown as a zombie, although its other threads still run.
fn has_ended(stat: &Stat) -> bool {
    stat.state == 'Z' && stat.num_threads == 1
}

/// Returns the children of the main thread, which adopts the orphans. The runs are started by other threads.
fn adopted() -> Vec<Pid> {
    let children = myself().and_then(|brooks| brooks.task_main_thread().ok()?.children().ok());
    children.into_iter().flatten().map(|id| Pid::from_raw(id as i32)).collect()
}

fn all_processes() -> Vec<Stat> {
    let processes = myself().and_then(|_| procfs::process::all_processes().ok());
    processes.into_iter().flatten().filter_map(|process| process.ok()?.stat().ok()).collect()
}

/// Returns `None` in a namespace without its own `/proc`, where the listed ids mean other processes.
fn myself() -> Option<Process> {
    Process::myself().ok().filter(|process| process.pid == Pid::this().as_raw())
}
