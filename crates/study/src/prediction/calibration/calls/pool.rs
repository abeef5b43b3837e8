//! Turns the log of a worker pool into attempts, and checks the learned profile against the log's own time.

use std::sync::Arc;

use crate::engine::{Digest, Samplers, Time, number};
use crate::experiment::Replications;
use crate::prediction::calibration::calls::attempts::{Attempt, tokens_of};
use crate::problem::Note;
use crate::scaling::stats::mean;
use crate::scenario::library::Files;
use crate::scenario::{ScenarioFile, minutes_at_stated_limits};
use crate::trace::Trace;
use crate::trace::pool::{FittedLimit, PoolStage, WorkerPool};
use crate::workload::MAX_TASKS;

/// A smaller serial share is not worth a flag. The last task of any pool may run alone by chance.
const LEAST_SERIAL_SHARE: f64 = 0.005;
/// The check warns if the profile misses the log's time by more than this share.
const TOLERANCE: f64 = 0.1;
/// The check simulates about this many tasks, in as many runs as that takes.
const CHECKED_TASKS: usize = 10_000;

/// What a profile was learned from, if that was the log of a pool.
#[derive(Clone, Copy)]
pub struct ProfiledPool {
    pub workers: usize,
    /// The refusals that the profile's rate limit replaces.
    pub refusals: usize,
    /// True if that limit stands for those that the provider stated, and is not fitted to the refusals.
    pub has_stated_limit: bool,
    /// The share of the work that ran alone, rounded to a tenth of a per cent.
    pub serial_share: f64,
    pub recorded_seconds: f64,
    /// The time of the same job with the profile. `None` if the job is too large to simulate.
    pub simulated_seconds: Option<f64>,
}

/// The calls of a pool, task by task. Each lasts until the next call of its worker.
pub(super) struct PoolAttempts {
    pub(super) calls: Vec<Attempt>,
    pub(super) limit: Option<FittedLimit>,
    pub(super) cap: Option<usize>,
    pub(super) summary: ProfiledPool,
    tasks: Vec<TaskShape>,
    /// The time between the stages.
    idle_seconds: f64,
}

struct TaskShape {
    calls: std::ops::Range<usize>,
    is_serial: bool,
}

impl PoolAttempts {
    /// `stages` are those of `pool`, with or without its refusals.
    pub(super) fn new(trace: &Trace, pool: &WorkerPool, stages: &[PoolStage]) -> PoolAttempts {
        let mut calls = Vec::new();
        let mut tasks = Vec::new();
        // If no tasks ran side by side, the serial ones are all there is to learn from.
        let has_parallel_stage = stages.iter().any(|stage| stage.tasks.len() > 1);
        for stage in stages {
            for task in &stage.tasks {
                tasks.push(TaskShape {
                    calls: calls.len()..calls.len() + task.calls.len(),
                    is_serial: has_parallel_stage && stage.tasks.len() == 1,
                });
                calls.extend(task.calls.iter().map(|call| Attempt {
                    start: Some(call.start),
                    seconds: Some((call.end - call.start + call.pause).as_secs()),
                    has_failed: trace.steps[call.step].more().error.is_some(),
                    tokens: tokens_of(&trace.steps[call.step]),
                }));
            }
        }

        let limit = pool.limit.or_else(|| stated_limit_on_calls(pool, calls.len()));
        let summary = ProfiledPool {
            has_stated_limit: pool.limit.is_none() && limit.is_some(),
            workers: pool.workers,
            refusals: trace.steps.len() - pool.side_embeddings - calls.len(),
            serial_share: 0.0,
            recorded_seconds: pool.duration.as_secs(),
            simulated_seconds: None,
        };
        let idle_seconds = stages.iter().map(|stage| stage.idle).sum::<Time>().as_secs();
        PoolAttempts { calls, limit, cap: pool.cap, summary, tasks, idle_seconds }
    }

