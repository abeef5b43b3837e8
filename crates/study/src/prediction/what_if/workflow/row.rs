//! Describes one point of a workflow's sweep in terms of its requests.
//!
//! A row has three times of a request: the mean, the median and the 95th percentile. Rows are compared by one of them,
//! the main time. "Under load" means that many requests arrive over time in one run. The path of a request is the
//! sequence of branches and loop rounds that it takes, which a handwritten workflow may draw at random.

use crate::experiment::PointResult;
use crate::experiment::requests::{Demand, LimitUse, PoolTime, RequestMetric, exact, undersampled_step};
use crate::prediction::what_if::workflow::question::{Question, RequestStats, requests_in};
use crate::prediction::what_if::workflow::ranges::{self, Doubt, OrderingRanges, TimeRanges};
use crate::problem::Problems;
use crate::record::IncidentKind;
use crate::scenario::{RareStep, RecordedRuns};
use crate::simulation::Scenario;
use crate::team::Fallibility;
use crate::workload::Script;

/// The time, cost and limits of the requests at one point of a sweep.
pub struct WorkflowRow {
    pub stats: RequestStats,
    /// True if the row is judged by its 95th percentile: under load, or if requests are recorded or take different
    /// paths.
    pub has_percentiles: bool,
    /// The time that the row is judged by: the 95th percentile, or else the mean. `None` if no run completed.
    pub seconds: Option<f64>,
    /// The number of requests in one run.
    pub requests: usize,
    /// The range of each time that results from not knowing which steps may overlap. Narrow ranges are included too.
    pub ranges: TimeRanges,
    /// Set if `ranges` gives a wide range for the time that the row is judged by.
    pub doubt: Option<Doubt>,
    /// The range of each time that the user is shown. It combines all uncertainties that matter: `ranges` if there is a
    /// `doubt`, and the effect of servers that may be shared. `None` for a time that is not in doubt.
    pub bounds: TimeRanges,
    /// The range of each time that results from coarse time stamps. It is part of `bounds` only if it is wide.
    pub(super) stamp_ranges: TimeRanges,
    /// The number of requests that arrive per minute. `None` without load.
    pub rate: Option<f64>,
    /// What the requests demand of each pool, tool, server and rate limit.
    pub demands: Vec<Demand>,
    /// A step that matters, and that the runs drew too rarely.
    pub rare_step: Option<RareStep>,
    /// The maximum number of attempts at a call.
    pub attempts: u32,
    /// The largest number of items that the point sets, or 1 if it sets none. That many steps can run at once.
    pub(super) widest: usize,
    /// The share of the requests in which a loop is cut off by its cap. `None` if errors are simulated too, or if no
    /// path is drawn.
    pub cut_off_share: Option<f64>,
    /// True if the workflow has a timeout, a race or a fallback.
    pub handles_failures: bool,
    /// The mean number of fallbacks that run in a request.
    pub fallbacks: f64,
    /// True if any failures are those of the workflow's own timeouts and fallbacks, and thus no sign of overload.
    pub fails_by_design: bool,
}

impl WorkflowRow {
    /// Interprets `row`, the result of the point with this `number`. `runs` is the recording, if there is one.
    pub(super) fn new(
        question: Question<'_>,
        number: usize,
        row: &PointResult,
        runs: Option<&RecordedRuns>,
    ) -> Result<WorkflowRow, Problems> {
        let point = question.sweep.point(number);
        let scenario = question.file.at(&point)?;
        let rate = scenario.mechanisms.requests.as_ref().map(|load| 60.0 / load.interarrival);
        let requests = requests_in(&scenario);
        let recorded_requests = runs.map_or(1, |runs| runs.likely().len());
        let has_drawn_paths = question.has_drawn_paths();
        let samples_recorded_requests = recorded_requests.min(row.runs) > 1;
        let samples_paths = has_drawn_paths && row.runs > 1;
        let has_percentiles = rate.is_some() || samples_recorded_requests || samples_paths;

        let has_no_errors = scenario.team[0].profile.fallibility == Fallibility::default();
        let cut_off_share = if has_drawn_paths && has_no_errors { share_cut_off(&scenario, row) } else { None };

        let stats = RequestStats::of(row, requests);
        let main_time_index = main_time(has_percentiles);
        let OrderingRanges { ranges, doubt } = match runs {
            Some(runs) => ranges::over_orderings(question, &point, row, runs, requests, main_time_index),
            None => OrderingRanges::default(),
        };

        let script = scenario.graph.script();
        let has_long_runs = row.steadiness.is_some_and(|found| found.failed_share.is_some());
        let is_shed_in_long_runs = has_long_runs && row.load.is_some_and(|load| load.is_overloaded);
        let failovers = row.incident(IncidentKind::Failover as usize).unwrap_or(0.0);
        let mut workflow_row = WorkflowRow {
            stats,
            has_percentiles,
            seconds: stats.times[main_time_index],
            requests,
            ranges,
            doubt,
            bounds: TimeRanges::default(),
            stamp_ranges: TimeRanges::default(),
            rate,
            demands: Demand::all(&scenario, PoolTime::UnderLoad),
            rare_step: undersampled_step(&scenario, row.runs as u64).filter(|_| row.steadiness.is_none()),
            attempts: scenario.mechanisms.provider.retry.attempts,
            widest: Question::widest(&point),
            cut_off_share,
            handles_failures: script.is_some_and(Script::handles_failures),
            fallbacks: if script.is_some_and(Script::has_scopes) { failovers / requests as f64 } else { 0.0 },
            // The long runs may have seen refusals that the short runs lack.
            fails_by_design: script.is_some_and(|script| row.fails_by_design(script)) && !is_shed_in_long_runs,
        };
        if doubt.is_some() {
            workflow_row.widen(ranges);
        }
        Ok(workflow_row)
    }

