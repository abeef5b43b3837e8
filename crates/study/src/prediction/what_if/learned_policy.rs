//! Learns from one recorded run how its agents behave, and builds the scenario of its team. The learned policy repeats
//! recorded calls according to what an agent observes. It is rejected, with a reason, unless a self-check shows that it
//! reproduces the recording.

use serde_json::json;

use crate::engine::Samplers;
use crate::experiment::Replications;
use crate::prediction::calibration::{Demonstration, Options, calibrate_demonstrations, graph_of};
use crate::prediction::what_if::recorded_scenario::{AttachedFile, PROFILE, build_scenario, mean};
use crate::prediction::what_if::work_segments::MIN_RESIDUALS;
use crate::problem::Problems;
use crate::record::{Ending, MAKESPAN_KEY, TimeBudget};
use crate::scenario::learned_profile::SamplingMethod;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};
use crate::team::RecordedCall;
use crate::trace::replay::replay;
use crate::trace::{Trace, TraceSummary};
use crate::workload::{TaskGraph, TaskSpec};

/// Simulated runs of the self-check.
const SELF_CHECK_RUNS: u64 = 20;
/// The fewest runs of the self-check that must complete.
const MIN_COMPLETED: usize = 18;
/// The largest relative error of the self-check's mean makespan.
const MAX_ERROR: f64 = 0.3;
/// The most by which the simulated share of wasted time may exceed the recorded share.
const MAX_EXTRA_WASTE: f64 = 0.3;

// Each decision of a policy looks at all tasks and recorded calls. Sessions above these sizes are therefore replayed as
// segments.
const MAX_TASKS: usize = 100;
const MAX_CALLS: usize = 1_000;

// A simulated run is limited to these multiples of the recorded rounds and calls, but never below the minimums.
const ROUND_LIMIT_FACTOR: u32 = 5;
const CALL_LIMIT_FACTOR: u32 = 20;
const MIN_ROUND_LIMIT: u32 = 30;
const MIN_CALL_LIMIT: u32 = 300;

/// Returns the demonstration and the scenario of its team, or the reason why there is none.
pub(super) fn learn(trace: &Trace, seed: Option<u64>) -> Result<(Demonstration, ScenarioFile), String> {
    let graph = graph_of(trace).map_err(|unusable| format!("recordings like it {unusable}"))?;
    if graph.len() > MAX_TASKS || TraceSummary::of(trace).llm_calls > MAX_CALLS {
        return Err(format!("it has more than {MAX_TASKS} tasks or {MAX_CALLS} calls"));
    }

    let demonstration =
        Demonstration::from_trace(trace).map_err(|unusable| format!("recordings like it {unusable}"))?;
    if graph.len() < 2 {
        return Err("it names one task".to_owned());
    }
    if !demonstration.completed {
        return Err("it does not report that all of its tasks were finished".to_owned());
    }

    let file = scenario(trace, &demonstration, &graph, seed).map_err(|problems| problems.to_string())?;
    self_replication_check(trace, &file)?;
    Ok((demonstration, file))
}

/// Counts the portions of a demonstration. A portion is a timed sequence of one agent's calls that ends by finishing a
/// task. Returns 0 if there are too few portions to show how their times vary.
pub(super) fn portions(demonstration: &Demonstration) -> usize {
    let sequences = demonstration.trajectories.iter().flat_map(|calls| calls.split_inclusive(finishes_task));
    let is_finished = |calls: &[RecordedCall]| calls.last().is_some_and(finishes_task);
    let is_timed = |calls: &[RecordedCall]| calls.iter().any(|call| call.latency_s > 0.0);
    let count = sequences.filter(|calls| is_finished(calls) && is_timed(calls)).count();
    if count >= MIN_RESIDUALS { count } else { 0 }
}

fn finishes_task(call: &RecordedCall) -> bool {
    call.completes.iter().any(|&count| count > 0)
}

fn task_json(task: &TaskSpec) -> serde_json::Value {
    json!({ "id": task.id, "size": format!("{} tokens", task.size), "depends_on": task.depends_on, "writes": task.writes })
}

