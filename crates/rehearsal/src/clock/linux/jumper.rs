//! Decides when the clock jumps, and how far.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use procfs::ProcError;

use super::alarms::Alarms;
use super::board::{Board, Report};
use super::proc::{self, Target};
use super::sockets;
use super::threads::{Thread, Threads};
use super::waits::{Wait, Waits};
use crate::clock::commands::program_with_own_clock;
use crate::clock::shared::Idle;
use crate::clock::{Contact, Findings, Jumps, Obstacle, Setup};

/// A shorter wait is over before a jump could save anything.
const MIN_JUMP_SECONDS: f64 = 0.001;
const MIN_PAUSE_SECONDS: f64 = 0.000_1;
/// Node's hook sets a real timeout for a deadline that is less than twice as far away.
const MAX_PAUSE_SECONDS: f64 = 0.005;
/// The pause between two looks is this share of the time since the last jump. Looking late costs no accuracy.
const PAUSE_SHARE: f64 = 0.1;
/// When there has been no jump for long, the looks take at most one part in this many of the time.
const LOOK_COST_FACTOR: u32 = 50;
/// The search for the connections of native code takes at most one part in this many of the time.
const SEARCH_COST_FACTOR: u32 = 20;
/// Programs without hooks that may wait for their input beside the program, as in `python job.py | tee log`.
const FILTERS: [&str; 5] = ["cat", "grep", "sed", "tail", "tee"];

impl From<ProcError> for Obstacle {
    /// Most errors mean that a thread has just ended.
    fn from(error: ProcError) -> Obstacle {
        if matches!(error, ProcError::PermissionDenied(_)) { Obstacle::Hidden } else { Obstacle::Computing }
    }
}

pub(super) struct Jumper<'a> {
    setup: &'a Setup,
    board: Board,
    alarms: Alarms,
    pub(super) contact: Option<Contact>,
    has_server: bool,
    /// The process and the thread that prevented the last jump. It mostly prevents the next one too.
    suspect: Option<(u32, u32)>,
    /// The real time that each obstacle has cost.
    lost_seconds: BTreeMap<Obstacle, f64>,
    last_look: Instant,
    next_look: Instant,
    last_jump: Instant,
    next_search: Instant,
}