    /// Extends the bounds of each time to include `ranges`, which come from a question that the recording leaves open.
    pub(crate) fn widen(&mut self, ranges: TimeRanges) {
        self.bounds = union(self.bounds, ranges);
    }

    /// Returns the range of each time for programs: `bounds`, and also the narrow ranges of uncertain time stamps.
    pub fn all_bounds(&self) -> TimeRanges {
        union(self.bounds, self.stamp_ranges)
    }

    /// Returns the range that uncertain time stamps give to the time that the row is judged by.
    pub fn stamp_range(&self) -> Option<(f64, f64)> {
        self.stamp_ranges[main_time(self.has_percentiles)]
    }

    /// Returns the entry of `bounds` for the time that the row is judged by. `None` if that time is not in doubt.
    pub fn range(&self) -> Option<(f64, f64)> {
        self.bounds[main_time(self.has_percentiles)]
    }

    /// Returns the allowances of rate limits that the requests use.
    pub fn limits(&self) -> Vec<LimitUse> {
        Demand::limits(&self.demands)
    }

    /// Returns the demand on the resource that limits the load.
    pub fn tightest(&self) -> Option<&Demand> {
        Demand::tightest(&self.demands)
    }

    /// Returns the most requests per minute that the tightest resource allows.
    pub fn sustained(&self) -> Option<f64> {
        self.tightest().map(|demand| demand.sustained)
    }

    /// Returns true if requests arrive faster than some resource serves them.
    pub fn exceeds_capacity(&self) -> bool {
        self.demands.iter().any(|demand| demand.is_overloaded)
    }

    /// Returns true if so many requests fail that the percentiles and the cost would mislead.
    pub fn fails_too_often(&self) -> bool {
        self.would_fail_too_often(&self.stats)
    }

    /// Like [`WorkflowRow::fails_too_often`], for the `stats` of a variant of this row.
    pub fn would_fail_too_often(&self, stats: &RequestStats) -> bool {
        self.has_percentiles && !self.fails_by_design && stats.fails_too_often()
    }

    /// Returns true if the requests beyond the capacity wait, so that the times depend on the length of the run.
    pub fn has_growing_queue(&self) -> bool {
        self.exceeds_capacity() && !self.fails_too_often()
    }

    /// Returns true if the times of the row must not be quoted.
    pub fn is_overloaded(&self) -> bool {
        self.exceeds_capacity() || self.fails_too_often()
    }
}

fn union(one: TimeRanges, other: TimeRanges) -> TimeRanges {
    std::array::from_fn(|index| match (one[index], other[index]) {
        (Some((low, high)), Some((other_low, other_high))) => Some((low.min(other_low), high.max(other_high))),
        (one, other) => one.or(other),
    })
}

/// Returns the share of requests in which a loop was cut off. The runs must have no simulated errors, because then
/// nothing else lowers the quality.
fn share_cut_off(scenario: &Scenario, result: &PointResult) -> Option<f64> {
    let sampled = result.quality()?.mean;
    Some(1.0 - exact(scenario, RequestMetric::Success).unwrap_or(sampled))
}

/// Returns the index in [`RequestStats::times`] of a row's main time, which is the time that the row is judged by.
pub(super) fn main_time(has_percentiles: bool) -> usize {
    const MEAN: usize = 0;
    const P95: usize = 2;
    if has_percentiles { P95 } else { MEAN }
}
