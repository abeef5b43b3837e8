//! Simulates one agent alone on the work of a run. This is the baseline that the run's speedup is measured against.

use crate::engine::Time;
use crate::experiment::replication::runner;
use crate::experiment::requests::{LongRunBudget, RequestPoint, open_ended_kind};
use crate::experiment::sweep::baseline_settings;
use crate::experiment::{PointResult, Replications, WorkBounds};
use crate::record::{Ending, Metrics};
use crate::scenario::ScenarioFile;
use crate::simulation::{Scenario, simulate};

/// The maximum number of calls, over all replications, that [`point_of_run`] simulates.
const MAX_CALLS: u64 = 50_000;
/// The maximum number of calls for the baseline. One agent rarely needs more calls than a team, unless it never
/// finishes.
const MAX_BASELINE_CALLS: u64 = 2 * MAX_CALLS;

/// Runs the point that `file` describes, and its baseline, as `brooks sweep` does. Returns `None` if the team cannot be
/// reduced to its baseline.
pub fn point(file: &ScenarioFile, replications: u64) -> Option<PointResult> {
    let scenario = file.scenario().ok()?;
    let baseline = baseline_scenario(file)?;

    let mut samples = runner::run(&[&scenario, &baseline], replications, &|_| ()).into_iter();
    let team_runs = samples.next()?;
    let baseline_runs = samples.next()?;
    Some(row(file, (&scenario, &team_runs), (&baseline, &baseline_runs)))
}

/// Runs the point of a run, as [`point`] does. Returns `None` unless a team completed the run, and also if the
/// replications would need too many calls. Work that keeps arriving always gets them, because one short run would mislead.
pub fn point_of_run(file: &ScenarioFile, run: &Metrics) -> Option<PointResult> {
    let replications = file.replications();
    if run.ending == Ending::Completed && open_ended_kind(file).is_some() {
        return point(file, replications);
    }
    let calls = run.begun_calls() * replications;
    if run.ending != Ending::Completed || run.agents <= 1 || calls > MAX_CALLS {
        return None;
    }

    let scenario = file.scenario().ok()?;
    let baseline = baseline_scenario(file)?;
    let baseline_runs = runner::run_within(&baseline, replications, MAX_BASELINE_CALLS)?;
    let team_runs = runner::run(&[&scenario], replications, &|_| ()).pop()?;
    Some(row(file, (&scenario, &team_runs), (&baseline, &baseline_runs)))
}

fn baseline_scenario(file: &ScenarioFile) -> Option<Scenario> {
    let settings = baseline_settings(&file.baseline());
    let point: Vec<_> = settings.iter().map(|(path, value)| (*path, value)).collect();
    file.at(&point).ok()
}

/// Summarises the team's runs and compares them with the baseline's runs, as a row of a sweep does.
fn row(
    file: &ScenarioFile,
    (scenario, team_runs): (&Scenario, &Replications),
    (baseline, baseline_runs): (&Scenario, &Replications),
) -> PointResult {
    let work = WorkBounds::new(scenario);
    let alone = Some((baseline_runs, WorkBounds::new(baseline)));
    let mut row = PointResult::from_sample(Vec::new(), &scenario.architecture_name, team_runs, alone, &work);
    RequestPoint { file, settings: &[], scenario }.settle(&mut row, LongRunBudget::for_one_of(1), None);
    row.with_serial_share(scenario, file.is_scaled())
}

/// Runs the baseline of `scenario`, the point that `file` describes, in the same replication.
///
/// Makespan, tokens and cost are scaled to the work of the scenario, as in a [`PointResult`]. Returns `None` if the
/// team cannot be reduced to one agent.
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
