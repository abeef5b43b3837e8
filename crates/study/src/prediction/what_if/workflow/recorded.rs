//! Compares the recorded requests of a workflow with their simulation. Each recorded run is one request.
//!
//! `RecordedRuns::likely` gives the runs with the most likely dependencies between their steps. It leaves out the runs
//! that ended in an error, unless all did.

use std::sync::Arc;

use crate::experiment::WorkBounds;
use crate::prediction::what_if::Reproduction;
use crate::prediction::what_if::recording_kind::fits_one_run;
use crate::prediction::what_if::workflow::question::RequestStats;
use crate::problem::Problems;
use crate::scaling::stats::quantile;
use crate::scenario::library::no_files;
use crate::scenario::{RecordedRuns, ScenarioFile};
use crate::simulation::Scenario;
use crate::trace::workflow::Workflow;
use crate::trace::{Trace, TraceStep};

/// The runs that were recorded, beside their simulation.
pub struct RecordedWorkflow {
    /// The number of recorded runs that are simulated without load.
    pub runs: usize,
    /// The number of recorded runs that ended in an error.
    pub failed: usize,
    pub has_only_failed: bool,
    /// The number of recorded runs that are left out because they have no model call.
    pub without_calls: usize,
    /// The number of those runs in which calls were made, but all failed.
    pub unanswered: usize,
    /// Set if some requests ran at the same time.
    pub overlap: Option<RequestOverlap>,
    /// The measured times and the cost of the simulated runs, and the share of all recorded runs that failed.
    pub stats: RequestStats,
    /// The measured figures to compare with a row of the sweep. If a row has fewer replications than there are recorded
    /// runs, it simulates only the first runs, and these figures cover only those runs too.
    pub(crate) compared: RequestStats,
    /// The simulated figures of the runs in `compared`, without any change to the workflow.
    pub(super) unchanged: RequestStats,
    /// The mean number of model calls in a run.
    pub calls: f64,
    /// The mean number of tasks in a run, rounded. A task is one branch of the workflow.
    pub tasks: u64,
    /// The mean work of a run.
    pub work: WorkBounds,
    /// True if no two calls overlapped in any run.
    pub is_sequential: bool,
    pub reproduction: Reproduction,
}

/// Describes recorded requests that ran at the same time.
#[derive(Clone, Copy)]
pub struct RequestOverlap {
    /// True if no request has more than one answered call, or any other step.
    pub are_single_calls: bool,
    /// True if `as=pool` would make them the tasks of one job.
    pub may_be_pool: bool,
}

impl RequestOverlap {
    fn find(runs: &RecordedRuns) -> Option<RequestOverlap> {
        let mut periods = Vec::new();
        for trace in runs.traces.iter() {
            let origin = trace.header.table_start()?;
            let start = trace.steps.iter().map(|step| step.start).min()?;
            let end = trace.steps.iter().map(|step| step.end).max()?;
            periods.push((origin + start, origin + end));
        }
        periods.sort_unstable();
        if periods.windows(2).all(|pair| pair[0].1 <= pair[1].0) {
            return None;
        }

        let mut steps = runs.traces.iter().flat_map(|trace| &trace.steps);
        let has_only_calls = steps.all(|step| step.is_call() || step.is_failed_attempt());
        let most_calls = runs.traces.iter().map(|trace| trace.steps.iter().filter(|step| step.is_call()).count()).max();
        // A scenario that names a recording has settled its reading, and so has `as=`.
        let is_settled = runs.summary.is_some() || runs.traces[0].header.has_stated_kind();
        let are_single_calls = has_only_calls && most_calls == Some(1);
        Some(RequestOverlap {
            are_single_calls,
            may_be_pool: are_single_calls && !is_settled && fits_one_run(&runs.traces),
        })
    }
}

fn is_unanswered(trace: &Trace) -> bool {
    trace.steps.iter().any(TraceStep::is_failed_attempt) && !trace.steps.iter().any(TraceStep::is_call)
}