    /// Returns true if a task in a parallel stage has several answered calls.
    pub(super) fn has_chains(&self) -> bool {
        let mut parallel = self.tasks.iter().filter(|task| !task.is_serial);
        parallel.any(|task| self.calls[task.calls.clone()].iter().filter(|call| !call.has_failed).count() > 1)
    }

    /// Returns the attempts of the profile, and the serial share of their time. `calls` are those of the pool, possibly
    /// without their waits for a server. With `is_per_task`, all calls of a task form one attempt.
    pub(super) fn attempts(&self, calls: &[Attempt], is_per_task: bool) -> (Vec<Attempt>, f64) {
        let mut attempts = Vec::new();
        let mut serial = Vec::new();
        for task in &self.tasks {
            let own_calls = &calls[task.calls.clone()];
            let list = if task.is_serial { &mut serial } else { &mut attempts };
            if is_per_task {
                list.extend(own_calls.last().map(|last| Attempt { seconds: Some(total_seconds(own_calls)), ..*last }));
            } else {
                list.extend(own_calls);
            }
        }

        // Serial work counts for the mean. It must not widen the spread, or parallel tasks would draw its long times.
        let serial_seconds = total_seconds(&serial) + self.idle_seconds;
        let work_seconds = total_seconds(&attempts) + serial_seconds;
        let usual = mean(attempts.iter().filter_map(|attempt| attempt.seconds));
        attempts.extend(serial.into_iter().map(|attempt| Attempt { seconds: usual, ..attempt }));
        let factor = work_seconds / total_seconds(&attempts).max(f64::MIN_POSITIVE);
        for seconds in attempts.iter_mut().filter_map(|attempt| attempt.seconds.as_mut()) {
            *seconds *= factor;
        }

        let share = serial_seconds / work_seconds;
        (attempts, if share > LEAST_SERIAL_SHARE { (1000.0 * share).round() / 1000.0 } else { 0.0 })
    }
}

/// Expresses the tightest of the provider's limits as calls like the recorded ones, which is all that a profile holds.
fn stated_limit_on_calls(pool: &WorkerPool, calls: usize) -> Option<FittedLimit> {
    let per_minute = (calls as f64 / minutes_at_stated_limits(pool)?).round().max(1.0) as u64;
    Some(FittedLimit { per_minute, burst: per_minute })
}

fn total_seconds(attempts: &[Attempt]) -> f64 {
    attempts.iter().filter_map(|attempt| attempt.seconds).sum()
}

impl ProfiledPool {
    /// Returns the mean time of the logged job with a profile, which passes through its text as it does for a user.
    pub(super) fn simulate(&self, profile: String, tasks: usize) -> Option<f64> {
        if !(1..=MAX_TASKS).contains(&(tasks as u64)) {
            return None;
        }
        let job = serde_json::json!({
            "workload": { "amdahl": { "tasks": tasks, "parallel_fraction": 1.0 - self.serial_share, "free": "after" } },
            "team": { "agents": self.workers, "profile": "learned.yaml" },
        });
        let files: Files = Arc::new(move |_| Ok(profile.clone().into_bytes()));
        let scenario = ScenarioFile::parse("self-check", job.to_string().as_bytes(), &files).ok()?.scenario().ok()?;

        let mut times = Vec::new();
        let runs = CHECKED_TASKS.div_ceil(tasks) as u64;
        Replications::run_on(&scenario, 0..runs, &Samplers::default(), Digest::default(), |run| {
            times.push(run.makespan.as_secs());
        });
        mean(times)
    }

    /// Returns a warning if the profile misses the time of its own log.
    pub(super) fn warning(&self) -> Option<Note> {
        let simulated = self.simulated_seconds?;
        if (simulated / self.recorded_seconds - 1.0).abs() <= TOLERANCE {
            return None;
        }
        let text = format!(
            "the profile gives {} for a job that took {}, so treat its results as rough; brooks sweep LOG repeats \
             the logged calls instead of drawing them",
            number::seconds(simulated),
            number::seconds(self.recorded_seconds)
        );
        Some(Note::warning("reproduction", text))
    }
}
