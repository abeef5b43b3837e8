//! The shapes of curves that a report describes in words.

use crate::experiment::causes::Cause;
use crate::experiment::summary::gain_end::NEAR_CAPACITY;
use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome, LawTest};
use crate::experiment::summary::verdict::{BoundKind, Follows, LawVerdict};
use crate::experiment::summary::{SweepSummary, WorkSummary};
use crate::scaling::shapes::trend::Trend;

/// Below this share of its law, a curve is too low to be drawn or described on the law's scale.
const FAR_BELOW_LAW: f64 = 0.2;
/// A limit sets the pace if removing it saves at least this share of the time.
const DOMINANT_SAVING: f64 = 0.5;
/// A curve that rises at first counts as flat if it is level over this ratio of sizes.
const FLAT_SPAN: u32 = 4;
/// Below this speedup, Gunther's law fits any level curve, and its contention only restates the limit.
const TRIVIAL_SPEEDUP: f64 = 2.0;

impl LawVerdict {
    /// Returns the test of the law if a smaller team clearly falls short of it, although the largest team reaches it.
    pub fn dip_below_law(&self) -> Option<LawTest> {
        let test = self.serial.filter(|test| test.outcome == LawOutcome::Misses && test.error() < 0.0)?;
        (self.above_law.is_none() && !self.is_largest_short() && test.agents != self.largest()?.agents).then_some(test)
    }

    /// Returns true if the law is a bound, and the largest team is too far below it even allowing for whole tasks.
    pub(super) fn is_largest_short(&self) -> bool {
        let share = self.largest().and_then(|team| Some(team.speedup.estimate / team.law_with_whole_tasks?));
        self.above_law.is_none() && share.is_some_and(|share| share < 1.0 - HOLDS_WITHIN)
    }

    /// Returns true if the curve approaches a limit, and stays far below Amdahl's or Gustafson's law.
    pub fn is_limited_far_below_law(&self) -> bool {
        let Some((best, law)) = self.best().zip(self.largest().and_then(|team| team.law)) else { return false };
        let speedup = best.speedup.estimate;
        let approaches_bound = self.ceiling_below_law().is_some_and(|bound| 2.0 * speedup >= bound.speedup);
        speedup < FAR_BELOW_LAW * law && (approaches_bound || self.binding_capacity().is_some())
    }

    /// Returns the shared capacity that sets the pace of the curve. A limit that refuses calls may have no bound, and is
    /// then known only from the ranking of causes.
    pub fn binding_capacity(&self) -> Option<&Cause> {
        if let Some(bound) = self.ceiling_below_law()
            && let BoundKind::Capacity(cause) = &bound.kind
        {
            return (self.best()?.speedup.estimate >= NEAR_CAPACITY * bound.speedup).then_some(cause);
        }
        let first = self.ranking()?.causes.first()?;
        (first.cause.is_shared_limit() && first.effect.time.estimate >= DOMINANT_SAVING).then_some(&first.cause)
    }

    /// Returns the shared capacity that explains why the curve misses Amdahl's or Gustafson's law, if one does so alone.
    /// The curve then rises to that capacity's limit and stays there, so no law adds anything.
    pub fn explaining_capacity(&self) -> Option<&Cause> {
        let is_missed = self.serial?.outcome == LawOutcome::Misses && self.above_law.is_none();
        let has_peak = self.fit.is_some_and(|fit| fit.peak.is_some());
        let ends_at_limit = self.follows == Follows::Limit
            && self.ceiling_below_law().is_some_and(|bound| {
                matches!(bound.kind, BoundKind::Capacity(_))
                    && self.limit.as_ref().is_some_and(|limit| limit.kind == bound.kind)
            });
        if is_missed && !has_peak && (ends_at_limit || self.is_kept_flat()) { self.binding_capacity() } else { None }
    }

    /// Returns true if a shared capacity keeps the curve so flat that the laws say nothing about it.
    pub fn is_kept_flat(&self) -> bool {
        let Some((best, largest)) = self.best().zip(self.largest()) else { return false };
        let highest = best.speedup.estimate;
        let is_described_by_gunther =
            self.close_fit().is_some_and(|fit| fit.peak.is_some() || highest >= TRIVIAL_SPEEDUP);
        if self.binding_capacity().is_none() || is_described_by_gunther || self.above_law.is_some() {
            return false;
        }

        let level = self.teams.iter().rev().take_while(|team| team.speedup.estimate >= (1.0 - HOLDS_WITHIN) * highest);
        level.last().is_some_and(|first| {
            let is_long = FLAT_SPAN * first.agents <= largest.agents;
            first.point == self.points[0] || (is_long && self.is_limited_far_below_law())
        })
    }
}

impl SweepSummary {
    /// Returns the trend of a curve of teams, if the user has stated its sizes and all of them finish. Sizes that
    /// brooks chooses end where the gain does, so the advice already implies their trend.
    pub fn trend_of_stated_sizes(&self, curve: &LawVerdict) -> Option<Trend> {
        let is_stated = self.highlights.has_stacks && !self.store.source.scenario()?.has_auto_sizes();
        if !is_stated || curve.teams.len() < curve.points.len() {
            return None;
        }
        let mut records = self.parts.iter().flat_map(WorkSummary::records);
        records.find(|record| record.last_point == curve.last_point())?.trend
    }
}
