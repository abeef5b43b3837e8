//! Decides which parts of a check explain its verdict, so that no report shows a part that contradicts it.

use super::verdict::{NOT_STRICT, Verdict, overall_of};
use crate::experiment::baseline::requests::{RequestComparison, StepMetric};
use crate::experiment::baseline::{CheckVerdict, MetricOutcome, Overall, PointOutcome, TimeChange};

impl Verdict {
    /// Returns true if the first line is about the lost concurrency, because no step is clearly worse.
    pub fn lost_concurrency_leads(&self) -> bool {
        self.lost_concurrency.is_some()
            && self.steps.as_ref().is_none_or(|steps| steps.overall_if_better_passes() != Overall::Fail)
    }

    /// Returns true if the first line is about the run, because neither the steps nor the points have a graver result.
    pub fn run_leads(&self) -> bool {
        let Some(run) = &self.run else { return false };
        let is_rest_clean = self.overall_of_steps(NOT_STRICT) == Overall::Pass
            && self.judged_points().iter().all(|point| self.overall_of_point(point, NOT_STRICT) == Overall::Pass);
        self.run_replaces_points || (is_rest_clean && run.overall(self.allowed.better) != Overall::Inconclusive)
    }

    /// Returns the times of a recording that took much longer than its baseline.
    pub fn longer_time(&self) -> Option<TimeChange> {
        self.time.filter(TimeChange::is_much_longer)
    }

    /// Returns true if reports for people leave out the simulated points, because the run decides, or because the points
    /// contradict a much longer recording.
    pub fn hides_simulation(&self) -> bool {
        let verdicts = self.points().iter().flat_map(|point| &point.metrics).map(|metric| metric.verdict);
        let is_only_worse = verdicts.filter(|verdict| verdict.is_change()).min() == Some(CheckVerdict::Worse);
        self.run_leads() || (self.longer_time().is_some() && !is_only_worse)
    }

    /// Returns the points that the tables for people may list.
    pub fn shown_points(&self) -> &[PointOutcome] {
        if self.hides_simulation() { &[] } else { self.judged_points() }
    }

    /// Returns true if a report may show the simulated curves.
    ///
    /// The curves of a recording are hidden if they could contradict the verdict of its steps. A contradiction is
    /// possible because the simulation includes the provider's speed. The simulation also runs independent calls in
    /// parallel, even if the application no longer does.
    pub fn shows_curves(&self) -> bool {
        if self.hides_simulation() {
            return false;
        }
        let Some(steps) = &self.steps else { return true };
        if steps.overall() == Overall::Pass {
            // Only the points of a repeat are judged. Any other curve may have moved although the steps pass.
            return steps.is_repeat;
        }

        let has_changed_parallelism = steps.findings.iter().any(|finding| finding.metric == StepMetric::Overlap);
        self.points_agree_with(steps) && !has_changed_parallelism
    }

    /// Returns true if the simulated points moved in the same direction as `steps`, which did not pass.
    fn points_agree_with(&self, steps: &RequestComparison) -> bool {
        let direction = if steps.is_better() { CheckVerdict::Better } else { CheckVerdict::Worse };
        if steps.is_repeat {
            // The points have verdicts of their own, and the gravest one must agree.
            self.points().iter().map(|point| point.verdict).max() == Some(direction)
        } else {
            // `defer_to_steps` has overwritten the verdicts of the points, so look at their times instead.
            self.points().iter().filter_map(PointOutcome::time).all(|time| time.verdict == direction)
        }
    }

    /// Returns true if a table of the steps explains the verdict.
    pub fn shows_steps(&self) -> bool {
        let has_steps = self.steps.as_ref().is_some_and(|steps| !steps.rows.is_empty());
        let is_only_run = self.run_leads() && self.overall_of_steps(NOT_STRICT) == Overall::Pass;
        has_steps && self.of_baseline(NOT_STRICT) != Overall::Pass && !is_only_run && !self.lost_concurrency_leads()
    }

    /// Returns true if the simulated points fail the check, and would pass if improvements were allowed.
    pub fn fails_only_by_improving(&self) -> bool {
        let has_improved = self.points().iter().any(|point| point.verdict == CheckVerdict::Better);
        let is_no_worse = self.points().iter().flat_map(|point| &point.metrics).all(MetricOutcome::is_no_worse);
        let is_rest_clean = self.claims.iter().all(|claim| overall_of(claim.status) == Overall::Pass)
            && self.reservations.iter().all(|(overall, _)| *overall == Overall::Pass);
        self.steps.is_none()
            && !self.allowed.better
            && !self.is_only_model_new
            && has_improved
            && is_no_worse
            && is_rest_clean
    }
}
