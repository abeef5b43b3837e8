//! Prediction intervals for the teams of a what-if question.
//!
//! Two sources of uncertainty are far larger than the noise of a session's own steps, and cannot be estimated from one
//! session. Each is modelled as a lognormal factor on the time:
//! - The same work takes a different time in another session ([`BETWEEN_RUNS`]). This affects times but not speedups.
//! - The simulation misjudges teamwork ([`PREDICTION_LOG_SD`]). This error is the same for all teams and absent for one
//!   agent, so it affects the speedup over one agent.
//!
//! The times of a real run in rounds have one measured factor in place of both ([`REAL_RUN_LOG_SD`]).

use crate::engine::{Dist, math};
use crate::experiment::advice::{RealRun, RunEvidence};
use crate::experiment::{PointResult, Sweep, SweepResult, WorkBounds};
use crate::prediction::what_if::{Basis, WhatIf, limited_range};
use crate::problem::Problems;
use crate::record::{MAKESPAN_KEY, METRICS};
use crate::scenario::ScenarioFile;
use crate::simulation::Scenario;
use crate::spec::Spec;

/// The number of evenly spaced quantiles that represent the prediction error in [`WhatIfAnswer::changes`].
pub const RESAMPLES: u64 = 200;

/// Log standard deviation of makespan between runs of one agent on the same work, which a single run cannot show.
/// Measured over the recorded runs of one agent (arXiv 2603.12229), within a model, a suite, a parallel fraction and an
/// architecture. A test repeats the measurement.
pub const BETWEEN_RUNS: f64 = 0.42;

/// Log standard deviation of the error of a predicted speedup, over recorded conditions and without the noise of the
/// recordings. The first value is for teams that claim tasks, the second for teams with preassigned tasks. Measured by
/// `brooks validate` on the teams of arXiv 2603.12229.
pub const PREDICTION_LOG_SD: [f64; 2] = [0.38, 0.50];

/// Log standard deviation of the prediction error for a team of agents that work in tool loops. It comes from the
/// recorded pairs of `CooperBench`.
pub const TEAMWORK_LOG_SD: f64 = 0.3;

/// Log standard deviation of the time of another real run, around the time that one run in rounds gives for its team
/// size. The first value is for agents that claim tasks, the second for all others. Chosen on the runs of arXiv
/// 2603.12229; see docs/model/accuracy.md.
pub const REAL_RUN_LOG_SD: [f64; 2] = [0.65, 1.1];

/// The 97.5th percentile of the standard normal distribution.
const Z_95: f64 = 1.96;

/// A 95 % prediction interval: low and high.
pub type PredictionInterval = (f64, f64);

/// Simulated teams with their prediction intervals.
pub struct WhatIfAnswer {
    /// Results of the teams.
    pub result: SweepResult,
    /// The bounds that follow from the recorded work alone, without a simulation.
    pub plan: WorkBounds,
    /// By row: the interval of each metric's mean, in the order of [`METRICS`].
    pub metrics: Vec<Vec<Option<PredictionInterval>>>,
    /// By row: the interval of the speedup.
    pub speedups: Vec<Option<PredictionInterval>>,
    /// By row: the probability that the team is faster than its baseline.
    pub faster: Vec<Option<f64>>,
    /// By row: equally likely ratios of the real time to the predicted time. All of them are `Some`.
    pub changes: Vec<Vec<Option<f64>>>,
}

impl WhatIf {
    /// Simulates every team. Calls `done` with the number of finished runs.
    ///
    /// # Errors
    ///
    /// All problems of all teams.
    pub fn run(&self, done: &(dyn Fn(u64) + Sync)) -> Result<WhatIfAnswer, Problems> {
        let sweep = Sweep::new(&self.file, self.replications());
        self.answer(&self.file, &sweep, sweep.run(done)?)
    }

    /// Adds prediction intervals to the result of a sweep of `file`, which is this recording with any changes.
    ///
    /// # Errors
    ///
    /// If the scenario of a row is invalid.
    pub fn answer(
        &self,
        file: &ScenarioFile,
        sweep: &Sweep<'_>,
        result: SweepResult,
    ) -> Result<WhatIfAnswer, Problems> {
        let mut metrics = Vec::new();
        let mut speedups = Vec::new();
        let mut faster = Vec::new();
        let mut changes = Vec::new();
        for (number, row) in result.rows.iter().enumerate() {
            let scenario = file.at(&sweep.point(number))?;
            let log_sd = error_log_sd(&scenario);
            let spread = match sweep.anchor() {
                Some(anchor) => Spread::of_real_run(anchor.run, &scenario),
                None => Spread::of_session(&scenario, log_sd),
            };
            metrics.push((0..METRICS.len()).map(|metric| spread.interval(row, metric, &scenario)).collect());

            // For real runs in rounds, only the ranges of times were compared with other runs.
            let has_speedup_range = sweep.anchor().is_none();
            let factors = error_factors(log_sd);
            speedups.push(if has_speedup_range { self.speedup_interval(row, log_sd) } else { None });
            faster.push(if has_speedup_range { self.probability_of_speedup(row, &factors) } else { None });
            changes.push(factors.into_iter().map(Some).collect());
        }

        let plan = WorkBounds::expected(&self.file.scenario()?);
        Ok(WhatIfAnswer { result, plan, metrics, speedups, faster, changes })
    }

