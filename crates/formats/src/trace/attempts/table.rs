//! Finds the attempts in a table that has one row for each.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::sync::Arc;

use super::log::{AttemptLog, AttemptedTask, Moment, TaskAttempt};
use crate::engine::{Time, math};
use crate::scaling::stats::{mean, squared_deviations, upper_median};
use crate::trace::model::Trace;
use crate::trace::pool::{PoolLog, is_independent_call, is_refusal};
use crate::trace::rejection::Rejection;
use crate::workload::{MAX_TASKS, TaskId};

/// A task may overlap another by this time, the usual rounding of durations, and still run after it.
const ROUNDING: Time = Time::from_us(1_000);
/// Shorter pauses than this share of a typical attempt are left out.
const NOTABLE_PAUSE: f64 = 0.02;
/// Repairs take at most this share of the time of first attempts.
const LONGEST_REPAIR: f64 = 0.75;
/// Repairs are also shorter than first attempts by this many standard errors.
const REPAIR_EVIDENCE: f64 = 3.0;

/// Why a table is not a recording of attempts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotAttempts {
    /// A row has no task, or the rows belong to several runs.
    WithoutTasks,
    /// The table has tools, rounds or nested calls, or lacks times.
    NotPlainCalls,
    /// Holds the id of a task that has a row after a success.
    ContinuedTask(String),
    NoRetries,
    TooManyTasks,
}

impl AttemptLog {
    /// Returns the attempts in all runs of one table, which form `pool` if there is one. If the table has conflicts, a
    /// task must be tried again after one.
    ///
    /// # Errors
    ///
    /// The reason why the rows are not attempts.
    pub fn from_table(runs: &[Trace], pool: Option<Arc<PoolLog>>) -> Result<AttemptLog, NotAttempts> {
        if !runs.iter().flat_map(|run| &run.steps).all(is_independent_call) {
            return Err(NotAttempts::NotPlainCalls);
        }
        let runs = match &pool {
            Some(pool) if pool.has_item_ids() => pool.as_runs(),
            None if runs.len() == 1 => Arc::from(runs),
            _ => return Err(NotAttempts::WithoutTasks),
        };
        let trace = &runs[0];
        let (refused, served): (Vec<usize>, Vec<usize>) =
            (0..trace.steps.len()).partition(|&step| is_refusal(trace, &trace.steps[step]));
        if served.iter().all(|&step| trace.steps[step].start == trace.steps[step].end) {
            return Err(NotAttempts::NotPlainCalls);
        }

        let team = TableTeam::new(trace);
        let mut by_task = team.group_attempts(&served)?;
        check_retries(trace, &by_task)?;
        let tasks = team.ordered_tasks(&by_task);
        let accepted_tasks = count_overlaps(&mut by_task);
        if team.has_repairs(&by_task) {
            by_task = by_task.iter().map(|attempts| team.join_repairs(attempts)).collect();
        }

        let TableTeam { agents, pause, .. } = team;
        Ok(AttemptLog {
            is_table: true,
            failed_tasks: tasks.len() - accepted_tasks,
            tasks,
            attempts: by_task.concat(),
            agents,
            duration: trace.steps.iter().map(|step| step.end).max().unwrap_or_default(),
            pause,
            lead_calls: Vec::new(),
            refusals: refused.len(),
            limit: pool.as_ref().and_then(|log| log.pool.limit),
            pool,
            runs,
        })
    }
}

fn task_id(trace: &Trace, attempt: &TaskAttempt) -> String {
    trace.steps[attempt.step].task.map_or_default(|task| trace.header.tasks[task.index()].id.clone())
}

fn is_conflict(attempt: &TaskAttempt) -> bool {
    attempt.rejection == Some(Rejection::Conflict)
}

