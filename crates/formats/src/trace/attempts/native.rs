//! Finds the attempts in a trace that lists its tasks, if the core model can describe all that happened in it.

use std::collections::BTreeMap;

use serde_json::Value;

use super::log::{AttemptLog, AttemptedTask, Moment, TaskAttempt};
use crate::engine::Time;
use crate::trace::model::{Class, Extra, TaskNoteKind, Trace, TraceStep};
use crate::trace::pool::FittedLimit;
use crate::trace::rejection::Rejection;
use crate::trace::run_events::INCIDENTS_KEY;
use crate::trace::run_times::{SERVICES, WAITS, input_parts};

const REFUSAL: &str = "calls_refused";
const REPAIR: &str = "repairs";
/// Any other incident comes from a mechanism that three rates cannot describe.
const PLAIN_INCIDENTS: [&str; 4] = [REFUSAL, "calls_retried", "retries_exhausted", REPAIR];
/// A bucket may lack this part of a call, because times are rounded to microseconds.
const BUCKET_ROUNDING: f64 = 1e-4;

impl AttemptLog {
    /// Returns the attempts of a finished run in which each call coordinates, or completes or fails one task.
    pub fn from_task_list(trace: &Trace) -> Option<AttemptLog> {
        if !is_plain_run(trace) {
            return None;
        }

        let mut served: Vec<usize> = (0..trace.steps.len()).filter(|&step| is_served(&trace.steps[step])).collect();
        served.sort_by_key(|&step| (trace.steps[step].end, trace.steps[step].landing_order()));
        let mut commits = Commits::new(trace)?;
        for (order, &step) in served.iter().enumerate() {
            commits.add(step, order)?;
        }
        let Commits { mut attempts, accepted, first_times, lead_calls, .. } = commits;
        if accepted.len() != trace.header.tasks.len() {
            return None;
        }

        for attempt in &mut attempts {
            attempt.count_overlaps(&accepted);
        }
        let mut tasks = Vec::new();
        for (task, time) in trace.header.tasks.iter().zip(first_times) {
            tasks.push(AttemptedTask { id: task.id.clone(), depends_on: task.depends_on.clone(), time: time? });
        }

        let mut waits = extras(trace).flat_map(|extra| entries(extra, WAITS));
        let has_backoff = waits.any(|wait| wait["cause"] == "backoff");
        Some(AttemptLog {
            runs: [trace.clone()].into(),
            tasks,
            attempts,
            agents: trace.header.agents.len(),
            duration: accepted.last()?.at,
            lead_calls,
            refusals: incidents(trace).filter(|incident| incident["incident"] == REFUSAL).count(),
            limit: has_backoff.then(|| lowest_limit(trace, &served)),
            ..AttemptLog::default()
        })
    }
}

fn is_plain_run(trace: &Trace) -> bool {
    let header = &trace.header;
    let has_plain_tasks = !header.tasks.is_empty() && header.tasks.iter().all(|task| task.release() == Time::ZERO);
    let has_failed = header.outcome.as_ref().is_some_and(|outcome| outcome.success == Some(false));
    if !has_plain_tasks || has_failed || header.barrier || trace.has_workflow_lanes() || trace.has_tool_loops() {
        return false;
    }

    trace.steps.iter().all(|step| (step.is_call() || step.is_cut()) && step.commit_delay() == Time::ZERO)
        && extras(trace).all(|extra| entries(extra, SERVICES).is_empty())
        && incidents(trace).all(|incident| PLAIN_INCIDENTS.iter().any(|name| incident["incident"] == *name))
}

fn extras(trace: &Trace) -> impl Iterator<Item = &Extra> {
    trace.steps.iter().map(|step| &step.more().extra).chain([&trace.header.extra])
}

fn entries<'a>(extra: &'a Extra, key: &str) -> &'a [Value] {
    extra.get(key).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

fn incidents(trace: &Trace) -> impl Iterator<Item = &Value> {
    extras(trace).flat_map(|extra| entries(extra, INCIDENTS_KEY))
}

/// Returns false for a call that only waited and was refused. A lead's call may be served in no time.
fn is_served(step: &TraceStep) -> bool {
    let has_incidents = !entries(&step.more().extra, INCIDENTS_KEY).is_empty();
    step.end - step.start > step.waited() || (step.class == Some(Class::Coordinate) && !has_incidents)
}

/// Collects the served calls of a trace in the order of their commits.
struct Commits<'a> {
    trace: &'a Trace,
    dependencies: Vec<Vec<usize>>,
    last_by_agent: Vec<Option<Moment>>,
    last_by_task: Vec<Option<Moment>>,
    first_times: Vec<Option<Time>>,
    attempts: Vec<TaskAttempt>,
    accepted: Vec<Moment>,
    lead_calls: Vec<Time>,
}

