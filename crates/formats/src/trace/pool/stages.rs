//! Groups the calls of a trace into tasks, stages and slots, and decides whether they ran as in a pool.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use super::limit::{FittedLimit, names_refusal};
use crate::engine::Time;
use crate::trace::model::{Trace, TraceStep};

/// Fewer tasks than this can follow each other closely by chance.
pub(in crate::trace) const FEWEST_TASKS: usize = 20;
/// An overlap of up to this time within one slot is put down to the way in which times are logged.
const SLOT_SLACK: Time = Time::from_us(20_000);
/// A task may overlap those before it by this time, the usual rounding of durations, and still run after them.
const ROUNDING: Time = Time::from_us(1_000);
/// The slots are busy for at least this share of the time until the last task starts.
const LEAST_BUSY_SHARE: f64 = 2.0 / 3.0;
/// Tasks stay with their worker if they are taken up fewer times than this on average.
const MOST_STARTS_PER_TASK: f64 = 1.5;

/// The structure of a pool's run.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct WorkerPool {
    pub stages: Vec<PoolStage>,
    /// The slots of the stage with the most tasks.
    pub workers: usize,
    /// The number of distinct task ids.
    pub task_count: usize,
    /// The tasks whose last call failed.
    pub failed_tasks: usize,
    pub refusals: usize,
    pub limit: Option<FittedLimit>,
    /// The time from the first start to the last end.
    pub duration: Time,
}

/// Independent tasks, in the order of their starts. A stage with one task is serial.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct PoolStage {
    /// The time before the stage in which nothing ran.
    pub idle: Time,
    pub tasks: Vec<PoolTask>,
}

/// The calls that a worker made for one task, without turning to another.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct PoolTask {
    pub calls: Vec<PoolCall>,
    worker: Option<usize>,
    start: Time,
    end: Time,
}

#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct PoolCall {
    /// The index among the steps of the trace.
    pub step: usize,
    pub start: Time,
    pub end: Time,
    /// The time until the next call of its slot: a backoff, or the worker's own work.
    pub pause: Time,
    pub is_refusal: bool,
    has_estimated_end: bool,
}

impl WorkerPool {
    /// Returns the pool of a trace, or `None` if its calls did not run as in a pool.
    pub fn find(trace: &Trace) -> Option<WorkerPool> {
        if !trace.steps.iter().all(is_independent_call) || !trace.steps.iter().any(TraceStep::is_call) {
            return None;
        }
        let tasks = group_calls(trace)?;
        let last_calls: BTreeMap<_, _> = trace.steps.iter().map(|call| (call.task, call)).collect();
        let task_count = last_calls.len();
        if task_count < FEWEST_TASKS || tasks.len() as f64 >= MOST_STARTS_PER_TASK * task_count as f64 {
            return None;
        }

        let typical_task = median_duration(&tasks);
        let stretches = unbroken_stretches(tasks);
        let longest_stretch = stretches.iter().map(|stretch| stretch.tasks.len()).max()?;
        let mut stages = join_stretches(stretches, typical_task);

        let slots_by_stage: Vec<Vec<Time>> = stages.iter_mut().map(PoolStage::fill_slots).collect();
        let (main, slot_starts) = stages.iter().zip(&slots_by_stage).max_by_key(|(stage, _)| stage.tasks.len())?;
        let workers = slot_starts.len();
        // Without named workers, a slot that opens late means that tasks arrive over time.
        let has_fixed_slots =
            main.tasks[0].worker.is_some() || slot_starts[workers - 1] < slot_starts[0] + typical_task;
        if workers < 2 || longest_stretch <= 2 * workers || !has_fixed_slots || !main.keeps_busy(workers) {
            return None;
        }

        Some(WorkerPool {
            workers,
            task_count,
            failed_tasks: last_calls.values().filter(|call| call.more().error.is_some()).count(),
            refusals: stages.iter().flat_map(PoolStage::calls).filter(|call| call.is_refusal).count(),
            limit: FittedLimit::fit(&main.call_starts(false), &main.call_starts(true), workers),
            duration: stages.iter().flat_map(PoolStage::calls).map(|call| call.end).max()?,
            stages,
        })
    }

    /// Returns the stages without the refusals and the pauses after them, which a simulated limit replaces.
    pub fn stages_without_refusals(&self) -> Vec<PoolStage> {
        let mut stages = self.stages.clone();
        for stage in &mut stages {
            for task in &mut stage.tasks {
                task.calls.retain(|call| !call.is_refusal);
            }
            stage.tasks.retain(|task| !task.calls.is_empty());
        }
        stages.retain(|stage| !stage.tasks.is_empty());
        stages
    }
}

impl PoolStage {
    pub fn calls(&self) -> impl Iterator<Item = &PoolCall> {
        self.tasks.iter().flat_map(|task| &task.calls)
    }

    /// Returns the sorted starts of the refusals, or of the other calls, in seconds.
    fn call_starts(&self, are_refusals: bool) -> Vec<f64> {
        let calls = self.calls().filter(|call| call.is_refusal == are_refusals);
        let mut starts: Vec<f64> = calls.map(|call| call.start.as_secs()).collect();
        starts.sort_by(f64::total_cmp);
        starts
    }

