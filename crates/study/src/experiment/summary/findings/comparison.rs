//! The points of a sweep as findings compare them: in pairs, with the noise of their difference.

use crate::experiment::advice::Contender;
use crate::experiment::batches::AdviceMetric;
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::points::PointStore;
use crate::scaling::Interval;

/// Looks up and compares the figures of a sweep's points. A point is given by its index in the store.
pub(super) struct Points<'a> {
    pub(super) summary: &'a SweepSummary,
    pub(super) store: &'a PointStore,
}

impl<'a> Points<'a> {
    pub(super) fn new(summary: &'a SweepSummary) -> Points<'a> {
        Points { summary, store: &summary.store }
    }

    /// Returns the points with scaled work, or the points with fixed work.
    pub(super) fn of_work(&self, is_scaled: bool) -> Vec<usize> {
        self.store.of_work(is_scaled)
    }

    /// Returns true if enough of a point's runs finish for its means to be trusted.
    pub(super) fn finishes(&self, point: usize) -> bool {
        self.store.points[point].finishes()
    }

    /// Returns false for a single random run, whose noise is unknown.
    pub(super) fn has_known_noise(&self, point: usize) -> bool {
        self.store.has_known_noise(point)
    }

    /// Returns a point's time, cost and quality as the advice sees them.
    pub(super) fn contender(&self, point: usize) -> Option<Contender> {
        self.summary.criterion.contender(self.store.points[point].rule_inputs.as_ref()?)
    }

    /// Returns the time that a point takes for the same work as the others of its curve.
    pub(super) fn time(&self, point: usize) -> Option<f64> {
        let stored = &self.store.points[point];
        if stored.is_scaled { Some(stored.speedup?.estimate.recip()) } else { Some(self.contender(point)?.team.time) }
    }

    /// Returns how much longer a point takes than another, as a share.
    pub(super) fn time_gap(&self, point: usize, other: usize) -> Option<Interval> {
        self.gap([point, other], self.time(point)? / self.time(other)?, AdviceMetric::Time)
    }

    /// Returns how much more a point costs than another, as a share.
    pub(super) fn cost_gap(&self, point: usize, other: usize) -> Option<Interval> {
        let cost = self.contender(point)?.team.cost;
        let other_cost = self.contender(other)?.team.cost;
        let ratio = if cost.max(other_cost) > 0.0 { cost / other_cost } else { 1.0 };
        self.gap([point, other], ratio, AdviceMetric::Cost)
    }

    pub(super) fn quality(&self, point: usize) -> Option<f64> {
        Some(self.contender(point)?.team.quality)
    }

    /// Turns the `ratio` of two points' metrics into a relative difference with its interval: 1.2 becomes 0.2.
    fn gap(&self, pair: [usize; 2], ratio: f64, metric: AdviceMetric) -> Option<Interval> {
        if !ratio.is_finite() || !pair.iter().all(|&point| self.has_known_noise(point)) {
            return None;
        }

        let noise = self.store.noise(pair, metric);
        Some(Interval { estimate: ratio - 1.0, half_width: ratio * noise })
    }
}
