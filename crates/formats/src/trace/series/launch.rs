//! What `brooks record` and `brooks rehearse` know about one run of a command, beyond its calls.

use serde::{Deserialize, Serialize};

use crate::calls::ClockKind;
use crate::engine::Time;
use crate::trace::model::{Header, Trace};

/// Header key of the [`Launch`].
const LAUNCH: &str = "x.launch";
/// The exit codes of a program that SIGINT or SIGTERM has ended.
const STOPPED_EXIT_CODES: [i32; 2] = [130, 143];

/// One run of a recorded command. A file may state none of these fields.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Launch {
    /// The size that the user stated with `-n`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) before_calls_us: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) duration_us: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) cpu_us: Option<u64>,
    /// `None` if the file does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ending: Option<ProgramEnding>,
    /// Set if the replies came from a file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rehearsed: Option<ReplyCounts>,
    /// In a rehearsal of a size that was not recorded, the most calls that ran at once in the recording.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_peak: Option<u32>,
    /// In a rehearsal, the recorded size that is closest to this run's, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_size: Option<u32>,
    /// True if the program also called a model through a client that cannot be recorded.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_unseen_calls: bool,
    /// True for a rehearsal whose first request had not been recorded.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub starts_with_new_request: bool,
    /// A digest of the command as it was typed, if it had a size.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub program: Option<u64>,
    /// The clock of a rehearsal, if the file states it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock: Option<ClockKind>,
    /// True for a rehearsal whose clock stood still whenever the program computed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_exact: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) queued_us: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(in crate::trace) queued_outside_us: Option<u64>,
}

impl Launch {
    /// Returns how long a rehearsed program waited for a processor core during its calls.
    pub fn queued(&self) -> Option<Time> {
        self.queued_us.map(Time::from_us)
    }

    /// Returns how long it waited for a core before its first call and after its last.
    pub fn queued_outside_calls(&self) -> Option<Time> {
        self.queued_outside_us.map(Time::from_us)
    }

    /// Returns the time from the start of the command to its first call, which is time zero of the trace.
    pub fn before_calls(&self) -> Option<Time> {
        self.before_calls_us.map(Time::from_us)
    }

    /// Returns how long the command ran.
    pub fn duration(&self) -> Option<Time> {
        self.duration_us.map(Time::from_us)
    }

    /// Returns the processor time of the whole command.
    pub fn cpu_time(&self) -> Option<Time> {
        self.cpu_us.map(Time::from_us)
    }
}

/// How a recorded program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProgramEnding {
    /// It ended by itself, with this exit code.
    Exited(i32),
    /// It was asked to stop, as a server is with Ctrl-C.
    Stopped,
}

impl ProgramEnding {
    pub const SUCCESS: ProgramEnding = ProgramEnding::Exited(0);

    pub fn new(exit_code: i32, is_interrupted: bool) -> ProgramEnding {
        if is_interrupted || STOPPED_EXIT_CODES.contains(&exit_code) {
            ProgramEnding::Stopped
        } else {
            ProgramEnding::Exited(exit_code)
        }
    }

    pub fn exit_code(self) -> Option<i32> {
        match self {
            ProgramEnding::Exited(code) => Some(code),
            ProgramEnding::Stopped => None,
        }
    }
}

/// How the replies of a rehearsal were chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplyCounts {
    /// The same request had been recorded.
    pub exact: u64,
    /// A similar request had been recorded.
    pub similar: u64,
    /// The reply had been used before, or belongs to an unrelated request.
    pub borrowed: u64,
}

impl ReplyCounts {
    pub fn total(&self) -> u64 {
        self.exact.saturating_add(self.similar).saturating_add(self.borrowed)
    }

    pub fn add(&mut self, other: ReplyCounts) {
        self.exact = self.exact.saturating_add(other.exact);
        self.similar = self.similar.saturating_add(other.similar);
        self.borrowed = self.borrowed.saturating_add(other.borrowed);
    }
}

impl Trace {
    /// Returns the time for which a recorded program ran before its first call, and after its last. A program that was
    /// stopped has none, because it may have been idle for any time.
    #[doc(hidden)]
    pub fn time_outside_calls(&self) -> Option<[Time; 2]> {
        let launch = self.header.launch();
        if launch.ending == Some(ProgramEnding::Stopped) {
            return None;
        }
        let last_end = self.steps.iter().map(|step| step.end).max()?;
        let outside = launch.duration()? - last_end;
        let before = launch.before_calls()?.min(outside);
        Some([before, outside - before])
    }

    /// Returns the sum of [`Trace::time_outside_calls`].
    #[doc(hidden)]
    pub fn seconds_outside_calls(&self) -> Option<f64> {
        self.time_outside_calls().map(|[before, after]| (before + after).as_secs())
    }
}

impl Header {
    /// Returns the facts about the recorded command. They are empty for any other recording.
    #[doc(hidden)]
    pub fn launch(&self) -> Launch {
        let launch = self.extra.get(LAUNCH).and_then(|stored| Launch::deserialize(stored).ok()).unwrap_or_default();
        Launch { size: launch.size.filter(|size| *size > 0), ..launch }
    }

    /// Returns true for a run of `brooks record`, unless the user has asked to read it as requests or as a team.
    #[doc(hidden)]
    pub fn is_run_of_program(&self) -> bool {
        self.is_from_recorder() && (self.begins_decided_pool() || !self.has_stated_kind()) && !self.is_pool()
    }

    pub(in crate::trace) fn set_launch(&mut self, launch: Launch) {
        if launch != Launch::default() {
            self.extra.set(LAUNCH, serde_json::to_value(launch).unwrap_or_default());
        }
    }
}