    /// Returns the interval of a row's speedup, given the log standard deviation of the prediction error.
    fn speedup_interval(&self, row: &PointResult, log_sd: f64) -> Option<PredictionInterval> {
        let lowest = self.speedup_with_error(row, math::exp(Z_95 * log_sd))?;
        let highest = self.speedup_with_error(row, math::exp(-Z_95 * log_sd))?;
        Some((lowest, highest))
    }

    /// Returns the share of the error `factors` under which a row is faster than its baseline.
    fn probability_of_speedup(&self, row: &PointResult, factors: &[f64]) -> Option<f64> {
        let is_faster = |factor: f64| self.speedup_with_error(row, factor).is_some_and(|speedup| speedup > 1.0);
        let faster_count = factors.iter().filter(|&&factor| is_faster(factor)).count();
        row.speedup.is_some().then(|| faster_count as f64 / RESAMPLES as f64)
    }

    /// Returns the speedup of a row if its team really takes `time_factor` times the predicted time.
    fn speedup_with_error(&self, row: &PointResult, time_factor: f64) -> Option<f64> {
        let estimate = row.speedup?.estimate;
        // If the baseline is a team too, it has the same error, which cancels out.
        if !row.over_one_agent {
            return Some(estimate);
        }

        // Recorded segments cannot beat the work-span bound, so it caps the interval. A learned policy has no such cap.
        let bound = if matches!(self.basis, Basis::WorkSegments(..)) { row.laws.work_span } else { f64::INFINITY };
        Some((estimate / time_factor).min(bound.max(estimate)))
    }
}

/// Returns `RESAMPLES` equally likely values of a lognormal error factor, at evenly spaced quantiles.
fn error_factors(log_sd: f64) -> Vec<f64> {
    let error = Dist::Lognormal { mu: 0.0, sigma: log_sd };
    (0..RESAMPLES).map(|index| error.quantile((index as f64 + 0.5) / RESAMPLES as f64)).collect()
}

/// Returns the log standard deviation of the prediction error of a team.
fn error_log_sd(scenario: &Scenario) -> f64 {
    if scenario.team.len() == 1 {
        0.0
    } else if Spec::of(scenario).has_tool_loops() {
        TEAMWORK_LOG_SD
    } else {
        let [when_claimed, when_assigned] = PREDICTION_LOG_SD;
        if assigns_tasks(scenario) { when_assigned } else { when_claimed }
    }
}

fn assigns_tasks(scenario: &Scenario) -> bool {
    let architecture = scenario.architecture.spec();
    architecture.assigned.is_some() || architecture.has_lead
}

/// Returns the interval for the time of another run of a job that took `seconds` in a real run in rounds.
pub fn range_of_real_run(evidence: RunEvidence, seconds: f64) -> PredictionInterval {
    lognormal_interval(seconds, real_run_log_sd(evidence == RunEvidence::Claimed))
}

fn real_run_log_sd(claims_tasks: bool) -> f64 {
    let [when_claimed, otherwise] = REAL_RUN_LOG_SD;
    if claims_tasks { when_claimed } else { otherwise }
}

fn lognormal_interval(value: f64, log_sd: f64) -> PredictionInterval {
    let factor = math::exp(Z_95 * log_sd);
    (value / factor, value * factor)
}

/// How far the real figures of a team may be from its row.
struct Spread {
    /// The log standard deviation of its times.
    log_sd: f64,
    /// True if calls, tokens and cost vary as much as the times. Other counts have only the error of the simulation.
    includes_usage: bool,
    /// True if nothing but the times has an interval. The tokens of real runs in rounds vary more than their times.
    has_only_times: bool,
}

impl Spread {
    fn of_session(scenario: &Scenario, error_log_sd: f64) -> Spread {
        Spread {
            log_sd: (BETWEEN_RUNS * BETWEEN_RUNS + error_log_sd * error_log_sd).sqrt(),
            includes_usage: Spec::of(scenario).has_tool_loops(),
            has_only_times: false,
        }
    }

    fn of_real_run(run: RealRun, scenario: &Scenario) -> Spread {
        Spread {
            log_sd: real_run_log_sd(run.evidence == RunEvidence::Claimed && !assigns_tasks(scenario)),
            includes_usage: false,
            has_only_times: true,
        }
    }

    /// Returns the interval of a metric's mean, by its index in `METRICS`.
    fn interval(&self, row: &PointResult, metric: usize, scenario: &Scenario) -> Option<PredictionInterval> {
        let summary = row.metrics.get(metric).copied().flatten()?;
        let name = METRICS[metric].name;
        let is_time = METRICS[metric].unit == "s";
        let is_usage = matches!(name, "cost" | "llm_calls") || name.ends_with("tokens");
        if self.has_only_times && !is_time {
            None
        } else if name == MAKESPAN_KEY && !self.includes_usage && !self.has_only_times {
            Some(limited_range::narrow(lognormal_interval(summary.mean, self.log_sd), summary.mean, row, scenario))
        } else if is_time || (self.includes_usage && is_usage) {
            Some(lognormal_interval(summary.mean, self.log_sd))
        } else {
            Some((summary.mean - summary.half_width, summary.mean + summary.half_width))
        }
    }
}