impl<'a> Jumper<'a> {
    pub(super) fn new(setup: &'a Setup, board: Board) -> Jumper<'a> {
        let now = Instant::now();
        Jumper {
            setup,
            board,
            alarms: Alarms::default(),
            contact: None,
            has_server: false,
            suspect: None,
            lost_seconds: BTreeMap::new(),
            last_look: now,
            next_look: now,
            last_jump: now,
            next_search: now,
        }
    }

    pub(super) fn into_findings(mut self) -> Findings {
        self.read_reports();
        let main_obstacle = self.lost_seconds.into_iter().max_by(|a, b| a.1.total_cmp(&b.1));
        Findings { contact: self.contact, main_obstacle, queued: None }
    }

    /// Jumps to the next event if that is safe, and wakes whatever is due. Returns the time until the next step.
    pub(super) fn step(&mut self, threads: &mut Threads) -> Duration {
        self.read_reports();
        if self.contact.is_none() && Instant::now() >= self.next_look {
            self.look(threads);
        }

        let clock = &self.setup.clock;
        clock.wake_due_handlers();
        let until_alarm = self.alarms.ring(&self.board, clock.date()) - clock.date();
        let until_reply = clock.next_deadline() - clock.now();
        let until_look = self.last_jump.elapsed().as_secs_f64() * PAUSE_SHARE;
        Duration::from_secs_f64(
            until_look.min(until_alarm).min(until_reply).clamp(MIN_PAUSE_SECONDS, MAX_PAUSE_SECONDS),
        )
    }

    fn look(&mut self, threads: &mut Threads) {
        self.search_native_contacts(threads);
        let started = Instant::now();
        if let Err(obstacle) = self.jump(threads) {
            *self.lost_seconds.entry(obstacle).or_default() += self.last_look.elapsed().as_secs_f64();
        }

        // Looks that find nothing must not take the core from the program.
        self.last_look = Instant::now();
        let pause = self.last_jump.elapsed().mul_f64(PAUSE_SHARE).min(started.elapsed() * LOOK_COST_FACTOR);
        self.next_look = self.last_look + pause;
    }

    fn jump(&mut self, threads: &mut Threads) -> Result<(), Obstacle> {
        let idle = self.setup.clock.idle().ok_or(Obstacle::Computing)?;
        let deadlines = self.confirm_waits(threads, idle)?;
        // The program may have had a contact just before it fell asleep.
        self.read_reports();
        if self.contact.is_some() {
            return Ok(());
        }

        let clock = &self.setup.clock;
        let earliest = deadlines.iter().map(|&(_, deadline)| deadline).fold(f64::INFINITY, f64::min);
        let seconds = (idle.next_deadline - clock.now()).min(earliest - clock.date());
        if seconds.is_finite() && seconds > MIN_JUMP_SECONDS {
            // The program must see the new time before it gets a reply.
            self.board.set_offset(clock.skipped_seconds() + seconds).map_err(ProcError::from)?;
            clock.skip(seconds);
            self.alarms.set(deadlines);
            self.last_jump = Instant::now();
        }
        Ok(())
    }

    /// Returns the deadlines of the threads, if there was one instant at which everything was in a known wait.
    ///
    /// The threads are read one after the other. One that is woken after it was read must have been woken by bytes in
    /// flight, by the stand-in, or by a thread whose counters have changed since the refresh. All three are ruled out.
    fn confirm_waits(&mut self, threads: &mut Threads, idle: Idle) -> Result<Vec<(u32, f64)>, Obstacle> {
        self.check_suspect(threads)?;
        if !threads.refresh() {
            return Err(Obstacle::Computing);
        }
        self.check_processes(threads)?;
        let calls = sockets::settled_connections(self.setup.stand_in_port)
            .map_err(|_| Obstacle::Hidden)?
            .ok_or(Obstacle::Computing)?;

        let waits = Waits { board: &self.board, calls: &calls, has_server: self.has_server };
        let mut deadlines = Vec::new();
        for (&process_id, process) in &mut threads.processes {
            let count = process.threads.len();
            for (&id, thread) in &mut process.threads {
                match deadline(&waits, thread, process_id, id, count) {
                    Ok(date) if date.is_finite() => deadlines.push((id, date)),
                    Ok(_) => {}
                    Err(obstacle) => {
                        self.suspect = Some((process_id, id));
                        return Err(obstacle);
                    }
                }
            }
        }

        if threads.has_other_children() || self.setup.clock.idle() != Some(idle) {
            return Err(Obstacle::Computing);
        }
        Ok(deadlines)
    }

    /// Saves the look at all threads while the one that was computing still is.
    fn check_suspect(&mut self, threads: &Threads) -> Result<(), Obstacle> {
        let Some((process, id)) = self.suspect.take() else { return Ok(()) };
        let thread = threads.processes.get(&process).and_then(|process| process.threads.get(&id));
        let Some(thread) = thread else { return Ok(()) };

        let state = thread.files.state()?;
        if !state.is_asleep && !state.has_ended {
            self.suspect = Some((process, id));
            return Err(Obstacle::Computing);
        }
        Ok(())
    }

    /// A process without hooks must be a filter, or must have launched one with hooks, as `sh` and `uv` do.
    fn check_processes(&mut self, threads: &Threads) -> Result<(), Obstacle> {
        let hooked: BTreeSet<u32> = threads.processes.keys().copied().filter(|&id| self.board.has_hooks(id)).collect();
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
                self.note(Contact::Command(name));
            } else if !is_launcher && !FILTERS.contains(&name.as_str()) {
                return Err(Obstacle::Unhooked(name));
            }
        }
        Ok(())
    }

    fn read_reports(&mut self) {
        for report in self.board.new_reports() {
            match report {
                Report::Contact(contact) => self.note(contact),
                Report::EventLoop(thread) => self.alarms.add_event_loop(thread),
                Report::Command { words, has_hooks } => {
                    if let Some(name) = program_with_own_clock(&words, has_hooks) {
                        self.note(Contact::Command(name));
                    }
                }
            }
        }
    }

    /// The hooks see neither the connections nor the timers of a library in C or Rust, such as a database's driver.
    fn search_native_contacts(&mut self, threads: &Threads) {
        let started = Instant::now();
        if self.setup.jumps == Jumps::Always || started < self.next_search {
            return;
        }

        let ports: Vec<u16> = self.setup.refusing_port.into_iter().chain([self.setup.stand_in_port]).collect();
        let connections = sockets::other_connections(&ports);
        for &process in threads.processes.keys() {
            for target in proc::targets(process).unwrap_or_default() {
                match target {
                    Target::Socket(inode) if connections.contains(&inode) => self.note(Contact::Server),
                    Target::Timer => self.note(Contact::Alarm),
                    _ => {}
                }
            }
        }
        self.next_search = started + started.elapsed() * SEARCH_COST_FACTOR;
    }

    fn note(&mut self, contact: Contact) {
        self.has_server |= contact == Contact::Server;
        if self.setup.jumps == Jumps::UntilContact {
            self.contact.get_or_insert(contact);
        }
    }
}

/// Returns the date at which a thread's wait ends, if the thread has not run since the refresh.
fn deadline(waits: &Waits<'_>, thread: &mut Thread, process: u32, id: u32, count: usize) -> Result<f64, Obstacle> {
    let state = thread.files.state()?;
    if state.has_ended && thread.deadline.replace(f64::INFINITY).is_none() {
        // Its parent may be about to be woken.
        return Err(Obstacle::Computing);
    }
    if !(state.is_asleep || state.has_ended) || state.threads_in_process != count {
        return Err(Obstacle::Computing);
    }

    let date = match thread.deadline.map_or_else(|| waits.of_thread(process, id), |date| Ok(Wait::Until(date)))? {
        Wait::Until(date) => date,
        Wait::Unknown => return Err(Obstacle::UnknownWait),
        Wait::Running => return Err(Obstacle::Computing),
    };
    if thread.files.counters()? != thread.counters {
        return Err(Obstacle::Computing);
    }
    thread.deadline = Some(date);
    Ok(date)
}