/// Returns the share of a team's time that was lost.
fn wasted_share(budget: &TimeBudget) -> f64 {
    budget.lost.as_secs() / budget.total().as_secs().max(1e-9)
}

/// Options for learning from one demonstration: resampled calls, its team size.
fn calibration_options(demonstration: &Demonstration) -> Options {
    let agents = demonstration.agents..=demonstration.agents;
    Options { method: SamplingMethod::Resampled, agents: Some(agents), ..Options::default() }
}

/// Learns a profile from the demonstration, and returns the scenario in which the recorded team uses that profile.
fn scenario(
    trace: &Trace,
    demonstration: &Demonstration,
    graph: &TaskGraph,
    seed: Option<u64>,
) -> Result<ScenarioFile, Problems> {
    let calibration =
        calibrate_demonstrations(std::iter::once(Ok(demonstration)), &calibration_options(demonstration))?;
    let tasks: Vec<serde_json::Value> = graph.to_specs().iter().map(task_json).collect();
    let profile = json!({ "name": "this session", "base": PROFILE });
    let text = calibration.to_yaml("session", "the session itself").into_bytes();

    let calls_by_agent: Vec<u32> = demonstration.trajectories.iter().map(|calls| calls.len() as u32).collect();
    let recorded_calls: u32 = calls_by_agent.iter().sum();
    let recorded_rounds = calls_by_agent.iter().copied().max().unwrap_or(0).max(demonstration.rounds);
    let round_limit = (ROUND_LIMIT_FACTOR * recorded_rounds).max(MIN_ROUND_LIMIT);
    let call_limit = (CALL_LIMIT_FACTOR * recorded_calls).max(MIN_CALL_LIMIT);
    let limits = json!({ "rounds": round_limit, "calls": call_limit });
    let profile_file = AttachedFile { name: PROFILE, contents: text };
    build_scenario(trace, &json!({ "tasks": tasks }), &profile, Some(&limits), seed, profile_file)
}

/// Returns true if nearly all simulated runs complete with each valid team size up to `largest`.
pub(super) fn completes_at_every_size(file: &ScenarioFile, largest: u32) -> bool {
    let mut scenarios = (1..=largest).filter_map(|size| file.at(&[(TEAM_SIZE, &Node::from(size))]).ok());
    scenarios.all(|scenario| {
        let runs = Replications::run(&scenario, 0..SELF_CHECK_RUNS, &Samplers::default());
        runs.count(Ending::Completed) >= MIN_COMPLETED
    })
}

/// Simulates the recorded team on the recorded work, and fails if the result is far from the recording. Such a policy
/// cannot be trusted to predict other teams.
fn self_replication_check(trace: &Trace, file: &ScenarioFile) -> Result<(), String> {
    let scenario = file.at(&[]).map_err(|problems| problems.to_string())?;
    let runs = Replications::run(&scenario, 0..SELF_CHECK_RUNS, &Samplers::default());
    let completed = runs.count(Ending::Completed);
    if completed < MIN_COMPLETED {
        return Err(format!(
            "self-check failed: only {completed} of {SELF_CHECK_RUNS} simulated runs of the recorded team completed"
        ));
    }

    let recording = replay(trace, &mut ());
    // A policy can match the time by chance: one agent does all the work while the others duplicate that work. So the
    // wasted time is compared too.
    let simulated = wasted_share(&runs.budget);
    let recorded = wasted_share(&recording.metrics.budget);
    if simulated > recorded + MAX_EXTRA_WASTE {
        let [simulated, recorded] = [simulated, recorded].map(|share| (100.0 * share).round());
        return Err(format!(
            "self-check failed: the simulated team wastes {simulated} % of its time, the recorded one {recorded} %"
        ));
    }

    let recorded = recording.replayed.as_secs();
    let mean = mean(&runs, MAKESPAN_KEY).unwrap_or(0.0);
    if recorded > 0.0 && (mean / recorded - 1.0).abs() > MAX_ERROR {
        return Err(format!(
            "self-check failed: simulated runs of the recorded team take {mean:.0} s on average, the recording {recorded:.0} s"
        ));
    }
    Ok(())
}
