//! What the judge of a run is given, and what it has found when the run ends.

use std::path::PathBuf;

use serde::Deserialize;

use super::Clock;
use crate::recorder::OutsideCalls;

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
    /// The times that calls take, in ascending order.
    pub call_seconds: Vec<f64>,
    pub quiet_limit: QuietLimit,
    /// Returns the processes of the run that have lost their parent, and that brooks has adopted.
    pub orphans: Box<dyn Fn() -> Vec<u32> + Send>,
}

impl Setup {
    /// Estimates how long the slowest of some calls takes. For one call or none, that is the median.
    pub fn longest_of(&self, calls: usize) -> f64 {
        let calls = calls.max(1);
        self.call_seconds.get(self.call_seconds.len() * calls / (calls + 1)).copied().unwrap_or(0.0)
    }
}

/// A program has stalled once it has made no call for this simulated time, in which this many of its timers have fired.
#[derive(Clone, Copy, Debug)]
pub struct QuietLimit {
    pub seconds: f64,
    pub timers: u64,
}

impl Default for QuietLimit {
    /// A program may sleep for days. One that only wakes again and again is kept alive by a library's heartbeat.
    fn default() -> QuietLimit {
        QuietLimit { seconds: 4.0 * 3600.0, timers: 1000 }
    }
}

/// Why a program would never end, and where its threads wait.
#[derive(Clone, Debug, PartialEq)]
pub struct Stall {
    /// `None` for a deadlock, in which everything waits and nothing is due. Otherwise the time since the last call.
    pub quiet_seconds: Option<f64>,
    /// The stack of each Python thread, innermost frame first.
    pub stacks: Vec<Vec<Place>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub file: PathBuf,
    pub line: u32,
}

/// Why the clock has started to flow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FlowCause {
    Obstacle(Obstacle),
    /// The program reads the clock in a loop.
    BusyWait,
    /// Its events are so close together that real time is faster.
    ManyEvents,
    /// It talks to another server, which takes real time to answer.
    Server,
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
    /// The length of the run on its clock.
    pub seconds: f64,
    /// What that clock has left out.
    pub outside: OutsideCalls,
    /// The CPU time of the program and its children. Only Linux shows this.
    pub cpu_seconds: Option<f64>,
    /// True if the clock has stood still whenever the program ran, up to its last reply.
    pub is_exact: bool,
    /// Set if the clock has started to flow before the last reply.
    pub flow_cause: Option<FlowCause>,
    pub stall: Option<Stall>,
    /// True if the program has bound a fixed port or left an orphan, which a run beside it could meet.
    pub is_exclusive: bool,
    /// The first contact, which has ended the jumps.
    pub contact: Option<Contact>,
    /// The obstacle that has cost the most real time under a flowing clock, with its seconds.
    pub main_obstacle: Option<(Obstacle, f64)>,
    /// Only Linux shows this, and an exact run has none.
    pub queued: Option<QueuedSeconds>,
}

/// How long a run was held up because the program or the stand-in had to wait for a core.
#[derive(Clone, Copy, Debug, Default)]
pub struct QueuedSeconds {
    pub during_calls: f64,
    /// Before the first call and after the last.
    pub outside_calls: f64,
}