fn check_retries(trace: &Trace, by_task: &[Vec<TaskAttempt>]) -> Result<(), NotAttempts> {
    let mut retried = by_task.iter().flat_map(|attempts| &attempts[..attempts.len() - 1]);
    if let Some(success) = retried.clone().find(|attempt| attempt.rejection.is_none()) {
        return Err(NotAttempts::ContinuedTask(task_id(trace, success)));
    }

    let has_successes = by_task.iter().flatten().any(|attempt| attempt.rejection.is_none());
    let has_conflicts = by_task.iter().flatten().any(is_conflict);
    if !has_successes || (has_conflicts && !retried.any(is_conflict)) {
        return Err(NotAttempts::NoRetries);
    }
    if by_task.len() as u64 > MAX_TASKS { Err(NotAttempts::TooManyTasks) } else { Ok(()) }
}

/// Sets the overlaps of all attempts, and returns the number of accepted tasks.
fn count_overlaps(by_task: &mut [Vec<TaskAttempt>]) -> usize {
    let successes = by_task.iter().flatten().filter(|attempt| attempt.rejection.is_none());
    let mut accepted: Vec<Moment> = successes.map(|attempt| attempt.end).collect();
    accepted.sort_unstable();
    for attempt in by_task.iter_mut().flatten() {
        attempt.count_overlaps(&accepted);
    }
    accepted.len()
}

/// The workers of a table.
struct TableTeam<'a> {
    trace: &'a Trace,
    agents: usize,
    /// True if the agents of the trace are the workers.
    has_names: bool,
    pause: Time,
}

