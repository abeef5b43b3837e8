//! Finds the steps in which the slowest tenth of the recorded requests spend more time than the other requests.

use std::collections::BTreeMap;

use crate::engine::Time;
use crate::scenario::{NamedStep, RecordedRuns, role_key};
use crate::trace::workflow::{StepClass, Workflow, WorkflowStep, role_stem};

/// The slowest of every so many requests counts as slow.
const REQUESTS_PER_SLOW_ONE: usize = 10;
/// Nothing is reported unless the slow requests' extra time exceeds this share of the slowest request's time.
const NOTABLE_EXTRA_SHARE: f64 = 0.1;
/// A step is listed if it accounts for at least this share of the slow requests' extra time.
const NOTABLE_STEP_SHARE: f64 = 0.1;

/// The two groups of requests. The values are the indices in `SlowStep::calls`.
#[derive(Clone, Copy)]
enum Group {
    Slow = 0,
    Others = 1,
}
/// The slowest tenth of the requests, beside the others.
pub struct SlowRequests {
    pub count: usize,
    /// The mean time of the slow requests minus the mean time of the others.
    pub extra_seconds: f64,
    /// The steps that account for most of the extra time, largest first.
    pub steps: Vec<SlowStep>,
}

/// A role or a tool in which the slow requests spend extra time.
pub struct SlowStep {
    pub step: NamedStep,
    pub extra_seconds: f64,
    /// The step's mean number of calls in a slow request, and in any other request.
    pub calls: [f64; 2],
}

impl SlowRequests {
    /// Returns `None` for fewer than ten requests, or if no step stands out.
    pub(super) fn of(runs: &RecordedRuns) -> Option<SlowRequests> {
        let mut sorted: Vec<&Workflow> = runs.likely().collect();
        sorted.sort_by_key(|run| std::cmp::Reverse(run.recorded));
        if sorted.len() < REQUESTS_PER_SLOW_ONE {
            return None;
        }
        let count = sorted.len().div_ceil(REQUESTS_PER_SLOW_ONE);
        let (slow, others) = sorted.split_at(count);

        let mut steps = BTreeMap::new();
        let mut extra_seconds = 0.0;
        for (group, requests) in [(Group::Slow, slow), (Group::Others, others)] {
            // Adding the mean of the slow requests and subtracting the mean of the others gives the extra time.
            let sign = match group {
                Group::Slow => 1.0,
                Group::Others => -1.0,
            };
            let weight = 1.0 / requests.len() as f64;
            for run in requests {
                extra_seconds += sign * weight * run.recorded.as_secs();
                for (step, seconds, calls) in named_times(run) {
                    let totals =
                        steps.entry(step.clone()).or_insert(SlowStep { step, extra_seconds: 0.0, calls: [0.0; 2] });
                    totals.extra_seconds += sign * weight * seconds;
                    totals.calls[group as usize] += weight * calls as f64;
                }
            }
        }

        let slowest_s = sorted[0].recorded.as_secs();
        let is_extra_time_notable = extra_seconds > NOTABLE_EXTRA_SHARE * slowest_s;
        let mut steps: Vec<_> =
            steps.into_values().filter(|step| step.extra_seconds >= NOTABLE_STEP_SHARE * extra_seconds).collect();
        steps.sort_by(|a, b| b.extra_seconds.total_cmp(&a.extra_seconds));
        (is_extra_time_notable && !steps.is_empty()).then_some(SlowRequests { count, extra_seconds, steps })
    }
}

/// Returns the parts of a run's time, each as its name, its seconds and its number of calls.
fn named_times(run: &Workflow) -> Vec<(NamedStep, f64, usize)> {
    let mut parts = Vec::new();
    for (step, seconds) in wall_times(run) {
        if let Some(name) = name_of(run, step) {
            parts.push((name, seconds, 1));
        }
    }

    // Retries and untraced time belong to no role or tool, so they are parts of their own.
    for (kind, name, time, calls) in run.times() {
        if matches!(kind, StepClass::Untraced | StepClass::Retries) {
            parts.push((NamedStep { kind, name: role_key(name) }, time.as_secs(), calls));
        }
    }
    parts
}

/// Returns the tool or role that a step counts towards. Roles that differ only in their number count as one role.
fn name_of(run: &Workflow, step: &WorkflowStep) -> Option<NamedStep> {
    if !step.is_call {
        return Some(NamedStep { kind: StepClass::Tool, name: role_key(run.tool_name(step)?) });
    }
    let role = &run.roles[step.role];
    let is_numbered = run.roles.iter().any(|other| other != role && role_stem(other) == role_stem(role));
    Some(NamedStep { kind: StepClass::Role, name: role_key(if is_numbered { role_stem(role) } else { role }) })
}

/// Returns each step with its part of the run's time. Steps that run at once share each moment equally.
fn wall_times(run: &Workflow) -> impl Iterator<Item = (&WorkflowStep, f64)> {
    let steps = || run.tasks.iter().flat_map(|task| &task.steps);

    // The change in the number of running steps at each moment.
    let mut changes: BTreeMap<Time, isize> = BTreeMap::new();
    for (time, change) in steps().flat_map(|step| [(step.start, 1), (step.end(), -1)]) {
        *changes.entry(time).or_default() += change;
    }

    // `received` is the time that a step would have been given so far if it had run from the start. A step's part is
    // the value at its end minus the value at its start.
    let mut received = 0.0;
    let mut running = 0;
    let mut previous_time = Time::ZERO;
    let mut received_by_time = BTreeMap::new();
    for (time, change) in changes {
        received += (time - previous_time).as_secs() / running.max(1) as f64;
        running += change;
        previous_time = time;
        received_by_time.insert(time, received);
    }
    steps().map(move |step| (step, received_by_time[&step.end()] - received_by_time[&step.start]))
}
