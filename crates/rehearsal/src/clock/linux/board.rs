//! The files that the judge shares with the hooks, in the subfolder `clock` of their folder.
//!
//! - `board` is an array of doubles: the offset, the date at which the run started, the port of the stand-in, the port
//!   of a proxy that refuses everything, and then a slot for each thread id. A slot is 0, or the shifted date until
//!   which that thread is in a declared wait.
//! - Each such thread has a named pipe under its id, its bell. A process has hooks while its first thread's bell is open.
//! - `reports` gets a line of JSON for each [`Report`]. A hook that cannot append to it deletes it.

use std::fs::File;
use std::io::{Read, Result as IoResult, Write};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::PathBuf;

use serde::Deserialize;

use crate::clock::{Contact, Setup};

const SLOT_BYTES: u64 = 8;
const HEADER_SLOTS: u64 = 4;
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
}

#[derive(Clone, Copy)]
pub(super) enum Slot {
    Empty,
    /// The date may be infinite.
    Until(f64),
    /// The thread belongs to the runtime, and its timers do not matter to the program. The hook writes -1.
    Housekeeping,
}

pub(super) struct Board {
    folder: PathBuf,
    slots: File,
    reports: File,
    /// The start of a report whose end has not been written yet.
    unread: Vec<u8>,
}

impl Board {
    pub(super) fn create(setup: &Setup) -> IoResult<Board> {
        let folder = setup.hooks.join("clock");
        std::fs::create_dir(&folder)?;
        let reports = File::create_new(folder.join("reports"))?;

        let mut slots = File::create_new(folder.join("board"))?;
        let header = [0.0, setup.clock.date(), setup.stand_in_port.into(), setup.refusing_port.unwrap_or(0).into()];
        slots.write_all(header.map(f64::to_ne_bytes).as_flattened())?;
        slots.set_len(SLOT_BYTES * (HEADER_SLOTS + THREAD_SLOTS))?;
        Ok(Board { folder, slots, reports, unread: Vec::new() })
    }

    pub(super) fn set_offset(&self, seconds: f64) -> IoResult<()> {
        self.slots.write_all_at(&seconds.to_ne_bytes(), 0)
    }

    pub(super) fn slot(&self, thread: u32) -> Slot {
        let mut bytes = [0; SLOT_BYTES as usize];
        let _ = self.slots.read_exact_at(&mut bytes, SLOT_BYTES * (HEADER_SLOTS + u64::from(thread)));
        match f64::from_ne_bytes(bytes) {
            date if date > 0.0 => Slot::Until(date),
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