    /// Gives each task its worker's slot, or else the slot that came free first, and sets the pauses between the tasks.
    /// Returns the time at which each slot was first used.
    fn fill_slots(&mut self) -> Vec<Time> {
        let mut slot_starts = Vec::new();
        let mut last_task_by_worker = BTreeMap::new();
        let mut running: BinaryHeap<Reverse<(Time, usize)>> = BinaryHeap::new();
        for index in 0..self.tasks.len() {
            let PoolTask { worker, start, .. } = self.tasks[index];
            let predecessor = if let Some(worker) = worker {
                last_task_by_worker.insert(worker, index)
            } else {
                let is_slot_free = running.peek().is_some_and(|Reverse((end, _))| *end <= start + SLOT_SLACK);
                let finished = if is_slot_free { running.pop() } else { None };
                running.push(Reverse((self.tasks[index].certain_end(), index)));
                finished.map(|Reverse((_, task))| task)
            };
            match predecessor {
                Some(task) => self.tasks[task].hold_until(start),
                None => slot_starts.push(start),
            }
        }
        slot_starts
    }

    fn keeps_busy(&self, slots: usize) -> bool {
        let [first, .., last] = &self.tasks[..] else { return false };
        let busy: f64 = self.tasks.iter().map(|task| (task.end.min(last.start) - task.start).as_secs()).sum();
        busy >= LEAST_BUSY_SHARE * slots as f64 * (last.start - first.start).as_secs()
    }
}

impl PoolTask {
    /// Returns the time until which the task is known to have run.
    fn certain_end(&self) -> Time {
        self.calls.last().filter(|call| call.has_estimated_end).map_or(self.end, |call| call.start)
    }

    /// Records that the next call in this task's slot starts at `next_start`.
    fn hold_until(&mut self, next_start: Time) {
        let Some(call) = self.calls.last_mut() else { return };
        if call.has_estimated_end {
            call.end = call.end.min(next_start).max(call.start);
        }
        call.pause = next_start - call.end;
        self.end = call.end;
    }
}

fn is_independent_call(step: &TraceStep) -> bool {
    let is_call = step.is_call() || step.is_failed_attempt();
    is_call && step.round == 0 && step.after.is_empty() && step.more().parent.is_none()
}

/// Returns the tasks in the order of their starts, or `None` if the calls of one worker or of one task overlap.
fn group_calls(trace: &Trace) -> Option<Vec<PoolTask>> {
    let has_workers = trace.header.agents.len() > 1;
    let mut tasks: Vec<PoolTask> = Vec::new();
    let mut latest_by_worker: BTreeMap<usize, usize> = BTreeMap::new();
    let mut latest_by_id: BTreeMap<usize, usize> = BTreeMap::new();
    for (index, step) in trace.steps.iter().enumerate() {
        let id = step.task?.index();
        let worker = has_workers.then(|| step.agent.index());
        let same_id = latest_by_id.get(&id).copied();
        let same_worker = worker.map_or(same_id, |worker| latest_by_worker.get(&worker).copied());
        if same_id.into_iter().chain(same_worker).any(|task| step.start + SLOT_SLACK < tasks[task].certain_end()) {
            return None;
        }

        let current = match same_id {
            Some(task) if same_id == same_worker => task,
            _ => {
                tasks.push(PoolTask { calls: Vec::new(), worker, start: step.start, end: step.end });
                tasks.len() - 1
            }
        };
        latest_by_id.insert(id, current);
        latest_by_worker.extend(worker.map(|worker| (worker, current)));

        let task = &mut tasks[current];
        task.hold_until(step.start);
        task.end = step.end;
        task.calls.push(PoolCall {
            step: index,
            start: step.start,
            end: step.end,
            pause: Time::ZERO,
            is_refusal: !step.is_call() && step.more().error.is_some_and(|error| names_refusal(trace.name(error))),
            has_estimated_end: step.is_untimed(),
        });
    }
    Some(tasks)
}

fn median_duration(tasks: &[PoolTask]) -> Time {
    let mut durations: Vec<Time> = tasks.iter().map(|task| task.end - task.start).collect();
    durations.sort_unstable();
    durations[durations.len() / 2]
}

/// Cuts the tasks wherever none of them is running.
fn unbroken_stretches(tasks: Vec<PoolTask>) -> Vec<PoolStage> {
    let mut stretches: Vec<PoolStage> = Vec::new();
    let mut busy_until = Time::ZERO;
    for task in tasks {
        let end = task.end;
        match stretches.last_mut() {
            Some(stretch) if task.start + ROUNDING < busy_until => stretch.tasks.push(task),
            _ => stretches.push(PoolStage { idle: task.start - busy_until, tasks: vec![task] }),
        }
        busy_until = busy_until.max(end);
    }
    stretches
}

/// Joins the stretches that only chance has separated. A task that ran alone stays a serial stage if it is the first,
/// the last, or longer than a typical task.
fn join_stretches(stretches: Vec<PoolStage>, typical_task: Time) -> Vec<PoolStage> {
    let last_index = stretches.len() - 1;
    let mut stages: Vec<PoolStage> = Vec::new();
    let mut follows_serial = false;
    for (index, stretch) in stretches.into_iter().enumerate() {
        let is_outermost = index == 0 || index == last_index;
        let is_serial = matches!(&stretch.tasks[..], [task] if is_outermost || task.end - task.start > typical_task);
        let continues_stage = !is_serial && !follows_serial && stretch.idle <= typical_task;
        match stages.last_mut() {
            Some(stage) if continues_stage => stage.tasks.extend(stretch.tasks),
            _ => stages.push(stretch),
        }
        follows_serial = is_serial;
    }
    stages
}
