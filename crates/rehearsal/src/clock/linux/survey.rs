//! Has the kernel confirm that the whole program waits, and finds out until when.

use std::collections::BTreeSet;

use procfs::ProcError;

use super::board::Board;
use super::contacts::Contacts;
use super::proc;
use super::sockets;
use super::threads::{Thread, Threads};
use super::waits::{Wait, Waits};
use crate::clock::shared::Idle;
use crate::clock::{Contact, Obstacle, Setup};

/// Programs without hooks that may wait for their input beside the program, as in `python job.py | tee log`.
const FILTERS: [&str; 5] = ["cat", "grep", "sed", "tail", "tee"];

/// The compiler of tsx stays until the program ends. The timers of its runtime do no work for the program.
const COMPILER: &str = "esbuild";

impl From<ProcError> for Obstacle {
    /// Most errors mean that a thread has just ended.
    fn from(error: ProcError) -> Obstacle {
        if matches!(error, ProcError::PermissionDenied(_)) { Obstacle::Hidden } else { Obstacle::Computing }
    }
}

/// A declared wait with an end. Timers fire in the order of these fields.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Timer {
    /// In microseconds.
    pub(super) deadline: u64,
    /// Jobs of a pool that start at one instant go in the order in which they were submitted.
    rank: u32,
    /// The number of the event after which it was set. Which thread does a job is chance, but this is not.
    set_after: u64,
    pub(super) thread: u32,
}

/// An instant at which everything was in a known wait.
pub(super) struct Rest {
    pub(super) stand_in: Idle,
    pub(super) timers: Vec<Timer>,
}

impl Rest {
    /// Returns the time of the next reply or timer, in microseconds.
    pub(super) fn next_deadline(&self) -> Option<u64> {
        self.timers.iter().map(|timer| timer.deadline).chain(self.stand_in.next_deadline).min()
    }
}

pub(super) struct Survey<'a> {
    setup: &'a Setup,
    pub(super) threads: Threads<'a>,
    /// The process and the thread that ran at the last look. It mostly still runs at the next one.
    suspect: Option<(u32, u32)>,
    /// The number of looks that have found everything waiting.
    rests: u64,
}

