//! Runs a learned profile through the simulator and compares the result with the logs it came from.

use crate::engine::{Digest, Samplers};
use crate::experiment::Replications;
use crate::prediction::calibration::tool_loop::profile_text;
use crate::prediction::calibration::tool_loop::session::TaskMeans;
use crate::simulation::Scenario;
use crate::team::tool_loop::ToolLoop;
use crate::team::{BilledTokens, Prices};

/// Largest relative error of a mean that passes.
pub const TOLERANCE: f64 = 0.1;
/// Number of runs. Task sizes are heavy-tailed, so a doubtful result gets ten times as many.
const RUNS: u64 = 20_000;
/// A result is doubtful if an error reaches this share of [`TOLERANCE`].
const DOUBTFUL_FROM: f64 = 0.7;

/// A mean per task that the self-check compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskMetric {
    Time,
    Calls,
    InputTokens,
    OutputTokens,
    Cost,
}

impl TaskMetric {
    /// Returns the key for programs and the label for people.
    pub fn names(self) -> (&'static str, &'static str) {
        match self {
            TaskMetric::Time => ("time_s", "active time"),
            TaskMetric::Calls => ("calls", "calls"),
            TaskMetric::InputTokens => ("input_tokens", "input tokens"),
            TaskMetric::OutputTokens => ("output_tokens", "output tokens"),
            TaskMetric::Cost => ("cost", "cost"),
        }
    }
}

/// A recorded mean beside the simulated one.
#[derive(Clone, Copy, Debug)]
pub struct CheckedMean {
    pub metric: TaskMetric,
    pub recorded: f64,
    pub simulated: f64,
}

impl CheckedMean {
    pub fn error(&self) -> f64 {
        self.simulated / self.recorded - 1.0
    }

    pub fn passes(&self) -> bool {
        self.error().abs() <= TOLERANCE
    }
}

/// Compares every figure that the logs record. The profile passes through its text, as it does for a user.
pub(super) fn run(agent: &ToolLoop, recorded: &TaskMeans, prices: Prices) -> Result<Vec<CheckedMean>, String> {
    let mut scenario = profile_text::one_task(profile_text::to_yaml(agent))?;
    scenario.prices = prices;
    let first = compare(&scenario, recorded, RUNS);
    let is_clear = first.iter().all(|comparison| comparison.error().abs() < DOUBTFUL_FROM * TOLERANCE);
    Ok(if is_clear { first } else { compare(&scenario, recorded, 10 * RUNS) })
}

/// Simulates the scenario, and pairs each mean with the recorded one. Metrics that the logs lack are left out.
fn compare(scenario: &Scenario, recorded: &TaskMeans, runs: u64) -> Vec<CheckedMean> {
    let (mut seconds, mut calls, mut input, mut output, mut cost) = (0.0, 0.0, 0.0, 0.0, 0.0);
    Replications::run_on(scenario, 0..runs, &Samplers::default(), Digest::default(), |run| {
        seconds += run.makespan.as_secs();
        calls += f64::from(run.llm_calls);
        input += run.input_tokens as f64;
        output += run.output_tokens as f64;
        cost += run.cost;
    });

    let mut checks = Vec::new();
    let mut check = |metric: TaskMetric, recorded: Option<f64>, simulated_sum: f64| {
        if let Some(recorded) = recorded {
            checks.push(CheckedMean { metric, recorded, simulated: simulated_sum / runs as f64 });
        }
    };
    check(TaskMetric::Time, Some(recorded.seconds), seconds);
    check(TaskMetric::Calls, Some(recorded.calls), calls);
    check(TaskMetric::InputTokens, recorded.input.map(|input| input.all), input);
    check(TaskMetric::OutputTokens, recorded.output, output);
    check(TaskMetric::Cost, recorded_cost(recorded, &scenario.prices), cost);
    checks
}

/// Returns the cost of the mean recorded task, or `None` if its tokens are unknown or free.
fn recorded_cost(recorded: &TaskMeans, prices: &Prices) -> Option<f64> {
    let input = recorded.input?;
    let whole = |mean: f64| mean.round() as u64;
    let cost = prices.cost(BilledTokens {
        input: whole(input.all),
        cache_write: whole(input.written),
        cached_input: whole(input.cached),
        output: whole(recorded.output?),
    });
    (cost > 0.0).then_some(cost)
}