impl<'a> Commits<'a> {
    /// Returns `None` if a task depends on one that is not listed.
    fn new(trace: &'a Trace) -> Option<Commits<'a>> {
        let tasks = &trace.header.tasks;
        let indices: BTreeMap<&str, usize> = tasks.iter().map(|task| task.id.as_str()).zip(0..).collect();
        let mut dependencies = Vec::new();
        for task in tasks {
            let known: Option<Vec<usize>> =
                task.depends_on.iter().map(|id| indices.get(id.as_str()).copied()).collect();
            dependencies.push(known?);
        }

        Some(Commits {
            trace,
            dependencies,
            last_by_agent: vec![None; trace.header.agents.len()],
            last_by_task: vec![None; tasks.len()],
            first_times: vec![None; tasks.len()],
            attempts: Vec::new(),
            accepted: Vec::new(),
            lead_calls: Vec::new(),
        })
    }

    /// Adds a call. Returns `None` if it neither coordinates nor attempts exactly one task.
    fn add(&mut self, index: usize, order: usize) -> Option<()> {
        let step = &self.trace.steps[index];
        let commit = Moment { at: step.end, order };
        let mut results =
            step.events.iter().filter(|note| !matches!(note.event, TaskNoteKind::Claim | TaskNoteKind::Assign));
        match (results.next(), results.next()) {
            (None, _) if step.class == Some(Class::Coordinate) => {
                if !step.is_cut() {
                    self.lead_calls.push(step.end - step.start - step.waited());
                }
            }
            (Some(result), None) => {
                let rejection = match (result.event, result.extra.get("x.reason").and_then(Value::as_str)) {
                    (TaskNoteKind::Complete, None) => None,
                    (TaskNoteKind::Fail, None) => Some(Rejection::Failure),
                    (TaskNoteKind::Fail, Some("conflict")) => Some(Rejection::Conflict),
                    _ => return None,
                };
                self.add_attempt(index, result.task?.index(), commit, rejection)?;
            }
            _ => return None,
        }

        *self.last_by_agent.get_mut(step.agent.index())? = Some(commit);
        for task in step.events.iter().filter_map(|note| note.task) {
            *self.last_by_task.get_mut(task.index())? = Some(commit);
        }
        Some(())
    }

    fn add_attempt(&mut self, index: usize, task: usize, commit: Moment, rejection: Option<Rejection>) -> Option<()> {
        let step = &self.trace.steps[index];
        let extra = &step.more().extra;
        let awaited = self.dependencies.get(task)?.iter().chain([&task]).map(|&other| self.last_by_task[other]);
        let start = Moment::start_after(step.start, awaited.chain([*self.last_by_agent.get(step.agent.index())?]));

        // The work itself ends when its conflict is found, and the repair takes the rest of the step.
        let repair = entries(extra, INCIDENTS_KEY).iter().find(|incident| incident["incident"] == REPAIR);
        let repair_start = repair.and_then(|incident| incident["at_us"].as_u64()).map(Time::from_us);
        let end = repair_start.map_or(commit, Moment::after_commits_at);

        self.first_times[task].get_or_insert(end.at - step.start - step.waited());
        self.attempts.push(TaskAttempt {
            repair: repair_start.map(|at| step.end - at),
            read_tokens: input_parts(extra, None).map_or(0, |parts| parts.reading),
            ..TaskAttempt::new(index, start, end, rejection)
        });
        if rejection.is_none() {
            self.accepted.push(commit);
        }
        Some(())
    }
}

/// Returns the lowest `--rate-limit` that admits all `served` steps.
fn lowest_limit(trace: &Trace, served: &[usize]) -> FittedLimit {
    let mut starts: Vec<Time> =
        served.iter().map(|&step| trace.steps[step].start + trace.steps[step].waited()).collect();
    starts.sort_unstable();

    let candidates: Vec<usize> = (0..starts.len()).collect();
    let per_minute = candidates.partition_point(|&limit| !admits(limit as f64, &starts)) as u64;
    FittedLimit { per_minute, burst: per_minute }
}

/// Returns true if a bucket that holds one minute's calls admits a call at each of the sorted `starts`.
fn admits(per_minute: f64, starts: &[Time]) -> bool {
    let mut left = per_minute;
    let mut previous = Time::ZERO;
    for &start in starts {
        left = per_minute.min(left + (start - previous).as_secs() * per_minute / 60.0) - 1.0;
        if left < -BUCKET_ROUNDING {
            return false;
        }
        previous = start;
    }
    true
}
