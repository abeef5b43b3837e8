//! A call or a tool, as the repair of times sees it.

use crate::engine::{Digest, Keys, Purpose, Time};
use crate::trace::workflow::role_stem;

/// The steps of one request, in any order.
pub(in crate::trace::import) struct WrittenRequest {
    pub(in crate::trace::import) steps: Vec<WrittenStep>,
    /// True if spans show how the steps are nested. The graph then tolerates small overlaps without a repair.
    pub(in crate::trace::import) is_nested: bool,
}

/// A step with the times that its log gives it.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about a step")]
pub(in crate::trace::import) struct WrittenStep {
    /// See `role_key`.
    pub(in crate::trace::import) role: u64,
    pub(in crate::trace::import) start: Time,
    pub(in crate::trace::import) end: Time,
    /// True if the log has the end, from which the start is computed.
    pub(in crate::trace::import) is_stamped_at_end: bool,
    /// The position of the step in its file.
    pub(in crate::trace::import) position: usize,
    /// The input and the output tokens.
    pub(in crate::trace::import) tokens: [u64; 2],
    pub(in crate::trace::import) is_call: bool,
    /// True for a call with an error.
    pub(in crate::trace::import) has_failed: bool,
    /// True if the duration is an estimate.
    pub(in crate::trace::import) is_untimed: bool,
}

/// Returns a number that identifies a role or a tool. Numbered roles, such as `worker1` and `worker2`, share it.
pub(in crate::trace::import) fn role_key(name: &str, is_call: bool) -> u64 {
    let mut digest = Digest::default();
    digest.add_text(role_stem(name));
    digest.add(u64::from(is_call));
    digest.value()
}

pub(super) fn first_start(steps: &[WrittenStep]) -> Time {
    steps.iter().map(|step| step.start).min().unwrap_or_default()
}

impl WrittenStep {
    /// Returns a random number to break ties. It is drawn from the step's content, so the order of rows has no effect.
    pub(super) fn seeded_rank(&self) -> u64 {
        let [input, output] = self.tokens;
        let mut digest = Digest::default();
        digest.add_all([input, output, self.start.as_us(), self.end.as_us()]);
        Keys::new(0, 0).stream(Purpose::Workload, digest.value()).bits()
    }
}

/// A step with its times in seconds since the start of its request.
#[derive(Clone, Copy)]
pub(super) struct Step<'a> {
    pub(super) written: &'a WrittenStep,
    /// The index of `written` among the steps of the request.
    pub(super) index: usize,
    pub(super) start: f64,
    pub(super) end: f64,
}

impl Step<'_> {
    pub(super) fn duration(self) -> Time {
        self.written.end - self.written.start
    }

    pub(super) fn stamp(self) -> f64 {
        if self.written.is_stamped_at_end { self.end } else { self.start }
    }

    /// Returns the seconds by which the start may be wrong because the duration is an estimate.
    pub(super) fn start_doubt(self) -> f64 {
        if self.written.is_untimed && self.written.is_stamped_at_end { self.end - self.start } else { 0.0 }
    }

    /// Like `start_doubt`, for the end.
    pub(super) fn end_doubt(self) -> f64 {
        if self.written.is_untimed && !self.written.is_stamped_at_end { self.end - self.start } else { 0.0 }
    }

    /// Returns the time by which the step had surely started.
    pub(super) fn latest_start(self) -> f64 {
        self.start + self.start_doubt()
    }

    /// Returns the time until which the step surely ran.
    pub(super) fn earliest_end(self) -> f64 {
        self.end - self.end_doubt()
    }

    /// Returns true if this step may have started after the end of `earlier`.
    pub(super) fn may_follow(self, earlier: Step<'_>, margin: f64) -> bool {
        self.latest_start() >= earlier.earliest_end() - margin
    }
}
