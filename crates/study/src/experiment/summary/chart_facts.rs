//! What a chart needs to know about a sweep beyond its highlights: all curves, their runs, and the rule behind a ring.

use crate::experiment::advice::{AdviceGoal, TimeMetric};
use crate::experiment::summary::SweepSummary;
use crate::experiment::summary::highlights::collect_curves;
use crate::experiment::summary::law_test::HOLDS_WITHIN;
use crate::experiment::summary::shown_curve::ShownCurve;

impl SweepSummary {
    /// Returns every curve of fixed or of scaled work, without speedup stacks.
    pub fn all_curves(&self, is_scaled: bool) -> Vec<ShownCurve> {
        let advice = self.advised();
        let mut curves = Vec::new();
        for points in collect_curves(&self.store, is_scaled) {
            let advised = advice.iter().map(|advice| advice.point).find(|point| points.contains(point));
            curves.push(ShownCurve::new(&self.store, &points, &self.criterion, advised));
        }
        curves
    }

    /// Returns the assumptions that decide how the architectures of these rows rank. Nothing is simulated.
    pub fn ranking_assumptions(&self, rows: &[usize]) -> Vec<String> {
        let mut assumptions = Vec::new();
        if self.architectures.len() > 1 {
            for &row in rows {
                assumptions.extend(self.store.inspect(row, |team| team.ranking_assumptions()).unwrap_or_default());
            }
        }
        assumptions.sort();
        assumptions.dedup();
        assumptions
    }

    /// Returns the number of runs of a row.
    pub fn runs_of(&self, row: usize) -> u32 {
        self.store.points[row].runs
    }

    /// Returns the half-width of the 95 % interval of a row's mean time, as a share of that mean.
    pub fn time_noise(&self, row: usize) -> f64 {
        self.store.points[row].scatter.noise()
    }

    /// Returns true if the speedups of these rows are over baselines that take clearly different times.
    pub fn baselines_differ(&self, rows: impl Iterator<Item = usize>) -> bool {
        let mut shortest = f64::INFINITY;
        let mut longest = 0.0_f64;
        for seconds in rows.map(|row| self.baseline_seconds(row)) {
            shortest = shortest.min(seconds);
            longest = longest.max(seconds);
        }
        longest > (1.0 + HOLDS_WITHIN) * shortest
    }

    /// If the advice is simply the cheapest team that is nearly as fast as the fastest, returns the share by which it
    /// may be slower. Returns `None` if quality, failed runs, measurements or another rule have a say.
    pub fn plain_rule_tolerance(&self) -> Option<f64> {
        let is_by_time = self.criterion.metric == TimeMetric::Makespan.name();
        let is_fixed = self.parts.iter().all(|part| !part.is_scaled);
        let is_plain =
            is_by_time && is_fixed && !self.has_ruling && self.limits.is_empty() && self.completed == self.runs;
        is_plain.then(|| AdviceGoal::default().time_tolerance)
    }
}
