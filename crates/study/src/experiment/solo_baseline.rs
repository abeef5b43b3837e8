//! One agent alone on the work of a run, as the run's baseline.

use crate::engine::Time;
use crate::experiment::replication::runner;
use crate::experiment::sweep::baseline_settings;
use crate::experiment::{PointResult, Replications, WorkBounds};
use crate::record::{Ending, Metrics};
use crate::scenario::ScenarioFile;
use crate::simulation::{Scenario, simulate};

/// Most calls of all replications together that [`point_of_run`] simulates.
const MAX_CALLS: u64 = 50_000;
/// The same for its baseline. One agent rarely needs more calls than a team, unless it never finishes.
const MAX_BASELINE_CALLS: u64 = 2 * MAX_CALLS;

/// Runs the point that `file` describes, and its baseline, as `brooks sweep` does. None if the team cannot be reduced to
/// its baseline.
pub fn point(file: &ScenarioFile, replications: u64) -> Option<PointResult> {
    let scenario = file.scenario().ok()?;
    let baseline = baseline_scenario(file)?;

    let mut samples = runner::run(&[&scenario, &baseline], replications, &|_| ()).into_iter();
    let here = samples.next()?;
    let there = samples.next()?;
    Some(row(file, (&scenario, &here), (&baseline, &there)))
}

/// Runs the point of a run, as [`point`] does. None if no team completed the run, or if all replications take more than some
/// hundredths of a second.
pub fn point_of_run(file: &ScenarioFile, run: &Metrics) -> Option<PointResult> {
    let replications = file.replications();
    let calls = u64::from(run.llm_calls) * replications;
    if run.ending != Ending::Completed || run.agents <= 1 || calls > MAX_CALLS {
        return None;
    }

    let scenario = file.scenario().ok()?;
    let baseline = baseline_scenario(file)?;
    let there = runner::run_within(&baseline, replications, MAX_BASELINE_CALLS)?;
    let here = runner::run(&[&scenario], replications, &|_| ()).pop()?;
    Some(row(file, (&scenario, &here), (&baseline, &there)))
}

fn baseline_scenario(file: &ScenarioFile) -> Option<Scenario> {
    let settings = baseline_settings(&file.baseline());
    let point: Vec<_> = settings.iter().map(|(path, value)| (*path, value)).collect();
    file.at(&point).ok()
}

fn row(
    file: &ScenarioFile,
    (scenario, here): (&Scenario, &Replications),
    (baseline, there): (&Scenario, &Replications),
) -> PointResult {
    let work = WorkBounds::new(scenario);
    let alone = Some((there, WorkBounds::new(baseline)));
    let row = PointResult::from_sample(Vec::new(), &scenario.architecture_name, here, alone, &work);
    row.with_serial_share(scenario, file.is_scaled())
}

/// Runs the baseline of `scenario`, the point that `file` describes, in the same replication.
///
/// Makespan, tokens and cost are scaled to the work of the scenario, as in a [`PointResult`]. None if the team cannot be reduced to one agent.
pub fn metrics(file: &ScenarioFile, scenario: &Scenario, replication: u64) -> Option<Metrics> {
    let baseline = baseline_scenario(file)?;
    let mut metrics = simulate(&baseline, replication);
    let amount = |scenario: &Scenario| WorkBounds::new(&scenario.of_replication(replication)).amount;
    let ratio = amount(scenario) / amount(&baseline);
    metrics.makespan = Time::from_us_f64(metrics.makespan.as_us() as f64 * ratio);
    for tokens in [&mut metrics.input_tokens, &mut metrics.output_tokens] {
        *tokens = (*tokens as f64 * ratio).round() as u64;
    }
    metrics.cost *= ratio;
    Some(metrics)
}
