//! Chooses the clock of each run. `crate::clock` is the clock itself.

use std::sync::atomic::{AtomicBool, Ordering};

use crate::clock::{Contact, Findings, FlowCause, Jumps, Obstacle, can_jump};
use crate::recorder::RecordedProgram;

/// An obstacle is named if it has kept the clock from jumping for this long, and for this share of the run.
const NOTABLE_SECONDS: f64 = 5.0;
const NOTABLE_SHARE: f64 = 0.5;
/// Two spans differ if they are further apart than the sum of these. An exact span may lack almost as much.
const SAME_SPAN_SHARE: f64 = 0.05;
const SAME_SPAN_SECONDS: f64 = 0.5;

/// Why a run is not exact, or takes real time.
#[derive(Clone, Debug, PartialEq)]
pub enum ClockRemark {
    Platform,
    /// A run that started again would repeat what its tools have done on other machines.
    Network,
    Contact(Contact),
    Flowed(FlowCause),
    /// Most of a run took real time.
    Obstacle(Obstacle),
    /// The spans of a run and of the recording that it repeats. The run is made again in real time.
    OtherSpan([f64; 2]),
    /// The same, but the user has chosen the virtual clock.
    UntestedSpan([f64; 2]),
    /// Real time has given the same span, apart from the waits for a core.
    Agreement,
    /// The spans of one run in virtual and in real time.
    Disagreement([f64; 2]),
    /// The first run has failed, and is made again in real time.
    FailedInVirtualTime,
    /// It has then succeeded.
    NeedsRealTime,
}

impl ClockRemark {
    pub(super) fn from_findings(findings: &Findings) -> Option<ClockRemark> {
        if let Some(contact) = &findings.contact {
            return Some(ClockRemark::Contact(contact.clone()));
        }
        if let Some((obstacle, lost_seconds)) = &findings.main_obstacle
            && *lost_seconds >= NOTABLE_SECONDS.max(NOTABLE_SHARE * findings.seconds)
        {
            return Some(ClockRemark::Obstacle(obstacle.clone()));
        }
        findings.flow_cause.clone().map(ClockRemark::Flowed)
    }
}

/// The time from the start of a run's first call to the end of its last.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) seconds: f64,
    /// A busy machine may have added this much.
    queued_seconds: f64,
}

impl Span {
    pub(super) fn new(run: &RecordedProgram) -> Span {
        let queued_seconds = run.label.and_then(|label| label.queued_seconds).unwrap_or(0.0);
        Span { seconds: run.totals().seconds, queued_seconds }
    }

    pub(super) fn recorded(seconds: f64) -> Span {
        Span { seconds, queued_seconds: 0.0 }
    }

    pub(super) fn agrees_with(self, other: Span) -> bool {
        let (shorter, longer) = if self.seconds < other.seconds { (self, other) } else { (other, self) };
        let difference = longer.seconds - longer.queued_seconds - shorter.seconds;
        difference <= SAME_SPAN_SECONDS + SAME_SPAN_SHARE * other.seconds
    }
}

/// Only a run that goes alone changes this, so the result does not depend on the number of threads.
pub(super) struct Timekeeper {
    chosen: Jumps,
    /// Why the clock is real from the start, although the user has not asked for that.
    pub(super) obstacle: Option<ClockRemark>,
    is_real: AtomicBool,
    /// True once a run in real time has been compared with one in virtual time.
    has_compared: AtomicBool,
}

impl Timekeeper {
    pub(super) fn new(chosen: Jumps, allows_network: bool) -> Timekeeper {
        let obstacle = match chosen {
            Jumps::Never => None,
            _ if !can_jump() => Some(ClockRemark::Platform),
            Jumps::UntilContact if allows_network => Some(ClockRemark::Network),
            _ => None,
        };
        let is_real = AtomicBool::new(obstacle.is_some());
        Timekeeper { chosen, obstacle, is_real, has_compared: AtomicBool::new(false) }
    }

    /// Returns the clock with which the next run starts.
    pub(super) fn jumps(&self) -> Jumps {
        if self.is_real.load(Ordering::SeqCst) { Jumps::Never } else { self.chosen }
    }

    pub(super) fn keep_real_time(&self) {
        self.is_real.store(true, Ordering::SeqCst);
    }

    pub(super) fn has_compared(&self) -> bool {
        self.has_compared.load(Ordering::SeqCst)
    }

    pub(super) fn note_comparison(&self) {
        self.has_compared.store(true, Ordering::SeqCst);
    }
}
