//! What a run has shown.

use crate::clock::Place;
use crate::runner::Distrust;

/// From the worst to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProblemKind {
    Hangs,
    Silent,
    Differs,
    Crashes,
    Repeats,
    Discards,
}

/// A problem as one run shows it. Each variant has its own remedy.
#[derive(Clone, Debug, PartialEq)]
pub enum Symptom {
    /// The program never gives up the unanswered call. `quiet_seconds` is `None` if that is certain, and otherwise the
    /// time for which it has waited.
    WaitsForAnswer {
        quiet_seconds: Option<f64>,
    },
    /// The program waits for something other than a call, at these places.
    Stalls {
        quiet_seconds: Option<f64>,
        places: Vec<Place>,
    },
    RetriesForEver {
        attempts: usize,
    },
    /// It takes a part of a stream for the whole reply.
    HidesBrokenStream,
    /// It goes on without the reply.
    HidesFailure,
    Differs(ChangedLine),
    Crashes {
        code: i32,
    },
    /// This many finished calls were made again.
    PaysAgain {
        calls: usize,
    },
    SendsOften {
        attempts: usize,
    },
    /// It keeps none of these replies, which make up this share of a clean run's cost. Without prices, it is a share of
    /// the tokens.
    Discards {
        replies: usize,
        share: f64,
        has_prices: bool,
    },
}

impl Symptom {
    pub fn kind(&self) -> ProblemKind {
        match self {
            Symptom::WaitsForAnswer { .. } | Symptom::Stalls { .. } | Symptom::RetriesForEver { .. } => {
                ProblemKind::Hangs
            }
            Symptom::HidesBrokenStream | Symptom::HidesFailure => ProblemKind::Silent,
            Symptom::Differs(_) => ProblemKind::Differs,
            Symptom::Crashes { .. } => ProblemKind::Crashes,
            Symptom::PaysAgain { .. } | Symptom::SendsOften { .. } => ProblemKind::Repeats,
            Symptom::Discards { .. } => ProblemKind::Discards,
        }
    }

    /// Returns true if both have the same cause, whatever their figures.
    pub fn is_like(&self, other: &Symptom) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

/// How an output differs from that of the clean run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChangedLine {
    Replaced { clean: String, now: String },
    Missing(String),
    Doubled(String),
}

/// How a run has ended, whether or not that is a problem.
pub enum Behaviour {
    /// The call got its reply after all, and the exit code is 0.
    Recovers,
    /// It goes on without a whole reply, and its output has a new message.
    Warns,
    /// The same without a message.
    Ignores,
    Fails,
    NeverEnds,
    Untested(Untested),
}

pub enum Untested {
    Distrusted(Box<Distrust>),
    /// The program did not make the call that should have got the fault.
    CallNotMade,
    /// The run was stopped after this much real time.
    TimeLimit(f64),
}

pub struct Verdict {
    pub behaviour: Behaviour,
    /// The worst is first.
    pub symptoms: Vec<Symptom>,
    /// The time after which the program retried an unanswered call, if that is notably long.
    pub long_timeout_s: Option<f64>,
    /// A line that changes with the order of the replies. It may only count or time them, so it is not a problem.
    pub doubtful_change: Option<ChangedLine>,
    /// The program has kept a part of a stream, and only this count has changed. It may count words, or failures.
    pub doubtful_warning: Option<ChangedLine>,
}

impl Verdict {
    pub(super) fn new(behaviour: Behaviour, symptoms: Vec<Symptom>) -> Verdict {
        Verdict { behaviour, symptoms, long_timeout_s: None, doubtful_change: None, doubtful_warning: None }
    }

    pub(super) fn untested(reason: Untested) -> Verdict {
        Verdict::new(Behaviour::Untested(reason), Vec::new())
    }
}
