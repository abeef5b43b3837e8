//! The kinds of faults, and the call that gets one.

/// How long the provider refuses all calls under [`FaultKind::Limit`].
pub const LIMIT_SECONDS: f64 = 20.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultKind {
    /// Status 500, once.
    Error,
    /// Status 500 three times, which outlasts the retries of most SDKs.
    Burst,
    /// Status 429 for all calls, for [`LIMIT_SECONDS`].
    Limit,
    /// Status 500 on every attempt.
    Down,
    /// Status 400 on every attempt.
    Rejected,
    /// No answer, once.
    Hang,
    /// The stream ends cleanly halfway, once.
    Cut,
    /// The connection is lost halfway through the stream, once.
    Dropped,
    /// Half of the reply, marked as too long.
    Truncated,
    /// A filtered reply without text.
    Empty,
    /// The reply comes after all others that are due.
    Slow,
}

impl FaultKind {
    pub const ALL: [FaultKind; 11] = [
        FaultKind::Error,
        FaultKind::Burst,
        FaultKind::Limit,
        FaultKind::Down,
        FaultKind::Rejected,
        FaultKind::Hang,
        FaultKind::Cut,
        FaultKind::Dropped,
        FaultKind::Truncated,
        FaultKind::Empty,
        FaultKind::Slow,
    ];

    pub fn name(self) -> &'static str {
        match self {
            FaultKind::Error => "error",
            FaultKind::Burst => "burst",
            FaultKind::Limit => "limit",
            FaultKind::Down => "down",
            FaultKind::Rejected => "rejected",
            FaultKind::Hang => "hang",
            FaultKind::Cut => "cut",
            FaultKind::Dropped => "dropped",
            FaultKind::Truncated => "truncated",
            FaultKind::Empty => "empty",
            FaultKind::Slow => "slow",
        }
    }

    pub fn breaks_stream(self) -> bool {
        matches!(self, FaultKind::Cut | FaultKind::Dropped)
    }

    /// Returns true if the call succeeds, but its reply is of little use.
    pub fn spoils_text(self) -> bool {
        matches!(self, FaultKind::Truncated | FaultKind::Empty)
    }

    /// Returns true if a program gets past the fault by waiting, or with a single retry.
    pub fn is_transient(self) -> bool {
        self.breaks_stream() || matches!(self, FaultKind::Error | FaultKind::Limit | FaultKind::Hang | FaultKind::Slow)
    }
}

/// Identifies a call in all runs of a program. The order of arrival would not, because threads race.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallId {
    /// A hash of the step and the prompt, without its dates and ids.
    pub request: u64,
    /// The number of earlier calls with that hash.
    pub number: usize,
}

#[derive(Clone, Debug)]
pub struct Fault {
    pub kind: FaultKind,
    pub step: String,
    /// `None` stands for the first call of the step.
    pub call: Option<CallId>,
    /// The run is stopped once one request has been refused this often.
    pub max_refusals: usize,
    /// The longest time that a slow reply may take.
    pub max_slow_seconds: f64,
}

/// Makes a run a part of a search for weaknesses, for which its calls and its output are kept.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    /// `None` in a clean run.
    pub fault: Option<Fault>,
    /// The time of the clean run, on which the time limits of a faulty run depend.
    pub clean_seconds: f64,
}
