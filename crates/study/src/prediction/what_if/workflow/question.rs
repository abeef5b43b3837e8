//! Simulates the points of a workflow's sweep again with other settings, and reads the time, cost and failures of their
//! requests.
//!
//! A point is one combination of the values of the sweep's axes. Under load, many requests arrive over time in one run.
//! Without load, a run is one request, and successive runs take the recorded requests in turn.

use crate::engine::Samplers;
use crate::experiment::requests::{LongRunBudget, MAX_FAILED_SHARE, RequestMetric, RequestPoint, with_warm_up};
use crate::experiment::{PointResult, Replications, Sweep, SweepResult};
use crate::record::METRICS;
use crate::scenario::{Node, ResolvedWorkflow, ScenarioFile};
use crate::simulation::Scenario;
use crate::spec::Spec;

/// The time metrics that can be shown as a range: the mean, the median and the 95th percentile of a request's time.
pub const RANGED: [&str; 3] = ["makespan_s", "request_p50_s", "request_p95_s"];
/// The maximum number of replications for a point that is simulated again.
const MAX_REPLICATIONS: u64 = 1_000;

/// A point of a sweep: the path and the value of each axis.
pub(super) type AxisValues<'a> = [(&'a str, &'a Node)];

/// The question that the user asks: a scenario, and the sweep over its values.
#[derive(Clone, Copy)]
pub(super) struct Question<'a> {
    pub(super) file: &'a ScenarioFile,
    pub(super) sweep: &'a Sweep<'a>,
}

impl<'a> Question<'a> {
    /// Returns the scenario of a point with some of its values replaced; `None` if that scenario is invalid.
    pub(super) fn scenario(self, point: &AxisValues<'_>, settings: &[(&str, Node)]) -> Option<Scenario> {
        self.file.at(&changed_point(point, settings)).ok()
    }

    /// Simulates a point with some of its values replaced.
    pub(super) fn simulate(self, point: &AxisValues<'_>, settings: &[(&str, Node)]) -> Option<RequestStats> {
        let scenario = self.scenario(point, settings)?;
        let mut row = self.row(&scenario, self.sweep.replications().min(MAX_REPLICATIONS));
        let changed = RequestPoint { file: self.file, settings: &changed_point(point, settings), scenario: &scenario };
        changed.settle(&mut row, LongRunBudget::for_one_of(self.sweep.points()), None);
        Some(RequestStats::of(&row, requests_in(&scenario)))
    }

    /// Returns the scenario of a point with some of its values replaced, and with long runs of this many `requests`.
    pub(super) fn long_scenario(
        self,
        point: &AxisValues<'_>,
        settings: &[(&str, Node)],
        requests: usize,
    ) -> Option<Scenario> {
        let scenario = &self.scenario(point, settings)?;
        let changed = RequestPoint { file: self.file, settings: &changed_point(point, settings), scenario };
        changed.with_count(requests, None).map(with_warm_up)
    }

    /// Returns the number of recorded requests that the replications take in turn. It is 1 under load.
    fn recorded_in_turn(self, scenario: &Scenario) -> u64 {
        let recording = self.file.workflow().and_then(|workflow| workflow.recording());
        match recording {
            Some(runs) if scenario.mechanisms.requests.is_none() => runs.likely().len() as u64,
            _ => 1,
        }
    }

    /// Simulates up to `replications` runs. If they repeat the recorded requests, each is repeated equally often.
    pub(super) fn row(self, scenario: &Scenario, replications: u64) -> PointResult {
        let recorded = self.recorded_in_turn(scenario);
        let whole_cycles = replications / recorded;
        simulate_row(scenario, if whole_cycles > 0 { whole_cycles * recorded } else { replications })
    }

    /// Returns the rows of the sweep. If they repeat some recorded requests more often than others, their percentiles
    /// are replaced by those of equal repeats.
    pub(super) fn with_percentiles(self, result: &SweepResult) -> SweepResult {
        let mut result = result.clone();
        let recording = self.file.workflow().and_then(|workflow| workflow.recording());
        if recording.is_none_or(|runs| runs.likely().len() == 1) {
            return result;
        }

        for (number, row) in result.rows.iter_mut().enumerate() {
            let Some(scenario) = self.scenario(&self.sweep.point(number), &[]) else { continue };
            let recorded = self.recorded_in_turn(&scenario);
            let runs = row.runs as u64;
            // Earlier models did not allow for repeats at all.
            let has_even_repeats = runs.is_multiple_of(recorded) && row.has_requests();
            if recorded == 1 || runs <= recorded || has_even_repeats {
                continue;
            }

            // The cap must leave room to simulate each recorded request once.
            let whole_cycles = runs.min(MAX_REPLICATIONS.max(recorded)) / recorded;
            copy_percentiles(&Replications::run(&scenario, 0..whole_cycles * recorded, &Samplers::default()), row);
        }
        result
    }

