//! Estimates the duration of a call from the seconds per token of other calls.

use crate::engine::Time;

/// The sums over some timed calls.
#[derive(Clone, Copy, Default)]
pub(in crate::trace::import) struct Pace {
    calls: f64,
    seconds: f64,
    output_tokens: f64,
}

impl Pace {
    pub(in crate::trace::import) fn add(&mut self, seconds: f64, output_tokens: u64) {
        self.calls += 1.0;
        self.seconds += seconds;
        self.output_tokens += output_tokens as f64;
    }

    pub(in crate::trace::import) fn is_known(self) -> bool {
        self.calls > 0.0
    }

    /// Returns the time for a reply of this length, or the mean time of a call if a length is unknown.
    pub(in crate::trace::import) fn duration(self, output_tokens: u64) -> Time {
        if output_tokens > 0 && self.output_tokens > 0.0 {
            return Time::from_secs(self.seconds / self.output_tokens * output_tokens as f64);
        }
        Time::from_secs(self.seconds / self.calls.max(1.0))
    }
}
