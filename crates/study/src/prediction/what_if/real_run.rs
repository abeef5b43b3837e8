//! The rules for a real run of a team that worked in rounds, such as the runs of arXiv 2603.12229.
//!
//! On those runs, a simulation predicted other team sizes better than "no change" only if the tasks were listed and
//! assigned. Other runs therefore predict nothing, unless the user changes a setting. In both cases the rows of a sweep
//! are scaled to the recording; see [`Anchor`].

use crate::architecture::{self, ArchitectureEntry};
use crate::engine::Samplers;
use crate::experiment::advice::{RealRun, RunEvidence};
use crate::experiment::anchor::{Anchor, RunTotals};
use crate::experiment::result::is_agents;
use crate::experiment::{PointResult, Replications, WorkBounds};
use crate::prediction::calibration::graph_of;
use crate::prediction::what_if::WhatIf;
use crate::scenario::keys::is_descriptive;
use crate::scenario::{Node, ScenarioFile};
use crate::trace::replay::replay;
use crate::trace::{RecordedWork, Trace, TraceStep, TraceSummary};
use crate::workload::Measure;

/// The most simulated runs of the recorded team from which the factors are computed.
const MOST_ANCHOR_RUNS: u64 = 1_000;
/// The smallest share of the listed tasks that must have a recorded time, if each task is simulated with that time.
const FEWEST_TIMED_TASKS: f64 = 0.5;
/// The keys of a scenario that do not change what its agents do, besides the descriptive ones.
const PASSIVE_KEYS: [&str; 6] = ["baseline", "measured", "prices", "replications", "seed", "sweep"];

/// Returns true for a run of real agents in rounds.
pub fn is_real_run(trace: &Trace) -> bool {
    trace.header.barrier && trace.header.source.format != "simulation"
}

/// Returns the recorded duration in seconds.
pub(super) fn duration(trace: &Trace) -> f64 {
    trace.total("duration_us").map_or_else(|| replay(trace, &mut ()).replayed.as_secs(), |us| us / 1e6)
}

/// Returns false if the recording says that the run ended before its work was done.
pub(super) fn is_finished(trace: &Trace) -> bool {
    trace.header.outcome.as_ref().and_then(|outcome| outcome.success) != Some(false)
}

/// Returns true if the recording lists its tasks.
pub(super) fn has_task_list(trace: &Trace) -> bool {
    let tasks = &trace.header.tasks;
    let has_only_names = trace.header.source_format().names_unlisted_tasks
        && tasks.iter().all(|task| task.depends_on.is_empty() && task.extra.get("x.writes").is_none());
    !tasks.is_empty() && !has_only_names
}

/// Returns true if the `work` consists of listed tasks, and not of segments that were guessed from the written files.
fn consists_of_listed_tasks(trace: &Trace, work: &RecordedWork) -> bool {
    has_task_list(trace) && work.tasks.iter().all(|task| trace.header.tasks.iter().any(|listed| listed.id == task.id))
}

/// Returns true if the simulated job is the listed one. A learned policy works on all listed tasks; without one, only
/// the tasks with a recorded time are simulated.
fn simulates_listed_tasks(trace: &Trace, what_if: &WhatIf) -> bool {
    let timed_share = what_if.work.tasks.len() as f64 / trace.header.tasks.len().max(1) as f64;
    consists_of_listed_tasks(trace, &what_if.work) && (what_if.has_policy() || timed_share >= FEWEST_TIMED_TASKS)
}

/// Measures the task list of a real run, if it has one.
pub fn measure_task_list(trace: &Trace, work: &RecordedWork) -> Option<Measure> {
    let graph = graph_of(trace).ok()?;
    consists_of_listed_tasks(trace, work).then(|| Measure::by_size(&graph))
}

/// Returns the share of the listed tasks that are outside the longest chain, unless `file` changes or sweeps the tasks.
pub(super) fn listed_parallel_fraction(trace: &Trace, what_if: &WhatIf, file: &ScenarioFile) -> Option<f64> {
    let workloads = [file, &what_if.file].map(|file| file.root().key("workload").map(Node::to_string));
    if workloads[0] != workloads[1] || file.axes().iter().any(|axis| axis.path.starts_with("workload")) {
        return None;
    }
    Some(measure_task_list(trace, &what_if.work)?.parallel_fraction_by_count())
}

/// Decides what a real run says about other team sizes.
pub(super) fn classify(trace: &Trace, what_if: &WhatIf) -> RealRun {
    let name = trace.header.architecture.as_deref();
    let spec = name.and_then(architecture::find).map(ArchitectureEntry::default_spec);
    let assigns_tasks = spec.is_some_and(|spec| spec.assigned.is_some() || spec.has_lead);

    let evidence = if !is_finished(trace) {
        RunEvidence::Unfinished
    } else if name == Some("self_claim") {
        RunEvidence::Claimed
    } else if !has_task_list(trace) {
        RunEvidence::Unlisted
    } else if !simulates_listed_tasks(trace, what_if) {
        RunEvidence::Unmatched
    } else if assigns_tasks {
        RunEvidence::Assigned
    } else {
        RunEvidence::Unassigned
    };
    let agents = trace.header.agents.len().max(1) as u32;
    RealRun { agents, evidence, is_repeated: false, is_changed: false, is_outside_policy: false }
}