    /// Returns a value of a point, from its axis or else from the scenario.
    pub(super) fn value(self, point: &AxisValues<'a>, path: &str) -> Option<&'a Node> {
        match point.iter().find(|(axis, _)| *axis == path) {
            Some(&(_, value)) => Some(value),
            None => self.file.root().get(path),
        }
    }

    /// Returns true if the requests of a handwritten workflow take different paths, or may do so at some point.
    pub(super) fn has_drawn_paths(self) -> bool {
        let mut paths = self.sweep.axes().iter().map(|axis| &axis.path);
        self.file.workflow().is_some_and(ResolvedWorkflow::has_drawn_paths)
            || paths.any(|path| is_step_axis(path, ".probability") || is_recovery_axis(path))
    }

    /// Returns the largest number of items that the axes of a point set, or 1 if they set none. That many steps of a
    /// request can run at once.
    pub(super) fn widest(point: &AxisValues<'_>) -> usize {
        let items =
            point.iter().filter(|(path, _)| path.starts_with("workload") && path.rsplit('.').next() == Some("items"));
        items.filter_map(|(_, count)| count.whole()).max().map_or(1, |count| count as usize)
    }

    /// Returns true if the scenario or an axis makes requests arrive over time.
    pub(super) fn has_load(self) -> bool {
        const KEY: &str = "workload.requests";
        self.file.root().get(KEY).is_some() || self.sweep.axes().iter().any(|axis| axis.path.starts_with(KEY))
    }

    /// Returns true if the scenario or an axis sets one of these keys of any role.
    pub(super) fn changes_roles(self, keys: &[&str]) -> bool {
        let roles = self.file.root().key("roles").map_or(&[][..], Node::entries);
        let is_set = roles.iter().any(|(_, role)| keys.iter().any(|key| role.key(key).is_some()));
        let is_swept = self.sweep.axes().iter().any(|axis| {
            let parts: Vec<&str> = axis.path.split('.').collect();
            matches!(parts[..], ["roles", _, key] if keys.contains(&key))
        });
        is_set || is_swept
    }
}

/// Returns the values of a point with `settings` added. A setting replaces the value of the same path.
fn changed_point<'v>(point: &AxisValues<'v>, settings: &'v [(&'v str, Node)]) -> Vec<(&'v str, &'v Node)> {
    let kept = point.iter().copied().filter(|(path, _)| settings.iter().all(|(replaced, _)| replaced != path));
    kept.chain(settings.iter().map(|(path, value)| (*path, value))).collect()
}

fn simulate_row(scenario: &Scenario, replications: u64) -> PointResult {
    let runs = Replications::run(scenario, 0..replications, &Samplers::default());
    PointResult::from_sample(Vec::new(), "", &runs, None, &runs.work_of(scenario))
}

/// Gives a row the percentiles of other runs.
fn copy_percentiles(runs: &Replications, row: &mut PointResult) {
    for (metric, summary) in METRICS.iter().zip(&mut row.metrics) {
        if let Some(kind) = RequestMetric::named(metric.name).filter(|kind| kind.share().is_some())
            && let Some(estimate) = runs.request_metric(kind)
            && let Some(summary) = summary
        {
            estimate.store(kind, summary);
        }
    }
}

/// The time, cost and failures of the requests of a point.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestStats {
    /// In the order of [`RANGED`]; `None` if no run completed. Under load, the first is the time of all requests.
    pub(crate) times: [Option<f64>; 3],
    /// The mean cost of a request, if the calls have prices.
    pub cost: Option<f64>,
    /// The share of the requests in which a call ran out of retries.
    pub failed_share: f64,
}

impl RequestStats {
    /// Reads the figures of a row. `requests` is the number of requests in one run.
    pub(super) fn of(row: &PointResult, requests: usize) -> RequestStats {
        let mean = |metric: &str| row.metric(metric).map(|summary| summary.mean);
        let mut times = RANGED.map(mean);
        // A request alone takes as long as its run, but the mean of requests may be exact or corrected.
        if requests == 1
            && let Some(time) = row.request_metric(RequestMetric::Mean)
        {
            times[0] = Some(time.value);
        }
        RequestStats {
            times,
            cost: mean("request_cost").filter(|cost| *cost > 0.0),
            failed_share: row.failed_share(requests),
        }
    }

    pub(super) fn simulate(scenario: &Scenario, replications: u64) -> RequestStats {
        RequestStats::of(&simulate_row(scenario, replications), requests_in(scenario))
    }

    /// Transfers the effect of a change from a small sample to a large one. `self` and `before` are the small sample
    /// with and without the change, and `base` is the large sample without the change.
    ///
    /// For example, if the change takes the small sample from 10 s to 5 s and `base` has 12 s, the result has 6 s.
    pub(super) fn scaled(self, before: &RequestStats, base: &RequestStats) -> RequestStats {
        let answered_share = (1.0 - self.failed_share) * ((1.0 - base.failed_share) / (1.0 - before.failed_share));
        // If no request failed with the change, the scaling must not introduce failures.
        let failed_share = if self.failed_share > 0.0 { (1.0 - answered_share).max(0.0) } else { 0.0 };
        RequestStats {
            times: std::array::from_fn(|time| apply_ratio(self.times[time], before.times[time], base.times[time])),
            cost: apply_ratio(self.cost, before.cost, base.cost),
            failed_share,
        }
    }

    pub fn mean(&self) -> Option<f64> {
        self.times[0]
    }

    pub fn p50(&self) -> Option<f64> {
        self.times[1]
    }

    pub fn p95(&self) -> Option<f64> {
        self.times[2]
    }

    /// Returns true if so many requests fail that the 95th percentile of all requests is a failure. Failed requests end
    /// early and cost little, so the times and the cost would look like an improvement.
    pub fn fails_too_often(&self) -> bool {
        self.failed_share > MAX_FAILED_SHARE
    }
}

/// Returns `base`, changed in the proportion of `after` to `before`.
fn apply_ratio(after: Option<f64>, before: Option<f64>, base: Option<f64>) -> Option<f64> {
    Some(after? * (base? / before?))
}

fn is_step_axis(path: &str, key: &str) -> bool {
    path.starts_with("workload.workflow") && path.ends_with(key)
}

/// Returns true for an axis that decides what happens when a step is slow or fails.
pub(super) fn is_recovery_axis(path: &str) -> bool {
    [".timeout", ".hedge", ".fallback"].iter().any(|key| is_step_axis(path, key))
}

/// Returns the number of requests in one run.
pub(super) fn requests_in(scenario: &Scenario) -> usize {
    Spec::of(scenario).graph.script().map_or(1, |script| script.requests.len())
}
