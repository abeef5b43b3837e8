//! Collects what the hooks report, and finds the contacts with other clocks that they cannot see.

use std::time::Instant;

use super::board::{Board, Report};
use super::proc::{self, Target};
use super::sockets;
use super::threads::Threads;
use crate::clock::commands::program_with_own_clock;
use crate::clock::{Contact, Setup};

/// The search for the connections of native code takes at most one part in this many of the time.
const SEARCH_COST_FACTOR: u32 = 20;

#[derive(Default)]
pub(super) struct Contacts {
    pub(super) first: Option<Contact>,
    pub(super) has_server: bool,
    pub(super) has_busy_wait: bool,
    pub(super) has_fixed_port: bool,
    /// The CPU time that Python has spent on compiling modules.
    pub(super) compiled_seconds: f64,
    /// The threads of Node that set no timeouts of their own.
    pub(super) event_loops: Vec<u32>,
    next_search: Option<Instant>,
}

impl Contacts {
    pub(super) fn read_reports(&mut self, board: &mut Board) {
        for report in board.new_reports() {
            match report {
                Report::Contact(contact) => self.note(contact),
                Report::EventLoop(thread) => self.event_loops.push(thread),
                Report::BusyWait => self.has_busy_wait = true,
                Report::FixedPort => self.has_fixed_port = true,
                Report::Compiled(seconds) => self.compiled_seconds += seconds,
                Report::Command { words, has_hooks } => {
                    if let Some(name) = program_with_own_clock(&words, has_hooks) {
                        self.note(Contact::Command(name));
                    }
                }
            }
        }
    }

    /// The hooks see neither the connections nor the timers of a library in C or Rust, such as a database's driver.
    pub(super) fn search_native_code(&mut self, setup: &Setup, threads: &Threads<'_>) {
        let started = Instant::now();
        if self.next_search.is_some_and(|next| started < next) {
            return;
        }

        let ports: Vec<u16> = setup.refusing_port.into_iter().chain([setup.stand_in_port]).collect();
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
        self.next_search = Some(started + started.elapsed() * SEARCH_COST_FACTOR);
    }

    pub(super) fn note(&mut self, contact: Contact) {
        self.has_server |= contact == Contact::Server;
        self.first.get_or_insert(contact);
    }
}