impl RecordedWorkflow {
    /// Simulates the recorded runs without any change. `replications` is the number of runs of each point.
    pub(super) fn new(name: &str, runs: &Arc<RecordedRuns>, replications: usize) -> Result<RecordedWorkflow, Problems> {
        let count = runs.likely().len();
        let file = ScenarioFile::of_workflow(name, runs, &no_files())?;

        // If calls slowed each other down on a server, the recorded times already include those waits, so the
        // reproduction runs without servers. The waits at a cap were refusals, which only its server brings back.
        let has_cap = runs.pool.as_ref().is_some_and(|pool| pool.cap.is_some());
        let has_shared_server = !has_cap && runs.sharing.shown().next().is_some();
        let scenario = if has_shared_server {
            file.with(&[("servers".to_owned(), "[]".to_owned())])?.scenario()?
        } else {
            file.scenario()?
        };
        let reproduced = RequestStats::simulate(&scenario, count as u64);

        // The reproduction doubles as the unchanged simulation if both have the same servers and the same runs.
        let compared_count = replications.clamp(1, count);
        let mut unchanged = if has_shared_server || compared_count < count {
            RequestStats::simulate(&file.scenario()?, compared_count as u64)
        } else {
            reproduced
        };

        // If some requests are repeated more often than others, that moves the means.
        let has_uneven_repeats = replications > count && !replications.is_multiple_of(count);
        if has_uneven_repeats {
            let with_repeats = RequestStats::simulate(&file.scenario()?, replications as u64);
            copy_means(&with_repeats, &mut unchanged);
        }

        let recorded_s = runs.mean(|run| run.recorded.as_secs());
        let simulated_s = reproduced.mean().unwrap_or(0.0);
        Ok(RecordedWorkflow {
            runs: count,
            failed: runs.failed,
            has_only_failed: runs.likely().all(|run| run.failed),
            without_calls: runs.without_calls,
            unanswered: runs.traces.iter().filter(|trace| is_unanswered(trace)).count(),
            overlap: RequestOverlap::find(runs),
            stats: recorded_stats(runs, count, reproduced.cost),
            compared: recorded_stats(runs, compared_count, unchanged.cost),
            unchanged,
            calls: runs.mean(|run| (run.calls().filter(|call| !call.failed).count() + run.side_calls.calls) as f64),
            tasks: match &runs.pool {
                Some(pool) => pool.task_count as u64,
                None => runs.mean(|run| run.tasks.len() as f64).round() as u64,
            },
            work: mean_work(&scenario, count),
            is_sequential: runs.likely().all(Workflow::is_sequential),
            // The cost of the recording is also taken from the simulation, so only the times can differ.
            reproduction: Reproduction {
                agents: runs.width(),
                seconds: (recorded_s, simulated_s),
                cost: reproduced.cost.map(|cost| (cost, cost)),
            },
        })
    }

    /// Returns the number of requests with a model call, including those that failed.
    pub fn requests(&self) -> usize {
        // If all runs failed, `runs` counts the failed runs already.
        if self.has_only_failed { self.runs } else { self.runs + self.failed }
    }
}

/// Returns the mean work of the `count` recorded runs, each of which is one replication of the scenario.
fn mean_work(scenario: &Scenario, count: usize) -> WorkBounds {
    if count == 1 {
        return WorkBounds::new(scenario);
    }
    let works: Vec<WorkBounds> = (0..count as u64).map(|run| WorkBounds::new(&scenario.of_replication(run))).collect();
    WorkBounds::mean(&works).unwrap_or_else(|| WorkBounds::new(scenario))
}

/// Copies the mean time and the mean cost, and leaves the percentiles as they are.
fn copy_means(source: &RequestStats, target: &mut RequestStats) {
    let [mean_time, ..] = &mut target.times;
    *mean_time = source.mean();
    target.cost = source.cost;
}

/// Returns the recorded times of the first `count` runs, with the given `cost` and the share of all runs that failed.
fn recorded_stats(runs: &RecordedRuns, count: usize, cost: Option<f64>) -> RequestStats {
    let mut times: Vec<f64> = runs.likely().take(count).map(|run| run.recorded.as_secs()).collect();
    let mean = times.iter().sum::<f64>() / count as f64;
    times.sort_unstable_by(f64::total_cmp);
    let failed_share = runs.failed as f64 / runs.all().count() as f64;
    RequestStats { times: [mean, quantile(&times, 0.5), quantile(&times, 0.95)].map(Some), cost, failed_share }
}
