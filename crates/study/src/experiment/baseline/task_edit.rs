//! Decides the edit of a job of tasks by running both versions further, where the recorded runs leave a doubt.
//!
//! More runs of the present version alone would leave the noise of the baseline. So the recorded version is rebuilt,
//! and the paired runs double until the verdict is clear. Each look at them is another chance of an error, so only very
//! strong evidence ends them early, and the usual level applies only at the limit (the rule of Haybittle and Peto).

use crate::experiment::Replications;
use crate::experiment::baseline::details::values_of;
use crate::experiment::baseline::earlier::restore_with_profiles;
use crate::experiment::baseline::grid::{self, Grid};
use crate::experiment::baseline::outcome::{CheckVerdict, Held, MetricOutcome};
use crate::experiment::baseline::recorded::{RecordedBaseline, RecordedPoint};
use crate::experiment::baseline::versions::{Judged, Versions};
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;

/// The one-sided level of every look but the last. Ten looks add at most one percentage point to the chance of an error.
const EARLY_LEVEL: f64 = 0.001;
/// The events that the further runs of one scenario may take by default. They take under ten seconds of one core.
const EVENT_BUDGET: u64 = 40_000_000;
/// Most points need few runs, so one point may always take this fraction of the remaining events, as a divisor.
const BUDGET_DIVISOR: u64 = 4;
/// The default limit for a small job. It bounds the memory of a point.
const MOST_RUNS: u64 = 50_000;

/// An edit such as a higher error rate changes only some runs, and a small sample that lacks them looks precise. A pass
/// therefore needs this many runs, and this many simulated tasks, as far as the budget allows.
const RUNS_TO_PASS_EDIT: u64 = 100;
const FEWEST_TASKS: u64 = 1_000;

/// A job of tasks that differs from its baseline.
pub struct TaskEdit<'a> {
    stored: &'a RecordedBaseline,
    file: &'a ScenarioFile,
    /// True if the file is as recorded, so that a newer brooks may be the only difference.
    may_be_upgrade: bool,
}

impl<'a> TaskEdit<'a> {
    /// `grid` has the points of `file`.
    pub(super) fn find(stored: &'a RecordedBaseline, file: &'a ScenarioFile, grid: &Grid) -> Option<TaskEdit<'a>> {
        if file.workflow().is_some() || grid.identity() == stored.identity {
            return None;
        }
        let may_be_upgrade = stored.older_model().is_some() && stored.details.values == values_of(file);
        Some(TaskEdit { stored, file, may_be_upgrade })
    }

    /// Returns the runs that the `present` version of a point needs for a pass.
    pub(super) fn fewest_runs(&self, present: &Scenario) -> u64 {
        if self.may_be_upgrade { 0 } else { RUNS_TO_PASS_EDIT.max(FEWEST_TASKS / present.graph.len().max(1) as u64) }
    }

    /// Returns the points of the recorded version, if the baseline holds all its settings.
    pub(super) fn rebuild(&self) -> Option<Grid> {
        restore_with_profiles(self.stored, self.file).map(|(_, grid)| grid)
    }

    /// Returns the scenario of a recorded point and its runs, if the `rebuilt` version reproduces them exactly.
    pub(super) fn reproduce(
        &self,
        rebuilt: &Grid,
        point: &RecordedPoint,
        done: &(dyn Fn(u64) + Sync),
    ) -> Option<(Scenario, Replications)> {
        let recorded = self.stored;
        // After an edit of the arrivals, the point has scaled totals that no run would give.
        if !recorded.points.contains(point) {
            return None;
        }

        // Equal runs alone could hide a wrong setting that acts rarely. Fingerprints may change with the model, though.
        let earlier = match rebuilt.points.iter().find(|earlier| earlier.identity.whole() == point.identity) {
            None if self.stored.older_model().is_some() => rebuilt.points.iter().find(|other| other.axes == point.axes),
            found => found,
        }?;
        let runs = grid::run(&[earlier], recorded.replications, recorded.seed, done).pop()?;
        (runs.digest == point.digest).then(|| (earlier.scenario.clone(), runs))
    }
}

/// The rules and the remaining budget for the further runs of one check.
pub(super) struct FurtherRuns {
    recorded_runs: u64,
    /// The runs that a point may have whatever they cost.
    granted_runs: u64,
    /// The user's limit, which replaces the budget.
    max_runs: Option<u64>,
    /// The p-value below which a change is clear.
    change_level: f64,
    events_left: u64,
    has_failed: bool,
}

impl FurtherRuns {
    /// A p-value below `sure_level` must stay significant when it is adjusted for all other figures of the check.
    pub(super) fn new(recorded_runs: u64, granted_runs: u64, max_runs: Option<u64>, sure_level: f64) -> FurtherRuns {
        let change_level = sure_level.min(EARLY_LEVEL);
        FurtherRuns {
            recorded_runs,
            granted_runs,
            max_runs,
            change_level,
            events_left: EVENT_BUDGET,
            has_failed: false,
        }
    }

    /// Notes whether these figures fail the check. Further runs can then only complete its table.
    pub(super) fn observe(&mut self, metrics: &[MetricOutcome]) {
        self.has_failed |= metrics.iter().any(|metric| self.is_clear(metric) && !metric.is_no_worse());
    }

    /// Returns true if a point with these judged figures needs further runs.
    pub(super) fn is_needed(&self, metrics: &[MetricOutcome], fewest_runs: u64) -> bool {
        if self.has_failed {
            return metrics.iter().any(|metric| metric.verdict == CheckVerdict::Inconclusive);
        }
        self.recorded_runs < fewest_runs || !metrics.iter().all(|metric| self.is_clear(metric))
    }

    fn is_clear(&self, metric: &MetricOutcome) -> bool {
        let Some(difference) = metric.difference else { return metric.verdict != CheckVerdict::Inconclusive };
        // The test of equivalence has the other tail of the same statistic.
        let p = difference.p_outside(metric.held.tolerance);
        p < self.change_level || 1.0 - p < EARLY_LEVEL
    }

    /// Runs both versions of a point until the `held` figures are clear. `points_left` includes this point.
    pub(super) fn settle(
        &mut self,
        mut versions: Versions,
        held: &[Held],
        fewest_runs: u64,
        points_left: usize,
        done: &(dyn Fn(u64) + Sync),
    ) -> Judged {
        let mut runs = self.recorded_runs;
        versions.run_to(runs, done);
        let events_per_pair = versions.events_per_pair();
        let affordable = self.events_left / BUDGET_DIVISOR.min(points_left as u64) / events_per_pair;
        let limit = self.max_runs.unwrap_or(affordable.min(MOST_RUNS).max(self.granted_runs));

        loop {
            let metrics: Vec<MetricOutcome> = held.iter().map(|&held| versions.compare_metric(held)).collect();
            self.observe(&metrics);
            let limit = if self.has_failed { limit.min(self.granted_runs) } else { limit };
            let has_enough = self.has_failed || runs >= fewest_runs.min(affordable);
            if runs >= limit || (has_enough && metrics.iter().all(|metric| self.is_clear(metric))) {
                self.events_left = self.events_left.saturating_sub(runs.saturating_mul(events_per_pair));
                return Judged { metrics, runs, rare_step: None };
            }
            runs = (2 * runs).min(limit);
            versions.run_to(runs, done);
        }
    }
}
