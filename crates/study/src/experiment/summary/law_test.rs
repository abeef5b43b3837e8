//! The test of a law against the speedups of a curve.

use crate::scaling::Interval;

/// Largest relative error of a prediction that holds.
pub const HOLDS_WITHIN: f64 = 0.10;

/// Whether a law predicts a curve within [`HOLDS_WITHIN`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LawOutcome {
    /// The 95 % interval of every size is within the tolerance.
    Holds,
    /// The intervals allow both verdicts.
    Undecided,
    /// The interval of some size is wholly outside the tolerance.
    Misses,
}

/// A law's prediction beside the speedups of all tested sizes.
#[derive(Clone, Copy, Debug)]
pub struct LawTest {
    pub outcome: LawOutcome,
    /// The largest shortfall and the largest excess of the speedup, as shares of the prediction; at least 0.
    pub below: f64,
    pub above: f64,
    /// The team size at which the error, in either direction, is largest.
    pub agents: u32,
}

impl LawTest {
    /// Tests a law. Each item of `sizes` is a team size, its simulated speedup, and the speedup that the law predicts.
    /// Returns `None` if there are no sizes.
    pub(crate) fn new(sizes: impl Iterator<Item = (u32, Interval, f64)>) -> Option<LawTest> {
        let mut result = None;
        for (agents, speedup, predicted) in sizes {
            let test = result.get_or_insert(LawTest { outcome: LawOutcome::Holds, below: 0.0, above: 0.0, agents });
            let error = speedup.estimate / predicted - 1.0;
            let noise = speedup.half_width / predicted;

            if error.abs() > test.error().abs() {
                test.agents = agents;
            }
            test.below = test.below.max(-error);
            test.above = test.above.max(error);

            if error.abs() - noise > HOLDS_WITHIN {
                test.outcome = LawOutcome::Misses;
            } else if error.abs() + noise > HOLDS_WITHIN && test.outcome == LawOutcome::Holds {
                test.outcome = LawOutcome::Undecided;
            }
        }
        result
    }

    /// Returns the largest error, which is negative if the speedup is below the prediction.
    pub fn error(&self) -> f64 {
        if self.below > self.above { -self.below } else { self.above }
    }
}