/// Returns true if the agents follow a learned policy, and `architecture` is not the one that the policy knows.
pub(super) fn is_outside_policy(what_if: &WhatIf, architecture: &Node) -> bool {
    let recorded = what_if.file.root().key("architecture").and_then(architecture_name);
    what_if.has_policy() && architecture_name(architecture) != recorded
}

/// Returns the name in `self_claim` or in `self_claim: { claims: at_commit }`.
fn architecture_name(architecture: &Node) -> Option<&str> {
    architecture.text().or_else(|| architecture.entries().first().map(|(key, _)| key.name.as_str()))
}

/// Returns a copy of a run whose calls share its total tokens: the input equally, and the output by their durations.
/// Returns `None` if there is nothing to divide, because the calls have their own tokens or the totals are unknown.
pub(super) fn with_divided_tokens(trace: &Trace) -> Option<Trace> {
    let summary = TraceSummary::of(trace);
    let divides_input = summary.calls_with_input == 0 && summary.input_tokens > 0;
    let divides_output = summary.calls_with_output == 0 && summary.output_tokens > 0;
    if !divides_input && !divides_output {
        return None;
    }

    let mut divided = trace.clone();
    let mut calls: Vec<&mut TraceStep> = divided.steps.iter_mut().filter(|step| step.is_call()).collect();
    let durations: Vec<u64> = calls.iter().map(|call| (call.end - call.start).as_us().max(1)).collect();
    let inputs = shares(summary.input_tokens, &vec![1; calls.len()]);
    let outputs = shares(summary.output_tokens, &durations);
    for (index, call) in calls.iter_mut().enumerate() {
        if divides_input {
            call.usage.input = Some(inputs[index]);
        }
        if divides_output {
            call.usage.output = Some(outputs[index]);
        }
    }
    Some(divided)
}

/// Divides `total` in proportion to positive `weights`. The shares add up to the total, unless one exceeds `u32`.
fn shares(total: u64, weights: &[u64]) -> Vec<u32> {
    let mut tokens_left = u128::from(total);
    let mut weight_left: u128 = weights.iter().copied().map(u128::from).sum();
    let mut shares = Vec::new();
    for &weight in weights {
        let share = tokens_left * u128::from(weight) / weight_left;
        tokens_left -= share;
        weight_left -= u128::from(weight);
        shares.push(u32::try_from(share).unwrap_or(u32::MAX));
    }
    shares
}

/// Returns the index of the finished run of median duration, or of the median of all runs if none finished. Of the two
/// middle runs of an even number, it takes the one that is closer to the mean.
pub(super) fn median_run(runs: &[&Trace]) -> Option<usize> {
    let has_finished_run = runs.iter().any(|run| is_finished(run));
    let candidates = (0..runs.len()).filter(|&index| !has_finished_run || is_finished(runs[index]));
    let mut timed: Vec<(f64, usize)> = candidates.map(|index| (duration(runs[index]), index)).collect();
    timed.sort_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));

    let (longer_seconds, longer) = *timed.get(timed.len() / 2)?;
    let (shorter_seconds, shorter) = timed[(timed.len() - 1) / 2];
    let mean = timed.iter().map(|(seconds, _)| seconds).sum::<f64>() / timed.len() as f64;
    Some(if (longer_seconds - mean).abs() < (shorter_seconds - mean).abs() { longer } else { shorter })
}

/// Returns true if `file` sets and sweeps nothing that would change what the recorded agents do, except for their
/// number.
pub(super) fn is_as_recorded(file: &ScenarioFile, what_if: &WhatIf) -> bool {
    file.axes().iter().all(|axis| is_agents(&axis.path) || is_passive(&axis.path))
        && active_settings(file) == active_settings(&what_if.file)
}

fn is_passive(path: &str) -> bool {
    is_descriptive(path) || path.split('.').next().is_some_and(|key| PASSIVE_KEYS.contains(&key))
}

/// Returns the settings that decide what the agents do, as sorted lines of text.
fn active_settings(file: &ScenarioFile) -> Vec<String> {
    let mut settings = Vec::new();
    for (key, value) in file.root().entries() {
        if key.name == "team" {
            let others = value.entries().iter().filter(|(key, _)| key.name != "agents");
            settings.extend(others.map(|(key, value)| format!("team.{}: {value}", key.name)));
        } else if !is_passive(&key.name) {
            settings.push(format!("{}: {value}", key.name));
        }
    }
    settings.sort_unstable();
    settings
}

/// Simulates the recorded team on the random numbers of a sweep, and returns the anchor of that sweep.
pub(super) fn anchor(
    trace: &Trace,
    what_if: &WhatIf,
    run: RealRun,
    swept: &ScenarioFile,
    replications: u64,
) -> Option<Anchor> {
    let seed = [("seed".to_owned(), swept.seed().to_string())];
    let scenario = what_if.file.with(&seed).ok()?.scenario().ok()?;
    let runs = Replications::run(&scenario, 0..replications.min(MOST_ANCHOR_RUNS), &Samplers::default());
    let no_baseline = None;
    let simulated = PointResult::from_sample(Vec::new(), "", &runs, no_baseline, &WorkBounds::new(&scenario));

    let summary = TraceSummary::of(trace);
    let recorded = RunTotals {
        time: duration(trace),
        input_tokens: summary.input_tokens as f64,
        output_tokens: summary.output_tokens as f64,
    };
    Anchor::new(run, recorded, simulated, listed_parallel_fraction(trace, what_if, swept))
}