impl<'a> TableTeam<'a> {
    fn new(trace: &'a Trace) -> TableTeam<'a> {
        // Far more or fewer names than calls at once are not workers, but roles, hosts or one session for each task.
        let peak = peak_concurrency(trace);
        let names = trace.header.agents.len();
        let has_names = names < 2 * peak && peak < 2 * names;
        let agents = if has_names { names } else { peak };
        TableTeam { trace, agents, has_names, pause: typical_pause(trace, has_names) }
    }

    fn time(&self, attempt: &TaskAttempt) -> Time {
        let step = &self.trace.steps[attempt.step];
        step.end - step.start + self.pause
    }

    /// Returns the attempts at each task. The tasks are in the order of their first starts.
    fn group_attempts(&self, served: &[usize]) -> Result<Vec<Vec<TaskAttempt>>, NotAttempts> {
        let header = &self.trace.header;
        let mut by_task: Vec<Vec<TaskAttempt>> = vec![Vec::new(); header.tasks.len()];
        let mut last_by_worker = vec![None; header.agents.len()];
        for &index in served {
            let step = &self.trace.steps[index];
            let attempts = step.task.and_then(|task| by_task.get_mut(task.index())).ok_or(NotAttempts::WithoutTasks)?;
            let row = step.landing_order() as usize;
            let end = Moment { at: step.end, order: if row > 0 { row } else { index } };
            let worker_freed = if self.has_names { last_by_worker[step.agent.index()].replace(end) } else { None };
            let task_freed = attempts.last().map(|attempt| attempt.end);

            // A simulated attempt can conflict during all of its time, so the pause counts for the overlaps too.
            let start = Moment::start_after(step.start - self.pause, [worker_freed, task_freed]);
            let rejection = step.rejection().or(step.more().error.map(|_| Rejection::Failure));
            attempts.push(TaskAttempt::new(index, start, end, rejection));
        }

        by_task.retain(|attempts| !attempts.is_empty());
        by_task.sort_by_key(|attempts| attempts[0].step);
        Ok(by_task)
    }

    /// Lists the tasks. One that ran alone in a team waits for all before it, and all later ones wait for it.
    fn ordered_tasks(&self, by_task: &[Vec<TaskAttempt>]) -> Vec<AttemptedTask> {
        let steps = &self.trace.steps;
        let first_refusal = steps.iter().find(|step| is_refusal(self.trace, step)).map(|step| step.start);
        let mut tasks = Vec::new();
        let mut last_serial: Option<String> = None;
        let mut since_serial: Vec<String> = Vec::new();
        let mut busy_until = Time::ZERO;
        for (index, attempts) in by_task.iter().enumerate() {
            let start = steps[attempts[0].step].start;
            let end = attempts[attempts.len() - 1].end.at;
            let next_start = by_task.get(index + 1).map_or(end, |next| steps[next[0].step].start);
            let is_alone = busy_until <= start + ROUNDING && end <= next_start + ROUNDING;
            // Under a rate limit, a task may run alone because the other workers are refused.
            let is_serial = is_alone && self.agents > 1 && first_refusal.is_none_or(|at| end <= at);
            busy_until = busy_until.max(end);

            let id = task_id(self.trace, &attempts[0]);
            let depends_on = if is_serial && !since_serial.is_empty() {
                std::mem::take(&mut since_serial)
            } else {
                Vec::from_iter(last_serial.clone())
            };
            if is_serial {
                last_serial = Some(id.clone());
            } else {
                since_serial.push(id.clone());
            }
            tasks.push(AttemptedTask { id, depends_on, time: self.time(&attempts[0]) });
        }
        tasks
    }

    /// Returns true if the attempts after conflicts are clearly shorter than first attempts.
    fn has_repairs(&self, by_task: &[Vec<TaskAttempt>]) -> bool {
        let first: Vec<f64> = by_task.iter().map(|attempts| self.log_time(&attempts[0])).collect();
        let pairs = by_task.iter().flat_map(|attempts| attempts.windows(2));
        let later: Vec<f64> = pairs.filter(|pair| is_conflict(&pair[0])).map(|pair| self.log_time(&pair[1])).collect();
        let Some((first_mean, later_mean)) = mean(first.iter().copied()).zip(mean(later.iter().copied())) else {
            return false;
        };

        let standard_error = (squared_deviations(&first) / first.len() as f64 / later.len() as f64).sqrt();
        first_mean - later_mean >= (REPAIR_EVIDENCE * standard_error).max(-math::ln(LONGEST_REPAIR))
    }

    fn log_time(&self, attempt: &TaskAttempt) -> f64 {
        math::ln(self.time(attempt).max(ROUNDING).as_secs())
    }

    /// Joins each attempt after a conflict to the attempt that it repairs.
    fn join_repairs(&self, attempts: &[TaskAttempt]) -> Vec<TaskAttempt> {
        let mut joined: Vec<TaskAttempt> = Vec::new();
        for attempt in attempts {
            match joined.last_mut() {
                Some(repaired) if is_conflict(repaired) => {
                    *repaired.repair.get_or_insert_default() += self.time(attempt);
                    repaired.rejection = attempt.rejection;
                }
                _ => joined.push(*attempt),
            }
        }
        joined
    }
}

fn peak_concurrency(trace: &Trace) -> usize {
    let mut slot_ends: BinaryHeap<Reverse<Time>> = BinaryHeap::new();
    for step in &trace.steps {
        if slot_ends.peek().is_some_and(|Reverse(end)| *end <= step.start + ROUNDING) {
            slot_ends.pop();
        }
        slot_ends.push(Reverse(step.end));
    }
    slot_ends.len()
}

/// Returns the median time between two calls of a worker, or zero if it is negligible. A pause after a refusal is a
/// backoff, and does not count. Without names of workers, only the pauses within a task are known.
fn typical_pause(trace: &Trace, has_names: bool) -> Time {
    let mut last_calls = BTreeMap::new();
    let mut pauses = Vec::new();
    for step in &trace.steps {
        let owner = if has_names { Some(step.agent.index()) } else { step.task.map(TaskId::index) };
        if let Some(previous) = last_calls.insert(owner, step)
            && !is_refusal(trace, previous)
        {
            pauses.push((step.start - previous.end).as_secs());
        }
    }

    let mut times: Vec<f64> = trace.steps.iter().map(|step| (step.end - step.start).as_secs()).collect();
    match upper_median(&mut pauses).zip(upper_median(&mut times)) {
        // A longer pause than an attempt means that the workers waited for work.
        Some((pause, time)) if (NOTABLE_PAUSE * time..time).contains(&pause) => Time::from_secs(pause),
        _ => Time::ZERO,
    }
}
