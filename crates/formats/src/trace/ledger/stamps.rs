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
#[doc(hidden)]
pub struct Stamps {
    pub(in crate::trace) resolution_us: u32,
    pub(in crate::trace) duration_resolution_us: u32,
    /// The number of calls whose start was changed.
    pub moved_calls: u32,
    /// True if no pool of slots explains the times of some parallel calls.
    pub is_irregular: bool,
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

    /// Returns the longest overlap or pause that imprecise times can cause.
    pub fn margin(self) -> Time {
        JITTER + self.resolution() + Time::from_us(u64::from(self.duration_resolution_us / 2))
    }

    /// Combines two requests, with the coarser of their resolutions.
    pub(super) fn combined_with(self, other: Stamps) -> Stamps {
        Stamps {
            resolution_us: self.resolution_us.max(other.resolution_us),
            duration_resolution_us: self.duration_resolution_us.max(other.duration_resolution_us),
            moved_calls: self.moved_calls.saturating_add(other.moved_calls),
            is_irregular: self.is_irregular || other.is_irregular,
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
    pub(in crate::trace) fn is_untimed(&self) -> bool {
        self.more().extra.get(UNTIMED) == Some(&Value::Bool(true))
    }

    pub(in crate::trace) fn set_untimed(&mut self) {
        self.more_mut().extra.set(UNTIMED, true);
    }
}
