//! The files that the judge shares with the hooks, in the subfolder `clock` of their folder.
//!
//! - `board` is an array of doubles: the fields of [`Header`], and then a slot for each thread id. A slot is 0, or the
//!   time until which that thread is in a declared wait. Times are whole microseconds on the program's monotonic clock.
//!   A fraction ranks the waits that end at the same time.
//! - Each such thread has a named pipe under its id, its bell. A process has hooks while its first thread's bell is open.
//! - `reports` gets a line of JSON for each [`Report`]. A hook that cannot append to it deletes it.
//! - `stacks` gets the stacks of a Python process when it receives SIGURG.

use std::fs::File;
use std::io::{Read, Result as IoResult, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::PathBuf;
use std::time::Duration;

use nix::time::{ClockId, clock_gettime};
use serde::Deserialize;

use crate::clock::shared::{MICROSECONDS, real_date};
use crate::clock::{Contact, Jumps, Setup};

/// The positions of the first numbers.
#[derive(Clone, Copy)]
enum Header {
    /// The time of a standing clock, or 0 once it flows.
    Standing,
    /// What a flowing clock adds to the real `CLOCK_MONOTONIC`.
    Offset,
    /// What the date adds to the time.
    DateOffset,
    /// The real date at which the run started, in seconds.
    Started,
    StandInPort,
    /// The port of a proxy that refuses everything, or 0.
    RefusingPort,
    /// 1 if a contact ends the run.
    StopsAtContact,
    FirstThread,
}

/// The program's monotonic clock starts here, as on a machine that has been up for some days.
const ORIGIN: f64 = 1e6 * MICROSECONDS;
const SLOT_BYTES: u64 = 8;
const HEADER_SLOTS: u64 = Header::FirstThread as u64;
/// Linux has no higher thread id. The file is sparse.
const THREAD_SLOTS: u64 = 1 << 22;
const O_NONBLOCK: i32 = 0o4000;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Report {
    Contact(Contact),
    /// The program starts another.
    Command {
        words: Vec<String>,
        has_hooks: bool,
    },
    /// This thread of Node sets no timeout of its own for its deadlines.
    EventLoop(u32),
    /// A thread keeps reading the standing clock.
    BusyWait,
    /// The program has bound a port that it has chosen itself, or a Unix socket with a name.
    FixedPort,
    /// Python has spent these seconds of CPU time on compiling a module, which it does only once.
    Compiled(f64),
}

#[derive(Clone, Copy)]
pub(super) enum Slot {
    Empty,
    /// The microseconds since the start of the run, which may be infinite.
    Until(f64),
    /// The thread belongs to the runtime, and its timers do not matter to the program. The hook writes -1.
    Housekeeping,
}

pub(super) struct Board {
    folder: PathBuf,
    slots: File,
    /// The real `CLOCK_MONOTONIC` at the start of the run, in seconds.
    real_origin: f64,
    reports: File,
    /// The start of a report whose end has not been written yet.
    unread: Vec<u8>,
}

impl Board {
    pub(super) fn create(setup: &Setup) -> IoResult<Board> {
        let folder = setup.hooks.join("clock");
        std::fs::create_dir(&folder)?;
        let reports = File::create_new(folder.join("reports"))?;

        File::create_new(folder.join("stacks"))?;
        let slots = File::create_new(folder.join("board"))?;
        slots.set_len(SLOT_BYTES * (HEADER_SLOTS + THREAD_SLOTS))?;

        let monotonic = Duration::from(clock_gettime(ClockId::CLOCK_MONOTONIC)?);
        let real_origin = monotonic.as_secs_f64() - setup.clock.real_seconds();
        let board = Board { folder, slots, real_origin, reports, unread: Vec::new() };
        board.stand_at(0)?;
        board.set(Header::DateOffset, setup.clock.start_date() * MICROSECONDS - ORIGIN)?;
        board.set(Header::Started, real_date())?;
        board.set(Header::StandInPort, setup.stand_in_port.into())?;
        board.set(Header::RefusingPort, setup.refusing_port.unwrap_or(0).into())?;
        board.set(Header::StopsAtContact, (setup.jumps == Jumps::UntilContact).into())?;
        Ok(board)
    }

    fn set(&self, field: Header, value: f64) -> IoResult<()> {
        self.slots.write_all_at(&value.to_ne_bytes(), SLOT_BYTES * field as u64)
    }

    pub(super) fn stand_at(&self, microseconds: u64) -> IoResult<()> {
        self.set(Header::Standing, ORIGIN + microseconds as f64)
    }

    /// Makes the time of the run the real time since its start plus these seconds.
    pub(super) fn flow(&self, offset: f64) -> IoResult<()> {
        self.set(Header::Offset, ORIGIN + ((offset - self.real_origin) * MICROSECONDS).ceil())?;
        self.set(Header::Standing, 0.0)
    }

    pub(super) fn stacks(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(self.folder.join("stacks")).unwrap_or_default()).into_owned()
    }

    pub(super) fn slot(&self, thread: u32) -> Slot {
        let mut bytes = [0; SLOT_BYTES as usize];
        let _ = self.slots.read_exact_at(&mut bytes, SLOT_BYTES * (HEADER_SLOTS + u64::from(thread)));
        match f64::from_ne_bytes(bytes) {
            time if time > 0.0 => Slot::Until(time - ORIGIN),
            mark if mark < 0.0 => Slot::Housekeeping,
            _ => Slot::Empty,
        }
    }

    pub(super) fn has_hooks(&self, process: u32) -> bool {
        self.bell(process).is_ok()
    }

    pub(super) fn ring(&self, thread: u32) {
        // The thread may have ended, and a full pipe wakes it anyway.
        let _ = self.bell(thread).and_then(|mut bell| bell.write(b"!"));
    }

    pub(super) fn ring_all(&self) {
        for entry in std::fs::read_dir(&self.folder).into_iter().flatten().flatten() {
            if let Ok(thread) = entry.file_name().to_string_lossy().parse() {
                self.ring(thread);
            }
        }
    }

    /// Fails if nobody has the pipe open for reading.
    fn bell(&self, thread: u32) -> IoResult<File> {
        File::options().write(true).custom_flags(O_NONBLOCK).open(self.folder.join(thread.to_string()))
    }

    pub(super) fn new_reports(&mut self) -> Vec<Report> {
        let is_intact = self.reports.read_to_end(&mut self.unread).is_ok() && self.folder.join("reports").exists();
        let complete_bytes = self.unread.iter().rposition(|&byte| byte == b'\n').map_or(0, |last| last + 1);

        let mut reports = Vec::new();
        for line in self.unread[..complete_bytes].split_inclusive(|&byte| byte == b'\n') {
            let report = serde_json::from_str(&String::from_utf8_lossy(line));
            reports.push(report.unwrap_or(Report::Contact(Contact::Unknown)));
        }
        self.unread.drain(..complete_bytes);

        if !is_intact {
            reports.push(Report::Contact(Contact::Unknown));
        }
        reports
    }
}
