//! Finds the processes below brooks on Linux, including daemons that have a session of their own and no parent left.

use std::collections::BTreeSet;
use std::io::Result as IoResult;
use std::process::Child;

use nix::sys::signal::{Signal, kill};
use nix::sys::wait::{Id, WaitPidFlag, waitid, waitpid};
use nix::unistd::Pid;

#[derive(Clone, Copy)]
pub(super) struct Process {
    id: Pid,
    parent: Pid,
    group: Pid,
}

pub(super) struct Descendants {
    /// These were there before the run. A shell passes its background jobs on to the command that it executes last.
    earlier: BTreeSet<Pid>,
}

impl Descendants {
    /// Makes brooks adopt the orphans of its children.
    pub(super) fn from_now_on() -> IoResult<Descendants> {
        nix::sys::prctl::set_child_subreaper(true)?;
        let earlier = Descendants { earlier: BTreeSet::new() }.list();
        Ok(Descendants { earlier: earlier.iter().map(|process| process.id).collect() })
    }

    pub(super) fn list(&self) -> Vec<Process> {
        let mut others = all_processes();
        others.retain(|process| !self.earlier.contains(&process.id));

        let mut found = Vec::new();
        let mut parents = vec![Pid::this()];
        while let Some(parent) = parents.pop() {
            for child in others.extract_if(.., |process| process.parent == parent) {
                parents.push(child.id);
                found.push(child);
            }
        }
        found
    }

    /// Signals the descendants that a signal to the group does not reach.
    pub(super) fn send_outside_group(&self, group: Pid, signal: Signal) {
        for process in self.list().iter().filter(|process| process.group != group) {
            let _ = kill(process.id, signal);
        }
    }
}

/// Collects the adopted processes that have ended. A script that waits for their end would otherwise still see them.
pub(super) fn reap_all_but(command: &Child) {
    let only_look = WaitPidFlag::WEXITED | WaitPidFlag::WNOHANG | WaitPidFlag::WNOWAIT;
    while let Some(ended) = waitid(Id::All, only_look).ok().and_then(|status| status.pid())
        && ended.as_raw() != command.id() as i32
    {
        let _ = waitpid(ended, None);
    }
}

fn all_processes() -> Vec<Process> {
    // In a namespace without its own /proc, the listed ids mean other processes.
    if read_process("self").is_none_or(|brooks| brooks.id != Pid::this()) {
        return Vec::new();
    }
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    names.filter(|name| name.parse::<u32>().is_ok()).filter_map(|name| read_process(&name)).collect()
}

/// Reads a line of the form `ID (NAME) STATE PARENT GROUP ...`. The name can hold any character.
fn read_process(name: &str) -> Option<Process> {
    let bytes = std::fs::read(format!("/proc/{name}/stat")).ok()?;
    let line = String::from_utf8_lossy(&bytes);
    let id = line.split(' ').take(1);
    let relatives = line.rsplit_once(") ")?.1.split(' ').skip(1);

    let mut ids = id.chain(relatives).map_while(|number| number.parse().ok()).map(Pid::from_raw);
    Some(Process { id: ids.next()?, parent: ids.next()?, group: ids.next()? })
}