impl<'a> Survey<'a> {
    pub(super) fn new(setup: &'a Setup, threads: Threads<'a>) -> Survey<'a> {
        Survey { setup, threads, suspect: None, rests: 0 }
    }

    /// Returns an obstacle other than [`Obstacle::Computing`] only if no thread was seen to run.
    ///
    /// The threads are read one after the other. One that is woken after it was read must have been woken by bytes in
    /// flight, by the stand-in, or by a thread whose counters have changed since the refresh. All three are ruled out.
    pub(super) fn look(&mut self, board: &Board, contacts: &mut Contacts) -> Result<Rest, Obstacle> {
        self.check_suspect()?;
        let stand_in = self.setup.clock.idle().ok_or(Obstacle::Computing)?;
        if !self.threads.refresh() {
            return Err(Obstacle::Computing);
        }
        self.check_threads_that_ran()?;
        let mut compilers = Vec::new();
        let mut unknown = self.unhooked_process(board, contacts, &mut compilers)?.map(Obstacle::Unhooked);
        let calls = sockets::settled_connections(self.setup.stand_in_port)
            .map_err(|_| Obstacle::Hidden)?
            .ok_or(Obstacle::Computing)?;

        let waits = Waits { board, calls: &calls, compilers: &compilers, has_server: contacts.has_server };
        let mut timers = Vec::new();
        for (&process_id, process) in &mut self.threads.processes {
            let count = process.threads.len();
            for (&id, thread) in &mut process.threads {
                match deadline(&waits, thread, process_id, id, count) {
                    Ok(time) => timers.extend(timer(thread, id, time, self.rests)),
                    Err(Obstacle::Computing) => {
                        self.suspect = Some((process_id, id));
                        return Err(Obstacle::Computing);
                    }
                    Err(obstacle) => drop(unknown.get_or_insert(obstacle)),
                }
            }
        }

        if self.threads.has_other_orphans() || self.setup.clock.idle() != Some(stand_in) {
            return Err(Obstacle::Computing);
        }
        if let Some(obstacle) = unknown {
            return Err(obstacle);
        }
        self.rests += 1;
        Ok(Rest { stand_in, timers })
    }

    /// Returns true if the last look has found a thread that does not sleep.
    pub(super) fn has_suspect(&self) -> bool {
        self.suspect.is_some()
    }

    /// Saves the look at all threads while the one that was computing still is.
    fn check_suspect(&mut self) -> Result<(), Obstacle> {
        let Some((process, id)) = self.suspect.take() else { return Ok(()) };
        let thread = self.threads.processes.get(&process).and_then(|process| process.threads.get(&id));
        if thread.is_some_and(is_running) {
            self.suspect = Some((process, id));
            return Err(Obstacle::Computing);
        }
        Ok(())
    }

    /// Saves the look at the sockets and at the other threads while the latest event is still being handled.
    fn check_threads_that_ran(&mut self) -> Result<(), Obstacle> {
        for (&process_id, process) in &self.threads.processes {
            let mut threads = process.threads.iter();
            if let Some((&id, _)) = threads.find(|(_, thread)| thread.deadline.is_none() && is_running(thread)) {
                self.suspect = Some((process_id, id));
                return Err(Obstacle::Computing);
            }
        }
        Ok(())
    }

    /// Returns the name of a process without hooks, unless it is a filter or has launched one with hooks, as `sh` and
    /// `uv` do. Compilers are collected instead.
    fn unhooked_process(
        &self,
        board: &Board,
        contacts: &mut Contacts,
        compilers: &mut Vec<u32>,
    ) -> Result<Option<String>, Obstacle> {
        let threads = &self.threads;
        let hooked: BTreeSet<u32> = threads.processes.keys().copied().filter(|&id| board.has_hooks(id)).collect();
        let mut found = None;
        for (&id, process) in threads.processes.iter().filter(|(id, _)| !hooked.contains(id)) {
            let thread = process.threads.values().next().ok_or(Obstacle::Computing)?;
            if thread.files.state()?.has_ended {
                // The run is over when the program ends, even if it leaves others behind.
                if id == threads.program {
                    return Err(Obstacle::Computing);
                }
                continue;
            }

            let name = proc::name(id)?;
            let is_launcher = threads.descendants(id).iter().any(|descendant| hooked.contains(descendant));
            if name == "timeout" {
                contacts.note(Contact::Command(name));
            } else if name == COMPILER {
                compilers.push(id);
            } else if !is_launcher && !FILTERS.contains(&name.as_str()) {
                // A shell comes before the command that it waits for.
                found = Some(name);
            }
        }
        Ok(found)
    }
}

fn is_running(thread: &Thread) -> bool {
    thread.files.state().is_ok_and(|state| !state.is_asleep && !state.has_ended)
}

fn timer(thread: &mut Thread, id: u32, time: f64, rests: u64) -> Option<Timer> {
    if thread.waiting_since.0.to_bits() != time.to_bits() {
        thread.waiting_since = (time, rests);
    }
    let rank = (time.fract() * f64::from(u32::MAX)) as u32;
    time.is_finite().then_some(Timer { deadline: time as u64, rank, set_after: thread.waiting_since.1, thread: id })
}

/// Returns the time at which a thread's wait ends, if the thread has not run since the refresh.
fn deadline(waits: &Waits<'_>, thread: &mut Thread, process: u32, id: u32, count: usize) -> Result<f64, Obstacle> {
    let state = thread.files.state()?;
    if state.has_ended && thread.deadline.replace(f64::INFINITY).is_none() {
        // Its parent may be about to be woken.
        return Err(Obstacle::Computing);
    }
    if !(state.is_asleep || state.has_ended) || state.threads_in_process != count {
        return Err(Obstacle::Computing);
    }

    let wait = thread.deadline.map_or_else(|| waits.of_thread(process, id), |time| Ok(Wait::Until(time)))?;
    if thread.files.counters()? != thread.counters {
        return Err(Obstacle::Computing);
    }
    match wait {
        Wait::Until(time) => Ok(*thread.deadline.insert(time)),
        Wait::Unknown => Err(Obstacle::UnknownWait),
        Wait::Running => Err(Obstacle::Computing),
    }
}
