//! Whether a figure lies within the bounds of a claim.

use crate::scaling::Interval;

/// Status of a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ClaimStatus {
    /// The claim holds.
    Satisfied,
    /// The interval includes the bound.
    Inconclusive,
    /// The claim is violated.
    Violated,
}

impl ClaimStatus {
    /// Name in files.
    pub fn name(self) -> &'static str {
        match self {
            ClaimStatus::Satisfied => "holds",
            ClaimStatus::Inconclusive => "inconclusive",
            ClaimStatus::Violated => "violated",
        }
    }
}

/// Status of a claim at one point or one curve.
pub(super) struct ClaimFinding {
    pub(super) status: ClaimStatus,
    pub(super) witness: String,
    pub(super) found: Option<Interval>,
    pub(super) text: String,
    /// The distance of the estimate from its limit; negative beyond it.
    pub(super) margin: f64,
}

/// The range in which a claim wants a figure to lie. `None` leaves that end open.
#[derive(Clone, Copy)]
pub(super) struct Bounds {
    pub(super) at_least: Option<f64>,
    pub(super) at_most: Option<f64>,
}

impl Bounds {
    /// Judges an interval by whether it lies inside the bounds, outside them, or across one of them.
    pub(super) fn status(self, found: Interval) -> ClaimStatus {
        self.status_between(found.low(), found.high())
    }

    pub(super) fn widened_by(self, slack: f64) -> Bounds {
        Bounds { at_least: self.at_least.map(|bound| bound - slack), at_most: self.at_most.map(|bound| bound + slack) }
    }

    /// Returns the status of a figure that lies between `low` and `high`.
    pub(super) fn status_between(self, low: f64, high: f64) -> ClaimStatus {
        let at_least = self.at_least.unwrap_or(f64::NEG_INFINITY);
        let at_most = self.at_most.unwrap_or(f64::INFINITY);
        if low >= at_least && high <= at_most {
            ClaimStatus::Satisfied
        } else if high < at_least || low > at_most {
            ClaimStatus::Violated
        } else {
            ClaimStatus::Inconclusive
        }
    }

    /// Returns the distance of the estimate from the nearer bound. It is negative if the estimate is out of bounds.
    pub(super) fn margin(self, found: Interval) -> f64 {
        let above = found.estimate - self.at_least.unwrap_or(f64::NEG_INFINITY);
        let below = self.at_most.unwrap_or(f64::INFINITY) - found.estimate;
        above.min(below)
    }
}
