//! What a trace stores about the precision of its times.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::engine::Time;
use crate::trace::model::{Header, TraceStep};

/// Header key of the `Stamps`.
const STAMPS: &str = "x.stamps";
/// Step key that marks a call whose duration is estimated, because the log has none.
const UNTIMED: &str = "x.untimed";
/// The difference of two stamps is uncertain by at least this much, because of logging delays and skewed clocks.
pub(in crate::trace) const JITTER: Time = Time::from_us(50_000);
/// Stamps with this resolution or a larger one are coarse.
const COARSE: Time = Time::from_us(100_000);

/// The precision of the times of a request, and their repair. Requests with exact times have none.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Stamps {
    pub(in crate::trace) resolution_us: u32,
    pub(in crate::trace) duration_resolution_us: u32,
    /// The number of calls whose start was changed.
    pub moved_calls: u32,
    /// True if no pool of slots explains the times of some parallel calls.
    pub is_irregular: bool,
    /// The estimated range of the delays with which the stamps were written, or zero if `JITTER` covers them.
    pub delay: Time,
    /// True if the delays are in the durations too, because each is the difference of two stamps.
    pub has_late_ends: bool,
    /// The time by which a request may change, because its stamps may be either starts or ends.
    pub side_doubt: Time,
}

impl Stamps {
    pub fn resolution(self) -> Time {
        Time::from_us(self.resolution_us.into())
    }

    pub fn duration_resolution(self) -> Time {
        Time::from_us(self.duration_resolution_us.into())
    }

    pub fn is_coarse(self) -> bool {
        self.resolution() >= COARSE
    }

    /// Returns true if the times of the request are known only within a range.
    pub fn is_uncertain(self) -> bool {
        self.is_coarse() || self.delay > Time::ZERO || self.side_doubt > Time::ZERO
    }

    /// Returns the width of the interval in which the true time of a stamp lies.
    pub fn uncertainty(self) -> Time {
        self.resolution() + self.delay
    }

    /// Returns the longest overlap or pause that imprecise times can cause.
    pub fn margin(self) -> Time {
        JITTER + self.uncertainty() + Time::from_us(u64::from(self.duration_resolution_us / 2))
    }

    /// Combines two requests, with the coarser of their resolutions.
    pub(in crate::trace) fn combined_with(self, other: Stamps) -> Stamps {
        Stamps {
            resolution_us: self.resolution_us.max(other.resolution_us),
            duration_resolution_us: self.duration_resolution_us.max(other.duration_resolution_us),
            moved_calls: self.moved_calls.saturating_add(other.moved_calls),
            is_irregular: self.is_irregular || other.is_irregular,
            delay: self.delay.max(other.delay),
            has_late_ends: self.has_late_ends || other.has_late_ends,
            side_doubt: self.side_doubt.max(other.side_doubt),
        }
    }
}

impl Header {
    pub(in crate::trace) fn stamps(&self) -> Option<Stamps> {
        Stamps::deserialize(self.extra.get(STAMPS)?).ok()
    }

    pub(in crate::trace) fn set_stamps(&mut self, stamps: Stamps) {
        self.extra.set(STAMPS, serde_json::to_value(stamps).unwrap_or_default());
    }
}

impl TraceStep {
    /// Returns true for a call whose duration is not recorded, but estimated or taken as zero.
    #[doc(hidden)]
    pub fn is_untimed(&self) -> bool {
        self.more().extra.get(UNTIMED) == Some(&Value::Bool(true))
    }

    pub(in crate::trace) fn set_untimed(&mut self) {
        self.more_mut().extra.set(UNTIMED, true);
    }
}
