//! What the judge of a run is given, and what it has found when the run ends.

use std::path::PathBuf;

use serde::Deserialize;

use super::Clock;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Jumps {
    Never,
    /// Until the program has contact with a clock that cannot be shifted.
    UntilContact,
    Always,
}

pub struct Setup {
    pub clock: Clock,
    pub jumps: Jumps,
    /// The folder of the hooks.
    pub hooks: PathBuf,
    pub stand_in_port: u16,
    /// The port of the proxy, if it refuses every request. It then does not count as another server.
    pub refusing_port: Option<u16>,
    /// The children of brooks that do not belong to the run.
    pub bystanders: Vec<u32>,
}

/// A way in which the program has reached a clock that cannot be shifted.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Contact {
    Server,
    /// A timer of the kernel, such as that of `signal.alarm`.
    Alarm,
    /// It has read the time of a file that was written during the run.
    FileTime,
    /// A library that keeps time in native code.
    Library(String),
    /// It has started a program without hooks that may read the time.
    Command(String),
    /// A hook could not write its report.
    Unknown,
}

/// Why the clock could not jump.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Obstacle {
    Computing,
    /// A process without hooks, with its name.
    Unhooked(String),
    /// A thread waits for something whose end is not known.
    UnknownWait,
    /// The kernel does not show what the program waits for.
    Hidden,
}

#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// The first contact, which has ended the jumps.
    pub contact: Option<Contact>,
    /// The obstacle that has cost the most real time, with its seconds.
    pub main_obstacle: Option<(Obstacle, f64)>,
    /// Only Linux shows this.
    pub queued: Option<QueuedSeconds>,
}

/// How long a run was held up because the program or the stand-in had to wait for a core.
#[derive(Clone, Copy, Debug, Default)]
pub struct QueuedSeconds {
    pub during_calls: f64,
    /// Before the first call and after the last.
    pub outside_calls: f64,
}
